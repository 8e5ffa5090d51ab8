// SPDX-License-Identifier: GPL-2.0-or-later
/* cluster_query: reads the CIB, then its present state, and only then the forecasts. */
#include "cluster/cluster_query.h"

#include <pthread.h>
#include <sys/utsname.h>

#include "base/xml_index.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/fencing/pill_time.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/forecast.h"
#include "cluster/forecasts/forecast_jobs.h"
#include "cluster/history.h"
#include "cluster/local_firmware.h"
#include "cluster/node_status.h"
#include "cluster/old_connections.h"
#include "cluster/private_attributes.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "cluster/votes.h"
#include "fencing/sbd_config.h"
#include "net/backend_report.h"
#include "ring/ring_ask.h"

#define RESERVE_DIVISOR                                                                            \
	3 /* this fraction of the time is reserved for the scheduler and the output */
#define OPTIONAL_DIVISOR 3 /* optional sources get this fraction of the time */

/* Stores the optional information: the votes and the fencing history. */
static void store_votes_and_fencings(
	struct cluster_query *query, struct cluster_call *votes, struct cluster_call *fencings)
{
	if (votes->text)
		votes_read(&query->votes, votes->text);
	free(votes->text);
	query->corosync_hangs = votes->error == -ETIMEDOUT;
	query->fencer_hangs = fencings->error == -ETIMEDOUT;
	if (fencings->error == 0 && fencings->status == 0)
		query->fencings = fencings->text;
	else
		free(fencings->text);
}

/* The request for ringd's status, which runs in parallel with Pacemaker's tools. */
struct ring_call {
	struct deadline deadline;
	char *answer;
};

static void *call_ring(void *data)
{
	struct ring_call *call = data;
	char ignored[REASON_MAX];

	call->answer = ring_ask("json", "", &call->deadline, ignored, sizeof(ignored));
	return NULL;
}

/* The CIB, the fencer's history, the votes, and ringd. */
static int read_sources(struct cluster_query *query, const struct deadline *deadline,
	char **ret_cib, char why[REASON_MAX])
{
	struct cluster_call calls[] = {
		votes_call(),
		cluster_call_for(CLUSTER_FENCINGS),
		cluster_call_for(CLUSTER_CIB),
	};
	int left = deadline_left(deadline);
	struct deadline early = deadline_slice(deadline, left - left / RESERVE_DIVISOR);
	struct ring_call ring = { .deadline = deadline_part(deadline, OPTIONAL_DIVISOR) };
	pthread_t thread;
	int r = pthread_create(&thread, NULL, call_ring, &ring);

	calls[0].most = calls[1].most = left / OPTIONAL_DIVISOR;
	cluster_call_all(calls, ARRAY_SIZE(calls), &early);
	if (r == 0)
		pthread_join(thread, NULL);
	query->ring = ring.answer;
	store_votes_and_fencings(query, &calls[0], &calls[1]);
	*ret_cib = calls[2].text;
	r = cluster_parse(&calls[2], &query->cib_document, why);
	xml_freeze(query->cib_document);
	return r;
}

static bool shares_site(const xmlNode *cib, const xmlNode *node)
{
	cib_each_node (other, cib)
		if (other != node && strcmp(cib_site(other), cib_site(node)) == 0)
			return true;
	return false;
}

/*
 * Chooses the failures to simulate: each site that runs a resource according to the operation
 * history, and then each such host that shares its site with another. They are in one array.
 */
static void choose_simulations(struct cluster_query *query)
{
	const xmlNode *cib = query->cluster.cib;
	size_t most = 2 * (size_t)cib_count_nodes(cib); /* each host, and its site */

	query->site = arena_alloc(most * sizeof(*query->site));
	cib_each_node (node, cib)
		if (!cluster_query_site(query, cib_site(node)) &&
			history_runs(cib, xml_get(node, "uname")))
			query->site[query->sites++].site = cib_site(node);
	query->host = query->site + query->sites;
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		if (shares_site(cib, node) && history_runs(cib, name))
			query->host[query->hosts++] =
				(struct forecast_site){ .site = cib_site(node), .host = name };
	}
	for (struct forecast_site *one = query->site; one < query->host + query->hosts; one++) {
		one->quorate = forecast_quorate(cib, &query->votes, one->site, one->host);
		one->is_pending = true;
	}
}

static void simulate_failures(
	struct cluster_query *query, const char *text, struct forecast_cache *cache)
{
	choose_simulations(query);
	forecast_jobs_run(
		query->site, query->sites + query->hosts, query->cluster.cib, text, cache);
	for (struct forecast_site *one = query->site; one < query->host + query->hosts; one++) {
		const char *xml = one->graph_text;
		xmlDoc *graph = xml ? arena_own_xml(xml_read_bare(xml, strlen(xml))) : NULL;

		xml_freeze(graph);
		one->graph = graph ? xmlDocGetRootElement(graph) : NULL;
		one->unanswered = !one->graph && !one->is_pending;
		query->pending_forecasts += one->is_pending;
	}
}

