// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_place: writes a disk to its place, and what the guest's firmware keeps in files: the
 * variables of UEFI, and its TPM. A file is written as PLACE.unfinished, and renamed at the end.
 * qemu-img gets it, or the device, by this process's descriptor, so that it follows no link that
 * others have placed.
 */
#include "verbs/restore/restore_place.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/log.h"
#include "base/process.h"
#include "cli/message.h"
#include "guest/guest_xml.h"
#include "guest/image.h"
#include "libvirt/virt_xml.h"
#include "verbs/restore/restore_context.h"

#define FIRMWARE_MAX (128 << 20)

static bool has_file(const struct restore *restore, const char *name)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%s/%s", restore->folder, name);
	return access(path, F_OK) == 0;
}

/* What its firmware keeps in a file. */
struct kept {
	bool of_tpm;      /* else UEFI's variables */
	const char *name; /* in the backup */
	char place[PATH_MAX];
};

/* Finds the next one that the backup has, from `index` 0 on. False after the last. */
static bool next_kept(const struct restore *restore, int *index, struct kept *ret)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;

	do {
		*ret = (struct kept){ .of_tpm = *index > 0, .name = "nvram" };
		snprintf(ret->place, sizeof(ret->place), "%s", firmware->variables);
		if (ret->of_tpm &&
			!domain_firmware_tpm_file(firmware, *index - 1, &ret->name, ret->place))
			return false;
		++*index;
	} while (!*ret->place || !has_file(restore, ret->name));
	return true;
}

/* The text in the backup; NULL with errno. */
static char *read_kept(const struct restore *restore, const struct kept *kept, size_t *ret_size)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%s/%s", restore->folder, kept->name);
	return file_text(path, FIRMWARE_MAX, ret_size);
}

/* True if the file on the host holds the same already. */
static bool is_same(const struct kept *kept, const char *text, size_t size)
{
	size_t now_size;
	auto_free char *now = file_text_of_others(kept->place, FIRMWARE_MAX, &now_size);

	return now && now_size == size && memcmp(now, text, size) == 0;
}

/* As for disks: what exists is changed only by --replace. */
static enum exit_code check_kept(const struct restore *restore, const struct kept *kept)
{
	const char *what = kept->of_tpm ? "TPM" : "UEFI variables";
	size_t size;
	auto_free char *text = read_kept(restore, kept, &size);
	struct stat seen;

	if (!text)
		return cli_error(errno, NULL, "cannot read '%s/%s'", restore->folder, kept->name);
	if (stat(kept->place, &seen) < 0 || is_same(kept, text, size))
		return EXIT_OK;
	if (!S_ISREG(seen.st_mode))
		return cli_error(
			0, NULL, "cannot restore the %s to '%s': it is no file", what, kept->place);
	if (restore->replace)
		return EXIT_OK;
	return cli_error(0, "--replace overwrites it, --name=NAME restores a second guest",
		"cannot restore the %s to '%s': it exists", what, kept->place);
}

/* The folder above what its firmware keeps is not made: something may have to be mounted there. */
static enum exit_code check_folder(const char *place)
{
	char name[NAME_MAX + 1];
	auto_close int folder = *place == '/' ? file_folder(place, name) : -1;

	if (!*place)
		return EXIT_OK;
	if (*place != '/')
		return cli_error(0, "mend it in the backup's XML",
			"cannot write '%s': it is no absolute path", place);
	if (folder >= 0 && faccessat(folder, ".", W_OK, 0) == 0)
		return EXIT_OK;
	return cli_error(folder < 0 ? -folder : errno,
		folder == -ELOOP ? FILE_LINK_HINT : "create it, or mount what belongs there",
		"cannot write '%s'", place);
}

enum exit_code restore_check_firmware(const struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	enum exit_code code = check_folder(firmware->variables);
	struct kept kept;
	int index = 0;

	if (code == EXIT_OK && firmware->kind != DOMAIN_TPM_LIBVIRTS)
		code = check_folder(firmware->tpm);
	while (code == EXIT_OK && next_kept(restore, &index, &kept))
		code = check_kept(restore, &kept);
	return code;
}

