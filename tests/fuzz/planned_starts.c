// SPDX-License-Identifier: GPL-2.0-or-later
/* planned_starts: XML of any bytes gives three fields for each VM, on one line. */
#include "helpers/starts/planned_starts.h"

#include <string.h>

#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char list[64], vms[sizeof(list)];
	struct planned_starts starts = { .list = list, .vms = vms, .size = sizeof(list) };
	int count = planned_starts_read((const char *)data, size, "b", &starts);
	int tabs = 0;

	for (const char *at = list; *at; at++)
		tabs += *at == '\t';
	MUST(tabs == (count < 0 ? 0 : 3 * count) && !strchr(list, '\n'));
	return 0;
}
