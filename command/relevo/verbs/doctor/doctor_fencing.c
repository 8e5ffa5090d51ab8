// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_fencing: checks that a lost node is fenced before its services start elsewhere. */
#include "verbs/doctor/doctor_fencing.h"

#include "base/value.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cib/fence_kinds.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/history.h"
#include "cluster/node_status.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* The next device that is not stopped. */
static const xmlNode *next_device(const struct doctor *doctor, const xmlNode *device)
{
	do
		device = fence_device_next(doctor->cib, device);
	while (device && fence_device_is_stopped(device));
	return device;
}

/* The only node that a device is for; NULL if there are more. */
static const char *only_target(const struct doctor *doctor, const xmlNode *device)
{
	const char *found = NULL;

	cib_each_node (node, doctor->cib) {
		if (!fence_device_is_for(device, xml_get(node, "uname")))
			continue;
		if (found)
			return NULL;
		found = xml_get(node, "uname");
	}
	return found;
}

void check_fencing_off(struct doctor *doctor)
{
	const char *name = cib_fencing_option(doctor->cib, CIB_FENCING_ENABLED);

	if (cib_fences_nodes(doctor->cib) || cluster_has_single_node(doctor->cib))
		return;
	doctor_find(doctor, "fencing is off (%s=%s)", name, cib_property(doctor->cib, name));
	doctor_set_property(doctor, name, "true");
}

/* True if the map seems to have an entry for the node: its name, and then ':' or '='. */
static bool map_mentions(const char *map, const char *name)
{
	size_t length = strlen(name);

	while (*(map += strspn(map, " \t;,"))) {
		if (strncasecmp(map, name, length) == 0 && map[length] && strchr(":=", map[length]))
			return true;
		map += strcspn(map, " \t;,");
	}
	return false;
}

/* Advises on a pcmk_host_map in which the fencer does not find the node's entry. */
static bool explain_map(struct doctor *doctor, const char *name)
{
	const xmlNode *device = NULL;

	while ((device = fence_device_next(doctor->cib, device))) {
		const char *map = cib_parameter(device, "pcmk_host_map");

		if (!map_mentions(map, name) || fence_device_lists(device, name))
			continue;
		if (strchr(map, ','))
			doctor_advise(doctor,
				"write ';' between the nodes in pcmk_host_map of '%s': a comma is between the "
				"ports of one",
				xml_get(device, "id"));
		else
			doctor_advise(doctor,
				"write a backslash before each ':' and '=' within a port in pcmk_host_map of '%s'",
				xml_get(device, "id"));
		return true;
	}
	return false;
}

/* True for one node under two names: "kvm1" and "kvm1.example.com". */
static bool differs_by_domain(const char *one, size_t length, const char *other)
{
	size_t first = strcspn(one, "."), second = strcspn(other, ".");

	if (first > length)
		first = length;
	return first && first == second && strncasecmp(one, other, first) == 0 &&
	       (first == length) != (other[second] == '\0');
}

/* Advises what to write in the device that has the node with a domain, or without. */
static bool explain_domain(struct doctor *doctor, const char *name)
{
	const char *const lists[] = { "pcmk_host_list", "pcmk_host_map" };
	const xmlNode *device = NULL;

	while ((device = fence_device_next(doctor->cib, device)))
		for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
			const char *at = cib_parameter(device, lists[i]);

			while (*(at += strspn(at, " \t\r\n,;"))) {
				size_t length = strcspn(at, " \t\r\n,;:=");

				if (differs_by_domain(at, length, name)) {
					doctor_advise(doctor,
						"write '%s' in %s of '%s', as the cluster calls it, not '%.*s'",
						name, lists[i], xml_get(device, "id"), (int)length,
						at);
					return true;
				}
				at += length;
				if (*at == ':' || *at == '=') /* then the ports */
					at += strcspn(at, " \t\r\n;");
			}
		}
	return false;
}

