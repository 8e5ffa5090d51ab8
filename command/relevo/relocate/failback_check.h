/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps a failback from sending a VM to a host that cannot run it. The constraints of a drill
 * expire, so a drill bans the VM from that host until the administrator has repaired it. Both
 * functions report the VMs, and return false if there are any.
 */
#ifndef RELEVO_FAILBACK_CHECK_H
#define RELEVO_FAILBACK_CHECK_H

#include "cli/common.h"
#include "relocate/relocation.h"
#include "relocate/service_moves.h"

/* Checks the moves that the scheduler predicts for `cib`. */
bool failback_check_moves(
	struct relocation *relocation, const struct service_moves *moves, const xmlDoc *cib);

/*
 * Checks the former host of each VM while a drill still keeps the VMs away, because a VM without
 * stickiness returns as soon as it may. The scheduler predicts no move to a host on standby.
 */
bool failback_check_homes(struct relocation *relocation);

#endif
