// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * votes: asks corosync (libvotequorum) for its votes. The answer is "3 2 1:1:? 2:1:? 3:1:?": all
 * votes, how many are a quorum, and each node in the ring with its own votes and its name. That is
 * known if the request's field is "names" (libcmap): corosync takes 10 ms for each connection, and
 * corosync-quorumtool makes four. With corosync's auto_tie_breaker "expected:4 tie:1" follows: the
 * votes that all nodes have, also those that are lost, and the node that decides who goes on if
 * just half of them are left. With a quorum device the answer ends like "device:1 cast:1,2": its
 * votes, and the nodes that have them. Each node has its own connection to the device, so the total
 * differs between nodes; the answer has that of this node. The last word is "inquorate" if this
 * node has no quorum, which wait_for_all withholds even from enough votes.
 */
#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"

#define NODES     384 /* PROCESSOR_COUNT_MAX of Corosync */
#define NODE_NAME 256

static struct {
	uint32_t count, id[NODES], expected, device_votes;
	bool has_device;
	bool has_device_vote[NODES];
	bool too_many, is_quorate;
	bool told, ties; /* auto_tie_breaker is on */
} ring;

static void take_nodes(votequorum_handle_t handle, uint64_t context, uint32_t quorate,
	uint32_t count, votequorum_node_t nodes[])
{
	(void)handle;
	(void)context;
	ring.is_quorate = quorate;
	for (uint32_t i = 0; i < count; i++) {
		if (nodes[i].state != VOTEQUORUM_NODESTATE_MEMBER ||
			nodes[i].nodeid == VOTEQUORUM_QDEVICE_NODEID)
			continue;
		if (ring.count < NODES)
			ring.id[ring.count++] = nodes[i].nodeid;
		else
			ring.too_many = true;
	}
	ring.told = true;
}

/* Waits for the list of nodes, which comes at once. */
static cs_error_t find_nodes(votequorum_handle_t handle)
{
	cs_error_t error = votequorum_trackstart(handle, 0, CS_TRACK_CURRENT);

	while (error == CS_OK && !ring.told)
		error = votequorum_dispatch(handle, CS_DISPATCH_ONE);
	return error;
}

/* The name of a node as corosync.conf has it, else its first address, or "". */
static void find_name(cmap_handle_t map, uint32_t id, char *name, size_t size)
{
	static const char *const keys[] = { "name", "ring0_addr" };
	char key[CMAP_KEYNAME_MAXLEN + 1], *value;
	uint32_t found = 0;
	int place = 0;

	*name = '\0';
	do
		snprintf(key, sizeof(key), "nodelist.node.%d.nodeid", place++);
	while (cmap_get_uint32(map, key, &found) == CS_OK && found != id);
	for (size_t i = 0; found == id && !*name && i < ARRAY_SIZE(keys); i++) {
		snprintf(key, sizeof(key), "nodelist.node.%d.%s", place - 1, keys[i]);
		if (cmap_get_string(map, key, &value) != CS_OK)
			continue;
		snprintf(name, size, "%s", value);
		free(value);
	}
}

/* Its vote counts 0 while relevo-quorumd has given it to the last node. */
static bool is_device_configured(cmap_handle_t map)
{
	uint32_t votes;

	return cmap_get_uint32(map, "quorum.device.votes", &votes) == CS_OK && votes > 0;
}

/* Puts all votes into `text`, which has room for them. */
static cs_error_t find_votes(
	votequorum_handle_t handle, const cmap_handle_t *map, char *text, size_t size)
{
	char name[NODE_NAME] = "";
	struct votequorum_info info;
	/* Corosync answers for the local node when it is asked for the device's id. */
	cs_error_t error = votequorum_getinfo(handle, VOTEQUORUM_QDEVICE_NODEID, &info);
	size_t used;

	if (error != CS_OK)
		return error;
	used = (size_t)snprintf(text, size, "%u %u", info.total_votes, info.quorum);
	ring.expected = info.highest_expected;
	ring.ties = info.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER;
	ring.device_votes = info.qdevice_votes;
	ring.has_device = ring.device_votes || (map && is_device_configured(*map));
	for (uint32_t i = 0; i < ring.count; i++) {
		error = votequorum_getinfo(handle, ring.id[i], &info);
		if (error != CS_OK)
			return error;
		ring.has_device_vote[i] = info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE;
		if (map)
			find_name(*map, info.node_id, name, sizeof(name));
		used += (size_t)snprintf(text + used, size - used, " %u:%u:%s", info.node_id,
			info.node_votes, *name ? name : "?");
	}
	return CS_OK;
}

static bool is_in_ring(uint32_t id)
{
	for (uint32_t i = 0; i < ring.count; i++)
		if (ring.id[i] == id)
			return true;
	return false;
}

/* The node that decides, by auto_tie_breaker_node: "lowest", "highest", or the first of a list. */
static uint32_t find_tie(cmap_handle_t map)
{
	auto_free char *which = NULL;
	char *rest = NULL, *word;
	uint32_t lowest = ring.id[0], highest = ring.id[0], id;

	for (uint32_t i = 1; i < ring.count; i++) {
		lowest = ring.id[i] < lowest ? ring.id[i] : lowest;
		highest = ring.id[i] > highest ? ring.id[i] : highest;
	}
	if (cmap_get_string(map, "quorum.auto_tie_breaker_node", &which) != CS_OK)
		return lowest;
	if (strcmp(which, "highest") == 0)
		return highest;
	for (word = strtok_r(which, " ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
		id = (uint32_t)strtoul(word, NULL, 10);
		if (is_in_ring(id))
			return id;
	}
	return lowest;
}

static void add_tie(char *text, size_t size)
{
	size_t used = strlen(text);
	cmap_handle_t map;

	if (ring.ties && cmap_initialize(&map) == CS_OK)
		snprintf(text + used, size - used, " expected:%u tie:%u", ring.expected,
			find_tie(map));
}

static void add_device(char *text, size_t size)
{
	size_t used = strlen(text);
	const char *comma = "";

	if (!ring.has_device)
		return;
	used += (size_t)snprintf(text + used, size - used, " device:%u cast:", ring.device_votes);
	for (uint32_t i = 0; i < ring.count; i++) {
		if (!ring.has_device_vote[i])
			continue;
		used += (size_t)snprintf(text + used, size - used, "%s%u", comma, ring.id[i]);
		comma = ",";
	}
}

int main(void)
{
	votequorum_callbacks_t callbacks = { .votequorum_quorum_notify_fn = take_nodes };
	votequorum_handle_t handle;
	cmap_handle_t map;
	char text[NODES * (36 + NODE_NAME) + 128] = "", request[64];
	const char *fields[HELPER_FIELDS];
	bool named = helper_request(request, sizeof(request), fields) == 0 &&
		     strcmp(fields[0], "names") == 0;
	cs_error_t error = votequorum_initialize(&handle, &callbacks);

	if (error == CS_OK && named)
		error = cmap_initialize(&map);
	if (error == CS_OK)
		error = find_nodes(handle);
	if (ring.too_many)
		return helper_answer(E2BIG, "corosync has more than %d members", NODES);
	if (error == CS_OK)
		error = find_votes(handle, named ? &map : NULL, text, sizeof(text));
	if (error != CS_OK)
		return helper_answer(EIO, "corosync does not report its votes: error %d", error);
	add_tie(text, sizeof(text));
	add_device(text, sizeof(text));
	/* helper_answer() would cut a long list of names. */
	printf("ok %s%s\n", text, ring.is_quorate ? "" : " inquorate");
	return fflush(stdout) == 0 ? 0 : 1;
}
