// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_source: takes a guest that libvirt has: from another host, where it is off, or from this one,
 * where it is shut down for the copy. Its disk there is only read, and its definition stays until
 * the new guest runs.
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
#include "cli/message.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "verbs/add/add_context.h"

#define HERE "qemu:///system"

/* "root@kvm1" of "qemu+ssh://root@kvm1/system", with "-p 22 " before if it has a port; or NULL. */
static const char *write_login(struct plan *plan)
{
	const char *begin = strstr(add_options.from, "+ssh://");
	const char *host = begin ? begin + 7 : "";
	int length = (int)strcspn(host, "/:"), port = 0;

	if (!length || *host == '-')
		return NULL;
	sscanf(host + length, ":%d", &port);
	host = plan_word(plan, plan_text(plan, "%.*s", length, host));
	return port ? plan_text(plan, "-p %d %s", port, host) : host;
}

/* The only disk that it has; NULL: it has none, or more than one. */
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

static enum exit_code refuse_taken(const char *name, const char *why)
{
	return cli_error(0, "relevo backup copies it, and relevo restore makes another one of that",
		"'%s' cannot be taken over: it has %s", name, why);
}

/* The line of virsh domblkinfo --all for the disk. */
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

/* Notes what it is made of. */
static enum exit_code read_taken(struct add *add, const char *reply)
{
	size_t size;
	const char *text = host_part(reply, "xml", &size);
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
		code = refuse_taken(add->name, "not one disk, which is a file or a device");
	else if (xml_child(xml_child(root, "os"), "nvram") ||
		 xml_is(xml_child(root, "os"), "firmware", "efi"))
		code = refuse_taken(add->name, "UEFI variables");
	else if (xml_child(xml_child(root, "devices"), "tpm"))
		code = refuse_taken(add->name, "a TPM");
	add->old_disk = plan_text(&add->words, "%s", path);
	add->old_format = plan_word(&add->words, *format ? format : "raw");
	add->taken = strndup(text, size);
	text = host_part(reply, "disks", &size);
	add->old_size = find_capacity(text, size, xml_get(xml_child(disk, "target"), "dev"));
	xmlFreeDoc(document);
	return code;
}

/* True if libvirt has the guest's memory in a file: its disk alone is then not all of it. */
static bool is_saved(const char *state)
{
	const char *word = strstr(state, "Managed save:");

	return word && strncmp(word + 13 + strspn(word + 13, " "), "yes", 3) == 0;
}

enum exit_code add_read_source(struct add *add)
{
	struct host_call call = { .host = HERE };
	struct deadline deadline = deadline_in(60000);
	const char *name = plan_word(&add->words, add->name), *state;
	const char *uri = plan_word(&add->words, add_options.from ? add_options.from : HERE);
	enum exit_code code;
	char snapshot[256];
	size_t size;

	if (add_options.from && !write_login(&add->words))
		return cli_error(0, "qemu+ssh://kvm1/system, say", "--from takes a libvirt by ssh");
	call.line = plan_text(&add->words,
		"printf '\\1xml\\n'; virsh -c %s dumpxml --inactive --security-info %s\n"
		"printf '\\1state\\n'; virsh -c %s domstate %s\nvirsh -c %s dominfo %s\n"
		"printf '\\1disks\\n'; virsh -c %s domblkinfo %s --all\n"
		"printf '\\1snapshots\\n'; virsh -c %s snapshot-list %s --name",
		uri, name, uri, name, uri, name, uri, name, uri, name);
	host_call_all(HERE, &call, 1, &deadline);
	if (call.status != 0) {
		free(call.text);
		return cli_error(0, NULL, "cannot take '%s' over: %s", add->name, call.why);
	}
	state = host_part(call.text, "state", &size);
	add->was_on = strncmp(state, "shut off", 8) != 0;
	add->was_autostarted = memmem(state, size, "enable\n", 7);
	code = is_saved(state)
		       ? cli_error(0, "virsh start, then virsh shutdown",
				 "'%s' sleeps: its memory is saved, and belongs to its disk",
				 add->name)
		       : read_taken(add, call.text);
	if (code == EXIT_OK && add_options.adopt &&
		sscanf(host_part(call.text, "snapshots", &size), " %255s", snapshot) == 1)
		code = cli_error(0, "virsh snapshot-delete removes one",
			"'%s' has the snapshot '%s', which its new disk would not have", add->name,
			snapshot);
	free(call.text);
	if (code == EXIT_OK && add_options.from && add->was_on)
		return cli_error(0, "virsh shutdown there, and wait until it is off",
			"'%s' still runs at '%s'", add->name, add_options.from);
	if (code == EXIT_OK && add_options.size && add_options.size < add->old_size)
		return cli_error(0, "leave --size out", "the disk of '%s' is larger", add->name);
	if (!add_options.size)
		add_options.size = add->old_size;
	return code;
}

