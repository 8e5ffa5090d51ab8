// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_store: reads and writes bypass the page cache, because another node writes to the same
 * device while the VM runs there.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/digest.h"
#include "base/file.h"
#include "firmware_store.h"

#define MAGIC   "relevoFW"
#define VERSION 1

struct header {
	char magic[8];
	uint32_t version, size;
	uint64_t generation;
	char name[32];
	uint8_t checksum[SHA256_DIGEST_SIZE];
};
_Static_assert(sizeof(struct header) == 88, "the header has no padding");

int firmware_item_by_name(const char *name)
{
	if (strcmp(name, FIRMWARE_VARIABLES_NAME) == 0)
		return FIRMWARE_VARIABLES;
	if (strcmp(name, "tpm2-00.permall") == 0 || strcmp(name, "tpm-00.permall") == 0)
		return FIRMWARE_TPM;
	return -EINVAL;
}

const char *firmware_item_title(enum firmware_item item)
{
	return item == FIRMWARE_TPM ? "TPM state" : "UEFI variables";
}

static size_t slot_offset(int item, int slot)
{
	return (size_t)(2 * item + slot) * FIRMWARE_SLOT;
}

static bool is_zero(const char *bytes, size_t size)
{
	return !*bytes && memcmp(bytes, bytes + 1, size - 1) == 0;
}

static void compute_checksum(
	const struct header *header, const char *data, uint8_t ret[SHA256_DIGEST_SIZE])
{
	struct sha256_ctx hash;

	sha256_init(&hash);
	digest_update(&hash, header, offsetof(struct header, checksum));
	digest_update(&hash, data, le32toh(header->size));
	digest_finish(&hash, ret);
}

static bool is_valid(const struct header *header, const char *data, int item)
{
	uint8_t checksum[SHA256_DIGEST_SIZE];

	if (le32toh(header->version) != VERSION || !header->size ||
		le32toh(header->size) > FIRMWARE_FILE_MAX || header->generation == UINT64_MAX ||
		header->name[sizeof(header->name) - 1] ||
		firmware_item_by_name(header->name) != item)
		return false;
	compute_checksum(header, data, checksum);
	return memcmp(checksum, header->checksum, sizeof(checksum)) == 0;
}

static struct firmware_copy describe_slot(const char *begin, int slot)
{
	struct header header;

	memcpy(&header, begin, sizeof(header));
	return (struct firmware_copy){
		.data = begin + FIRMWARE_BLOCK,
		.size = le32toh(header.size),
		.name = begin + offsetof(struct header, name),
		.generation = le64toh(header.generation),
		.slot = slot,
	};
}

/* Returns how many of the item's slots have relevo's header, or -EPROTONOSUPPORT. */
static int parse_item(const char *image, int item, struct firmware_copy *ret)
{
	int marked = 0, blank = 0;

	*ret = (struct firmware_copy){ 0 };
	for (int slot = 0; slot < 2; slot++) {
		const char *begin = image + slot_offset(item, slot);
		struct header header;

		memcpy(&header, begin, sizeof(header));
		blank += is_zero(begin, sizeof(header));
		if (memcmp(header.magic, MAGIC, sizeof(header.magic)) != 0)
			continue;
		marked++;
		if (le32toh(header.version) > VERSION)
			return -EPROTONOSUPPORT;
		if (is_valid(&header, begin + FIRMWARE_BLOCK, item) &&
			(!ret->data || le64toh(header.generation) > ret->generation))
			*ret = describe_slot(begin, slot);
	}
	/* The first save fills both slots. So a blank one means that it was never completed. */
	ret->is_damaged = !ret->data && !blank;
	return marked;
}

int firmware_store_parse(const char *image, struct firmware_copy ret[FIRMWARE_ITEMS])
{
	int marked = 0;

	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		int r = parse_item(image, item, &ret[item]);

		if (r < 0)
			return r;
		marked += r;
	}
	return marked || is_zero(image, FIRMWARE_STORE_SIZE) ? 0 : -EILSEQ;
}

static int read_image(struct firmware_store *store)
{
	for (size_t done = 0; done < FIRMWARE_STORE_SIZE;) {
		ssize_t part = pread(
			store->fd, store->image + done, FIRMWARE_STORE_SIZE - done, (off_t)done);

		if (part < 0)
			return -errno;
		if (part == 0 || part % FIRMWARE_BLOCK)
			return -ENOSPC;
		done += (size_t)part;
	}
	return firmware_store_parse(store->image, store->copy);
}

int firmware_store_open(struct firmware_store *ret, const char *path)
{
	int r;

	*ret = (struct firmware_store){ .fd = file_open(path, O_RDWR | O_DIRECT, 0) };
	if (ret->fd == -EINVAL) /* a file system without direct I/O */
		ret->fd = file_open(path, O_RDWR, 0);
	if (ret->fd < 0)
		return ret->fd;
	ret->image = aligned_alloc(FIRMWARE_BLOCK, FIRMWARE_STORE_SIZE);
	r = ret->image ? read_image(ret) : -ENOMEM;
	if (r < 0) {
		close(ret->fd);
		free(ret->image);
		*ret = (struct firmware_store){ 0 };
	}
	return r;
}

