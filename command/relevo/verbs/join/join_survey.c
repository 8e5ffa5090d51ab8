// SPDX-License-Identifier: GPL-2.0-or-later
/* join_survey: one call to each node, whatever the number of VMs. */
#include "verbs/join/join_survey.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/guest_groups.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/join/join_future.h"

#define SURVEY_MS 120000

const char *survey_definition_path(const xmlNode *vm)
{
	const char *path = hypervisor_resource_file(vm);

	return *path == '/' && !strchr(path, '\n') ? path : "";
}

static bool has_part(const struct survey_node *node, const char *name)
{
	return *reply_text(node->reply, name);
}

bool survey_has_hypervisor(const struct survey_node *node)
{
	return has_part(node, "hypervisor");
}

bool survey_is_banned_by_add(const xmlNode *resource, const char *node)
{
	const char *id = arena_printf("%s-not-on-%s", xml_get(cib_top(resource), "id"), node);

	constraints_each (ban, resource, "rsc_location")
		if (xml_is(ban, "node", node) && strncmp(xml_get(ban, "id"), id, strlen(id)) == 0)
			return true;
	return false;
}

/* True if the node is set up for this VM, or may run it and is named. */
static bool is_host_of(const struct survey_node *node, const xmlNode *vm)
{
	bool has_certificate = has_part(node, "certificate");
	bool has_definition = survey_definition(node, vm);

	if (constraints_forbid(vm, node->name))
		return has_certificate && has_definition &&
		       !survey_is_banned_by_add(vm, node->name);
	if (has_definition || (node->host && node->host->is_named))
		return true;
	/* The definition may be on storage that is mounted only where the VM runs. */
	return has_certificate && (!*survey_definition_path(vm) || vm_needs_other_resources(vm));
}

/*
 * Earlier releases have not recorded the role of a node. A quorum node may have libvirt, and has
 * then got its certificate when another host joined. So the certificate decides only without VMs.
 */
static bool is_vm_host(const struct join *join, const struct survey_node *node, const xmlNode *cib)
{
	const xmlNode *entry = cib_node_by_name(cib, node->name);
	const struct join_host *host = node->host;

	if ((host && (host == join->quorum_host || host->is_director)) ||
		join_is_quorum_node(entry) || host_list_is_director(entry))
		return false;
	if (cib_memory(entry) >= 0)
		return true;
	if (!node->answers)
		return host_list_is_vm_host(entry);
	if (!survey_has_hypervisor(node))
		return false;
	if (host && host->is_named && !join->is_replacement &&
		(!host->was_member || !join->survey->has_certificate || join_options.host_memory))
		return true;
	cib_each_of_agent (vm, cib, guest_agents)
		if (is_host_of(node, vm))
			return true;
	if (cib_next_of_agent(cib, guest_agents, NULL))
		return false;
	if (has_part(node, "certificate"))
		return true;
	return host && ((host->is_named && join->is_replacement) || host == join->local ||
			       (host->runs_guests && !join->survey->has_certificate));
}

static void list_nodes(struct survey *survey, const struct join *join)
{
	const xmlNode *cib = join->future.cib;

	survey->node = arena_alloc((size_t)cib_count_nodes(cib) * sizeof(*survey->node));
	cib_each_node (entry, cib) {
		struct survey_node *node = &survey->node[survey->count++];

		node->name = arena_printf("%s", xml_get(entry, "uname"));
		node->reply = "";
		node->files = &survey->files;
		node->host = join_find_host(join, node->name);
	}
}

/* Returns the paths as lines. */
static const char *list_files(struct survey *survey, const xmlNode *cib)
{
	const char *lines = "";

	cib_each_of_agent (vm, cib, guest_agents) {
		const char *path = arena_printf("%s", survey_definition_path(vm));

		if (!*path || words_contain(&survey->files, path))
			continue;
		words_add(&survey->files, path);
		lines = arena_printf("%s%s\n", lines, path);
	}
	return lines;
}

static enum exit_code take_reply(struct survey_node *node, const struct host_call *call)
{
	node->answers = call->status == 0;
	if (!node->answers && node->host && node->host->is_named)
		return cli_error(
			0, NULL, "nothing was done: cannot query '%s': %s", node->name, call->why);
	if (!node->answers)
		return EXIT_OK;
	node->reply = call->text;
	host_facts_parse(&node->facts, node->name, node->reply);
	return EXIT_OK;
}

