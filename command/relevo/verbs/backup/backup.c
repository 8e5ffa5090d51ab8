// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo backup: makes a point-in-time copy of a VM's disks. The helper `backup` has libvirt export
 * the disks from qemu, or backup_xen.h provides them, and qemu-img copies them. A separate process,
 * the guard, cleans up. It reads the backup's phases from a pipe, which closes when the backup
 * process exits.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/state.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/image.h"
#include "ocf/param.h"
#include "remote/plan_run.h"
#include "storage/backup_files.h"
#include "storage/backup_manifest.h"
#include "verbs/backup/backup_cluster.h"
#include "verbs/backup/backup_domain.h"
#include "verbs/backup/backup_identity.h"
#include "verbs/backup/backup_max_age.h"
#include "verbs/backup/backup_resource.h"
#include "verbs/backup/backup_retention.h"
#include "verbs/backup/backup_xen.h"
#include "verbs/subcommands.h"

/*
 * The guard waits until the backup process has exited, even by SIGKILL, and then ends libvirt's job
 * and removes the unfinished files. Meanwhile it ends the job before the scratch space for
 * overwritten blocks is full, because qemu would then fail the VM's writes (on-cbw-error of
 * blockdev-backup). It also thaws a VM whose guest agent did not answer the request to thaw.
 */

/* The phase of the backup determines what has to be cleaned up. */
enum backup_phase {
	BACKUP_FILES = 'f',  /* the directory exists */
	BACKUP_FREEZE = 'z', /* the VM may be frozen, and libvirt has a job */
	BACKUP_READ = 'r',   /* libvirt has a job */
	BACKUP_DONE = 'd',   /* nothing to clean up */
};

/* Memory that both processes share. */
struct backup_scratch {
	char directory[PATH_MAX]; /* holds the blocks that the VM overwrites */
	volatile bool full;       /* the job was ended for lack of space */
	volatile bool frozen;     /* the VM may still be frozen during the copy */
};

struct backup_guard {
	const char *guest;
	char directory[PATH_MAX];    /* the unfinished backup; other users may be able to move it */
	int target_fd, directory_fd; /* the parent directory, and that directory */
	int lock; /* without it, other backups take the directory for a leftover */
	struct backup_scratch *scratch;
	enum backup_phase phase;
	int pipe;
	pid_t pid;
};

/* libvirt and the guest agent may be slow, even to refuse. */
#define END_TIMEOUT_MS 60000

/* Keep this many bytes free, or a tenth of a small file system. Check at this interval. */
#define RESERVE_BYTES (1ULL << 30)
#define POLL_MS       200

/* Try to thaw a VM that may be frozen once in this many polls. */
#define THAW_POLLS 10

/*
 * Ends libvirt's backup job. Returns 0; -ENOENT if the VM no longer runs here; -ENODATA if someone
 * else has ended the job; or another -errno and the reason in `ret`.
 */
static int backup_guard_end_job(const char *guest, bool thaw, struct answer *ret)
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

static const char *base_name(const char *path)
{
	return strrchr(path, '/') + 1;
}

static void clean_up(const struct backup_guard *guard)
{
	struct answer answer;

	if (guard->phase == BACKUP_DONE)
		return;
	if (guard->phase != BACKUP_FILES)
		backup_guard_end_job(guard->guest,
			guard->phase == BACKUP_FREEZE || guard->scratch->frozen, &answer);
	backup_remove_unfinished(
		guard->target_fd, base_name(guard->directory), guard->directory_fd);
}

/* Ctrl-C and a service manager's SIGTERM are meant for the backup process, not for the guard. */
static void ignore_signals(void)
{
	static const int ignored[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE };

	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++)
		signal(ignored[i], SIG_IGN);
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

static _Noreturn void run_guard(struct backup_guard *guard, int pipe_fd)
{
	struct pollfd polled = { .fd = pipe_fd, .events = POLLIN };
	int polls = 0;
	char phase;

	setsid();
	ignore_signals();
	close_output();
	for (;;) {
		if (poll(&polled, 1, POLL_MS) == 0) {
			check_scratch_space(guard);
			if (guard->scratch->frozen && ++polls % THAW_POLLS == 0)
				thaw_guest(guard);
		} else if (read(pipe_fd, &phase, 1) == 1) {
			guard->phase = (enum backup_phase)phase;
		} else {
			break;
		}
	}
	clean_up(guard);
	_exit(0);
}

