/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Moves services away and back, for move, drain and drill. The services return whatever happens to
 * this process.
 */
#ifndef RELEVO_RELOCATE_H
#define RELEVO_RELOCATE_H

#include <stdbool.h>

#include "relocate/relocation.h"

/* Sets the nodes to drain, from the site or node that the record names. */
enum exit_code relocate_choose_site(struct relocation *relocation);

/* Refuses if an activity in `cib` is in conflict (cluster/activities/conflicts.h). `output` gets
 * warnings. */
enum exit_code relocate_check_conflicts(
	const struct relocation *relocation, const xmlDoc *cib, FILE *output);

/* Records what a modified CIB, and the loss of `fence_target`, would do to each service. */
enum exit_code relocate_predict(const struct relocation *relocation, xmlDoc *cib);

/*
 * The first change of a move, a drain or a drill: prepares its migrations. It checks for conflicts
 * again, because the user may have answered the prompt hours later.
 */
enum exit_code relocate_start(struct relocation *relocation);

/*
 * Waits until the cluster has been idle for `grace_ms`, and old connections have ended. Returns 0
 * or -errno.
 */
int relocate_await_idle(struct relocation *relocation, long grace_ms);

/* Sets the times of constraints that begin now, and keep the services away for `limit_ms`. */
void relocate_set_times(struct relocation *relocation);

/* Sets the times of constraints that fail the services back immediately. */
void relocate_set_failback_times(struct relocation *relocation);

/*
 * Waits until all services have left, after the caller has written the constraints. Reports a
 * failure or a signal, and returns false.
 */
bool relocate_away(struct relocation *relocation);

/* Waits until nodes and DRBD resources are healthy. Returns 0 or -errno, such as -EINTR. */
int relocate_await_health(struct relocation *relocation);

/* After a drill's failback was refused: ends the drill, and leaves the services where they are. */
void relocate_cancel_failback(struct relocation *relocation);

/*
 * Fails back the services that are not on their `home`. Waits for healthy nodes and DRBD resources,
 * writes the failback constraints, and at the end of a drain removes the constraints that keep the
 * services away. Returns 0; -EINPROGRESS if the cluster finishes by itself; or another -errno, such
 * as -EINTR, if nothing was changed. -ENXIO means that a host cannot run its VM.
 */
int relocate_fail_back(struct relocation *relocation);

/* Removes the constraints of a drain. Reports a failure, and returns -errno. */
int relocate_release_drain(void);

/*
 * Moves each service that has a change to its `home`, whatever that does to other services, and
 * removes the constraints. A second signal leaves the rest to the cluster. Reports a failure,
 * which is a problem if not all services have arrived.
 */
enum exit_code relocate_move(struct relocation *relocation);

/*
 * Fails over and back. SIGINT, SIGTERM and SIGHUP end the failover early. Another signal, during
 * the failback, leaves the rest to the cluster. Problems are stored in the record. Returns false if
 * there is a conflict or the CIB refused the constraints, so that nothing was changed.
 */
bool relocate_round_trip(struct relocation *relocation);

#endif
