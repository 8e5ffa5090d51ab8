/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The shell code of the directory scripts/, which the build embeds. */
#ifndef RELEVO_SCRIPT_LIBRARY_H
#define RELEVO_SCRIPT_LIBRARY_H

#include "cli/words.h"

/* Runs before all commands on a host. Its argument marks the beginning of the reply. */
extern const char script_preamble[];

/*
 * The definitions of the functions that `text` uses, directly or not. Those in `defined` are left
 * out, and the others are added to it.
 */
const char *script_definitions(const char *text, struct words *defined);

#endif
