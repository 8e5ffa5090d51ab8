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
#include "base/log.h"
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

const xmlNode *add_find_only_disk(const xmlNode *devices)
{
	const xmlNode *found = NULL;

	for (const xmlNode *disk = xml_child(devices, "disk"); disk;
		disk = xml_next(disk, "disk")) {
		const char *kind = xml_get(disk, "device");

		if (strcmp(kind, "cdrom") == 0 || strcmp(kind, "floppy") == 0)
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

/* What a VM has that cannot be imported, or NULL. */
static const char *find_obstacle(const xmlNode *domain, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source"), *devices = xml_child(domain, "devices");

	if (!*xml_get(source, "dev") && !*xml_get(source, "file") && !*xml_get(source, "pool"))
		return "not one disk, which is a file or a device";
	if (xml_child(xml_child(domain, "os"), "nvram") ||
		xml_is(xml_child(domain, "os"), "firmware", "efi"))
		return "UEFI variables";
	return xml_child(devices, "tpm") ? "a TPM" : NULL;
}

/* What ties a VM to its host or to other VMs, or NULL. */
static const char *find_dependency(const xmlNode *domain, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source"), *devices = xml_child(domain, "devices");

	if (xml_child(disk, "encryption") || xml_child(source, "encryption"))
		return "a disk that qemu encrypts";
	if (xml_child(source, "slices"))
		return "a disk that is a slice of its source";
	if (xml_child(disk, "shareable"))
		return "a disk that it shares with other VMs";
	if (xml_is(disk, "device", "lun"))
		return "a SCSI device of the host as its disk";
	xml_each (device, devices, NULL)
		if (xml_named(device, "hostdev") || xml_is(device, "type", "hostdev"))
			return "a device of its host";
	return NULL;
}

/* Asks libvirt for the disk's capacity, and for the path of a volume in one of its pools. */
static enum exit_code read_disk(struct add *add, const char *uri, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source");
	const char *format = xml_get(xml_child(disk, "driver"), "type"), *path;
	struct words arguments = { 0 };
	auto_free char *reply = NULL;
	char why[REASON_MAX];
	size_t size;

	words_add(&arguments, xml_get(xml_child(disk, "target"), "dev"));
	if (*xml_get(source, "pool")) {
		words_add(&arguments, xml_get(source, "pool"));
		words_add(&arguments, xml_get(source, "volume"));
	}
	reply = host_run(LOCAL_URI, LOCAL_URI,
		shell_command("relevo_source_disk %s %s %p", uri, add->name, &arguments), 60000,
		why);
	if (!reply || sscanf(reply_part(reply, "size", &size), "%*s %lld", &add->old_size) != 1)
		return cli_error(0, NULL, "libvirt does not tell the size of the disk of '%s'%s%s",
			add->name, reply ? "" : ": ", reply ? "" : why);
	path = reply_part(reply, "path", &size);
	add->old_disk = size ? arena_printf("%.*s", (int)strcspn(path, "\n"), path)
			     : arena_printf("%s",
				       xml_get(source, *xml_get(source, "dev") ? "dev" : "file"));
	add->old_format = arena_printf("%s", *format ? format : "raw");
	return EXIT_OK;
}

/* Records the definition and the disk of the source VM. */
static enum exit_code parse_source(struct add *add, const char *uri, const char *reply)
{
	size_t size;
	const char *text = reply_part(reply, "xml", &size);
	xmlDoc *document = xml_read_bare(text, size);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *disk = add_find_only_disk(xml_child(root, "devices"));
	enum exit_code code;

	if (!root)
		code = cli_error(0, NULL, "libvirt does not say what '%s' is", add->name);
	else if (find_obstacle(root, disk))
		code = refuse_import(add->name, find_obstacle(root, disk));
	else if (find_dependency(root, disk))
		code = cli_error(0, "change that with virsh edit first",
			"'%s' could not run on another host: it has %s", add->name,
			find_dependency(root, disk));
	else
		code = read_disk(add, uri, disk);
	add->source_xml = strndup(text, size);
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
		       : parse_source(add, uri, call.text);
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
		words_add(source, "-f");
		words_add(source, add->image_format);
		words_add(source, add->image);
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
