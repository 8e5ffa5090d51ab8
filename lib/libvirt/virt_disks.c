// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_disks: which disks in a guest's XML are devices of the host, and which a backup takes. */
#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "guest/xl_config.h"
#include "virt_xml.h"

#define FOLDER     "/dev/"
#define CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._:@+-"

#define TEXT(text) ((const xmlChar *)(text))

struct list {
	char *paths;
	size_t room, used;
	bool full;
};

static void add_path(struct list *list, const char *path, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if ((unsigned char)path[i] < ' ' || path[i] == 0x7f)
			return;
	if (list->used + length + 2 > list->room) {
		list->full = true;
		return;
	}
	if (list->used)
		list->paths[list->used++] = '\t';
	memcpy(list->paths + list->used, path, length);
	list->used += length;
	list->paths[list->used] = '\0';
}

static void add_source(struct list *list, const xmlNode *source)
{
	const char *const names[] = { "dev", "file" };

	for (int i = 0; i < 2; i++) {
		const char *path = xml_get(source, names[i]);

		if (strncmp(path, FOLDER, strlen(FOLDER)) == 0)
			add_path(list, path, strlen(path));
	}
}

/* True if the name is in a list with commas between. */
static bool is_listed(const char *name, const char *names)
{
	size_t length = strlen(name);

	while (*names) {
		size_t next = strcspn(names, ",");

		if (next == length && strncmp(names, name, length) == 0)
			return true;
		names += next + (names[next] == ',');
	}
	return false;
}

static bool is_copied(const xmlNode *disk, const char *names)
{
	if (*names)
		return is_listed(xml_get(xml_child(disk, "target"), "dev"), names);
	return !xml_child(disk, "readonly") && !xml_child(disk, "shareable");
}

/* `copied`: all disks (NULL), or those of domain_disks_copied(). */
static int read_xml(const char *text, size_t size, const char *copied, struct list *list)
{
	xmlDoc *document = xml_read(text, size);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *devices = xml_named(root, "domain") ? xml_child(root, "devices") : NULL;
	int r = xml_named(root, "domain") ? 0 : -EBADMSG;

	for (; devices; devices = xml_next(devices, "devices"))
		for (const xmlNode *disk = xml_child(devices, "disk"); disk;
			disk = xml_next(disk, "disk"))
			for (const xmlNode *source = xml_child(disk, "source"); source;
				source = xml_next(source, "source"))
				if (!copied || is_copied(disk, copied))
					add_source(list, source);
	if (document)
		xmlFreeDoc(document);
	return r;
}

/* Adds each path that begins with /dev/. In "/srv/dev/disk" none does. */
static void add_devices(const char *text, size_t size, struct list *list)
{
	const char *end = text + size, *at = text;

	while ((at = memmem(at, (size_t)(end - at), FOLDER, strlen(FOLDER)))) {
		const char *from = at;

		while (at < end && *at && strchr(CHARACTERS, *at))
			at++;
		if (from == text || !isalnum((unsigned char)from[-1]))
			add_path(list, from, (size_t)(at - from));
	}
}

/* Only the setting `disk` counts. In a file with other syntax, any device may be a disk. */
static void read_xl(const char *text, size_t size, struct list *list)
{
	size_t mark = value_byte_order_mark(text, size);
	char why[XL_CONFIG_WHY];
	auto_free char *statements = xl_config_statements(text + mark, size - mark, why);
	char *rest = statements, *line;

	if (!statements)
		add_devices(text, size, list);
	while ((line = strsep(&rest, "\n"))) {
		const char *key = strsep(&line, "=");

		if (strcmp(key, "disk") == 0) {
			*list = (struct list){ .paths = list->paths, .room = list->room };
			list->paths[0] = '\0';
		}
		if (strcmp(key, "disk") == 0 || strcmp(key, "disk+") == 0)
			add_devices(line, strlen(line), list);
	}
}

int domain_disks_parse(const char *text, size_t size, char *paths, size_t room)
{
	struct list list = { .paths = paths, .room = room };
	int r = 0;

	paths[0] = '\0';
	if (size > DOMAIN_XML_MAX)
		return -EBADMSG;
	if (xl_config_is(text, size))
		read_xl(text, size, &list);
	else
		r = read_xml(text, size, NULL, &list);
	return r < 0 ? r : list.full ? -E2BIG : 0;
}

