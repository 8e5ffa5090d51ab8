// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_overlay: compares the disks of a running guest with those of its definition. */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/helper.h"
#include "base/xml.h"
#include "virt_xml.h"

#define ENTRY_SIZE sizeof("01234567,") /* in the list of accepted disks */

/* The path of a disk, or of a layer below one; "" if it is no file and no device. */
static const char *find_path(const xmlNode *layer)
{
	const xmlNode *source = xml_child(layer, "source");
	const char *file = xml_get(source, "file");

	return *file ? file : xml_get(source, "dev");
}

/* The path, or else the name of a volume or of an image on network storage. */
static const char *find_place(const xmlNode *layer)
{
	const xmlNode *source = xml_child(layer, "source");

	if (*find_path(layer))
		return find_path(layer);
	return xml_get(source, *xml_get(source, "volume") ? "volume" : "name");
}

static const xmlNode *first_disk(const xmlDoc *document)
{
	const xmlNode *root = xmlDocGetRootElement(document);
	const xmlNode *in_status = xml_child(root, "domain");

	return xml_child(xml_child(in_status ? in_status : root, "devices"), "disk");
}

static const char *find_target(const xmlNode *disk)
{
	return xml_get(xml_child(disk, "target"), "dev");
}

static bool lies_below(const xmlNode *disk, const char *path)
{
	for (const xmlNode *layer = xml_child(disk, "backingStore"); layer;
		layer = xml_child(layer, "backingStore"))
		if (strcmp(find_path(layer), path) == 0)
			return true;
	return false;
}

static bool may_be_replaced(const xmlNode *disk)
{
	return xml_child(disk, "readonly") || strcmp(xml_get(disk, "device"), "floppy") == 0;
}

/* The path from which the next start takes the disk's data, or "". An edit may rename the target.
 */
static const char *find_defined(const xmlDoc *file, const xmlNode *disk)
{
	const char *by_target = "";

	for (const xmlNode *row = first_disk(file); row; row = xml_next(row, "disk")) {
		if (*find_path(row) && !may_be_replaced(row) && !xml_child(row, "transient") &&
			lies_below(disk, find_path(row)))
			return find_path(row);
		if (strcmp(find_target(row), find_target(disk)) == 0)
			by_target = find_path(row);
	}
	return by_target;
}

static void format_entry(const xmlNode *disk, const xmlNode *layer, char ret[ENTRY_SIZE])
{
	snprintf(ret, ENTRY_SIZE, "%08x,",
		(uint32_t)hash_text(hash_text(HASH_START, find_target(disk)), find_place(layer)));
}

static bool is_accepted(const xmlNode *disk, const xmlNode *layer, const char *accepted)
{
	char entry[ENTRY_SIZE];

	format_entry(disk, layer, entry);
	return !*accepted || strstr(accepted, entry);
}

static void accept_layer(const xmlNode *disk, const xmlNode *layer, struct domain_overlay *ret)
{
	size_t used = strlen(ret->accepted);

	if (used + ENTRY_SIZE <= sizeof(ret->accepted))
		format_entry(disk, layer, ret->accepted + used);
}

static void report(
	const xmlNode *disk, const char *defined, const char *remark, struct domain_overlay *ret)
{
	size_t used = strlen(ret->sentence);

	snprintf(ret->sentence + used, sizeof(ret->sentence) - used,
		"%s'%.31s' is in '%.1000s', and no longer in '%.1000s'%s", used ? "; " : "",
		find_target(disk), find_place(disk), defined, remark);
}

static void compare_disk(
	const xmlNode *disk, const char *defined, const char *accepted, struct domain_overlay *ret)
{
	/* The writes to a transient disk go to an overlay, and are meant to be lost. */
	bool may_differ = !*defined || xml_child(disk, "transient");

	if (!may_differ && lies_below(disk, defined)) {
		report(disk, defined, "", ret);
		return;
	}
	if (may_differ || may_be_replaced(disk) || strcmp(find_path(disk), defined) == 0 ||
		is_accepted(disk, disk, accepted)) {
		accept_layer(disk, disk, ret);
		return;
	}
	report(disk, defined, " (which is not its base: correct the definition, and do not merge)",
		ret);
	/* A merge may return to a disk that was accepted in spite of an edited definition. */
	for (const xmlNode *layer = xml_child(disk, "backingStore"); layer;
		layer = xml_child(layer, "backingStore"))
		if (is_accepted(disk, layer, accepted))
			accept_layer(disk, layer, ret);
}

int domain_overlay_find(
	const char *running, const char *file, const char *accepted, struct domain_overlay *ret)
{
	xmlDoc *now = xml_read(running, strlen(running)), *then = xml_read(file, strlen(file));
	bool is_xml = now && then;

	*ret = (struct domain_overlay){ .accepted = ACCEPTED_DISKS_NONE };
	for (const xmlNode *disk = is_xml ? first_disk(now) : NULL; disk;
		disk = xml_next(disk, "disk"))
		compare_disk(disk, find_defined(then, disk), accepted, ret);
	xmlFreeDoc(now);
	xmlFreeDoc(then);
	return is_xml ? *ret->sentence != '\0' : -EBADMSG;
}

int domain_overlay_answer(const char *running, const char *file, const char *accepted)
{
	struct domain_overlay found;

	if (!running || !file || domain_overlay_find(running, file, accepted, &found) < 0)
		return helper_answer(EBADMSG, "cannot read the guest's definition or its state");
	return helper_answer(0, "%s\t%s", found.accepted, found.sentence);
}
