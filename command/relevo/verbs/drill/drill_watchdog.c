// SPDX-License-Identifier: GPL-2.0-or-later
/* drill_watchdog: runs lib/scripts/watchdog-drill.sh on the hosts, and evaluates the result. */
#include "verbs/drill/drill_watchdog.h"

#include "base/child.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/fencing_time.h"
#include "fencing/sbd_config.h"
#include "relocate/relocation.h"
#include "relocate/relocation_fencing.h"
#include "remote/cleanup_steps.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define SCRIPT   RELEVO_LIBEXEC "/watchdog-drill"
#define CALL_MS  60000
#define SLACK_MS 2000 /* sbd feeds the watchdog once a second, and output arrives with a delay */

static struct {
	char boot_id[40];     /* of the node before the drill */
	struct words hidden;  /* the addresses of the node's fence devices */
	struct words devices; /* the ids of those devices */
} drill;

static char *call_host(
	const struct relocation *relocation, const char *host, struct commands commands, char *why)
{
	return host_run(relocation->record->from, host, commands, CALL_MS, why);
}

/* Runs commands on each node except the drill's target. Returns false and a reason on a failure. */
static bool call_other_nodes(
	const struct relocation *relocation, struct commands commands, char *why)
{
	bool succeeded = true;

	cib_each_node (node, xmlDocGetRootElement(relocation->cib)) {
		const char *name = xml_get(node, "uname");
		auto_free char *output = NULL;

		if (strcmp(name, relocation->record->name) == 0)
			continue;
		output = call_host(relocation, name, commands, why);
		succeeded = succeeded && output;
	}
	return succeeded;
}

static enum exit_code check_node(struct relocation *relocation)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	const char *name = relocation->record->name;
	auto_free char *state = NULL;
	char why[REASON_MAX];

	if (!fence_has_watchdog(cib, name)) {
		auto_free char *conf = corosync_conf_load();

		return cli_error(0, fencing_watchdog_command(cib, conf),
			"'%s' has no watchdog fencing", name);
	}
	state = call_host(relocation, name, shell_command(SCRIPT " state"), why);
	if (!state)
		return cli_error(0, NULL, "nothing was done: %s", why);
	sscanf(state, "%39s", drill.boot_id);
	return EXIT_OK;
}

static void verify_reset(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	char why[REASON_MAX];
	auto_free char *state = call_host(relocation, name, shell_command(SCRIPT " state"), why);

	if (!state)
		relocate_record_problem(
			relocation, "cannot tell whether '%s' was reset: %s", name, why);
	else if (strstr(state, drill.boot_id))
		relocate_record_problem(
			relocation, "'%s' was NOT reset: it has the same boot id", name);
	else if (strstr(state, "forced"))
		relocate_record_problem(relocation,
			"sbd did NOT reset '%s' in time, and the drill had to (run relevo doctor there)",
			name);
}

struct stall {
	long timeout_ms;
	long long first, last; /* when the host's first and last lines arrived */
	bool outlived;         /* the host still ran well after the timeout */
};

static void parse_stall_line(void *data, const char *line)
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

static int stall_sbd(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	struct deadline deadline = deadline_in(WATCHDOG_MOST_S * 1000 + CALL_MS);
	struct stall stall = { 0 };
	struct lines lines = { .take = parse_stall_line, .data = &stall };
	struct host_call call = { .host = name,
		.commands = shell_command(SCRIPT " stall"),
		.take = lines_add,
		.data = &lines };
	long took_ms;

	cli_print_line(relocation->output, "Stopping sbd on %s: its watchdog must reset it.", name);
	host_call_all(relocation->record->from, &call, 1, &deadline);
	free(call.text);
	took_ms = (long)(stall.last - stall.first);
	if (!stall.first) {
		relocate_record_problem(relocation, "cannot stop sbd on '%s': %s", name, call.why);
		return -EIO;
	}
	if (stall.outlived || took_ms > stall.timeout_ms + SLACK_MS) {
		relocate_record_problem(relocation,
			"the watchdog of '%s' did NOT reset it within %ld s (is it disabled in the firmware?)",
			name, stall.timeout_ms / 1000);
		return -EIO;
	}
	relocation->record->reset_ms = took_ms;
	if (took_ms < stall.timeout_ms / 2)
		relocate_record_problem(relocation,
			"'%s' became unreachable after %ld ms, long before its timeout of %ld s",
			name, took_ms, stall.timeout_ms / 1000);
	return relocate_await_fencing(relocation);
}

