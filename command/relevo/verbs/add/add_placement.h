/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The constraints that place a new VM: its hosts, zone and home, spare hosts, and --apart. */
#ifndef RELEVO_ADD_PLACEMENT_H
#define RELEVO_ADD_PLACEMENT_H

#include "cli/common.h"
#include "guest/cib_entries.h"
#include "verbs/add/add_context.h"

/* Checks the values of --zone, --apart and --priority. */
enum exit_code add_check_placement(void);

/* The ids of the VMs that --apart names. */
struct words add_list_mates(const xmlNode *cib);

/* Prints what --apart does, if it is given. */
void add_describe_apart(const struct add *add);

void add_write_placement(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive);

/* True for a constraint that this has written for the VM with that id. */
bool add_is_placement(const xmlNode *constraint, const char *id);

/* True with --pin, and for a copy of a pinned VM that has no failover either. */
bool add_is_pinned(const struct add *add);

#endif
