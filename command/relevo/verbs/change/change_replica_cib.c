// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_replica_cib: each command changes only the entries that it names, because the fence-peer
 * handler and the administrator may write constraints during a resync of hours.
 */
#include "verbs/change/change_replica_cib.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "cluster/fitness.h"
#include "cluster/node_status.h"
#include "cluster/replica_state.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "guest/cib_entries.h"
#include "guest/host_list.h"
#include "remote/cib_edits.h"

#define SCHEDULER_MS 60000

static const xmlNode *get_constraints(const xmlDoc *cib)
{
	return xml_child(cib_configuration(xmlDocGetRootElement(cib)), "constraints");
}

/* The ids of the VM and its clones. */
static struct words list_resources(const struct replica_move *move)
{
	struct words ids = { 0 };

	words_add(&ids, move->guest.id);
	for (int i = 0; i < move->clones.count; i++)
		words_add(&ids, move->clones.word[i]);
	return ids;
}

/* True for the ban RESOURCE-not-on-NODE of a release without allow lists. */
static bool is_old_ban(const xmlNode *location, const struct words *resources)
{
	const char *resource = xml_get(location, "rsc");

	return words_contain(resources, resource) &&
	       cib_score(xml_get(location, "score")) == -CIB_INFINITY &&
	       xml_is(location, "id",
		       arena_printf("%s-not-on-%s", resource, xml_get(location, "node")));
}

const xmlNode *replica_cib_old_home(const struct replica_move *move)
{
	const struct guest *guest = &move->guest;

	xml_each (location, get_constraints(guest->cib), "rsc_location")
		if (xml_is(location, "id", arena_printf("%s-home", guest->id)) &&
			xml_is(location, "rsc", guest->id) && *xml_get(location, "node") &&
			!host_name_equal(xml_get(location, "node"), guest->hosts[MOVE_KEPT]))
			return location;
	return NULL;
}

xmlDoc *replica_cib_preview(const struct replica_move *move)
{
	struct words resources = list_resources(move);
	xmlDoc *copy = arena_own_xml(xmlCopyDoc(move->guest.cib, 1));

	edit_apply(xmlDocGetRootElement(copy), replica_cib_restrict(move));
	edit_apply(xmlDocGetRootElement(copy), replica_cib_allow(move, &resources));
	return copy;
}

/* Another resource that needs a clone would stop with the old replica. */
static enum exit_code check_users(const struct replica_move *move, const xmlNode *clone)
{
	cib_each_primitive (other, xmlDocGetRootElement(move->guest.cib))
		if (other != move->guest.primitive &&
			!words_contain(&move->clones, xml_get(cib_top(other), "id")) &&
			constraints_join(other, clone) &&
			!constraints_join(other, move->guest.primitive))
			return cli_error(0, "move the replica by hand", "'%s' also depends on '%s'",
				xml_get(other, "id"), xml_get(clone, "id"));
	return EXIT_OK;
}

/* Scores or the placement strategy may draw the VM to the target as soon as it may run there. */
static enum exit_code check_placement(const struct guest *guest, xmlDoc *preview)
{
	session_within(SCHEDULER_MS);
	const char *target = guest->hosts[MOVE_TARGET];
	const xmlNode *action = NULL;
	char why[REASON_MAX];
	bool moves = false;
	xmlDoc *reply;

	if (scheduler_ask(preview, NULL, &reply, why) < 0)
		return cli_error(0, NULL, "Pacemaker's scheduler does not answer: %s", why);
	while ((action = scheduler_next_action(reply, action)))
		moves |= xml_is(action, "resource", guest->id) && xml_is(action, "dest", target);
	xmlFreeDoc(reply);
	if (moves && !cib_is_true(cib_meta(guest->primitive, "allow-migrate")))
		return cli_error(0, "raise its resource-stickiness first",
			"the cluster would restart '%s' on '%s' after the resync", guest->name,
			target);
	if (moves)
		cli_report(guest->name, "the cluster will live-migrate it to '%s' after the resync",
			target);
	return EXIT_OK;
}

