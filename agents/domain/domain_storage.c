// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_storage: the counters are those of the kernel's Documentation/block/stat.rst. */
#include "domain_storage.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "domain_helper.h"
#include "drbd/drbd.h"
#include "guest/disk_failure.h"
#include "ocf/agent.h"

/* In the state: when a check first found a disk waiting, its completed requests, and its path. */
#define KEY "waiting"

/* In the state: since when QEMU's own descriptor of a file has failed. */
#define KEY_FORFEITED "forfeited"

#ifndef SYS_pidfd_getfd
#define SYS_pidfd_getfd 438
#endif

#define XEN_BACKENDS "/sys/bus/xen-backend/devices"

#define CHECK_MS    3000 /* for one disk */
#define INTERVAL_MS 20
#define STALL_MS    8000 /* more than a short pause, less than the usual interval of a monitor */
#define DRAIN_MS    1000 /* at least, so that a late stop does not fail on healthy storage */
#define BLOCK_SIZE  4096

/* The file that a child accesses. */
static const char *child_path;

/* What the child of domain_storage_is_forfeited() works on. */
static struct {
	struct process process;
	struct domain_disks disks;
} comparing;

/* What the children of domain_storage_await_writes() work on. */
static struct {
	const struct domain_disk *disk[PARALLEL_MAX];
	int count;
	const struct domain_user *user;
	bool with_local;
} draining;

static void add_disk(struct domain_disks *disks, const struct domain_disk *disk)
{
	for (size_t i = 0; i < disks->count; i++)
		if (strcmp(disks->disk[i].path, disk->path) == 0) {
			disks->disk[i].is_written |= disk->is_written;
			return;
		}
	if (disks->count < DOMAIN_DISKS_MAX)
		disks->disk[disks->count++] = *disk;
}

/* The mode of a link in /proc/PID/fd tells how the file was opened. */
static bool read_descriptor(const char *link, struct domain_disk *ret)
{
	struct stat status;

	if (readlink(link, ret->path, sizeof(ret->path) - 1) < 0 || lstat(link, &status) < 0 ||
		!(status.st_mode & S_IRUSR) || *ret->path != '/' ||
		strncmp(ret->path, "/memfd:", strlen("/memfd:")) == 0)
		return false;
	ret->is_written = status.st_mode & S_IWUSR;
	if (!file_is_below(ret->path, "/dev"))
		return true;
	if (stat(link, &status) < 0 || !S_ISBLK(status.st_mode))
		return false;
	ret->device = status.st_rdev;
	return true;
}

/* blkback has the device as MAJOR:MINOR, in hexadecimal. */
static bool read_backend(const char *file, struct domain_disk *ret)
{
	char text[32] = "", link[64], target[PATH_MAX] = "", *end;
	unsigned long high;

	if (file_read(file, text, sizeof(text) - 1) <= 0)
		return false;
	high = strtoul(text, &end, 16);
	if (*end != ':')
		return false;
	ret->device = makedev(high, strtoul(end + 1, NULL, 16));
	snprintf(
		link, sizeof(link), "/sys/dev/block/%u:%u", major(ret->device), minor(ret->device));
	if (readlink(link, target, sizeof(target) - 1) < 0)
		return false;
	snprintf(ret->path, sizeof(ret->path), "/dev/%.255s", basename(target));
	return true;
}

static void read_user(pid_t pid, struct domain_user *ret)
{
	char path[32], text[4096] = "", *uid, *gid, *at, *end;

	snprintf(path, sizeof(path), "/proc/%d/status", (int)pid);
	file_read(path, text, sizeof(text) - 1);
	uid = strstr(text, "\nUid:");
	gid = strstr(text, "\nGid:");
	at = strstr(text, "\nGroups:");
	if (!uid || !gid || !at)
		return;
	ret->uid = (uid_t)strtoul(uid + strlen("\nUid:"), NULL, 10);
	ret->gid = (gid_t)strtoul(gid + strlen("\nGid:"), NULL, 10);
	at += strlen("\nGroups:");
	for (ret->group_count = 0; ret->group_count < DOMAIN_GROUPS_MAX; at = end) {
		gid_t group = (gid_t)strtoul(at, &end, 10);

		if (end == at)
			break;
		ret->groups[ret->group_count++] = group;
	}
}

