/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The libvirt definition of a new VM. */
#ifndef RELEVO_ADD_SYSTEM_H
#define RELEVO_ADD_SYSTEM_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

/*
 * Builds the domain XML with virt-install, or from that of --like, with the VM's own disk, name and
 * addresses. Features that the two hosts do not have in common are left out.
 */
enum exit_code add_write_definition(struct add *add);

#endif
