// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_restic: qemu-img cannot write to a pipe, so nbdcopy reads each disk from qemu-nbd. */
#include "verbs/backup/backup_restic.h"

#include "cli/common.h"
#include "guest/images/image.h"
#include "storage/backups/restic.h"
#include "storage/disk_copy.h"

int backup_restic_begin(struct restic_backup *backup, const struct words *disks,
	const struct words *sources, char why[REASON_MAX])
{
	int r;

	backup->index.disks = disks->count;
	for (int i = 0; i < disks->count; i++) {
		struct stream_member *disk = &backup->index.disk[i];

		snprintf(disk->name, sizeof(disk->name), "%s", disks->word[i]);
		disk->size = image_size_by_options(sources->word[i], why);
		if (disk->size < 0)
			return (int)disk->size;
	}
	r = restic_start_backup(&backup->restic, backup->guest, backup->uuid, why);
	if (r < 0)
		return r;
	r = stream_write_head(backup->restic.fd, &backup->index);
	return r < 0 ? stream_child_explain(&backup->restic, r, why) : 0;
}

int backup_restic_send(
	struct restic_backup *backup, int number, const char *source, char why[REASON_MAX])
{
	const struct stream_member *disk = &backup->index.disk[number];
	struct words *argv = words_split("nbdcopy -- [ qemu-nbd --read-only --image-opts");
	struct disk_copy copy = { .label = arena_printf("%s: disk %s", backup->guest, disk->name),
		.to = backup->restic.fd,
		.size = disk->size,
		.rate = backup->rate };
	struct stream_child reader;
	int r;

	words_add(argv, source);
	words_add(argv, "]");
	words_add(argv, "-");
	r = stream_child_start(&reader, argv, false, why);
	if (r < 0)
		return r;
	copy.from = reader.fd;
	r = stream_write_next(copy.to, &backup->index, number);
	if (r == 0)
		r = disk_copy_run(&copy);
	if (r == 0)
		return stream_child_finish(&reader, why);
	stream_child_abort(&reader);
	return stream_child_explain(copy.has_read_error ? &reader : &backup->restic, r, why);
}

int backup_restic_finish(struct restic_backup *backup, char why[REASON_MAX])
{
	int r = stream_write_next(backup->restic.fd, &backup->index, backup->index.disks);

	return r < 0 ? stream_child_explain(&backup->restic, r, why)
		     : stream_child_finish(&backup->restic, why);
}
