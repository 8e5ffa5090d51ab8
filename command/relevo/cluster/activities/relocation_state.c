// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation_state: reads the marker, or infers a relocation from its constraints. */
#include "cluster/activities/relocation_state.h"

#include <sys/utsname.h>

#include "base/process.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/activities/drain_state.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"

/* The query of a lease gets this fraction of --timeout, because a report can need several. */
#define TIMEOUT_DIVISOR 10

static const struct relocation_marker blank_marker = {
	.name = "", .detail = "", .node = "", .host = "", .process = "", .migrations = ""
};

/* The latest end in the timed elements at or below this one. `is_timed`: it is within one. */
static time_t find_end(const xmlNode *element, bool is_timed)
{
	time_t latest, found;

	is_timed |= strncmp(xml_get(element, "id"), TIMED_PREFIX, strlen(TIMED_PREFIX)) == 0;
	latest = is_timed ? pacemaker_time(xml_get(element, "end")) : 0;
	xml_each (child, element, NULL) {
		found = find_end(child, is_timed);
		latest = found > latest ? found : latest;
	}
	return latest;
}

/* When the last standby attribute ends or has ended, or 0 if there is none. */
static time_t find_standby_end(const xmlDoc *cib)
{
	return find_end(xml_child(cib_configuration(xmlDocGetRootElement(cib)), "nodes"), false);
}

time_t timed_constraints_expiry(const xmlDoc *cib)
{
	return find_end(xml_child(xmlDocGetRootElement(cib), "configuration"), false);
}

/* An earlier relocation may have left constraints, which have expired before the others. */
bool timed_constraints_next_home(const xmlDoc *cib, struct timed_home *home)
{
	const xmlNode *rule;

	do
		home->element = next_location(cib, TIMED_PREFIX "home-", home->element);
	while (home->element && !home->with_expired && find_end(home->element, true) <= time(NULL));
	rule = xml_child(home->element, "rule");
	home->resource = xml_get(home->element, "rsc");
	home->node = xml_get(xml_child(rule, "expression"), "value");
	home->promoted = *xml_get(rule, "role");
	return home->element != NULL;
}

bool timed_constraints_keep_away(const xmlDoc *cib, time_t now)
{
	for (const xmlNode *ban = NULL; (ban = next_location(cib, TIMED_PREFIX "away-", ban));)
		if (find_end(ban, true) > now)
			return true;
	return find_standby_end(cib) > now;
}

/* True if there is a ban, a standby in effect or a failback in the future, as only in a drill. */
static bool is_drill(const xmlDoc *cib, time_t now)
{
	for (struct timed_home home = { 0 }; timed_constraints_next_home(cib, &home);)
		if (pacemaker_time(
			    xml_get(xml_child(xml_child(home.element, "rule"), "date_expression"),
				    "start")) > now)
			return true;
	return find_standby_end(cib) > now || next_location(cib, TIMED_PREFIX "away-", NULL);
}

bool timed_constraints_have_standby(const xmlDoc *cib)
{
	return find_standby_end(cib) != 0;
}

/* The drained node, or its site if services have left several nodes; NULL if there is none. */
static const char *find_drained_name(const xmlDoc *cib)
{
	const xmlNode *first = drain_next_constraint(cib, NULL), *other = first;

	while (other && xml_is(other, "node", xml_get(first, "node")))
		other = drain_next_constraint(cib, other);
	cib_each_node (node, xmlDocGetRootElement(cib))
		if (other && xml_is(node, "uname", xml_get(first, "node")))
			return cib_site(node);
	return first ? xml_get(first, "node") : NULL;
}

static void infer_marker(const xmlDoc *cib, long long now, struct relocation_marker *ret)
{
	struct timed_home home = { 0 };

	if (is_drill(cib, now)) {
		ret->kind = RELOCATION_DRILL;
	} else if (find_drained_name(cib)) {
		ret->kind = RELOCATION_FAILBACK;
		ret->name = find_drained_name(cib);
	} else if (!timed_constraints_next_home(cib, &home)) {
		return;
	} else if (timed_constraints_have_standby(cib)) {
		ret->kind = RELOCATION_FAILBACK;
		ret->name = home.node;
	} else {
		ret->kind = RELOCATION_MOVE;
		ret->name = home.resource;
		ret->detail = home.node;
	}
}

bool relocation_read_timed(const xmlDoc *cib, time_t now, struct relocation_marker *ret)
{
	const xmlNode *element = relocation_marker_read(cib, TIMED_PREFIX, ret);

	/* An older release leaves an expired marker in place when it begins a relocation. */
	if (element && find_end(element, true) > now)
		return true;
	*ret = blank_marker;
	infer_marker(cib, now, ret);
	return false;
}

bool relocation_read_drain(const xmlDoc *cib, struct relocation_marker *ret)
{
	bool is_stored;

	*ret = blank_marker;
	ret->name = find_drained_name(cib);
	is_stored = relocation_marker_read(cib, DRAIN_PREFIX, ret);
	ret->kind = RELOCATION_DRAIN;
	return is_stored;
}

enum operation_state relocation_owner_state(
	const xmlNode *cib, const struct relocation_marker *marker)
{
	struct process process;
	struct utsname system;

	if (uname(&system) == 0 && host_name_equal(system.nodename, marker->host) &&
		process_parse(marker->process, &process) == 0)
		return process_alive(&process) ? OPERATION_RUNNING : OPERATION_INTERRUPTED;
	return cib_node_is_down(history_node(cib, marker->node)) ? OPERATION_INTERRUPTED
								 : OPERATION_UNKNOWN;
}

/* A missing lease proves nothing, because the command's user may not be allowed to write one. */
enum operation_state relocation_lease_state(const struct relocation_marker *marker, long long now)
{
	struct deadline deadline = deadline_in(cli_options.timeout / TIMEOUT_DIVISOR);
	struct process process;
	const char *lease, *pid;

	if (cluster_from_file() || process_parse(marker->process, &process) < 0)
		return OPERATION_UNKNOWN;
	lease = operation_lease_query(RELOCATION_LEASE, marker->node, &deadline);
	pid = lease ? strrchr(lease, ' ') : NULL;
	if (!pid || strtol(pid, NULL, 10) != process.pid)
		return OPERATION_UNKNOWN;
	return operation_lease_holder(lease, now) ? OPERATION_RUNNING : OPERATION_INTERRUPTED;
}
