// SPDX-License-Identifier: GPL-2.0-or-later
/* firmware_check: replays the writes of OVMF, and checks the file after each byte. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "guest/firmware_check.h"
#include "tap.h"

#define FIRST_VARIABLE 100
#define HEADER_SIZE    60
#define VARIABLE_SIZE  (HEADER_SIZE + 4 + 8)
#define BLOCK          4096
#define QUEUE          32 /* in the working block */

/* The layout of OVMF_VARS_4M.fd */
#define FLASH_SIZE    0x84000
#define STORE_END     0x40000
#define WORKING_BLOCK 0x41000
#define SPARE         0x42000

static char flash[FLASH_SIZE], before[FLASH_SIZE];
static size_t size;
static int wrong; /* states with another result than expected */

static struct firmware_check check(void)
{
	return firmware_check(FIRMWARE_VARIABLES, flash, size);
}

static void load_template(void)
{
	static const char headers[] =
		"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
		"\x8d\x2b\xf1\xff\x96\x76\x8b\x4c\xa9\x85\x27\x47\x07\x5b\x4f\x50"
		"\0\x40\x08\0\0\0\0\0_FVH\xff\xfe\x04\0"
		"\x48\0\xaf\xb8\0\0\0\x02\x84\0\0\0\0\x10\0\0\0\0\0\0\0\0\0\0"
		"\x78\x2c\xf3\xaa\x7b\x94\x9a\x43\xa1\x80\x2e\x14\x4e\xc3\x77\x92"
		"\xb8\xff\x03\0\x5a\xfe\0\0\0\0\0\0";
	static const char working_block[] =
		"\x2b\x29\x58\x9e\x68\x7c\x7d\x49\xa0\xce\x65\x00\xfd\x9f\x1b\x95"
		"\x2c\xaf\x2c\x64\xfe\xff\xff\xff\xe0\x0f\0\0\0\0\0\0";

	size = FLASH_SIZE;
	memset(flash, 0xff, size);
	memcpy(flash, headers, sizeof(headers) - 1);
	memcpy(flash + WORKING_BLOCK, working_block, sizeof(working_block) - 1);
}

static void expect_torn(void)
{
	struct firmware_check result = check();

	wrong += !firmware_is_torn(&result);
}

/* Every state from the first byte on must be torn. Of long writes, a sample is checked. */
static void write_torn(size_t at, const char *bytes, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		flash[at + i] = bytes[i];
		if (i < 200 || i % 4999 == 0)
			expect_torn();
	}
}

/* The four steps of UpdateVariable(). Returns the offset of the next variable. */
static size_t add_variable(size_t at)
{
	char variable[VARIABLE_SIZE] = { '\xaa', '\x55', '\xff', 0,
		7, [36] = 4, [40] = 8, [HEADER_SIZE] = 'A', [HEADER_SIZE + 4] = 'd', 'a', 't',
		'a' };

	write_torn(at, variable, HEADER_SIZE);
	write_torn(at + 2, "\x7f", 1);
	write_torn(at + HEADER_SIZE, variable + HEADER_SIZE, VARIABLE_SIZE - HEADER_SIZE);
	flash[at + 2] = '\x3f';
	return at + VARIABLE_SIZE;
}

/* FtwWrite() with a store that keeps only the bytes before `keep`. */
static void compact(size_t entry, size_t keep)
{
	char write[80] = { '\xfe', [24] = 1, [40] = '\xff' };
	size_t at = WORKING_BLOCK + QUEUE + entry * sizeof(write);

	memset(before, 0xff, STORE_END);
	memcpy(before, flash, keep);
	write_torn(at, write, sizeof(write));
	write_torn(at, "\xfc", 1);
	write_torn(SPARE, before, STORE_END);
	write_torn(at + 40, "\xfd", 1);
	for (size_t block = 0; block < STORE_END; block += BLOCK) {
		memset(flash + block, 0xff, BLOCK);
		wrong += check().state != FIRMWARE_BROKEN;
	}
	write_torn(0, before, STORE_END);
	write_torn(at + 40, "\xf9", 1);
	flash[at] = '\xf8';
}

