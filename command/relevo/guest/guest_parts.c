// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_parts: derives a VM's parts from the CIB, its definition, DRBD's configuration and LVM.
 * relevo keeps no inventory, so a VM that was created by hand is treated like any other.
 */
#include "guest/guest_parts.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/xml_edit.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_identity.h"
#include "guest/vm_definition.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/volume.h"

const xmlNode *guest_find_drbd_volume(const struct guest *guest, const char *path)
{
	for (int i = 0; i < guest->count; i++) {
		const struct host_facts *facts = &guest->facts[i];

		drbd_config_each (resource, facts->drbd)
			xml_each (volume, drbd_config_own_host(resource, facts), "volume")
				if (drbd_volume_is_device(volume, path, -1))
					return volume;
	}
	return NULL;
}

static void add_mirror(struct guest *guest, const char *name)
{
	for (int i = 0; i < guest->mirrors; i++)
		if (strcmp(guest->mirror[i], name) == 0)
			return;
	if (guest->mirrors < GUEST_MIRRORS && strlen(name) < DRBD_NAME_MAX)
		snprintf(guest->mirror[guest->mirrors++], DRBD_NAME_MAX, "%s", name);
	else
		guest->too_large = true;
}

bool guest_owns_file(const struct guest *guest, const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	size_t length = strlen(guest->domain);

	return strncmp(name, guest->domain, length) == 0 && name[length] &&
	       strchr(".-_", name[length]);
}

bool guest_has_original(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++)
		if (guest_is_defined(guest, i) && guest_is_unfinished(guest))
			return true;
	return false;
}

/* True if a host has the seed that `relevo add` has made. An adopted VM brings its own. */
static bool is_seed(const struct guest *guest, const char *path)
{
	for (int i = 0; i < guest->count; i++)
		if (guest_has_seed(guest, i, path))
			return !guest_has_original(guest);
	return false;
}

static void read_disk(struct guest *guest, const struct vm_reference *reference)
{
	struct guest_disk *disk = &guest->disk[guest->disks];
	const char *path = reference->path;
	const xmlNode *volume;

	if (guest->disks == GUEST_DISKS || strlen(path) >= sizeof(disk->path) ||
		strlen(reference->target) >= sizeof(disk->name)) {
		guest->too_large = true;
		return;
	}
	guest->disks++;
	snprintf(disk->name, sizeof(disk->name), "%s", reference->target);
	snprintf(disk->path, sizeof(disk->path), "%s", path);
	disk->read_only = reference->is_read_only;
	disk->own = is_seed(guest, path);
	disk->place = reference->is_file && strncmp(path, "/dev/", 5) != 0 ? GUEST_IN_FILE
									   : GUEST_ELSEWHERE;
	volume = guest_find_drbd_volume(guest, path);
	if (volume) {
		disk->place = GUEST_ON_MIRROR;
		disk->number = atoi(xml_get(volume, "vnr"));
		snprintf(disk->mirror, sizeof(disk->mirror), "%s",
			xml_get(volume->parent->parent, "name"));
		if (!disk->read_only) /* it may be a library of CDs */
			add_mirror(guest, disk->mirror);
	}
	for (int i = 0; i < guest->count && !volume; i++)
		if (host_find_volume(&guest->facts[i], path))
			disk->place = GUEST_ON_VOLUME;
}

bool guest_has_tag(const struct guest *guest, const struct host_volume *volume, const char *suffix)
{
	auto_free char *tag = guest_tag(guest->name);
	auto_free char *tags = strdup(volume ? volume->tags : "");
	char *rest = tags, *word;

	while ((word = strsep(&rest, ",")))
		if (strncmp(word, tag, strlen(tag)) == 0 && strcmp(word + strlen(tag), suffix) == 0)
			return true;
	return false;
}

char *guest_pending_disk(
	const struct guest *guest, const struct host_volume *volume, const char *suffix)
{
	auto_free char *tag = guest_tag(guest->name);
	auto_free char *tags = strdup(volume ? volume->tags : "");
	char *rest = tags, *word, disk[32];

	while ((word = strsep(&rest, ",")))
		if (strncmp(word, tag, strlen(tag)) == 0 &&
			sscanf(word + strlen(tag), ".%31[a-z0-9]", disk) == 1 &&
			strcmp(word + strlen(tag) + 1 + strlen(disk), suffix) == 0)
			return strdup(disk);
	return NULL;
}

char *guest_find_pending_disk(const struct guest *guest, const char *suffix)
{
	char *found = NULL;

	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes && !found; j++)
			found = guest_pending_disk(guest, &guest->facts[i].volume[j], suffix);
	return found;
}

/* True if a tag assigns the volume to the VM, even though the definition may not name the disk. */
static bool is_tagged(const struct guest *guest, const struct host_volume *volume)
{
	auto_free char *adding = guest_pending_disk(guest, volume, GUEST_TAG_ADDING_DISK);
	auto_free char *removing = guest_pending_disk(guest, volume, GUEST_TAG_REMOVING_DISK);

	return adding || removing || guest_has_tag(guest, volume, "") ||
	       guest_has_tag(guest, volume, GUEST_TAG_REMOVING);
}

