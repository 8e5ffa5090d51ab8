// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo backup: makes a point-in-time copy of a VM's disks. The helper `backup` has libvirt export
 * the disks from qemu, or backup_xen.h provides them, and qemu-img copies them or restic gets them.
 */
#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/helper.h"
#include "base/state.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/images/image.h"
#include "guest/images/image_source.h"
#include "ocf/param.h"
#include "remote/plan_run.h"
#include "remote/volume_hold.h"
#include "storage/backups/backup_files.h"
#include "storage/backups/backup_manifest.h"
#include "storage/backups/restic.h"
#include "verbs/backup/backup_cluster.h"
#include "verbs/backup/backup_domain.h"
#include "verbs/backup/backup_guard.h"
#include "verbs/backup/backup_max_age.h"
#include "verbs/backup/backup_resource.h"
#include "verbs/backup/backup_restic.h"
#include "verbs/backup/backup_retention.h"
#include "verbs/backup/backup_xen.h"
#include "verbs/subcommands.h"

/* The time allowed to freeze the VM and begin the job. */
#define BEGIN_TIMEOUT_MS 150000

/* The niceness of the copy, which leaves the CPU to the VMs. */
#define NICE 10

/* Has the small files of a backup until restic gets them. */
#define RESTIC_DIRECTORY STATE_DIR "/restic"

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
	RESTIC_OPTIONS,
	PLAN_OPTIONS,
	{ .more = common_options },
};

struct backup {
	const char *guest;
	long long time; /* of the copy */
	struct backup_guard guard;
	struct backup_series series;
	struct answer job;           /* the helper's reply to "begin" */
	struct xen_backup *xen;      /* NULL for KVM */
	struct words disks, sources; /* "vda", and the options by which qemu opens it */
	struct restic_backup restic;
};

static enum exit_code check_arguments(struct backup *backup, const char *directory)
{
	const char *missing = image_missing_program();
	int *target_fd = &backup->series.target_fd;

	if (!*backup->guest || strchr(backup->guest, '/'))
		return cli_error(0, "virsh list shows the names", "'%s' is not a valid guest name",
			backup->guest);
	backup->series.target = realpath(directory, arena_alloc(PATH_MAX));
	if (!backup->series.target)
		return cli_error(errno, "create it, or mount what belongs there",
			"cannot use the directory '%s'", directory);
	*target_fd = file_open(arena_printf("%s/", directory), O_RDONLY | O_DIRECTORY, 0);
	if (*target_fd == -ENOTDIR)
		return cli_error(ENOTDIR, NULL, "cannot use '%s'", directory);
	if (*target_fd < 0)
		return cli_error(-*target_fd, *target_fd == -ELOOP ? FILE_LINK_HINT : NULL,
			"cannot use the directory '%s'", directory);
	if (faccessat(*target_fd, ".", W_OK, 0) < 0)
		return cli_error(errno, NULL, "cannot write to the directory '%s'", directory);
	backup->guard.target_fd = *target_fd;
	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	return EXIT_OK;
}

/* Checks that the VM can be backed up here, before anything is created, and finds its UUID. */
static enum exit_code check_guest(struct backup *backup)
{
	struct backup_series *series = &backup->series;
	bool is_running;

	if (hypervisor_of_this_host() == &hypervisor_xen &&
		backup_xen_find(backup->guest, &backup->xen) != EXIT_OK)
		return EXIT_REFUSED;
	if (backup->xen) {
		series->uuid = backup->xen->uuid;
		return EXIT_OK;
	}
	if (backup_identify_domain(hypervisor_kvm.uri, backup->guest, &is_running, &series->uuid) !=
		EXIT_OK)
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
	length = snprintf(name, PATH_MAX, "%s/%s-%s", backup->series.target, backup->guest, stamp);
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
		backup_remove_leftovers(&backup->series, basename(backup->guard.directory));
	return r == 0 && fchdir(backup->guard.directory_fd) < 0 ? -errno : r;
}

