// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo restore: writes the disks of a backup to their places, and starts the guest: in its place,
 * or under another name beside the one that it was taken from.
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
#include "cli/message.h"
#include "cli/subcommand.h"
#include "guest/guest_xml.h"
#include "guest/image.h"
#include "libvirt/virt_xml.h"
#include "ocf/param.h"
#include "verbs/restore/restore_context.h"
#include "verbs/restore/restore_place.h"
#include "verbs/restore/restore_use.h"
#include "verbs/subcommands.h"

#define START_TIMEOUT 60000

static struct {
	const char *name, *disks;
	bool replace, stopped;
} options;

static const struct param rows[] = {
	{
		.name = "name",
		.str = &options.name,
		.summary =
			"Restore it as another guest of this name, with a UUID and MAC addresses of its own. Its network cards are unplugged, as its system has the IP addresses of the first guest.",
	},
	{
		.name = "disks",
		.path = &options.disks,
		.summary =
			"The folder for its disks, as files NAME-DISK.qcow2; .raw for a disk that guests share.",
	},
	{
		.name = "replace",
		.flag = &options.replace,
		.fallback = "false",
		.summary = "Overwrite what the guest has now: disks, UEFI variables and TPM.",
	},
	{
		.name = "stopped",
		.flag = &options.stopped,
		.fallback = "false",
		.summary = "Do not start the guest.",
	},
	{ .more = common_options },
};

static void name_image(const struct restore *restore, const char *disk, char ret[PATH_MAX + 64])
{
	snprintf(ret, PATH_MAX + 64, "%s/%s.qcow2", restore->folder, disk);
}

static enum exit_code read_backup(struct restore *restore, const char *folder)
{
	const char *missing = image_missing_program(), *end;
	char path[PATH_MAX + 64];
	int count = 0;

	if (missing)
		return cli_error(0, NULL, "there is no %s", missing);
	if (!realpath(folder, restore->folder))
		return cli_error(errno, NULL, "cannot read the backup '%s'", folder);
	end = strrchr(restore->folder, '.');
	if (end && strcmp(end, BACKUP_UNFINISHED) == 0)
		return cli_error(0, "take another one", "the backup '%s' is not whole", folder);
	/* domain.xml: if the XML names the place of a TPM, which an older relevo would not find. */
	snprintf(path, sizeof(path), "%s/domain.xml", restore->folder);
	if (access(path, F_OK) < 0)
		snprintf(path, sizeof(path), "%s/guest.xml", restore->folder);
	restore->text = file_text(path, DOMAIN_XML_MAX, &restore->size);
	if (!restore->text)
		return cli_error(errno, "name the folder that relevo backup has printed",
			"'%s' is no backup: cannot read '%s'", folder, path);
	if (guest_xml_read(restore->text, restore->size, &restore->guest) < 0)
		return cli_error(0, NULL, "'%s' is not the XML of a guest", path);
	for (int i = 0; i < restore->guest.count; i++) {
		name_image(restore, restore->guest.disks[i].name, path);
		if (access(path, R_OK) == 0)
			restore->guest.disks[count++] = restore->guest.disks[i];
	}
	restore->guest.count = count;
	return EXIT_OK;
}

static struct guest_xml_disk *find_disk(struct restore *restore, const char *word, size_t length)
{
	for (int i = 0; i < restore->guest.count; i++)
		if (strlen(restore->guest.disks[i].name) == length &&
			memcmp(restore->guest.disks[i].name, word, length) == 0)
			return &restore->guest.disks[i];
	return NULL;
}

/* Names those that there are. */
static enum exit_code refuse_disk(const struct restore *restore, const char *word)
{
	char hint[NAME_LIST_MAX] = "";

	for (int i = 0; i < restore->guest.count; i++)
		name_list_add(hint, "it has ", restore->guest.disks[i].name);
	return cli_error(0, *hint ? hint : NULL, "the backup has no disk for '%s'", word);
}

