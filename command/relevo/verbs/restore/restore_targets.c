// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_targets: where there is no proof, the user decides by naming the target as DISK=PLACE. */
#include "verbs/restore/restore_targets.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "cli/common.h"
#include "cli/prompt.h"
#include "cluster/session.h"
#include "drbd/drbd.h"
#include "guest/host_list.h"
#include "guest/images/image.h"
#include "guest/storage_users.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/backups/backup_files.h"
#include "storage/overwrite_proof.h"
#include "storage/storage.h"
#include "verbs/restore/restore_match.h"

static bool is_present_disk(const struct restore *restore, const struct vm_reference *disk)
{
	return restore_find_disk_at(restore, disk->path);
}

struct words restore_list_own_disks(const struct restore *restore)
{
	struct words names = { 0 };

	for (int i = 0; i < restore->guest.count; i++) {
		const struct storage_use *use =
			restore_find_disk_at(restore, restore->guest.disks[i].path);

		if (use)
			words_add(&names, use->target);
	}
	return names;
}

static bool is_chosen(const struct restore *restore, const struct vm_reference *disk)
{
	return restore_is_named(restore, disk) || restore->has_disk_directory;
}

/* True for a present disk to which nothing is restored, and which the backup has not omitted. */
static bool is_left_over(const struct restore *restore, const struct storage_use *use)
{
	for (int i = 0; i < restore->guest.count; i++)
		if (restore_find_disk_at(restore, restore->guest.disks[i].path) == use)
			return false;
	return use->role == STORAGE_DISK && !words_contain(&restore->omitted, use->target);
}

/* True if the cluster's definition, which a restore does not change, lacks this place. */
static bool is_unread(const struct restore *restore, const struct vm_reference *disk)
{
	return restore->is_clustered && restore->present && restore->present->has_definition &&
	       !is_present_disk(restore, disk);
}

static bool has_other_uuid(const struct restore *restore)
{
	return restore->present && *restore->present->uuid && *restore->guest.uuid &&
	       strcmp(restore->present->uuid, restore->guest.uuid) != 0;
}

/* The cluster keeps its definition, whereas libvirt gets that of the backup. */
static void map_firmware(struct restore *restore)
{
	const struct domain_firmware *present = &restore->present->firmware;
	struct domain_firmware *firmware = &restore->guest.firmware;

	if (restore->is_clustered || (*firmware->variables && *present->variables))
		memcpy(firmware->variables, present->variables, sizeof(firmware->variables));
	if (!restore->is_clustered)
		return;
	/* Without a UUID, the definition does not determine libvirt's directory for the TPM. */
	if (*present->tpm && present->kind == DOMAIN_TPM_LIBVIRTS && !*restore->present->uuid)
		return;
	memcpy(firmware->tpm, present->tpm, sizeof(firmware->tpm));
	firmware->kind = present->kind;
}

void restore_map_targets(struct restore *restore)
{
	if (!restore->present || !restore->present->has_definition)
		return;
	for (int i = 0; i < restore->guest.count; i++) {
		struct vm_reference *disk = &restore->guest.disks[i];
		const struct storage_use *present =
			is_chosen(restore, disk) ? restore_find_disk_at(restore, disk->path)
						 : restore_match_disk(restore, disk->target);

		if (present)
			guest_xml_move_disk(disk, present->path, present->format, present->block);
	}
	map_firmware(restore);
}

/*
 * Any agent may name a disk only to watch it. For agents that are not known to, the user decides by
 * naming the VM's own disk.
 */
static bool may_ignore_user(const struct restore *restore, const struct storage_use *use,
	const struct vm_reference *disk)
{
	if (use->role == STORAGE_WATCHED)
		return restore_is_named(restore, disk) || is_present_disk(restore, disk);
	if (use->user->source == STORAGE_BY_RESOURCE && !*use->user->name)
		return restore_is_named(restore, disk) && is_present_disk(restore, disk);
	return restore_is_named(restore, disk) && disk->is_shareable && use->shareable;
}

