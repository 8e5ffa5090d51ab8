// SPDX-License-Identifier: GPL-2.0-or-later
/* data_records: the formats are "1 TIME" for a backup, and "1 TIME RESULT KIB [HOST,...]" for a
 * verification. The maximum age of a backup is "1 SECONDS", where 0 means no limit.
 */
#include "cluster/data_records.h"

#include "base/value.h"
#include "cib/agent_record.h"
#include "cli/common.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"

#define BACKUP_ATTRIBUTE "relevo-last-backup"
#define VERIFY_ATTRIBUTE "relevo-last-verify"

/* The clocks of two nodes may differ by this many seconds. */
#define CLOCK_TOLERANCE 300

static const char *const result_names[] = {
	[VERIFY_NEVER] = "never",
	[VERIFY_EQUAL] = "equal",
	[VERIFY_DIFFERENT] = "different",
	[VERIFY_UNREADABLE] = "unreadable",
};

static const struct verify_record never_verified = { .result = VERIFY_NEVER, .host = "" };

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
	return never_verified;
}

struct verify_record verify_record_of_resource(const xmlNode *cib, const char *resource)
{
	const xmlNode *primitive = cib_find_mirror(cib, resource);

	return primitive ? verify_record_read(primitive) : never_verified;
}

struct verify_record verify_record_of_service(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	struct verify_record all = never_verified;
	bool is_complete = true;

	for (int i = 0; i < service->mirrors; i++) {
		struct verify_record one =
			verify_record_read(cluster->mirror[service->mirror[i]].primitive);

		is_complete = is_complete && one.result != VERIFY_NEVER;
		if (one.result > all.result || (one.result == all.result && one.time < all.time))
			all = one;
	}
	return all.result == VERIFY_EQUAL && !is_complete ? never_verified : all;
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

struct snapshot_record snapshot_record_read(const xmlNode *resource)
{
	struct snapshot_record oldest = { 0 };

	cib_each_part (part, resource) {
		const char *rest;
		long long time = read_time(part, SNAPSHOT_ATTRIBUTE, &rest);

		if (time && (!oldest.time || time < oldest.time))
			oldest = (struct snapshot_record){ time, (int)strtol(rest, NULL, 10) };
	}
	return oldest;
}

const char *overlay_record_read(const xmlNode *primitive, bool is_active)
{
	const char *value = primitive && cib_kind(primitive) == KIND_GUEST
				    ? cib_meta(primitive, OVERLAY_RECORD_NAME)
				    : NULL;

	if (!value || (is_active && (cib_is_true(cib_parameter(primitive, "save_config_on_stop")) ||
					    cib_is_true(cib_parameter(
						    primitive, "sync_config_on_stop")))))
		return NULL;
	return strchr(value, ' ') ? strchr(value, ' ') + 1 : value;
}

enum exit_code overlay_record_allow_rewrite(const xmlNode *primitive)
{
	if (!overlay_record_read(primitive, false))
		return EXIT_OK;
	return cli_error(0,
		"relevo status says how to keep its writes; to give them up, stop the VM and delete its meta attribute " OVERLAY_RECORD_NAME,
		"'%s' has an unmerged overlay, which would not fit the new content of its disks",
		xml_get(primitive, "id"));
}

bool record_is_in_future(long long time, long long now)
{
	return time > now + CLOCK_TOLERANCE;
}

long backup_max_age(const xmlNode *primitive)
{
	const char *text = cib_meta(primitive, BACKUP_MAX_AGE_ATTRIBUTE);
	long seconds;

	if (!text)
		return 0;
	if (strncmp(text, "1 ", 2) != 0 || value_integer(text + 2, &seconds) < 0 || seconds < 0)
		return -1;
	return seconds;
}

const char *backup_max_age_format(long seconds)
{
	return arena_printf("1 %ld", seconds);
}

enum backup_age backup_age_check(
	const struct cluster_state *cluster, const xmlNode *primitive, long long now)
{
	long limit = cib_kind(primitive) == KIND_GUEST ? backup_max_age(primitive) : 0;
	long long time;

	if (!limit || cluster_primitive_stays_stopped(cluster, xml_get(primitive, "id")))
		return BACKUP_AGE_UNLIMITED;
	if (limit < 0)
		return BACKUP_AGE_BAD_LIMIT;
	time = backup_record_read(primitive);
	if (time <= 0)
		return BACKUP_AGE_NEVER;
	if (record_is_in_future(time, now))
		return BACKUP_AGE_FUTURE;
	return now - time > limit ? BACKUP_AGE_EXCEEDED : BACKUP_AGE_RECENT;
}

enum backup_age backup_age_of_service(
	const struct cluster_state *cluster, const struct cluster_service *service, long long now)
{
	enum backup_age worst = BACKUP_AGE_UNLIMITED;

	cib_each_part (part, service->resource) {
		enum backup_age age = backup_age_check(cluster, part, now);

		if (age > worst)
			worst = age;
	}
	return worst;
}

static int write_record(
	const xmlNode *primitive, const char *name, const char *value, char why[REASON_MAX])
{
	const char *const argv[] = { "crm_resource", "--resource", xml_get(primitive, "id"),
		"--meta", "--set-parameter", name, "--parameter-value", value, NULL };

	return cluster_change_config(argv, why);
}

int verify_record_write(const xmlNode *primitive, struct verify_record record, char why[REASON_MAX])
{
	const char *value = arena_printf("1 %lld %s %lld%s%s", record.time,
		result_names[record.result], record.kib, *record.host ? " " : "", record.host);

	return write_record(primitive, VERIFY_ATTRIBUTE, value, why);
}

/* The id of the primitive's only <nvpair> with this name; NULL if it has none or several. */
static const char *find_pair(const xmlNode *primitive, const char *name)
{
	const char *id = NULL;
	int count = 0;

	xml_each (set, primitive, "meta_attributes")
		xml_each (pair, set, "nvpair")
			if (xml_is(pair, "name", name)) {
				id = xml_get(pair, "id");
				count++;
			}
	return count == 1 ? id : NULL;
}

/* crm_resource reads the whole CIB, so it writes only a VM's first record. */
int backup_record_write(const xmlNode *primitive, long long time, char why[REASON_MAX])
{
	const char *id = find_pair(primitive, BACKUP_ATTRIBUTE);
	const char *value = arena_printf("1 %lld", time);

	return id ? draft_commit_record(id, value, why)
		  : write_record(primitive, BACKUP_ATTRIBUTE, value, why);
}
