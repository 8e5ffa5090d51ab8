// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_source: imports a libvirt domain from another host, where it must be off, or from this host,
 * where it is shut down for the copy. The source disk is only read, and the old definition stays
 * until the new VM runs.
 */
#include "verbs/add/add_source.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/add/add_context.h"

#define LOCAL_URI "qemu:///system"

/* The arguments of ssh for --from: "-p", "22", "root@kvm1". NULL if the URI does not use ssh. */
static const struct words *ssh_arguments(void)
{
	const char *begin = strstr(add_options.from, "+ssh://");
	const char *host = begin ? begin + strlen("+ssh://") : "";
	int length = (int)strcspn(host, "/:"), port = 0;
	struct words *arguments;

	if (!length || *host == '-')
		return NULL;
	sscanf(host + length, ":%d", &port);
	arguments = words_split(port ? arena_printf("-p %d", port) : "");
	words_add(arguments, arena_printf("%.*s", length, host));
	return arguments;
}

/* The VM's only disk. NULL if it has none, or more than one. */
static const xmlNode *find_only_disk(const xmlNode *devices)
{
	const xmlNode *found = NULL;

	for (const xmlNode *disk = xml_child(devices, "disk"); disk;
		disk = xml_next(disk, "disk")) {
		const char *kind = xml_get(disk, "device");

		if (*kind && strcmp(kind, "disk") != 0)
			continue;
		if (found)
			return NULL;
		found = disk;
	}
	return found;
}

static enum exit_code refuse_import(const char *name, const char *why)
{
	return cli_error(0, "relevo backup copies it, and relevo restore makes another one of that",
		"'%s' cannot be taken over: it has %s", name, why);
}

/* Finds a disk's capacity in the output of virsh domblkinfo --all. */
static long long find_capacity(const char *text, size_t size, const char *target)
{
	auto_free char *copy = strndup(text, size);
	char *rest = copy, *line, name[64];
	long long bytes;

	while ((line = strsep(&rest, "\n")))
		if (sscanf(line, " %63s %lld", name, &bytes) == 2 && strcmp(name, target) == 0)
			return bytes;
	return 0;
}

/* Records the definition and the disk of the source VM. */
static enum exit_code parse_source(struct add *add, const char *reply)
{
	size_t size;
	const char *text = reply_part(reply, "xml", &size);
	xmlDoc *document = xml_read_bare(text, size);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *disk = find_only_disk(xml_child(root, "devices"));
	const xmlNode *source = xml_child(disk, "source");
	const char *path =
		*xml_get(source, "dev") ? xml_get(source, "dev") : xml_get(source, "file");
	const char *format = xml_get(xml_child(disk, "driver"), "type");
	enum exit_code code = EXIT_OK;

	if (!root)
		code = cli_error(0, NULL, "libvirt does not say what '%s' is", add->name);
	else if (!disk || !*path)
		code = refuse_import(add->name, "not one disk, which is a file or a device");
	else if (xml_child(xml_child(root, "os"), "nvram") ||
		 xml_is(xml_child(root, "os"), "firmware", "efi"))
		code = refuse_import(add->name, "UEFI variables");
	else if (xml_child(xml_child(root, "devices"), "tpm"))
		code = refuse_import(add->name, "a TPM");
	add->old_disk = arena_printf("%s", path);
	add->old_format = arena_printf("%s", *format ? format : "raw");
	add->source_xml = strndup(text, size);
	text = reply_part(reply, "disks", &size);
	add->old_size = find_capacity(text, size, xml_get(xml_child(disk, "target"), "dev"));
	xmlFreeDoc(document);
	return code;
}

/* True if the VM has a managed save image. Its disk alone is then not its complete state. */
static bool has_managed_save(const char *state)
{
	const char *word = strstr(state, "Managed save:");

	return word && strncmp(word + 13 + strspn(word + 13, " "), "yes", 3) == 0;
}

enum exit_code add_read_source(struct add *add)
{
	struct host_call call = { .host = LOCAL_URI };
	struct deadline deadline = deadline_in(60000);
	const char *state;
	const char *uri = add_options.from ? add_options.from : LOCAL_URI;
	enum exit_code code;
	char snapshot[256];
	size_t size;