/* True if this use is no obstacle to a write in the given role. `disk` is NULL for firmware. */
static bool is_allowed(const struct restore *restore, const struct storage_use *use,
	enum storage_role role, const struct vm_reference *disk)
{
	const struct storage_use *own = disk ? restore_find_disk_at(restore, disk->path) : NULL;

	if (!restore_is_this_guest(restore, use->user))
		return disk && may_ignore_user(restore, use, disk);
	if (!disk)
		return use->role == role;
	if (use->is_mention && !use->is_indirect)
		return own;
	if (use->role != STORAGE_DISK && use->role != STORAGE_LAYER)
		return false;
	if (!*use->target || strcmp(use->target, disk->target) == 0)
		return true;
	/* libvirt's definition may have other target names than the resource's. */
	if (!own || (use->role == STORAGE_LAYER && use->user == own->user &&
			    strcmp(use->target, own->target) != 0))
		return false;
	return restore_is_named(restore, disk) || restore_is_same_disk(restore, disk->target, own);
}

/* A write that overwrite_prove() asks about. `disk` is NULL for firmware. */
struct target {
	const struct restore *restore;
	enum storage_role role;
	const struct vm_reference *disk;
};

static bool is_obstacle(const struct storage_use *use, const void *data)
{
	const struct target *target = data;

	return !is_allowed(target->restore, use, target->role, target->disk);
}

static bool is_other_user(const struct storage_user *user, const void *data)
{
	const struct restore *restore = data;

	return !restore_is_this_guest(restore, user) &&
	       !(*user->resource && strcmp(user->resource, restore->resource) == 0);
}

static bool is_obstacle_elsewhere(const struct storage_use *use, const void *data)
{
	const struct target *target = data;
	const struct restore *restore = target->restore;
	const struct storage_user *user = use->user;

	if (!is_other_user(user, restore))
		return false;
	/* Each host has its own volumes below DRBD. Those of this host were checked. */
	if (user->source == STORAGE_BY_DRBD && storage_is_device(use->path))
		return false;
	return !target->disk || !may_ignore_user(restore, use, target->disk);
}

static const struct overwrite_proof *prove(
	const struct target *target, const char *what, const char *path)
{
	const struct restore *restore = target->restore;
	const struct vm_reference *disk = target->disk;
	bool is_own = disk && is_present_disk(restore, disk);

	return overwrite_prove(&(struct overwrite_request){
		.path = path,
		.what = what,
		.hint = disk ? arena_printf("%s=PLACE restores it elsewhere", disk->target)
			     : "give each VM its own",
		.users = &restore->users,
		.vm = is_own && restore->is_clustered
			      ? cib_find_primitive(restore->users.cib, restore->resource)
			      : NULL,
		.owner = restore->present,
		.self = restore->is_clustered ? session_self() : "",
		.may_be_open = !disk || (is_own && restore->must_stop),
		.is_obstacle = is_obstacle,
		.is_obstacle_elsewhere = is_obstacle_elsewhere,
		.data = target,
	});
}

/* For the files of the firmware. The path may be empty. */
static enum exit_code check_unused(
	const struct restore *restore, const char *what, const char *path, enum storage_role role)
{
	return !*path || prove(&(struct target){ restore, role, NULL }, what, path) ? EXIT_OK
										    : EXIT_REFUSED;
}

static const struct storage_user *find_unknown_guest(const struct storage_users *users)
{
	const struct storage_user *user = users->hosts->first;

	while (user && !(*user->name && !user->has_definition))
		user = user->next;
	return user;
}

/*
 * The disk of a running VM may be locked, or have no readable device here. The answer of the VM's
 * host only permits the stop, after which this host reads the disk itself.
 */
