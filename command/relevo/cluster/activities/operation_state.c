// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * operation_state: a record is "1 NAME=VALUE ...", with percent-encoded values. A list repeats its
 * name, and unknown names are ignored.
 */
#include "cluster/activities/operation_state.h"

#include <ctype.h>
#include <signal.h>

#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/history.h"
#include "cluster/session.h"

#define VERSION "1 "

/* The leases get this fraction of --timeout, which a program that hangs may have used up. */
#define TIMEOUT_DIVISOR 3

/* The exit code of crm_attribute for a property that does not exist. */
#define NO_SUCH_PROPERTY 105

/* That of attrd_updater for an unknown attribute. Older releases of Pacemaker use the one above. */
#define NO_SUCH_ATTRIBUTE 78

static void put_field(FILE *to, const char *name, const char *value)
{
	fprintf(to, " %s=", name);
	for (const unsigned char *at = (const unsigned char *)value; *at; at++)
		if ((*at < 128 && isalnum(*at)) || strchr("_-./:=,+@", *at))
			fputc(*at, to);
		else
			fprintf(to, "%%%02X", *at);
}

const char *operation_record_format(const struct operation_record *record)
{
	struct arena_text text;
	FILE *to = arena_text_open(&text);

	fprintf(to, VERSION "time=%lld", record->time);
	put_field(to, "host", record->host);
	put_field(to, "directory", record->directory);
	put_field(to, "subject", record->subject);
	for (int i = 0; i < record->command.count; i++)
		put_field(to, "word", record->command.word[i]);
	if (record->is_masked)
		put_field(to, "masked", "1");
	if (*record->cancel)
		put_field(to, "cancel", record->cancel);
	for (int i = 0; i < record->notes.count; i++)
		put_field(to, "note", record->notes.word[i]);
	return arena_text_close(&text);
}

/* Decodes in place. False for an incomplete escape, or one that would end the text. */
static bool decode_value(char *value)
{
	char *to = value;

	for (const char *at = value; *at; at++, to++) {
		*to = *at;
		if (*at != '%')
			continue;
		if (!isxdigit((unsigned char)at[1]) || !isxdigit((unsigned char)at[2]))
			return false;
		*to = (char)strtol((char[]){ at[1], at[2], '\0' }, NULL, 16);
		if (!*to)
			return false;
		at += 2;
	}
	*to = '\0';
	return true;
}

static void set_field(struct operation_record *record, const char *name, const char *value)
{
	if (strcmp(name, "time") == 0)
		record->time = strtoll(value, NULL, 10);
	else if (strcmp(name, "host") == 0)
		record->host = value;
	else if (strcmp(name, "directory") == 0)
		record->directory = value;
	else if (strcmp(name, "subject") == 0)
		record->subject = value;
	else if (strcmp(name, "word") == 0)
		words_add(&record->command, value);
	else if (strcmp(name, "masked") == 0)
		record->is_masked = true;
	else if (strcmp(name, "cancel") == 0)
		record->cancel = value;
	else if (strcmp(name, "note") == 0)
		words_add(&record->notes, value);
}

static bool parse_fields(const char *fields, struct operation_record *record)
{
	char *rest = (char *)arena_printf("%s", fields), *value;

	while ((value = strsep(&rest, " "))) {
		const char *name = strsep(&value, "=");

		if (!value || !decode_value(value))
			return false;
		set_field(record, name, value);
	}
	return record->command.count && *record->host;
}

bool operation_record_parse(const char *value, struct operation_record *ret)
{
	const struct operation_record empty = {
		.host = "", .directory = "", .subject = "", .cancel = "", .key = ""
	};

	*ret = empty;
	if (strncmp(value, VERSION, strlen(VERSION)) == 0 &&
		parse_fields(value + strlen(VERSION), ret))
		return true;
	*ret = empty;
	return false;
}

int operation_lease_holder(const char *lease, long long now)
{
	long long renewed, pid;
	char *end;

	if (strncmp(lease, VERSION, strlen(VERSION)) != 0)
		return 0;
	renewed = strtoll(lease + strlen(VERSION), &end, 10);
	pid = strtoll(end, NULL, 10);
	/* The clock of the other host may be ahead. */
	if (renewed < now - OPERATION_LEASE_SECONDS || renewed > now + OPERATION_LEASE_SECONDS)
		return 0;
	return pid > 0 && pid <= INT_MAX ? (int)pid : 0;
}

