// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_users: finds other VMs and resources that use a VM's disks. */
#include "storage/guest_users.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/node_verdict.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_identity.h"
#include "guest/guest_kept.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/xl_config.h"
#include "guest/xml_edit.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/shared_group.h"

/* Parses the next definition of another VM in a host's reply, from `*at` on. NULL after the last.
 */
static xmlDoc *next_other_definition(const struct guest *guest, const char **at)
{
	for (;;) {
		size_t size;
		const char *text = reply_part(*at, "other", &size);
		bool is_of_resource = *text;
		xmlDoc *document;

		if (!*text) /* these parts follow the others */
			text = reply_part(*at, "domain", &size);
		if (!*text)
			return NULL;
		*at = text + size;
		if (xl_config_is(text, size)) {
			text = guest_other_xl_definition(guest, text, size, is_of_resource);
			document = text ? xml_read(text, strlen(text)) : NULL;
			if (document)
				return document;
			continue;
		}
		document = xml_read(text, size);
		if (document && !guest_is_own_definition(guest, text, size))
			return document;
		xmlFreeDoc(document);
	}
}

static bool is_mirror_in_scope(const struct guest_disk *only, const char *mirror)
{
	return !only || (only->place == GUEST_ON_MIRROR && strcmp(only->mirror, mirror) == 0);
}

/* True if the path is the disk `only` or one of its replicas; always without such a disk. */
static bool is_in_scope(const struct guest *guest, const struct guest_disk *only, const char *path)
{
	const xmlNode *volume;

	if (!only || volume_same(only->path, path))
		return true;
	for (int i = 0; i < guest->replicas; i++)
		if (volume_same(guest->replica[i].backing, path) &&
			is_mirror_in_scope(only, guest->replica[i].mirror))
			return true;
	volume = guest_find_drbd_volume(guest, path);
	return volume && is_mirror_in_scope(only, drbd_volume_resource(volume));
}

static bool is_own_drbd_device(const struct guest *guest, const char *path)
{
	const xmlNode *volume = guest_find_drbd_volume(guest, path);

	return volume && guest_has_mirror(guest, drbd_volume_resource(volume));
}

/* True if the path names one of the VM's disks, or a DRBD device or backing disk below one. */
static bool is_guest_disk(
	const struct guest *guest, const struct guest_disk *only, const char *path)
{
	if (!is_in_scope(guest, only, path))
		return false;
	if (is_own_drbd_device(guest, path))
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
static bool find_other_guest(
	const struct guest *guest, const struct guest_disk *only, const char *reply, char ret[256])
{
	bool found = false;
	xmlDoc *other;

	while (!found && (other = next_other_definition(guest, &reply))) {
		const xmlNode *root = xmlDocGetRootElement(other);
		const xmlNode *disk = xml_child(xml_child(root, "devices"), "disk");

		xml_copy_text(ret, 256, xml_child(root, "name"));
		for (; disk && !found; disk = xml_next(disk, "disk")) {
			const xmlNode *source = xml_child(disk, "source");

			found = is_guest_disk(guest, only, xml_get(source, "dev")) ||
				is_guest_disk(guest, only, xml_get(source, "file"));
		}
		xmlFreeDoc(other);
	}
	return found;
}

/* True if a parameter of the resource names one of the VM's disks or DRBD resources. */
static bool refers_to_guest_disk(
	const struct guest *guest, const struct guest_disk *only, const xmlNode *primitive)
{
	const char *list = cib_parameter(primitive, "mirrors");
	const char *group = shared_group_of_resource(primitive);
	const xmlNode *set = xml_child(primitive, "instance_attributes");

	if (*group &&
		is_guest_disk(guest, only,
			arena_printf("/dev/%s/%s", group, cib_parameter(primitive, "lvname"))))
		return true;
	for (int i = 0; i < guest->mirrors; i++)
		if (is_mirror_in_scope(only, guest->mirror[i]) &&
			value_has_word(list, guest->mirror[i], strlen(guest->mirror[i])))
			return true;
	for (; set; set = xml_next(set, "instance_attributes"))
		for (const xmlNode *pair = xml_child(set, "nvpair"); pair;
			pair = xml_next(pair, "nvpair"))
			if (is_guest_disk(guest, only, xml_get(pair, "value")))
				return true;
	return false;
}

/* False for the VM itself, and for a resource that never runs on the host with its local disks. */
static bool may_reach_disks(const struct guest *guest, const xmlNode *primitive)
{
	return primitive != guest->primitive &&
	       (!guest_has_private_disks(guest) ||
		       node_verdict_lasting(primitive, guest->hosts[0]) != NODE_BANNED);
}

const char *guest_find_disk_user(const struct guest *guest, const struct guest_disk *only)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = NULL;
	static char name[256];

	while ((node = cib_next_primitive(cib, node)))
		if (refers_to_guest_disk(guest, only, node) && may_reach_disks(guest, node))
			return xml_get(node, "id");
	for (int i = 0; i < guest->queried; i++)
		if (find_other_guest(guest, only, guest->reply[i], name))
			return name;
	return NULL;
}

