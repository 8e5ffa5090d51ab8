// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drill: rehearses a failure on the real cluster. It refuses unless the cluster could bear one,
 * asks, moves services away, measures what clients see, and leads all back.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cluster.h"
#include "drill.h"
#include "verb.h"

static struct {
	bool yes, really, json;
	long port, limit;
	const char *addresses, *folder;
} options;

static const struct param rows[] = {
	{
		.name = "yes",
		.letter = 'y',
		.flag = &options.yes,
		.fallback = "false",
		.summary = "Begin without a question.",
	},
	{
		.name = "really",
		.flag = &options.really,
		.fallback = "false",
		.summary =
			"For cut, watchdog and blackout: yes, cut that node's power or reset it.",
	},
	{
		.name = "limit",
		.ms = &options.limit,
		.max = 86400000,
		.fallback = "10m",
		.summary =
			"How long the way there may take, and the way back. After that the cluster moves everything back by itself.",
	},
	{
		.name = "address",
		.str = &options.addresses,
		.summary =
			"More addresses to ask than those of the cluster's resources, as ADDRESS or ADDRESS:PORT, with commas between them.",
	},
	{
		.name = "port",
		.num = &options.port,
		.min = 0,
		.max = 65535,
		.fallback = "0",
		.summary =
			"The TCP port to ask at the resources' addresses. 0: that of the cluster's balancer, if its configuration is on this node.",
	},
	{
		.name = "folder",
		.path = &options.folder,
		.fallback = DRILL_FOLDER,
		.summary = "Where reports are kept, and the last one is found.",
	},
	{
		.name = "json",
		.flag = &options.json,
		.fallback = "false",
		.summary = "Print the report as JSON.",
	},
	{ .more = verb_common },
};

enum verb_code drill_refuse(const struct drill_problems *problems)
{
	for (int i = 0; i < problems->count && i < DRILL_PROBLEMS; i++)
		verb_refuse(0, NULL, "not now: %s", problems->lines[i]);
	if (problems->count > DRILL_PROBLEMS)
		verb_refuse(0, NULL, "and %d more", problems->count - DRILL_PROBLEMS);
	return VERB_REFUSED;
}

enum verb_code drill_choose_site(struct drill_run *run)
{
	const char *name = run->record->name;
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(run->cib), "configuration");
	char hint[VERB_LIST_MAX] = "";
	int count = 0, all = 0;

	for (int by_name = 0; by_name < 2 && !count; by_name++)
		xml_each (node, xml_child(configuration, "nodes"), "node") {
			all += !by_name;
			if (by_name)
				verb_add_name(hint, "there are ", xml_get(node, "uname"));
			if ((by_name ? xml_is(node, "uname", name)
				     : strcmp(cib_site(node), name) == 0) &&
				count < DRILL_NODES - 1)
				run->lease.nodes[count++] = xml_get(node, "uname");
		}
	if (!count)
		return verb_refuse(0, hint,
			"'%s' is no node, and no node has the attribute site=%s", name, name);
	if (count == all)
		return verb_refuse(0, NULL, "site '%s' is the whole cluster", name);
	return VERB_DONE;
}

static enum verb_code choose_cut(struct drill_run *run)
{
	const xmlDoc *view = run->record->services.document;
	const char *name = run->record->name;
	char hint[VERB_LIST_MAX] = "";

	if (!drill_node(view, name)) {
		for (const xmlNode *node = drill_node(view, NULL); node;
			node = xml_next(node, "node"))
			verb_add_name(hint, "there are ", xml_get(node, "name"));
		return verb_refuse(0, hint, "'%s' is no node", name);
	}
	if (strcmp(name, run->record->from) == 0)
		return verb_refuse(0, "run it on another node", "this is '%s'", name);
	if (!options.really)
		return verb_refuse(0, "add --really if that is what you want", "this %s '%s'",
			run->fault ? "resets" : "cuts the power of", name);
	if (run->fault && run->fault->empties_first)
		run->lease.nodes[0] = name;
	else
		run->cut = name;
	return run->fault ? run->fault->check(run) : VERB_DONE;
}