const char *operation_lease_query(
	const char *key, const char *node, const struct deadline *deadline)
{
	const char *name = arena_printf(OPERATION_LEASE "%s", key);
	const char *const argv[] = { "attrd_updater", "--query", "--name", name, "--node", node,
		NULL };
	struct cluster_call call = { .argv = argv };
	const char *value;

	cluster_call_all(&call, 1, deadline);
	value = arena_own(call.text) ? strstr(call.text, " value=\"") : NULL;
	value = value ? value + strlen(" value=\"") : "";
	if (!call.error && (call.status == 0 || call.status == NO_SUCH_PROPERTY ||
				   call.status == NO_SUCH_ATTRIBUTE))
		return arena_printf("%.*s", (int)strcspn(value, "\""), value);
	return NULL;
}

/* On the command's own host, a killed command is noticed before its lease has expired. */
static enum operation_state find_state(
	const struct operation_record *record, const xmlNode *cib, const struct deadline *deadline)
{
	const char *lease = operation_lease_query(record->key, record->host, deadline);
	int pid = lease ? operation_lease_holder(lease, time(NULL)) : 0;

	if (!lease && !cib_node_is_down(history_node(cib, record->host)))
		return OPERATION_UNKNOWN;
	if (!pid)
		return OPERATION_INTERRUPTED;
	if (host_name_equal(session_self(), record->host) && kill(pid, 0) < 0 && errno == ESRCH)
		return OPERATION_INTERRUPTED;
	return OPERATION_RUNNING;
}

/* True if the command has finished since the CIB was read. */
static bool is_deleted(const struct operation_record *record, const struct deadline *deadline)
{
	const char *name = arena_printf(OPERATION_PROPERTY "%s", record->key);
	const char *const argv[] = { "crm_attribute", "--type", "crm_config", "--query", "--name",
		name, NULL };
	struct cluster_call call = { .argv = argv };

	cluster_call_all(&call, 1, deadline);
	free(call.text);
	return call.error == 0 && call.status == NO_SUCH_PROPERTY;
}

static void add_record(
	struct operations *operations, const xmlNode *property, const struct deadline *deadline)
{
	struct operation_record record;
	bool is_known = operation_record_parse(xml_get(property, "value"), &record);

	record.key = xml_get(property, "name") + strlen(OPERATION_PROPERTY);
	if (is_known && !cluster_from_file()) {
		record.state = find_state(&record, xmlDocGetRootElement(property->doc), deadline);
		if (record.state != OPERATION_RUNNING && is_deleted(&record, deadline))
			return;
	}
	arena_append(operations->each, operations->count, record);
}

void operations_read(struct operations *ret, const xmlNode *cib)
{
	struct deadline deadline = deadline_in(cli_options.timeout / TIMEOUT_DIVISOR);

	*ret = (struct operations){ 0 };
	xml_each (set, xml_child(cib_configuration(cib), "crm_config"), "cluster_property_set")
		xml_each (property, set, "nvpair")
			if (strncmp(xml_get(property, "name"), OPERATION_PROPERTY,
				    strlen(OPERATION_PROPERTY)) == 0)
				add_record(ret, property, &deadline);
}

struct words join_marker_parse(const char **conf)
{
	const char *line = arena_printf("%.*s", (int)strcspn(*conf, "\n") + 1, *conf);

	if (strncmp(line, JOIN_MARKER_ADDED, strlen(JOIN_MARKER_ADDED)) != 0)
		return (struct words){ 0 };
	*conf += strlen(line);
	return *words_split_at(line + strlen(JOIN_MARKER_ADDED), " \r\n");
}

const char *join_marker_prepend(const struct words *names, const char *conf)
{
	return names->count ? arena_printf(JOIN_MARKER_ADDED "%s\n%s", words_join(names, " "), conf)
			    : arena_printf("%s", conf);
}

bool corosync_conf_is_unfinished(const char *conf)
{
	/* The two markers differ only in their last character. */
	return conf && strncmp(conf, JOIN_MARKER_NEW, strlen(JOIN_MARKER_NEW) - 1) == 0;
}
