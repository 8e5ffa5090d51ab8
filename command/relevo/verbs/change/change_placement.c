// SPDX-License-Identifier: GPL-2.0-or-later
/* change_placement: each setting deletes its constraints, and writes them as relevo add would. */
#include "verbs/change/change_placement.h"

#include "cib/node_verdict.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "cluster/capacity.h"
#include "cluster/cib_effects.h"
#include "cluster/constraints.h"
#include "cluster/data_records.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_read.h"
#include "guest/placement/placement.h"
#include "remote/cib_steps.h"
#include "remote/plan_cluster.h"
#include "remote/plan_effects.h"
#include "remote/plan_run.h"
#include "verbs/change/change_hosts.h"

struct edit {
	struct change *change;
	const struct change_request *given[CHANGE_HOSTS + 1]; /* by kind, or NULL */
	const struct cib_entries *entries;
	xmlNode *vm, *top; /* in the draft: the primitive, and that or its group */
	const char *id;    /* of `top` */
};

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define each_constraint(one, edit)                                                                 \
	for (xmlNode *one = xml_child((edit)->entries->constraints, NULL), *next = NULL;           \
		(one) && (next = xml_next(one, NULL), true); (one) = next)
/* NOLINTEND(bugprone-macro-parentheses) */

bool change_is_placement(const struct change_request *request)
{
	return request->kind >= CHANGE_LIVE && request->kind <= CHANGE_HOSTS;
}

static xmlNode *find_constraint(const struct edit *edit, const char *id, const char *suffix)
{
	xmlNode *found = draft_child(edit->entries->constraints, arena_printf("%s%s", id, suffix));

	return xml_is(found, "rsc", id) ? found : NULL;
}

/* NULL deletes the meta-attribute. */
static void set_meta(
	const struct edit *edit, xmlNode *resource, const char *name, const char *value)
{
	xml_each (set, resource, "meta_attributes")
		for (xmlNode *pair = xml_child(set, "nvpair"), *next; pair; pair = next) {
			next = xml_next(pair, "nvpair");
			if (xml_is(pair, "name", name))
				xml_remove(pair);
		}
	entries_set(edit->entries, resource, "meta_attributes", name, value);
}

/* The priorities decide which of two VMs avoids the other. */
static void rewrite_apart(const struct edit *edit)
{
	const char *id = xml_get(edit->vm, "id"),
		   *group = cib_option(edit->vm, "meta_attributes", PLACEMENT_APART);
	struct words mates = placement_list_mates(edit->entries->cib, id, group);

	each_constraint(one, edit) if ((xml_is(one, "rsc", id) || xml_is(one, "with-rsc", id)) &&
				       xml_is(one, "id",
					       arena_printf("%s-apart-from-%s", xml_get(one, "rsc"),
						       xml_get(one, "with-rsc")))) xml_remove(one);
	if (!group && !mates.count)
		xml_remove(find_constraint(edit, id, "-apart-base"));
	placement_write_apart(edit->entries, edit->vm);
	if (edit->given[CHANGE_APART])
		change_describe(edit->change, "", "it is kept apart from %s",
			mates.count ? words_join(&mates, ", ") : "no VM");
}

/* The hosts that have a ban which relevo join lifts. */
static struct words list_unprepared(const struct edit *edit)
{
	struct words hosts = { 0 };

	xml_each (one, edit->entries->constraints, "rsc_location")
		if (xml_is(one, "rsc", edit->id) && constraints_is_unprepared(one))
			words_add_once(&hosts, xml_get(one, "node"));
	return hosts;
}

/* `host` is NULL for no home. The new home gets the score of the old one. */
static enum exit_code set_home(const struct edit *edit, const char *host)
{
	const char *old = constraints_home(edit->vm), *found;
	const struct words unprepared = list_unprepared(edit);
	long score = constraints_home_score(edit->vm);

	if (host && !(host = host_require_in_cib(edit->entries->cib, host)))
		return EXIT_REFUSED;
	if (host && node_verdict_lasting(edit->vm, host) == NODE_BANNED)
		return cli_error(0, "hosts= or replica= changes its hosts",
			"'%s' may not run on '%s'", edit->id, host);
	if (host && words_contain(&unprepared, host))
		return cli_error(0, arena_printf("on another host, run relevo join %s first", host),
			"'%s' is not prepared for '%s'", host, edit->id);
	old = arena_printf("%s", old ? old : "");
	each_constraint(one, edit)
	{
		if (!xml_is(one, "rsc", edit->id) || !host_name_equal(xml_get(one, "node"), old) ||
			!*old || cib_score(xml_get(one, "score")) <= 0 ||
			constraints_is_temporary(one))
			continue;
		if (cib_is_opt_in(edit->entries->cib) && !allow_list_find(edit->vm))
			xml_set(one, "score", "0"); /* it also lets the VM run there */
		else
			xml_remove(one);
	}
	if (host)
		placement_write_home(edit->entries, edit->id, host, score);
	found = constraints_home(edit->vm);
	if (host && !(found && host_name_equal(found, host)))
		return cli_error(0, "delete them first",
			"other constraints of '%s' outweigh the home '%s'", edit->id, host);
	return EXIT_OK;
}

