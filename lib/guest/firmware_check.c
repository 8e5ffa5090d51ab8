// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_check: edk2's flash has a firmware volume header, a variable store, the working block of
 * the fault-tolerant write (FTW), and a spare area. Variables are only appended. When the store is
 * full, the firmware notes a write in the working block, fills the spare area, erases the store
 * with both headers, writes it back, and marks the write as complete.
 *
 * The layouts are those of PiFirmwareVolume.h, VariableFormat.h and SystemNvDataGuid.h in edk2. An
 * erased byte is 0xff, and a write only clears bits, so a flag is set when its bit is 0.
 */
#include "firmware_check.h"

#include <stdint.h>
#include <string.h>

#define ERASED      0xff
#define FLASH_BLOCK 4096
#define GUID_SIZE   16

#define OVMF_2M_SIZE 131072
#define OVMF_4M_SIZE 540672

/* Offsets in EFI_FIRMWARE_VOLUME_HEADER, and its size with one entry in the block map. */
#define VOLUME_GUID          16
#define VOLUME_LENGTH        32
#define VOLUME_SIGNATURE     40
#define VOLUME_HEADER_LENGTH 48
#define VOLUME_HEADER_MIN    72

/* VARIABLE_STORE_HEADER */
#define STORE_LENGTH      16
#define STORE_FORMAT      20
#define STORE_STATE       21
#define STORE_HEADER_SIZE 28
#define STORE_FORMATTED   0x5a
#define STORE_HEALTHY     0xfe

/* VARIABLE_HEADER and AUTHENTICATED_VARIABLE_HEADER. Both end with two sizes and a GUID. */
#define VARIABLE_START        0x55aa
#define VARIABLE_HALF_START   0xffaa
#define VARIABLE_STATE        2
#define VARIABLE_ATTRIBUTES   4
#define VARIABLE_PLAIN_SIZE   32
#define VARIABLE_AUTH_SIZE    60
#define VARIABLE_SIZES_AT_END 24
#define VARIABLE_NOT_ADDED    0x40
#define VARIABLE_ADDED        0x3f
#define VARIABLE_DELETE_BITS  0x03

/* EFI_FAULT_TOLERANT_WORKING_BLOCK_HEADER, _WRITE_HEADER and _WRITE_RECORD */
#define WORK_STATE        20
#define WORK_QUEUE_SIZE   24
#define WORK_HEADER_SIZE  32
#define WORK_STATE_MASK   0x03
#define WORK_VALID        0x02
#define WRITE_COUNT       24
#define WRITE_PRIVATE     32
#define WRITE_HEADER_SIZE 40
#define WRITE_RECORD_SIZE 40
#define WRITE_INCOMPLETE  0x04

/* blobheader in swtpm_nvstore.c, which is big-endian */
#define TPM_VERSION_MAX 2
#define TPM_OWN_LENGTH  2
#define TPM_LENGTH      6
#define TPM_HEADER_SIZE 10

static const char volume_guid[] =
	"\x8d\x2b\xf1\xff\x96\x76\x8b\x4c\xa9\x85\x27\x47\x07\x5b\x4f\x50";
static const char plain_guid[] = "\x16\x36\xcf\xdd\x75\x32\x64\x41\x98\xb6\xfe\x85\x70\x7f\xfe\x7d";
static const char auth_guid[] = "\x78\x2c\xf3\xaa\x7b\x94\x9a\x43\xa1\x80\x2e\x14\x4e\xc3\x77\x92";
static const char work_guid[] = "\x2b\x29\x58\x9e\x68\x7c\x7d\x49\xa0\xce\x65\x00\xfd\x9f\x1b\x95";

static uint64_t read_little(const uint8_t *bytes, int size)
{
	uint64_t value = 0;

	while (size--)
		value = value << 8 | bytes[size];
	return value;
}

