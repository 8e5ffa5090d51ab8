// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_stream: the headers and the index of a streamed backup. */
#include "storage/backups/backup_stream.h"

#include <errno.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "tap.h"

static void test_headers(void)
{
	struct stream_member member = { .name = "vda.raw" }, parsed;
	unsigned char header[STREAM_BLOCK];
	int same = 0, refused = 0;
	unsigned seed = 86;

	for (int i = 0; i < STREAM_BLOCK; i++) {
		member.size = (long long)rand_r(&seed) << i % 21;
		stream_header_format(&member, header);
		same += stream_header_parse(header, &parsed) == 0 && parsed.size == member.size &&
			strcmp(parsed.name, member.name) == 0;
		header[i] ^= 1U << rand_r(&seed) % 8;
		refused += stream_header_parse(header, &parsed) == -EBADMSG;
	}
	ok(same == STREAM_BLOCK, "sizes of up to a petabyte are read as they were written");
	ok(refused == STREAM_BLOCK, "a wrong bit in any byte is noticed");
	stream_header_format(&(struct stream_member){ .name = "a/../../b" }, header);
	ok(stream_header_parse(header, &parsed) == -EBADMSG, "a path is refused");
}

#define INDEX(version, disk) "{\"version\": " #version ", \"files\": 2, \"disks\": [" disk "]}"

int main(void)
{
	static const char *const bad[] = { "", "[]", INDEX(1, ""),
		INDEX(1, "{\"name\": \"../a\", \"size\": 1}"),
		INDEX(1, "{\"name\": \"vda\", \"size\": -1}"),
		INDEX(1, "{\"name\": \"vda\", \"size\": 1e30}") };
	struct stream_index index;

	test_headers();
	ok(stream_index_parse(INDEX(1, "{\"name\": \"vdb\", \"size\": 21990232555520}"), &index) ==
				0 &&
			index.disks == 1 && index.files == 2 && index.disk[0].size == 20LL << 40,
		"version 1 is read");
	ok(stream_index_parse(INDEX(2, ""), &index) == -EPROTONOSUPPORT,
		"a later version is recognized");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		ok(stream_index_parse(bad[i], &index) == -EBADMSG, "refused: %s", bad[i]);
	return done();
}
