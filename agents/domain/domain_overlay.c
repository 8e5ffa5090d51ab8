// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_overlay: a VM without a backing chain and without the record costs one read of a file. */
#include "domain_overlay.h"

#include <errno.h>
#include <stdio.h>
#include <syslog.h>

#include "base/log.h"
#include "cib/agent_record.h"
#include "domain_helper.h"
#include "domain_settings.h"

#define STATE_KEY    "overlay-record"
#define OVERLAY_PART 8 /* a step may take an eighth of the time that is left */
#define RECORD_MAX   4096

/* What this node knows of the record. It knows nothing after a migration or a probe. */
enum record { RECORD_UNKNOWN, RECORD_PRESENT, RECORD_ABSENT, RECORD_FAILED };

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
			"it would lack its last writes (merge the overlay that the meta attribute " OVERLAY_RECORD_NAME
			" names)");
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

/*
 * 1 and a sentence, 0, or -errno. Once an overlay `is_recorded`, only a return to the disks of the
 * definition counts as its end: virsh blockpull removes the backing chain, but keeps the overlay.
 */
static int find_overlay(
	struct domain *domain, const struct call *call, bool is_recorded, struct answer *ret)
{
	const struct deadline part = deadline_part(&call->deadline, OVERLAY_PART);
	const char *verb = is_recorded ? "other-disks" : "overlay";
	char status[PATH_MAX];
	const char *const fields[] = { guest.claim.config, verb, status, NULL };
	int r;

	if (call->check_level >= 10 || (is_recorded && !domain->process.pid)) {
		r = domain_ask_helper(domain, "config", verb, guest.claim.config, &part, ret);
	} else {
		r = domain->process.pid ? domain_status_has_overlay(domain->name, status)
					: -EREMOTE;
		if (r < 0 || (r == 0 && !is_recorded))
			return r;
		r = domain_run_helper(domain, "xml", fields, &part, ret);
	}
	if (r != 0)
		log_trace("cannot check the overlays of '%s': %s", domain->name, domain->why);
	return r != 0 ? -EIO : *ret->text != '\0';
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
			sentence ? "merge the guest's overlay before its next start"
				 : "delete it if it prevents a start");
	else if (after == RECORD_PRESENT && before != RECORD_PRESENT)
		log_line(LOG_WARNING, "'%s' cannot boot again until its overlay is merged: %s",
			resource, sentence);
	else if (after == RECORD_ABSENT)
		log_line(LOG_NOTICE,
			"'%s' uses the disks of its definition, so " OVERLAY_RECORD_NAME
			" is deleted",
			resource);
	note_record(call->state, after);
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
	r = find_overlay(domain, call, is_recorded, &answer);
	if (resource && (r == 1 || (r == 0 && is_recorded)))
		update_record(call, resource, record, r == 1 ? answer.text : NULL);
	if (r == 1)
		domain_fail(domain, 0, "%s", answer.text);
	return r == 1;
}
