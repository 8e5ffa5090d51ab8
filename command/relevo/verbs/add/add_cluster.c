// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_cluster: builds the CIB entries of a new VM. From an existing VM, the model, it takes the
 * settings that are listed here. They suit any VM, unlike a probe or a set of CPUs.
 */
#include "verbs/add/add_cluster.h"

#include <fnmatch.h>

#include "balancing/served.h"
#include "balancing/service_follow.h"
#include "cib/node_rules.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "guest/cib_entries.h"
#include "guest/guest_cpu.h"
#include "guest/guest_memory.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/placement/placement.h"
#include "guest/protection/protection.h"
#include "verbs/add/add_context.h"

static const char parameters[] =
	"hypervisor force_stop shutdown_mode shutdown_acpi shutdown_timeout on_io_error snapshot "
	"save_config_on_stop sync_config_on_stop start_resources allow_mem_management "
	"autoset_utilization_cpu autoset_utilization_host_memory autoset_utilization_hv_memory "
	"unset_utilization_cpu unset_utilization_host_memory unset_utilization_hv_memory "
	"migration_transport migration_user migration_network_suffix node_ip_attribute remoteuri "
	"migrateuri migrate_options migration_speed migration_downtime migration_downtime_max "
	"migration_auto_converge migration_post_copy io_timeout migration_address_attribute";

/* Taken only with --like, and only if no option gives a size. */
static const char size_parameters[] = "memory vcpus";

static const char meta_attributes[] =
	"allow-migrate priority resource-stickiness migration-threshold failure-timeout multiple-active requires critical";

/* docs/examples/active-active/cluster.crm has the same. */
static const struct entries_operation operations[] = {
	{ "start", "0s", 120 },
	{ "stop", "0s", 120 },
	{ "migrate_to", "0s", MIGRATE_TO_TIMEOUT_S },
	{ "migrate_from", "0s", 60 },
	{ "reload-agent", "0s", 90 },
	{ "monitor", "10s", 0 },
	{ 0 },
};

/* A VM on DRBD needs a model on DRBD. One that runs on the same hosts is preferred. */
static const xmlNode *find_model(const struct add *add)
{
	const struct guest *guest = &add->guest;
	const xmlNode *found = NULL;

	cib_each_of_agent (node, xmlDocGetRootElement(guest->cib), domain_agent) {
		if (add_options.like
				? !xml_is(node, "id", add_options.like)
				: (!add->storage.kind->is_shared && !entries_find_mirror(node)) ||
					  hypervisor_of_resource(guest, node) !=
						  guest_hypervisor(guest))
			continue;
		if (!constraints_forbid(node, guest->hosts[0]))
			return node;
		if (!found)
			found = node;
	}
	return found;
}

/*
 * Without a model of the hosts' hypervisor, a VM of the other one that may run on them shows that
 * they have not booted what they are meant to.
 */
static bool is_foreign_model(const struct add *add, const xmlNode *primitive)
{
	const struct guest *guest = &add->guest;

	if (cib_kind(primitive) != KIND_GUEST ||
		hypervisor_of_resource(guest, primitive) == guest_hypervisor(guest))
		return false;
	if (add_options.like)
		return xml_is(primitive, "id", add_options.like);
	for (int i = 0; i < guest->count && !add->model; i++)
		if (!constraints_forbid(primitive, guest->hosts[i]))
			return true;
	return false;
}

enum exit_code add_choose_model(struct add *add)
{
	const struct guest *guest = &add->guest;

	add->model = find_model(add);
	cib_each_primitive (primitive, xmlDocGetRootElement(guest->cib))
		if (is_foreign_model(add, primitive))
			return cli_error(0,
				add_options.like
					? "leave --like out, or choose its hosts"
					: "boot the hosts with that hypervisor, or ban that VM from them",
				"'%s' is a %s VM, and '%s' is a %s host", xml_get(primitive, "id"),
				hypervisor_of_resource(guest, primitive)->name, guest->hosts[0],
				guest_hypervisor(guest)->name);
	if (add_options.like && guest_has_xl_file(guest, add->model))
		return cli_error(0, "give --xen, --memory and --vcpus instead",
			"--like needs a libvirt definition, and '%s' has an xl configuration",
			add_options.like);
	return EXIT_OK;
}

