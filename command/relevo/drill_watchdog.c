// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_watchdog: runs lib/scripts/watchdog-drill.sh on the hosts, and judges what happens. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "corosync_conf.h"
#include "drill.h"
#include "fencing/sbd_config.h"
#include "fencing_time.h"
#include "plan.h"
#include "watchdog_timeouts.h"

#define SCRIPT   RELEVO_LIBEXEC "/watchdog-drill"
#define CONF_MAX (1 << 20)
#define CALL_MS  60000
#define SLACK_MS 2000 /* sbd feeds the watchdog once a second, and the lines take their time */

static struct {
	struct plan texts;   /* only its strings are used */
	char boot_id[40];    /* of the node before the drill */
	const char *hidden;  /* the addresses of its fence devices, as words of shell */
	const char *cleanup; /* commands that clear the failed monitors of those devices */
} drill = { .hidden = "", .cleanup = ":" };

/* Runs a line on one host. Its output, for free(); or NULL, and the reason in `why`. */
static char *call_host(const struct drill_run *run, const char *host, const char *line, char *why)
{
	struct deadline deadline = deadline_in(CALL_MS);
	struct host_call call = { .host = host, .line = line };

	host_call_all(run->record->from, &call, 1, &deadline);
	if (call.status == 0)
		return call.text;
	memcpy(why, call.why, REASON_MAX);
	free(call.text);
	return NULL;
}

/* Runs a line on each node but the one that is drilled. False, and the reason in `why`. */
static bool call_others(const struct drill_run *run, const char *line, char *why)
{
	bool succeeded = true;

	cib_each_node (node, xmlDocGetRootElement(run->cib)) {
		const char *name = xml_get(node, "uname");
		auto_free char *output = NULL;

		if (strcmp(name, run->record->name) == 0)
			continue;
		output = call_host(run, name, line, why);
		succeeded = succeeded && output;
	}
	return succeeded;
}

static enum verb_code check_node(struct drill_run *run)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	const char *name = run->record->name;
	auto_free char *state = NULL;
	char why[REASON_MAX];

	if (!fence_has_watchdog(cib, name)) {
		fencing_watchdog_command(cib, NULL, why, sizeof(why));
		return verb_refuse(0, why, "'%s' has no watchdog fencing", name);
	}
	state = call_host(run, name, SCRIPT " state", why);
	if (!state)
		return verb_refuse(0, NULL, "nothing was done: %s", why);
	sscanf(state, "%39s", drill.boot_id);
	return VERB_DONE;
}

static void verify_reset(struct drill_run *run)
{
	const char *name = run->record->name;
	char why[REASON_MAX];
	auto_free char *state = call_host(run, name, SCRIPT " state", why);

	if (!state)
		drill_run_blame(run, "cannot tell whether '%s' was reset: %s", name, why);
	else if (strstr(state, drill.boot_id))
		drill_run_blame(run, "'%s' was NOT reset: it has the same boot id", name);
	else if (strstr(state, "forced"))
		drill_run_blame(run,
			"sbd did NOT reset '%s' in time, and the drill had to (run relevo doctor there)",
			name);
}

struct stall {
	long timeout_ms;
	long long first, last; /* instants of the host's lines */
	bool outlived;         /* it still ran well after the timeout */
};

static void take_stall_line(void *data, const char *line)
{
	struct stall *stall = data;
	long seconds;

	stall->last = deadline_now();
	if (sscanf(line, "timeout %ld", &seconds) == 1) {
		stall->timeout_ms = 1000 * seconds;
		stall->first = stall->last;
	}
	stall->outlived |= strcmp(line, "alive") == 0;
}