static void report_freeze(const struct backup *backup)
{
	const char *frozen = backup_find_item(&backup->job, "frozen");
	const char *lapsed = backup_find_item(&backup->job, "lapsed");

	if (options.no_freeze)
		cli_report(backup->guest,
			"its file systems are only crash-consistent, because of --no-freeze");
	else if (frozen)
		cli_report(backup->guest, "its file systems were frozen for %s ms", frozen);
	else if (lapsed)
		cli_report(backup->guest,
			"its file systems may be only crash-consistent, because the guest agent did not confirm that the freeze lasted (%s)",
			lapsed);
	else
		cli_report(backup->guest,
			"its file systems are only crash-consistent, because no guest agent could freeze them (%s)",
			backup_find_item(&backup->job, "unfrozen") ?: "");
	if (backup->guard.scratch->frozen)
		cli_report(backup->guest,
			"its file systems may still be frozen, because its agent did not confirm the thaw; if it hangs, run virsh domfsthaw %s",
			backup->guest);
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
	snprintf(backup->guard.scratch->directory, PATH_MAX, "%s",
		backup_find_item(&backup->job, "scratch") ?: "");
	backup_guard_set_phase(&backup->guard, BACKUP_READ);
	backup->guard.scratch->frozen = backup_find_item(&backup->job, "hangs");
	backup_report_items(backup->guest, &backup->job);
	report_freeze(backup);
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

/* Writes the image of a disk. `from` has the options of qemu-img for it. 0, or -EIO and why. */
static int write_image(
	const struct backup *backup, const char *disk, const char *from, char why[REASON_MAX])
{
	struct words *arguments = words_split("-m 8 -O qcow2"); /* with -W, the order would vary */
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
	words_add(arguments, "--image-opts");
	words_add(arguments, from);
	words_add(arguments, to);
	words_add(arguments, NULL);
	return image_copy(arena_printf("%s: disk %s", backup->guest, disk), arguments->word, why);
}

/* In a stream, a time would make the backup of an unchanged VM differ. Returns 0 or -errno. */
static int write_manifest(struct backup *backup)
{
	struct backup_manifest manifest = { 0 };

	backup_describe_resource(backup->guest, &manifest);
	backup->series.identity = manifest.identity;
	if (!restic_options.repository) {
		manifest.time = backup->time;
		manifest.sequence = backup_next_sequence(&backup->series);
	}
	return backup_manifest_write(backup->guest, &manifest);
}

static int begin_stream(struct backup *backup, char why[REASON_MAX])
{
	const struct backup_series *series = &backup->series;
	int r = write_manifest(backup);

	if (r < 0) {
		snprintf(why, REASON_MAX, "cannot write to " RESTIC_DIRECTORY ": %s", strerror(-r));
		return r;
	}
	backup->restic = (struct restic_backup){ .guest = backup->guest,
		.uuid = *series->identity ? series->identity : series->uuid,
		.rate = options.rate };
	return backup_restic_begin(&backup->restic, &backup->disks, &backup->sources, why);
}

/* Returns NULL, or the disk that has failed and the reason. */
static const char *write_disks(struct backup *backup, char why[REASON_MAX])
{
	setpriority(PRIO_PROCESS, 0, NICE);
	for (int i = 0; i < backup->disks.count; i++) {
		const char *disk = backup->disks.word[i], *source = backup->sources.word[i];
		int r = restic_options.repository && i == 0 ? begin_stream(backup, why) : 0;

		if (r == 0)
			r = restic_options.repository
				    ? backup_restic_send(&backup->restic, i, source, why)
				    : write_image(backup, disk, source, why);
		if (r < 0)
			return disk;
	}
	return NULL;
}

/* A device is read past the page cache, which does not see the writes of Xen or of other hosts. */
static const char *describe_source(const struct vm_reference *disk, long long size)
{
	const char *format = image_escape_commas(disk->format),
		   *path = image_escape_commas(disk->path);

	if (disk->is_file)
		return arena_printf("driver=%s,file.driver=file,file.filename=%s", format, path);
	return arena_printf("driver=%s,file.driver=raw%s,file.file.driver=host_device,"
			    "file.file.cache.direct=on,file.file.filename=%s",
		format, size ? arena_printf(",file.size=%lld", size) : "", path);
}

/* An overflow of a snapshot also fails the copy, and is then the better reason. */
static enum exit_code copy_xen_disks(struct backup *backup)
{
	struct xen_backup *xen = backup->xen;
	enum exit_code code = backup_xen_begin(xen, options.snapshot_size);
	char why[REASON_MAX], spoilt[REASON_MAX];
	const char *failed;
	int ended;

	for (int i = 0; code == EXIT_OK && i < xen->count; i++) {
		words_add(&backup->disks, xen->disks[i].target);
		/* qemu's image lock would keep a stopped VM from starting. */
		words_add(
			&backup->sources, arena_printf("force-share=on,%s",
						  describe_source(&xen->disks[i], xen->sizes[i])));
	}
	failed = write_disks(backup, why);
	ended = backup_xen_end(xen, spoilt);
	if (code != EXIT_OK || (!failed && ended == 0))
		return code;
	if (ended < 0)
		cli_error(0, NULL, "the backup of guest '%s' is incomplete: %s", backup->guest,
			spoilt);
	else
		cli_error(0, NULL, "cannot copy disk '%s' of guest '%s': %s", failed, backup->guest,
			why);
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
	const char *failed;
	char why[REASON_MAX];
	struct answer answer;
	int r;

	if (code == EXIT_OK)
		code = check_disk_count(backup);
	if (code != EXIT_OK)
		return code;
	backup->disks = backup_list_items(&backup->job, "disk");
	for (int i = 0; i < backup->disks.count; i++)
		words_add(&backup->sources,
			arena_printf("driver=nbd,export=%s,server.type=unix,server.path=%s",
				backup->disks.word[i],
				image_escape_commas(
					backup_find_item(&backup->job, "socket") ?: "")));
	failed = write_disks(backup, why);
	if (failed)
		return abort_copy(backup, failed, why);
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
	for (int i = 0; i < backup->disks.count; i++) {
		auto_close int fd = open(
			arena_printf("./%s.qcow2", backup->disks.word[i]), O_RDONLY | O_CLOEXEC);

		if (fd < 0 || fsync(fd) < 0)
			return -errno;
	}
	return 0;
}

static enum exit_code finish_stream(struct backup *backup)
{
	char why[REASON_MAX];

	backup_guard_set_phase(&backup->guard, BACKUP_FILES);
	if (backup_restic_finish(&backup->restic, why) < 0) {
		cli_error(
			0, NULL, "cannot finish the backup of guest '%s': %s", backup->guest, why);
		return EXIT_PROBLEM;
	}
	cli_print_line(stdout, "restic snapshot %s", restic_saved_id(&backup->restic.restic));
	backup_record(backup->guest, backup->time);
	return EXIT_OK;
}

static enum exit_code finish_directory(struct backup *backup)
{
	char why[REASON_MAX] = "", path[PATH_MAX];
	int r = sync_images(backup);

	if (r == 0)
		r = write_manifest(backup);
	if (r == 0)
		r = image_write_sums(".", why);
	if (r == 0)
		r = backup_guard_finish_directory(&backup->guard, path);
	if (r == 0) {
		puts(path);
		fflush(stdout);
		backup_record(backup->guest, backup->time);
		return options.keep ? backup_remove_expired(
					      &backup->series, basename(path), options.keep)
				    : EXIT_OK;
	}
	cli_error(*why ? 0 : -r, NULL, "cannot finish the backup in '%s'%s%s",
		backup->series.target, *why ? ": " : "", why);
	return EXIT_PROBLEM;
}

static enum exit_code take_backup(struct backup *backup)
{
	enum exit_code code = backup->xen ? copy_xen_disks(backup) : copy_disks(backup);

	if (code == EXIT_OK)
		return restic_options.repository ? finish_stream(backup) : finish_directory(backup);
	stream_child_abort(&backup->restic.restic);
	return code;
}

static enum exit_code back_up_here(const char *guest, const char *directory)
{
	struct backup backup = { .guest = guest, .guard.guest = guest, .series.guest = guest };
	struct deadline now = deadline_in(0);
	auto_close int lock = -1;
	const char *name = arena_printf("backup-%s", guest);
	enum exit_code code = check_arguments(&backup, directory);
	int r;

	if (code == EXIT_OK)
		code = check_guest(&backup);
	if (code == EXIT_OK && restic_options.repository)
		code = restic_open();
	if (code != EXIT_OK)
		return code;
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
	/* The backup is complete, but the VM cannot start. */
	return code == EXIT_OK && !volume_hold_end() ? EXIT_PROBLEM : code;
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
	if (restic_options.repository)
		words_add(&list, arena_printf("--restic=%s", restic_options.repository));
	if (restic_options.password_file)
		words_add(&list, arena_printf("--password-file=%s", restic_options.password_file));
	return &list;
}

static enum exit_code set_max_age(char *const operands[])
{
	bool has_directory =
		operands[0] && (operands[1] || options.all || strchr(operands[0], '/'));

	if (has_directory || options.keep || options.rate || options.scratch || options.no_freeze ||
		options.snapshot_size || restic_options.repository)
		return cli_error(0, "run it once, without DIRECTORY and the options of a backup",
			"--max-age only changes a setting, and makes no backup");
	return backup_set_max_age(operands[0], options.max_age);
}

static enum exit_code back_up_to_restic(char *const operands[])
{
	const char *repository = restic_options.repository;

	if (options.all ? operands[0] != NULL : !operands[0] || operands[1])
		return cli_error(
			0, NULL, "backup --restic takes either GUEST or --all, and no DIRECTORY");
	if (options.keep || options.compress != COMPRESS_ZSTD)
		return cli_error(0,
			"restic compresses by itself, and restic forget removes old backups",
			"--keep and --compress apply only to a directory");
	if (options.all &&
		(!restic_options.password_file || (*repository != '/' && !strchr(repository, ':'))))
		return cli_error(0, "other hosts have neither this environment nor this directory",
			"--all needs --password-file, and an absolute path or a URL in --restic");
	if (options.all)
		return backup_all(NULL, list_options());
	if (state_make_folder() < 0 || (mkdir(RESTIC_DIRECTORY, 0700) < 0 && errno != EEXIST))
		return cli_error(errno, NULL, "cannot create '" RESTIC_DIRECTORY "'");
	return back_up_here(operands[0], RESTIC_DIRECTORY);
}

static enum exit_code run_backup(char *const operands[])
{
	if (options.max_age)
		return set_max_age(operands);
	if (restic_check_options() != EXIT_OK)
		return EXIT_REFUSED;
	if (plan_options.print && !options.all)
		return cli_error(
			0, NULL, "--print needs --all: one backup runs on this host alone");
	if (restic_options.repository)
		return back_up_to_restic(operands);
	if (!operands[0])
		return cli_error(0, "or --all and DIRECTORY",
			"backup takes GUEST DIRECTORY, not 0 operands");
	if (options.all && operands[1])
		return cli_error(0, NULL, "backup --all takes only DIRECTORY, and no VM");
	if (options.all)
		return backup_all(operands[0], list_options());
	if (!operands[1])
		return cli_error(
			0, "or --all and DIRECTORY", "backup takes GUEST DIRECTORY, not 1 operand");
	return back_up_here(operands[0], operands[1]);
}

static const struct argument_help argument_help[] = {
	{ "GUEST", "The VM's name in libvirt. Omit it with --all." },
	{ "DIRECTORY",
		"An existing directory on the host that runs the VM. The backup is a new subdirectory, whose path is printed. Omit it with --restic." },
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
		    "relevo backup web --restic=sftp:nas:/srv/restic --password-file=/root/secret\n"
		    "relevo backup --max-age=36h\n",
	.exit_status[EXIT_OK] = "The backup is complete, or the maximum age is set.",
	.exit_status[EXIT_PROBLEM] = "A backup failed or was interrupted.",
	.options = rows,
	.run = run_backup,
};