/* Copies an element with its children, and gives each a new id. */
static xmlNode *copy_element(
	const struct cib_entries *entries, xmlNode *parent, const xmlNode *element, const char *id)
{
	const char *name = (const char *)element->name;
	xmlNode *copy = *xml_get(element, "id") ? entries_add(entries, parent, name, id)
						: xml_add(parent, name, NULL);

	for (const xmlAttr *attribute = element->properties; attribute; attribute = attribute->next)
		if (strcmp((const char *)attribute->name, "id") != 0)
			xml_set(copy, (const char *)attribute->name,
				xml_get(element, (const char *)attribute->name));
	xml_each (child, element, NULL)
		copy_element(
			entries, copy, child, arena_printf("%s-%s", id, (const char *)child->name));
	return copy;
}

static bool keeps_sizes(void)
{
	return add_options.like && !add_options.memory && !add_options.vcpus;
}

static bool has_no_rule(const xmlNode *set, const void *data)
{
	(void)data;
	return !xml_child(set, "rule");
}

/* A rule may give a VM more memory while both sites are up. */
static void copy_sizes(const struct cib_entries *entries, const xmlNode *model, xmlNode *primitive)
{
	const struct words *names = words_split(size_parameters);

	for (int i = 0; i < names->count; i++)
		entries_set(entries, primitive, "instance_attributes", names->word[i],
			cib_option_where(
				model, "instance_attributes", names->word[i], has_no_rule, NULL));
	xml_each (set, model, "instance_attributes") {
		xmlNode *copy;

		if (has_no_rule(set, NULL))
			continue;
		copy = copy_element(entries, primitive, set,
			arena_printf("%s-sizes", xml_get(primitive, "id")));
		for (xmlNode *pair = xml_child(copy, "nvpair"), *next; pair; pair = next) {
			next = xml_next(pair, "nvpair");
			if (!words_contain(names, xml_get(pair, "name")))
				xml_remove(pair);
		}
		if (cib_score(xml_get(copy, "score")) <= 0)
			xml_set(copy, "score", "1");
		if (!xml_child(copy, "nvpair"))
			xml_remove(copy);
	}
}

static void copy_utilization(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	/* The agent's figure is that of the running model, whose next start may have more. */
	bool is_outdated =
		guest_counts_maximum(add->model) && cib_memory(add->model) < add->memory >> 20;

	xml_each (set, add->model, "utilization")
		xml_each (pair, set, "nvpair") {
			const char *name = xml_get(pair, "name"), *value = xml_get(pair, "value");

			if (strcmp(name, "host_memory") == 0
					? !keeps_sizes() || is_outdated
					: !keeps_sizes() && strcmp(name, "hv_memory") == 0)
				value = arena_printf("%lld", add->memory >> 20);
			if (!keeps_sizes() && strcmp(name, "cpu") == 0)
				value = arena_printf("%ld", add->vcpus);
			entries_set(entries, primitive, "utilization", name, value);
		}
}

static void note_uncopied(const char *name, void *data)
{
	if (strcmp(name, "cpus") == 0 && add_is_pinned(data))
		return;
	if (strcmp(name, "probe_mode") == 0 || strcmp(name, "probe_failures") == 0 ||
		(strcmp(name, "probe") == 0 && add_options.check))
		return;
	if (!words_contain(
		    words_split(arena_printf("%s %s config mirrors volume_group firmware_store",
			    parameters, size_parameters)),
		    name))
		add_note(data,
			"the parameter '%s' of '%s' is not copied, because it is specific to that VM",
			name, add_options.like);
}

/* --max-memory sets only this parameter. An administrator who maintains the figures sets more. */
static bool is_from_max_memory(const xmlNode *model, const char *name)
{
	return strcmp(name, "autoset_utilization_host_memory") == 0 &&
	       !*cib_parameter(model, "autoset_utilization_hv_memory") &&
	       !*cib_parameter(model, "unset_utilization_host_memory");
}

static void copy_settings(struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	const struct words *names = words_split(parameters);

	for (int i = 0; i < names->count; i++)
		if (add_options.like || !is_from_max_memory(add->model, names->word[i]))
			entries_set(entries, primitive, "instance_attributes", names->word[i],
				cib_parameter(add->model, names->word[i]));
	if (keeps_sizes())
		copy_sizes(entries, add->model, primitive);
	names = words_split(meta_attributes);
	for (int i = 0; i < names->count; i++) {
		const char *value = cib_option(add->model, "meta_attributes", names->word[i]);

		/* That of --priority is meant for one VM. */
		if (strcmp(names->word[i], "priority") == 0 && !add_options.like &&
			host_list_find(add->model))
			continue;
		entries_set(entries, primitive, "meta_attributes", names->word[i],
			value ? value
			      : cib_option(
					cib_agent(add->model), "meta_attributes", names->word[i]));
	}
	copy_utilization(add, entries, primitive);
	if (add_options.like)
		cib_each_option(add->model, "instance_attributes", note_uncopied, add);
}

