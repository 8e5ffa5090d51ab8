// SPDX-License-Identifier: GPL-2.0-or-later
/* quote: the only place where text is quoted for a shell. */
#include "cli/quote.h"

#include <stdlib.h>
#include <string.h>

#include "cli/arena.h"
#include "cli/words.h"

#define UNQUOTED_CHARACTERS                                                                        \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:=,+@%"

char *shell_quote(const char *word)
{
	char *text = malloc(4 * strlen(word) + 3), *to = text;

	if (!text)
		abort();
	if (*word && !word[strspn(word, UNQUOTED_CHARACTERS)]) {
		stpcpy(text, word);
		return text;
	}
	*to++ = '\'';
	for (; *word; word++) {
		if (*word == '\'')
			to = stpcpy(to, "'\\'");
		*to++ = *word;
	}
	stpcpy(to, "'");
	return text;
}

const char *shell_word(const char *word)
{
	return arena_own(shell_quote(word));
}

const char *shell_line(va_list args)
{
	struct words words = { 0 };

	for (const char *word; (word = va_arg(args, const char *));)
		words_add(&words, shell_word(word));
	return words_join(&words, " ");
}