/* Reads "vda=/dev/vg/copy". */
static enum exit_code take_place(struct restore *restore, const char *word)
{
	const char *place = strchr(word, '=');
	struct guest_xml_disk *disk =
		place ? find_disk(restore, word, (size_t)(place - word)) : NULL;
	struct stat seen;

	if (!place && stat(word, &seen) == 0 && S_ISDIR(seen.st_mode))
		return cli_error(0, "name one: each is the guest at another moment",
			"'%s' is one folder too many", word);
	if (!place || place[1] != '/' || strlen(place) > PATH_MAX)
		return cli_error(0, "vda=/srv/guests/copy.qcow2, say",
			"'%s' is not DISK=PLACE with an absolute path", word);
	if (!disk)
		return refuse_disk(restore, word);
	snprintf(disk->place, sizeof(disk->place), "%s", place + 1);
	disk->named = true;
	disk->block = stat(disk->place, &seen) == 0 && S_ISBLK(seen.st_mode);
	if (disk->block || strcmp(disk->format, "qcow2") != 0)
		snprintf(disk->format, sizeof(disk->format), "raw");
	return EXIT_OK;
}

static bool is_one_place(const struct guest_xml_disk *one, const struct guest_xml_disk *other)
{
	struct stat first, second;

	if (strcmp(one->place, other->place) == 0)
		return true;
	if (stat(one->place, &first) < 0 || stat(other->place, &second) < 0)
		return false;
	return S_ISBLK(first.st_mode)
		       ? S_ISBLK(second.st_mode) && first.st_rdev == second.st_rdev
		       : first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

/* Each disk needs a place, and none that another one has. */
static enum exit_code compare_places(const struct guest_xml *guest)
{
	for (int i = 0; i < guest->count; i++) {
		const struct guest_xml_disk *disk = &guest->disks[i];

		if (!*disk->place)
			return cli_error(0, "--disks=FOLDER, or DISK=PLACE for each",
				"there is no place for disk '%s'", disk->name);
		for (int j = 0; j < i; j++)
			if (is_one_place(&guest->disks[j], disk))
				return cli_error(0, NULL,
					"disks '%s' and '%s' would both go to '%s'",
					guest->disks[j].name, disk->name, disk->place);
	}
	return EXIT_OK;
}

/* All disks go to files in the folder, unless one has a place of its own; or to where they were. */
static enum exit_code place_disks(struct restore *restore, char *const words[])
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < restore->guest.count; i++) {
		struct guest_xml_disk *disk = &restore->guest.disks[i];

		if (options.disks) {
			disk->block = false;
			snprintf(disk->format, sizeof(disk->format), "%s",
				disk->shareable ? "raw" : "qcow2");
			if (snprintf(disk->place, sizeof(disk->place), "%s/%s-%s.%s", options.disks,
				    restore->guest.name, disk->name,
				    disk->format) >= (int)sizeof(disk->place))
				return cli_error(
					ENAMETOOLONG, NULL, "cannot use '%s'", options.disks);
		} else if (restore->second) {
			*disk->place = '\0';
		}
	}
	while (code == EXIT_OK && *words)
		code = take_place(restore, *words++);
	return code == EXIT_OK ? compare_places(&restore->guest) : code;
}

/* Beside what the first guest has, with another name; "" stays. */
static void name_beside(char *path, size_t size, const char *name, const char *end)
{
	char *slash = strrchr(path, '/');

	if (slash)
		snprintf(slash + 1, size - (size_t)(slash + 1 - path), "%s%s", name, end);
}

/* Gives a guest beside the first one all that must differ. */
static void name_second(struct guest_xml *guest, const char *name)
{
	struct domain_firmware *firmware = &guest->firmware;

	snprintf(guest->name, sizeof(guest->name), "%s", name);
	guest_new_uuid(guest->uuid);
	name_beside(firmware->variables, sizeof(firmware->variables), name, "_VARS.fd");
	if (firmware->kind == DOMAIN_TPM_FILE) {
		name_beside(firmware->tpm, sizeof(firmware->tpm), name, "_TPM");
	} else if (*firmware->tpm) {
		firmware->kind = DOMAIN_TPM_LIBVIRTS;
		snprintf(
			firmware->tpm, sizeof(firmware->tpm), DOMAIN_TPM_FOLDER "/%s", guest->uuid);
	}
}

