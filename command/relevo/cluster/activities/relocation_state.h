/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads the constraints of drains, moves and drills, also those of older releases.
 * relocate/timed_constraints.h writes the timed ones, and activity.h lists what they stand for.
 */
#ifndef RELEVO_RELOCATION_STATE_H
#define RELEVO_RELOCATION_STATE_H

#include "cli/common.h"
#include "cluster/activities/operation_state.h"
#include "cluster/activities/relocation_marker.h"

#define TIMED_PREFIX "relevo-drill-" /* of the ids */

/* A constraint that leads a resource to a node. The strings belong to the CIB. */
struct timed_home {
	bool with_expired; /* set by the caller */
	const xmlNode *element;
	const char *resource, *node;
	bool promoted;
};

/* When the last relocation constraint in this CIB expires, or 0 if there is none. */
time_t timed_constraints_expiry(const xmlDoc *cib);

/* Advances to the next such constraint; from a zeroed `home`, to the first. False at the end. */
bool timed_constraints_next_home(const xmlDoc *cib, struct timed_home *home);

/* True if a ban or a standby is in effect. */
bool timed_constraints_keep_away(const xmlDoc *cib, time_t now);

/* True if there is a standby, even an expired one, as the failback of a drain writes it. */
bool timed_constraints_have_standby(const xmlDoc *cib);

/*
 * The marker of the timed constraints, or of the drain, that the CIB has. These return false if
 * no marker is stored, and infer its kind and its names from the constraints.
 */
bool relocation_read_timed(const xmlDoc *cib, time_t now, struct relocation_marker *ret);
bool relocation_read_drain(const xmlDoc *cib, struct relocation_marker *ret);

/* Whether the command of a marker still runs. Only its own host can tell, unless that is down. */
enum operation_state relocation_owner_state(
	const xmlNode *cib, const struct relocation_marker *marker);

/*
 * The same by the command's lease. That is enough for a report, but not for taking over: a command
 * that is suspended loses its lease, too.
 */
enum operation_state relocation_lease_state(const struct relocation_marker *marker, long long now);

#endif
