// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_trust: starts no process for a replica that is connected, unless ringd was stopped. */
#include "mirror_trust.h"

#include <unistd.h>

#include "base/parallel.h"
#include "base/value.h"
#include "cib/pacemaker.h"
#include "drbd/failover_marker.h"
#include "drbd/fence_view.h"
#include "drbd/replica_proof.h"
#include "ring/ring_ask.h"

#define POLL_MS          500L
#define LONGEST_WATCH_MS 60000
#define DETACHED_SECONDS 90

static bool has_ringd(void)
{
	return access(RING_SOCKET, F_OK) == 0;
}

bool mirror_trust_applies(const struct mirror *mirror)
{
	return pacemaker_is_caller() && !mirror_is_9(mirror);
}

void mirror_trust_update(
	struct mirror *mirror, bool is_consumer, bool are_valid, const struct deadline *deadline)
{
	if (mirror_trust_applies(mirror) && are_valid) {
		if (is_consumer && !has_ringd())
			replica_proof_check_exclusion(deadline_within_part(deadline, 4));
		replica_proof_adopt(mirror, is_consumer, deadline);
	}
	replica_proof_update(mirror, deadline);
}

/* A replica that has seen a constraint against itself stays barred if the CIB loses that. */
static void obey_constraint(void *data)
{
	struct deadline deadline = deadline_in(MIRROR_TOOL_TIMEOUT);
	const struct mirror *mirror = data;

	if (fence_shuts_out(&mirror->drbd, mirror->resource, NULL, &deadline))
		replica_proof_revoke(mirror->resource, &deadline);
}

/* The peer could connect, resynchronise this replica and fail, all between two monitors. */
static void await_connection(void *data)
{
	struct deadline limit = deadline_in(LONGEST_WATCH_MS);
	struct deadline next_monitor =
		deadline_slice(&limit, value_environment("OCF_RESKEY_CRM_meta_interval", 0));
	struct mirror *mirror = data;

	mirror->guard = NULL;
	do {
		deadline_pause(&next_monitor, POLL_MS);
		if (deadline_left(&next_monitor) == 0 || mirror_look(mirror, false, &limit) != 1)
			return;
	} while (!drbd_is_connected(&mirror->drbd));
	replica_proof_update(mirror, &limit);
}

void mirror_trust_watch(struct mirror *mirror, bool awaits_failover)
{
	const struct drbd *drbd = &mirror->drbd;

	if (!mirror_trust_applies(mirror) || drbd->role == DRBD_PRIMARY ||
		drbd->disk < DRBD_INCONSISTENT || drbd_is_connected(drbd))
		return;
	if (drbd->disk != DRBD_UPTODATE || drbd->unverified)
		detached_run(await_connection, mirror, DETACHED_SECONDS);
	else if (drbd->peer[0].disk == DRBD_DUNKNOWN && !failover_marker_is_set() &&
		 !(awaits_failover && has_ringd()))
		detached_run(obey_constraint, mirror, DETACHED_SECONDS);
}
