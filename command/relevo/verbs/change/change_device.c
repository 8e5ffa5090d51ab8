// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_device: adds and removes a guest's network cards and disks, in its own file and in the
 * running guest.
 */
#include "verbs/change/change_device.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/random.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_users.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "verbs/change/change_context.h"
#include "verbs/change/change_mirror.h"

#define TEXT(text) ((const xmlChar *)(text))

/* The card with this address, or NULL. */
static xmlNode *find_card(const xmlDoc *document, const char *address)
{
	const xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	xmlNode *card = xml_child(devices, "interface");

	while (card && strcasecmp(xml_get(xml_child(card, "mac"), "address"), address) != 0)
		card = xml_next(card, "interface");
	return card;
}

/*
 * True if some host's copy of the guest's file has the device. A call that took it away was cut off
 * between the hosts then, and the guest has gone to one that has the new file.
 */
static bool is_left(
	const struct guest *guest, xmlNode *(*find)(const xmlDoc *, const char *), const char *name)
{
	bool found = false;

	for (int i = 0; i < guest->count && !found; i++) {
		size_t size;
		const char *text = reply_part(guest->reply[i], "file", &size);
		xmlDoc *copy = i != guest->source ? xml_read(text, size) : NULL;

		found = copy && find(copy, name);
		xmlFreeDoc(copy);
	}
	return found;
}

/* 52:54:00 is what libvirt and qemu begin those of their guests with. */
static void new_address(char ret[18])
{
	unsigned char bytes[3];

	while (getrandom(bytes, sizeof(bytes), 0) != sizeof(bytes))
		;
	snprintf(ret, 18, "52:54:00:%02x:%02x:%02x", bytes[0], bytes[1], bytes[2]);
}

static xmlNode *add_element(xmlNode *parent, const char *name, const char *key, const char *value)
{
	xmlNode *element = xmlNewChild(parent, NULL, TEXT(name), NULL);

	xmlSetProp(element, TEXT(key), TEXT(value));
	return element;
}

/* A card on a bridge, of the same model as the guest's first one. */
static xmlNode *add_card(const xmlDoc *document, const char *bridge, const char *address)
{
	xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	const xmlNode *first = xml_child(devices, "interface");
	const char *model = xml_get(xml_child(first, "model"), "type");
	xmlNode *card = xmlNewNode(NULL, TEXT("interface"));

	xmlSetProp(card, TEXT("type"), TEXT("bridge"));
	add_element(card, "source", "bridge", bridge);
	add_element(card, "mac", "address", address);
	add_element(card, "model", "type", *model ? model : "virtio");
	xmlAddChild(devices, xmlNewText(TEXT("  ")));
	xmlAddChild(devices, card);
	xmlAddChild(devices, xmlNewText(TEXT("\n  ")));
	return card;
}

/* Hot-plugs or unplugs a device. `mark` occurs in the XML of a running VM that has the device. */
static void plan_plug(struct change *change, struct plan *plan, const char *element,
	const char *mark, bool attach)
{
	const struct guest *guest = &change->guest;
	struct words device = { 0 };
	struct plan_step *step;

	if (!*guest->on)
		return;
	words_add(&device, guest->uri);
	words_add(&device, guest->domain);
	words_add(&device, mark);
	words_add(&device, element);
	if (attach) {
		step = plan_add_step(plan, guest->on, "relevo_attach_device %p", &device);
		step->title = arena_printf("it gets %s", mark);
		/* The VM may have been restarted meanwhile, from its new definition. */
		step->done = shell_command(
			"relevo_has_device %s %s %s", guest->uri, guest->domain, mark);
		step->undo = shell_command("relevo_detach_if_present %p", &device);
	} else {
		step = plan_add_step(plan, guest->on, "relevo_detach_device %p", &device);
		step->title = arena_printf("it gives up %s", mark);
		step->undo = shell_command("relevo_attach_device %p", &device);
	}
	step->follows_guest = true;
	step->undo_required =
		true; /* the storage below a disk must stay while the VM has the disk */
}

/*
 * A card of the file on this bridge that the running guest lacks: an earlier call was cut off
 * before it was plugged in. NULL: there is none.
 */
