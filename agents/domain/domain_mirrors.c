// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_mirrors: the list of a guest's mirrors, how they become secondary, and how they become
 * primary, by the rules of the agent mirror. Who is promoted without its peer keeps that from the
 * mirror. So several are promoted together or not at all.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/state.h"
#include "domain.h"
#include "domain_helper.h"
#include "domain_mirrors.h"
#include "drbd/drbd.h"
#include "drbd/dual_primary_fsm.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_promotion.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "drbd/window.h"

/* The keys in the state: those that may be primary for the guest; and a reload is unfinished. */
#define KEY     "mirrors"
#define KEY_DUE "mirrors-due"

/* Bytes for the longest value of KEY, with its end. */
#define NOTE_MAX (DOMAIN_MIRRORS_NOTED * DRBD_NAME_MAX)

/* How long something may hold a mirror open after its guest has ended, in ms. */
#define DEMOTE_TIMEOUT 10000

/* The same for a takeover, during which the host is busy. */
#define TAKEOVER_DEMOTE_TIMEOUT 60000

/* How soon what failed is tried again, in ms. */
#define INTERVAL 500

/* How long closing a window may take, in ms; ringd and the next action try again. */
#define CLOSE_TIMEOUT 10000

static const char *parse_names(struct domain_mirrors *mirrors, int limit)
{
	const char *at = mirrors->text ? mirrors->text : "";

	mirrors->count = 0;
	for (at += strspn(at, " \t\n"); *at; at += strspn(at, " \t\n")) {
		size_t length = strcspn(at, " \t\n");
		char *name = mirrors->names[mirrors->count];

		if (mirrors->count == limit)
			return "has too many names";
		if (length >= DRBD_NAME_MAX)
			return "has a name that is too long";
		memcpy(name, at, length);
		name[length] = '\0';
		if (!drbd_name_is_good(name))
			return "is not a list of DRBD resources";
		for (int i = 0; i < mirrors->count; i++)
			if (strcmp(mirrors->names[i], name) == 0)
				return "has a name twice";
		mirrors->count++;
		at += length;
	}
	return NULL;
}

const char *domain_mirrors_parse(struct domain_mirrors *mirrors)
{
	return parse_names(mirrors, WINDOW_MIRRORS);
}

/*
 * The minors that check_all() has read by name. With these, the promotion that follows reads the
 * state of DRBD 8.4 from /proc/drbd, without a drbdsetup.
 */
static struct minors {
	int count, devices, minors[DRBD_VOLUMES];
} checked[WINDOW_MIRRORS];

static void remember_minors(int i, const struct mirror *mirror)
{
	checked[i] = (struct minors){ .count = mirror->count, .devices = mirror->devices };
	memcpy(checked[i].minors, mirror->minors, sizeof(mirror->minors));
}

static void recall_minors(int i, struct mirror *mirror)
{
	mirror->count = checked[i].count;
	mirror->devices = checked[i].devices;
	memcpy(mirror->minors, checked[i].minors, sizeof(mirror->minors));
}

/* One of them by its number, for a call of DRBD's tools; `guard` is for it. */
static struct mirror domain_mirrors_at(
	const struct domain *domain, const struct domain_mirrors *mirrors, int i, char guard[300])
{
	snprintf(guard, 300, "%.250s.mirror", domain->guard ? domain->guard : "domain");
	return (struct mirror){
		.resource = mirrors->names[i], .config = mirrors->config, .guard = guard
	};
}

/* Makes one secondary, once. */
static int domain_mirrors_demote_one(
	struct domain *domain, struct mirror *mirror, const struct deadline *deadline)
{
	char holder[256];
	int r = mirror_become_secondary(mirror, deadline_within(deadline, DEMOTE_TIMEOUT));

	if (r >= 0 || r == ROLE_NOT_UP)
		return 0;
	if (r != ROLE_HELD)
		return domain_fail(
			domain, r, "DRBD resource '%s': %s", mirror->resource, mirror->why);
	mirror_opener(mirror, holder, sizeof(holder));
	return domain_fail(
		domain, r, "DRBD resource '%s' is held open by %s", mirror->resource, holder);
}

static void join_names(const struct domain_mirrors *mirrors, char *list, size_t size)
{
	size_t used = 0;

	list[0] = '\0';
	for (int i = 0; i < mirrors->count && used < size; i++)
		used += (size_t)snprintf(
			list + used, size - used, "%s%s", i ? " " : "", mirrors->names[i]);
}

