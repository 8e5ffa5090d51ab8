// SPDX-License-Identifier: GPL-2.0-or-later
/* run_record: reads and writes the record with the tools of Pacemaker. */
#include "cib/run_record.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/random.h"
#include "cib/pacemaker.h"

#define VERSION_PREFIX "1 "

#define XPATH_MAX 1024
#define RECORD_XPATH                                                                               \
	"/cib/configuration/resources//primitive[@id='%s']/meta_attributes"                        \
	"/nvpair[@name='" RUN_RECORD_NAME "']"

const char *run_record_resource(void)
{
	/* A remote node has no CIB of its own, and crm_resource --force-start names no node. */
	if (!pacemaker_is_caller() || getenv("OCF_RESKEY_CRM_meta_clone") ||
		!(getenv("OCF_RESKEY_CRM_meta_on_node") || pacemaker_has_cib()))
		return NULL;
	return getenv("OCF_RESOURCE_INSTANCE");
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
	snprintf(xpath, sizeof(xpath), RECORD_XPATH, resource);
	r = pacemaker_ask(argv, deadline, &text, why);
	value = r == 1 ? strstr(text, " value=\"") : NULL;
	if (value) {
		value = strchr(value, '"') + 1;
		snprintf(ret, RUN_RECORD_MAX, "%.*s", (int)strcspn(value, "\""), value);
	}
	return r < 0 ? r : 0;
}

void run_record_create(char ret[RUN_RECORD_MAX])
{
	unsigned long long number;

	random_fill(&number, sizeof(number));
	snprintf(ret, RUN_RECORD_MAX, VERSION_PREFIX "%016llx", number);
}

/* A write without quorum would make this partition's CIB replace that of the majority. */
static int require_quorum(const struct deadline *deadline, char why[REASON_MAX])
{
	const char *argv[] = { "crm_node", "--quorum", NULL };
	auto_free char *text = NULL;
	int r = pacemaker_ask(argv, deadline, &text, why);

	if (r < 0)
		return r;
	if (r == 1 && *text == '1')
		return 0;
	snprintf(why, REASON_MAX, "this node has no quorum");
	return -EAGAIN;
}

int run_record_renew(
	const char *resource, bool saves, const struct deadline *deadline, char why[REASON_MAX])
{
	char value[RUN_RECORD_MAX], set[sizeof(RUN_RECORD_NAME) + RUN_RECORD_MAX];
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta", "--set-parameter",
		RUN_RECORD_NAME, "--parameter-value", value, NULL, set, NULL };
	int r = run_record_read(resource, deadline, value, why);
	bool is_first = !*value;

	if (r < 0 || (is_first && !saves))
		return r;
	r = require_quorum(deadline, why);
	if (r < 0)
		return r;
	run_record_create(value);
	r = pacemaker_ask(argv, deadline, NULL, why);
	/* A renamed resource keeps its ids, so it may have the one that crm_resource chooses. */
	if (r == -EIO && is_first) {
		snprintf(set, sizeof(set), RUN_RECORD_NAME "-%s", value + strlen(VERSION_PREFIX));
		argv[ARRAY_SIZE(argv) - 3] = "--set-name";
		r = pacemaker_ask(argv, deadline, NULL, why);
	}
	return r < 0 ? r : 0;
}
