/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs commands on this host with sh, and on other hosts with ssh. */
#ifndef RELEVO_SSH_H
#define RELEVO_SSH_H

#include "cli/common.h"
#include "remote/shell.h"

#define PLAN_HOSTS CLUSTER_HOSTS_MAX /* the size of a table with a row for each host */

#define SSH_REPLY_MAX (16 << 20) /* bytes of a reply that is collected */

struct host_call {
	const char *host; /* its name in the cluster, by which ssh finds it */
	struct commands commands;
	const char *input; /* standard input, or NULL */
	/* Receives the reply piece by piece. NULL: the reply is collected in `text`. */
	void (*take)(void *data, const char *bytes, size_t size);
	void *data;
	int stop; /* as in struct child */

	int status; /* the exit code; -1: the commands did not run, or not to their end */
	char why[REASON_MAX];
	char *text; /* the reply, for free(); never NULL after the call */
	size_t size;
};

/*
 * Makes the calls in parallel and waits for them. `self` is this host's name. ssh runs with the
 * user's configuration, and never prompts. What a login script prints is not part of the reply.
 */
void host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline);

/* Makes one call. Returns the reply for free(), or NULL and the reason. `why` may be NULL. */
char *host_run(const char *self, const char *host, struct commands commands, long timeout_ms,
	char why[REASON_MAX]);

/*
 * If `host` does not answer by its name, tries its addresses in the text of corosync.conf, and uses
 * one that works for all later calls. Its host key must be the one that is known for the name.
 */
void ssh_find_working_link(const char *self, const char *host, const char *corosync_conf);

/* Closes the connections that ssh keeps open between calls. `hosts` is a list such as "a b". */
void ssh_disconnect(const char *self, const char *hosts);

#endif
