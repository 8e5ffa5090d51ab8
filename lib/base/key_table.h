/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A hash table from keys to positions in the caller's array. It only narrows a search: a lookup
 * returns candidates, which the caller still compares. Keys are matched without regard to case and
 * by their first 255 bytes. If there is no table, or memory ran out, every position is a candidate,
 * so callers need no error handling. Links libxml2.
 */
#ifndef RELEVO_KEY_TABLE_H
#define RELEVO_KEY_TABLE_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#define KEY_TABLE_END INT_MAX

struct key_table;

/* A table for about `count` keys, for key_table_free(); NULL if memory ran out. */
struct key_table *key_table_new(int count);
void key_table_free(struct key_table *table);

/* Positions must be added in ascending order. A NULL key makes it a candidate for every key. */
void key_table_add(struct key_table *table, const char *key, int position);

/* The same for the first `length` bytes of a string. */
void key_table_add_prefix(struct key_table *table, const char *key, size_t length, int position);

/* False if there is no table, or memory ran out. */
bool key_table_is_complete(const struct key_table *table);

/* The first candidate after position `after` (-1: the first of all), or KEY_TABLE_END. */
int key_table_next(const struct key_table *table, const char *key, int after);
int key_table_next_prefix(const struct key_table *table, const char *key, size_t length, int after);

/* Loops over the candidates in an array of `count` entries. */
/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define key_table_each(i, table, key, count)                                                       \
	for (int i = key_table_next(table, key, -1); i < (count); i = key_table_next(table, key, i))
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