static enum verb_code choose_move(struct drill_run *run)
{
	const struct drill_services *services = &run->record->services;
	const struct drill_service *found = NULL;
	const char *name = run->record->name;
	char hint[VERB_LIST_MAX] = "";

	for (int i = 0; i < services->count; i++) {
		if (services->each[i].kind != DRILL_CLONE)
			verb_add_name(hint, "there are ", services->each[i].id);
		if (strcmp(services->each[i].id, name) == 0 ||
			strcmp(services->each[i].top, name) == 0)
			found = &services->each[i];
	}
	if (!found)
		return verb_refuse(
			0, *hint ? hint : NULL, "'%s' is no resource that can move", name);
	if (found->kind == DRILL_CLONE)
		return verb_refuse(0, "drill site NODE takes it from one of them",
			"'%s' runs on several nodes at once", name);
	if (!*found->home || strchr(found->home, ' '))
		return verb_refuse(0, NULL, "'%s' does not run on one node", name);
	run->lease.banned = found->top;
	run->lease.promoted = found->kind == DRILL_PROMOTED;
	run->lease.nodes[0] = found->home;
	return VERB_DONE;
}

static const struct kind {
	const char *name;
	enum verb_code (*choose)(struct drill_run *run);
	const struct drill_fault *fault;
} kinds[] = {
	{ "move", choose_move, NULL },
	{ "site", drill_choose_site, NULL },
	{ "cut", choose_cut, NULL },
	{ "watchdog", choose_cut, &drill_stall },
	{ "blackout", choose_cut, &drill_blackout },
	{ 0 },
};

/* True if a service that goes elsewhere would stay there: nothing outweighs that stickiness. */
static bool is_stuck(const struct drill_service *service, const xmlDoc *document)
{
	const xmlNode *primitive = cib_find_primitive(xmlDocGetRootElement(document), service->id);
	const char *score = primitive ? cib_meta(primitive, "resource-stickiness") : NULL;

	if (service->kind != DRILL_ALONE || !*service->to ||
		strcmp(service->to, service->home) == 0)
		return false;
	return cib_score(score) == CIB_INFINITY;
}

/* Asks the cluster's scheduler what will happen. */
static enum verb_code foresee(struct drill_run *run)
{
	struct deadline deadline = deadline_in(run->patience);
	struct drill_services *services = &run->record->services;
	xmlDoc *cib = xmlCopyDoc((xmlDoc *)run->cib, 1), *view = NULL;
	char why[REASON_MAX];
	int r, changes = 0;

	drill_run_times(run);
	drill_lease_add(&run->lease, services, cib);
	r = drill_ask(cib, run->cut, &deadline, &view, why);
	xmlFreeDoc(cib);
	if (r < 0)
		return verb_refuse(0, NULL, "cannot foresee what would happen: %s", why);
	drill_foresee(services, view);
	xmlFreeDoc(view);
	for (int i = 0; i < services->count; i++) {
		const struct drill_service *service = &services->each[i];

		changes += service->change != DRILL_STAYS_THERE;
		if (run->lease.banned && service->change == DRILL_STOP &&
			strcmp(service->top, run->lease.banned) == 0)
			return verb_refuse(0, "crm_simulate --live-check --show-scores says why",
				"'%s' would stop: no other node may run it", service->id);
		if (is_stuck(service, run->cib))
			return verb_refuse(0, "set it to 1000, which holds the service, too",
				"'%s' would not come back: its resource-stickiness is INFINITY",
				service->id);
	}
	if (!changes && !run->cut && !run->fault)
		return verb_refuse(0, NULL, "nothing would move: nothing runs there that can");
	return VERB_DONE;
}

/* What speaks against a drill now, of the nodes too that it concerns. */
static enum verb_code guard(const struct drill_run *run, const xmlDoc *monitor)
{
	struct drill_problems problems = { .count = 0 };
	time_t lease = drill_lease_found(run->cib);
	const xmlNode *drained = drain_next(run->cib, NULL);
	const char *self = run->record->from;

