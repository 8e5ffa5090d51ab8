// SPDX-License-Identifier: GPL-2.0-or-later
/* service_file: any text is read, and a file that is accepted is written so that it reads back. */
#include "balancing/service_file.h"

#include <stdint.h>
#include <string.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char *const blocks[SERVICE_BLOCKS] = { "global\n", "", "", "", "" };
	/* The arena is never freed, so only the first inputs are parsed. */
	static int budget = 3000;
	auto_free char *inserted = input_text(data, size < 128 ? size : 128);
	struct service_file file = { 0 };
	const char *text;
	size_t place;

	if (budget == 0 || size == 0)
		return 0;
	budget--;
	service_file_parse("www", inserted, strlen(inserted));
	text = service_file_format("www", blocks, &file.additions);
	place = strlen(text) * data[size - 1] / UINT8_MAX;
	text = arena_printf("%.*s%s%s", (int)place, text, inserted, text + place);
	file = service_file_parse("www", text, strlen(text));
	if (file.state != SERVICE_FILE_INTACT)
		return 0;
	text = service_file_format("www", blocks, &file.additions);
	file = service_file_parse("www", text, strlen(text));
	MUST(file.state == SERVICE_FILE_INTACT && !file.additions.is_edited);
	return 0;
}
