// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_problems: only a VM with a limit from `relevo backup --max-age` can have such a problem.
 */
#include "report/backup_problems.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/data_records.h"
#include "health/problem.h"

static void report_backup(struct finder *finder, const xmlNode *primitive, enum backup_age age)
{
	const char *id = xml_get(primitive, "id");
	const char *when = format_date(backup_record_read(primitive));
	const char *limit = format_age(backup_max_age(primitive));

	switch (age) {
	case BACKUP_AGE_EXCEEDED:
		set_advice(finder,
			"Check that the job that runs relevo backup still exists, and read its output. The next complete backup clears this.",
			NULL);
		report_problem(finder, PROBLEM_BACKUP, about_resource(id),
			"its last backup, of %s, is older than %s", when, limit);
		break;
	case BACKUP_AGE_NEVER:
		set_advice(finder,
			"Run relevo backup. If the VM needs no backups, this exempts it.", "relevo",
			"backup", "--max-age=off", id, NULL);
		report_problem(finder, PROBLEM_BACKUP, about_resource(id),
			"has never been backed up, and needs a backup every %s", limit);
		break;
	case BACKUP_AGE_FUTURE:
		set_advice(
			finder, "Check the clocks of all nodes, and then run relevo backup.", NULL);
		report_problem(finder, PROBLEM_BACKUP, about_resource(id),
			"its last backup is dated in the future, %s, so its age is unknown", when);
		break;
	case BACKUP_AGE_BAD_LIMIT:
		set_advice(finder,
			"Set the limit again with relevo backup --max-age, or upgrade relevo on this node.",
			NULL);
		report_problem(finder, PROBLEM_BACKUP, about_resource(id),
			"the age of its last backup is not checked: " BACKUP_MAX_AGE_ATTRIBUTE
			" has an unknown format");
		break;
	case BACKUP_AGE_UNLIMITED:
	case BACKUP_AGE_RECENT:
		break;
	}
}

void find_overdue_backups(struct finder *finder, long long now)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	cib_each_primitive (primitive, cluster->cib) {
		enum backup_age age = backup_age_check(cluster, primitive, now);

		if (age > BACKUP_AGE_RECENT)
			report_backup(finder, primitive, age);
	}
}
