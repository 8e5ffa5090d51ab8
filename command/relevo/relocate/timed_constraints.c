// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * timed_constraints: standby attributes and location constraints with date rules (Pacemaker
 * Explained, "Rules"). All elements whose id begins with PREFIX belong to a relocation.
 */
#include "relocate/timed_constraints.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_tools.h"
#include "relocate/service_moves.h"

#define PREFIX TIMED_PREFIX

#define LOCATIONS(prefix)                                                                          \
	"/cib/configuration/constraints/rsc_location[starts-with(@id,'" prefix "')]"
#define STANDBYS "/cib/configuration/nodes/node/instance_attributes[starts-with(@id,'" PREFIX "')]"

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
	xmlNode *rule = xml_add(to, "rule", "id", id, "boolean-op", "and", "score", score, NULL);

	snprintf(name, sizeof(name), "%s-time", id);
	if (from)
		xml_add(rule, "date_expression", "id", name, "operation", "in_range", "start",
			format_time(from, begin), "end", format_time(until, end), NULL);
	else
		xml_add(rule, "date_expression", "id", name, "operation", "lt", "end",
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
	set = xml_add(node, "instance_attributes", "id", id, "score", "INFINITY", NULL);
	snprintf(id, sizeof(id), "drill-standby-%d", number);
	add_rule(set, id, "INFINITY", 0, until);
	snprintf(id, sizeof(id), "drill-standby-%d-value", number);
	xml_add(set, "nvpair", "id", id, "name", "standby", "value", "on", NULL);
}

/* `role` is "Promoted" to constrain only that role, or NULL. */
static void add_location(xmlNode *constraints, const char *what, int number, const char *resource,
	const char *node, const char *role, const char *score, time_t from, time_t until)
{
	xmlNode *constraint, *rule;
	char id[64];

	snprintf(id, sizeof(id), PREFIX "%s-%d", what, number);
	constraint = xml_add(constraints, "rsc_location", "id", id, "rsc", resource, NULL);
	snprintf(id, sizeof(id), "drill-%s-%d", what, number);
	rule = add_rule(constraint, id, score, from, until);
	xml_set(rule, "role", role);
	snprintf(id, sizeof(id), "drill-%s-%d-node", what, number);
	xml_add(rule, "expression", "id", id, "attribute", "#uname", "operation", "eq", "value",
		node, NULL);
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
	char end[32];

	if (timed->marker)
		xml_add(relocation_marker_add(timed->marker, PREFIX, constraints),
			"date_expression", "id", "drill-marker-time", "operation", "lt", "end",
			format_time(timed->failback_until, end), NULL);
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
		const char *role = service->kind == MOVE_PROMOTED ? "Promoted" : NULL;

		if (service->change == MOVE_NONE || service->kind == MOVE_CLONE ||
			!*service->home || strchr(service->home, ' ') ||
			shares_group_constraint(services, i))
			continue;
		add_location(constraints, "home", i, service->top, service->home, role, "INFINITY",
			timed->failback_from, timed->failback_until);
	}
}

void remove_by_id_prefix(xmlNode *parent, const char *prefix)
{
	for (xmlNode *child = xml_child(parent, NULL), *next; child; child = next) {
		next = xml_next(child, NULL);
		if (strncmp(xml_get(child, "id"), prefix, strlen(prefix)) == 0)
			xml_remove(child);
	}
}

void timed_constraints_strip(xmlDoc *cib)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");

	remove_by_id_prefix(xml_child(configuration, "constraints"), PREFIX);
}

/* The draft has only the nodes' ids and names, so it replaces the values of an earlier write. */
int timed_constraints_write(const struct timed_constraints *timed,
	const struct service_moves *services, const xmlDoc *cib, const struct deadline *deadline,
	char why[REASON_MAX])
{
	struct cib_draft draft = draft_begin(NULL);

	xml_each (node, xml_child(cib_configuration(xmlDocGetRootElement(cib)), "nodes"), "node")
		xml_add(draft_section(draft.cib, "nodes"), "node", "id", xml_get(node, "id"),
			"uname", xml_get(node, "uname"), NULL);
	draft_section(draft.cib, "constraints");
	draft_advance(&draft);
	timed_constraints_add(timed, services, draft.cib->doc);
	return draft_commit(&draft, deadline, why);
}