int domain_disks_copied(const char *xml, const char *names, char *paths, size_t room)
{
	struct list list = { .paths = paths, .room = room };
	int r;

	paths[0] = '\0';
	r = read_xml(xml, strlen(xml), names, &list);
	return r < 0 ? r : list.full ? -E2BIG : 0;
}

static bool add_name(char *list, size_t size, const char *name)
{
	size_t used = strlen(list);

	return (size_t)snprintf(list + used, size - used, "\t%s", name) < size - used;
}

static bool is_taken(const xmlNode *disk)
{
	const char *device = xml_get(disk, "device");

	return strcmp(device, "cdrom") != 0 && strcmp(device, "floppy") != 0 &&
	       xml_child(disk, "source") && !xml_child(disk, "readonly");
}

static bool is_encrypted(const xmlNode *disk)
{
	return xml_child(disk, "encryption") || xml_child(xml_child(disk, "source"), "encryption");
}

/*
 * qemu does what a LUN is told by ioctls, which do not pass the filter that a backup puts above a
 * disk (bdrv_co_ioctl() and copy-before-write in qemu's block/).
 */
static int find_obstacle(const xmlNode *disk)
{
	if (is_encrypted(disk))
		return ENOKEY;
	return xml_is(disk, "device", "lun") ? EMEDIUMTYPE : 0;
}

static bool write_disk(xmlNode *disks, const char *name, const char *scratch)
{
	char path[PATH_MAX];
	xmlNode *disk = xmlNewChild(disks, NULL, TEXT("disk"), NULL);
	xmlNode *file;

	if ((size_t)snprintf(path, sizeof(path), "%s/relevo-%s", scratch, name) >= sizeof(path))
		return false;
	xmlSetProp(disk, TEXT("name"), TEXT(name));
	xmlSetProp(disk, TEXT("backup"), TEXT("yes"));
	xmlSetProp(disk, TEXT("type"), TEXT("file"));
	file = xmlNewChild(disk, NULL, TEXT("scratch"), NULL);
	xmlSetProp(file, TEXT("file"), TEXT(path));
	return true;
}

/* 0 or an errno value. */
static int write_disks(
	const xmlNode *devices, xmlNode *disks, const char *scratch, struct domain_backup *ret)
{
	for (const xmlNode *disk = xml_child(devices, "disk"); disk;
		disk = xml_next(disk, "disk")) {
		const char *name = xml_get(xml_child(disk, "target"), "dev");
		int obstacle = find_obstacle(disk);

		if (!is_taken(disk))
			continue;
		if (obstacle) {
			snprintf(ret->refused, sizeof(ret->refused), "%s", name);
			return obstacle;
		}
		if (!write_disk(disks, name, scratch) ||
			!add_name(ret->disks, sizeof(ret->disks), name) ||
			(xml_child(disk, "shareable") &&
				!add_name(ret->shared, sizeof(ret->shared), name)))
			return E2BIG;
	}
	return *ret->disks ? 0 : ENOENT;
}

char *domain_backup_xml(
	const char *domain, const char *socket, const char *scratch, struct domain_backup *ret)
{
	xmlDoc *from = xml_read(domain, strlen(domain)), *to = xmlNewDoc(TEXT("1.0"));
	const xmlNode *root = xmlDocGetRootElement(from);
	xmlNode *backup = xmlNewNode(NULL, TEXT("domainbackup")), *server;
	int error = EBADMSG;
	char *text = NULL;

	*ret = (struct domain_backup){ "", "", "" };
	xmlDocSetRootElement(to, backup);
	xmlSetProp(backup, TEXT("mode"), TEXT("pull"));
	server = xmlNewChild(backup, NULL, TEXT("server"), NULL);
	xmlSetProp(server, TEXT("transport"), TEXT("unix"));
	xmlSetProp(server, TEXT("socket"), TEXT(socket));
	if (xml_named(root, "domain"))
		error = write_disks(xml_child(root, "devices"),
			xmlNewChild(backup, NULL, TEXT("disks"), NULL), scratch, ret);
	if (error == 0)
		text = xml_write(to);
	xmlFreeDoc(from);
	xmlFreeDoc(to);
	errno = error;
	return text;
}

