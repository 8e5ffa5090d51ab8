// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_pool: the checks run on the host when it has joined, because its libvirt may not run before.
 * relevo_admit_host makes them all, and changes the CIB once.
 */
#include "verbs/join/join_pool.h"

#include "base/state.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/memory_use.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/placement/disk_marks.h"
#include "guest/vm_needs.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage_access.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_hold.h"
#include "verbs/join/join_lists.h"
#include "verbs/join/join_survey.h"
#include "verbs/join/join_xen.h"

#define QUERY_MS 60000
#define ARCHIVE  STATE_DIR "/join-files-%d.tar"

struct target {
	const struct survey_node *node;
	const char **files; /* for each node of the survey, the paths that it sends; or NULL */
	FILE *table;        /* the input of relevo_admit_host, while it is written */
	const char *input;
	const char
		*fixed; /* the VMs of its zone, without DRBD, whose fixed lists lack it; or NULL */
	int vms;
};

static struct {
	struct target target[JOIN_HOSTS];
	int count;
} pool;

/* Adds a host to a resource's list in `trial`, a copy of the CIB. Returns the constraints. */
static const char *extend_list(xmlNode *trial, const xmlNode *list, const xmlNode *node)
{
	const char *id = xml_get(list, "rsc"), *host = xml_get(node, "uname"), *text = "";
	xmlNode *update = draft_begin(NULL).cib,
		*constraints = draft_section(update, "constraints");

	host_list_write(constraints, id, host_list_kind(list), &(struct words){ &host, 1 });
	if (cib_is_opt_in(trial))
		xml_add(constraints, "rsc_location", "id",
			arena_printf("%s.may-run-on.%s", id, xml_get(node, "id")), "rsc", id,
			"node", host, "score", "0", NULL);
	xml_each (constraint, constraints, NULL)
		text = arena_printf("%s%s", text, xml_dump(constraint, false));
	draft_merge(trial, update);
	return text;
}

/* Prefers a host that may run the VM, then one that has its seed too, and then this host. */
static const struct survey_node *find_source(const struct join *join, const xmlNode *vm)
{
	const struct words holders = host_list_holders(vm); /* other hosts miss its changes */
	const struct survey_node *best = NULL;
	int best_rank = -1;

	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *node = &join->survey->node[i];
		const char *text = survey_definition(node, vm), *seed;
		int rank;

		if (!text || !words_contain(&holders, node->name) ||
			host_list_is_outdated(vm, node->name))
			continue;
		seed = vm_needs_read(vm, text).seed;
		rank = 4 * !constraints_forbid(vm, node->name) +
		       2 * (!seed || survey_has_seed(node, seed)) + (node->host == join->local);
		if (rank > best_rank) {
			best = node;
			best_rank = rank;
		}
	}
	return best;
}

static void send_file(const struct join *join, struct target *target,
	const struct survey_node *source, const char *path)
{
	const char **files = &target->files[source - join->survey->node];

	if (source != target->node)
		*files = arena_printf("%s%s\n", *files ? *files : "", path);
}

static void require_all(
	const struct target *target, const char *kind, const char *word, const struct words *list)
{
	for (int i = 0; i < list->count; i++)
		fprintf(target->table, "%s %s %s\n", kind, word, list->word[i]);
}

/* The hosts in the VM's list show which group is meant. Not each of them has to see it. */
static void require_group(const struct join *join, const struct target *target,
	const struct survey_node *source, const xmlNode *vm, const char *name)
{
	const struct words holders = host_list_holders(vm);
	const struct host_group *group = host_find_group(&source->facts, name);
	const struct host_group *own = host_find_group(&target->node->facts, name);

	group = group ? group : survey_find_group(join->survey, &holders, name);
	if (!group)
		fprintf(target->table, "missing - '%s' does not see volume group '%s'\n",
			source->name, name);
	else if (own && strcmp(own->uuid, group->uuid) == 0 &&
		 !guest_is_same_group(group, own->uuid, own->wwns))
		fprintf(target->table,
			"missing - its volume group '%s' is on other disks, so it is a copy of the shared one\n",
			name);
	else
		fprintf(target->table, "group %s %s\n", group->uuid, name);
}

