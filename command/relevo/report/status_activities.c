// SPDX-License-Identifier: GPL-2.0-or-later
/* status_activities: a command can be long, so it is never part of a problem's text. */
#include "report/status_activities.h"

#include <ctype.h>

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cli/quote.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/relocation_state.h"
#include "cluster/constraints.h"
#include "report/status_format.h"

/* The JSON of a record and of a relocation have different words for the unknown state. */
static const struct {
	const char *of_record, *of_relocation, *phrase;
} states[] = {
	[OPERATION_INTERRUPTED] = { "interrupted", "interrupted", "was interrupted" },
	[OPERATION_RUNNING] = { "running", "running", "is under way" },
	[OPERATION_UNKNOWN] = { "unknown", "unfinished", "is under way or was interrupted" },
};

static void advise(struct finder *finder, const char *advice, const char *command)
{
	set_advice(finder, advice, NULL);
	finder->command = arena_printf("%s", command);
}

static struct activity *list_activities(const struct cluster_query *query)
{
	return activities_list(query->cluster.cib, &query->operations, time(NULL));
}

static const char *dismiss_command(const struct activity *one)
{
	return arena_printf("crm_attribute --delete --name %s",
		plain_text(shell_word(arena_printf(OPERATION_PROPERTY "%s", one->record.key))));
}

static bool is_down(const struct cluster_state *cluster, const char *host)
{
	int number = cluster_node_number(cluster, host);

	return number >= 0 && !node_set_has(cluster_members(cluster), number);
}

/*
 * "run this on a in /root". A VM stays stopped until its restore or rollback is finished, so that
 * should not wait for a host that is down.
 */
static const char *describe_place(const struct cluster_query *query, const struct activity *one)
{
	const char *host = arena_printf("%s in %s", one->owner, one->record.directory);

	if (one->kind == ACTIVITY_ROLLBACK && is_down(&query->cluster, one->owner))
		host = arena_printf("a host of %s that is up", one->subject);
	else if (one->kind == ACTIVITY_RESTORE && is_down(&query->cluster, one->owner))
		host = arena_printf("a host of %s that is up and has the backup, in %s",
			one->subject, one->record.directory);
	return arena_printf("run this on %s%s", plain_text(host),
		one->record.is_masked ? ", with the original values for the words in capitals"
				      : "");
}

/* All other subcommands ask before they destroy data. */
static const char *find_warning(const struct activity *one)
{
	if (!activity_overwrites_disks(one))
		return "";
	if (words_contain(&one->record.notes, REWRITE_NOTE_MARKS))
		return "If no disk is partly overwritten, relevo start cancels this. Finishing it loses the VM's later changes. ";
	return "The VM's disks may be partly overwritten. If it has been used since, finishing loses those changes. ";
}

static void report_operation(struct finder *finder, const struct activity *one)
{
	if (!*one->finish) {
		set_advice(finder, "Run relevo status on the node with the newest release.", NULL);
		report_problem(finder, PROBLEM_UNFINISHED, about_cluster(),
			"an operation has not finished, and this release cannot read its record");
		return;
	}
	advise(finder,
		arena_printf("%sIf it was dealt with by hand, run %s instead. To finish it, %s.",
			find_warning(one), dismiss_command(one),
			describe_place(finder->query, one)),
		plain_text(one->finish));
	report_problem(finder, PROBLEM_UNFINISHED,
		(struct problem_subject){ .about = plain_text(one->subject) },
		"relevo %s has not finished: it began on %s at %s, and no longer reports that it runs",
		plain_text(one->name), plain_text(one->owner), format_date(one->record.time));
}

static bool has_unrecorded_join(const struct cluster_query *query)
{
	return corosync_conf_is_unfinished(query->corosync_conf) &&
	       !activities_find_record(list_activities(query), "join");
}

/* relevo join has ended, but has not let these VMs onto a host that it has replaced. */
static void find_unprepared_hosts(struct finder *finder)
{
	const xmlNode *constraints =
		xml_child(cib_configuration(finder->query->cluster.cib), "constraints");

	if (activities_find_record(list_activities(finder->query), "join"))
		return;
	xml_each (ban, constraints, "rsc_location") {
		const char *node = xml_get(ban, "node");
		struct problem_subject subject = about_node(finder, node);

		if (!constraints_is_unprepared(ban))
			continue;
		subject.resource = xml_get(ban, "rsc");
		set_advice(finder, "Run this on another host. It says what is missing.", "relevo",
			"join", node, NULL);
		report_problem(finder, PROBLEM_UNPREPARED_HOST, subject,
			"is not prepared for %s, which cannot run there", xml_get(ban, "rsc"));
	}
}

