// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_guard: the guard is a guardian process, and the backup tells it each phase. */
#include "verbs/backup/backup_guard.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "cli/common.h"
#include "guest/hypervisor.h"
#include "guest/images/image.h"
#include "verbs/backup/backup_retention.h"

/* libvirt and the guest agent may be slow, even to refuse. */
#define END_TIMEOUT_MS 60000

/* Keep this many bytes free, or a tenth of a small file system. Check at this interval. */
#define RESERVE_BYTES (1ULL << 30)
#define POLL_MS       200

/* Try to thaw a VM that may be frozen once in this many polls. */
#define THAW_POLLS 10

int backup_guard_end_job(const char *guest, bool thaw, struct answer *ret)
{
	const char *fields[] = { "end", hypervisor_kvm.uri, "", guest, thaw ? "thaw" : "", NULL };
	struct deadline deadline = deadline_start(END_TIMEOUT_MS);
	int r = helper_ask("backup", fields, NULL, &deadline, ret);

	if (r < 0)
		return r;
	if (strcmp(ret->text, "absent") == 0)
		return -ENOENT;
	return strcmp(ret->text, "none") == 0 ? -ENODATA : 0;
}

static void clean_up(const struct backup_guard *guard)
{
	struct answer answer;

	if (guard->phase == BACKUP_DONE)
		return;
	if (guard->phase != BACKUP_FILES)
		backup_guard_end_job(guard->guest,
			guard->phase == BACKUP_FREEZE || guard->scratch->frozen, &answer);
	backup_remove_unfinished(guard->target_fd, basename(guard->directory), guard->directory_fd);
}

/* A reader of the backup's output must not have to wait for the guard. */
static void close_output(void)
{
	auto_close int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int fd = 0; null_fd >= 0 && fd < 3; fd++)
		dup2(null_fd, fd);
}

/* True if the free space is below the reserve, which the VM may use up while the job ends. */
static bool is_full(const char *directory)
{
	struct statvfs info;
	unsigned long long reserve;

	if (statvfs(directory, &info) < 0)
		return false;
	reserve = (unsigned long long)info.f_blocks * info.f_frsize / 10;
	return (unsigned long long)info.f_bavail * info.f_frsize <
	       (reserve < RESERVE_BYTES ? reserve : RESERVE_BYTES);
}

static void check_scratch_space(const struct backup_guard *guard)
{
	struct answer answer;

	if (guard->phase != BACKUP_READ || guard->scratch->full ||
		!is_full(guard->scratch->directory))
		return;
	guard->scratch->full = true;
	backup_guard_end_job(guard->guest, false, &answer);
}

static void thaw_guest(const struct backup_guard *guard)
{
	const char *fields[] = { "thaw", hypervisor_kvm.uri, "", guard->guest, NULL };
	struct deadline deadline = deadline_start(END_TIMEOUT_MS);
	struct answer answer;

	if (helper_ask("backup", fields, NULL, &deadline, &answer) == 0)
		guard->scratch->frozen = false;
}

static int run_guard(int socket, void *data)
{
	struct backup_guard *guard = data;
	char phase = BACKUP_FILES;
	int polls = 0;

	close_output();
	while (guardian_listen(socket, &phase, POLL_MS)) {
		if (phase != (char)guard->phase) {
			guard->phase = (enum backup_phase)phase;
			continue;
		}
		check_scratch_space(guard);
		if (guard->scratch->frozen && ++polls % THAW_POLLS == 0)
			thaw_guest(guard);
	}
	clean_up(guard);
	return 0;
}

int backup_guard_start(struct backup_guard *guard)
{
	guard->phase = BACKUP_FILES;
	guard->scratch = mmap(NULL, sizeof(*guard->scratch), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (guard->scratch == MAP_FAILED)
		return -errno;
	signal(SIGPIPE, SIG_IGN); /* the backup continues if the reader of its output has gone */
	return guardian_start(&guard->process, run_guard, guard);
}

void backup_guard_set_phase(struct backup_guard *guard, enum backup_phase phase)
{
	guard->phase = phase;
	guardian_tell(&guard->process, (char)phase);
}

void backup_guard_end(struct backup_guard *guard)
{
	if (guardian_end(&guard->process) < 0)
		clean_up(guard);
}

/*
 * If other users may write to the parent, they may replace the new directory before it is opened.
 * So check that the lock file just created has the directory's owner, and that the directory holds
 * no finished backup. On a network file system the owner need not be this user.
 */
static int check_directory(int directory_fd, int lock)
{
	struct stat directory, file;

	if (fstat(directory_fd, &directory) < 0 || fstat(lock, &file) < 0)
		return -errno;
	return directory.st_uid == file.st_uid && faccessat(directory_fd, IMAGE_SUMS, F_OK, 0) < 0
		       ? 0
		       : -EPERM;
}

int backup_guard_make_directory(struct backup_guard *guard)
{
	const char *name = basename(guard->directory);
	int r;

	if (mkdirat(guard->target_fd, name, 0700) < 0)
		return -errno;
	guard->directory_fd = openat(guard->target_fd, name, BACKUP_OPEN_FLAGS);
	if (guard->directory_fd < 0)
		return -errno;
	guard->lock = openat(guard->directory_fd, BACKUP_LOCK,
		O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	r = guard->lock < 0 ? -errno : check_directory(guard->directory_fd, guard->lock);
	if (r < 0)
		return r;
	/* Some network file systems have no locks. Leftovers there are not removed. */
	flock(guard->lock, LOCK_EX | LOCK_NB);
	return 0;
}

int backup_guard_finish_directory(struct backup_guard *guard, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%.*s", (int)(strrchr(guard->directory, '.') - guard->directory),
		guard->directory);
	if (unlinkat(guard->directory_fd, BACKUP_LOCK, 0) < 0 || fsync(guard->directory_fd) < 0)
		return -errno;
	if (renameat(guard->target_fd, basename(guard->directory), guard->target_fd,
		    basename(ret)) < 0)
		return -errno;
	backup_guard_set_phase(guard, BACKUP_DONE);
	return fsync(guard->target_fd) < 0 ? -errno : 0;
}
