// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_files: a SHA256SUMS of any bytes; each name has a complete checksum. */
#include "storage/backups/backup_files.h"

#include "base/cleanup.h"
#include "cli/arena.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *text = input_text(data, size);
	const struct arena_block *mark = arena_mark();
	struct backup_files files = { 0 };

	backup_sums_parse(text, &files);
	MUST(files.listed.count == files.digests.count);
	for (int i = 0; i < files.listed.count; i++)
		MUST(strlen(files.digests.word[i]) == 64 && !strchr(files.listed.word[i], '\n'));
	arena_release(mark);
	return 0;
}
