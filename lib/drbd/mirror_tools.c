// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror_tools: runs DRBD's tools for a mirror: drbdsetup works on what the kernel has, drbdadm on
 * what is configured.
 */
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/process.h"
#include "drbd.h"
#include "mirror_tools.h"

/* Of drbdsetup show and drbdadm dump: options of each volume, and of each of its peers. */
#define OUTPUT_MAX (DRBD_VOLUMES * (DRBD_PEERS + 1) * 512)

/* Of a tool's command, with the NULL at its end. */
#define WORDS_MAX 10

/* drbdsetup's exit code if no UpToDate data can be reached (drbdsetup.c of 8.4 and 9.22). */
#define EXIT_NO_UPTODATE 17

/* For one call of a tool that only reads, or sets what DRBD need not ask its peer for. */
#define QUICK(mirror, deadline) deadline_within(deadline, tool_timeout(mirror))

static long tool_timeout(const struct mirror *mirror)
{
	return mirror->tool_timeout > MIRROR_TOOL_TIMEOUT ? mirror->tool_timeout
							  : MIRROR_TOOL_TIMEOUT;
}

/* Sets `why` to "WHAT: REASON", or "WHAT" if the reason is empty, and returns `error`. */
static int fail(struct mirror *mirror, int error, const char *what, const char *reason)
{
	snprintf(mirror->why, sizeof(mirror->why), "%s%s%s", what, *reason ? ": " : "", reason);
	return error;
}

/* Runs a tool. Its exit code or -errno; with `ret_text` also its whole output, to be freed. */
static int run_tool(struct mirror *mirror, struct child *child, const char *const words[],
	const struct deadline *deadline, char **ret_text)
{
	size_t size;
	int r;

	child->argv = words;
	child->guard = mirror->guard;
	r = ret_text ? child_capture(child, deadline, OUTPUT_MAX, ret_text, &size)
		     : child_run(child, deadline);
	child->argv = NULL;
	if (r == -ENOENT || r == -EACCES)
		return fail(mirror, -ENOEXEC, words[0], "is not installed");
	if (r == -EBUSY)
		return fail(
			mirror, -ETIMEDOUT, words[0], "an earlier one hangs and cannot be killed");
	if (r == -ETIMEDOUT)
		return fail(mirror, r, words[0],
			child->abandoned ? "it hangs and cannot be killed"
					 : "it did not finish in time");
	return r < 0 ? fail(mirror, r, words[0], strerror(-r)) : child->status;
}

/* True if /sys/block has a device of DRBD's, or cannot be read. */
static bool may_have_device(void)
{
	DIR *folder = opendir("/sys/block");
	bool found = !folder;
	struct dirent *entry;

	while (!found && (entry = readdir(folder)))
		found = strncmp(entry->d_name, "drbd", 4) == 0;
	if (folder)
		closedir(folder);
	return found;
}

/* True if some volume may be up. /proc/drbd of a module 9 does not list them. */
static bool may_have_volume(const char *proc)
{
	if (drbd_parse_version(proc) >> 16 >= 9)
		return may_have_device();
	return drbd_count_devices(proc) > 0;
}

/* For a tool that has failed: why it says so. */
static int fail_tool(struct mirror *mirror, const char *what, const struct child *child)
{
	struct drbd_complaint complaint;

	drbd_complaint_parse(child->errors, &complaint);
	return fail(mirror, -EIO, what, complaint.words);
}

/* Runs drbdsetup events2, whose output goes to `lines`. 0 or -errno. */
static int run_events(struct mirror *mirror, const struct deadline *deadline, struct lines *lines)
{
	const char *words[] = { "drbdsetup", "events2", "--now", "--statistics", mirror->resource,
		NULL };
	struct child child = { .take = lines_add, .data = lines };
	int r = run_tool(mirror, &child, words, QUICK(mirror, deadline), NULL);

	return r > 0 ? fail_tool(mirror, "drbdsetup events2", &child) : r;
}

