/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The requested changes of `relevo change`, and the plan that makes them. */
#ifndef RELEVO_CHANGE_CONTEXT_H
#define RELEVO_CHANGE_CONTEXT_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>

#include "cli/message.h"
#include "guest/drbd_create.h"
#include "guest/guest.h"
#include "remote/plan.h"

enum change_kind {
	CHANGE_SIZE,      /* vda=+10G, vda=30G */
	CHANGE_MEMORY,    /* memory=4G */
	CHANGE_CPUS,      /* vcpus=4 */
	CHANGE_ADD_CARD,  /* net=+br1 */
	CHANGE_DROP_CARD, /* net=-52:54:00:12:34:56 */
	CHANGE_ADD_DISK,  /* disk=+20G */
	CHANGE_DROP_DISK, /* vdb=- */
	CHANGE_MOVE,      /* vda@vg-ssd */
};

struct change_request {
	enum change_kind kind;
	char disk[32];
	const char *place; /* a bridge, a MAC address or a volume group */
	long long amount;  /* bytes, or vCPUs */
	bool more;         /* so much more than now */
};

struct change {
	struct guest guest;
	struct plan plan;
	struct plan early; /* what comes before the guest's file is written */
	char *text;        /* the guest's file as it will be; NULL: as it is */
	bool has_mirror;   /* a wish adds or removes one */
	struct new_drbd made;
	FILE *news; /* takes the lines that say what will be */
};

/* Adds a line for people: "  vda     20 -> 30 GiB now". */
void change_describe(struct change *change, const char *what, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* "20 -> 30 GiB" */
const char *change_format_transition(const char *old, const char *new);

/*
 * Refuses if pacemaker would start the running guest anew for another value of this parameter. It
 * goes by what the agent said of itself when the guest came to where it is, and that is missing
 * since a refresh.
 */
enum exit_code change_check_agent(const struct guest *guest, const char *name);

/* An element of XML as one line. */
const char *change_dump_element(xmlNode *element);

#endif
