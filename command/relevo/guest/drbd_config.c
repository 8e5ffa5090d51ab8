// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_config: finds resources, hosts and volumes in DRBD's configuration. */
#include "guest/drbd_config.h"

#include <libxml/tree.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/host_name.h"
#include "base/xml.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "remote/volume.h"

const xmlNode *drbd_config_next(const xmlDoc *config, const xmlNode *last)
{
	const xmlNode *root = config ? xmlDocGetRootElement(config) : NULL;
	const xmlNode *file = last ? last->parent : root;
	const xmlNode *next = last ? xml_next(last, "resource") : xml_child(root, "resource");

	while (file && !next) {
		file = file == root ? xml_child(root, "config") : xml_next(file, "config");
		next = xml_child(file, "resource");
	}
	return next;
}

const xmlNode *drbd_config_find(const xmlDoc *config, const char *name)
{
	drbd_config_each (resource, config)
		if (xml_is(resource, "name", name))
			return resource;
	return NULL;
}

const xmlNode *drbd_config_host(const xmlNode *resource, const char *host)
{
	xml_each (element, resource, "host")
		if (host_name_matches(xml_get(element, "name"), host))
			return element;
	return NULL;
}

const xmlNode *drbd_config_own_host(const xmlNode *resource, const struct host_facts *facts)
{
	const xmlNode *found = *facts->name ? drbd_config_host(resource, facts->name) : NULL;

	return found ? found : drbd_config_host(resource, facts->host);
}

const char *drbd_volume_resource(const xmlNode *volume)
{
	return xml_get(volume->parent->parent, "name");
}

bool drbd_volume_is_device(const xmlNode *volume, const char *path, int minor)
{
	const xmlNode *device = xml_child(volume, "device");
	int own_minor = atoi(xml_get(device, "minor")), number;
	char name[DRBD_NAME_MAX];

	if (own_minor == minor)
		return true;
	if (sscanf(path, "/dev/drbd/by-res/%127[^/]/%d", name, &number) == 2)
		return strcmp(name, drbd_volume_resource(volume)) == 0 &&
		       number == atoi(xml_get(volume, "vnr"));
	if (sscanf(path, "/dev/drbd%d", &number) == 1)
		return number == own_minor;
	return xml_has_text(device, path);
}

const xmlNode *drbd_config_device(
	const xmlDoc *config, const char *host, const char *path, int minor)
{
	drbd_config_each (resource, config)
		xml_each (volume, drbd_config_host(resource, host), "volume")
			if (drbd_volume_is_device(volume, path, minor))
				return volume;
	return NULL;
}

const xmlNode *drbd_config_backing(const xmlDoc *config, const char *host, const char *path)
{
	drbd_config_each (resource, config) {
		xml_each (volume, drbd_config_host(resource, host), "volume") {
			char backing[PATH_MAX];

			xml_copy_text(backing, sizeof(backing), xml_child(volume, "disk"));
			if (volume_same(backing, path))
				return volume;
		}
	}
	return NULL;
}
