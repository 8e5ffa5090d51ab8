// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * log_record: Pacemaker's messages are not an interface, but nothing else outlasts a
 * failure-timeout or a reboot. The suite `history` runs the real daemons.
 */
#include "verbs/log/log_record.h"

#include <ctype.h>

#include "cli/command_log.h"
#include "cli/common.h"
#include "cluster/host_health/host_report.h"

#define SECONDS_MAX 1e11

static const char *after(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0 ? text + strlen(start) : NULL;
}

/* Copies a message without the details that Pacemaker appends for its developers. */
static void copy_text(struct log_record *record, const char *text)
{
	const char *details = strstr(text, " | ");

	snprintf(record->text, sizeof(record->text), "%.*s",
		(int)(details ? (size_t)(details - text) : strlen(text)), text);
}

static long long parse_time(const char *line)
{
	char *end;
	double seconds = strtod(line, &end);

	if (isdigit((unsigned char)*line) && seconds > 0 && seconds < SECONDS_MAX && *end == ' ')
		return (long long)(seconds * 1000 + 0.5);
	return 0;
}

static bool parse_result(const char *message, struct log_record *record)
{
	int length = 0;
	const char *result;

	if (sscanf(message, "Result of %63s operation for %255s on %255[^: ]: %n", record->word,
		    record->resource, record->node, &length) != 3 ||
		!length)
		return false;
	result = message + length;
	copy_text(record, result);
	if (after(result, "Cancelled"))
		return false;
	record->kind = RECORD_DEGRADED;
	if (after(result, "OCF_DEGRADED") || after(result, "promoted (degraded)") ||
		after(result, "Degraded") || strstr(result, " rc=190") || strstr(result, " rc=191"))
		return true;
	record->kind =
		after(result, "ok") || after(result, "OK") ? RECORD_SUCCEEDED : RECORD_FAILED;
	if (strcmp(record->word, "monitor") != 0 && strcmp(record->word, "probe") != 0)
		return true;
	if (strcmp(record->word, "probe") == 0 && strncasecmp(result, "not running", 11) == 0)
		return false;
	return record->kind == RECORD_FAILED && !strstr(result, " rc=8");
}

static bool parse_fencing(const char *message, struct log_record *record)
{
	const char *reason = strstr(message, " on behalf of ");

	record->kind = RECORD_FENCED;
	if (sscanf(message, "Peer %255s was terminated (%63[a-z]) by %255s", record->node,
		    record->word, record->text) == 3)
		return true;
	record->kind = RECORD_NOT_FENCED;
	if (sscanf(message, "Peer %255s was not terminated (%63[a-z])", record->node,
		    record->word) != 2)
		return false;
	reason = reason ? strstr(reason, ": ") : NULL;
	copy_text(record, reason ? reason + 2 : "");
	return true;
}

static bool parse_membership(const char *message, struct log_record *record)
{
	record->kind = RECORD_STARTED;
	if (after(message, "Starting Pacemaker controller"))
		return true;
	record->kind = after(message, "Quorum lost") ? RECORD_QUORUM_LOST : RECORD_QUORUM_GAINED;
	if (after(message, "Quorum lost") || after(message, "Quorum acquired"))
		return true;
	if (sscanf(message, "Node %255s state is now %63s", record->node, record->word) != 2)
		return false;
	record->kind = strcmp(record->word, "lost") == 0 ? RECORD_NODE_LOST : RECORD_NODE_BACK;
	return record->kind == RECORD_NODE_LOST || strcmp(record->word, "member") == 0;
}

static bool parse_plan(const char *message, struct log_record *record)
{
	const char *nodes = strstr(message, " ( ");

	record->kind = RECORD_PLANNED;
	if (sscanf(message, "Actions: %63s %255s", record->word, record->resource) != 2 || !nodes)
		return false;
	nodes += strspn(nodes, " (");
	if (after(nodes, "Promoted ") || after(nodes, "Started "))
		nodes = strchr(nodes, ' ');
	return sscanf(nodes, "%255s", record->node) == 1 &&
	       (strcmp(record->word, "Move") == 0 || strcmp(record->word, "Recover") == 0 ||
		       strcmp(record->word, "Stop") == 0);
}

