// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_record: what the agent keeps on this node for a balancer beside its processes: the state
 * file, the lock and, for a balancer in a chroot, the mount of /dev/log.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "balancer_config.h"
#include "balancer_process.h"
#include "balancer_record.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/process.h"
#include "base/state.h"
#include "base/value.h"

/*
 * Longer names are cut: the path of a socket has at most 107 bytes, and HAProxy first makes its
 * socket under a longer name.
 */
#define NAME_LENGTH_MAX 56

/* The pause between two attempts, in ms. */
#define PAUSE 20

#define LOG "/dev/log"

int balancer_record_load(struct balancer *ret, const char *name)
{
	char text[PROCESS_TEXT_MAX];
	struct process process;
	struct state state;
	long since;
	int r = state_load(&state, name);

	if (r < 0)
		return r == -ENOENT ? 0 : -EBADMSG;
	if (!state_get(&state, "process", text, sizeof(text)) || process_parse(text, &process) < 0)
		return -EBADMSG;
	ret->main = process;
	state_get(&state, "binary", ret->binary, sizeof(ret->binary));
	state_get(&state, "config", ret->config, sizeof(ret->config));
	state_get(&state, "pid_file", ret->pid_file, sizeof(ret->pid_file));
	ret->socket[0] = '\0';
	state_get(&state, "socket", ret->socket, sizeof(ret->socket));
	ret->log[0] = '\0';
	state_get(&state, "log", ret->log, sizeof(ret->log));
	if (state_get(&state, "reloading", text, sizeof(text)) && value_integer(text, &since) == 0)
		ret->reloading = since;
	return 1;
}

int balancer_record_save(const struct balancer *balancer, const char *problem, const char *name)
{
	char text[PROCESS_TEXT_MAX], since[24];
	struct state state;
	bool is_new;
	const struct {
		const char *key, *value;
	} rows[] = {
		{ "process", process_format(&balancer->main, text) },
		{ "binary", balancer->binary },
		{ "config", balancer->config },
		{ "pid_file", balancer->pid_file },
		{ "socket", *balancer->socket ? balancer->socket : NULL },
		{ "log", *balancer->log ? balancer->log : NULL },
		{ "reloading", balancer->reloading ? since : NULL },
	};
	int r = 0;

	snprintf(since, sizeof(since), "%lld", (long long)balancer->reloading);
	state_load(&state, name); /* or an empty one */
	for (size_t i = 0; i < ARRAY_SIZE(rows) && r == 0; i++)
		r = state_set(&state, rows[i].key, rows[i].value);
	is_new = problem_set(&state, "degraded", problem);
	if (r == 0)
		r = state_save_changes(&state);
	return r < 0 ? r : is_new;
}

void balancer_record_path(const char *name, const char *ending, char ret[PATH_MAX])
{
	unsigned long long sum = hash_text(HASH_START, name);
	size_t length = strlen(name), kept = length;
	size_t used = strlen(STATE_DIR "/");

	if (length > NAME_LENGTH_MAX)
		kept = NAME_LENGTH_MAX - 17;
	snprintf(ret, PATH_MAX, STATE_DIR "/%.*s", (int)kept, name);
	/* '/' as in state.h, and characters that end the path in HAProxy's option -S. */
	for (char *c = ret + used; *c; c++)
		if (*c == '/' || *c == ',' || *c == '@' || *c == '"' || (unsigned char)*c <= ' ')
			*c = '-';
	used += kept;
	if (kept < length)
		used += (size_t)snprintf(ret + used, PATH_MAX - used, "-%016llx", sum);
	snprintf(ret + used, PATH_MAX - used, "%s", ending);
}

/* False if the process that held the lock before has removed this file. */
static bool is_current(int fd, const char *path)
{
	struct stat ours, named;

	return fstat(fd, &ours) == 0 && stat(path, &named) == 0 && ours.st_ino == named.st_ino &&
	       ours.st_dev == named.st_dev;
}

/* 0, -EBUSY if another process holds the lock, or another -errno. */
static int try_lock(struct balancer_lock *lock)
{
	int fd = open(lock->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600), r = 0;

	if (fd < 0)
		return -errno;
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		r = errno == EWOULDBLOCK ? -EBUSY : -errno;
	else if (!is_current(fd, lock->path))
		r = -EBUSY;
	if (r < 0)
		close(fd);
	else
		lock->fd = fd;
	return r;
}

