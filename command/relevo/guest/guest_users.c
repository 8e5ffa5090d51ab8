// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_users: finds other VMs and resources that use a VM's disks. */
#include "guest/guest_users.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "remote/volume.h"

/* The next part "other" that a host has said, from `*at` on; NULL after the last. */
static xmlDoc *next_other(const char **at, size_t *size)
{
	while (*(*at = host_part(*at, "other", size))) {
		xmlDoc *document = xml_read(*at, *size);

		*at += *size;
		if (document)
			return document;
	}
	return NULL;
}

/* True if one of the guest's disks, or a mirror below one, is at this path, too. */
static bool has_path(const struct guest *guest, const char *path)
{
	const xmlNode *volume = guest_find_drbd_volume(guest, path);

	for (int i = 0; i < guest->mirrors && volume; i++)
		if (xml_is(volume->parent->parent, "name", guest->mirror[i]))
			return true;
	for (int i = 0; i < guest->disks; i++)
		if (volume_same(guest->disk[i].path, path) &&
			(!guest->disk[i].cd || guest->disk[i].own))
			return true;
	for (int i = 0; i < guest->replicas; i++)
		if (volume_same(guest->replica[i].backing, path))
			return true;
	return false;
}

/* The name of another guest in a host's files that has one of this guest's disks. */
static bool find_other_guest(const struct guest *guest, const char *reply, char ret[256])
{
	bool found = false;
	xmlDoc *other;
	size_t size;

	while (!found && (other = next_other(&reply, &size))) {
		const xmlNode *root = xmlDocGetRootElement(other);
		const xmlNode *disk = xml_child(xml_child(root, "devices"), "disk");

		xml_copy_text(ret, 256, xml_child(root, "name"));
		for (; disk && !found && strcmp(ret, guest->domain) != 0;
			disk = xml_next(disk, "disk")) {
			const xmlNode *source = xml_child(disk, "source");

			found = has_path(guest, xml_get(source, "dev")) ||
				has_path(guest, xml_get(source, "file"));
		}
		xmlFreeDoc(other);
	}
	return found;
}

/* True if a parameter of the resource names a disk or a mirror of the guest. */
static bool names_part(const struct guest *guest, const xmlNode *primitive)
{
	const char *list = cib_parameter(primitive, "mirrors");
	const xmlNode *set = xml_child(primitive, "instance_attributes");

	for (int i = 0; i < guest->mirrors; i++)
		if (value_has_word(list, guest->mirror[i], strlen(guest->mirror[i])))
			return true;
	for (; set; set = xml_next(set, "instance_attributes"))
		for (const xmlNode *pair = xml_child(set, "nvpair"); pair;
			pair = xml_next(pair, "nvpair"))
			if (has_path(guest, xml_get(pair, "value")))
				return true;
	return false;
}

const char *guest_find_disk_user(const struct guest *guest)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = NULL;
	static char name[256];

	while ((node = cib_next_primitive(cib, node)))
		if (node != guest->primitive && names_part(guest, node))
			return xml_get(node, "id");
	for (int i = 0; i < guest->asked; i++)
		if (find_other_guest(guest, guest->reply[i], name))
			return name;
	return NULL;
}

/* Adds the calls that look below the disks of other guests, as a host's files have them. */
static const char *list_others(struct plan *plan, const struct guest *guest, const char *reply)
{
	const char *lines = "";
	xmlDoc *other;
	size_t size;

	while ((other = next_other(&reply, &size))) {
		const xmlNode *root = xmlDocGetRootElement(other);
		const xmlNode *disk = xml_child(xml_child(root, "devices"), "disk");
		char name[256];

		xml_copy_text(name, sizeof(name), xml_child(root, "name"));
		for (; disk && strcmp(name, guest->domain) != 0; disk = xml_next(disk, "disk")) {
			const char *file = xml_get(xml_child(disk, "source"), "file");

			if (*file)
				lines = plan_text(plan, "%slook %s %s\n", lines,
					plan_word(plan, name), plan_word(plan, file));
		}
		xmlFreeDoc(other);
	}
	return lines;
}

static void say_silent(const struct guest *guest, const char *host)
{
	cli_report(guest->name, "'%s' does not say whether its guests use the same disks", host);
}

const char *guest_find_overlay_user(const struct guest *guest)
{
	struct deadline deadline = deadline_in(60000);
	struct host_call calls[PLAN_HOSTS] = { 0 };
	struct plan words = { 0 };
	const char *own = "";
	static char name[256];

	*name = '\0';
	if (guest->silent)
		say_silent(guest, guest->silent);
	for (int i = 0; i < guest->disks; i++)
		if (guest->disk[i].place == GUEST_IN_FILE && !guest->disk[i].cd)
			own = plan_text(
				&words, "%s %s", own, plan_word(&words, guest->disk[i].path));
	for (int i = 0; i < guest->asked; i++)
		calls[i] = (struct host_call){
			.host = guest->hosts[i],
			.line = plan_text(&words,
				"look() { qemu-img info -U --backing-chain \"$2\" 2>/dev/null | sed -n 's/^image: //p' |\n"
				"while read -r f; do for o in%s; do if [ \"$f\" -ef \"$o\" ]; then echo \"$1\"; fi; done; done; }\n%s",
				own, list_others(&words, guest, guest->reply[i])),
		};
	if (*own)
		host_call_all(guest->self, calls, guest->asked, &deadline);
	for (int i = 0; i < guest->asked; i++) {
		if (*own && calls[i].status != 0)
			say_silent(guest, calls[i].host);
		if (calls[i].text && !*name)
			sscanf(calls[i].text, "%255[^\n]", name);
		free(calls[i].text);
	}
	plan_free(&words);
	return *name ? name : NULL;
}