/* The VM hosts of a zone that are online, or that the VM has already. */
static struct words list_pool(
	const struct guest *guest, const char *zone, const struct words *present)
{
	struct words hosts = { 0 };

	cib_each_node (node, xmlDocGetRootElement(guest->cib)) {
		const char *name = xml_get(node, "uname");

		if (!cib_is_in_zone(node, zone) || !host_list_is_vm_host(node))
			continue;
		if (words_contain(present, name) ||
			status_find_node(monitor_status(guest->monitor), name).online)
			words_add(&hosts, name);
		else
			cli_report(guest->name,
				"%s is left out, because it is not online (relevo join %s adds it later)",
				name, name);
	}
	return hosts;
}

static enum exit_code read_hosts(
	const struct edit *edit, const struct words *names, const char *zone, struct words *ret)
{
	for (int i = 0; i < names->count; i++) {
		const char *host = host_require_in_cib(edit->entries->cib, names->word[i]);
		const xmlNode *node = host ? cib_node_by_name(edit->entries->cib, host) : NULL;

		if (!node)
			return EXIT_REFUSED;
		if (host_list_is_director(node))
			return cli_error(0, NULL, "'%s' is a director, and runs no VMs", host);
		if (zone && !cib_is_in_zone(node, zone))
			return cli_error(0, "give hosts= and zone= together",
				"'%s' is not in the zone '%s'", host, zone);
		words_add_once(ret, host);
	}
	return EXIT_OK;
}

/* Replaces the allow list, and deletes what refers to the hosts that the VM loses. */
static enum exit_code write_list(
	const struct edit *edit, const struct words *hosts, const struct words *added, bool is_pool)
{
	const char *home = constraints_home(edit->vm);

	if (home && !words_contain(hosts, home)) {
		change_describe(edit->change, "", "%s is not its home any more", home);
		set_home(edit, NULL);
	}
	each_constraint(one, edit) if (xml_is(one, "rsc", edit->id) &&
				       ((constraints_is_unprepared(one) &&
						!words_contain(hosts, xml_get(one, "node"))) ||
					       xml_is(one, "id",
						       arena_printf("%s-may-run-on-%s", edit->id,
							       xml_get(one, "node")))))
		xml_remove(one);
	xml_remove((xmlNode *)allow_list_find(edit->vm));
	entries_restrict(edit->entries, edit->id, words_join(hosts, " "),
		is_pool ? HOST_LIST_POOL : HOST_LIST_FIXED);
	change_describe(edit->change, "", "its hosts are %s", words_join(hosts, ", "));
	for (int i = 0; i < added->count; i++)
		if (node_verdict_lasting(edit->vm, added->word[i]) == NODE_BANNED)
			return cli_error(0,
				"delete that constraint, or leave the host out with hosts=",
				"another constraint bans '%s' from '%s'", edit->id, added->word[i]);
	return added->count || is_pool ? change_prepare_hosts(edit->change, added, is_pool)
				       : EXIT_OK;
}

/* Applies zone= and hosts=. */
static enum exit_code set_hosts(const struct edit *edit)
{
	const struct guest *guest = &edit->change->guest;
	const struct change_request *list = edit->given[CHANGE_HOSTS],
				    *wanted = edit->given[CHANGE_ZONE];
	const struct words present = host_list_holders(guest->primitive);
	xmlNode *rule = find_constraint(edit, edit->id, "-zone");
	const char *zone =
		rule ? arena_printf("%s",
			       xml_get(xml_child(xml_child(rule, "rule"), "expression"), "value"))
		     : NULL;
	bool is_pool = list ? !list->argument
			    : wanted->argument && allow_list_is_pool(allow_list_find(edit->vm));
	struct words hosts = { 0 }, added = { 0 };

	if (wanted) {
		zone = wanted->argument;
		xml_remove(rule);
	}
	if (wanted && zone)
		placement_write_zone(edit->entries, edit->id, zone);
	if (is_pool)
		hosts = list_pool(guest,
			zone ? zone
			     : cib_zone(cib_node_by_name(
				       edit->entries->cib, guest->hosts[guest->source])),
			&present);
	else if (read_hosts(edit, list ? words_split_list(list->argument) : &present, zone,
			 &hosts) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < hosts.count; i++)
		if (!words_contain(&present, hosts.word[i]))
			words_add(&added, hosts.word[i]);
	if (!is_pool && !added.count && hosts.count == present.count &&
		(!list || !allow_list_is_pool(allow_list_find(edit->vm))))
		return EXIT_OK;
	if (guest->mirrors)
		return cli_error(0, "replica=HOST moves a replica",
			"'%s' is on DRBD, so its hosts are those with its replicas", guest->name);
	if (guest_is_local(guest))
		return cli_error(0, "relevo backup and relevo restore move it",
			"'%s' has its disks on '%s' alone", guest->name, guest->hosts[0]);
	if (hosts.count < 2)
		return cli_error(0, "name two hosts, or a zone that has two",
			"'%s' needs two hosts, and not %d", guest->name, hosts.count);
	return plan_check_hosts(hosts.count) == EXIT_OK ? write_list(edit, &hosts, &added, is_pool)
							: EXIT_REFUSED;
}