/*
 * Writes one of them. A TPM's folder that the XML names is made, but not the one above: something
 * may be mounted there. libvirt gives no other file than those in folders to its emulator's user,
 * to whom the folder belongs. 0 or -errno.
 */
static int write_kept(const struct restore *restore, const struct kept *kept)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	int differences = (restore->replace ? 0 : FILE_NEW) |
			  (kept->of_tpm && firmware->kind == DOMAIN_TPM_FILE ? FILE_TO_OWNER : 0);
	size_t size, from = firmware->kind == DOMAIN_TPM_LIBVIRTS ? strlen(DOMAIN_TPM_FOLDER)
								  : strlen(firmware->tpm);
	auto_free char *text = read_kept(restore, kept, &size);
	int r = 0;

	if (!text)
		return -errno;
	if (is_same(kept, text, size))
		return 0;
	if (kept->of_tpm)
		r = file_make_folders(kept->place, from, 0711);
	return r < 0 ? r : file_put(kept->place, text, size, 0600, differences);
}

/* An older backup may lack the variables, and none has those of a new guest or of a device. */
enum exit_code restore_write_firmware(const struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	bool variables = false, tpm = false;
	struct kept kept;
	int index = 0, r;

	while (next_kept(restore, &index, &kept)) {
		r = write_kept(restore, &kept);
		if (r < 0) {
			cli_error(-r, NULL, "cannot write '%s'", kept.place);
			return EXIT_PROBLEM;
		}
		*(kept.of_tpm ? &tpm : &variables) = true;
	}
	if (!variables && firmware->has_variables)
		cli_report(restore->guest.name, "the backup has no UEFI variables");
	if (!tpm && *firmware->tpm)
		cli_report(restore->guest.name, "the backup has no TPM");
	return EXIT_OK;
}

#define UNFINISHED ".unfinished"

/* What is written now; also for the handler of a signal. */
static struct place {
	const struct guest_xml_disk *disk;
	int folder, fd; /* -1: a device has no folder */
	char name[NAME_MAX + 1], fresh[NAME_MAX + sizeof(UNFINISHED)];
} places[GUEST_XML_DISKS];
static int place_count;

/* By SA_RESETHAND the second one of the signal ends the process. */
static void remove_unfinished(int number)
{
	for (int i = 0; i < place_count; i++)
		if (places[i].folder >= 0)
			unlinkat(places[i].folder, places[i].fresh, 0);
	raise(number);
}

void restore_place_catch(void)
{
	static const int ends[] = { SIGINT, SIGTERM, SIGHUP };
	struct sigaction action = { .sa_handler = remove_unfinished, .sa_flags = SA_RESETHAND },
			 old;

	for (size_t i = 0; i < ARRAY_SIZE(ends); i++)
		if (sigaction(ends[i], NULL, &old) == 0 && old.sa_handler != SIG_IGN)
			sigaction(ends[i], &action, NULL);
}

static int refuse(int error, char why[REASON_MAX], const char *words)
{
	snprintf(why, REASON_MAX, "%s", words ? words : strerror(error));
	return -error;
}

/* O_EXCL: nobody has it mounted or built another device on it. */
static int check_device(const char *path, const char *image, char why[REASON_MAX])
{
	long long size = image_size(image, why), room;
	auto_close int fd = open(path, O_RDWR | O_EXCL | O_CLOEXEC);

	if (size < 0)
		return (int)size;
	if (fd < 0 && (errno == EMEDIUMTYPE || errno == EROFS))
		return refuse(errno, why,
			"it is read-only here (a mirror can be written where it is primary: drbdadm primary)");
	if (fd < 0)
		return refuse(errno, why, NULL);
	room = lseek(fd, 0, SEEK_END);
	if (room >= size)
		return 0;
	snprintf(why, REASON_MAX, "it has %lld bytes, and the disk %lld", room, size);
	return -ENOSPC;
}

