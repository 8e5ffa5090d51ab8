/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The texts of `relevo status` about backups and verifications. A cell has CELL bytes. */
#ifndef RELEVO_STATUS_DATA_H
#define RELEVO_STATUS_DATA_H

#include <stdbool.h>

#include "cluster/cluster_state.h"

/* "never" or "3 h ago (limit 2 d)"; "" without a VM. True if it has a backup or a limit. */
bool status_last_backup(const struct cluster_service *service, long long now, char *cell);

/* "equal, 12 d ago" or "never"; "" for a service without DRBD. Returns true if it has a result. */
bool status_last_verification(const struct cluster_state *cluster,
	const struct cluster_service *service, long long now, char *cell);

/* The age of the snapshot. True if there is one. */
bool status_snapshot(const struct cluster_service *service, long long now, char *cell);

#endif
