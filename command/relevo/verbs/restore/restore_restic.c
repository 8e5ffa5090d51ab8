// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_restic: restic checks the hash of all that it reads, so the stream has no checksums. */
#include "verbs/restore/restore_restic.h"

#include "base/state.h"
#include "cli/common.h"
#include "guest/images/image.h"
#include "storage/backups/backup_files.h"
#include "storage/backups/backup_stream.h"
#include "storage/backups/restic.h"
#include "storage/disk_copy.h"

static struct {
	const char *guest, *id, *directory;
	struct stream_child restic;
	struct stream_index index;
} source;

/* Starts restic, and reads up to the first disk. */
static int begin_reading(const char *directory, char why[REASON_MAX])
{
	int r = restic_start_dump(&source.restic, source.guest, source.id, !directory, why);

	if (r < 0)
		return r;
	r = stream_read_head(source.restic.fd, directory, &source.index);
	if (r == -ENODATA)
		return stream_child_explain(&source.restic, r, why);
	if (r == -EPROTONOSUPPORT)
		snprintf(why, REASON_MAX, "its format needs a newer relevo");
	else if (r < 0)
		snprintf(why, REASON_MAX, "%s",
			r == -EBADMSG ? "relevo backup has not written it" : strerror(-r));
	return r;
}

enum exit_code restore_restic_open(const char *guest, const char *id, const char **ret_directory)
{
	static char directory[] = STATE_DIR "/restore.XXXXXX";
	char why[REASON_MAX];
	int r;

	source.guest = guest;
	if (restic_open() != EXIT_OK || restic_find(guest, id, &source.id) != EXIT_OK)
		return EXIT_REFUSED;
	if (state_make_folder() < 0 || !mkdtemp(directory))
		return cli_error(errno, NULL, "cannot create a directory in " STATE_DIR);
	*ret_directory = source.directory = directory;
	r = begin_reading(directory, why);
	stream_child_abort(&source.restic);
	for (int i = 0; r == 0 && i < source.index.disks; i++)
		r = image_create(arena_printf("%s/%s.qcow2", directory, source.index.disk[i].name),
			"qcow2", source.index.disk[i].size, why);
	return r == 0 ? EXIT_OK
		      : cli_error(0, "--id=ID chooses another",
				"cannot read the backup of '%s': %s", guest, why);
}

void restore_restic_close(void)
{
	stream_child_abort(&source.restic);
	if (source.directory)
		backup_remove_workspace(source.directory);
}

static int copy_raw(struct disk_copy *copy, bool is_new_file, char why[REASON_MAX])
{
	int r = is_new_file && ftruncate(copy->to, copy->size) < 0 ? -errno : 0;

	if (r == 0)
		r = disk_copy_run(copy);
	snprintf(why, REASON_MAX, "%s", strerror(-r));
	return r;
}

static int copy_to_image(
	struct disk_copy *copy, const struct vm_reference *disk, char why[REASON_MAX])
{
	const char *path = arena_printf("/proc/%d/fd/%d", (int)getpid(), copy->to);
	struct words *argv =
		words_split("nbdcopy --flush -- - [ qemu-nbd --detect-zeroes=on --format");
	struct stream_child writer;
	int r = image_create(path, disk->format, copy->size, why);

	words_add(argv, disk->format);
	if (disk->is_block)
		words_add(argv, "--cache=none");
	words_add(argv, path);
	words_add(argv, "]");
	if (r == 0)
		r = stream_child_start(&writer, argv, true, why);
	if (r != 0)
		return r;
	copy->to = writer.fd;
	r = disk_copy_run(copy);
	return r < 0 ? stream_child_explain(&writer, r, why) : stream_child_finish(&writer, why);
}

static int move_to_disk(int number, char why[REASON_MAX])
{
	int r = stream_read_next(source.restic.fd, &source.index, number);

	if (r < 0)
		return stream_child_explain(&source.restic, r, why);
	return number < source.index.disks ? 0 : stream_child_finish(&source.restic, why);
}

int restore_restic_begin(char why[REASON_MAX])
{
	int r = begin_reading(NULL, why);

	return r < 0 ? r : move_to_disk(0, why);
}

int restore_restic_write(
	const struct guest_xml *guest, int number, int fd, bool is_new, char why[REASON_MAX])
{
	const struct vm_reference *disk = &guest->disks[number];
	struct disk_copy copy = { .label = arena_printf("%s: %sdisk %s", guest->name,
					  fd < 0 ? "verifying " : "", disk->target),
		.to = fd,
		.size = source.index.disk[number].size };
	int r;

	if (guest->count != source.index.disks ||
		strcmp(disk->target, source.index.disk[number].name) != 0) {
		snprintf(why, REASON_MAX, "its disks are not those of its definition");
		return -EBADMSG;
	}
	copy.from = source.restic.fd;
	copy.compares = strcmp(disk->format, "raw") == 0 && (is_new || !disk->is_block);
	if (fd < 0 || strcmp(disk->format, "raw") == 0)
		r = copy_raw(&copy, fd >= 0 && !disk->is_block, why);
	else
		r = copy_to_image(&copy, disk, why);
	if (copy.has_read_error)
		return stream_child_explain(&source.restic, r, why);
	return r < 0 ? r : move_to_disk(number + 1, why);
}

int restore_restic_verify(const struct guest_xml *guest, char why[REASON_MAX])
{
	int r = restore_restic_begin(why);

	for (int i = 0; i < guest->count && r == 0; i++)
		r = restore_restic_write(guest, i, -1, false, why);
	return r;
}

const char *restore_restic_hint(void)
{
	return source.restic.met_lock
		       ? "otherwise wait until that restic command has finished"
		       : "restic check --read-data finds damage, and --id=ID chooses another backup";
}
