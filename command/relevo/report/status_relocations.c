// SPDX-License-Identifier: GPL-2.0-or-later
/* status_relocations: builds the JSON objects, and prints the lines from them. */
#include "report/status_relocations.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cli/quote.h"
#include "cli/subcommand.h"
#include "cluster/drain_state.h"
#include "health/problem.h"
#include "relocate/relocation_state.h"
#include "report/status_format.h"

/* The query of a lease gets this fraction of --timeout, because a report can need several. */
#define TIMEOUT_DIVISOR 10

static const char *const state_names[] = {
	[OWNER_UNKNOWN] = "unfinished",
	[OWNER_RUNS] = "running",
	[OWNER_GONE] = "interrupted",
};

static const char *const state_phrases[] = {
	[OWNER_UNKNOWN] = "is under way or was interrupted",
	[OWNER_RUNS] = "is under way",
	[OWNER_GONE] = "was interrupted",
};

/* Takes the JSON values. `marker` and `cancel` may be NULL. */
static void add_entry(json_t *list, const char *kind, const char *name, const char *state,
	const struct relocation_marker *marker, json_t *text, json_t *finish, json_t *cancel)
{
	json_array_append_new(list,
		json_pack("{s:s, s:s?, s:s, s:s?, s:o?, s:o, s:o, s:o?}", "kind", kind, "name",
			*name ? name : NULL, "state", state, "node", marker ? marker->node : NULL,
			"begun", marker ? json_integer(marker->begun) : NULL, "text", text,
			"finish_command", finish, "cancel_command", cancel));
}

static json_t *end_command(const char *name)
{
	auto_free char *quoted = shell_quote(name);

	return json_sprintf("relevo drain %s --end", quoted);
}

static const char *find_phrase(struct relocation_state *state, long long now)
{
	struct deadline deadline = deadline_in(cli_options.timeout / TIMEOUT_DIVISOR);

	relocation_consult_lease(state, now, &deadline);
	return state_phrases[state->owner];
}

static void add_unfinished(json_t *list, struct relocation_state *state, long long now)
{
	const struct relocation_marker *marker = &state->marker;
	auto_free char *description = relocation_describe(state);
	auto_free char *finish = relocation_finish_command(state);
	const char *phrase = find_phrase(state, now);
	char age[64];
	json_t *text;

	*description = (char)toupper((unsigned char)*description);
	if (state->has_marker)
		text = json_sprintf("%s, begun on %s %s ago, %s", description, marker->node,
			format_age(now - marker->begun, age, sizeof(age)), phrase);
	else
		text = json_sprintf("%s %s", description, phrase);
	add_entry(list, relocation_kind_name(marker->kind), marker->name, state_names[state->owner],
		state->has_marker ? marker : NULL, text, json_string(finish),
		marker->kind == RELOCATION_DRAIN ? end_command(marker->name) : NULL);
}

/* A service that was to leave the drained node and runs there, or NULL. */
static const char *find_remaining_service(const struct cluster_state *cluster)
{
	for (const xmlNode *constraint = drain_next_constraint(cluster->cib->doc, NULL); constraint;
		constraint = drain_next_constraint(cluster->cib->doc, constraint)) {
		int service = cluster_service_number(cluster, xml_get(constraint, "rsc"));
		int node = cluster_node_number(cluster, xml_get(constraint, "node"));

		if (service >= 0 && node_set_has(cluster->service[service].on, node))
			return cluster->service[service].name;
	}
	return NULL;
}

static void add_drained(
	json_t *list, const struct cluster_state *cluster, const struct relocation_state *state)
{
	const char *name = state->marker.name, *remaining = find_remaining_service(cluster);
	auto_free char *finish = relocation_finish_command(state);

	if (remaining)
		add_entry(list, "drain", name, state_names[OWNER_UNKNOWN], NULL,
			json_sprintf("%s is not fully drained: %s runs there", name, remaining),
			json_string(finish), end_command(name));
	else
		add_entry(list, "drain", name, "drained", NULL,
			json_sprintf("%s is drained for maintenance", name), end_command(name),
			NULL);
}

