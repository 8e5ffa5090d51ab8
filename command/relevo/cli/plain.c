// SPDX-License-Identifier: GPL-2.0-or-later
/* plain: escapes untrusted text for a terminal, one UTF-8 character (RFC 3629) at a time. */
#include "cli/plain.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define ESCAPE_MAX 17 /* \xNN for each of four bytes, and the end */

/* Bytes of the character that `text` begins with; 0 if it is none. */
static int read_character(const unsigned char *text, unsigned *ret_code)
{
	static const unsigned least[] = { 0, 0, 0x80, 0x800, 0x10000 };
	int length = *text < 0x80             ? 1
		     : (*text & 0xe0) == 0xc0 ? 2
		     : (*text & 0xf0) == 0xe0 ? 3
		     : (*text & 0xf8) == 0xf0 ? 4
					      : 0;
	unsigned code = length == 1 ? *text : *text & (0x7fU >> length);

	for (int i = 1; i < length; i++) {
		if ((text[i] & 0xc0) != 0x80)
			return 0;
		code = code << 6 | (text[i] & 0x3f);
	}
	if (!length || code < least[length] || code > 0x10ffff || (code >= 0xd800 && code < 0xe000))
		return 0;
	*ret_code = code;
	return length;
}

static bool is_harmless(unsigned code)
{
	if (code < 0x20 || (code >= 0x7f && code < 0xa0))
		return false;
	/* Line and paragraph separators, and what embeds, overrides or isolates a direction. */
	return !(code >= 0x2028 && code <= 0x202e) && !(code >= 0x2066 && code <= 0x2069);
}

/* Writes the next character as it is shown; the bytes of `text` that it took. */
static int show_character(const char *text, char shown[ESCAPE_MAX])
{
	unsigned code;
	int length = read_character((const unsigned char *)text, &code);

	if (length && is_harmless(code)) {
		memcpy(shown, text, (size_t)length);
		shown[length] = '\0';
		return length;
	}
	if (!length)
		length = 1;
	for (int i = 0; i < length; i++)
		snprintf(shown + 4 * i, 5, "\\x%02x", (unsigned char)text[i]);
	return length;
}

char *plain_format(char *line, size_t size, const char *text)
{
	char shown[ESCAPE_MAX];
	size_t used = 0;

	while (*text) {
		size_t length;

		text += show_character(text, shown);
		length = strlen(shown);
		if (used + length >= size)
			break;
		memcpy(line + used, shown, length);
		used += length;
	}
	line[used] = '\0';
	return line;
}

void plain_print(FILE *to, const char *text)
{
	char shown[ESCAPE_MAX];

	while (*text) {
		text += show_character(text, shown);
		fputs(shown, to);
	}
}

int plain_width(const char *text)
{
	char shown[ESCAPE_MAX];
	int width = 0;

	while (*text) {
		text += show_character(text, shown);
		width += shown[0] == '\\' ? (int)strlen(shown) : 1;
	}
	return width;
}

void plain_pad(FILE *to, const char *text, int width)
{
	plain_print(to, text);
	fprintf(to, "%*s", width > plain_width(text) ? width - plain_width(text) : 0, "");
}
