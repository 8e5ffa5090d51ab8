/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the agent saves of a running balancer in its state file (state.h): "process" (the main one),
 * "binary", "config", "pid_file", "socket", "log", while something is wrong "degraded" and "since",
 * and during a long reload "reloading", the second when monitor first met it.
 */
#ifndef RELEVO_BALANCER_RECORD_H
#define RELEVO_BALANCER_RECORD_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

#include "balancer_process.h"
#include "base/deadline.h"

/* Reads state file `name` into `ret`. 1; 0 if there is none, or -EBADMSG: `ret` is unchanged. */
int balancer_record_load(struct balancer *ret, const char *name);

/*
 * Saves the balancer and its problem (NULL: none). 1 if the file had another problem or none, so
 * that this one is to be logged; 0 if not; -errno when the file cannot be written.
 */
int balancer_record_save(const struct balancer *balancer, const char *problem, const char *name);

/*
 * The path of a file that the agent makes for this instance: STATE_DIR/NAME and `ending`. Of a long
 * name only the start and a checksum are used, because the path of a socket must be short.
 */
void balancer_record_path(const char *name, const char *ending, char ret[PATH_MAX]);

/*
 * A lock that start, stop and reload of the same balancer take, because a person may call them
 * while the cluster does. It is released when the process that holds it ends.
 */

struct balancer_lock {
	int fd; /* -1: not held */
	char path[PATH_MAX];
};

/*
 * Waits for the lock of the instance with state file `name`. 0; -EBUSY if another process still
 * holds it at the deadline; or another -errno.
 */
int balancer_lock_take(
	struct balancer_lock *ret, const char *name, const struct deadline *deadline);

/* Releases the lock and removes its file. Does nothing if it is not held. */
void balancer_lock_drop(struct balancer_lock *lock);

#define auto_balancer_lock __attribute__((cleanup(balancer_lock_drop)))

/*
 * A balancer in a chroot(2) finds /dev/log only if there is one in that folder. Where the syslog
 * daemon has not made one, the agent mounts that of the node there, as Debian's haproxy.service
 * does.
 */

/*
 * True if the configuration names /dev/log and `worker` lacks it. Then the place for the mount is
 * in `balancer`, and a previous mount has ended.
 */
bool balancer_log_place(struct balancer *balancer, pid_t worker);

/* Mounts it at that place. 0 or -errno. */
int balancer_log_mount(struct balancer *balancer);

/* Ends that mount, if there is one. */
void balancer_log_unmount(struct balancer *balancer);

#endif
