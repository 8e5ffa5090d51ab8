/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Removes resources from the CIB, with every reference to them. */
#ifndef RELEVO_CIB_REMOVE_H
#define RELEVO_CIB_REMOVE_H

#include <libxml/tree.h>

#include "base/log.h"

/*
 * The patch for `cibadmin --patch` that removes these resources (up to NULL) and all references to
 * them. An element that also refers to other resources is only trimmed. Returns the patch for
 * free(), or "" if nothing changes. Returns NULL and a reason if other resources reuse their parts.
 * Pure.
 */
char *cib_removal_patch(const xmlNode *cib, const char *const ids[], char why[REASON_MAX]);

#endif