static bool is_empty(const struct restore *restore, const struct vm_reference *disk)
{
	auto_free char *reply = NULL;

	if (backup_disk_is_empty(disk->path, disk->format))
		return true;
	if (!restore->must_stop || !restore->active_node)
		return false;
	reply = host_run(session_self(), restore->active_node,
		shell_command("qemu-img compare -q -U -f raw -F %s /dev/null %s", disk->format,
			disk->path),
		COMPARE_TIMEOUT_MS, NULL);
	return reply;
}

/* Why a present disk may have data that the backup does not replace, or NULL. */
static const char *find_doubt_about_own(const struct restore *restore,
	const struct vm_reference *disk, const struct storage_use *own)
{
	bool is_same = is_chosen(restore, disk) || restore_is_same_disk(restore, disk->target, own);
	bool has_name = restore_has_backup_name(restore);

	if ((is_same && !has_other_uuid(restore) && has_name) || restore->is_created ||
		(restore->may_fill && !has_other_uuid(restore) &&
			words_contain(&restore->rewrite.incomplete, own->target)) ||
		is_empty(restore, disk))
		return NULL;
	if (has_other_uuid(restore))
		return arena_printf(
			"%s has the UUID %s, the backup has %s, and the disk is not known to be empty",
			own->user->title, own->user->uuid, restore->guest.uuid);
	if (!has_name)
		return arena_printf(
			"the backup is of '%s', and the disk is that of '%s', which has the same UUID",
			restore->requested.name, restore->present->name);
	return "it may be another disk than the one in the backup, and is not known to be empty";
}

/* Why an existing target is not proven to be this VM's, or NULL. */
static const char *find_doubt(
	const struct restore *restore, const struct vm_reference *disk, const struct stat *info)
{
	const struct storage_user *present = restore->present;
	const struct storage_user *unknown = find_unknown_guest(&restore->users);
	const struct storage_use *own = restore_find_disk_at(restore, disk->path);
	const char *doubt = storage_find_doubt(restore->users.hosts, NULL, NULL);

	if (own)
		return find_doubt_about_own(restore, disk, own);
	if (doubt)
		return arena_printf("it is unknown who uses it: %s", doubt);
	if (restore->has_disk_directory)
		return NULL;
	if (present && present->has_definition)
		return arena_printf("%s no longer has this disk", present->title);
	if (unknown)
		return arena_printf("this host has no readable definition of %s", unknown->title);
	if (S_ISBLK(info->st_mode) && major(info->st_rdev) == DRBD_MAJOR)
		return "no definition of the VM names it, and DRBD devices get new owners";
	return NULL;
}

static enum exit_code refuse_unread(const struct restore *restore, const struct vm_reference *disk)
{
	const struct storage_use *use = restore->present->uses;
	const char *others = "";

	for (; use; use = use->next)
		if (is_left_over(restore, use))
			others = arena_printf("; its %s is '%s'%s", use->target, use->path, others);
	return cli_error(0, arena_printf("name its place with %s=PLACE%s", disk->target, others),
		"cannot restore disk '%s' to '%s': %s does not have this disk", disk->target,
		disk->path, restore->present->title);
}

static enum exit_code check_disk(struct restore *restore, int number)
{
	const struct vm_reference *disk = &restore->guest.disks[number];
	const char *what = arena_printf("disk '%s'", disk->target), *doubt;
	struct stat info = { 0 };
	bool exists =
		stat(disk->path, &info) == 0 && (S_ISREG(info.st_mode) || S_ISBLK(info.st_mode));

	restore->proofs[number] =
		prove(&(struct target){ restore, STORAGE_DISK, disk }, what, disk->path);
	if (!restore->proofs[number])
		return EXIT_REFUSED;
	if (!is_chosen(restore, disk) && is_unread(restore, disk))
		return refuse_unread(restore, disk);
	/* A shared volume has no device here until its VM has stopped on the other host. */
	exists |= restore->must_stop && disk->is_block && is_present_disk(restore, disk);
	if (!restore->replace || restore_is_named(restore, disk) || !exists)
		return EXIT_OK;
	doubt = find_doubt(restore, disk, &info);
	if (!doubt)
		return EXIT_OK;
	return cli_error(0,
		arena_printf("if it is the right disk, add %s=%s; or name another place",
			disk->target, disk->path),
		"cannot restore %s to '%s': %s", what, disk->path, doubt);
}