/* Those of the files that are on a shared file system of this host, or that it cannot tell of. */
static struct words list_shared_files(
	const struct join *join, const struct survey_node *node, const struct words *files)
{
	struct words shared = { 0 };

	for (int i = 0; i < files->count; i++) {
		const char *reply = arena_own(host_run(join->self, node->name,
			shell_command("relevo_classify_file_system %s", files->word[i]), QUERY_MS,
			NULL));

		if (!reply || strcmp(reply, "shared\n") == 0)
			words_add(&shared, files->word[i]);
	}
	return shared;
}

/*
 * Proves that the target shares the VM's files: another host of the VM creates a directory beside
 * them, the mark, which the target must see. A VM without another host has nothing to compare. With
 * `may_be_own`, only the files that the other host has on a shared file system need the mark.
 */
static void require_marks(const struct join *join, const struct target *target,
	const struct survey_node *source, const xmlNode *vm, const struct words *files,
	bool may_be_own)
{
	const struct words holders = host_list_holders(vm);
	const struct survey_node *marker = NULL;
	struct words shared;
	bool has_others = false;

	for (int i = 0; i < holders.count; i++) {
		const struct survey_node *node = survey_find(join->survey, holders.word[i]);

		if (node == target->node)
			continue;
		has_others = true;
		if (node && node->answers && (!marker || node == source))
			marker = node;
	}
	shared = marker && may_be_own ? list_shared_files(join, marker, files) : *files;
	if (marker && shared.count)
		require_all(target, "marked",
			disk_marks_add(marker->name, target->node->name, &shared), &shared);
	else if (!may_be_own && (has_others || !holders.count))
		fputs("missing - no other host of the VM answers, so its storage cannot be compared\n",
			target->table);
}

/* A host that is new to a VM must share its disks. One in a fixed list may have its own. */
static void require_storage(const struct join *join, const struct target *target,
	const struct survey_node *source, const xmlNode *vm, const struct vm_needs *needs)
{
	const xmlNode *list = host_list_find(vm);
	bool is_pool = list && host_list_kind(list) == HOST_LIST_POOL;
	bool is_new = !host_list_entry(list, target->node->name) && vm_needs_are_checkable(vm);
	const char *activated = guest_resource_group(vm);

	if (is_new && needs->has_local_firmware)
		fprintf(target->table,
			"missing - its UEFI variables or TPM state are files of its host (relevo change %s firmware=replicated)\n",
			xml_get(vm, "id"));
	for (int i = 0; i < needs->groups.count; i++)
		if (is_pool || is_new || strcmp(needs->groups.word[i], activated) == 0)
			require_group(join, target, source, vm, needs->groups.word[i]);
	if (is_pool)
		require_all(target, "shared", "-", &needs->files);
	if (needs->files.count)
		require_marks(join, target, source, vm, &needs->files, !is_pool && !is_new);
	if (!is_pool && !is_new)
		require_all(target, "path", "-", &needs->files);
	if (*activated && !allow_list_local_host(vm))
		fputs("activation - -\n", target->table);
}

/* `vm` is in join->future. A definition outside /etc may be on storage that is not mounted. */
static void require_vm(const struct join *join, struct target *target, const xmlNode *vm)
{
	const struct survey_node *source = find_source(join, vm);
	const char *path = survey_definition_path(vm), *uri = hypervisor_resource_uri(vm);
	const char *definition, *trial;
	struct vm_needs needs;
	struct words lines;

	if (!source) {
		fprintf(target->table, "missing - no host that answers has its definition %s\n",
			path);
		return;
	}
	definition = survey_definition(source, vm);
	needs = vm_needs_read(vm, definition);
	if (strpbrk(uri, " \n"))
		uri = host_libvirt_uri(&target->node->facts);
	if (strncmp(path, "/etc/", 5) == 0)
		send_file(join, target, source, path);
	if (vm_needs_other_resources(vm)) /* which provide the rest only where they run */
		return;
	fprintf(target->table, "path - %s\n", path);
	if (needs.seed && survey_has_seed(source, needs.seed))
		send_file(join, target, source, needs.seed);
	require_storage(join, target, source, vm, &needs);
	lines = vm_needs_select(&needs, NEED_ALL);
	for (int i = 0; i < lines.count; i++)
		fprintf(target->table, "%s\n", lines.word[i]);
	trial = hypervisor_of_uri(uri) == &hypervisor_xen ? NULL : vm_needs_trial(definition, true);
	if (trial)
		fprintf(target->table, "definition %s %s\n", uri, trial);
}

