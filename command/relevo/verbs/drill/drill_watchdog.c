// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_watchdog: runs lib/scripts/watchdog-drill.sh on the hosts, and judges what happens. */
#include "verbs/drill/drill_watchdog.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cli/message.h"
#include "cli/words.h"
#include "cluster/corosync_conf.h"
#include "cluster/fencing_time.h"
#include "cluster/watchdog_timeouts.h"
#include "fencing/sbd_config.h"
#include "relocate/relocate.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define SCRIPT   RELEVO_LIBEXEC "/watchdog-drill"
#define CALL_MS  60000
#define SLACK_MS 2000 /* sbd feeds the watchdog once a second, and the lines take their time */

static struct {
	char boot_id[40];        /* of the node before the drill */
	struct words hidden;     /* the addresses of the node's fence devices */
	struct commands cleanup; /* clear the failed monitors of those devices */
} drill;

static char *call_host(
	const struct relocation *run, const char *host, struct commands commands, char *why)
{
	return host_run(run->record->from, host, commands, CALL_MS, why);
}

/* Runs a line on each node but the one that is drilled. False, and the reason in `why`. */
static bool call_others(const struct relocation *run, struct commands commands, char *why)
{
	bool succeeded = true;

	cib_each_node (node, xmlDocGetRootElement(run->cib)) {
		const char *name = xml_get(node, "uname");
		auto_free char *output = NULL;

		if (strcmp(name, run->record->name) == 0)
			continue;
		output = call_host(run, name, commands, why);
		succeeded = succeeded && output;
	}
	return succeeded;
}

static enum exit_code check_node(struct relocation *run)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	const char *name = run->record->name;
	auto_free char *state = NULL;
	char why[REASON_MAX];

	if (!fence_has_watchdog(cib, name)) {
		fencing_watchdog_command(cib, NULL, why, sizeof(why));
		return cli_error(0, why, "'%s' has no watchdog fencing", name);
	}
	state = call_host(run, name, shell_command(SCRIPT " state"), why);
	if (!state)
		return cli_error(0, NULL, "nothing was done: %s", why);
	sscanf(state, "%39s", drill.boot_id);
	return EXIT_OK;
}

static void verify_reset(struct relocation *run)
{
	const char *name = run->record->name;
	char why[REASON_MAX];
	auto_free char *state = call_host(run, name, shell_command(SCRIPT " state"), why);

	if (!state)
		relocate_record_problem(run, "cannot tell whether '%s' was reset: %s", name, why);
	else if (strstr(state, drill.boot_id))
		relocate_record_problem(run, "'%s' was NOT reset: it has the same boot id", name);
	else if (strstr(state, "forced"))
		relocate_record_problem(run,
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

static int stall_sbd(struct relocation *run)
{
	const char *name = run->record->name;
	struct deadline deadline = deadline_in(WATCHDOG_MOST_S * 1000 + CALL_MS);
	struct stall stall = { 0 };
	struct lines lines = { .take = take_stall_line, .data = &stall };
	struct host_call call = { .host = name,
		.commands = shell_command(SCRIPT " stall"),
		.take = lines_add,
		.data = &lines };
	long took;

	cli_print_line(run->says, "Stopping sbd on %s: its watchdog must reset it.", name);
	host_call_all(run->record->from, &call, 1, &deadline);
	free(call.text);
	took = (long)(stall.last - stall.first);
	if (!stall.first) {
		relocate_record_problem(run, "cannot stop sbd on '%s': %s", name, call.why);
		return -EIO;
	}
	if (stall.outlived || took > stall.timeout_ms + SLACK_MS) {
		relocate_record_problem(run,
			"the watchdog of '%s' did NOT reset it within %ld s (is it disabled in the firmware?)",
			name, stall.timeout_ms / 1000);
		return -EIO;
	}
	run->record->reset_ms = took;
	if (took < stall.timeout_ms / 2)
		relocate_record_problem(run,
			"'%s' went silent after %ld ms, long before its timeout of %ld s", name,
			took, stall.timeout_ms / 1000);
	return relocate_await_fencing(run);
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

static enum exit_code check_blackout(struct relocation *run)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib), *device = NULL;
	enum exit_code code = check_node(run);
	char why[REASON_MAX];

	while (code == EXIT_OK && (device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *address = find_address(device);

		if (!fence_device_is_for_host(device, run->record->name) ||
			fence_device_is_stopped(device))
			continue;
		if (!address)
			return cli_error(0, "stop that device for the drill",
				"cannot make fence device '%s' unreachable: it has no parameter ip",
				id);
		words_add(&drill.hidden, address);
		shell_add(&drill.cleanup, "crm_resource --cleanup --resource %s", id);
	}
	if (code == EXIT_OK &&
		!call_others(run, shell_command(SCRIPT " can-hide %p", &drill.hidden), why))
		return cli_error(0, NULL, "nothing was done: %s", why);
	return code;
}

/* The other site does not take over sooner than this after the cut. */
static long earliest_failover_s(const xmlNode *cib)
{
	auto_free char *conf = corosync_conf_load();
	long wait_s = fence_watchdog_wait(cib);

	if (wait_s < 0)
		wait_s = 2 * sbd_config_watchdog();
	return corosync_membership_ms(conf ? conf : "") / 1000 + wait_s;
}

static int cut_off(struct relocation *run)
{
	const char *name = run->record->name;
	long failover_s = earliest_failover_s(xmlDocGetRootElement(run->cib));
	auto_free char *output = NULL;
	char why[REASON_MAX];
	int r = -EIO;

	if (call_others(run, shell_command(SCRIPT " hide %ld %p", failover_s + 120, &drill.hidden),
		    why))
		output = call_host(
			run, name, shell_command(SCRIPT " isolate %ld", failover_s - 1), why);
	if (output) {
		run->record->asked = deadline_now();
		cli_print_line(
			run->says, "%s is cut off, and its fence devices are unreachable.", name);
		r = relocate_await_fencing(run);
	} else {
		relocate_record_problem(run, "cannot cut '%s' off: %s", name, why);
	}
	if (r == 0) {
		run->record->fenced = deadline_now();
		cli_print_line(run->says, "The cluster has fenced %s by its watchdog.", name);
	}
	if (!call_others(run, shell_command(SCRIPT " unhide %p", &drill.hidden), why))
		relocate_record_problem(
			run, "the fence devices stay unreachable for two minutes: %s", why);
	return r;
}

static void verify_blackout(struct relocation *run)
{
	char why[REASON_MAX];

	free(call_host(run, run->record->from, drill.cleanup, why));
	verify_reset(run);
}

const struct relocation_fault drill_stall = {
	.warning = "is emptied, and then reset by its watchdog",
	.empties_first = true,
	.check = check_node,
	.inject = stall_sbd,
	.verify = verify_reset,
};

const struct relocation_fault drill_blackout = {
	.warning = "is cut off from the network and its fence devices, and resets itself",
	.check = check_blackout,
	.inject = cut_off,
	.verify = verify_blackout,
};
