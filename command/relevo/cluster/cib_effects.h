/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the cluster would do because of a change of the CIB, according to its scheduler. */
#ifndef RELEVO_CIB_EFFECTS_H
#define RELEVO_CIB_EFFECTS_H

#include <libxml/tree.h>

/* An action on a resource that the change alone causes. Everything is in the arena. */
struct cib_effect {
	const char *resource;
	const char *action;        /* "stop", "move", "migrate", "restart", "reload" and so on */
	const char *source, *dest; /* nodes, or "" */
	struct cib_effect *next;
};

/*
 * Lists what the change from one <cib> to another would do to running resources. Starts, promotions
 * and the moves of fence devices interrupt nothing, and are left out. Returns NULL, or why the
 * scheduler does not answer.
 */
const char *cib_effects_list(const xmlNode *before, const xmlNode *after, struct cib_effect **ret);

/*
 * Edits a <cib> so that nothing blocks the scheduler, which would otherwise plan nothing now, and
 * everything later. Fencing stays enabled, and a watchdog makes it succeed: until a host is fenced,
 * its VMs count as active, which decides the order of placement.
 */
void cib_effects_unblock(xmlNode *cib);

#endif
