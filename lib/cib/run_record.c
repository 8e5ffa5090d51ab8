// SPDX-License-Identifier: GPL-2.0-or-later
/* run_record: the values of the record, and when a resource gets one. */
#include "cib/run_record.h"

#include <stdio.h>

#include "base/cleanup.h"
#include "base/random.h"

int run_record_read(const char *resource, const struct deadline *deadline, char ret[RUN_RECORD_MAX],
	char why[REASON_MAX])
{
	auto_free char *records = NULL;
	int r = agent_records_read(resource, deadline, &records, why);

	agent_records_find(r == 0 ? records : NULL, RUN_RECORD_NAME, ret, RUN_RECORD_MAX);
	return r;
}

void run_record_create(char ret[RUN_RECORD_MAX])
{
	unsigned long long number;

	random_fill(&number, sizeof(number));
	snprintf(ret, RUN_RECORD_MAX, "1 %016llx", number);
}

int run_record_renew(
	const char *resource, bool saves, const struct deadline *deadline, char why[REASON_MAX])
{
	char value[RUN_RECORD_MAX];
	int r = run_record_read(resource, deadline, value, why);

	if (r < 0 || (!*value && !saves))
		return r;
	run_record_create(value);
	return agent_record_write(resource, RUN_RECORD_NAME, value, deadline, why);
}