enum exit_code replica_cib_check(const struct replica_move *move, xmlDoc *preview)
{
	const struct guest *guest = &move->guest;
	struct words resources = list_resources(move);
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < resources.count && code == EXIT_OK; i++) {
		const char *id = resources.word[i];
		const xmlNode *resource = cib_find_top(xmlDocGetRootElement(guest->cib), id);
		const xmlNode *list = host_list_find(resource);

		if (list && !xml_is(list, "id", arena_printf("%s.allowed-hosts", id)))
			return cli_error(0, "move the replica by hand",
				"the constraint '%s' does not give '%s' a fixed list of hosts",
				xml_get(list, "id"), id);
		if (fitness_require_managed(xmlDocGetRootElement(guest->cib),
			    monitor_status(guest->monitor), id, words_split(guest->all)) != EXIT_OK)
			return EXIT_REFUSED;
		if (constraints_forbid(cib_find_top(xmlDocGetRootElement(preview), id),
			    guest->hosts[MOVE_TARGET]))
			return cli_error(0, arena_printf("crm_resource --constraints -r %s", id),
				"a constraint keeps '%s' away from '%s'", id,
				guest->hosts[MOVE_TARGET]);
		if (i > 0)
			code = check_users(move, resource);
	}
	return code == EXIT_OK && *guest->on ? check_placement(guest, preview) : code;
}

/* An XPath for what lets the resources run on other hosts than the kept one, and for old bans. */
static const char *select_other_hosts(const struct replica_move *move)
{
	struct words resources = list_resources(move), paths = { 0 };

	for (int i = 0; i < resources.count; i++)
		words_add(&paths, arena_printf("//rsc_location[@id='%s.allowed-hosts']/rule/"
					       "expression[@value!='%s']",
					  resources.word[i], move->guest.hosts[MOVE_KEPT]));
	xml_each (location, get_constraints(move->guest.cib), "rsc_location")
		if (is_old_ban(location, &resources) ||
			(move->phase == MOVE_BEGINS && constraints_is_unprepared(location) &&
				xml_is(location, "rsc", move->guest.id) &&
				xml_is(location, "node", move->guest.hosts[MOVE_OLD])))
			words_add(&paths,
				arena_printf("//rsc_location[@id='%s']", xml_get(location, "id")));
	return words_join(&paths, "|");
}

/*
 * Only the handler that has written a constraint removes it. One of the old host would stay for
 * good, and bar both replicas. It is stale, because the caller has seen both replicas in sync.
 */
static const char *select_fencing(const struct replica_move *move)
{
	struct words paths = { 0 };

	for (int i = 0; i < move->names.count; i++)
		words_add(&paths, arena_printf("//rsc_location[@id='" FENCE_CONSTRAINT_FORMAT "']"
					       "[rule/expression/@value='%s']",
					  move->names.word[i], move->clones.word[i],
					  move->guest.hosts[MOVE_OLD]));
	return words_join(&paths, "|");
}

/* The VM and its clones lose the old host in one update: the first for bans, else the second. */
struct commands replica_cib_restrict(const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	struct cib_entries entries = entries_begin(xmlDocGetRootElement(guest->cib));
	const xmlNode *home = replica_cib_old_home(move);
	struct words resources = list_resources(move);
	struct commands commands = { 0 };

	if (move->phase == MOVE_BEGINS)
		shell_append(&commands, edit_delete(select_fencing(move)));
	for (int i = 0; i < resources.count; i++)
		host_list_write(entries.constraints, resources.word[i], HOST_LIST_FIXED,
			words_split(guest->hosts[MOVE_KEPT]));
	if (home)
		xml_set(xml_add_copy(entries.constraints, home), "node", guest->hosts[MOVE_KEPT]);
	shell_append(&commands, edit_merge_section(entries.constraints));
	shell_append(&commands, edit_delete(select_other_hosts(move)));
	return commands;
}

struct commands replica_cib_allow(const struct replica_move *move, const struct words *resources)
{
	struct cib_entries entries = entries_begin(xmlDocGetRootElement(move->guest.cib));

	for (int i = 0; i < resources->count; i++)
		entries_restrict(&entries, resources->word[i], move->guest.hosts[MOVE_TARGET],
			HOST_LIST_FIXED);
	return edit_merge_section(entries.constraints);
}
