// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_plan: no step is rolled back. After an interruption the same command resumes. */
#include "remote/watchdog_plan.h"

#include "base/value.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/quorum_settings.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"
#include "remote/watchdog_levels.h"

#define WATCHDOG_CLUSTER RELEVO_LIBEXEC "/watchdog-cluster"

/* One host after the other, so that the cluster keeps its status and its fencing history. */
static void plan_host_by_host(
	struct plan *plan, const char *hosts, const char *action, const char *title)
{
	const struct words *names = words_split(hosts);

	for (int i = 0; i < names->count; i++) {
		struct plan_step *step =
			plan_add_step(plan, names->word[i], WATCHDOG_HOST " %s", action);

		step->title = arena_printf("%s: %s", names->word[i], title);
		step->shows_output = true;
	}
}

void watchdog_plan_names(struct plan *plan, const char *hosts)
{
	const struct words *names = words_split(hosts);

	for (int i = 0; i < names->count; i++)
		plan_add_step(plan, names->word[i], WATCHDOG_HOST " name %s", names->word[i]);
}

void watchdog_plan_suspend(
	struct plan *plan, const struct watchdog_change *change, const char *hosts)
{
	struct plan_step *step;

	plan_add_step(plan, hosts, WATCHDOG_HOST " can-stop");
	step = plan_add_step(plan, plan->self, WATCHDOG_CLUSTER " begin %ld",
		change->wanted ? change->timeouts.watchdog_s : 0);
	step->title = "entering maintenance mode; resources keep running";
	step->no_rollback = true;
	plan_add_step(plan, plan->self, WATCHDOG_CLUSTER " disarm");
	plan_host_by_host(plan, hosts, "stop-sbd", "stopping sbd if it runs");
}

static void plan_settings(
	struct plan *plan, const struct watchdog_change *change, const char *hosts)
{
	plan_add_step(plan, hosts, WATCHDOG_HOST " set SBD_WATCHDOG_TIMEOUT=%ld SBD_PACEMAKER=yes",
		change->timeouts.watchdog_s);
	watchdog_plan_names(plan, hosts);
}

void watchdog_plan_quorumd(struct plan *plan, const char *conf, const char *hosts)
{
	if (watchdog_needs_quorumd(conf))
		plan_add_step(plan, hosts, WATCHDOG_HOST " enable-quorumd");
}

void watchdog_plan_prepare(
	struct plan *plan, const struct watchdog_change *change, const char *hosts)
{
	plan_settings(plan, change, hosts);
	plan_add_step(plan, hosts, WATCHDOG_HOST " enable")->shows_output = true;
	watchdog_plan_quorumd(plan, change->conf, hosts);
}

/* Without qnetd's vote, the loss of one host would reset the other. */
static void plan_await_vote(struct plan *plan, const struct watchdog_change *change)
{
	if (corosync_conf_has_qdevice(change->conf))
		plan_add_step(plan, change->hosts, "relevo_await_device_vote")->title =
			"waiting for the vote of qnetd on each host";
}

void watchdog_plan_resume(struct plan *plan, const struct watchdog_change *change)
{
	if (change->wanted && watchdog_needs_quorumd(change->conf))
		watchdog_plan_quorumd(plan, change->conf, change->hosts);
	else
		plan_add_step(plan, change->hosts, WATCHDOG_HOST " disable-quorumd");
	if (corosync_conf_has_qdevice(change->conf)) {
		plan_add_step(plan, change->hosts, "systemctl restart corosync-qdevice");
		plan_host_by_host(plan, change->hosts, "restart-corosync",
			"restarting corosync if wait_for_all has changed");
	}
	if (change->wanted) {
		plan_await_vote(plan, change);
		plan_settings(plan, change, change->hosts);
		plan_host_by_host(
			plan, change->hosts, "start-sbd", "restarting Pacemaker with sbd");
	}
	plan_add_step(plan, plan->self, WATCHDOG_CLUSTER " settle")->title =
		"checking that no resource would move";
}

static void plan_fencing_timeout(struct plan *plan, const xmlNode *cib, long minimum_s)
{
	const char *name = cib_fencing_option(cib, CIB_FENCING_TIMEOUT);
	long ms = FENCE_TIMEOUT_MS;

	value_duration(cib_property(cib, name), 1000, &ms);
	if (ms < minimum_s * 1000)
		plan_add_commands(plan, plan->self,
			edit_cluster_option(name, arena_printf("%lds", minimum_s)));
}

static enum exit_code refuse_full_topology(void)
{
	return cli_error(0, "remove a level or a fence device",
		"nothing was done: a node uses all %d fencing levels, and the watchdog needs one",
		FENCE_LEVEL_MAX);
}

enum exit_code watchdog_plan_levels(struct plan *plan, const xmlNode *cib)
{
	const char *nodes = "", *levels;

	cib_each_node (node, cib)
		nodes = arena_printf("%s %s", nodes, xml_get(node, "uname"));
	levels = watchdog_levels_write(cib, nodes, fence_is_pacemaker_since(cib, PACEMAKER_2_1_6));
	if (!levels)
		return refuse_full_topology();
	plan_add_step(plan, plan->self, WATCHDOG_CLUSTER " levels")->input = levels;
	return EXIT_OK;
}

enum exit_code watchdog_plan_arm(
	struct plan *plan, const struct watchdog_change *change, const xmlNode *cib)
{
	const char *levels = watchdog_levels_write(cib, change->hosts,
		change->can_limit || fence_is_pacemaker_since(cib, PACEMAKER_2_1_6));
	struct plan_step *step;

	if (!levels)
		return refuse_full_topology();
	plan_await_vote(plan, change);
	/* Once stonith-watchdog-timeout is set, Pacemaker exits on a node without sbd. */
	plan_add_step(plan, change->hosts, "relevo_check_sbd");
	plan_add_step(plan, change->hosts, WATCHDOG_HOST " set SBD_DELAY_START=%ld",
		change->timeouts.start_delay_s);
	plan_fencing_timeout(plan, cib, change->timeouts.fencing_timeout_s);
	step = plan_add_step(
		plan, plan->self, WATCHDOG_CLUSTER " arm %lds", change->timeouts.wait_s);
	step->title = "adding the watchdog as the last fencing level";
	step->input = levels;
	return EXIT_OK;
}

void watchdog_plan_end(struct plan *plan)
{
	plan_add_step(plan, plan->self, WATCHDOG_CLUSTER " end")->title =
		"leaving maintenance mode";
}

void watchdog_warn_unfinished(void)
{
	cli_report("cluster",
		"it may be in maintenance mode, without failover, until the same command has finished");
}
