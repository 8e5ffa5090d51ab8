// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * history: reads the operation history. The instances of an anonymous clone are recorded under the
 * resource's name, and those of a unique clone as NAME:N.
 */
#include "cluster/history.h"

#include "base/xml_index.h"
#include "cli/common.h"

const xmlNode *history_node(const xmlNode *cib, const char *node)
{
	const xmlNode *state = xml_child(xml_child(cib, "status"), "node_state");

	while (state && !xml_is(state, "uname", node))
		state = xml_next(state, "node_state");
	return state;
}

const char *history_attribute(const xmlNode *cib, const char *node, const char *name)
{
	return cib_option(xml_child(history_node(cib, node), "transient_attributes"),
		"instance_attributes", name);
}

bool history_is_instance(const char *id, const char *resource)
{
	size_t length = strlen(resource);

	return strncmp(id, resource, length) == 0 && (!id[length] || id[length] == ':');
}

static void add_entry_names(struct xml_keys *keys, const xmlNode *entry)
{
	xml_keys_add_prefixes(keys, xml_get(entry, "id"), ':');
}

/* The entry after `last`, or the first one with NULL. With `resource`, only that resource's. */
static const xmlNode *next_entry(const xmlNode *state, const char *resource, const xmlNode *last)
{
	static const struct xml_index by_resource = { .child_name = "lrm_resource",
		.add_keys = add_entry_names };
	const xmlNode *entries = xml_child(xml_child(state, "lrm"), "lrm_resources");

	if (!resource)
		return last ? xml_next(last, "lrm_resource") : xml_child(entries, "lrm_resource");
	do
		last = xml_lookup(&by_resource, entries, resource, last);
	while (last && !history_is_instance(xml_get(last, "id"), resource));
	return last;
}

/* The same for the records in those entries. */
static const xmlNode *next_record(const xmlNode *state, const char *resource, const xmlNode *last)
{
	const xmlNode *entry = last ? last->parent : NULL;
	const xmlNode *record = last ? xml_next(last, "lrm_rsc_op") : NULL;

	while (!record && (entry = next_entry(state, resource, entry)))
		record = xml_child(entry, "lrm_rsc_op");
	return record;
}

static bool is_action(const xmlNode *record, const char *const names[])
{
	for (; *names; names++)
		if (xml_is(record, "operation", *names))
			return true;
	return false;
}

bool history_is_start(const xmlNode *action)
{
	return is_action(action, (const char *const[]){ "start", "promote", "migrate_from", NULL });
}

/* 0 success, 8 promoted, 190 and 191 the same but degraded. */
static bool found_running(const xmlNode *record)
{
	const char *code = xml_get(record, "rc-code");

	return strcmp(code, "0") == 0 || strcmp(code, "8") == 0 || strcmp(code, "190") == 0 ||
	       strcmp(code, "191") == 0;
}

static bool is_degraded(const xmlNode *record)
{
	return xml_is(record, "rc-code", "190") || xml_is(record, "rc-code", "191");
}

static long long time_of(const xmlNode *record)
{
	return atoll(xml_get(record, "last-rc-change"));
}

static long long entry_since(const xmlNode *entry)
{
	static const char *const checks[] = { "monitor", "reload", "reload-agent", NULL };
	long long begun = 0, seen = 0;

	xml_each (record, entry, "lrm_rsc_op") {
		long long when = time_of(record);

		if (history_is_start(record) && xml_is(record, "op-status", "-1"))
			return 0; /* a start is pending, so the other records are stale */
		if (!found_running(record) || when <= 0)
			continue;
		if (history_is_start(record) && when > begun)
			begun = when;
		if (is_action(record, checks) && (!seen || when < seen))
			seen = when;
	}
	return begun ? begun : seen;
}

long long history_since(const xmlNode *cib, const char *node, const char *resource)
{
	const xmlNode *state = history_node(cib, node);
	long long last = 0;

	for (const xmlNode *entry = next_entry(state, resource, NULL); entry;
		entry = next_entry(state, resource, entry)) {
		long long since = entry_since(entry);

		if (since > last)
			last = since;
	}
	return last;
}

