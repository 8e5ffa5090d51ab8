// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * file: reads files, and writes them whole or not at all, through no link of another user. A path
 * is walked name by name: openat2(2) could only refuse all links, root's own among them.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include "cleanup.h"
#include "file.h"

#define LINKS_MOST    40  /* on the way, as in the kernel */
#define LOCK_INTERVAL 50  /* ms between two attempts, at first */
#define LOCK_LONGEST  500 /* it grows to about this, so that many waiting processes cost little */

ssize_t file_read(const char *path, char *text, size_t size)
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat status;
	size_t used = 0;
	ssize_t part;

	if (fd < 0 || fstat(fd, &status) < 0)
		return -errno;
	if (!S_ISREG(status.st_mode))
		return S_ISDIR(status.st_mode) ? -EISDIR : -EINVAL;
	while (used < size && (part = read(fd, text + used, size - used)) != 0) {
		if (part < 0)
			return -errno;
		used += (size_t)part;
	}
	return (ssize_t)used;
}

char *file_text(const char *path, size_t most, size_t *ret_size)
{
	char *text = malloc(most + 2);
	ssize_t size = text ? file_read(path, text, most + 1) : -ENOMEM;

	if (size > (ssize_t)most)
		size = -EFBIG;
	if (size < 0) {
		free(text);
		errno = (int)-size;
		return NULL;
	}
	text[size] = '\0';
	*ret_size = (size_t)size;
	return text;
}

int file_sync_folder(const char *path)
{
	char folder[PATH_MAX];
	auto_close int fd = -1;
	char *slash;

	snprintf(folder, sizeof(folder), "%s", path);
	slash = strrchr(folder, '/');
	if (!slash)
		return -EINVAL;
	slash[slash == folder] = '\0';
	fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return fd < 0 || fsync(fd) < 0 ? -errno : 0;
}

/* True if nobody but root can change the names in it. */
static bool is_roots_alone(int folder)
{
	struct stat status;

	return fstat(folder, &status) == 0 && status.st_uid == 0 &&
	       !(status.st_mode & (S_IWGRP | S_IWOTH));
}

/* Those in /proc are the kernel's own, and say nothing that can be read, as "pipe:[1234]". */
static bool is_in_proc(int fd)
{
	struct statfs status;

	return fstatfs(fd, &status) == 0 && status.f_type == PROC_SUPER_MAGIC;
}

/* On the way along a path. */
struct walk {
	int folder, links;
	bool reads, names;       /* nothing is written there; a link at the end is meant itself */
	char name[NAME_MAX + 1]; /* the last one that was taken */
	char rest[PATH_MAX];     /* "", or with a slash before it */
};

/* Who is not root gains nothing for others by following their links. */
static bool is_trusted(const struct walk *walk, const struct stat *link)
{
	return geteuid() != 0 ||
	       (link->st_uid == 0 && (walk->reads || is_roots_alone(walk->folder)));
}

/* Only O_DIRECTORY has an automounter mount what belongs there. 1 or -errno. */
static int enter(struct walk *walk, int from, const char *path, int flags)
{
	int fd = openat(from, path, O_PATH | O_DIRECTORY | O_CLOEXEC | flags);

	if (fd < 0)
		return -errno;
	if (walk->folder >= 0)
		close(walk->folder);
	walk->folder = fd;
	return 1;
}

/* Puts what a link says before the rest. 1 or -errno. */
static int follow(struct walk *walk, int link)
{
	char text[PATH_MAX];
	ssize_t size = readlinkat(link, "", text, sizeof(text));
	size_t length = strlen(walk->rest) + 1;

	if (size < 0)
		return -errno;
	if (++walk->links > LINKS_MOST)
		return -ELOOP;
	if ((size_t)size + length > sizeof(walk->rest))
		return -ENAMETOOLONG;
	memmove(walk->rest + size, walk->rest, length);
	memcpy(walk->rest, text, (size_t)size);
	return *text == '/' ? enter(walk, AT_FDCWD, "/", 0) : 1;
}

