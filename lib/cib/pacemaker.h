/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs pacemaker's tools, as it has no C interface that other projects may use, and says what their
 * ends mean in each of its versions.
 */
#ifndef RELEVO_PACEMAKER_H
#define RELEVO_PACEMAKER_H

#include <stdbool.h>
#include <stddef.h>

#include "base/deadline.h"
#include "base/log.h"

/* The words of calls that several programs make. */
#define PACEMAKER_CIB "cibadmin", "--query", "--local"
/* Without --verbose it shows only the oldest success (pacemaker 2.1.5). */
#define PACEMAKER_FENCINGS(node) "stonith_admin", "--history", node, "--verbose", "--output-as=xml"

enum pacemaker_end {
	PACEMAKER_DONE,
	PACEMAKER_NO_SUCH, /* there is no such resource, attribute or element */
	PACEMAKER_AWAY,    /* pacemaker does not run here, or not for this user */
	PACEMAKER_FAILED,
};

struct pacemaker_call {
	const char *const *argv; /* argv[0] is the tool's name; ends with NULL */
	const char *input;       /* or NULL */
	bool light;              /* as that of struct child */

	int status;           /* its exit code */
	size_t size;          /* of its output, if that was asked for */
	char said[256];       /* its last line on standard error, or why it did not run */
	char why[REASON_MAX]; /* unless it is done: the same, with its name and its exit code */
};

/*
 * An enum pacemaker_end, or -errno as child_run(). Unless `ret_text` is NULL it gets all of the
 * output of a tool that has ended by itself, for free().
 */
int pacemaker_run(struct pacemaker_call *call, const struct deadline *deadline, char **ret_text);

/*
 * For a caller that needs no details: 1 and the output as above, 0 if there is no such resource,
 * attribute or element, or -errno and `why`.
 */
int pacemaker_ask(const char *const argv[], const struct deadline *deadline, char **ret_text,
	char why[REASON_MAX]);

/* The cluster's name for this node, which the host's name need not be. False: it does not tell. */
bool pacemaker_own_name(char *ret, size_t size, const struct deadline *deadline);

/* True in an agent that Pacemaker has called. */
bool pacemaker_is_caller(void);

/* True if this host has a saved CIB. It starts no process. */
bool pacemaker_has_cib(void);

#endif
