/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Memory that lives until the command exits, for the strings and lists of which a plan is built.
 * Allocation cannot fail: the command aborts without memory. Not for threads, nor for loops that
 * run without an end.
 */
#ifndef RELEVO_ARENA_H
#define RELEVO_ARENA_H

#include <stdio.h>

void *arena_alloc(size_t size); /* zeroed */

const char *arena_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
