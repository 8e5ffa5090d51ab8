/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Makes a program of a resource agent's description. It keeps the OCF resource agent API 1.1, and
 * also serves heartbeat's haresources and people at a shell.
 */
#ifndef RELEVO_AGENT_H
#define RELEVO_AGENT_H

#include "resource_agent.h"

/*
 * Runs the action that `argv` names and returns the exit code. Stop and monitor run in spite of a
 * fault in the parameters, so that they can look at the evidence first.
 */
int agent_main(const struct ra_agent *agent, int argc, char **argv);

/*
 * Sets the exit reason for the case that the action's timer aborts it, or restores the general one
 * with NULL. A step that waits until the deadline needs this, because a stalled host may not let it
 * report in time. The text is not copied.
 */
void agent_set_timeout_reason(const char *reason);

/* Removes the state of an instance that has stopped; if that fails, it is a line in the log. */
void agent_forget(const struct call *call);

#endif
