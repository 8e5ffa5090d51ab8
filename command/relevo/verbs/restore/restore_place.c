// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_place: writes a disk to its target, and the VM's firmware state: UEFI variables and TPM.
 * A file is written as PLACE.unfinished, and renamed at the end. qemu-img gets the file or device
 * through this process's descriptor, so that it follows no symbolic link that another user has
 * placed.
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

	snprintf(path, sizeof(path), "%s/%s", restore->directory, name);
	return access(path, F_OK) == 0;
}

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
	} while (!*ret->place || !has_file(restore, ret->name));
	return true;
}

/* Reads the file from the backup. Returns NULL and sets errno on a failure. */
static char *read_firmware_file(
	const struct restore *restore, const struct firmware_file *file, size_t *ret_size)
{
	char path[PATH_MAX + 64];

	snprintf(path, sizeof(path), "%s/%s", restore->directory, file->name);
	return file_text(path, FIRMWARE_MAX, ret_size);
}

/* True if the file on the host already has this content. */
static bool has_same_content(const struct firmware_file *file, const char *text, size_t size)
{
	size_t current_size;
	auto_free char *current = file_text_of_others(file->place, FIRMWARE_MAX, &current_size);

	return current && current_size == size && memcmp(current, text, size) == 0;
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
	if (stat(file->place, &info) < 0 || has_same_content(file, text, size))
		return EXIT_OK;
	if (!S_ISREG(info.st_mode))
		return cli_error(
			0, NULL, "cannot restore the %s to '%s': it is no file", what, file->place);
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
		return cli_error(0, "mend it in the backup's XML",
			"cannot write '%s': it is no absolute path", place);
	if (directory >= 0 && faccessat(directory, ".", W_OK, 0) == 0)
		return EXIT_OK;
	return cli_error(directory < 0 ? -directory : errno,
		directory == -ELOOP ? FILE_LINK_HINT : "create it, or mount what belongs there",
		"cannot write '%s'", place);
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
	return code;
}

/*
 * Writes one firmware file. A TPM directory that the XML names is created, but not its parent,
 * which may be a mount point. libvirt changes the owner only of TPM files in a directory, so a
 * single TPM file is given to the owner of its parent, the emulator's user. Returns 0 or -errno.
 */
static int write_firmware_file(const struct restore *restore, const struct firmware_file *file)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	int flags = (restore->replace ? 0 : FILE_NEW) |
		    (file->is_tpm && firmware->kind == DOMAIN_TPM_FILE ? FILE_TO_OWNER : 0);
	size_t size, from = firmware->kind == DOMAIN_TPM_LIBVIRTS ? strlen(DOMAIN_TPM_FOLDER)
								  : strlen(firmware->tpm);
	auto_free char *text = read_firmware_file(restore, file, &size);
	int r = 0;

	if (!text)
		return -errno;
	if (has_same_content(file, text, size))
		return 0;
	if (file->is_tpm)
		r = file_make_folders(file->place, from, 0711);
	return r < 0 ? r : file_put(file->place, text, size, 0600, flags);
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
	if (!variables && firmware->has_variables)
		cli_report(restore->guest.name, "the backup has no UEFI variables");
	if (!tpm && *firmware->tpm)
		cli_report(restore->guest.name, "the backup has no TPM");
	return EXIT_OK;
}

#define UNFINISHED ".unfinished"

/* The targets that are being written. The signal handler reads them too. */
static struct place {
	const struct guest_xml_disk *disk;
	int directory, fd; /* `directory` is -1 for a device */
	char name[NAME_MAX + 1], temporary[NAME_MAX + sizeof(UNFINISHED)];
} places[GUEST_XML_DISKS];
static int place_count;

/* Because of SA_RESETHAND, raising the signal again ends the process. */
static void remove_unfinished(int number)
{
	for (int i = 0; i < place_count; i++)
		if (places[i].directory >= 0)
			unlinkat(places[i].directory, places[i].temporary, 0);
	raise(number);
}

void restore_place_catch_signals(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	struct sigaction action = { .sa_handler = remove_unfinished, .sa_flags = SA_RESETHAND },
			 old;

	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		if (sigaction(signals[i], NULL, &old) == 0 && old.sa_handler != SIG_IGN)
			sigaction(signals[i], &action, NULL);
}

static int refuse(int error, char why[REASON_MAX], const char *message)
{
	snprintf(why, REASON_MAX, "%s", message ? message : strerror(error));
	return -error;
}

