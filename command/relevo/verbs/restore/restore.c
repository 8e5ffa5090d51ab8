// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo restore: writes the disks of a backup to their targets, and starts the VM. The VM either
 * replaces the original, or runs next to it under another name.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/log.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/image.h"
#include "guest/storage_users.h"
#include "libvirt/virt_xml.h"
#include "ocf/param.h"
#include "remote/operation.h"
#include "remote/volume_hold.h"
#include "storage/backup_files.h"
#include "storage/backup_manifest.h"
#include "verbs/restore/restore_context.h"
#include "verbs/restore/restore_firmware.h"
#include "verbs/restore/restore_memory.h"
#include "verbs/restore/restore_place.h"
#include "verbs/restore/restore_targets.h"
#include "verbs/restore/restore_use.h"
#include "verbs/restore/restore_volumes.h"
#include "verbs/restore/restore_xen.h"
#include "verbs/subcommands.h"

#define START_TIMEOUT_MS 60000

static struct {
	const char *name, *disks;
	bool replace, stopped;
} options;

static const struct param rows[] = {
	{
		.name = "name",
		.value_name = "NAME",
		.str = &options.name,
		.summary =
			"Restore as a new VM with this name, and its own UUID and MAC addresses. Its network links are down, or with Xen removed, because it has the IP addresses of the original.",
	},
	{
		.name = "disks",
		.value_name = "DIRECTORY",
		.path = &options.disks,
		.summary =
			"Directory for the disks, which are named NAME-DISK.qcow2, or .raw with Xen or if VMs share the disk.",
	},
	{
		.name = "replace",
		.flag = &options.replace,
		.fallback = "false",
		.summary = "Overwrite the VM's existing disks, UEFI variables and TPM state.",
	},
	{
		.name = "stopped",
		.flag = &options.stopped,
		.fallback = "false",
		.summary = "Do not start the VM.",
	},
	{ .more = common_options },
};

static void name_image(const struct restore *restore, const char *disk, char ret[PATH_MAX + 64])
{
	snprintf(ret, PATH_MAX + 64, "%s/%s.qcow2", restore->directory, disk);
}

/* Keeps only the disks that have an image. */
static enum exit_code find_images(struct restore *restore)
{
	struct guest_xml *guest = &restore->guest;
	char path[PATH_MAX + 64];
	int count = 0;

	for (int i = 0; i < guest->count; i++) {
		const struct guest_xml_disk *disk = &guest->disks[i];

		name_image(restore, disk->name, path);
		if (access(path, R_OK) == 0) {
			guest->disks[count++] = *disk;
		} else if (options.name && !disk->read_only) {
			return cli_error(0,
				"restore another backup, or delete that <disk> in this one's XML and SHA256SUMS",
				"the backup has no image of '%s', so the copy would write to the disk of '%s'",
				disk->name, guest->name);
		} else if (!disk->read_only) {
			words_add(&restore->omitted, arena_printf("%s", disk->name));
			words_add(&restore->omitted_paths, arena_printf("%s", disk->place));
		}
	}
	guest->count = count;
	return EXIT_OK;
}

