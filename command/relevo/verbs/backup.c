// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo backup: copies the disks of a running guest as they are at one moment. libvirt lets qemu
 * serve them (the helper backup), and qemu-img copies them. A process of its own, the guard, cleans
 * up: it reads the phases from a pipe, whose end is the end of the backup's process.
 */
#include <dirent.h>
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
#include "cli/message.h"
#include "cli/subcommand.h"
#include "guest/image.h"
#include "ocf/param.h"
#include "verbs/subcommands.h"

/*
 * The guard of a backup is a process that waits until the backup's own process has ended, however
 * that was (SIGKILL, too), and then ends libvirt's job and removes the unfinished files. Meanwhile
 * it ends the job before there is no room left for what the guest overwrites: qemu would then fail
 * the guest's writes (on-cbw-error of its blockdev-backup). And it thaws a guest whose agent has
 * not answered when it was to do so.
 */

/* How far the backup is: so much has to be cleaned up. */
enum backup_phase {
	BACKUP_FILES = 'f',  /* there is a folder */
	BACKUP_FREEZE = 'z', /* the guest may be frozen, and libvirt has a job */
	BACKUP_READ = 'r',   /* libvirt has a job */
	BACKUP_DONE = 'd',   /* nothing */
};

/* What both processes see. */
struct backup_scratch {
	char folder[PATH_MAX]; /* for what the guest overwrites */
	volatile bool full;    /* the job was ended for that */
	volatile bool frozen;  /* the guest may still be so while it is copied */
};

struct backup_guard {
	const char *guest;
	char folder[PATH_MAX]; /* that is not finished; others may be able to move it */
	int target, inside;    /* the folder that has it, and itself */
	int lock;              /* without which others take it for left behind */
	struct backup_scratch *scratch;
	enum backup_phase phase;
	int pipe;
	pid_t pid;
};

#define LOCK   ".lock"
#define FOLDER (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

/* libvirt and a guest's agent may need some time, also to refuse. In ms. */
#define END_TIMEOUT 60000

/* So many bytes stay free, or a tenth of a small file system; looked at every so many ms. */
#define ROOM          (1ULL << 30)
#define ROOM_INTERVAL 200

/* Every how many looks a guest is thawed that may be frozen. */
#define THAW_LOOKS 10

/*
 * Ends libvirt's reading of the guest. 0; -ENOENT, the guest does not run here any more; -ENODATA,
 * it had been ended by others; another -errno, and the reason in `ret`.
 */
static int backup_guard_end_job(const char *guest, bool thaw, struct answer *ret)
{
	const char *fields[] = { "end", "qemu:///system", "", guest, thaw ? "thaw" : "", NULL };
	struct deadline deadline = deadline_start(END_TIMEOUT);
	int r = helper_ask("backup", fields, NULL, &deadline, ret);

	if (r < 0)
		return r;
	return strcmp(ret->text, "absent") == 0 ? -ENOENT
	       : strcmp(ret->text, "none") == 0 ? -ENODATA
						: 0;
}

static const char *name_of(const char *path)
{
	return strrchr(path, '/') + 1;
}

/* Removes an open folder, which has that name if nobody has changed it, and what is in it. */
static void remove_folder(int target, const char *name, int inside)
{
	DIR *folder = fdopendir(openat(inside, ".", FOLDER));
	const struct dirent *entry;

	while (folder && (entry = readdir(folder)))
		unlinkat(inside, entry->d_name, 0); /* not the folders "." and ".." */
	if (folder)
		closedir(folder);
	unlinkat(target, name, AT_REMOVEDIR);
}

static void clean_up(const struct backup_guard *guard)
{
	struct answer answer;

	if (guard->phase == BACKUP_DONE)
		return;
	if (guard->phase != BACKUP_FILES)
		backup_guard_end_job(guard->guest,
			guard->phase == BACKUP_FREEZE || guard->scratch->frozen, &answer);
	remove_folder(guard->target, name_of(guard->folder), guard->inside);
}

/* A terminal's Ctrl-C and a service manager's SIGTERM are for the backup. */
static void ignore_signals(void)
{
	static const int ignored[] = { SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE };

	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++)
		signal(ignored[i], SIG_IGN);
}

