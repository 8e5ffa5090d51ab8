// SPDX-License-Identifier: GPL-2.0-or-later
/* failed_migrations: a failed migration has no "last_failure" record. */
#include "health/failed_migrations.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "health/problem.h"
#include "health/resource_problems.h"

#define FAILURE_FORMAT "a live migration failed on %s at %s, which forces a restart%s%s"

/* Pacemaker ignores a failure that expires before it plans again (migration_expiry.h). */
enum failure_state { FAILURE_RECENT, FAILURE_IGNORED, FAILURE_PAST };

static time_t read_start(const xmlNode *record)
{
	return (time_t)atoll(xml_get(record, "last-rc-change"));
}

static time_t read_end(const xmlNode *record)
{
	return read_start(record) + atoi(xml_get(record, "exec-time")) / 1000;
}

static bool has_fail_count(const xmlNode *record)
{
	const char *name =
		arena_printf("fail-count-%s#migrate_to_0", xml_get(record->parent, "id"));

	return history_attribute(xmlDocGetRootElement(record->doc),
		       xml_get(record, "migrate_source"), name) != NULL;
}

static enum failure_state classify_failure(
	const xmlNode *record, const xmlNode *primitive, long long now)
{
	long timeout_s = cib_failure_timeout(primitive);

	if (timeout_s <= 0 || read_start(record) >= now - timeout_s)
		return FAILURE_RECENT;
	if (xml_is(record, "operation", "migrate_to") && history_is_last_action(record))
		return has_fail_count(record) ? FAILURE_RECENT : FAILURE_IGNORED;
	return read_end(record) >= now - timeout_s ? FAILURE_RECENT : FAILURE_PAST;
}

/* The history of a deleted resource remains for a while. */
static const xmlNode *next_failure(const struct cluster_state *cluster, int node,
	const xmlNode *last, long long now, enum failure_state wanted)
{
	const xmlNode *state = history_node(cluster->cib, cluster->node[node].name);

	while ((last = history_next_failed_migration(state, last))) {
		const xmlNode *primitive =
			cib_find_primitive(cluster->cib, xml_get(last->parent, "id"));

		if (primitive && classify_failure(last, primitive, now) == wanted)
			break;
	}
	return last;
}

static void report_failure(
	struct finder *finder, int node, const xmlNode *record, enum failure_state state)
{
	const char *id = xml_get(record->parent, "id"), *reason = xml_get(record, "exit-reason");
	const char *host = finder->query->cluster.node[node].name;
	const struct problem_subject subject = about_resource_on(id, node_set_of(node));
	const char *when = format_date(read_end(record));

	if (state == FAILURE_RECENT) {
		advise_cleanup(finder,
			"The system log of that node shows why. This clears the failure.", id);
		report_problem(finder, PROBLEM_MIGRATION_FAILED, subject, FAILURE_FORMAT, host,
			when, *reason ? ": " : "", reason);
	} else {
		advise_cleanup(finder, "This checks where it runs, and restarts its monitor.", id);
		report_problem(finder, PROBLEM_MIGRATION_FAILED, subject,
			"not monitored since a live migration failed on %s at %s, and may run on %s",
			host, when, xml_get(record, "migrate_target"));
	}
}

void find_failed_migrations(struct finder *finder, long long now)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (enum failure_state state = FAILURE_RECENT; state <= FAILURE_IGNORED; state++)
		for (int i = 0; i < cluster->nodes; i++)
			for (const xmlNode *one = NULL;
				(one = next_failure(cluster, i, one, now, state));)
				report_failure(finder, i, one, state);
}

void show_past_migrations(const struct cluster_state *cluster, long long now, FILE *to)
{
	for (int i = 0; i < cluster->nodes; i++)
		for (const xmlNode *one = NULL;
			(one = next_failure(cluster, i, one, now, FAILURE_PAST));) {
			const char *reason = xml_get(one, "exit-reason");

			cli_print_line(to, "(%s: " FAILURE_FORMAT ")", xml_get(one->parent, "id"),
				cluster->node[i].name, format_date(read_end(one)),
				*reason ? ": " : "", reason);
		}
}