static enum exit_code name_guest(struct restore *restore)
{
	struct guest_xml *guest = &restore->guest;

	if (!options.name || strcmp(options.name, guest->name) == 0)
		return EXIT_OK;
	if (strchr(options.name, '/') || strlen(options.name) >= sizeof(guest->name) - 16)
		return cli_error(0, NULL, "'%s' cannot be a guest's name", options.name);
	restore->second = true;
	name_second(guest, options.name);
	return EXIT_OK;
}

/*
 * Passes the XML of a guest to the helper, in a file that is the caller's for a moment. 0, or
 * -errno and why.
 */
static int pass_xml(const struct restore *restore, const char *verb, const struct guest_xml *guest,
	bool second, bool start, struct answer *answer)
{
	auto_free char *text = guest_xml_write(restore->text, restore->size, guest, second);
	char path[] = "/run/relevo-restore.XXXXXX";
	const char *fields[] = { verb, "qemu:///system", "", guest->name, path,
		start ? "start" : "", NULL };
	struct deadline deadline = deadline_start(START_TIMEOUT);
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

/* Notes the first file that the guest needs to start, and that neither the host nor the backup has.
 */
static void find_missing(const struct domain_rest *rest, void *data)
{
	struct missing *missing = data;

	if (!rest->needed || *missing->what || access(rest->path, F_OK) == 0)
		return;
	memcpy(missing->what, rest->what, sizeof(missing->what));
	snprintf(missing->path, sizeof(missing->path), "%s", rest->path);
}

/* A guest that cannot start here can be defined all the same, for somebody to change it. */
static enum exit_code check_definition(const struct restore *restore)
{
	static struct guest_xml other;
	struct answer answer;
	char name[64] = "relevo-";
	int r;

	guest_new_uuid(name + strlen(name));
	other = restore->guest;
	name_second(&other, name);
	r = pass_xml(restore, "try", &other, true, false, &answer);
	return r == 0 ? EXIT_OK
		      : cli_error(0, NULL, "libvirt would not define guest '%s': %s",
				restore->guest.name, answer.text);
}

/* All that libvirt would refuse is found before the first disk is written. */
static enum exit_code check_start(const struct restore *restore)
{
	static const char hint[] = "--stopped restores it without a start";
	const char *name = restore->guest.name;
	struct missing missing = { .what = "" };
	struct answer answer;

	if (restore->clustered)
		return EXIT_OK;
	if (!options.stopped)
		domain_backup_rest(restore->text, restore->size, find_missing, &missing);
	if (*missing.what)
		return cli_error(0, hint, "guest '%s' cannot start here: there is no '%s' (its %s)",
			name, missing.path, missing.what);
	if (pass_xml(restore, "check", &restore->guest, restore->second, true, &answer) == 0)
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

/* Nothing uses the guest's disks, nor the places that they go to. */
static enum exit_code check_use(struct restore *restore, long patience)
{
	struct deadline deadline = deadline_in(patience);
	enum exit_code code = restore_check_use(restore, &deadline);

	if (code == EXIT_OK)
		code = check_start(restore);
	if (code == EXIT_OK)
		code = restore_check_firmware(restore);
	return code == EXIT_OK ? check_places(restore) : code;
}

/* That is as much to read as the images are large, so it comes after all other checks. */
static enum exit_code check_sums(const struct restore *restore)
{
	char why[REASON_MAX];

	cli_report(restore->guest.name, "comparing checksums");
	if (image_check_sums(restore->folder, why) == 0)
		return EXIT_OK;
	return cli_error(
		0, "take another one", "the backup '%s' is damaged: %s", restore->folder, why);
}

/* Writes all disks before one of them takes the place of what was there. */
static enum exit_code write_disks(struct restore *restore)
{
	const struct guest_xml *guest = &restore->guest;
	char image[PATH_MAX + 64], what[320], why[REASON_MAX];
	sigset_t all, before;
	int r = 0, i;

	restore_place_catch();
	for (i = 0; r == 0 && i < guest->count; i++) {
		name_image(restore, guest->disks[i].name, image);
		snprintf(what, sizeof(what), "%s: disk %s", guest->name, guest->disks[i].name);
		r = restore_place_write(&guest->disks[i], image, what, why);
	}
	if (r < 0)
		cli_error(0, NULL, "cannot write '%s': %s", guest->disks[i - 1].place, why);
	/* Either all disks are the backup's, or none. */
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &before);
	for (int j = 0; j < i; j++) {
		int ended = restore_place_end(&guest->disks[j], r == 0, restore->replace);

		if (r == 0 && ended < 0) {
			r = ended;
			cli_error(-r, NULL, "cannot write '%s'", guest->disks[j].place);
		}
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	return r < 0 ? EXIT_PROBLEM : EXIT_OK;
}

static enum exit_code define_guest(const struct restore *restore)
{
	struct answer answer;

	if (pass_xml(restore, "define", &restore->guest, restore->second, !options.stopped,
		    &answer) == 0)
		return EXIT_OK;
	cli_error(0, "its disks are restored", "cannot %s guest '%s': %s",
		options.stopped ? "define" : "start", restore->guest.name, answer.text);
	return EXIT_PROBLEM;
}

static enum exit_code bring_up(const struct restore *restore)
{
	enum exit_code code = restore_write_firmware(restore);

	if (code != EXIT_OK)
		return code;
	if (!restore->clustered) {
		code = define_guest(restore);
		if (code == EXIT_OK)
			cli_report(restore->guest.name, "restored%s%s",
				options.stopped ? "" : ", and runs",
				restore->second
					? "; its network cards are unplugged (virsh domif-setlink plugs one in)"
					: "");
		return code;
	}
	cli_report(restore->guest.name,
		"its disks are restored; the cluster starts it, with the file that its resource names, after");
	printf("crm_resource --resource %s --meta --delete-parameter target-role\n",
		restore->resource);
	return EXIT_OK;
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct restore restore;
	long patience = deadline_left(deadline);
	enum exit_code code = read_backup(&restore, operands[0]);

	restore.replace = options.replace;
	/* Whether the guest is stopped is for the running cluster to say, not for a file. */
	unsetenv("CIB_file");
	unsetenv("CIB_shadow");
	if (code == EXIT_OK)
		code = name_guest(&restore);
	if (code == EXIT_OK)
		code = place_disks(&restore, operands + 1);
	if (code == EXIT_OK)
		code = check_use(&restore, patience);
	if (code == EXIT_OK)
		code = check_sums(&restore);
	/* Of large disks that took an hour, in which somebody may have started the guest. */
	if (code == EXIT_OK)
		code = check_use(&restore, patience);
	if (code == EXIT_OK)
		code = write_disks(&restore);
	if (code == EXIT_OK)
		code = bring_up(&restore);
	free(restore.text);
	return code;
}

const struct subcommand restore_subcommand = {
	.name = "restore",
	.operands = "BACKUP [DISK=PLACE ...]",
	.least = 1,
	.most = 1 + GUEST_XML_DISKS,
	.summary = "Bring a guest back from a backup of relevo backup",
	.text = "BACKUP is the folder that relevo backup has printed. The guest is restored in its place, or with --name beside the one that it was taken from. A disk goes to PLACE, which is a file or a block device, else to the folder of --disks, else to where it was. No disk is written that something uses. Then the guest is defined in libvirt and started, unless a cluster's resource runs it: the cluster then starts it.",
	.options = rows,
	.run = run,
};