static int backup_guard_start(struct backup_guard *guard)
{
	int ends[2];

	guard->phase = BACKUP_FILES;
	guard->scratch = mmap(NULL, sizeof(*guard->scratch), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (guard->scratch == MAP_FAILED)
		return -errno;
	signal(SIGPIPE, SIG_IGN); /* the backup continues if the guard is killed */
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	guard->pid = fork();
	if (guard->pid == 0) {
		close(ends[1]);
		run_guard(guard, ends[0]);
	}
	close(ends[0]);
	guard->pipe = ends[1];
	return guard->pid < 0 ? -errno : 0;
}

/* Tells the guard about a new phase. */
static void backup_guard_set_phase(struct backup_guard *guard, enum backup_phase phase)
{
	char byte = (char)phase;

	guard->phase = phase;
	if (write(guard->pipe, &byte, 1) < 0)
		return; /* the guard was killed; backup_guard_end() notices that */
}

/* Has the guard clean up after the last phase, and waits for it. */
static void backup_guard_end(struct backup_guard *guard)
{
	int status = 0;

	close(guard->pipe);
	if (waitpid(guard->pid, &status, 0) < 0 || !WIFEXITED(status))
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

/* Creates and opens the directory. Returns 0 or -errno. */
static int backup_guard_make_directory(struct backup_guard *guard)
{
	const char *name = base_name(guard->directory);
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

/*
 * Removes the suffix of the directory, which completes the backup. Returns 0 and the path, or
 * -errno.
 */
static int backup_guard_finish_directory(struct backup_guard *guard, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%.*s", (int)(strrchr(guard->directory, '.') - guard->directory),
		guard->directory);
	if (unlinkat(guard->directory_fd, BACKUP_LOCK, 0) < 0 || fsync(guard->directory_fd) < 0)
		return -errno;
	if (renameat(guard->target_fd, base_name(guard->directory), guard->target_fd,
		    base_name(ret)) < 0)
		return -errno;
	backup_guard_set_phase(guard, BACKUP_DONE);
	return fsync(guard->target_fd) < 0 ? -errno : 0;
}

/* The time allowed to freeze the VM and begin the job. */
#define BEGIN_TIMEOUT_MS 150000

/* The niceness of the copy, which leaves the CPU to the VMs. */
#define NICE 10

static struct {
	const char *scratch, *max_age;
	long long rate, snapshot_size;
	long keep;
	int compress;
	bool all, no_freeze;
} options;

enum { COMPRESS_ZSTD, COMPRESS_ZLIB, COMPRESS_NONE };
static const char *const compressions[] = { "zstd", "zlib", "none", NULL };

static const struct param rows[] = {
	{
		.name = "all",
		.flag = &options.all,
		.fallback = "false",
		.summary = "Back up all VMs of the cluster, each on the host that runs it.",
	},
	{
		.name = "keep",
		.value_name = "COUNT",
		.num = &options.keep,
		.min = 1,
		.max = 100000,
		.summary =
			"After a successful backup, remove all but this many of the VM's intact backups in DIRECTORY. Backups of a VM with another UUID are kept, and so are those that are in use or contain other files.",
	},
	{
		.name = "rate",
		.value_name = "SIZE",
		.bytes = &options.rate,
		.fallback = "0",
		.summary =
			"Maximum amount of a disk to copy per second, such as 50M. 0 means no limit.",
	},
	{
		.name = "compress",
		.value_name = "METHOD",
		.choice = &options.compress,
		.choices = compressions,
		.fallback = "zstd",
		.summary =
			"Compression of the qcow2 images, which qemu can read without unpacking.",
	},
	{
		.name = "scratch",
		.value_name = "DIRECTORY",
		.path = &options.scratch,
		.summary =
			"Directory for blocks that a KVM guest overwrites during the backup. It must be on a local disk, because the VM hangs if this directory does. The default is the VM's directory in /var/lib/libvirt/qemu.",
	},
	{
		.name = "snapshot_size",
		.value_name = "SIZE",
		.bytes = &options.snapshot_size,
		.fallback = "0",
		.summary =
			"Space in the volume group for the blocks that a Xen guest overwrites on each disk during the backup. 0 means a fifth of the disk, and at least 1 GiB.",
	},
	{
		.name = "no_freeze",
		.flag = &options.no_freeze,
		.fallback = "false",
		.summary =
			"Do not ask the guest agent to freeze the file systems. The copy is then crash-consistent.",
	},
	{
		.name = "max_age",
		.value_name = "TIME",
		.str = &options.max_age,
		.summary =
			"Make no backup, but set the age, such as 36h or 8d, from which relevo status reports a VM's last backup as a problem. It applies to all VMs, or to the cluster resource GUEST. The value off sets no limit, and default removes the setting.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

struct backup {
	const char *guest;
	char target[PATH_MAX - 64]; /* the directory for backups */
	long long time;             /* of the copy */
	struct backup_guard guard;
	struct backup_series series;
	struct answer job;      /* the helper's reply to "begin", with NULs in place of tabs */
	struct xen_backup *xen; /* NULL for KVM */
	struct words images;    /* the files that were written */
};

/* The next "key=value" with this key after `at` (NULL: from the start); NULL after the last. */
static const char *next_value(const struct backup *backup, const char *key, const char *at)
{
	const char *end = backup->job.text + sizeof(backup->job.text);
	size_t length = strlen(key);

	for (at = at ? at + strlen(at) + 1 : backup->job.text; at < end && *at;
		at += strlen(at) + 1)
		if (strncmp(at, key, length) == 0 && at[length] == '=')
			return at;
	return NULL;
}

static const char *value_of(const char *item)
{
	return item ? strchr(item, '=') + 1 : "";
}

/* Terminates each item of the answer with a NUL, and the last item with two. */
static void split_answer(struct answer *answer)
{
	size_t length = strlen(answer->text);

	memset(answer->text + length, '\0', sizeof(answer->text) - length);
	for (char *c = answer->text; c < answer->text + length; c++)
		if (*c == '\t')
			*c = '\0';
}

static enum exit_code check_arguments(struct backup *backup, const char *directory)
{
	const char *missing = image_missing_program();
	int *target_fd = &backup->guard.target_fd;
	char path[PATH_MAX + 1];

	if (!*backup->guest || strchr(backup->guest, '/'))
		return cli_error(0, "virsh list shows the names", "'%s' is not a valid guest name",
			backup->guest);
	if (!realpath(directory, path))
		return cli_error(errno, "create it, or mount what belongs there",
			"cannot use the directory '%s'", directory);
	if (strlen(path) >= sizeof(backup->target))
		return cli_error(ENAMETOOLONG, NULL, "cannot use the directory '%s'", directory);
	strcpy(backup->target, path);
	snprintf(path, sizeof(path), "%s/", directory);
	*target_fd = file_open(path, O_RDONLY | O_DIRECTORY, 0);
	if (*target_fd == -ENOTDIR)
		return cli_error(ENOTDIR, NULL, "cannot use '%s'", directory);
	if (*target_fd < 0)
		return cli_error(-*target_fd, *target_fd == -ELOOP ? FILE_LINK_HINT : NULL,
			"cannot use the directory '%s'", directory);
	if (faccessat(*target_fd, ".", W_OK, 0) < 0)
		return cli_error(errno, NULL, "cannot write to the directory '%s'", directory);
	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	return EXIT_OK;
}

/* Checks that the VM can be backed up here, before anything is created, and finds its UUID. */
static enum exit_code check_guest(struct backup *backup, const struct deadline *deadline)
{
	struct backup_series *series = &backup->series;
	bool is_running;

	*series = (struct backup_series){ .target_fd = backup->guard.target_fd,
		.target = backup->target,
		.guest = backup->guest };
	if (hypervisor_of_this_host() == &hypervisor_xen &&
		backup_xen_find(backup->guest, deadline, &backup->xen) != EXIT_OK)
		return EXIT_REFUSED;
	if (backup->xen) {
		series->uuid = backup->xen->uuid;
		return EXIT_OK;
	}
	if (backup_identify_domain(hypervisor_kvm.uri, backup->guest, deadline, &is_running,
		    &series->uuid) != EXIT_OK)
		return EXIT_REFUSED;
	if (is_running)
		return EXIT_OK;
	return cli_error(0, "virsh list shows the names; call this on the node where it runs",
		"guest '%s' does not run here", backup->guest);
}

/*
 * Names the directory like GUEST-20261220T104230Z.unfinished. Returns 0, or -EEXIST if it is taken.
 */
static int name_directory(struct backup *backup)
{
	char *name = backup->guard.directory, stamp[32];
	time_t now = time(NULL);
	struct tm parts;
	int length;

	backup->time = now;
	strftime(stamp, sizeof(stamp), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &parts));
	length = snprintf(name, PATH_MAX, "%s/%s-%s", backup->target, backup->guest, stamp);
	if (length + sizeof(BACKUP_UNFINISHED) > PATH_MAX)
		return -ENAMETOOLONG;
	if (access(name, F_OK) == 0)
		return -EEXIST;
	strcpy(name + length, BACKUP_UNFINISHED);
	return access(name, F_OK) == 0 ? -EEXIST : 0;
}

/*
 * Creates the directory and changes into it. Child processes then write by relative names, even if
 * another user changes its path. Returns 0 or -errno.
 */
static int make_directory(struct backup *backup)
{
	int r;

	while ((r = name_directory(backup)) == -EEXIST)
		poll(NULL, 0, 100); /* the last backup began in the same second */
	if (r == 0)
		r = backup_guard_make_directory(&backup->guard);
	if (r == 0)
		backup_remove_leftovers(&backup->series, base_name(backup->guard.directory));
	return r == 0 && fchdir(backup->guard.directory_fd) < 0 ? -errno : r;
}

static void report_freeze(const struct backup *backup)
{
	const char *frozen = next_value(backup, "frozen", NULL);
	const char *lapsed = next_value(backup, "lapsed", NULL);

	if (options.no_freeze)
		cli_report(backup->guest,
			"its file systems are only crash-consistent, because of --no-freeze");
	else if (frozen)
		cli_report(
			backup->guest, "its file systems were frozen for %s ms", value_of(frozen));
	else if (lapsed)
		cli_report(backup->guest,
			"its file systems may be only crash-consistent, because the guest agent did not confirm that the freeze lasted (%s)",
			value_of(lapsed));
	else
		cli_report(backup->guest,
			"its file systems are only crash-consistent, because no guest agent could freeze them (%s)",
			value_of(next_value(backup, "unfrozen", NULL)));
	if (backup->guard.scratch->frozen)
		cli_report(backup->guest,
			"its file systems may still be frozen, because its agent did not confirm the thaw; if it hangs, run virsh domfsthaw %s",
			backup->guest);
}

static void report_consistency(const struct backup *backup)
{
	const char *item = NULL;

	while ((item = next_value(backup, "shared", item)))
		backup_report_item(backup->guest, "shared", value_of(item));
	while ((item = next_value(backup, "rest", item)))
		backup_report_item(backup->guest, "rest", value_of(item));
	report_freeze(backup);
}

static enum exit_code begin_job(struct backup *backup)
{
	const char *fields[] = { "begin", hypervisor_kvm.uri, "", backup->guest, ".",
		options.scratch ? options.scratch : "", options.no_freeze ? "no-freeze" : "",
		NULL };
	struct deadline deadline = deadline_start(BEGIN_TIMEOUT_MS);
	int r;

	backup_guard_set_phase(&backup->guard, options.no_freeze ? BACKUP_READ : BACKUP_FREEZE);
	r = helper_ask("backup", fields, NULL, &deadline, &backup->job);
	if (r < 0 || !strchr(backup->job.text, '=')) {
		cli_error(0, NULL, "cannot back up guest '%s': %s", backup->guest,
			r < 0 ? backup->job.text : "it has just stopped");
		return EXIT_PROBLEM;
	}
	split_answer(&backup->job);
	snprintf(backup->guard.scratch->directory, PATH_MAX, "%s",
		value_of(next_value(backup, "scratch", NULL)));
	backup_guard_set_phase(&backup->guard, BACKUP_READ);
	backup->guard.scratch->frozen = next_value(backup, "hangs", NULL);
	report_consistency(backup);
	return EXIT_OK;
}

/*
 * Explains why libvirt's job has failed, or returns `fallback`. qemu's message does not name the
 * cause.
 */
static const char *explain_failure(
	const struct backup *backup, int r, const struct answer *answer, const char *fallback)
{
	if (backup->guard.scratch->full)
		return "there is no space for the blocks that the guest has overwritten meanwhile (choose a larger directory with --scratch)";
	if (r == -ENOENT)
		return "the guest was stopped, or has moved to another node";
	if (r == -ENODATA)
		return "it was aborted by a migration of the guest, or manually";
	return r < 0 ? answer->text : fallback;
}

/* A VM that is being stopped outlives its job for a moment. */
static bool is_gone_soon(const char *guest)
{
	struct answer answer;

	poll(NULL, 0, 1000);
	return backup_guard_end_job(guest, false, &answer) == -ENOENT;
}

static enum exit_code abort_copy(
	const struct backup *backup, const char *disk, const char *fallback)
{
	struct answer answer;
	int r = backup_guard_end_job(backup->guest, false, &answer);

	if (r != -ENOENT && r != -ETIMEDOUT && is_gone_soon(backup->guest))
		r = -ENOENT;
	cli_error(0, NULL, "cannot copy disk '%s' of guest '%s': %s", disk, backup->guest,
		explain_failure(backup, r, &answer, fallback));
	return EXIT_PROBLEM;
}

/* A comma ends an option of qemu-img, and ",," is a literal comma. */
static const char *escape_commas(const char *text)
{
	char *escaped = arena_alloc(2 * strlen(text) + 1), *at = escaped;

	for (; *text; text++) {
		if (*text == ',')
			*at++ = ',';
		*at++ = *text;
	}
	return escaped;
}

/* Writes the image of a disk. `from` has the options of qemu-img for it. 0, or -EIO and why. */
static int write_image(
	struct backup *backup, const char *disk, const char *from, char why[REASON_MAX])
{
	struct words *arguments = words_split("-W -m 8 -O qcow2");
	const char *to = arena_printf("./%s.qcow2", disk);

	if (options.rate) {
		words_add(arguments, "-r");
		words_add(arguments, arena_printf("%lld", options.rate));
	}
	if (options.compress != COMPRESS_NONE) {
		words_add(arguments, "-c");
		words_add(arguments, "-o");
		words_add(arguments,
			arena_printf("compression_type=%s", compressions[options.compress]));
	}
	/* qemu's image lock would keep a stopped VM from starting. */
	if (backup->xen)
		words_add(arguments, "--force-share");
	words_add(arguments, "--image-opts");
	words_add(arguments, from);
	words_add(arguments, to);
	words_add(arguments, NULL);
	words_add(&backup->images, to);
	return image_copy(arena_printf("%s: disk %s", backup->guest, disk), arguments->word, why);
}

static enum exit_code copy_disk(struct backup *backup, const char *disk)
{
	const char *from = arena_printf("driver=nbd,export=%s,server.type=unix,server.path=%s",
		disk, escape_commas(value_of(next_value(backup, "socket", NULL))));
	char why[REASON_MAX];

	return write_image(backup, disk, from, why) == 0 ? EXIT_OK : abort_copy(backup, disk, why);
}

/* A device is read past the page cache, which does not see the writes of Xen or of other hosts. */
static const char *describe_source(const struct xen_disk *disk)
{
	const char *format = escape_commas(disk->format), *path = escape_commas(disk->path);

	if (disk->is_file)
		return arena_printf("driver=%s,file.driver=file,file.filename=%s", format, path);
	return arena_printf("driver=%s,file.driver=raw%s,file.file.driver=host_device,"
			    "file.file.cache.direct=on,file.file.filename=%s",
		format, disk->size ? arena_printf(",file.size=%lld", disk->size) : "", path);
}

/* An overflow of a snapshot also fails the copy, and is then the better reason. */
static enum exit_code copy_xen_disks(struct backup *backup)
{
	struct xen_backup *xen = backup->xen;
	enum exit_code code = backup_xen_begin(xen, options.snapshot_size);
	char why[REASON_MAX], spoilt[REASON_MAX];
	int r = 0, ended, i;

	setpriority(PRIO_PROCESS, 0, NICE);
	for (i = 0; code == EXIT_OK && r == 0 && i < xen->count; i++)
		r = write_image(backup, xen->disks[i].name, describe_source(&xen->disks[i]), why);
	ended = backup_xen_end(xen, spoilt);
	if (code != EXIT_OK || (r == 0 && ended == 0))
		return code;
	if (ended < 0)
		cli_error(0, NULL, "the backup of guest '%s' is incomplete: %s", backup->guest,
			spoilt);
	else
		cli_error(0, NULL, "cannot copy disk '%s' of guest '%s': %s",
			xen->disks[i - 1].name, backup->guest, why);
	return EXIT_PROBLEM;
}

/* A backup that relevo restore would refuse must not replace older ones. */
static enum exit_code check_disk_count(const struct backup *backup)
{
	struct backup_files files;

	backup_files_read(backup->guard.directory_fd, &files);
	if (files.drives <= GUEST_XML_DISKS)
		return EXIT_OK;
	cli_error(0, NULL, "cannot back up guest '%s': it has %d drives, and the limit is %d",
		backup->guest, files.drives, GUEST_XML_DISKS);
	return EXIT_PROBLEM;
}

static enum exit_code copy_disks(struct backup *backup)
{
	enum exit_code code = begin_job(backup);
	const char *item = NULL;
	struct answer answer;
	int r;

	if (code == EXIT_OK)
		code = check_disk_count(backup);
	setpriority(PRIO_PROCESS, 0, NICE);
	while (code == EXIT_OK && (item = next_value(backup, "disk", item)))
		code = copy_disk(backup, value_of(item));
	if (code != EXIT_OK)
		return code;
	/* Only libvirt knows whether the copy was consistent to its end. */
	r = backup_guard_end_job(backup->guest, backup->guard.scratch->frozen, &answer);
	if (r == 0 || r == -ENODATA)
		return EXIT_OK;
	cli_error(0, NULL, "the backup of guest '%s' is incomplete: %s", backup->guest,
		explain_failure(backup, r, &answer, ""));
	return EXIT_PROBLEM;
}

/* Flushes the images to disk. Returns 0 or -errno. */
static int sync_images(const struct backup *backup)
{
	for (int i = 0; i < backup->images.count; i++) {
		auto_close int fd = open(backup->images.word[i], O_RDONLY | O_CLOEXEC);

		if (fd < 0 || fsync(fd) < 0)
			return -errno;
	}
	return 0;
}

static enum exit_code take_backup(struct backup *backup)
{
	enum exit_code code = backup->xen ? copy_xen_disks(backup) : copy_disks(backup);
	char why[REASON_MAX] = "", path[PATH_MAX];
	int r;

	if (code != EXIT_OK)
		return code;
	backup->series.identity = backup_identity(backup->guest);
	r = sync_images(backup);
	if (r == 0)
		r = backup_manifest_write(backup->guest, backup->series.identity, backup->time,
			backup_next_sequence(&backup->series));
	if (r == 0)
		r = image_write_sums(".", why);
	if (r == 0)
		r = backup_guard_finish_directory(&backup->guard, path);
	if (r == 0) {
		puts(path);
		fflush(stdout);
		backup_record(backup->guest, backup->time);
		return options.keep ? backup_remove_expired(
					      &backup->series, base_name(path), options.keep)
				    : EXIT_OK;
	}
	cli_error(*why ? 0 : -r, NULL, "cannot finish the backup in '%s'%s%s", backup->target,
		*why ? ": " : "", why);
	return EXIT_PROBLEM;
}

static enum exit_code back_up_here(char *const operands[], const struct deadline *deadline)
{
	struct backup backup = { .guest = operands[0], .guard.guest = operands[0] };
	struct deadline now = deadline_slice(deadline, 0);
	auto_close int lock = -1;
	char name[300];
	enum exit_code code = check_arguments(&backup, operands[1]);
	int r;

	if (code == EXIT_OK)
		code = check_guest(&backup, deadline);
	if (code != EXIT_OK)
		return code;
	snprintf(name, sizeof(name), "backup-%s", backup.guest);
	lock = state_lock(name, &now);
	if (lock < 0)
		return lock == -ETIMEDOUT
			       ? cli_error(0, NULL, "guest '%s' is being backed up already",
					 backup.guest)
			       : cli_error(
					 -lock, NULL, "cannot lock '" STATE_DIR "/%s.lock'", name);
	r = make_directory(&backup);
	if (r < 0)
		return cli_error(-r, NULL, "cannot create '%s'", backup.guard.directory);
	r = backup_guard_start(&backup.guard);
	if (r < 0)
		return cli_error(-r, NULL, "cannot start a process");
	code = take_backup(&backup);
	backup_guard_end(&backup.guard);
	return code;
}

/* The options that --all passes on to each host. */
static const struct words *list_options(void)
{
	static struct words list;

	words_add(&list, arena_printf("--compress=%s", compressions[options.compress]));
	words_add(&list, arena_printf("--timeout=%ldms", cli_options.timeout));
	if (options.rate)
		words_add(&list, arena_printf("--rate=%lld", options.rate));
	if (options.keep)
		words_add(&list, arena_printf("--keep=%ld", options.keep));
	if (options.scratch)
		words_add(&list, arena_printf("--scratch=%s", options.scratch));
	if (options.snapshot_size)
		words_add(&list, arena_printf("--snapshot-size=%lld", options.snapshot_size));
	if (options.no_freeze)
		words_add(&list, "--no-freeze");
	return &list;
}

static enum exit_code set_max_age(char *const operands[], const struct deadline *deadline)
{
	bool has_directory =
		operands[0] && (operands[1] || options.all || strchr(operands[0], '/'));

	if (has_directory || options.keep || options.rate || options.scratch || options.no_freeze ||
		options.snapshot_size)
		return cli_error(0, "run it once, without DIRECTORY and the options of a backup",
			"--max-age only changes a setting, and makes no backup");
	return backup_set_max_age(operands[0], options.max_age, deadline);
}

static enum exit_code run_backup(char *const operands[], const struct deadline *deadline)
{
	if (options.max_age)
		return set_max_age(operands, deadline);
	if (!operands[0])
		return cli_error(0, "or --all and DIRECTORY",
			"backup takes GUEST DIRECTORY, not 0 operands");
	if (options.all && operands[1])
		return cli_error(0, NULL, "backup --all takes only DIRECTORY, and no VM");
	if (options.all)
		return backup_all(operands[0], list_options(), deadline);
	if (!operands[1])
		return cli_error(
			0, "or --all and DIRECTORY", "backup takes GUEST DIRECTORY, not 1 operand");
	if (plan_options.print)
		return cli_error(
			0, NULL, "--print needs --all: one backup runs on this host alone");
	return back_up_here(operands, deadline);
}

static const struct argument_help argument_help[] = {
	{ "GUEST", "The VM's name in libvirt. Omit it with --all." },
	{ "DIRECTORY",
		"An existing directory on the host that runs the VM. The backup is a new subdirectory, whose path is printed." },
	{ 0 },
};

const struct subcommand backup_subcommand = {
	.name = "backup",
	.operands = "GUEST DIRECTORY",
	.most = 2,
	.summary = "Back up a VM that runs on this node, or all VMs",
	.text = "Makes a point-in-time copy of a running VM: an image of each disk, the "
		"libvirt definition, the UEFI variables, the emulated TPM, and checksums. "
		"Anything else that the VM uses is reported. If the VM has a guest agent, its "
		"file systems are frozen briefly. If the VM stops or migrates, the backup is "
		"aborted and deleted.\n"
		"A Xen guest is copied from LVM snapshots, also if it stops or migrates "
		"meanwhile. One with disks in files or in a shared volume group must be stopped.\n"
		"relevo restore restores a backup, and relevo status shows the age of the "
		"last backups.",
	.arguments = argument_help,
	.examples = "relevo backup web /srv/backups\n"
		    "relevo backup --all /srv/backups --keep=7 --yes\n"
		    "relevo backup --max-age=36h\n",
	.exit_status[EXIT_OK] = "The backup is complete, or the maximum age is set.",
	.exit_status[EXIT_PROBLEM] = "A backup failed or was interrupted.",
	.exit_status[EXIT_REFUSED] = REFUSED_STATUS_HELP,
	.options = rows,
	.run = run_backup,
};