/* Advises on two devices whose agents are told the same target, as after copying a line. */
static bool explain_copy(struct doctor *doctor, const char *name)
{
	const xmlNode *device = NULL;

	while ((device = next_device(doctor, device))) {
		const char *parameter = fence_kind_of(device)->targets;
		const char *targets = parameter ? cib_parameter(device, parameter) : "";
		const xmlNode *other = device;

		while (*targets && (other = next_device(doctor, other)))
			if (strcmp(cib_parameter(other, parameter), targets) == 0) {
				doctor_advise(doctor,
					"'%s' and '%s' both have %s=%s: one of them may be meant for '%s'",
					xml_get(device, "id"), xml_get(other, "id"), parameter,
					targets, name);
				return true;
			}
	}
	return false;
}

/* Advises on a device that lists the node, if the fencer is told not to read that list. */
static bool explain_host_check(struct doctor *doctor, const char *name)
{
	const xmlNode *device = NULL;

	while ((device = next_device(doctor, device))) {
		const char *check = cib_parameter(device, "pcmk_host_check");

		if (*check && !fence_device_is_for(device, name) &&
			fence_device_lists(device, name)) {
			doctor_advise(doctor,
				"remove pcmk_host_check=%s from '%s': with it, Pacemaker ignores the device's list of nodes",
				check, xml_get(device, "id"));
			return true;
		}
	}
	return false;
}

/* False if no device has a mistake in its list of targets that would explain the missing node. */
static bool explain_targets(struct doctor *doctor, const char *name)
{
	return explain_map(doctor, name) || explain_host_check(doctor, name) ||
	       explain_domain(doctor, name) || explain_copy(doctor, name);
}

static void advise_on_level(
	struct doctor *doctor, const char *name, const struct fence_prospect *answer)
{
	bool exists = answer->obstacle == FENCE_OBSTACLE_OTHER_TARGET;

	if (exists && fence_agent_refuses(answer->device, name))
		doctor_advise(doctor, "add '%s' to %s of '%s'", name,
			fence_kind_of(answer->device)->targets, xml_get(answer->device, "id"));
	else if (!exists || !explain_targets(doctor, name))
		doctor_advise(doctor,
			"name the node's own device in that level: Pacemaker uses no device outside the levels");
}

static void advise_fencing(
	struct doctor *doctor, const char *name, const struct fence_prospect *answer)
{
	const char *id = xml_get(answer->device, "id");

	switch (answer->obstacle) {
	case FENCE_OBSTACLE_NONE:
	case FENCE_OBSTACLE_SITE_LOST:
		break;
	case FENCE_OBSTACLE_NO_DEVICE:
		if (!explain_targets(doctor, name))
			doctor_advise(doctor,
				"add one: fence_ipmi or fence_bmc for a BMC, fence_pill for shared disks, fence_domain for nodes "
				"that are guests; each has a manual page");
		break;
	case FENCE_OBSTACLE_AGENT_FAILS:
		doctor_advise(
			doctor, "add a device that switches the power, in a later fencing level");
		break;
	case FENCE_OBSTACLE_UNVERIFIED:
		doctor_advise(doctor,
			"remove '%s', or use it only in a fencing level that also has a device that switches the power",
			id);
		break;
	case FENCE_OBSTACLE_NO_WATCHDOG:
		doctor_advise(doctor,
			"set up watchdog fencing with relevo join --watchdog, or name a fence device in the level");
		break;
	case FENCE_OBSTACLE_EARLY_WATCHDOG:
		doctor_advise(doctor, "give that level the highest index");
		break;
	case FENCE_OBSTACLE_OTHER_TARGET:
	case FENCE_OBSTACLE_UNKNOWN_DEVICE:
		advise_on_level(doctor, name, answer);
		break;
	case FENCE_OBSTACLE_DEVICE_FAILED:
		doctor_advise(doctor,
			"repair the device, its parameters or its agent, and clean up '%s'", id);
		break;
	case FENCE_OBSTACLE_NO_SBD:
		doctor_advise(doctor, "enable sbd on each node, and restart its cluster services");
		break;
	case FENCE_OBSTACLE_TIMEOUT:
	case FENCE_OBSTACLE_LATE_WATCHDOG:
		doctor_advise(doctor,
			"increase %s, and any pcmk_reboot_timeout or pcmk_off_timeout of the node's devices; give the latter in seconds",
			cib_fencing_option(doctor->cib, CIB_FENCING_TIMEOUT));
		break;
	case FENCE_OBSTACLE_SHARED_PLUG:
		doctor_advise(doctor,
			"give each node a device with its own address or plug, and with only that node in pcmk_host_list");
		break;
	case FENCE_OBSTACLE_BANNED:
		doctor_advise(doctor, "see the location constraints of '%s'", id);
		break;
	case FENCE_OBSTACLE_STOPPED:
		doctor_set_meta(doctor, id, "target-role", "Started");
		break;
	}
}

