// SPDX-License-Identifier: GPL-2.0-or-later
/* add_xl: the xl file is only read. It stays, so that a rollback can start the VM from it. */
#include "verbs/add/add_xl.h"

#include "base/file.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "guest/xl_definition.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define QUERY_MS       120000
#define DEFAULT_BRIDGE "xenbr0" /* of libxl */

static const char *read_line(const char *reply, const char *part, const char *fallback)
{
	struct words lines = reply_lines(reply, part);

	return lines.count ? lines.word[0] : fallback;
}

/* Of the xl files that relevo_xl_find or relevo_xl_facts has printed, the paths of those that give
 * their VM this name. */
static struct words list_files_of(const char *reply, const char *name)
{
	struct words paths = { 0 };

	for (struct reply_cursor part = { .rest = reply }; reply_next(&part);) {
		const struct vm_definition *vm =
			strcmp(part.name, "candidate") == 0
				? vm_definition_read(part.text, strlen(part.text), "")
				: NULL;
		bool is_named = vm && vm->is_xl && strcmp(vm->name, name) == 0;

		if (is_named || strcmp(part.name, "certain") == 0)
			words_add_once(&paths, part.detail);
	}
	return paths;
}

enum exit_code add_find_xl_file(const struct add *add)
{
	char why[REASON_MAX];
	auto_free char *reply = host_run(add->guest.self, add->guest.self,
		shell_command("relevo_xl_find %s %s", hypervisor_xen.uri, add->name), QUERY_MS,
		why);
	struct words files;

	if (!reply)
		return cli_error(0, NULL, "cannot look for '%s': %s", add->name, why);
	files = list_files_of(reply, add->name);
	if (files.count > 1)
		return cli_error(0, "name the right one with --import=FILE",
			"several xl files describe '%s': %s", add->name, words_join(&files, ", "));
	if (files.count)
		add_options.import = files.word[0];
	return EXIT_OK;
}

static bool has_disk(const xmlNode *devices, const char *path)
{
	vm_each_disk (disk, devices ? devices->parent : NULL)
		if (strcmp(disk.path, path) == 0 || file_is_same(disk.path, path))
			return true;
	return false;
}

/* The disks also show that the VM which runs under this name is that of the file. */
static enum exit_code check_state(const struct add *add, const xmlNode *devices, const char *reply)
{
	struct words disks = reply_lines(reply, "disks");
	const char *saved = read_line(reply, "saved", NULL);

	if (saved)
		return cli_error(0, arena_printf("xl restore %s, and delete that file", saved),
			"'%s' is suspended: its saved memory depends on its disk", add->xl.name);
	if (add->was_running && !add_options.adopt)
		return cli_error(0, "add --adopt, or stop it with xl shutdown",
			"'%s' still runs under xl", add->xl.name);
	for (int i = 0; i < disks.count; i++)
		if (!has_disk(devices, disks.word[i]))
			return cli_error(0, "add the disk to the file, or detach it",
				"'%s' runs with the disk '%s', which '%s' does not name",
				add->xl.name, disks.word[i], add->xl.file);
	return EXIT_OK;
}

/* libvirt does not read xl.conf. A script such as vif-route needs no bridge. */
static void complete_nics(struct add *add, xmlNode *devices, const char *reply)
{
	const char *bridge = read_line(reply, "bridge", DEFAULT_BRIDGE);

	for (xmlNode *nic = xml_child(devices, "interface"); nic;
		nic = xml_next(nic, "interface")) {
		const char *own = xml_get(xml_child(nic, "script"), "path");
		const char *script = *own ? own : read_line(reply, "script", "vif-bridge");

		if (!*own && strcmp(script, "vif-bridge") != 0)
			script = xml_get(xml_add(nic, "script", "path", script, NULL), "path");
		if (vm_reference_of(nic).source)
			continue;
		if (strstr(script, "bridge") || strstr(script, "openvswitch")) {
			xml_add(nic, "source", "bridge", bridge, NULL);
		} else {
			xml_set(nic, "type", "ethernet");
			add_note(add,
				"its card keeps the script %s, whose routes do not follow it to another host",
				script);
		}
	}
}

/* A sibling directory, in which a relative link still leads to its file. */
static const char *disabled_path(const char *entry)
{
	const char *slash = strrchr(entry, '/');

	return arena_printf("%.*s.disabled%s", (int)(slash - entry), entry, slash);
}

