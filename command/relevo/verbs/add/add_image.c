// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_image: qemu-img reads any file as a raw disk, and as root follows every file name in an
 * image.
 */
#include "verbs/add/add_image.h"

#include <fcntl.h>
#include <jansson.h>
#include <sys/stat.h>

#include "base/child.h"
#include "base/file.h"
#include "base/json.h"
#include "cli/common.h"
#include "guest/images/image.h"
#include "guest/images/image_source.h"
#include "verbs/add/add_context.h"

#define SECTOR    512
#define CHAIN_MAX 32
#define INFO_MAX  (1 << 20)
#define INFO_MS   60000
#define CHECK_MS  1800000
#define CORRUPT   2 /* the exit code of qemu-img check */

/* Files that are mistaken for images. */
static const struct {
	size_t offset;
	const char *magic, *description, *hint;
} other_formats[] = {
	{ 0,
		"\xfd"
		"7zXZ",
		"is compressed", "unxz" },
	{ 0, "\x1f\x8b", "is compressed", "gunzip" },
	{ 0, "BZh", "is compressed", "bunzip2" },
	{ 0, "\x28\xb5\x2f\xfd", "is compressed", "unzstd" },
	{ 0, "\x04\x22\x4d\x18", "is compressed", "unlz4" },
	{ 0, "\x89LZO", "is compressed", "lzop -d" },
	{ 0, "PK\x03\x04", "is compressed", "unzip" },
	{ 0, "7z\xbc\xaf\x27\x1c", "is an archive",
		"unpack it with 7z x, and name the disk in it" },
	{ 0, "Rar!\x1a\x07", "is an archive", "unpack it with unrar x, and name the disk in it" },
	{ 0, "VMA", "is a backup of Proxmox",
		"unpack it with vma extract, and name the disk in it" },
	{ 257, "ustar", "is a tar archive, as an OVA is",
		"--import takes an OVA; otherwise unpack it with tar -xf, and name the disk in it" },
	{ 0, "<", "is a web page or other XML", "download it again, or name the disk itself" },
};

static long long read_le32(const unsigned char *bytes)
{
	return bytes[0] | bytes[1] << 8 | bytes[2] << 16 | (long long)bytes[3] << 24;
}

/* True if a partition in the MBR ends beyond the disk. That of a GPT may claim the maximum. */
static bool is_cut_off(const unsigned char sector[SECTOR], long long size)
{
	bool exceeds = false;

	if (sector[510] != 0x55 || sector[511] != 0xaa)
		return false;
	for (const unsigned char *entry = sector + 446; entry < sector + 510; entry += 16) {
		if (entry[0] & 0x7f)
			return false; /* the boot sector of a file system */
		exceeds = exceeds ||
			  (entry[4] && read_le32(entry + 12) != 0xffffffff &&
				  (read_le32(entry + 8) + read_le32(entry + 12)) * SECTOR > size);
	}
	return exceeds;
}

static enum exit_code check_raw(const char *path, long long size)
{
	unsigned char sector[SECTOR] = { 0 };

	if (size == 0)
		return cli_error(0, "download it again", "'%s' is empty", path);
	if (file_read(path, (char *)sector, sizeof(sector)) < 0)
		return EXIT_OK; /* a device or a URL */
	for (size_t i = 0; i < ARRAY_SIZE(other_formats); i++)
		if (memcmp(sector + other_formats[i].offset, other_formats[i].magic,
			    strlen(other_formats[i].magic)) == 0)
			return cli_error(0, other_formats[i].hint, "'%s' %s", path,
				other_formats[i].description);
	if (is_cut_off(sector, size))
		return cli_error(0, "download it again",
			"'%s' is truncated: a partition ends beyond it", path);
	return EXIT_OK;
}

static const char *const *make_argv(const char *command, const struct words *image)
{
	struct words *argv = words_split(command);

	for (int i = 0; i < image->count; i++)
		words_add(argv, image->word[i]);
	words_add(argv, NULL);
	return argv->word;
}

/* qemu-img reads what is missing at the end of an image as zeroes. */
static enum exit_code check_complete(const char *path, const struct words *image)
{
	struct child child = { .argv = make_argv("qemu-img check -q", image) };
	struct deadline deadline = deadline_in(CHECK_MS);
	int r = child_run(&child, &deadline);

	if (r < 0)
		return cli_error(-r, NULL, "cannot check the image '%s'", path);
	if (child.status != CORRUPT && child.status != 1)
		return EXIT_OK;
	return cli_error(
		0, "download it again", "'%s' is truncated or damaged: %s", path, child.first);
}

/* Notes the end of the data in the file, from a line of qemu-img map. */
static void take_extent(void *data, const char *line)
{
	const char *length = strstr(line, "\"length\": "), *offset = strstr(line, "\"offset\": ");
	long long *end = data, own;

	if (!length || !offset || !strstr(line, "\"depth\": 0"))
		return;
	own = atoll(strchr(length, ' ')) + atoll(strchr(offset, ' '));
	*end = own > *end ? own : *end;
}

