// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation_clients: reads the probe of a drill, and the connections that an address has left
 * behind. */
#include "relocate/relocation_clients.h"

#include "cli/common.h"
#include "cluster/old_connections.h"
#include "cluster/session.h"
#include "relocate/probe.h"
#include "relocate/relocation.h"
#include "relocate/service_moves.h"

#define CLIENT_WAIT_MS 30000

/* True if a VM was restarted. Its start operation ends long before it has booted. */
static bool has_booting_guest(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (int i = 0; i < services->count; i++) {
		const xmlNode *primitive = cib_find_primitive(
			xmlDocGetRootElement(relocation->cib), services->each[i].id);

		if (primitive && cib_kind(primitive) == KIND_GUEST &&
			services->each[i].change == MOVE_RESTART)
			return true;
	}
	return false;
}

int relocate_check_clients(struct relocation *relocation)
{
	const struct probe *probe = &relocation->record->client;

	if (probe_is_steady(probe))
		return 1;
	if (!relocation->idle_since)
		relocation->idle_since = deadline_now();
	if (deadline_now() - relocation->idle_since < CLIENT_WAIT_MS)
		return 0;
	if (has_booting_guest(relocation) &&
		deadline_now() - relocation->idle_since < relocation->limit_ms / 2) {
		if (!relocation->boot_reported)
			cli_print_line(relocation->output,
				"Waiting: guests boot, for %ld s at most (half of --limit)",
				relocation->limit_ms / 2000);
		relocation->boot_reported = true;
		return 0;
	}
	for (int i = 0; i < probe->count; i++) {
		const struct probe_target *target = &probe->targets[i];

		if (probe_is_down(target) && target->error)
			relocate_record_problem(relocation,
				"%s answers with the error %d, although the cluster is idle",
				target->name, target->error);
		else if (probe_is_down(target))
			relocate_record_problem(relocation,
				"%s does not answer, although the cluster is idle", target->name);
	}
	return -ENOTCONN;
}

/* Counts the connections that are still open on the nodes that their address has left. */
static long count_old_connections(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	const char *reports;
	session_round();
	xmlDoc *cib = session_cib();
	long count = 0;

	if (!cib)
		return 0;
	reports = old_connections_query(xmlDocGetRootElement(cib));
	for (int i = 0; i < services->count; i++) {
		const xmlNode *root = xmlDocGetRootElement(cib), *node = NULL;

		while (services->each[i].change == MOVE_LIVE &&
			(node = cib_next_node(root, node))) {
			long open = old_connections_count(
				reports, root, services->each[i].id, xml_get(node, "uname"));

			count += open > 0 ? open : 0;
		}
	}
	return count;
}

bool relocate_awaits_old_connections(struct relocation *relocation)
{
	long count = count_old_connections(relocation);

	if (count > 0 && !relocation->connections_since) {
		relocation->connections_since = deadline_now();
		cli_print_line(relocation->output,
			"Waiting: %ld %s open before an address moved may still end", count,
			count == 1 ? "connection that was" : "connections that were");
	}
	return count > 0 &&
	       deadline_now() - relocation->connections_since < relocation->limit_ms / 2;
}
