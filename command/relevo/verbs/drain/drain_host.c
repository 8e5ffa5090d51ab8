// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain: empties a host or a site for somebody's work on it, and brings back what was there when
 * that is done. What was where stands in the constraints that keep services away meanwhile. These
 * are weaker than a failure: if the other nodes are lost, the drained one serves again.
 */
#include "verbs/drain/drain_host.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cli/message.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/cluster_tools.h"
#include "cluster/drain_state.h"
#include "cluster/history.h"
#include "cluster/scheduler.h"
#include "relocate/health_checks.h"
#include "relocate/relocate.h"
#include "relocate/relocate_site.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"

/*
 * Stronger than all that a person sets but INFINITY, which is 1000000. It draws to another node and
 * keeps from none, as with a negative score a service may not run there at all.
 */
#define PULL      "999999"
#define LESS_PULL "999998"

struct drain_options drain_options;

static bool is_chosen(const struct relocation *run, const char *node)
{
	for (int i = 0; run->lease.nodes[i]; i++)
		if (host_name_equal(run->lease.nodes[i], node))
			return true;
	return false;
}

static void add_constraint(xmlNode *constraints, const struct service_move *service,
	const char *prefix, const char *node, const char *score)
{
	xmlNode *child = xmlNewChild(constraints, NULL, (const xmlChar *)"rsc_location", NULL);
	bool promoted = service->kind == MOVE_PROMOTED;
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
static bool is_first(const struct service_moves *services, int number)
{
	const struct service_move *service = &services->each[number];

	return number == 0 || service->kind != MOVE_PRIMITIVE ||
	       strcmp(services->each[number - 1].top, service->top) != 0 ||
	       !*services->each[number - 1].home;
}

/* True for what is on the run's nodes, and not on others, too. */
static bool concerns(const struct relocation *run, int number)
{
	const struct service_moves *services = &run->record->services;

	return services->each[number].kind != MOVE_CLONE &&
	       is_chosen(run, services->each[number].home) && is_first(services, number);
}

/* Forbids the run's nodes to all that is there: where would that go? */
static void add_bans(const struct relocation *run, xmlNode *constraints)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++)
		for (int j = 0; run->lease.nodes[j] && concerns(run, i); j++)
			add_constraint(constraints, &services->each[i], run->lease.nodes[j],
				run->lease.nodes[j], "-INFINITY");
}

/*
 * Draws a service to where it would go, and less to the other nodes that stay: these come before
 * the drained one if that fails, too. With symmetric-cluster=false a score would allow it a node.
 */
static void add_pulls(const struct relocation *run, xmlNode *constraints,
	const struct service_move *service, const char *to)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	const xmlNode *resource = cib_find_primitive(cib, service->id);
	const char *symmetric = cib_property(cib, "symmetric-cluster");
	char prefix[64];
	int count = 0;

	add_constraint(constraints, service, DRAIN_AWAY_PREFIX, to, PULL);
	if (!resource || (*symmetric && !cib_is_true(symmetric)))
		return;
	for (const xmlNode *node = cib_next_node(cib, NULL); node;
		node = cib_next_node(cib, node)) {
		const char *name = xml_get(node, "uname");

		snprintf(prefix, sizeof(prefix), DRAIN_AWAY_PREFIX "%d-", ++count);
		if (!host_name_equal(name, to) && !is_chosen(run, name) &&
			constraints_allow(resource, name))
			add_constraint(constraints, service, prefix, name, LESS_PULL);
	}
}

/* Notes where what leaves was, and holds what is elsewhere: the empty node would draw it. */
static void add_constraints(const struct relocation *run, xmlNode *constraints)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];
		bool leaves = concerns(run, i);
		const char *to = leaves ? service->to : service->home;

		if (service->kind == MOVE_CLONE || !is_first(services, i) || !*to ||
			strchr(to, ' ') || is_chosen(run, to))
			continue;
		if (leaves)
			add_constraint(constraints, service, DRAIN_HOME_PREFIX, service->home, "0");
		add_pulls(run, constraints, service, to);
	}
}

static int write_constraints(const struct relocation *run, char why[REASON_MAX])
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
	r = cluster_run_cibadmin((const char *)text, argv, &deadline, why);
	xmlFree(text);
	xmlFreeDoc(document);
	return r;
}

/* Nothing draws the services elsewhere any more. */
static int remove_constraints(struct relocation *run)
{
	static const char *const argv[] = { "cibadmin", "--delete-all", "--force", "--xpath",
		"/cib/configuration/constraints/rsc_location[starts-with(@id,'" DRAIN_PREFIX "')]",
		NULL };
	struct deadline deadline = deadline_in(run->patience);
	char why[REASON_MAX];
	int r = cluster_run_cibadmin(NULL, argv, &deadline, why);

	if (r < 0)
		cli_error(0, NULL, "cannot change the cluster's configuration: %s", why);
	return r;
}