struct fence_prospect forecast_host_failure(const struct doctor *doctor, const char *name)
{
	const struct doctor_facts *facts = doctor->facts;

	return fence_forecast(&(struct fence_scenario){ .cib = doctor->cib,
		.node = name,
		.facts = fencing_context_make(NULL, facts->watchdog, facts->pill).facts });
}

static void check_target(struct doctor *doctor, const char *name)
{
	struct fence_prospect answer = forecast_host_failure(doctor, name);

	if (answer.obstacle == FENCE_OBSTACLE_NONE)
		return;
	doctor_find(doctor, "%s", answer.reason);
	advise_fencing(doctor, name, &answer);
}

void check_fence_device(struct doctor *doctor)
{
	if (!cib_fences_nodes(doctor->cib))
		return;
	cib_each_node (node, doctor->cib)
		check_target(doctor, xml_get(node, "uname"));
	/* A guest node (remote-node=) is fenced by stopping its resource. */
	cib_each_of_agent (remote, doctor->cib, remote_agents)
		if (!fence_device_is_stopped(remote))
			check_target(doctor, xml_get(remote, "id"));
}

/* True for a level of a node that has left the cluster. */
static bool is_orphan(const xmlNode *cib, const xmlNode *level)
{
	const char *target = xml_get(level, "target");

	return *target && !cib_node_by_name(cib, target) && !cib_find_primitive(cib, target);
}

/* True if check_fence_device() names the level. */
static bool is_blamed(const struct doctor *doctor, const xmlNode *level)
{
	cib_each_node (node, doctor->cib) {
		struct fence_prospect answer =
			forecast_host_failure(doctor, xml_get(node, "uname"));

		if (answer.obstacle == FENCE_OBSTACLE_UNKNOWN_DEVICE && answer.level == level)
			return true;
	}
	return false;
}

void check_fence_level(struct doctor *doctor)
{
	const xmlNode *topology = xml_child(cib_configuration(doctor->cib), "fencing-topology");

	xml_each (level, topology, "fencing-level") {
		auto_free char *list = strdup(xml_get(level, "devices"));
		char *rest = NULL, *id = list ? strtok_r(list, ", ", &rest) : NULL;

		while (id &&
			(strcmp(id, FENCE_WATCHDOG) == 0 || cib_find_primitive(doctor->cib, id)))
			id = strtok_r(NULL, ", ", &rest);
		if (!id || !cib_fences_nodes(doctor->cib) || is_orphan(doctor->cib, level) ||
			is_blamed(doctor, level))
			continue;
		doctor_find(doctor,
			"fencing level '%s' names the device '%s', which does not exist",
			xml_get(level, "id"), id);
		doctor_advise(doctor, "correct the name, or delete the level");
	}
}

