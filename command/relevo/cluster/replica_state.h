/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of one node's replica of a DRBD resource. Pure. */
#ifndef RELEVO_REPLICA_STATE_H
#define RELEVO_REPLICA_STATE_H

#include <stddef.h>

#include "cluster/cluster_state.h"

/*
 * Why a node's copy of a mirror cannot take over, as words to follow "it"; "" if it can, as far as
 * is known.
 */
void picture_copy_problem(
	const struct cluster_state *picture, int mirror, int node, char *words, size_t size);

/* The same, but "" if it lacks only a node that is lost or off, and takes over once that is sure.
 */
void picture_copy_fault(
	const struct cluster_state *picture, int mirror, int node, char *words, size_t size);

/* How far a resync of the mirror has come, as DRBD's agent tells it ("66.7% finish 0:00:09"). */
const char *replica_resync_progress(const struct cluster_state *picture, int mirror);

/* The node that has the mirror's only good copy, as relevo's agent tells it, or -1. */
int last_good_replica(const struct cluster_state *picture, int mirror);

/* The same, but -1 if two nodes say so, as both do whose link is cut. */
int last_good_replica_undisputed(const struct cluster_state *picture, int mirror);

#endif
