// SPDX-License-Identifier: GPL-2.0-or-later
/* status_format: the texts that `relevo status` and the dashboard share. */
#include "report/status_format.h"

#include "cli/common.h"
#include "cli/plain.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/forecast.h"
#include "cluster/memory_use.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"
#include "ring/ring_ask.h"

const char *status_nodes(const struct cluster_state *cluster, node_set set, size_t size)
{
	char *text = arena_alloc(size);
	int left = node_set_count(set);
	size_t used = 0;

	for (int i = 0; i < cluster->nodes && used < size; i++) {
		const char *name = cluster->node[i].name;
		size_t reserve = left > 1 ? sizeof(" and 1000 more") : 1;

		if (!node_set_has(set, i))
			continue;
		if (used && used + strlen(", ") + strlen(name) + reserve > size) {
			snprintf(text + used, size - used, " and %d more", left);
			break;
		}
		used += (size_t)snprintf(text + used, size - used, "%s%s", used ? ", " : "", name);
		left--;
	}
	return text;
}

const char *status_node_list(const struct cluster_state *cluster, node_set set)
{
	return status_nodes(cluster, set, CELL);
}

bool status_is_pool(const struct cluster_state *cluster)
{
	return node_set_count(cluster_hosts(cluster)) > 3;
}

/* Nodes without a zone come last, and then those that are no hosts. */
static int compare_nodes(const void *one, const void *other, void *cluster)
{
	const struct cluster_node *nodes = ((const struct cluster_state *)cluster)->node;
	const struct cluster_node *a = &nodes[*(const int *)one], *b = &nodes[*(const int *)other];

	if (a->is_host != b->is_host)
		return b->is_host - a->is_host;
	if (!*a->zone != !*b->zone)
		return !*a->zone - !*b->zone;
	if (strcmp(a->zone, b->zone) != 0)
		return strverscmp(a->zone, b->zone);
	return strcmp(a->site, b->site) != 0 ? strverscmp(a->site, b->site)
					     : strverscmp(a->name, b->name);
}

void status_order_nodes(const struct cluster_state *cluster, int ret[CLUSTER_NODES_MAX])
{
	for (int i = 0; i < cluster->nodes; i++)
		ret[i] = i;
	if (status_is_pool(cluster))
		qsort_r(ret, (size_t)cluster->nodes, sizeof(*ret), compare_nodes, (void *)cluster);
}

bool status_mirror(const struct cluster_state *cluster, const struct cluster_service *service,
	const char **ret_text)
{
	bool alone = false;
	int fewest = CLUSTER_NODES_MAX;

	*ret_text = "";
	for (int i = 0; i < service->mirrors; i++) {
		int mirror = service->mirror[i];
		const struct cluster_service *own =
			&cluster->service[cluster->mirror[mirror].service];
		const char *resync = replica_resync_progress(cluster, mirror);
		int only = last_good_replica_undisputed(cluster, mirror);
		int copies = 0;

		if (mirror_has_split_brain(cluster, mirror)) {
			*ret_text = "SPLIT BRAIN";
			return false;
		}
		if (resync) {
			*ret_text = arena_printf("%.*s", (int)strcspn(resync, " "), resync);
			return false;
		}
		for (int node = 0; node < cluster->nodes; node++) {
			bool blocks;

			if (!node_set_has(service_nodes(own), node) ||
				cluster->node[node].state == NODE_LOST)
				continue;
			copies++;
			blocks = replica_state(cluster, mirror, node).blocks_failover;
			alone |=
				blocks && node == only; /* it has lost its peers, but is UpToDate */
			if (blocks && node != only) {
				*ret_text = arena_printf(
					"NOT ready on %.128s", cluster->node[node].name);
				return false;
			}
		}
		fewest = copies < fewest ? copies : fewest;
	}
	if (!service->mirrors)
		return true;
	if (fewest > 1 && !alone) {
		*ret_text = "UpToDate";
		return true;
	}
	*ret_text = fewest ? "ONE REPLICA" : "NOT UP";
	return false;
}

static const char *explain_absence(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	if (!service->wanted)
		return "(stopped)";
	if (service_waits_for_host(cluster, service))
		return arena_printf("(waits for %.128s)", service->local_host);
	if (service->away)
		return "(no ticket)";
	return node_set_any(service->copies) ? "IN PART" : "NOWHERE";
}

const char *status_place(const struct cluster_state *cluster, const struct cluster_service *service)
{
	const char *text;

	if (!node_set_any(service->on))
		return explain_absence(cluster, service);
	/* The rest of the cell is for remarks. */
	text = arena_printf("%s%s", status_nodes(cluster, service->on, CELL / 2),
		service->lost ? " (lost)" : "");
	for (int i = 0; i < cluster->nodes; i++) {
		long left = service_open_connections(cluster, service, i);

		if (!service->lost && node_set_has(service->on, i) &&
			cluster->node[i].state == NODE_LOST)
			text = arena_printf("%s (%.64s is lost)", text, cluster->node[i].name);
		else if (left > 0)
			text = arena_printf("%s (%ld connection%s still on %.64s)", text, left,
				left == 1 ? "" : "s", cluster->node[i].name);
	}
	return text;
}

