// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * health_checks: finds the reasons why it is unsafe to move services now. The rule tables list the
 * attribute values in crm_mon's XML that indicate a problem.
 */
#include "relocate/health_checks.h"

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cib/pacemaker.h"
#include "cli/message.h"
#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/node_status.h"
#include "cluster/votes.h"
#include "ocf/ocf.h"

/* The lowest promotion score of a replica that is UpToDate, and whose peer's state is known. */
#define SCORE_UPTODATE 9999

struct rule {
	const char *attribute, *bad_value, *message;
};

static const struct rule option_rules[] = {
	{ "maintenance-mode", "true", "the cluster is in maintenance (maintenance-mode=false)" },
	{ "stop-all-resources", "true", "all resources are to stop (stop-all-resources=false)" },
	{ 0 },
};

static const struct rule resource_rules[] = {
	{ "failed", "true", "has failed" },
	{ "blocked", "true", "is blocked" },
	{ "managed", "false", "is not managed by the cluster" },
	{ 0 },
};

__attribute__((format(printf, 2, 3))) static void add_problem(
	struct health_problems *problems, const char *format, ...)
{
	va_list args;

	if (problems->count < HEALTH_PROBLEMS) {
		va_start(args, format);
		reason_format(problems->lines[problems->count], REASON_MAX, 0, NULL, format, args);
		va_end(args);
		for (int i = 0; i < problems->count; i++)
			if (strcmp(problems->lines[i], problems->lines[problems->count]) == 0)
				return;
	}
	problems->count++;
}

/* The message of the first rule that the element violates, or NULL. */
static const char *find_violation(const xmlNode *element, const struct rule *rule)
{
	while (rule->attribute && !xml_is(element, rule->attribute, rule->bad_value))
		rule++;
	return rule->message;
}

static void check_options(const xmlNode *element, const xmlDoc *cib, struct health_problems *ret)
{
	const char *message = find_violation(element, option_rules);

	if (xml_is(element, "stonith-enabled", "false") &&
		!(cib && cluster_has_single_node(xmlDocGetRootElement(cib))))
		message = "fencing is off (relevo doctor shows the command that turns it on)";
	if (message)
		add_problem(ret, "%s", message);
}

/* Why a node cannot run services, or NULL. */
static const char *find_node_problem(const struct node_status *node)
{
	if (!node->online)
		return "is missing: it is offline";
	if (node->unclean)
		return "is unclean: it waits to be fenced";
	if (node->pending)
		return "is not ready yet";
	if (node->maintenance)
		return "is in maintenance";
	if (node->standby)
		return "is on standby";
	return node->standby_after_failure ? "is on standby after a failure" : NULL;
}

/* A guest node is offline while its VM is stopped. If the VM has failed, its resource shows that.
 */
static void check_nodes(const xmlNode *root, struct health_problems *ret)
{
	status_each_node (node, root)
		if (find_node_problem(&node) && (!node.is_guest || node.online || node.unclean))
			add_problem(ret, "node '%s' %s", node.name, find_node_problem(&node));
}

static void check_resources(const xmlNode *parent, struct health_problems *ret)
{
	xml_each (element, parent, NULL) {
		const char *message = find_violation(element, resource_rules);

		if (!xml_named(element, "resource") || xml_is(element, "orphaned", "true"))
			check_resources(element, ret);
		else if (message)
			add_problem(ret, "resource '%s' %s", xml_get(element, "id"), message);
	}
}

/*
 * A degraded result is no failure, so Pacemaker lists it until a cleanup, even after later monitors
 * have succeeded. The operation key is RESOURCE_monitor_INTERVAL.
 */
static void check_degraded(const xmlNode *failure, const xmlNode *cib, struct health_problems *ret)
{
	const char *node = xml_get(failure, "node"), *reason = xml_get(failure, "exitreason");
	const char *key = xml_get(failure, "op_key"), *end = strstr(key, "_monitor_");
	char name[256], text[REASON_MAX];

	snprintf(name, sizeof(name), "%.*s", end ? (int)(end - key) : (int)strlen(key), key);
	if (history_node(cib, node))
		reason = history_degraded(cib, node, name, NULL);
	if (reason)
		add_problem(ret, "'%s' is degraded on '%s'%s%s", name, node, *reason ? ": " : "",
			history_reword(reason, text, sizeof(text)));
}

