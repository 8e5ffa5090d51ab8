// SPDX-License-Identifier: GPL-2.0-or-later
/* storage_users: reads the CIB, the VMs' definitions, their images' headers, and DRBD's files. */
#include "guest/storage_users.h"

#include <ctype.h>
#include <errno.h>
#include <glob.h>
#include <jansson.h>
#include <libxml/tree.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/json.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "guest/drbd_config.h"
#include "guest/guest_status.h"
#include "guest/hypervisor.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "guest/xml_edit.h"
#include "libvirt/virt_files.h"
#include "remote/host_facts.h"
#include "remote/ssh.h"
#include "remote/volume.h"

#define SAVED_CIB       "/var/lib/pacemaker/cib/cib.xml"
#define TOOL_TIMEOUT_MS 60000
#define TOOL_OUTPUT_MAX (64 << 20)

struct reader {
	struct storage_users *users;
	struct storage_user *user; /* the one that is being read, and the last of the list */
	const xmlNode *primitive;  /* its resource */
	xmlDoc *drbd;
	struct utsname host;
};

static const char *copy(const char *text)
{
	return arena_printf("%s", text);
}

/* A tool's output for free(), or NULL. If it `must_succeed`, its error makes the list unknown. */
static char *run_tool(struct reader *reader, const char *const argv[], bool must_succeed)
{
	struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);
	struct child child = { .argv = argv };
	char *text = NULL;
	size_t size;
	int r = child_capture(&child, &deadline, TOOL_OUTPUT_MAX, &text, &size);

	if (r == 0 && child.status == 0)
		return text;
	if (r < 0 && r != -ENOENT)
		reader->users->failure = arena_printf("%s: %s", argv[0], strerror(-r));
	if (r == 0 && must_succeed)
		reader->users->failure = arena_printf("%s failed: %s", argv[0], child.first);
	free(text);
	return NULL;
}

static struct storage_user *add_user(
	struct reader *reader, enum storage_source source, const char *kind, const char *name)
{
	struct storage_user *user = arena_alloc(sizeof(*user));

	user->source = source;
	user->title = arena_printf("%s '%s'", kind, name);
	user->resource = user->name = user->uuid = user->firmware_store = "";
	if (reader->user)
		reader->user->next = user;
	else
		reader->users->first = user;
	reader->user = user;
	return user;
}

static void append_use(struct reader *reader, struct storage_use use, const char *path)
{
	struct storage_use *added = arena_alloc(sizeof(*added));

	*added = use;
	added->path = copy(path);
	added->target = copy(use.target ? use.target : "");
	added->format = copy(use.format ? use.format : "");
	added->serial = copy(use.serial ? use.serial : "");
	added->wwn = copy(use.wwn ? use.wwn : "");
	added->user = reader->user;
	added->next = reader->user->uses;
	reader->user->uses = added;
}

static const char *drbd_device(const xmlNode *volume)
{
	return arena_printf("/dev/drbd%s", xml_get(xml_child(volume, "device"), "minor"));
}

/* A DRBD device is also added by its number, because udev's links to it may be missing. */
static void add_use(struct reader *reader, struct storage_use use, const char *path)
{
	const xmlNode *volume;

	if (*path != '/')
		return;
	append_use(reader, use, path);
	volume = drbd_config_device(reader->drbd, reader->host.nodename, path, -1);
	if (use.role == STORAGE_DISK)
		use.role = STORAGE_LAYER;
	if (volume)
		append_use(reader, use, drbd_device(volume));
}

static void add_path(struct reader *reader, enum storage_role role, const char *path)
{
	add_use(reader, (struct storage_use){ .role = role }, path);
}

