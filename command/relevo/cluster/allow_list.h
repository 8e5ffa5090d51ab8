/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Recognises the location constraint in which relevo lists the hosts of a resource. Pure. */
#ifndef RELEVO_ALLOW_LIST_H
#define RELEVO_ALLOW_LIST_H

#include "cli/common.h"

/* In the id of each entry. It tells them from the expressions of other rules. */
#define ALLOW_LIST_ENTRY ".allows."

/* The ends of the constraint's id. */
#define ALLOW_LIST_FIXED ".allowed-hosts"
#define ALLOW_LIST_POOL  ".allowed-pool"
#define ALLOW_LIST_LOCAL ".allowed-local"

/* The <rsc_location> with the allow list of a resource or of its group or clone, or NULL. */
const xmlNode *allow_list_find(const xmlNode *resource);

/* False for NULL. */
bool allow_list_is_pool(const xmlNode *location);
bool allow_list_is_local(const xmlNode *location);

/*
 * The host of a VM that has no failover by intent, because its disks are on that host alone. NULL
 * for any other resource, also for a VM that has merely lost its other hosts.
 */
const char *allow_list_local_host(const xmlNode *resource);

/* For a VM that has an allow list: true if that list, and nothing else, keeps it off the host. */
bool allow_list_is_only_ban(const xmlNode *vm, const char *host);

/*
 * True if `node` is a VM host of the VM's zone, and only its absence from the VM's pool list keeps
 * the VM off it. relevo join adds it.
 */
bool allow_list_lacks(const xmlNode *vm, const xmlNode *node);

#endif
