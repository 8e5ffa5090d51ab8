// SPDX-License-Identifier: GPL-2.0-or-later
/* firmware_store: the input becomes the beginnings of the four slots. A copy stays inside its slot.
 */
#include "guest/firmware_store.h"
#include "input.h"

#define PART_MAX ((size_t)2 * FIRMWARE_BLOCK)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char image[FIRMWARE_STORE_SIZE];
	struct firmware_copy copies[FIRMWARE_ITEMS];
	size_t part = size / 4 < PART_MAX ? size / 4 : PART_MAX;

	for (size_t slot = 0; slot < 4; slot++) {
		memset(image + slot * FIRMWARE_SLOT, 0, PART_MAX);
		if (part)
			memcpy(image + slot * FIRMWARE_SLOT, data + slot * part, part);
	}
	if (size % 2)
		memcpy(image, "relevoFW\1\0\0", 12);
	if (firmware_store_parse(image, copies) < 0)
		return 0;
	for (int item = 0; item < FIRMWARE_ITEMS; item++) {
		const struct firmware_copy *copy = &copies[item];

		MUST(!copy->data || (!copy->is_damaged && copy->size <= FIRMWARE_FILE_MAX &&
					    firmware_item_by_name(copy->name) == item));
	}
	return 0;
}