/* Takes the next name off the rest. 1; 0 if it is the last one, whatever it is; or -errno. */
static int take_name(struct walk *walk)
{
	const char *begin = walk->rest + strspn(walk->rest, "/");
	size_t length = strcspn(begin, "/");
	bool last = !begin[length];
	auto_close int next = -1;
	struct stat status;

	if (length > NAME_MAX)
		return -ENAMETOOLONG;
	snprintf(walk->name, sizeof(walk->name), "%.*s", (int)length, begin);
	memmove(walk->rest, begin + length, strlen(begin + length) + 1);
	if (length == 0)
		strcpy(walk->name, ".");
	if (last && walk->names)
		return 0;
	next = openat(walk->folder, walk->name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (next < 0 || fstat(next, &status) < 0)
		return last && errno == ENOENT ? 0 : -errno;
	if (S_ISLNK(status.st_mode) && !is_in_proc(next)) {
		if (is_trusted(walk, &status))
			return follow(walk, next);
		return last ? 0 : -ELOOP;
	}
	if (last)
		return 0;
	return enter(walk, walk->folder, walk->name, S_ISLNK(status.st_mode) ? 0 : O_NOFOLLOW);
}

/* As file_folder(), with what the caller has set in `walk`. */
static int find_folder(struct walk walk, const char *path, char ret_name[NAME_MAX + 1])
{
	int r;

	if (!*path)
		return -ENOENT;
	if (snprintf(walk.rest, sizeof(walk.rest), "%s", path) >= (int)sizeof(walk.rest))
		return -ENAMETOOLONG;
	walk.folder = -1;
	r = enter(&walk, AT_FDCWD, *path == '/' ? "/" : ".", 0);
	while (r > 0)
		r = take_name(&walk);
	if (r < 0 && walk.folder >= 0)
		close(walk.folder);
	strcpy(ret_name, walk.name);
	return r < 0 ? r : walk.folder;
}

int file_folder(const char *path, char ret_name[NAME_MAX + 1])
{
	return find_folder((struct walk){ 0 }, path, ret_name);
}

/* True if it may have another name, which another user has linked to this one. */
static bool is_linked(int folder, int fd)
{
	struct stat status;

	return fstat(fd, &status) == 0 && S_ISREG(status.st_mode) && status.st_nlink > 1 &&
	       geteuid() == 0 && !is_roots_alone(folder);
}

static int open_by(struct walk walk, const char *path, int flags, mode_t mode)
{
	char name[NAME_MAX + 1];
	auto_close int folder = find_folder(walk, path, name), fd = -1;

	if (folder < 0)
		return folder;
	if (!is_in_proc(folder))
		flags |= O_NOFOLLOW;
	fd = openat(folder, name, flags | O_CLOEXEC, mode);
	if (fd < 0)
		return -errno;
	return (flags & O_ACCMODE) != O_RDONLY && is_linked(folder, fd) ? -EMLINK : steal_fd(&fd);
}

int file_open(const char *path, int flags, mode_t mode)
{
	return open_by((struct walk){ 0 }, path, flags, mode);
}

char *file_text_of_others(const char *path, size_t most, size_t *ret_size)
{
	auto_close int fd = open_by((struct walk){ .reads = true }, path, O_RDONLY | O_NONBLOCK, 0);
	char held[64];

	if (fd < 0) {
		errno = -fd;
		return NULL;
	}
	snprintf(held, sizeof(held), "/proc/self/fd/%d", fd);
	return file_text(held, most, ret_size);
}

static int write_all(int fd, const char *text, size_t size)
{
	while (size) {
		ssize_t part = write(fd, text, size);

		if (part < 0)
			return -errno;
		text += part;
		size -= (size_t)part;
	}
	return fsync(fd) < 0 ? -errno : 0;
}

/* Gives a new file its owner and mode, and the text. */
static int fill(int fd, const struct stat *status, const char *text, size_t size)
{
	if (fchown(fd, status->st_uid, status->st_gid) < 0 ||
		fchmod(fd, status->st_mode & 0777) < 0)
		return -errno;
	return write_all(fd, text, size);
}

static int sync_names(int folder)
{
	auto_close int fd = openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || fsync(fd) < 0 ? -errno : 0;
}

int file_name_new(int folder, const char *from, const char *to)
{
	struct stat status;

	if (renameat2(folder, from, folder, to, RENAME_NOREPLACE) == 0)
		return 0;
	if (errno != EINVAL && errno != ENOSYS && errno != EPERM) /* the last two: seccomp */
		return -errno;
	if (fstatat(folder, to, &status, AT_SYMLINK_NOFOLLOW) == 0)
		return -EEXIST;
	return renameat(folder, from, folder, to) < 0 ? -errno : 0;
}

/* Makes a file of this owner and mode beside the name, and then gives it that name. */
static int put(int folder, const char *name, const struct stat *status, const char *text,
	size_t size, bool is_new)
{
	char fresh[NAME_MAX + 1];
	auto_close int fd = -1;
	unsigned random = 0;
	int r;

	if (getrandom(&random, sizeof(random), 0) < 0)
		return -errno;
	snprintf(fresh, sizeof(fresh), "%.*s.%08x", NAME_MAX - 9, name, random);
	fd = openat(folder, fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	r = fill(fd, status, text, size);
	if (r == 0 && is_new)
		r = file_name_new(folder, fresh, name);
	else if (r == 0 && renameat(folder, fresh, folder, name) < 0)
		r = -errno;
	if (r < 0)
		unlinkat(folder, fresh, 0);
	return r < 0 ? r : sync_names(folder);
}

int file_replace(const char *path, const char *text, size_t size)
{
	char name[NAME_MAX + 1];
	auto_close int folder = file_folder(path, name);
	struct stat old;

	if (folder < 0)
		return folder;
	if (fstatat(folder, name, &old, AT_SYMLINK_NOFOLLOW) < 0)
		return -errno;
	if (S_ISLNK(old.st_mode))
		return -ELOOP;
	return S_ISREG(old.st_mode) ? put(folder, name, &old, text, size, false) : -EINVAL;
}

int file_put(const char *path, const char *text, size_t size, mode_t mode, int differences)
{
	char name[NAME_MAX + 1];
	auto_close int folder = file_folder(path, name);
	/* As the file system makes it: an NFS server may take root for nobody, who gives no file
	 * away. */
	struct stat old, fresh = { .st_uid = (uid_t)-1, .st_gid = (gid_t)-1 };

	if (folder < 0)
		return folder;
	if ((differences & FILE_TO_OWNER) && geteuid() == 0 && fstat(folder, &fresh) < 0)
		return -errno;
	fresh.st_mode = mode;
	if (differences & FILE_NEW)
		return put(folder, name, &fresh, text, size, true);
	if (fstatat(folder, name, &old, AT_SYMLINK_NOFOLLOW) < 0) {
		if (errno != ENOENT)
			return -errno;
		old = fresh;
	} else if (S_ISLNK(old.st_mode)) {
		old = fresh;
	} else if (!S_ISREG(old.st_mode)) {
		return -EINVAL;
	}
	return put(folder, name, &old, text, size, false);
}

int file_write(const char *path, const char *text, size_t size, mode_t mode)
{
	return file_put(path, text, size, mode, 0);
}

int file_remove(const char *path)
{
	char name[NAME_MAX + 1];
	auto_close int folder = find_folder((struct walk){ .names = true }, path, name);

	if (folder < 0)
		return folder == -ENOENT ? 0 : folder;
	return unlinkat(folder, name, 0) < 0 && errno != ENOENT ? -errno : 0;
}

int file_make_folders(const char *path, size_t from, mode_t mode)
{
	char part[PATH_MAX], name[NAME_MAX + 1];

	for (const char *slash = strchr(path + from, '/'); slash; slash = strchr(slash + 1, '/')) {
		auto_close int folder = -1;

		if (slash == path)
			continue;
		snprintf(part, sizeof(part), "%.*s", (int)(slash - path), path);
		folder = file_folder(part, name);
		if (folder < 0)
			return folder;
		if (mkdirat(folder, name, mode) < 0 && errno != EEXIST)
			return -errno;
	}
	return 0;
}

/* Opens the file of a lock. Who owns the folder has to be able to, also after root was first. */
static int open_lock(const char *path)
{
	char name[NAME_MAX + 1];
	auto_close int folder = find_folder((struct walk){ .names = true }, path, name), fd = -1;
	struct stat owner, status;

	if (folder < 0)
		return folder;
	fd = openat(folder, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0 || fstat(folder, &owner) < 0 || fstat(fd, &status) < 0)
		return -errno;
	if (geteuid() == 0 && status.st_uid != owner.st_uid && status.st_nlink == 1 &&
		fchown(fd, owner.st_uid, owner.st_gid) < 0 && errno != EPERM)
		return -errno;
	return steal_fd(&fd);
}

int file_lock(const char *path, const struct deadline *deadline)
{
	auto_close int fd = open_lock(path);

	if (fd < 0)
		return fd;
	for (long ms = LOCK_INTERVAL; flock(fd, LOCK_EX | LOCK_NB) < 0;
		ms += ms < LOCK_LONGEST ? ms / 10 : 0) {
		int error = errno;

		if (error != EWOULDBLOCK || deadline_left(deadline) == 0)
			return error == EWOULDBLOCK ? -ETIMEDOUT : -error;
		deadline_pause(deadline, ms);
	}
	return steal_fd(&fd);
}

bool file_is_below(const char *path, const char *directory)
{
	size_t length = strlen(directory);

	while (length && directory[length - 1] == '/')
		length--;
	return strncmp(path, directory, length) == 0 && path[length] == '/';
}

bool file_is_same(const char *one, const char *other)
{
	struct stat first, second;

	if (strcmp(one, other) == 0)
		return true;
	if (stat(one, &first) < 0 || stat(other, &second) < 0)
		return false;
	if (S_ISBLK(first.st_mode))
		return S_ISBLK(second.st_mode) && first.st_rdev == second.st_rdev;
	return first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}
