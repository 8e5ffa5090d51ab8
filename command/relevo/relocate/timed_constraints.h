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
#include "relocate/service_moves.h"

#define RELOCATE_NODES     32
#define RELOCATE_LIMIT_MIN 10000 /* ms */
#define RELOCATE_BUSY      "not now: a drill or a move is under way, or was cut off and ends in %ld s"

struct timed_constraints {
	const char *banned;                /* the resource that has to leave `nodes`; or NULL: */
	bool promoted;                     /* only its promoted instance does */
	const char *nodes[RELOCATE_NODES]; /* these are on standby; ends with NULL */
	time_t away;                       /* until then */
	time_t home, end;                  /* in between the services move back */
};

/* Adds it to a configuration, <cib>. Only services that `leave` move back. */
void timed_constraints_add(
	const struct timed_constraints *lease, const struct service_moves *services, xmlDoc *cib);

/* Takes out the children whose id begins so. */
void remove_by_id_prefix(xmlNode *parent, const char *prefix);

/* Takes the constraints of all leases out of a configuration. */
void timed_constraints_strip(xmlDoc *cib);

/* Writes it into the cluster's configuration, in place of the one before. 0 or -errno and `why`. */
int timed_constraints_write(const struct timed_constraints *lease,
	const struct service_moves *services, const xmlDoc *cib, const struct deadline *deadline,
	char why[REASON_MAX]);

/* Removes what a drill has written, and what others had left in the configuration `cib` before. */
int timed_constraints_remove(const struct timed_constraints *lease, const xmlDoc *cib,
	const struct deadline *deadline, char why[REASON_MAX]);

/* When the lease of a drill in this configuration ends; 0: there is none. */
time_t timed_constraints_expiry(const xmlDoc *cib);

#endif