int balancer_lock_take(struct balancer_lock *ret, const char *name, const struct deadline *deadline)
{
	int r = state_make_folder();

	ret->fd = -1;
	balancer_record_path(name, ".lock", ret->path);
	if (r == 0)
		r = try_lock(ret);
	while (r == -EBUSY && deadline_left(deadline) > 0) {
		poll(NULL, 0, PAUSE);
		r = try_lock(ret);
	}
	return r;
}

void balancer_lock_drop(struct balancer_lock *lock)
{
	if (lock->fd < 0)
		return;
	unlink(lock->path);
	close(lock->fd);
	lock->fd = -1;
}

static void find_name(const char *text, void *data)
{
	*(bool *)data |= strstr(text, LOG) != NULL;
}

/* The folder "dev" in what is "/" for the process; "" if it is in no chroot. */
static void find_folder(pid_t pid, char ret[PATH_MAX])
{
	char path[64];
	ssize_t size;

	snprintf(path, sizeof(path), "/proc/%d/root", (int)pid);
	size = readlink(path, ret, PATH_MAX - sizeof(LOG));
	ret[size > 1 ? size : 0] = '\0';
	if (*ret)
		strcat(ret, "/dev");
}

/* True for a socket of a syslog daemon; one that is mounted is of another file system. */
static bool has_own_log(const char *folder, const char *path)
{
	struct stat parent, log;

	return stat(folder, &parent) == 0 && stat(path, &log) == 0 && S_ISSOCK(log.st_mode) &&
	       log.st_dev == parent.st_dev;
}

/* True if it is mounted there, and no syslog daemon has made a new one since then. */
static bool has_this_log(const char *path)
{
	struct stat here, log;

	return stat(path, &here) == 0 && stat(LOG, &log) == 0 && here.st_ino == log.st_ino &&
	       here.st_dev == log.st_dev;
}

bool balancer_log_place(struct balancer *balancer, pid_t worker)
{
	char folder[PATH_MAX], path[PATH_MAX];
	bool named = false;

	balancer_files_read_all(balancer->config, balancer->words, find_name, &named);
	find_folder(worker, folder);
	if (!named || !*folder || access(LOG, F_OK) < 0)
		return false;
	strcat(strcpy(path, folder), "/log");
	if ((strcmp(path, balancer->log) == 0 && has_this_log(path)) || has_own_log(folder, path))
		return false;
	balancer_log_unmount(balancer);
	strcpy(balancer->log, path);
	return true;
}

/*
 * Opens the file for the mount, which is made, as is its folder. The chroot may belong to the
 * program's user, who could place links there that lead out of it. A descriptor or -errno.
 */
static int open_file(const char *path)
{
	char name[NAME_MAX + 1];
	auto_close int folder = -1, file = -1, there = -1;
	struct stat status;
	int r = file_make_folders(path, 0, 0755);

	if (r == 0)
		r = folder = file_folder(path, name);
	if (r < 0)
		return r;
	file = openat(folder, name, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
	/* ENXIO: a socket, which is another balancer's mount. */
	if (file < 0 && errno != ENXIO)
		return -errno;
	there = openat(folder, name, O_PATH | O_CLOEXEC | O_NOFOLLOW);
	if (there < 0 || fstat(there, &status) < 0)
		return -errno;
	return S_ISLNK(status.st_mode) ? -ELOOP : steal_fd(&there);
}

int balancer_log_mount(struct balancer *balancer)
{
	auto_close int file = open_file(balancer->log);
	char path[64];
	int r = file < 0 ? file : 0;

	snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
	if (r == 0 && mount(LOG, path, NULL, MS_BIND, NULL) < 0)
		r = -errno;
	if (r < 0)
		balancer->log[0] = '\0';
	return r;
}

void balancer_log_unmount(struct balancer *balancer)
{
	char name[NAME_MAX + 1], path[NAME_MAX + 64];
	auto_close int folder = *balancer->log ? file_folder(balancer->log, name) : -1;

	if (folder >= 0) {
		snprintf(path, sizeof(path), "/proc/self/fd/%d/%s", folder, name);
		umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW);
	}
	balancer->log[0] = '\0';
}
