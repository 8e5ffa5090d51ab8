// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_size: gives a guest other memory, or another number of CPUs. What a running guest can take
 * at most was decided when it started. Beyond that the agent would restart it, so it gets the rest
 * at its next start: from its file, and no parameter may say otherwise then.
 */
#include "verbs/change/change_size.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_memory.h"
#include "guest/guest_parts.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "verbs/change/change_context.h"

#define MIB (1LL << 20)

#define TEXT(text) ((const xmlChar *)(text))

#define PLAIN_CPUS 255 /* QEMU_MAX_VCPUS_WITHOUT_EIM of libvirt */

/* Memory or CPUs: their names, and the unit that libvirt's commands count. */
struct quantity {
	const char *name, *command, *utilization;
	long long unit;
};

static const struct quantity memory = { "memory", "setmem", "host_memory", 1024 };
static const struct quantity cpus = { "vcpus", "setvcpus", "cpu", 1 };

/* The parameter in the CIB: the largest value of it, and whether a rule decides on it. */
struct setting {
	const xmlNode *pair;
	long long value;
	bool rule;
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
	const xmlNode *set = xml_child(primitive, "instance_attributes");
	struct setting found = { 0 };

	for (; set; set = xml_next(set, "instance_attributes")) {
		const xmlNode *pair = xml_child(set, "nvpair");

		while (pair && !xml_is(pair, "name", quantity->name))
			pair = xml_next(pair, "nvpair");
		if (!pair)
			continue;
		found.rule = found.rule || xml_child(set, "rule") || found.pair;
		if (!found.pair || read_value(quantity, xml_get(pair, "value")) > found.value)
			found.pair = pair;
		found.value = read_value(quantity, xml_get(found.pair, "value"));
	}
	return found;
}

/* What it has at most: of its vCPUs some may be unplugged. */
static long long find_most(const char *running, const struct quantity *quantity)
{
	struct domain_size size = { 0 };
	const xmlNode *element;
	xmlChar *content;
	xmlDoc *document;
	long long most;

	if (!running || domain_size_parse(running, strlen(running), &size) < 0)
		return 0;
	if (quantity == &memory)
		return size.memory * MIB;
	document = xml_read(running, strlen(running));
	element = xml_child(xmlDocGetRootElement(document), "vcpu");
	content = element ? xmlNodeGetContent(element) : NULL;
	most = content ? atoll((const char *)content) : 1;
	xmlFree(content);
	xmlFreeDoc(document);
	return most;
}

/* What the VM's definition says. */
static long long find_in_file(const char *text, const struct quantity *quantity)
{
	struct domain_size size = { 0 };

	if (quantity == &memory)
		return guest_defined_memory(text);
	return domain_size_parse(text, strlen(text), &size) < 0 ? 0 : size.cpus;
}

/* Says whether each site could still run all guests; relevo add says the same. */
static void tell_failover(struct change *change, long long wanted)
{
	const struct guest *guest = &change->guest;
	long long least = 0, best = 0;
	char text[24];
	int poorest = -1;

	for (int i = 0; i < guest->count; i++) {
		long long left = guest_memory_left(guest, i, wanted);

		if (poorest < 0 || left < least) {
			least = left;
			poorest = i;
		}
		if (i == 0 || left > best)
			best = left;
	}
	if (best < 0)
		change_describe(change, "",
			"no site could run all guests then: the better one lacks %s",
			format_bytes(text, -best));
	else if (least < 0)
		change_describe(change, "", "'%s' cannot run all guests alone then: it lacks %s",
			guest->hosts[poorest], format_bytes(text, -least));
	else
		change_describe(change, "",
			"if a site fails, the other one has %s of memory left%s",
			format_bytes(text, least), guest_memory_rest(guest, poorest, least));
}

#define SET_PARAMETER                                                                              \
	"crm_resource --quiet --resource %s --set-name %s --set-parameter %s --parameter-value %s"
#define SET_UTILIZATION                                                                            \
	"crm_resource --quiet --resource %s --utilization --set-parameter %s --parameter-value"

/* Sets a parameter, or deletes it if `value` is NULL. */
static void plan_setting(struct change *change, const struct setting *setting, const char *value)
{
	const char *id = change->guest.id, *set = xml_get(setting->pair->parent, "id");
	const char *name = xml_get(setting->pair, "name");
	struct commands commands;

	if (value)
		commands = shell_command(SET_PARAMETER, id, set, name, value);
	else
		commands = shell_command(
			"crm_resource --quiet --resource %s --set-name %s --delete-parameter %s",
			id, set, name);
	plan_add_commands(&change->plan, change->guest.self, commands)->undo =
		shell_command(SET_PARAMETER, id, set, name, xml_get(setting->pair, "value"));
}

/* What pacemaker counts when it places guests, unless the agent itself writes that. */
static void plan_utilization(
	struct change *change, const struct quantity *quantity, long long wanted)
{
	const struct guest *guest = &change->guest;
	const char *old = cib_option(guest->primitive, "utilization", quantity->utilization);
	char name[64];
	bool automatic;

	snprintf(name, sizeof(name), "autoset_utilization_%s", quantity->utilization);
	if (!old || value_bool(cib_parameter(guest->primitive, name), &automatic) < 0 || automatic)
		return;
	plan_add_step(&change->plan, guest->self, SET_UTILIZATION " %lld", guest->id,
		quantity->utilization, quantity == &memory ? wanted / MIB : wanted)
		->undo =
		shell_command(SET_UTILIZATION " %s", guest->id, quantity->utilization, old);
}

