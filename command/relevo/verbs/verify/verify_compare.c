// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * verify_compare: reads large regions first, and narrows those that differ down to blocks. DRBD's
 * own online verification is not used. It marks each block that differs, even for a moment, and
 * overwrites the marked blocks at the next reconnect, with nobody choosing the direction.
 */
#include "verbs/verify/verify_compare.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "drbd/replica_checksums.h"

#define BATCH_REGIONS 1024
#define BLOCKS_MAX    32768 /* that are read at once, and that wait to be read again */

struct block_list {
	struct region block[BLOCKS_MAX];
	int count;
};

struct work {
	struct comparison *comparison;
	struct region batch[BATCH_REGIONS];
	struct block_list reading, suspects;
};

/* Appends the parts of [offset, end) to `ret`, at most `most`. Returns their number. */
static int split_range(struct region ret[], int most, long long offset, long long end, int part)
{
	int count = 0;

	for (; count < most && offset < end; offset += part)
		ret[count++] = (struct region){ .offset = offset,
			.length = end - offset < part ? (int)(end - offset) : part };
	return count;
}

/* Reads the suspects again, and drops those that have changed. */
static int drop_rewritten(struct work *work)
{
	struct comparison *comparison = work->comparison;
	struct block_list *suspects = &work->suspects;
	struct region *again = work->reading.block;
	int kept = 0, r;

	comparison->pause(comparison->data);
	memcpy(again, suspects->block, (size_t)suspects->count * sizeof(*again));
	r = comparison->read(comparison->data, again, suspects->count);
	if (r < 0)
		return r;
	for (int i = 0; i < suspects->count; i++)
		if (again[i].signature == suspects->block[i].signature)
			suspects->block[kept++] = again[i];
	comparison->rewritten_blocks += suspects->count - kept;
	suspects->count = kept;
	return 0;
}

/* Counts the suspects that are lasting differences, and empties the list. */
static int settle_suspects(struct work *work)
{
	struct comparison *comparison = work->comparison;
	int r = 0;

	for (int i = 0; i < COMPARE_REREADS && work->suspects.count && r == 0; i++)
		r = drop_rewritten(work);
	for (int i = 0; i < work->suspects.count && r == 0; i++) {
		if (!comparison->different_bytes)
			comparison->first_difference = work->suspects.block[i].offset;
		comparison->different_bytes += work->suspects.block[i].length;
	}
	work->suspects.count = 0;
	return r;
}

/* Reads the blocks of regions that differ. At least half of the list of suspects is free. */
static int find_suspects(struct work *work)
{
	struct comparison *comparison = work->comparison;
	struct block_list *reading = &work->reading;
	int count = reading->count, r = comparison->read(comparison->data, reading->block, count);

	reading->count = 0;
	for (int i = 0; i < count && r == 0; i++)
		if (reading->block[i].differs)
			work->suspects.block[work->suspects.count++] = reading->block[i];
	if (r < 0 || work->suspects.count <= BLOCKS_MAX / 2)
		return r;
	r = settle_suspects(work);
	comparison->is_partial = comparison->different_bytes > 0;
	return r;
}

static int compare_batch(struct work *work, int count)
{
	struct comparison *comparison = work->comparison;
	struct block_list *reading = &work->reading;
	int r = comparison->read(comparison->data, work->batch, count);

	for (int i = 0; i < count && r == 0 && !comparison->is_partial; i++) {
		const struct region *region = &work->batch[i];

		if (region->differs)
			reading->count += split_range(reading->block + reading->count,
				BLOCKS_MAX / 2 - reading->count, region->offset,
				region->offset + region->length, CHECKSUM_BLOCK);
		if (reading->count > BLOCKS_MAX / 2 - CHECKSUM_REGION_MAX / CHECKSUM_BLOCK ||
			(reading->count && i == count - 1))
			r = find_suspects(work);
	}
	return r;
}

int compare_volume(struct comparison *comparison, long long size)
{
	auto_free struct work *work = calloc(1, sizeof(*work));
	int r = 0;

	if (!work)
		return -ENOMEM;
	work->comparison = comparison;
	for (long long offset = 0; offset < size && r == 0 && !comparison->is_partial;
		offset += (long long)BATCH_REGIONS * CHECKSUM_REGION_MAX)
		r = compare_batch(work,
			split_range(work->batch, BATCH_REGIONS, offset, size, CHECKSUM_REGION_MAX));
	return r < 0 ? r : settle_suspects(work);
}
