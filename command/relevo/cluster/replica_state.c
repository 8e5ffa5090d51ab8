// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_state: decides whether a DRBD replica can take over. */
#include "cluster/replica_state.h"

#include "base/xml_index.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "cluster/resource_status.h"
#include "drbd/replica_codes.h"

/* The agent's default promotion scores of an UpToDate replica, without and with a known peer. */
#define DEFAULT_UPTODATE 1000
#define DEFAULT_BEST     10000

const char *replica_attribute(
	const xmlNode *cib, const char *node, const char *resource, const char *kind)
{
	const char *value;
	char name[256];

	snprintf(name, sizeof(name), "mirror-%.200s-%s", resource, kind);
	value = history_attribute(cib, node, name);
	return value && *value ? value : NULL;
}

enum replica_score replica_score(const xmlNode *primitive, const char *score)
{
	const char *scores = cib_parameter(primitive, "adjust_master_score");
	long consistent, remote, uptodate, best;
	char more;

	/* The stock agent replaces invalid scores with the default. */
	if (scores[strspn(scores, "0123456789 \t")] ||
		sscanf(scores, "%ld %ld %ld %ld %c", &consistent, &remote, &uptodate, &best,
			&more) != 4 ||
		consistent > remote || remote > uptodate || uptodate > best) {
		uptodate = DEFAULT_UPTODATE;
		best = DEFAULT_BEST;
	}
	if (!score || cib_score(score) < uptodate)
		return SCORE_NOT_UPTODATE;
	/* A diskless client gets one point less than a replica. */
	return cib_score(score) < best - 1 ? SCORE_PEER_UNKNOWN : SCORE_IN_SYNC;
}

/* The agent's reason without the resource's name and the time: "is being synchronised". */
static void copy_description(const char *reason, char *ret, size_t size)
{
	const char *begin = strncmp(reason, "mirror '", 8) == 0 ? strstr(reason, "' ") : NULL;
	const char *end;

	begin = begin ? begin + 2 : reason;
	end = strstr(begin, " since ");
	snprintf(ret, size, "%.*s", end ? (int)(end - begin) : (int)strlen(begin), begin);
}

/*
 * Agents up to 0.19.0 publish no codes. This is the only function that interprets the wording of
 * their reasons, which are clauses separated by "; ".
 */
static void translate_old_reason(const char *description, char ret[REPLICA_CODES_MAX])
{
	static const struct {
		const char *beginning;
		enum replica_condition condition;
	} clauses[] = {
		{ "is in a split brain", REPLICA_SPLIT_BRAIN },
		{ "has its I/O suspended", REPLICA_SUSPENDED },
		{ "has lost '", REPLICA_PEER_LOST },
		{ "synchronises ", REPLICA_SYNC_SOURCE },
		{ "has a peer ", REPLICA_PEER_BAD_DISK },
	};

	*ret = '\0';
	for (const char *at = description; *at; at += strcspn(at, ";"), at += strspn(at, "; ")) {
		enum replica_condition condition = REPLICA_UNKNOWN;
		char peer[REPLICA_PEER_MAX];

		for (size_t i = 0; i < ARRAY_SIZE(clauses); i++)
			if (strncmp(at, clauses[i].beginning, strlen(clauses[i].beginning)) == 0)
				condition = clauses[i].condition;
		replica_codes_add(
			ret, condition, sscanf(at, "%*[^';]'%127[^' ]", peer) == 1 ? peer : NULL);
	}
}

/*
 * True if the resource uses promotion scores, and the node's score shows that it is not UpToDate.
 */
static bool has_low_score(
	const struct cluster_state *cluster, const struct cluster_drbd *mirror, int node)
{
	const struct cluster_service *service = &cluster->service[mirror->service];
	char name[256];
	const char *score;

	if (!service->promotable ||
		*cib_parameter(mirror->primitive, "remove_master_score_if_peer_primary"))
		return false;
	snprintf(name, sizeof(name), "master-%s", xml_get(mirror->primitive, "id"));
	score = history_attribute(cluster->cib, cluster->node[node].name, name);
	return replica_score(mirror->primitive, score) == SCORE_NOT_UPTODATE;
}

/*
 * True if a peer has left the cluster. Nothing was written there since, because DRBD blocks I/O on
 * a node that has lost its peer and cannot fence it. DRBD 8.4 calls its only peer "peer", and
 * suspended I/O names none. That peer has left if the resource is up on no other member.
 */
