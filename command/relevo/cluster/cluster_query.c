// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * look: looks at the cluster. It asks for the CIB first, and then the scheduler once for each site,
 * all with that same CIB.
 */
#include "cluster/cluster_query.h"

#include <errno.h>
#include <libxml/tree.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "cluster/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/history.h"
#include "cluster/scheduler.h"
#include "cluster/votes.h"
#include "fencing/sbd_config.h"
#include "ring/ring_ask.h"

#define LEFT_PART 3 /* of the time, for the scheduler, or to show the rest of what is known */
#define SIDE_PART 3 /* of the time, for who tells only a part */

static xmlDoc *keep(struct cluster_query *look, xmlDoc *document)
{
	xml_freeze(document);
	if (document)
		look->documents[look->document_count++] = document;
	return document;
}

static const char *const votes_helper[] = { RELEVO_LIBEXEC "/votes", NULL };

static void take_votes(struct cluster_query *look, struct cluster_call *call)
{
	if (call->text)
		votes_read(&look->votes, call->text);
	free(call->text);
	look->corosync_hangs = call->error == -ETIMEDOUT;
}

void cluster_query_name_members(struct cluster_query *look, const struct deadline *deadline)
{
	struct cluster_call call = { .argv = votes_helper, .input = "names\n" };

	if (look->corosync_hangs)
		return;
	cluster_call_all(&call, 1, deadline);
	take_votes(look, &call);
}

/* What only adds to the picture: the votes, and the fencer's history. */
static void take_sides(
	struct cluster_query *look, struct cluster_call *votes, struct cluster_call *fencings)
{
	take_votes(look, votes);
	look->fencer_hangs = fencings->error == -ETIMEDOUT;
	if (fencings->error == 0 && fencings->status == 0)
		look->fencings = fencings->text;
	else
		free(fencings->text);
}

/* What ringd says of itself, while others are asked. */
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
static int read_sources(struct cluster_query *look, const struct deadline *deadline, char **ret_cib,
	char why[REASON_MAX])
{
	struct cluster_call calls[] = {
		{ .argv = votes_helper },
		cluster_call_for(CLUSTER_FENCINGS),
		cluster_call_for(CLUSTER_CIB),
	};
	int left = deadline_left(deadline);
	struct deadline early = deadline_slice(deadline, left - left / LEFT_PART);
	struct ring_call ring = { .deadline = deadline_part(deadline, SIDE_PART) };
	pthread_t thread;
	xmlDoc *cib = NULL;
	int r = pthread_create(&thread, NULL, call_ring, &ring);

	calls[0].most = calls[1].most = left / SIDE_PART;
	cluster_call_all(calls, ARRAY_SIZE(calls), &early);
	if (r == 0)
		pthread_join(thread, NULL);
	look->ring = ring.answer;
	take_sides(look, &calls[0], &calls[1]);
	r = cluster_parse(&calls[2], &cib);
	if (r < 0) {
		snprintf(why, REASON_MAX, "%s", calls[2].why);
		free(calls[2].text);
		return r;
	}
	keep(look, cib);
	*ret_cib = calls[2].text;
	return 0;
}

static bool has_neighbour(const xmlNode *cib, const xmlNode *node)
{
	cib_each_node (other, cib)
		if (other != node && strcmp(cib_site(other), cib_site(node)) == 0)
			return true;
	return false;
}

/*
 * The sites where something runs, by what their nodes have reported; then each such host that is
 * not a whole site.
 */
static int choose_simulations(const struct cluster_query *look, const xmlNode *cib,
	struct simulation simulations[QUERY_SIMULATIONS_MAX])
{
	int count = 0, hosts = 0;

	cib_each_node (node, cib) {
		const char *site = cib_site(node);
		bool known = count == QUERY_SITES_MAX;

		for (int i = 0; i < count; i++)
			known = known || strcmp(simulations[i].site, site) == 0;
		if (!known && history_runs(cib, xml_get(node, "uname")))
			simulations[count++].site = site;
	}
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		if (hosts < QUERY_SITES_MAX && has_neighbour(cib, node) && history_runs(cib, name))
			simulations[count + hosts++] =
				(struct simulation){ .site = cib_site(node), .host = name };
	}
	for (int i = 0; i < count + hosts; i++)
		simulations[i].quorate = forecast_quorate(
			cib, &look->votes, simulations[i].site, simulations[i].host);
	return count + hosts;
}

/* Keeps what the scheduler said of a site, if it did. */
static void take_simulation(
	struct cluster_query *look, const struct simulation *simulation, struct cluster_call *call)
{
	struct forecast_site *site;
	xmlDoc *said = NULL, *graph;
	bool answered = cluster_parse(call, &said) == 0;