/* True if the element is of a resource or of anything else on one of the run's nodes. */
static bool is_there(const struct relocation *run, const xmlNode *element)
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
static void forget(const struct relocation *run, xmlNode *element, bool inside)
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
static enum exit_code guard(const struct relocation *run, const xmlDoc *monitor)
{
	struct health_problems problems = { .count = 0 };
	const xmlNode *other = drain_next_constraint(run->cib, NULL);
	xmlDoc *seen, *cib;

	if (other && !is_chosen(run, xml_get(other, "node")))
		return cli_error(0, "relevo drain --end brings back what was there",
			"not now: '%s' is drained", xml_get(other, "node"));
	seen = xmlCopyDoc((xmlDoc *)monitor, 1);
	cib = xmlCopyDoc((xmlDoc *)run->cib, 1);
	forget(run, xmlDocGetRootElement(seen), false);
	forget(run, xml_child(xmlDocGetRootElement(cib), "status"), false);
	health_check(seen, cib, &problems);
	xmlFreeDoc(seen);
	xmlFreeDoc(cib);
	if (timed_constraints_expiry(run->cib) > time(NULL))
		return cli_error(0, NULL, RELOCATE_BUSY,
			(long)(timed_constraints_expiry(run->cib) - time(NULL)));
	return problems.count ? health_refuse(&problems) : EXIT_OK;
}

/* Asks the scheduler what will happen with other constraints of a drain. */
static enum exit_code ask_scheduler(
	struct relocation *run, void (*add)(const struct relocation *run, xmlNode *constraints))
{
	struct service_moves *services = &run->record->services;
	struct deadline deadline = deadline_in(run->patience);
	xmlDoc *cib = xmlCopyDoc((xmlDoc *)run->cib, 1), *view = NULL;
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	xmlNode *constraints = xml_child(configuration, "constraints");
	char why[REASON_MAX];
	int r;

	remove_by_id_prefix(
		constraints, DRAIN_PREFIX); /* what an earlier call has added is added anew */
	add(run, constraints);
	r = scheduler_ask(cib, NULL, &deadline, &view, why);
	xmlFreeDoc(cib);
	if (r < 0)
		return cli_error(0, NULL, "cannot foresee what would happen: %s", why);
	for (int i = 0; i < services->count; i++)
		services->each[i].change = MOVE_NONE;
	service_moves_predict(services, view);
	xmlFreeDoc(view);
	return EXIT_OK;
}

/* What cannot go elsewhere stays, and does not stop: so the second answer is what will happen. */
static enum exit_code foresee(struct relocation *run)
{
	enum exit_code code = ask_scheduler(run, add_bans);

	return code == EXIT_OK ? ask_scheduler(run, add_constraints) : code;
}

/* How long a service takes to stop and to start, in ms, by what it took before. */
static long pause_of(const struct relocation *run, const struct service_move *service)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib);
	long stop = history_duration(cib, service->home, service->id, "stop");
	long start = history_duration(cib, service->to, service->id, "start");

	return (stop > 0 ? stop : 0) + (start > 0 ? start : 0);
}

static void describe(const struct relocation *run)
{
	const struct service_moves *services = &run->record->services;
	long pause = 0; /* of a group, up to here */

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		move_describe(service, stdout);
		if (service->change == MOVE_NONE && service->kind == MOVE_PRIMITIVE &&
			is_chosen(run, service->home))
			cli_print_line(stdout, "  %s stays: no other node may run it", service->id);
		pause += service->change == MOVE_RESTART ? pause_of(run, service) : 0;
		if (i + 1 < services->count && !is_first(services, i + 1))
			continue;
		if (pause)
			cli_print_line(stdout, "    clients of %s wait for about %.1f s",
				service->top, (double)pause / 1000);
		pause = 0;
	}
}

static bool is_empty(const struct relocation *run)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++)
		if (services->each[i].change != MOVE_NONE)
			return false;
	return true;
}

/* Tells what will happen, and asks. */
static enum exit_code ask(const struct relocation *run, enum drain_part part)
{
	const char *name = run->record->name;

