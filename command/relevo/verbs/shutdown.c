// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo shutdown: switches the whole cluster off within a time limit. Each phase ends on all hosts
 * before the next begins. So no VM migrates, both replicas see each VM's last write, and no node
 * loses quorum while its Pacemaker runs, which would make its watchdog reset it.
 */
#include <ctype.h>

#include "base/state.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cli/xml_edit.h"
#include "cluster/activities/conflicts.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/host_lookup.h"
#include "cluster/session.h"
#include "cluster/votes.h"
#include "health/preflight.h"
#include "ocf/param.h"
#include "remote/cib_edits.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "report/cold_start.h"
#include "verbs/subcommands.h"

#define WITHIN_MIN_MS  60000
#define RESERVE_MAX_MS 120000 /* of --within, for everything after the VMs have stopped */

static struct {
	long within;
	const char *reboot;
	bool cancel, linger;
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
		.name = "linger",
		.flag = &options.linger,
		.fallback = "false",
		.summary =
			"Power off only near the end of --within. Use this if a poweroff switches off the UPS, because a node that is cut off may still be stopping its VMs.",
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
	struct votes votes;   /* Corosync's members, which it knows even if Pacemaker hangs */
	xmlDoc *cib;          /* NULL if Pacemaker does not answer */
	struct words members; /* their names */
	struct words reboots; /* the members that --reboot names */
	bool reboots_self;
	struct preflight preflight;
	struct plan plan;
};

/*
 * From Pacemaker 2.1.7 on, attrd writes its attributes again after this update. That would undo a
 * standby in attrd's set, if it remembers an "off" or a deletion.
 */
static xmlNode *add_attribute_set(const xmlDoc *cib, xmlNode *status, const char *node_id)
{
	xmlNode *state = xml_add(status, "node_state", "id", node_id, NULL);
	xmlNode *attributes = xml_add(state, "transient_attributes", "id", node_id, NULL);

	if (cib_has_feature_set(xmlDocGetRootElement(cib), 3, 18, 0))
		return xml_add(attributes, "instance_attributes", "id",
			arena_printf("status-%s-relevo", node_id), "score", "INFINITY", NULL);
	return xml_add(
		attributes, "instance_attributes", "id", arena_printf("status-%s", node_id), NULL);
}

/*
 * Puts all nodes in standby. One update of the CIB does that at once, while crm_standby would let
 * VMs migrate to the next node. The status section is not saved, so the standby ends with the
 * power.
 */
static const xmlNode *write_standby(const xmlDoc *cib, const char *reboot_list)
{
	const char *mark = *reboot_list ? arena_printf("1 %s", reboot_list) : "1";
	xmlNode *status = xml_add(draft_begin(NULL).cib, "status", NULL);

	xml_each (node, xml_child(xmlDocGetRootElement(cib), "status"), "node_state") {
		xmlNode *set = add_attribute_set(cib, status, xml_get(node, "id"));
		const char *set_id = xml_get(set, "id");

		xml_add(set, "nvpair", "id", arena_printf("%s-standby", set_id), "name", "standby",
			"value", "on", NULL);
		xml_add(set, "nvpair", "id", arena_printf("%s-" SHUTDOWN_ATTRIBUTE, set_id), "name",
			SHUTDOWN_ATTRIBUTE, "value", mark, NULL);
	}
	return status;
}