enum exit_code survey_read(struct join *join)
{
	struct survey *ret = arena_alloc(sizeof(*ret));
	const xmlNode *cib = join->future.cib;
	struct commands commands = shell_command("relevo_pool_facts");
	struct deadline deadline = deadline_in(SURVEY_MS);
	const char *input = list_files(ret, cib);
	const xmlNode *lasting = join_lasting_cib(cib);
	enum exit_code code = EXIT_OK;
	struct host_call *calls;
	int count = 0;

	if (cib_next_of_agent(cib, guest_agents, NULL) ||
		cib_next_of_agent(cib, mirror_agents, NULL))
		shell_add(&commands, "relevo_host_facts");
	join->survey = ret;
	list_nodes(ret, join);
	calls = arena_alloc((size_t)ret->count * sizeof(*calls));
	for (int i = 0; i < ret->count; i++)
		if (ret->node[i].host || status_find_node(join->status, ret->node[i].name).online)
			calls[count++] = (struct host_call){
				.host = ret->node[i].name, .commands = commands, .input = input
			};
	host_call_all(join->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		arena_own(calls[i].text);
		if (code == EXIT_OK)
			code = take_reply(
				(struct survey_node *)survey_find(ret, calls[i].host), &calls[i]);
	}
	for (int i = 0; i < ret->count; i++)
		ret->has_certificate |= has_part(&ret->node[i], "certificate");
	for (int i = 0; i < ret->count; i++)
		ret->node[i].is_vm_host = is_vm_host(join, &ret->node[i], lasting);
	return code;
}

const struct survey_node *survey_find(const struct survey *survey, const char *name)
{
	for (int i = 0; i < survey->count; i++)
		if (host_name_equal(survey->node[i].name, name))
			return &survey->node[i];
	return NULL;
}

static const char *find_file_part(
	const struct survey_node *node, const xmlNode *vm, const char *kind)
{
	const char *path = survey_definition_path(vm), *text = "";

	for (int i = 0; i < node->files->count; i++)
		if (strcmp(node->files->word[i], path) == 0)
			text = reply_text(node->reply, arena_printf("%s-%d", kind, i));
	return *text ? text : NULL;
}

const char *survey_definition(const struct survey_node *node, const xmlNode *vm)
{
	return find_file_part(node, vm, "definition");
}

const char *survey_checksum(const struct survey_node *node, const xmlNode *vm)
{
	return find_file_part(node, vm, "checksum");
}

bool survey_has_seed(const struct survey_node *node, const char *path)
{
	const struct words seeds = reply_lines(node->reply, "seeds");

	return words_contain(&seeds, path);
}

/* True if a <host> of DRBD's configuration is, or may be, that of the node. */
static bool may_belong_to(
	const struct survey *survey, const xmlNode *section, const struct survey_node *node)
{
	if (node && node->answers)
		return section == drbd_config_own_host(section->parent, &node->facts);
	for (int i = 0; i < survey->count; i++)
		if (&survey->node[i] != node &&
			(drbd_host_has_uname(section, survey->node[i].facts.name) ||
				section == drbd_config_host(section->parent, survey->node[i].name)))
			return false;
	return !xml_is(section, "name", DRBD_VACANT_HOST);
}

bool survey_lacks_replica(
	const struct survey *survey, const char *node, const char *resource, bool needs_disk)
{
	bool is_known = false;

	for (int i = 0; i < survey->count; i++) {
		const xmlNode *config = drbd_config_find(survey->node[i].facts.drbd, resource);

		is_known |= config != NULL;
		xml_each (section, config, "host")
			if (may_belong_to(survey, section, survey_find(survey, node)) &&
				!(needs_disk && drbd_host_is_diskless(section)))
				return false;
	}
	return is_known;
}

const struct host_group *survey_find_group(
	const struct survey *survey, const struct words *hosts, const char *name)
{
	const struct host_group *found = NULL;

	for (int i = 0; i < hosts->count; i++) {
		const struct survey_node *node = survey_find(survey, hosts->word[i]);
		const struct host_group *group = node ? host_find_group(&node->facts, name) : NULL;

		if (found && group && !guest_is_same_group(found, group->uuid, group->wwns))
			return NULL;
		found = found ? found : group;
	}
	return found;
}

bool survey_group_may_be_shared(
	const struct survey *survey, const struct words *hosts, const char *name)
{
	const struct host_group *own = survey_find_group(survey, hosts, name);

	for (int i = 0; own && i < survey->count; i++) {
		const struct host_group *other = host_find_group(&survey->node[i].facts, name);

		if (other && other != own && guest_is_same_group(own, other->uuid, other->wwns))
			return true;
	}
	return own && words_split(own->wwns)->count && !strchr(own->wwns, '?');
}