/* Has libvirt give it to the running guest. */
static void plan_live(
	struct change *change, const struct quantity *quantity, long long now, long long wanted)
{
	struct guest *guest = &change->guest;
	struct plan_step *step =
		plan_add_step(&change->plan, guest->on, "virsh -c %s %s %s --live %lld", guest->uri,
			quantity->command, guest->domain, wanted / quantity->unit);

	step->undo = shell_command("virsh -c %s %s %s --live %lld", guest->uri, quantity->command,
		guest->domain, now / quantity->unit);
	step->follows_guest = true;
}

/* Gives elements that were added a line of their own, for those who read the file. */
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

/* Only the first <currentMemory> is where people look for it, below <memory>. */
static char *tidy(const char *text)
{
	xmlDoc *document = xml_read(text, strlen(text));
	xmlNode *domain = xmlDocGetRootElement(document);
	xmlNode *size = xml_child(domain, "memory"), *current = xml_child(domain, "currentMemory");
	char *ret;

	if (size && current && current == domain->last)
		xmlAddNextSibling(size, current);
	break_lines(domain);
	ret = xml_write(document);
	xmlFreeDoc(document);
	return ret;
}

/* The guest's file with the new size, for all nodes. */
static enum exit_code change_file(
	struct change *change, const struct quantity *quantity, long long wanted)
{
	const char *text = change->text ? change->text : change->guest.text, *why;
	bool is_memory = quantity == &memory;
	char *changed;

	if (domain_size_change(text, strlen(text), is_memory ? wanted / 1024 : 0,
		    is_memory ? 0 : (long)wanted, &changed, &why) < 0)
		return cli_error(0, NULL, "cannot change '%s': %s", change->guest.file, why);
	free(change->text);
	change->text = tidy(changed);
	free(changed);
	return EXIT_OK;
}

static const char *write_amount(char ret[24], const struct quantity *quantity, long long amount)
{
	if (quantity == &memory)
		return format_bytes(ret, amount);
	snprintf(ret, 24, "%lld", amount);
	return ret;
}

/* When it counts, in words and in the plan. */
static void plan_size(struct change *change, const struct quantity *quantity,
	const struct setting *setting, long long now, long long wanted)
{
	auto_free char *xml = guest_running(&change->guest);
	long long most = find_most(xml, quantity);
	bool running = xml, fits = !running || wanted <= most;
	char old[24], new[24], limit[24];
	const char *words, *value = arena_printf(quantity == &memory ? "%lldM" : "%lld",
				   quantity == &memory ? wanted / MIB : wanted);

	write_amount(old, quantity, now);
	write_amount(new, quantity, wanted);
	write_amount(limit, quantity, most);
	if (fits && setting->pair)
		plan_setting(change, setting, value);
	else if (fits && running)
		plan_live(change, quantity, now, wanted);
	else if (!fits && setting->pair && !setting->rule)
		plan_setting(change, setting, NULL);
	if (!setting->rule)
		plan_utilization(change, quantity, wanted);
	words = change_format_transition(old, new);
	if (fits)
		change_describe(change, quantity->name, "%s %s", words,
			running ? "now" : "at its next start");
	else if (setting->rule)
		change_describe(change, quantity->name,
			"%s once it was started anew and you type this again: it was started with %s at the most, and a rule in the cluster says when it has how much",
			words, limit);
	else
		change_describe(change, quantity->name,
			"%s at its next start: it was started with %s at the most", words, limit);
}

/*
 * True if nothing is left to do: an earlier call may have been cut off between the nodes, or before
 * the running guest heard of it.
 */
static bool is_done(const struct guest *guest, const struct quantity *quantity,
	const struct setting *setting, long long wanted)
{
	auto_free char *xml = guest_running(guest);

	if (!guest_has_one_file(guest))
		return false;
	if (setting->pair || !xml || wanted > find_most(xml, quantity))
		return true;
	return find_in_file(xml, quantity) == wanted;
}

/* qemu would refuse more at the guest's next start, which may be a failover. */
static enum exit_code check_cpus(const struct guest *guest, long long wanted)
{
	const xmlNode *domain = xmlDocGetRootElement(guest->xml);

	if (wanted <= PLAIN_CPUS || xml_is(domain, "type", "xen") ||
		xml_child(xml_child(domain, "devices"), "iommu"))
		return EXIT_OK;
	return cli_error(0, "take fewer, or give it an <iommu> in its file",
		"'%s' could not start with %lld CPUs: more than %d need an IOMMU", guest->name,
		wanted, PLAIN_CPUS);
}

enum exit_code change_size(struct change *change, const struct change_request *wish)
{
	const struct quantity *quantity = wish->kind == CHANGE_MEMORY ? &memory : &cpus;
	const struct guest *guest = &change->guest;
	struct setting setting = find_setting(guest->primitive, quantity);
	long long in_file = find_in_file(guest->text, quantity), wanted = wish->amount;
	long long now = setting.pair ? setting.value : in_file;
	enum exit_code code = EXIT_OK;
	char text[24];

	if (wanted == now && is_done(guest, quantity, &setting, wanted)) {
		change_describe(change, quantity->name, "has %s already",
			write_amount(text, quantity, now));
		return EXIT_OK;
	}
	if (wanted > now)
		code = quantity == &memory ? guest_check_memory(guest, wanted)
					   : check_cpus(guest, wanted);
	if (code == EXIT_OK && setting.pair)
		code = change_check_agent(guest, quantity->name);
	if (code != EXIT_OK)
		return code;
	if (wanted > in_file || !setting.pair || !guest_has_one_file(guest))
		code = change_file(change, quantity, wanted);
	if (code != EXIT_OK)
		return code;
	plan_size(change, quantity, &setting, now, wanted);
	if (quantity == &memory && wanted > now)
		tell_failover(change,
			setting.rule ? guest_counted_memory(guest, 0, guest->primitive) : wanted);
	return code;
}