static enum exit_code read_backup(struct restore *restore, const char *directory)
{
	const char *missing = image_missing_program(), *end;
	auto_close int directory_fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char path[PATH_MAX + 64];

	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	if (!realpath(directory, restore->directory))
		return cli_error(errno, NULL, "cannot read the backup '%s'", directory);
	end = strrchr(restore->directory, '.');
	if (end && strcmp(end, BACKUP_UNFINISHED) == 0)
		return cli_error(
			0, "use another backup", "the backup '%s' is incomplete", directory);
	if (backup_manifest_check(restore->directory) != EXIT_OK)
		return EXIT_REFUSED;
	/* The file is domain.xml if it names a TPM path, which an older relevo would not find. */
	snprintf(path, sizeof(path), "%s/domain.xml", restore->directory);
	if (access(path, F_OK) < 0)
		snprintf(path, sizeof(path), "%s/guest.xml", restore->directory);
	restore->text = file_text(path, DOMAIN_XML_MAX, &restore->size);
	if (!restore->text)
		return cli_error(errno, "name the directory that relevo backup has printed",
			"'%s' is not a backup: cannot read '%s'", directory, path);
	backup_files_read(directory_fd, &restore->files);
	if (restore->files.drives > GUEST_XML_DISKS)
		return cli_error(0, "copy the images with qemu-img convert",
			"the backup '%s' has %d drives, and the limit is %d", directory,
			restore->files.drives, GUEST_XML_DISKS);
	if (guest_xml_read(restore->text, restore->size, &restore->guest) < 0)
		return cli_error(0, NULL, "'%s' is not the XML of a guest", path);
	restore->original = storage_read_definition(restore->text);
	return find_images(restore);
}

static struct guest_xml_disk *find_disk(struct restore *restore, const char *word, size_t length)
{
	for (int i = 0; i < restore->guest.count; i++)
		if (strlen(restore->guest.disks[i].name) == length &&
			memcmp(restore->guest.disks[i].name, word, length) == 0)
			return &restore->guest.disks[i];
	return NULL;
}

/* The hint lists the disks that the backup has. */
static enum exit_code refuse_disk(const struct restore *restore, const char *word)
{
	char hint[NAME_LIST_MAX] = "";

	for (int i = 0; i < restore->guest.count; i++)
		name_list_add(hint, "it has ", restore->guest.disks[i].name);
	return cli_error(0, *hint ? hint : NULL, "the backup has no disk for '%s'", word);
}

/* Parses an operand such as "vda=/dev/vg/copy". */
static enum exit_code parse_disk_place(struct restore *restore, const char *word)
{
	const char *place = strchr(word, '=');
	struct guest_xml_disk *disk =
		place ? find_disk(restore, word, (size_t)(place - word)) : NULL;
	struct stat info;

	if (!place && stat(word, &info) == 0 && S_ISDIR(info.st_mode))
		return cli_error(0, "name only one backup", "'%s' is an extra directory", word);
	if (!place || place[1] != '/' || strlen(place) > PATH_MAX)
		return cli_error(0, "such as vda=/srv/guests/copy.qcow2",
			"'%s' is not DISK=PLACE with an absolute path", word);
	if (!disk)
		return refuse_disk(restore, word);
	snprintf(disk->place, sizeof(disk->place), "%s", place + 1);
	disk->explicit_path = true;
	disk->block = stat(disk->place, &info) == 0 && S_ISBLK(info.st_mode);
	if (disk->block || strcmp(disk->format, "qcow2") != 0)
		snprintf(disk->format, sizeof(disk->format), "raw");
	return EXIT_OK;
}

/* Each disk needs a target, and no two disks may have the same one. */
static enum exit_code check_distinct_places(const struct guest_xml *guest)
{
	for (int i = 0; i < guest->count; i++) {
		const struct guest_xml_disk *disk = &guest->disks[i];

		if (!*disk->place)
			return cli_error(0, "--disks=DIRECTORY, or DISK=PLACE for each",
				"there is no destination for disk '%s'", disk->name);
		for (int j = 0; j < i; j++)
			if (storage_overlaps(guest->disks[j].place, disk->place))
				return cli_error(0, NULL,
					"disks '%s' and '%s' would both go to '%s'",
					guest->disks[j].name, disk->name, disk->place);
	}
	return EXIT_OK;
}