/* A definition need not name the backing files, so they are read from the images. */
static void add_backing_files(struct reader *reader, struct storage_use use, const char *path)
{
	struct words seen = { 0 };

	while (*path == '/' && strcmp(use.format, "raw") != 0 && !words_contain(&seen, path)) {
		const char *argv[] = { "qemu-img", "info", "-U", "--output=json", path, NULL };
		struct stat file; /* an image may be missing, or be a DRBD secondary */
		auto_free char *text =
			run_tool(reader, argv, stat(path, &file) == 0 && S_ISREG(file.st_mode));
		json_auto_t *info = text ? json_read(text) : NULL;
		const json_t *details =
			json_object_get(json_object_get(info, "format-specific"), "data");
		auto_free char *next = realpath(json_member(info, "full-backing-filename"), NULL);

		add_use(reader, use, json_member(details, "data-file"));
		words_add(&seen, path);
		path = copy(next ? next : "");
		use.format = copy(json_member(info, "backing-filename-format"));
		add_use(reader, use, path);
	}
}

/* libvirt knows the volumes of an active pool only. Most are named after the pool's directory. */
static const char *find_volume(struct reader *reader, const char *pool, const char *volume)
{
	const char *argv[] = { "virsh", "-c", "storage:///system", "vol-path", "--pool", pool,
		"--vol", volume, NULL };
	char *text = run_tool(reader, argv, false);
	const xmlNode *target;
	xmlDoc *document;
	const char *path;
	size_t size;

	if (text) {
		path = arena_printf("%.*s", (int)strcspn(text, "\n"), text);
		free(text);
		return path;
	}
	text = file_text(arena_printf("/etc/libvirt/storage/%s.xml", pool), DOMAIN_XML_MAX, &size);
	document = text ? xml_read(text, size) : NULL;
	target = xml_child(xml_child(xmlDocGetRootElement(document), "target"), "path");
	path = target ? arena_printf("%s/%s", xml_text(target), volume) : "";
	xmlFreeDoc(document);
	free(text);
	return path;
}

/* The path that a <source> names, or "". */
static const char *source_path(struct reader *reader, const xmlNode *source)
{
	static const char *const attributes[] = { "file", "dev", "dir", "path" };

	for (size_t i = 0; i < ARRAY_SIZE(attributes); i++)
		if (*xml_get(source, attributes[i]))
			return xml_get(source, attributes[i]);
	if (*xml_get(source, "volume"))
		return find_volume(reader, xml_get(source, "pool"), xml_get(source, "volume"));
	return xml_text(xml_child(source, "path"));
}

static void add_disk(struct reader *reader, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source");
	const char *path = source_path(reader, source);
	const char *format = xml_get(xml_child(disk, "driver"), "type");
	struct stat info;
	struct storage_use use = {
		.role = STORAGE_DISK,
		.target = xml_get(xml_child(disk, "target"), "dev"),
		.format = *format ? format : "raw",
		.block = *xml_get(source, "dev") ||
			 (*xml_get(source, "volume") && stat(path, &info) == 0 &&
				 S_ISBLK(info.st_mode)),
		.serial = xml_text(xml_child(disk, "serial")),
		.wwn = xml_text(xml_child(disk, "wwn")),
		.shareable = xml_child(disk, "shareable"),
	};

	if (xml_child(disk, "readonly") || xml_is(disk, "device", "cdrom") ||
		xml_is(disk, "device", "floppy") || xml_child(disk, "encryption") ||
		xml_child(source, "encryption"))
		use.role = STORAGE_OTHER;
	add_use(reader, use, path);
	if (use.role == STORAGE_DISK)
		use.role = STORAGE_LAYER;
	add_backing_files(reader, use, path);
	for (const xmlNode *layer = xml_child(disk, "backingStore"); layer;
		layer = xml_child(layer, "backingStore"))
		add_use(reader, use, source_path(reader, xml_child(layer, "source")));
}

