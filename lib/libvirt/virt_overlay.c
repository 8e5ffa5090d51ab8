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

/* The path of a disk, or of a layer below one; "" if it is no file and no device. */
static const char *find_path(const xmlNode *layer)
{
	const xmlNode *source = xml_child(layer, "source");
	const char *file = xml_get(source, "file");

	return *file ? file : xml_get(source, "dev");
}

/* The path, or else the name of an image on network storage. */
static const char *find_place(const xmlNode *disk)
{
	return *find_path(disk) ? find_path(disk) : xml_get(xml_child(disk, "source"), "name");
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

static const xmlNode *find_disk(const xmlDoc *document, const char *target)
{
	const xmlNode *disk = first_disk(document);

	while (disk && strcmp(find_target(disk), target) != 0)
		disk = xml_next(disk, "disk");
	return disk;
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

/* The writes to a transient disk go to an overlay, and are meant to be lost. */
static bool is_diverted(const xmlNode *disk, const char *defined, bool is_accepted)
{
	if (!*defined || xml_child(disk, "transient"))
		return false;
	return lies_below(disk, defined) ||
	       (!is_accepted && !may_be_replaced(disk) && strcmp(find_path(disk), defined) != 0);
}

static void compare(
	const xmlDoc *running, const xmlDoc *file, const char *accepted, struct domain_overlay *ret)
{
	for (const xmlNode *disk = first_disk(running); disk; disk = xml_next(disk, "disk")) {
		const char *target = find_target(disk);
		const char *defined = find_path(find_disk(file, target));
		size_t said = strlen(ret->sentence), listed = strlen(ret->accepted);
		char entry[sizeof("01234567,")];

		snprintf(entry, sizeof(entry), "%08x,",
			(uint32_t)hash_text(hash_text(HASH_START, target), find_place(disk)));
		if (is_diverted(disk, defined, !*accepted || strstr(accepted, entry)))
			snprintf(ret->sentence + said, sizeof(ret->sentence) - said,
				"%s'%.31s' is in '%.1000s', and no longer in '%.1000s'",
				said ? "; " : "", target, find_place(disk), defined);
		else if (listed + sizeof(entry) <= sizeof(ret->accepted))
			memcpy(ret->accepted + listed, entry, sizeof(entry));
	}
}

int domain_overlay_find(
	const char *running, const char *file, const char *accepted, struct domain_overlay *ret)
{
	xmlDoc *now = xml_read(running, strlen(running)), *then = xml_read(file, strlen(file));
	bool is_xml = now && then;

	*ret = (struct domain_overlay){ .accepted = ACCEPTED_DISKS_NONE };
	if (is_xml)
		compare(now, then, accepted, ret);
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
