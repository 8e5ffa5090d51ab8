// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_size: changes a VM's memory or number of vCPUs. The maximum for a running VM is fixed when
 * it starts, and the agent would restart it to exceed that. So a larger amount goes into the
 * definition for the next start, and no resource parameter may override it.
 */
#include "verbs/change/change_size.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/xml_edit.h"
#include "cluster/memory_use.h"
#include "guest/guest.h"
#include "guest/guest_cpu.h"
#include "guest/guest_memory.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "libvirt/virt_xml.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "storage/guest_reload.h"
#include "verbs/change/change_context.h"

#define MIB (1LL << 20)

#define TEXT(text) ((const xmlChar *)(text))

#define MAX_CPUS_WITHOUT_IOMMU 255 /* QEMU_MAX_VCPUS_WITHOUT_EIM of libvirt */

/* Memory or vCPUs: the parameter, virsh command and utilization attribute, and virsh's unit. */
struct quantity {
	const char *name, *command, *utilization;
	long long unit;
};

static const struct quantity memory = { "memory", "setmem", "host_memory", 1024 };
static const struct quantity cpus = { "vcpus", "setvcpus", "cpu", 1 };

/* The resource parameter in the CIB: its largest value, and whether a rule selects the value. */
struct setting {
	const xmlNode *nvpair;
	long long value;
	bool has_rule;
};

static long long read_value(const struct quantity *quantity, const char *text)
{
	long long value = 0;

	if (quantity == &memory)
		value_size(text, 1, &value);
	else
		value = atoll(text);
	return value;
}

static struct setting find_setting(const xmlNode *primitive, const struct quantity *quantity)
{
	struct setting found = { 0 };

	xml_each (set, primitive, "instance_attributes") {
		const xmlNode *pair = xml_child(set, "nvpair");

		while (pair && !xml_is(pair, "name", quantity->name))
			pair = xml_next(pair, "nvpair");
		if (!pair)
			continue;
		found.has_rule = found.has_rule || xml_child(set, "rule") || found.nvpair;
		if (!found.nvpair || read_value(quantity, xml_get(pair, "value")) > found.value)
			found.nvpair = pair;
		found.value = read_value(quantity, xml_get(found.nvpair, "value"));
	}
	return found;
}

/* The maximum of the running VM. Some of its vCPUs may be unplugged. */
static long long find_live_maximum(const struct guest *guest, const struct quantity *quantity)
{
	const xmlNode *element = xml_child(xmlDocGetRootElement(guest_running(guest)), "vcpu");
	const char *running = guest_running_xml(guest);
	struct domain_size size = { 0 };

	if (!running || domain_size_parse(running, strlen(running), &size) < 0)
		return 0;
	if (quantity == &memory)
		return size.memory * MIB;
	return element ? atoll(xml_text(element)) : 1;
}

/* libvirt unplugs only the vCPUs that were declared hotpluggable when the VM started. */
static long long find_live_minimum(const struct guest *guest, const struct quantity *quantity)
{
	const xmlNode *domain = xmlDocGetRootElement(guest_running(guest));
	const char *running = guest_running_xml(guest);
	struct domain_size size = { 0 };

	if (quantity == &cpus && domain && hypervisor_of_domain(domain) != &hypervisor_xen &&
		domain_size_parse(running, strlen(running), &size) == 0)
		xml_each (vcpu, xml_child(domain, "vcpus"), "vcpu")
			size.cpus -= xml_is(vcpu, "enabled", "yes") &&
				     xml_is(vcpu, "hotpluggable", "yes");
	return size.cpus;
}

/* True if the amount can be applied without a restart of the VM. */
static bool fits_live(const struct guest *guest, const struct quantity *quantity, long long wanted)
{
	return !guest_running_xml(guest) || (wanted <= find_live_maximum(guest, quantity) &&
						    wanted >= find_live_minimum(guest, quantity));
}

static long long find_defined_amount(const char *text, const struct quantity *quantity)
{
	struct domain_size size = { 0 };

	if (quantity == &memory)
		return guest_defined_memory(text);
	return domain_size_parse(text, strlen(text), &size) < 0 ? 0 : size.cpus;
}

/* Sets a parameter, or deletes it if `value` is NULL. */
static void plan_setting(struct change *change, const struct setting *setting, const char *value)
{
	const char *id = change->guest.id, *set = xml_get(setting->nvpair->parent, "id");
	const char *name = xml_get(setting->nvpair, "name");
	struct commands commands = edit_parameter_in_set(id, set, name, value);

	plan_add_commands(&change->plan, change->guest.self, commands)->undo =
		edit_parameter_in_set(id, set, name, xml_get(setting->nvpair, "value"));
}

/*
 * Updates the utilization attribute by which Pacemaker places VMs, unless the agent maintains it.
 * Returns false if it does not.
 */
static bool plan_utilization(
	struct change *change, const struct quantity *quantity, long long wanted)
{
	const struct guest *guest = &change->guest;
	const char *old = cib_option(guest->primitive, "utilization", quantity->utilization);
	const char *name = arena_printf("autoset_utilization_%s", quantity->utilization);
	bool automatic;

