/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Waits for the effect of a new target-role. With --force, it switches a stopping VM off. */
#ifndef RELEVO_ROLE_WAIT_H
#define RELEVO_ROLE_WAIT_H

#include "cli/common.h"
#include "relocate/role_state.h"

/*
 * Waits until the service runs or is stopped, and prints that. EXIT_PROBLEM if it does not, and
 * `cib` and `reply` are then no longer valid.
 */
enum exit_code role_change_await(struct role_change *change, bool runs);

#endif
