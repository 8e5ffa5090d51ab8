/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What an existing definition has of its old host: ports, addresses, paths, labels, filters and the
 * numbers of CPUs. libvirt uses these only when it starts the VM, so a failover would find them.
 */
#ifndef RELEVO_ADD_HOST_SETTINGS_H
#define RELEVO_ADD_HOST_SETTINGS_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

/*
 * Changes, with a note, what the VM does not notice. Refuses the rest, or adds a check to the plan
 * that each host has it.
 */
enum exit_code add_adapt_host_settings(struct add *add, xmlNode *domain);

#endif
