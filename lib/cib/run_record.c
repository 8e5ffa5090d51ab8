// SPDX-License-Identifier: GPL-2.0-or-later
/* run_record: only a start writes it, because a stop may run in a partition without quorum. */
#include "cib/run_record.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/parallel.h"
#include "cib/pacemaker.h"

#define XPATH_MAX       1024
#define DISCARD_SECONDS 60

const char *run_record_resource(void)
{
	if (!getenv("OCF_RESKEY_CRM_meta_on_node") || getenv("OCF_RESKEY_CRM_meta_clone"))
		return NULL;
	return getenv("OCF_RESOURCE_INSTANCE");
}

/* Returns 1, 0 if the CIB has no such element, or -errno and `why`. */
static int run_record_tool(const char *const argv[], const struct deadline *deadline,
	char **ret_text, char why[REASON_MAX])
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, deadline, ret_text);

	memcpy(why, call.why, REASON_MAX);
	if (r == PACEMAKER_DONE || r == PACEMAKER_NO_SUCH)
		return r == PACEMAKER_DONE;
	return r < 0 ? r : -EIO;
}

int run_record_read(const char *resource, const struct deadline *deadline, char ret[RUN_RECORD_MAX],
	char why[REASON_MAX])
{
	char xpath[XPATH_MAX];
	const char *argv[] = { PACEMAKER_CIB, "--xpath", xpath, NULL };
	auto_free char *text = NULL;
	const char *value;
	int r;

	*ret = '\0';
	snprintf(xpath, sizeof(xpath), RUN_RECORD_XPATH, resource);
	r = run_record_tool(argv, deadline, &text, why);
	value = r == 1 ? strstr(text, " value=\"") : NULL;
	if (value) {
		value = strchr(value, '"') + 1;
		snprintf(ret, RUN_RECORD_MAX, "%.*s", (int)strcspn(value, "\""), value);
	}
	return r < 0 ? r : 0;
}

int run_record_renew(const char *resource, const struct deadline *deadline, char why[REASON_MAX])
{
	char value[RUN_RECORD_MAX];
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta", "--set-parameter",
		RUN_RECORD_NAME, "--parameter-value", value, NULL };
	unsigned long long number;

	if (getrandom(&number, sizeof(number), 0) != sizeof(number)) {
		snprintf(why, REASON_MAX, "the kernel provides no random number");
		return -EIO;
	}
	snprintf(value, sizeof(value), "1 %016llx", number);
	return run_record_tool(argv, deadline, NULL, why) == 1 ? 0 : -EIO;
}

/* Most VMs have no record, and a query costs the other nodes nothing. */
static void delete_run_record(void *data)
{
	const struct deadline deadline = deadline_in((DISCARD_SECONDS - 1) * 1000L);
	const char *resource = run_record_resource();
	char xpath[XPATH_MAX], record[RUN_RECORD_MAX], why[REASON_MAX];
	const char *argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", xpath, NULL };

	(void)data;
	snprintf(xpath, sizeof(xpath), RUN_RECORD_XPATH, resource);
	if (run_record_read(resource, &deadline, record, why) < 0 ||
		(*record && run_record_tool(argv, &deadline, NULL, why) < 0))
		log_line(LOG_WARNING, "cannot mark any saved memory of '%s' as outdated: %s",
			resource, why);
}

void run_record_discard(void)
{
	if (run_record_resource())
		detached_run(delete_run_record, NULL, DISCARD_SECONDS);
}