	if (!old || value_bool(cib_parameter(guest->primitive, name), &automatic) < 0 || automatic)
		return false;
	plan_add_commands(&change->plan, guest->self,
		edit_utilization(guest->id, quantity->utilization,
			arena_printf("%lld", quantity == &memory ? wanted / MIB : wanted)))
		->undo = edit_utilization(guest->id, quantity->utilization, old);
	return true;
}

/* Applies the amount to the running VM through libvirt. */
static void plan_live_change(
	struct change *change, const struct quantity *quantity, long long current, long long wanted)
{
	struct guest *guest = &change->guest;
	struct plan_step *step =
		plan_add_step(&change->plan, guest->on, "virsh -c %s %s %s --live %lld", guest->uri,
			quantity->command, guest->domain, wanted / quantity->unit);

	step->undo = shell_command("virsh -c %s %s %s --live %lld", guest->uri, quantity->command,
		guest->domain, current / quantity->unit);
	step->follows_guest = true;
}

/* Puts each added element on its own line, to keep the file readable. */
static void break_lines(xmlNode *domain)
{
	for (xmlNode *node = xml_child(domain, NULL); node; node = xml_next(node, NULL)) {
		const char *before = node->prev && node->prev->type == XML_TEXT_NODE
					     ? (const char *)node->prev->content
					     : "";

		if (!*before)
			xmlAddPrevSibling(node, xmlNewText(TEXT("\n  ")));
		else if (before[strlen(before) - 1] == '\n')
			xmlAddPrevSibling(node, xmlNewText(TEXT("  ")));
	}
	if (xml_named(domain->last, NULL))
		xmlAddChild(domain, xmlNewText(TEXT("\n")));
}

/* Moves a newly added <currentMemory> to its usual place below <memory>. */
static const char *format_definition(const char *text)
{
	xmlDoc *document = arena_own_xml(xml_read(text, strlen(text)));
	xmlNode *domain = xmlDocGetRootElement(document);
	xmlNode *size = xml_child(domain, "memory"), *current = xml_child(domain, "currentMemory");

	if (size && current && current == domain->last)
		xmlAddNextSibling(size, current);
	break_lines(domain);
	return arena_own(xml_write(document));
}

/* Writes the new amount into the definition that all hosts will get. */
static enum exit_code change_definition(
	struct change *change, const struct quantity *quantity, long long wanted)
{
	const char *text = change->definition ? change->definition : change->guest.text, *why;
	bool is_memory = quantity == &memory;
	char *changed;

	if (domain_size_change(text, strlen(text), is_memory ? wanted / 1024 : 0,
		    is_memory ? 0 : (long)wanted, &changed, &why) < 0)
		return cli_error(0, NULL, "cannot change '%s': %s", change->guest.file, why);
	change->definition = format_definition(arena_own(changed));
	return EXIT_OK;
}

static const char *format_amount(const struct quantity *quantity, long long amount)
{
	return quantity == &memory ? format_size(amount) : arena_printf("%lld", amount);
}

/* libvirt would leave the new vCPUs of a pinned VM unpinned. */
static bool needs_repinning(
	const struct guest *guest, const struct quantity *quantity, long long wanted)
{
	return quantity == &cpus && guest_is_pinned(guest->primitive) && *guest->on &&
	       fits_live(guest, quantity, wanted);
}

/* Plans the change, and describes when it takes effect. */
static void plan_size(struct change *change, const struct quantity *quantity,
	const struct setting *setting, long long current, long long wanted)
{
	long long maximum = find_live_maximum(&change->guest, quantity);
	bool running = guest_running_xml(&change->guest),
	     fits = fits_live(&change->guest, quantity, wanted);
	bool needs_room = quantity == &memory && wanted >= current && running && fits &&
			  !setting->has_rule &&
			  memory_is_enforced(xmlDocGetRootElement(change->guest.cib));
	const char *limit = format_amount(quantity, maximum);
	const char *transition = change_format_transition(
		format_amount(quantity, current), format_amount(quantity, wanted));
	const char *value = arena_printf(quantity == &memory ? "%lldM" : "%lld",
		quantity == &memory ? wanted / MIB : wanted);

	/* The cluster may have to migrate a VM before this one can grow. */
	if (needs_room && plan_utilization(change, quantity, wanted))
		plan_add_step(&change->plan, change->guest.self, WAIT_FOR_CLUSTER)->title =
			"waiting for the cluster to make room";
	if (fits && setting->nvpair)
		plan_setting(change, setting, value);
	else if (fits && running && !needs_repinning(&change->guest, quantity, wanted))
		plan_live_change(change, quantity, current, wanted);
	else if (!fits && setting->nvpair && !setting->has_rule)
		plan_setting(change, setting, NULL);
	if (!setting->has_rule && !needs_room)
		plan_utilization(change, quantity, wanted);
	if (fits)
		change_describe(change, quantity->name, "%s %s", transition,
			running ? "now" : "at its next start");
	else if (wanted <= maximum)
		change_describe(change, quantity->name,
			"%s at its next start: it was started with CPUs that cannot be unplugged",
			transition);
	else if (setting->has_rule)
		change_describe(change, quantity->name,
			"%s after you restart it and run this command again: it was started with %s at the most, and a rule in the cluster sets the amount",
			transition, limit);
	else
		change_describe(change, quantity->name,
			"%s at its next start: it was started with %s at the most", transition,
			limit);
}

