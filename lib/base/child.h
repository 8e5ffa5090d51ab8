/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A child is another program that runs for an action and cannot outlast its deadline: it is
 * ended, or abandoned if it cannot be. It also dies with the agent that started it.
 */
#ifndef RELEVO_CHILD_H
#define RELEVO_CHILD_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "deadline.h"

struct child {
	const char *const *argv; /* argv[0] as for program_find(); ends with NULL */
	const char *input;       /* goes to its standard input, or NULL */
	const char *guard;       /* state that remembers an abandoned one, or NULL */
	bool alone;              /* what it has started ends when it does */
	bool light;              /* cheaper to start, but a disk that hangs holds the caller, too */
	int all;                 /* a descriptor that takes all that it says; 0: none */
	int stop;                /* one that ends it once it can be read: -ECANCELED; 0: none */

	/* Gets its standard output piece by piece, however long that is; NULL: `output` does. */
	void (*take)(void *data, const char *bytes, size_t size);
	void *data;

	int status;         /* its exit code, or 128 and the signal that ended it */
	bool abandoned;     /* could not be killed and was left behind */
	char output[20736]; /* the start of its standard output */
	char first[256];    /* the first line of its standard error */
	char error[256];    /* the last one */
	char errors[1024];  /* the end of it, several lines */
};

/*
 * Runs the child until it ends by itself (0; look at `status`) or the work of `deadline` must
 * have ended (-ETIMEDOUT). Then its process group gets SIGTERM, a quarter of a second later
 * SIGKILL, and if it is still there half a second later (a process in D state) it is abandoned
 * and noted under `guard`. While a noted one lives no second is started: -EBUSY. Other -errno:
 * it could not be started, or program_find() says why there is no such program.
 */
int child_run(struct child *child, const struct deadline *deadline);

/*
 * child_run() of one whose whole standard output counts, up to `most` bytes: `ret_text` ends with
 * '\0' and is the caller's to free. Unless 0 is returned there is none; -EFBIG: it said more.
 */
int child_capture(struct child *child, const struct deadline *deadline, size_t most,
	char **ret_text, size_t *ret_size);

/* Where programs are on every system. */
#define PROGRAM_FOLDERS "/usr/sbin:/usr/bin:/sbin:/bin"

/*
 * The absolute path of `name`: itself, or where PATH has it first. 0; -ENOENT when it is not there,
 * -EACCES when it is, but nobody may run it, -EINVAL for a name that is empty or a relative path.
 */
int program_find(const char *name, char ret[PATH_MAX]);

/* Output of any length, one line at a time, in little memory. */
struct lines {
	void (*take)(void *data, const char *line); /* gets each line, without its end */
	void *data;

	char line[4096]; /* what has come of the next one; the rest of a longer one is dropped */
	size_t used;
};

/* Takes the next piece of the text. `lines` is a struct lines, for struct child to call this. */
void lines_add(void *lines, const char *bytes, size_t size);

#endif
