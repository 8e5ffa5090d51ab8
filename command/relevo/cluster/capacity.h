/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether N+1 holds: whether all VMs that run still fit if any one host fails. Pacemaker's
 * scheduler decides, by the utilization host_memory of the nodes and the VMs.
 */
#ifndef RELEVO_CAPACITY_H
#define RELEVO_CAPACITY_H

#include "cli/common.h"

struct capacity_change {
	bool is_known; /* false if the figures are missing, or the scheduler did not answer */
	bool holds;    /* after the change, each VM would have a host and room after any failure */
	bool is_worse; /* after a failure, a VM would lack memory that has it now */
	bool stops_vm; /* even without a failure, the cluster would not run a VM, or would stop one
			*/
	bool may_move_vm;   /* at once; capacity_check_moves() finds out */
	struct words lines; /* sentences for the user, also if N+1 holds or is unknown */
};

/*
 * Compares the <cib> of the cluster with a copy that has a planned change. `hosts` are the nodes
 * whose failure is tried, such as "a b"; NULL: all VM hosts.
 */
struct capacity_change capacity_compare(
	const xmlNode *before, const xmlNode *after, const char *hosts);

/*
 * True if one more failure would cost quorum while the nodes `absent`, up to NULL, are off. False
 * if Corosync does not answer.
 */
bool capacity_risks_quorum(const xmlNode *cib, const char *const absent[]);

/*
 * Adds a sentence to `lines` for each VM that would migrate because of the planned change to the VM
 * `name`. Refuses if one would restart or stop.
 */
enum exit_code capacity_check_moves(
	const xmlNode *before, const xmlNode *after, const char *name, struct words *lines);

#endif