/* The latest successful record of this action of the resource, or NULL. */
static const xmlNode *find_record(const xmlNode *state, const char *resource, const char *action)
{
	const xmlNode *found = NULL;

	for (const xmlNode *record = NULL; (record = next_record(state, resource, record));)
		if (xml_is(record, "operation", action) && xml_is(record, "rc-code", "0") &&
			(!found || time_of(record) > time_of(found)))
			found = record;
	return found;
}

long long history_begun(const xmlNode *cib, const char *node, const char *resource)
{
	const xmlNode *state = history_node(cib, node);
	long long started = time_of(find_record(state, resource, "start"));
	long long promoted = time_of(find_record(state, resource, "promote"));

	return promoted > started ? promoted : started;
}

long long history_oldest(const xmlNode *cib, const char *node)
{
	long long oldest = 0;

	xml_each (state, xml_child(cib, "status"), "node_state") {
		if (node && !xml_is(state, "uname", node))
			continue;
		for (const xmlNode *record = NULL; (record = next_record(state, NULL, record));)
			if (time_of(record) > 0 && (!oldest || time_of(record) < oldest))
				oldest = time_of(record);
	}
	return oldest;
}

bool history_came_live(const xmlNode *cib, const char *node, const char *resource)
{
	const xmlNode *state = history_node(cib, node);
	const xmlNode *came = find_record(state, resource, "migrate_from");
	const xmlNode *started = find_record(state, resource, "start");

	return came && (!started || time_of(came) >= time_of(started));
}

bool history_has_arrival(const xmlNode *cib, const char *node, const char *resource)
{
	xml_each (record, next_entry(history_node(cib, node), resource, NULL), "lrm_rsc_op")
		if (xml_is(record, "operation", "migrate_from"))
			return true;
	return false;
}

long long history_stopped(const xmlNode *cib, const char *node, const char *resource)
{
	return time_of(find_record(history_node(cib, node), resource, "stop"));
}

static long duration_of(const xmlNode *record)
{
	const char *text = xml_get(record, "exec-time");

	return *text ? atol(text) : -1;
}

long history_duration(
	const xmlNode *cib, const char *node, const char *resource, const char *action)
{
	long longest = duration_of(find_record(history_node(cib, node), resource, action));

	if (longest >= 0)
		return longest;
	xml_each (state, xml_child(cib, "status"), "node_state") {
		long duration = duration_of(find_record(state, resource, action));

		if (duration > longest)
			longest = duration;
	}
	return longest;
}

/* Within one second, the call id gives the order of a node's operations. */
static bool is_newer(const xmlNode *record, const xmlNode *other)
{
	long long apart = time_of(record) - time_of(other);

	return apart > 0 ||
	       (apart == 0 && atol(xml_get(record, "call-id")) > atol(xml_get(other, "call-id")));
}

/*
 * True if a monitor supersedes another: both have the same interval, or the other is the probe.
 * Recurring monitors with different intervals may check at different depths.
 */
static bool supersedes_monitor(const xmlNode *record, const xmlNode *other)
{
	return xml_is(record, "operation", xml_get(other, "operation")) &&
	       (xml_is(other, "interval", "0") ||
		       strcmp(xml_get(record, "interval"), xml_get(other, "interval")) == 0);
}

/*
 * True if the resource has since been started, stopped, promoted or demoted, or a later monitor
 * found it healthy. Pacemaker keeps the last failed result regardless.
 */
static bool is_outdated(const xmlNode *record)
{
	static const char *const changes[] = { "start", "stop", "promote", "demote", NULL };

	xml_each (other, record->parent, "lrm_rsc_op")
		if (is_newer(other, record) &&
			(is_action(other, changes) ||
				(supersedes_monitor(other, record) && !is_degraded(other))))
			return true;
	return false;
}

