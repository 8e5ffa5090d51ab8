/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that a replica can move without a loss of data. */
#ifndef RELEVO_CHANGE_REPLICA_CHECK_H
#define RELEVO_CHANGE_REPLICA_CHECK_H

#include "cli/message.h"
#include "remote/plan.h"
#include "verbs/change/change_replica_state.h"

/* Refuses storage and devices that would not follow the replica, or that others use. */
enum exit_code replica_check_guest(const struct guest *guest);

/* Refuses if DRBD's files or the old volumes are not the VM's alone. */
enum exit_code replica_check_sources(const struct replica_move *move);

/*
 * Refuses a target that cannot hold the replica or run the VM, and adds the checks that run there.
 * Fills in the new volumes and addresses.
 */
enum exit_code replica_check_target(struct replica_move *move, struct plan *plan);

#endif
