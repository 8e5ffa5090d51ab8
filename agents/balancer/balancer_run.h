/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Starts, reloads and ends a balancer, and checks each time that it happened. After a failure
 * `ret_reason` says why.
 */
#ifndef RELEVO_BALANCER_RUN_H
#define RELEVO_BALANCER_RUN_H

#include "balancer_process.h"
#include "base/deadline.h"

/*
 * Has the program check its configuration. BALANCER_MISCONFIGURED and the program's own message if
 * it finds a fault; BALANCER_UNRESOLVED if that is a host name; BALANCER_MISSING if the program is
 * not installed or may not be executed.
 */
enum balancer_result balancer_check_config(const struct balancer *balancer,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX]);

/*
 * Starts it and waits until its worker listens. Folders below /run that its sockets and its pid
 * file need are made: they are gone after a boot, and its own service, which is off, had made them.
 * `files`: how many files it may open, 0 for as many as this process. It is a failure if another
 * process listens on one of its addresses, too. After a failure some of its processes may run.
 */
enum balancer_result balancer_start(struct balancer *balancer, long files,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX]);

/*
 * Reloads it and waits until a new worker listens. BALANCER_MISCONFIGURED if the reload failed and
 * its previous configuration stays in use; BALANCER_RELOADING or BALANCER_BUSY if HAProxy is not
 * ready in time, for which it may use the reserve of the deadline.
 */
enum balancer_result balancer_reload(struct balancer *balancer, const struct deadline *deadline,
	char ret_reason[BALANCER_REASON_MAX]);

/*
 * Ends all its processes: sessions have `drain` ms to end, then they are closed; to end the
 * processes it may use the reserve of the deadline. `ret_closed`: how many sessions were closed, -1
 * if that is not known.
 */
enum balancer_result balancer_end(struct balancer *balancer, long drain,
	const struct deadline *deadline, long long *ret_closed,
	char ret_reason[BALANCER_REASON_MAX]);

#endif
