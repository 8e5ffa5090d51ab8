/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What one node sees at the path of a VM's definition on another node is not always what the agent
 * there will see: the cluster may give that agent other parameters, or mount a file system first.
 */
#ifndef RELEVO_DEFINITION_PATH_H
#define RELEVO_DEFINITION_PATH_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "guest/guest_claim.h"

/* False if the CIB rules out both, or if no cluster runs here. True if the CIB cannot be read. */
bool definition_path_may_vary(const struct domain_claim *claim, const struct deadline *deadline);

/* The first cause alone: the VM's parameters depend on the node or on the operation. */
bool definition_path_has_rules(const xmlNode *primitive);

/* The second cause alone: a resource may mount a file system that contains the path. */
bool definition_path_may_be_mounted(const xmlNode *cib, const char *config);

#endif
