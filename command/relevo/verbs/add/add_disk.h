/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The disk of a new VM. */
#ifndef RELEVO_ADD_DISK_H
#define RELEVO_ADD_DISK_H

#include "cli/message.h"
#include "remote/shell.h"
#include "verbs/add/add_context.h"

/* Finds a place for its disk, or refuses. */
enum exit_code add_place_disk(struct add *add);

/* Commands that remove the disk, if it exists. */
struct commands add_remove_disk(const struct add *add);

/* Adds what makes the disk, what fills it, and what says at the end that it is whole. */
void add_plan_disk(struct add *add);
void add_plan_content(struct add *add);
void add_plan_end(struct add *add);

/* Says where the disk will be. */
void add_describe_disk(const struct add *add, int width);

#endif
