/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The resources and constraints of a new VM. */
#ifndef RELEVO_ADD_CLUSTER_H
#define RELEVO_ADD_CLUSTER_H

#include <libxml/tree.h>

#include "cli/message.h"
#include "verbs/add/add_context.h"

/*
 * Builds the CIB entries of the VM and its DRBD resource, and the constraints between them.
 * Refuses a name that the CIB already has.
 */
enum exit_code add_write_cluster(struct add *add);

/* The VM that --like names, or else the first VM on DRBD. NULL if there is none. */
const xmlNode *add_find_model(const xmlNode *cib, const char *like);

#endif