/*
 * Pacemaker keeps only the first exit reason of a monitor that stays degraded. The mirror agent
 * publishes later reasons in a node attribute.
 */
static const char *find_later_reason(const xmlNode *cib, const char *node, const char *resource)
{
	const xmlNode *primitive = cib_find_primitive(cib, resource);
	char name[256];

	if (!primitive || cib_kind(primitive) != KIND_MIRROR)
		return NULL;
	snprintf(name, sizeof(name), "mirror-%.200s-problem",
		cib_parameter(primitive, "drbd_resource"));
	return history_attribute(cib, node, name);
}

/* Maintenance mode deletes the records of the monitors, but not their last degraded result. */
static bool is_monitor_cancelled(const xmlNode *cib, const char *node, const xmlNode *record)
{
	const xmlNode *primitive = cib_find_primitive(cib, xml_get(record->parent, "id"));

	return primitive && cib_kind(primitive) == KIND_MIRROR &&
	       (cib_is_true(cib_property(cib, "maintenance-mode")) ||
		       cib_is_true(cib_meta(primitive, "maintenance")) ||
		       cib_is_true(cib_option(
			       cib_node_by_name(cib, node), "instance_attributes", "maintenance")));
}

const char *history_degraded(
	const xmlNode *cib, const char *node, const char *resource, long long *ret_since)
{
	const xmlNode *state = history_node(cib, node), *found = NULL;
	const char *later;

	for (const xmlNode *record = NULL; (record = next_record(state, resource, record));)
		if (is_degraded(record) && !is_outdated(record) &&
			(!found || is_newer(record, found)))
			found = record;
	if (!found)
		return NULL;
	later = find_later_reason(cib, node, resource);
	if (!later && is_monitor_cancelled(cib, node, found))
		return NULL;
	if (ret_since)
		*ret_since = time_of(found);
	return later ? later : xml_get(found, "exit-reason");
}

const char *history_reword(const char *reason, char *text, size_t size)
{
	static const char old_term[] = "mirror '", lost[] = "has lost 'peer'";
	bool has_old_term = strncmp(reason, old_term, strlen(old_term)) == 0;
	const char *term = has_old_term ? "DRBD resource '" : "";
	const char *rest = has_old_term ? reason + strlen(old_term) : reason;
	const char *at = strstr(rest, lost);
	char *advice;

	if (at)
		snprintf(text, size, "%s%.*shas lost its peer%s", term, (int)(at - rest), rest,
			at + strlen(lost));
	else
		snprintf(text, size, "%s%s", term, rest);
	advice = strstr(text, " (drbdadm connect ");
	if (!advice)
		advice = strstr(text, " (drbdadm attach ");
	if (advice)
		*advice = '\0';
	return text;
}

const char *history_cleared_attribute(const xmlNode *record)
{
	return arena_printf("relevo-cleared-%s#%s", xml_get(record->parent, "id"),
		xml_get(record, "operation"));
}

const char *history_cleared_value(const xmlNode *record)
{
	return arena_printf("1 %lld", time_of(record));
}

/*
 * True if relevo has deleted the fail count (cleanup_steps.h, refused_start.h), so that Pacemaker
 * never clears the record. A missing count alone proves that only for a start: Pacemaker does not
 * count every failure with on-fail=ignore.
 */
static bool is_forgiven(const xmlNode *record)
{
	const xmlNode *node_state = record->parent->parent->parent->parent;
	const xmlNode *attributes = xml_child(node_state, "transient_attributes");
	const char *start = arena_printf("%s#start_0", xml_get(record->parent, "id"));
	const char *mark =
		cib_option(attributes, "instance_attributes", history_cleared_attribute(record));

	if (mark && strcmp(mark, history_cleared_value(record)) == 0)
		return true;
	return xml_is(record, "operation", "start") &&
	       cib_option(
		       attributes, "instance_attributes", arena_printf("last-failure-%s", start)) &&
	       cib_score(cib_option(attributes, "instance_attributes",
		       arena_printf("fail-count-%s", start))) == 0;
}

