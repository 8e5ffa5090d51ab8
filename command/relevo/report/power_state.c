// SPDX-License-Identifier: GPL-2.0-or-later
/* power_state: without Pacemaker, the evidence is a state file, a process, or a job of systemd. */
#include "report/power_state.h"

#include <sys/types.h>

#include "base/child.h"
#include "base/process.h"
#include "base/state.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/cluster_tools.h"
#include "fencing/sbd_config.h"
#include "health/problem.h"
#include "report/cold_start.h"

#define SYSTEMCTL_MS    2000
#define REBOOTS_SHOWN   200 /* bytes of a list of nodes that fit into a message */
#define CANCEL_THE_BOOT "systemctl stop corosync cancels the start"

/* Without its --reboot, the command would power off a node that nothing switches on again. */
static const char *describe_choices(const char *reboots)
{
	const char *quoted = shell_word(reboots), *command = "relevo shutdown";

	if (strlen(quoted) > REBOOTS_SHOWN)
		command = "the same command";
	else if (*reboots)
		command = arena_printf("relevo shutdown --reboot=%s", quoted);
	return arena_printf(
		"if that was interrupted, %s finishes it, and relevo shutdown --cancel starts the services again",
		command);
}

void find_unfinished_shutdown(struct finder *finder)
{
	const char *reboots = cluster_shutdown_reboots(&finder->query->cluster);

	if (!reboots)
		return;
	set_advice(finder,
		"If relevo shutdown was interrupted, run it again with the same options. This starts the services again instead.",
		"relevo", "shutdown", "--cancel", NULL);
	report_problem(finder, PROBLEM_UNFINISHED, about_cluster(),
		"the cluster is being shut down (%s)", describe_choices(reboots));
}

static bool explain_shutdown(char why[REASON_MAX])
{
	char reboots[STATE_MAX] = "";
	struct state state;

	if (state_load(&state, SHUTDOWN_STATE) < 0)
		return false;
	state_get(&state, "reboot", reboots, sizeof(reboots));
	snprintf(why, REASON_MAX,
		"pacemaker does not run here, because relevo shutdown has stopped it (%s)",
		describe_choices(reboots));
	return true;
}

/* Corosync's unit runs this command first if the host has watchdog fencing. */
static bool is_start_delay(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	static const char words[] = "/watchdog-host\0await-uptime";

	(void)data;
	return memmem(cmdline, size, words, sizeof(words)) && process_is_local(pid);
}

static bool explain_start_delay(char why[REASON_MAX])
{
	struct process process;
	struct timespec uptime;
	long left;

	if (process_find(is_start_delay, NULL, &process) != 1 ||
		clock_gettime(CLOCK_BOOTTIME, &uptime) < 0)
		return false;
	left = sbd_config_start_delay() - (long)uptime.tv_sec;
	snprintf(why, REASON_MAX,
		"pacemaker does not run here yet: after a boot, this host waits until any watchdog fencing of it has ended (it starts by itself in %ld s; " CANCEL_THE_BOOT
		")",
		left > 1 ? left : 1);
	return true;
}

/* This covers sbd's own delay with shared disks, and a network that is not up yet. */
static bool explain_queued_start(char why[REASON_MAX])
{
	static const char *const argv[] = { "systemctl", "list-jobs", "--no-legend",
		"pacemaker.service", NULL };
	struct deadline deadline = deadline_in(SYSTEMCTL_MS);
	struct child child = { .argv = argv };

	if (child_run(&child, &deadline) < 0 || child.status != 0 ||
		!strstr(child.output, " start "))
		return false;
	snprintf(why, REASON_MAX,
		"pacemaker does not run here yet: systemd starts it after other units, such as sbd with its start delay (systemctl list-jobs shows them; " CANCEL_THE_BOOT
		")");
	return true;
}

bool explain_stopped_pacemaker(char why[REASON_MAX])
{
	return !cluster_from_file() &&
	       (explain_start_delay(why) || explain_queued_start(why) || explain_shutdown(why));
}