/* A disk goes to its own PLACE, or else into the directory of --disks, or else where it was. */
static enum exit_code place_disks(struct restore *restore, char *const words[])
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < restore->guest.count; i++) {
		struct guest_xml_disk *disk = &restore->guest.disks[i];

		if (options.disks) {
			disk->block = false;
			snprintf(disk->format, sizeof(disk->format), "%s",
				disk->shareable ? "raw" : restore->hypervisor->image_format);
			if (snprintf(disk->place, sizeof(disk->place), "%s/%s-%s.%s", options.disks,
				    restore->guest.name, disk->name,
				    disk->format) >= (int)sizeof(disk->place))
				return cli_error(
					ENAMETOOLONG, NULL, "cannot use '%s'", options.disks);
		} else if (restore->is_copy) {
			*disk->place = '\0';
		}
	}
	while (code == EXIT_OK && *words)
		code = parse_disk_place(restore, *words++);
	return code;
}

/* Replaces the file name in a path, and keeps the directory. An empty path stays empty. */
static void rename_file(char *path, size_t size, const char *name, const char *suffix)
{
	char *slash = strrchr(path, '/');

	if (slash)
		snprintf(slash + 1, size - (size_t)(slash + 1 - path), "%s%s", name, suffix);
}

/* Gives a copy of a VM its own name, UUID and firmware files. */
static void rename_copy(struct guest_xml *guest, const char *name)
{
	struct domain_firmware *firmware = &guest->firmware;

	snprintf(guest->name, sizeof(guest->name), "%s", name);
	guest_new_uuid(guest->uuid);
	rename_file(firmware->variables, sizeof(firmware->variables), name, "_VARS.fd");
	if (firmware->kind == DOMAIN_TPM_FILE) {
		rename_file(firmware->tpm, sizeof(firmware->tpm), name, "_TPM");
	} else if (*firmware->tpm) {
		firmware->kind = DOMAIN_TPM_LIBVIRTS;
		snprintf(
			firmware->tpm, sizeof(firmware->tpm), DOMAIN_TPM_FOLDER "/%s", guest->uuid);
	}
}

/* True if rename_copy() can name a firmware file in the directory of this one after the VM. */
static bool has_room(const char *path, const char *name)
{
	const char *slash = strrchr(path, '/');

	return !slash || (size_t)(slash + 1 - path) + strlen(name) + sizeof("_VARS.fd") <=
				 sizeof((struct domain_firmware){ 0 }.variables);
}

static enum exit_code name_guest(struct restore *restore)
{
	struct guest_xml *guest = &restore->guest;

	if (!options.name || strcmp(options.name, guest->name) == 0)
		return EXIT_OK;
	if (strchr(options.name, '/') || strlen(options.name) >= sizeof(guest->name) - 16)
		return cli_error(0, NULL, "'%s' cannot be a guest's name", options.name);
	if (!has_room(guest->firmware.variables, options.name) ||
		(guest->firmware.kind == DOMAIN_TPM_FILE &&
			!has_room(guest->firmware.tpm, options.name)))
		return cli_error(ENAMETOOLONG, "choose a shorter --name",
			"cannot name the firmware files of '%s'", options.name);
	restore->is_copy = true;
	rename_copy(guest, options.name);
	return EXIT_OK;
}

/*
 * Passes a VM's XML to the helper in a private temporary file. Returns 0, or -errno and the reason.
 */
static int call_helper_with_xml(const struct restore *restore, const char *action,
	const struct guest_xml *guest, bool is_copy, bool start, struct answer *answer)
{
	auto_free char *text = restore_xen_adapt(
		guest_xml_write(restore->text, restore->size, guest, is_copy), is_copy);
	char path[] = "/run/relevo-restore.XXXXXX";
	const char *fields[] = { action, restore->hypervisor->uri, "", guest->name, path,
		start ? "start" : "", NULL };
	struct deadline deadline = deadline_start(START_TIMEOUT_MS);
	auto_close int fd = text ? mkostemp(path, O_CLOEXEC) : -1;
	int r = fd < 0 ? -errno : file_write(path, text, strlen(text), 0600);

	snprintf(answer->text, sizeof(answer->text), "%s", strerror(-r));
	if (r == 0)
		r = helper_ask("backup", fields, NULL, &deadline, answer);
	if (fd >= 0)
		unlink(path);
	return r;
}

