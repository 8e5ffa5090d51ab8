/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The location constraint that keeps the scheduler to its plan for VMs whose replicas are promoted
 * early (domain_early_promotion.h). It counts only while a process on the preferred node holds
 * FAILOVER_PREFERENCE_LOCK. Otherwise the helper `constraint` deletes it. Pure.
 */
#ifndef RELEVO_START_PREFERENCE_H
#define RELEVO_START_PREFERENCE_H

#include <libxml/tree.h>
#include <stdbool.h>

/*
 * True if the constraint would decide where this VM starts, and would move nothing else. So it is
 * false if other constraints could outweigh it, or if the VM has a colocation with anything but its
 * DRBD resources.
 */
bool start_preference_suits(const xmlNode *cib, const char *node_name, const char *vm);

/*
 * The constraint as XML, for free(). `vms` has the ids of primitives, with spaces between, and is
 * cut up. NULL if the CIB lacks the node or one of the VMs.
 */
char *start_preference_write(const xmlNode *cib, const char *node_name, char *vms);

/* The next such constraint after `last` (NULL: the first), or NULL. */
const xmlNode *start_preference_next(const xmlNode *cib, const xmlNode *last);

#endif
