/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads the file of --import: an OVA, an OVF descriptor, or a libvirt definition. */
#ifndef RELEVO_ADD_IMPORT_H
#define RELEVO_ADD_IMPORT_H

#include "cli/message.h"
#include "verbs/add/add_context.h"

enum exit_code add_read_import(struct add *add);

/* True if relevo restore has called this command, and fills and starts the VM afterwards. */
bool add_is_restore(void);

#endif
