// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_backup: the VM's definition says which images a backup should have. */
#include "verbs/restore/restore_backup.h"

#include <fcntl.h>

#include "base/file.h"
#include "cli/common.h"
#include "guest/images/image.h"
#include "storage/backups/backup_manifest.h"
#include "storage/backups/restic.h"
#include "storage/restore_place.h"
#include "verbs/restore/restore_restic.h"

const char *restore_name_image(const struct restore *restore, const char *disk)
{
	return arena_printf("%s/%s.qcow2", restore->directory, disk);
}

/* Keeps only the disks that have an image. */
static enum exit_code find_images(struct restore *restore, bool needs_all)
{
	struct guest_xml *guest = &restore->guest;
	int count = 0;

	for (int i = 0; i < guest->count; i++) {
		const struct vm_reference *disk = &guest->disks[i];

		if (access(restore_name_image(restore, disk->target), R_OK) == 0) {
			guest->disks[count++] = *disk;
		} else if (needs_all && !disk->is_read_only) {
			return cli_error(0,
				"restore another backup, or delete that <disk> in this one's XML and SHA256SUMS",
				"the backup has no image of '%s', so the copy would write to the disk of '%s'",
				disk->target, guest->name);
		} else if (!disk->is_read_only) {
			words_add(&restore->omitted, disk->target);
			words_add(&restore->omitted_paths, disk->path);
		}
	}
	guest->count = count;
	return EXIT_OK;
}

enum exit_code restore_read_backup(struct restore *restore, const char *directory, bool needs_all)
{
	const char *missing = image_missing_program(), *end;
	auto_close int directory_fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const char *path;

	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	if (!realpath(directory, restore->directory))
		return cli_error(errno, NULL, "cannot read the backup '%s'", directory);
	end = strrchr(restore->directory, '.');
	if (end && strcmp(end, BACKUP_UNFINISHED) == 0)
		return cli_error(
			0, "use another backup", "the backup '%s' is incomplete", directory);
	if (backup_manifest_check(restore->directory) != EXIT_OK)
		return EXIT_REFUSED;
	/* The file is domain.xml if it names a TPM path, which an older relevo would not find. */
	path = arena_printf("%s/domain.xml", restore->directory);
	if (access(path, F_OK) < 0)
		path = arena_printf("%s/guest.xml", restore->directory);
	restore->text = arena_own(file_text(path, DOMAIN_XML_MAX, &restore->size));
	if (!restore->text)
		return cli_error(errno, "name the directory that relevo backup has printed",
			"'%s' is not a backup: cannot read '%s'", directory, path);
	backup_files_read(directory_fd, &restore->files);
	backup_manifest_read(directory_fd, &restore->manifest);
	if (restore->files.drives > GUEST_XML_DISKS)
		return cli_error(0, "copy the images with qemu-img convert",
			"the backup '%s' has %d drives, and the limit is %d", directory,
			restore->files.drives, GUEST_XML_DISKS);
	if (guest_xml_read(restore->text, restore->size, &restore->guest) < 0)
		return cli_error(0, NULL, "'%s' is not the XML of a guest", path);
	restore->original = storage_read_definition(restore->text);
	return find_images(restore, needs_all);
}

/* sha256sum checks only the files that are listed. Returns 0, or -EBADMSG and the reason. */
static int check_listed(const struct restore *restore, char why[REASON_MAX])
{
	struct words names = { 0 };

	for (int i = 0; i < restore->guest.count; i++)
		words_add(&names, arena_printf("%s.qcow2", restore->guest.disks[i].target));
	for (int i = 0; i < restore->files.names.count; i++)
		words_add(&names, restore->files.names.word[i]);
	for (int i = 0; i < names.count; i++) {
		const char *name = names.word[i];

		if (strcmp(name, IMAGE_SUMS) == 0 || strcmp(name, BACKUP_MANIFEST) == 0 ||
			words_contain(&restore->files.listed, name) ||
			access(arena_printf("%s/%s", restore->directory, name), F_OK) < 0)
			continue;
		snprintf(why, REASON_MAX, IMAGE_SUMS " has no checksum of %s", name);
		return -EBADMSG;
	}
	return 0;
}

static int verify_directory(const struct restore *restore, char why[REASON_MAX])
{
	bool has_device = false;
	int r;

	/* A file survives a copy that fails halfway, but a device does not. */
	for (int i = 0; i < restore->guest.count; i++)
		has_device |= restore->guest.disks[i].is_block;
	cli_report(restore->guest.name, "comparing checksums");
	r = image_check_sums(restore->directory, why);
	if (r == 0)
		r = check_listed(restore, why);
	for (int i = 0; r == 0 && i < restore->guest.count; i++)
		r = restore_check_image(restore_name_image(restore, restore->guest.disks[i].target),
			has_device, why);
	return r;
}

enum exit_code restore_verify_backup(const struct restore *restore)
{
	char why[REASON_MAX];

	if (!restic_options.repository && verify_directory(restore, why) < 0)
		return cli_error(0, "use another backup", "the backup '%s' is damaged: %s",
			restore->directory, why);
	if (restic_options.repository && restore_restic_verify(&restore->guest, why) < 0)
		return cli_error(0, restore_restic_hint(),
			"cannot read the backup of '%s' to its end: %s", restore->guest.name, why);
	return EXIT_OK;
}
