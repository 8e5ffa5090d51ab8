// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_peers: a heartbeat is judged by when it last changed, so the clocks need not agree. */
#include "verbs/notify/notify_peers.h"

#include "base/state.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"
#include "cluster/node_set.h"
#include "cluster/private_attributes.h"
#include "report/notifier_state.h"
#include "verbs/notify/notify_send.h"

#define HEARTBEAT_SECONDS 60 /* pacemaker-attrd logs each change on each node */
#define STALLED_SECONDS   180
#define PENDING_SECONDS   600 /* an older record may be a leftover */

static bool update_attribute(const char *name, const char *value, const char *option)
{
	const char *const argv[] = { "attrd_updater", "--name", name, "--update", value, option,
		NULL };
	char why[REASON_MAX];

	if (cluster_run_cibadmin(NULL, argv, why) == 0)
		return true;
	cli_report("notify", "cannot set the node attribute %s: %s", name, why);
	return false;
}

bool peers_share(const char *name, const char *value)
{
	return update_attribute(name, value, "--private");
}

static bool is_pending(const xmlNode *record, long long now)
{
	return xml_is(record, "op-status", "-1") &&
	       llabs(now - strtoll(xml_get(record, "last-rc-change"), NULL, 10)) < PENDING_SECONDS;
}

bool peers_have_pending_action(const struct cluster_state *cluster, long long now)
{
	node_set members = cluster_members(cluster);

	for (int i = 0; i < cluster->nodes; i++) {
		const xmlNode *lrm =
			xml_child(history_node(cluster->cib, cluster->node[i].name), "lrm");

		xml_each (resource, xml_child(lrm, "lrm_resources"), "lrm_resource")
			xml_each (record, resource, "lrm_rsc_op")
				if (node_set_has(members, i) && is_pending(record, now))
					return true;
	}
	return false;
}

/* A receiver's reason may have characters that the CIB's XML does not allow. */
static const char *format_failure(const char *reason, long long since)
{
	return arena_printf(NOTIFIER_FAILING "%lld %s", since, message_to_ascii(reason));
}

/* Each change makes Pacemaker plan again, so the first reason of a failure is kept. */
void peers_publish_state(
	const struct cluster_state *cluster, int self, const char *failure, long long now)
{
	const char *old =
		history_attribute(cluster->cib, cluster->node[self].name, NOTIFIER_ATTRIBUTE);
	struct notifier notifier = notifier_of_node(cluster, self);

	if (old && *old && !notifier.is_stalled && !failure == !notifier.failing_since)
		return;
	if (!old || !peers_have_pending_action(cluster, now))
		update_attribute(NOTIFIER_ATTRIBUTE,
			failure ? format_failure(failure, now) : NOTIFIER_READY, NULL);
}

void peers_publish_bad_settings(long long since)
{
	update_attribute(NOTIFIER_ATTRIBUTE,
		format_failure(NOTIFIER_STALLED
			"its settings are invalid (relevo notify there shows why)",
			since),
		NULL);
}

/*
 * A host that has never run a check has a heartbeat that never changes. "" for a node that is not
 * watched, such as one with an older release, which is active without a heartbeat.
 */
static const char *find_heartbeat(const struct cluster_state *cluster, int node, const char *values)
{
	const struct cluster_node *one = &cluster->node[node];
	struct notifier notifier = notifier_of_node(cluster, node);

	if (!one->is_host || !node_set_has(cluster_members(cluster), node) ||
		one->state == NODE_JOINING || notifier.is_stalled)
		return "";
	return notifier.is_active ? peers_find_value(values, one->name) : "none";
}

/* Returns since when the node's heartbeat has had this value. */
static long long track_heartbeat(
	struct state *state, long node_id, const char *value, long long now)
{
	const char *value_key = arena_printf("heartbeat-%ld", node_id);
	const char *since_key = arena_printf("since-%ld", node_id);
	char old[32];

	if (*value && state_get(state, value_key, old, sizeof(old)) && strcmp(old, value) == 0 &&
		state_get_number(state, since_key))
		return state_get_number(state, since_key);
	state_set(state, value_key, *value ? value : NULL);
	state_set_number(state, since_key, *value ? now : 0);
	return now;
}

/* The next check on a marked node removes the mark. */
void peers_watch(const struct cluster_state *cluster, int self, long long now)
{
	const char *values = peers_query(HEARTBEAT_ATTRIBUTE);
	const char *own = arena_printf("1 %lld", now / HEARTBEAT_SECONDS);
	struct state state;

	if (strcmp(peers_find_value(values, cluster->node[self].name), own) != 0)
		peers_share(HEARTBEAT_ATTRIBUTE, own);
	state_load(&state, "notify-peers");
	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];
		long long since = track_heartbeat(
			&state, node->id, i == self ? "" : find_heartbeat(cluster, i, values), now);

		if (now - since < STALLED_SECONDS || peers_have_pending_action(cluster, now))
			continue;
		cli_report("notify", "the checks on %s do not run", node->name);
		update_attribute(NOTIFIER_ATTRIBUTE,
			format_failure(NOTIFIER_STALLED
				"its checks do not run (see systemctl status relevo-notify.timer, or repeat the setup)",
				since),
			arena_printf("--node=%s", node->name));
	}
	state_save_changes(&state);
}