/* Takes the exit reason from the CIB, because crm_mon 2.1 escapes it twice in its XML. NULL for a
 * start that no longer counts as failed. */
static const char *find_reason(const xmlNode *failure, const xmlNode *cib)
{
	const xmlNode *state = history_node(cib, xml_get(failure, "node")), *record = NULL;

	while ((record = history_next_failure(state, record)))
		if (xml_is(record, "operation_key", xml_get(failure, "op_key")))
			return xml_get(record, "exit-reason");
	return state && xml_is(failure, "task", "start") ? NULL : xml_get(failure, "exitreason");
}

static void check_failures(const xmlNode *root, const xmlDoc *document, bool only_degraded,
	struct health_problems *ret)
{
	const xmlNode *cib = xmlDocGetRootElement(document);

	xml_each (element, xml_child(root, "failures"), "failure") {
		int code = atoi(xml_get(element, "exitcode"));
		const char *reason = find_reason(element, cib);

		if (code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED)
			check_degraded(element, cib, ret);
		else if (!only_degraded && reason)
			add_problem(ret,
				"%s on '%s' returned '%s'%s%s (crm_resource --cleanup --resource NAME clears it)",
				xml_get(element, "op_key"), xml_get(element, "node"),
				xml_get(element, "exitstatus"), *reason ? ": " : "", reason);
	}
}

/* Only the newest fencing of each node counts, and crm_mon lists it first. */
static void check_fence_history(const xmlNode *root, struct health_problems *ret)
{
	const xmlNode *history = xml_child(root, "fence_history");

	xml_each (element, history, "fence_event") {
		const xmlNode *newest = xml_child(history, "fence_event");

		while (newest != element && !xml_is(newest, "target", xml_get(element, "target")))
			newest = xml_next(newest, "fence_event");
		if (newest == element && xml_is(element, "status", "failed"))
			add_problem(ret,
				"the last fencing of '%s' failed (fix it, then stonith_admin --history '%s' --cleanup)",
				xml_get(element, "target"), xml_get(element, "target"));
	}
}

/* The length of RESOURCE in an attribute named mirror-RESOURCE-KIND, or 0 for any other name. */
static int match_mirror_attribute(const char *attribute, const char *kind)
{
	size_t length = strlen(attribute), tail = strlen(kind);

	return strncmp(attribute, "mirror-", 7) == 0 && length > 7 + tail &&
			       strcmp(attribute + length - tail, kind) == 0
		       ? (int)(length - 7 - tail)
		       : 0;
}

/* The DRBD agent publishes a running resync and the last UpToDate replica as node attributes. */
static void check_mirror_attribute(
	const xmlNode *pair, const char *node, struct health_problems *ret)
{
	const char *name = xml_get(pair, "name");
	int length = match_mirror_attribute(name, "-resync");

	if (length)
		add_problem(ret,
			"DRBD resource '%.*s' is not up to date: '%s' synchronises it (%s)", length,
			name + 7, node, xml_get(pair, "value"));
	length = match_mirror_attribute(name, "-only-copy");
	if (length)
		add_problem(ret, "%.*s's only UpToDate replica is on '%s'", length, name + 7, node);
}

/* True for a DRBD resource, whose promotion score has one of the four usual values. */
static bool is_mirror(const xmlNode *cib, const char *id)
{
	const xmlNode *primitive = cib_find_primitive(cib, id);

	return primitive && cib_kind(primitive) == KIND_MIRROR;
}

