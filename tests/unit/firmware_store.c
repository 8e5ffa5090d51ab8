// SPDX-License-Identifier: GPL-2.0-or-later
/* firmware_store: the format of version 1, and what a save leaves when the power is cut in it. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "guest/firmware_store.h"
#include "tap.h"

#define SECTOR 512
#define ROUNDS 12
#define TPM    "tpm2-00.permall"

static char path[] = "/tmp/relevo-firmware.XXXXXX";
static char *image; /* the file's content */
static struct firmware_copy copies[FIRMWARE_ITEMS];
static unsigned seed = 58;

static int save(const char *name, const char *data, size_t size)
{
	struct firmware_store store;
	int r = firmware_store_open(&store, path);

	if (r == 0)
		r = firmware_store_save(&store, name, data, size);
	firmware_store_close(&store);
	return r;
}

static bool is_copy(const struct firmware_copy *copy, const char *data, size_t size)
{
	return copy->size == size && (!size || memcmp(copy->data, data, size) == 0);
}

/* The checksum was computed independently, with Python's hashlib. */
static void reads_version_1(void)
{
	static const char header[] = "relevoFW\1\0\0\0\3\0\0\0\7\0\0\0\0\0\0\0nvram";
	static const char checksum[] =
		"\x09\xf7\xad\x65\x54\x03\x07\xb8\xd5\x11\xfb\x0b\xe4\xf8\xd2\x94"
		"\x97\xe6\xa7\x76\xb2\x60\x68\x1d\x2e\xb9\xcf\xb1\x10\xb3\x5a\x9d";

	memset(image, 0, FIRMWARE_STORE_SIZE);
	memcpy(image + FIRMWARE_SLOT, header, sizeof(header));
	memcpy(image + FIRMWARE_SLOT + 56, checksum, sizeof(checksum));
	memcpy(image + FIRMWARE_SLOT + FIRMWARE_BLOCK, "abc", 4);
	ok(firmware_store_parse(image, copies) == 0 && is_copy(copies, "abc", 3) &&
			copies->generation == 7 && !copies[FIRMWARE_TPM].data,
		"a store of version 1 is read");
	image[FIRMWARE_SLOT + 8] = 2;
	same(save("nvram", "x", 1), -EPROTONOSUPPORT, "one of a later version is not written");
}

static void refuses(void)
{
	auto_free char *large = calloc(1, FIRMWARE_FILE_MAX + 1);

	memset(image, 0, FIRMWARE_STORE_SIZE);
	image[FIRMWARE_STORE_SIZE - 1] = 1;
	same(save("nvram", "x", 1), -EILSEQ, "other data is not overwritten");
	image[FIRMWARE_STORE_SIZE - 1] = 0;
	same(save("nvram", large, FIRMWARE_FILE_MAX + 1), -EFBIG,
		"a file above the limit is refused");
	same(save("nvram", large, FIRMWARE_FILE_MAX), 0, "one at the limit is saved");
	same(save("passwd", "x", 1), -EINVAL, "an unknown name is refused");
}

static void survives_damage(void)
{
	memset(image, 0, FIRMWARE_STORE_SIZE);
	save(TPM, "state", 5);
	image[2 * FIRMWARE_SLOT + FIRMWARE_BLOCK] ^= 1;
	ok(firmware_store_parse(image, copies) == 0 && is_copy(&copies[FIRMWARE_TPM], "state", 5),
		"the first save fills both slots, so one may be damaged");
	image[3 * FIRMWARE_SLOT + FIRMWARE_BLOCK] ^= 1;
	ok(firmware_store_parse(image, copies) == 0 && copies[FIRMWARE_TPM].is_damaged &&
			!copies[FIRMWARE_VARIABLES].is_damaged,
		"two damaged slots are not taken for an empty store");
	save(TPM, "restored", 8);
	ok(firmware_store_parse(image, copies) == 0 &&
			is_copy(&copies[FIRMWARE_TPM], "restored", 8),
		"a save repairs them");
}

/* A cut leaves any subset of the sectors that a save has written. The store continues from there.
 */
static void survives_cuts(void)
{
	static char before[FIRMWARE_STORE_SIZE], old[16384], new[sizeof(old)];
	size_t old_size = sizeof(old);
	int wrong = 0, kept_old = 0;

	memset(image, 0, FIRMWARE_STORE_SIZE);
	save(TPM, old, old_size);
	for (int round = 0; round < ROUNDS; round++) {
		size_t size = 1 + (size_t)rand_r(&seed) % sizeof(new);
		bool is_cut = round % 3;

		for (size_t i = 0; i < size; i++)
			new[i] = (char)rand_r(&seed);
		memcpy(before, image, sizeof(before));
		wrong += save(TPM, new, size) != 0;
		for (size_t at = 0; is_cut && at < sizeof(before); at += SECTOR)
			if (rand_r(&seed) % 4 == 0)
				memcpy(image + at, before + at, SECTOR);
		wrong += firmware_store_parse(image, copies) != 0;
		if (is_copy(&copies[FIRMWARE_TPM], new, size)) {
			memcpy(old, new, size);
			old_size = size;
		} else {
			wrong += !is_cut || !is_copy(&copies[FIRMWARE_TPM], old, old_size);
			kept_old++;
		}
	}
	ok(wrong == 0 && kept_old > 0, "after a cut the store has the old copy or the new one");
}

int main(void)
{
	auto_close int fd = mkstemp(path);

	if (fd < 0 || ftruncate(fd, FIRMWARE_STORE_SIZE) < 0)
		return 1;
	image = mmap(NULL, FIRMWARE_STORE_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	reads_version_1();
	refuses();
	survives_damage();
	survives_cuts();
	munmap(image, FIRMWARE_STORE_SIZE);
	unlink(path);
	return done();
}
