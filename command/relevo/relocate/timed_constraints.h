/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The constraints of a relocation. All of them expire, and those that bring the services back then
 * take effect, so the cluster finishes a relocation whose process or node has died. The scheduler
 * rechecks at these times (Pacemaker 2.0.3 and later).
 */
#ifndef RELEVO_TIMED_CONSTRAINTS_H
#define RELEVO_TIMED_CONSTRAINTS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <time.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cluster/node_set.h"
#include "relocate/relocation_marker.h"
#include "relocate/service_moves.h"

#define TIMED_PREFIX "relevo-drill-" /* of the ids */

#define RELOCATE_LIMIT_MIN 10000 /* ms */
#define RELOCATE_BUSY      "not now: a move or a drill is under way (relevo status shows it)"

struct timed_constraints {
	const char *banned; /* the resource that must leave `nodes`; NULL: they go on standby */
	bool promoted;      /* only its promoted instance must leave */
	const char *nodes[CLUSTER_NODES_MAX + 1]; /* ends with NULL */
	time_t away_until;                        /* the end of the ban or standby */
	time_t failback_from, failback_until;     /* the period of the failback */
	const struct relocation_marker *marker;   /* is written with them; or NULL */
};

/* A constraint that leads a resource to a node. The strings belong to the CIB. */
struct timed_home {
	bool with_expired; /* set by the caller */
	const xmlNode *element;
	const char *resource, *node;
	bool promoted;
};

/* Adds the constraints to a <cib>. Only services that have a change get a failback constraint. */
void timed_constraints_add(
	const struct timed_constraints *timed, const struct service_moves *services, xmlDoc *cib);

/* Removes the child elements whose id begins with the prefix. */
void remove_by_id_prefix(xmlNode *parent, const char *prefix);

/* Removes the location constraints of all relocations from a CIB document. */
void timed_constraints_strip(xmlDoc *cib);

/*
 * Writes the constraints to the live CIB, replacing the earlier version. Returns 0, or -errno and
 * `why`.
 */
int timed_constraints_write(const struct timed_constraints *timed,
	const struct service_moves *services, const xmlDoc *cib, const struct deadline *deadline,
	char why[REASON_MAX]);

/* Removes this relocation's constraints from the live CIB, and any leftovers that `cib` shows. */
int timed_constraints_remove(const struct timed_constraints *timed, const xmlDoc *cib,
	const struct deadline *deadline, char why[REASON_MAX]);

/* When the last relocation constraint in this CIB expires, or 0 if there is none. */
time_t timed_constraints_expiry(const xmlDoc *cib);

/* When a single constraint expires, or 0. */
time_t timed_constraint_end(const xmlNode *element);

/* Advances to the next such constraint; from a zeroed `home`, to the first. False at the end. */
bool timed_constraints_next_home(const xmlDoc *cib, struct timed_home *home);

/* True if a ban or a standby is in effect. */
bool timed_constraints_keep_away(const xmlDoc *cib, time_t now);

/* True if there is a standby, even an expired one, as the failback of a drain writes it. */
bool timed_constraints_have_standby(const xmlDoc *cib);

/* True if there is a ban, a standby in effect or a failback in the future, as only in a drill. */
bool timed_constraints_are_of_drill(const xmlDoc *cib, time_t now);

/* Removes only the bans and standbys from the live CIB. Returns 0, or -errno and `why`. */
int timed_constraints_lift(const struct deadline *deadline, char why[REASON_MAX]);

#endif
