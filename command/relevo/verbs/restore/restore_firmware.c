// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_firmware: the agent takes both from the store at the next start, which would undo a
 * restore of the files alone.
 */
#include "verbs/restore/restore_firmware.h"

#include <sys/stat.h>

#include "base/file.h"
#include "cli/common.h"
#include "guest/firmware_store.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"
#include "verbs/restore/restore_context.h"

#define FIRMWARE_MAX (128 << 20)

/* A file with firmware state. */
struct firmware_file {
	bool is_tpm;      /* otherwise it holds the UEFI variables */
	const char *name; /* in the backup */
	char place[PATH_MAX];
};

/* Finds the next firmware file in the backup, starting with `index` 0. False after the last. */
static bool next_firmware_file(const struct restore *restore, int *index, struct firmware_file *ret)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;

	do {
		*ret = (struct firmware_file){ .is_tpm = *index > 0, .name = "nvram" };
		snprintf(ret->place, sizeof(ret->place), "%s", firmware->variables);
		if (ret->is_tpm &&
			!domain_firmware_tpm_file(firmware, *index - 1, &ret->name, ret->place))
			return false;
		++*index;
	} while (!*ret->place ||
		 access(arena_printf("%s/%s", restore->directory, ret->name), F_OK) < 0);
	return true;
}

/* Reads the file from the backup. Returns NULL and sets errno on a failure. */
static char *read_firmware_file(
	const struct restore *restore, const struct firmware_file *file, size_t *ret_size)
{
	return file_text(
		arena_printf("%s/%s", restore->directory, file->name), FIRMWARE_MAX, ret_size);
}

/* As with disks, an existing file is overwritten only with --replace. */
static enum exit_code check_firmware_file(
	const struct restore *restore, const struct firmware_file *file)
{
	const char *what = file->is_tpm ? "TPM" : "UEFI variables";
	size_t size;
	auto_free char *text = read_firmware_file(restore, file, &size);
	struct stat info;

	if (!text)
		return cli_error(
			errno, NULL, "cannot read '%s/%s'", restore->directory, file->name);
	if (stat(file->place, &info) < 0 || virt_file_has(file->place, text, size))
		return EXIT_OK;
	if (!S_ISREG(info.st_mode))
		return cli_error(0, NULL, "cannot restore the %s to '%s': it is not a file", what,
			file->place);
	if (restore->replace)
		return EXIT_OK;
	return cli_error(0, "--replace overwrites it, --name=NAME restores a second guest",
		"cannot restore the %s to '%s': it exists", what, file->place);
}

/* The parent directory is not created, because a file system may have to be mounted there. */
static enum exit_code check_parent_directory(const char *place)
{
	char name[NAME_MAX + 1];
	auto_close int directory = *place == '/' ? file_folder(place, name) : -1;

	if (!*place)
		return EXIT_OK;
	if (*place != '/')
		return cli_error(0, "fix it in the backup's XML",
			"cannot write '%s': it is not an absolute path", place);
	if (directory >= 0 && faccessat(directory, ".", W_OK, 0) == 0)
		return EXIT_OK;
	return cli_error(directory < 0 ? -directory : errno,
		directory == -ELOOP ? FILE_LINK_HINT : "create it, or mount what belongs there",
		"cannot write '%s'", place);
}

/* Returns 0, -EEXIST if the store has another copy and must keep it, or the store's error. */
static int update_store(const struct restore *restore, bool dry_run)
{
	struct firmware_store store;
	struct firmware_file file;
	int index = 0, r = firmware_store_open(&store, restore->firmware_store);

	while (r == 0 && next_firmware_file(restore, &index, &file)) {
		size_t size;
		auto_free char *text = read_firmware_file(restore, &file, &size);
		int item = firmware_item_by_name(file.name);

		if (!text)
			r = -errno;
		else if (item < 0 || size > FIRMWARE_FILE_MAX)
			r = item < 0 ? item : -EFBIG;
		else if (!restore->replace && store.copy[item].data &&
			 !firmware_store_has(&store, file.name, text, size))
			r = -EEXIST;
		else if (!dry_run)
			r = firmware_store_save(&store, file.name, text, size);
	}
	firmware_store_close(&store);
	return r;
}

static enum exit_code write_store(const struct restore *restore, bool dry_run)
{
	int r = *restore->firmware_store ? update_store(restore, dry_run) : 0;

	if (r == 0)
		return EXIT_OK;
	cli_error(0, r == -EEXIST ? "--replace overwrites it" : NULL,
		"cannot restore to the firmware store '%s': %s", restore->firmware_store,
		r == -EEXIST ? "it has another state" : firmware_store_error(r));
	return dry_run ? EXIT_REFUSED : EXIT_PROBLEM;
}

/* Returns 0 or -errno. */
static int write_firmware_file(const struct restore *restore, const struct firmware_file *file)
{
	size_t size;
	auto_free char *text = read_firmware_file(restore, file, &size);

	if (!text)
		return -errno;
	return virt_write_firmware_file(
		&restore->guest.firmware, file->place, text, size, restore->replace ? 0 : FILE_NEW);
}

enum exit_code restore_check_firmware(const struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	enum exit_code code = check_parent_directory(firmware->variables);
	struct firmware_file file;
	int index = 0;

	if (code == EXIT_OK && firmware->kind != DOMAIN_TPM_LIBVIRTS)
		code = check_parent_directory(firmware->tpm);
	while (code == EXIT_OK && next_firmware_file(restore, &index, &file))
		code = check_firmware_file(restore, &file);
	return code == EXIT_OK && !restore->must_stop ? write_store(restore, true) : code;
}

/* An older backup may lack the variables, and no backup has those of a new VM or of a device. */
enum exit_code restore_write_firmware(const struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	bool variables = false, tpm = false;
	struct firmware_file file;
	int index = 0, r;

	while (next_firmware_file(restore, &index, &file)) {
		r = write_firmware_file(restore, &file);
		if (r < 0) {
			cli_error(-r, NULL, "cannot write '%s'", file.place);
			return EXIT_PROBLEM;
		}
		*(file.is_tpm ? &tpm : &variables) = true;
	}
	if (!variables && (firmware->has_variables || firmware->has_varstore))
		cli_report(restore->guest.name, "the backup has no UEFI variables");
	if (!tpm && *firmware->tpm)
		cli_report(restore->guest.name, "the backup has no TPM");
	return write_store(restore, false);
}