/* Has the scheduler report the present state, unless the cache (or NULL) has that answer. */
static int ask_for_state(struct cluster_query *query, const char *text,
	struct forecast_cache *cache, const char *question, const struct deadline *deadline,
	char why[REASON_MAX])
{
	const char *known = cache ? forecast_cache_find(cache, question) : NULL;
	int r = 0;

	query->reply = known ? xml_read_bare(known, strlen(known)) : NULL;
	if (!query->reply) {
		struct cluster_call call = scheduler_read_state(text, deadline);

		r = cluster_parse(&call, &query->reply, why);
		if (r == 0 && cache)
			forecast_cache_add(cache, question, call.text);
		free(call.text);
	}
	xml_freeze(query->reply);
	return r;
}

/* Reads the present state, and with `forecasts` simulates the failures. */
static int run_scheduler(struct cluster_query *query, const char *text, bool forecasts,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const xmlNode *cib = xmlDocGetRootElement(query->cib_document);
	auto_free char *quick = strdup(text);
	struct forecast_cache opened = { 0 }, *cache = forecasts ? &opened : NULL;
	int r = -EIO;

	if (cache)
		forecast_cache_open(cache, cib, scheduler_estimate(text, cib_count_nodes(cib)));
	if (quick && scheduler_skip_validation(quick, cib))
		r = ask_for_state(query, quick, cache, "state", deadline, why);
	if (r == -EIO)
		r = ask_for_state(query, text, cache, "validated state", deadline, why);
	else
		text = quick;
	if (r == 0)
		r = status_check_size(scheduler_status(query->reply), why);
	if (r == 0)
		r = cluster_state_read(&query->cluster, cib, scheduler_status(query->reply),
			query->fencings ? query->fencings : "");
	if (r == 0 && cache)
		simulate_failures(query, text, cache);
	forecast_cache_close(&opened);
	return r;
}

static void make_forecast(struct cluster_query *query, struct forecast_site *site)
{
	const struct cluster_state *cluster = &query->cluster;

	cib_each_node (node, cluster->cib) {
		bool fails = forecast_fails(node, site->site, site->host);
		int number = cluster_node_number(cluster, xml_get(node, "uname"));

		/* Nothing starts before a node that is lost already has been fenced too. */
		if (!fails && (number < 0 || cluster->node[number].state != NODE_LOST))
			continue;
		for (enum failure failure = 0; failure < FAILURES; failure++)
			site->fenced_ms[failure] = fencing_time_of_both(site->fenced_ms[failure],
				fencing_time(cluster->cib, xml_get(node, "uname"),
					fails ? failure : FAILURE_HOST, &query->fencing));
	}
	site->result = arena_alloc((size_t)cluster->services * sizeof(*site->result));
	forecast_make(cluster, site);
}

#define PILL_DISKS_MS 2000

static void make_forecasts(struct cluster_query *query, bool reads_disks)
{
	struct deadline deadline = deadline_in(PILL_DISKS_MS);
	long watchdog_s = 0, pill_s = 0;

	if (!cluster_from_file()) {
		query->corosync_conf = corosync_conf_load();
		watchdog_s = sbd_config_watchdog();
		pill_s = reads_disks ? pill_time_read(query->cluster.cib, &deadline) : 0;
	}
	query->fencing = fencing_context_make(query->corosync_conf, watchdog_s, pill_s);
	query->fencing.facts.members_only = true;
	for (int i = 0; i < query->sites + query->hosts; i++)
		make_forecast(query, &query->site[i]);
}

const struct forecast_site *cluster_query_site(const struct cluster_query *query, const char *site)
{
	for (int i = 0; i < query->sites; i++)
		if (strcmp(query->site[i].site, site) == 0)
			return &query->site[i];
	return NULL;
}

const struct forecast_site *cluster_query_forecast(
	const struct cluster_query *query, int node, enum failure failure)
{
	const struct cluster_node *failing = &query->cluster.node[node];

	if (failure != FAILURE_HOST ||
		node_set_count(cluster_site_nodes(&query->cluster, failing->site)) == 1)
		return cluster_query_site(query, failing->site);
	for (int i = 0; i < query->hosts; i++)
		if (host_name_equal(query->host[i].host, failing->name))
			return &query->host[i];
	return NULL;
}

