// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * restore_create: runs relevo add --import, with a definition whose disks are empty sparse files.
 * These outlive a power failure, because relevo status then shows that command as unfinished.
 */
#include "verbs/restore/restore_create.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/file.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "guest/guest.h"
#include "guest/images/image.h"
#include "guest/storage_users.h"
#include "remote/disk_places.h"
#include "storage/backups/backup_files.h"
#include "storage/storage.h"

struct create_options create_options;

static const struct param rows[] = { CREATE_OPTIONS, { 0 } };

bool restore_create_has_options(void)
{
	for (const struct param *row = rows; row->name; row++)
		if (*row->str)
			return true;
	return false;
}

static bool was_interrupted(const struct restore *restore)
{
	size_t size;
	auto_free char *text = file_text(
		arena_printf("/etc/relevo/%s.xml", restore->guest.name), DOMAIN_XML_MAX, &size);

	return text && strstr(text, GUEST_UNFINISHED) && strstr(text, restore->requested.uuid) &&
	       access(arena_printf(RESTORE_WORKSPACE "%s", restore->guest.name), F_OK) == 0;
}

/* The directory of the VM's first disk, if all its disks were files whose directories this host
 * has. */
static const char *find_old_directory(const struct restore *restore)
{
	const char *directory = NULL;

	for (int i = restore->requested.count - 1; i >= 0; i--) {
		const char *path = restore->requested.disks[i].path;

		if (*path != '/' || storage_is_device(path))
			return NULL;
		directory = arena_printf("%.*s", (int)(strrchr(path, '/') - path), path);
		if (access(directory, F_OK) < 0)
			return NULL;
	}
	return directory;
}

static bool is_shared_directory(const struct restore *restore, const char *directory)
{
	storage_users_locate(&restore->users, &(struct words){ .word = &directory, .count = 1 });
	return disk_place_of(&restore->users.hosts->places, directory)->is_shared;
}

/* A script for a release that could not add a VM gets the VM as it did then. */
static bool stays_outside_cluster(const struct restore *restore)
{
	if (role_options.yes || isatty(STDIN_FILENO) || !find_old_directory(restore))
		return false;
	cli_report(restore->guest.name,
		"is restored outside the cluster, because there is no terminal (--yes adds it to the cluster)");
	return true;
}

/* Older backups do not say whether the VM was in a cluster, but a disk on DRBD does. */
bool restore_create_is_needed(const struct restore *restore)
{
	bool is_on_drbd = false, has_old_disk = false;

	if (restore->is_copy || restore->has_disk_directory || restore->named.count ||
		restore->users.cluster_error)
		return false;
	for (int i = 0; i < restore->requested.count; i++) {
		const struct vm_reference *disk = &restore->requested.disks[i];

		is_on_drbd |= storage_is_replicated(disk->path);
		has_old_disk |= access(disk->path, F_OK) == 0;
	}
	if (was_interrupted(restore))
		return true;
	return !restore->present &&
	       (restore_create_has_options() || is_on_drbd ||
		       (restore->manifest.is_clustered && !(restore->replace && has_old_disk) &&
			       !stays_outside_cluster(restore)));
}

/* relevo add looks for these beside the definition. Returns 0 or -errno. */
static int copy_small_files(const struct restore *restore, const char *directory)
{
	static const char *const names[] = { "nvram", "tpm2-00.permall", "tpm-00.permall",
		BACKUP_SEED };
	int r = 0;

	for (size_t i = 0; i < ARRAY_SIZE(names) && r == 0; i++) {
		size_t size;
		auto_free char *data =
			file_text(arena_printf("%s/%s", restore->directory, names[i]),
				BACKUP_SEED_MAX, &size);

		if (data)
			r = file_write(
				arena_printf("%s/%s", directory, names[i]), data, size, 0600);
		else if (errno != ENOENT)
			r = -errno;
	}
	return r;
}