	drill_guard(monitor, run->cib, &problems);
	if (!problems.count && !drill_is_idle(run->record->services.document))
		return verb_refuse(
			0, "crm_resource --wait waits for that", "not now: the cluster is at work");
	if (lease > time(NULL))
		return verb_refuse(0, NULL, DRILL_BUSY, (long)(lease - time(NULL)));
	if (drained)
		return verb_refuse(0, "relevo drain --end brings its services back",
			"not now: '%s' is drained", xml_get(drained, "node"));
	if (run->cut || run->fault)
		drill_guard_quorum(run->cib, run->record->name, run->patience, &problems);
	/* The drills of the watchdog need no fence device. */
	if (run->cut && !run->fault)
		drill_guard_fencing(monitor, run->cib, self, run->cut, run->patience, &problems);
	for (int i = 0; run->lease.nodes[i] && !run->fault; i++)
		drill_guard_fencing(
			monitor, run->cib, self, run->lease.nodes[i], run->patience, &problems);
	return problems.count ? drill_refuse(&problems) : VERB_DONE;
}

/* Reads the cluster, and finds out what the drill would do to it. */
static enum verb_code prepare(
	struct drill_run *run, const struct kind *kind, const struct deadline *deadline)
{
	struct drill_record *record = run->record;
	xmlDoc *cib = NULL, *monitor = NULL, *view = NULL;
	char why[REASON_MAX];
	enum verb_code code;
	int r;

	if ((r = cluster_read(CLUSTER_CIB, deadline, &cib, why)) < 0 ||
		(r = cluster_read(CLUSTER_MONITOR, deadline, &monitor, why)) < 0 ||
		(r = drill_ask(NULL, NULL, deadline, &view, why)) < 0)
		return verb_refuse(0, cluster_hint(r), "%s", why);
	run->cib = cib;
	drill_list(view, &record->services);
	cluster_own_name(record->from, deadline);
	run->fault = kind->fault;
	code = kind->choose(run);
	if (code == VERB_DONE)
		code = guard(run, monitor);
	xmlFreeDoc(monitor);
	return code == VERB_DONE ? foresee(run) : code;
}

static enum verb_code find_clients(const struct drill_run *run)
{
	struct drill_client *client = &run->record->client;
	char bad[80];
	int r = drill_client_open(client);

	if (r < 0)
		return verb_refuse(-r, NULL, "no memory for the client");
	drill_address_find(run->cib, options.port, client);
	r = options.addresses ? drill_address_add(options.addresses, client, bad) : 0;
	if (r == -ENOSPC)
		return verb_refuse(0, NULL, "%d addresses are the most", DRILL_TARGETS);
	if (r < 0)
		return verb_refuse(0, "ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT",
			"'%s' is no address that can be asked", bad);
	drill_client_try(client);
	return VERB_DONE;
}

static bool is_mirror(const struct drill_service *clone)
{
	const char *agent =
		strrchr(xml_get(xml_child(clone->element, "resource"), "resource_agent"), ':');

	return agent && (strcmp(agent, ":mirror") == 0 || strcmp(agent, ":drbd") == 0);
}

void drill_name_service(const struct drill_service *service, FILE *to)
{
	switch (service->change) {
	case DRILL_STAYS_THERE:
		break;
	case DRILL_LIVE:
		drill_say(to, "  %s moves live from %s to %s", service->id, service->home,
			service->to);
		break;
	case DRILL_RESTART:
		if (strcmp(service->to, service->home) == 0) {
			drill_say(to, "  %s restarts on %s", service->id, service->home);
			break;
		}
		drill_say(to, "  %s %s %s and %s %s", service->id,
			service->kind == DRILL_PROMOTED ? "is demoted on" : "stops on",
			service->home,
			service->kind == DRILL_PROMOTED ? "promoted on" : "starts on", service->to);
		break;
	case DRILL_STOP:
		drill_say(to, "  %s stops on %s, and is nowhere until the way back", service->id,
			service->home);
		break;
	case DRILL_PARTLY:
		drill_say(to, "  %s%s", service->id,
			is_mirror(service) ? ": this mirror has only one copy meanwhile"
					   : ": fewer nodes run it meanwhile");
		break;
	}
}

