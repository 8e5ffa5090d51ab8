// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_records: the conditions are in the XPath, so the CIB tests them as it deletes. */
#include "cib/migration_records.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cib/pacemaker.h"

#define RECORDS "/cib/status/node_state/lrm/lrm_resources/lrm_resource/lrm_rsc_op"

/* It has ended, and a later action on its node gives the resource's state there. */
#define SUPERSEDED "(@call-id>0 and ../lrm_rsc_op[@interval=0]/@call-id>@call-id)"

/* Returns an enum pacemaker_end other than PACEMAKER_FAILED, or -errno and `why`. */
static int run_cibadmin(
	const char *const argv[], const struct deadline *deadline, char why[REASON_MAX])
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, deadline, NULL);

	memcpy(why, call.why, REASON_MAX);
	if (r == -ENOENT)
		return PACEMAKER_AWAY;
	return r == PACEMAKER_FAILED ? -EIO : r;
}

/*
 * `comparison` and `node` select the records of migrate_from. Each migrate_to with the same target
 * goes too, because alone it could look like an unfinished migration.
 */
static int delete_pairs(const char *resource, const char *comparison, const char *node,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char xpath[2048];
	const char *argv[] = { "cibadmin", "--delete-all", "--force", "--xpath", xpath, NULL };
	int r = snprintf(xpath, sizeof(xpath),
		"%s[@id='%s_migrate_from_0' or @id='%s_migrate_to_0'][%s]"
		"[@migrate_target=%s[@id='%s_migrate_from_0'][%s][%s'%s']/@migrate_target]",
		RECORDS, resource, resource, SUPERSEDED, RECORDS, resource, SUPERSEDED, comparison,
		node);

	if (r >= (int)sizeof(xpath) || strchr(resource, '\'') || strchr(node, '\'')) {
		snprintf(why, REASON_MAX, "a name is too long, or has a quote");
		return -EINVAL;
	}
	r = run_cibadmin(argv, deadline, why);
	return r < 0 ? r : 0;
}

int migration_records_delete(const char *resource, const char *node,
	const struct deadline *deadline, char why[REASON_MAX])
{
	return delete_pairs(resource, "@migrate_target=", node, deadline, why);
}

int migration_records_sweep(const char *resource, const char *own_node,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const char *unfinished =
		RECORDS "[@op-status=-1 or (@operation='migrate_to' and not" SUPERSEDED ")]";
	const char *argv[] = { PACEMAKER_CIB, "--xpath", unfinished, NULL };
	int r = run_cibadmin(argv, deadline, why);

	if (r == PACEMAKER_NO_SUCH)
		return delete_pairs(
			resource, "@rc-code=0 and @migrate_target!=", own_node, deadline, why);
	if (r == PACEMAKER_DONE)
		return -EBUSY;
	return r < 0 ? r : 0;
}
