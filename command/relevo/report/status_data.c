// SPDX-License-Identifier: GPL-2.0-or-later
/* status_data: formats the records of cluster/data_records.h. */
#include "report/status_data.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "report/status_format.h"

static const char *describe_time(long long time, long long now)
{
	return record_is_in_future(time, now) ? "dated in the future"
					      : arena_printf("%s ago", format_age(now - time));
}

long status_backup_limit(const struct cluster_service *service)
{
	long shortest = 0;

	cib_each_part (part, service->resource) {
		long limit = cib_kind(part) == KIND_GUEST ? backup_max_age(part) : 0;

		if (limit > 0 && (!shortest || limit < shortest))
			shortest = limit;
	}
	return shortest;
}

bool status_last_backup(const struct cluster_service *service, long long now, const char **ret_text)
{
	long long time = backup_record_read(service->resource);
	long limit = status_backup_limit(service);
	const char *text = time == 0 ? "never" : "";

	if (time > 0)
		text = describe_time(time, now);
	*ret_text = limit ? arena_printf("%s (limit %s)", text, format_age(limit)) : text;
	return time > 0 || limit;
}

bool status_last_verification(const struct cluster_state *cluster,
	const struct cluster_service *service, long long now, const char **ret_text)
{
	struct verify_record record = verify_record_of_service(cluster, service);

	if (record.result != VERIFY_NEVER)
		*ret_text = arena_printf("%s, %s", verify_result_name(record.result),
			describe_time(record.time, now));
	else
		*ret_text = service->mirrors ? "never" : "";
	return record.result != VERIFY_NEVER;
}

const char *status_snapshot(const struct cluster_service *service, long long now)
{
	long long time = snapshot_record_read(service->resource).time;

	return time ? describe_time(time, now) : "";
}
