/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Imports a VM that libvirt already has (--from, --adopt). */
#ifndef RELEVO_ADD_SOURCE_H
#define RELEVO_ADD_SOURCE_H

#include <libxml/tree.h>

#include "cli/message.h"
#include "cli/words.h"
#include "verbs/add/add_context.h"

/* Reads the source VM, and refuses one that cannot be imported. */
enum exit_code add_read_source(struct add *add);

/* Plans the steps that make the image or old disk readable. Returns the arguments for qemu-img. */
const struct words *add_plan_source(struct add *add);

/* Plans the step that closes the tunnel to the source disk, if there is one. */
void add_plan_close(struct add *add);

/* Plans the step that undefines an adopted VM, once the new one runs. */
void add_plan_release(struct add *add);

/* The VM's only disk. NULL if it has none, or more than one. */
const xmlNode *add_find_only_disk(const xmlNode *devices);

#endif
