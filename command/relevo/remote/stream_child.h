/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A child process that reads or writes a stream of any length. A reader sees the end of its input
 * only by stream_child_finish(), so it cannot take the death of this process for the end of the
 * data.
 */
#ifndef RELEVO_STREAM_CHILD_H
#define RELEVO_STREAM_CHILD_H

#include <sys/types.h>

#include "cli/common.h"

struct stream_child {
	const char *program;
	pid_t pid;          /* 0: it does not run */
	int fd;             /* its standard input if it reads, and otherwise its standard output */
	int messages;       /* a file with everything else that it prints */
	const char *output; /* the end of that file, once the child has exited */
	bool met_lock;      /* restic has failed because the repository is locked */
};

/* These return 0, or -errno and the reason. */
int stream_child_start(
	struct stream_child *ret, const struct words *argv, bool reads, char why[REASON_MAX]);
int stream_child_finish(struct stream_child *child, char why[REASON_MAX]);

/* Interrupts the child, if it runs. */
void stream_child_abort(struct stream_child *child);

/* The same after `fd` has failed with this -errno, which is returned. Finds the reason. */
int stream_child_explain(struct stream_child *child, int error, char why[REASON_MAX]);

#endif
