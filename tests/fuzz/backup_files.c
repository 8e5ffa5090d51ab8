// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_files: a SHA256SUMS of any bytes; each name has a complete checksum. */
#include "storage/backups/backup_files.h"

#include "base/cleanup.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	const char *next = text;
	struct backup_sum sum;

	while (backup_sum_next(&next, &sum) > 0) {
		MUST(sum.name_length >= 0 && sum.name + sum.name_length <= text + size);
		MUST(sum.name - sum.digest > 64 &&
			!memchr(sum.name, '\n', (size_t)sum.name_length));
	}
	return 0;
}
