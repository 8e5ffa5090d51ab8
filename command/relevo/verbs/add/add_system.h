/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The libvirt definition of a new VM. */
#ifndef RELEVO_ADD_SYSTEM_H
#define RELEVO_ADD_SYSTEM_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

/*
 * Writes the guest's file as virt-install would, or as that of --like is, with its own disk, name
 * and addresses. What the other host lacks, or does otherwise, is left out.
 */
enum exit_code add_write_system(struct add *add);

#endif
