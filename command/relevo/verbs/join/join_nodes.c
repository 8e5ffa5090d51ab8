// SPDX-License-Identifier: GPL-2.0-or-later
/* join_nodes: a value that is already set changes only by an option, and only for a named host. */
#include "verbs/join/join_nodes.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cli/size_option.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/memory_use.h"
#include "guest/host_list.h"
#include "guest/vm_needs.h"
#include "remote/cib_steps.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_roles.h"
#include "verbs/join/join_survey.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."
#define NAME_LENGTH_MAX 63

/* For cpu and hv_memory, which the agent records for each VM. Pacemaker counts in 32 bits. */
#define UNLIMITED "1000000000"

#define BALANCED_LEAST_HOSTS 3

static struct {
	long long memory;              /* of --host-memory, in MiB */
	const char *update, *strategy; /* of the CIB, or NULL */
	struct words lines;            /* for the description of the plan */
	const char *unbalanced;        /* why the strategy is not set, or NULL */
	struct cib_draft releases; /* of the lists and bans of the VMs; zeroed if no zone changes */
	bool changes_member;       /* an option changes a node that may run resources */
} nodes;

static enum exit_code check_name(const char *option, const char *name)
{
	if (!name || (!name[strspn(name, NAME_CHARACTERS)] && strlen(name) <= NAME_LENGTH_MAX))
		return EXIT_OK;
	return cli_error(0, "one word of up to 63 letters, digits, '-', '_' and '.'",
		"'%s' cannot be the name of a %s", name, option);
}

enum exit_code join_check_node_options(void)
{
	long long bytes = 0;

	if (join_options.spare && join_options.no_spare)
		return cli_error(0, "choose one", "--no-spare contradicts --spare");
	if (check_name("zone", join_options.zone) != EXIT_OK ||
		check_name("site", join_options.site) != EXIT_OK)
		return EXIT_REFUSED;
	if (join_options.host_memory &&
		size_option_parse("--host-memory=", join_options.host_memory, SIZE_OF_MEMORY,
			&bytes) != EXIT_OK)
		return EXIT_REFUSED;
	nodes.memory = bytes >> 20;
	return EXIT_OK;
}

/*
 * Sets a value of a <node>. Existing entries are changed, and new ones get the ids of
 * crm_attribute. Returns true for a change.
 */
static bool set_value(xmlNode *node, const char *sets, const char *name, const char *value)
{
	const char *old = cib_option(node, sets, name);
	const char *set_id = arena_printf("nodes-%s%s", xml_get(node, "id"),
		strcmp(sets, "utilization") == 0 ? "-utilization" : "");
	bool exists = false;

	if (!value || (old && strcmp(old, value) == 0))
		return false;
	xml_each (set, node, sets)
		xml_each (pair, set, "nvpair")
			if (xml_is(pair, "name", name)) {
				xml_set((xmlNode *)pair, "value", value);
				exists = true;
			}
	if (!exists)
		xml_add(draft_ensure(node, sets, set_id), "nvpair", "id",
			arena_printf("%s-%s", set_id, name), "name", name, "value", value, NULL);
	return true;
}

/* --zone and --host-memory also apply to the first host of a new cluster. */
static bool takes_options(const struct join *join, const struct survey_node *node)
{
	return node->host &&
	       (node->host->is_named || (join->is_new_cluster && node->host == join->local));
}

static bool set_utilization(const struct join *join, const struct survey_node *node, xmlNode *entry)
{
	static const char *const unlimited[] = { "cpu", "hv_memory" };
	long long memory = cib_memory(entry), installed = node->facts.memory >> 20;

	if (nodes.memory && takes_options(join, node))
		memory = nodes.memory;
	else if (installed > 0 &&
		 (memory < 0 ||
			 (join->is_replacement && takes_options(join, node) && memory > installed)))
		memory = memory_for_vms(installed);
	if (memory < 0)
		return false;
	if (takes_options(join, node) && memory > installed)
		cli_report("warning",
			"'%s' has only %s of memory, which is less than its VMs may use",
			node->name, format_size(installed << 20));
	for (size_t i = 0; i < ARRAY_SIZE(unlimited); i++)
		if (!cib_option(entry, "utilization", unlimited[i]))
			set_value(entry, "utilization", unlimited[i], UNLIMITED);
	return memory != cib_memory(entry) &&
	       set_value(entry, "utilization", "host_memory", arena_printf("%lld", memory));
}

/* Returns true if something changes that the user should see. */
static bool update_node(const struct join *join, const struct survey_node *node)
{
	static const char sets[] = "instance_attributes";
	xmlNode *entry = (xmlNode *)cib_node_by_name(join->future.cib, node->name);
	bool changes = false;

	if (node->host && node->host == join->quorum_host && cib_memory(entry) < 0)
		set_value(entry, sets, JOIN_QUORUM_ATTRIBUTE, "true");
	if (node->host && node->host->is_director)
		set_value(entry, sets, "role", JOIN_ROLE_BALANCER);
	if (node->is_vm_host)
		changes = set_utilization(join, node, entry);
	if (!takes_options(join, node))
		return changes;
	changes |= set_value(entry, sets, "zone", join_options.zone);
	if (!node->host->is_named)
		return changes;
	changes |= set_value(entry, sets, "site", join_options.site);
	if (join_options.spare || (join_options.no_spare && cib_is_spare(entry)))
		changes |= set_value(entry, sets, "spare", join_options.spare ? "true" : "false");
	nodes.changes_member |= changes && node->host->was_member;
	return changes;
}