static enum exit_code write_workspace(
	const struct restore *restore, const char *directory, const char *file)
{
	static struct guest_xml guest;
	const char *text;
	char why[REASON_MAX];
	int r = file_make_folders(file, strlen("/var/lib"), 0700);

	guest = restore->requested;
	if (*guest.firmware.variables)
		snprintf(guest.firmware.variables, sizeof(guest.firmware.variables), "%s/nvram",
			directory);
	for (int i = 0; i < guest.count && r == 0; i++) {
		struct vm_reference *disk = &guest.disks[i];
		long long size = image_size(
			arena_printf("%s/%s.qcow2", restore->directory, disk->target), why);

		guest_xml_move_disk(
			disk, arena_printf("%s/empty-%d.raw", directory, i + 1), "raw", false);
		if (size < 0 || image_create(disk->path, "raw", size, why) < 0)
			return cli_error(
				0, NULL, "cannot prepare disk '%s': %s", disk->target, why);
	}
	if (r == 0)
		r = copy_small_files(restore, directory);
	text = guest_xml_write(restore->text, restore->size, &guest, false);
	if (r == 0)
		r = file_write(file, text, strlen(text), 0600);
	return r == 0 ? EXIT_OK : cli_error(-r, NULL, "cannot write to '%s'", directory);
}

/* The child has the terminal, for its plan. At Ctrl-C it rolls back. */
static enum exit_code run_command(const struct words *argv)
{
	void (*handler)(int);
	int status = -1;
	pid_t pid;

	fflush(NULL);
	pid = fork();
	if (pid < 0)
		return cli_error(errno, NULL, "cannot start a process");
	if (pid == 0) {
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		execv("/proc/self/exe", (char *const *)argv->word);
		_exit(cli_error(errno, NULL, "cannot run relevo add"));
	}
	handler = signal(SIGINT, SIG_IGN);
	TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
	signal(SIGINT, handler);
	return WIFEXITED(status) ? (enum exit_code)WEXITSTATUS(status) : EXIT_PROBLEM;
}

enum exit_code restore_create_guest(const struct restore *restore)
{
	const char *name = restore->guest.name,
		   *directory = arena_printf(RESTORE_WORKSPACE "%s", name);
	const char *file = arena_printf("%s/guest.xml", directory);
	const char *address = restore->manifest.address;
	const char *old_directory = find_old_directory(restore);
	/* It overwrites nothing, so there is nothing to confirm. */
	struct words *argv = words_split("relevo add --no-start --yes");
	enum exit_code code;

	if (strchr(name, '/') || *name == '.' || !*name)
		return cli_error(0, NULL, "'%s' cannot be a guest's name", name);
	if (restore->omitted.count)
		return cli_error(0, "create the VM with relevo add, and restore it with --replace",
			"the backup has no image of disk '%s'", restore->omitted.word[0]);
	for (const struct param *row = rows; row->name; row++)
		if (*row->str)
			words_add(argv, arena_printf("--%s=%s", row->name, *row->str));
	if (old_directory && !create_options.folder && !create_options.group &&
		is_shared_directory(restore, old_directory))
		words_add(argv, arena_printf("--folder=%s", old_directory));
	if (address && !create_options.address) {
		cli_report(name, "had the address %s (--address records another)", address);
		words_add(argv, arena_printf("--address=%s", address));
	}
	words_add(argv, arena_printf("--timeout=%ldms", cli_options.timeout));
	words_add(argv, arena_printf("--import=%s", file));
	words_add(argv, "--");
	words_add(argv, name);
	words_add(argv, NULL);
	cli_report(name, "is not in the cluster, so it is first added with empty disks");
	code = write_workspace(restore, directory, file);
	if (code == EXIT_OK)
		code = run_command(argv);
	if (code == EXIT_OK || (code == EXIT_REFUSED && !restore->rewrite.operation->is_resumed))
		backup_remove_workspace(directory);
	return code;
}
