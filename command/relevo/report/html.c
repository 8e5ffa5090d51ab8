// SPDX-License-Identifier: GPL-2.0-or-later
/* html: writes HTML in which all inserted text is escaped. */
#include "report/html.h"

#include <nettle/base64.h>
#include <stdint.h>

#include "cli/common.h"
#include "cli/plain.h"
#include "ocf/metadata.h"

void html_printf(FILE *to, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	for (; *format; format++) {
		if (*format != '%')
			fputc(*format, to);
		else if (*++format == 's')
			markup_xml(to, plain_text(va_arg(args, const char *)));
		else if (*format == 'd')
			fprintf(to, "%d", va_arg(args, int));
	}
	va_end(args);
}

void html_put_lines(FILE *to, const char *text)
{
	while (*text) {
		size_t length = strcspn(text, "\n");

		html_printf(to, "%s", arena_printf("%.*s", (int)length, text));
		text += length;
		if (*text)
			fputc(*text++, to);
	}
}

void html_put_base64(FILE *to, const void *data, size_t size)
{
	enum { CHUNK = 3 * 256 }; /* a multiple of 3, so that only the last chunk is padded */
	char text[BASE64_ENCODE_RAW_LENGTH(CHUNK)];
	const uint8_t *bytes = data;

	for (size_t done = 0; done < size; done += CHUNK) {
		size_t length = size - done < CHUNK ? size - done : CHUNK;

		base64_encode_raw(text, length, bytes + done);
		fwrite(text, 1, BASE64_ENCODE_RAW_LENGTH(length), to);
	}
}