/* Who will notice. */
static void describe(const struct drill_run *run)
{
	const struct drill_record *record = run->record;

	drill_say(run->says, "drill %s %s:", record->what, record->name);
	if (run->fault)
		drill_say(run->says,
			"  node %s %s; all that runs there outside of the cluster ends",
			record->name, run->fault->warning);
	else if (run->cut)
		drill_say(run->says,
			"  node %s loses its power, and so does all that runs there outside of the cluster",
			run->cut);
	for (int i = 0; i < record->services.count; i++)
		drill_name_service(&record->services.each[i], run->says);
	for (int i = 0; i < record->client.count; i++)
		drill_say(run->says, "  clients of %s %s", record->client.targets[i].name,
			record->client.targets[i].answered
				? "may notice"
				: "are not measured: it does not answer here (--port names an open one)");
	if (!drill_any_leaves(&record->services))
		return;
	if (!record->client.count)
		drill_say(run->says, "  no address is known to measure (give one with --address)");
	drill_say(run->says, "Then everything moves back to where it is now.");
}

static enum verb_code report(const struct drill_record *record)
{
	json_t *last = drill_report_last(options.folder, record), *now = drill_report_json(record);
	char path[PATH_MAX];
	int r = drill_report_save(options.folder, record, now, last, path);

	if (options.json) {
		json_dumpf(now, stdout, DRILL_JSON);
		putchar('\n');
	} else {
		drill_report_print(now, last, stdout);
	}
	if (r < 0)
		verb_refuse(-r, NULL, "cannot write the report '%s'", path);
	else if (!options.json)
		drill_say(stdout, "%s.svg is the picture, .json and .txt are the report", path);
	json_decref(last);
	json_decref(now);
	return r < 0 || *record->problem ? VERB_FOUND : VERB_DONE;
}

static enum verb_code run_drill(char *const operands[], const struct deadline *deadline)
{
	static struct drill_record record;
	struct drill_run run = {
		.record = &record,
		.limit = options.limit,
		.patience = deadline_left(deadline),
		.says = options.json ? stderr : stdout,
	};
	const struct kind *kind = kinds;
	enum verb_code code;
	int r;

	while (kind->name && strcasecmp(kind->name, operands[0]) != 0)
		kind++;
	if (!kind->name)
		return verb_refuse(0,
			"move RESOURCE, site NAME, cut NODE, watchdog NODE or blackout NODE",
			"'%s' is no drill", operands[0]);
	if (cluster_from_file())
		return verb_refuse(0, "unset CIB_file CIB_shadow",
			"a drill needs the running cluster, and pacemaker's tools are set to a file");
	if (options.limit < DRILL_LIMIT_LEAST)
		return verb_refuse(0, NULL, "--limit is %d s at least", DRILL_LIMIT_LEAST / 1000);
	record.what = kind->name;
	record.name = operands[1];
	r = drill_report_prepare(options.folder);
	if (r < 0)
		return verb_refuse(-r, "name another one with --folder",
			"cannot keep a report in '%s'", options.folder);
	code = prepare(&run, kind, deadline);
	if (code == VERB_DONE)
		code = find_clients(&run);
	if (code == VERB_DONE) {
		describe(&run);
		code = verb_ask(options.yes, NULL, run.says);
	}
	if (code != VERB_DONE)
		return code;
	r = drill_client_start(&record.client);
	if (r < 0)
		return verb_refuse(-r, NULL, "cannot start the client");
	code = drill_run(&run) ? report(&record) : VERB_REFUSED;
	drill_client_end(&record.client);
	return code;
}

const struct verb verb_drill = {
	.name = "drill",
	.operands = "move|site|cut|watchdog|blackout NAME",
	.least = 2,
	.most = 2,
	.summary = "Rehearse a failure on the real cluster, and move everything back",
	.text = "drill move RESOURCE has a resource run on another node for a moment. "
		"drill site NAME empties a node, or all nodes whose attribute site is NAME. "
		"drill cut NODE has the cluster fence a node. "
		"drill watchdog NODE empties a node and proves that its watchdog device resets it. "
		"drill blackout NODE rehearses the loss of a site: it cuts a node off and makes its fence devices unreachable, so that only watchdog fencing is left. "
		"It refuses while the cluster could not bear a failure, names who will notice, and asks. "
		"It measures how long the addresses were silent, compares that with the last such drill, and writes a report and a picture. "
		"All that it changes has an end: if this command or its node dies, the cluster moves everything back by itself.",
	.options = rows,
	.run = run_drill,
};
