/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Removes resources from the CIB, with every reference to them. */
#ifndef RELEVO_CIB_REMOVE_H
#define RELEVO_CIB_REMOVE_H

#include <libxml/tree.h>

#include "base/log.h"

/*
 * The patch for `cibadmin --patch` that takes these resources (up to NULL) out of the CIB, and all
 * that names them; where something names others, too, only their part. For free(); "" if there is
 * nothing. NULL and why: others are made of their parts. Pure.
 */
char *cib_removal_patch(const xmlNode *cib, const char *const ids[], char why[REASON_MAX]);

#endif
