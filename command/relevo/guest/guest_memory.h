/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The memory that each host has left when it runs all VMs. */
#ifndef RELEVO_GUEST_MEMORY_H
#define RELEVO_GUEST_MEMORY_H

#include <libxml/tree.h>

#include "cli/message.h"
#include "guest/guest.h"

/* The bytes of memory with which a VM of this definition starts; 0 if it cannot be parsed. */
long long guest_defined_memory(const char *xml);

/* The bytes that a VM needs at least: its utilization, its parameter, or its definition. */
long long guest_counted_memory(const struct guest *guest, int host, const xmlNode *primitive);

/* The bytes of memory left on a host that runs all VMs allowed there, this one with `wanted`. */
long long guest_memory_left(const struct guest *guest, int host, long long wanted);

/*
 * The text to print after that figure: what the host needs the memory for, and whether it suffices.
 */
const char *guest_memory_remark(const struct guest *guest, int host, long long left);

/* Refuses an amount that exceeds the total memory of one of the VM's hosts. */
enum exit_code guest_check_memory(const struct guest *guest, long long wanted);

#endif