/* Nobody must wait for the guard who reads what the backup prints. */
static void close_output(void)
{
	auto_close int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int fd = 0; nothing >= 0 && fd < 3; fd++)
		dup2(nothing, fd);
}

/* True if less is free than a guest writes before its backup has ended. */
static bool is_full(const char *folder)
{
	struct statvfs room;
	unsigned long long reserve;

	if (statvfs(folder, &room) < 0)
		return false;
	reserve = (unsigned long long)room.f_blocks * room.f_frsize / 10;
	return (unsigned long long)room.f_bavail * room.f_frsize <
	       (reserve < ROOM ? reserve : ROOM);
}

static void look_at_room(const struct backup_guard *guard)
{
	struct answer answer;

	if (guard->phase != BACKUP_READ || guard->scratch->full || !is_full(guard->scratch->folder))
		return;
	guard->scratch->full = true;
	backup_guard_end_job(guard->guest, false, &answer);
}

static void thaw(const struct backup_guard *guard)
{
	const char *fields[] = { "thaw", "qemu:///system", "", guard->guest, NULL };
	struct deadline deadline = deadline_start(END_TIMEOUT);
	struct answer answer;

	if (helper_ask("backup", fields, NULL, &deadline, &answer) == 0)
		guard->scratch->frozen = false;
}

static _Noreturn void keep_guard(struct backup_guard *guard, int from)
{
	struct pollfd polled = { .fd = from, .events = POLLIN };
	int looks = 0;
	char phase;

	setsid();
	ignore_signals();
	close_output();
	for (;;) {
		if (poll(&polled, 1, ROOM_INTERVAL) == 0) {
			look_at_room(guard);
			if (guard->scratch->frozen && ++looks % THAW_LOOKS == 0)
				thaw(guard);
		} else if (read(from, &phase, 1) == 1) {
			guard->phase = (enum backup_phase)phase;
		} else {
			break;
		}
	}
	clean_up(guard);
	_exit(0);
}