/* `limit` is the offset at which the image's file ends. */
static enum exit_code check_extents(const char *path, const struct words *image, long long limit)
{
	long long end = 0;
	struct lines lines = { .take = take_extent, .data = &end };
	struct child child = { .argv = make_argv("qemu-img map --output=json", image),
		.take = lines_add,
		.data = &lines };
	struct deadline deadline = deadline_in(CHECK_MS);
	int r = child_run(&child, &deadline);

	if (r < 0 || child.status != 0)
		return cli_error(
			r < 0 ? -r : 0, NULL, "cannot check the image '%s': %s", path, child.error);
	if (end > limit)
		return cli_error(0, "download it again",
			"'%s' is truncated: it ends before its data does", path);
	return EXIT_OK;
}

/* qemu-img check misses a truncated VDI, and refuses a good image that was not closed. */
static enum exit_code check_data(
	const char *path, const struct words *image, const json_t *info, long long limit)
{
	const char *format = json_string_value(json_object_get(info, "format"));

	if ((format && strcmp(format, "vdi") == 0) ||
		json_is_true(json_object_get(info, "dirty-flag")))
		return check_extents(path, image, limit);
	return check_complete(path, image);
}

/* qemu reads such a disk without its parent, and says nothing. */
static bool is_differencing_vhd(const char *path)
{
	char header[64] = "";

	return file_read(path, header, sizeof(header)) > 0 && memcmp(header, "conectix", 8) == 0 &&
	       header[63] == VHD_DIFFERENCING;
}

bool add_is_fixed_vhd(const char *path, long long offset, long long length)
{
	auto_close int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	unsigned char footer[VHD_FOOTER_SIZE];

	if (fd < 0)
		return false;
	if (!length)
		length = lseek(fd, 0, SEEK_END);
	return length > VHD_FOOTER_SIZE &&
	       pread(fd, footer, sizeof(footer), offset + length - VHD_FOOTER_SIZE) ==
		       VHD_FOOTER_SIZE &&
	       image_is_fixed_vhd(footer, length);
}

/* This opens no backing file. Reports a failure, and returns NULL. */
static json_t *read_info(const char *name, const struct words *image)
{
	struct child child = { .argv = make_argv("qemu-img info --output=json", image) };
	struct deadline deadline = deadline_in(INFO_MS);
	auto_free char *text = NULL;
	size_t size;
	int r = child_capture(&child, &deadline, INFO_MAX, &text, &size);
	json_t *info = r == 0 && child.status == 0 ? json_read(text) : NULL;

	if (!info)
		cli_error(r < 0 ? -r : 0, NULL, "cannot read the image '%s'%s%s", name,
			r == 0 ? ": " : "", r == 0 ? child.error : "");
	return info;
}

static const char *get_string(const json_t *object, const char *key)
{
	const char *value = json_string_value(json_object_get(object, key));

	return value ? arena_printf("%s", value) : NULL;
}

static long long get_size(const json_t *info)
{
	double size = json_number_value(json_object_get(info, "virtual-size"));

	return size > 0x1p60 ? 1LL << 60 : (long long)size;
}

/* The directory of a regular file, after all links; NULL for anything else. */
static const char *find_directory(const char *path)
{
	auto_free char *real = realpath(path, NULL);
	struct stat status;

	if (!real || stat(real, &status) < 0 || !S_ISREG(status.st_mode))
		return NULL;
	return arena_printf("%.*s", (int)(strrchr(real, '/') - real), real);
}

/* Another file may be read only if it came with the image, and so is in the same directory. */
static enum exit_code check_reference(
	struct add *add, const struct disk_source *source, const char *path)
{
	const char *own = find_directory(source->path), *other = path ? find_directory(path) : NULL;

	if (!path || strcmp(path, source->path) == 0)
		return EXIT_OK;
	if (!own || !other || strcmp(own, other) != 0 || strcspn(path, ":") < strcspn(path, "/"))
		return cli_error(0,
			"if that belongs to it, qemu-img convert makes one image of both",
			"the image '%s' would read '%s', which is not a file beside it",
			source->name, path);
	add_note(add, "the image refers to '%s', whose content is copied into the VM too", path);
	return EXIT_OK;
}

static enum exit_code check_layer(struct add *add, const struct disk_source *source,
	const struct image_source *layer, const json_t *info)
{
	const char *path = layer->path;
	const json_t *details = json_object_get(json_object_get(info, "format-specific"), "data");
	const json_t *extents = json_object_get(details, "extents");
	enum exit_code code = check_reference(add, source, get_string(details, "data-file"));
	struct stat status;

	for (size_t i = 0; i < json_array_size(extents) && code == EXIT_OK; i++)
		code = check_reference(
			add, source, get_string(json_array_get(extents, i), "filename"));
	if (code == EXIT_OK)
		code = check_reference(add, source, get_string(info, "full-backing-filename"));
	if (code != EXIT_OK)
		return code;
	if (json_is_true(json_object_get(info, "encrypted")))
		return cli_error(
			0, "qemu-img convert decrypts it", "the image '%s' is encrypted", path);
	if (strcmp(layer->format, "raw") == 0 ||
		(strcmp(layer->format, "vpc") == 0 && add_is_fixed_vhd(path, 0, 0)))
		return check_raw(path, get_size(info));
	if (stat(path, &status) < 0 || !S_ISREG(status.st_mode))
		return EXIT_OK;
	if (is_differencing_vhd(path))
		return cli_error(0, "delete the VM's checkpoints in Hyper-V, which merges them",
			"'%s' has only the changes to another disk", path);
	return check_data(path, image_source_arguments(layer), info, status.st_size);
}

