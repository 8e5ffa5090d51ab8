// SPDX-License-Identifier: GPL-2.0-or-later
/* plain: escapes untrusted text for a terminal, one UTF-8 character (RFC 3629) at a time. */
#include "cli/plain.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "cli/arena.h"

#define ESCAPE_MAX 17 /* \xNN for each of four bytes, and a NUL */

/* The length of the UTF-8 sequence that begins with this byte, or 0 if none does. */
static int sequence_length(unsigned char first)
{
	if (first < 0x80)
		return 1;
	if ((first & 0xe0) == 0xc0)
		return 2;
	if ((first & 0xf0) == 0xe0)
		return 3;
	if ((first & 0xf8) == 0xf0)
		return 4;
	return 0;
}

/*
 * Decodes the first UTF-8 character of `text`. Returns its length in bytes, or 0 if it is invalid.
 */
static int read_character(const unsigned char *text, unsigned *ret_code)
{
	static const unsigned minimum[] = { 0, 0, 0x80, 0x800, 0x10000 };
	int length = sequence_length(*text);
	unsigned code = length == 1 ? *text : *text & (0x7fU >> length);

	for (int i = 1; i < length; i++) {
		if ((text[i] & 0xc0) != 0x80)
			return 0;
		code = code << 6 | (text[i] & 0x3f);
	}
	if (!length || code < minimum[length] || code > 0x10ffff ||
		(code >= 0xd800 && code < 0xe000))
		return 0;
	*ret_code = code;
	return length;
}

static bool is_safe_character(unsigned code)
{
	if (code < 0x20 || (code >= 0x7f && code < 0xa0))
		return false;
	/* Line and paragraph separators, and bidirectional embeddings, overrides and isolates. */
	return !(code >= 0x2028 && code <= 0x202e) && !(code >= 0x2066 && code <= 0x2069);
}

/* Copies or escapes the next character. Returns the number of bytes consumed from `text`. */
static int escape_character(const char *text, char escaped[ESCAPE_MAX])
{
	unsigned code;
	int length = read_character((const unsigned char *)text, &code);

	if (length && is_safe_character(code)) {
		memcpy(escaped, text, (size_t)length);
		escaped[length] = '\0';
		return length;
	}
	if (!length)
		length = 1;
	for (int i = 0; i < length; i++)
		snprintf(escaped + 4 * i, 5, "\\x%02x", (unsigned char)text[i]);
	return length;
}

char *plain_format(char *line, size_t size, const char *text)
{
	char escaped[ESCAPE_MAX];
	size_t used = 0;

	while (*text) {
		size_t length;

		text += escape_character(text, escaped);
		length = strlen(escaped);
		if (used + length >= size)
			break;
		memcpy(line + used, escaped, length);
		used += length;
	}
	line[used] = '\0';
	return line;
}

void plain_print(FILE *to, const char *text)
{
	char escaped[ESCAPE_MAX];

	while (*text) {
		text += escape_character(text, escaped);
		fputs(escaped, to);
	}
}

int plain_width(const char *text)
{
	char escaped[ESCAPE_MAX];
	int width = 0;

	while (*text) {
		text += escape_character(text, escaped);
		width += escaped[0] == '\\' ? (int)strlen(escaped) : 1;
	}
	return width;
}

void plain_pad(FILE *to, const char *text, int width)
{
	plain_print(to, text);
	fprintf(to, "%*s", width > plain_width(text) ? width - plain_width(text) : 0, "");
}

const char *plain_text(const char *text)
{
	size_t size = 4 * strlen(text) + 1;

	return plain_format(arena_alloc(size), size, text);
}
