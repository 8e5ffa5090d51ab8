// SPDX-License-Identifier: GPL-2.0-or-later
/* quote: the only place where text is quoted for a shell. */
#include "cli/quote.h"

#include <stdlib.h>
#include <string.h>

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