static uint64_t read_big(const uint8_t *bytes, int size)
{
	uint64_t value = 0;

	for (int i = 0; i < size; i++)
		value = value << 8 | bytes[i];
	return value;
}

static bool is_filled(const uint8_t *bytes, size_t size, uint8_t value)
{
	return size == 0 || (*bytes == value && memcmp(bytes, bytes + 1, size - 1) == 0);
}

/* Returns the offset of the first working block after `from`, or 0. */
static size_t find_working_block(const uint8_t *flash, size_t from, size_t size)
{
	for (size_t at = (from + FLASH_BLOCK - 1) / FLASH_BLOCK * FLASH_BLOCK;
		at + WORK_HEADER_SIZE <= size; at += FLASH_BLOCK)
		if (memcmp(flash + at, work_guid, GUID_SIZE) == 0)
			return at;
	return 0;
}

/* While the volume header is erased, the working block or the file's size shows whose it is. */
static bool is_edk2_flash(const uint8_t *flash, size_t size)
{
	if (size < VOLUME_LENGTH || memcmp(flash, "QFI\xfb", 4) == 0)
		return false;
	if (memcmp(flash + VOLUME_GUID, volume_guid, GUID_SIZE) == 0)
		return true;
	if (size != OVMF_2M_SIZE && size != OVMF_4M_SIZE)
		return flash[VOLUME_LENGTH - 1] == ERASED && find_working_block(flash, 1, size);
	return find_working_block(flash, 1, size) ||
	       is_filled(flash + VOLUME_LENGTH, FLASH_BLOCK - VOLUME_LENGTH, ERASED);
}

/* Returns the length of the volume header, or 0 if it is invalid. */
static size_t check_volume(const uint8_t *flash, size_t size)
{
	uint16_t sum = 0;
	size_t length;

	if (size < VOLUME_HEADER_MIN || memcmp(flash + VOLUME_SIGNATURE, "_FVH", 4) != 0 ||
		read_little(flash + VOLUME_LENGTH, 8) > size)
		return 0;
	length = read_little(flash + VOLUME_HEADER_LENGTH, 2);
	if (length < VOLUME_HEADER_MIN || length % 2 || length + STORE_HEADER_SIZE > size)
		return 0;
	for (size_t at = 0; at < length; at += 2)
		sum += (uint16_t)read_little(flash + at, 2);
	return sum == 0 ? length : 0;
}

/* Returns the size of a variable's header in this store, or 0 if the store's header is invalid. */
static size_t check_store(const uint8_t *store, size_t room)
{
	uint64_t length = read_little(store + STORE_LENGTH, 4);

	if (length < STORE_HEADER_SIZE || length > room || store[STORE_FORMAT] != STORE_FORMATTED ||
		store[STORE_STATE] != STORE_HEALTHY ||
		is_filled(store + STORE_HEADER_SIZE - 1, 1, ERASED))
		return 0;
	if (memcmp(store, auth_guid, GUID_SIZE) == 0)
		return VARIABLE_AUTH_SIZE;
	return memcmp(store, plain_guid, GUID_SIZE) == 0 ? VARIABLE_PLAIN_SIZE : 0;
}

/*
 * Returns the length of the variable at the start of `room` bytes. As in NameSizeOfVariable(), a
 * variable with an incomplete header has neither name nor data.
 */
static size_t measure_variable(
	const uint8_t *variable, size_t room, size_t header_size, bool *ret_is_complete)
{
	const uint8_t *sizes;
	uint64_t name, data;

	*ret_is_complete = false;
	if (room < header_size)
		return room;
	sizes = variable + header_size - VARIABLE_SIZES_AT_END;
	name = read_little(sizes, 4);
	data = read_little(sizes + 4, 4);
	if (variable[VARIABLE_STATE] == ERASED || name == UINT32_MAX || data == UINT32_MAX ||
		is_filled(variable + VARIABLE_ATTRIBUTES, 4, ERASED))
		return header_size;
	if (name + data > room - header_size)
		return room;
	/* A name ends with a null character. */
	*ret_is_complete = !(variable[VARIABLE_STATE] & VARIABLE_NOT_ADDED) &&
			   variable[header_size + name - 1] != ERASED;
	return header_size + name + data;
}

