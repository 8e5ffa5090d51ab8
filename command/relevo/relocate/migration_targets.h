/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker learns that a host lacks a VM's definition, network or storage only when the migration
 * or the start fails there, and then the VM is down. So the command looks first.
 */
#ifndef RELEVO_MIGRATION_TARGETS_H
#define RELEVO_MIGRATION_TARGETS_H

#include "cli/common.h"
#include "relocate/service_moves.h"

/*
 * Refuses if a VM would move to a host that lacks its definition or another need, or does not reach
 * its shared storage. A host that cannot be asked is no reason, because these commands do not
 * require ssh. A VM that stops needs the definition on its present host too, and with `fails_back`
 * each VM does.
 */
enum exit_code migration_targets_check(
	const struct service_moves *services, const xmlDoc *cib, bool fails_back);

/* The same without a refusal: for each service, NULL or the reason and its remedy. In the arena. */
const char **migration_targets_find_faults(
	const struct service_moves *services, const xmlDoc *cib, bool fails_back);

#endif
