/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a VM from the cluster and its hosts. */
#ifndef RELEVO_GUEST_READ_H
#define RELEVO_GUEST_READ_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/shell.h"

/* Reads a VM, and reports a failure. It also succeeds if only parts of the VM remain. */
enum exit_code guest_read(struct guest *ret, const char *name);

/* The same, but it leaves out the hosts that are down, instead of refusing. */
enum exit_code guest_read_online(struct guest *ret, const char *name);

/*
 * Reads only a VM's hosts and their copies of its definition, for a command that concerns all VMs
 * and has read the cluster already. Refuses if one of the hosts is down.
 */
enum exit_code guest_read_definitions(struct guest *ret, const char *self, xmlDoc *cib,
	xmlDoc *monitor, const xmlNode *primitive);

/* What the user has said about the hosts of a new VM. Each may be NULL. */
struct guest_wish {
	const char *hosts; /* "a,b" */
	const char *zone;
	const char *like; /* a VM whose hosts are wanted */
};

/*
 * The same for a VM that will be created. Its hosts are the candidates: those that the user wants,
 * or else the VM hosts in this host's zone that are online and have libvirt. There are at least
 * two, unless the user has chosen a single one or the cluster has no other.
 */
enum exit_code guest_read_new(struct guest *ret, const char *name, const struct guest_wish *wish);

/* The query for the VM's files, DRBD's files, and what libvirt knows about `domain` unless that is
 * "". */
struct commands guest_facts_command(const struct guest *guest, const char *domain);

/* Runs a query on all of the VM's hosts, and reports a failure. The replies are in the arena. */
enum exit_code guest_ask_hosts(const struct guest *guest, struct commands query, const char *ret[]);

/* True for a VM without failover, on the local disks of its one host; also for such a new VM. */
bool guest_is_local(const struct guest *guest);

/*
 * True if the paths of its disks lead to other data on other hosts. That is false for a VM without
 * failover on a SAN, if the other hosts did not see that when the VM was added.
 */
bool guest_has_private_disks(const struct guest *guest);

/* Reduces such a new VM to some of its hosts, without another query. */
void guest_keep_hosts(struct guest *guest, const struct words *hosts);

/* Reads only what the cluster knows of a VM. This also works while one of its hosts is down. */
enum exit_code guest_locate(struct guest *ret, const char *name);

#endif
