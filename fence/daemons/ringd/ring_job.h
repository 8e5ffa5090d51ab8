/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A job is a helper (helper.h) that runs while the loop goes on. */
#ifndef RELEVO_RING_JOB_H
#define RELEVO_RING_JOB_H

#include <qb/qbloop.h>
#include <sys/types.h>

/* Gets 0 with the helper's answer, or -errno with the reason, as helper_ask() returns them. */
typedef void ring_job_done(void *data, int r, const char *text);

/*
 * Starts the process that keeps what DRBD 9 demands, CAP_SYS_ADMIN, while ringd, which listens on
 * the network, gives it up. All that it does is to start the helper `window`. To be called before
 * anything is open. 0 or -errno.
 */
int ring_job_keep_rights(void);

/*
 * Starts a helper with a request, whose `fields` end with NULL. The loop calls `done` once. After
 * `ms` the helper is killed, and `done` gets -ETIMEDOUT. 0, or -errno: then `done` is not called.
 */
int ring_job_start(qb_loop_t *loop, const char *helper, const char *const fields[], int ms,
	ring_job_done *done, void *data);

/*
 * Starts a helper in a process group of its own; the kernel ends it when ringd ends. Its pid or
 * -errno. `ret_to` and `ret_from` are pipes to its input and from its output that do not block.
 */
pid_t ring_job_spawn(const char *helper, int *ret_to, int *ret_from);

#endif
