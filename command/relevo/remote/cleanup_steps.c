// SPDX-License-Identifier: GPL-2.0-or-later
/* cleanup_steps: choose_method() decides what is safe. */
#include "remote/cleanup_steps.h"

#include <poll.h>

#include "cib/migration_records.h"
#include "cli/xml_edit.h"
#include "cluster/history.h"
#include "cluster/session.h"
#include "remote/ssh.h"

#define POLL_MS   200
#define SETTLE_MS 10000
#define RUN_MS    120000

enum cleanup_method {
	CLEANUP_NOTHING,
	CLEANUP_COUNTS,
	CLEANUP_PROBE,
	CLEANUP_PROBE_LATER, /* once the records of an earlier migration are deleted */
	CLEANUP_PROBE_ALL,   /* the VM may run on either side of a failed migration */
};

/* The failures of one primitive on one node. */
struct failures {
	const char *id, *node;
	const xmlNode *state, **record, **count;
	int records, counts;
	enum cleanup_method method;
};

struct cleanup {
	struct failures *each;
	int count;
};

void cleanup_add_service(struct words *primitives, const struct cluster_state *cluster,
	const struct cluster_service *service)
{
	cib_each_part (part, service->resource)
		words_add_once(primitives, arena_printf("%s", xml_get(part, "id")));
	for (int i = 0; i < service->mirrors; i++)
		words_add_once(primitives,
			arena_printf("%s",
				xml_get(cluster->mirror[service->mirror[i]].primitive, "id")));
}

static enum cleanup_method choose_method(const xmlNode *cib, const struct failures *found)
{
	const xmlNode *primitive = cib_find_primitive(cib, found->id);
	const xmlNode *last = history_last_action(found->state, found->id);
	bool is_active = false, has_arrived = false;

	xml_each (state, xml_child(cib, "status"), "node_state") {
		const xmlNode *other = history_last_action(state, found->id);

		if (xml_is(other, "operation", "stop") && !xml_is(other, "rc-code", "0") &&
			!xml_is(other, "op-status", "-1") && cib_fences_nodes(cib) &&
			!xml_is(cib_operation(primitive, "stop"), "on-fail", "block"))
			return CLEANUP_NOTHING;
		is_active |= history_shows_active(other);
		has_arrived |= history_has_departure(state, found->id, found->node);
	}
	/* Only a new monitor shows whether a fence device works again, and nothing depends on it.
	 */
	if (found->records && xml_is(cib_agent(primitive), "class", "stonith"))
		return CLEANUP_PROBE;
	/* The cluster is still recovering it, so the failure may yet ban it from the node. */
	if (found->records && xml_is(last, "op-status", "-1") &&
		!xml_is(last, "operation", "monitor"))
		return CLEANUP_NOTHING;
	if (!found->records || history_shows_active(last))
		return CLEANUP_COUNTS;
	/* The cluster is recovering the replica, and stops its VM first. */
	if (cib_kind(primitive) == KIND_MIRROR && atol(xml_get(last, "interval")) > 0)
		return CLEANUP_NOTHING;
	for (int i = 0; i < found->records && !is_active; i++)
		if (*xml_get(found->record[i], "migrate_target"))
			return CLEANUP_PROBE_ALL;
	/* Alone, the source's record would show the VM as running on both nodes. */
	return is_active && has_arrived ? CLEANUP_PROBE_LATER : CLEANUP_PROBE;
}

static void find_on_node(struct cleanup *cleanup, const xmlNode *state, const char *id)
{
	const xmlNode *cib = state->parent->parent, *one = NULL;
	struct failures found = { .id = id, .node = xml_get(state, "uname"), .state = state };
	const char *prefix = arena_printf("fail-count-%s#", id);

	while ((one = history_next_failure(state, one)))
		if (xml_is(one->parent, "id", id))
			arena_append(found.record, found.records, one);
	while ((one = history_next_failed_migration(state, one)))
		if (xml_is(one->parent, "id", id))
			arena_append(found.record, found.records, one);
	xml_each (set, xml_child(state, "transient_attributes"), "instance_attributes")
		xml_each (pair, set, "nvpair")
			if (strncmp(xml_get(pair, "name"), prefix, strlen(prefix)) == 0)
				arena_append(found.count, found.counts, pair);
	if ((found.records || found.counts) && cib_find_primitive(cib, id))
		found.method = choose_method(cib, &found);
	if (found.method != CLEANUP_NOTHING)
		arena_append(cleanup->each, cleanup->count, found);
}

static struct cleanup find_failures(
	const xmlNode *cib, const struct words *primitives, const char *node)
{
	struct cleanup cleanup = { 0 };

	xml_each (state, xml_child(cib, "status"), "node_state") {
		bool is_member = xml_is(state, "remote_node", "true")
					 ? cib_node_has_state(state, "in_ccm", "true")
					 : cib_node_has_state(state, "crmd", "online");

		if (is_member && (!node || host_name_equal(xml_get(state, "uname"), node)))
			for (int i = 0; i < primitives->count; i++)
				find_on_node(&cleanup, state, primitives->word[i]);
	}
	return cleanup;
}