static xmlNode *find_unplugged(const xmlDoc *file, const xmlDoc *running, const char *bridge)
{
	const xmlNode *devices = xml_child(xmlDocGetRootElement(file), "devices");
	xmlNode *card = running ? xml_child(devices, "interface") : NULL;

	while (card && !(xml_is(xml_child(card, "source"), "bridge", bridge) &&
			       *xml_get(xml_child(card, "mac"), "address") &&
			       !find_card(running, xml_get(xml_child(card, "mac"), "address"))))
		card = xml_next(card, "interface");
	return card;
}

static void plug_in(struct change *change, xmlDoc *file, const xmlDoc *running, const char *bridge)
{
	xmlNode *card = find_unplugged(file, running, bridge);
	char address[18];

	if (!card) {
		new_address(address);
		card = add_card(file, bridge, address);
	}
	change_describe(change, "net", "a card %s on %s, %s",
		xml_get(xml_child(card, "mac"), "address"), bridge,
		running ? "now" : "at its next start");
	plan_plug(change, &change->plan, change_dump_element(card),
		xml_get(xml_child(card, "mac"), "address"), true);
}

/* False if neither a host's file nor the running guest has it. */
static bool pull_out(
	struct change *change, const xmlDoc *file, const xmlDoc *running, const char *address)
{
	xmlNode *card = find_card(file, address);
	xmlNode *plugged = running ? find_card(running, address) : NULL;

	if (!card && !plugged && !is_left(&change->guest, find_card, address))
		return false;
	change_describe(change, "net", "no card %s any more, %s", address,
		running ? "now" : "at its next start");
	if (plugged)
		plan_plug(change, &change->plan, change_dump_element(plugged),
			xml_get(xml_child(plugged, "mac"), "address"), false);
	if (card) {
		xmlUnlinkNode(card);
		xmlFreeNode(card);
	}
	return true;
}

enum exit_code change_card(struct change *change, const struct change_request *wish)
{
	const struct guest *guest = &change->guest;
	const char *old = change->text ? change->text : guest->text;
	auto_free char *xml = guest_running(guest);
	xmlDoc *file = xml_read(old, strlen(old));
	xmlDoc *running = xml ? xml_read(xml, strlen(xml)) : NULL;
	bool found = true;

	for (int i = 0; i < guest->count && wish->kind == CHANGE_ADD_CARD; i++)
		if (!guest_has_bridge(guest, i, wish->place)) {
			xmlFreeDoc(file);
			xmlFreeDoc(running);
			return cli_error(0, "take one that all of its hosts have",
				"there is no bridge '%s' on '%s'", wish->place, guest->hosts[i]);
		}
	if (wish->kind == CHANGE_ADD_CARD)
		plug_in(change, file, running, wish->place);
	else
		found = pull_out(change, file, running, wish->place);
	free(change->text);
	change->text = found ? xml_write(file) : NULL;
	xmlFreeDoc(file);
	xmlFreeDoc(running);
	return found ? EXIT_OK
		     : cli_error(0, "the addresses are in its file",
			       "'%s' has no network card '%s'", guest->name, wish->place);
}

/* The disk with this name in the guest (NULL: any) and this source (NULL: any), or NULL. */
static xmlNode *find_disk(const xmlDoc *document, const char *name, const char *path)
{
	const xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	xmlNode *disk = xml_child(devices, "disk");

	while (disk && !((!name || xml_is(xml_child(disk, "target"), "dev", name)) &&
			       (!path || xml_is(xml_child(disk, "source"), "file", path) ||
				       xml_is(xml_child(disk, "source"), "dev", path))))
		disk = xml_next(disk, "disk");
	return disk;
}

static xmlNode *find_target(const xmlDoc *document, const char *name)
{
	return find_disk(document, name, NULL);
}

/* A disk of the guest's own that it has not got yet, as an earlier call was cut off; or NULL. */
static xmlNode *find_half_added(
	const struct guest *guest, const xmlDoc *file, const xmlDoc *running)
{
	for (int i = 1; running && i < guest->disks; i++) {
		const struct guest_disk *disk = &guest->disk[i];

		if (disk->place == GUEST_IN_FILE && !disk->cd && guest_is_own(guest, disk->path) &&
			!find_disk(running, NULL, disk->path))
			return find_disk(file, disk->name, NULL);
	}
	return NULL;
}

