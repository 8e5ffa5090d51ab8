// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_overlay: a VM without a backing chain and without the record costs one read of a file,
 * while its disks stay the same.
 */
#include "domain_overlay.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/log.h"
#include "cib/agent_record.h"
#include "domain_helper.h"
#include "domain_settings.h"
#include "guest/guest_status.h"

#define STATE_KEY    "overlay-record"
#define KEY_ACCEPTED "overlay-accepted"
#define KEY_SOURCES  "overlay-sources"
#define OVERLAY_PART 8 /* a step may take an eighth of the time that is left */
#define RECORD_MAX   4096

/* What this node knows of the record. It knows nothing after a migration or a probe. */
enum record { RECORD_UNKNOWN, RECORD_PRESENT, RECORD_ABSENT, RECORD_FAILED };

/* The last comparison of the running guest's disks with its definition. */
struct comparison {
	char accepted[ACCEPTED_DISKS_MAX]; /* as for domain_overlay_find() */
	long long sources; /* as domain_status_has_overlay() gave them; 0 if a disk was diverted */
};

static void note_record(const char *name, enum record record)
{
	struct state state;

	if (state_load(&state, name) == 0 && state_set_number(&state, STATE_KEY, record) == 0)
		state_save_changes(&state);
}

bool domain_overlay_allows_boot(struct domain *domain, const char *records, const char *name)
{
	char value[1];

	if (agent_records_find(records, OVERLAY_RECORD_NAME, value, sizeof(value))) {
		domain_fail(domain, 0,
			"it would lack its last writes (relevo status explains the meta attribute " OVERLAY_RECORD_NAME
			")");
		return false;
	}
	note_record(name, RECORD_ABSENT);
	return true;
}

/*
 * What the state knows, or else the CIB. A lasting error, such as a denied access, must not burden
 * each monitor, so it counts as absence.
 */
static enum record recall_record(const struct call *call, const char *resource)
{
	enum record record;
	struct state state;
	int r;

	state_load(&state, call->state);
	record = (enum record)state_get_number(&state, STATE_KEY);
	if (record != RECORD_UNKNOWN)
		return record;
	r = agent_record_exists(
		resource, OVERLAY_RECORD_NAME, deadline_within_part(&call->deadline, OVERLAY_PART));
	if (r == -ETIMEDOUT)
		return RECORD_UNKNOWN;
	record = r == 1 ? RECORD_PRESENT : RECORD_ABSENT;
	note_record(call->state, record);
	return record;
}

/* A recorded overlay may have lost its chain by virsh blockpull, so it is not accepted unseen. */
static void recall_comparison(const char *name, bool is_recorded, struct comparison *ret)
{
	struct state state;

	state_load(&state, name);
	if (!state_get(&state, KEY_ACCEPTED, ret->accepted, sizeof(ret->accepted)))
		snprintf(ret->accepted, sizeof(ret->accepted), "%s",
			is_recorded ? ACCEPTED_DISKS_NONE : "");
	ret->sources = state_get_number(&state, KEY_SOURCES);
}

static void note_comparison(const char *name, const struct comparison *comparison)
{
	struct state state;

	if (state_load(&state, name) == 0 &&
		state_set(&state, KEY_ACCEPTED, comparison->accepted) == 0 &&
		state_set_number(&state, KEY_SOURCES, comparison->sources) == 0)
		state_save_changes(&state);
}

/* 1 and the helper's answer, 0 if a comparison cannot find anything new, or -errno. */
static int ask_for_comparison(struct domain *domain, const struct call *call, bool is_recorded,
	bool is_noted, struct comparison *last, struct answer *ret)
{
	const struct deadline part = deadline_part(&call->deadline, OVERLAY_PART);
	const long long sources = last->sources;
	char status[PATH_MAX];
	const char *const by_status[] = { guest.claim.config, "overlay", status, last->accepted,
		NULL };
	const char *const by_libvirt[] = { "overlay", domain->uri, domain->uuid, domain->name,
		guest.claim.config, last->accepted, NULL };
	int r;

	if (call->check_level >= 10 || (is_recorded && !domain->process.pid)) {
		r = domain_run_helper(domain, "config", by_libvirt, &part, ret);
	} else {
		r = domain->process.pid
			    ? domain_status_has_overlay(domain->name, status, &last->sources)
			    : -EREMOTE;
		if (r < 0)
			return r;
		if (r == 0 && !is_recorded &&
			(*last->accepted ? last->sources == sources : !is_noted))
			return 0;
		r = domain_run_helper(domain, "xml", by_status, &part, ret);
	}
	if (r < 0)
		log_trace("cannot check the overlays of '%s': %s", domain->name, domain->why);
	return r < 0 ? r : 1;
}