/* The other hosts that reboot, or those that power off. */
static const char *list_other_hosts(const struct shutdown *shutdown, bool reboot)
{
	struct words hosts = { 0 };

	for (int i = 0; i < shutdown->members.count; i++) {
		const char *host = shutdown->members.word[i];

		if (!host_name_equal(host, shutdown->plan.self) &&
			words_contain(&shutdown->reboots, host) == reboot)
			words_add(&hosts, host);
	}
	return words_join(&hosts, " ");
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

/* The poweroff of any host may switch off the UPS of all, so none begins while VMs may run. */
static void plan_waits(struct shutdown *shutdown, long end_ms)
{
	struct plan *plan = &shutdown->plan;
	struct timespec uptime = { 0 };
	struct plan_step *step;

	if (shutdown->votes.count > 1) {
		step = plan_add_step(plan, plan->self, "relevo_await_no_pacemaker");
		step->title = "waiting until Pacemaker has stopped on all members";
		step->shows_output = true;
		step->end_ms = end_ms;
	}
	if (options.linger) {
		clock_gettime(CLOCK_BOOTTIME, &uptime);
		step = plan_add_step(plan, plan->self, "relevo_await_uptime %ld",
			(long)uptime.tv_sec + end_ms / 1000);
		step->title = "waiting for nodes that may be cut off (--linger)";
	}
}

/* A host that does not answer uses up the time of a step, but not that of the following ones. */
static void plan_shutdown(struct shutdown *shutdown, long left_ms, long guests_ms)
{
	struct plan *plan = &shutdown->plan;
	long tenth = (left_ms - guests_ms) / 10;
	struct plan_step *step;

	if (shutdown->cib) {
		step = plan_commit_status(
			plan, write_standby(shutdown->cib, words_join(&shutdown->reboots, ",")));
		step->title = "putting all nodes in standby";
		step->end_ms = 2 * tenth;
	}
	step = plan_add_step(plan, plan->hosts, "relevo_stop_domains %ld", guests_ms / 1000);
	step->title = "stopping the VMs";
	step->shows_output = true;
	step->end_ms = guests_ms + 4 * tenth;
	step = plan_add_step(plan, plan->hosts, "relevo_stop_cluster_node %s %s",
		STATE_DIR "/" SHUTDOWN_STATE, words_join(&shutdown->reboots, ","));
	step->title = "stopping DRBD and Pacemaker";
	step->end_ms = guests_ms + 7 * tenth;
	plan_waits(shutdown, guests_ms + 7 * tenth + tenth / 2);
	plan_end(plan, list_other_hosts(shutdown, false), false, guests_ms + 8 * tenth + tenth / 2);
	plan_end(plan, list_other_hosts(shutdown, true), true, guests_ms + 9 * tenth + tenth / 2);
	/* This one has no time limit, because being late is better than staying on. */
	plan_end(plan, plan->self, shutdown->reboots_self, 0);
}

/* The nodes that are not members. Without the CIB they come from corosync.conf. */
static struct words list_missing_hosts(const struct shutdown *shutdown)
{
	auto_free char *conf = shutdown->cib ? NULL : corosync_conf_load();
	int count = conf ? corosync_conf_count(conf) : 0;
	struct corosync_node *nodes = arena_alloc((size_t)count * sizeof(*nodes));
	struct words names = { 0 };

	if (shutdown->cib)
		cib_each_node (node, xmlDocGetRootElement(shutdown->cib))
			if (!votes_has_member(
				    &shutdown->votes, strtol(xml_get(node, "id"), NULL, 10)))
				words_add(&names, xml_get(node, "uname"));
	if (conf)
		count = corosync_conf_hosts(conf, nodes, count);
	for (int i = 0; i < count; i++)
		if (nodes[i].number && !votes_has_member(&shutdown->votes, nodes[i].number))
			words_add(&names, *nodes[i].name ? nodes[i].name : nodes[i].address[0]);
	return names;
}

static enum exit_code cancel_shutdown(struct shutdown *shutdown)
{
	struct words missing = list_missing_hosts(shutdown);
	struct plan *plan = &shutdown->plan;
	struct plan_step *step = plan_add_step(plan, plan->hosts, "systemctl start pacemaker");

	for (int i = 0; i < missing.count; i++)
		cli_report("cluster", "%s is not a member now: switch it on if it is off",
			missing.word[i]);
	step->title = "starting Pacemaker";
	shell_add(&step->run, "rm -f %s", STATE_DIR "/" SHUTDOWN_STATE);
	plan_add_step(plan, plan->self, "relevo_await_online %s", plan->self);
	/* No cluster may run yet that could be simulated. */
	plan_add_commands(plan, plan->self,
		edit_unsimulated(edit_delete(
			"//transient_attributes/*[nvpair/@name='" SHUTDOWN_ATTRIBUTE
			"']/nvpair[@name='standby' or @name='" SHUTDOWN_ATTRIBUTE "']")))
		->title = "ending the standby";
	if (!plan_options.print)
		cli_print_line(stdout, "The services start again on %s.", plan->hosts);
	return plan_execute(plan);
}

static const char *find_self(const struct deadline *deadline)
{
	session_within(deadline_left(deadline));

	return session_self();
}

static enum exit_code find_hosts(struct shutdown *shutdown, const struct deadline *deadline)
{
	if (!votes_ask(&shutdown->votes, deadline))
		return cli_error(0, "systemctl poweroff shuts down this host alone",
			"nothing was done: Corosync does not answer here");
	if (shutdown->votes.count > PLAN_HOSTS)
		return cli_error(0, NULL, "the cluster has %d nodes, and relevo handles at most %d",
			shutdown->votes.count, PLAN_HOSTS);
	for (int i = 0; i < shutdown->votes.count; i++)
		words_add(&shutdown->members, shutdown->votes.node[i].name);
	shutdown->plan = (struct plan){ .subject = "cluster",
		.self = find_self(deadline),
		.hosts = words_join(&shutdown->members, " "),
		.best_effort = true };
	return EXIT_OK;
}

/* An unknown name is only a warning, because the node may be down, and a UPS cannot wait. */
static enum exit_code find_reboots(struct shutdown *shutdown)
{
	const struct words *names = words_split_list(options.reboot ? options.reboot : "");

	for (int i = 0; i < names->count; i++) {
		const char *name = names->word[i];
		int member = host_lookup(&shutdown->members, name);

		if (!isalnum((unsigned char)*name) && *name != '_')
			return cli_error(0, "give the name of a node",
				"nothing was done: --reboot has '%s'", name);
		if (member < 0) {
			cli_report("cluster",
				"--reboot=%s has no effect: that is not a member of the cluster now",
				name);
			continue;
		}
		words_add(&shutdown->reboots, shutdown->members.word[member]);
		shutdown->reboots_self |=
			host_name_equal(shutdown->members.word[member], shutdown->plan.self);
	}
	return EXIT_OK;
}

/* A failure is only a warning, and the query has a time limit, because a UPS cannot wait. */
static void check_replicas(struct shutdown *shutdown)
{
	session_within(cli_options.timeout < options.within / 10 ? cli_options.timeout
								 : options.within / 10);
	char why[REASON_MAX] = "Pacemaker does not answer";
	struct words *warnings = &shutdown->preflight.warnings;
	struct cluster_query query = { 0 };
	int down = 0;

	if (shutdown->cib &&
		!cib_next_of_agent(xmlDocGetRootElement(shutdown->cib), mirror_agents, NULL))
		return;
	if (!shutdown->cib || cluster_query_state(&query, why) < 0) {
		words_add(warnings, arena_printf("the DRBD replicas were not checked: %s", why));
	} else {
		struct preflight_problems problems = preflight_find_problems(&query);

		preflight_check(
			&problems, ACTION_SHUTDOWN, (const char *[]){ NULL }, &shutdown->preflight);
	}
	for (int i = 0; i < query.cluster.mirrors; i++)
		down += !node_set_any(cluster_mirror_nodes(&query.cluster, i));
	if (down)
		words_add(warnings,
			arena_printf("DRBD resources that are not up were not checked: %d of %d",
				down, query.cluster.mirrors));
	cluster_query_free(&query);
}

static void check_members(struct shutdown *shutdown)
{
	struct words missing = list_missing_hosts(shutdown);

	for (int i = 0; i < missing.count; i++)
		words_add(&shutdown->preflight.warnings,
			arena_printf(
				"%s is not a member now, so it is not shut down, and the next start may wait for it",
				missing.word[i]));
}

static void describe_shutdown(const struct shutdown *shutdown, long guests_ms)
{
	if (plan_options.print) {
		preflight_print_warnings(&shutdown->preflight, stderr);
		return;
	}
	printf("All VMs stop, and have %ld s for that. Then DRBD and Pacemaker stop.\n",
		guests_ms / 1000);
	for (int i = 0; i < shutdown->votes.count; i++)
		cli_print_line(stdout, "  %s %s", shutdown->votes.node[i].name,
			words_contain(&shutdown->reboots, shutdown->votes.node[i].name)
				? "reboots"
				: "powers off");
	preflight_print_warnings(&shutdown->preflight, stdout);
	if (shutdown->preflight.warnings.count)
		puts("Switch all hosts on afterwards: a VM starts only with a replica that is known to be current.");
	else
		puts("Everything starts again when the hosts are switched on. A VM on DRBD waits for both of its hosts.");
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

static xmlDoc *read_cib(const struct deadline *deadline)
{
	session_within(deadline_left(deadline));
	xmlDoc *cib = session_cib();

	if (!cib)
		cli_report("cluster", "continuing without standby: %s", session_why());
	return cib;
}

static enum exit_code run_shutdown(char *const operands[])
{
	static struct shutdown shutdown;
	long long began = deadline_now();
	struct deadline query = deadline_slice(session_deadline(), options.within / 4);

	(void)operands;
	if (options.within < WITHIN_MIN_MS)
		return cli_error(
			0, "allow at least 60s", "--within is too short to stop a cluster");
	if (plan_refuse_saved_cib() != EXIT_OK || find_hosts(&shutdown, &query) != EXIT_OK)
		return EXIT_REFUSED;
	if (options.cancel)
		return cancel_shutdown(&shutdown);
	if (find_reboots(&shutdown) != EXIT_OK)
		return EXIT_REFUSED;
	shutdown.cib = read_cib(&query);
	check_replicas(&shutdown);
	check_members(&shutdown);
	if (shutdown.cib)
		conflicts_check(xmlDocGetRootElement(shutdown.cib),
			&(struct intent){ .kind = INTENT_SHUTDOWN, .nodes = shutdown.members },
			stderr);
	return shut_down(&shutdown, options.within - (long)(deadline_now() - began));
}

const struct subcommand shutdown_subcommand = {
	.name = "shutdown",
	.operands = "",
	.summary = "Shut down the whole cluster, as before a power outage",
	.text = "Stops all VMs in place and in parallel, then DRBD and Pacemaker, and then "
		"powers off all nodes. A step that fails on one host is reported, and the "
		"shutdown continues. With --yes a UPS daemon can call it. Everything starts "
		"again when the hosts are switched on, in any order. A replica that is not in "
		"sync and a node that is missing are reported first.",
	.examples = "relevo shutdown\n"
		    "relevo shutdown --within=10m --reboot=c --yes\n",
	.exit_status[EXIT_OK] = "The hosts are powering off, or the shutdown is cancelled.",
	.exit_status[EXIT_PROBLEM] = "A step failed on a host, or the shutdown was interrupted.",
	.options = rows,
	.run = run_shutdown,
};