void firmware_store_close(struct firmware_store *store)
{
	if (store->image)
		close(store->fd);
	free(store->image);
	*store = (struct firmware_store){ 0 };
}

/* Writes the blocks that differ from the store's, and flushes them. */
static int write_changes(
	struct firmware_store *store, size_t offset, const char *bytes, size_t size)
{
	char *old = store->image + offset;

	for (size_t begin = 0, end; begin < size; begin = end + FIRMWARE_BLOCK) {
		ssize_t written;

		end = begin;
		while (end < size && memcmp(old + end, bytes + end, FIRMWARE_BLOCK) != 0)
			end += FIRMWARE_BLOCK;
		if (end == begin)
			continue;
		memcpy(old + begin, bytes + begin, end - begin);
		written = pwrite(store->fd, old + begin, end - begin, (off_t)(offset + begin));
		if (written != (ssize_t)(end - begin))
			return written < 0 ? -errno : -EIO;
	}
	return fdatasync(store->fd) < 0 ? -errno : 0;
}

static int write_slot(
	struct firmware_store *store, int item, const char *name, const char *data, size_t size)
{
	struct firmware_copy *copy = &store->copy[item];
	int slot = copy->data ? !copy->slot : 0, r = 0;
	size_t offset = slot_offset(item, slot);
	size_t length = (size + 2 * (size_t)FIRMWARE_BLOCK - 1) / FIRMWARE_BLOCK * FIRMWARE_BLOCK;
	auto_free char *bytes = calloc(1, length);
	struct header header = {
		.version = htole32(VERSION),
		.size = htole32((uint32_t)size),
		.generation = htole64(copy->generation + 1),
	};

	if (!bytes)
		return -ENOMEM;
	memcpy(header.magic, MAGIC, sizeof(header.magic));
	memcpy(header.name, name, strlen(name));
	compute_checksum(&header, data, header.checksum);
	memcpy(bytes, &header, sizeof(header));
	memcpy(bytes + FIRMWARE_BLOCK, data, size);
	/* Without any header, the rest of an interrupted save would look like foreign data. */
	if (!copy->data)
		r = write_changes(store, offset, bytes, FIRMWARE_BLOCK);
	if (r == 0)
		r = write_changes(store, offset, bytes, length);
	if (r == 0)
		*copy = describe_slot(store->image + offset, slot);
	return r;
}

struct firmware_copy firmware_store_older_copy(
	const struct firmware_store *store, enum firmware_item item)
{
	int slot = !store->copy[item].slot;
	const char *begin = store->image + slot_offset(item, slot);
	struct header header;

	memcpy(&header, begin, sizeof(header));
	if (!is_valid(&header, begin + FIRMWARE_BLOCK, item))
		return (struct firmware_copy){ 0 };
	return describe_slot(begin, slot);
}

char *firmware_digest(const char *data, size_t size, char ret[FIRMWARE_DIGEST_MAX])
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;

	sha256_init(&hash);
	if (size)
		digest_update(&hash, data, size);
	digest_finish(&hash, digest);
	for (size_t i = 0; i < sizeof(digest); i++)
		snprintf(ret + 2 * i, 3, "%02x", digest[i]);
	return ret;
}

bool firmware_store_has(
	const struct firmware_store *store, const char *name, const char *data, size_t size)
{
	int item = firmware_item_by_name(name);
	const struct firmware_copy *copy = item < 0 ? NULL : &store->copy[item];

	return copy && copy->data && copy->size == size && strcmp(copy->name, name) == 0 &&
	       memcmp(copy->data, data, size) == 0;
}

int firmware_store_save(
	struct firmware_store *store, const char *name, const char *data, size_t size)
{
	int item = firmware_item_by_name(name), r = 0;

	if (item < 0 || size == 0)
		return -EINVAL;
	if (size > FIRMWARE_FILE_MAX)
		return -EFBIG;
	if (firmware_store_has(store, name, data, size))
		return 0;
	for (int slots = store->copy[item].data ? 1 : 2; slots > 0 && r == 0; slots--)
		r = write_slot(store, item, name, data, size);
	if (r < 0)
		firmware_store_close(store);
	return r;
}

const char *firmware_store_error(int error)
{
	switch (error) {
	case -EILSEQ:
		return "it contains other data (a new firmware store must be filled with zeroes)";
	case -EPROTONOSUPPORT:
		return "a later release of relevo has written it (upgrade this node)";
	case -ENOSPC:
		return "it has no room for 4 MiB";
	case -EFBIG:
		return "the file is larger than 1020 KiB";
	case -EMEDIUMTYPE:
	case -EROFS:
		return "it is read-only on this node (its DRBD resource must be primary)";
	default:
		return strerror(-error);
	}
}