/* pacemaker keeps the last failure of a resource in a record of its own, NAME_last_failure_0. */
static bool is_failure(const xmlNode *record)
{
	static const char suffix[] = "_last_failure_0";
	const char *id = xml_get(record, "id"), *target = xml_get(record, "transition-key");
	size_t length = strlen(id);
	int wanted = 0;

	if (length < strlen(suffix) || strcmp(id + length - strlen(suffix), suffix) != 0 ||
		is_degraded(record) || is_forgiven(record))
		return false;
	/* After a cleanup, Pacemaker probes a running resource and expects it to be stopped. */
	if (xml_is(record, "operation", "monitor") && xml_is(record, "interval", "0") &&
		found_running(record))
		return false;
	/* ACTION:TRANSITION:EXPECTED EXIT CODE:UUID; a probe may expect 7. */
	sscanf(target, "%*d:%*d:%d", &wanted);
	return atoi(xml_get(record, "rc-code")) != wanted || atoi(xml_get(record, "op-status")) > 1;
}

/* A pending action has the status -1. */
static bool is_failed_migration(const xmlNode *record)
{
	static const char *const migrations[] = { "migrate_to", "migrate_from", NULL };
	int status = atoi(xml_get(record, "op-status"));

	return is_action(record, migrations) && status >= 0 &&
	       (status > 1 || atoi(xml_get(record, "rc-code")) != 0) && !is_failure(record) &&
	       !is_forgiven(record);
}

const xmlNode *history_next_failure(const xmlNode *node_state, const xmlNode *last)
{
	do
		last = next_record(node_state, NULL, last);
	while (last && !is_failure(last));
	return last;
}

const xmlNode *history_next_failed_migration(const xmlNode *node_state, const xmlNode *last)
{
	do
		last = next_record(node_state, NULL, last);
	while (last && !is_failed_migration(last));
	return last;
}

bool history_is_last_action(const xmlNode *record)
{
	xml_each (other, record->parent, "lrm_rsc_op")
		if (xml_is(other, "op-status", "-1") ||
			atol(xml_get(other, "call-id")) > atol(xml_get(record, "call-id")))
			return false;
	return true;
}

/* All results of a recurring monitor have one call id. Within a second, a failure counts as later.
 */
static bool is_later(const xmlNode *record, const xmlNode *other)
{
	long order = atol(xml_get(record, "call-id")) - atol(xml_get(other, "call-id"));

	if (order)
		return order > 0;
	return time_of(record) != time_of(other) ? time_of(record) > time_of(other)
						 : !found_running(record);
}

const xmlNode *history_last_action(const xmlNode *node_state, const char *resource)
{
	const xmlNode *last = NULL;

	xml_each (record, next_entry(node_state, resource, NULL), "lrm_rsc_op")
		if (xml_is(record, "op-status", "-1"))
			return record;
		else if (!last || is_later(record, last))
			last = record;
	return last;
}

bool history_shows_active(const xmlNode *record)
{
	return record && (xml_is(record, "op-status", "-1") ||
				 (found_running(record) && xml_is(record, "op-status", "0") &&
					 !xml_is(record, "operation", "stop")));
}

bool history_has_departure(const xmlNode *node_state, const char *resource, const char *target)
{
	xml_each (record, next_entry(node_state, resource, NULL), "lrm_rsc_op")
		if (xml_is(record, "operation", "migrate_to") && xml_is(record, "rc-code", "0") &&
			xml_is(record, "migrate_target", target))
			return true;
	return false;
}

bool history_runs(const xmlNode *cib, const char *node)
{
	static const char *const starts[] = { "start", "promote", "demote", "migrate_from",
		"monitor", NULL };
	const xmlNode *state = history_node(cib, node);

	for (const xmlNode *record = NULL; (record = next_record(state, NULL, record));)
		if (!xml_is(record->parent, "class", "stonith") && is_action(record, starts) &&
			found_running(record))
			return true;
	return false;
}