void check_fence_target(struct doctor *doctor)
{
	for (const xmlNode *device = next_device(doctor, NULL); device;
		device = next_device(doctor, device)) {
		const char *node = only_target(doctor, device), *id = xml_get(device, "id");

		if (!node || cib_count_nodes(doctor->cib) < 2 || !constraints_allow(device, node))
			continue;
		doctor_find(
			doctor, "fence device '%s' may run on its own target, node '%s'", id, node);
		doctor_command(
			doctor, "crm_resource", "--resource", id, "--ban", "--node", node, NULL);
	}
}

/* A device's delay in seconds before it fences a node; -1 if the delay varies. */
static long find_delay(const xmlNode *device, const char *node)
{
	long base = fence_device_base_delay(device, node);
	long most = fence_seconds(cib_parameter(device, "pcmk_delay_max"));

	/* With one second between them pacemaker 2.1 always takes the shorter. */
	if (most > base + 1 || fence_seconds(cib_parameter(device, "role_delay")))
		return -1;
	return (most && most < base ? most : base) + fence_seconds(cib_parameter(device, "delay"));
}

static const xmlNode *next_for(const struct doctor *doctor, const xmlNode *device, const char *node)
{
	do
		device = next_device(doctor, device);
	while (device && !fence_device_is_for(device, node));
	return device;
}

/* True if the devices' delays let one node win a fence race. */
static bool has_fencing_delay(const struct doctor *doctor, const char *one, const char *other)
{
	const xmlNode *first = next_for(doctor, NULL, one), *second = next_for(doctor, NULL, other);

	while (first && second) {
		long delay = find_delay(first, one);

		if (delay < 0 || delay != find_delay(second, other))
			return true;
		first = next_for(doctor, first, one);
		second = next_for(doctor, second, other);
	}
	return false;
}

/* Suggests the command that lets this device's target win a fence race. */
static void suggest_fencing_delay(struct doctor *doctor, const xmlNode *device, long delay)
{
	bool random = !only_target(doctor, device) || *cib_parameter(device, "pcmk_delay_max");

	doctor_set_parameter(doctor, xml_get(device, "id"),
		random ? "pcmk_delay_max" : "pcmk_delay_base", arena_printf("%lds", delay + 5));
}

void check_fence_race(struct doctor *doctor)
{
	const xmlNode *node = cib_next_node(doctor->cib, NULL), *device;
	const char *one = xml_get(node, "uname");
	const char *other = node ? xml_get(cib_next_node(doctor->cib, node), "uname") : "";
	bool by_priority = fence_seconds(cib_property(doctor->cib, "priority-fencing-delay")) > 0;
	long delay;

	if (doctor->facts->two_node != KNOWN_YES || fence_priority_delay(doctor->cib) ||
		has_fencing_delay(doctor, one, other))
		return;
	device = next_for(doctor, NULL, one);
	if (!device)
		device = next_device(doctor, NULL);
	if (!device)
		return;
	delay = find_delay(device, one);
	doctor_find(doctor, "two nodes without a quorum node or device, and %s",
		by_priority
			? "priority-fencing-delay has no effect: no resource that runs on one of "
			  "them has a priority"
		: delay ? "fencing has the same delay for both"
			: "no fence device has a delay");
	suggest_fencing_delay(doctor, device, delay);
}

/* True if the fencing history shows that this node was fenced. */
static bool was_fenced(const xmlNode *history, const char *node)
{
	xml_each (event, history, "fence_event")
		if (xml_is(event, "target", node) && xml_is(event, "status", "success") &&
			!xml_is(event, "action", "on"))
			return true;
	return false;
}

/*
 * The fencing history does not distinguish a device's success from a watchdog timeout. A drill
 * does.
 */
static bool is_tested(const struct doctor *doctor, const xmlNode *history, const xmlNode *node)
{
	const char *name = xml_get(node, "uname");

	if (!fence_has_watchdog(doctor->cib, name))
		return was_fenced(history, name);
	return !next_for(doctor, NULL, name) ||
	       cib_option(node, "instance_attributes", FENCE_DEVICE_TESTED);
}