void domain_mirrors_list(const struct domain_mirrors *mirrors, char list[WINDOW_TEXT_MAX])
{
	join_names(mirrors, list, WINDOW_TEXT_MAX);
}

int domain_mirrors_note(const struct domain_mirrors *mirrors, const char *name)
{
	char list[NOTE_MAX], kept[NOTE_MAX] = "";
	struct state state;
	int r = state_load(&state, name);

	join_names(mirrors, list, sizeof(list));
	state_get(&state, KEY, kept, sizeof(kept));
	if (r < 0 || strcmp(kept, list) == 0)
		return r;
	r = state_set(&state, KEY, *list ? list : NULL);
	return r < 0 ? r : state_save(&state);
}

/* Fills the mirrors of the state called `name`, or those of the parameters if it has none. */
static void recall_mirrors(struct domain_mirrors *ret, const struct domain_mirrors *mirrors,
	const char *name, char text[NOTE_MAX])
{
	struct state state;

	*ret = (struct domain_mirrors){ .config = mirrors->config };
	if (state_load(&state, name) == 0 && state_get(&state, KEY, text, NOTE_MAX))
		ret->text = text;
	if (!ret->text || parse_names(ret, DOMAIN_MIRRORS_NOTED))
		*ret = *mirrors;
}

static int demote_all(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	char guard[300];
	int r = 0;

	for (int i = 0; i < mirrors->count; i++) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);
		int demoted;

		if (mirrors->is_takeover)
			recall_minors(i, &mirror);
		demoted = domain_mirrors_demote_one(domain, &mirror, deadline);
		r = demoted < 0 ? demoted : r;
	}
	return r;
}

/*
 * Closes a window that a migration left open, after the mirrors were demoted. If that fails it is
 * no reason to have this node fenced.
 */
static int close_window(
	struct domain *domain, const char *instance, const struct deadline *deadline)
{
	struct deadline slice = deadline_slice(deadline, CLOSE_TIMEOUT);

	for (;;) {
		struct deadline pause = deadline_slice(&slice, INTERVAL);
		struct window_work work = { .fsm.job = DUAL_PRIMARY_JOB_SETTLE,
			.guard = domain->guard };
		int r = window_settle(&work, instance, &slice);

		if (r >= 0)
			return 0;
		domain_fail(domain, r, "%s", work.why);
		if (r == -EBUSY || r == -EACCES)
			return r;
		if (r == -EBADMSG || deadline_left(&slice) == 0)
			break;
		deadline_poll(&pause, NULL, 0);
	}
	log_line(LOG_WARNING,
		"cannot end the dual-primary phase of guest '%s' yet, so both nodes may be primary: %s",
		domain->name, domain->why);
	return 0;
}

static int demote_patiently(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	/* DRBD may be locked for a while: by a promotion that asks what became of its peer. */
	for (;;) {
		struct deadline pause = deadline_slice(deadline, INTERVAL);
		int r = demote_all(domain, mirrors, deadline);

		if (r == 0 || r == -EBUSY || r == -EACCES || deadline_left(deadline) == 0)
			return r;
		deadline_poll(&pause, NULL, 0);
	}
}

int domain_mirrors_demote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline)
{
	struct domain_mirrors recalled;
	char text[NOTE_MAX];
	int r;

	recall_mirrors(&recalled, mirrors, name, text);
	r = demote_patiently(domain, &recalled, deadline);
	return r < 0 ? r : close_window(domain, instance, deadline);
}

/*
 * How long DRBD may take to notice that a connection is lost, and to try a new one, in ms. Both are
 * done every 10 s.
 */
#define CONNECT_TIME 12000

/* How long the peer's controller may take to answer, and until it is asked again, in ms. */
#define ANSWER_TIME  4000
#define ANSWER_PAUSE 3000

/* The guest's disks that are DRBD's, those of them that a mirror of the list is below, and a mirror
 * that is below none. */
struct cover {
	const char *paths; /* with tabs between; NULL: no file tells them */
	int devices, covered;
	const char *surplus;
};

/* How many of the disks are the mirror's. `ret_gone` has the first path that is not there, or "".
 */
