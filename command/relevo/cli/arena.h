/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Memory that lives until the command exits, for the strings and lists of a plan. Allocation cannot
 * fail: the command aborts if it runs out of memory. The arena is not thread-safe, and must not be
 * used in endless loops.
 */
#ifndef RELEVO_ARENA_H
#define RELEVO_ARENA_H

#include <stdarg.h>
#include <stdio.h>

void *arena_alloc(size_t size); /* zeroed */

const char *arena_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));
const char *arena_vprintf(const char *format, va_list args) __attribute__((format(printf, 1, 0)));

#endif
