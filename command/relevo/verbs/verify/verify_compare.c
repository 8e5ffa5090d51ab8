// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * verify_compare: reads large regions first, and narrows those that differ down to blocks. DRBD's
 * own online verification is not used. It marks each block that differs, even for a moment, and
 * overwrites the marked blocks at the next reconnect, with nobody choosing the direction.
 */
#include "verbs/verify/verify_compare.h"

#include "cli/common.h"
#include "drbd/replica_checksums.h"

#define BATCH_REGIONS 1024
#define BLOCKS_MAX    32768 /* that are read at once, and that wait to be read again */
#define SECTOR        512
#define SAMPLE_READS  16384 /* that the busy regions share in a round, beyond two each */
#define SAMPLE_ROUNDS 8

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

/* Reads the suspects again, and drops those that are equal now. */
static int drop_equal(struct work *work, int samples)
{
	struct comparison *comparison = work->comparison;
	struct block_list *suspects = &work->suspects;
	struct region *again = work->reading.block;
	int kept = 0, r;

	memcpy(again, suspects->block, (size_t)suspects->count * sizeof(*again));
	r = comparison->read(comparison->data, again, suspects->count, samples);
	if (r < 0)
		return r;
	for (int i = 0; i < suspects->count; i++) {
		again[i].has_changed |= again[i].signature != suspects->block[i].signature;
		if (again[i].differs)
			suspects->block[kept++] = again[i];
	}
	suspects->count = kept;
	return 0;
}

/* Counts and drops the suspects that have never changed. */
static void count_lasting(struct work *work)
{
	struct comparison *comparison = work->comparison;
	struct block_list *suspects = &work->suspects;
	int kept = 0;

	for (int i = 0; i < suspects->count; i++) {
		const struct region region = suspects->block[i];

		if (region.has_changed) {
			suspects->block[kept++] = region;
			continue;
		}
		if (!comparison->different_bytes)
			comparison->first_difference = region.offset;
		comparison->different_bytes += region.length;
	}
	suspects->count = kept;
}

/*
 * The hosts never read at the same instant, so single reads of a region that is rewritten all the
 * time always differ. Many reads in quick succession catch the same contents on all replicas.
 */
static int sample_busy(struct work *work)
{
	struct block_list *suspects = &work->suspects;
	int r = 0;

	for (int round = 0; round < SAMPLE_ROUNDS && suspects->count && r == 0; round++) {
		int before = suspects->count;

		r = drop_equal(work, SAMPLE_READS / before + 2);
		if (suspects->count == before)
			break;
	}
	return r;
}

/* Leaves the suspects that were never equal, but have changed. Returns how many were equal. */
static int watch_suspects(struct work *work)
{
	struct block_list *suspects = &work->suspects;
	int equal = suspects->count, r = 0;

	for (int i = 0; i < COMPARE_REREADS && suspects->count && r == 0; i++) {
		work->comparison->pause(work->comparison->data);
		r = drop_equal(work, 1);
	}
	if (r < 0)
		return r;
	equal -= suspects->count;
	count_lasting(work);
	equal += suspects->count;
	r = sample_busy(work);
	return r < 0 ? r : equal - suspects->count;
}

/*
 * Replaces the suspects by those of their sectors that differ, because a damaged sector can share
 * its block with a busy sector. Blocks that do not fit in the list remain undecided.
 */
static int find_suspect_sectors(struct work *work)
{
	struct comparison *comparison = work->comparison;
	struct block_list *suspects = &work->suspects;
	struct region *sectors = work->reading.block;
	int count = 0, r;

	for (int i = 0; i < suspects->count; i++) {
		const struct region *block = &suspects->block[i];

		if (count + CHECKSUM_BLOCK / SECTOR > BLOCKS_MAX)
			comparison->undecided_bytes += block->length;
		else
			count += split_range(sectors + count, BLOCKS_MAX - count, block->offset,
				block->offset + block->length, SECTOR);
	}
	suspects->count = 0;
	r = count ? comparison->read(comparison->data, sectors, count, 1) : 0;
	for (int i = 0; i < count && r == 0; i++)
		if (sectors[i].differs)
			suspects->block[suspects->count++] = sectors[i];
	return r;
}

/* Counts each suspect as rewritten, different or undecided, and empties the list. */
static int settle_suspects(struct work *work)
{
	struct comparison *comparison = work->comparison;
	int r = watch_suspects(work);

	if (r < 0)
		return r;
	comparison->rewritten_blocks += r;
	r = find_suspect_sectors(work);
	if (r == 0)
		r = watch_suspects(work);
	if (r < 0)
		return r;
	for (int i = 0; i < work->suspects.count; i++)
		comparison->undecided_bytes += work->suspects.block[i].length;
	work->suspects.count = 0;
	return 0;
}

/* Reads the blocks of regions that differ. At least half of the list of suspects is free. */
static int find_suspects(struct work *work)
{
	struct comparison *comparison = work->comparison;
	struct block_list *reading = &work->reading;
	int count = reading->count;
	int r = comparison->read(comparison->data, reading->block, count, 1);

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
	int r = comparison->read(comparison->data, work->batch, count, 1);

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
		abort();
	work->comparison = comparison;
	for (long long offset = 0; offset < size && r == 0 && !comparison->is_partial;
		offset += (long long)BATCH_REGIONS * CHECKSUM_REGION_MAX)
		r = compare_batch(work,
			split_range(work->batch, BATCH_REGIONS, offset, size, CHECKSUM_REGION_MAX));
	return r < 0 ? r : settle_suspects(work);
}
