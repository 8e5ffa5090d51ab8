// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_promotion: checks each replica, then all together, and only then promotes the first. */
#include "domain_promotion.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <syslog.h>

#include "base/helper.h"
#include "base/log.h"
#include "base/process.h"
#include "domain_helper.h"
#include "drbd/drbd.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_promotion.h"
#include "drbd/mirror_record.h"
#include "drbd/refused_start.h"

/* How long something may hold a mirror open after its guest has ended, in ms. */
#define DEMOTE_TIMEOUT 10000

/* How soon what failed is tried again, in ms. */
#define INTERVAL 500

/*
 * How long DRBD may take to notice that a connection is lost, and to try a new one, in ms. Both are
 * done every 10 s.
 */
#define CONNECT_TIME 12000

/* How long the peer's controller may take to answer, and until it is asked again, in ms. */
#define ANSWER_TIME  4000
#define ANSWER_PAUSE 3000

/* The resource with this number, for a call of DRBD's tools. */
static struct mirror mirror_at(struct domain_promotion *promotion, int i)
{
	const char *guard = promotion->domain->guard;

	snprintf(promotion->guard, sizeof(promotion->guard), "%.250s.mirror",
		guard ? guard : "domain");
	return (struct mirror){ .resource = promotion->mirrors->names[i],
		.config = promotion->mirrors->config,
		.guard = promotion->guard };
}

/* The same with its minors, if it has been checked. */
static struct mirror checked_mirror_at(struct domain_promotion *promotion, int i)
{
	struct mirror mirror = mirror_at(promotion, i);

	if (i < WINDOW_MIRRORS) {
		mirror.count = promotion->checked[i].count;
		mirror.devices = promotion->checked[i].devices;
		memcpy(mirror.minors, promotion->checked[i].minors, sizeof(mirror.minors));
	}
	return mirror;
}

static int demote_mirror(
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

/* DRBD may be locked for a while: by a promotion that asks what became of its peer. */
int domain_demote_all(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };

	for (;;) {
		struct deadline pause = deadline_slice(deadline, INTERVAL);
		int r = 0;

		for (int i = 0; i < mirrors->count; i++) {
			struct mirror mirror = mirror_at(&promotion, i);
			int demoted = demote_mirror(domain, &mirror, deadline);

			r = demoted < 0 ? demoted : r;
		}
		if (r == 0 || r == -EBUSY || r == -EACCES || deadline_left(deadline) == 0)
			return r;
		deadline_poll(&pause, NULL, 0);
	}
}

bool domain_is_mirror_open(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };
	struct mirror mirror = mirror_at(&promotion, number);
	int r = mirror_look(&mirror, true, deadline);

	return r < 0 || (r == 1 && mirror.drbd.role != DRBD_SECONDARY && mirror_is_open(&mirror));
}

/* Reads /proc/drbd alone, so that a DRBD that is locked costs no time. */
static bool borrows_data(struct mirror *mirror, const struct deadline *deadline)
{
	const struct drbd *drbd = &mirror->drbd;
	struct mirror_record record;

	if (mirror_read_version(mirror) < 0 || mirror_is_9(mirror) ||
		mirror_record_find(&record, mirror->resource) < 0)
		return false;
	mirror_record_give_minors(&record, mirror);
	mirror->devices = 0;
	return mirror_look(mirror, false, deadline) == 1 && drbd->role == DRBD_PRIMARY &&
	       drbd->disk < DRBD_UPTODATE;
}

/* A file system or a device on top is not halted with the VM, so its I/O must keep waiting. */
static bool waits_for_data(struct mirror *mirror, const struct deadline *deadline)
{
	if (!borrows_data(mirror, deadline) || !mirror->drbd.suspended)
		return false;
	for (int i = 0; i < mirror->drbd.volumes; i++)
		if (opener_is_stacked(DRBD_MAJOR, (unsigned)mirror->drbd.minors[i]))
			return false;
	return true;
}

bool domain_borrows_data(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };

	for (int i = 0; i < mirrors->count; i++) {
		struct mirror mirror = mirror_at(&promotion, i);

		if (borrows_data(&mirror, deadline))
			return true;
	}
	return false;
}

bool domain_waits_for_data(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };
	struct mirror mirror = mirror_at(&promotion, number);

	return waits_for_data(&mirror, deadline);
}

