/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A list of strings in the arena. A zeroed list is empty. */
#ifndef RELEVO_WORDS_H
#define RELEVO_WORDS_H

#include <stdbool.h>
#include <stdint.h>

struct words {
	const char **word;
	int count;
};

/* Appends a word, which must live as long as the list. */
void words_add(struct words *list, const char *word);

/* The same, unless the list has the word. */
void words_add_once(struct words *list, const char *word);

bool words_contain(const struct words *list, const char *word);

/* The words with a separator between them, in the arena. */
const char *words_join(const struct words *list, const char *separator);

/* "a, b"; or "a, b and 3 more" if there are more words than are `shown`. */
const char *words_summarize(const struct words *list, int shown);

/* A hash that is the same for any order of the words. It is stored in the CIB, and must not change.
 */
uint32_t words_hash(const struct words *list);

/* Splits a text such as "a b c" at its spaces. */
struct words *words_split(const char *text);

/* The same for a list such as "a,b" or "a, b". */
struct words *words_split_list(const char *text);

/* The same at any of these characters. */
struct words *words_split_at(const char *text, const char *separators);

#endif
