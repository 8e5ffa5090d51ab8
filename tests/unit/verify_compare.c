// SPDX-License-Identifier: GPL-2.0-or-later
/* verify_compare: two simulated replicas, in which some blocks differ for good and others for a
 * while. */
#include "verbs/verify/verify_compare.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

#include "drbd/replica_checksums.h"
#include "tap.h"

#define MIB (1LL << 20)
#define GIB (1LL << 30)

struct fault {
	long long offset, length;
	int equal_after; /* so many pauses; 0: never */
	bool is_busy;    /* it has other contents at each read */
	int equal_from;  /* so many samples catch the same contents on both; 0: none do */
};

struct disks {
	const struct fault *faults;
	int count, pauses, reads, fail_at;
	long long size, bytes_read;
	bool is_out_of_range;
};

static int read_regions(void *data, struct region regions[], int count, int samples)
{
	struct disks *disks = data;

	if (++disks->reads == disks->fail_at)
		return -EIO;
	for (struct region *region = regions; region < regions + count; region++) {
		disks->is_out_of_range |=
			region->length <= 0 || region->offset + region->length > disks->size;
		disks->bytes_read += (long long)region->length * samples;
		region->differs = false;
		region->signature = 0;
		for (const struct fault *fault = disks->faults;
			fault < disks->faults + disks->count; fault++) {
			if (fault->offset >= region->offset + region->length ||
				fault->offset + fault->length <= region->offset ||
				(fault->equal_after && disks->pauses >= fault->equal_after))
				continue;
			region->differs |= !fault->equal_from || samples < fault->equal_from;
			region->signature += fault->is_busy ? (uint64_t)disks->reads : 1;
		}
	}
	return 0;
}

static void count_pause(void *data)
{
	((struct disks *)data)->pauses++;
}

static struct comparison compare(struct disks *disks, int expected)
{
	struct comparison comparison = {
		.read = read_regions, .pause = count_pause, .data = disks
	};

	if (compare_volume(&comparison, disks->size) != expected || disks->is_out_of_range)
		ok(false, "the comparison stays in the volume, and returns %d", expected);
	return comparison;
}

static bool finds_random_faults(unsigned seed)
{
	struct fault faults[20];
	struct disks disks = {
		.faults = faults, .count = 20, .size = 20 * (100 * MIB + CHECKSUM_BLOCK)
	};
	long long lasting = 0, undecided = 0;
	struct comparison result;

	for (int i = 0; i < disks.count; i++) {
		int kind = rand_r(&seed) % 4;

		faults[i] = (struct fault){ .offset = i * (100 * MIB) + rand_r(&seed) % (99 * MIB),
			.length = 1,
			.equal_after = kind == 1 ? 1 + rand_r(&seed) % COMPARE_REREADS : 0,
			.is_busy = kind >= 2,
			.equal_from = kind == 3 ? 100 : 0 };
		lasting += kind == 0 ? CHECKSUM_BLOCK : 0;
		undecided += kind == 2 ? 512 : 0;
	}
	result = compare(&disks, 0);
	return result.different_bytes == lasting && result.undecided_bytes == undecided;
}

static void test_shared_block(void)
{
	const struct fault faults[] = {
		{ .offset = MIB + 512, .length = 512, .is_busy = true, .equal_from = 1 },
		{ .offset = MIB + 1024, .length = 1 },
	};
	struct disks disks = { .faults = faults, .count = 2, .size = 4 * MIB };
	struct comparison result = compare(&disks, 0);
	int reads = disks.reads, failures = 0;

	ok(result.different_bytes == 512 && result.first_difference == MIB + 1024 &&
			!result.undecided_bytes,
		"a damaged sector is found beside a busy sector");
	for (int read = 1; read <= reads; read++) {
		disks = (struct disks){
			.faults = faults, .count = 2, .size = 4 * MIB, .fail_at = read
		};
		failures += compare(&disks, -EIO).different_bytes != 0;
	}
	same(failures, 0, "any of its reads may fail");
}

static void test_sizes(void)
{
	const struct fault last = { .offset = 3 * GIB + 511, .length = 1 };
	const struct fault all = { .length = 1000 * GIB };
	struct fault busy = { .length = 300 * MIB, .is_busy = true };
	struct disks disks = { .faults = &last, .count = 1, .size = 3 * GIB + 512 };
	struct comparison result = compare(&disks, 0);

	ok(result.different_bytes == 512 && result.first_difference == 3 * GIB,
		"the last byte is compared");
	disks = (struct disks){ .faults = &all, .count = 1, .size = 1000 * GIB };
	result = compare(&disks, 0);
	ok(result.is_partial && result.different_bytes > 0 && disks.bytes_read < 2 * GIB,
		"unrelated replicas end the comparison early, which is reported");
	disks = (struct disks){ .faults = &busy, .count = 1, .size = 2 * GIB };
	result = compare(&disks, 0);
	ok(!result.is_partial && !result.different_bytes && result.undecided_bytes == 300 * MIB &&
			!result.rewritten_blocks,
		"more busy blocks than fit in memory do not, and none of them counts as equal");
	busy.equal_from = 2;
	disks = (struct disks){ .faults = &busy, .count = 1, .size = 2 * GIB };
	result = compare(&disks, 0);
	ok(!result.different_bytes && !result.undecided_bytes &&
			result.rewritten_blocks == 300 * MIB / CHECKSUM_BLOCK,
		"... unless their samples are equal");
}

int main(void)
{
	const struct fault one = { .offset = MIB, .length = 1 };
	struct disks disks = { .faults = &one, .size = 5 * GIB };
	int failures = 0;

	ok(!compare(&disks, 0).different_bytes && disks.bytes_read == disks.size && !disks.pauses,
		"equal replicas are read once, without a pause");
	for (unsigned seed = 0; seed < 20; seed++)
		failures += !finds_random_faults(seed);
	same(failures, 0,
		"lasting differences count, and busy blocks are equal only if seen equal");
	test_sizes();
	test_shared_block();
	for (int read = 1; read <= 2 + COMPARE_REREADS; read++) {
		disks = (struct disks){
			.faults = &one, .count = 1, .size = 4 * MIB, .fail_at = read
		};
		same(compare(&disks, -EIO).different_bytes, 0,
			"a failed read is an error, not a result");
	}
	return done();
}
