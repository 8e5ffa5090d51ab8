// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * checksums DEVICE RATE: reads the regions that standard input lists as "OFFSET LENGTH", at most
 * RATE bytes per second, and prints a checksum for each. It bypasses the page cache, because DRBD
 * writes to its backing device without updating that cache. Exits with 3 after a read error.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/digest.h"
#include "base/value.h"
#include "drbd/replica_checksums.h"

/* Reads whole blocks, because direct I/O cannot read 512 bytes of a disk with larger sectors. */
static int print_checksum(int fd, uint8_t *buffer, long long offset, size_t length)
{
	size_t skip = (size_t)(offset % CHECKSUM_BLOCK);
	size_t blocks = (skip + length + CHECKSUM_BLOCK - 1) / CHECKSUM_BLOCK;
	ssize_t size = pread(fd, buffer, blocks * CHECKSUM_BLOCK, (off_t)offset - (off_t)skip);
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;

	if (size < (ssize_t)(skip + length))
		return size < 0 ? -errno : -ENODATA;
	sha256_init(&hash);
	digest_update(&hash, buffer + skip, length);
	digest_finish(&hash, digest);
	for (int i = 0; i < CHECKSUM_DIGITS / 2; i++)
		printf("%02x", digest[i]);
	putchar('\n');
	return 0;
}

static int print_checksums(const char *device, int fd, long long rate)
{
	auto_free void *buffer =
		aligned_alloc(CHECKSUM_BLOCK, CHECKSUM_REGION_MAX + CHECKSUM_BLOCK);
	long long began = deadline_now(), total = 0;
	char line[64];

	while (buffer && fgets(line, sizeof(line), stdin)) {
		char *end;
		long long offset = strtoll(line, &end, 10), length = strtoll(end, NULL, 10), early;
		int r;

		if (offset < 0 || length <= 0 || length > CHECKSUM_REGION_MAX) {
			fputs("a region is not OFFSET LENGTH\n", stderr);
			return 2;
		}
		r = print_checksum(fd, buffer, offset, (size_t)length);
		if (r < 0) {
			fprintf(stderr, "cannot read %s at byte %lld: %s\n", device, offset,
				strerror(-r));
			return r == -EINVAL ? 1 : CHECKSUM_READ_ERROR;
		}
		total += length;
		early = began + total * 1000 / rate - deadline_now();
		if (early > 0)
			poll(NULL, 0, (int)early);
	}
	return !buffer || fflush(stdout) != 0;
}

int main(int argc, char **argv)
{
	auto_close int fd = -1;
	long long rate;

	if (argc != 3 || value_size(argv[2], 1, &rate) < 0 || rate < CHECKSUM_BLOCK) {
		fputs("usage: checksums DEVICE RATE\n", stderr);
		return 2;
	}
	fd = open(argv[1], O_RDONLY | O_DIRECT | O_CLOEXEC);
	if (fd < 0) {
		fprintf(stderr, "cannot open %s: %s\n", argv[1], strerror(errno));
		return 1;
	}
	return print_checksums(argv[1], fd, rate);
}
