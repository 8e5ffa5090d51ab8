// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo drill: rehearses a failure on the real cluster. It refuses unless the cluster could
 * tolerate the failure, and prompts. Then it moves services away, measures the clients' downtime,
 * and fails back.
 */
#include <jansson.h>

#include "balancing/served.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/activities/relocation_marker.h"
#include "cluster/allow_list.h"
#include "cluster/cluster_query.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "health/preflight.h"
#include "health/preflight_live.h"
#include "ocf/param.h"
#include "relocate/migration_targets.h"
#include "relocate/probe.h"
#include "relocate/relocate.h"
#include "relocate/relocate_resume.h"
#include "relocate/relocation.h"
#include "relocate/relocation_migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"
#include "report/drill_report.h"
#include "verbs/drill/drill_watchdog.h"
#include "verbs/subcommands.h"

static struct {
	bool yes, really, json, end;
	long port, limit;
	const char *addresses, *directory;
} options;

static const struct param rows[] = {
	YES_OPTION(options.yes),
	{
		.name = "really",
		.flag = &options.really,
		.fallback = "false",
		.summary =
			"Confirm that the node may be powered off or reset. Required for cut, watchdog and blackout.",
	},
	{
		.name = "end",
		.flag = &options.end,
		.fallback = "false",
		.summary = "Finish an interrupted drill: move its services back.",
	},
	LIMIT_OPTION(options.limit, "10m",
		"Time limit for the failover, and for the failback. When it expires, the cluster fails back automatically."),
	{
		.name = "address",
		.value_name = "ADDRESS[:PORT],...",
		.str = &options.addresses,
		.separator = ',',
		.summary = "Addresses to probe in addition to the cluster's virtual IPs.",
	},
	{
		.name = "port",
		.value_name = "PORT",
		.num = &options.port,
		.min = 0,
		.max = 65535,
		.fallback = "0",
		.summary =
			"TCP port to probe at the virtual IPs. 0 selects the port of a service of relevo serve, or that of a load balancer whose configuration is on this node.",
	},
	{
		.name = "folder",
		.value_name = "DIRECTORY",
		.path = &options.directory,
		.fallback = DRILL_FOLDER,
		.summary = "Directory for the reports, including the previous one.",
	},
	{
		.name = "json",
		.flag = &options.json,
		.fallback = "false",
		.summary = "Print the report as JSON.",
	},
	{ .more = common_options },
};

static enum exit_code choose_node_to_fence(struct relocation *relocation)
{
	const xmlNode *status = scheduler_status(relocation->record->services.document);
	struct words nodes = { 0 };
	const char *name;
	int found;

	status_each_node (node, status)
		words_add(&nodes, node.name);
	found = host_require(&nodes, relocation->record->name);
	if (found < 0)
		return EXIT_REFUSED;
	name = relocation->record->name = nodes.word[found];
	if (host_name_equal(name, relocation->record->from))
		return cli_error(0, "run it on another node", "this is '%s'", name);
	if (!options.really)
		return cli_error(0, "add --really if that is what you want", "this %s '%s'",
			relocation->fault ? "resets" : "cuts the power of", name);
	if (relocation->fault && relocation->fault->drains_first)
		relocation->constraints.nodes[0] = name;
	else
		relocation->fence_target = name;
	return relocation->fault ? relocation->fault->check(relocation) : EXIT_OK;
}

static enum exit_code choose_resource(struct relocation *relocation, const char *name)
{
	const struct service_moves *services = &relocation->record->services;
	const struct service_move *found = NULL;
	char hint[NAME_LIST_MAX] = "";

	for (int i = 0; i < services->count; i++) {
		if (services->each[i].kind != MOVE_CLONE)
			name_list_add(hint, "there are ", services->each[i].id);
		if (strcmp(services->each[i].id, name) == 0 ||
			strcmp(services->each[i].top, name) == 0)
			found = &services->each[i];
	}
	if (!found)
		return cli_error(
			0, *hint ? hint : NULL, "'%s' is not a resource that can move", name);
	if (found->kind == MOVE_CLONE)
		return cli_error(0, "drill site NODE stops it on one of them",
			"'%s' runs on several nodes at once", name);
	if (!*found->home || strchr(found->home, ' '))
		return cli_error(0, NULL, "'%s' does not run on one node", name);
	if (allow_list_local_host(
		    cib_find_primitive(xmlDocGetRootElement(relocation->cib), found->id)))
		return cli_error(0, NULL,
			"'%s' cannot move: it has no failover, and its disks are on '%s' alone",
			name, found->home);
	relocation->constraints.banned = found->top;
	relocation->constraints.promoted = found->kind == MOVE_PROMOTED;
	relocation->constraints.nodes[0] = found->home;
	return EXIT_OK;
}

