/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A cluster of one node has no failover, and so needs no fencing. Pure. */
#ifndef RELEVO_SINGLE_NODE_H
#define RELEVO_SINGLE_NODE_H

#include <libxml/tree.h>
#include <stdbool.h>

bool cib_has_single_node(const xmlNode *cib);

#endif
