/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef RELEVO_ADD_DISK_H
#define RELEVO_ADD_DISK_H

#include "cli/message.h"
#include "remote/shell.h"
#include "verbs/add/add_context.h"

/* Chooses where the disk will be, or refuses. */
enum exit_code add_place_disk(struct add *add);

/* Commands that remove the disk, if it exists. */
struct commands add_remove_disk(const struct add *add);

/* Plan the steps that create the disk, that fill it, and that finally mark it as complete. */
void add_plan_disk(struct add *add);
void add_plan_content(struct add *add);
void add_plan_end(struct add *add);

/* Prints where the disk will be. */
void add_describe_disk(const struct add *add, int width);

#endif