static void check_attributes(
	const xmlNode *cib, const xmlNode *set, const char *node, struct health_problems *ret)
{
	xml_each (pair, set, "nvpair") {
		const char *name = xml_get(pair, "name");

		check_mirror_attribute(pair, node, ret);
		if (strncmp(name, "master-", 7) == 0 && is_mirror(cib, name + 7) &&
			atol(xml_get(pair, "value")) < SCORE_UPTODATE)
			add_problem(ret, "DRBD resource '%s' is not up to date on '%s'", name + 7,
				node);
	}
}

static void check_status(const xmlDoc *cib, struct health_problems *ret)
{
	const xmlNode *root = xmlDocGetRootElement(cib);

	xml_each (state, xml_child(root, "status"), "node_state")
		xml_each (set, xml_child(state, "transient_attributes"), "instance_attributes")
			check_attributes(root, set, xml_get(state, "uname"), ret);
}

void health_check(const xmlDoc *monitor, const xmlDoc *cib, struct health_problems *ret)
{
	const xmlNode *root = xmlDocGetRootElement(monitor);
	const xmlNode *summary = xml_child(root, "summary");

	if (!monitor_is_quorate(monitor))
		add_problem(ret, "the cluster has no quorum");
	check_options(xml_child(summary, "cluster_options"), cib, ret);
	check_nodes(root, ret);
	check_failures(root, cib, false, ret);
	check_resources(xml_child(root, "resources"), ret);
	check_fence_history(root, ret);
	check_status(cib, ret);
}

static bool is_unrelated(const xmlNode *cib, const char *one, const char *other)
{
	const xmlNode *first = cib_node_by_name(cib, one), *second = cib_node_by_name(cib, other);

	if (!first || !second || cib_is_in_zone(first, cib_zone(second)))
		return false;
	cib_each_primitive (resource, cib) {
		bool moves = !cib_clone(resource) || cib_kind(resource) == KIND_MIRROR ||
			     cib_is_promotable(cib_clone(resource));

		if (moves && !cib_is_agent(resource, fence_agents) &&
			!constraints_forbid(resource, one) && !constraints_forbid(resource, other))
			return false;
	}
	return true;
}

int health_ignore_other_zones(xmlDoc *monitor, const xmlDoc *cib, const char *const nodes[])
{
	const xmlNode *root = xmlDocGetRootElement(monitor);
	struct node_status node = status_next_node(root, NULL), next;
	int count = 0;

	for (; node.element; node = next) {
		bool is_ignored = nodes[0] && !node.online && !node.unclean;

		next = status_next_node(root, node.element);
		for (int i = 0; nodes[i] && is_ignored; i++)
			is_ignored = is_unrelated(xmlDocGetRootElement(cib), node.name, nodes[i]);
		if (!is_ignored)
			continue;
		xmlUnlinkNode((xmlNode *)node.element);
		xmlFreeNode((xmlNode *)node.element);
		count++;
	}
	return count;
}

enum health_obstacle health_check_failback(
	const xmlDoc *monitor, const xmlDoc *cib, struct health_problems *ret)
{
	const xmlNode *root = xmlDocGetRootElement(monitor);

	check_nodes(root, ret);
	if (ret->count)
		return OBSTACLE_NODE;
	check_failures(root, cib, true, ret);
	if (ret->count)
		return OBSTACLE_DEGRADED;
	check_status(cib, ret);
	return ret->count ? OBSTACLE_REPLICA : OBSTACLE_NONE;
}

/* True if the resource runs on a node other than `node`. */
static bool runs_elsewhere(const xmlNode *parent, const char *id, const char *node)
{
	xml_each (element, parent, NULL) {
		const xmlNode *node_element =
			xml_is(element, "id", id) ? xml_child(element, "node") : NULL;

		if (node_element ? !xml_is(node_element, "name", node)
				 : runs_elsewhere(element, id, node))
			return true;
	}
	return false;
}

/*
 * The fencer on `self` does not list a device that is banned from `self`, as a node's own device
 * should be. Such a device has answered where it runs, or its monitor would have failed.
 */