static enum firmware_moment moment(const struct firmware_check *stored)
{
	struct firmware_check file = check();

	return firmware_choose_moment(FIRMWARE_VARIABLES, stored, &file);
}

static void replays_writes(void)
{
	struct firmware_check stored;
	size_t at;

	load_template();
	wrong = 0;
	at = add_variable(FIRST_VARIABLE);
	same(wrong, 0, "a variable is unfinished until its last write");
	same(check().state, FIRMWARE_COMPLETE, "and complete after it");
	for (size_t entry = 0; entry < 2; entry++) {
		add_variable(at);
		stored = check();
		compact(entry, at);
		same(wrong, 0, "each state in a compaction is torn");
		same(moment(&stored), FIRMWARE_SAVE_NOW,
			"its result is saved, although it is shorter");
	}
	flash[WORKING_BLOCK + 20] = '\xfc';
	same(check().state, FIRMWARE_UNFINISHED, "a working block that is rewritten is unfinished");
}

static void finds_broken_headers(void)
{
	load_template();
	memcpy(before, flash, size);
	wrong = 0;
	for (size_t written = 0; written < FIRST_VARIABLE; written++) {
		memset(flash, 0xff, size);
		memcpy(flash, before, written);
		wrong += check().state != FIRMWARE_BROKEN;
	}
	same(wrong, 0, "a formatted flash is broken until both headers are written");
	memcpy(flash, before, size);
	flash[44] ^= 1;
	same(check().state, FIRMWARE_BROKEN, "a wrong checksum is broken");
	memcpy(flash, before, size);
	memset(flash, 0, BLOCK);
	same(check().state, FIRMWARE_BROKEN, "a first block of zeroes is broken");
	same(firmware_check(FIRMWARE_VARIABLES, before, size - BLOCK).state, FIRMWARE_BROKEN,
		"a truncated file is broken");
}

static void accepts_leftovers(void)
{
	size_t at;

	load_template();
	add_variable(FIRST_VARIABLE);
	memset(flash + FIRST_VARIABLE + 2, 0xff, VARIABLE_SIZE - 2);
	at = add_variable(FIRST_VARIABLE + HEADER_SIZE);
	same(check().state, FIRMWARE_COMPLETE, "an old torn header before a variable is accepted");
	add_variable(at);
	flash[at + 2] = '\x7f';
	add_variable(at + VARIABLE_SIZE);
	same(check().state, FIRMWARE_COMPLETE, "so is an old variable without its data");
	memcpy(flash + SPARE, flash, BLOCK);
	same(check().state, FIRMWARE_COMPLETE, "so is a spare area that was never erased");
}

static void compares_with_the_store(void)
{
	struct firmware_check none = { 0 }, stored;
	size_t at;

	load_template();
	at = add_variable(FIRST_VARIABLE);
	memcpy(before, flash, size);
	ok(!firmware_is_continuation(before, size, flash, size), "a file does not continue itself");
	add_variable(at);
	stored = check();
	ok(firmware_is_continuation(before, size, flash, size), "one more variable continues it");
	ok(!firmware_is_continuation(flash, size, before, size), "one less does not");
	flash[at - 4] = 'x';
	ok(!firmware_is_continuation(before, size, flash, size), "nor does a file with other data");
	flash[at + 2] = '\x7f';
	same(moment(&none), FIRMWARE_SAVE_NEVER, "an empty store gets no torn file");
	load_template();
	same(moment(&stored), FIRMWARE_SAVE_LONG_REST, "a new template is saved after a long rest");
	memcpy(flash, "QFI\xfb", sizeof("QFI\xfb"));
	same(moment(&none), FIRMWARE_SAVE_AT_REST, "qcow2 is saved at rest");
	memset(flash, 0, size);
	same(moment(&stored), FIRMWARE_SAVE_NEVER, "zeroes do not replace the same flash");
	size /= 2;
	same(moment(&stored), FIRMWARE_SAVE_LONG_REST, "another format of another size does");
}

