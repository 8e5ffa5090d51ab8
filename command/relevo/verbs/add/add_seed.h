/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cloud-init seed of a new VM. */
#ifndef RELEVO_ADD_SEED_H
#define RELEVO_ADD_SEED_H

#include <stdbool.h>

#include "cli/message.h"
#include "verbs/add/add_context.h"

/* Reads --key, --user-data and the addresses. */
enum exit_code add_check_seed(void);

/* Adds the CD from which cloud-init learns who the guest is; it needs one unless it has an ISO. */
bool add_has_seed(void);
const char *add_seed_path(struct add *add);
void add_plan_seed(struct add *add);

#endif