struct missing {
	const struct restore *restore;
	char what[64], path[PATH_MAX];
};

/*
 * Records the first file that the VM needs to start, and that neither the host nor the backup has.
 */
static void find_missing(const struct domain_rest *rest, void *data)
{
	struct missing *missing = data;

	if (!rest->needed || *missing->what || access(rest->path, F_OK) == 0)
		return;
	memcpy(missing->what, rest->what, sizeof(missing->what));
	snprintf(missing->path, sizeof(missing->path), "%s", rest->path);
}

/* A VM that cannot start here may still be defined, so that the administrator can edit it. */
static enum exit_code check_definition(const struct restore *restore)
{
	static struct guest_xml other;
	struct answer answer;
	char name[64] = "relevo-";
	int r;

	guest_new_uuid(name + strlen(name));
	other = restore->guest;
	rename_copy(&other, name);
	r = call_helper_with_xml(restore, "try", &other, true, false, &answer);
	return r == 0 ? EXIT_OK
		      : cli_error(0, NULL, "libvirt would not define guest '%s': %s",
				restore->guest.name, answer.text);
}

/* Finds everything that libvirt would refuse before the first disk is written. */
static enum exit_code check_start(const struct restore *restore)
{
	static const char hint[] = "--stopped restores it without a start";
	const char *name = restore->guest.name;
	struct missing missing = { .what = "" };
	struct answer answer;

	if (restore->is_clustered)
		return EXIT_OK;
	if (restore_check_hypervisor(restore) != EXIT_OK)
		return EXIT_REFUSED;
	if (!options.stopped)
		domain_backup_rest(restore->text, restore->size, find_missing, &missing);
	if (*missing.what)
		return cli_error(0, hint, "guest '%s' cannot start here: there is no '%s' (its %s)",
			name, missing.path, missing.what);
	if (call_helper_with_xml(
		    restore, "check", &restore->guest, restore->is_copy, true, &answer) == 0)
		return EXIT_OK;
	return options.stopped ? check_definition(restore)
			       : cli_error(0, hint, "libvirt would not start guest '%s': %s", name,
					 answer.text);
}

static enum exit_code check_places(struct restore *restore)
{
	char image[PATH_MAX + 64], why[REASON_MAX];

	for (int i = 0; i < restore->guest.count; i++) {
		const struct guest_xml_disk *disk = &restore->guest.disks[i];

		name_image(restore, disk->name, image);
		if (restore_place_check(disk, image, restore->replace, why) < 0)
			return cli_error(0, NULL, "cannot restore disk '%s' to '%s': %s",
				disk->name, disk->place, why);
	}
	return EXIT_OK;
}

/* Checks that nothing uses the VM or the targets of its disks. */
static enum exit_code check_preconditions(struct restore *restore, long timeout_ms)
{
	enum exit_code code;

	restore->guest = restore->requested;
	code = restore_check_use(restore, timeout_ms);
	if (code == EXIT_OK)
		code = check_distinct_places(&restore->guest);
	if (code == EXIT_OK)
		code = restore_hold_volumes(restore, timeout_ms);
	if (code == EXIT_OK)
		code = restore_check_targets(restore);
	if (code == EXIT_OK)
		code = check_start(restore);
	if (code == EXIT_OK)
		code = restore_check_firmware(restore);
	return code == EXIT_OK ? check_places(restore) : code;
}