/* The agent would count the maximum. relevo change keeps the figure of a VM that can grow. */
static void write_memory(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	if (cib_memory(primitive) < 0 || add_options.max_memory)
		entries_set(entries, primitive, "utilization", "host_memory",
			arena_printf("%lld", add->memory >> 20));
	if (add_options.max_memory)
		entries_set(entries, primitive, "instance_attributes",
			"autoset_utilization_host_memory", "false");
}

static void write_pinning(struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	const char *note;

	if (!add_is_pinned(add))
		return;
	entries_set(entries, primitive, "instance_attributes", "cpus", GUEST_PINNED);
	note = guest_note_shared_cores(&add->guest, add->vcpus);
	if (note)
		add_note(add, "%s", note);
}

/* Whether a Xen VM can migrate depends on its own kind and storage, and not on the model's. */
static void write_migration(struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	bool is_own = !add->model || (add_is_xen(add) && !add_options.like);

	if (add_is_xen(add))
		entries_set(entries, primitive, "instance_attributes", "hypervisor",
			hypervisor_xen.uri);
	if (is_own && !*cib_parameter(primitive, "migration_transport") &&
		!*cib_parameter(primitive, "remoteuri"))
		entries_set(
			entries, primitive, "instance_attributes", "migration_transport", "tls");
	if (is_own)
		entries_set(entries, primitive, "meta_attributes", "allow-migrate", "true");
	else if (!add_options.like && !cib_is_true(cib_meta(add->model, "allow-migrate")))
		add_note(add, "it will not migrate live, because '%s' has no allow-migrate=true",
			xml_get(add->model, "id"));
	if (add->cannot_migrate)
		entries_set(entries, primitive, "meta_attributes", "allow-migrate", "false");
}

static xmlNode *write_guest(struct add *add, const struct cib_entries *entries)
{
	xmlNode *primitive = entries_add_primitive(entries->resources, add->name, "domain");
	const struct storage_kind *kind = add->storage.kind;

	entries_set(entries, primitive, "instance_attributes", "config", add->guest.file);
	for (int i = 0; i < add_count_volumes(add) && kind->add_entries; i++)
		kind->add_entries(
			entries, &add->guest, &add->disk[i].target, primitive, add->model);
	if (add->store)
		entries_set(entries, primitive, "instance_attributes", "firmware_store",
			add->store->target.path);
	if (add->model)
		copy_settings(add, entries, primitive);
	write_migration(add, entries, primitive);
	protection_add_parameters(entries, primitive, !add_is_xen(add));
	if (add_options.check)
		protection_set_check(entries, primitive, add_options.check);
	entries_set(entries, primitive, "meta_attributes", "target-role",
		add_options.no_start ? "Stopped" : NULL);
	entries_set(entries, primitive, "meta_attributes", SERVED_VM_ADDRESS,
		services_format_address(&add_options.address));
	/* Pacemaker places resources in the order of the CIB, so the VM follows its storage. */
	xmlUnlinkNode(primitive);
	xmlAddChild(entries->resources, primitive);
	write_memory(add, entries, primitive);
	write_pinning(add, entries, primitive);
	entries_add_operations(entries, primitive, operations, add->model);
	return primitive;
}

static void add_write_placement(
	const struct add *add, const struct cib_entries *entries, xmlNode *primitive)
{
	bool is_local = add->host_list == HOST_LIST_LOCAL;

	/* Of VMs with one priority, Pacemaker first places those with the highest score on their
	 * host. */
	placement_write_home(entries, add->name, add->home, is_local ? CIB_INFINITY : 0);
	entries_restrict(entries, add->name, add->guest.all, add->host_list);
	if (*add->zone)
		placement_write_zone(entries, add->name, add->zone);
	if (add->storage.kind->is_shared && !is_local)
		placement_write_spare_last(entries, add->name);
	entries_set(entries, primitive, "meta_attributes", "priority", add_options.priority);
	entries_set(entries, primitive, "meta_attributes", PLACEMENT_APART, add_options.apart);
	if (add_options.apart)
		placement_write_apart(entries, primitive);
}

