/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A resource agent manages one kind of resource. Each program describes by this structure which
 * parameters and actions it has; agent_main() runs them, and metadata.h prints them.
 */
#ifndef RELEVO_RESOURCE_AGENT_H
#define RELEVO_RESOURCE_AGENT_H

#include <stdbool.h>

#include "base/deadline.h"
#include "ocf.h"
#include "param.h"

#ifndef RELEVO_VERSION
#define RELEVO_VERSION "unknown"
#endif

#define AGENT_POSITIONAL 4

/* A call is one action on one instance as the caller asked for it; agent_main() fills it. */
struct call {
	const char *action;
	const char *instance;     /* OCF_RESOURCE_INSTANCE, else the first positional's value */
	char state[160];          /* name for state.h: "vip-web" */
	bool probe;               /* a monitor that does not recur */
	bool recurring;           /* a monitor that does; any other action is neither */
	bool positional;          /* heartbeat calls: parameters by position */
	long check_level;         /* OCF_CHECK_LEVEL */
	struct deadline deadline; /* of OCF_RESKEY_CRM_meta_timeout, else the advertised timeout */
	struct param_fault fault; /* in stop and monitor there may be one; else .code is 0 */
	bool idle; /* a monitor that fails has seen that it neither serves nor writes */
};

/* Times are in seconds, as metadata prints them. A row without a name ends the table. */
struct ra_action {
	const char *name;
	enum ocf (*run)(void);
	int timeout, interval, depth;
	const char *role; /* of a promotable clone's instance that it recurs in, or NULL */
};

struct ra_agent {
	const char *name, *summary, *text;
	/* For the manual page: NAME=VALUE as a user would set them, and options of its clone or
	 * NULL. */
	const char *example, *clone;
	const struct param *params;
	const struct ra_action *actions;
	struct call *call;
	/* Parameters that haresources gives by position: NAME::first::second. */
	const char *positional[AGENT_POSITIONAL];
	/* Those that the first of these gives with slashes between: first/second; or none. */
	const char *joined[AGENT_POSITIONAL];
	/* Looks for faults that one row cannot see, without a look at the system; may be NULL. */
	void (*check)(struct param_fault *fault);
};

/* The action called `name`, or NULL. */
const struct ra_action *agent_find_action(const struct ra_agent *agent, const char *name);

#endif