/* sha256sum checks only the files that are listed. Returns 0, or -EBADMSG and the reason. */
static int check_listed(const struct restore *restore, char why[REASON_MAX])
{
	struct words names = { 0 };

	for (int i = 0; i < restore->guest.count; i++)
		words_add(&names, arena_printf("%s.qcow2", restore->guest.disks[i].name));
	for (int i = 0; i < restore->files.names.count; i++)
		words_add(&names, restore->files.names.word[i]);
	for (int i = 0; i < names.count; i++) {
		const char *name = names.word[i];

		if (strcmp(name, IMAGE_SUMS) == 0 || strcmp(name, BACKUP_MANIFEST) == 0 ||
			words_contain(&restore->files.listed, name) ||
			access(arena_printf("%s/%s", restore->directory, name), F_OK) < 0)
			continue;
		snprintf(why, REASON_MAX, IMAGE_SUMS " has no checksum of %s", name);
		return -EBADMSG;
	}
	return 0;
}

/* This reads all images completely, so it comes after the other checks. */
static enum exit_code verify_backup(const struct restore *restore)
{
	char image[PATH_MAX + 64], why[REASON_MAX];
	bool has_device = false;
	int r;

	/* A file survives a copy that fails halfway, but a device does not. */
	for (int i = 0; i < restore->guest.count; i++)
		has_device |= restore->guest.disks[i].block;
	cli_report(restore->guest.name, "comparing checksums");
	r = image_check_sums(restore->directory, why);
	if (r == 0)
		r = check_listed(restore, why);
	for (int i = 0; r == 0 && i < restore->guest.count; i++) {
		name_image(restore, restore->guest.disks[i].name, image);
		r = restore_check_image(image, has_device, why);
	}
	if (r == 0)
		return EXIT_OK;
	return cli_error(
		0, "use another backup", "the backup '%s' is damaged: %s", restore->directory, why);
}

/*
 * A stopped VM whose disks are partly restored would otherwise look ready to start. Only a restore
 * to the same places ends the record.
 */
static void record_first_change(struct restore *restore)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	char self[CLUSTER_NAME_MAX];
	struct words places = { 0 };

	if (!restore->is_clustered || restore->operation)
		return;
	for (int i = 0; i < restore->guest.count; i++)
		words_add(&places, restore->guest.disks[i].place);
	restore->operation = operation_new(NULL, "vm", restore->resource,
		arena_printf("restore-%08x", (unsigned)words_hash(&places)));
	cluster_own_name(self, &deadline);
	operation_record(restore->operation, self);
}

/* Writes all disks before any of them replaces an existing file. */
static enum exit_code write_disks(struct restore *restore)
{
	const struct guest_xml *guest = &restore->guest;
	char image[PATH_MAX + 64], label[320], why[REASON_MAX];
	sigset_t all, old_mask;
	int r = 0, i;

	restore_report_targets(restore);
	restore_place_catch_signals();
	for (i = 0; r == 0 && i < guest->count; i++) {
		name_image(restore, guest->disks[i].name, image);
		snprintf(label, sizeof(label), "%s: disk %s", guest->name, guest->disks[i].name);
		if (guest->disks[i].block)
			record_first_change(restore);
		r = restore_place_write(&guest->disks[i], image, label, why);
	}
	if (r < 0)
		cli_error(0, NULL, "cannot write '%s': %s", guest->disks[i - 1].place, why);
	else
		record_first_change(restore);
	/* Block signals, so that either all disks are replaced or none. */
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &old_mask);
	for (int j = 0; j < i; j++) {
		int ended = restore_place_end(&guest->disks[j], r == 0, restore->replace);

		if (r == 0 && ended < 0) {
			r = ended;
			cli_error(-r, NULL, "cannot write '%s'", guest->disks[j].place);
		}
	}
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	return r < 0 ? EXIT_PROBLEM : EXIT_OK;
}

static enum exit_code define_guest(const struct restore *restore)
{
	struct answer answer;

	if (call_helper_with_xml(restore, "define", &restore->guest, restore->is_copy,
		    !options.stopped, &answer) == 0)
		return EXIT_OK;
	cli_error(0, "its disks are restored", "cannot %s guest '%s': %s",
		options.stopped ? "define" : "start", restore->guest.name, answer.text);
	return EXIT_PROBLEM;
}

