// SPDX-License-Identifier: GPL-2.0-or-later
/* preflight_live: asks the fencer about its devices, and Corosync about its votes. */
#include "health/preflight_live.h"

#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cib/pacemaker.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/constraints.h"
#include "cluster/session.h"
#include "cluster/votes.h"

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
	const struct cluster_state *cluster, const char *self, const char *node)
{
	const xmlNode *all = xml_child(cluster->status, "resources"), *device = NULL;

	while ((device = fence_device_next(cluster->cib, device)))
		if (fence_device_is_for(device, node) && constraints_forbid(device, self) &&
			runs_elsewhere(all, xml_get(device, "id"), node))
			return true;
	return false;
}

void preflight_query_fence_devices(const struct cluster_state *cluster, const char *self,
	const char *node, struct preflight *ret)
{
	const char *list_argv[] = { "stonith_admin", "--list", node, NULL };
	struct pacemaker_call list = { .argv = list_argv };
	struct deadline deadline = *session_deadline();
	auto_free char *devices = NULL;
	char *rest = NULL;
	int found = 0;

	if (pacemaker_run(&list, &deadline, &devices) < 0) {
		preflight_stop(ret, "pacemaker's fencer does not answer");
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
		deadline = deadline_in(cli_options.timeout);
		if (pacemaker_run(&query, &deadline, NULL) != PACEMAKER_DONE)
			preflight_stop(ret, "fence device '%s' of '%s' does not answer: %s",
				argv[2], node, query.said);
	}
	if (!found && !has_device_elsewhere(cluster, self, node) &&
		!fence_has_watchdog(cluster->cib, node))
		preflight_stop(ret, "no fence device can fence '%s'", node);
}

/* Checks that the other nodes keep quorum without the named ones, which end with NULL. Pure. */
static void check_votes(const struct votes *votes, const xmlDoc *document,
	const char *const names[], struct preflight *ret)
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
	if (votes_suffice(votes, lost, count) || cluster_ignores_quorum(cib))
		return;
	if (without_vote)
		preflight_stop(ret,
			"without node '%s' the others have no quorum: '%s' has no vote from the quorum device (see corosync-qdevice-tool -s there)",
			names[0], without_vote);
	else
		preflight_stop(ret,
			"without node '%s' the others have no quorum: all services would stop",
			names[0]);
}

void preflight_query_quorum(const xmlDoc *cib, const char *const nodes[], struct preflight *ret)
{
	struct votes votes;

	if (votes_ask(&votes, session_deadline()))
		check_votes(&votes, cib, nodes, ret);
	else
		preflight_stop(ret,
			"cannot determine whether the others have quorum without node '%s': corosync does not report its votes",
			nodes[0]);
}
