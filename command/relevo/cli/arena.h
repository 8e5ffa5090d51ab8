/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Memory that lives until the command exits, or until a loop releases what one round has allocated.
 * Allocation cannot fail: the command aborts if it runs out of memory. The arena is not
 * thread-safe.
 */
#ifndef RELEVO_ARENA_H
#define RELEVO_ARENA_H

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>

void *arena_alloc(size_t size); /* zeroed */

const char *arena_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));
const char *arena_vprintf(const char *format, va_list args) __attribute__((format(printf, 1, 0)));

/* Returns an array of `count` elements with room for one more. It begins as NULL. */
void *arena_grow(void *array, int count, size_t size);

/* Appends a value to such an array, and raises `count`. Both are evaluated several times. */
#define arena_append(array, count, ...)                                                            \
	((array) = arena_grow(array, count, sizeof(__typeof__(*(array)))),                         \
		(array)[count] = (__VA_ARGS__), (void)(count)++)

/* A stream that collects a text. */
struct arena_text {
	FILE *to;
	char *text;
	size_t size;
};

/* Closing returns the text, which is then in the arena. */
FILE *arena_text_open(struct arena_text *ret);
const char *arena_text_close(struct arena_text *stream);

/* Make the arena the owner of memory from malloc(), or of a document, also a frozen one. Both
 * accept NULL. */
void *arena_own(void *memory);
xmlDoc *arena_own_xml(xmlDoc *document);

/* Frees everything that the arena has received since the mark was taken. */
const struct arena_block *arena_mark(void);
void arena_release(const struct arena_block *mark);

#endif