/* 1 and a sentence, 0, or -errno. With `is_noted`, the next comparison is based on this one. */
static int find_overlay(struct domain *domain, const struct call *call, bool is_recorded,
	bool is_noted, struct answer *ret)
{
	struct comparison comparison;
	const char *tab;
	int r;

	recall_comparison(call->state, is_recorded, &comparison);
	r = ask_for_comparison(domain, call, is_recorded, is_noted, &comparison, ret);
	if (r != 1)
		return r;
	tab = strchr(ret->text, '\t');
	if (!tab) /* libvirt does not know the guest */
		return -ENOENT;
	snprintf(comparison.accepted, sizeof(comparison.accepted), "%.*s", (int)(tab - ret->text),
		ret->text);
	memmove(ret->text, tab + 1, strlen(tab));
	if (*ret->text)
		comparison.sources = 0;
	if (is_noted)
		note_comparison(call->state, &comparison);
	return *ret->text != '\0';
}

/* `sentence` is NULL if there is no overlay. Writing each time repairs a CIB that was replaced. */
static void update_record(
	const struct call *call, const char *resource, enum record before, const char *sentence)
{
	enum record after = sentence ? RECORD_PRESENT : RECORD_ABSENT;
	char value[RECORD_MAX], why[REASON_MAX];

	snprintf(value, sizeof(value), OVERLAY_RECORD_PREFIX "%.4000s", sentence ? sentence : "");
	if (agent_record_write(resource, OVERLAY_RECORD_NAME, sentence ? value : NULL,
		    deadline_within_part(&call->deadline, OVERLAY_PART), why) < 0)
		after = RECORD_FAILED;
	if (after == RECORD_FAILED && before != RECORD_FAILED)
		log_line(LOG_WARNING,
			"cannot %s the meta attribute " OVERLAY_RECORD_NAME " of '%s': %s (%s)",
			sentence ? "set" : "delete", resource, why,
			sentence ? "see External snapshots in the manual before its next start"
				 : "delete it if it prevents a start");
	else if (after == RECORD_PRESENT && before != RECORD_PRESENT)
		log_line(LOG_WARNING,
			"'%s' cannot boot again until its disks match its definition: %s", resource,
			sentence);
	else if (after == RECORD_ABSENT)
		log_line(LOG_NOTICE,
			"'%s' uses the disks of its definition, so " OVERLAY_RECORD_NAME
			" is deleted",
			resource);
	note_record(call->state, after);
}

/* Resumed memory may bring a recorded overlay, so its comparison is left to the first monitor. */
void domain_overlay_note_start(const struct domain *domain, const struct call *call)
{
	struct domain copy = *domain; /* whose reason is left alone */
	struct answer answer;

	if (guest.claim.config && !guest.snapshot)
		find_overlay(&copy, call, false, true, &answer);
}

bool domain_overlay_check(struct domain *domain, const struct call *call, bool records)
{
	const char *resource = records ? agent_record_resource() : NULL;
	enum record record;
	struct answer answer;
	bool is_recorded;
	int r;

	if (call->fault.code || !guest.claim.config)
		return false;
	record = resource ? recall_record(call, resource) : RECORD_UNKNOWN;
	is_recorded = record == RECORD_PRESENT || record == RECORD_FAILED;
	/* A call that does not know the record could accept the recorded overlay. */
	r = find_overlay(domain, call, is_recorded,
		call->recurring && (!resource || record != RECORD_UNKNOWN), &answer);
	if (resource && (r == 1 || (r == 0 && is_recorded)))
		update_record(call, resource, record, r == 1 ? answer.text : NULL);
	if (r == 1)
		domain_fail(domain, 0, "%s", answer.text);
	return r == 1;
}