/* The forecast for such a failure where the service runs: the worst, if it runs on several nodes.
 */
static const struct forecast_site *find_worst(
	const struct cluster_query *query, int service, enum failure failure)
{
	const struct forecast_site *worst = NULL;

	for (int i = 0; i < query->cluster.nodes; i++) {
		const struct forecast_site *one;

		if (!node_set_has(query->cluster.service[service].on, i))
			continue;
		one = cluster_query_forecast(query, i, failure);
		if (one && (one->is_pending || one->unanswered))
			return one;
		if (one && (!worst || one->result[service].kind > worst->result[service].kind))
			worst = one;
	}
	return worst;
}

const char *status_describe_forecast(
	const struct cluster_query *query, int service, enum failure failure)
{
	const struct forecast_site *site = find_worst(query, service, failure);
	const struct forecast *one = site ? &site->result[service] : NULL;

	if (site && (site->is_pending || site->unanswered) && one->kind == FORECAST_NONE)
		return "unknown";
	switch (one ? one->kind : FORECAST_NONE) {
	case FORECAST_NONE:
		break;
	case FORECAST_LEAVES:
		return arena_printf("goes with %.200s", one->reason);
	case FORECAST_ENDS:
		if (one->cause == CAUSE_MEMORY)
			return arena_printf("would NOT fit, by %s", memory_format(one->missing));
		if (one->cause == CAUSE_SITE)
			return "stops with its site";
		return one->cause == CAUSE_LOCAL ? "stops (no failover)" : "would NOT start";
	case FORECAST_STAYS:
		return "keeps running";
	case FORECAST_MOVES:
		if (forecast_needs_person(site, failure))
			return "manual failover";
		return arena_printf("moves to %s in %ld%s s%s",
			status_nodes(&query->cluster, one->on, CELL / 2),
			forecast_downtime(site, service, failure) / 1000 + 1,
			one->ms < 0 ? "+" : "", one->cause == CAUSE_MEMORY ? ", OVERCOMMITS" : "");
	}
	return "";
}

bool status_has_sites(const struct cluster_state *cluster)
{
	int vm_hosts = 0;

	for (int i = 0; i < cluster->nodes; i++) {
		if (strcmp(cluster->node[i].site, cluster->node[i].name) != 0)
			return true;
		vm_hosts += cluster->node[i].memory >= 0;
	}
	return vm_hosts < 3 && !status_is_pool(cluster);
}

bool status_site_loss_needs_person(const struct cluster_query *query)
{
	for (int i = 0; i < query->sites; i++)
		for (int j = 0; j < query->cluster.services; j++)
			if (query->site[i].result[j].kind == FORECAST_MOVES &&
				!query->cluster.service[j].is_below &&
				forecast_needs_person(&query->site[i], FAILURE_SITE))
				return true;
	return false;
}

const char *status_manual_failover_note(const struct cluster_query *query)
{
	return arena_printf(
		"%s does not fail over until an administrator confirms that it is off. To change that, %s",
		status_has_sites(&query->cluster) ? "A site that is lost with its fence devices"
						  : "A host that loses power with its fence device",
		fencing_watchdog_command(query->cluster.cib, query->corosync_conf));
}

bool status_has_site_bound_service(const struct cluster_query *query)
{
	for (int i = 0; i < query->sites; i++)
		for (int j = 0; j < query->cluster.services; j++)
			if (query->site[i].result[j].cause == CAUSE_SITE)
				return true;
	return false;
}

const char *status_seconds_note(const struct cluster_query *query)
{
	return query->corosync_conf
		       ? "Times are estimated from failure detection, fencing, and the duration of each last start"
		       : "Times are estimated from fencing and the duration of each last start, without failure detection";
}

void status_rest(struct cluster_query *query, const struct deadline *deadline, FILE *to)
{
	const struct votes *votes = &query->votes;
	char why[REASON_MAX];
	const char *guests =
		query->ring ? arena_own(ring_ask("list", "", deadline, why, sizeof(why))) : NULL;

	for (int i = 0; i < votes->count; i++) {
		plain_pad(to, votes->node[i].name, 16);
		fputs(" is a member, according to corosync\n", to);
	}
	while (guests && *guests) {
		size_t length = strcspn(guests, "\n");
		char name[129] = "", state[16] = "", host[129] = "";

		if (sscanf(guests, "%128[^\t\n]\t%*[^\t\n]\t%15[^\t\n]\t%128[^\t\n]", name, state,
			    host) == 3 &&
			(strcmp(state, "on") == 0 || strcmp(state, "moving") == 0)) {
			plain_pad(to, name, 16);
			fprintf(to, " runs on ");
			plain_print(to, host);
			fputs(", according to ringd\n", to);
		}
		guests += length + (guests[length] == '\n');
	}
}
