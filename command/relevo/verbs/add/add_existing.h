/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The definition of a new VM that is derived from an existing one. */
#ifndef RELEVO_ADD_EXISTING_H
#define RELEVO_ADD_EXISTING_H

#include <libxml/tree.h>

#include "verbs/add/add_context.h"

/* That of --adopt or --from, with its new disk. Every other change is noted. In the arena. */
xmlDoc *add_import_definition(struct add *add);

/* That of --like, without what identifies that VM. Reports a failure, and returns NULL. */
xmlDoc *add_copy_definition(struct add *add);

#endif
