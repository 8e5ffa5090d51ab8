/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A copy of the CIB that is edited in stages. Each stage becomes a step of a plan: an atomic patch,
 * with the reverse patch for a rollback. A patch names only what differs, so it keeps what others
 * change meanwhile, and it may be applied twice.
 */
#ifndef RELEVO_CIB_DRAFT_H
#define RELEVO_CIB_DRAFT_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "guest/cib_entries.h"
#include "remote/plan.h"

struct cib_draft {
	xmlNode *cib;               /* without its status */
	struct cib_entries entries; /* they are added to `cib` itself; not for entries_end() */
	xmlDoc *committed;
};

struct cib_draft draft_begin(const xmlNode *cib);
void draft_free(struct cib_draft *draft);

/* The child of <configuration> with this name, which is created if it is missing. */
xmlNode *draft_section(const struct cib_draft *draft, const char *name);

/* The child element with this id, or NULL. */
xmlNode *draft_child(const xmlNode *parent, const char *id);

/* True if any element of the configuration has this id. */
bool draft_has_id(const struct cib_draft *draft, const char *id);

/*
 * Adds the step for the edits since the last call, or returns NULL if there are none. With a title,
 * the step waits until the cluster has acted on them.
 */
struct plan_step *draft_commit(struct cib_draft *draft, struct plan *plan, const char *title);

/* The patch between two configurations, for `cibadmin --patch`; NULL if they are equal. Pure. */
const char *draft_patch(const xmlNode *old_cib, const xmlNode *new_cib);

#endif