struct commands cleanup_retry(const char *primitive, const char *node, const char *action)
{
	return shell_command("attrd_updater --node %s --name fail-count-%s#%s_0 --delete", node,
		primitive, action);
}

/*
 * A plan may run much later, so it erases the history only if the failure is still there. That
 * misses an expired failure, which is why a command that acts at once uses --refresh.
 */
static void add_commands(struct commands *commands, const struct failures *found, bool is_planned)
{
	bool is_everywhere = found->method == CLEANUP_PROBE_ALL;

	if (found->method == CLEANUP_PROBE_LATER || (is_everywhere && is_planned))
		return;
	if (found->method != CLEANUP_COUNTS && !is_planned) {
		shell_add(commands, "crm_resource --refresh --force --resource %s %p", found->id,
			words_split(is_everywhere ? "" : arena_printf("--node %s", found->node)));
		return;
	}
	for (int i = 0; i < found->records; i++) {
		const char *action = xml_get(found->record[i], "operation");
		long interval = atol(xml_get(found->record[i], "interval"));

		if (found->method == CLEANUP_PROBE)
			shell_add(commands,
				"crm_resource --quiet --cleanup --force --resource %s --node %s --operation %s --interval %ldms",
				found->id, found->node, action, interval);
		else
			shell_add(commands, "attrd_updater --node %s --name %s --update %s",
				found->node, history_cleared_attribute(found->record[i]),
				history_cleared_value(found->record[i]));
	}
	for (int i = 0; i < found->counts; i++)
		shell_add(commands, "attrd_updater --node %s --name %s --delete", found->node,
			xml_get(found->count[i], "name"));
}

struct commands cleanup_failures(
	const xmlNode *cib, const struct words *primitives, const char *node)
{
	struct cleanup cleanup = find_failures(cib, primitives, node);
	struct commands commands = { 0 };

	for (int i = 0; i < cleanup.count; i++)
		add_commands(&commands, &cleanup.each[i], true);
	return commands;
}

struct commands cleanup_service(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *node)
{
	struct words ids = { 0 };
	struct commands commands;

	cleanup_add_service(&ids, cluster, service);
	commands = cleanup_failures(cluster->cib, &ids, node);
	for (int i = 0; i < ids.count; i++) {
		const xmlNode *primitive = cib_find_primitive(cluster->cib, ids.word[i]);

		if (cib_kind(primitive) != KIND_MIRROR)
			shell_append(&commands, cleanup_retry(ids.word[i], node, "start"));
		else if (cib_is_promotable(cib_clone(primitive)))
			shell_append(&commands, cleanup_retry(ids.word[i], node, "promote"));
	}
	return commands;
}

void cleanup_simulate(xmlNode *cib, const struct words *primitives)
{
	struct cleanup cleanup = find_failures(cib, primitives, NULL);

	for (int i = 0; i < cleanup.count; i++) {
		const struct failures *found = &cleanup.each[i];

		for (int j = 0; j < found->counts; j++)
			xml_remove((xmlNode *)found->count[j]);
		if (found->method == CLEANUP_PROBE || found->method == CLEANUP_PROBE_ALL)
			xml_remove(found->record[0]->parent);
		for (int j = 0; j < found->records && found->method == CLEANUP_PROBE_LATER; j++)
			xml_remove((xmlNode *)found->record[j]);
	}
}

/* `done` has "ID NODE" of what was cleared, because the CIB shows that a little later. */
static int clear_failures(const struct failures *found, struct words *done, char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(RUN_MS);
	const char *key = arena_printf("%s %s", found->id, found->node);
	struct commands commands = { 0 };
	auto_free char *output = NULL;

	if (found->method == CLEANUP_PROBE_LATER)
		return migration_records_delete(found->id, found->node, false, &deadline, why);
	if (words_contain(done, key))
		return 0;
	words_add(done, key);
	add_commands(&commands, found, false);
	if (found->records)
		cli_report(found->id, "clearing its failures: %s on %s has failed",
			xml_get(found->record[0], "operation"), found->node);
	output = host_run(session_self(), session_self(), commands, RUN_MS, why);
	return output ? 0 : -EIO;
}

int cleanup_run(const struct words *primitives, char why[REASON_MAX])
{
	struct deadline settling = deadline_in(SETTLE_MS);
	struct words done = { 0 };

	for (int round = 0; primitives->count; round++) {
		xmlDoc *cib = session_poll(CLUSTER_CIB);
		struct cleanup cleanup;
		int r = 0;

		if (!cib)
			return session_explain(why);
		cleanup = find_failures(xmlDocGetRootElement(cib), primitives, NULL);
		for (int i = 0; i < cleanup.count && (r == 0 || r == -EBUSY); i++)
			r = clear_failures(&cleanup.each[i], &done, why);
		xmlFreeDoc(cib);
		if (r < 0 && r != -EBUSY)
			return r;
		if (!cleanup.count || deadline_left(&settling) == 0)
			return round > 0 || cleanup.count;
		poll(NULL, 0, POLL_MS);
	}
	return 0;
}