/* True for a constraint that add_write_placement() has written for the VM with that id. */
static bool add_is_placement(const xmlNode *constraint, const char *id)
{
	return fnmatch(arena_printf("%s-@(zone|spare-last|apart-)*", id), xml_get(constraint, "id"),
		       FNM_EXTMATCH) == 0;
}

/* True if a rule is about a host's name or about a DRBD resource. */
static bool is_specific_rule(const xmlNode *element)
{
	const char *attribute = xml_get(element, "attribute");

	if (strcmp(attribute, "#uname") == 0 || strncmp(attribute, "mirror-", 7) == 0)
		return true;
	xml_each (child, element, NULL)
		if (is_specific_rule(child))
			return true;
	return false;
}

/* True for the model's rule about a zone or the like, if the new VM is meant for other hosts. */
static bool bans_own_host(const struct add *add, const xmlNode *constraint)
{
	const xmlNode *cib = xmlDocGetRootElement(add->guest.cib);

	xml_each (rule, constraint, "rule")
		for (int i = 0; i < add->guest.count && cib_score(xml_get(rule, "score")) < 0;
			i++) {
			const struct rule_node place = { .cib = cib,
				.node = cib_node_by_name(cib, add->guest.hosts[i]),
				.only_lasting = true };

			if (place.node && node_rules_evaluate(rule, &place) == RULE_HOLDS)
				return true;
		}
	return false;
}

/* True if a resource provides the model's disks. A VM in a shared directory needs its mount, too.
 */
static bool is_storage(const struct add *add, const xmlNode *cib, const char *id)
{
	const xmlNode *top = cib_find_top(cib, id);

	if (!top)
		return true;
	cib_each_part (part, top)
		if (cib_is_agent(part, mirror_agents) ||
			(add->storage.kind->is_block &&
				(cib_is_agent(part, mount_agents) ||
					cib_is_agent(part, storage_agents))))
			return true;
	return false;
}

/*
 * Copies what the model depends on: tickets and rules, and with --like also other resources. What
 * depends on the model stays with it. Constraints of moves, drains and drills are temporary. The
 * clone of a mirror gets none that is about a role or another resource.
 */
static void copy_constraints(const struct add *add, const struct cib_entries *entries,
	const xmlNode *model, const char *own)
{
	xml_each (constraint, xml_child(cib_configuration(entries->cib), "constraints"), NULL) {
		bool is_order = xml_named(constraint, "rsc_order");
		const char *role = is_order ? "then" : "rsc", *id = xml_get(constraint, "id");
		const char *other = xml_get(constraint, is_order ? "first" : "with-rsc");

		if (!xml_is(constraint, role, xml_get(model, "id")) ||
			*xml_get(constraint, "node") ||
			(model != add->model &&
				(*other || strstr(xml_dump(constraint, false), "role="))) ||
			is_specific_rule(constraint) ||
			add_is_placement(constraint, xml_get(model, "id")) ||
			bans_own_host(add, constraint) || strncmp(id, "cli-", 4) == 0 ||
			strncmp(id, "relevo-", 7) == 0 ||
			(*other && (!add_options.like || is_storage(add, entries->cib, other))))
			continue;
		xml_set(copy_element(entries, entries->constraints, constraint,
				arena_printf("%s-needs%s%s", own, *other ? "-" : "", other)),
			role, own);
	}
}

enum exit_code add_write_cluster(struct add *add)
{
	struct cib_entries entries = entries_begin(xmlDocGetRootElement(add->guest.cib));
	const xmlNode *mirror = entries_find_mirror(add->model);
	xmlNode *primitive = write_guest(add, &entries);
	enum exit_code code;

	words_add(&add->resources, add->name);
	copy_constraints(add, &entries, add->model, add->name);
	xml_each (clone, entries.resources, "clone") {
		words_add(&add->resources, arena_printf("%s", xml_get(clone, "id")));
		if (mirror)
			copy_constraints(add, &entries, cib_clone(mirror), xml_get(clone, "id"));
	}
	add_write_placement(add, &entries, primitive);
	code = entries_plan_check(&entries, &add->plan);
	if (code == EXIT_OK)
		code = guest_check_room(&add->guest, &entries, &add->capacity);
	add->cib_xpath = entries_xpath(&entries);
	add->cib_xml = entries_end(&entries);
	return code;
}
