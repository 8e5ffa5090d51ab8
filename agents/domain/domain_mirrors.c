// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_mirrors: the list of a guest's mirrors, and the note of it in the state, by which a stop
 * knows what to demote. domain_promotion.c changes the roles.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "domain.h"
#include "domain_helper.h"
#include "domain_mirrors.h"
#include "domain_owner.h"
#include "domain_promotion.h"
#include "drbd/drbd.h"
#include "drbd/dual_primary_fsm.h"
#include "drbd/window.h"
#include "guest/xen.h"

/* The keys in the state: those that may be primary for the guest; and a reload is unfinished. */
#define KEY     "mirrors"
#define KEY_DUE "mirrors-due"

/* Bytes for the longest value of KEY, with its end. */
#define NOTE_MAX (DOMAIN_MIRRORS_NOTED * DRBD_NAME_MAX)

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

/* Where a name stands in the list, or -1. */
static int find_name(const struct domain_mirrors *mirrors, const char *name)
{
	for (int i = 0; i < mirrors->count; i++)
		if (strcmp(mirrors->names[i], name) == 0)
			return i;
	return -1;
}

/* Fills the mirrors that the state called `name` has noted. False if it has no such note. */
static bool read_note(struct domain_mirrors *ret, const char *name, char text[NOTE_MAX])
{
	struct state state;

	ret->text = text;
	return state_load(&state, name) == 0 && state_get(&state, KEY, text, NOTE_MAX) &&
	       !parse_names(ret, DOMAIN_MIRRORS_NOTED);
}

/* A renamed resource leaves a state behind, which describes the same VM or one that has ended. */
static bool is_of_other_vm(const char *name, const struct domain *domain)
{
	char value[DOMAIN_NAME_MAX];
	struct process process;
	struct xen_state xen;
	struct state state;

	if (state_load(&state, name) < 0)
		return false;
	if (state_get(&state, "process", value, sizeof(value)) &&
		process_parse(value, &process) == 0)
		return process.pid != domain->process.pid && process_alive(&process);
	if (state_get(&state, "xen", value, sizeof(value)) &&
		xen_get_state((int)strtol(value, NULL, 10), &xen) == -ESRCH)
		return false;
	return state_get(&state, "name", value, sizeof(value)) && strcmp(value, domain->name) != 0;
}

struct claim {
	const char *resource;
	const struct domain *domain;
	const char *own_state; /* or NULL */
};

static bool is_rival_note(const char *name, const void *data)
{
	const struct claim *claim = data;
	struct domain_mirrors noted;
	char text[NOTE_MAX];

	return (!claim->own_state || strcmp(name, claim->own_state) != 0) &&
	       read_note(&noted, name, text) && find_name(&noted, claim->resource) >= 0 &&
	       is_of_other_vm(name, claim->domain);
}

static void remove_name(struct domain_mirrors *mirrors, int number)
{
	memmove(mirrors->names[number], mirrors->names[number + 1],
		(size_t)(--mirrors->count - number) * sizeof(mirrors->names[0]));
}

/* Two VMs can share a DRBD resource, or a wrong parameter can name the disk of another VM. */
static bool is_noted_by_other(
	const struct domain *domain, const struct domain_mirrors *mirrors, int number)
{
	const struct claim claim = { mirrors->names[number], domain, mirrors->state };

	return domain_any_state(is_rival_note, &claim);
}

/*
 * True if the mirror is proved to have another user, so that this resource must not demote it. A
 * resource without a note has not started its VM, or the start has failed. It may still have
 * promoted the mirror, so an open device proves nothing then.
 */
static bool is_left_to_other(struct domain *domain, const struct domain_mirrors *mirrors,
	int number, const struct deadline *deadline)
{
	bool is_left;

	if (mirrors->state)
		is_left = is_noted_by_other(domain, mirrors, number) &&
			  domain_is_mirror_open(domain, mirrors, number, deadline);
	else
		is_left = is_noted_by_other(domain, mirrors, number) ||
			  domain_is_promoted_by_clone(mirrors->names[number]) ||
			  (domain_is_mirror_open(domain, mirrors, number, deadline) &&
				  domain_is_surplus(domain, mirrors, number, deadline));
	if (is_left)
		log_line(LOG_WARNING, "leaves DRBD resource '%s' to another user",
			mirrors->names[number]);
	return is_left;
}