struct listener {
	void (*found)(const struct domain_rest *rest, void *data);
	void *data;
};

static void tell(const struct listener *listener, const char *what, const char *name,
	const char *path, bool held, bool needed)
{
	struct domain_rest rest = { .path = path, .held = held, .needed = needed && *path == '/' };

	snprintf(rest.what, sizeof(rest.what), "%s%s%s", what, *name ? " " : "", name);
	listener->found(&rest, listener->data);
}

/* The same for a path that is an element's text. */
static void tell_text(const struct listener *listener, const char *what, const xmlNode *node,
	bool held, bool needed)
{
	xmlChar *text = node ? xmlNodeGetContent(node) : NULL;

	if (text && *text == '/')
		tell(listener, what, "", (const char *)text, held, needed);
	xmlFree(text);
}

static void tell_boot(const struct listener *listener, const xmlNode *os)
{
	static const char *const files[] = { "kernel", "initrd", "dtb", "shim" };
	const xmlNode *variables = xml_child(xml_child(os, "nvram"), "source"),
		      *loader = xml_child(os, "loader");

	tell_text(listener, "firmware", loader, xml_is(loader, "readonly", "no"), true);
	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++)
		tell_text(listener, files[i], xml_child(os, files[i]), true, true);
	tell_text(listener, "ACPI table", xml_child(xml_child(os, "acpi"), "table"), true, true);
	if (variables && !*xml_get(variables, "file"))
		tell(listener, "UEFI variables", "", xml_get(variables, "dev"), true, true);
}

static void tell_disk(const struct listener *listener, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source");
	const char *name = xml_get(xml_child(disk, "target"), "dev"),
		   *file = xml_get(source, "file");

	if (source && !is_taken(disk))
		tell(listener,
			xml_is(disk, "device", "cdrom")    ? "CD"
			: xml_is(disk, "device", "floppy") ? "floppy"
							   : "read-only disk",
			name, *file ? file : xml_get(source, "dev"), true,
			!xml_is(source, "startupPolicy", "optional"));
}

/* Its own files are the business of virt_resources.c. */
static void tell_tpm(const struct listener *listener, const xmlNode *tpm)
{
	const xmlNode *backend = xml_child(tpm, "backend");
	const char *secret = xml_get(xml_child(backend, "encryption"), "secret");

	if (xml_is(backend, "type", "passthrough"))
		tell(listener, "TPM of the host", "", xml_get(xml_child(backend, "device"), "path"),
			true, true);
	else if (xml_is(backend, "type", "external"))
		tell(listener, "external TPM", "", "", true, false);
	else if (*secret)
		tell(listener, "libvirt's secret for the TPM,", secret, "", true, false);
}

static void tell_device(const struct listener *listener, const xmlNode *device)
{
	const xmlNode *source = xml_child(device, "source");

	if (xml_named(device, "disk"))
		tell_disk(listener, device);
	else if (xml_named(device, "tpm"))
		tell_tpm(listener, device);
	else if (xml_named(device, "filesystem") && *xml_get(source, "dir"))
		tell(listener, "shared directory", "", xml_get(source, "dir"), true, true);
	else if (xml_named(device, "memory"))
		tell_text(listener, "persistent memory", xml_child(source, "path"), true, false);
	else if (xml_named(device, "pstore"))
		tell_text(listener, "pstore", xml_child(device, "path"), true, false);
	else if (xml_named(device, "hostdev") && strncmp(xml_get(device, "type"), "scsi", 4) == 0)
		tell(listener, "SCSI device of the host", "", "", true, false);
}

void domain_backup_rest(const char *domain, size_t size,
	void (*found)(const struct domain_rest *rest, void *data), void *data)
{
	const struct listener listener = { found, data };
	xmlDoc *document = xml_read(domain, size);
	const xmlNode *root = xmlDocGetRootElement(document);

	tell_boot(&listener, xml_child(root, "os"));
	for (const xmlNode *device = xml_child(xml_child(root, "devices"), NULL); device;
		device = xml_next(device, NULL))
		tell_device(&listener, device);
	xmlFreeDoc(document);
}
