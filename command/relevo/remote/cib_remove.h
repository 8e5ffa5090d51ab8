/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Removes resources from the CIB, with every reference to them. */
#ifndef RELEVO_CIB_REMOVE_H
#define RELEVO_CIB_REMOVE_H

#include "cli/common.h"
#include "cluster/cib_draft.h"

/*
 * Removes resources from a draft. An element that also refers to other resources is only trimmed.
 * Returns NULL; or, if other resources reuse their parts, why the draft must not be committed.
 */
const char *cib_remove_resources(struct cib_draft *draft, const struct words *ids);

/* The same for ids up to NULL, as a patch for free(): "" if nothing changes, NULL with a reason. */
char *cib_removal_patch(const xmlNode *cib, const char *const ids[], char why[REASON_MAX]);

#endif