static const char *describe_node(const xmlNode *node)
{
	const char *site = cib_option(node, "instance_attributes", "site"), *text = "";

	if (cib_memory(node) >= 0)
		text = arena_printf(", has %s for VMs", format_size(cib_memory(node) << 20));
	if (*cib_zone(node))
		text = arena_printf("%s, is in zone %s", text, cib_zone(node));
	if (site)
		text = arena_printf("%s, is at site %s", text, site);
	if (cib_is_spare(node) || join_options.no_spare)
		text = arena_printf("%s, is %s spare", text, cib_is_spare(node) ? "a" : "no");
	return arena_printf("%-8s%s", xml_get(node, "uname"), text + (*text == ','));
}

static void update_nodes(struct join *join)
{
	for (int i = 0; i < join->survey->count; i++)
		if (update_node(join, &join->survey->node[i]))
			words_add(&nodes.lines, describe_node(cib_node_by_name(join->future.cib,
							join->survey->node[i].name)));
	nodes.update = draft_take_update(&join->future);
}

static bool changes_zone(const xmlNode *before, const xmlNode *after, const char *name)
{
	return !cib_is_in_zone(
		cib_node_by_name(after, name), cib_zone(cib_node_by_name(before, name)));
}

/* True if another of the hosts stays in the old zone of this one. */
static bool leaves_others(
	const xmlNode *before, const xmlNode *after, const struct words *hosts, const char *host)
{
	for (int i = 0; i < hosts->count; i++)
		if (cib_is_in_zone(cib_node_by_name(after, hosts->word[i]),
			    cib_zone(cib_node_by_name(before, host))))
			return true;
	return false;
}

/* `old` and `vm` are the VM before and after. Without a zone rule it follows all of its hosts. */
static enum exit_code release_vm(struct join *join, const xmlNode *old, const xmlNode *vm)
{
	const xmlNode *before = xmlDocGetRootElement(old->doc),
		      *after = xmlDocGetRootElement(vm->doc);
	const xmlNode *list = host_list_find(vm);
	const xmlNode *constraints = draft_section(join->future.cib, "constraints");
	bool is_pool = list && host_list_kind(list) == HOST_LIST_POOL;
	const struct words hosts = host_list_of(old), holders = host_list_holders(old);
	struct words kept = { 0 };

	for (int i = 0; i < holders.count && hosts.count; i++) {
		const char *host = holders.word[i];
		bool stays = !changes_zone(before, after, host) ||
			     !(constraints_forbid(vm, host) ||
				     leaves_others(before, after, &hosts, host));

		if (stays && !words_contain(&hosts, host))
			continue;
		if (stays)
			words_add(&kept, host);
		else if (is_pool)
			xml_remove((xmlNode *)host_list_entry(
				draft_child(constraints, xml_get(list, "id")), host));
		else
			host_list_write_ban(
				join->future.cib, vm, cib_node_by_name(after, host), HOST_BAN_ZONE);
	}
	if (hosts.count && !kept.count)
		return cli_error(0, "add another host to its zone first, or relevo remove it",
			"nothing was done: with this zone, '%s' could run nowhere",
			xml_get(vm, "id"));
	if (hosts.count > 1 && kept.count == 1)
		cli_report("warning", "'%s' will have only the host '%s', and cannot fail over",
			xml_get(vm, "id"), kept.word[0]);
	return EXIT_OK;
}

static enum exit_code release_vms(struct join *join, const xmlNode *before)
{
	const xmlNode *old = join_lasting_cib(before), *new = join_lasting_cib(join->future.cib);

	cib_each_of_agent (vm, new, guest_agents)
		if (release_vm(join, cib_find_primitive(old, xml_get(vm, "id")), vm) != EXIT_OK)
			return EXIT_REFUSED;
	nodes.releases = draft_begin(join->future.cib);
	nodes.releases.base = join->future.base;
	draft_advance(&join->future);
	return EXIT_OK;
}

/*
 * Takes a member that changes its zone away from the VMs of its old zone. join->future has the new
 * zones, and `before` the old ones. Refuses if a VM would stop or move.
 *
 * A zone rule alone would not do. A VM of the hosts without a zone has none, and a host that
 * returns to its zone may have outdated definitions.
 */
static enum exit_code check_zones(struct join *join, const xmlNode *before)
{
	const char *member = NULL, *disruption;