static void add_firmware(struct reader *reader)
{
	struct storage_user *user = reader->user;
	struct domain_firmware *firmware = &user->firmware;
	char path[PATH_MAX];
	const char *name;

	if (firmware->has_variables && !*firmware->variables && !firmware->variables_are_no_file)
		snprintf(firmware->variables, sizeof(firmware->variables),
			DOMAIN_NVRAM_FOLDER "/%s_VARS.fd", user->name);
	add_path(reader, STORAGE_FIRMWARE, firmware->variables);
	for (int i = 0; domain_firmware_tpm_file(firmware, i, &name, path); i++)
		add_path(reader, STORAGE_FIRMWARE, path);
}

/* Adds what a VM's libvirt XML names to the current user. */
static void add_definition(struct reader *reader, const char *text)
{
	struct storage_user *user = reader->user;
	size_t size = strlen(text);
	struct domain_xml domain;
	const xmlNode *root;
	xmlDoc *document;
	const char *why;

	if (domain_xml_parse(text, size, &domain, &why) < 0 ||
		domain_firmware_parse(text, size, &user->firmware) < 0)
		return;
	user->has_definition = true;
	user->name = copy(domain.name);
	if (*domain.uuid)
		user->uuid = copy(domain.uuid);
	add_firmware(reader);
	document = xml_read(text, size);
	root = xmlDocGetRootElement(document);
	user->has_fixed_generation = *xml_text(xml_child(root, "genid"));
	xml_each (item, xml_child(root, "os"), NULL) {
		add_path(reader, STORAGE_OTHER, xml_get(xml_child(item, "source"), "dev"));
		if (!xml_named(item, "nvram"))
			add_path(reader, STORAGE_OTHER, xml_text(item));
	}
	xml_each (device, xml_child(root, "devices"), NULL)
		if (xml_named(device, "disk"))
			add_disk(reader, device);
		else
			add_path(reader, STORAGE_OTHER,
				source_path(reader, xml_child(device, "source")));
	xmlFreeDoc(document);
}

static void add_xl_disks(struct reader *reader, const char *text)
{
	struct xl_definition xl;
	xmlDoc *document;

	if (!xl_definition_read(text, strlen(text), reader->user->name, &xl) &&
		!xl.has_unknown_disk)
		add_definition(reader, xl.xml);
	if (reader->user->has_definition)
		return;
	xl.xml = xl_definition_guess(text, strlen(text), "");
	document = xml_read(xl.xml, strlen(xl.xml));
	reader->user->has_definition = document != NULL;
	xml_each (disk, xml_child(xmlDocGetRootElement(document), "devices"), "disk")
		add_path(reader, STORAGE_OTHER, source_path(reader, xml_child(disk, "source")));
	xmlFreeDoc(document);
}

/* Reads a <domain>, or the <domstatus> around it that libvirt keeps of a running VM. */
static void add_domain_file(struct reader *reader, enum storage_source source, const char *path)
{
	size_t size;
	auto_free char *text = file_text(path, TOOL_OUTPUT_MAX, &size), *definition = NULL;
	xmlDoc *document;
	xmlNode *domain;

	if (!text && errno != ENOENT)
		reader->users->failure = arena_printf("'%s': %s", path, strerror(errno));
	document = text ? xml_read(text, size) : NULL;
	domain = xmlDocGetRootElement(document);
	if (xml_named(domain, "domstatus") && xml_child(domain, "domain")) {
		domain = xml_child(domain, "domain");
		xmlFreeNode(xmlDocSetRootElement(document, domain));
	}
	definition = xml_named(domain, "domain") ? xml_write(document) : NULL;
	if (definition && source == STORAGE_BY_LIBVIRT)
		add_user(reader, source, "guest", xml_text(xml_child(domain, "name")));
	else if (definition)
		add_user(reader, source, "the guest in", path);
	if (definition)
		add_definition(reader, definition);
	xmlFreeDoc(document);
}

static void add_domain_files(struct reader *reader, enum storage_source source, const char *pattern)
{
	glob_t found = { 0 };

	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		add_domain_file(reader, source, found.gl_pathv[i]);
	globfree(&found);
}

