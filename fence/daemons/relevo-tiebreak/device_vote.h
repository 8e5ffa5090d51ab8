/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What qnetd has last told the local corosync-qdevice, which Corosync ignores if its membership has
 * changed again. With ffsplit, qnetd votes for a partition only after all other connected nodes
 * have confirmed that they have no vote (qnetd-algo-ffsplit.c). So a node that holds the vote has
 * not been excluded.
 */
#ifndef RELEVO_DEVICE_VOTE_H
#define RELEVO_DEVICE_VOTE_H

#include "cib/quorum_guard.h"

struct device_query {
	int fd;             /* -1: no question is open */
	long long asked_at; /* an instant of deadline_now() */
};

/* Never waits: one call asks, and a later one returns the answer. */
enum device_vote device_query_poll(struct device_query *query);

void device_query_close(struct device_query *query);

#endif
