// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain: empties a host or a site for somebody's work on it, and brings back what was there when
 * that is done. What was where stands in the constraints that keep services away meanwhile. These
 * are weaker than a failure: if the other nodes are lost, the drained one serves again.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cluster.h"
#include "drain.h"
#include "drill.h"

#define PREFIX "relevo-drain-"
#define HOME   PREFIX "home-" /* where the service was */
#define AWAY   PREFIX "away-" /* where it is meanwhile */

/*
 * Stronger than all that a person sets but INFINITY, which is 1000000. It draws to another node and
 * keeps from none, as with a negative score a service may not run there at all.
 */
#define PULL      "999999"
#define LESS_PULL "999998"

struct drain_wanted drain_wanted;

static const struct param rows[] = {
	{
		.name = "end",
		.flag = &drain_wanted.end,
		.fallback = "false",
		.summary =
			"The work is done: wait until the mirrors are good, and bring back what was there.",
	},
	{
		.name = "upgrade",
		.flag = &drain_wanted.upgrade,
		.fallback = "false",
		.summary =
			"One host after the other: empty it, upgrade its packages, restart it if they need that, wait for its mirrors, and bring back what was there.",
	},
	{
		.name = "command",
		.str = &drain_wanted.command,
		.fallback = "",
		.summary =
			"What upgrades a host, in words of its shell; without it apt-get, dnf or zypper does, and changed configuration files stay.",
	},
	{
		.name = "yes",
		.letter = 'y',
		.flag = &drain_wanted.yes,
		.fallback = "false",
		.summary = "Begin without a question.",
	},
	{
		.name = "print",
		.flag = &drain_wanted.print,
		.fallback = "false",
		.summary =
			"With --upgrade: print what would be typed on each host, and change nothing.",
	},
	{
		.name = "limit",
		.ms = &drain_wanted.limit,
		.max = 86400000,
		.fallback = "30m",
		.summary =
			"How long the services may take to leave or to come home, and a host to restart.",
	},
	{ .more = verb_common },
};

const xmlNode *drain_next(const xmlDoc *cib, const xmlNode *last)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	const xmlNode *next =
		last ? xml_next(last, "rsc_location")
		     : xml_child(xml_child(configuration, "constraints"), "rsc_location");

	while (next && strncmp(xml_get(next, "id"), HOME, strlen(HOME)) != 0)
		next = xml_next(next, "rsc_location");
	return next;
}

static bool is_chosen(const struct drill_run *run, const char *node)
{
	for (int i = 0; run->lease.nodes[i]; i++)
		if (strcmp(run->lease.nodes[i], node) == 0)
			return true;
	return false;
}

static void add_constraint(xmlNode *constraints, const struct drill_service *service,
	const char *prefix, const char *node, const char *score)
{
	xmlNode *child = xmlNewChild(constraints, NULL, (const xmlChar *)"rsc_location", NULL);
	bool promoted = service->kind == DRILL_PROMOTED;
	char id[512];

	snprintf(id, sizeof(id), "%s%s%s", prefix, service->top, promoted ? "-promoted" : "");
	xmlNewProp(child, (const xmlChar *)"id", (const xmlChar *)id);
	xmlNewProp(child, (const xmlChar *)"rsc", (const xmlChar *)service->top);
	xmlNewProp(child, (const xmlChar *)"node", (const xmlChar *)node);
	xmlNewProp(child, (const xmlChar *)"score", (const xmlChar *)score);
	if (promoted)
		xmlNewProp(child, (const xmlChar *)"role", (const xmlChar *)"Promoted");
}

/* Of a group the first one stands for all. */
static bool is_first(const struct drill_services *services, int number)
{
	const struct drill_service *service = &services->each[number];

	return number == 0 || service->kind != DRILL_ALONE ||
	       strcmp(services->each[number - 1].top, service->top) != 0 ||
	       !*services->each[number - 1].home;
}