bool add_open_image(const struct image_source *image, struct words *ret)
{
	const struct words *arguments = image_source_arguments(image);

	if (arguments)
		*ret = *arguments;
	else
		cli_error(0, "copy it to a file first", "cannot read all of the VHD '%s'",
			image->path);
	return arguments;
}

/* Finds the format if it is unknown, and reads the image in that format. NULL after a failure. */
static json_t *read_layer(struct image_source *layer, bool is_backing_file)
{
	struct words arguments = { 0 };

	/* qemu probes only the beginning of a file, and so takes a fixed VHD for a raw disk. */
	if (!layer->format && !is_backing_file && add_is_fixed_vhd(layer->path, 0, 0))
		layer->format = "vpc";
	if (!layer->format) {
		json_auto_t *info = NULL;

		words_add(&arguments, layer->path);
		info = read_info(layer->path, &arguments);
		if (!info)
			return NULL;
		layer->format = get_string(info, "format") ? get_string(info, "format") : "raw";
	}
	return add_open_image(layer, &arguments) ? read_info(layer->path, &arguments) : NULL;
}

/* Checks the image and each of its backing files, and notes its format, size and arguments. */
static enum exit_code check_chain(struct add *add, struct disk_source *source)
{
	struct image_source layer = { .path = source->path, .format = source->format };
	struct image_source whole = layer;

	for (int depth = 0; layer.path; depth++) {
		json_auto_t *info = depth < CHAIN_MAX ? read_layer(&layer, depth > 0) : NULL;

		if (depth == CHAIN_MAX)
			return cli_error(0, "qemu-img convert makes one image of them",
				"'%s' has more than %d backing files", source->name, CHAIN_MAX - 1);
		if (!info || check_layer(add, source, &layer, info) != EXIT_OK)
			return EXIT_REFUSED;
		if (depth == 0) {
			whole.format = source->format = layer.format;
			source->size = get_size(info);
			source->snapshot = get_string(
				json_array_get(json_object_get(info, "snapshots"), 0), "name");
		}
		if (strcmp(layer.format, "vpc") == 0)
			whole.vhd_depth = depth;
		layer.path = get_string(info, "full-backing-filename");
		layer.format = get_string(info, "backing-filename-format");
	}
	return add_open_image(&whole, &source->arguments) ? EXIT_OK : EXIT_REFUSED;
}

enum exit_code add_check_image(struct add *add, struct disk_source *source)
{
	const char *missing = image_missing_program(), *name = source->name;
	struct stat status;
	bool exists = stat(name, &status) == 0;

	if (!exists && !strchr(name, ':'))
		return cli_error(errno, NULL, "cannot read the image '%s'", name);
	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	if (exists && !S_ISREG(status.st_mode) && !S_ISBLK(status.st_mode))
		return cli_error(0, "save the image to a file first",
			"'%s' is neither a file nor a disk", name);
	/* qemu-img takes "a:b" for a protocol, and "-a" for an option. */
	source->path = *name == '-' || (exists && *name != '/' && strchr(name, ':'))
			       ? arena_printf("./%s", name)
			       : name;
	return check_chain(add, source);
}

enum exit_code add_check_packaged_image(struct disk_source *source, long long bytes)
{
	json_auto_t *info = read_info(source->name, &source->arguments);

	if (!info)
		return EXIT_REFUSED;
	if (get_string(info, "backing-filename"))
		return cli_error(0, "delete the VM's snapshots, and export it again",
			"the disk '%s' is based on another file", source->name);
	if (json_is_true(json_object_get(info, "encrypted")))
		return cli_error(0, "qemu-img convert decrypts it", "the disk '%s' is encrypted",
			source->name);
	source->size = get_size(info);
	return check_data(source->name, &source->arguments, info, bytes);
}

/* A file name or a URL may have commas too. So it is a list only if its first part is a file. */
static bool is_list(const char *text)
{
	const char *first = arena_printf("%.*s", (int)strcspn(text, ","), text);

	return access(text, F_OK) < 0 && (access(first, F_OK) == 0 || !strchr(text, ':'));
}

enum exit_code add_read_images(struct add *add)
{
	const char *separator = is_list(add_options.image) ? "," : "";

	for (const char *at = add_options.image; *at; at += *at != '\0') {
		int length = (int)strcspn(at, separator);
		struct add_disk *disk = add_append_disk(add);

		if (!disk)
			return EXIT_REFUSED;
		disk->source.name = arena_printf("%.*s", length, at);
		if (add_check_image(add, &disk->source) != EXIT_OK)
			return EXIT_REFUSED;
		at += length;
	}
	return EXIT_OK;
}