/* The disk of another host is read by a tunnel between two sockets. */
static const char *plan_tunnel(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *login = write_login(plan), *name = add->name, *self = add->guest.self;
	const char *end = plan_text(plan,
		"ssh -S /run/%s.ssh -O exit %s 2>/dev/null || :\n"
		"ssh %s 'kill $(cat /run/%s.nbd.pid) 2>/dev/null; rm -f /run/%s.nbd*' || :\n"
		"rm -f /run/%s.nbd",
		name, login, login, name, name, name);
	const char *serve = plan_text(plan,
		"qemu-nbd --fork --pid-file=/run/%s.nbd.pid --read-only --format=%s --socket=/run/%s.nbd %s",
		name, add->old_format, name, plan_word(plan, add->old_disk));
	struct plan_step *step = plan_type(plan, self,
		"%s\nssh %s %s\nssh -fNM -S /run/%s.ssh -L /run/%s.nbd:/run/%s.nbd %s >/dev/null 2>&1",
		end, login, plan_word(plan, serve), name, name, name, login);

	step->title = "its disk is opened";
	step->undo = end;
	add->close = end;
	return plan_text(plan, "-f raw 'nbd+unix:///?socket=/run/%s.nbd'", name);
}

const char *add_plan_source(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *name = plan_word(plan, add->name);
	struct plan_step *step;

	if (add_options.from)
		return plan_tunnel(add);
	if (!add_options.adopt)
		return plan_word(plan, add_options.image);
	if (add->was_autostarted) {
		step = plan_type(
			plan, add->guest.self, "virsh -c " HERE " autostart --disable %s", name);
		step->undo = plan_text(plan, "virsh -c " HERE " autostart %s", name);
	}
	if (add->was_on) {
		step = plan_type(plan, add->guest.self,
			"timeout --foreground 300 sh -c 'until virsh -c " HERE
			" domstate %s | grep -q \"shut off\"; do"
			" virsh -c " HERE " shutdown %s; sleep 3; done'",
			name, name);
		step->title = "it shuts down";
		step->undo = plan_text(plan,
			"timeout --foreground 180 sh -c 'until virsh -c " HERE
			" domstate %s | grep -q \"shut off\"; do sleep 1; done' || {\n"
			"echo 'it still runs, but may yet shut down: virsh start starts it then' >&2\n"
			"exit 1; }\nvirsh -c " HERE " start %s",
			name, name);
	}
	return plan_text(plan, "-f %s %s", add->old_format, plan_word(plan, add->old_disk));
}

void add_plan_close(struct add *add)
{
	if (add->close)
		plan_type(&add->plan, add->guest.self, "%s", add->close);
}

void add_plan_release(struct add *add)
{
	if (add_options.adopt)
		plan_type(&add->plan, add->guest.self,
			"if virsh -c " HERE " list --all --persistent --name | grep -qx %s; then"
			" virsh -c " HERE " undefine %s; fi",
			plan_word(&add->plan, add->name), plan_word(&add->plan, add->name));
}