/* The name of a service of relevo serve stands for its address, if it has only one. */
static enum exit_code choose_move(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	char hint[NAME_LIST_MAX] = "";
	struct served served;

	if (!served_find(xmlDocGetRootElement(relocation->cib), name, &served))
		return choose_resource(relocation, name);
	if (served.addresses == 1)
		return choose_resource(relocation, xml_get(served.address[0], "id"));
	for (int i = 0; i < served.addresses; i++)
		name_list_add(hint, "name one of ", xml_get(served.address[i], "id"));
	return cli_error(0, *hint ? hint : "relevo status shows why",
		"'%s' has %d addresses, and this drill moves one", name, served.addresses);
}

static const struct drill_kind {
	const char *name;
	enum exit_code (*choose)(struct relocation *relocation);
	const struct relocation_fault *fault;
} kinds[] = {
	{ "move", choose_move, NULL },
	{ "site", relocate_choose_site, NULL },
	{ "cut", choose_node_to_fence, NULL },
	{ "watchdog", choose_node_to_fence, &drill_stall },
	{ "blackout", choose_node_to_fence, &drill_blackout },
	{ 0 },
};

/* True if a service would not fail back, because its resource-stickiness is INFINITY. */
static bool is_infinitely_sticky(const struct service_move *service, const xmlDoc *document)
{
	const xmlNode *primitive = cib_find_primitive(xmlDocGetRootElement(document), service->id);
	const char *score = primitive ? cib_meta(primitive, "resource-stickiness") : NULL;

	if (service->kind != MOVE_PRIMITIVE || !*service->to ||
		strcmp(service->to, service->home) == 0)
		return false;
	return cib_score(score) == CIB_INFINITY;
}

/* Asks the scheduler what the drill would do. */
static enum exit_code predict_moves(struct relocation *relocation)
{
	struct service_moves *services = &relocation->record->services;
	xmlDoc *cib = arena_own_xml(xmlCopyDoc((xmlDoc *)relocation->cib, 1));
	int changes = 0;

	relocate_set_times(relocation);
	timed_constraints_add(&relocation->constraints, services, cib);
	if (relocate_predict(relocation, cib) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		changes += service->change != MOVE_NONE;
		if (relocation->constraints.banned && service->change == MOVE_STOP &&
			strcmp(service->top, relocation->constraints.banned) == 0)
			return cli_error(0, "crm_simulate --live-check --show-scores shows why",
				"'%s' would stop: no other node may run it", service->id);
		if (is_infinitely_sticky(service, relocation->cib))
			return cli_error(0, "set it to 1000, which holds the service, too",
				"'%s' would not come back: its resource-stickiness is INFINITY",
				service->id);
	}
	if (!changes && !relocation->fence_target && !relocation->fault)
		return cli_error(0, NULL, "nothing would move: no movable service runs there");
	return migration_targets_check(services, relocation->cib, true);
}

/* Refuses if the cluster is unhealthy or busy, or if the affected nodes cannot be fenced safely. */
static enum exit_code check_health(
	const struct relocation *relocation, const struct cluster_query *query)
{
	const char *const target[] = { relocation->record->name, NULL };
	bool loses_node = relocation->fence_target || relocation->fault;
	const char *const *nodes = loses_node ? target : relocation->constraints.nodes;
	struct preflight_problems problems = preflight_find_problems(query);
	struct preflight preflight = { 0 };

	preflight_check(&problems, ACTION_DRILL, nodes, &preflight);
	if (!preflight_blocks(&preflight) &&
		!scheduler_is_idle(relocation->record->services.document))
		return cli_error(
			0, "crm_resource --wait waits for that", "not now: the cluster is busy");
	if (relocate_check_conflicts(relocation, relocation->cib, relocation->output) != EXIT_OK)
		return EXIT_REFUSED;
	if (loses_node)
		preflight_query_quorum(relocation->cib, nodes, &preflight);
	/* The drills of the watchdog need no fence device. */
	for (int i = 0; nodes[i] && !relocation->fault; i++)
		preflight_query_fence_devices(
			&query->cluster, relocation->record->from, nodes[i], &preflight);
	return preflight_conclude(&preflight, relocation->output);
}