/*
 * Looks for a variable behind the end of the list, where the firmware cannot find it. The state is
 * written last, so the first one may have nothing else of its header.
 */
static bool has_unreachable_variable(const uint8_t *flash, size_t list_end, size_t end)
{
	for (size_t at = list_end; at + VARIABLE_STATE < end; at += 4)
		if ((flash[at + VARIABLE_STATE] | VARIABLE_DELETE_BITS) == VARIABLE_ADDED &&
			(at == list_end || read_little(flash + at, 2) == VARIABLE_START))
			return true;
	return false;
}

/*
 * Only the last variable can be the one that is being written. The firmware skips an incomplete
 * variable that an earlier power failure has left, and appends behind it.
 */
static void check_variables(
	const uint8_t *flash, size_t at, size_t end, size_t header_size, struct firmware_check *ret)
{
	bool is_complete = true;

	for (at = (at + 3) / 4 * 4; at + 2 <= end; at = (at + 3) / 4 * 4) {
		uint64_t start = read_little(flash + at, 2);

		if (start != VARIABLE_START && start != VARIABLE_HALF_START)
			break;
		ret->used = at;
		at += measure_variable(flash + at, end - at, header_size, &is_complete);
	}
	if (at < end && is_filled(flash + at, end - at, ERASED))
		end = at; /* as usual, which saves both searches */
	ret->has_gap = has_unreachable_variable(flash, at, end);
	ret->state = is_complete ? FIRMWARE_COMPLETE : FIRMWARE_UNFINISHED;
	if (!is_complete)
		return;
	ret->used = end;
	while (flash[ret->used - 1] == ERASED) /* ends at the store's header, at the latest */
		ret->used--;
}

/* Counts the completed writes. Returns false if there is another one, or the block is rewritten. */
static bool check_write_queue(const uint8_t *block, size_t room, size_t *ret_count)
{
	uint64_t left = read_little(block + WORK_QUEUE_SIZE, 8);
	const uint8_t *write = block + WORK_HEADER_SIZE;

	if ((block[WORK_STATE] & WORK_STATE_MASK) != WORK_VALID || left > room - WORK_HEADER_SIZE)
		return false;
	while (left >= WRITE_HEADER_SIZE && !is_filled(write, WRITE_HEADER_SIZE, ERASED)) {
		uint64_t count = read_little(write + WRITE_COUNT, 8);
		uint64_t private_size = read_little(write + WRITE_PRIVATE, 8), length;

		if (*write & WRITE_INCOMPLETE)
			return false;
		++*ret_count;
		/* The firmware aborts a write whose header it could not finish. */
		if (count > left || private_size > left)
			break;
		length = WRITE_HEADER_SIZE + count * (WRITE_RECORD_SIZE + private_size);
		if (length > left)
			break;
		write += length;
		left -= length;
	}
	return true;
}

static void check_flash(const uint8_t *flash, size_t size, struct firmware_check *ret)
{
	size_t store = check_volume(flash, size), end, block;
	size_t header_size = store ? check_store(flash + store, size - store) : 0;

	if (!header_size) {
		ret->state = FIRMWARE_BROKEN;
		return;
	}
	end = store + read_little(flash + store + STORE_LENGTH, 4);
	check_variables(flash, store + STORE_HEADER_SIZE, end, header_size, ret);
	/* The firmware creates the working block if a template has none. */
	block = find_working_block(flash, end, size);
	if (block && !check_write_queue(flash + block, size - block, &ret->rewrites))
		ret->state = FIRMWARE_UNFINISHED;
}

