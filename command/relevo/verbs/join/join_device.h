/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A fence device that join adds, and the calls of its agent from this host. */
#ifndef RELEVO_JOIN_DEVICE_H
#define RELEVO_JOIN_DEVICE_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

struct join_device {
	const char *target, *agent;
	struct words params;
	const char *password_file; /* on this host, or NULL */
	const char *password;      /* from --fence, for the installed file; or NULL */
	bool finds_protocol;       /* it is from --bmc, or from the prompt */
	bool is_tested;
	struct words notes; /* what the summary says about it */
};

struct join_device_reply {
	int status; /* the agent's exit code, or -errno */
	const char *output, *reason;
};

/* A parameter's value for a step. The output of --print has no passwords: others may see it. */
const char *join_device_masked_value(const char *param);

/* The port that a pcmk_host_map has for a host, else the host's name. */
const char *join_device_port(const struct join *join, const char *map, const char *name);

/* The agent's standard input. `is_local` uses the password file that is not installed yet. */
const char *join_device_input(const struct join *join, const struct join_device *device,
	const char *action, bool is_local);

struct join_device_reply join_device_call(const char *agent, const char *input);

/* Reports a reply that is no success. `hint` may be NULL. */
enum exit_code join_device_judge(
	const struct join_device *device, struct join_device_reply reply, const char *hint);

#endif
