/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The definition of a new VM on Xen hosts. */
#ifndef RELEVO_ADD_XEN_H
#define RELEVO_ADD_XEN_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

/* Checks the value of --xen, before any host is asked. */
enum exit_code add_check_xen_option(void);

/* Refuses hosts with different hypervisors, and the options that their hypervisor lacks. */
enum exit_code add_check_hypervisor(const struct add *add);

/* A definition without disks, of the kind that --xen names. */
xmlDoc *add_xen_definition(const struct add *add);

/* Replaces the drives of a new or copied definition. */
void add_write_xen_drives(struct add *add, xmlNode *domain);

/*
 * Adds --cdrom, refuses what the kind of guest or a host cannot do, decides about live migration,
 * and plans the checks for the packages that the kind needs.
 */
enum exit_code add_complete_xen(struct add *add, xmlNode *domain);

#endif
