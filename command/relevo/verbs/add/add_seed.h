/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cloud-init seed of a new VM. */
#ifndef RELEVO_ADD_SEED_H
#define RELEVO_ADD_SEED_H

#include "cli/common.h"
#include "verbs/add/add_context.h"

/* Checks --key, --user-data, --address and --gateway. */
enum exit_code add_check_seed(struct add *add);

/* The seed is an ISO from which cloud-init reads the VM's identity. Only --image needs one. */
bool add_has_seed(void);
void add_plan_seed(struct add *add);

/* The ISO and the directory that add_plan_seed() creates. */
struct words add_seed_files(struct add *add);

#endif