static int count_below(struct cover *cover, const struct mirror *mirror, char ret_gone[512])
{
	int below = 0;

	*ret_gone = '\0';
	cover->devices = 0;
	for (const char *at = cover->paths; *at;) {
		size_t length = strcspn(at, "\t");
		char path[512];
		struct stat seen;

		snprintf(path, sizeof(path), "%.*s", (int)(length < 511 ? length : 511), at);
		at += length + (at[length] == '\t');
		if (stat(path, &seen) < 0 && errno == ENOENT && !*ret_gone)
			memcpy(ret_gone, path, sizeof(path));
		if (stat(path, &seen) < 0 || !S_ISBLK(seen.st_mode) ||
			major(seen.st_rdev) != DRBD_MAJOR)
			continue;
		cover->devices++;
		for (int i = 0; i < mirror->drbd.volumes; i++)
			below += (int)minor(seen.st_rdev) == mirror->drbd.minors[i];
	}
	return below;
}

bool domain_mirror_is_orphan(const struct mirror *mirror)
{
	const struct drbd *drbd = &mirror->drbd;

	return !mirror_is_9(mirror) && drbd->role == DRBD_SECONDARY &&
	       drbd->disk == DRBD_UPTODATE && drbd->peers == 1 &&
	       drbd->peer[0].connection != DRBD_CONNECTED;
}

/* Can this mirror be promoted for the guest? 0, or -errno and the reason. */
static int check_mirror(struct domain *domain, struct mirror *mirror, struct cover *cover,
	const struct deadline *deadline)
{
	const char *name = mirror->resource;
	struct mirror_record record;
	char gone[512];
	int r = mirror_look(mirror, true, deadline), below;

	if (r < 0)
		return domain_fail(domain, r == -EPERM ? -EIO : r, "DRBD resource '%s': %s", name,
			mirror->why);
	if (r == 0)
		return domain_fail(domain, -EAGAIN,
			"DRBD resource '%s' is not up here (its clone must be started first: order and colocation)",
			name);
	below = cover->paths ? count_below(cover, mirror, gone) : 1;
	if (!below && *gone) /* udev may be about to make it */
		return domain_fail(domain, -EAGAIN,
			"'%s' is missing, and may be DRBD resource '%s'", gone, name);
	cover->covered += below;
	if (!below)
		cover->surplus = name;
	mirror_record_find(&record, name);
	if (record.cluster && !record.consumer)
		return domain_fail(domain, -ENOTSUP,
			"DRBD resource '%s' is in a promotable clone (make that a plain clone with role_by=consumer; or remove the resource from the parameter mirrors)",
			name);
	/* Both are primary during a migration: the guest may be on its way here, or from here. */
	if (mirror->drbd.role == DRBD_PRIMARY && drbd_peer_is_primary(&mirror->drbd))
		return domain_fail(domain, -EAGAIN,
			"DRBD resource '%s' is primary here and on its peer", name);
	return 0;
}

/*
 * Checks all. While a disk is added or removed (relevo change) the list has its mirror, and the
 * guest's file does not; but where a disk has no mirror of the list, that one is a mistake.
 */
static int check_all(struct domain *domain, const struct domain_mirrors *mirrors, const char *disks,
	const struct deadline *deadline)
{
	struct cover cover = { .paths = disks };
	char guard[300];
	int r = 0;

	for (int i = 0; i < mirrors->count && r == 0; i++) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);

		r = check_mirror(domain, &mirror, &cover, deadline);
		remember_minors(i, &mirror);
		if (r == 0 && mirrors->is_takeover && !domain_mirror_is_orphan(&mirror))
			return domain_fail(domain, -EALREADY,
				"DRBD resource '%s' is not an UpToDate secondary without its peer",
				mirror.resource);
	}
	if (r == 0 && cover.surplus && (!cover.covered || cover.covered < cover.devices))
		return domain_fail(domain, -ENODEV,
			"DRBD resource '%s' holds none of the guest's disks", cover.surplus);
	return r;
}

/* `looks`: only looks whether anything forbids it. */
static int promote_mirror(struct domain *domain, const struct domain_mirrors *mirrors,
	struct mirror *mirror, bool looks, const struct deadline *deadline)
{
	/* Without a fencing policy DRBD calls no handler, and a takeover would gain nothing. */
	const struct mirror_wish wish = {
		.looks = looks, .once = mirrors->is_takeover, .need_fencing = mirrors->is_takeover
	};
	const char *hint;
	int r = mirror_become_primary(mirror, &wish, deadline, &hint);

