// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_xen: the kernel's blkback opens a disk without a process, and not exclusively. */
#include "verbs/restore/restore_xen.h"

#include <glob.h>
#include <libxml/tree.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "guest/xen.h"
#include "guest/xml_edit.h"

/* The number of the domain and that of its disk follow. */
#define BACKENDS "/sys/bus/xen-backend/devices/vbd-"

enum exit_code restore_xen_check_stopped(
	const struct restore *restore, const struct deadline *deadline)
{
	const struct guest_xml *guest = &restore->guest;
	struct xen_guest found;
	int r;

	if (restore->hypervisor != &hypervisor_xen)
		return EXIT_OK;
	r = xen_find_guest(hypervisor_xen.uri, guest->name, deadline, &found);
	if (r == 0 && *guest->uuid)
		r = xen_find_guest(hypervisor_xen.uri, guest->uuid, deadline, &found);
	if (r < 0)
		return cli_error(-r, "xenstored must run and answer",
			"cannot ask Xen for guest '%s'", guest->name);
	if (r == 0)
		return EXIT_OK;
	return cli_error(0, "shut it down, or restore it under another --name",
		"guest '%s' runs as Xen domain %d", guest->name, found.id);
}

/* The device that a backend's file names as MAJOR:MINOR in hexadecimal, or NULL. */
static const char *read_device(const char *file)
{
	char text[32] = "", *colon;
	auto_free char *directory = NULL;
	unsigned long major;

	if (file_read(file, text, sizeof(text) - 1) <= 0)
		return NULL;
	major = strtoul(text, &colon, 16);
	if (*colon == ':')
		directory = realpath(
			arena_printf("/sys/dev/block/%lu:%lu", major, strtoul(colon + 1, NULL, 16)),
			NULL);
	return directory ? arena_printf("/dev%s", strrchr(directory, '/')) : NULL;
}

const char *restore_xen_find_user(const char *path)
{
	const char *user = NULL;
	glob_t found = { 0 };

	glob(BACKENDS "*/physical_device", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && !user; i++) {
		const char *device = read_device(found.gl_pathv[i]);

		if (device && storage_overlaps(device, path))
			user = arena_printf("Xen domain %ld",
				strtol(found.gl_pathv[i] + strlen(BACKENDS), NULL, 10));
	}
	globfree(&found);
	return user;
}

enum exit_code restore_check_hypervisor(const struct restore *restore)
{
	xmlDoc *document = xml_read(restore->text, restore->size);
	const struct hypervisor *own = hypervisor_of_domain(xmlDocGetRootElement(document));

	xmlFreeDoc(document);
	if (own == restore->hypervisor)
		return EXIT_OK;
	return cli_error(0, "create the VM with relevo add, and restore it in place",
		"the backup is of a %s guest, and this is a %s host", own->name,
		restore->hypervisor->name);
}

/* libvirt's driver for Xen ignores <link state='down'/>. */
char *restore_xen_adapt(char *text, bool is_copy)
{
	xmlDoc *document = text && is_copy ? xml_read(text, strlen(text)) : NULL;
	xmlNode *root = xmlDocGetRootElement(document), *devices = xml_child(root, "devices");

	if (devices && hypervisor_of_domain(root) == &hypervisor_xen) {
		xml_remove_all(devices, "interface");
		free(text);
		text = xml_write(document);
	}
	xmlFreeDoc(document);
	return text;
}
