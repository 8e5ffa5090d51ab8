/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Work in processes of its own: parallel, one function for several numbers at once; or detached,
 * what the caller does not wait for. One that hangs in the kernel is abandoned.
 */
#ifndef RELEVO_PARALLEL_H
#define RELEVO_PARALLEL_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "deadline.h"
#include "host_name.h"

#define PARALLEL_MAX CLUSTER_HOSTS_MAX /* a process for each host */

/*
 * Calls `work` for 0 to count-1; each fills a result of `size` bytes, which comes to its place in
 * `results`. Results of processes that did not end well before the deadline are all zeros; these
 * are killed. With a count of 1 there is no further process. 0, or -errno (-E2BIG above
 * PARALLEL_MAX) and no results.
 */
int parallel_run(void (*work)(int number, void *result), int count, void *results, size_t size,
	const struct deadline *deadline);

/*
 * The same for work that may hang in the kernel, always in processes of their own and without the
 * caller's descriptors: one that cannot be killed is abandoned and noted under its guard, and
 * none is started for a guard under which one lives. `errors` has for each 0,
 * -ETIMEDOUT, -EBUSY (an earlier one lives) or -ECHILD (it died).
 */
int parallel_guarded(void (*work)(int number, void *result), int count, void *results, size_t size,
	const char *const guards[], int errors[], const struct deadline *deadline);

/*
 * Has `work` done by a new process, which is ended after `seconds`. It outlives the action: nobody
 * hears how it ends but the system log, unless the caller waits for it. Its number, or -errno.
 */
pid_t detached_run(void (*work)(void *data), void *data, unsigned seconds);

/*
 * An abandoned process hangs in the kernel (D state) and cannot be killed. It is remembered in
 * state under the name of a guard, so that the next call starts no second one that hangs as well.
 */

/* Remembers the process `pid` under `guard`; does nothing without a guard (NULL). */
void abandoned_note(const char *guard, pid_t pid);

/* True while the one noted under `guard` lives. One that has ended is forgotten. */
bool abandoned_lives(const char *guard);

/* Closes all descriptors from `first` to `last`, on kernels before 5.9 (RHEL 8) one by one. */
void descriptor_close_range(unsigned first, unsigned last);

#endif