static int read_events(struct mirror *mirror, const struct deadline *deadline)
{
	struct drbd_events events;
	int r;

	drbd_events_begin(&events, mirror->resource);
	r = run_events(mirror, deadline, &events.lines);
	if (r < 0)
		return r;
	r = drbd_events_end(&events, &mirror->drbd);
	return r < 0 ? fail(mirror, r, "drbdsetup events2",
			       r == -E2BIG ? "it has too many volumes or peers"
					   : "its output cannot be parsed")
		     : r;
}

int mirror_look(struct mirror *mirror, bool by_name, const struct deadline *deadline)
{
	auto_free char *proc = malloc(DRBD_PROC_MAX);
	int r = proc ? drbd_read_proc(proc, DRBD_PROC_MAX) : -ENOMEM, devices;
	struct drbd volumes;

	if (r < 0)
		return fail(mirror, r, DRBD_PROC, strerror(-r));
	mirror->version = drbd_parse_version(proc);
	if (!*proc)
		return 0;
	devices = drbd_count_devices(proc);
	/* One more may be a volume that was added to this mirror. */
	by_name |= mirror->devices && mirror->devices != devices;
	mirror->devices = devices;
	if (!by_name && mirror->count && mirror->version >> 8 == 0x0804) {
		r = drbd_parse_proc(proc, mirror->minors, mirror->count, &mirror->drbd);
		if (r == 1)
			return r;
	}
	r = read_events(mirror, deadline);
	if (r == -ENOEXEC && !mirror->count && !may_have_volume(proc))
		return 0; /* no tools, and nothing that they could have brought up */
	if (r == 1) {
		mirror->count = mirror->drbd.volumes;
		memcpy(mirror->minors, mirror->drbd.minors, sizeof(mirror->minors));
	}
	/* Of 8.4 only /proc/drbd has the role of each volume, and how far a resync has come. */
	if (r == 1 && drbd_parse_proc(proc, mirror->minors, mirror->count, &volumes) == 1) {
		mirror->drbd.mixed = volumes.mixed;
		mirror->drbd.resync = volumes.resync;
	}
	return r;
}

int mirror_count_primaries(struct mirror *mirror, const struct deadline *deadline)
{
	struct drbd_primaries primaries = { .volumes = 0 };
	struct lines lines = { .take = drbd_count_primaries, .data = &primaries };
	int r;

	mirror->resource = NULL; /* all of them */
	r = run_events(mirror, deadline, &lines);
	return r < 0 ? r : primaries.volumes;
}

/* True if some peer with a copy of the data has the fencing policy dont-care, by drbdsetup show. */
static bool has_careless_copy(const struct drbd *drbd, const char *text)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!drbd->peer[i].client &&
			drbd_show_peer_policy(text, drbd->peer[i].id).dont_care)
			return true;
	return false;
}

int mirror_read_policy(
	struct mirror *mirror, const struct drbd_peer *peer, const struct deadline *deadline)
{
	const char *words[] = { "drbdsetup", "show", "--show-defaults", mirror->resource, NULL };
	auto_free char *text = NULL;
	struct child child = { 0 };
	struct drbd_policy policy;
	int r = run_tool(mirror, &child, words, QUICK(mirror, deadline), &text);

	if (r > 0)
		return fail_tool(mirror, "drbdsetup show", &child);
	if (r < 0)
		return r;
	policy = drbd_show_policy(text);
	mirror->dont_care = policy.dont_care &&
			    (mirror->drbd.peers < 2 || has_careless_copy(&mirror->drbd, text));
	mirror->quorum = policy.quorum;
	if (peer && mirror->drbd.peers > 1)
		policy = drbd_show_peer_policy(text, peer->id);
	mirror->two_primaries = policy.two_primaries;
	mirror->protocol = policy.protocol;
	mirror->congestion = policy.congestion;
	return 0;
}

int mirror_read_version(struct mirror *mirror)
{
	char proc[256];
	int r = drbd_read_proc(proc, sizeof(proc));

	mirror->version = drbd_parse_version(proc);
	return r;
}

int mirror_load_module(struct mirror *mirror, const struct deadline *deadline)
{
	const char *words[] = { "modprobe", "drbd", NULL };
	struct child child = { 0 };
	int r = 0;

	if (access(DRBD_PROC, F_OK) < 0)
		r = run_tool(mirror, &child, words, deadline, NULL);
	if (r > 0)
		r = fail(mirror, -ENODEV, "modprobe", child.error);
	return r < 0 ? r : mirror_read_version(mirror);
}

