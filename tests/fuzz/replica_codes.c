// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_codes: any value of the attribute is read to its end. */
#include <string.h>

#include "base/cleanup.h"
#include "drbd/replica_codes.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *list = strndup((const char *)data, size);
	struct replica_code code;
	size_t position = 0, before = 0;

	while (list && replica_codes_next(list, &position, &code)) {
		MUST(position > before && position <= strlen(list));
		before = position;
	}
	return 0;
}
