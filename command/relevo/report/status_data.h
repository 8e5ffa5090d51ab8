/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The texts of `relevo status` about backups and verifications.   */
#ifndef RELEVO_STATUS_DATA_H
#define RELEVO_STATUS_DATA_H

#include <stdbool.h>

#include "cluster/cluster_state.h"

/* The shortest maximum age of the backups of a service's VMs, in seconds; or 0. */
long status_backup_limit(const struct cluster_service *service);

/* "never" or "3 h ago (limit 2 d)"; "" without a VM. True if it has a backup or a limit. */
bool status_last_backup(
	const struct cluster_service *service, long long now, const char **ret_text);

/* "equal, 12 d ago" or "never"; "" for a service without DRBD. Returns true if it has a result. */
bool status_last_verification(const struct cluster_state *cluster,
	const struct cluster_service *service, long long now, const char **ret_text);

/* The age of the snapshot, or "". */
const char *status_snapshot(const struct cluster_service *service, long long now);

#endif