/* "vdb" beside "vda", or the next that is free. */
static void find_free_name(const xmlDoc *file, const struct guest_disk *first, char ret[32])
{
	size_t last = strlen(first->name) - 1;

	memcpy(ret, first->name, sizeof(first->name));
	for (ret[last] = 'b'; ret[last] < 'z' && find_disk(file, ret, NULL); ret[last]++)
		;
}

/* Another disk as the first one is. */
static xmlNode *copy_disk(
	xmlDoc *file, const struct guest_disk *first, const char *name, const char *path)
{
	static const char *const own[] = { "address", "alias", "boot", "serial", "wwn",
		"backingStore" };
	xmlNode *model = find_disk(file, first->name, NULL), *disk = xmlCopyNode(model, 1), *part;

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		while ((part = xml_child(disk, own[i]))) {
			xmlUnlinkNode(part);
			xmlFreeNode(part);
		}
	xmlSetProp(xml_child(disk, "target"), TEXT("dev"), TEXT(name));
	part = xml_child(disk, "source");
	xmlSetProp(part, TEXT(*xml_get(part, "file") ? "file" : "dev"), TEXT(path));
	xmlAddNextSibling(model, disk);
	xmlAddNextSibling(model, xmlNewText(TEXT("\n    ")));
	return disk;
}

/*
 * The file of a new disk is made before the guest's own file names it. So an earlier call may have
 * left one, which is empty, and gets the size that is wanted now. Any other one is somebody's:
 * nothing may take it, or take it back.
 */
static struct plan_step *plan_image(struct change *change, const xmlNode *disk, long long size)
{
	struct plan *plan = &change->early;
	const char *path = xml_get(xml_child(disk, "source"), "file");
	const char *kind = xml_get(xml_child(disk, "driver"), "type");
	const char *format = *kind ? kind : "raw";
	const char *host = *change->guest.on ? change->guest.on : change->guest.self;

	plan_add_step(plan, host, "relevo_check_image_empty %s %s", path, format)->title =
		arena_printf("looking at %s", path);
	return plan_add_step(plan, host, "qemu-img create -q -f %s %s %lld", format, path, size);
}

/* Beside the first one: in the same folder, or on a mirror of its own. */
static enum exit_code make_disk(
	struct change *change, const struct change_request *wish, xmlDoc *file, xmlNode **ret)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *first = guest->disk;
	const char *dot = strrchr(first->path, '.'), *slash = strrchr(first->path, '/'), *path;
	char name[32];

	find_free_name(file, first, name);
	if (first->place == GUEST_ON_MIRROR) {
		enum exit_code code = change_add_mirror(change, wish->amount, name, &path);

		if (code != EXIT_OK)
			return code;
		*ret = find_disk(file, name, path); /* which an earlier call has written */
	} else {
		path = arena_printf("%.*s%s-%s%s", (int)(slash - first->path + 1), first->path,
			guest->domain, name, dot && dot > slash ? dot : "");
	}
	if (!*ret)
		*ret = copy_disk(file, first, name, path);
	if (first->place == GUEST_IN_FILE)
		plan_image(change, *ret, wish->amount)->undo = shell_command("rm -f %s", path);
	return EXIT_OK;
}

static enum exit_code add_disk(struct change *change, const struct change_request *wish,
	xmlDoc *file, const xmlDoc *running)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *first = guest->disk;
	xmlNode *disk = find_half_added(guest, file, running);
	enum exit_code code = EXIT_OK;
	const char *path;
	char size[24];

	if (!guest->disks || first->cd ||
		(first->place != GUEST_IN_FILE && first->place != GUEST_ON_MIRROR))
		return cli_error(0, "for one whose disks are on mirrors, or files, it does",
			"relevo adds no disk to '%s'", guest->name);
	if (disk)
		plan_image(change, disk, wish->amount);
	else
		code = make_disk(change, wish, file, &disk);
	if (code != EXIT_OK)
		return code;
	path = xml_get(xml_child(disk, "source"), first->place == GUEST_IN_FILE ? "file" : "dev");
	change_describe(change, xml_get(xml_child(disk, "target"), "dev"),
		"a new disk of %s, %s: %s%s", format_bytes(size, wish->amount),
		running ? "now" : "at its next start",
		first->place == GUEST_IN_FILE ? "" : "a mirror as that of the first one, ", path);
	if (!running || !find_disk(running, NULL, path))
		plan_plug(change, &change->plan, change_dump_element(disk),
			arena_printf("%s", path), true);
	change_end_mirror(change);
	return EXIT_OK;
}

