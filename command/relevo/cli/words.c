// SPDX-License-Identifier: GPL-2.0-or-later
/* words: splits, searches and joins lists of strings. */
#include "cli/words.h"

#include <stdio.h>
#include <string.h>

#include "cli/arena.h"

void words_add(struct words *list, const char *word)
{
	arena_append(list->word, list->count, word);
}

void words_add_once(struct words *list, const char *word)
{
	if (!words_contain(list, word))
		words_add(list, word);
}

bool words_contain(const struct words *list, const char *word)
{
	for (int i = 0; i < list->count; i++)
		if (strcmp(list->word[i], word) == 0)
			return true;
	return false;
}

struct words *words_split_at(const char *text, const char *separators)
{
	struct words *list = arena_alloc(sizeof(*list));

	while (*(text += strspn(text, separators))) {
		int length = (int)strcspn(text, separators);

		words_add(list, arena_printf("%.*s", length, text));
		text += length;
	}
	return list;
}

struct words *words_split(const char *text)
{
	return words_split_at(text, " ");
}

struct words *words_split_list(const char *text)
{
	return words_split_at(text, ", ");
}

/* The sum of each word's FNV-1a. */
uint32_t words_hash(const struct words *list)
{
	uint32_t sum = 0;

	for (int i = 0; i < list->count; i++) {
		uint32_t hash = 2166136261U;

		for (const char *text = list->word[i]; *text; text++)
			hash = (hash ^ (unsigned char)*text) * 16777619U;
		sum += hash;
	}
	return sum;
}

const char *words_join(const struct words *list, const char *separator)
{
	struct arena_text text;
	FILE *to = arena_text_open(&text);

	for (int i = 0; i < list->count; i++)
		fprintf(to, "%s%s", i ? separator : "", list->word[i]);
	return arena_text_close(&text);
}

const char *words_summarize(const struct words *list, int shown)
{
	const struct words first = { list->word, shown };

	if (list->count <= shown)
		return words_join(list, ", ");
	return arena_printf("%s and %d more", words_join(&first, ", "), list->count - shown);
}
