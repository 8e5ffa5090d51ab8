// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * timed_constraints: standby attributes and location constraints with date rules (Pacemaker
 * Explained, "Rules"). All elements whose id begins with PREFIX belong to a relocation.
 */
#include "relocate/timed_constraints.h"

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cluster/cluster_tools.h"
#include "relocate/service_moves.h"

#define PREFIX "relevo-drill-"

/* Adds a child element with an id and further attributes: names and values, ending with NULL. */
static xmlNode *add_element(xmlNode *parent, const char *name, const char *id, ...)
{
	xmlNode *child = xmlNewChild(parent, NULL, (const xmlChar *)name, NULL);
	const char *attribute;
	va_list args;

	xmlNewProp(child, (const xmlChar *)"id", (const xmlChar *)id);
	va_start(args, id);
	while ((attribute = va_arg(args, const char *)))
		xmlNewProp(child, (const xmlChar *)attribute,
			(const xmlChar *)va_arg(args, const char *));
	va_end(args);
	return child;
}

static const char *format_time(time_t time, char text[32])
{
	struct tm tm;

	gmtime_r(&time, &tm);
	strftime(text, 32, "%Y-%m-%dT%H:%M:%SZ", &tm);
	return text;
}

/*
 * Adds a rule that holds from `from` (0: always) until `until`. Schemas before 3.9 require a score.
 */
static xmlNode *add_rule(xmlNode *to, const char *id, const char *score, time_t from, time_t until)
{
	char begin[32], end[32], name[64];
	xmlNode *rule = add_element(to, "rule", id, "boolean-op", "and", "score", score, NULL);

	snprintf(name, sizeof(name), "%s-time", id);
	if (from)
		add_element(rule, "date_expression", name, "operation", "in_range", "start",
			format_time(from, begin), "end", format_time(until, end), NULL);
	else
		add_element(rule, "date_expression", name, "operation", "lt", "end",
			format_time(until, end), NULL);
	return rule;
}

static void add_standby(xmlNode *nodes, const char *name, int number, time_t until)
{
	xmlNode *node = xml_child(nodes, "node"), *set;
	char id[64];

	while (node && !xml_is(node, "uname", name))
		node = xml_next(node, "node");
	if (!node)
		return;
	snprintf(id, sizeof(id), PREFIX "standby-%d", number);
	/* The score overrides a standby=off that "crm node online" may have left. */
	set = add_element(node, "instance_attributes", id, "score", "INFINITY", NULL);
	snprintf(id, sizeof(id), "drill-standby-%d", number);
	add_rule(set, id, "INFINITY", 0, until);
	snprintf(id, sizeof(id), "drill-standby-%d-value", number);
	add_element(set, "nvpair", id, "name", "standby", "value", "on", NULL);
}

/* `role` is "Promoted" to constrain only that role, or NULL. */
static void add_location(xmlNode *constraints, const char *what, int number, const char *resource,
	const char *node, const char *role, const char *score, time_t from, time_t until)
{
	xmlNode *constraint, *rule;
	char id[64];

	snprintf(id, sizeof(id), PREFIX "%s-%d", what, number);
	constraint = add_element(constraints, "rsc_location", id, "rsc", resource, NULL);
	snprintf(id, sizeof(id), "drill-%s-%d", what, number);
	rule = add_rule(constraint, id, score, from, until);
	if (role)
		xmlNewProp(rule, (const xmlChar *)"role", (const xmlChar *)role);
	snprintf(id, sizeof(id), "drill-%s-%d-node", what, number);
	add_element(rule, "expression", id, "attribute", "#uname", "operation", "eq", "value", node,
		NULL);
}

/* True if the preceding member of the same group already has the failback constraint. */
static bool shares_group_constraint(const struct service_moves *services, int number)
{
	const struct service_move *service = &services->each[number];

	return number > 0 && service->kind == MOVE_PRIMITIVE &&
	       services->each[number - 1].kind == MOVE_PRIMITIVE &&
	       services->each[number - 1].change != MOVE_NONE &&
	       strcmp(services->each[number - 1].top, service->top) == 0;
}

void timed_constraints_add(
	const struct timed_constraints *timed, const struct service_moves *services, xmlDoc *cib)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	xmlNode *constraints = xml_child(configuration, "constraints");

	for (int i = 0; timed->nodes[i]; i++)
		if (timed->banned)
			add_location(constraints, "away", i, timed->banned, timed->nodes[i],
				timed->promoted ? "Promoted" : NULL, "-INFINITY", 0,
				timed->away_until);
		else
			add_standby(xml_child(configuration, "nodes"), timed->nodes[i], i,
				timed->away_until);
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_NONE || service->kind == MOVE_CLONE ||
			!*service->home || strchr(service->home, ' ') ||
			shares_group_constraint(services, i))
			continue;
		add_location(constraints, "home", i, service->top, service->home,
			service->kind == MOVE_PROMOTED ? "Promoted" : NULL, "INFINITY",
			timed->failback_from, timed->failback_until);
	}
}