/* What one host is asked. */
struct query {
	const struct guest *guest;
	const struct guest_disk *only;  /* the disk that is removed, or NULL for all */
	const struct host_facts *facts; /* NULL if the VM does not run there */
	struct words doomed;            /* the paths that the removal takes away there */
	struct words users;             /* the names that the numbers in `lines` stand for */
	struct words lines;             /* the input of relevo_list_layers */
};

static struct words list_doomed(const struct guest *guest, int host, bool keep_disks)
{
	struct words paths = { 0 };

	for (int i = 0; i < guest->disks && !keep_disks; i++)
		if (guest_owns_image(guest, host, &guest->disk[i]))
			words_add(&paths, guest->disk[i].path);
	if (host >= guest->count)
		return paths;
	for (int i = 0; i < guest->facts[host].volumes; i++) {
		const struct host_volume *volume = &guest->facts[host].volume[i];

		if (guest_has_volume(guest, host, volume) &&
			!guest_keeps_volume(guest, keep_disks, host, volume))
			words_add(&paths, volume->path);
	}
	for (int i = 0; i < guest->replicas; i++)
		if (guest->replica[i].host == &guest->facts[host])
			words_add(&paths, arena_printf("/dev/drbd%d", guest->replica[i].minor));
	return paths;
}

static bool is_doomed(const struct query *query, const char *path)
{
	if (!is_in_scope(query->guest, query->only, path))
		return false;
	for (int i = 0; i < query->doomed.count; i++)
		if (volume_same(query->doomed.word[i], path))
			return true;
	return query->facts && is_own_drbd_device(query->guest, path);
}

static void ask(struct query *query, const char *user, const char *format, const char *pool,
	const char *path)
{
	words_add(&query->lines,
		arena_printf("%d\t%s\t%s\t%s", query->users.count, format, pool, path));
	words_add(&query->users, arena_printf("%s", user));
}

/* A raw volume or DRBD device that is known to be another one needs no question. */
static void ask_about_path(
	struct query *query, const char *user, const char *format, const char *path)
{
	if (*path != '/')
		return;
	if (strcmp(format, "raw") == 0 && query->facts && !is_doomed(query, path) &&
		(host_find_volume(query->facts, path) ||
			strncmp(path, "/dev/drbd", strlen("/dev/drbd")) == 0))
		return;
	ask(query, user, format, "/", path);
}

/* Asks about each <source> below the element, which includes those of <backingStore>. */
static void ask_about_sources(struct query *query, const char *user, const xmlNode *element)
{
	const char *format = xml_get(xml_child(element, "driver"), "type");

	xml_each (child, element, NULL) {
		const char *file = xml_get(child, "file");

		ask_about_sources(query, user, child);
		if (!xml_named(child, "source"))
			continue;
		if (*file) /* an image that is declared raw by mistake still has its backing file */
			format = "unknown";
		else if (!*format)
			format = "raw";
		if (*xml_get(child, "volume"))
			ask(query, user, format, xml_get(child, "pool"), xml_get(child, "volume"));
		else
			ask_about_path(query, user, format, *file ? file : xml_get(child, "dev"));
	}
}

