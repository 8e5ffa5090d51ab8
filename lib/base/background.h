/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A background process continues after the action that started it has ended. It writes a record, a
 * state file (state.h) with itself as "process".
 */
#ifndef RELEVO_BACKGROUND_H
#define RELEVO_BACKGROUND_H

#include "deadline.h"
#include "process.h"
#include "state.h"

/* For the new process: leaves the action's log, signals, session and descriptors, but for two. */
void background_detach(const char *name, int *commands, int *results);

/*
 * Starts one, which calls `begin` and, after that has returned 0, `work`, and ends. What `begin`
 * has returned, or another -errno.
 */
int background_start(const char *name, int (*begin)(void *data), void (*work)(void *data),
	void *data, const struct deadline *deadline);

/* Reads the record and its process. 0, -ENOENT or another -errno. */
int background_load(const char *record, struct state *ret, struct process *ret_process);

#endif
