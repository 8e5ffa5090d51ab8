/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Adds the VM of a backup to a cluster that lacks it, with empty disks and stopped. The restore
 * then goes on as for any other VM of the cluster.
 */
#ifndef RELEVO_RESTORE_CREATE_H
#define RELEVO_RESTORE_CREATE_H

#include "cli/common.h"
#include "ocf/param.h"
#include "verbs/restore/restore_context.h"

/* The options that are passed to relevo add. */
struct create_options {
	const char *hosts, *home, *zone, *group, *folder, *bridge, *cpu, *address;
};
extern struct create_options create_options;

#define CREATE_OPTION(option, value, field, what)                                                  \
	{                                                                                          \
		.name = (option), .value_name = (value), .str = &create_options.field,             \
		.summary = "For a VM that the cluster lacks: " what ", as in relevo add.",         \
	}
#define CREATE_OPTIONS                                                                             \
	CREATE_OPTION("hosts", "HOST,...", hosts, "the hosts"),                                    \
		CREATE_OPTION("home", "HOST", home, "the preferred node"),                         \
		CREATE_OPTION("zone", "NAME", zone, "the zone"),                                   \
		CREATE_OPTION("volume-group", "NAME", group, "the volume group"),                  \
		CREATE_OPTION("folder", "DIRECTORY", folder, "a shared directory for the disks"),  \
		CREATE_OPTION("bridge", "[NETWORK:]NAME[.VLAN],...", bridge, "the bridges"),       \
		CREATE_OPTION("cpu", "MODEL", cpu, "the CPU model"),                               \
		CREATE_OPTION("address", "ADDRESS", address, "the IP address for load balancers")

bool restore_create_has_options(void);

/* After restore_find_guest(): true if the VM is to be added, or that has not finished. */
bool restore_create_is_needed(const struct restore *restore);

enum exit_code restore_create_guest(const struct restore *restore);

#endif
