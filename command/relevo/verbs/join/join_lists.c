// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_lists: a list has the nodes that the lasting constraints allow, except those that are known
 * to lack the VM's definition or replica. An earlier release may have added such nodes. A host that
 * the user has banned is in the list if it is known to be prepared, so that the ban can be deleted.
 */
#include "verbs/join/join_lists.h"

#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "guest/vm_needs.h"
#include "remote/cib_steps.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_hold.h"
#include "verbs/join/join_survey.h"

#define QUERY_MS 60000

struct new_list {
	const xmlNode *top;
	struct words hosts;
	struct words banned;              /* more hosts, if they have the paths of its disks */
	bool lacks_host;                  /* it has one, and no ban says that this is intended */
	bool is_pool;                     /* if `files` are shared */
	struct words files;               /* its disks */
	const struct survey_node *source; /* which is asked about them */
	struct new_list *next;
};

static struct {
	const char *update;  /* of the CIB, or NULL */
	const char *failure; /* why the kind of a list is not known, or NULL */
	int count;
} lists;

static bool is_joining(const struct join *join, const struct survey_node *node)
{
	return node && node->host && node->host->is_new && !join->is_replacement;
}

/* Until a VM has a list, relevo change may skip a banned host, whose definition then gets old. */
static bool is_outdated(const struct join *join, const char *id, const struct survey_node *node)
{
	const xmlNode *vm = cib_find_primitive(join->cib, id);
	const char *own, *current = NULL;
	struct words holders;

	if (!vm || !constraints_forbid(vm, node->name))
		return false;
	own = survey_definition(node, vm);
	holders = host_list_holders(vm);
	if (!own || words_contain(&holders, node->name))
		return false;
	for (int i = 0; i < holders.count; i++) {
		const struct survey_node *holder = survey_find(join->survey, holders.word[i]);
		const char *text = holder ? survey_definition(holder, vm) : NULL;

		if (text && (!current || host_name_equal(holder->name,
						 status_active_node(join->status, id))))
			current = text;
	}
	return current ? strcmp(own, current) != 0 : holders.count > 0;
}

static bool lacks_part(const struct join *join, const xmlNode *part, const char *name)
{
	const struct survey_node *node = survey_find(join->survey, name);
	struct words mirrors = { 0 };

	if (cib_is_agent(part, mirror_agents))
		return survey_lacks_replica(
			join->survey, name, cib_parameter(part, "drbd_resource"), false);
	if (!cib_is_agent(part, guest_agents) ||
		host_name_equal(status_active_node(join->status, xml_get(part, "id")), name))
		return false;
	mirrors = vm_needs_mirrors(part);
	for (int i = 0; i < mirrors.count; i++)
		if (survey_lacks_replica(join->survey, name, mirrors.word[i], true))
			return true;
	if (node && is_outdated(join, xml_get(part, "id"), node))
		return true;
	return node && node->answers && !(node->host && node->host->is_new) &&
	       *survey_definition_path(part) && !survey_definition(node, part) &&
	       !vm_needs_other_resources(part);
}

/* The present nodes, also remote ones, that no lasting constraint bans. */
static struct words list_allowed(const struct join *join, const xmlNode *primitive)
{
	const struct words nodes = host_list_of(primitive);
	struct words allowed = { 0 };

	for (int i = 0; i < nodes.count; i++)
		if (!is_joining(join, survey_find(join->survey, nodes.word[i])))
			words_add(&allowed, nodes.word[i]);
	cib_each_of_agent (remote, xmlDocGetRootElement(primitive->doc), remote_agents)
		if (!constraints_forbid(primitive, xml_get(remote, "id")))
			words_add(&allowed, xml_get(remote, "id"));
	return allowed;
}

static struct words list_hosts(const struct join *join, const xmlNode *primitive)
{
	const struct words allowed = list_allowed(join, primitive);
	struct words hosts = { 0 };

	for (int i = 0; i < allowed.count; i++) {
		bool lacks = false;

		cib_each_part (part, cib_top(primitive))
			lacks = lacks || lacks_part(join, part, allowed.word[i]);
		if (!lacks)
			words_add(&hosts, allowed.word[i]);
	}
	if (!hosts.count)
		hosts = allowed;
	for (int i = 0; i < allowed.count; i++) {
		const struct survey_node *node = survey_find(join->survey, allowed.word[i]);

		if (node && node->is_vm_host && !words_contain(&hosts, allowed.word[i]))
			cli_report("warning",
				"'%s' will be kept off '%s', which lacks its current definition or replica",
				xml_get(cib_top(primitive), "id"), node->name);
	}
	return hosts;
}

