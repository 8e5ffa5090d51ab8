/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cause of a failure in what a fence agent has written to standard error. Pure. */
#ifndef RELEVO_AGENT_REASON_H
#define RELEVO_AGENT_REASON_H

#include "base/log.h"

/* The agents of the package fence-agents end each failure with a line that has these words. */
#define AGENT_USAGE_WORDS "Please use '-h' for usage"

/* Returns `ret`. */
const char *agent_find_reason(const char *errors, char ret[REASON_MAX]);

/* drbdadm ends a failure with the command that it has run, which may include the shared secret. */
#define DRBDADM_LAST_WORDS "Command 'drbdsetup"

/* The last whole line before those words. `errors` may begin in the middle of a line. */
void drbdadm_find_reason(const char *errors, char ret[REASON_MAX]);

#endif