/* The fencer of a node that has just joined receives the others' history within half a minute. */
static bool has_just_joined(const struct doctor *doctor)
{
	long long own = doctor->facts->node ? history_oldest(doctor->cib, doctor->facts->node) : 0;

	return own && doctor->facts->now - own < 60 && own - history_oldest(doctor->cib, NULL) > 15;
}

void check_fence_test(struct doctor *doctor)
{
	const xmlNode *history = xml_child(doctor->monitor, "fence_history");
	const char *first = NULL;
	char names[NAME_LIST_MAX] = "";

	/* Without a history there was no fencing; with a status, pacemaker could not be asked. */
	if (!doctor->monitor || !next_device(doctor, NULL) || has_just_joined(doctor) ||
		cluster_has_single_node(doctor->cib) ||
		(*xml_get(history, "status") && !xml_is(history, "status", "0")))
		return;
	cib_each_node (node, doctor->cib) {
		if (is_tested(doctor, history, node))
			continue;
		first = first ? first : xml_get(node, "uname");
		name_list_add(names, "", xml_get(node, "uname"));
	}
	if (!first)
		return;
	doctor_find(doctor, "fencing has not been tested since the cluster started: %s", names);
	doctor_advise(doctor,
		"schedule a test for each node: the command asks for confirmation, has the cluster reboot '%s', and reports the result%s",
		first,
		doctor->facts->node && strcmp(first, doctor->facts->node) == 0
			? ". Run it on another node"
			: "");
	doctor_command(doctor, "relevo", "drill", "cut", first, "--really", NULL);
}

void check_quorum_policy(struct doctor *doctor)
{
	if (strcasecmp(cib_property(doctor->cib, "no-quorum-policy"), "ignore") != 0)
		return;
	doctor_find(doctor, "no-quorum-policy is ignore");
	doctor_set_property(doctor, "no-quorum-policy", "stop");
}

void check_sbd(struct doctor *doctor)
{
	const xmlNode *device;

	if (doctor->facts->sbd_runs != KNOWN_NO || !cib_fences_nodes(doctor->cib))
		return;
	device = next_for(doctor, NULL, doctor->facts->node);
	while (device && !cib_is_agent(device, pill_agents))
		device = next_for(doctor, device, doctor->facts->node);
	if (!device && !fence_runs_watchdog(doctor->cib, doctor->facts->node))
		return;
	doctor_find(doctor, "sbd does not run on '%s', which is fenced by it", doctor->facts->node);
	doctor_advise(doctor,
		"sbd starts with the cluster: also restart the cluster services on this node");
	doctor_shell(doctor, "systemctl enable sbd");
}

void check_pill_time(struct doctor *doctor)
{
	const char *name = cib_fencing_option(doctor->cib, CIB_FENCING_TIMEOUT);
	long pill = doctor->facts->pill, ms = FENCE_TIMEOUT_MS;
	const xmlNode *device = next_device(doctor, NULL);
	const char *value = arena_printf("%lds", pill + pill / 5 + 10);
	const char *own; /* the device's own setting overrides the cluster property */

	while (device && !cib_is_agent(device, pill_agents))
		device = next_device(doctor, device);
	own = device ? cib_parameter(device, "pcmk_reboot_timeout") : "";
	value_duration(cib_property(doctor->cib, name), 1000, &ms);
	if (*own) {
		name = "pcmk_reboot_timeout";
		ms = fence_device_timeout(device, "reboot");
	}
	if (ms > pill * 1000)
		return;
	doctor_find(doctor, "%s is %ld s, and a poison pill takes effect after %ld s", name,
		ms / 1000, pill);
	if (*own)
		doctor_set_parameter(doctor, xml_get(device, "id"), name, value);
	else
		doctor_set_property(doctor, name, value);
}