/* What is wrong with the file itself, which drbdadm does not say; or NULL. */
static const char *config_fault(const char *path)
{
	struct stat seen;

	if (stat(path, &seen) < 0)
		return strerror(errno);
	return S_ISREG(seen.st_mode) ? NULL : "is not a file";
}

/* Sets `why` and `hint` by what a failed drbdadm wrote to its standard error. */
static int explain_failure(struct mirror *mirror, const char *verb, const char *errors)
{
	struct drbd_complaint complaint;
	/* Only now: a file that hangs must hang the child, not this process. */
	const char *fault = config_fault(mirror->config);
	char what[32];

	if (fault)
		return fail(mirror, -ENOENT, mirror->config, fault);
	drbd_complaint_parse(errors, &complaint);
	mirror->hint = complaint.hint;
	snprintf(what, sizeof(what), "drbdadm %s", verb);
	return fail(mirror, complaint.local ? -ENOENT : -EIO, what, complaint.words);
}

/*
 * Runs drbdadm VERB [OPTION...] RESOURCE[:PEER], with `ret_text` for its output. 0 or -errno.
 */
static int run_drbdadm_for(struct mirror *mirror, const struct drbd_peer *peer, const char *verb,
	const char *const options[], const struct deadline *deadline, char **ret_text)
{
	char object[2 * DRBD_NAME_MAX];
	const char *words[WORDS_MAX] = { "drbdadm", "-c", mirror->config, verb };
	struct child child = { 0 };
	int count = 4, r;

	for (int i = 0; options && options[i]; i++)
		words[count++] = options[i];
	words[count] = peer ? drbd_object(&mirror->drbd, peer, mirror->resource, object)
			    : mirror->resource;
	r = run_tool(mirror, &child, words, deadline, ret_text);
	mirror->hint = NULL;
	return r <= 0 ? r : explain_failure(mirror, verb, child.errors);
}

static int run_drbdadm(struct mirror *mirror, const char *verb, const char *const options[],
	const struct deadline *deadline, char **ret_text)
{
	return run_drbdadm_for(mirror, NULL, verb, options, deadline, ret_text);
}

/* After DRBD has failed to open a disk: names what holds it in the hint. Returns `error`. */
static int name_disk_holder(struct mirror *mirror, int error, const struct deadline *deadline)
{
	static char hint[384];
	struct mirror query = *mirror;
	auto_free char *disks = NULL;
	char holder[256], *rest = NULL;

	if (error != -EIO ||
		!(strstr(mirror->why, "Can not open backing device") ||
			strstr(mirror->why, "Device or resource busy")) ||
		run_drbdadm(&query, "sh-ll-dev", NULL, QUICK(mirror, deadline), &disks) < 0)
		return error;
	for (const char *disk = strtok_r(disks, "\n", &rest); disk;
		disk = strtok_r(NULL, "\n", &rest)) {
		/* DRBD itself holds the other volumes of the resource. */
		if (!opener_find(disk, holder, sizeof(holder)) ||
			strncmp(holder, "device drbd", 11) == 0)
			continue;
		snprintf(hint, sizeof(hint), "something else has the disk %.100s: %.180s%s", disk,
			holder, strncmp(holder, "device md", 9) == 0 ? "; see mdadm --stop" : "");
		mirror->hint = hint;
		break;
	}
	return error;
}

int mirror_adjust(struct mirror *mirror, const struct deadline *deadline)
{
	return name_disk_holder(
		mirror, run_drbdadm(mirror, "adjust", NULL, deadline, NULL), deadline);
}

/* drbdadm of 8.4 cannot leave the network out of adjust. */
int mirror_attach(struct mirror *mirror, const struct deadline *deadline)
{
	static const char *const steps[] = { "new-resource", "new-minor", "attach" };
	static const char *const options[] = { "--skip-net", NULL };
	int r = 0;

	if (mirror_is_9(mirror))
		r = run_drbdadm(mirror, "adjust", options, deadline, NULL);
	else
		for (size_t i = 0; r == 0 && i < ARRAY_SIZE(steps); i++)
			r = run_drbdadm(mirror, steps[i], NULL, deadline, NULL);
	return name_disk_holder(mirror, r, deadline);
}

