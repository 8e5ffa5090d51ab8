// SPDX-License-Identifier: GPL-2.0-or-later
/* online_hosts: a quorum node or a load balancer has no VMs, and need not answer by ssh. */
#include "guest/online_hosts.h"

#include "cli/common.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "guest/host_list.h"

/* In a cluster without VMs, any node may have some that the cluster does not manage. */
static bool may_run_guests(const xmlNode *cib, const char *node)
{
	return !cib_next_of_agent(cib, guest_agents, NULL) || host_list_may_have_vms(cib, node);
}

/* A guest node is itself a VM or a container, and is a host only if a VM runs inside it. */
static bool is_host(const xmlNode *status, const xmlNode *cib, const struct node_status *node)
{
	if (!node->is_guest)
		return true;
	if (!node->runs_resources)
		return false;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (strcmp(status_active_node(status, xml_get(primitive, "id")), node->name) == 0)
			return true;
	return false;
}

struct words guest_list_online_hosts(const xmlNode *cib, const xmlDoc *monitor)
{
	const xmlNode *status = monitor_status(monitor);
	struct words hosts = { 0 };

	status_each_node (node, status)
		if (node.online && is_host(status, cib, &node) && may_run_guests(cib, node.name))
			words_add(&hosts, node.name);
	return hosts;
}