void domain_storage_list(const struct domain *domain, const char *store, struct domain_disks *ret)
{
	bool in_xen = domain->evidence.in_xen;
	char path[64] = XEN_BACKENDS, prefix[32] = "";
	const struct dirent *entry;
	DIR *directory;

	if (store) {
		struct domain_disk disk = { .is_written = true };

		snprintf(disk.path, sizeof(disk.path), "%s", store);
		add_disk(ret, &disk);
	}
	read_user(domain->process.pid, &ret->user);
	if (in_xen)
		snprintf(prefix, sizeof(prefix), "vbd-%d-", domain->xen);
	else
		snprintf(path, sizeof(path), "/proc/%d/fd", (int)domain->process.pid);
	directory = opendir(path);
	if (!directory)
		return;
	while ((entry = readdir(directory))) {
		struct domain_disk disk = { .descriptor = (int)strtol(entry->d_name, NULL, 10) };
		char file[PATH_MAX];

		snprintf(file, sizeof(file), "%s/%s%s", path, entry->d_name,
			in_xen ? "/physical_device" : "");
		if (strncmp(entry->d_name, prefix, strlen(prefix)) == 0 &&
			(in_xen ? read_backend(file, &disk) : read_descriptor(file, &disk)))
			add_disk(ret, &disk);
	}
	closedir(directory);
}

static void read_attribute(dev_t device, const char *attribute, char ret[512])
{
	char path[96];

	memset(ret, 0, 512);
	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/%s", major(device), minor(device),
		attribute);
	file_read(path, ret, 511);
}

/* True if requests are in flight. The device mapper does not count those of a suspended device. */
static bool is_busy(dev_t device, unsigned long long *ret_completed)
{
	enum { READS = 0, WRITES = 4, IN_FLIGHT = 8, DISCARDS = 11, FLUSHES = 15, FIELDS };
	unsigned long long fields[FIELDS];
	char text[512], *at = text;

	read_attribute(device, "stat", text);
	for (int i = 0; i < FIELDS; i++)
		fields[i] = strtoull(at, &at, 10);
	*ret_completed = fields[READS] + fields[WRITES] + fields[DISCARDS] + fields[FLUSHES];
	read_attribute(device, "dm/suspended", text);
	return fields[IN_FLIGHT] > 0 || *text == '1';
}

static bool is_device_waiting(
	dev_t device, unsigned long long *ret_completed, const struct deadline *deadline)
{
	unsigned long long now;

	if (!is_busy(device, ret_completed))
		return false;
	while (deadline_left(deadline) > 0) {
		deadline_pause(deadline, INTERVAL_MS);
		if (!is_busy(device, &now) || now != *ret_completed)
			return false;
	}
	return true;
}

