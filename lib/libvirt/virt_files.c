// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_files: qemu's user can write to these directories, so links in them are not followed. */
#include <string.h>
#include <sys/stat.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "virt_files.h"
#include "virt_xml.h"

bool virt_is_on_system(const char *path)
{
	static const char *const folders[] = { "/", "/var", "/var/lib", "/var/lib/libvirt" };
	struct stat file, folder;

	if (stat(path, &file) < 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(folders); i++)
		if (stat(folders[i], &folder) == 0 && folder.st_dev == file.st_dev)
			return true;
	return false;
}

bool virt_file_has(const char *path, const char *data, size_t size)
{
	size_t current_size;
	auto_free char *current = file_text_of_others(path, size, &current_size);

	return current && current_size == size && memcmp(current, data, size) == 0;
}

/*
 * A TPM directory that the XML names is created, but not its parent, which may be a mount point.
 * libvirt changes the owner only of TPM files in a directory, so a single TPM file is given to the
 * owner of its parent, the emulator's user.
 */
int virt_write_firmware_file(const struct domain_firmware *firmware, const char *path,
	const char *data, size_t size, int flags)
{
	size_t from =
		strlen(firmware->kind == DOMAIN_TPM_LIBVIRTS ? DOMAIN_TPM_FOLDER : firmware->tpm);
	int r;

	if (virt_file_has(path, data, size))
		return 0;
	if (strcmp(path, firmware->variables) == 0)
		return file_put(path, data, size, 0600, flags);
	r = file_make_folders(path, from, 0711);
	if (firmware->kind == DOMAIN_TPM_FILE)
		flags |= FILE_TO_OWNER;
	return r < 0 ? r : file_put(path, data, size, 0600, flags);
}
