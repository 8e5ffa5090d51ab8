/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Parses one requested change, and plans it. */
#ifndef RELEVO_CHANGE_H
#define RELEVO_CHANGE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Parses one CHANGE operand, and reports a syntax error. It has no other side effects. */
enum exit_code change_parse(const char *word, struct change_request *ret);

/* Plans a request, except for writing the definition. Reports why it refuses. */
enum exit_code change_plan(struct change *change, const struct change_request *request);

#endif