static void note_changes(struct add *add, const struct xl_definition *xl, const xmlNode *domain)
{
	const char *kernel = xml_text(xml_child(xml_child(domain, "os"), "kernel"));

	if (xl->dropped.count)
		add_note(add, "these settings of '%s' are not carried over: %s", add->xl.file,
			words_join(&xl->dropped, ", "));
	if (*kernel == '/' && !hypervisor_is_xen_grub(kernel))
		add_note(add, "it boots the kernel '%s' of its host: keep that file on all hosts",
			kernel);
	for (int i = 0; i < add->xl.autostart.count; i++) {
		const char *entry = add->xl.autostart.word[i];

		if (add_options.adopt)
			add_note(add, "'%s' becomes '%s', so that xendomains does not start it",
				entry, disabled_path(entry));
		else
			add_note(add, "xendomains still starts the original by '%s'", entry);
	}
	if (add_options.adopt)
		add_note(add, "its xl file is kept, but never start the VM with xl create again");
}

/* Pacemaker would start such a VM again after its shutdown, on the same disks. */
static enum exit_code check_unmanaged(const struct add *add)
{
	const struct guest *guest = &add->guest;
	int self = guest_host_number(guest, guest->self);

	cib_each_of_agent (vm, xmlDocGetRootElement(guest->cib), guest_agents) {
		const char *file = hypervisor_resource_file(vm), *id = xml_get(vm, "id");
		const struct vm_definition *model =
			guest_resource_definition(guest, self < 0 ? 0 : self, vm);
		const char *name = model && !(model->is_xl && *cib_parameter(vm, "name"))
					   ? model->name
					   : cib_parameter(vm, "name");

		if (file_is_same(file, add->xl.file) || strcmp(name, add->xl.name) == 0)
			return cli_error(0, "stop and delete that resource first",
				"'%s' is the VM of the cluster resource '%s'", add->xl.name, id);
	}
	return EXIT_OK;
}

static enum exit_code read_state(struct add *add, const struct xl_definition *xl, xmlNode *domain)
{
	char why[REASON_MAX];
	auto_free char *reply = host_run(add->guest.self, add->guest.self,
		shell_command("relevo_xl_facts %s %s", add->xl.file, xl->name), QUERY_MS, why);

	if (!reply)
		return cli_error(
			0, "run this on a Xen host", "cannot ask xl about '%s': %s", xl->name, why);
	add->was_running = strcmp(read_line(reply, "state", ""), "off") != 0;
	add->xl.autostart = list_files_of(reply, xl->name);
	complete_nics(add, xml_child(domain, "devices"), reply);
	note_changes(add, xl, domain);
	return check_state(add, xml_child(domain, "devices"), reply);
}

xmlDoc *add_convert_xl(struct add *add, const char *text, size_t size)
{
	const char *path = add_options.import;
	auto_free char *real = realpath(path, NULL);
	struct xl_definition xl;
	const char *why = xl_definition_read(text, size, add->name, &xl);
	xmlDoc *document;

	if (why) {
		cli_error(0, "xl create -n checks it",
			"cannot read '%s' as an xl configuration: %s", path, why);
		return NULL;
	}
	if (xl.obstacle) {
		cli_error(0, "change that in the file first; see docs/xen.md",
			"'%s' cannot be imported: it has %s", path, xl.obstacle);
		return NULL;
	}
	add->xl.file = arena_printf("%s", real ? real : path);
	add->xl.name = xl.name;
	document = arena_own_xml(xml_read_bare(xl.xml, strlen(xl.xml)));
	if (!document)
		cli_error(0, NULL, "'%s' has characters that XML cannot have", path);
	if (document && check_unmanaged(add) == EXIT_OK &&
		read_state(add, &xl, xmlDocGetRootElement(document)) == EXIT_OK)
		return document;
	return NULL;
}

/* The entries move last, and so return first, because one of them may be the file itself. */
void add_plan_xl_shutdown(struct add *add)
{
	struct plan_step *step;

	if (add->was_running) {
		step = plan_add_step(
			&add->plan, add->guest.self, "relevo_xl_shut_down %s", add->xl.name);
		step->title = "shutting down the VM";
		step->undo =
			shell_command("relevo_xl_start_again %s %s", add->xl.name, add->xl.file);
	} else {
		plan_add_step(&add->plan, add->guest.self, "relevo_xl_check_off %s", add->xl.name);
	}
	for (int i = 0; i < add->xl.autostart.count && add_options.adopt; i++) {
		const char *entry = add->xl.autostart.word[i], *disabled = disabled_path(entry);

		plan_add_check(&add->plan, add->guest.self, "xendomains would still start the VM",
			shell_command("relevo_check_absent %s", disabled));
		step = plan_add_step(
			&add->plan, add->guest.self, "relevo_xl_move_entry %s %s", entry, disabled);
		step->undo = shell_command("relevo_xl_move_entry %s %s", disabled, entry);
		step->atomic = true;
	}
}
