// SPDX-License-Identifier: GPL-2.0-or-later
/* status_data: formats the records of cluster/data_records.h. */
#include "report/status_data.h"

#include <stdbool.h>
#include <stdio.h>

#include "cli/format.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "report/status_format.h"

bool status_last_backup(const struct cluster_service *service, long long now, char *cell)
{
	long long time = backup_record_read(service->resource);
	char age[64];

	if (time > 0)
		snprintf(cell, CELL, "%s ago", format_age(now - time, age, sizeof(age)));
	else
		snprintf(cell, CELL, "%s", time == 0 ? "never" : "");
	return time > 0;
}

bool status_last_verification(const struct cluster_state *cluster,
	const struct cluster_service *service, long long now, char *cell)
{
	struct verify_record record = verify_record_of_service(cluster, service);
	char age[64];

	if (record.result != VERIFY_NEVER)
		snprintf(cell, CELL, "%s, %s ago", verify_result_name(record.result),
			format_age(now - record.time, age, sizeof(age)));
	else
		snprintf(cell, CELL, "%s", service->mirrors ? "never" : "");
	return record.result != VERIFY_NEVER;
}
