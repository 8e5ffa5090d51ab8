/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A set of nodes, by their positions in Pacemaker's status. A zeroed set is empty. */
#ifndef RELEVO_NODE_SET_H
#define RELEVO_NODE_SET_H

#include <stdbool.h>
#include <stdint.h>

/* Hosts, guest nodes and remote nodes together. A status with more is refused when it is read. */
#define CLUSTER_NODES_MAX 1024

#define NODE_SET_WORDS (CLUSTER_NODES_MAX / 64)

typedef struct {
	uint64_t word[NODE_SET_WORDS];
} node_set;

/* False for -1, which stands for an unknown node. */
static inline bool node_set_has(node_set set, int node)
{
	return node >= 0 && node < CLUSTER_NODES_MAX && set.word[node / 64] >> node % 64 & 1;
}

/* Adds nothing for -1. */
static inline void node_set_add(node_set *set, int node)
{
	if (node >= 0 && node < CLUSTER_NODES_MAX)
		set->word[node / 64] |= UINT64_C(1) << node % 64;
}

static inline node_set node_set_of(int node)
{
	node_set set = { 0 };

	node_set_add(&set, node);
	return set;
}

static inline node_set node_set_or(node_set a, node_set b)
{
	for (int i = 0; i < NODE_SET_WORDS; i++)
		a.word[i] |= b.word[i];
	return a;
}

static inline node_set node_set_and(node_set a, node_set b)
{
	for (int i = 0; i < NODE_SET_WORDS; i++)
		a.word[i] &= b.word[i];
	return a;
}

static inline node_set node_set_minus(node_set a, node_set b)
{
	for (int i = 0; i < NODE_SET_WORDS; i++)
		a.word[i] &= ~b.word[i];
	return a;
}

static inline int node_set_count(node_set set)
{
	int count = 0;

	for (int i = 0; i < NODE_SET_WORDS; i++)
		count += __builtin_popcountll(set.word[i]);
	return count;
}

/* The lowest node, or -1 for an empty set. */
static inline int node_set_first(node_set set)
{
	for (int i = 0; i < NODE_SET_WORDS; i++)
		if (set.word[i])
			return 64 * i + __builtin_ctzll(set.word[i]);
	return -1;
}

static inline bool node_set_any(node_set set)
{
	return node_set_first(set) >= 0;
}

static inline bool node_set_overlaps(node_set a, node_set b)
{
	return node_set_any(node_set_and(a, b));
}

#endif
