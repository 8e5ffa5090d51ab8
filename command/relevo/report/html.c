// SPDX-License-Identifier: GPL-2.0-or-later
/* html: writes HTML in which all inserted text is escaped. */
#include "report/html.h"

#include <nettle/base64.h>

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
	char *text = arena_alloc(BASE64_ENCODE_RAW_LENGTH(size) + 1);

	base64_encode_raw(text, size, data);
	fputs(text, to);
}