/* swtpm replaces its file atomically, but a power failure can leave it short or full of zeroes. */
static enum firmware_state check_tpm(const uint8_t *state, size_t size)
{
	uint64_t length;

	if (is_filled(state, size, 0))
		return FIRMWARE_BROKEN;
	if (*state < 1 || *state > TPM_VERSION_MAX)
		return FIRMWARE_UNKNOWN;
	if (size < TPM_HEADER_SIZE)
		return FIRMWARE_BROKEN;
	if (read_big(state + TPM_OWN_LENGTH, 2) != TPM_HEADER_SIZE)
		return FIRMWARE_UNKNOWN;
	length = read_big(state + TPM_LENGTH, 4);
	if (size < length)
		return FIRMWARE_BROKEN;
	return size == length ? FIRMWARE_COMPLETE : FIRMWARE_UNKNOWN;
}

struct firmware_check firmware_check(enum firmware_item item, const char *data, size_t size)
{
	struct firmware_check check = { .state = FIRMWARE_UNKNOWN, .size = size };
	const uint8_t *bytes = (const uint8_t *)data;

	if (size == 0)
		check.state = FIRMWARE_BROKEN;
	else if (item == FIRMWARE_TPM)
		check.state = check_tpm(bytes, size);
	else if (is_edk2_flash(bytes, size))
		check_flash(bytes, size, &check);
	return check;
}

bool firmware_is_torn(const struct firmware_check *check)
{
	return check->state == FIRMWARE_UNFINISHED || check->state == FIRMWARE_BROKEN;
}

enum firmware_moment firmware_choose_moment(enum firmware_item item,
	const struct firmware_check *stored, const struct firmware_check *file)
{
	if (firmware_is_torn(file))
		return FIRMWARE_SAVE_NEVER;
	if (item == FIRMWARE_TPM)
		return FIRMWARE_SAVE_NOW;
	if (stored->state != FIRMWARE_COMPLETE)
		return file->state == FIRMWARE_COMPLETE ? FIRMWARE_SAVE_NOW : FIRMWARE_SAVE_AT_REST;
	if (file->has_gap)
		return FIRMWARE_SAVE_NEVER;
	/* The same flash does not change to another format. */
	if (file->state == FIRMWARE_UNKNOWN)
		return file->size == stored->size ? FIRMWARE_SAVE_NEVER : FIRMWARE_SAVE_LONG_REST;
	if (file->used < stored->used && file->rewrites == stored->rewrites)
		return FIRMWARE_SAVE_LONG_REST;
	return FIRMWARE_SAVE_NOW;
}

static bool only_clears_bits(const char *earlier, const char *later, size_t size)
{
	for (size_t i = 0; i < size; i++)
		if (later[i] & ~earlier[i])
			return false;
	return true;
}

bool firmware_has_lost_write(
	const char *earlier, size_t earlier_size, const char *later, size_t later_size)
{
	struct firmware_check before = firmware_check(FIRMWARE_VARIABLES, earlier, earlier_size);
	struct firmware_check after = firmware_check(FIRMWARE_VARIABLES, later, later_size);

	if (earlier_size != later_size || before.state != FIRMWARE_COMPLETE || before.has_gap)
		return false;
	return after.has_gap ||
	       (after.state == FIRMWARE_COMPLETE && after.rewrites == before.rewrites &&
		       !only_clears_bits(earlier, later, before.used));
}

bool firmware_is_continuation(
	const char *earlier, size_t earlier_size, const char *later, size_t later_size)
{
	struct firmware_check before = firmware_check(FIRMWARE_VARIABLES, earlier, earlier_size);
	struct firmware_check after = firmware_check(FIRMWARE_VARIABLES, later, later_size);

	/* The last variable may be followed by up to 3 bytes of padding. */
	if (earlier_size != later_size || !before.used || after.used <= (before.used + 3) / 4 * 4)
		return false;
	return only_clears_bits(earlier, later, before.used);
}
