/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Splits a host's reply into the parts that relevo_part in scripts/step.sh begins. */
#ifndef RELEVO_REPLY_H
#define RELEVO_REPLY_H

#include <stddef.h>

/*
 * The first part whose heading is `name`, or begins with that word. The part does not end in a
 * null byte. A missing part is empty.
 */
const char *reply_part(const char *text, const char *name, size_t *ret_size);

#endif
