// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_users: finds other VMs and resources that use a VM's disks. */
#include "guest/guest_users.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"

/* Parses the next part "other" of a host's reply, from `*at` on. Returns NULL after the last. */
static xmlDoc *next_other_definition(const char **at, size_t *size)
{
	while (*(*at = reply_part(*at, "other", size))) {
		xmlDoc *document = xml_read(*at, *size);

		*at += *size;
		if (document)
			return document;
	}
	return NULL;
}

/* True if the path names one of the VM's disks, or a DRBD device or backing disk below one. */
static bool is_guest_disk(const struct guest *guest, const char *path)
{
	const xmlNode *volume = guest_find_drbd_volume(guest, path);

	for (int i = 0; i < guest->mirrors && volume; i++)
		if (xml_is(volume->parent->parent, "name", guest->mirror[i]))
			return true;
	for (int i = 0; i < guest->disks; i++)
		if (volume_same(guest->disk[i].path, path) &&
			(!guest->disk[i].read_only || guest->disk[i].own))
			return true;
	for (int i = 0; i < guest->replicas; i++)
		if (volume_same(guest->replica[i].backing, path))
			return true;
	return false;
}

/* Finds another VM on a host that uses one of this VM's disks, and returns its name in `ret`. */
static bool find_other_guest(const struct guest *guest, const char *reply, char ret[256])
{
	bool found = false;
	xmlDoc *other;
	size_t size;

	while (!found && (other = next_other_definition(&reply, &size))) {
		const xmlNode *root = xmlDocGetRootElement(other);
		const xmlNode *disk = xml_child(xml_child(root, "devices"), "disk");

		xml_copy_text(ret, 256, xml_child(root, "name"));
		for (; disk && !found && strcmp(ret, guest->domain) != 0;
			disk = xml_next(disk, "disk")) {
			const xmlNode *source = xml_child(disk, "source");

			found = is_guest_disk(guest, xml_get(source, "dev")) ||
				is_guest_disk(guest, xml_get(source, "file"));
		}
		xmlFreeDoc(other);
	}
	return found;
}

/* True if a parameter of the resource names one of the VM's disks or DRBD resources. */
static bool refers_to_guest_disk(const struct guest *guest, const xmlNode *primitive)
{
	const char *list = cib_parameter(primitive, "mirrors");
	const xmlNode *set = xml_child(primitive, "instance_attributes");

	for (int i = 0; i < guest->mirrors; i++)
		if (value_has_word(list, guest->mirror[i], strlen(guest->mirror[i])))
			return true;
	for (; set; set = xml_next(set, "instance_attributes"))
		for (const xmlNode *pair = xml_child(set, "nvpair"); pair;
			pair = xml_next(pair, "nvpair"))
			if (is_guest_disk(guest, xml_get(pair, "value")))
				return true;
	return false;
}

const char *guest_find_disk_user(const struct guest *guest)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = NULL;
	static char name[256];

	while ((node = cib_next_primitive(cib, node)))
		if (node != guest->primitive && refers_to_guest_disk(guest, node))
			return xml_get(node, "id");
	for (int i = 0; i < guest->queried; i++)
		if (find_other_guest(guest, guest->reply[i], name))
			return name;
	return NULL;
}

/* Commands that print the other VMs of a host whose images are based on one of `files`. */
static struct commands overlay_query(
	const struct guest *guest, const char *reply, const struct words *files)
{
	struct commands query = { 0 };
	xmlDoc *other;
	size_t size;

	while ((other = next_other_definition(&reply, &size))) {
		const xmlNode *root = xmlDocGetRootElement(other);
		char name[256];

		xml_copy_text(name, sizeof(name), xml_child(root, "name"));
		xml_each (disk, xml_child(root, "devices"), "disk") {
			const char *image = xml_get(xml_child(disk, "source"), "file");

			if (*image && strcmp(name, guest->domain) != 0)
				shell_add(&query, "relevo_print_if_based_on %s %s %p", name, image,
					files);
		}
		xmlFreeDoc(other);
	}
	return query;
}

static void report_unreachable(const struct guest *guest, const char *host)
{
	cli_report(guest->name, "'%s' does not report whether its guests use the same disks", host);
}

const char *guest_find_overlay_user(const struct guest *guest)
{
	struct deadline deadline = deadline_in(60000);
	struct host_call *calls = arena_alloc((size_t)guest->queried * sizeof(*calls));
	struct words files = { 0 };
	const char *found = NULL;

	if (guest->unreachable)
		report_unreachable(guest, guest->unreachable);
	for (int i = 0; i < guest->disks; i++)
		if (guest->disk[i].place == GUEST_IN_FILE && !guest->disk[i].read_only)
			words_add(&files, guest->disk[i].path);
	if (!files.count)
		return NULL;
	for (int i = 0; i < guest->queried; i++) {
		calls[i].host = guest->hosts[i];
		calls[i].commands = overlay_query(guest, guest->reply[i], &files);
	}
	host_call_all(guest->self, calls, guest->queried, &deadline);
	for (int i = 0; i < guest->queried; i++) {
		if (calls[i].status != 0)
			report_unreachable(guest, calls[i].host);
		if (*calls[i].text && !found)
			found = arena_printf(
				"%.*s", (int)strcspn(calls[i].text, "\n"), calls[i].text);
		free(calls[i].text);
	}
	return found;
}