static void ask_about_resources(struct query *query)
{
	const struct guest *guest = query->guest;

	cib_each_primitive (primitive, xmlDocGetRootElement(guest->cib))
		xml_each (set, primitive, "instance_attributes")
			xml_each (pair, set, "nvpair")
				if (*xml_get(pair, "value") == '/' &&
					!xml_is(pair, "name", "config") &&
					!xml_is(pair, "name", "xmfile") &&
					may_reach_disks(guest, primitive))
					ask_about_path(query, xml_get(primitive, "id"), "raw",
						xml_get(pair, "value"));
	drbd_config_each (resource, query->facts ? query->facts->drbd : NULL) {
		const char *name = xml_get(resource, "name");

		if (guest_has_mirror(guest, name))
			continue;
		xml_each (volume, drbd_config_own_host(resource, query->facts), "volume") {
			ask_about_path(query, name, "raw", xml_text(xml_child(volume, "disk")));
			ask_about_path(
				query, name, "raw", xml_text(xml_child(volume, "meta-disk")));
		}
	}
}

static struct query make_query(
	const struct guest *guest, const struct guest_disk *only, int host, bool keep_disks)
{
	struct query query = {
		.guest = guest,
		.only = only,
		.facts = host < guest->count ? &guest->facts[host] : NULL,
		.doomed = list_doomed(guest, host, keep_disks),
	};
	const char *reply = guest->reply[host];
	xmlDoc *other;

	if (!query.doomed.count)
		return query;
	while ((other = next_other_definition(guest, &reply))) {
		const xmlNode *root = xmlDocGetRootElement(other);

		ask_about_sources(&query, xml_text(xml_child(root, "name")), root);
		xmlFreeDoc(other);
	}
	ask_about_resources(&query);
	return query;
}

static const char *join_lines(const struct words *lines)
{
	size_t size = 1;
	char *text, *end;

	for (int i = 0; i < lines->count; i++)
		size += strlen(lines->word[i]) + 1;
	text = end = arena_alloc(size);
	for (int i = 0; i < lines->count; i++)
		end = stpcpy(stpcpy(end, lines->word[i]), "\n");
	return text;
}

/* The first user in a reply of relevo_list_layers that would lose its storage, or NULL. */
static const char *find_user(const struct query *query, const char *reply, const char **ret_path)
{
	char *rest = (char *)arena_printf("%s", reply), *line, *path;

	while ((line = strsep(&rest, "\n"))) {
		long number = strtol(line, &path, 10);

		if (*path == ' ' && number >= 0 && number < query->users.count &&
			is_doomed(query, path + 1)) {
			*ret_path = path + 1;
			return query->users.word[number];
		}
	}
	return NULL;
}

static void report_unreachable(const struct guest *guest, const char *host)
{
	cli_report(guest->name, "'%s' does not report whether its guests use the same disks", host);
}

static enum exit_code check_reply(const struct query *query, const struct host_call *call)
{
	const char *name = query->guest->name, *path;
	const char *user = find_user(query, call->text, &path);

	if (user)
		return cli_error(0,
			"remove that first, give it a disk of its own, or qemu-img rebase it",
			"'%s' on '%s' uses or is based on '%s', a disk of '%s'", user, call->host,
			path, name);
	if (call->status != 0 && query->facts)
		return cli_error(0, "try again when it answers",
			"'%s' does not report whether its guests use a disk of '%s': %s",
			call->host, name, call->why);
	if (call->status != 0)
		report_unreachable(query->guest, call->host);
	return EXIT_OK;
}

enum exit_code guest_check_indirect_users(
	const struct guest *guest, const struct guest_disk *only, bool keep_disks)
{
	struct deadline deadline = deadline_in(120000);
	struct host_call *calls = arena_alloc((size_t)guest->queried * sizeof(*calls));
	struct query *queries = arena_alloc((size_t)guest->queried * sizeof(*queries));
	enum exit_code code = EXIT_OK;
	int count = 0;

	if (guest->unreachable)
		report_unreachable(guest, guest->unreachable);
	for (int i = 0; i < guest->queried; i++) {
		queries[count] = make_query(guest, only, i, keep_disks);
		if (!queries[count].lines.count)
			continue;
		calls[count] = (struct host_call){
			.host = guest->hosts[i],
			.commands = shell_command("relevo_list_layers %p", &queries[count].doomed),
			.input = join_lines(&queries[count].lines),
		};
		count++;
	}
	if (count)
		host_call_all(guest->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		if (code == EXIT_OK)
			code = check_reply(&queries[i], &calls[i]);
		free(calls[i].text);
	}
	return code;
}
