// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * disk_rewrite: the record's note tells a repeated command that the first one has stopped the VM.
 */
#include "relocate/disk_rewrite.h"

#include "balancing/served.h"
#include "cli/common.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/conflicts.h"
#include "cluster/data_records.h"
#include "cluster/host_health/host_report.h"
#include "cluster/session.h"
#include "relocate/role_wait.h"
#include "remote/volume_hold.h"
#include "storage/incomplete_disks.h"
#include "storage/saved_memory.h"

#define NOTE_STARTS "start"

/* A restore needs no ssh, so it cannot test the locks on other hosts. */
static enum exit_code check_other_commands(const xmlNode *cib, const char *resource)
{
	return conflicts_check(cib,
		&(struct intent){ .kind = INTENT_REWRITE, .resources = { &resource, 1 } }, NULL);
}

enum exit_code disk_rewrite_begin(struct disk_rewrite *ret, const char *resource, const char *topic)
{
	const xmlNode *primitive;
	const char *hang;
	xmlDoc *cib = session_cib();

	if (!cib)
		return cli_error(0, cluster_hint(session_error()), "cannot read resource '%s': %s",
			resource, session_why());
	primitive = cib_find_primitive(xmlDocGetRootElement(cib), resource);
	/* Such a host cannot tell whether it has a disk open, which is asked only after the stop.
	 */
	hang = host_report_hang(primitive, NULL);
	if (hang)
		return cli_error(0, HANG_HINT, "nothing was done to '%s': %s", resource, hang);
	if (overlay_record_allow_rewrite(primitive) != EXIT_OK ||
		saved_memory_check_visible(primitive) != EXIT_OK)
		return EXIT_REFUSED;
	*ret = (struct disk_rewrite){ .resource = resource,
		.operation = operation_new(cib, "vm", resource, topic),
		.incomplete = incomplete_disks_list(xmlDocGetRootElement(cib), resource) };
	ret->exists = primitive;
	ret->is_wanted = primitive && !served_is_stopped(primitive);
	ret->may_be_damaged = ret->operation->is_resumed &&
			      !words_contain(&ret->operation->earlier_notes, REWRITE_NOTE_MARKS);
	ret->starts = !primitive || words_contain(&ret->operation->earlier_notes, NOTE_STARTS);
	if (ret->starts)
		words_add(&ret->operation->notes, NOTE_STARTS);
	return check_other_commands(xmlDocGetRootElement(cib), resource);
}

void disk_rewrite_keep_generation(struct disk_rewrite *rewrite)
{
	rewrite->keeps_generation = true;
	cli_report(rewrite->resource,
		"will stay stopped: before you start it, write a new UUID into its <genid> on all hosts, so that Windows notices its older data");
}

/* --yes agrees to the loss of this VM's data, and not to the fencing of its host. */
static enum exit_code begin_stop(struct role_change *ret, const struct disk_rewrite *rewrite)
{
	enum exit_code code = role_change_begin(ret, rewrite->resource);

	ret->spares_hosts = true;
	return code;
}

enum exit_code disk_rewrite_check_stop(const struct disk_rewrite *rewrite, bool may_start)
{
	struct role_change change;
	enum exit_code code = begin_stop(&change, rewrite);

	change.is_confirmed = true; /* the caller asks */
	change.is_restart = may_start && !rewrite->keeps_generation;
	return code == EXIT_OK ? role_change_check(&change, false) : code;
}

void disk_rewrite_record(struct disk_rewrite *rewrite)
{
	operation_record(rewrite->operation, session_self());
}

void disk_rewrite_note(struct disk_rewrite *rewrite, const char *note)
{
	if (!words_contain(&rewrite->operation->notes, note)) {
		words_add(&rewrite->operation->notes, note);
		rewrite->operation->is_recorded = false;
	}
	disk_rewrite_record(rewrite);
}

static void note_stop(struct disk_rewrite *rewrite)
{
	struct operation *operation = rewrite->operation;

	if (rewrite->is_wanted && !rewrite->starts)
		words_add(&operation->notes, NOTE_STARTS);
	if (!rewrite->may_be_damaged)
		words_add(&operation->notes, REWRITE_NOTE_MARKS);
	rewrite->starts |= rewrite->is_wanted;
	rewrite->has_stopped = true;
	disk_rewrite_record(rewrite);
}

/* What another administrator has done meanwhile counts. */
static enum exit_code check_role_again(struct disk_rewrite *rewrite, const xmlNode *cib)
{
	const xmlNode *primitive = cib_find_primitive(cib, rewrite->resource);
	bool is_wanted = primitive && !served_is_stopped(primitive);

	if (is_wanted && !rewrite->is_wanted)
		return cli_error(0, "run the command again", "someone has started '%s' meanwhile",
			rewrite->resource);
	rewrite->is_wanted = is_wanted;
	return EXIT_OK;
}

enum exit_code disk_rewrite_stop(struct disk_rewrite *rewrite)
{
	struct role_change change;
	enum exit_code code = begin_stop(&change, rewrite);

	/* The question and the verification have taken time. */
	if (code == EXIT_OK)
		code = role_change_check_managed(&change);
	if (code == EXIT_OK)
		code = check_other_commands(change.cib, rewrite->resource);
	if (code == EXIT_OK)
		code = check_role_again(rewrite, change.cib);
	if (code != EXIT_OK)
		return code;
	note_stop(rewrite);
	code = role_change_request(&change, false);
	if (code == EXIT_OK)
		code = role_change_await(&change, false);
	/* The stop may have been the first to see an overlay. */
	if (code == EXIT_OK && overlay_record_allow_rewrite(cib_find_primitive(
				       change.cib, rewrite->resource)) != EXIT_OK)
		return EXIT_PROBLEM;
	return code;
}

