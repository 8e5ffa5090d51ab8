// SPDX-License-Identifier: GPL-2.0-or-later
/* status_operations: a command can be long, so it is never part of a problem's text. */
#include "report/status_operations.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/corosync_conf.h"
#include "cli/plain.h"
#include "cli/quote.h"
#include "cli/words.h"
#include "cluster/cluster_query.h"
#include "cluster/constraints.h"
#include "cluster/operation_state.h"
#include "health/problem.h"
#include "storage/incomplete_disks.h"

static const char *const state_names[] = {
	[OPERATION_INTERRUPTED] = "interrupted",
	[OPERATION_RUNNING] = "running",
	[OPERATION_UNKNOWN] = "unknown",
};

/* The texts for one operation, escaped for a terminal. The commands are "" if there is none. */
struct operation_texts {
	char *subject, *subcommand, *host, *directory;
	char *finish, *cancel, *dismiss;
};

/* Joins the words of a command, or with `program` NULL escapes a single text. For free(). */
static char *format_words(const char *program, const char *const words[], int count)
{
	char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		abort();
	if (program && count)
		fputs(program, to);
	for (int i = 0; i < count; i++) {
		auto_free char *quoted = shell_quote(words[i]);

		fputs(program ? " " : "", to);
		plain_print(to, program ? quoted : words[i]);
	}
	if (fclose(to) != 0)
		abort();
	return text;
}

static struct operation_texts format_texts(const struct operation_record *record)
{
	const struct words *command = &record->command;
	const char *const cancel[] = { record->cancel, record->subject };
	auto_free char *property = NULL;

	if (asprintf(&property, OPERATION_PROPERTY "%s", record->key) < 0)
		abort();
	return (struct operation_texts){
		.subject = format_words(NULL, &record->subject, 1),
		.subcommand = format_words(NULL, command->word, command->count ? 1 : 0),
		.host = format_words(NULL, &record->host, 1),
		.directory = format_words(NULL, &record->directory, 1),
		.finish = format_words("relevo", command->word, command->count),
		.cancel = format_words("relevo", cancel, *record->cancel ? 2 : 0),
		.dismiss = format_words(
			"crm_attribute", (const char *[]){ "--delete", "--name", property }, 3),
	};
}

static void free_texts(struct operation_texts *texts)
{
	free(texts->subject);
	free(texts->subcommand);
	free(texts->host);
	free(texts->directory);
	free(texts->finish);
	free(texts->cancel);
	free(texts->dismiss);
}

static bool is_down(const struct cluster_state *cluster, const char *host)
{
	int number = cluster_node_number(cluster, host);

	return number >= 0 && (cluster->node[number].state == NODE_OFF ||
				      cluster->node[number].state == NODE_LOST);
}

/* A VM stays stopped until its restore or rollback is finished, so that should not wait. */
static char *describe_host(const struct cluster_query *query, const struct operation_record *record,
	const struct operation_texts *texts)
{
	char *text;
	int r;

	if (!operation_overwrites_disks(record) || !is_down(&query->cluster, record->host))
		r = asprintf(&text, "%s in %s", texts->host, texts->directory);
	else if (strcmp(record->command.word[0], "rollback") == 0)
		r = asprintf(&text, "a host of %s that is up", texts->subject);
	else
		r = asprintf(&text, "a host of %s that is up and has the backup, in %s",
			texts->subject, texts->directory);
	if (r < 0)
		abort();
	return text;
}

/* "run this on a in /root", for free(). */
static char *describe_place(const struct cluster_query *query,
	const struct operation_record *record, const struct operation_texts *texts)
{
	auto_free char *host = describe_host(query, record, texts);
	char *text;

	if (asprintf(&text, "run this on %s%s", host,
		    record->is_masked ? ", with the original values for the words in capitals"
				      : "") < 0)
		abort();
	return text;
}

/* All other subcommands ask before they destroy data. */
static const char *find_warning(const struct operation_record *record)
{
	if (!operation_overwrites_disks(record))
		return "";
	if (words_contain(&record->notes, REWRITE_NOTE_MARKS))
		return "If no disk is partly overwritten, relevo start cancels this. Finishing it loses the VM's later changes. ";
	return "The VM's disks may be partly overwritten. If it has been used since, finishing loses those changes. ";
}

static void report_operation(struct finder *finder, const struct operation_record *record)
{
	struct operation_texts texts = format_texts(record);
	auto_free char *place = describe_place(finder->query, record, &texts), *advice = NULL;
	char when[PROBLEM_TIME_MAX];

	if (record->command.count) {
		if (asprintf(&advice,
			    "%sIf it was dealt with by hand, run %s instead. To finish it, %s.",
			    find_warning(record), texts.dismiss, place) < 0)
			abort();
		set_advice(finder, advice, NULL);
		free(finder->command);
		finder->command = strdup(texts.finish);
		report_problem(finder, PROBLEM_UNFINISHED,
			(struct problem_subject){ .about = texts.subject },
			"relevo %s has not finished: it began on %s at %s, and no longer reports that it runs",
			texts.subcommand, texts.host, problem_time((time_t)record->time, when));
	} else {
		set_advice(finder, "Run relevo status on the node with the newest release.", NULL);
		report_problem(finder, PROBLEM_UNFINISHED, about_cluster(),
			"an operation has not finished, and this release cannot read its record");
	}
	free_texts(&texts);
}