/* Starts the guard. 0 or -errno. */
static int backup_guard_start(struct backup_guard *guard)
{
	int ends[2];

	guard->phase = BACKUP_FILES;
	guard->scratch = mmap(NULL, sizeof(*guard->scratch), PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (guard->scratch == MAP_FAILED)
		return -errno;
	signal(SIGPIPE, SIG_IGN); /* a guard that was killed does not end the backup */
	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	guard->pid = fork();
	if (guard->pid == 0) {
		close(ends[1]);
		keep_guard(guard, ends[0]);
	}
	close(ends[0]);
	guard->pipe = ends[1];
	return guard->pid < 0 ? -errno : 0;
}

/* The backup has come so far. */
static void backup_guard_note(struct backup_guard *guard, enum backup_phase phase)
{
	char byte = (char)phase;

	guard->phase = phase;
	if (write(guard->pipe, &byte, 1) < 0)
		return; /* it was killed; backup_guard_end() sees that */
}

/* Cleans up what the last phase left, and waits until that is done. */
static void backup_guard_end(struct backup_guard *guard)
{
	int status = 0;

	close(guard->pipe);
	if (waitpid(guard->pid, &status, 0) < 0 || !WIFEXITED(status))
		clean_up(guard);
}

/* GUEST-TIME.unfinished, where TIME has no '-': another guest may be called GUEST-2. */
static bool is_leftover(const char *name, const char *guest)
{
	size_t length = strlen(guest);
	const char *dot = strrchr(name, '.');

	return dot && strcmp(dot, BACKUP_UNFINISHED) == 0 && strncmp(name, guest, length) == 0 &&
	       name[length] == '-' &&
	       !memchr(name + length + 1, '-', (size_t)(dot - name) - length - 1);
}

/*
 * Removes a folder of this name if it is a killed backup: it has a lock, which no process holds, as
 * no finished one has, and is of the same owner as those that this process makes.
 */
static void remove_leftover(const struct backup_guard *guard, const char *name)
{
	auto_close int inside = openat(guard->target, name, FOLDER), lock = -1;
	struct stat its, ours;

	if (inside < 0 || fstat(inside, &its) < 0 || fstat(guard->inside, &ours) < 0 ||
		its.st_uid != ours.st_uid)
		return;
	lock = openat(inside, LOCK, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	if (lock >= 0 && flock(lock, LOCK_EX | LOCK_NB) == 0)
		remove_folder(guard->target, name, inside);
	else if (lock < 0)
		unlinkat(guard->target, name, AT_REMOVEDIR); /* it was killed at once */
}

static void remove_leftovers(const struct backup_guard *guard)
{
	DIR *list = fdopendir(openat(guard->target, ".", FOLDER));
	const struct dirent *entry;

	while (list && (entry = readdir(list)))
		if (is_leftover(entry->d_name, guard->guest) &&
			strcmp(entry->d_name, name_of(guard->folder)) != 0)
			remove_leftover(guard, entry->d_name);
	if (list)
		closedir(list);
}

/*
 * Where others may write, the new folder may have become another one before it is open: what this
 * process makes in its own has the same owner, and there is no finished backup. On a file system of
 * the network the owner need not be this user.
 */
static int check_folder(int inside, int lock)
{
	struct stat folder, file;

	if (fstat(inside, &folder) < 0 || fstat(lock, &file) < 0)
		return -errno;
	return folder.st_uid == file.st_uid && faccessat(inside, IMAGE_SUMS, F_OK, 0) < 0 ? 0
											  : -EPERM;
}

/*
 * Makes and opens `folder`, and removes those beside it that a killed backup of this guest has
 * left. 0 or -errno.
 */
static int backup_guard_make_folder(struct backup_guard *guard)
{
	const char *name = name_of(guard->folder);
	int r;

	if (mkdirat(guard->target, name, 0700) < 0)
		return -errno;
	guard->inside = openat(guard->target, name, FOLDER);
	if (guard->inside < 0)
		return -errno;
	guard->lock = openat(
		guard->inside, LOCK, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	r = guard->lock < 0 ? -errno : check_folder(guard->inside, guard->lock);
	if (r < 0)
		return r;
	/* Some file systems of the network have no locks; what is left behind there stays. */
	flock(guard->lock, LOCK_EX | LOCK_NB);
	remove_leftovers(guard);
	return 0;
}

/* Takes the end off the folder's name: from then on it is a backup, and its path `ret`. -errno. */
static int backup_guard_finish_folder(struct backup_guard *guard, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%.*s", (int)(strrchr(guard->folder, '.') - guard->folder),
		guard->folder);
	if (unlinkat(guard->inside, LOCK, 0) < 0 || fsync(guard->inside) < 0)
		return -errno;
	if (renameat(guard->target, name_of(guard->folder), guard->target, name_of(ret)) < 0)
		return -errno;
	backup_guard_note(guard, BACKUP_DONE);
	return fsync(guard->target) < 0 ? -errno : 0;
}

/* What a freeze of the guest and the begin may take, in ms. */
#define BEGIN_TIMEOUT 150000

/* What the copying leaves to the guests: as nice(1). */
#define NICE 10

static struct {
	const char *scratch;
	long long rate;
	int compress;
} options;

enum { COMPRESS_ZSTD, COMPRESS_ZLIB, COMPRESS_NONE };
static const char *const compressions[] = { "zstd", "zlib", "none", NULL };

static const struct param rows[] = {
	{
		.name = "rate",
		.bytes = &options.rate,
		.fallback = "0",
		.summary =
			"How much of a disk to copy in a second at most, 50M say; 0 is without a limit.",
	},
	{
		.name = "compress",
		.choice = &options.compress,
		.choices = compressions,
		.fallback = "zstd",
		.summary =
			"How the images are compressed. All are qcow2, and qemu reads them as they are.",
	},
	{
		.name = "scratch",
		.path = &options.scratch,
		.summary =
			"The folder for what the guest overwrites while it is copied. It has to be on this node's own disks: if it hangs, so does the guest. Without it libvirt's folder of the guest is used, in /var/lib/libvirt/qemu.",
	},
	{ .more = common_options },
};

struct backup {
	const char *guest;
	char target[PATH_MAX - 64]; /* the folder for backups */
	struct backup_guard guard;
	struct answer begun; /* what the helper says of the disks; its tabs become ends */
};

/* The next "key=value" with this key after `at` (NULL: from the start); NULL after the last. */
static const char *next_value(const struct backup *backup, const char *key, const char *at)
{
	const char *end = backup->begun.text + sizeof(backup->begun.text);
	size_t length = strlen(key);

	for (at = at ? at + strlen(at) + 1 : backup->begun.text; at < end && *at;
		at += strlen(at) + 1)
		if (strncmp(at, key, length) == 0 && at[length] == '=')
			return at;
	return NULL;
}

static const char *value_of(const char *item)
{
	return item ? strchr(item, '=') + 1 : "";
}

/* Each item of the answer gets its own end, and the last one two. */
static void split_answer(struct answer *answer)
{
	size_t length = strlen(answer->text);

	memset(answer->text + length, '\0', sizeof(answer->text) - length);
	for (char *c = answer->text; c < answer->text + length; c++)
		if (*c == '\t')
			*c = '\0';
}

static enum exit_code check_call(struct backup *backup, const char *folder)
{
	const char *missing = image_missing_program();
	int *target = &backup->guard.target;
	char path[PATH_MAX + 1];

	if (!*backup->guest || strchr(backup->guest, '/'))
		return cli_error(
			0, "virsh list shows the names", "'%s' is no guest's name", backup->guest);
	if (!realpath(folder, path))
		return cli_error(errno, "create it, or mount what belongs there",
			"cannot use the folder '%s'", folder);
	if (strlen(path) >= sizeof(backup->target))
		return cli_error(ENAMETOOLONG, NULL, "cannot use the folder '%s'", folder);
	strcpy(backup->target, path);
	snprintf(path, sizeof(path), "%s/", folder);
	*target = file_open(path, O_RDONLY | O_DIRECTORY, 0);
	if (*target == -ENOTDIR)
		return cli_error(ENOTDIR, NULL, "cannot use '%s'", folder);
	if (*target < 0)
		return cli_error(-*target, *target == -ELOOP ? FILE_LINK_HINT : NULL,
			"cannot use the folder '%s'", folder);
	if (faccessat(*target, ".", W_OK, 0) < 0)
		return cli_error(errno, NULL, "cannot write to the folder '%s'", folder);
	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	return EXIT_OK;
}

/* Whether the guest runs here: before anything is created. */
static enum exit_code check_guest(const struct backup *backup, const struct deadline *deadline)
{
	const char *fields[] = { "look", "qemu:///system", "", backup->guest, NULL };
	struct answer answer;
	int r = helper_ask("backup", fields, NULL, deadline, &answer);

	if (r < 0)
		return cli_error(0, NULL, "cannot ask libvirt for guest '%s': %s", backup->guest,
			answer.text);
	if (strcmp(answer.text, "running") != 0)
		return cli_error(0,
			"virsh list shows the names; call this on the node where it runs",
			"guest '%s' does not run here", backup->guest);
	return EXIT_OK;
}

/* Sets the name of a new folder, GUEST-20261220T104230Z.unfinished. 0, or -EEXIST if it is taken.
 */
static int name_folder(struct backup *backup)
{
	char *name = backup->guard.folder, stamp[32];
	time_t now = time(NULL);
	struct tm parts;
	int length;

	strftime(stamp, sizeof(stamp), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &parts));
	length = snprintf(name, PATH_MAX, "%s/%s-%s", backup->target, backup->guest, stamp);
	if (length + sizeof(BACKUP_UNFINISHED) > PATH_MAX)
		return -ENAMETOOLONG;
	if (access(name, F_OK) == 0)
		return -EEXIST;
	strcpy(name + length, BACKUP_UNFINISHED);
	return 0;
}

/*
 * Creates the folder, and goes there: programs that are called write to it by names alone, whatever
 * others make of its path. 0 or -errno.
 */
static int make_folder(struct backup *backup)
{
	int r;

	while ((r = name_folder(backup)) == -EEXIST)
		poll(NULL, 0, 100); /* the last backup is of this second */
	if (r == 0)
		r = backup_guard_make_folder(&backup->guard);
	return r == 0 && fchdir(backup->guard.inside) < 0 ? -errno : r;
}

static void say_what_it_is(const struct backup *backup)
{
	const char *item = NULL;

	while ((item = next_value(backup, "shared", item)))
		cli_report(backup->guest,
			"disk %s is shareable; if another guest writes to it, too, the copy is not of one moment",
			value_of(item));
	while ((item = next_value(backup, "rest", item)))
		cli_report(backup->guest, "not in the backup: %s", value_of(item));
	item = next_value(backup, "frozen", NULL);
	if (item)
		cli_report(backup->guest, "its file systems were frozen for %s ms", value_of(item));
	else
		cli_report(backup->guest,
			"its file systems are as after a power cut, as no guest agent could freeze them (%s)",
			value_of(next_value(backup, "unfrozen", NULL)));
	if (backup->guard.scratch->frozen)
		cli_report(backup->guest,
			"its file systems may still be frozen, as its agent does not answer; if it hangs, type virsh domfsthaw %s",
			backup->guest);
}

static enum exit_code begin(struct backup *backup)
{
	const char *fields[] = { "begin", "qemu:///system", "", backup->guest, ".",
		options.scratch ? options.scratch : "", NULL };
	struct deadline deadline = deadline_start(BEGIN_TIMEOUT);
	int r;

	backup_guard_note(&backup->guard, BACKUP_FREEZE);
	r = helper_ask("backup", fields, NULL, &deadline, &backup->begun);
	if (r < 0 || !strchr(backup->begun.text, '=')) {
		cli_error(0, NULL, "cannot back up guest '%s': %s", backup->guest,
			r < 0 ? backup->begun.text : "it has just stopped");
		return EXIT_PROBLEM;
	}
	split_answer(&backup->begun);
	snprintf(backup->guard.scratch->folder, PATH_MAX, "%s",
		value_of(next_value(backup, "scratch", NULL)));
	backup_guard_note(&backup->guard, BACKUP_READ);
	backup->guard.scratch->frozen = next_value(backup, "hangs", NULL);
	say_what_it_is(backup);
	return EXIT_OK;
}

/* Why libvirt's job is not what it should be, or `words`: qemu's own do not say who has ended it.
 */
static const char *find_why(
	const struct backup *backup, int r, const struct answer *answer, const char *words)
{
	if (backup->guard.scratch->full)
		return "what the guest has overwritten meanwhile takes too much room (name a folder with more of it by --scratch)";
	if (r == -ENOENT)
		return "the guest was stopped, or has moved to another node";
	if (r == -ENODATA)
		return "it was ended by a migration of the guest, or by hand";
	return r < 0 ? answer->text : words;
}

/* A guest that is being stopped outlives its job for a moment. */
static bool is_gone_soon(const char *guest)
{
	struct answer answer;

	poll(NULL, 0, 1000);
	return backup_guard_end_job(guest, false, &answer) == -ENOENT;
}

static enum exit_code give_up(const struct backup *backup, const char *disk, const char *words)
{
	struct answer answer;
	int r = backup_guard_end_job(backup->guest, false, &answer);

	if (r != -ENOENT && r != -ETIMEDOUT && is_gone_soon(backup->guest))
		r = -ENOENT;
	cli_error(0, NULL, "cannot copy disk '%s' of guest '%s': %s", disk, backup->guest,
		find_why(backup, r, &answer, words));
	return EXIT_PROBLEM;
}

/* The options of qemu-img know "," as their end; ",," is one in a value. */
static void escape_commas(const char *text, char *ret, size_t size)
{
	size_t used = 0;

	for (; *text && used + 2 < size; text++) {
		if (*text == ',')
			ret[used++] = ',';
		ret[used++] = *text;
	}
	ret[used] = '\0';
}

static enum exit_code copy_disk(const struct backup *backup, const char *disk)
{
	char socket[PATH_MAX], from[PATH_MAX + 128], to[PATH_MAX + 64], rate[32], what[300],
		type[64], why[REASON_MAX];
	const char *arguments[16] = { "-W", "-m", "8", "-O", "qcow2" };
	int count = 5;

	escape_commas(value_of(next_value(backup, "socket", NULL)), socket, sizeof(socket));
	snprintf(from, sizeof(from), "driver=nbd,export=%s,server.type=unix,server.path=%s", disk,
		socket);
	snprintf(to, sizeof(to), "./%s.qcow2", disk);
	snprintf(rate, sizeof(rate), "%lld", options.rate);
	snprintf(type, sizeof(type), "compression_type=%s", compressions[options.compress]);
	snprintf(what, sizeof(what), "%s: disk %s", backup->guest, disk);
	if (options.rate) {
		arguments[count++] = "-r";
		arguments[count++] = rate;
	}
	if (options.compress != COMPRESS_NONE) {
		arguments[count++] = "-c";
		arguments[count++] = "-o";
		arguments[count++] = type;
	}
	arguments[count++] = "--image-opts";
	arguments[count++] = from;
	arguments[count] = to;
	return image_copy(what, arguments, why) == 0 ? EXIT_OK : give_up(backup, disk, why);
}

static enum exit_code copy_disks(struct backup *backup)
{
	enum exit_code code = begin(backup);
	const char *item = NULL;
	struct answer answer;
	int r;

	setpriority(PRIO_PROCESS, 0, NICE);
	while (code == EXIT_OK && (item = next_value(backup, "disk", item)))
		code = copy_disk(backup, value_of(item));
	if (code != EXIT_OK)
		return code;
	/* Only libvirt knows whether all that was read was of one moment. */
	r = backup_guard_end_job(backup->guest, backup->guard.scratch->frozen, &answer);
	if (r == 0 || r == -ENODATA)
		return EXIT_OK;
	cli_error(0, NULL, "the backup of guest '%s' is not whole: %s", backup->guest,
		find_why(backup, r, &answer, ""));
	return EXIT_PROBLEM;
}

/* Brings the images to disk. 0 or -errno. */
static int sync_images(const struct backup *backup)
{
	const char *item = NULL;
	char name[PATH_MAX];

	while ((item = next_value(backup, "disk", item))) {
		auto_close int fd = -1;

		snprintf(name, sizeof(name), "./%s.qcow2", value_of(item));
		fd = open(name, O_RDONLY | O_CLOEXEC);
		if (fd < 0 || fsync(fd) < 0)
			return -errno;
	}
	return 0;
}

static enum exit_code take_backup(struct backup *backup)
{
	enum exit_code code = copy_disks(backup);
	char why[REASON_MAX] = "", path[PATH_MAX];
	int r;

	if (code != EXIT_OK)
		return code;
	r = sync_images(backup);
	if (r == 0)
		r = image_write_sums(".", why);
	if (r == 0)
		r = backup_guard_finish_folder(&backup->guard, path);
	if (r == 0) {
		puts(path);
		return EXIT_OK;
	}
	cli_error(*why ? 0 : -r, NULL, "cannot finish the backup in '%s'%s%s", backup->target,
		*why ? ": " : "", why);
	return EXIT_PROBLEM;
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	struct backup backup = { .guest = operands[0], .guard.guest = operands[0] };
	struct deadline now = deadline_slice(deadline, 0);
	auto_close int one = -1;
	char name[300];
	enum exit_code code = check_call(&backup, operands[1]);
	int r;

	if (code == EXIT_OK)
		code = check_guest(&backup, deadline);
	if (code != EXIT_OK)
		return code;
	snprintf(name, sizeof(name), "backup-%s", backup.guest);
	one = state_lock(name, &now);
	if (one < 0)
		return one == -ETIMEDOUT
			       ? cli_error(0, NULL, "guest '%s' is being backed up already",
					 backup.guest)
			       : cli_error(-one, NULL, "cannot lock '" STATE_DIR "/%s.lock'", name);
	r = make_folder(&backup);
	if (r < 0)
		return cli_error(-r, NULL, "cannot create '%s'", backup.guard.folder);
	r = backup_guard_start(&backup.guard);
	if (r < 0)
		return cli_error(-r, NULL, "cannot start a process");
	code = take_backup(&backup);
	backup_guard_end(&backup.guard);
	return code;
}

const struct subcommand backup_subcommand = {
	.name = "backup",
	.operands = "GUEST FOLDER",
	.least = 2,
	.most = 2,
	.summary = "Copy the disks of a guest that runs on this node",
	.text = "The copy is of one moment. It is in a new folder in FOLDER, whose path is printed at the end, with an image for each disk, the guest's XML, UEFI variables and emulated TPM, and their checksums. What else the guest uses is named. The guest goes on meanwhile. If it has a guest agent, its file systems are frozen for that moment. If the guest is stopped or moves, the backup ends, and nothing is left of it. relevo restore brings it back.",
	.options = rows,
	.run = run,
};