enum exit_code disk_rewrite_mark(struct disk_rewrite *rewrite, const struct words *disks)
{
	char why[REASON_MAX];

	if (rewrite->has_written)
		return EXIT_OK;
	/* A simultaneous restore that did not get the ban may have replaced the record. */
	rewrite->operation->is_recorded = false;
	disk_rewrite_record(rewrite);
	rewrite->has_written = true;
	rewrite->written = *disks;
	if (incomplete_disks_mark(rewrite->resource, disks, why) == 0)
		return EXIT_OK;
	cli_error(0, "try again when the cluster answers and has quorum",
		"cannot mark the disks of '%s' as incomplete: %s", rewrite->resource, why);
	return EXIT_PROBLEM;
}

/* Another record takes over, because repeating this command would lose what the VM writes next. */
static enum exit_code finish_and_start(const struct disk_rewrite *rewrite)
{
	struct operation *start = operation_new(NULL, "vm", rewrite->resource, "restart");
	enum exit_code code;

	start->command = words_split(arena_printf("start %s", rewrite->resource));
	operation_record(start, session_self());
	operation_finish(rewrite->operation);
	if (!volume_hold_end()) {
		operation_abandon(start);
		return EXIT_PROBLEM;
	}
	role_options.yes = true;
	code = role_change_run(rewrite->resource, true);
	operation_abandon(start); /* a start that was requested has deleted it */
	return code == EXIT_OK ? EXIT_OK : EXIT_PROBLEM;
}

static enum exit_code clear_marks(const struct disk_rewrite *rewrite)
{
	char why[REASON_MAX];

	if (incomplete_disks_clear(rewrite->resource, &rewrite->written, why) < 0)
		return cli_error(0, NULL,
			"the disks of '%s' are written, but still marked as incomplete: %s",
			rewrite->resource, why);
	for (int i = 0; i < rewrite->incomplete.count && rewrite->written.count; i++)
		if (!words_contain(&rewrite->written, rewrite->incomplete.word[i]))
			return cli_error(0, "restore a backup that has this disk",
				"an earlier command has left disk %s of '%s' incomplete",
				rewrite->incomplete.word[i], rewrite->resource);
	return EXIT_OK;
}

/* True if a command that runs on another host has replaced the record. */
static bool is_taken_over(const struct operation *operation)
{
	xmlDoc *cib = session_cib();

	if (!cib)
		return false;
	for (const struct activity *one = activities_read(xmlDocGetRootElement(cib)); one;
		one = one->next)
		if (one->kind <= ACTIVITY_OPERATION && one->state == OPERATION_RUNNING &&
			strcmp(one->record.key, operation->key) == 0)
			return !host_name_equal(one->owner, session_self());
	return false;
}

static enum exit_code end_after_failure(
	struct disk_rewrite *rewrite, enum exit_code code, bool may_start)
{
	struct operation *operation = rewrite->operation;

	if (!operation->lease) /* nothing was recorded */
		return code;
	if (rewrite->has_written || rewrite->incomplete.count || rewrite->may_be_damaged) {
		operation_abandon(operation);
		cli_report(rewrite->resource,
			"incomplete, so the VM stays stopped; relevo status shows how to finish");
		return EXIT_PROBLEM;
	}
	if (is_taken_over(operation)) {
		operation_abandon(operation);
		return EXIT_PROBLEM;
	}
	/* The earlier command may have replaced the data, or have left its ban. */
	if (operation->is_resumed && !rewrite->is_wanted && !(rewrite->starts && may_start)) {
		operation_abandon(operation);
		cli_report(rewrite->resource,
			"its disks are intact, and it stays stopped; repeat the command, or cancel it with relevo start");
		return EXIT_PROBLEM;
	}
	operation->superseded = "";
	if (!rewrite->has_stopped || !rewrite->starts) {
		operation_finish(operation);
		return code;
	}
	cli_report(rewrite->resource, "its disks are unchanged, so it is started again");
	finish_and_start(rewrite);
	return EXIT_PROBLEM;
}

/* So that relevo status reports the ban and the primary replica that stay behind. */
static enum exit_code leave_record(struct disk_rewrite *rewrite, bool is_complete)
{
	struct operation *operation = rewrite->operation;
	bool is_untouched = !operation->lease && !rewrite->may_be_damaged;

	if (is_complete || is_untouched)
		disk_rewrite_note(rewrite, REWRITE_NOTE_MARKS);
	disk_rewrite_record(rewrite);
	operation_abandon(operation);
	return EXIT_PROBLEM;
}

enum exit_code disk_rewrite_end(struct disk_rewrite *rewrite, enum exit_code code, bool may_start)
{
	may_start = may_start && !rewrite->keeps_generation;
	if (rewrite->operation && code == EXIT_OK)
		code = clear_marks(rewrite);
	if (rewrite->operation && code == EXIT_OK && rewrite->starts && may_start)
		return finish_and_start(rewrite);
	if (!volume_hold_end())
		return rewrite->operation ? leave_record(rewrite, code == EXIT_OK) : EXIT_PROBLEM;
	if (!rewrite->operation)
		return code;
	if (code != EXIT_OK)
		return end_after_failure(rewrite, code, may_start);
	rewrite->starts = false;
	operation_finish(rewrite->operation);
	return EXIT_OK;
}

bool disk_rewrite_needs_marks(const struct disk_rewrite *rewrite)
{
	return rewrite->incomplete.count || rewrite->has_stopped || rewrite->has_written ||
	       words_contain(&rewrite->operation->earlier_notes, REWRITE_NOTE_MARKS);
}
