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

/* Bytes of memory that a host has left if it runs all guests that it may, and this one with
 * `wanted`.
 */
long long guest_memory_left(const struct guest *guest, int host, long long wanted);

/* Words to follow that figure: what the host needs it for, and whether that is enough. */
const char *guest_memory_rest(const struct guest *guest, int host, long long left);

/* Refuses more memory than one of its hosts has at all. */
enum exit_code guest_check_memory(const struct guest *guest, long long wanted);

#endif
