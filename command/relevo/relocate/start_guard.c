// SPDX-License-Identifier: GPL-2.0-or-later
/* start_guard: reads the records of unfinished operations, and their constraints. */
#include "relocate/start_guard.h"

#include <string.h>

#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cib/constraint_lookup.h"
#include "cli/arena.h"
#include "cluster/operation_state.h"
#include "guest/host_list.h"
#include "remote/hold_ban.h"
#include "storage/incomplete_disks.h"

/* relevo remove also takes the name of a VM's file. */
static bool is_subject(const xmlNode *cib, const struct words *primitives, const char *subject)
{
	const char *file = arena_printf("/etc/relevo/%s.xml", subject);

	for (int i = 0; i < primitives->count; i++) {
		const xmlNode *primitive = cib_find_primitive(cib, primitives->word[i]);

		if (primitive && strcmp(cib_parameter(primitive, "config"), file) == 0)
			return true;
	}
	return words_contain(primitives, subject);
}

/* True for a restore or a rollback that was interrupted while all disks were intact. */
static bool is_cancelled_by_start(
	const xmlNode *cib, const struct words *primitives, const struct operation_record *record)
{
	return record->state == OPERATION_INTERRUPTED &&
	       words_contain(&record->notes, REWRITE_NOTE_MARKS) &&
	       is_subject(cib, primitives, record->subject) &&
	       !incomplete_disks_list(cib, record->subject).count;
}

void start_guard_cancel_rewrites(
	const xmlNode *cib, const struct words *primitives, struct operation *start)
{
	struct operations operations;

	operations_read(&operations, cib);
	for (int i = 0; i < operations.count; i++)
		if (is_cancelled_by_start(cib, primitives, &operations.each[i])) {
			operation_supersede_key(start, operations.each[i].key);
			start->is_resumed = true;
		}
	operations_free(&operations);
}

static enum exit_code check_complete(const xmlNode *cib, const struct words *primitives)
{
	struct operations operations;
	enum exit_code code = EXIT_OK;

	operations_read(&operations, cib);
	for (int i = 0; i < operations.count && code == EXIT_OK; i++) {
		const struct operation_record *record = &operations.each[i];
		const char *subcommand = record->command.count ? record->command.word[0] : "";

		if (is_cancelled_by_start(cib, primitives, record))
			continue;
		if ((operation_overwrites_disks(record) || strcmp(subcommand, "remove") == 0) &&
			is_subject(cib, primitives, record->subject))
			code = cli_error(0,
				record->state == OPERATION_RUNNING
					? "wait for it"
					: "relevo status shows how to finish it",
				"the disks of '%s' may be incomplete, because relevo %s has not finished",
				record->subject, subcommand);
	}
	operations_free(&operations);
	for (int i = 0; i < primitives->count && code == EXIT_OK; i++)
		if (incomplete_disks_list(cib, primitives->word[i]).count)
			code = cli_error(0, "relevo status shows what to do",
				"a restore or a rollback has partly overwritten the disks of '%s'",
				primitives->word[i]);
	return code;
}

static bool is_banned(const xmlNode *cib, const char *resource)
{
	return xml_child_by_id(xml_child(cib_configuration(cib), "constraints"), "rsc_location",
		arena_printf(CONSTRAINT_RESTORE "%s", resource));
}

enum exit_code start_guard_delete_stale_bans(const xmlNode *cib, const struct words *primitives)
{
	for (int i = 0; i < primitives->count; i++) {
		const char *id = primitives->word[i];
		const xmlNode *primitive = cib_find_primitive(cib, id);
		struct hold_replicas replicas;
		struct words hosts;

		if (!is_banned(cib, id))
			continue;
		replicas = hold_replicas_of(primitive);
		hosts = host_list_holders(primitive);
		if (check_complete(cib, primitives) != EXIT_OK ||
			hold_ban_delete_stale(id, &replicas, &hosts) != EXIT_OK)
			return EXIT_REFUSED;
	}
	return EXIT_OK;
}

enum exit_code start_guard_check(const xmlNode *cib, const struct words *primitives)
{
	enum exit_code code = check_complete(cib, primitives);

	for (int i = 0; i < primitives->count && code == EXIT_OK; i++)
		if (is_banned(cib, primitives->word[i]))
			code = cli_error(0,
				"if none runs on any host, relevo doctor shows how to go on",
				"a restore or a backup is using the disks of '%s'",
				primitives->word[i]);
	return code;
}