/* Its file goes before the guest's own file forgets it: so the same command can go on. */
static void drop_file(struct change *change, const struct guest_disk *disk)
{
	if (!disk->cd || disk->own)
		plan_add_step(&change->early, change->guest.all, "rm -f %s", disk->path)
			->no_rollback = true;
}

/* The mirror below a disk that is to go, or NULL. Of an unfinished call there may be only volumes.
 */
static const char *find_mirror(const struct guest *guest, const char *name)
{
	const struct guest_disk *disk = guest_find_disk(guest, name);

	if (disk)
		return disk->place == GUEST_ON_MIRROR ? disk->mirror : NULL;
	return change_find_going(guest, name);
}

/* What a person types to agree has the names of all that go. */
static void ask_for(struct change *change, const char *name)
{
	const char *before = change->plan.confirm;

	change->plan.confirm =
		arena_printf("%s%s%s", before ? before : "", before ? " " : "", name);
}

static enum exit_code drop_disk(struct change *change, const struct change_request *wish,
	xmlDoc *file, const xmlDoc *running)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *disk = guest_find_disk(guest, wish->disk);
	const char *mirror = find_mirror(guest, wish->disk), *rival = guest_find_disk_user(guest);
	const char *heir = guest_find_overlay_user(guest);
	xmlNode *element = find_disk(file, wish->disk, NULL), *plugged;
	enum exit_code code = EXIT_OK;
	char size[24];

	if (disk ? !element || disk == guest->disk || (!mirror && disk->place != GUEST_IN_FILE)
		 : !mirror && !is_left(guest, find_target, wish->disk))
		return cli_error(0, "only one on a mirror or in a file, and not the first",
			"'%s' has no disk '%s' that relevo removes", guest->name, wish->disk);
	if (rival)
		return cli_error(0, NULL, "'%s' uses a disk of '%s', too", rival, guest->name);
	if (heir)
		return cli_error(0, "qemu-img rebase that one first",
			"the disk of '%s' is based on one of '%s'", heir, guest->name);
	if (mirror)
		code = change_drop_mirror(change, mirror, wish->disk);
	if (code != EXIT_OK)
		return code;
	ask_for(change, wish->disk);
	if (!disk) {
		change_describe(change, wish->disk, "what an earlier call has left of it goes");
		return EXIT_OK;
	}
	change_describe(change, disk->name, "goes with %s, and cannot be had back: %s",
		format_bytes(size, guest_disk_size(guest, disk)), disk->path);
	plugged = running ? find_disk(running, NULL, disk->path) : NULL;
	if (plugged)
		plan_plug(change, &change->early, change_dump_element(plugged), disk->path, false);
	if (!mirror)
		drop_file(change, disk);
	xmlUnlinkNode(element);
	xmlFreeNode(element);
	return EXIT_OK;
}

enum exit_code change_disks(struct change *change, const struct change_request *wish)
{
	const char *old = change->text ? change->text : change->guest.text;
	auto_free char *xml = guest_running(&change->guest);
	xmlDoc *file = xml_read(old, strlen(old));
	xmlDoc *running = xml ? xml_read(xml, strlen(xml)) : NULL;
	enum exit_code code = wish->kind == CHANGE_ADD_DISK
				      ? add_disk(change, wish, file, running)
				      : drop_disk(change, wish, file, running);

	free(change->text);
	change->text = code == EXIT_OK ? xml_write(file) : NULL;
	xmlFreeDoc(file);
	xmlFreeDoc(running);
	return code;
}
