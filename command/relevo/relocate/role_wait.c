// SPDX-License-Identifier: GPL-2.0-or-later
/* role_wait: polls the cluster, and lets the scheduler judge whether anything is left to do. */
#include "relocate/role_wait.h"

#include <poll.h>

#include "balancing/served.h"
#include "base/xml_index.h"
#include "cli/common.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"
#include "relocate/guest_domain.h"

#define POLL_MS     500
#define PATIENCE_MS 10000 /* until the command says that it waits */

/*
 * The node on which the stop is running, or NULL. Pacemaker has ended the monitors by then, so it
 * does not see the end of the VM as a failure.
 */
static const char *find_stopping_node(const xmlNode *cib, const char *id)
{
	xml_each (state, xml_child(cib, "status"), "node_state")
		xml_each (record,
			xml_child_by_id(xml_child(xml_child(state, "lrm"), "lrm_resources"),
				"lrm_resource", id),
			"lrm_rsc_op")
			if (xml_is(record, "operation", "stop") &&
				xml_is(record, "op-status", "-1"))
				return xml_get(state, "uname");
	return NULL;
}

/* If that fails, the agent's own stop still ends the VM. `done` has "RESOURCE NODE" of each try. */
static void switch_off(const struct role_change *change, struct words *done)
{
	for (int i = 0; i < change->primitives.count; i++) {
		const char *id = change->primitives.word[i];
		const xmlNode *primitive = cib_find_primitive(change->cib, id);
		const char *node = find_stopping_node(change->cib, id);

		if (!node || !primitive || cib_kind(primitive) != KIND_GUEST ||
			!served_is_stopped(primitive) ||
			words_contain(done, arena_printf("%s %s", id, node)))
			continue;
		words_add(done, arena_printf("%s %s", id, node));
		guest_destroy_domain(id, node);
	}
}

/* True if someone has deleted the service, or asked for the other role. */
static bool is_called_off(const struct role_change *change, bool runs)
{
	for (int i = 0; i < change->primitives.count; i++) {
		const xmlNode *primitive =
			cib_find_primitive(change->cib, change->primitives.word[i]);

		if (!primitive || served_is_stopped(primitive) == runs)
			return true;
	}
	return false;
}

static enum exit_code report_result(
	const struct role_change *change, const xmlNode *status, bool runs)
{
	node_set places = { 0 };

	for (int i = 0; i < change->primitives.count; i++) {
		const char *id = change->primitives.word[i];
		const xmlNode *primitive = cib_find_primitive(change->cib, id);
		const xmlNode *element =
			status_find_resource(status, xml_get(cib_top(primitive), "id"));

		/* A served address runs where its clients reach it, and not with each balancer. */
		if (!cib_clone(primitive) || change->resources.count == 1)
			places = node_set_or(places, status_part_places(status, element, id).all);
	}
	if (runs)
		cli_print_line(stdout, "%s runs on %s.", change->name,
			(char *)arena_own(status_format_nodes(status, places)));
	else
		cli_print_line(stdout, "%s is stopped.", change->name);
	return EXIT_OK;
}

static bool is_busy(const struct role_change *change)
{
	for (int i = 0; i < change->primitives.count; i++) {
		const char *id = change->primitives.word[i];
		const xmlNode *top = cib_find_top(change->cib, id);

		if (role_has_action(change->reply, id) ||
			status_is_changing(status_find_resource(
				scheduler_status(change->reply), xml_get(top, "id"))))
			return true;
	}
	return false;
}

static enum exit_code report_failure(const struct role_change *change, const char *id, bool runs)
{
	const char *failures = role_describe_failures(change);

	cli_error(0, arena_printf("relevo log %s shows what happened", change->name), "'%s' %s%s%s",
		id, runs ? "does not run" : "has not stopped", *failures ? ": " : "", failures);
	return EXIT_PROBLEM;
}

/* True if there is a result. It is then reported, and its exit code returned. */
static bool judge_state(const struct role_change *change, bool runs, enum exit_code *ret)
{
	const xmlNode *status = scheduler_status(change->reply);
	const char *straggler;

	if (is_called_off(change, runs)) {
		cli_error(0, NULL, "someone has %s or removed '%s' meanwhile",
			runs ? "stopped" : "started", change->name);
		*ret = EXIT_PROBLEM;
		return true;
	}
	straggler = role_find_straggler(change, status, runs);
	/* What the service waits for, such as a fencing, is not an action on the service. */
	if (straggler ? !scheduler_is_idle(change->reply) : is_busy(change))
		return false;
	*ret = straggler ? report_failure(change, straggler, runs)
			 : report_result(change, status, runs);
	return true;
}

enum exit_code role_change_await(struct role_change *change, bool runs)
{
	struct deadline limit = deadline_in(role_options.limit),
			patience = deadline_in(PATIENCE_MS);
	struct words switched_off = { 0 };
	bool is_forced = role_options.force && !runs, has_spoken = false;
	char why[REASON_MAX] = "";

	do {
		const struct arena_block *mark = arena_mark();
		bool is_read = role_read_cluster(change, why) == 0;
		int tries = switched_off.count;
		enum exit_code code;

		if (is_read && judge_state(change, runs, &code))
			return code;
		if (is_read && is_forced)
			switch_off(change, &switched_off);
		if (switched_off.count == tries) /* otherwise that list needs this round's memory */
			arena_release(mark);
		if (is_read)
			*why = '\0';
		if (!has_spoken && deadline_left(&patience) == 0) {
			cli_report(change->name, "waiting for %s",
				is_forced && !switched_off.count
					? "the actions that the cluster must finish before this stop"
					: "the cluster");
			has_spoken = true;
		}
		poll(NULL, 0, POLL_MS);
	} while (deadline_left(&limit) > 0);
	cli_error(0, "the cluster goes on; run the command again to wait longer",
		"'%s' has not %s within --limit%s%s", change->name, runs ? "started" : "stopped",
		*why ? ": " : "", why);
	return EXIT_PROBLEM;
}