	keep(look, said);
	if (!simulation->site)
		return;
	graph = answered && simulation->graph
			? xml_read_bare(simulation->graph, strlen(simulation->graph))
			: NULL;
	keep(look, graph);
	site = simulation->host ? &look->host[look->hosts++] : &look->site[look->sites++];
	*site = (struct forecast_site){
		.site = simulation->site,
		.host = simulation->host,
		.quorate = simulation->quorate,
		.graph = graph ? xmlDocGetRootElement(graph) : NULL,
		.unanswered = !answered,
	};
}

/* Asks the scheduler about all sites. 0 if it said what there is now, or -errno. */
static int run_simulations(struct cluster_query *look, const char *text,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const xmlNode *cib = xmlDocGetRootElement(look->documents[0]);
	auto_free struct simulation *simulations =
		calloc(QUERY_SIMULATIONS_MAX, sizeof(*simulations));
	struct cluster_call calls[QUERY_SIMULATIONS_MAX];
	int count = simulations ? choose_simulations(look, cib, simulations) : 0;

	if (!simulations)
		return -ENOMEM;
	look->sites = look->hosts = 0;
	if (count == 0)
		count = 1; /* what there is now */
	scheduler_simulate_all(simulations, calls, count, cib, text, deadline);
	for (int i = 0; i < count; i++) {
		take_simulation(look, &simulations[i], &calls[i]);
		free(calls[i].text);
		simulation_free(&simulations[i]);
	}
	if (look->document_count > 1)
		return 0;
	snprintf(why, REASON_MAX, "%s", calls[0].why);
	return calls[0].error ? calls[0].error : -EIO;
}

static int make_forecast(struct cluster_query *look, struct forecast_site *site,
	const struct fencing_context *context)
{
	const struct cluster_state *picture = &look->picture;

	cib_each_node (node, picture->cib) {
		if (!forecast_fails(node, site->site, site->host))
			continue;
		for (enum failure failure = 0; failure < FAILURES; failure++)
			site->fenced_ms[failure] = fencing_time_of_both(site->fenced_ms[failure],
				fencing_time(
					picture->cib, xml_get(node, "uname"), failure, context));
	}
	site->result = calloc((size_t)picture->services + 1, sizeof(*site->result));
	return site->result ? forecast_make(picture, site) : -ENOMEM;
}

static int make_forecasts(struct cluster_query *look)
{
	struct fencing_context context = { 0 };
	int r = 0;

	if (!cluster_from_file()) {
		look->corosync_conf = corosync_conf_load();
		context = (struct fencing_context){ look->corosync_conf, sbd_config_watchdog() };
	}
	for (int i = 0; i < look->sites && r == 0; i++)
		r = make_forecast(look, &look->site[i], &context);
	for (int i = 0; i < look->hosts && r == 0; i++)
		r = make_forecast(look, &look->host[i], &context);
	return r;
}

const struct forecast_site *cluster_query_forecast(
	const struct cluster_query *look, int node, enum failure failure)
{
	const struct cluster_node *failing = &look->picture.node[node];

	if (failure == FAILURE_HOST &&
		cluster_site_nodes(&look->picture, failing->site) != 1ULL << node) {
		for (int i = 0; i < look->hosts; i++)
			if (host_name_equal(look->host[i].host, failing->name))
				return &look->host[i];
		return NULL;
	}
	for (int i = 0; i < look->sites; i++)
		if (strcmp(look->site[i].site, failing->site) == 0)
			return &look->site[i];
	return NULL;
}

int cluster_query_run(
	struct cluster_query *ret, const struct deadline *deadline, char why[REASON_MAX])
{
	auto_free char *text = NULL, *quick = NULL;
	int r;

	*ret = (struct cluster_query){ 0 };
	r = read_sources(ret, deadline, &text, why);
	if (r == 0)
		quick = scheduler_skip_validation(text, xmlDocGetRootElement(ret->documents[0]));
	if (r == 0)
		r = run_simulations(ret, quick ? quick : text, deadline, why);
	if (r == -EIO && quick)
		r = run_simulations(ret, text, deadline, why);
	if (r == 0)
		r = cluster_state_read(&ret->picture, xmlDocGetRootElement(ret->documents[0]),
			scheduler_status(ret->documents[1]), ret->fencings ? ret->fencings : "");
	return r < 0 ? r : make_forecasts(ret);
}

void cluster_query_free(struct cluster_query *look)
{
	cluster_state_free(&look->picture);
	for (int i = 0; i < look->sites; i++)
		free(look->site[i].result);
	for (int i = 0; i < look->hosts; i++)
		free(look->host[i].result);
	free(look->corosync_conf);
	for (int i = 0; i < look->document_count; i++)
		xml_free_frozen(look->documents[i]);
	free(look->fencings);
	free(look->ring);
	*look = (struct cluster_query){ 0 };
}
