// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_check: the input as it is, and as the variables and the write queue of a small flash
 * with valid headers. The check stays inside the file, and an erased header is never saved.
 */
#include "guest/firmware_check.h"
#include "input.h"

#define BLOCK ((size_t)4096)

static const char headers[] =
	"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
	"\x8d\x2b\xf1\xff\x96\x76\x8b\x4c\xa9\x85\x27\x47\x07\x5b\x4f\x50"
	"\0\x20\0\0\0\0\0\0_FVH\xff\xfe\x04\0\x48\0\x39\xd9\0\0\0\x02\x02\0\0\0\0\x10\0\0\0\0\0\0\0\0\0\0"
	"\x78\x2c\xf3\xaa\x7b\x94\x9a\x43\xa1\x80\x2e\x14\x4e\xc3\x77\x92"
	"\xb8\x0f\0\0\x5a\xfe\0\0\0\0\0\0";
static const char working_block[] =
	"\x2b\x29\x58\x9e\x68\x7c\x7d\x49\xa0\xce\x65\x00\xfd\x9f\x1b\x95"
	"\x2c\xaf\x2c\x64\xfe\xff\xff\xff\xe0\x0f\0\0\0\0\0\0";

static void fill_block(
	char *block, const char *header, size_t header_size, const char *text, size_t size)
{
	memset(block, 0xff, BLOCK);
	memcpy(block, header, header_size);
	memcpy(block + header_size, text, size < BLOCK - header_size ? size : BLOCK - header_size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char flash[2 * BLOCK];
	char *text = input_text(data, size);
	struct firmware_check check;

	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		MUST(firmware_check(item, (const char *)data, size).used <= size);
	fill_block(flash, headers, sizeof(headers) - 1, text, size / 2);
	fill_block(flash + BLOCK, working_block, sizeof(working_block) - 1, text + size / 2,
		size - size / 2);
	check = firmware_check(FIRMWARE_VARIABLES, flash, sizeof(flash));
	MUST(check.state == FIRMWARE_COMPLETE || check.state == FIRMWARE_UNFINISHED);
	MUST(check.used <= BLOCK);
	MUST(!firmware_is_continuation(flash, sizeof(flash), flash, sizeof(flash)));
	memset(flash, 0xff, BLOCK);
	MUST(firmware_check(FIRMWARE_VARIABLES, flash, sizeof(flash)).state == FIRMWARE_BROKEN);
	free(text);
	return 0;
}