int domain_mirrors_check_owner(struct domain *domain, const struct domain_mirrors *mirrors,
	int number, const struct deadline *deadline)
{
	if (!is_noted_by_other(domain, mirrors, number) ||
		!domain_is_surplus(domain, mirrors, number, deadline))
		return 0;
	return domain_fail(domain, -ENODEV,
		"DRBD resource '%s' belongs to another guest (correct the parameter mirrors)",
		mirrors->names[number]);
}

void domain_mirrors_recall(
	struct domain_mirrors *ret, const struct domain_mirrors *mirrors, const char *name)
{
	char text[NOTE_MAX];

	*ret = *mirrors;
	ret->state = name;
	if (!read_note(ret, name, text))
		*ret = *mirrors;
	ret->text = NULL;
}

bool domain_mirrors_find_blocking(struct domain_mirrors *ret, struct domain *domain,
	const struct domain_mirrors *mirrors, const struct deadline *deadline)
{
	*ret = *mirrors;
	for (int i = ret->count - 1; i >= 0; i--)
		if (!domain_waits_for_data(domain, ret, i, deadline) ||
			is_noted_by_other(domain, ret, i) ||
			domain_is_surplus(domain, ret, i, deadline))
			remove_name(ret, i);
	return ret->count > 0;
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

int domain_mirrors_demote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline)
{
	struct deadline slice = deadline_part(deadline, 4);
	struct domain_mirrors own, blocking;
	int r;

	domain_mirrors_recall(&own, mirrors, name);
	for (int i = own.count - 1; i >= 0; i--)
		if (is_left_to_other(domain, &own, i, &slice))
			remove_name(&own, i);
	slice = deadline_part(deadline, 4);
	/* The parameter alone does not prove that nothing else waits for this I/O. */
	if (own.state && domain_mirrors_find_blocking(&blocking, domain, &own, &slice))
		domain_abandon_io(domain, &blocking, &slice);
	r = domain_demote_all(domain, &own, deadline);
	return r < 0 ? r : close_window(domain, instance, deadline);
}

int domain_mirrors_promote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline)
{
	struct domain_promotion promotion = { .domain = domain, .mirrors = mirrors };
	int r = domain_promotion_check(&promotion, deadline);

	for (int i = 0; i < mirrors->count && r == 0; i++)
		if (promotion.is_surplus[i])
			r = domain_mirrors_check_owner(domain, mirrors, i, deadline);
	if (r < 0)
		return r;
	r = domain_mirrors_note(mirrors, name);
	if (r < 0)
		return domain_fail(domain, r, "cannot write the state file '" STATE_DIR "/%s': %s",
			name, strerror(-r));
	return domain_promotion_run(&promotion, deadline);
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
	all.state = name;
	r = begin_change(domain, &all, &noted, name);
	if (r < 0) {
		note_change(&noted, true, name);
		return r;
	}
	for (int i = all.count - 1; i >= 0; i--) {
		bool wanted = find_name(mirrors, all.names[i]) >= 0;
		bool had = find_name(&noted, all.names[i]) >= 0, pending = false;
		int one;

		if (wanted && had && !due)
			continue;
		if (!wanted && is_left_to_other(domain, &all, i, deadline)) {
			remove_name(&all, i);
			continue;
		}
		one = wanted ? domain_mirrors_check_owner(domain, &all, i, deadline) : 0;
		if (one == 0)
			one = domain_change_role(domain, &all, i, wanted, deadline, &pending);
		r = one < 0 ? one : r;
		if (one == 0 ? !wanted : !had && !pending)
			remove_name(&all, i);
	}
	note_change(&all, r < 0, name);
	return r;
}