/* As long as the restore or the rollback has its record, that is reported instead. */
static void report_incomplete_disk(
	struct finder *finder, struct activity *all, const struct activity *one)
{
	if (activities_find(all, ACTIVITY_RESTORE, one->resource) ||
		activities_find(all, ACTIVITY_ROLLBACK, one->resource))
		return;
	set_advice(finder,
		"Run relevo restore or relevo rollback. Delete the constraint only if you have repaired or removed the disk by hand.",
		NULL);
	report_problem(finder, PROBLEM_INCOMPLETE_DISK, about_resource(one->resource),
		"disk %s is partly overwritten, so the constraint %s keeps the VM from starting",
		one->disk, one->constraint);
}

void find_unfinished_operations(struct finder *finder)
{
	struct activity *all = list_activities(finder->query);

	for (const struct activity *one = all; one; one = one->next)
		if (one->kind <= ACTIVITY_OPERATION && one->state == OPERATION_INTERRUPTED)
			report_operation(finder, one);
		else if (one->kind == ACTIVITY_INCOMPLETE)
			report_incomplete_disk(finder, all, one);
	find_unprepared_hosts(finder);
	if (!has_unrecorded_join(finder->query))
		return;
	set_advice(finder, "If it is no longer running, run the same command again.", NULL);
	report_problem(finder, PROBLEM_UNFINISHED, about_cluster(),
		"relevo join has not finished, according to " COROSYNC_CONF);
}

static void show_operation(const struct cluster_query *query, const struct activity *one, FILE *to)
{
	const char *subject = plain_text(one->subject), *name = plain_text(one->name);

	if (one->state == OPERATION_RUNNING) {
		fprintf(to, "(%s: relevo %s has been running on %s since %s.)\n", subject, name,
			plain_text(one->owner), format_date(one->record.time));
	} else if (one->state == OPERATION_UNKNOWN) {
		fprintf(to,
			"(%s: relevo %s began on %s at %s. Whether it still runs is unknown, because pacemaker-attrd did not answer.)\n",
			subject, name, plain_text(one->owner), format_date(one->record.time));
	} else if (*one->finish) {
		fprintf(to, "%sTo finish relevo %s, %s:\n    %s\n", find_warning(one), name,
			describe_place(query, one), plain_text(one->finish));
		if (*one->cancel)
			fprintf(to, "  To cancel it, and delete %s: %s\n", subject,
				plain_text(one->cancel));
		fprintf(to, "  If you have dealt with it by hand: %s\n", dismiss_command(one));
	} else {
		fprintf(to, "To dismiss the record that this release cannot read: %s\n",
			dismiss_command(one));
	}
}

void show_operations(const struct cluster_query *query, FILE *to)
{
	for (const struct activity *one = list_activities(query); one; one = one->next)
		if (one->kind <= ACTIVITY_OPERATION)
			show_operation(query, one, to);
	if (has_unrecorded_join(query))
		fputs("(If relevo join is no longer running, run it again. If you have finished it by hand, delete the first line of that file on each node.)\n",
			to);
}

/* A record and a relocation share most keys. Only a relocation has a `text`. */
static json_t *activity_json(const struct activity *one, const char *state, const char *text)
{
	bool is_record = one->kind <= ACTIVITY_OPERATION, has_owner = is_record || one->has_marker;

	return json_pack("{s:s, s:s?, s:s, s:s?, s:o?, s:s*, s:s*, s:s, s:o*, s:s?, s:s*}", "kind",
		plain_text(one->name), "name",
		is_record || *one->subject ? plain_text(one->subject) : NULL, "state", state,
		"node", has_owner ? plain_text(one->owner) : NULL, "begun",
		has_owner ? json_integer(is_record ? one->record.time : one->marker.begun) : NULL,
		"directory", is_record ? plain_text(one->record.directory) : NULL, "text", text,
		"finish_command", plain_text(one->finish), "masked",
		is_record ? json_boolean(one->record.is_masked) : NULL, "cancel_command",
		*one->cancel ? plain_text(one->cancel) : NULL, "dismiss_command",
		is_record ? dismiss_command(one) : NULL);
}

json_t *operations_json(const struct cluster_query *query)
{
	json_t *list = json_array();

	for (const struct activity *one = list_activities(query); one; one = one->next)
		if (one->kind <= ACTIVITY_OPERATION)
			json_array_append_new(
				list, activity_json(one, states[one->state].of_record, NULL));
	return list;
}

/* What relevo status shows of a relocation, a drain or a rolling upgrade. */
struct entry {
	struct activity shown;
	const char *state, *text;
};

/* The line of the relocation or the drain, and that of the upgrade. */
struct entries {
	struct entry each[2];
	int count;
};

static struct entry describe_unfinished(struct activity shown, long long now)
{
	const char *begin = "";