/* True for what is on the run's nodes, and not on others, too. */
static bool concerns(const struct drill_run *run, int number)
{
	const struct drill_services *services = &run->record->services;

	return services->each[number].kind != DRILL_CLONE &&
	       is_chosen(run, services->each[number].home) && is_first(services, number);
}

/* Forbids the run's nodes to all that is there: where would that go? */
static void add_bans(const struct drill_run *run, xmlNode *constraints)
{
	const struct drill_services *services = &run->record->services;

	for (int i = 0; i < services->count; i++)
		for (int j = 0; run->lease.nodes[j] && concerns(run, i); j++)
			add_constraint(constraints, &services->each[i], run->lease.nodes[j],
				run->lease.nodes[j], "-INFINITY");
}

/*
 * Draws a service to where it would go, and less to the other nodes that stay: these come before
 * the drained one if that fails, too. With symmetric-cluster=false a score would allow it a node.
 */
static void add_pulls(const struct drill_run *run, xmlNode *constraints,
	const struct drill_service *service, const char *to)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	const xmlNode *resource = cib_find_primitive(cib, service->id);
	const char *symmetric = cib_property(cib, "symmetric-cluster");
	char prefix[64];
	int count = 0;

	add_constraint(constraints, service, AWAY, to, PULL);
	if (!resource || (*symmetric && !cib_is_true(symmetric)))
		return;
	for (const xmlNode *node = cib_next_node(cib, NULL); node;
		node = cib_next_node(cib, node)) {
		const char *name = xml_get(node, "uname");

		snprintf(prefix, sizeof(prefix), AWAY "%d-", ++count);
		if (strcmp(name, to) != 0 && !is_chosen(run, name) &&
			constraints_allow(resource, name))
			add_constraint(constraints, service, prefix, name, LESS_PULL);
	}
}

/* Notes where what leaves was, and holds what is elsewhere: the empty node would draw it. */
static void add_constraints(const struct drill_run *run, xmlNode *constraints)
{
	const struct drill_services *services = &run->record->services;

	for (int i = 0; i < services->count; i++) {
		const struct drill_service *service = &services->each[i];
		bool leaves = concerns(run, i);
		const char *to = leaves ? service->to : service->home;

		if (service->kind == DRILL_CLONE || !is_first(services, i) || !*to ||
			strchr(to, ' ') || is_chosen(run, to))
			continue;
		if (leaves)
			add_constraint(constraints, service, HOME, service->home, "0");
		add_pulls(run, constraints, service, to);
	}
}

static int write_constraints(const struct drill_run *run, char why[REASON_MAX])
{
	static const char *const argv[] = { "cibadmin", "--modify", "--allow-create", "--scope",
		"constraints", "--xml-pipe", NULL };
	struct deadline deadline = deadline_in(run->patience);
	xmlDoc *document = xmlNewDoc((const xmlChar *)"1.0");
	xmlNode *root = xmlNewNode(NULL, (const xmlChar *)"constraints");
	xmlChar *text;
	int r;

	xmlDocSetRootElement(document, root);
	add_constraints(run, root);
	xmlDocDumpMemory(document, &text, &(int){ 0 });
	r = drill_cibadmin((const char *)text, argv, &deadline, why);
	xmlFree(text);
	xmlFreeDoc(document);
	return r;
}

/* Nothing draws the services elsewhere any more. */
static int remove_constraints(struct drill_run *run)
{
	static const char *const argv[] = { "cibadmin", "--delete-all", "--force", "--xpath",
		"/cib/configuration/constraints/rsc_location[starts-with(@id,'" PREFIX "')]",
		NULL };
	struct deadline deadline = deadline_in(run->patience);
	char why[REASON_MAX];
	int r = drill_cibadmin(NULL, argv, &deadline, why);

	if (r < 0)
		verb_refuse(0, NULL, "cannot change the cluster's configuration: %s", why);
	return r;
}