void domain_abandon_io(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };

	for (int i = 0; i < mirrors->count; i++) {
		struct mirror mirror = mirror_at(&promotion, i);

		if (waits_for_data(&mirror, deadline) && mirror_abandon_io(&mirror, deadline) < 0)
			log_line(LOG_WARNING,
				"cannot end the suspended I/O of DRBD resource '%s': %s",
				mirror.resource, mirror.why);
	}
}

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

bool domain_is_promoted_by_clone(const char *resource)
{
	struct mirror_record record;

	mirror_record_find(&record, resource);
	return record.cluster && !record.consumer;
}

/* Can this mirror be promoted for the guest? */
static int check_mirror(struct domain *domain, struct mirror *mirror, struct cover *cover,
	const struct deadline *deadline)
{
	const char *name = mirror->resource;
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
	if (domain_is_promoted_by_clone(name))
		return domain_fail(domain, -ENOTSUP,
			"DRBD resource '%s' is in a promotable clone (make that a plain clone with role_by=consumer; or remove the resource from the parameter mirrors)",
			name);
	/* Both are primary during a migration: the guest may be on its way here, or from here. */
	if (mirror->drbd.role == DRBD_PRIMARY && drbd_peer_is_primary(&mirror->drbd))
		return domain_fail(domain, -EAGAIN,
			"DRBD resource '%s' is primary here and on its peer", name);
	return 0;
}

/* After a boot a replica is of no use without its peer, which may be starting at this moment. */
static void await_connection(struct mirror *mirror, const struct deadline *deadline)
{
	const struct drbd *drbd = &mirror->drbd;

	while (drbd->disk == DRBD_CONSISTENT && drbd->peers == 1 &&
		drbd->peer[0].connection == DRBD_CONNECTING && deadline_left(deadline) > INTERVAL) {
		deadline_pause(deadline, INTERVAL);
		if (mirror_look(mirror, false, deadline) != 1)
			return;
	}
}

/*
 * Refuses a mirror that holds none of the guest's disks, if something else uses it. A peer that has
 * just failed still appears as primary, so DRBD gets half of the time to notice that.
 */
static int check_surplus(
	struct domain *domain, struct mirror *mirror, const struct deadline *deadline)
{
	const struct drbd *drbd = &mirror->drbd;
	struct deadline half = deadline_part(deadline, 2);
	bool is_used_here = drbd->role == DRBD_PRIMARY && mirror_is_open(mirror);

	while (drbd_peer_is_primary(drbd) && deadline_left(&half) > INTERVAL) {
		deadline_pause(&half, INTERVAL);
		if (mirror_look(mirror, false, deadline) < 0)
			return domain_fail(domain, -EIO, "DRBD resource '%s': %s", mirror->resource,
				mirror->why);
	}
	if (!is_used_here && !drbd_peer_is_primary(drbd))
		return 0;
	return domain_fail(domain, is_used_here ? -ENODEV : -EAGAIN,
		"DRBD resource '%s' holds none of the guest's disks, and is in use (correct the parameter mirrors)",
		mirror->resource);
}

/*
 * Checks all. While a disk is added or removed (relevo change) the list has its mirror, and the
 * guest's file does not; but where a disk has no mirror of the list, that one is a mistake.
 */
static int check_each(
	struct domain_promotion *promotion, const char *disks, const struct deadline *deadline)
{
	struct deadline soon = deadline_slice(deadline_within_part(deadline, 4), CONNECT_TIME);
	struct cover cover = { .paths = disks };

	for (int i = 0; i < promotion->mirrors->count; i++) {
		struct replica_minors *checked = &promotion->checked[i];
		struct mirror mirror = mirror_at(promotion, i);
		int r = check_mirror(promotion->domain, &mirror, &cover, deadline);

		promotion->is_surplus[i] = cover.surplus == mirror.resource;
		if (r == 0 && promotion->is_surplus[i])
			r = check_surplus(promotion->domain, &mirror, deadline);
		if (r < 0)
			return r;
		await_connection(&mirror, &soon);
		checked->count = mirror.count;
		checked->devices = mirror.devices;
		memcpy(checked->minors, mirror.minors, sizeof(mirror.minors));
	}
	if (cover.surplus && (!cover.covered || cover.covered < cover.devices))
		return domain_fail(promotion->domain, -ENODEV,
			"DRBD resource '%s' holds none of the guest's disks", cover.surplus);
	return 0;
}