void remove_by_id_prefix(xmlNode *parent, const char *prefix)
{
	for (xmlNode *child = xml_child(parent, NULL), *next; child; child = next) {
		next = xml_next(child, NULL);
		if (strncmp(xml_get(child, "id"), prefix, strlen(prefix)) != 0)
			continue;
		xmlUnlinkNode(child);
		xmlFreeNode(child);
	}
}

void timed_constraints_strip(xmlDoc *cib)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");

	remove_by_id_prefix(xml_child(configuration, "constraints"), PREFIX);
}

/* Builds a CIB with only the nodes' ids and names, and an empty constraints section. */
static xmlDoc *make_skeleton(const xmlDoc *cib)
{
	const xmlNode *old = xml_child(xmlDocGetRootElement(cib), "configuration");
	xmlDoc *skeleton = xmlNewDoc((const xmlChar *)"1.0");
	xmlNode *root = xmlNewNode(NULL, (const xmlChar *)"cib");
	xmlNode *configuration = xmlNewChild(root, NULL, (const xmlChar *)"configuration", NULL);
	xmlNode *nodes = xmlNewChild(configuration, NULL, (const xmlChar *)"nodes", NULL);

	xmlDocSetRootElement(skeleton, root);
	xmlNewChild(configuration, NULL, (const xmlChar *)"constraints", NULL);
	xml_each (node, xml_child(old, "nodes"), "node")
		add_element(
			nodes, "node", xml_get(node, "id"), "uname", xml_get(node, "uname"), NULL);
	return skeleton;
}

int timed_constraints_write(const struct timed_constraints *timed,
	const struct service_moves *services, const xmlDoc *cib, const struct deadline *deadline,
	char why[REASON_MAX])
{
	static const char *const modify[] = { "cibadmin", "--modify", "--allow-create",
		"--xml-pipe", NULL };
	xmlDoc *skeleton = make_skeleton(cib);
	xmlNode *root = xmlDocGetRootElement(skeleton);
	xmlBuffer *text = xmlBufferCreate();
	int r;

	timed_constraints_add(timed, services, skeleton);
	xmlNodeDump(text, skeleton, xml_child(root, "configuration"), 0, 0);
	r = cluster_run_cibadmin((const char *)xmlBufferContent(text), modify, deadline, why);
	xmlBufferFree(text);
	xmlFreeDoc(skeleton);
	return r;
}

/* The latest end time of all rules below the element. */
static time_t latest_end(const xmlNode *element)
{
	time_t latest = 0, found;
	struct tm tm = { 0 };

	if (strptime(xml_get(element, "end"), "%Y-%m-%dT%H:%M:%SZ", &tm))
		latest = timegm(&tm);
	xml_each (child, element, NULL) {
		found = latest_end(child);
		latest = found > latest ? found : latest;
	}
	return latest;
}

static time_t find_expiry(const xmlNode *element)
{
	time_t latest = 0, found;

	if (strncmp(xml_get(element, "id"), PREFIX, strlen(PREFIX)) == 0)
		return latest_end(element);
	xml_each (child, element, NULL) {
		found = find_expiry(child);
		latest = found > latest ? found : latest;
	}
	return latest;
}

/* True if an interrupted relocation has left a standby attribute, even an expired one. */
static bool has_standby(const xmlDoc *cib)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");

	xml_each (node, xml_child(configuration, "nodes"), "node")
		if (find_expiry(node))
			return true;
	return false;
}

int timed_constraints_remove(const struct timed_constraints *timed, const xmlDoc *cib,
	const struct deadline *deadline, char why[REASON_MAX])
{
	/*
	 * Use absolute paths, because an ACL for only the constraints denies a search of the whole
	 * CIB.
	 */
	static const char *const constraints[] = { "cibadmin", "--delete-all", "--force", "--xpath",
		"/cib/configuration/constraints/rsc_location[starts-with(@id,'" PREFIX "')]",
		NULL };
	static const char *const standbys[] = { "cibadmin", "--delete-all", "--force", "--xpath",
		"/cib/configuration/nodes/node/instance_attributes[starts-with(@id,'" PREFIX "')]",
		NULL };
	int r = cluster_run_cibadmin(NULL, constraints, deadline, why);

	if (r < 0 || ((timed->banned || !timed->nodes[0]) && !has_standby(cib)))
		return r;
	return cluster_run_cibadmin(NULL, standbys, deadline, why);
}

time_t timed_constraints_expiry(const xmlDoc *cib)
{
	return find_expiry(xml_child(xmlDocGetRootElement(cib), "configuration"));
}