/* O_EXCL fails if the device is mounted, or another device is stacked on it. */
static int check_device(const char *path, const char *image, char why[REASON_MAX])
{
	long long size = image_size(image, why), capacity;
	auto_close int fd = open(path, O_RDWR | O_EXCL | O_CLOEXEC);

	if (size < 0)
		return (int)size;
	if (fd < 0 && (errno == EMEDIUMTYPE || errno == EROFS))
		return refuse(errno, why,
			"it is read-only here (a mirror can be written where it is primary: drbdadm primary)");
	if (fd < 0)
		return refuse(errno, why, NULL);
	capacity = lseek(fd, 0, SEEK_END);
	if (capacity >= size)
		return 0;
	snprintf(why, REASON_MAX, "it has %lld bytes, and the disk %lld", capacity, size);
	return -ENOSPC;
}

int restore_place_check(
	const struct guest_xml_disk *disk, const char *image, bool replace, char why[REASON_MAX])
{
	char user[256], name[NAME_MAX + 1];
	auto_close int directory = -1;
	struct stat info;

	if (*disk->place != '/')
		return refuse(EINVAL, why, "it is no absolute path");
	if (stat(disk->place, &info) == 0) {
		if (disk->block ? !S_ISBLK(info.st_mode) : !S_ISREG(info.st_mode))
			return refuse(EINVAL, why,
				disk->block ? "it is no block device" : "it is no file");
		if (opener_find(disk->place, user, sizeof(user))) {
			snprintf(why, REASON_MAX, "%s uses it", user);
			return -EBUSY;
		}
		if (!replace && !(disk->block && disk->explicit_path))
			return refuse(EEXIST, why, "it exists (--replace overwrites it)");
		return disk->block ? check_device(disk->place, image, why) : 0;
	}
	if (errno != ENOENT || disk->block)
		return refuse(errno, why, NULL);
	directory = file_folder(disk->place, name);
	if (directory >= 0)
		return 0;
	return refuse(
		-directory, why, directory == -ELOOP ? FILE_LINK_HINT : "there is no such folder");
}

/* Opens the device, or a temporary file next to the target. Returns 0 or -errno. */
static int open_place(struct place *place)
{
	const char *path = place->disk->place;

	if (place->disk->block) {
		place->fd = file_open(path, O_RDWR, 0);
		return place->fd < 0 ? place->fd : 0;
	}
	place->directory = file_folder(path, place->name);
	if (place->directory < 0)
		return place->directory;
	strcat(strcpy(place->temporary, place->name), UNFINISHED);
	unlinkat(place->directory, place->temporary, 0); /* left by a restore that was killed */
	place->fd = openat(place->directory, place->temporary,
		O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	return place->fd < 0 ? -errno : 0;
}

int restore_place_write(const struct guest_xml_disk *disk, const char *image, const char *label,
	char why[REASON_MAX])
{
	const char *arguments[16] = { "-W", "-m", "8", "-f", "qcow2", "-O", disk->format };
	struct place *place = &places[place_count];
	int count = 7, r;
	char path[64];

	*place = (struct place){ .disk = disk, .directory = -1, .fd = -1 };
	place_count++;
	r = open_place(place);
	if (r < 0)
		return refuse(-r, why, NULL);
	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)getpid(), place->fd);
	/* A device already has its size, and qemu-img must not assume that it contains zeroes. */
	if (disk->block && strcmp(disk->format, "raw") == 0)
		arguments[count++] = "-n";
	arguments[count++] = image;
	arguments[count] = path;
	r = image_copy(label, arguments, why);
	if (r < 0 && strncmp(why, path, strlen(path)) == 0)
		memmove(why, why + strlen(path), strlen(why + strlen(path)) + 1);
	return r;
}

/* Keeps the owner and mode of a replaced file. A new file is root's until libvirt starts the VM. */
static int put_in_place(const struct place *place, bool replace)
{
	auto_close int directory_fd =
		openat(place->directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct stat old;
	int r;

	if (replace && fstatat(place->directory, place->name, &old, AT_SYMLINK_NOFOLLOW) == 0 &&
		S_ISREG(old.st_mode) &&
		(fchown(place->fd, old.st_uid, old.st_gid) < 0 ||
			fchmod(place->fd, old.st_mode & 0777) < 0))
		return -errno;
	if (fsync(place->fd) < 0)
		return -errno;
	if (!replace)
		r = file_name_new(place->directory, place->temporary, place->name);
	else
		r = renameat(place->directory, place->temporary, place->directory, place->name) < 0
			    ? -errno
			    : 0;
	return r == 0 && (directory_fd < 0 || fsync(directory_fd) < 0) ? -errno : r;
}

int restore_place_end(const struct guest_xml_disk *disk, bool keep, bool replace)
{
	struct place *place = places;
	int r = 0;

	while (place->disk != disk)
		place++;
	if (place->fd < 0)
		return 0; /* it could not be opened, which was reported */
	if (keep && disk->block)
		r = fsync(place->fd) < 0 ? -errno : 0;
	else if (keep)
		r = put_in_place(place, replace);
	if (!disk->block && (!keep || r < 0))
		unlinkat(place->directory, place->temporary, 0);
	close(place->fd);
	return r;
}