/* A descriptor, or -1 with errno. A pipe is not opened, because its writer would notice. */
static int open_regular(int flags)
{
	struct stat status;

	errno = 0;
	if (stat(child_path, &status) < 0 || !S_ISREG(status.st_mode))
		return -1;
	return open(child_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
}

/* In a child. A server that squashes root still admits QEMU's user. */
static int open_as_root_or_user(int flags, const struct domain_user *user)
{
	int fd = open_regular(flags);

	if (fd >= 0 || errno != EACCES)
		return fd;
	if (setgroups(user->group_count, user->groups) == 0 && setegid(user->gid) == 0 &&
		seteuid(user->uid) == 0)
		return open_regular(flags);
	errno = EACCES;
	return -1;
}

/* 0 or an errno value. */
static int read_first_block(int fd)
{
	static _Alignas(BLOCK_SIZE) char block[BLOCK_SIZE];

	return pread(fd, block, sizeof(block), 0) < 0 ? errno : 0;
}

/* In a child. */
static void read_block(int number, void *ret_has_failed)
{
	int fd = open_regular(O_DIRECT);

	(void)number;
	*(bool *)ret_has_failed =
		disk_has_failed(child_path, fd < 0 ? errno : read_first_block(fd));
}

/* Runs `work` in the one child that reads files. Its result, or -errno as parallel_guarded(). */
static int ask_reader(void (*work)(int number, void *ret_result), const char *name,
	const struct deadline *deadline)
{
	char guard[NAME_MAX];
	const char *const guards[] = { guard };
	bool result;
	int error, r;

	snprintf(guard, sizeof(guard), "%s.reader", name);
	r = parallel_guarded(work, 1, &result, sizeof(result), guards, &error, deadline);
	if (r < 0 || error < 0)
		return r < 0 ? r : error;
	return result;
}

/*
 * The first disk that completes nothing, or NULL. `suspect` is the path of an earlier one, or "":
 * while its reader hangs, no other file can be read.
 */
static const char *find_waiting(const struct domain_disks *disks, const char *suspect,
	const char *name, unsigned long long *ret_completed, const struct deadline *deadline)
{
	for (size_t i = 0; i < disks->count && deadline_left(deadline) > 0; i++) {
		const struct domain_disk *disk = &disks->disk[i];
		struct deadline slice = deadline_slice(deadline, CHECK_MS);
		int r;

		if (disk->device) {
			if (is_device_waiting(disk->device, ret_completed, &slice))
				return disk->path;
			continue;
		}
		*ret_completed = 0;
		child_path = disk->path;
		r = ask_reader(read_block, name, &slice);
		if (r == -EBUSY && *suspect)
			return suspect;
		if (r == 1 || r == -ETIMEDOUT || r == -EBUSY)
			return disk->path;
	}
	return NULL;
}

enum domain_storage domain_storage_check(
	struct domain *domain, const char *name, const struct deadline *deadline)
{
	static struct domain_disks disks;
	char known[1100] = "", value[1100], *suspect;
	long long began = deadline_now(), since;
	unsigned long long completed = 0, before;
	struct state state;
	const char *path;

	state_load(&state, name);
	state_get(&state, KEY, known, sizeof(known));
	since = strtoll(known, &suspect, 10);
	before = strtoull(suspect, &suspect, 10);
	suspect += *suspect == ' ';
	disks.count = 0;
	domain_storage_list(domain, NULL, &disks);
	path = find_waiting(&disks, suspect, name, &completed, deadline);
	if (path && (strcmp(path, suspect) != 0 || completed != before))
		since = began;
	snprintf(value, sizeof(value), "%lld %llu %.1023s", since, completed, path ? path : "");
	if (state_load(&state, name) == 0 && state_set(&state, KEY, path ? value : NULL) == 0) {
		if (path)
			state_set_number(&state, KEY_FORFEITED, 0);
		state_save_changes(&state);
	}
	if (!path)
		return DOMAIN_STORAGE_WORKS;
	domain_fail(domain, 0, "%s", path);
	return deadline_now() - since < STALL_MS ? DOMAIN_STORAGE_SLOW : DOMAIN_STORAGE_STALLED;
}

/*
 * The new descriptor is read first, because a child that hangs with QEMU's would keep QEMU's lock.
 * Both are read twice, so that a fault that begins or ends meanwhile proves nothing. A cached
 * read-only file, such as a CD image, is not the one that has paused the guest.
 */
static bool fails_only_for_qemu(const struct domain_disk *disk, int process)
{
	auto_close int fresh = -1, own = -1;

	child_path = disk->path;
	fresh = open_as_root_or_user(O_DIRECT, &comparing.disks.user);
	if (fresh < 0 || read_first_block(fresh) != 0 || seteuid(getuid()) < 0)
		return false;
	own = (int)syscall(SYS_pidfd_getfd, process, disk->descriptor, 0);
	if (own < 0 && errno != EBADF)
		log_line(LOG_WARNING, "cannot check whether QEMU has lost its lock on '%s': %s",
			disk->path, strerror(errno));
	return own >= 0 && (disk->is_written || (fcntl(own, F_GETFL) & O_DIRECT)) &&
	       read_first_block(own) == EIO && read_first_block(fresh) == 0 &&
	       read_first_block(own) == EIO;
}

/* In a child. */
static void compare_descriptors(int number, void *ret_is_forfeited)
{
	int process = process_open(&comparing.process);
	const struct domain_disks *disks = &comparing.disks;
	bool found = false;

	(void)number;
	for (size_t i = 0; i < disks->count && process >= 0 && !found; i++)
		found = !disks->disk[i].device && fails_only_for_qemu(&disks->disk[i], process);
	*(bool *)ret_is_forfeited = found;
}

bool domain_storage_is_forfeited(
	const struct domain *domain, const char *name, const struct deadline *deadline)
{
	long long now = deadline_now(), since;
	struct state state;
	bool found;

	comparing.process = domain->process;
	comparing.disks.count = 0;
	domain_storage_list(domain, NULL, &comparing.disks);
	found = ask_reader(compare_descriptors, name, deadline) == 1;
	if (state_load(&state, name) < 0)
		return false;
	since = state_get_number(&state, KEY_FORFEITED);
	if (!found || !since)
		state_set_number(&state, KEY_FORFEITED, found ? now : 0);
	state_save_changes(&state);
	return found && since && now - since >= STALL_MS;
}

static bool is_local(int fd)
{
	struct statfs status;

	if (fstatfs(fd, &status) < 0)
		return false;
	return status.f_type == EXT4_SUPER_MAGIC || status.f_type == XFS_SUPER_MAGIC ||
	       (unsigned)status.f_type == BTRFS_SUPER_MAGIC;
}

/*
 * On NFS a buffered read waits for all direct I/O, and fsync for the page cache. False if neither
 * root nor QEMU's user may open the file.
 */
static bool drain_file(const char *path)
{
	char byte;
	int fd;

	child_path = path;
	fd = open_as_root_or_user(0, draining.user);
	if (fd < 0)
		return errno != EACCES;
	if (draining.with_local || !is_local(fd)) {
		(void)!read(fd, &byte, 1);
		fsync(fd);
	}
	close(fd);
	return true;
}

static unsigned long long count_writes_in_flight(dev_t device)
{
	char text[512], *writes;

	read_attribute(device, "inflight", text);
	(void)strtoull(text, &writes, 10);
	return strtoull(writes, NULL, 10);
}

/*
 * The read waits behind requests that the counters omit, such as those that multipath has queued.
 * A device with another user may never be idle, so it is enough that as many requests complete as
 * were in flight.
 */
static void drain_device(const struct domain_disk *disk)
{
	int fd = open(disk->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_DIRECT);
	unsigned long long pending, before, now;

	if (fd >= 0) {
		fsync(fd);
		read_first_block(fd);
		close(fd);
	}
	is_busy(disk->device, &before);
	pending = count_writes_in_flight(disk->device);
	while (count_writes_in_flight(disk->device) > 0 && is_busy(disk->device, &now) &&
		now - before < pending)
		usleep(INTERVAL_MS * 1000);
}

/* In a child. */
static void drain_disk(int number, void *ret_is_refused)
{
	const struct domain_disk *disk = draining.disk[number];

	if (disk->device)
		drain_device(disk);
	else
		*(bool *)ret_is_refused = !drain_file(disk->path);
}

/* All at once, so that the delays of slow errors do not add up. */
static int drain_disks(struct domain *domain, const char *name, const struct deadline *deadline)
{
	char names[PARALLEL_MAX][NAME_MAX];
	const char *guards[PARALLEL_MAX];
	bool is_refused[PARALLEL_MAX];
	int errors[PARALLEL_MAX], r;

	for (int i = 0; i < draining.count; i++) {
		snprintf(names[i], sizeof(names[i]), "%s.drainer%d", name, i);
		guards[i] = names[i];
	}
	/* Giving up on several children can outlast the action. */
	agent_set_timeout_reason("a write to a disk of the guest may still be pending");
	r = parallel_guarded(drain_disk, draining.count, is_refused, sizeof(*is_refused), guards,
		errors, deadline);
	agent_set_timeout_reason(NULL);
	for (int i = 0; i < draining.count; i++) {
		const char *path = draining.disk[i]->path;

		if (r < 0 || errors[i] < 0)
			return domain_fail(domain, -ETIMEDOUT,
				"a write to '%.900s' may still be pending", path);
		if (is_refused[i])
			log_line(LOG_WARNING, "cannot wait for pending writes to '%s': %s", path,
				strerror(EACCES));
	}
	return 0;
}

int domain_storage_await_writes(struct domain *domain, const struct domain_disks *disks,
	bool with_local, const char *name, const struct deadline *deadline)
{
	const struct deadline least = deadline_in(DRAIN_MS);
	int r = 0;

	draining.user = &disks->user;
	draining.with_local = with_local;
	for (size_t i = 0; i < disks->count && r == 0;) {
		/* DRBD is not demoted with a write pending, and an open could prevent that. */
		for (draining.count = 0; i < disks->count && draining.count < PARALLEL_MAX; i++)
			if (disks->disk[i].is_written && major(disks->disk[i].device) != DRBD_MAJOR)
				draining.disk[draining.count++] = &disks->disk[i];
		r = drain_disks(domain, name, deadline->work > least.work ? deadline : &least);
	}
	return r;
}