/* Besides paths, a banned host needs the definition, the replicas and the shared group. */
static bool is_prepared_for(const struct join *join, const struct new_list *list,
	const xmlNode *part, const struct survey_node *node)
{
	const char *path = survey_definition_path(part), *name = guest_resource_group(part);
	const struct host_group *own = host_find_group(&node->facts, name);
	const struct host_group *group = survey_find_group(join->survey, &list->hosts, name);

	if (lacks_part(join, part, node->name))
		return false;
	if (!cib_is_agent(part, guest_agents))
		return true;
	if (*name && (!own || (group && !guest_is_same_group(group, own->uuid, own->wwns))))
		return false;
	return survey_definition(node, part) ||
	       (strncmp(path, "/etc/", 5) != 0 && vm_needs_other_resources(part));
}

static void report_left_out(const struct new_list *list, const struct survey_node *node)
{
	cli_report("warning",
		"'%s' will be kept off '%s' even without your ban, because that host %s",
		xml_get(list->top, "id"), node->name,
		node->answers ? "lacks its current definition or storage" : "does not answer");
}

/* Finds the VM hosts of the resource's zone from which only the user's constraints ban it. */
static void find_banned_hosts(
	const struct join *join, const xmlNode *primitive, struct new_list *list)
{
	const xmlNode *cib = xmlDocGetRootElement(primitive->doc);

	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *node = &join->survey->node[i];
		bool is_in_zone = !list->hosts.count, is_prepared = node->answers;

		for (int j = 0; j < list->hosts.count; j++)
			is_in_zone |= join_share_zone(cib, node->name, list->hosts.word[j]);
		if (!is_in_zone || !node->is_vm_host || is_joining(join, node) ||
			!constraints_forbid(primitive, node->name) ||
			survey_is_banned_by_add(primitive, node->name))
			continue;
		cib_each_part (part, list->top)
			is_prepared = is_prepared && is_prepared_for(join, list, part, node);
		if (is_prepared)
			words_add(&list->banned, node->name);
		else
			report_left_out(list, node);
	}
}

static bool may_run_in_whole_zone(const struct join *join, const xmlNode *vm, const char *host)
{
	const xmlNode *cib = xmlDocGetRootElement(vm->doc);

	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *node = &join->survey->node[i];

		if (node->is_vm_host && !is_joining(join, node) &&
			join_share_zone(cib, node->name, host) &&
			constraints_forbid(vm, node->name))
			return false;
	}
	return true;
}

static void choose_kind(const struct join *join, const xmlNode *vm, struct new_list *list)
{
	const char *definition = NULL;
	struct vm_needs needs;

	for (int i = 0; i < list->hosts.count && !definition; i++) {
		list->source = survey_find(join->survey, list->hosts.word[i]);
		definition = list->source ? survey_definition(list->source, vm) : NULL;
	}
	if (!definition || !vm_needs_are_checkable(vm) ||
		!may_run_in_whole_zone(join, vm, list->source->name))
		return;
	needs = vm_needs_read(vm, definition);
	list->is_pool = !needs.is_bound;
	list->lacks_host = list->hosts.count == 1 && !needs.has_host_device;
	for (int i = 0; i < needs.groups.count; i++)
		list->is_pool &= strcmp(needs.groups.word[i], guest_resource_group(vm)) == 0 ||
				 survey_group_may_be_shared(
					 join->survey, &list->hosts, needs.groups.word[i]);
	list->files = needs.files;
}

static void add_questions(struct words *questions, const char *kind, const struct words *paths)
{
	for (int i = 0; i < paths->count; i++)
		words_add(questions, arena_printf("%s - %s\n", kind, paths->word[i]));
}

/* The input lines of relevo_check_needs on a list's source, or on one of its banned hosts.
 */
static struct words list_questions(const struct new_list *list, const struct survey_node *node)
{
	struct words questions = { 0 };

	if (list->is_pool && list->source == node)
		add_questions(&questions, "shared", &list->files);
	if (!words_contain(&list->banned, node->name))
		return questions;
	cib_each_part (vm, list->top) {
		const char *definition = survey_definition(node, vm);
		struct vm_needs needs;

		if (!cib_is_agent(vm, guest_agents) || !definition || vm_needs_other_resources(vm))
			continue;
		needs = vm_needs_read(vm, definition);
		add_questions(&questions, "path", &needs.files);
		add_questions(&questions, "path", &needs.paths);
	}
	return questions;
}

/* Returns the reply to the questions of all lists. */
static const char *ask_node(
	const struct join *join, const struct survey_node *node, const struct new_list *first)
{
	struct host_call call = {
		.host = node->name, .commands = shell_command("relevo_check_needs"), .input = ""
	};
	struct deadline deadline = deadline_in(QUERY_MS);

	for (const struct new_list *list = first; list; list = list->next) {
		const struct words questions = list_questions(list, node);

		for (int i = 0; i < questions.count; i++)
			call.input = arena_printf("%s%s", call.input, questions.word[i]);
	}
	if (!*call.input)
		return "";
	host_call_all(join->self, &call, 1, &deadline);
	if (call.status != 0)
		lists.failure = arena_printf(
			"'%s' does not report its file systems: %s", node->name, call.why);
	return arena_own(call.text);
}