static bool is_peer_gone(
	const struct cluster_state *cluster, int mirror, int node, const char *peer)
{
	const struct cluster_service *service = &cluster->service[cluster->mirror[mirror].service];
	int number = cluster_node_number(cluster, peer);
	node_set members = cluster_members(cluster);

	if (number >= 0)
		return !node_set_has(members, number);
	if (*peer && strcmp(peer, "peer") != 0)
		return false;
	return !node_set_overlaps(
		node_set_minus(members, node_set_of(node)), service_nodes(service));
}

static void apply_code(const struct cluster_state *cluster, int mirror, int node,
	const struct replica_code *code, struct replica_state *state)
{
	switch (code->condition) {
	case REPLICA_SYNC_SOURCE:
	case REPLICA_PEER_BAD_DISK:
		return; /* a problem of the peer's replica */
	case REPLICA_PEER_LOST:
	case REPLICA_SUSPENDED:
		state->is_suspended |= code->condition == REPLICA_SUSPENDED;
		state->blocks_failover |= !is_peer_gone(cluster, mirror, node, code->peer);
		break;
	case REPLICA_SPLIT_BRAIN:
		state->is_split_brain = state->blocks_failover = true;
		break;
	case REPLICA_SYNC_TARGET:
	case REPLICA_OUT_OF_DATE:
		state->is_out_of_date = state->has_bad_disk = state->blocks_failover = true;
		break;
	case REPLICA_UNVERIFIED:
		state->is_unverified = state->has_bad_disk = state->blocks_failover = true;
		break;
	case REPLICA_BAD_DISK:
		state->has_bad_disk = state->blocks_failover = true;
		break;
	default:
		state->blocks_failover = true;
		break;
	}
	state->has_problem = true;
}

static struct replica_state unusable(const char *problem)
{
	struct replica_state state = { .has_problem = true, .blocks_failover = true };

	snprintf(state.problem, sizeof(state.problem), "%s", problem);
	return state;
}

/* The codes count only while a monitor reports the replica as degraded. */
static struct replica_state read_codes(const struct cluster_state *cluster, int mirror, int node)
{
	const struct cluster_drbd *drbd = &cluster->mirror[mirror];
	const char *host = cluster->node[node].name, *codes;
	const char *reason =
		history_degraded(cluster->cib, host, xml_get(drbd->primitive, "id"), NULL);
	char translated[REPLICA_CODES_MAX];
	struct replica_state state = { 0 };
	struct replica_code code;

	if (!reason)
		return state;
	copy_description(reason, state.problem, sizeof(state.problem));
	codes = replica_attribute(cluster->cib, host, drbd->resource, "state");
	if (!codes) {
		translate_old_reason(state.problem, translated);
		codes = translated;
	}
	for (size_t position = 0; replica_codes_next(codes, &position, &code);)
		apply_code(cluster, mirror, node, &code, &state);
	if (!state.has_problem)
		*state.problem = '\0';
	else if (!*state.problem)
		snprintf(state.problem, sizeof(state.problem), "is degraded");
	return state;
}

static void add_id_prefixes(struct xml_keys *keys, const xmlNode *location)
{
	xml_keys_add_prefixes(keys, xml_get(location, "id"), '-');
}

const xmlNode *fence_constraint_find(const xmlNode *mirror)
{
	static const struct xml_index by_prefix = { .child_name = "rsc_location",
		.add_keys = add_id_prefixes };
	const xmlNode *cib = xmlDocGetRootElement(mirror->doc), *renamed = NULL;
	const char *clone = xml_get(cib_top(mirror), "id");
	char prefix[512], key[512];
	int length = snprintf(prefix, sizeof(prefix), FENCE_CONSTRAINT_FORMAT,
		cib_parameter(mirror, "drbd_resource"), "");

	snprintf(key, sizeof(key), "%.*s", length - 1, prefix);
	xml_each_candidate (
		location, &by_prefix, xml_child(cib_configuration(cib), "constraints"), key) {
		const char *id = xml_get(location, "id");

		if (strncmp(id, prefix, strlen(prefix)) != 0)
			continue;
		if (strcmp(id + strlen(prefix), clone) == 0)
			return location;
		if (xml_is(location, "rsc", clone)) /* the id has a former name of the clone */
			renamed = location;
	}
	return renamed;
}

