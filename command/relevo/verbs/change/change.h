/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parses one requested change, and plans it. */
#ifndef RELEVO_CHANGE_H
#define RELEVO_CHANGE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Reads what a person types. EXIT_OK, or what is wrong has been told. Pure but for that. */
enum exit_code change_parse(const char *word, struct change_request *ret);

/* Adds to the plan what a wish needs, but for the guest's file; or why not has been told. */
enum exit_code change_plan(struct change *change, const struct change_request *wish);

#endif
