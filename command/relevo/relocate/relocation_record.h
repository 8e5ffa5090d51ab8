/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What was observed during a relocation, for the report of a drill. */
#ifndef RELEVO_RELOCATION_RECORD_H
#define RELEVO_RELOCATION_RECORD_H

#include <time.h>

#include "base/log.h"
#include "cluster/cluster_tools.h"
#include "relocate/probe.h"
#include "relocate/service_moves.h"

struct relocation_record {
	const char *what, *name;     /* "move", "g1" */
	char from[CLUSTER_NAME_MAX]; /* the node whose view the clients are */
	time_t begun;

	/* Of CLOCK_MONOTONIC in ms; 0: it did not come to that. */
	long long asked;    /* the services have to leave */
	long long fenced;   /* the node of a cut is off */
	long long started;  /* all run elsewhere */
	long long away;     /* ... and they are served */
	long long returned; /* they have to come back */
	long long home;     /* all have */

	long reset_ms; /* how long the node's watchdog took to reset it; 0: not measured */

	char problem[REASON_MAX]; /* the first thing that went wrong; "": nothing */
	struct service_moves services;
	struct probe client;
};

#endif
