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

static void note_record(const struct call *call, enum record record)
{
	struct state state;

	if (state_load(&state, call->state) == 0 &&
		state_set_number(&state, STATE_KEY, record) == 0)
		state_save_changes(&state);
}

enum ocf domain_overlay_allow_start(const char *records)
{
	char value[1];

	if (!agent_records_find(records, OVERLAY_RECORD_NAME, value, sizeof(value)))
		return OCF_SUCCESS;
	return ocf_fail(OCF_ERR_CONFIGURED, 0,
		"merge the overlay that the meta attribute " OVERLAY_RECORD_NAME
		" names, and delete the attribute",
		"the guest would lack its last writes");
}

void domain_overlay_note_start(const struct call *call)
{
	if (agent_record_resource())
		note_record(call, RECORD_ABSENT);
}

/* 1 and a sentence, 0, or -errno. Without libvirt's help, it sees only this node's qemu. */
static int find_overlay(struct domain *domain, const struct call *call, struct answer *ret)
{
	const struct deadline part = deadline_part(&call->deadline, OVERLAY_PART);
	char status[PATH_MAX];
	const char *const fields[] = { guest.claim.config, "overlay", status, NULL };
	int r;

	if (call->check_level >= 10) {
		r = domain_ask_helper(domain, "config", "overlay", guest.claim.config, &part, ret);
	} else {
		r = domain->process.pid ? domain_status_has_overlay(domain->name, status)
					: -EREMOTE;
		if (r <= 0)
			return r;
		r = domain_run_helper(domain, "xml", fields, &part, ret);
	}
	if (r != 0)
		log_trace("cannot check the overlays of '%s': %s", domain->name, domain->why);
	return r != 0 ? -EIO : *ret->text != '\0';
}

/* `sentence` is NULL if there is no overlay. Writing each time repairs a CIB that was replaced. */
static void update_record(const struct call *call, const char *sentence)
{
	const struct deadline part = deadline_part(&call->deadline, OVERLAY_PART);
	const char *resource = agent_record_resource();
	enum record before, after = sentence ? RECORD_PRESENT : RECORD_ABSENT;
	char value[RECORD_MAX], why[REASON_MAX];
	struct state state;

	if (!resource)
		return;
	state_load(&state, call->state);
	before = (enum record)state_get_number(&state, STATE_KEY);
	if (!sentence && before == RECORD_ABSENT)
		return;
	snprintf(value, sizeof(value), OVERLAY_RECORD_PREFIX "%.4000s", sentence ? sentence : "");
	/* A failed query is not repeated, so that a denied access does not burden each monitor. */
	if ((sentence || before != RECORD_UNKNOWN ||
		    agent_record_exists(resource, OVERLAY_RECORD_NAME, &part) == 1) &&
		agent_record_write(
			resource, OVERLAY_RECORD_NAME, sentence ? value : NULL, &part, why) < 0)
		after = RECORD_FAILED;
	if (after == RECORD_FAILED && before != RECORD_FAILED)
		log_line(LOG_WARNING,
			"cannot %s the meta attribute " OVERLAY_RECORD_NAME " of '%s': %s (%s)",
			sentence ? "set" : "delete", resource, why,
			sentence ? "merge the guest's overlay before its next start"
				 : "delete it if it prevents a start");
	note_record(call, after);
}

bool domain_overlay_check(struct domain *domain, const struct call *call, bool records)
{
	struct answer answer;
	int r = call->fault.code || !guest.claim.config ? -EINVAL
							: find_overlay(domain, call, &answer);

	if (records && r >= 0)
		update_record(call, r == 1 ? answer.text : NULL);
	if (r == 1)
		domain_fail(domain, 0, "%s", answer.text);
	return r == 1;
}