static enum exit_code apply_settings(const struct edit *edit)
{
	const struct change_request *const *given = edit->given;
	struct words unprepared;

	if (given[CHANGE_LIVE])
		set_meta(edit, edit->vm, "allow-migrate",
			given[CHANGE_LIVE]->amount ? "true" : "false");
	if (given[CHANGE_PRIORITY])
		set_meta(edit, edit->top, "priority", given[CHANGE_PRIORITY]->argument);
	if (given[CHANGE_APART])
		set_meta(edit, edit->vm, PLACEMENT_APART, given[CHANGE_APART]->argument);
	if (given[CHANGE_PRIORITY] || given[CHANGE_APART])
		rewrite_apart(edit);
	if ((given[CHANGE_ZONE] || given[CHANGE_HOSTS]) && set_hosts(edit) != EXIT_OK)
		return EXIT_REFUSED;
	unprepared = list_unprepared(edit);
	for (int i = 0; i < unprepared.count; i++)
		change_describe(edit->change, "",
			"it cannot run on %s until you have run relevo join %s", unprepared.word[i],
			unprepared.word[i]);
	return given[CHANGE_HOME] ? set_home(edit, given[CHANGE_HOME]->argument) : EXIT_OK;
}

/* Describes what the cluster will do after all edits of the plan, or refuses. */
static enum exit_code check_effects(struct change *change)
{
	const struct guest *guest = &change->guest;
	const xmlNode *before = xmlDocGetRootElement(guest->cib),
		      *after = plan_apply_edits(&change->plan, before);
	struct cib_effect *effect;
	const char *failure = cib_effects_list(before, after, &effect);
	struct words lines = { 0 };

	if (failure)
		return cli_error(0, NULL, "nothing was done: %s", failure);
	if (host_list_of(guest->primitive).count &&
		!host_list_of(cib_find_primitive(after, guest->id)).count)
		return cli_error(0, "choose other hosts",
			"nothing was done: '%s' could run nowhere", guest->name);
	for (; effect; effect = effect->next) {
		bool migrates = strcmp(effect->action, "migrate") == 0,
		     stops = strcmp(effect->action, "stop") == 0;
		const xmlNode *resource = cib_find_primitive(before, effect->resource);

		if (strcmp(effect->action, "reload") == 0)
			continue;
		if (stops || (!migrates && resource && cib_kind(resource) == KIND_GUEST))
			return cli_error(0, "move or stop it first",
				"nothing was done: the cluster would %s '%s'",
				stops ? "stop" : "restart", effect->resource);
		if (overlay_record_read(resource, true))
			return cli_error(0, "relevo status says what to do",
				"nothing was done: the cluster would move '%s', which has an unmerged overlay",
				effect->resource);
		for (int i = 0; i < guest->mirrors && resource == guest->primitive; i++)
			if (drbd_find_problem(guest->facts, guest->count, guest->mirror[i]))
				return cli_error(0, "try again when its replicas are UpToDate",
					"nothing was done: the cluster would migrate '%s'",
					guest->name);
		change_describe(change, "", "the cluster will %s '%s'%s",
			migrates ? "live-migrate" : effect->action, effect->resource,
			*effect->dest ? arena_printf(" to '%s'", effect->dest) : "");
	}
	if (!plan_options.print)
		lines = capacity_compare(before, after, NULL).lines;
	for (int i = 0; i < lines.count; i++)
		change_describe(change, "", "%s", lines.word[i]);
	return EXIT_OK;
}

enum exit_code change_placement(
	struct change *change, const struct change_request requests[], int count)
{
	struct edit edit = { .change = change };
	struct cib_draft draft = draft_begin(xmlDocGetRootElement(change->guest.cib));
	int others = 0;

	for (const struct change_request *request = requests; request < requests + count;
		request++) {
		others += !change_is_placement(request);
		if (!change_is_placement(request))
			continue;
		if (edit.given[request->kind])
			return cli_error(0, NULL, "%s= is given twice", request->disk);
		edit.given[request->kind] = request;
		change_describe(change, request->disk, "%s",
			request->argument ? request->argument : "is not set any more");
	}
	if (others && (edit.given[CHANGE_ZONE] || edit.given[CHANGE_HOSTS]))
		return cli_error(0, "run one command for each",
			"hosts= and zone= can be combined only with other changes of the placement");
	edit.entries = entries_in(&draft);
	edit.vm = (xmlNode *)cib_find_primitive(draft.cib, change->guest.id);
	edit.top = (xmlNode *)cib_top(edit.vm);
	edit.id = xml_get(edit.top, "id");
	if (apply_settings(&edit) != EXIT_OK)
		return EXIT_REFUSED;
	return plan_commit_draft(&change->plan, &draft, "changing the placement")
		       ? check_effects(change)
		       : EXIT_OK;
}
