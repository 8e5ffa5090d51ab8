/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Imports or adopts a VM that an xl configuration describes, and that libvirt does not know. */
#ifndef RELEVO_ADD_XL_H
#define RELEVO_ADD_XL_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

/* For --adopt on a Xen host: if only xl has the VM, makes its file that of --import. */
enum exit_code add_find_xl_file(const struct add *add);

/* Converts the file of --import, and reads the VM's state. Reports a failure, and returns NULL. */
xmlDoc *add_convert_xl(struct add *add, const char *text, size_t size);

/* Plans the shutdown of an adopted VM, and keeps xendomains from starting it again. */
void add_plan_xl_shutdown(struct add *add);

#endif