static time_t read_time(const xmlNode *element, const char *attribute)
{
	struct tm tm = { 0 };

	return strptime(xml_get(element, attribute), "%Y-%m-%dT%H:%M:%SZ", &tm) ? timegm(&tm) : 0;
}

time_t timed_constraint_end(const xmlNode *element)
{
	time_t latest = read_time(element, "end"), found;

	xml_each (child, element, NULL) {
		found = timed_constraint_end(child);
		latest = found > latest ? found : latest;
	}
	return latest;
}

static time_t find_expiry(const xmlNode *element)
{
	time_t latest = 0, found;

	if (strncmp(xml_get(element, "id"), PREFIX, strlen(PREFIX)) == 0)
		return timed_constraint_end(element);
	xml_each (child, element, NULL) {
		found = find_expiry(child);
		latest = found > latest ? found : latest;
	}
	return latest;
}

/* When the last standby attribute ends or has ended, or 0 if there is none. */
static time_t find_standby_end(const xmlDoc *cib)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");

	return find_expiry(xml_child(configuration, "nodes"));
}

int timed_constraints_remove(const struct timed_constraints *timed, const xmlDoc *cib,
	const struct deadline *deadline, char why[REASON_MAX])
{
	bool has_standby = (!timed->banned && timed->nodes[0]) || find_standby_end(cib);
	int r = has_standby ? cluster_delete_all(STANDBYS, deadline, why) : 0;

	/* The marker goes last, so that an interruption leaves nothing without it. */
	return r < 0 ? r : cluster_delete_all(LOCATIONS(PREFIX), deadline, why);
}

int timed_constraints_lift(const struct deadline *deadline, char why[REASON_MAX])
{
	int r = cluster_delete_all(LOCATIONS(PREFIX "away-"), deadline, why);

	return r < 0 ? r : cluster_delete_all(STANDBYS, deadline, why);
}

time_t timed_constraints_expiry(const xmlDoc *cib)
{
	return find_expiry(xml_child(xmlDocGetRootElement(cib), "configuration"));
}

/* The location constraint with this prefix after `last`, or the first one with NULL. */
static const xmlNode *next_location(const xmlDoc *cib, const char *prefix, const xmlNode *last)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	const xmlNode *next =
		last ? xml_next(last, "rsc_location")
		     : xml_child(xml_child(configuration, "constraints"), "rsc_location");

	while (next && strncmp(xml_get(next, "id"), prefix, strlen(prefix)) != 0)
		next = xml_next(next, "rsc_location");
	return next;
}

/* An earlier relocation may have left constraints, which have expired before the others. */
bool timed_constraints_next_home(const xmlDoc *cib, struct timed_home *home)
{
	const xmlNode *rule;

	do
		home->element = next_location(cib, PREFIX "home-", home->element);
	while (home->element && !home->with_expired &&
		timed_constraint_end(home->element) <= time(NULL));
	rule = xml_child(home->element, "rule");
	home->resource = xml_get(home->element, "rsc");
	home->node = xml_get(xml_child(rule, "expression"), "value");
	home->promoted = *xml_get(rule, "role");
	return home->element != NULL;
}

/* When the last ban or standby ends, or 0 if there is none. */
static time_t find_away_end(const xmlDoc *cib)
{
	time_t latest = find_standby_end(cib);

	for (const xmlNode *ban = NULL; (ban = next_location(cib, PREFIX "away-", ban));)
		if (timed_constraint_end(ban) > latest)
			latest = timed_constraint_end(ban);
	return latest;
}

bool timed_constraints_keep_away(const xmlDoc *cib, time_t now)
{
	return find_away_end(cib) > now;
}

bool timed_constraints_have_standby(const xmlDoc *cib)
{
	return find_standby_end(cib) != 0;
}

bool timed_constraints_are_of_drill(const xmlDoc *cib, time_t now)
{
	for (struct timed_home home = { 0 }; timed_constraints_next_home(cib, &home);)
		if (read_time(xml_child(xml_child(home.element, "rule"), "date_expression"),
			    "start") > now)
			return true;
	return timed_constraints_keep_away(cib, now) || next_location(cib, PREFIX "away-", NULL);
}