/* Reads the cluster, and finds out what the drill would do to it. */
static enum exit_code prepare_drill(struct relocation *relocation, const struct drill_kind *kind)
{
	struct relocation_record *record = relocation->record;
	static struct cluster_query query;
	char why[REASON_MAX];
	enum exit_code code;
	int r;

	if ((r = cluster_query_run(&query, why)) < 0 ||
		(r = service_moves_ask(NULL, &record->services, why)) < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	relocation->cib = query.cluster.cib->doc;
	snprintf(record->from, sizeof(record->from), "%s", session_self());
	relocation->fault = kind->fault;
	code = kind->choose(relocation);
	if (code == EXIT_OK)
		code = check_health(relocation, &query);
	return code == EXIT_OK ? predict_moves(relocation) : code;
}

static enum exit_code set_up_probe(const struct relocation *relocation)
{
	struct probe *probe = &relocation->record->client;
	const char *bad;

	probe_add_resources(relocation->cib, options.port, probe);
	bad = probe_add_list(options.addresses ?: "", probe);
	if (bad)
		return cli_error(0, "ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT",
			"'%s' is not an address that can be probed", bad);
	probe_try_targets(probe);
	return EXIT_OK;
}

/* Prints which services and clients will be affected. */
static void describe_drill(struct relocation *relocation)
{
	const struct relocation_record *record = relocation->record;

	cli_print_line(relocation->output, "drill %s %s:", record->what, record->name);
	if (relocation->fault)
		cli_print_line(relocation->output,
			"  node %s %s; this also stops everything there that the cluster does not manage",
			record->name, relocation->fault->warning);
	else if (relocation->fence_target)
		cli_print_line(relocation->output,
			"  node %s loses its power, which also stops everything there that the cluster does not manage",
			relocation->fence_target);
	for (int i = 0; i < record->services.count; i++)
		move_describe(&record->services.each[i], relocation->output);
	relocate_plan_migrations(
		relocation, &record->services, relocation->cib, relocation->output);
	for (int i = 0; i < record->client.count; i++)
		cli_print_line(relocation->output, "  clients of %s %s",
			record->client.targets[i].name,
			record->client.targets[i].answered
				? "may notice"
				: "are not measured: it does not answer here (--port names an open one)");
	if (!service_moves_any_leaves(&record->services))
		return;
	if (!record->client.count)
		cli_print_line(relocation->output,
			"  no address is known to measure (give one with --address)");
	cli_print_line(relocation->output, "Then everything moves back to where it is now.");
}

static enum exit_code write_report(const struct relocation_record *record)
{
	json_t *last = drill_report_last(options.directory, record),
	       *now = drill_report_json(record);
	char path[PATH_MAX];
	int r = drill_report_save(options.directory, record, now, last, path);

	if (options.json) {
		json_dumpf(now, stdout, DRILL_JSON);
		putchar('\n');
	} else {
		drill_report_print(now, last, stdout);
	}
	if (r < 0)
		cli_error(-r, NULL, "cannot write the report '%s'", path);
	else if (!options.json)
		cli_print_line(
			stdout, "The report is %s.txt, with .json and a timeline in .svg", path);
	json_decref(last);
	json_decref(now);
	return r < 0 || *record->problem ? EXIT_PROBLEM : EXIT_OK;
}

static enum exit_code finish_drill(struct relocation *relocation)
{
	const struct probe_target *target = probe_find_overflow(&relocation->record->client);