/* Until there is a DC, the scheduler calls every node unclean, including this one. */
static void mark_starting_nodes(struct cluster_query *query)
{
	struct cluster_state *cluster = &query->cluster;

	query->lacks_dc =
		!cluster_from_file() && query->votes.total && !*xml_get(cluster->cib, "dc-uuid");
	/* Only a DC updates have-quorum, which is otherwise that of the saved CIB. */
	if (query->lacks_dc && query->votes.lacks_quorum)
		cluster->quorate = false;
	for (int i = 0; i < cluster->nodes && query->lacks_dc; i++)
		if (cluster->node[i].state == NODE_LOST &&
			votes_has_member(&query->votes, cluster->node[i].id))
			cluster->node[i].state = NODE_JOINING;
}

#define DEFINITIONS_MS 5000

/* The deadline is a new one, because a program that hangs may have used up that of the query. */
static void find_local_firmware(struct cluster_state *cluster)
{
	const xmlNode **resources =
		arena_alloc((size_t)cluster->services * sizeof(const xmlNode *));
	struct deadline deadline = deadline_in(DEFINITIONS_MS);
	const unsigned char *found;

	for (int i = 0; i < cluster->services; i++)
		resources[i] = cluster->service[i].resource;
	found = local_firmware_find(resources, cluster->services, &deadline);
	for (int i = 0; i < cluster->services; i++)
		cluster->service[i].firmware = found[i];
}

static bool is_balancer(const xmlNode *primitive)
{
	static const char *const agent[] = { "ocf:relevo:balancer", NULL };

	return cib_is_agent(primitive, agent);
}

#define GROUPS_MS 3000

static void read_process_groups(struct cluster_query *query)
{
	static const char *const argv[] = { "corosync-cpgtool", "-d", ",", NULL };
	struct cluster_call call = { .argv = argv };
	struct deadline deadline = deadline_in(GROUPS_MS);
	struct utsname host;

	if (!query->votes.total ||
		!watchdog_needs_tiebreak(query->cluster.cib, query->corosync_conf))
		return;
	cluster_call_all(&call, 1, &deadline);
	if (call.error != 0 || call.status != 0 || uname(&host) < 0) {
		free(call.text);
		return;
	}
	query->process_groups = call.text;
	for (int i = 0; i < query->cluster.nodes; i++)
		if (host_name_matches(query->cluster.node[i].name, host.nodename))
			query->local_id = query->cluster.node[i].id;
}

enum query_depth { QUERY_STATE, QUERY_PROBLEMS, QUERY_FORECASTS };

static int run_query(struct cluster_query *ret, enum query_depth depth, char why[REASON_MAX])
{
	const struct deadline *deadline = session_deadline();
	bool is_complete = depth != QUERY_STATE;
	auto_free char *text = NULL;
	int r;

	*ret = (struct cluster_query){ 0 };
	r = read_sources(ret, deadline, &text, why);
	if (r == 0)
		r = run_scheduler(ret, text, depth == QUERY_FORECASTS, deadline, why);
	if (r < 0)
		return r;
	if (!cluster_from_file())
		find_local_firmware(&ret->cluster);
	if (is_complete) {
		operations_read(&ret->operations, ret->cluster.cib);
		ret->backend_reports = private_attributes_query(
			ret->cluster.cib, BACKEND_REPORT_ATTRIBUTE, is_balancer);
		ret->cluster.old_connections = old_connections_query(ret->cluster.cib);
	}
	if (is_complete && !cluster_from_file() &&
		cib_is_true(cib_property(ret->cluster.cib, HOST_HEALTH_PROPERTY)))
		ret->health_rounds = peers_query(HEALTH_HEARTBEAT_ATTRIBUTE);
	mark_starting_nodes(ret);
	make_forecasts(ret, is_complete);
	if (is_complete)
		read_process_groups(ret);
	return r;
}

int cluster_query_run(struct cluster_query *ret, char why[REASON_MAX])
{
	return run_query(ret, QUERY_PROBLEMS, why);
}

int cluster_query_with_forecasts(struct cluster_query *ret, char why[REASON_MAX])
{
	return run_query(ret, QUERY_FORECASTS, why);
}

int cluster_query_state(struct cluster_query *ret, char why[REASON_MAX])
{
	return run_query(ret, QUERY_STATE, why);
}

int cluster_query_with_status(struct cluster_query *ret, const xmlNode *status)
{
	*ret = (struct cluster_query){ .cib_document = session_poll(CLUSTER_CIB) };
	if (!ret->cib_document)
		return session_error();
	xml_freeze(ret->cib_document);
	return cluster_state_read(
		&ret->cluster, xmlDocGetRootElement(ret->cib_document), status, "");
}

void cluster_query_free(struct cluster_query *query)
{
	cluster_state_free(&query->cluster);
	free(query->corosync_conf);
	xml_free_frozen(query->cib_document);
	xml_free_frozen(query->reply);
	free(query->fencings);
	free(query->process_groups);
	free(query->ring);
	*query = (struct cluster_query){ 0 };
}