/* True if the element is of a resource or of anything else on one of the run's nodes. */
static bool is_there(const struct drill_run *run, const xmlNode *element)
{
	const xmlNode *node = xml_named(element, "resource") ? xml_child(element, "node") : element;

	if (xml_named(element, "current_dc")) /* which also says whether there is a quorum */
		return false;
	return is_chosen(run, xml_get(node, "name")) || is_chosen(run, xml_get(node, "node")) ||
	       is_chosen(run, xml_get(node, "target"));
}

/* What is kept of a node's attributes: that it has the only good copy of a mirror. */
static bool is_light(const xmlNode *element)
{
	const char *end = strrchr(xml_get(element, "name"), '-');

	return xml_named(element, "nvpair") && (!end || strcmp(end, "-copy") != 0);
}

/* Takes away what concerns the run's nodes alone: who empties a host may know that it is ill. */
static void forget(const struct drill_run *run, xmlNode *element, bool inside)
{
	for (xmlNode *child = xml_child(element, NULL), *next; child; child = next) {
		next = xml_next(child, NULL);
		if (is_there(run, child) || (inside && is_light(child))) {
			xmlUnlinkNode(child);
			xmlFreeNode(child);
		} else {
			forget(run, child, inside || is_chosen(run, xml_get(child, "uname")));
		}
	}
}

/* What speaks against it: a cluster that would not bear it, a mirror that is good here alone. */
static enum verb_code guard(const struct drill_run *run, const xmlDoc *monitor)
{
	struct drill_problems problems = { .count = 0 };
	const xmlNode *other = drain_next(run->cib, NULL);
	xmlDoc *seen, *cib;

	if (other && !is_chosen(run, xml_get(other, "node")))
		return verb_refuse(0, "relevo drain --end brings back what was there",
			"not now: '%s' is drained", xml_get(other, "node"));
	seen = xmlCopyDoc((xmlDoc *)monitor, 1);
	cib = xmlCopyDoc((xmlDoc *)run->cib, 1);
	forget(run, xmlDocGetRootElement(seen), false);
	forget(run, xml_child(xmlDocGetRootElement(cib), "status"), false);
	drill_guard(seen, cib, &problems);
	xmlFreeDoc(seen);
	xmlFreeDoc(cib);
	if (drill_lease_found(run->cib) > time(NULL))
		return verb_refuse(
			0, NULL, DRILL_BUSY, (long)(drill_lease_found(run->cib) - time(NULL)));
	return problems.count ? drill_refuse(&problems) : VERB_DONE;
}

/* Asks the scheduler what will happen with other constraints of a drain. */
static enum verb_code ask_scheduler(
	struct drill_run *run, void (*add)(const struct drill_run *run, xmlNode *constraints))
{
	struct drill_services *services = &run->record->services;
	struct deadline deadline = deadline_in(run->patience);
	xmlDoc *cib = xmlCopyDoc((xmlDoc *)run->cib, 1), *view = NULL;
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	xmlNode *constraints = xml_child(configuration, "constraints");
	char why[REASON_MAX];
	int r;

	drill_forget(constraints, PREFIX); /* what an earlier call has added is added anew */
	add(run, constraints);
	r = drill_ask(cib, NULL, &deadline, &view, why);
	xmlFreeDoc(cib);
	if (r < 0)
		return verb_refuse(0, NULL, "cannot foresee what would happen: %s", why);
	for (int i = 0; i < services->count; i++)
		services->each[i].change = DRILL_STAYS_THERE;
	drill_foresee(services, view);
	xmlFreeDoc(view);
	return VERB_DONE;
}

/* What cannot go elsewhere stays, and does not stop: so the second answer is what will happen. */
static enum verb_code foresee(struct drill_run *run)
{
	enum verb_code code = ask_scheduler(run, add_bans);

	return code == VERB_DONE ? ask_scheduler(run, add_constraints) : code;
}

