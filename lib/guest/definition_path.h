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

/* The same for a CIB that has been read. */
bool definition_path_may_vary_in(const xmlNode *cib, const char *instance, const char *config);

#endif
