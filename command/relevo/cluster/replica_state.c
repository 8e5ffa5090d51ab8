// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_state: decides whether a DRBD replica can take over. */
#include "cluster/replica_state.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"

/* The default of adjust_master_score, and which of its four numbers a node with good data has. */
#define SCORES "5 10 1000 10000"
#define ALONE  2

#define FROZEN "has its I/O suspended" /* as the agent says it */

/* The lowest promotion score of a node whose own data are good. */
static long least_score(const struct cluster_drbd *mirror)
{
	const char *scores = cib_parameter(mirror->primitive, "adjust_master_score");
	long numbers[4] = { 0 };

	if (sscanf(scores, "%ld %ld %ld %ld", &numbers[0], &numbers[1], &numbers[2], &numbers[3]) !=
		4)
		sscanf(SCORES, "%ld %ld %ld %ld", &numbers[0], &numbers[1], &numbers[2],
			&numbers[3]);
	return numbers[ALONE];
}

/*
 * What the agent's reason says between the mirror's name, which a long one lacks, and the time: "is
 * being synchronised".
 */
static void copy_words(const char *reason, char *words, size_t size)
{
	const char *begin = strncmp(reason, "mirror '", 8) == 0 ? strstr(reason, "' ") : NULL;
	const char *end;

	begin = begin ? begin + 2 : reason;
	end = strstr(begin, " since ");
	snprintf(words, size, "%.*s", end ? (int)(end - begin) : (int)strlen(begin), begin);
}

/* True if the score of a node that has such scores says that its data are not good. */
static bool has_low_score(
	const struct cluster_state *picture, const struct cluster_drbd *mirror, int node)
{
	const struct cluster_service *service = &picture->service[mirror->service];
	char name[256];
	const char *score;

	if (!service->promotable ||
		*cib_parameter(mirror->primitive, "remove_master_score_if_peer_primary"))
		return false;
	snprintf(name, sizeof(name), "master-%s", xml_get(mirror->primitive, "id"));
	score = history_attribute(picture->cib, picture->node[node].name, name);
	return !score || cib_score(score) < least_score(mirror);
}

void picture_copy_problem(
	const struct cluster_state *picture, int mirror, int node, char *words, size_t size)
{
	const struct cluster_drbd *one = &picture->mirror[mirror];
	const struct cluster_service *service = &picture->service[one->service];
	const char *reason = history_degraded(
		picture->cib, picture->node[node].name, xml_get(one->primitive, "id"), NULL);

	*words = '\0';
	if (!((service->on | service->copies) >> node & 1)) {
		snprintf(words, size, "does not run");
		return;
	}
	if (reason)
		copy_words(reason, words, size);
	/* These are the other node's. */
	if (strncmp(words, "synchronises ", 13) == 0 || strncmp(words, "has a peer ", 11) == 0)
		*words = '\0';
	if (!*words && has_low_score(picture, one, node))
		snprintf(words, size, "is not up to date");
}

/*
 * True if the copy lacks only a node that has left the cluster: nothing was written there since, as
 * DRBD lets none write that has lost its peer and cannot fence it. DRBD 8.4 calls its only peer
 * 'peer', and I/O that waits for a fencing names none: that is gone if the mirror is up on no other
 * node of the cluster.
 */
static bool has_lost_dead_peer(
	const struct cluster_state *picture, int mirror, int node, const char *words)
{
	const struct cluster_service *service = &picture->service[picture->mirror[mirror].service];
	node_set gone = 0;
	char name[128] = "peer";
	int peer;

	if (sscanf(words, "has lost '%127[^']'", name) != 1 &&
		strncmp(words, FROZEN, strlen(FROZEN)) != 0)
		return false;
	for (int i = 0; i < picture->nodes; i++)
		if (picture->node[i].state == NODE_LOST || picture->node[i].state == NODE_OFF)
			gone |= 1ULL << i;
	peer = cluster_node_number(picture, name);
	if (peer >= 0)
		return gone >> peer & 1;
	return strcmp(name, "peer") == 0 &&
	       !((service->on | service->copies) & ~gone & ~(1ULL << node));
}

void picture_copy_fault(
	const struct cluster_state *picture, int mirror, int node, char *words, size_t size)
{
	picture_copy_problem(picture, mirror, node, words, size);
	if (has_lost_dead_peer(picture, mirror, node, words))
		*words = '\0';
}

/* The first node with the attribute mirror-RESOURCE-KIND, and its value; or -1 and NULL. */
static int find_attribute(
	const struct cluster_state *picture, int mirror, const char *kind, const char **ret_value)
{
	char name[256];

	snprintf(name, sizeof(name), "mirror-%.200s-%s", picture->mirror[mirror].resource, kind);
	for (int i = 0; i < picture->nodes; i++) {
		*ret_value = history_attribute(picture->cib, picture->node[i].name, name);
		if (*ret_value && **ret_value)
			return i;
	}
	*ret_value = NULL;
	return -1;
}

const char *replica_resync_progress(const struct cluster_state *picture, int mirror)
{
	const char *value;

	find_attribute(picture, mirror, "resync", &value);
	return value;
}

int last_good_replica(const struct cluster_state *picture, int mirror)
{
	const char *value;

	return find_attribute(picture, mirror, "only-copy", &value);
}

int last_good_replica_undisputed(const struct cluster_state *picture, int mirror)
{
	int first = last_good_replica(picture, mirror);
	char name[256];

	snprintf(name, sizeof(name), "mirror-%.200s-only-copy", picture->mirror[mirror].resource);
	for (int i = first + 1; first >= 0 && i < picture->nodes; i++)
		if (history_attribute(picture->cib, picture->node[i].name, name))
			return -1;
	return first;
}
