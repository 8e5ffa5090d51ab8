// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * image_source: qemu takes the size of a VHD from its geometry unless it knows the creator
 * (block/vpc.c), and the geometry is usually smaller than the disk. The driver's option
 * force_size_calc makes it use the size in the footer.
 */
#include "guest/images/image_source.h"

#include <stdint.h>

#include "cli/common.h"

/* Offsets in the footer, from Microsoft's "Virtual Hard Disk Image Format Specification". */
#define VHD_CURRENT_SIZE 48
#define VHD_TYPE         60
#define VHD_CHECKSUM     64

#define VHD_FIXED 2

/* In qemu's options a comma is written twice. */
const char *image_escape_commas(const char *text)
{
	char *escaped = arena_alloc(2 * strlen(text) + 1), *at = escaped;

	for (; *text; text++) {
		*at++ = *text;
		if (*text == ',')
			*at++ = ',';
	}
	return escaped;
}

/* qemu takes "a:b" for the protocol "a", unless a slash precedes the colon. */
static const char *format_file(const char *path)
{
	static const char *const url_drivers[] = { "http", "https", "ftp", "ftps" };
	size_t length = strcspn(path, ":/");

	if (path[length] != ':')
		return arena_printf("file.filename=%s", image_escape_commas(path));
	for (size_t i = 0; i < ARRAY_SIZE(url_drivers); i++)
		if (strlen(url_drivers[i]) == length && strncmp(path, url_drivers[i], length) == 0)
			return arena_printf("file.driver=%s,file.url=%s", url_drivers[i],
				image_escape_commas(path));
	return NULL;
}

static bool has_vhd(const struct image_source *source)
{
	return source->vhd_depth || strcmp(source->format, "vpc") == 0;
}

const char *image_source_options(const struct image_source *source)
{
	const char *options = arena_printf("driver=%s,", image_escape_commas(source->format));
	const char *file = format_file(source->path);

	for (int i = 0; i < source->vhd_depth; i++)
		options = arena_printf("%sbacking.", options);
	if (has_vhd(source))
		options = arena_printf("%sforce_size_calc=current_size,", options);
	if (source->length)
		return arena_printf(
			"%sfile.driver=raw,file.offset=%lld,file.size=%lld,file.file.driver=file,file.file.filename=%s",
			options, source->offset, source->length, image_escape_commas(source->path));
	return file ? arena_printf("%s%s", options, file) : NULL;
}

const struct words *image_source_arguments(const struct image_source *source)
{
	const char *options = image_source_options(source);
	struct words *arguments = words_split("");

	if (!has_vhd(source) && !source->length) {
		words_add(arguments, "-f");
		words_add(arguments, source->format);
		words_add(arguments, source->path);
		return arguments;
	}
	words_add(arguments, "--image-opts");
	words_add(arguments, options);
	return options ? arguments : NULL;
}

static uint64_t read_big_endian(const unsigned char *bytes, size_t size)
{
	uint64_t value = 0;

	for (size_t i = 0; i < size; i++)
		value = value << CHAR_BIT | bytes[i];
	return value;
}

bool image_is_fixed_vhd(const unsigned char footer[VHD_FOOTER_SIZE], long long length)
{
	uint32_t sum = 0;

	for (int i = 0; i < VHD_FOOTER_SIZE; i++)
		if (i < VHD_CHECKSUM || i >= VHD_CHECKSUM + 4)
			sum += footer[i];
	/* With another size, this is a raw disk that happens to end with a VHD. */
	return length > VHD_FOOTER_SIZE && memcmp(footer, "conectix", 8) == 0 &&
	       read_big_endian(footer + VHD_TYPE, 4) == VHD_FIXED &&
	       read_big_endian(footer + VHD_CHECKSUM, 4) == (uint32_t)~sum &&
	       read_big_endian(footer + VHD_CURRENT_SIZE, 8) == (uint64_t)length - VHD_FOOTER_SIZE;
}