/* A live migration loses the first bytes of a variable, but not its state, which is written last.
 */
static void refuses_a_gap(void)
{
	struct firmware_check stored;
	size_t at, next;
	int saved = 0;

	load_template();
	at = add_variable(FIRST_VARIABLE);
	stored = check();
	next = add_variable(at);
	ok(!check().has_gap, "variables in a row have no gap");
	for (size_t lost = 1; lost <= VARIABLE_SIZE; lost++) {
		memset(flash + at, 0xff, lost);
		flash[at + 2] = '\x3f';
		saved += moment(&stored) != FIRMWARE_SAVE_NEVER;
	}
	same(saved, 0, "a variable without its beginning is never saved");
	flash[at + 2] = '\xff';
	ok(!check().has_gap, "a variable that is lost whole leaves no trace");
	add_variable(next);
	same(moment(&stored), FIRMWARE_SAVE_NEVER, "until the next one, which is not saved");
	memmove(flash + next + 4, flash + next, VARIABLE_SIZE);
	memset(flash + next, 0xff, 4);
	next += 4;
	ok(check().has_gap, "at any aligned offset");
	flash[next] = 0;
	ok(!check().has_gap, "other bytes in the free space are no variable");
	flash[next] = '\xaa';
	flash[next + 2] = '\x3c';
	same(moment(&stored), FIRMWARE_SAVE_NEVER, "even if that is deleted again");
	same(moment(&(struct firmware_check){ 0 }), FIRMWARE_SAVE_NOW,
		"an empty store gets the variables before the gap");
	compact(0, at);
	same(moment(&stored), FIRMWARE_SAVE_NOW, "a compaction closes the gap");
}

static void finds_lost_writes(void)
{
	size_t at, next;

	load_template();
	at = add_variable(FIRST_VARIABLE);
	memcpy(before, flash, size);
	flash[FIRST_VARIABLE + 2] = '\x3c';
	ok(!firmware_has_lost_write(before, size, flash, size), "a deletion is no loss");
	ok(firmware_has_lost_write(flash, size, before, size), "a deletion that is undone is one");
	flash[FIRST_VARIABLE + 2] = '\x3f';
	next = add_variable(at);
	ok(firmware_has_lost_write(flash, size, before, size), "so is a missing variable");
	before[WORKING_BLOCK + QUEUE] = '\xfc';
	ok(!firmware_has_lost_write(flash, size, before, size), "but not during a compaction");
	before[WORKING_BLOCK + QUEUE] = '\xf8';
	ok(!firmware_has_lost_write(flash, size, before, size), "nor after it");
	add_variable(next + VARIABLE_SIZE);
	ok(firmware_has_lost_write(before, size, flash, size), "a gap is a loss");
	ok(!firmware_has_lost_write(flash, size, flash, size), "unless the store has it too");
	ok(!firmware_has_lost_write(NULL, 0, flash, size), "or is empty");
}

static void checks_tpm(void)
{
	static const char state[] = "\2\1\0\x0a\0\0\0\0\0\x0e"
				    "data",
			  zeroes[14];

	same(firmware_check(FIRMWARE_TPM, state, 14).state, FIRMWARE_COMPLETE,
		"swtpm's file is complete");
	wrong = 0;
	for (size_t length = 0; length < 14; length++)
		wrong += firmware_check(FIRMWARE_TPM, state, length).state != FIRMWARE_BROKEN;
	same(wrong, 0, "each part of it is broken");
	same(firmware_check(FIRMWARE_TPM, zeroes, 14).state, FIRMWARE_BROKEN, "so are zeroes");
	same(firmware_check(FIRMWARE_TPM, "\3 later format", 14).state, FIRMWARE_UNKNOWN,
		"a later version is unknown");
}

int main(void)
{
	replays_writes();
	finds_broken_headers();
	accepts_leftovers();
	compares_with_the_store();
	refuses_a_gap();
	finds_lost_writes();
	checks_tpm();
	return done();
}
