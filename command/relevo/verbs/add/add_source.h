/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Takes over a VM that libvirt already has (--from, --adopt). */
#ifndef RELEVO_ADD_SOURCE_H
#define RELEVO_ADD_SOURCE_H

#include "cli/message.h"
#include "cli/words.h"
#include "verbs/add/add_context.h"

/* Reads that guest, and refuses one that cannot be taken over. */
enum exit_code add_read_source(struct add *add);

/* Plans the steps that make the image or old disk readable. Returns the arguments for qemu-img. */
const struct words *add_plan_source(struct add *add);

/* Adds what ends the reading of it. */
void add_plan_close(struct add *add);

/* Adds what lets go of the old guest, once the new one runs. */
void add_plan_release(struct add *add);

#endif
