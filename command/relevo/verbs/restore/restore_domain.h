/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The libvirt domain of a VM that is restored outside a cluster. */
#ifndef RELEVO_RESTORE_DOMAIN_H
#define RELEVO_RESTORE_DOMAIN_H

#include "cli/message.h"
#include "verbs/restore/restore_context.h"

/* Makes the VM a copy, unless `name` is NULL or its own. */
enum exit_code restore_name_guest(struct restore *restore, const char *name);

/* Finds everything that libvirt would refuse before the first disk is written. */
enum exit_code restore_check_start(const struct restore *restore);

/* Defines and starts the VM, and reports the result. */
enum exit_code restore_define_guest(const struct restore *restore);

#endif
