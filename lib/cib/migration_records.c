// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_records: the conditions are in the XPath, so the CIB tests them as it deletes. */
#include "cib/migration_records.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cib/pacemaker.h"

#define XPATH_MAX 2048

#define RECORDS "/cib/status/node_state/lrm/lrm_resources/lrm_resource/lrm_rsc_op"

/* It has ended, and a later action on its node gives the resource's state there. */
#define SUPERSEDED "(@call-id>0 and ../lrm_rsc_op[@interval=0]/@call-id>@call-id)"

#define UNFINISHED RECORDS "[@op-status=-1 or (@operation='migrate_to' and not" SUPERSEDED ")]"

#define IDLE "not(" UNFINISHED ")"

/* The CIB has the DC's feature set, which is 3.17.4 in Pacemaker 2.1.6. */
#define NO_ELECTION                                                                                \
	"substring-before(substring-after(concat('v',/cib/@crm_feature_set),'v3.'),'.')<18"

/* Returns 1, 0 without a match or without Pacemaker, or -errno and `why`. */
static int run_cibadmin(
	const char *const argv[], const struct deadline *deadline, char why[REASON_MAX])
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, deadline, NULL);

	memcpy(why, call.why, REASON_MAX);
	if (r < 0)
		return r == -ENOENT ? 0 : r;
	return r == PACEMAKER_FAILED ? -EIO : r == PACEMAKER_DONE;
}

static int find_records(const char *xpath, const struct deadline *deadline, char why[REASON_MAX])
{
	const char *argv[] = { PACEMAKER_CIB, "--xpath", xpath, NULL };

	return run_cibadmin(argv, deadline, why);
}

static int delete_records(const char *records, const char *condition,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char xpath[2 * XPATH_MAX];
	const char *argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", xpath, NULL };
	int r;

	snprintf(xpath, sizeof(xpath), "%s[%s]", records, condition);
	r = run_cibadmin(argv, deadline, why);
	return r < 0 ? r : 0;
}

/*
 * `comparison` and `node` select the records of migrate_from. Each migrate_to with the same target
 * goes with them, because alone it could look like an unfinished migration.
 */
static int select_pairs(const char *resource, const char *comparison, const char *node,
	char ret[XPATH_MAX], char why[REASON_MAX])
{
	int length = snprintf(ret, XPATH_MAX,
		"%s[@id='%s_migrate_from_0' or @id='%s_migrate_to_0'][%s]"
		"[@migrate_target=%s[@id='%s_migrate_from_0'][%s][%s'%s']/@migrate_target]",
		RECORDS, resource, resource, SUPERSEDED, RECORDS, resource, SUPERSEDED, comparison,
		node);

	if (length < XPATH_MAX && !strchr(resource, '\'') && !strchr(node, '\''))
		return 0;
	snprintf(why, REASON_MAX, "a name is too long, or has a quote");
	return -EINVAL;
}

int migration_records_delete(const char *resource, const char *node, bool is_migrating,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const char *condition = is_migrating ? NO_ELECTION : NO_ELECTION " or " IDLE;
	char xpath[XPATH_MAX];
	int r = select_pairs(resource, "@migrate_target=", node, xpath, why);

	if (r == 0)
		r = delete_records(xpath, condition, deadline, why);
	if (r == 0 && !is_migrating)
		r = find_records(xpath, deadline, why);
	return r > 0 ? -EBUSY : r;
}

int migration_records_sweep(const char *resource, const char *own_node,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char xpath[XPATH_MAX];
	int r = select_pairs(resource, "@rc-code=0 and @migrate_target!=", own_node, xpath, why);

	if (r == 0)
		r = find_records(xpath, deadline, why);
	if (r <= 0)
		return r;
	r = find_records(UNFINISHED, deadline, why);
	if (r == 0)
		r = delete_records(xpath, IDLE, deadline, why);
	if (r == 0)
		r = find_records(xpath, deadline, why);
	return r > 0 ? -EBUSY : r;
}