bool fence_constraint_names(const xmlNode *constraint, const char *node)
{
	xml_each (allowed, xml_child(constraint, "rule"), "expression")
		if (host_name_equal(xml_get(allowed, "value"), node))
			return true;
	return false;
}

/* True if a constraint of the fence-peer handler lets only other nodes be promoted. */
static bool is_barred(const xmlNode *mirror, const char *node)
{
	const xmlNode *constraint = fence_constraint_find(mirror);
	const xmlNode *allowed = xml_child(xml_child(constraint, "rule"), "expression");

	return xml_is(allowed, "attribute", "#uname") && !fence_constraint_names(constraint, node);
}

struct replica_state replica_state(const struct cluster_state *cluster, int mirror, int node)
{
	const struct cluster_drbd *drbd = &cluster->mirror[mirror];
	const struct cluster_service *service = &cluster->service[drbd->service];
	struct replica_state state;

	if (!node_set_has(service_nodes(service), node))
		return unusable("does not run");
	state = read_codes(cluster, mirror, node);
	if (!state.has_problem && has_low_score(cluster, drbd, node))
		return unusable("is not up to date");
	if (state.blocks_failover || !is_barred(drbd->primitive, cluster->node[node].name))
		return state;
	if (!state.has_problem)
		return unusable(
			"may be out of date, because its peer has continued without it (see mirror-fence-peer --explain)");
	state.blocks_failover = true;
	return state;
}

bool mirror_has_split_brain(const struct cluster_state *cluster, int mirror)
{
	for (int node = 0; node < cluster->nodes; node++)
		if (replica_state(cluster, mirror, node).is_split_brain)
			return true;
	return false;
}

static bool is_published(const xmlNode *cib, const char *node, const char *resource,
	enum replica_condition condition)
{
	struct replica_code code;
	const char *codes = replica_attribute(cib, node, resource, "state");

	for (size_t position = 0; codes && replica_codes_next(codes, &position, &code);)
		if (code.condition == condition)
			return true;
	return false;
}

bool split_brain_is_published(const xmlNode *cib, const char *resource)
{
	cib_each_node (node, cib)
		if (is_published(cib, xml_get(node, "uname"), resource, REPLICA_SPLIT_BRAIN))
			return true;
	return false;
}

bool failed_disk_is_published(const xmlNode *cib, const char *node, const char *resource)
{
	return is_published(cib, node, resource, REPLICA_BAD_DISK) &&
	       !is_published(cib, node, resource, REPLICA_OUT_OF_DATE) &&
	       !is_published(cib, node, resource, REPLICA_UNVERIFIED);
}

bool unverified_is_published(const xmlNode *cib, const char *node, const char *resource)
{
	return is_published(cib, node, resource, REPLICA_UNVERIFIED);
}

bool service_has_split_brain(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	for (int i = 0; i < service->mirrors; i++)
		if (mirror_has_split_brain(cluster, service->mirror[i]))
			return true;
	return false;
}

const char *replica_resync_progress(const struct cluster_state *cluster, int mirror)
{
	const char *value = NULL;

	for (int i = 0; i < cluster->nodes && !value; i++)
		value = replica_attribute(cluster->cib, cluster->node[i].name,
			cluster->mirror[mirror].resource, "resync");
	return value;
}

static int find_only_copy(const struct cluster_state *cluster, int mirror, int first)
{
	for (int i = first; i < cluster->nodes; i++)
		if (replica_attribute(cluster->cib, cluster->node[i].name,
			    cluster->mirror[mirror].resource, "only-copy") &&
			!unverified_is_published(cluster->cib, cluster->node[i].name,
				cluster->mirror[mirror].resource))
			return i;
	return -1;
}

int last_good_replica(const struct cluster_state *cluster, int mirror)
{
	return find_only_copy(cluster, mirror, 0);
}

int last_good_replica_undisputed(const struct cluster_state *cluster, int mirror)
{
	int first = last_good_replica(cluster, mirror);

	return first >= 0 && find_only_copy(cluster, mirror, first + 1) < 0 ? first : -1;
}

struct words replica_list_mirrors(const xmlNode *primitive)
{
	/* The agent also accepts tabs and newlines between the names. */
	return *words_split_at(primitive ? cib_parameter(primitive, "mirrors") : "", " \t\n");
}
