/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Has the node of a drill fenced. */
#ifndef RELEVO_RELOCATION_FENCING_H
#define RELEVO_RELOCATION_FENCING_H

#include "relocate/relocation.h"

/* Makes `fence_target` fail, and waits until it is fenced. Returns 0 or -errno. */
int relocate_fail_node(struct relocation *relocation);

/*
 * Waits until the cluster has lost and fenced the record's node. Returns 0, or records the problem
 * and returns -errno.
 */
int relocate_await_fencing(struct relocation *relocation);

#endif