int restore_place_check(
	const struct guest_xml_disk *disk, const char *image, bool replace, char why[REASON_MAX])
{
	char user[256], name[NAME_MAX + 1];
	auto_close int folder = -1;
	struct stat seen;

	if (*disk->place != '/')
		return refuse(EINVAL, why, "it is no absolute path");
	if (stat(disk->place, &seen) == 0) {
		if (disk->block ? !S_ISBLK(seen.st_mode) : !S_ISREG(seen.st_mode))
			return refuse(EINVAL, why,
				disk->block ? "it is no block device" : "it is no file");
		if (opener_find(disk->place, user, sizeof(user))) {
			snprintf(why, REASON_MAX, "%s uses it", user);
			return -EBUSY;
		}
		if (!replace && !(disk->block && disk->named))
			return refuse(EEXIST, why, "it exists (--replace overwrites it)");
		return disk->block ? check_device(disk->place, image, why) : 0;
	}
	if (errno != ENOENT || disk->block)
		return refuse(errno, why, NULL);
	folder = file_folder(disk->place, name);
	if (folder >= 0)
		return 0;
	return refuse(-folder, why, folder == -ELOOP ? FILE_LINK_HINT : "there is no such folder");
}

/* Opens the device, or a new file beside the old one. 0 or -errno. */
static int open_place(struct place *place)
{
	const char *path = place->disk->place;

	if (place->disk->block) {
		place->fd = file_open(path, O_RDWR, 0);
		return place->fd < 0 ? place->fd : 0;
	}
	place->folder = file_folder(path, place->name);
	if (place->folder < 0)
		return place->folder;
	strcat(strcpy(place->fresh, place->name), UNFINISHED);
	unlinkat(place->folder, place->fresh, 0); /* of a restore that was killed */
	place->fd = openat(place->folder, place->fresh,
		O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	return place->fd < 0 ? -errno : 0;
}

int restore_place_write(const struct guest_xml_disk *disk, const char *image, const char *what,
	char why[REASON_MAX])
{
	const char *arguments[16] = { "-W", "-m", "8", "-f", "qcow2", "-O", disk->format };
	struct place *place = &places[place_count];
	int count = 7, r;
	char path[64];

	*place = (struct place){ .disk = disk, .folder = -1, .fd = -1 };
	place_count++;
	r = open_place(place);
	if (r < 0)
		return refuse(-r, why, NULL);
	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)getpid(), place->fd);
	/* A device has its size; and qemu-img must not take what it holds for zeros. */
	if (disk->block && strcmp(disk->format, "raw") == 0)
		arguments[count++] = "-n";
	arguments[count++] = image;
	arguments[count] = path;
	r = image_copy(what, arguments, why);
	if (r < 0 && strncmp(why, path, strlen(path)) == 0)
		memmove(why, why + strlen(path), strlen(why + strlen(path)) + 1);
	return r;
}

/* For those who could use the old file; a new one is root's, until libvirt gives it to the guest.
 */
static int put_in_place(const struct place *place, bool replace)
{
	auto_close int names = openat(place->folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct stat old;
	int r;

	if (replace && fstatat(place->folder, place->name, &old, AT_SYMLINK_NOFOLLOW) == 0 &&
		S_ISREG(old.st_mode) &&
		(fchown(place->fd, old.st_uid, old.st_gid) < 0 ||
			fchmod(place->fd, old.st_mode & 0777) < 0))
		return -errno;
	if (fsync(place->fd) < 0)
		return -errno;
	if (!replace)
		r = file_name_new(place->folder, place->fresh, place->name);
	else
		r = renameat(place->folder, place->fresh, place->folder, place->name) < 0 ? -errno
											  : 0;
	return r == 0 && (names < 0 || fsync(names) < 0) ? -errno : r;
}

int restore_place_end(const struct guest_xml_disk *disk, bool keep, bool replace)
{
	struct place *place = places;
	int r = 0;

	while (place->disk != disk)
		place++;
	if (place->fd < 0)
		return 0; /* it could not be opened, which has been said */
	if (keep)
		r = disk->block ? fsync(place->fd) < 0 ? -errno : 0 : put_in_place(place, replace);
	if (!disk->block && (!keep || r < 0))
		unlinkat(place->folder, place->fresh, 0);
	close(place->fd);
	return r;
}