static bool parse_attribute(const char *message, struct log_record *record)
{
	static const char suffix[] = "-state";
	const char *value = strstr(message, " -> ");
	size_t length;

	record->kind = RECORD_SHUTDOWN;
	if (value && sscanf(message, "Setting shutdown[%255[^] ]", record->node) == 1)
		return value[strlen(" -> ")] >= '1' && value[strlen(" -> ")] <= '9';
	if (!value || sscanf(message, "Setting mirror-%255[^[ ][%255[^] ]", record->resource,
			      record->node) != 2)
		return false;
	length = strlen(record->resource);
	if (length <= strlen(suffix) ||
		strcmp(record->resource + length - strlen(suffix), suffix) != 0)
		return false;
	record->resource[length - strlen(suffix)] = '\0';
	record->kind = RECORD_REPLICA;
	copy_text(record, after(value, " -> (unset)") ? "" : value + strlen(" -> "));
	return true;
}

/* What follows "relevo[". */
static bool parse_health(const char *text, struct log_record *record)
{
	const char *message = after(text + strspn(text, "0123456789"), "]: "), *rest;
	int length = 0;

	if (!message)
		return false;
	if ((rest = after(message, HEALTH_LOG_FAULT)))
		record->kind = RECORD_HOST_FAULT;
	else if ((rest = after(message, HEALTH_LOG_REPAIRED)))
		record->kind = RECORD_HOST_REPAIRED;
	else if ((rest = after(message, HEALTH_LOG_LEAVES)) &&
		 sscanf(rest, "%255s %n", record->resource, &length) == 1)
		record->kind = RECORD_HOST_GIVES_UP;
	else
		return false;
	snprintf(record->text, sizeof(record->text), "%s", rest + length);
	return true;
}

/* The same. */
static bool parse_command(const char *text, struct log_record *record)
{
	int length = 0;

	record->kind = RECORD_COMMAND_ENDS;
	if (sscanf(text, "%20[0-9]]: " COMMAND_LOG_ENDS "%3[0-9]", record->resource,
		    record->word) == 2)
		return true;
	record->kind = RECORD_COMMAND;
	if (sscanf(text, "%20[0-9]]: user %63s " COMMAND_LOG_RUNS "%n", record->resource,
		    record->word, &length) != 2 ||
		!length)
		return false;
	snprintf(record->text, sizeof(record->text), "%s", text + length);
	return true;
}

/* The text after the first priority in the line, or NULL. */
static const char *find_message(const char *line)
{
	static const char *const priorities[] = { "notice: ", "warning: ", "error: ", "crit: " };
	const char *first = NULL;

	for (size_t i = 0; i < sizeof(priorities) / sizeof(*priorities); i++) {
		const char *at = strstr(line, priorities[i]);

		if (at && (!first || at < first))
			first = at;
	}
	return first ? strchr(first, ' ') + 1 : NULL;
}

bool log_record_parse(const char *line, const char *host, struct log_record *ret)
{
	const char *message = find_message(line);
	char program[64];
	int length = 0;

	*ret = (struct log_record){ .ms = parse_time(line), .host = host };
	snprintf(ret->node, sizeof(ret->node), "%s", host); /* unless the message names one */
	if (ret->ms <= 0 || sscanf(line, "%*s %*s %63[a-z-]%n", program, &length) != 1)
		return false;
	if (strcmp(program, "relevo") == 0)
		return line[length] == '[' && (parse_health(line + length + 1, ret) ||
						      parse_command(line + length + 1, ret));
	if (!message)
		return false;
	if (strcmp(program, "pacemaker-controld") == 0)
		return parse_result(message, ret) || parse_fencing(message, ret) ||
		       parse_membership(message, ret);
	if (strcmp(program, "pacemaker-schedulerd") == 0)
		return parse_plan(message, ret);
	return strcmp(program, "pacemaker-attrd") == 0 && parse_attribute(message, ret);
}
