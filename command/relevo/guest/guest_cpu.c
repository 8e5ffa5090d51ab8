// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_cpu: a definition without a CPU gets qemu64, on which many current systems do not boot. */
#include "guest/guest_cpu.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "guest/guest.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define BASELINE_MS 120000

static void parse_capabilities(struct capabilities *hosts, int host, const char *text)
{
	const xmlNode *root =
		xmlDocGetRootElement(arena_own_xml(xml_read_bare(text, strlen(text))));

	hosts->machine[host] = xml_text(xml_child(root, "machine"));
	hosts->cpu[host] = "";
	xml_each (mode, xml_child(root, "cpu"), "mode")
		if (xml_is(mode, "name", "host-model"))
			hosts->cpu[host] = xml_dump(mode, false);
}

enum exit_code capabilities_read(struct capabilities *ret, const struct guest *guest)
{
	enum exit_code code = guest_ask_hosts(guest,
		shell_command("relevo_domain_capabilities %s", hypervisor_kvm.uri), ret->text);

	ret->guest = guest;
	for (int i = 0; i < guest->count; i++)
		parse_capabilities(ret, i, ret->text[i]);
	return code;
}

bool capabilities_differ(const struct capabilities *hosts)
{
	for (int i = 1; i < hosts->guest->count; i++)
		if (*hosts->cpu[0] && *hosts->cpu[i] && strcmp(hosts->cpu[0], hosts->cpu[i]) != 0)
			return true;
	return false;
}

enum exit_code guest_check_equal_cpus(const struct guest *guest, const xmlDoc *definition)
{
	const xmlNode *cpu = xml_child(xmlDocGetRootElement(definition), "cpu");
	struct capabilities hosts;
	struct words names = { (const char **)guest->hosts, guest->count };
	enum exit_code code;

	if (!*xml_get(cpu, "mode") || xml_is(cpu, "mode", "custom"))
		return EXIT_OK;
	code = capabilities_read(&hosts, guest);
	if (code != EXIT_OK || !capabilities_differ(&hosts))
		return code;
	return cli_error(0, "first give it a model that all provide with cpu=MODEL, and restart it",
		"'%s' has the CPU mode %s, but '%s' have different CPUs", guest->name,
		xml_get(cpu, "mode"), words_join(&names, "' and '"));
}

void guest_choose_machine(xmlNode *domain, const struct capabilities *hosts)
{
	xmlNode *type = xml_child(xml_child(domain, "os"), "type");
	bool is_i440fx = xml_is(type, "machine", "pc") ||
			 strncmp(xml_get(type, "machine"), "pc-i440fx-", 10) == 0;
	const char *oldest = NULL;

	for (int i = 0; i < hosts->guest->count; i++)
		if (strncmp(hosts->machine[i], "pc-q35-", 7) == 0 &&
			(!oldest || strverscmp(hosts->machine[i], oldest) < 0))
			oldest = hosts->machine[i];
	if (oldest && xml_is(type, "machine", "q35"))
		xml_set(type, "machine", oldest);
	else if (oldest && is_i440fx) /* it has the same versions */
		xml_set(type, "machine", arena_printf("pc-i440fx%s", strrchr(oldest, '-')));
}

const char *guest_find_host_without(const struct guest *guest, const char *machine)
{
	const struct words hosts = { (const char **)guest->hosts, guest->count };
	const struct host_call *calls = host_ask_each(guest->self, &hosts,
		shell_command("relevo_list_machines %s", hypervisor_kvm.uri), BASELINE_MS);

	for (int i = 0; i < guest->count; i++) {
		const struct words *machines = words_split(calls[i].text);

		if (calls[i].status == 0 && machines->count && !words_contain(machines, machine))
			return guest->hosts[i];
	}
	return NULL;
}

static xmlNode *find_or_add_cpu(xmlNode *domain)
{
	return xml_child(domain, "cpu") ? xml_child(domain, "cpu") : xml_add(domain, "cpu", NULL);
}

void guest_set_topology(xmlNode *domain, long vcpus, long cores)
{
	xmlNode *cpu = find_or_add_cpu(domain);

	xml_remove_all(cpu, "topology");
	xml_add(cpu, "topology", "sockets", arena_printf("%ld", vcpus / cores), "cores",
		arena_printf("%ld", cores), "threads", "1", NULL);
}

/* Returns the <cpu>, which keeps its topology and its NUMA cells. */
static xmlNode *remove_model(xmlNode *domain)
{
	static const char *const replaced[] = { "model", "vendor", "feature", "cache",
		"maxphysaddr" };
	xmlNode *cpu = find_or_add_cpu(domain);

	for (size_t i = 0; i < ARRAY_SIZE(replaced); i++)
		xml_remove_all(cpu, replaced[i]);
	while (cpu->properties)
		xmlRemoveProp(cpu->properties);
	return cpu;
}

