/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks with the kernel's socket tables that clients can reach each listener of a balancer. */
#ifndef RELEVO_BALANCER_LISTEN_H
#define RELEVO_BALANCER_LISTEN_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "balancer_process.h"
#include "base/deadline.h"

/*
 * BALANCER_FAILED and the reason only if it is certain that a listener of `worker` does not get all
 * its connections: another process takes them, or its link or its file is gone. What cannot be
 * known is no failure, but is in the trace. BALANCER_NO_LISTENER if the kernel shows none.
 */
enum balancer_result balancer_listen_check(const struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX]);

/*
 * Finds another process that listens where the configuration does, too, and names it in `ret`.
 * False if there is none.
 */
bool balancer_listen_find_rival(const struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char *ret, size_t size);

/*
 * Adds to HAProxy's message, which ends with "[ADDRESS:PORT]", which process listens there; false
 * if none does.
 */
bool balancer_listen_add_holder(char reason[BALANCER_REASON_MAX], const struct deadline *deadline);

#endif