/* How long a service takes to stop and to start, in ms, by what it took before. */
static long pause_of(const struct drill_run *run, const struct drill_service *service)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	long stop = history_duration(cib, service->home, service->id, "stop");
	long start = history_duration(cib, service->to, service->id, "start");

	return (stop > 0 ? stop : 0) + (start > 0 ? start : 0);
}

static void describe(const struct drill_run *run)
{
	const struct drill_services *services = &run->record->services;
	long pause = 0; /* of a group, up to here */

	for (int i = 0; i < services->count; i++) {
		const struct drill_service *service = &services->each[i];

		drill_name_service(service, stdout);
		if (service->change == DRILL_STAYS_THERE && service->kind == DRILL_ALONE &&
			is_chosen(run, service->home))
			drill_say(stdout, "  %s stays: no other node may run it", service->id);
		pause += service->change == DRILL_RESTART ? pause_of(run, service) : 0;
		if (i + 1 < services->count && !is_first(services, i + 1))
			continue;
		if (pause)
			drill_say(stdout, "    clients of %s wait for about %.1f s", service->top,
				(double)pause / 1000);
		pause = 0;
	}
}

static bool is_empty(const struct drill_run *run)
{
	const struct drill_services *services = &run->record->services;

	for (int i = 0; i < services->count; i++)
		if (services->each[i].change != DRILL_STAYS_THERE)
			return false;
	return true;
}

/* Tells what will happen, and asks. */
static enum verb_code ask(const struct drill_run *run, enum drain_part part)
{
	const char *name = run->record->name;

	if (part == DRAIN_ASK)
		drill_say(stdout, "drain %s:", name);
	describe(run);
	if (is_empty(run))
		drill_say(stdout, "nothing runs on %s that could go elsewhere", name);
	if (is_empty(run))
		return VERB_DONE;
	if (part != DRAIN_ASK)
		return VERB_DONE;
	drill_say(stdout, "Until %s is back, all depends on the others.", name);
	return verb_ask(drain_wanted.yes, NULL, stdout);
}

static enum verb_code empty(struct drill_run *run, enum drain_part part)
{
	const char *name = run->record->name;
	enum verb_code code = foresee(run);
	char why[REASON_MAX];

	if (code == VERB_DONE && part != DRAIN_EMPTY)
		code = ask(run, part);
	if (code != VERB_DONE || part == DRAIN_FORESEE || is_empty(run))
		return code;
	if (write_constraints(run, why) < 0)
		return verb_refuse(0, NULL, "cannot change the cluster's configuration: %s", why);
	run->limit = drain_wanted.limit;
	if (!drill_run_away(run))
		return verb_refuse(0, "the same command goes on, --end brings all back",
			       "%s is not empty", name),
		       VERB_FOUND;
	drill_say(stdout, "%s is empty after %.0f s.%s%s%s", name,
		(double)(run->record->away - run->record->asked) / 1000,
		part == DRAIN_ASK ? " When its work is done: relevo drain " : "",
		part == DRAIN_ASK ? name : "", part == DRAIN_ASK ? " --end" : "");
	return VERB_DONE;
}

/* Sets where each service was when its node was drained. False: nothing was. */
static bool find_homes(struct drill_run *run)
{
	struct drill_services *services = &run->record->services;
	bool found = false;

	for (const xmlNode *each = drain_next(run->cib, NULL); each;
		each = drain_next(run->cib, each)) {
		bool promoted = *xml_get(each, "role");

		if (!is_chosen(run, xml_get(each, "node")))
			continue;
		found = true;
		for (int i = 0; i < services->count; i++) {
			struct drill_service *service = &services->each[i];

			if (!xml_is(each, "rsc", service->top) ||
				service->kind != (promoted ? DRILL_PROMOTED : DRILL_ALONE))
				continue;
			snprintf(service->home, sizeof(service->home), "%s", xml_get(each, "node"));
			service->change = DRILL_RESTART;
		}
	}
	return found;
}

