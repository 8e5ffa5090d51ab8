/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The constraints of a VM and its DRBD clones while a replica moves. */
#ifndef RELEVO_CHANGE_REPLICA_CIB_H
#define RELEVO_CHANGE_REPLICA_CIB_H

#include "cli/common.h"
#include "remote/shell.h"
#include "verbs/change/change_replica_state.h"

/* A copy of the CIB with the constraints after the move, in the arena. */
xmlDoc *replica_cib_preview(const struct replica_move *move);

/* Refuses constraints that the move does not rewrite, and that would block it or restart the VM. */
enum exit_code replica_cib_check(const struct replica_move *move, xmlDoc *preview);

/* The constraint that makes the old host the VM's home, or NULL. */
const xmlNode *replica_cib_old_home(const struct replica_move *move);

/* Commands that let the VM and its clones run only on the kept host. */
struct commands replica_cib_restrict(const struct replica_move *move);

/* The command that adds the target to the allow lists of these resources. */
struct commands replica_cib_allow(const struct replica_move *move, const struct words *resources);

#endif
