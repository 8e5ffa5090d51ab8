// SPDX-License-Identifier: GPL-2.0-or-later
/* plain: whatever a name is, a terminal gets no control character, and knows its width. */
#include "command/relevo/cli/plain.h"
#include "base/cleanup.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	auto_free char *shown = malloc(4 * size + 1);
	auto_free char *again = malloc(4 * size + 1);

	plain_format(shown, 4 * size + 1, text);
	for (const char *at = shown; *at; at++) {
		MUST((unsigned char)*at >= 0x20 && *at != 0x7f);
		MUST(*at != '\xc2' || (unsigned char)at[1] >= 0xa0);
	}
	/* What it shows is plain already. */
	MUST(strcmp(plain_format(again, 4 * size + 1, shown), shown) == 0);
	MUST(plain_width(shown) == plain_width(text));
	return 0;
}
