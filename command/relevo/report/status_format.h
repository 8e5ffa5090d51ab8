/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The texts that `relevo status` and the dashboard share. A cell has CELL bytes. */
#ifndef RELEVO_STATUS_FORMAT_H
#define RELEVO_STATUS_FORMAT_H

#include <stdbool.h>
#include <stdio.h>

#include "base/deadline.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/resource_status.h"

#define CELL 256

/* "a, b" */
void status_nodes(const struct cluster_state *picture, node_set set, char *text, size_t size);

/* Where a service runs, or why it does not. */
void status_place(
	const struct cluster_state *picture, const struct cluster_service *service, char *cell);

/*
 * Describes the DRBD resources below a service in a word or two; "" if it has none. Returns false
 * if they lack redundancy.
 */
bool status_mirror(
	const struct cluster_state *picture, const struct cluster_service *service, char *cell);

/* True for a mirror that a service on top of it shows already. */
bool status_is_below(const struct cluster_state *picture, int service);

/* What the seconds of a forecast include, a sentence without its full stop. */
const char *status_seconds_note(const struct cluster_query *look);

/* What can be seen without pacemaker: corosync's ring, and the guests by ringd's list. */
void status_rest(struct cluster_query *look, const struct deadline *deadline, FILE *to);

#endif