static bool is_resource_file(const xmlNode *cib, const char *path)
{
	cib_each_primitive (primitive, cib)
		if (cib_kind(primitive) == KIND_GUEST &&
			file_is_same(hypervisor_resource_file(primitive), path))
			return true;
	return false;
}

static void add_xl_files(struct reader *reader, const xmlNode *cib)
{
	glob_t found = { 0 };

	glob("/etc/xen/{*,auto/*}", GLOB_BRACE, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i];
		size_t size;
		auto_free char *text = file_text(path, DOMAIN_XML_MAX, &size);

		if (!text && errno != ENOENT && errno != EISDIR && errno != EFBIG)
			reader->users->failure = arena_printf("'%s': %s", path, strerror(errno));
		if (!text || !xl_config_is(text, size) || !strstr(text, "disk") ||
			is_resource_file(cib, path))
			continue;
		add_user(reader, STORAGE_BY_XL, "the guest in", path);
		add_xl_disks(reader, text);
	}
	globfree(&found);
}

/* For a resource without a file, libvirt has the definition. */
static void adopt_domain(struct reader *reader)
{
	struct storage_user *user = reader->user;

	for (const struct storage_user *domain = reader->users->first; domain != user;
		domain = domain->next) {
		if (domain->source != STORAGE_BY_LIBVIRT ||
			strcmp(*user->uuid ? user->uuid : user->name,
				*user->uuid ? domain->uuid : domain->name) != 0)
			continue;
		user->name = domain->name;
		user->uuid = domain->uuid;
		user->firmware = domain->firmware;
		user->has_definition = domain->has_definition;
		user->has_fixed_generation = domain->has_fixed_generation;
		for (const struct storage_use *use = domain->uses; use; use = use->next)
			append_use(reader, *use, use->path);
		return;
	}
}

/* Without its definition, a VM may use each volume of the DRBD resources that it names. */
static void add_mirrors(struct reader *reader, const char *list)
{
	const struct words *names = words_split_list(list);

	for (int i = 0; i < names->count; i++) {
		const xmlNode *resource = drbd_config_find(reader->drbd, names->word[i]);

		xml_each (volume, drbd_config_host(resource, reader->host.nodename), "volume")
			add_path(reader, STORAGE_LAYER, drbd_device(volume));
	}
}