	if (r < 0)
		return domain_fail(domain,
			r == ROLE_FORBIDDEN || r == -EACCES || r == ROLE_NO_DEVICE ? -EAGAIN : r,
			"%s promote DRBD resource '%s': %s%s%s%s",
			r == ROLE_FORBIDDEN ? "must not" : "cannot", mirror->resource, mirror->why,
			hint ? " (" : "", hint ? hint : "", hint ? ")" : "");
	if (r == ROLE_CHANGED && mirror->dont_care)
		log_line(LOG_WARNING,
			"DRBD resource '%s' has the fencing policy dont-care: a failover can lose writes",
			mirror->resource);
	return 0;
}

/*
 * True if one of the mirrors is connected, and another one tries to be: either it is soon, or the
 * first one has not noticed yet that the link is cut.
 */
static bool is_connecting(const struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	bool connected = false, tries = false;
	char guard[300];

	for (int i = 0; i < mirrors->count; i++) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);
		bool whole =
			mirror_look(&mirror, true, deadline) == 1 && drbd_sees_copies(&mirror.drbd);

		connected |= whole;
		for (int k = 0; k < mirror.drbd.peers && !whole; k++)
			tries |= mirror.drbd.peer[k].connection == DRBD_CONNECTING;
	}
	return connected && tries;
}

/* True if the promotion of one of them would wait for the cluster, while others may change. */
static bool is_undecided(const struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	char guard[300];

	for (int i = 0; i < mirrors->count; i++) {
		struct deadline slice = deadline_slice(deadline, ANSWER_TIME);
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);

		if (mirror_look(&mirror, true, &slice) == 1 &&
			fence_would_wait(&mirror.drbd, mirror.resource, guard, &slice) &&
			mirror_read_policy(&mirror, NULL, &slice) >= 0 && !mirror.dont_care)
			return true;
	}
	return false;
}

/*
 * Waits here for what a promotion would wait for: DRBD is locked then, and another mirror may lose
 * its good data here meanwhile. At most half of the time, and then the promotion waits itself.
 */
static void await_decision(const struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct deadline half = deadline_part(deadline, 2);
	struct deadline soon = deadline_slice(deadline, CONNECT_TIME);

	for (;;) {
		bool waits = deadline_left(&half) > 0 && is_undecided(domain, mirrors, &half);
		struct deadline pause = deadline_slice(deadline, waits ? ANSWER_PAUSE : INTERVAL);

		if (waits)
			soon = deadline_slice(deadline, CONNECT_TIME);
		else if (deadline_left(&soon) == 0 || !is_connecting(domain, mirrors, deadline))
			return;
		deadline_poll(&pause, NULL, 0);
	}
}

/* Those that need the peer's data come first: if the peer is lost they fail, and none is promoted.
 */
static void put_in_order(int order[], const bool needy[], int count)
{
	int at = 0;

	for (int needs = 1; needs >= 0; needs--)
		for (int i = 0; i < count; i++)
			if (needy[i] == needs)
				order[at++] = i;
}

/*
 * A peer that is back could connect one of several replicas and resynchronise it in the other
 * direction, while the first is being taken over. Neither host would then have all data.
 */
static bool may_take_over(struct mirror *mirror, const struct deadline *deadline)
{
	char self[256] = "", peer[DRBD_NAME_MAX] = "";
	auto_free char *dump = NULL;

	gethostname(self, sizeof(self) - 1);
	return mirror_dump(mirror, deadline, &dump) == 0 && mirror_other_host(dump, self, peer) &&
	       fence_admits(&mirror->drbd, mirror->resource, peer, mirror->guard, deadline);
}

/* In doubt a start leaves the decision to the handler, and a takeover leaves it to the start. */
static bool is_barred(const struct domain_mirrors *mirrors, struct mirror *mirror,
	const struct deadline *deadline)
{
	if (mirrors->is_takeover)
		return !may_take_over(mirror, deadline_within(deadline, 3L * MIRROR_TOOL_TIMEOUT));
	return fence_shuts_out(&mirror->drbd, mirror->resource, mirror->guard,
		deadline_within(deadline, MIRROR_TOOL_TIMEOUT));
}

/*
 * Looks whether all of several mirrors can be promoted before the first one is: that keeps the peer
 * from it, which may be the only node with the good data of another one.
 */