static int stall_sbd(struct drill_run *run)
{
	const char *name = run->record->name;
	struct deadline deadline = deadline_in(WATCHDOG_MOST_S * 1000 + CALL_MS);
	struct stall stall = { 0 };
	struct lines lines = { .take = take_stall_line, .data = &stall };
	struct host_call call = {
		.host = name, .line = SCRIPT " stall", .take = lines_add, .data = &lines
	};
	long took;

	drill_say(run->says, "Stopping sbd on %s: its watchdog must reset it.", name);
	host_call_all(run->record->from, &call, 1, &deadline);
	free(call.text);
	took = (long)(stall.last - stall.first);
	if (!stall.first) {
		drill_run_blame(run, "cannot stop sbd on '%s': %s", name, call.why);
		return -EIO;
	}
	if (stall.outlived || took > stall.timeout_ms + SLACK_MS) {
		drill_run_blame(run,
			"the watchdog of '%s' did NOT reset it within %ld s (is it disabled in the firmware?)",
			name, stall.timeout_ms / 1000);
		return -EIO;
	}
	run->record->reset_ms = took;
	if (took < stall.timeout_ms / 2)
		drill_run_blame(run,
			"'%s' went silent after %ld ms, long before its timeout of %ld s", name,
			took, stall.timeout_ms / 1000);
	return drill_run_await_fencing(run);
}

/* The address of a device, under the names that fence agents have for it. */
static const char *find_address(const xmlNode *device)
{
	static const char *const names[] = { "ip", "ipaddr" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (*cib_parameter(device, names[i]))
			return cib_parameter(device, names[i]);
	return NULL;
}

static enum verb_code check_blackout(struct drill_run *run)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib), *device = NULL;
	struct plan *texts = &drill.texts;
	enum verb_code code = check_node(run);
	char why[REASON_MAX];

	while (code == VERB_DONE && (device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *address = find_address(device);

		if (!fence_device_is_for_host(device, run->record->name) ||
			fence_device_is_stopped(device))
			continue;
		if (!address)
			return verb_refuse(0, "stop that device for the drill",
				"cannot make fence device '%s' unreachable: it has no parameter ip",
				id);
		drill.hidden = plan_text(texts, "%s %s", drill.hidden, plan_word(texts, address));
		drill.cleanup = plan_text(texts, "%s\ncrm_resource --cleanup --resource %s",
			drill.cleanup, plan_word(texts, id));
	}
	if (code == VERB_DONE &&
		!call_others(run, plan_text(texts, SCRIPT " can-hide%s", drill.hidden), why))
		return verb_refuse(0, NULL, "nothing was done: %s", why);
	return code;
}

/* The other site does not take over sooner than this after the cut. */
static long earliest_failover_s(const xmlNode *cib)
{
	size_t size;
	auto_free char *conf = file_text(COROSYNC_CONF, CONF_MAX, &size);
	long wait_s = fence_watchdog_wait(cib);

	if (wait_s < 0)
		wait_s = 2 * sbd_config_watchdog();
	return corosync_membership_ms(conf ? conf : "") / 1000 + wait_s;
}

static int cut_off(struct drill_run *run)
{
	const char *name = run->record->name;
	long failover_s = earliest_failover_s(xmlDocGetRootElement(run->cib));
	struct plan *texts = &drill.texts;
	auto_free char *output = NULL;
	char why[REASON_MAX];
	int r = -EIO;

	if (call_others(run, plan_text(texts, SCRIPT " hide %ld%s", failover_s + 120, drill.hidden),
		    why))
		output = call_host(
			run, name, plan_text(texts, SCRIPT " isolate %ld", failover_s - 1), why);
	if (output) {
		run->record->asked = deadline_now();
		drill_say(run->says, "%s is cut off, and its fence devices are unreachable.", name);
		r = drill_run_await_fencing(run);
	} else {
		drill_run_blame(run, "cannot cut '%s' off: %s", name, why);
	}
	if (r == 0) {
		run->record->fenced = deadline_now();
		drill_say(run->says, "The cluster has fenced %s by its watchdog.", name);
	}
	if (!call_others(run, plan_text(texts, SCRIPT " unhide%s", drill.hidden), why))
		drill_run_blame(run, "the fence devices stay unreachable for two minutes: %s", why);
	return r;
}

static void verify_blackout(struct drill_run *run)
{
	char why[REASON_MAX];

	free(call_host(run, run->record->from, drill.cleanup, why));
	verify_reset(run);
}

const struct drill_fault drill_stall = {
	.warning = "is emptied, and then reset by its watchdog",
	.empties_first = true,
	.check = check_node,
	.inject = stall_sbd,
	.verify = verify_reset,
};

const struct drill_fault drill_blackout = {
	.warning = "is cut off from the network and its fence devices, and resets itself",
	.check = check_blackout,
	.inject = cut_off,
	.verify = verify_blackout,
};