int mirror_outdate(struct mirror *mirror, const struct deadline *deadline)
{
	return run_drbdadm(mirror, "outdate", NULL, QUICK(mirror, deadline), NULL);
}

int mirror_connect(
	struct mirror *mirror, const struct drbd_peer *peer, const struct deadline *deadline)
{
	return run_drbdadm_for(mirror, peer, "connect", NULL, QUICK(mirror, deadline), NULL);
}

int mirror_disconnect(struct mirror *mirror, const struct deadline *deadline)
{
	return run_drbdadm(mirror, "disconnect", NULL, QUICK(mirror, deadline), NULL);
}

int mirror_dump(struct mirror *mirror, const struct deadline *deadline, char **ret_text)
{
	/* Else it leaves out what DRBD's configuration has in "common". */
	static const char *const options[] = { "--verbose", NULL };
	auto_free char *text = NULL;
	int r = run_drbdadm(mirror, "dump", options, QUICK(mirror, deadline), &text);

	if (r == 0) {
		*ret_text = text;
		text = NULL;
	}
	return r;
}

bool mirror_other_host(const char *dump, const char *self, char name[DRBD_NAME_MAX])
{
	int others = 0;

	for (const char *line = dump; *line; line += *line == '\n') {
		size_t length;

		line += strspn(line, " \t");
		length = strcspn(line, "\n");
		if (length > 5 && strncmp(line, "on ", 3) == 0 && line[length - 1] == '{') {
			size_t size = strcspn(line + 3, " {\n");
			bool mine = strlen(self) == size && strncasecmp(line + 3, self, size) == 0;

			if (!mine && size && size < DRBD_NAME_MAX)
				snprintf(name, DRBD_NAME_MAX, "%.*s", (int)size, line + 3);
			others += !mine;
		} else if (strncmp(line, "floating ", 9) == 0 ||
			   strncmp(line, "stacked-", 8) == 0) {
			return false;
		}
		line += length;
	}
	return others == 1 && *name;
}

bool mirror_read_peer_name(
	struct mirror *mirror, const struct deadline *deadline, char ret[DRBD_NAME_MAX])
{
	auto_free char *dump = NULL;
	char self[256] = "";

	*ret = '\0';
	gethostname(self, sizeof(self) - 1);
	return mirror_dump(mirror, deadline, &dump) == 0 && mirror_other_host(dump, self, ret);
}

int mirror_set_net(struct mirror *mirror, const struct drbd_peer *peer, char protocol,
	char congestion, bool two_primaries, const struct deadline *deadline)
{
	char option[] = "--protocol=?";
	const char *const options[] = { option,
		two_primaries ? "--allow-two-primaries=yes" : "--allow-two-primaries=no",
		congestion == 'p'   ? "--on-congestion=pull-ahead"
		: congestion == 'd' ? "--on-congestion=disconnect"
		: congestion == 'b' ? "--on-congestion=block"
				    : NULL, /* not known: as it is */
		NULL };

	option[sizeof(option) - 2] = protocol;
	return run_drbdadm_for(mirror, peer, "net-options", options, QUICK(mirror, deadline), NULL);
}

int mirror_unfence(struct mirror *mirror, const char *arguments, const struct deadline *deadline)
{
	setenv("OCF_RESKEY_unfence_extra_args", arguments, 1);
	return run_drbdadm(mirror, "unfence-peer", NULL, deadline, NULL);
}

/* Runs drbdsetup VERB OBJECT, which changes the role. Its refusals as mirror_tools.h has them. */
static int run_drbdsetup(struct mirror *mirror, const char *verb, const char *object,
	const struct deadline *deadline)
{
	const char *words[] = { "drbdsetup", verb, object, NULL };
	struct child child = { 0 };
	bool held;
	int r = run_tool(mirror, &child, words, deadline, NULL);

	if (r <= 0)
		return r;
	fail_tool(mirror, "DRBD refuses", &child);
	/*
	 * The kernel adds lines, such as who has a device open, and the first is no longer among
	 * the last ones then. Of "down" the last one may be all that tells. If a secondary is read
	 * "down" fails for want of UpToDate data, and only who has it open tells why.
	 */
	held = strstr(child.first, "held open") || strstr(child.errors, "held open") ||
	       strstr(child.errors, "failed to demote") || strstr(child.errors, " opened by ");
	return held ? -EBUSY : r == EXIT_NO_UPTODATE ? -ENODATA : -EAGAIN;
}