static enum verb_code lead_home(struct drill_run *run, enum drain_part part)
{
	const char *name = run->record->name;
	bool drained = find_homes(run);
	int r;

	if (!drained && part == DRAIN_HOME) {
		drill_say(stdout, "%s is not drained", name);
		return VERB_DONE;
	}
	r = drained ? drill_run_home(run, remove_constraints) : drill_run_fit(run);
	if (r == -EINPROGRESS)
		return VERB_FOUND;
	if (r < 0)
		return verb_refuse(0, "the same command goes on", "%s is still drained: %s", name,
			       r == -EINTR ? "interrupted" : strerror(-r)),
		       VERB_FOUND;
	drill_say(stdout, drained ? "All is home on %s." : "%s is back.", name);
	return *run->record->problem ? VERB_FOUND : VERB_DONE;
}

/* What is to be done, now that the cluster has been read. */
static enum verb_code do_part(struct drill_run *run, const xmlDoc *monitor, enum drain_part part)
{
	enum verb_code code = drill_choose_site(run);

	if (code != VERB_DONE || part >= DRAIN_HOME)
		return code == VERB_DONE ? lead_home(run, part) : code;
	code = guard(run, monitor);
	return code == VERB_DONE ? empty(run, part) : code;
}

enum verb_code drain_host(const char *name, enum drain_part part)
{
	struct deadline deadline = deadline_in(verb_wanted.timeout);
	static struct drill_record record;
	struct drill_run run = {
		.record = &record,
		.limit = drain_wanted.limit,
		.patience = verb_wanted.timeout,
		.says = stdout,
	};
	xmlDoc *cib = NULL, *monitor = NULL, *view = NULL;
	char why[REASON_MAX];
	enum verb_code code;
	int r;

	record = (struct drill_record){ .what = "drain", .name = name };
	if ((r = cluster_read(CLUSTER_CIB, &deadline, &cib, why)) < 0 ||
		(r = cluster_read(CLUSTER_MONITOR, &deadline, &monitor, why)) < 0 ||
		(r = drill_ask(NULL, NULL, &deadline, &view, why)) < 0) {
		code = verb_refuse(0, cluster_hint(r), "%s", why);
	} else {
		run.cib = cib;
		drill_list(view, &record.services);
		code = do_part(&run, monitor, part);
		drill_unlist(&record.services);
	}
	xmlFreeDoc(monitor);
	xmlFreeDoc(cib);
	return code;
}

static enum verb_code run_drain(char *const operands[], const struct deadline *deadline)
{
	if (cluster_from_file())
		return verb_refuse(0, "unset CIB_file CIB_shadow",
			"a drain needs the running cluster, and pacemaker's tools are set to a file");
	if (drain_wanted.upgrade)
		return drain_upgrade(operands[0], deadline);
	if (drain_wanted.print || *drain_wanted.command)
		return verb_refuse(0, NULL, "--print and --command are for --upgrade");
	if (!operands[0])
		return verb_refuse(0, "relevo status lists them",
			"which host or site? Or --upgrade, for one after the other");
	return drain_host(operands[0], drain_wanted.end ? DRAIN_HOME : DRAIN_ASK);
}

const struct verb verb_drain = {
	.name = "drain",
	.operands = "[NODE|SITE]",
	.least = 0,
	.most = 1,
	.summary = "Empty a host or a site for work on it, and bring all back after that",
	.text = "Guests move live, the rest stops there and starts elsewhere. It says who will notice, and asks. "
		"It refuses while the others could not bear it, and while another host is drained. "
		"The host may be restarted meanwhile; if the others are lost, it serves again. "
		"drain NODE --end waits until the mirrors are good, and brings back what was there. "
		"drain --upgrade does all that for one host after the other, with its packages and a restart between. "
		"It types by ssh, from any host, which is the last one itself; after an interruption the same command goes on.",
	.options = rows,
	.run = run_drain,
};