	if (shown.has_marker && shown.state == OPERATION_UNKNOWN)
		shown.state = relocation_lease_state(&shown.marker, now);
	if (shown.has_marker)
		begin = arena_printf(
			", begun on %s %s ago,", shown.owner, format_age(now - shown.marker.begun));
	return (struct entry){ shown, states[shown.state].of_relocation,
		arena_printf("%c%s%s %s", toupper((unsigned char)*shown.description),
			shown.description + 1, begin, states[shown.state].phrase) };
}

/* A service that was to leave the drained node and runs there, or NULL. */
static const char *find_remaining_service(const struct cluster_state *cluster)
{
	for (const struct drained_resource *one = activities_drained(cluster->cib->doc); one;
		one = one->next) {
		int service = cluster_service_number(cluster, one->id);
		int node = cluster_node_number(cluster, one->node);

		if (service >= 0 && node_set_has(cluster->service[service].on, node))
			return cluster->service[service].name;
	}
	return NULL;
}

static struct entry describe_drain(const struct cluster_state *cluster, struct activity shown,
	node_set upgraded, long long now)
{
	bool is_upgraded = node_set_has(upgraded, cluster_node_number(cluster, shown.subject));
	const char *remaining = find_remaining_service(cluster);

	if (!is_upgraded && shown.has_marker)
		return describe_unfinished(shown, now);
	if (!is_upgraded && remaining)
		return (struct entry){ shown, states[OPERATION_UNKNOWN].of_relocation,
			arena_printf("%s is not fully drained: %s runs there", shown.subject,
				remaining) };
	/* Only the upgrade knows when its host may get the services back. */
	shown.finish = is_upgraded ? "relevo drain --upgrade" : shown.cancel;
	shown.cancel = "";
	shown.has_marker = false;
	shown.state = OPERATION_UNKNOWN;
	return (struct entry){ shown, "drained",
		arena_printf("%s is drained for %s", shown.subject,
			is_upgraded ? "its upgrade" : "maintenance") };
}

static struct entries list_entries(const struct cluster_state *cluster, long long now)
{
	struct activity *all = activities_list(cluster->cib, NULL, now);
	const struct activity *relocation = activities_find(all, ACTIVITY_RELOCATION, NULL);
	const struct activity *drain = activities_find(all, ACTIVITY_DRAIN, NULL);
	struct activity *upgrade = activities_find(all, ACTIVITY_UPGRADE, NULL);
	struct entries entries = { 0 };
	node_set upgraded = { 0 };

	for (const struct activity *one = upgrade; one; one = one->next)
		node_set_add(&upgraded, cluster_node_number(cluster, one->node));
	/* The constraints of a drain remain for a moment after its failback has begun. */
	if (relocation)
		entries.each[entries.count++] = describe_unfinished(*relocation, now);
	else if (drain)
		entries.each[entries.count++] = describe_drain(cluster, *drain, upgraded, now);
	if (!upgrade || !node_set_any(upgraded))
		return entries;
	entries.each[entries.count++] = (struct entry){ *upgrade,
		states[upgrade->state].of_relocation,
		arena_printf("The rolling upgrade of %s %s; repeat its --command, if it had one",
			status_node_list(cluster, upgraded), states[upgrade->state].phrase) };
	return entries;
}

json_t *status_relocations_json(const struct cluster_state *cluster, long long now)
{
	struct entries entries = list_entries(cluster, now);
	json_t *list = json_array();

	for (const struct entry *one = entries.each; one && one < entries.each + entries.count;
		one++)
		json_array_append_new(list, activity_json(&one->shown, one->state, one->text));
	return list;
}

void find_interrupted_relocations(struct finder *finder, long long now)
{
	struct entries entries = list_entries(&finder->query->cluster, now);
	const struct activity *one = &entries.each[0].shown;

	if (!entries.count || one->state != OPERATION_INTERRUPTED)
		return;
	advise(finder, "This finishes it, and removes its temporary constraints.", one->finish);
	report_problem(finder, PROBLEM_UNFINISHED,
		(struct problem_subject){ .about = one->subject },
		"a %s was interrupted: it began on %s at %s", one->name, one->owner,
		format_date(one->marker.begun));
}

void status_print_relocations(const struct cluster_state *cluster, long long now, FILE *to)
{
	struct entries entries = list_entries(cluster, now);

	for (int i = 0; i < entries.count; i++) {
		const struct activity *one = &entries.each[i].shown;

		fprintf(to, "(%s. To finish it%s, run: %s%s%s)\n", plain_text(entries.each[i].text),
			one->state == OPERATION_RUNNING ? " after an interruption" : "",
			plain_text(one->finish), *one->cancel ? "; to cancel it, run: " : "",
			plain_text(one->cancel));
	}
}
