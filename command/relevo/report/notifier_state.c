// SPDX-License-Identifier: GPL-2.0-or-later
/* notifier_state: all nodes read the same attributes, so they agree on the order of the senders. */
#include "report/notifier_state.h"

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "cluster/resource_status.h"

#define TURN_SECONDS 60

struct notifier notifier_of_node(const struct cluster_state *cluster, int node)
{
	const struct cluster_node *one = &cluster->node[node];
	const char *value = history_attribute(cluster->cib, one->name, NOTIFIER_ATTRIBUTE);
	struct notifier notifier = { .reason = "" };
	char *end;

	if (!value || !*value || !node_set_has(cluster_members(cluster), node))
		return notifier;
	notifier.is_active = true;
	if (strncmp(value, NOTIFIER_FAILING, strlen(NOTIFIER_FAILING)) != 0)
		return notifier;
	notifier.failing_since = strtoll(value + strlen(NOTIFIER_FAILING), &end, 10);
	notifier.reason = end + strspn(end, " ");
	notifier.is_stalled =
		strncmp(notifier.reason, NOTIFIER_STALLED, strlen(NOTIFIER_STALLED)) == 0;
	return notifier;
}

int notifier_rank(const struct cluster_state *cluster, int node, long long now)
{
	int ready = 0, failing = 0, place = -1;
	long long since = now;

	for (int i = 0; i < cluster->nodes; i++) {
		struct notifier notifier = notifier_of_node(cluster, i);

		if (!notifier.is_active || notifier.is_stalled)
			continue;
		if (!notifier.failing_since && i == node)
			return ready;
		if (i == node)
			place = failing;
		ready += !notifier.failing_since;
		failing += notifier.failing_since != 0;
		if (notifier.failing_since > 0 && notifier.failing_since < since)
			since = notifier.failing_since;
	}
	/* At their first check no node is active yet, and none may take itself for the first. */
	if (place < 0 || !failing)
		return ready + failing + 1;
	return ready + (int)((place + (now - since) / TURN_SECONDS) % failing);
}