/* The backup's definition would give libvirt the old path of a disk that has no image. */
static enum exit_code check_omitted_disks(const struct restore *restore)
{
	for (int i = 0; i < restore->omitted.count && !restore->is_clustered; i++) {
		const char *path = restore->omitted_paths.word[i];
		const struct storage_use *use = NULL;

		while (*path && (use = storage_next_use(restore->users.hosts, path, use)))
			if (!restore_is_this_guest(restore, use->user) && !use->shareable)
				return cli_error(0, "restore another backup",
					"the backup has no image of '%s', so the VM would write to '%s', which %s uses",
					restore->omitted.word[i], path, use->user->title);
	}
	return EXIT_OK;
}

/* The firmware of a VM with another UUID is replaced only together with one of its disks. */
static enum exit_code check_firmware_owner(const struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;

	if (!has_other_uuid(restore) || (!*firmware->variables && !*firmware->tpm) ||
		restore_list_own_disks(restore).count)
		return EXIT_OK;
	return cli_error(0, "--name=NAME restores a second guest",
		"cannot restore the firmware state of %s: it has the UUID %s, and the backup has %s",
		restore->present->title, restore->present->uuid, restore->guest.uuid);
}

static bool overwrites_own_data(const struct restore *restore)
{
	for (int i = 0; i < restore->guest.count && !restore->is_created; i++) {
		const struct vm_reference *disk = &restore->guest.disks[i];

		if (is_present_disk(restore, disk) &&
			(restore->replace || restore_is_named(restore, disk)) &&
			(disk->is_block || access(disk->path, F_OK) == 0))
			return true;
	}
	return false;
}

/* True for this host, and for the other hosts of a VM of the cluster. */
static bool is_own_host(const struct restore *restore, const struct storage_host *host)
{
	struct words hosts = { 0 };

	if (restore->is_clustered)
		hosts = host_list_holders(
			cib_find_primitive(restore->users.cib, restore->resource));
	return host == restore->users.hosts || words_contain(&hosts, host->places.host);
}

/*
 * An image that cannot be read may be based on one of the disks. A disaster may have damaged two
 * VMs, each of which would then block the other's restore, so a user at a terminal may go on.
 */
static enum exit_code check_doubts(struct restore *restore)
{
	const char *name = restore->guest.name;
	bool has_doubt = false;

	if (restore->accepts_doubt || !overwrites_own_data(restore))
		return EXIT_OK;
	if (!restore->has_named_unknown)
		storage_report_unknown(&restore->users, name, is_other_user, restore);
	restore->has_named_unknown = true;
	for (const struct storage_host *host = restore->users.hosts; host; host = host->next) {
		const char *doubt = storage_find_doubt(host, is_other_user, restore);

		if (!doubt || host->places.is_silent || !is_own_host(restore, host))
			continue;
		doubt = arena_printf(
			"'%s' does not report whether its guests use a disk of '%s': %s",
			host->places.host, name, doubt);
		if (role_options.yes || !isatty(STDIN_FILENO))
			return cli_error(0,
				"repair that file or move it away, or run this on a terminal without --yes",
				"%s", doubt);
		cli_print_line(stdout, "%s", doubt);
		has_doubt = true;
	}
	if (!has_doubt)
		return EXIT_OK;
	cli_print_line(
		stdout, "An image that is based on a disk of %s is lost by the restore.", name);
	restore->accepts_doubt = cli_confirm(false, name, stdout) == EXIT_OK;
	return restore->accepts_doubt ? EXIT_OK : EXIT_REFUSED;
}

