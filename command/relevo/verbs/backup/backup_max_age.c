// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * backup_max_age: the limit is stored in the CIB, so that every node knows it, even after the host
 * with the backup job is gone. As a resource default it also covers VMs that are added later.
 */
#include "verbs/backup/backup_max_age.h"

#include <ctype.h>

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/cluster_query.h"
#include "cluster/data_records.h"
#include "cluster/fitness.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"

#define REMOVE (-1) /* in place of a limit */

/* A unit is required, and minutes are none, because "2" could mean days and "2m" months. */
bool backup_max_age_parse(const char *text, long *ret_seconds)
{
	long count, unit = 0;
	char *end;

	if (strcasecmp(text, "off") == 0 || strcmp(text, "0") == 0) {
		*ret_seconds = 0;
		return true;
	}
	if (!isdigit((unsigned char)*text))
		return false;
	count = strtol(text, &end, 10);
	if (strcasecmp(end, "h") == 0)
		unit = 3600;
	else if (strcasecmp(end, "d") == 0)
		unit = 86400;
	if (!unit || count > MAX_AGE_MOST / unit || count * unit < MAX_AGE_LEAST)
		return false;
	*ret_seconds = count * unit;
	return true;
}

static struct commands build_command(const char *guest, long seconds)
{
	const char *value = seconds == REMOVE ? NULL : backup_max_age_format(seconds);

	return guest ? edit_meta(EDIT_VERBOSE, guest, BACKUP_MAX_AGE_ATTRIBUTE, value)
		     : edit_option("rsc_defaults", BACKUP_MAX_AGE_ATTRIBUTE, value);
}

static void report_setting(const char *guest, long seconds)
{
	const char *subject = guest ? guest : "each VM without a limit of its own";

	if (seconds > 0)
		cli_print_line(stdout,
			"relevo status reports %s if its last backup is older than %s.", subject,
			format_age(seconds));
	else if (guest && seconds == REMOVE)
		cli_print_line(stdout, "%s has no limit of its own now.", guest);
	else
		cli_print_line(
			stdout, "The age of the last backup is not checked for %s.", subject);
}

static enum exit_code store_limit(
	const struct cluster_state *cluster, const char *self, const char *name, long seconds)
{
	struct plan plan = {
		.subject = "cluster", .self = self, .hosts = self, .best_effort = true
	};
	const char *guest = name ? vm_require(cluster->cib, name) : NULL;
	enum exit_code code;

	if ((name && !guest) || fitness_require_quorum(cluster->cib) != EXIT_OK)
		return EXIT_REFUSED;
	plan_add_commands(&plan, self, build_command(guest, seconds));
	code = plan_run(&plan);
	if (code == EXIT_OK && !plan_options.print)
		report_setting(guest, seconds);
	return code;
}

enum exit_code backup_set_max_age(const char *guest, const char *text)
{
	struct cluster_query query;
	long seconds = REMOVE;
	enum exit_code code;

	if (strcasecmp(text, "default") != 0 && !backup_max_age_parse(text, &seconds))
		return cli_error(0, "give whole hours or days from 1h to 3650d, off, or default",
			"--max-age has the invalid value '%s'", text);
	code = plan_query_cluster(&query);
	if (code == EXIT_OK)
		code = store_limit(&query.cluster, session_self(), guest, seconds);
	cluster_query_free(&query);
	return code;
}