/*
 * True if nothing is left to do. A run may have been interrupted between two hosts, or before it
 * changed the running VM.
 */
static bool is_done(const struct guest *guest, const struct quantity *quantity,
	const struct setting *setting, long long wanted)
{
	const char *xml = guest_running_xml(guest);

	if (!guest_definitions_match(guest))
		return false;
	if (setting->nvpair || !xml || !fits_live(guest, quantity, wanted))
		return true;
	return find_defined_amount(xml, quantity) == wanted;
}

/* qemu would refuse too many vCPUs at the VM's next start, which may be a failover. */
static enum exit_code check_cpus(const struct guest *guest, long long wanted)
{
	const xmlNode *domain = xmlDocGetRootElement(guest->xml);

	if (wanted <= MAX_CPUS_WITHOUT_IOMMU || hypervisor_of_domain(domain) == &hypervisor_xen ||
		xml_child(xml_child(domain, "devices"), "iommu"))
		return EXIT_OK;
	return cli_error(0, "choose fewer, or give it an <iommu> in its file",
		"'%s' could not start with %lld CPUs: more than %d need an IOMMU", guest->name,
		wanted, MAX_CPUS_WITHOUT_IOMMU);
}

static struct commands set_parameter(const struct guest *guest, const char *name, const char *value)
{
	struct commands commands =
		edit_parameter(EDIT_QUIET, guest->id, name, *value ? value : NULL);

	shell_add(&commands, WAIT_FOR_CLUSTER);
	return commands;
}

static enum exit_code plan_parameter(struct change *change, const char *name, const char *value)
{
	const struct guest *guest = &change->guest;

	plan_add_commands(&change->plan, guest->self, set_parameter(guest, name, value))->undo =
		set_parameter(guest, name, cib_parameter(guest->primitive, name));
	return guest_check_reload(guest, name);
}

enum exit_code change_pin(struct change *change, bool wanted)
{
	const struct guest *guest = &change->guest;
	const char *present = cib_parameter(guest->primitive, "cpus"), *note;
	struct domain_size size = { 0 };

	if (!cib_is_agent(guest->primitive, domain_agent))
		return cli_error(0, "see docs/replace-an-agent.md",
			"only ocf:relevo:domain pins vCPUs, and '%s' has another agent",
			guest->name);
	if (wanted && guest_check_pinnable(guest) != EXIT_OK)
		return EXIT_REFUSED;
	if (wanted ? guest_is_pinned(guest->primitive) : strcmp(present, "off") == 0) {
		change_describe(change, "pin", "is %s already", wanted ? "on" : "off");
		return EXIT_OK;
	}
	change_describe(change, "pin", "its vCPUs %s %s",
		wanted ? "are pinned to cores" : "may use any core",
		*guest->on ? "now" : "from its next start");
	domain_size_parse(guest->text, strlen(guest->text), &size);
	note = wanted ? guest_note_shared_cores(guest, (long)size.cpus) : NULL;
	if (note)
		change_describe(change, "", "%s", note);
	return plan_parameter(change, "cpus", wanted ? GUEST_PINNED : "off");
}

enum exit_code change_size(struct change *change, const struct change_request *request)
{
	const struct quantity *quantity = request->kind == CHANGE_MEMORY ? &memory : &cpus;
	const struct guest *guest = &change->guest;
	struct setting setting = find_setting(guest->primitive, quantity);
	long long defined = find_defined_amount(guest->text, quantity), wanted = request->amount;
	long long current = setting.nvpair ? setting.value : defined;
	enum exit_code code = EXIT_OK;
	struct words lines = { 0 };

	if (wanted == current && is_done(guest, quantity, &setting, wanted)) {
		change_describe(
			change, quantity->name, "has %s already", format_amount(quantity, current));
		return EXIT_OK;
	}
	if (wanted > current)
		code = quantity == &memory ? guest_check_memory(guest, wanted)
					   : check_cpus(guest, wanted);
	if (code == EXIT_OK && setting.nvpair)
		code = guest_check_reload(guest, quantity->name);
	if (code != EXIT_OK)
		return code;
	if (wanted > defined || !setting.nvpair ||
		(wanted < current && !fits_live(guest, quantity, wanted)) ||
		!guest_definitions_match(guest))
		code = change_definition(change, quantity, wanted);
	if (code == EXIT_OK && !setting.nvpair && needs_repinning(guest, quantity, wanted))
		code = plan_parameter(change, "vcpus", arena_printf("%lld", wanted));
	if (code != EXIT_OK)
		return code;
	plan_size(change, quantity, &setting, current, wanted);
	if (quantity == &memory && wanted > current && !setting.has_rule)
		code = guest_check_growth(guest, wanted, &lines);
	for (int i = 0; i < lines.count; i++)
		change_describe(change, "", "%s", lines.word[i]);
	return code;
}