	for (int i = 0; i < join->count; i++)
		if (join->host[i].was_member &&
			changes_zone(before, join->future.cib, join->host[i].name))
			member = join->host[i].name;
	if (!member)
		return EXIT_OK;
	if (release_vms(join, before) != EXIT_OK)
		return EXIT_REFUSED;
	disruption = join_find_disruption(before, join->future.cib, false);
	if (!disruption)
		return EXIT_OK;
	return cli_error(0, "relevo move or relevo drain takes the VMs off the host first",
		"nothing was done: with '%s' in zone '%s', %s", member, join_options.zone,
		disruption);
}

/* Why a host could no longer run one of its VMs if utilization counted, or NULL. */
static const char *find_missing_utilization(const xmlNode *cib, const char *host)
{
	const xmlNode *node = cib_node_by_name(cib, host);

	if (cib_memory(node) < 0)
		return arena_printf("the memory of '%s' is not known", host);
	cib_each_of_agent (vm, cib, guest_agents) {
		const char *missing = vm_needs_missing_utilization(vm, node);

		if (missing && !constraints_forbid(vm, host))
			return arena_printf("'%s' lacks the utilization %s, which '%s' needs", host,
				missing, xml_get(vm, "id"));
	}
	return NULL;
}

/* A pair keeps Pacemaker's default, with which the last host starts all VMs. */
static void choose_strategy(struct join *join)
{
	const xmlNode *cib = join->future.cib;
	const xmlNode *lasting;
	struct cib_draft draft;
	int count = 0;

	for (int i = 0; i < join->survey->count; i++)
		count += join->survey->node[i].is_vm_host;
	if (count < BALANCED_LEAST_HOSTS || *cib_property(cib, "placement-strategy"))
		return;
	lasting = join_lasting_cib(cib);
	for (int i = 0; i < join->survey->count && !nodes.unbalanced; i++)
		if (join->survey->node[i].is_vm_host)
			nodes.unbalanced =
				find_missing_utilization(lasting, join->survey->node[i].name);
	if (nodes.unbalanced)
		return;
	draft = draft_begin(cib);
	draft_set_property(draft.cib, "placement-strategy", "balanced");
	if (cib_next_primitive(cib, NULL))
		nodes.unbalanced = join_find_disruption(cib, draft.cib, false);
	if (nodes.unbalanced)
		return;
	nodes.strategy = draft_take_update(&draft);
	join->future = draft;
}

static bool may_become_vm_host(const struct join *join, const struct survey_node *node)
{
	return survey_has_hypervisor(node) &&
	       !join_is_quorum_node(cib_node_by_name(join->future.cib, node->name));
}

static enum exit_code check_roles(const struct join *join)
{
	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *node = &join->survey->node[i];

		if (!node->host || !node->host->is_named || node->is_vm_host)
			continue;
		if (node->host->is_director && (nodes.memory || join_options.spare))
			return cli_error(0, "leave out --spare and --host-memory",
				"nothing was done: '%s' is a director, and runs no VMs",
				node->name);
		if (node->host->is_director)
			continue;
		if (nodes.memory || join_options.spare || join_options.zone)
			return cli_error(0,
				may_become_vm_host(join, node) && !nodes.memory
					? "--host-memory=SIZE makes it a VM host"
					: "leave out --zone, --spare and --host-memory",
				"nothing was done: '%s' is a quorum node, and runs no VMs",
				node->name);
		if (may_become_vm_host(join, node))
			cli_report("warning",
				"'%s' has no VMs, and counts as a quorum node (--host-memory=SIZE makes it a VM host)",
				node->name);
	}
	return EXIT_OK;
}

enum exit_code join_check_nodes(struct join *join)
{
	const xmlNode *before = join->future.base;
	enum exit_code code = check_roles(join);
	const char *disruption = NULL;

	if (code == EXIT_OK) {
		update_nodes(join);
		code = check_zones(join, before);
	}
	if (code == EXIT_OK && nodes.changes_member)
		disruption = join_find_disruption(before, join->future.cib, true);
	if (disruption)
		return cli_error(0, "move VMs to other hosts first, or choose another value",
			"nothing was done: with these settings, %s", disruption);
	if (code == EXIT_OK)
		choose_strategy(join);
	return code;
}

void join_describe_nodes(void)
{
	for (int i = 0; i < nodes.lines.count; i++)
		printf("  %s\n", nodes.lines.word[i]);
	if (nodes.strategy)
		puts("A VM will start only on a host with enough memory (placement-strategy=balanced).");
}

void join_plan_nodes(struct join *join)
{
	struct plan_step *step =
		nodes.releases.cib ? plan_commit_draft(&join->plan, &nodes.releases, NULL) : NULL;

	if (step)
		step->title = "taking the hosts out of their old zone";
	plan_commit_update(&join->plan, nodes.update, NULL);
	plan_commit_update(&join->plan, nodes.strategy, NULL);
	if (nodes.unbalanced)
		plan_add_step(&join->plan, join->self, "echo warning: %s",
			arena_printf(
				"the cluster still ignores the hosts' memory: placement-strategy=balanced is not set, because %s (relevo join %s tries again)",
				nodes.unbalanced, join->joining->name))
			->shows_output = true;
}