static bool has_device_elsewhere(
	const xmlDoc *monitor, const xmlDoc *cib, const char *self, const char *node)
{
	const xmlNode *all = xml_child(xmlDocGetRootElement(monitor), "resources"), *device = NULL;

	while ((device = fence_device_next(xmlDocGetRootElement(cib), device)))
		if (fence_device_is_for(device, node) && constraints_forbid(device, self) &&
			runs_elsewhere(all, xml_get(device, "id"), node))
			return true;
	return false;
}

void health_check_fencing(const xmlDoc *monitor, const xmlDoc *cib, const char *self,
	const char *node, long timeout_ms, struct health_problems *ret)
{
	const char *list_argv[] = { "stonith_admin", "--list", node, NULL };
	struct pacemaker_call list = { .argv = list_argv };
	struct deadline deadline = deadline_in(timeout_ms);
	auto_free char *devices = NULL;
	char *rest = NULL;
	int found = 0;

	if (pacemaker_run(&list, &deadline, &devices) < 0) {
		add_problem(ret, "pacemaker's fencer does not answer");
		return;
	}
	for (char *line = strtok_r(devices, "\n", &rest); line;
		line = strtok_r(NULL, "\n", &rest)) {
		const char *argv[] = { "stonith_admin", "--query", line + strspn(line, " *"),
			NULL };
		struct pacemaker_call query = { .argv = argv };

		if ((strstr(line, "device") && strstr(line, "found")) ||
			strcmp(argv[2], FENCE_WATCHDOG) == 0)
			continue;
		found++;
		deadline = deadline_in(timeout_ms);
		if (pacemaker_run(&query, &deadline, NULL) != PACEMAKER_DONE)
			add_problem(ret, "fence device '%s' of '%s' does not answer: %s", argv[2],
				node, query.said);
	}
	if (!found && !has_device_elsewhere(monitor, cib, self, node) &&
		!fence_has_watchdog(xmlDocGetRootElement(cib), node))
		add_problem(ret, "no fence device can fence '%s'", node);
}

/* Checks that the other nodes keep quorum without the named ones, which end with NULL. Pure. */
static void health_check_votes(const struct votes *votes, const xmlDoc *document,
	const char *const names[], struct health_problems *ret)
{
	const xmlNode *cib = xmlDocGetRootElement(document);
	const char *without_vote = NULL;
	long lost[VOTES_NODES];
	int count = 0;

	cib_each_node (node, cib) {
		long id = atol(xml_get(node, "id"));
		int i = 0;

		while (names[i] && !xml_is(node, "uname", names[i]))
			i++;
		if (names[i] && votes_has_member(votes, id) && count < votes->count)
			lost[count++] = id;
		else if (votes_lacks_device(votes, id))
			without_vote = xml_get(node, "uname");
	}
	if (votes_suffice(votes, lost, count) ||
		strcasecmp(cib_property(cib, "no-quorum-policy"), "ignore") == 0)
		return;
	if (without_vote)
		add_problem(ret,
			"without node '%s' the others have no quorum: '%s' has no vote from the quorum device (see corosync-qdevice-tool -s there)",
			names[0], without_vote);
	else
		add_problem(ret,
			"without node '%s' the others have no quorum: all services would stop",
			names[0]);
}

void health_check_quorum(
	const xmlDoc *cib, const char *const nodes[], long timeout_ms, struct health_problems *ret)
{
	struct deadline deadline = deadline_in(timeout_ms);
	struct votes votes;

	if (votes_ask(&votes, &deadline))
		health_check_votes(&votes, cib, nodes, ret);
	else
		add_problem(ret,
			"cannot determine whether the others have quorum without node '%s': corosync does not report its votes",
			nodes[0]);
}

enum exit_code health_refuse(const struct health_problems *problems)
{
	for (int i = 0; i < problems->count && i < HEALTH_PROBLEMS; i++)
		cli_error(0, NULL, "not now: %s", problems->lines[i]);
	if (problems->count > HEALTH_PROBLEMS)
		cli_error(0, NULL, "and %d more", problems->count - HEALTH_PROBLEMS);
	return EXIT_REFUSED;
}