static int check_together(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline, int order[WINDOW_MIRRORS])
{
	const char *good = NULL, *away = NULL;
	bool needy[WINDOW_MIRRORS];
	char guard[300];
	int r = 0;

	if (!mirrors->is_takeover)
		await_decision(domain, mirrors, deadline);
	for (int i = 0; i < mirrors->count; i++) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);
		const struct drbd *drbd = &mirror.drbd;
		struct domain other = *domain; /* the first reason is kept */
		int one = promote_mirror(r < 0 ? &other : domain, mirrors, &mirror, true, deadline);

		needy[i] = drbd->disk < DRBD_UPTODATE;
		if (one < 0 ? drbd->disk < DRBD_CONSISTENT && !drbd_sees_copies(drbd)
			    : is_barred(mirrors, &mirror, deadline)) {
			away = away ?: mirrors->names[i];
			one = -EAGAIN;
		} else if (one == 0) {
			good = good ?: mirrors->names[i];
		}
		r = r < 0 ? r : one;
	}
	put_in_order(order, needy, mirrors->count);
	if (!away)
		return r;
	return domain_fail(domain, -EAGAIN,
		good ? "DRBD resource '%s' has its current data on the peer, '%s' here: connect them"
		     : "DRBD resource '%s' has its current data on the peer: connect it",
		away, good);
}

/* Reads the paths of the guest's disks from its file. */
static int read_disks(struct domain *domain, const char *file, const struct deadline *deadline,
	struct answer *ret)
{
	const char *const fields[] = { file, "disks", "", "", NULL };

	return domain_run_helper(domain, "xml", fields, deadline_within_part(deadline, 2), ret);
}

/* Demotes the first `count` mirrors after another could not be promoted, whose reason is kept. */
static void undo_promotion(const struct domain *domain, const struct domain_mirrors *mirrors,
	const int order[], int count, const struct deadline *deadline)
{
	struct deadline reserve = deadline_reserve(deadline);
	struct domain other = *domain;
	char guard[300];

	while (count-- > 0) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, order[count], guard);

		domain_mirrors_demote_one(&other, &mirror, &reserve);
	}
}

/* All that is checked before the first of them is promoted. Fills `order`. */
static int check_promotion(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const struct deadline *deadline, int order[WINDOW_MIRRORS])
{
	struct answer disks;
	int r = 0;

	if (mirrors->count && file)
		r = read_disks(domain, file, deadline, &disks);
	if (mirrors->count && file && r == 0 && mirrors->store) {
		size_t used = strlen(disks.text);

		snprintf(disks.text + used, sizeof(disks.text) - used, "%s%s", used ? "\t" : "",
			mirrors->store);
	}
	if (r == 0)
		r = check_all(domain, mirrors, file ? disks.text : NULL, deadline);
	if (r == 0 && mirrors->count > 1)
		r = check_together(domain, mirrors, deadline, order);
	return r;
}

static int promote_all(struct domain *domain, const struct domain_mirrors *mirrors,
	const int order[], const struct deadline *deadline)
{
	int promoted = 0, r = 0;
	char guard[300];

	for (; promoted < mirrors->count && r == 0; promoted += r == 0) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, order[promoted], guard);

		recall_minors(order[promoted], &mirror);
		r = promote_mirror(domain, mirrors, &mirror, false, deadline);
	}
	if (r < 0)
		undo_promotion(domain, mirrors, order, promoted, deadline);
	return r;
}

int domain_mirrors_promote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const char *name, const struct deadline *deadline)
{
	int order[WINDOW_MIRRORS] = { 0 };
	int r = check_promotion(domain, mirrors, file, deadline, order);

	if (r < 0)
		return r;
	r = domain_mirrors_note(mirrors, name);
	if (r < 0)
		return domain_fail(domain, r, "cannot write the state file '" STATE_DIR "/%s': %s",
			name, strerror(-r));
	return promote_all(domain, mirrors, order, deadline);
}

int domain_mirrors_take_over(struct domain *domain, struct domain_mirrors *mirrors,
	const char *file, const struct deadline *deadline)
{
	int order[WINDOW_MIRRORS] = { 0 }, r;
	struct deadline demotion;

	mirrors->is_takeover = true;
	r = check_promotion(domain, mirrors, file, deadline, order);
	if (r < 0)
		return r;
	r = promote_all(domain, mirrors, order, deadline);
	demotion = deadline_start(TAKEOVER_DEMOTE_TIMEOUT);
	if (demote_patiently(domain, mirrors, &demotion) < 0)
		log_line(LOG_WARNING, "cannot demote after a takeover: %s", domain->why);
	return r;
}

