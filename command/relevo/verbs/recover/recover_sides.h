/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The two sides of a split brain: each host's replicas of a service's DRBD resources. */
#ifndef RELEVO_RECOVER_SIDES_H
#define RELEVO_RECOVER_SIDES_H

#include <stdbool.h>

#include "cli/message.h"
#include "cluster/cluster_state.h"
#include "drbd/drbd.h"

struct side_replica {
	enum drbd_disk disk;
	bool is_connected;      /* to the other side */
	long long changed_kib;  /* written here since the connection was lost */
	const char *connection; /* drbdadm's name for the connection to the other side */
};

struct side {
	const char *host;
	int node;
	bool runs_service;
	long long last_start; /* of the service, as time(2); 0: not known */
	struct side_replica replica[SERVICE_MIRRORS];
};

/* Queries both hosts, and reports a failure. */
enum exit_code sides_read(struct side ret[2], const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self);

/* The index of the side where the service ran last, or -1 if that is not known. */
int sides_find_last(const struct side sides[2]);

/* Prints what each side would lose, and where the service ran last. */
void sides_print(const struct side sides[2], const struct cluster_state *cluster,
	const struct cluster_service *service);

#endif
