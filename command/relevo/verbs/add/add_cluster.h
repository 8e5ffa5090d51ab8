/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The resources and constraints of a new VM. */
#ifndef RELEVO_ADD_CLUSTER_H
#define RELEVO_ADD_CLUSTER_H

#include <libxml/tree.h>

#include "cli/message.h"
#include "verbs/add/add_context.h"

/*
 * Writes what the cluster gets: guest, mirror, and what ties them, as the model has it. Refuses an
 * id that the cluster has already.
 */
enum exit_code add_write_cluster(struct add *add);

/* The guest that --like names, or the first one on a mirror; NULL: there is none. */
const xmlNode *add_find_model(const xmlNode *cib, const char *like);

#endif
