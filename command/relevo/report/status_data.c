// SPDX-License-Identifier: GPL-2.0-or-later
/* status_data: formats the records of cluster/data_records.h. */
#include "report/status_data.h"

#include <stdbool.h>
#include <stdio.h>

#include "cib/cib.h"
#include "cli/format.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "report/status_format.h"

#define TIME_TEXT_MAX 80

static const char *describe_time(long long time, long long now, char ret[TIME_TEXT_MAX])
{
	char age[64];

	if (record_is_in_future(time, now))
		return "dated in the future";
	snprintf(ret, TIME_TEXT_MAX, "%s ago", format_age(now - time, age, sizeof(age)));
	return ret;
}

/* The shortest limit of the service's VMs, or 0. */
static long find_max_age(const struct cluster_service *service)
{
	long shortest = 0;

	cib_each_part (part, service->resource) {
		long limit = cib_kind(part) == KIND_GUEST ? backup_max_age(part) : 0;

		if (limit > 0 && (!shortest || limit < shortest))
			shortest = limit;
	}
	return shortest;
}

bool status_last_backup(const struct cluster_service *service, long long now, char *cell)
{
	long long time = backup_record_read(service->resource);
	const char *text = time == 0 ? "never" : "";
	long limit = find_max_age(service);
	char age[64], when[TIME_TEXT_MAX];

	if (time > 0)
		text = describe_time(time, now, when);
	if (limit)
		snprintf(cell, CELL, "%s (limit %s)", text, format_age(limit, age, sizeof(age)));
	else
		snprintf(cell, CELL, "%s", text);
	return time > 0 || limit;
}

bool status_last_verification(const struct cluster_state *cluster,
	const struct cluster_service *service, long long now, char *cell)
{
	struct verify_record record = verify_record_of_service(cluster, service);
	char when[TIME_TEXT_MAX];

	if (record.result != VERIFY_NEVER)
		snprintf(cell, CELL, "%s, %s", verify_result_name(record.result),
			describe_time(record.time, now, when));
	else
		snprintf(cell, CELL, "%s", service->mirrors ? "never" : "");
	return record.result != VERIFY_NEVER;
}

bool status_snapshot(const struct cluster_service *service, long long now, char *cell)
{
	long long time = snapshot_record_read(service->resource).time;
	char when[TIME_TEXT_MAX];

	snprintf(cell, CELL, "%s", time ? describe_time(time, now, when) : "");
	return time;
}