char *guest_tag(const char *name)
{
	char *tag;

	if (asprintf(&tag, GUEST_TAG "%s", name) < 0)
		abort();
	for (char *c = tag; *c; c++)
		if (!strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_+.-",
			    *c))
			*c = '_';
	return tag;
}

static void read_replica(struct guest *guest, const struct host_facts *host, const xmlNode *volume)
{
	const xmlNode *resource = volume->parent->parent;
	struct drbd_replica replica = {
		.host = host,
		.number = atoi(xml_get(volume, "vnr")),
		.minor = atoi(xml_get(xml_child(volume, "device"), "minor")),
	};

	snprintf(replica.mirror, sizeof(replica.mirror), "%s", xml_get(resource, "name"));
	xml_copy_text(replica.backing, sizeof(replica.backing), xml_child(volume, "disk"));
	xml_copy_text(replica.meta, sizeof(replica.meta), xml_child(volume, "meta-disk"));
	if (strcmp(replica.meta, "internal") == 0)
		*replica.meta = '\0';
	if (strcmp(replica.backing, "none") == 0)
		*replica.backing = '\0';
	sscanf(xml_get(resource, "conf-file-line"), "%255[^:]:%d", replica.file, &replica.line);
	/* A path that fills its buffer may be truncated, and then names something else. */
	if (guest->replicas < GUEST_REPLICAS &&
		strlen(replica.backing) + 1 < sizeof(replica.backing) &&
		strlen(replica.meta) + 1 < sizeof(replica.meta) &&
		strlen(replica.file) + 1 < sizeof(replica.file))
		guest->replica[guest->replicas++] = replica;
	else
		guest->too_large = true;
}

/* Calls `visit` for each <volume> that a host's DRBD configuration gives to that host. */
static void visit_replicas(struct guest *guest, const struct host_facts *host,
	void (*visit)(struct guest *guest, const struct host_facts *host, const xmlNode *volume))
{
	drbd_config_each (resource, host->drbd)
		xml_each (volume, drbd_config_own_host(resource, host), "volume")
			visit(guest, host, volume);
}

static void add_tagged_mirror(
	struct guest *guest, const struct host_facts *host, const xmlNode *volume)
{
	const struct host_volume *backing_volume;
	char backing[256];

	xml_copy_text(backing, sizeof(backing), xml_child(volume, "disk"));
	backing_volume = host_find_volume(host, backing);
	if (backing_volume && is_tagged(guest, backing_volume))
		add_mirror(guest, xml_get(volume->parent->parent, "name"));
}

static void add_own_replica(
	struct guest *guest, const struct host_facts *host, const xmlNode *volume)
{
	for (int i = 0; i < guest->mirrors; i++)
		if (xml_is(volume->parent->parent, "name", guest->mirror[i]))
			read_replica(guest, host, volume);
}

void guest_find_parts(struct guest *guest)
{
	const char *list = guest->primitive ? cib_parameter(guest->primitive, "mirrors") : "";
	char name[DRBD_NAME_MAX + 1];
	int length;

	vm_each_disk (disk, xmlDocGetRootElement(guest->xml))
		read_disk(guest, &disk);
	for (; sscanf(list, " %128s%n", name, &length) == 1; list += length)
		add_mirror(guest, name);
	for (int i = 0; i < guest->count; i++)
		visit_replicas(guest, &guest->facts[i], add_tagged_mirror);
	for (int i = 0; i < guest->count; i++)
		visit_replicas(guest, &guest->facts[i], add_own_replica);
}

const xmlNode *guest_mirror_primitive(const struct guest *guest, const char *mirror)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = NULL;

	while ((node = cib_next_primitive(cib, node)))
		if (cib_is_agent(node, mirror_agents) &&
			strcmp(cib_parameter(node, "drbd_resource"), mirror) == 0)
			return node;
	return NULL;
}

bool guest_is_unfinished(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++) {
		size_t size;
		const char *text = reply_part(guest->reply[i], "file", &size);

		if (memmem(text, size, GUEST_UNFINISHED, strlen(GUEST_UNFINISHED)))
			return true;
		for (int j = 0; j < guest->facts[i].volumes; j++)
			if (guest_has_tag(guest, &guest->facts[i].volume[j], "") ||
				guest_has_tag(guest, &guest->facts[i].volume[j], GUEST_TAG_ADOPTED))
				return true;
	}
	return false;
}

bool guest_has_mirror(const struct guest *guest, const char *name)
{
	for (int i = 0; i < guest->mirrors; i++)
		if (strcmp(guest->mirror[i], name) == 0)
			return true;
	return false;
}

/* True if another VM's resource has its data there, or its metadata: "meta-disk /dev/vg/meta[3]".
 */