enum exit_code restore_check_targets(struct restore *restore)
{
	const struct domain_firmware *firmware = &restore->guest.firmware;
	enum exit_code code = check_omitted_disks(restore);
	char path[PATH_MAX];
	const char *name;

	for (int i = 0; code == EXIT_OK && i < restore->guest.count; i++)
		code = check_disk(restore, i);
	if (code == EXIT_OK)
		code = check_unused(
			restore, "the UEFI variables", firmware->variables, STORAGE_FIRMWARE);
	for (int i = 0; code == EXIT_OK && domain_firmware_tpm_file(firmware, i, &name, path); i++)
		code = check_unused(restore, "the TPM", path, STORAGE_FIRMWARE);
	if (code == EXIT_OK && (*firmware->variables || *firmware->tpm))
		code = check_unused(
			restore, "the firmware store", restore->firmware_store, STORAGE_STORE);
	if (code == EXIT_OK)
		code = check_firmware_owner(restore);
	return code == EXIT_OK ? check_doubts(restore) : code;
}

static void report_size(const struct restore *restore, const struct vm_reference *disk)
{
	char why[REASON_MAX];
	long long size =
		image_size(arena_printf("%s/%s.qcow2", restore->directory, disk->target), why);
	auto_close int fd = open(disk->path, O_RDONLY | O_CLOEXEC);
	long long present = fd < 0 ? -1 : lseek(fd, 0, SEEK_END);

	if (fd >= 0 && strcmp(disk->format, "raw") != 0)
		present = image_size(disk->path, why);
	if (size < 0 || present < 0 || present == size)
		return;
	cli_report(restore->guest.name,
		"disk %s has %lld bytes in the backup, and '%s' has %lld: %s", disk->target, size,
		disk->path, present,
		disk->is_block ? "the device keeps its size" : "the file gets the backup's size");
}

static void report_firmware(const struct restore *restore)
{
	const struct domain_firmware *before = &restore->requested.firmware;
	const struct domain_firmware *now = &restore->guest.firmware;

	if (*before->variables && !*now->variables)
		cli_report(restore->guest.name,
			"the UEFI variables are not restored, because the VM has no file for them now");
	if (*before->tpm && !*now->tpm)
		cli_report(restore->guest.name,
			"the TPM is not restored, because the VM has none now");
}

void restore_report_targets(const struct restore *restore)
{
	const struct storage_use *use = restore->present ? restore->present->uses : NULL;
	const struct guest_xml *guest = &restore->guest;
	const char *doubt = storage_find_doubt(restore->users.hosts, NULL, NULL);

	for (int i = 0; i < guest->count; i++) {
		const struct vm_reference *disk = &guest->disks[i];

		if (strcmp(disk->path, restore->requested.disks[i].path) != 0)
			cli_report(guest->name, "disk %s goes to '%s', where the VM has it now",
				disk->target, disk->path);
		if (doubt && !(restore->present && restore->present->failure &&
				     is_present_disk(restore, disk)))
			cli_report(guest->name, "it is unknown who else uses '%s': %s", disk->path,
				doubt);
		if (is_unread(restore, disk))
			cli_report(guest->name,
				"disk %s goes to '%s', which the cluster's definition does not use",
				disk->target, disk->path);
		report_size(restore, disk);
	}
	for (const struct storage_host *host = restore->users.hosts->next; host;
		host = host->next) {
		doubt = storage_find_doubt(host, NULL, NULL);
		if (doubt)
			cli_report(guest->name,
				"it is unknown whether a VM on '%s' uses the same disks: %s",
				host->places.host, doubt);
	}
	for (int i = 0; i < restore->omitted.count; i++)
		cli_report(guest->name,
			"the backup has no image of disk %s, which is left as it is",
			restore->omitted.word[i]);
	for (; use; use = use->next)
		if (is_left_over(restore, use))
			cli_report(guest->name,
				"nothing is restored to disk %s: '%s' is left as it is%s",
				use->target, use->path,
				restore->is_clustered ? "" : ", and detached");
	report_firmware(restore);
}
