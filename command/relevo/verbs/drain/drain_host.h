/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Drains one host or site, and brings its services back. */
#ifndef RELEVO_DRAIN_HOST_H
#define RELEVO_DRAIN_HOST_H

#include "cli/common.h"

struct drain_options {
	bool yes, end, upgrade, print;
	long limit; /* ms that draining or failing back may take */
	const char *command;
};
extern struct drain_options drain_options;

enum drain_action {
	DRAIN_PREVIEW, /* prints the effect on services, or why it is unsafe */
	DRAIN_CONFIRM, /* the same, then prompts and drains the host */
	DRAIN_START,   /* drains the host without a description */
	DRAIN_END,     /* waits for healthy nodes and replicas, and fails back */
	DRAIN_RETURN,  /* the same, but waits even if the host was not drained */
};

/* Performs one action on a host or a site, and reports a failure. */
enum exit_code drain_host(const char *name, enum drain_action action);

#endif