/* Returns false, and keeps the VM off the host, if that has another hypervisor. */
static bool check_hypervisor(const struct target *target, const xmlNode *vm)
{
	const char *reason = join_find_wrong_hypervisor(target->node, vm);

	if (reason)
		fprintf(target->table, "missing - %s\n", reason);
	return !reason;
}

/* True if the host has, or gets, a replica of each DRBD resource of a VM or a DRBD primitive. */
static bool has_replicas(
	const struct join *join, const struct target *target, const xmlNode *primitive)
{
	struct words names = { 0 };

	if (cib_is_agent(primitive, mirror_agents))
		words_add(&names, cib_parameter(primitive, "drbd_resource"));
	else
		names = vm_needs_mirrors(primitive);
	for (int i = 0; i < names.count; i++)
		if (!words_contain(&join->replicas, names.word[i]))
			return false;
	return names.count && target->node->host == join->joining;
}

/* The vacancy in a VM's list that the host gets if it passes the checks, or NULL. */
static const xmlNode *find_vacancy(
	const struct join *join, const struct target *target, const xmlNode *vm)
{
	const xmlNode *list = host_list_find(vm), *vacancy = host_vacancy_find(list);
	const struct survey_node *source = vacancy ? find_source(join, vm) : NULL;

	if (!source || !host_list_entry(list, source->name) ||
		target->node->host != join->joining || host_list_entry(list, target->node->name) ||
		!join_is_in_zone(list, target->node->name) || !vm_needs_are_checkable(vm) ||
		vm_needs_read(vm, survey_definition(source, vm)).has_host_device)
		return NULL;
	return vacancy;
}

/* The id of a ban that the host's preparation ends, or NULL. */
static const char *find_ban(const struct join *join, const xmlNode *primitive, const xmlNode *node)
{
	const xmlNode *bans = draft_section(join->future.cib, "constraints");
	const char *id = host_list_ban_id(primitive, node, HOST_BAN_UNPREPARED);

	if (draft_child(bans, id))
		return id;
	id = host_list_ban_id(primitive, node, HOST_BAN_ZONE);
	return draft_child(bans, id) &&
			       join_is_in_zone(host_list_find(primitive), xml_get(node, "uname"))
		       ? id
		       : NULL;
}

static void warn_of_utilization(const xmlNode *vm, const xmlNode *node)
{
	const char *missing = vm_needs_missing_utilization(vm, node),
		   *host = xml_get(node, "uname");

	if (missing && memory_is_enforced(xmlDocGetRootElement(vm->doc)))
		cli_report("warning",
			"'%s' cannot run on '%s' until that has the utilization %s (crm_attribute --node %s --utilization --name NAME --update NUMBER)",
			xml_get(vm, "id"), host, missing, host);
}

/* Decides on a VM or a DRBD primitive of join->future. `trial` has no temporary constraints. */
static void consider(
	struct join *join, struct target *target, const xmlNode *primitive, xmlNode *trial)
{
	const char *host = target->node->name, *id = xml_get(primitive, "id"), *constraints = "";
	const xmlNode *node = cib_node_by_name(trial, host);
	const xmlNode *list = host_list_find(primitive);
	bool is_vm = cib_is_agent(primitive, guest_agents);
	const xmlNode *vacancy = find_vacancy(join, target, primitive);
	const char *ban = vacancy ? xml_get(vacancy, "id") : find_ban(join, primitive, node);

