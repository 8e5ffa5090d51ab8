/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which nodes send notifications, and whether their deliveries fail. Each such node has a transient
 * attribute: "1 ready", or "1 failing SINCE REASON". Pure.
 */
#ifndef RELEVO_NOTIFIER_STATE_H
#define RELEVO_NOTIFIER_STATE_H

#include <stdbool.h>

#include "cluster/cluster_state.h"

#define NOTIFY_CONFIG      "/etc/relevo/notify.json"
#define NOTIFY_TIMER       "relevo-notify.timer"
#define NOTIFIER_ATTRIBUTE "relevo-notify"
#define NOTIFIER_READY     "1 ready"
#define NOTIFIER_FAILING   "1 failing "
#define NOTIFIER_STALLED                                                                           \
	"stalled: " /* a code that begins the reason, if another node has set it                   \
		     */

struct notifier {
	bool is_active;          /* the node is a member, and is set up to send */
	bool is_stalled;         /* its checks have stopped, which also counts as failing */
	long long failing_since; /* as time(2); 0: no delivery is failing */
	const char *reason;
};

struct notifier notifier_of_node(const struct cluster_state *cluster, int node);

/*
 * The number of senders before this node. Nodes without a failure come first. The others follow in
 * an order that rotates each minute, because a mail server may be reachable from one site only.
 */
int notifier_rank(const struct cluster_state *cluster, int node, long long now);

#endif