static bool backs_other_resource(const struct guest *guest, int host, const char *path)
{
	drbd_config_each (resource, guest->facts[host].drbd) {
		if (guest_has_mirror(guest, xml_get(resource, "name")))
			continue;
		xml_each (volume, drbd_config_own_host(resource, &guest->facts[host]), "volume")
			if (volume_same(xml_text(xml_child(volume, "disk")), path) ||
				volume_same(xml_text(xml_child(volume, "meta-disk")), path))
				return true;
	}
	return false;
}

/* True if the VM's definition or one of its DRBD resources names the volume on this host. */
static bool names_volume(const struct guest *guest, int host, const char *path)
{
	for (int i = 0; i < guest->replicas; i++)
		if (guest->replica[i].host == &guest->facts[host] &&
			(volume_same(guest->replica[i].backing, path) ||
				volume_same(guest->replica[i].meta, path)))
			return true;
	for (int i = 0; i < guest->disks; i++)
		if (guest->disk[i].place == GUEST_ON_VOLUME && !guest->disk[i].read_only &&
			volume_same(guest->disk[i].path, path))
			return true;
	return guest->primitive && *cib_parameter(guest->primitive, "volume_group") &&
	       volume_same(cib_parameter(guest->primitive, "firmware_store"), path);
}

bool guest_has_volume(const struct guest *guest, int host, const struct host_volume *volume)
{
	return is_tagged(guest, volume) || guest_has_tag(guest, volume, GUEST_TAG_KEPT) ||
	       (names_volume(guest, host, volume->path) &&
		       !backs_other_resource(guest, host, volume->path));
}

const char *guest_job(const struct guest *guest, int host)
{
	static char name[64];
	size_t size;
	const char *text = reply_part(guest->reply[host], "job", &size);
	const char *at = memmem(text, size, "Operation:", 10);

	return at && sscanf(at, "Operation: %63[^\n\1]", name) == 1 ? name : "";
}

bool guest_has_bridge(const struct guest *guest, int host, const char *name)
{
	size_t size;
	const char *list = reply_part(guest->reply[host], "bridges", &size);
	auto_free char *line = NULL;

	if (asprintf(&line, "/sys/class/net/%s/bridge\n", name) < 0)
		abort();
	return memmem(list, size, line, strlen(line));
}

bool guest_is_defined(const struct guest *guest, int host)
{
	size_t size;
	const char *text = reply_part(guest->reply[host], "defined", &size);
	auto_free char *copy = strndup(text, size);
	char *rest = copy, *line;

	while ((line = strsep(&rest, "\n")))
		if (strcmp(line, guest->domain) == 0)
			return true;
	return false;
}

bool guest_definitions_match(const struct guest *guest)
{
	size_t first, size;
	const char *one = guest->count ? reply_part(guest->reply[0], "file", &first) : "";

	for (int i = 1; i < guest->count; i++) {
		const char *other = reply_part(guest->reply[i], "file", &size);

		if (size != first || memcmp(one, other, size) != 0)
			return false;
	}
	return true;
}

int guest_host_number(const struct guest *guest, const char *host)
{
	for (int i = 0; i < guest->count; i++)
		if (host_name_equal(guest->hosts[i], host))
			return i;
	return -1;
}

long long guest_disk_size(const struct guest *guest, const struct guest_disk *disk)
{
	int host = guest_host_number(guest, guest->on);
	size_t size;
	const char *part = host < 0 ? "" : reply_part(guest->reply[host], "disks", &size);
	auto_free char *copy = strndup(part, host < 0 ? 0 : size);
	char *rest = copy, *line, name[32];
	long long bytes;

	while ((line = strsep(&rest, "\n")))
		if (sscanf(line, " %31s %lld", name, &bytes) == 2 && strcmp(name, disk->name) == 0)
			return bytes;
	return 0;
}

bool guest_owns_image(const struct guest *guest, int host, const struct guest_disk *disk)
{
	const char *suffix = strrchr(disk->path, '.');

	if (disk->place != GUEST_IN_FILE)
		return false;
	/* Some VMs have their seed as a writable disk. */
	if (disk->read_only || (suffix && strcasecmp(suffix, ".iso") == 0))
		return disk->own && guest_has_seed(guest, host, disk->path);
	return true;
}

const struct guest_disk *guest_find_disk(const struct guest *guest, const char *name)
{
	for (int i = 0; i < guest->disks; i++)
		if (strcmp(guest->disk[i].name, name) == 0)
			return &guest->disk[i];
	return NULL;
}

char *guest_running_xml(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++) {
		size_t size;
		const char *text = reply_part(guest->reply[i], "running", &size);

		if (size && host_name_equal(guest->hosts[i], guest->on))
			return strndup(text, size);
	}
	return NULL;
}

xmlNode *guest_disk_element(const xmlDoc *document, const char *name, const char *path)
{
	return vm_find_disk(xmlDocGetRootElement(document), name, path).element;
}