static void add_guest(struct reader *reader, const xmlNode *primitive)
{
	const char *path = hypervisor_resource_file(primitive);
	const char *name = cib_parameter(primitive, "name");
	char *uuid = (char *)copy(cib_parameter(primitive, "uuid"));
	struct storage_user *user = reader->user;
	auto_free char *text = NULL;
	size_t size;

	for (char *c = uuid; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	user->uuid = uuid;
	user->name = copy(*name ? name : xml_get(primitive, "id"));
	user->firmware_store = copy(cib_parameter(primitive, "firmware_store"));
	text = *path ? file_text(path, DOMAIN_XML_MAX, &size) : NULL;
	if (text && xl_config_is(text, size))
		add_xl_disks(reader, text);
	else if (text)
		add_definition(reader, text);
	else if (!*path)
		adopt_domain(reader);
	if (*name)
		user->name = copy(name);
	if (!user->has_definition)
		add_mirrors(reader, cib_parameter(primitive, "mirrors"));
}

/* SBD is the only fence device that stores data on its disks. */
static bool is_watcher(const xmlNode *primitive)
{
	const xmlNode *agent = cib_agent(primitive);
	const char *type = xml_get(agent, "type");

	if (xml_is(agent, "class", "stonith"))
		return !strstr(type, "sbd");
	return words_contain(
		words_split("storage-mon HealthSMART diskd sg_persist mpathpersist"), type);
}

static void add_parameter(const char *name, void *data)
{
	struct reader *reader = data;
	enum storage_role role = is_watcher(reader->primitive) ? STORAGE_WATCHED : STORAGE_OTHER;

	add_path(reader, strcmp(name, "firmware_store") == 0 ? STORAGE_STORE : role,
		cib_parameter(reader->primitive, name));
}

static void add_resources(struct reader *reader, const xmlNode *cib)
{
	cib_each_primitive (primitive, cib) {
		const char *id = xml_get(primitive, "id");
		struct storage_user *user = add_user(reader, STORAGE_BY_RESOURCE, "resource", id);

		if (reader->users->cluster_error == 0)
			user->resource = copy(id);
		reader->primitive = primitive;
		cib_each_option(primitive, "instance_attributes", add_parameter, reader);
		if (cib_agent(primitive) != primitive)
			cib_each_option(
				cib_agent(primitive), "instance_attributes", add_parameter, reader);
		if (cib_kind(primitive) == KIND_GUEST)
			add_guest(reader, primitive);
	}
}

/* While this host has none of the floating addresses, any floating section may become its own. */
static void add_drbd_resources(struct reader *reader)
{
	drbd_config_each (resource, reader->drbd) {
		const xmlNode *own = drbd_config_host(resource, reader->host.nodename);

		add_user(reader, STORAGE_BY_DRBD, "DRBD resource", xml_get(resource, "name"));
		xml_each (section, resource, "host") {
			if (own ? section != own : !*xml_get(section, "floating"))
				continue;
			xml_each (volume, section, "volume") {
				add_path(
					reader, STORAGE_OTHER, xml_text(xml_child(volume, "disk")));
				add_path(reader, STORAGE_OTHER,
					xml_text(xml_child(volume, "meta-disk")));
			}
		}
	}
}

/* Adds the output of drbdadm dump-xml. It also fails if no file matches `pattern`. */
static void add_drbd_config(struct reader *reader, const char *const argv[], const char *pattern)
{
	const char *host = reader->host.nodename;
	auto_free char *text = NULL, *addresses = NULL;
	glob_t found = { 0 };
	xmlDoc *config;
	xmlNode *root;

	text = run_tool(reader, argv, glob(pattern, 0, NULL, &found) != GLOB_NOMATCH);
	globfree(&found);
	if (!text || !*text)
		return;
	config = host_parse_drbd(text, strlen(text));
	if (!config) {
		reader->users->failure = "the output of drbdadm dump-xml is not XML";
		return;
	}
	root = xmlDocGetRootElement(config);
	if (strstr(text, "<host floating="))
		addresses = host_run(
			host, host, shell_command("relevo_addresses"), TOOL_TIMEOUT_MS, NULL);
	host_name_floating(root, host, addresses ? addresses : "");
	if (!reader->drbd) {
		reader->drbd = config;
		return;
	}
	xmlAddChild(xmlDocGetRootElement(reader->drbd), xmlDocCopyNode(root, reader->drbd, 1));
	xmlFreeDoc(config);
}

/* Reads /etc/drbd.conf, or a variant such as drbd-84.conf, and each file that a resource names. */
static void read_drbd(struct reader *reader, const xmlNode *cib)
{
	static const char *const dump[] = { "drbdadm", "dump-xml", NULL };
	struct words files = { 0 };

	add_drbd_config(reader, dump, "/etc/drbd*.conf");
	words_add(&files, "/etc/drbd.conf");
	cib_each_primitive (primitive, cib) {
		const char *file = cib_parameter(primitive, "drbdconf");
		const char *argv[] = { "drbdadm", "-c", file, "dump-xml", NULL };

		if (*file && !words_contain(&files, file)) {
			words_add(&files, file);
			add_drbd_config(reader, argv, file);
		}
	}
}

static xmlDoc *read_cib(struct storage_users *users, const struct deadline *deadline)
{
	auto_free char *text = NULL;
	xmlDoc *cib = NULL;
	size_t size;

	users->cluster_error = cluster_read(CLUSTER_CIB, deadline, &cib, users->cluster_why);
	if (users->cluster_error == 0)
		return cib;
	text = file_text(SAVED_CIB, CLUSTER_CIB_MAX, &size);
	cib = text ? xml_read_bare(text, size) : NULL;
	users->is_saved_cib = cib != NULL;
	return cib;
}

void storage_users_read(struct storage_users *ret, const struct deadline *deadline)
{
	struct reader reader = { .users = ret };
	xmlDoc *cib;

	*ret = (struct storage_users){ 0 };
	cib = read_cib(ret, deadline);
	uname(&reader.host);
	read_drbd(&reader, cib ? xmlDocGetRootElement(cib) : NULL);
	add_domain_files(&reader, STORAGE_BY_LIBVIRT, "/etc/libvirt/qemu/*.xml");
	add_domain_files(&reader, STORAGE_BY_LIBVIRT, "/etc/libvirt/libxl/*.xml");
	add_domain_files(&reader, STORAGE_BY_LIBVIRT, DOMAIN_STATUS_DIR "/*.xml");
	add_domain_files(&reader, STORAGE_BY_LIBVIRT, DOMAIN_STATUS_XEN "/*.xml");
	if (cib)
		add_resources(&reader, xmlDocGetRootElement(cib));
	else
		add_domain_files(&reader, STORAGE_BY_RESOURCE, "/etc/relevo/*.xml");
	add_xl_files(&reader, cib ? xmlDocGetRootElement(cib) : NULL);
	add_drbd_resources(&reader);
	xmlFreeDoc(reader.drbd);
	xmlFreeDoc(cib);
}

const struct storage_user *storage_read_definition(const char *text)
{
	struct storage_users users = { 0 };
	struct reader reader = { .users = &users };

	add_user(&reader, STORAGE_BY_LIBVIRT, "guest", "");
	add_definition(&reader, text);
	return users.first;
}

/* The path without links in its directory, because the file itself may not exist. */
static const char *resolve_directory(const char *path)
{
	const char *slash = strrchr(path, '/');
	auto_free char *directory =
		slash ? realpath(arena_printf("%.*s/", (int)(slash - path), path), NULL) : NULL;

	return directory ? arena_printf("%s%s", directory, slash) : path;
}

/* The disk of a partition, or the file of a loop device (sysfs-block in Linux); otherwise NULL. */
static const char *find_container(const char *path)
{
	auto_free char *text = NULL;
	const char *directory;
	struct stat info;
	char value[PATH_MAX];
	ssize_t size;

	if (stat(path, &info) < 0 || !S_ISBLK(info.st_mode))
		return NULL;
	directory = arena_printf("/sys/dev/block/%u:%u", major(info.st_rdev), minor(info.st_rdev));
	if (access(arena_printf("%s/partition", directory), F_OK) == 0) {
		text = realpath(arena_printf("%s/..", directory), NULL);
		return text ? arena_printf("/dev%s", strrchr(text, '/')) : NULL;
	}
	size = file_read(arena_printf("%s/loop/backing_file", directory), value, sizeof(value));
	return size > 1 ? arena_printf("%.*s", (int)size - 1, value) : NULL;
}

static bool is_within(const char *inner, const char *outer)
{
	for (; inner; inner = find_container(inner))
		if (file_is_same(inner, outer))
			return true;
	return false;
}

bool storage_overlaps(const char *one, const char *other)
{
	return volume_same(one, other) || is_within(one, other) || is_within(other, one) ||
	       strcmp(resolve_directory(one), resolve_directory(other)) == 0;
}

const struct storage_use *storage_next_use(
	const struct storage_users *users, const char *path, const struct storage_use *last)
{
	const struct storage_user *user = last ? last->user : users->first;

	for (; user; user = user->next, last = NULL)
		for (const struct storage_use *use = last ? last->next : user->uses; use;
			use = use->next)
			if (storage_overlaps(use->path, path))
				return use;
	return NULL;
}
