// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_stream: no header or index gives a name that leaves its directory, or a negative size. */
#include "storage/backups/backup_stream.h"

#include "base/cleanup.h"
#include "input.h"

static void check_member(const struct stream_member *member)
{
	MUST(member->size >= 0 && *member->name && *member->name != '.' &&
		!strchr(member->name, '/'));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	struct stream_member member;
	struct stream_index index;

	if (size >= STREAM_BLOCK && stream_header_parse(data, &member) == 0)
		check_member(&member);
	if (stream_index_parse(text, &index) == 0)
		for (int i = 0; i < index.disks; i++)
			check_member(&index.disk[i]);
	return 0;
}