	if (target)
		relocate_record_problem(relocation,
			"%s had more than %d outages, and the later ones are not in the report",
			target->name, PROBE_OUTAGES);
	return write_report(relocation->record);
}

static enum exit_code perform_drill(
	const struct drill_kind *kind, const struct relocation_marker *marker)
{
	static struct relocation_record record;
	struct relocation relocation = {
		.record = &record,
		.marker = *marker,
		.limit_ms = options.limit,
		.output = options.json ? stderr : stdout,
	};
	enum exit_code code;
	int r = drill_report_prepare(options.directory);

	record.what = kind->name;
	record.name = marker->name;
	if (r < 0)
		return cli_error(-r, "name another one with --folder",
			"cannot keep a report in '%s'", options.directory);
	code = prepare_drill(&relocation, kind);
	if (code == EXIT_OK)
		code = set_up_probe(&relocation);
	if (code == EXIT_OK) {
		describe_drill(&relocation);
		code = cli_confirm(options.yes, NULL, relocation.output);
	}
	if (code != EXIT_OK)
		return code;
	r = probe_start(&record.client);
	if (r < 0)
		return cli_error(-r, r == -EMFILE ? "raise the limit with ulimit -n" : NULL,
			"nothing was done: cannot probe %d addresses", record.client.count);
	code = relocate_round_trip(&relocation) ? finish_drill(&relocation) : EXIT_REFUSED;
	probe_stop(&record.client);
	return code;
}

/* A repeated drill only fails back, so that no node is fenced twice. `kind` is NULL for --end. */
static enum exit_code resume_or_perform(
	const struct drill_kind *kind, struct relocation_marker *marker)
{
	struct resumption resumption = {
		.command = marker,
		.ends_drill = !kind,
		.yes = options.yes,
		.limit_ms = options.limit,
		.output = options.json ? stderr : stdout,
	};
	enum exit_code code = relocate_resume(&resumption);
	const char *outcome = resumption.failed ? "ended with a problem" : "failed back";

	if (code == EXIT_OK && resumption.repeated && kind) {
		cli_error(0, "run the command again for a new drill",
			"the interrupted drill has %s, and has no report", outcome);
		return EXIT_PROBLEM;
	}
	if (code == EXIT_OK && resumption.repeated)
		cli_print_line(resumption.output, "The interrupted drill has %s.", outcome);
	else if (code == EXIT_OK && kind)
		code = perform_drill(kind, marker);
	else if (code == EXIT_OK && !resumption.failed)
		cli_print_line(resumption.output, "No drill is unfinished.");
	return resumption_exit_code(&resumption, code);
}

static enum exit_code run_drill(char *const operands[])
{
	static const char usage[] =
		"move RESOURCE, site NAME, cut NODE, watchdog NODE or blackout NODE";
	const struct drill_kind *kind = options.end ? NULL : kinds;
	struct relocation_marker marker;

	if (options.end && operands[0])
		return cli_error(0, "relevo drill --end", "--end takes no arguments");
	if (kind && (!operands[0] || !operands[1]))
		return cli_error(0, usage, "drill needs the kind of drill and a name");
	while (kind && kind->name && strcasecmp(kind->name, operands[0]) != 0)
		kind++;
	if (kind && !kind->name)
		return cli_error(0, usage, "'%s' is not a drill", operands[0]);
	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	if (options.limit < RELOCATE_LIMIT_MIN)
		return cli_error(
			0, NULL, "--limit must be at least %d s", RELOCATE_LIMIT_MIN / 1000);
	marker = relocation_marker_make(
		RELOCATION_DRILL, kind ? operands[1] : NULL, kind ? kind->name : NULL);
	return resume_or_perform(kind, &marker);
}

static const struct argument_help argument_help[] = {
	{ "move RESOURCE",
		"Move a resource, or the address of a service of relevo serve, to another node and back." },
	{ "site NAME", "Drain a node, or all nodes whose attribute \"site\" is NAME." },
	{ "cut NODE", "Have the cluster fence a node (STONITH)." },
	{ "watchdog NODE", "Drain a node, and verify that its watchdog device resets it." },
	{ "blackout NODE",
		"Simulate the loss of a site: isolate a node and make its fence devices unreachable, so that only watchdog fencing is left." },
	{ 0 },
};

const struct subcommand drill_subcommand = {
	.name = "drill",
	.operands = "[move|site|cut|watchdog|blackout NAME]",
	.least = 0,
	.most = 2,
	.summary = "Test a failover on the real cluster, and fail back",
	.text = "Lists the affected services, asks for confirmation, and causes a failover. "
		"It measures the downtime of each address, compares it with the previous "
		"drill of the same kind, and writes a report and a chart. A drill is refused "
		"while the cluster could not survive a failure.\n"
		"All changes expire: if this command or its node dies, the cluster fails back "
		"automatically. --end does so at once.",
	.arguments = argument_help,
	.examples = "relevo drill move web\n"
		    "relevo drill site a --port=80\n"
		    "relevo drill cut b --really\n",
	.exit_status[EXIT_OK] = "The failover and the failback succeeded.",
	.exit_status[EXIT_PROBLEM] = "The drill found a problem, or there is no report.",
	.options = rows,
	.run = run_drill,
};
