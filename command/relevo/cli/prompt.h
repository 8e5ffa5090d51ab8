/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Asks the user for confirmation. */
#ifndef RELEVO_PROMPT_H
#define RELEVO_PROMPT_H

#include <stdbool.h>
#include <stdio.h>

#include "cli/message.h"

/* Asks "Begin?", or for a word (NULL: y), unless `yes`. EXIT_OK: go on. */
enum exit_code cli_confirm(bool yes, const char *word, FILE *says);

#endif
