// SPDX-License-Identifier: GPL-2.0-or-later
/* agent_record: reads and writes a record with the tools of Pacemaker. */
#include "cib/agent_record.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/random.h"
#include "cib/pacemaker.h"

#define XPATH_MAX 1024
#define RECORDS_XPATH                                                                              \
	"/cib/configuration/resources//primitive[@id='%s']/meta_attributes"                        \
	"/nvpair[starts-with(@name,'relevo-')]"

const char *agent_record_resource(void)
{
	/* A remote node has no CIB of its own, and crm_resource --force-start names no node. */
	if (!pacemaker_is_caller() || getenv("OCF_RESKEY_CRM_meta_clone") ||
		!(getenv("OCF_RESKEY_CRM_meta_on_node") || pacemaker_has_cib()))
		return NULL;
	return getenv("OCF_RESOURCE_INSTANCE");
}

int agent_records_read(const char *resource, const struct deadline *deadline, char **ret_records,
	char why[REASON_MAX])
{
	char xpath[XPATH_MAX];
	const char *argv[] = { PACEMAKER_CIB, "--xpath", xpath, NULL };
	int r;

	snprintf(xpath, sizeof(xpath), RECORDS_XPATH, resource);
	r = pacemaker_ask(argv, deadline, ret_records, why);
	return r < 0 ? r : 0;
}

bool agent_records_find(const char *records, const char *name, char *ret, size_t size)
{
	char attribute[64];
	const char *element, *value;

	*ret = '\0';
	snprintf(attribute, sizeof(attribute), " name=\"%s\"", name);
	element = records ? strstr(records, attribute) : NULL;
	if (!element)
		return false;
	while (element > records && *element != '<')
		element--;
	value = memmem(element, strcspn(element + 1, "<") + 1, " value=\"", strlen(" value=\""));
	if (value) {
		value = strchr(value, '"') + 1;
		snprintf(ret, size, "%.*s", (int)strcspn(value, "\""), value);
	}
	return true;
}

int agent_record_exists(const char *resource, const char *name, const struct deadline *deadline)
{
	auto_free char *records = NULL;
	char value[1], why[REASON_MAX];
	int r = agent_records_read(resource, deadline, &records, why);

	return r < 0 ? r : agent_records_find(records, name, value, sizeof(value));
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

int agent_record_write(const char *resource, const char *name, const char *value,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char set[64];
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta",
		value ? "--set-parameter" : "--delete-parameter", name,
		value ? "--parameter-value" : NULL, value, NULL, set, NULL };
	unsigned long long number;
	int r = require_quorum(deadline, why);

	if (r < 0)
		return r;
	r = pacemaker_ask(argv, deadline, NULL, why);
	/* A renamed resource keeps its ids, so it may have the one that crm_resource chooses. */
	if (r == -EIO && value && agent_record_exists(resource, name, deadline) == 0) {
		random_fill(&number, sizeof(number));
		snprintf(set, sizeof(set), "%s-%016llx", name, number);
		argv[ARRAY_SIZE(argv) - 3] = "--set-name";
		r = pacemaker_ask(argv, deadline, NULL, why);
	}
	return r < 0 ? r : 0;
}