void guest_set_cpu_mode(xmlNode *domain, const char *mode)
{
	xml_set(remove_model(domain), "mode", mode);
}

/* Returns NULL, or why the hosts have no baseline. */
static const char *add_baseline(xmlNode *cpu, const struct capabilities *hosts)
{
	struct host_call call = { .host = hosts->guest->hosts[0],
		.commands = shell_command("relevo_cpu_baseline %s", hypervisor_kvm.uri),
		.input = "" };
	struct deadline deadline = deadline_in(BASELINE_MS);
	xmlDoc *baseline;

	for (int i = 0; i < hosts->guest->count; i++)
		call.input = arena_printf("%s%s", call.input, hosts->text[i]);
	host_call_all(hosts->guest->self, &call, 1, &deadline);
	baseline = call.status == 0 ? arena_own_xml(xml_read_bare(call.text, call.size)) : NULL;
	free(call.text);
	if (!baseline)
		return arena_printf(
			"libvirt finds no CPU model that the hosts have in common: %s", call.why);
	/* libvirt refuses to migrate a VM with invtsc, but version 9.0 leaves it in a baseline. */
	xml_each (part, xmlDocGetRootElement(baseline), NULL)
		if (!xml_is(part, "name", "invtsc"))
			xml_add_copy(cpu, part);
	return NULL;
}

/* Returns the <cpu>. With "auto" it has no model yet. */
static xmlNode *replace_cpu(xmlNode *domain, const char *model)
{
	xmlNode *cpu = remove_model(domain);

	xml_set(cpu, "mode", "custom");
	xml_set(cpu, "match", "exact");
	/* qemu drops what a host lacks of qemu64, and an emulated CPU is the same everywhere. */
	xml_set(cpu, "check",
		strcmp(model, "qemu64") == 0 || xml_is(domain, "type", "qemu") ? "none"
									       : "partial");
	if (strcasecmp(model, "auto") != 0)
		xml_set(xml_set_child(cpu, "model", model), "fallback", "forbid");
	return cpu;
}

enum exit_code guest_set_cpu(
	xmlNode *domain, const struct capabilities *hosts, const char *model, const char *option)
{
	xmlNode *cpu = replace_cpu(domain, model);
	const char *why;

	if (strcasecmp(model, "auto") != 0)
		return EXIT_OK;
	for (int i = 0; i < hosts->guest->count; i++)
		if (!*hosts->cpu[i])
			return cli_error(0, "systemctl status libvirtd",
				"libvirt on '%s' does not describe its CPU",
				hosts->guest->hosts[i]);
	why = add_baseline(cpu, hosts);
	if (!why)
		return EXIT_OK;
	return cli_error(0, arena_printf("name one that both can run, such as %sWestmere", option),
		"%s", why);
}

const char *guest_set_common_cpu(xmlNode *domain, const struct capabilities *hosts)
{
	const char *why = add_baseline(replace_cpu(domain, "auto"), hosts);

	/* qemu64 includes svm. A VM that has got it on an AMD host cannot migrate to an Intel host.
	 */
	if (why)
		xml_add(replace_cpu(domain, "qemu64"), "feature", "policy", "disable", "name",
			"svm", NULL);
	return why;
}

bool guest_is_pinned(const xmlNode *primitive)
{
	return primitive && strcmp(cib_parameter(primitive, "cpus"), GUEST_PINNED) == 0;
}

enum exit_code guest_check_pinnable(const struct guest *guest)
{
	if (guest_is_local(guest))
		return EXIT_OK;
	return cli_error(0, "only a VM that was added with one host in --hosts can be pinned",
		"cannot pin '%s': it has failover, and another host may lack the same cores",
		guest->name);
}

const char *guest_note_shared_cores(const struct guest *guest, long vcpus)
{
	cib_each_of_agent (vm, xmlDocGetRootElement(guest->cib), domain_agent) {
		const char *host = allow_list_local_host(vm), *text;
		struct domain_size size;

		if (vm == guest->primitive || !guest_is_pinned(vm) || !host ||
			!host_name_equal(host, guest->hosts[0]))
			continue;
		text = guest_resource_file(guest, 0, vm);
		if (domain_size_parse(text, strlen(text), &size) == 0)
			vcpus += (long)size.cpus;
	}
	if (!guest->facts->cpus || vcpus <= guest->facts->cpus)
		return NULL;
	return arena_printf("the %ld pinned vCPUs on %s share its %d CPU%s evenly", vcpus,
		guest->hosts[0], guest->facts->cpus, guest->facts->cpus == 1 ? "" : "s");
}