static bool has_unrecorded_join(const struct cluster_query *query)
{
	return corosync_conf_is_unfinished(query->corosync_conf) &&
	       !operations_find(&query->operations, "join");
}

/* relevo join has ended, but has not let these VMs onto a host that it has replaced. */
static void find_unprepared_hosts(struct finder *finder)
{
	const xmlNode *constraints =
		xml_child(cib_configuration(finder->query->cluster.cib), "constraints");

	if (operations_find(&finder->query->operations, "join"))
		return;
	xml_each (ban, constraints, "rsc_location") {
		const char *node = xml_get(ban, "node");

		if (!constraints_is_unprepared(ban))
			continue;
		set_advice(finder, "Run this on another host. It says what is missing.", "relevo",
			"join", node, NULL);
		report_problem(finder, PROBLEM_UNPREPARED_HOST, about_node(finder, node),
			"is not prepared for %s, which cannot run there", xml_get(ban, "rsc"));
	}
}

static bool is_being_rewritten(const struct operations *operations, const char *resource)
{
	for (int i = 0; i < operations->count; i++)
		if (operation_overwrites_disks(&operations->each[i]) &&
			strcmp(operations->each[i].subject, resource) == 0)
			return true;
	return false;
}

/* As long as the operation has its record, that is reported instead. */
static void find_incomplete_disks(struct finder *finder)
{
	const struct cluster_query *query = finder->query;

	xml_each (ban, xml_child(cib_configuration(query->cluster.cib), "constraints"),
		"rsc_location") {
		if (!incomplete_disk_of(ban) ||
			is_being_rewritten(&query->operations, xml_get(ban, "rsc")))
			continue;
		set_advice(finder,
			"Run relevo restore or relevo rollback. Delete the constraint only if you have repaired or removed the disk by hand.",
			NULL);
		report_problem(finder, PROBLEM_INCOMPLETE_DISK, about_resource(xml_get(ban, "rsc")),
			"disk %s is partly overwritten, so the constraint %s keeps the VM from starting",
			incomplete_disk_of(ban), xml_get(ban, "id"));
	}
}

void find_unfinished_operations(struct finder *finder)
{
	const struct operations *operations = &finder->query->operations;

	for (int i = 0; i < operations->count; i++)
		if (operations->each[i].state == OPERATION_INTERRUPTED)
			report_operation(finder, &operations->each[i]);
	find_incomplete_disks(finder);
	find_unprepared_hosts(finder);
	if (!has_unrecorded_join(finder->query))
		return;
	set_advice(finder, "If it is no longer running, run the same command again.", NULL);
	report_problem(finder, PROBLEM_UNFINISHED, about_cluster(),
		"relevo join has not finished, according to " COROSYNC_CONF);
}

static void show_operation(
	const struct cluster_query *query, const struct operation_record *record, FILE *to)
{
	struct operation_texts texts = format_texts(record);
	auto_free char *place = describe_place(query, record, &texts);
	char when[PROBLEM_TIME_MAX];

	if (record->state == OPERATION_RUNNING) {
		fprintf(to, "(%s: relevo %s has been running on %s since %s.)\n", texts.subject,
			texts.subcommand, texts.host, problem_time((time_t)record->time, when));
	} else if (record->state == OPERATION_UNKNOWN) {
		fprintf(to,
			"(%s: relevo %s began on %s at %s. Whether it still runs is unknown, because pacemaker-attrd did not answer.)\n",
			texts.subject, texts.subcommand, texts.host,
			problem_time((time_t)record->time, when));
	} else if (record->command.count) {
		fprintf(to, "%sTo finish relevo %s, %s:\n    %s\n", find_warning(record),
			texts.subcommand, place, texts.finish);
		if (*texts.cancel)
			fprintf(to, "  To cancel it, and delete %s: %s\n", texts.subject,
				texts.cancel);
		fprintf(to, "  If you have dealt with it by hand: %s\n", texts.dismiss);
	} else {
		fprintf(to, "To dismiss the record that this release cannot read: %s\n",
			texts.dismiss);
	}
	free_texts(&texts);
}

void show_operations(const struct cluster_query *query, FILE *to)
{
	for (int i = 0; i < query->operations.count; i++)
		show_operation(query, &query->operations.each[i], to);
	if (has_unrecorded_join(query))
		fputs("(If relevo join is no longer running, run it again. If you have finished it by hand, delete the first line of that file on each node.)\n",
			to);
}

json_t *operations_json(const struct cluster_query *query)
{
	json_t *list = json_array();

	for (int i = 0; i < query->operations.count; i++) {
		const struct operation_record *record = &query->operations.each[i];
		struct operation_texts texts = format_texts(record);

		json_array_append_new(
			list, json_pack("{s:s, s:s, s:s, s:s, s:I, s:s, s:s, s:b, s:s?, s:s}",
				      "kind", texts.subcommand, "name", texts.subject, "state",
				      state_names[record->state], "node", texts.host, "begun",
				      (json_int_t)record->time, "directory", texts.directory,
				      "finish_command", texts.finish, "masked", record->is_masked,
				      "cancel_command", *texts.cancel ? texts.cancel : NULL,
				      "dismiss_command", texts.dismiss));
		free_texts(&texts);
	}
	return list;
}
