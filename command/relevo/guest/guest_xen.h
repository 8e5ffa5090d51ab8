/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Recognizes a Xen VM. The subcommands write definitions and devices for QEMU only. Pure. */
#ifndef RELEVO_GUEST_XEN_H
#define RELEVO_GUEST_XEN_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "guest/guest.h"

/* True if a resource (or NULL) is a Xen VM, by its parameters or its file on the VM's hosts. */
bool guest_is_xen(const struct guest *guest, const xmlNode *primitive);

/* True if its file is an xl configuration, in which the subcommands do not find its disks. */
bool guest_has_xl_file(const struct guest *guest, const xmlNode *primitive);

#endif