/* The address of a device, under the names that fence agents have for it. */
static const char *find_address(const xmlNode *device)
{
	return cib_parameter(device, *cib_parameter(device, "ip") ? "ip" : "ipaddr");
}

static enum exit_code check_blackout(struct relocation *relocation)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib), *device = NULL;
	enum exit_code code = check_node(relocation);
	char why[REASON_MAX];

	while (code == EXIT_OK && (device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *address = find_address(device);

		if (!fence_device_is_for_host(device, relocation->record->name) ||
			fence_device_is_stopped(device))
			continue;
		if (!*address)
			return cli_error(0, "stop that device for the drill",
				"cannot make fence device '%s' unreachable: it has no parameter ip",
				id);
		words_add(&drill.hidden, address);
		words_add(&drill.devices, id);
	}
	if (code == EXIT_OK && !call_other_nodes(relocation,
				       shell_command(SCRIPT " can-hide %p", &drill.hidden), why))
		return cli_error(0, NULL, "nothing was done: %s", why);
	return code;
}

/*
 * The earliest time, in seconds after the isolation, at which the other site starts the failover.
 */
static long earliest_failover_s(const xmlNode *cib)
{
	auto_free char *conf = corosync_conf_load();
	long wait_s = fence_watchdog_wait(cib);

	if (wait_s < 0)
		wait_s = 2 * sbd_config_watchdog();
	return corosync_membership_ms(conf ? conf : "") / 1000 + wait_s;
}

static int isolate_node(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	long failover_s = earliest_failover_s(xmlDocGetRootElement(relocation->cib));
	auto_free char *output = NULL;
	char why[REASON_MAX];
	int r = -EIO;

	if (call_other_nodes(relocation,
		    shell_command(SCRIPT " hide %ld %p", failover_s + 120, &drill.hidden), why))
		output = call_host(relocation, name,
			shell_command(SCRIPT " isolate %ld", failover_s - 1), why);
	if (output) {
		relocation->record->asked = deadline_now();
		cli_print_line(relocation->output,
			"%s is isolated, and its fence devices are unreachable.", name);
		r = relocate_await_fencing(relocation);
	} else {
		relocate_record_problem(relocation, "cannot isolate '%s': %s", name, why);
	}
	if (r == 0) {
		relocation->record->fenced = deadline_now();
		cli_print_line(
			relocation->output, "The cluster has fenced %s by its watchdog.", name);
	}
	if (!call_other_nodes(relocation, shell_command(SCRIPT " unhide %p", &drill.hidden), why))
		relocate_record_problem(
			relocation, "the fence devices stay unreachable for two minutes: %s", why);
	return r;
}

static void verify_blackout(struct relocation *relocation)
{
	char why[REASON_MAX];

	if (cleanup_run(&drill.devices, why) < 0)
		cli_report("warning", "cannot clear the failures of the fence devices: %s", why);
	verify_reset(relocation);
}

const struct relocation_fault drill_stall = {
	.warning = "is drained, and then reset by its watchdog",
	.drains_first = true,
	.check = check_node,
	.inject = stall_sbd,
	.verify = verify_reset,
};

const struct relocation_fault drill_blackout = {
	.warning = "is isolated from the network and its fence devices, and resets itself",
	.check = check_blackout,
	.inject = isolate_node,
	.verify = verify_blackout,
};
