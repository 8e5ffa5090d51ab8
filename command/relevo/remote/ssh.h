/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs commands on this host with sh, and on other hosts with ssh. */
#ifndef RELEVO_SSH_H
#define RELEVO_SSH_H

#include <stddef.h>

#include "base/deadline.h"
#include "base/log.h"

#define PLAN_HOSTS 8

/* A line of shell on one host. */
struct host_call {
	const char *host;  /* its name in the cluster, by which ssh finds it */
	const char *line;  /* may be several, of which the first that fails ends it */
	const char *input; /* what it reads, or NULL */
	int stop;          /* as that of struct child */

	/* Gets its standard output piece by piece; NULL: it comes to `text`. */
	void (*take)(void *data, const char *bytes, size_t size);
	void *data;

	int status; /* its exit code; -1: it did not run, or not to its end */
	char why[REASON_MAX];
	char *text; /* what it said, for free(); never NULL after the call */
	size_t size;
};

/*
 * Runs all at once and waits for them: on the host called `self` by sh, on others by ssh as the
 * user has set that up, which asks nothing.
 */
void host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline);

/* Ends the connections that ssh keeps open between two calls. */
void ssh_disconnect(const char *self, const char *hosts);

#endif
