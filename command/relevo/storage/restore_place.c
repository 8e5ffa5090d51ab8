// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_place: writes a disk to its target. A file is written as PLACE.unfinished, and renamed at
 * the end. qemu-img gets the file or device through this process's descriptor, so that it follows
 * no symbolic link that another user has placed.
 */
#include "storage/restore_place.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "base/child.h"
#include "base/file.h"
#include "cli/common.h"
#include "guest/guest_xml.h"
#include "guest/images/image.h"
#include "storage/disk_copy.h"
#include "storage/overwrite_proof.h"

#define UNFINISHED ".unfinished"

/* The extended attribute that proves a temporary file to be ours. */
#define UNFINISHED_TAG "user.relevo.unfinished"

/* The exit code of qemu-img check for unused clusters, which do no harm. */
#define CHECK_FOUND_LEAKS 3

#define SIZE_TIMEOUT_MS 20000

/* Reading an image to its end may take hours. */
#define READ_TIMEOUT_MS (1LL << 40)

/* The targets that are being written. The signal handler reads them too. */
static struct place {
	const struct vm_reference *disk;
	int directory, fd; /* `directory` is -1 for a device */
	char name[NAME_MAX + 1], temporary[NAME_MAX + sizeof(UNFINISHED) + 16];
} places[GUEST_XML_DISKS];
static int place_count;

/* Because of SA_RESETHAND, raising the signal again ends the process. */
static void remove_unfinished(int number)
{
	for (int i = 0; i < place_count; i++)
		if (places[i].directory >= 0 && places[i].fd >= 0)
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

/* A checksum does not show that the image was valid when it was summed. */
int restore_check_image(const char *image, bool read_data, char why[REASON_MAX])
{
	const char *check[] = { "qemu-img", "check", "-q", "-f", "qcow2", image, NULL };
	const char *convert[] = { "qemu-img", "convert", "-n", "--target-is-zero", "-f", "qcow2",
		image, "--target-image-opts", "driver=null-co,size=1P", NULL };
	struct deadline deadline = deadline_in(READ_TIMEOUT_MS);
	struct child child = { .argv = check };
	int r = child_run(&child, &deadline);

	if (r == 0 && child.status == CHECK_FOUND_LEAKS)
		child.status = 0;
	if (r == 0 && child.status == 0 && read_data) {
		child = (struct child){ .argv = convert };
		r = child_run(&child, &deadline);
	}
	if (r == 0 && child.status == 0)
		return 0;
	return refuse(r < 0 ? -r : EBADMSG, why,
		arena_printf("%s cannot be read: %s", strrchr(image, '/') + 1,
			r < 0 ? strerror(-r) : child.first));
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
			"it is read-only here (a DRBD resource can be written where it is primary: drbdadm primary)");
	if (fd < 0)
		return refuse(errno, why, NULL);
	capacity = lseek(fd, 0, SEEK_END);
	if (capacity >= size)
		return 0;
	snprintf(why, REASON_MAX, "it has %lld bytes, and the disk %lld", capacity, size);
	return -ENOSPC;
}

/* A shared volume has no device here while its VM runs on another host. 0 if LVM does not tell. */
static long long find_volume_size(const char *path)
{
	const char *argv[] = { "lvs", "--noheadings", "--nosuffix", "--units=b",
		"--options=lv_size", path, NULL };
	struct deadline deadline = deadline_in(SIZE_TIMEOUT_MS);
	struct child child = { .argv = argv };
	auto_free char *text = NULL;
	size_t length;

	if (child_capture(&child, &deadline, 256, &text, &length) < 0 || child.status != 0 || !text)
		return 0;
	return strtoll(text, NULL, 10);
}

/* A device that is in use or secondary cannot be opened. */
int restore_place_check_size(
	const struct vm_reference *disk, const char *image, char why[REASON_MAX])
{
	long long size = image_size(image, why), capacity = disk_device_size(disk->path);

	if (size < 0)
		return (int)size;
	if (capacity < 0 && access(disk->path, F_OK) < 0) {
		capacity = find_volume_size(disk->path);
		if (capacity <= 0)
			return refuse(ENOENT, why,
				"this host does not see that device or volume (connect its storage, or run this on another host)");
	}
	if (capacity <= 0 || capacity >= size)
		return 0;
	snprintf(why, REASON_MAX, "it has %lld bytes, and the disk %lld", capacity, size);
	return -ENOSPC;
}

