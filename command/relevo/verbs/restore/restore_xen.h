/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a restore must know about Xen, whose guests libvirt and /proc may not show. */
#ifndef RELEVO_RESTORE_XEN_H
#define RELEVO_RESTORE_XEN_H

#include "cli/common.h"
#include "verbs/restore/restore_context.h"

/* Refuses if Xen has a domain with the VM's name or UUID, such as one that xl has started. */
enum exit_code restore_xen_check_stopped(const struct restore *restore);

/* Refuses the definition in the backup if it is for another hypervisor than this host's. */
enum exit_code restore_check_hypervisor(const struct restore *restore);

#endif
