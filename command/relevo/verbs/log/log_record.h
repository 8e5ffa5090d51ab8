/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parses a line that relevo_print_history has selected from a host's logs. Pure. */
#ifndef RELEVO_LOG_RECORD_H
#define RELEVO_LOG_RECORD_H

#include <stdbool.h>

enum record_kind {
	RECORD_NODE_LOST, /* `node` has left the membership */
	RECORD_NODE_BACK,
	RECORD_SHUTDOWN, /* Pacemaker on `node` was told to stop */
	RECORD_STARTED,  /* Pacemaker on `node` has started */
	RECORD_QUORUM_LOST,
	RECORD_QUORUM_GAINED,
	RECORD_FENCED,     /* `node`; `word` is the action, and `text` the node that did it */
	RECORD_NOT_FENCED, /* the same, but `text` is the reason */
	RECORD_PLANNED,    /* the scheduler takes `resource` away from `node` */
	RECORD_SUCCEEDED,  /* the action `word` of `resource` on `node` */
	RECORD_FAILED,     /* the same; `text` is the result and its reason */
	RECORD_REPLICA,    /* of the DRBD `resource` on `node`; `text` has its codes, or is "" */
	RECORD_DEGRADED, /* a monitor has found `resource` so on `node`; `text` as for a failure */
	RECORD_HOST_FAULT, /* the health check of `node` has found `text` */
	RECORD_HOST_REPAIRED,
	RECORD_HOST_GIVES_UP, /* it sends `resource` elsewhere because of `text` */
	RECORD_COMMAND,       /* the user `word` runs `text`; `resource` is the process */
	RECORD_COMMAND_ENDS,  /* that process exits with the status `word` */
};

struct log_record {
	enum record_kind kind;
	long long ms;     /* since 1970, by the clock of its host */
	const char *host; /* whose log has the line */
	int number;       /* keeps the order of records with the same time */
	char node[256], resource[256], word[64], text[512];
};

/* The line begins with its time, in seconds since 1970. False if it records nothing of the above.
 */
bool log_record_parse(const char *line, const char *host, struct log_record *ret);

#endif