int restore_place_check(
	const struct vm_reference *disk, const char *image, bool replace, char why[REASON_MAX])
{
	char name[NAME_MAX + 1];
	auto_close int directory = -1;
	struct stat info;

	if (*disk->path != '/')
		return refuse(EINVAL, why, "it is not an absolute path");
	if (stat(disk->path, &info) == 0) {
		if (disk->is_block ? !S_ISBLK(info.st_mode) : !S_ISREG(info.st_mode))
			return refuse(EINVAL, why,
				disk->is_block ? "it is not a block device" : "it is not a file");
		if (!replace)
			return refuse(EEXIST, why, "it exists (--replace overwrites it)");
		return disk->is_block ? check_device(disk->path, image, why) : 0;
	}
	if (errno != ENOENT || disk->is_block)
		return refuse(errno, why, NULL);
	directory = file_folder(disk->path, name);
	if (directory >= 0)
		return 0;
	return refuse(-directory, why,
		directory == -ELOOP ? FILE_LINK_HINT : "there is no such directory");
}

/* Removes the temporary file if a killed restore has left it: it has our tag, and no lock. */
static void remove_leftover(const struct place *place)
{
	auto_close int fd = openat(
		place->directory, place->temporary, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (fd >= 0 && fgetxattr(fd, UNFINISHED_TAG, NULL, 0) >= 0 &&
		flock(fd, LOCK_EX | LOCK_NB) == 0)
		unlinkat(place->directory, place->temporary, 0);
}

/* Creates NAME.unfinished, or NAME.unfinished.2 and so on if others have that name. */
static int create_temporary(struct place *place)
{
	for (int number = 1;; number++) {
		const char *suffix = number > 1 ? arena_printf(".%d", number) : "";

		snprintf(place->temporary, sizeof(place->temporary), "%s",
			arena_printf("%s" UNFINISHED "%s", place->name, suffix));
		remove_leftover(place);
		place->fd = openat(place->directory, place->temporary,
			O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
		if (place->fd >= 0)
			break;
		if (errno != EEXIST)
			return -errno;
		cli_report(place->disk->target,
			"kept '%s' next to the disk; delete it if an interrupted restore has left it",
			place->temporary);
	}
	/* On a file system without these two features, a leftover is only reported. */
	if (flock(place->fd, LOCK_EX | LOCK_NB) == 0)
		fsetxattr(place->fd, UNFINISHED_TAG, "", 0, 0);
	return 0;
}

/* Opens the device, or a temporary file next to the target. Returns 0 or -errno. */
static int open_place(struct place *place)
{
	const char *path = place->disk->path;

	if (place->disk->is_block) {
		place->fd = file_open(path, O_RDWR, 0);
		return place->fd < 0 ? place->fd : 0;
	}
	place->directory = file_folder(path, place->name);
	return place->directory < 0 ? place->directory : create_temporary(place);
}

int restore_place_open(
	const struct vm_reference *disk, const struct overwrite_proof *proof, char why[REASON_MAX])
{
	struct place *place = &places[place_count];
	int r;

	*place = (struct place){ .disk = disk, .directory = -1, .fd = -1 };
	place_count++;
	if (!overwrite_is_proven(proof, disk->path))
		return refuse(EPERM, why, "it is not proven to be unused");
	r = open_place(place);
	return r < 0 ? refuse(-r, why, NULL) : place->fd;
}

int restore_place_write(const struct vm_reference *disk, int fd, const char *image,
	const char *label, char why[REASON_MAX])
{
	const char *arguments[16] = { "-W", "-m", "8", "-f", "qcow2", "-O", disk->format };
	const char *path = arena_printf("/proc/%d/fd/%d", (int)getpid(), fd);
	int count = 7, r;

	/* A device already has its size, and qemu-img must not assume that it contains zeroes. */
	if (disk->is_block && strcmp(disk->format, "raw") == 0)
		arguments[count++] = "-n";
	/* DRBD cannot be demoted while the page cache has gigabytes to flush. */
	if (disk->is_block) {
		arguments[count++] = "-t";
		arguments[count++] = "none";
	}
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
	fremovexattr(place->fd, UNFINISHED_TAG);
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

int restore_place_end(const struct vm_reference *disk, bool keep, bool replace)
{
	struct place *place = places;
	int r = 0;

	while (place->disk != disk)
		place++;
	if (place->fd < 0)
		return 0; /* it could not be opened, which was reported */
	if (keep && disk->is_block)
		r = fsync(place->fd) < 0 ? -errno : 0;
	else if (keep)
		r = put_in_place(place, replace);
	if (!disk->is_block && (!keep || r < 0))
		unlinkat(place->directory, place->temporary, 0);
	close(place->fd);
	return r;
}