/* `looks`: only looks whether anything forbids it. */
static int promote_mirror(
	struct domain *domain, struct mirror *mirror, bool looks, const struct deadline *deadline)
{
	const struct mirror_wish wish = { .looks = looks };
	const char *hint;
	int r = mirror_become_primary(mirror, &wish, deadline, &hint);

	if (r < 0) {
		refused_start_record(mirror);
		return domain_fail(domain,
			r == ROLE_FORBIDDEN || r == -EACCES || r == ROLE_NO_DEVICE ? -EAGAIN : r,
			"%s promote DRBD resource '%s': %s%s%s%s",
			r == ROLE_FORBIDDEN ? "must not" : "cannot", mirror->resource, mirror->why,
			hint ? " (" : "", hint ? hint : "", hint ? ")" : "");
	}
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
static bool is_connecting(struct domain_promotion *promotion, const struct deadline *deadline)
{
	bool connected = false, tries = false;

	for (int i = 0; i < promotion->mirrors->count; i++) {
		struct mirror mirror = mirror_at(promotion, i);
		bool whole =
			mirror_look(&mirror, true, deadline) == 1 && drbd_sees_copies(&mirror.drbd);

		connected |= whole;
		for (int k = 0; k < mirror.drbd.peers && !whole; k++)
			tries |= mirror.drbd.peer[k].connection == DRBD_CONNECTING;
	}
	return connected && tries;
}

/* True if the promotion of one of them would wait for the cluster, while others may change. */
static bool is_undecided(struct domain_promotion *promotion, const struct deadline *deadline)
{
	for (int i = 0; i < promotion->mirrors->count; i++) {
		struct deadline slice = deadline_slice(deadline, ANSWER_TIME);
		struct mirror mirror = mirror_at(promotion, i);

		if (mirror_look(&mirror, true, &slice) == 1 &&
			fence_would_wait(&mirror.drbd, mirror.resource, mirror.guard, &slice) &&
			mirror_read_policy(&mirror, NULL, &slice) >= 0 && !mirror.dont_care)
			return true;
	}
	return false;
}

/*
 * Waits here for what a promotion would wait for: DRBD is locked then, and another mirror may lose
 * its good data here meanwhile. At most half of the time, and then the promotion waits itself.
 */
static void await_decision(struct domain_promotion *promotion, const struct deadline *deadline)
{
	struct deadline half = deadline_part(deadline, 2);
	struct deadline soon = deadline_slice(deadline, CONNECT_TIME);

	for (;;) {
		bool waits = deadline_left(&half) > 0 && is_undecided(promotion, &half);
		struct deadline pause = deadline_slice(deadline, waits ? ANSWER_PAUSE : INTERVAL);

		if (waits)
			soon = deadline_slice(deadline, CONNECT_TIME);
		else if (deadline_left(&soon) == 0 || !is_connecting(promotion, deadline))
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
 * Looks whether all of several mirrors can be promoted before the first one is: that keeps the peer
 * from it, which may be the only node with the good data of another one.
 */
static int check_together(struct domain_promotion *promotion, const struct deadline *deadline)
{
	struct domain *domain = promotion->domain;
	const char *good = NULL, *away = NULL;
	bool needy[WINDOW_MIRRORS];
	int r = 0;

	await_decision(promotion, deadline);
	for (int i = 0; i < promotion->mirrors->count; i++) {
		struct mirror mirror = mirror_at(promotion, i);
		const struct drbd *drbd = &mirror.drbd;
		struct domain other = *domain; /* the first reason is kept */
		int one = promote_mirror(r < 0 ? &other : domain, &mirror, true, deadline);

		needy[i] = drbd->disk < DRBD_UPTODATE || drbd->unconfirmed;
		if (one < 0 ? drbd->disk < DRBD_CONSISTENT && !drbd_sees_copies(drbd)
			    : fence_shuts_out(drbd, mirror.resource, mirror.guard,
				      deadline_within(deadline, MIRROR_TOOL_TIMEOUT))) {
			away = away ?: mirror.resource;
			one = -EAGAIN;
		} else if (one == 0) {
			good = good ?: mirror.resource;
		}
		r = r < 0 ? r : one;
	}
	put_in_order(promotion->order, needy, promotion->mirrors->count);
	if (!away)
		return r;
	return domain_fail(domain, -EAGAIN,
		good ? "DRBD resource '%s' has its current data on the peer, '%s' here: connect them"
		     : "DRBD resource '%s' has its current data on the peer: connect it",
		away, good);
}

/* The paths of the disks in the guest's file, and that of its firmware store. */
static int read_disks(const struct domain_promotion *promotion, const struct deadline *deadline,
	struct answer *ret)
{
	const char *const fields[] = { promotion->mirrors->file, "disks", "", "", NULL };
	const char *store = promotion->mirrors->store;
	struct domain *domain = promotion->domain;
	size_t used;
	int r = 0;

	if (domain->disks)
		snprintf(ret->text, sizeof(ret->text), "%s", domain->disks);
	else
		r = domain_run_helper(
			domain, "xml", fields, deadline_within_part(deadline, 2), ret);
	if (r < 0 || !store)
		return r;
	used = strlen(ret->text);
	snprintf(ret->text + used, sizeof(ret->text) - used, "%s%s", used ? "\t" : "", store);
	return 0;
}

bool domain_is_surplus(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline)
{
	struct domain copy = *domain; /* whose reason is left alone */
	struct domain_promotion promotion = { .domain = &copy, .mirrors = mirrors };
	struct deadline slice = deadline_part(deadline, 4);
	struct mirror mirror = mirror_at(&promotion, number);
	struct answer disks;
	struct cover cover = { .paths = disks.text };
	char gone[512];

	return mirrors->file && mirror_look(&mirror, true, &slice) == 1 &&
	       read_disks(&promotion, &slice, &disks) == 0 &&
	       count_below(&cover, &mirror, gone) == 0 && !*gone;
}

int domain_promotion_check(struct domain_promotion *promotion, const struct deadline *deadline)
{
	const char *file = promotion->mirrors->file;
	int count = promotion->mirrors->count;
	struct answer disks;
	int r = count && file ? read_disks(promotion, deadline, &disks) : 0;

	if (r == 0)
		r = check_each(promotion, file ? disks.text : NULL, deadline);
	if (r == 0 && count > 1)
		r = check_together(promotion, deadline);
	return r;
}

/* Demotes the first `count` mirrors after another could not be promoted, whose reason is kept. */
static void undo_promotion(
	struct domain_promotion *promotion, int count, const struct deadline *deadline)
{
	struct deadline reserve = deadline_reserve(deadline);
	struct domain other = *promotion->domain;

	while (count-- > 0) {
		struct mirror mirror = mirror_at(promotion, promotion->order[count]);

		demote_mirror(&other, &mirror, &reserve);
	}
}

int domain_promotion_run(struct domain_promotion *promotion, const struct deadline *deadline)
{
	for (int promoted = 0; promoted < promotion->mirrors->count; promoted++) {
		struct mirror mirror = checked_mirror_at(promotion, promotion->order[promoted]);
		int r = promote_mirror(promotion->domain, &mirror, false, deadline);

		if (r < 0) {
			undo_promotion(promotion, promoted, deadline);
			return r;
		}
	}
	return 0;
}

int domain_change_role(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	bool wanted, const struct deadline *deadline, bool *ret_pending)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };
	struct mirror mirror = mirror_at(&promotion, number);
	struct cover cover = { 0 };
	int r = wanted ? check_mirror(domain, &mirror, &cover, deadline) : 0;

	if (r == 0)
		r = wanted ? promote_mirror(domain, &mirror, false, deadline)
			   : demote_mirror(domain, &mirror, deadline);
	*ret_pending = mirror.pending;
	return r;
}

int domain_promote_secondaries(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };
	bool pending;
	int r = 0;

	for (int i = 0; i < mirrors->count && r == 0; i++) {
		struct mirror mirror = mirror_at(&promotion, i);

		if (mirror_look(&mirror, true, deadline) == 1 && mirror.drbd.role != DRBD_PRIMARY)
			r = domain_change_role(domain, mirrors, i, true, deadline, &pending);
	}
	return r;
}