	if (part == DRAIN_ASK)
		cli_print_line(stdout, "drain %s:", name);
	describe(run);
	if (is_empty(run))
		cli_print_line(stdout, "nothing runs on %s that could go elsewhere", name);
	if (is_empty(run))
		return EXIT_OK;
	if (part != DRAIN_ASK)
		return EXIT_OK;
	cli_print_line(stdout, "Until %s is back, all depends on the others.", name);
	return cli_confirm(drain_options.yes, NULL, stdout);
}

static enum exit_code empty(struct relocation *run, enum drain_part part)
{
	const char *name = run->record->name;
	enum exit_code code = foresee(run);
	char why[REASON_MAX];

	if (code == EXIT_OK && part != DRAIN_EMPTY)
		code = ask(run, part);
	if (code != EXIT_OK || part == DRAIN_FORESEE || is_empty(run))
		return code;
	if (write_constraints(run, why) < 0)
		return cli_error(0, NULL, "cannot change the cluster's configuration: %s", why);
	run->limit = drain_options.limit;
	if (!relocate_away(run))
		return cli_error(0, "the same command goes on, --end brings all back",
			       "%s is not empty", name),
		       EXIT_PROBLEM;
	cli_print_line(stdout, "%s is empty after %.0f s.%s%s%s", name,
		(double)(run->record->away - run->record->asked) / 1000,
		part == DRAIN_ASK ? " When its work is done: relevo drain " : "",
		part == DRAIN_ASK ? name : "", part == DRAIN_ASK ? " --end" : "");
	return EXIT_OK;
}

/* Sets where each service was when its node was drained. False: nothing was. */
static bool find_homes(struct relocation *run)
{
	struct service_moves *services = &run->record->services;
	bool found = false;

	for (const xmlNode *each = drain_next_constraint(run->cib, NULL); each;
		each = drain_next_constraint(run->cib, each)) {
		bool promoted = *xml_get(each, "role");

		if (!is_chosen(run, xml_get(each, "node")))
			continue;
		found = true;
		for (int i = 0; i < services->count; i++) {
			struct service_move *service = &services->each[i];

			if (!xml_is(each, "rsc", service->top) ||
				service->kind != (promoted ? MOVE_PROMOTED : MOVE_PRIMITIVE))
				continue;
			snprintf(service->home, sizeof(service->home), "%s", xml_get(each, "node"));
			service->change = MOVE_RESTART;
		}
	}
	return found;
}

static enum exit_code lead_home(struct relocation *run, enum drain_part part)
{
	const char *name = run->record->name;
	bool drained = find_homes(run);
	int r;

	if (!drained && part == DRAIN_HOME) {
		cli_print_line(stdout, "%s is not drained", name);
		return EXIT_OK;
	}
	r = drained ? relocate_fail_back(run, remove_constraints) : relocate_await_health(run);
	if (r == -EINPROGRESS)
		return EXIT_PROBLEM;
	if (r < 0)
		return cli_error(0, "the same command goes on", "%s is still drained: %s", name,
			       r == -EINTR ? "interrupted" : strerror(-r)),
		       EXIT_PROBLEM;
	cli_print_line(stdout, drained ? "All is home on %s." : "%s is back.", name);
	return *run->record->problem ? EXIT_PROBLEM : EXIT_OK;
}

/* What is to be done, now that the cluster has been read. */
static enum exit_code do_part(struct relocation *run, const xmlDoc *monitor, enum drain_part part)
{
	enum exit_code code = relocate_choose_site(run);

	if (code != EXIT_OK || part >= DRAIN_HOME)
		return code == EXIT_OK ? lead_home(run, part) : code;
	code = guard(run, monitor);
	return code == EXIT_OK ? empty(run, part) : code;
}

enum exit_code drain_host(const char *name, enum drain_part part)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	static struct relocation_record record;
	struct relocation run = {
		.record = &record,
		.limit = drain_options.limit,
		.patience = cli_options.timeout,
		.says = stdout,
	};
	xmlDoc *cib = NULL, *monitor = NULL, *view = NULL;
	char why[REASON_MAX];
	enum exit_code code;
	int r;

	record = (struct relocation_record){ .what = "drain", .name = name };
	if ((r = cluster_read(CLUSTER_CIB, &deadline, &cib, why)) < 0 ||
		(r = cluster_read(CLUSTER_MONITOR, &deadline, &monitor, why)) < 0 ||
		(r = scheduler_ask(NULL, NULL, &deadline, &view, why)) < 0) {
		code = cli_error(0, cluster_hint(r), "%s", why);
	} else {
		run.cib = cib;
		service_moves_begin(view, &record.services);
		code = do_part(&run, monitor, part);
		service_moves_free(&record.services);
	}
	xmlFreeDoc(monitor);
	xmlFreeDoc(cib);
	return code;
}
