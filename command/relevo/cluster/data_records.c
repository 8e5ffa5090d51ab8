// SPDX-License-Identifier: GPL-2.0-or-later
/* data_records: the formats are "1 TIME" for a backup, and "1 TIME RESULT KIB [HOST,...]" for a
 * verification.
 */
#include "cluster/data_records.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/subcommand.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"

#define BACKUP_ATTRIBUTE "relevo-last-backup"
#define VERIFY_ATTRIBUTE "relevo-last-verify"

static const char *const result_names[] = {
	[VERIFY_NEVER] = "never",
	[VERIFY_EQUAL] = "equal",
	[VERIFY_DIFFERENT] = "different",
	[VERIFY_UNREADABLE] = "unreadable",
};

const char *verify_result_name(enum verify_result result)
{
	return result_names[result];
}

/* The time in a record, or 0. `ret_rest` is what follows it. */
static long long read_time(const xmlNode *primitive, const char *name, const char **ret_rest)
{
	const char *text =
		cib_meta(primitive, name); /* crm_resource may have set it on the clone */
	long long time;
	char *end;

	*ret_rest = "";
	if (!text || strncmp(text, "1 ", 2) != 0)
		return 0;
	time = strtoll(text + 2, &end, 10);
	*ret_rest = end + strspn(end, " ");
	return time > 0 ? time : 0;
}

struct verify_record verify_record_read(const xmlNode *primitive)
{
	const char *rest;
	long long time = read_time(primitive, VERIFY_ATTRIBUTE, &rest);

	for (size_t i = VERIFY_EQUAL; time && i < ARRAY_SIZE(result_names); i++) {
		size_t length = strlen(result_names[i]);
		struct verify_record record = { .result = (enum verify_result)i, .time = time };
		char *end;

		if (strncmp(rest, result_names[i], length) != 0 || rest[length] != ' ')
			continue;
		record.kib = strtoll(rest + length, &end, 10);
		record.host = end + strspn(end, " ");
		return record;
	}
	return (struct verify_record){ .result = VERIFY_NEVER, .host = "" };
}

struct verify_record verify_record_of_service(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	struct verify_record all = { .result = VERIFY_NEVER, .host = "" };
	bool is_complete = true;

	for (int i = 0; i < service->mirrors; i++) {
		struct verify_record one =
			verify_record_read(cluster->mirror[service->mirror[i]].primitive);

		is_complete = is_complete && one.result != VERIFY_NEVER;
		if (one.result > all.result || (one.result == all.result && one.time < all.time))
			all = one;
	}
	if (all.result == VERIFY_EQUAL && !is_complete)
		return (struct verify_record){ .result = VERIFY_NEVER, .host = "" };
	return all;
}

long long backup_record_read(const xmlNode *resource)
{
	long long oldest = -1;

	cib_each_part (part, resource) {
		const char *rest;
		long long time = read_time(part, BACKUP_ATTRIBUTE, &rest);

		if (cib_kind(part) == KIND_GUEST && (oldest < 0 || time < oldest))
			oldest = time;
	}
	return oldest;
}

static int write_record(
	const xmlNode *primitive, const char *name, const char *value, char why[REASON_MAX])
{
	const char *const argv[] = { "crm_resource", "--resource", xml_get(primitive, "id"),
		"--meta", "--set-parameter", name, "--parameter-value", value, NULL };
	struct deadline deadline = deadline_in(cli_options.timeout);

	return cluster_change_config(argv, &deadline, why);
}

int verify_record_write(const xmlNode *primitive, struct verify_record record, char why[REASON_MAX])
{
	const char *value = arena_printf("1 %lld %s %lld%s%s", record.time,
		result_names[record.result], record.kib, *record.host ? " " : "", record.host);

	return write_record(primitive, VERIFY_ATTRIBUTE, value, why);
}

int backup_record_write(const xmlNode *primitive, long long time, char why[REASON_MAX])
{
	char value[32];

	snprintf(value, sizeof(value), "1 %lld", time);
	return write_record(primitive, BACKUP_ATTRIBUTE, value, why);
}