/* Decides what depends on the files of a node: the kind of a list, and its banned hosts. */
static void check_files(
	const struct join *join, const struct survey_node *node, struct new_list *first)
{
	const char *answers = ask_node(join, node, first);
	int number = 0;

	for (struct new_list *list = first; list; list = list->next) {
		const struct words questions = list_questions(list, node);
		bool holds = true;

		for (int i = 0; i < questions.count; i++)
			holds &= strncmp(reply_text(answers, arena_printf("need-%d", number++)),
					 "0\n", 2) == 0;
		if (list->source == node)
			list->is_pool &= holds;
		if (!words_contain(&list->banned, node->name))
			continue;
		if (holds)
			words_add(&list->hosts, node->name);
		else
			report_left_out(list, node);
	}
}

static struct new_list *find_missing_lists(const struct join *join, const xmlNode *cib)
{
	struct new_list *first = NULL, **end = &first;
	const xmlNode *done = NULL;

	cib_each_primitive (primitive, cib) {
		bool is_vm = cib_is_agent(primitive, guest_agents);

		if ((!is_vm && !cib_is_agent(primitive, mirror_agents)) ||
			cib_top(primitive) == done || host_list_find(primitive))
			continue;
		done = cib_top(primitive);
		cib_each_part (part, done)
			if (cib_is_agent(part, guest_agents))
				join_hold_vm(part);
		*end = arena_alloc(sizeof(**end));
		**end = (struct new_list){ .top = done, .hosts = list_hosts(join, primitive) };
		if (is_vm)
			choose_kind(join, primitive, *end);
		find_banned_hosts(join, primitive, *end);
		end = &(*end)->next;
	}
	for (int i = 0; i < join->survey->count; i++)
		check_files(join, &join->survey->node[i], first);
	for (struct new_list *list = first; list; list = list->next)
		if (!list->hosts.count) /* a list cannot be empty, and other constraints ban this
					   one */
			words_add(&list->hosts, join->self);
		else if (list->lacks_host && !list->is_pool)
			words_add(&list->hosts, host_vacancy_name(NULL));
	return first;
}

bool join_is_in_zone(const xmlNode *list, const char *host)
{
	const xmlNode *cib = xmlDocGetRootElement(list->doc), *own = cib_node_by_name(cib, host);

	xml_each (entry, xml_child(list, "rule"), "expression") {
		const xmlNode *node = cib_node_by_name(cib, xml_get(entry, "value"));

		if (node && node != own && cib_is_in_zone(node, cib_zone(own)))
			return true;
	}
	return false;
}

/* A replaced host stays in the lists, because a fixed list could not tell that it belongs there. */
static void ban_replaced_host(struct join *join)
{
	const xmlNode *cib = join_lasting_cib(join->future.cib);
	const xmlNode *node = cib_node_by_name(cib, join->joining->name);
	const char *host = join->joining->name;

	cib_each_of_agent (vm, cib, guest_agents) {
		const xmlNode *list = host_list_find(vm);

		if (*survey_definition_path(vm) && !vm_needs_other_resources(vm) &&
			host_list_entry(list, host) &&
			(node_verdict(vm, host) != NODE_BANNED || join_is_in_zone(list, host)))
			host_list_write_ban(join->future.cib, vm, node, HOST_BAN_UNPREPARED);
	}
}

enum exit_code join_check_lists(struct join *join)
{
	xmlNode *cib = join->future.cib;
	const char *disruption = NULL;

	for (const struct new_list *list = find_missing_lists(join, join_lasting_cib(cib)); list;
		list = list->next, lists.count++)
		host_list_write(draft_section(cib, "constraints"), xml_get(list->top, "id"),
			list->is_pool ? HOST_LIST_POOL : HOST_LIST_FIXED, &list->hosts);
	if (lists.count)
		disruption = lists.failure ? lists.failure
					   : join_find_disruption(join->future.base, cib, false);
	if (join->is_replacement && survey_find(join->survey, join->joining->name)->is_vm_host)
		ban_replaced_host(join);
	lists.update = draft_take_update(&join->future);
	if (!disruption)
		return EXIT_OK;
	return cli_error(0, "relevo doctor shows what a host lacks",
		"nothing was done: the VMs cannot be restricted to their present hosts, because %s",
		disruption);
}

void join_describe_lists(void)
{
	if (lists.count)
		printf("%d resource%s restricted to the present hosts first, without a restart.\n",
			lists.count, lists.count == 1 ? " is" : "s are");
}

void join_plan_lists(struct join *join)
{
	plan_commit_update(
		&join->plan, lists.update, "restricting the VMs to the hosts that are prepared");
}