	if (add_options.from && !ssh_arguments())
		return cli_error(0, "qemu+ssh://kvm1/system, say", "--from takes a libvirt by ssh");
	call.commands = shell_command("relevo_source_facts %s %s", uri, add->name);
	host_call_all(LOCAL_URI, &call, 1, &deadline);
	if (call.status != 0) {
		free(call.text);
		return cli_error(0, NULL, "cannot take '%s' over: %s", add->name, call.why);
	}
	state = reply_part(call.text, "state", &size);
	add->was_running = strncmp(state, "shut off", 8) != 0;
	add->was_autostarted = memmem(state, size, "enable\n", 7);
	code = has_managed_save(state)
		       ? cli_error(0, "virsh start, then virsh shutdown",
				 "'%s' sleeps: its memory is saved, and belongs to its disk",
				 add->name)
		       : parse_source(add, call.text);
	if (code == EXIT_OK && add_options.adopt &&
		sscanf(reply_part(call.text, "snapshots", &size), " %255s", snapshot) == 1)
		code = cli_error(0, "virsh snapshot-delete removes one",
			"'%s' has the snapshot '%s', which its new disk would not have", add->name,
			snapshot);
	free(call.text);
	if (code == EXIT_OK && add_options.from && add->was_running)
		return cli_error(0, "virsh shutdown there, and wait until it is off",
			"'%s' still runs at '%s'", add->name, add_options.from);
	if (code == EXIT_OK && add_options.size && add_options.size < add->old_size)
		return cli_error(0, "leave --size out", "the disk of '%s' is larger", add->name);
	if (!add_options.size)
		add_options.size = add->old_size;
	return code;
}

/* Exports the disk of the other host by NBD, through a tunnel between two Unix sockets. */
static void plan_tunnel(struct add *add)
{
	const struct words *login = ssh_arguments();
	const char *name = add->name;
	struct commands export = shell_command(
		"qemu-nbd --fork --pid-file=/run/%s.nbd.pid --read-only --format=%s --socket=/run/%s.nbd %s",
		name, add->old_format, name, add->old_disk);
	const char *stop = shell_program(shell_command("relevo_stop_export %s", name));
	struct plan_step *step;

	add->close_tunnel = shell_command("relevo_close_tunnel %s %s %p", name, stop, login);
	step = plan_add_commands(&add->plan, add->guest.self, add->close_tunnel);
	shell_add(&step->run, "relevo_open_tunnel %s %s %p", name, export.text, login);
	step->title = "its disk is opened";
	step->undo = add->close_tunnel;
}

static void plan_shutdown(struct add *add)
{
	struct plan_step *step;

	if (add->was_autostarted) {
		step = plan_add_step(&add->plan, add->guest.self,
			"virsh -c " LOCAL_URI " autostart --disable %s", add->name);
		step->undo = shell_command("virsh -c " LOCAL_URI " autostart %s", add->name);
	}
	if (add->was_running) {
		step = plan_add_step(&add->plan, add->guest.self, "relevo_shut_down %s", add->name);
		step->title = "it shuts down";
		step->undo = shell_command("relevo_start_again %s", add->name);
	}
}

const struct words *add_plan_source(struct add *add)
{
	struct words *source = arena_alloc(sizeof(*source));

	if (add_options.from) {
		plan_tunnel(add);
		source = words_split("-f raw");
		words_add(source, arena_printf("nbd+unix:///?socket=/run/%s.nbd", add->name));
	} else if (add_options.adopt) {
		plan_shutdown(add);
		words_add(source, "-f");
		words_add(source, add->old_format);
		words_add(source, add->old_disk);
	} else {
		words_add(source, add_options.image);
	}
	return source;
}

void add_plan_close(struct add *add)
{
	if (add->close_tunnel.text)
		plan_add_commands(&add->plan, add->guest.self, add->close_tunnel);
}

void add_plan_release(struct add *add)
{
	if (add_options.adopt)
		plan_add_step(&add->plan, add->guest.self, "relevo_undefine %s", add->name);
}
