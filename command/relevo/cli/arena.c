// SPDX-License-Identifier: GPL-2.0-or-later
/* arena: a stack of blocks. */
#include "cli/arena.h"

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml_index.h"

struct arena_block {
	struct arena_block *next;
	void *memory;
	xmlDoc *document;
	long double data[]; /* for its alignment */
};

/* Keeps all blocks reachable, so that a leak checker reports only real leaks. */
static struct arena_block *blocks;

void *arena_alloc(size_t size)
{
	struct arena_block *block = calloc(1, sizeof(*block) + size);

	if (!block)
		abort();
	block->next = blocks;
	blocks = block;
	return block->data;
}

const char *arena_vprintf(const char *format, va_list args)
{
	auto_free char *text = NULL;
	int length = vasprintf(&text, format, args);

	if (length < 0)
		abort();
	return memcpy(arena_alloc((size_t)length + 1), text, (size_t)length);
}

const char *arena_printf(const char *format, ...)
{
	const char *text;
	va_list args;

	va_start(args, format);
	text = arena_vprintf(format, args);
	va_end(args);
	return text;
}

/* The capacity doubles whenever the length reaches a power of two. */
void *arena_grow(void *array, int count, size_t size)
{
	size_t used = (size_t)count;

	if (!used)
		return arena_alloc(size);
	return used & (used - 1) ? array : memcpy(arena_alloc(2 * used * size), array, used * size);
}

FILE *arena_text_open(struct arena_text *ret)
{
	ret->to = open_memstream(&ret->text, &ret->size);
	if (!ret->to)
		abort();
	return ret->to;
}

const char *arena_text_close(struct arena_text *stream)
{
	if (fclose(stream->to) != 0)
		abort();
	return arena_own(stream->text);
}

void *arena_own(void *memory)
{
	arena_alloc(0);
	return blocks->memory = memory;
}

xmlDoc *arena_own_xml(xmlDoc *document)
{
	arena_alloc(0);
	return blocks->document = document;
}

const struct arena_block *arena_mark(void)
{
	return blocks;
}

void arena_release(const struct arena_block *mark)
{
	while (blocks != mark) {
		struct arena_block *block = blocks;

		blocks = block->next;
		free(block->memory);
		xml_free_frozen(block->document);
		free(block);
	}
}
