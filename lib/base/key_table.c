// SPDX-License-Identifier: GPL-2.0-or-later
/* key_table: keeps a sorted list of positions for each key, in one of libxml2's hash tables. */
#include "key_table.h"

#include <ctype.h>
#include <libxml/hash.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define KEY_MAX 256

struct positions {
	int count, capacity;
	int *each;
};

struct key_table {
	xmlHashTable *lists; /* of struct positions */
	struct positions wildcards;
	bool is_incomplete; /* memory ran out */
};

struct key_table *key_table_new(int count)
{
	struct key_table *table = calloc(1, sizeof(*table));

	if (!table)
		return NULL;
	/* libxml2 2.9 does not grow a table beyond 16384 buckets, so it starts at its full size. */
	table->lists = xmlHashCreate(count | 1);
	table->is_incomplete = !table->lists;
	return table;
}

static void free_positions(void *payload, const xmlChar *key)
{
	struct positions *list = payload;

	(void)key;
	free(list->each);
	free(list);
}

void key_table_free(struct key_table *table)
{
	if (!table)
		return;
	xmlHashFree(table->lists, free_positions);
	free(table->wildcards.each);
	free(table);
}

bool key_table_is_complete(const struct key_table *table)
{
	return table && !table->is_incomplete;
}

static void normalize_key(const char *key, size_t length, xmlChar ret[KEY_MAX])
{
	if (length >= KEY_MAX)
		length = KEY_MAX - 1;
	for (size_t i = 0; i < length; i++)
		ret[i] = (xmlChar)tolower((unsigned char)key[i]);
	ret[length] = '\0';
}

/* The list of a key, which is created if necessary; NULL if memory ran out. */
static struct positions *get_positions(struct key_table *table, const char *key, size_t length)
{
	xmlChar name[KEY_MAX];
	struct positions *list;

	normalize_key(key, length, name);
	list = xmlHashLookup(table->lists, name);
	if (list)
		return list;
	list = calloc(1, sizeof(*list));
	if (list && xmlHashAddEntry(table->lists, name, list) == 0)
		return list;
	free(list);
	return NULL;
}

static bool append_position(struct positions *list, int position)
{
	if (list->count == list->capacity) {
		int capacity = 2 * list->capacity + 4;
		int *each = reallocarray(list->each, (size_t)capacity, sizeof(*each));

		if (!each)
			return false;
		list->each = each;
		list->capacity = capacity;
	}
	list->each[list->count++] = position;
	return true;
}

void key_table_add_prefix(struct key_table *table, const char *key, size_t length, int position)
{
	struct positions *list;

	if (!key_table_is_complete(table))
		return;
	list = key ? get_positions(table, key, length) : &table->wildcards;
	table->is_incomplete = !list || !append_position(list, position);
}

void key_table_add(struct key_table *table, const char *key, int position)
{
	key_table_add_prefix(table, key, key ? strlen(key) : 0, position);
}

static int find_position_after(const struct positions *list, int after)
{
	int low = 0, high = list->count;

	while (low < high) {
		int middle = low + (high - low) / 2;

		if (list->each[middle] <= after)
			low = middle + 1;
		else
			high = middle;
	}
	return low < list->count ? list->each[low] : KEY_TABLE_END;
}

int key_table_next_prefix(const struct key_table *table, const char *key, size_t length, int after)
{
	const struct positions *list;
	xmlChar name[KEY_MAX];
	int wildcard, match;

	if (!key_table_is_complete(table))
		return after + 1;
	normalize_key(key, length, name);
	list = xmlHashLookup(table->lists, name);
	match = list ? find_position_after(list, after) : KEY_TABLE_END;
	wildcard = find_position_after(&table->wildcards, after);
	return match < wildcard ? match : wildcard;
}

int key_table_next(const struct key_table *table, const char *key, int after)
{
	return key_table_next_prefix(table, key, strlen(key), after);
}
