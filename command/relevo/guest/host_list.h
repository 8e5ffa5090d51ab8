/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The hosts of a VM or a DRBD resource. Its allow list is a location constraint whose rule bans
 * each node that it does not name, so a node that joins later runs nothing until it is added.
 */
#ifndef RELEVO_HOST_LIST_H
#define RELEVO_HOST_LIST_H

#include "cli/common.h"

/* Stored as the suffix of the constraint's id: RESOURCE.allowed-hosts, -pool or -local. */
enum host_list_kind {
	HOST_LIST_FIXED, /* the hosts have its replicas, or the user has chosen them */
	HOST_LIST_POOL,  /* relevo join adds each host of the zone that it has prepared */
	HOST_LIST_LOCAL, /* no failover by intent: only its one host has the disks */
};

/* The cluster nodes on which all constraints together let a resource run, in the CIB's order. */
struct words host_list_of(const xmlNode *resource);

/*
 * All nodes that have its parts, and must get each change: those in its allow list, even if another
 * constraint bans them, and those that are not banned for good.
 */
struct words host_list_holders(const xmlNode *resource);

/* Without a list, a node that may be a quorum node is no holder, although its ban is temporary. */
void host_list_warn_of_skipped(const xmlNode *resource);

/* An XPath that matches as long as the allow list has the same entries, or is still missing. */
const char *host_list_unchanged_xpath(const xmlNode *resource);

/* The <rsc_location> with the allow list of a resource or of its group or clone, or NULL. */
const xmlNode *host_list_find(const xmlNode *resource);
enum host_list_kind host_list_kind(const xmlNode *location);

/* The <expression> of a host in such a list, or NULL. */
const xmlNode *host_list_entry(const xmlNode *list, const char *host);

/*
 * Appends the allow list of a top-level resource to `constraints`, and returns it. `hosts` must not
 * be empty. With `cibadmin --modify --allow-create` it is created or extended, and with `cibadmin
 * --replace` it replaces a list of the same kind.
 */
xmlNode *host_list_write(xmlNode *constraints, const char *resource, enum host_list_kind kind,
	const struct words *hosts);

/* An XPath for a host's entries in all allow lists. The last entry of a list cannot be deleted. */
const char *host_list_xpath(const char *host);

/* A ban keeps a VM off a <node> until relevo join has prepared that, in the VM's zone. */
enum host_ban { HOST_BAN_UNPREPARED, HOST_BAN_ZONE };
const char *host_list_ban_id(const xmlNode *vm, const xmlNode *node, enum host_ban kind);
void host_list_write_ban(xmlNode *cib, const xmlNode *vm, const xmlNode *node, enum host_ban kind);

/* True if the host has the first kind of ban, and another host has a newer definition than it. */
bool host_list_is_outdated(const xmlNode *vm, const char *host);

/* True for a node that runs only addresses and load balancers, and never a VM. */
bool host_list_is_director(const xmlNode *node);

/* True if relevo join has set the node up for VMs, or if some VM is not banned there. */
bool host_list_is_vm_host(const xmlNode *node);

/* The same by name, also for a remote node. */
bool host_list_may_have_vms(const xmlNode *cib, const char *node);

/* The online nodes that may have VMs, managed by the cluster or not, including remote nodes. */
struct words guest_list_online_hosts(const xmlNode *cib, const xmlDoc *monitor);

/*
 * A vacancy is an entry of a fixed allow list that names no node. It keeps the place of a host that
 * has left for the next one that joins. For a VM on DRBD, the vacant replica does that.
 *
 * Returns the name to list in place of a host, which is NULL if it is not known.
 */
const char *host_vacancy_name(const char *host);

/* Both deal with the <expression> of an entry. The second returns NULL if the list has none. */
bool host_vacancy_is_entry(const xmlNode *entry);
const xmlNode *host_vacancy_find(const xmlNode *list);

#endif
