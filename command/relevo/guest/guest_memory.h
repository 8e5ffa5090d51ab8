/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The memory of a VM, and whether the hosts have room for it. */
#ifndef RELEVO_GUEST_MEMORY_H
#define RELEVO_GUEST_MEMORY_H

#include "cli/common.h"
#include "guest/cib_entries.h"
#include "guest/guest.h"

/* The bytes of memory with which a VM of this definition starts; 0 if it cannot be parsed. */
long long guest_defined_memory(const char *xml);

/* False if the VM's utilization host_memory is not left to its agent, which counts the maximum. */
bool guest_counts_maximum(const xmlNode *primitive);

/*
 * Ask whether N+1 holds with a new VM, or when the VM has `wanted` bytes. `ret_lines` gets the
 * answer for the user. They refuse only if the cluster would not run all VMs even without a
 * failure, or would restart one.
 */
enum exit_code guest_check_room(
	const struct guest *guest, const struct cib_entries *entries, struct words *ret_lines);
enum exit_code guest_check_growth(
	const struct guest *guest, long long wanted, struct words *ret_lines);

/* Refuses an amount that exceeds the total memory of one of the VM's hosts. */
enum exit_code guest_check_memory(const struct guest *guest, long long wanted);

#endif
