// SPDX-License-Identifier: GPL-2.0-or-later
/* qemu_monitor: a line of any bytes; a status that is read stands in it, or is cut to fit. */
#include "agents/domain/domain_condition.c"
#include "base/cleanup.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	char status[8] = "";

	if (qemu_read_status(text, status, sizeof(status)))
		MUST((strstr(text, "return") || strstr(text, "\\u")) &&
			strlen(status) < sizeof(status));
	return 0;
}
