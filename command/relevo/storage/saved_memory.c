// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * saved_memory: a resumed kernel would write its cached view of the old file systems over the
 * restored ones. The files are kept, because the restore may yet fail and leave the old disks.
 */
#include "storage/saved_memory.h"

#include "base/file.h"
#include "base/helper.h"
#include "base/mounts.h"
#include "base/parallel.h"
#include "cib/run_record.h"
#include "cli/common.h"
#include "cluster/session.h"
#include "remote/cib_edits.h"

static enum exit_code set_managed_save_aside(const char *uri, const char *name)
{
	const char *fields[] = { "unsave", uri, "", name, NULL };
	const char *note;
	struct answer answer;

	if (helper_ask("backup", fields, NULL, session_deadline(), &answer) < 0)
		return cli_error(0, NULL, "nothing was done: guest '%s': %s", name, answer.text);
	note = strchr(answer.text, '\t');
	if (note)
		cli_report(name, "%s", note + 1);
	return EXIT_OK;
}

static const char *searched_directory;

/* The result is the mount point that is missing, or "". */
static void search_mount(int number, void *result)
{
	(void)number;
	if (!mounts_find_missing(searched_directory, result))
		*(char *)result = '\0';
}

enum exit_code saved_memory_check_visible(const xmlNode *primitive)
{
	const char *const guard = NULL;
	char missing[PATH_MAX] = "";
	int error = 0, r;

	searched_directory = primitive ? cib_parameter(primitive, "snapshot") : "";
	if (!*searched_directory)
		return EXIT_OK;
	r = parallel_guarded(
		search_mount, 1, missing, sizeof(missing), &guard, &error, session_deadline());
	if (r < 0 || error < 0)
		return cli_error(r < 0 ? -r : -error,
			"repair its storage, or run this on another host",
			"nothing was done: cannot look for the saved memory of '%s' in '%s'",
			xml_get(primitive, "id"), searched_directory);
	if (!*missing)
		return EXIT_OK;
	return cli_error(0, "mount it, or run this on another host",
		"nothing was done: '%s' of /etc/fstab is not mounted, and may have the saved memory of '%s'",
		missing, xml_get(primitive, "id"));
}

/* Without the copy of its record, the file is resumed again if it is renamed back. */
static enum exit_code set_file_aside(const char *name, const char *directory)
{
	const char *path = arena_printf("%s/%s.state", directory, name);
	const char *unused = arena_printf("%s.unused", path);
	int r;

	if (rename(path, unused) < 0)
		return errno == ENOENT
			       ? EXIT_OK
			       : cli_error(errno, "remove it",
					 "nothing was done: cannot rename the saved memory '%s'",
					 path);
	r = file_sync_folder(unused);
	if (r < 0)
		return cli_error(-r, NULL, "cannot flush the renaming of '%s'", path);
	file_remove(arena_printf("%s" RUN_RECORD_SUFFIX, path));
	cli_report(name, "boots at its next start; its saved memory is now '%s'", unused);
	return EXIT_OK;
}

static bool may_have_memory(const xmlNode *primitive)
{
	return primitive && cib_kind(primitive) == KIND_GUEST &&
	       (*cib_parameter(primitive, "snapshot") || cib_meta(primitive, RUN_RECORD_NAME));
}

struct commands saved_memory_outdate(const xmlNode *resource)
{
	struct commands commands = { 0 };

	cib_each_part (part, resource) {
		const char *directory = cib_parameter(part, "snapshot");
		char *record = arena_alloc(RUN_RECORD_MAX);

		if (!may_have_memory(part))
			continue;
		run_record_create(record);
		shell_append(&commands,
			edit_meta(EDIT_QUIET, xml_get(part, "id"), RUN_RECORD_NAME, record));
		if (*directory)
			cli_report(xml_get(part, "id"),
				"will refuse any saved memory in '%s': remove its .state file there to boot it, or only its .state.run file if you are certain that the recovery leaves its disks as they were",
				directory);
	}
	return commands;
}

/* The new record outdates the files that this host does not see. */
static enum exit_code set_snapshot_aside(const char *name, const char *resource)
{
	xmlDoc *cib = session_cib();
	const xmlNode *primitive;
	const char *directory;
	char why[REASON_MAX];
	enum exit_code code;

	if (!cib)
		return cli_error(0, NULL, "nothing was done: %s", session_why());
	primitive = cib_find_primitive(xmlDocGetRootElement(cib), resource);
	if (saved_memory_check_visible(primitive) != EXIT_OK)
		return EXIT_REFUSED;
	directory = cib_parameter(primitive, "snapshot");
	code = *directory ? set_file_aside(name, directory) : EXIT_OK;
	if (code != EXIT_OK || !may_have_memory(primitive))
		return code;
	if (run_record_renew(resource, true, session_deadline(), why) < 0)
		cli_report(name,
			"remove any saved memory that other hosts have of it, because it cannot be marked as outdated: %s",
			why);
	return EXIT_OK;
}

enum exit_code saved_memory_set_aside(const char *uri, const char *name, const char *resource)
{
	if (*resource && set_snapshot_aside(name, resource) != EXIT_OK)
		return EXIT_REFUSED;
	return set_managed_save_aside(uri, name);
}