static const char *describe_network(const struct restore *restore)
{
	if (!restore->is_copy)
		return "";
	if (restore->hypervisor == &hypervisor_xen)
		return "; it has no network cards (virsh attach-interface adds one)";
	return "; its network cards are unplugged (virsh domif-setlink plugs one in)";
}

static enum exit_code finish_restore(const struct restore *restore)
{
	enum exit_code code = restore_write_firmware(restore);

	if (code != EXIT_OK)
		return code;
	if (!restore->is_clustered) {
		code = define_guest(restore);
		if (code == EXIT_OK)
			cli_report(restore->guest.name, "restored%s%s",
				options.stopped ? "" : ", and runs", describe_network(restore));
		return code;
	}
	cli_report(restore->guest.name,
		"its disks are restored; the cluster starts it, with the file that its resource names, after");
	printf("crm_resource --resource %s --meta --delete-parameter target-role\n",
		restore->resource);
	return EXIT_OK;
}

static enum exit_code write_guest(struct restore *restore)
{
	enum exit_code code;

	volume_hold_mark_damaged(true);
	code = write_disks(restore);
	if (code == EXIT_OK)
		code = finish_restore(restore);
	volume_hold_mark_damaged(code != EXIT_OK);
	if (restore->operation && code == EXIT_OK)
		operation_finish(restore->operation);
	else if (restore->operation)
		operation_abandon(restore->operation);
	return code;
}

static enum exit_code run_restore(char *const operands[], const struct deadline *deadline)
{
	static struct restore restore;
	long timeout_ms = deadline_left(deadline);
	enum exit_code code = read_backup(&restore, operands[0]);

	restore.hypervisor = hypervisor_of_this_host();
	restore.replace = options.replace;
	restore.has_disk_directory = options.disks;
	/* Only the live cluster can tell whether the VM is stopped, not a CIB file. */
	unsetenv("CIB_file");
	unsetenv("CIB_shadow");
	if (code == EXIT_OK)
		code = name_guest(&restore);
	if (code == EXIT_OK)
		code = place_disks(&restore, operands + 1);
	restore.requested = restore.guest;
	if (code == EXIT_OK)
		code = check_preconditions(&restore, timeout_ms);
	volume_hold_end();
	if (code == EXIT_OK)
		code = verify_backup(&restore);
	/* Check again, because someone may have started the VM while large images were verified. */
	if (code == EXIT_OK)
		code = check_preconditions(&restore, timeout_ms);
	if (code == EXIT_OK)
		code = restore_set_memory_aside(&restore, timeout_ms);
	if (code == EXIT_OK)
		code = write_guest(&restore);
	volume_hold_end();
	free(restore.text);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "BACKUP", "The directory that relevo backup printed." },
	{ "DISK=PLACE",
		"Restore this disk, such as vda, to a file or block device. The default is a file in the directory of --disks, or else the same disk in the VM's present definition, or else the disk's original location." },
	{ 0 },
};

const struct subcommand restore_subcommand = {
	.name = "restore",
	.operands = "BACKUP [DISK=PLACE ...]",
	.least = 1,
	.most = 1 + GUEST_XML_DISKS,
	.summary = "Restore a VM from a backup",
	.text = "Restores the VM in place, or with --name as a copy beside the original. A "
		"disk that is in use, or that belongs to another VM, is never overwritten. The VM is then defined in libvirt "
		"and started, unless it is a cluster resource, which only the cluster starts.",
	.arguments = argument_help,
	.examples = "relevo restore web-20261220T115942Z --replace\n"
		    "relevo restore web-20261220T115942Z --name=web-test --disks=/srv/test\n",
	.exit_status[EXIT_OK] = "The VM is restored.",
	.exit_status[EXIT_PROBLEM] = "The restore failed, or the VM did not start.",
	.exit_status[EXIT_REFUSED] = REFUSED_STATUS_HELP,
	.options = rows,
	.run = run_restore,
};