static int run_for_volume(
	struct mirror *mirror, const char *verb, int volume, const struct deadline *deadline)
{
	char minor[16];

	snprintf(minor, sizeof(minor), "%d", mirror->drbd.minors[volume]);
	return run_drbdsetup(mirror, verb, minor, deadline);
}

/* With DRBD 9 a resource has a role; with 8.4 each of its volumes has one, all the same. */
static int change_role(struct mirror *mirror, const char *verb, const struct deadline *deadline)
{
	int r = 0;

	if (mirror_is_9(mirror))
		return run_drbdsetup(mirror, verb, mirror->resource, deadline);
	for (int i = 0; i < mirror->drbd.volumes && r == 0; i++)
		r = run_for_volume(mirror, verb, i, deadline);
	return r;
}

int mirror_primary(struct mirror *mirror, const struct deadline *deadline)
{
	int r = change_role(mirror, "primary", deadline);

	mirror->pending |= r == -ETIMEDOUT;
	return r;
}

int mirror_secondary(struct mirror *mirror, const struct deadline *deadline)
{
	return change_role(mirror, "secondary", QUICK(mirror, deadline));
}

int mirror_outdate_volumes(struct mirror *mirror, const struct deadline *deadline)
{
	int r = 0;

	for (int i = 0; i < mirror->drbd.volumes && r == 0; i++)
		if (mirror->drbd.disks[i] > DRBD_OUTDATED)
			r = run_for_volume(mirror, "outdate", i, QUICK(mirror, deadline));
	return r;
}

int mirror_abandon_io(struct mirror *mirror, const struct deadline *deadline)
{
	static const char *const options[] = { "--force", NULL };
	int r = 0;

	/* While it is connected, DRBD keeps the reads that the peer has refused. */
	if (drbd_is_connected(&mirror->drbd))
		r = run_drbdadm(mirror, "disconnect", options, QUICK(mirror, deadline), NULL);
	for (int i = 0; i < mirror->drbd.volumes && r == 0; i++)
		r = run_for_volume(mirror, "resume-io", i, QUICK(mirror, deadline));
	return r;
}

int mirror_down(struct mirror *mirror, const struct deadline *deadline)
{
	return run_drbdsetup(mirror, "down", mirror->resource, deadline);
}

int mirror_check_devices(struct mirror *mirror)
{
	for (int i = 0; i < mirror->drbd.volumes; i++) {
		char path[32];
		struct stat seen;

		snprintf(path, sizeof(path), "/dev/drbd%d", mirror->drbd.minors[i]);
		if (stat(path, &seen) < 0)
			return fail(mirror, -ENOENT, path, strerror(errno));
		if (!S_ISBLK(seen.st_mode) ||
			seen.st_rdev != makedev(DRBD_MAJOR, (unsigned)mirror->drbd.minors[i]))
			return fail(mirror, -ENXIO, path, "it is not DRBD's");
	}
	return 0;
}

void mirror_opener(const struct mirror *mirror, char *text, size_t size)
{
	snprintf(text, size, "the kernel");
	for (int i = 0; i < mirror->drbd.volumes && strcmp(text, "the kernel") == 0; i++) {
		char name[24];

		snprintf(name, sizeof(name), "drbd%d", mirror->drbd.minors[i]);
		opener_name(name, DRBD_MAJOR, (unsigned)mirror->drbd.minors[i], text, size);
	}
}

bool mirror_is_open(const struct mirror *mirror)
{
	char opener[256];

	if (mirror->drbd.tells_open)
		return mirror->drbd.open;
	mirror_opener(mirror, opener, sizeof(opener));
	return strcmp(opener, "the kernel") != 0;
}
