// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo shutdown: switches the whole cluster off within a time limit. Each phase ends on all hosts
 * before the next begins. So no VM migrates, both replicas see each VM's last write, and no node
 * loses quorum while its Pacemaker runs, which would make its watchdog reset it.
 */
#include <ctype.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "cluster/cold_start.h"
#include "cluster/votes.h"
#include "guest/xml_edit.h"
#include "ocf/param.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/ssh.h"
#include "verbs/subcommands.h"

#define WITHIN_MIN_MS  60000
#define RESERVE_MAX_MS 120000 /* of --within, for everything after the VMs have stopped */

static struct {
	long within;
	const char *reboot;
	bool cancel;
} options;

static const struct param rows[] = {
	{
		.name = "within",
		.value_name = "TIME",
		.ms = &options.within,
		.max = 86400000,
		.fallback = "5m",
		.summary =
			"Tell the hosts to power off within this time. A VM that is still running after half of it, or two minutes before its end if that is later, is switched off.",
	},
	{
		.name = "reboot",
		.value_name = "NODE,...",
		.str = &options.reboot,
		.separator = ',',
		.summary =
			"Reboot these nodes instead of powering them off, such as a quorum node that keeps its power.",
	},
	{
		.name = "cancel",
		.flag = &options.cancel,
		.fallback = "false",
		.summary = "After an interrupted shutdown, start the services again.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

struct shutdown {
	char self[CLUSTER_NAME_MAX];
	struct votes votes;   /* Corosync's members, which it knows even if Pacemaker hangs */
	xmlDoc *cib;          /* NULL if Pacemaker does not answer */
	struct words reboots; /* the members that --reboot names */
	struct plan plan;
};

/*
 * Puts all nodes in standby. One update of the CIB does that at once, while crm_standby would let
 * VMs migrate to the next node. The status section is not saved, so the standby ends with the
 * power.
 */
static const char *write_standby(const xmlDoc *cib)
{
	xmlDoc *document = xml_read("<status/>", strlen("<status/>"));
	xmlNode *status = xmlDocGetRootElement(document);
	const char *text;

	xml_each (node, xml_child(xmlDocGetRootElement(cib), "status"), "node_state") {
		const char *id = xml_get(node, "id"), *set_id = arena_printf("status-%s", id);
		xmlNode *state = xml_add(status, "node_state", "id", id, NULL);
		xmlNode *set = xml_add(xml_add(state, "transient_attributes", "id", id, NULL),
			"instance_attributes", "id", set_id, NULL);

		xml_add(set, "nvpair", "id", arena_printf("%s-standby", set_id), "name", "standby",
			"value", "on", NULL);
		xml_add(set, "nvpair", "id", arena_printf("%s-" SHUTDOWN_ATTRIBUTE, set_id), "name",
			SHUTDOWN_ATTRIBUTE, "value", "1", NULL);
	}
	text = arena_printf("%s\n", xml_dump(status, true));
	xmlFreeDoc(document);
	return text;
}

static bool reboots(const struct shutdown *shutdown, const char *host)
{
	for (int i = 0; i < shutdown->reboots.count; i++)
		if (host_name_equal(shutdown->reboots.word[i], host))
			return true;
	return false;
}

/* The other hosts that reboot, or those that power off. */
static const char *list_other_hosts(const struct shutdown *shutdown, bool reboot)
{
	const char *list = "";

	for (int i = 0; i < shutdown->votes.count; i++) {
		const char *host = shutdown->votes.node[i].name;

		if (!host_name_equal(host, shutdown->self) && reboots(shutdown, host) == reboot)
			list = arena_printf("%s%s%s", list, *list ? " " : "", host);
	}
	return list;
}

static void plan_end(struct plan *plan, const char *hosts, bool reboot, long end_ms)
{
	struct plan_step *step;

	if (!*hosts)
		return;
	step = plan_add_step(plan, hosts, "relevo_end_host %s", reboot ? "reboot" : "poweroff");
	step->title = arena_printf("%s %s", reboot ? "rebooting" : "powering off", hosts);
	step->shows_output = true;
	step->end_ms = end_ms;
}

/* A host that does not answer uses up the time of a step, but not that of the following ones. */
static void plan_shutdown(struct shutdown *shutdown, long left_ms, long guests_ms)
{
	struct plan *plan = &shutdown->plan;
	long tenth = (left_ms - guests_ms) / 10;
	struct plan_step *step;

	if (shutdown->cib) {
		step = plan_add_step(plan, shutdown->self,
			"cibadmin --modify --allow-create --scope status --xml-pipe");
		step->title = "putting all nodes in standby";
		step->input = write_standby(shutdown->cib);
		step->end_ms = 2 * tenth;
	}
	step = plan_add_step(plan, plan->hosts, "relevo_stop_domains %ld", guests_ms / 1000);
	step->title = "stopping the VMs";
	step->shows_output = true;
	step->end_ms = guests_ms + 4 * tenth;
	step = plan_add_step(plan, plan->hosts, "relevo_stop_cluster_node");
	step->title = "stopping DRBD and Pacemaker";
	step->end_ms = guests_ms + 7 * tenth;
	plan_end(plan, list_other_hosts(shutdown, false), false, guests_ms + 8 * tenth);
	plan_end(plan, list_other_hosts(shutdown, true), true, guests_ms + 9 * tenth);
	/* This one has no time limit, because being late is better than staying on. */
	plan_end(plan, shutdown->self, reboots(shutdown, shutdown->self), 0);
}

static enum exit_code cancel_shutdown(struct shutdown *shutdown)
{
	struct plan *plan = &shutdown->plan;

	plan_add_step(plan, plan->hosts, "systemctl start pacemaker")->title = "starting Pacemaker";
	plan_add_step(plan, shutdown->self, "relevo_await_online %s", shutdown->self);
	plan_add_step(plan, shutdown->self, "relevo_cib_delete %s",
		"//transient_attributes/*[nvpair/@name='" SHUTDOWN_ATTRIBUTE
		"']/nvpair[@name='standby' or @name='" SHUTDOWN_ATTRIBUTE "']")
		->title = "ending the standby";
	if (!plan_options.print)
		cli_print_line(stdout, "The services start again on %s.", plan->hosts);
	return plan_execute(plan);
}

static enum exit_code find_hosts(struct shutdown *shutdown, const struct deadline *deadline)
{
	const char *list = "";

	if (!votes_ask(&shutdown->votes, deadline))
		return cli_error(0, "systemctl poweroff shuts down this host alone",
			"nothing was done: Corosync does not answer here");
	if (shutdown->votes.count > PLAN_HOSTS)
		return cli_error(0, NULL, "the cluster has %d nodes, and relevo handles at most %d",
			shutdown->votes.count, PLAN_HOSTS);
	for (int i = 0; i < shutdown->votes.count; i++)
		list = arena_printf("%s%s%s", list, i ? " " : "", shutdown->votes.node[i].name);
	shutdown->plan = (struct plan){
		.subject = "cluster", .self = shutdown->self, .hosts = list, .best_effort = true
	};
	return EXIT_OK;
}

/* Adds the members for which `matches` is true to those that reboot, and returns their number. */
static int add_reboots(
	struct shutdown *shutdown, const char *name, bool (*matches)(const char *, const char *))
{
	int before = shutdown->reboots.count;

	for (int i = 0; i < shutdown->votes.count; i++)
		if (matches(shutdown->votes.node[i].name, name))
			words_add(&shutdown->reboots, shutdown->votes.node[i].name);
	return shutdown->reboots.count - before;
}

/* An unknown name is only a warning, because the node may be down, and a UPS cannot wait. */
static enum exit_code find_reboots(struct shutdown *shutdown)
{
	const struct words *names = words_split_list(options.reboot ? options.reboot : "");

	for (int i = 0; i < names->count; i++) {
		const char *name = names->word[i];

		if (!isalnum((unsigned char)*name) && *name != '_')
			return cli_error(0, "give the name of a node",
				"nothing was done: --reboot has '%s'", name);
		if (add_reboots(shutdown, name, host_name_equal) == 0 &&
			add_reboots(shutdown, name, host_name_matches) == 0)
			cli_report("cluster",
				"--reboot=%s has no effect: that is not a member of the cluster now",
				name);
	}
	return EXIT_OK;
}

static void describe_shutdown(const struct shutdown *shutdown, long guests_ms)
{
	if (plan_options.print)
		return;
	printf("All VMs stop, and have %ld s for that. Then DRBD and Pacemaker stop.\n",
		guests_ms / 1000);
	for (int i = 0; i < shutdown->votes.count; i++)
		cli_print_line(stdout, "  %s %s", shutdown->votes.node[i].name,
			reboots(shutdown, shutdown->votes.node[i].name) ? "reboots" : "powers off");
	puts("Everything starts again when the hosts are switched on.");
}

static enum exit_code shut_down(struct shutdown *shutdown, long left_ms)
{
	long reserve = left_ms / 2 < RESERVE_MAX_MS ? left_ms / 2 : RESERVE_MAX_MS;
	enum exit_code code;

	plan_shutdown(shutdown, left_ms, left_ms - reserve);
	describe_shutdown(shutdown, left_ms - reserve);
	shutdown->plan.confirm = "shutdown";
	code = plan_execute(&shutdown->plan);
	if (shutdown->plan.interrupted)
		cli_report("cluster",
			"interrupted: run the command again, or relevo shutdown --cancel");
	return code;
}

static enum exit_code run_shutdown(char *const operands[], const struct deadline *deadline)
{
	static struct shutdown shutdown;
	long long began = deadline_now();
	struct deadline query = deadline_slice(deadline, options.within / 4);
	char why[REASON_MAX];
	enum exit_code code;

	(void)operands;
	if (options.within < WITHIN_MIN_MS)
		return cli_error(
			0, "allow at least 60s", "--within is too short to stop a cluster");
	if (plan_refuse_saved_cib() != EXIT_OK || find_hosts(&shutdown, &query) != EXIT_OK)
		return EXIT_REFUSED;
	cluster_own_name(shutdown.self, deadline_within_part(&query, 2));
	if (options.cancel)
		return cancel_shutdown(&shutdown);
	if (find_reboots(&shutdown) != EXIT_OK)
		return EXIT_REFUSED;
	if (cluster_read(CLUSTER_CIB, &query, &shutdown.cib, why) < 0)
		cli_report("cluster", "continuing without standby: %s", why);
	code = shut_down(&shutdown, options.within - (long)(deadline_now() - began));
	xmlFreeDoc(shutdown.cib);
	return code;
}

const struct subcommand shutdown_subcommand = {
	.name = "shutdown",
	.operands = "",
	.summary = "Shut down the whole cluster, as before a power outage",
	.text = "Stops all VMs in place and in parallel, then DRBD and Pacemaker, and then "
		"powers off all nodes. A step that fails on one host is reported, and the "
		"shutdown continues. With --yes a UPS daemon can call it. Everything starts "
		"again when the hosts are switched on, in any order.",
	.examples = "relevo shutdown\n"
		    "relevo shutdown --within=10m --reboot=c --yes\n",
	.exit_status[EXIT_OK] = "The hosts are powering off, or the shutdown is cancelled.",
	.exit_status[EXIT_PROBLEM] = "A step failed on a host, or the shutdown was interrupted.",
	.exit_status[EXIT_REFUSED] = REFUSED_STATUS_HELP,
	.options = rows,
	.run = run_shutdown,
};