static node_set find_nodes_to_upgrade(const struct cluster_state *cluster)
{
	node_set remaining = { 0 };

	cib_each_node (node, cluster->cib)
		if (cib_option(node, "instance_attributes", DRAIN_UPGRADE_ATTRIBUTE))
			node_set_add(
				&remaining, cluster_node_number(cluster, xml_get(node, "uname")));
	return remaining;
}

static void add_upgrade(json_t *list, const struct cluster_state *cluster, node_set remaining)
{
	char names[CELL];

	status_nodes(cluster, remaining, names, sizeof(names));
	add_entry(list, "upgrade", "", state_names[OWNER_UNKNOWN], NULL,
		json_sprintf("The rolling upgrade of %s %s; repeat its --command, if it had one",
			names, state_phrases[OWNER_UNKNOWN]),
		json_string("relevo drain --upgrade"), json_string("relevo drain --upgrade --end"));
}

static void add_drain(
	json_t *list, const struct cluster_state *cluster, node_set upgraded, long long now)
{
	struct relocation_state state;

	if (!relocation_find_drain(cluster->cib->doc, &state))
		return;
	/* Only the upgrade knows when its host may get the services back. */
	if (node_set_has(upgraded, cluster_node_number(cluster, state.marker.name)))
		add_entry(list, "drain", state.marker.name, "drained", NULL,
			json_sprintf("%s is drained for its upgrade", state.marker.name),
			json_string("relevo drain --upgrade"), NULL);
	else if (state.has_marker)
		add_unfinished(list, &state, now);
	else
		add_drained(list, cluster, &state);
}

json_t *status_relocations_json(const struct cluster_state *cluster, long long now)
{
	node_set upgraded = find_nodes_to_upgrade(cluster);
	json_t *list = json_array();
	struct relocation_state state;

	/* The constraints of a drain remain for a moment after its failback has begun. */
	if (relocation_find_timed(cluster->cib->doc, now, &state))
		add_unfinished(list, &state, now);
	else
		add_drain(list, cluster, upgraded, now);
	if (node_set_any(upgraded))
		add_upgrade(list, cluster, upgraded);
	return list;
}

static const char *read_member(const json_t *entry, const char *key)
{
	const char *value = json_string_value(json_object_get(entry, key));

	return value ? value : "";
}

void find_interrupted_relocations(struct finder *finder, long long now)
{
	json_t *list = status_relocations_json(&finder->query->cluster, now), *entry;
	char when[PROBLEM_TIME_MAX];
	size_t i;

	json_array_foreach (list, i, entry) {
		if (strcmp(read_member(entry, "state"), state_names[OWNER_GONE]) != 0)
			continue;
		set_advice(
			finder, "This finishes it, and removes its temporary constraints.", NULL);
		free(finder->command);
		finder->command = strdup(read_member(entry, "finish_command"));
		report_problem(finder, PROBLEM_UNFINISHED,
			(struct problem_subject){ .about = read_member(entry, "name") },
			"a %s was interrupted: it began on %s at %s", read_member(entry, "kind"),
			read_member(entry, "node"),
			problem_time(
				(time_t)json_integer_value(json_object_get(entry, "begun")), when));
	}
	json_decref(list);
}

static void print_member(const json_t *entry, const char *prefix, const char *key, FILE *to)
{
	const char *value = json_string_value(json_object_get(entry, key));

	if (!value)
		return;
	fputs(prefix, to);
	plain_print(to, value);
}

void status_print_relocations(const struct cluster_state *cluster, long long now, FILE *to)
{
	json_t *list = status_relocations_json(cluster, now), *entry;
	size_t i;

	json_array_foreach (list, i, entry) {
		const char *state = json_string_value(json_object_get(entry, "state"));
		bool runs = strcmp(state, state_names[OWNER_RUNS]) == 0;

		print_member(entry, "(", "text", to);
		print_member(entry,
			runs ? ". To finish it after an interruption, run: "
			     : ". To finish it, run: ",
			"finish_command", to);
		print_member(entry, "; to cancel it, run: ", "cancel_command", to);
		fputs(")\n", to);
	}
	json_decref(list);
}