	if (!host_list_entry(list, host)) {
		if (host_list_kind(list) == HOST_LIST_POOL
				? join_is_in_zone(list, host)
				: vacancy || has_replicas(join, target, primitive))
			constraints = extend_list(trial, list, node);
		else if (is_vm && target->node->host == join->joining &&
			 (!join_is_in_zone(list, host) || allow_list_is_local(list)))
			words_add(&join->foreign_files, survey_definition_path(primitive));
		else if (is_vm && join_is_in_zone(list, host) &&
			 !vm_needs_mirrors(primitive).count && !allow_list_local_host(primitive))
			target->fixed =
				arena_printf("%s %s", target->fixed ? target->fixed : "", id);
	}
	if (!*constraints && !(ban && host_list_entry(list, host)))
		return;
	if (*constraints && constraints_forbid(cib_find_primitive(trial, id), host)) {
		cli_report(
			"warning", "'%s' cannot run on '%s': a constraint bans it there", id, host);
		return;
	}
	if (is_vm && check_hypervisor(target, primitive) && *survey_definition_path(primitive) &&
		(host_list_is_outdated(primitive, host) || !vm_needs_other_resources(primitive)))
		require_vm(join, target, primitive);
	if (is_vm) {
		warn_of_utilization(primitive, node);
		join_hold_vm(primitive);
	}
	if (ban)
		fprintf(target->table, "lift - %s\n", ban);
	fprintf(target->table, "allow %s %s\n", id, constraints);
	target->vms += is_vm;
}

static void check_target(struct join *join, struct target *target)
{
	xmlNode *trial = join_lasting_cib(join->future.cib);
	struct arena_text text;

	target->files = arena_alloc((size_t)join->survey->count * sizeof(*target->files));
	target->table = arena_text_open(&text);
	/* A VM may run only where its DRBD resources may, so these come first. */
	cib_each_of_agent (mirror, join->future.cib, mirror_agents)
		consider(join, target, mirror, trial);
	cib_each_of_agent (vm, join->future.cib, guest_agents)
		consider(join, target, vm, trial);
	target->input = arena_text_close(&text);
	if (target->fixed)
		cli_report("warning",
			"these VMs have fixed hosts, and cannot run on '%s':%s (relevo change VM hosts=HOST,... adds it)",
			target->node->name, target->fixed);
}

void join_check_pool(struct join *join)
{
	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *node = &join->survey->node[i];

		if (!node->host || !node->host->is_named || !node->is_vm_host)
			continue;
		pool.target[pool.count] = (struct target){ .node = node };
		check_target(join, &pool.target[pool.count++]);
	}
}

void join_describe_pool(void)
{
	for (const struct target *target = pool.target; target && target < pool.target + pool.count;
		target++)
		if (target->vms)
			printf("  %-8s is prepared for %d VM%s, and may run those for which it has the storage, networks and CPU\n",
				target->node->name, target->vms, target->vms == 1 ? "" : "s");
}

static void plan_target(struct join *join, const struct target *target)
{
	const char *host = target->node->name;
	struct commands commands = { 0 };
	struct words archives = { 0 };
	struct plan_step *step;

	for (int i = 0; i < join->survey->count; i++) {
		const struct survey_node *source = &join->survey->node[i];

		if (!target->files[i])
			continue;
		words_add(&archives, arena_printf(ARCHIVE, i));
		plan_add_step(&join->plan, join->self, "relevo_send_files %s %s " ARCHIVE,
			source->host == join->local ? "" : source->name, host, i)
			->input = target->files[i];
	}
	if (archives.count)
		shell_add(&commands, "relevo_install_files %p", &archives);
	shell_add(&commands, "relevo_admit_host %s", host);
	step = plan_add_commands(&join->plan, host, commands);
	step->input = target->input;
	step->title = arena_printf("checking which VMs %s can run", host);
	step->shows_output = true;
}

void join_plan_pool(struct join *join)
{
	disk_marks_plan(&join->plan);
	for (int i = 0; i < pool.count; i++) {
		storage_access_plan_hook(&join->plan, join->future.cib, pool.target[i].node->name);
		if (*pool.target[i].input)
			plan_target(join, &pool.target[i]);
	}
}