/* Where a name stands in the list, or -1. */
static int find_name(const struct domain_mirrors *mirrors, const char *name)
{
	for (int i = 0; i < mirrors->count; i++)
		if (strcmp(mirrors->names[i], name) == 0)
			return i;
	return -1;
}

/*
 * Makes a mirror primary that a running guest is to have, or one secondary that it has no more.
 * `ret_pending`: DRBD may yet make it primary.
 */
static int change_role(struct domain *domain, const struct domain_mirrors *all, int i, bool wanted,
	const struct deadline *deadline, bool *ret_pending)
{
	struct cover cover = { 0 };
	char guard[300];
	struct mirror mirror = domain_mirrors_at(domain, all, i, guard);
	int r = wanted ? check_mirror(domain, &mirror, &cover, deadline) : 0;

	if (r == 0)
		r = wanted ? promote_mirror(domain, all, &mirror, false, deadline)
			   : domain_mirrors_demote_one(domain, &mirror, deadline);
	*ret_pending = mirror.pending;
	return r;
}

int domain_mirrors_regain(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	char guard[300];
	bool pending;
	int r = 0;

	for (int i = 0; i < mirrors->count && r == 0; i++) {
		struct mirror mirror = domain_mirrors_at(domain, mirrors, i, guard);

		if (mirror_look(&mirror, true, deadline) == 1 && mirror.drbd.role != DRBD_PRIMARY)
			r = change_role(domain, mirrors, i, true, deadline, &pending);
	}
	return r;
}

bool domain_mirrors_are_due(const char *name)
{
	struct state state;
	char value[8];

	return state_load(&state, name) == 0 && state_get(&state, KEY_DUE, value, sizeof(value));
}

/* Notes which mirrors a stop has to make secondary, and whether a change of them is unfinished. */
static int note_change(const struct domain_mirrors *mirrors, bool due, const char *name)
{
	char list[NOTE_MAX];
	struct state state;
	int r = state_load(&state, name);

	join_names(mirrors, list, sizeof(list));
	if (r == 0)
		r = state_set(&state, KEY, *list ? list : NULL);
	if (r == 0)
		r = state_set(&state, KEY_DUE, due ? "yes" : NULL);
	return r < 0 ? r : state_save_changes(&state);
}

/* Adds the `noted` ones to `all` and notes these, so that a stop demotes each. 0 or -errno. */
static int begin_change(struct domain *domain, struct domain_mirrors *all,
	const struct domain_mirrors *noted, const char *name)
{
	int r;

	for (int i = 0; i < noted->count; i++) {
		if (find_name(all, noted->names[i]) >= 0)
			continue;
		if (all->count == DOMAIN_MIRRORS_NOTED)
			return domain_fail(domain, -E2BIG,
				"its previous and new DRBD resources are more than %d (restart it)",
				DOMAIN_MIRRORS_NOTED);
		strcpy(all->names[all->count++], noted->names[i]);
	}
	r = note_change(all, true, name);
	if (r < 0)
		return domain_fail(domain, r, "cannot write the state file '" STATE_DIR "/%s': %s",
			name, strerror(-r));
	return 0;
}

int domain_mirrors_reload(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline)
{
	char list[NOTE_MAX], text[NOTE_MAX] = "";
	struct domain_mirrors noted = { .text = text }, all = *mirrors;
	bool due = domain_mirrors_are_due(name);
	struct state state;
	int r = state_load(&state, name);

	join_names(mirrors, list, sizeof(list));
	state_get(&state, KEY, text, sizeof(text));
	if (r < 0 || (!due && strcmp(text, list) == 0) || parse_names(&noted, DOMAIN_MIRRORS_NOTED))
		return 0;
	r = begin_change(domain, &all, &noted, name);
	if (r < 0) {
		note_change(&noted, true, name);
		return r;
	}
	for (int i = all.count - 1; i >= 0; i--) {
		bool wanted = find_name(mirrors, all.names[i]) >= 0;
		bool had = find_name(&noted, all.names[i]) >= 0, pending;
		int one;

		if (wanted && had && !due)
			continue;
		one = change_role(domain, &all, i, wanted, deadline, &pending);
		r = one < 0 ? one : r;
		if (one == 0 ? !wanted : !had && !pending)
			memmove(all.names[i], all.names[i + 1],
				(size_t)(--all.count - i) * sizeof(all.names[0]));
	}
	note_change(&all, r < 0, name);
	return r;
}
