/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Drains one host or site, and brings its services back. */
#ifndef RELEVO_DRAIN_HOST_H
#define RELEVO_DRAIN_HOST_H

#include <stdbool.h>

#include "cli/message.h"

struct drain_options {
	bool yes, end, upgrade, print;
	long limit; /* ms that services may take to leave, or to come home */
	const char *command;
};
extern struct drain_options drain_options;

enum drain_part {
	DRAIN_FORESEE, /* tells who will notice, or why it must not be */
	DRAIN_ASK,     /* the same, asks, and empties the host */
	DRAIN_EMPTY,   /* does so without a word on what moves */
	DRAIN_HOME,    /* waits until nodes and mirrors are good, and brings back what was there */
	DRAIN_RETURN,  /* the same, and waits for these also if nothing was there */
};

/* One part for a host or a site. What went wrong has been told. */
enum exit_code drain_host(const char *name, enum drain_part part);

#endif
