// SPDX-License-Identifier: GPL-2.0-or-later
/* xl_definition: follows xl.cfg(5), xl-disk-configuration(5) and xl-network-configuration(5). */
#include "guest/xl_definition.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "base/value.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/path_mentions.h"
#include "guest/xl_config.h"

#define EMPTY_DOMAIN   "<domain type='xen'/>"
#define DRBD_DEVICE    "/dev/drbd/by-res/%s/0"
#define DEFAULT_MEMORY 32 /* MiB */
#define NUMBER_MAX     1000000000

/* The settings with prose, or with paths inside the VM. */
#define KEYS_WITHOUT_STORAGE "name description root extra cmdline bootloader_args"

struct setting {
	const char *key;
	struct words values; /* one, or those of a list */
	bool is_used;
	struct setting *next;
};

struct converter {
	struct setting *settings;
	struct xl_definition *result;
	xmlNode *domain, *devices;
	bool is_hvm;
};

struct disk_specification {
	const char *target, *format, *name, *access;
	bool is_cdrom, has_prefix;
	bool is_drbd; /* the target is the name of a DRBD resource, for the script block-drbd */
};

static bool is_one_of(const char *word, const char *list)
{
	return *word && value_has_word(list, word, strlen(word));
}

static char *copy(const char *text)
{
	return (char *)arena_printf("%s", text);
}

static void drop(struct converter *converter, const char *what)
{
	words_add_once(&converter->result->dropped, what);
}

static void obstruct(struct converter *converter, const char *what)
{
	if (!converter->result->obstacle)
		converter->result->obstacle = what;
}

static void doubt_disk(struct converter *converter, const char *what)
{
	obstruct(converter, what);
	converter->result->has_unknown_disk = true;
}

/* Returns the text in the quotes at `*at`, which it overwrites, and moves past them. */
static const char *unquote(struct converter *converter, char **at)
{
	char quote = **at, *text = *at, *to = text, *from = text + 1;

	for (; *from != quote; from++) {
		if (*from == '\\' && !strchr("\\'\"", *++from))
			doubt_disk(converter, "a text with an escape sequence");
		*to++ = *from;
	}
	*to = '\0';
	*at = from + 1;
	return text;
}

/* xl_config has checked the syntax. Lists in a list are flattened. */
static void read_values(struct converter *converter, char *at, struct words *values)
{
	while (*(at += strspn(at, "[],"))) {
		size_t length = strcspn(at, "],");

		if (*at == '"' || *at == '\'') {
			words_add(values, unquote(converter, &at));
			continue;
		}
		words_add(values, arena_printf("%.*s", (int)length, at));
		at += length;
	}
}

/* "=" replaces an earlier value, and "+=" extends a list or a text. */
static void read_statement(struct converter *converter, char *line)
{
	char *key = strsep(&line, "="), *plus = strchr(key, '+');
	struct setting **setting = &converter->settings;
	struct words *values;
	bool is_list = *line == '[';

	if (plus)
		*plus = '\0';
	while (*setting && strcmp((*setting)->key, key) != 0)
		setting = &(*setting)->next;
	if (!*setting)
		*setting = arena_alloc(sizeof(**setting));
	(*setting)->key = key;
	values = &(*setting)->values;
	if (!plus)
		*values = (struct words){ 0 };
	read_values(converter, line, values);
	if (plus && !is_list) {
		const char *joined = words_join(values, "");

		*values = (struct words){ 0 };
		words_add(values, joined);
	}
}

/* The values of a setting, which then counts as converted. */
static struct words take_list(struct converter *converter, const char *key)
{
	for (struct setting *setting = converter->settings; setting; setting = setting->next)
		if (strcmp(setting->key, key) == 0) {
			setting->is_used = true;
			return setting->values;
		}
	return (struct words){ 0 };
}

static const char *take(struct converter *converter, const char *key)
{
	struct words values = take_list(converter, key);

	return values.count ? words_join(&values, " ") : "";
}

/* As in C, a number may be octal or hexadecimal. */
static long take_number(struct converter *converter, const char *key, long fallback)
{
	const char *text = take(converter, key);
	char *end;
	long number = strtol(text, &end, 0);

	if (!*text)
		return fallback;
	if (!*end && number >= 0 && number <= NUMBER_MAX)
		return number;
	obstruct(converter, arena_printf("no valid number for %s", key));
	return fallback;
}

/* The value of a setting, which counts as left out unless it is one of `known`. */
static const char *take_choice(struct converter *converter, const char *key, const char *known)
{
	const char *value = take(converter, key);

	if (*value && !is_one_of(value, known))
		drop(converter, key);
	return value;
}

static void set_text(xmlNode *parent, const char *name, const char *text)
{
	if (*text)
		xml_set_child(parent, name, text);
}

static void convert_sizes(struct converter *converter)
{
	long memory = take_number(converter, "memory", DEFAULT_MEMORY);
	long maximum = take_number(converter, "maxmem", memory);
	long vcpus = take_number(converter, "vcpus", 1);
	long most_vcpus = take_number(converter, "maxvcpus", vcpus);
	xmlNode *domain = converter->domain;

	xml_set(xml_set_child(domain, "memory", arena_printf("%ld", maximum)), "unit", "MiB");
	if (memory != maximum)
		xml_set(xml_set_child(domain, "currentMemory", arena_printf("%ld", memory)), "unit",
			"MiB");
	xml_set(xml_set_child(domain, "vcpu", arena_printf("%ld", most_vcpus)), "current",
		vcpus == most_vcpus ? NULL : arena_printf("%ld", vcpus));
}

static const char *take_command_line(struct converter *converter)
{
	const char *line = take(converter, "cmdline"), *root, *extra;

	if (*line)
		return line;
	root = take(converter, "root");
	extra = take(converter, "extra");
	return *root ? arena_printf("root=%s%s%s", root, *extra ? " " : "", extra) : extra;
}

/* Old files name the firmware as the kernel. The path of pygrub has the version of Xen. */
static void convert_kernel(struct converter *converter, xmlNode *os)
{
	const char *kernel = take(converter, "kernel"), *loader;

	if (converter->is_hvm && strstr(kernel, "hvmloader"))
		kernel = "";
	if (converter->is_hvm && !*kernel)
		return;
	set_text(os, "kernel", kernel);
	set_text(os, "initrd", take(converter, "ramdisk"));
	set_text(os, "cmdline", take_command_line(converter));
	if (converter->is_hvm)
		return;
	loader = take(converter, "bootloader");
	set_text(converter->domain, "bootloader", strstr(loader, "/pygrub") ? "pygrub" : loader);
	set_text(converter->domain, "bootloader_args", take(converter, "bootloader_args"));
	xmlUnlinkNode(os); /* libvirt's schema has it after the bootloader */
	xmlAddChild(converter->domain, os);
	if (!*kernel && !*loader)
		obstruct(converter, "neither a kernel nor a bootloader");
	if (*kernel && *kernel != '/' && !*loader)
		obstruct(converter, "a kernel with a relative path");
}

static void convert_firmware(struct converter *converter, xmlNode *os)
{
	static const char *const switches[] = { "pae", "acpi", "apic" };
	const char *order = take(converter, "boot"), *viridian = take(converter, "viridian");
	xmlNode *features = xml_add(converter->domain, "features", NULL);

	for (const char *c = *order ? order : "cd"; *c; c++)
		if (*c == 'c' || *c == 'd')
			xml_add(os, "boot", "dev", *c == 'c' ? "hd" : "cdrom", NULL);
		else if (*c == 'n')
			xml_add(os, "boot", "dev", "network", NULL);
	for (size_t i = 0; i < ARRAY_SIZE(switches); i++)
		if (take_number(converter, switches[i], 1))
			xml_add(features, switches[i], NULL);
	if (*viridian && strcmp(viridian, "0") != 0)
		xml_add(features, "viridian", NULL);
	if (is_one_of(take_choice(converter, "bios", "seabios"), "ovmf") ||
		is_one_of(take_choice(converter, "firmware", "bios seabios"), "ovmf uefi"))
		obstruct(converter, "UEFI firmware");
}

static void convert_system(struct converter *converter)
{
	const char *type = take(converter, "type"), *builder = take(converter, "builder");
	xmlNode *os = xml_add(converter->domain, "os", NULL);
	const char *os_type = "xen";

	if (*type && !is_one_of(type, "pv pvh hvm"))
		obstruct(converter, "an unknown type");
	converter->is_hvm = strcmp(*type ? type : builder, "hvm") == 0;
	if (converter->is_hvm)
		os_type = "hvm";
	else if (strcmp(type, "pvh") == 0)
		os_type = "xenpvh";
	xml_set(xml_set_child(os, "type", os_type), "arch", "x86_64");
	convert_kernel(converter, os);
	if (converter->is_hvm)
		convert_firmware(converter, os);
	if (take_number(converter, "localtime", 0))
		xml_add(converter->domain, "clock", "offset", "localtime", NULL);
}

static void convert_actions(struct converter *converter)
{
	static const char *const events[] = { "on_poweroff", "on_reboot", "on_crash" };

	for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
		const char *action = take(converter, events[i]);

		if (is_one_of(action, "destroy restart rename-restart preserve") ||
			(strcmp(events[i], "on_crash") == 0 &&
				is_one_of(action, "coredump-destroy coredump-restart")))
			xml_set_child(converter->domain, events[i], action);
		else if (*action)
			drop(converter, events[i]);
	}
}

/* Removes prefixes such as "phy:" and "tap:qcow2:". After one, no format precedes the name. */
static char *strip_prefixes(
	struct converter *converter, struct disk_specification *disk, char *word)
{
	for (;;) {
		size_t length = strcspn(word, ":/=");
		const char *prefix = arena_printf("%.*s", (int)length, word);

		if (word[length] != ':' ||
			!is_one_of(prefix, "phy file tap tap2 tapdisk ioemu aio raw qcow qcow2 qed "
					   "vhd drbd iscsi nbd enbd"))
			return word;
		disk->has_prefix = true;
		word += length + 1;
		if (is_one_of(prefix, "raw qcow qcow2 qed vhd"))
			disk->format = prefix;
		if (is_one_of(prefix, "iscsi nbd enbd"))
			doubt_disk(
				converter, arena_printf("a disk of the script block-%s", prefix));
		disk->is_drbd |= strcmp(prefix, "drbd") == 0;
		if (strcmp(prefix, "phy") == 0 && *word && *word != '/')
			return copy(arena_printf("/dev/%s", word));
	}
}

static void read_positional(
	struct converter *converter, struct disk_specification *disk, char *word)
{
	char *colon = strrchr(word, ':');
	bool has_type = colon && is_one_of(colon + 1, "cdrom disk");

	if (!disk->target) {
		disk->target = word;
	} else if (!disk->has_prefix && !disk->format && !has_type) {
		disk->format = word;
	} else if (!disk->name) {
		disk->is_cdrom |= has_type && strcmp(colon + 1, "cdrom") == 0;
		if (has_type)
			*colon = '\0';
		disk->has_prefix = true;
		disk->name = word;
	} else if (!disk->access) {
		disk->access = word;
	} else {
		doubt_disk(converter, "a disk with too many parameters");
	}
}

static void read_named(struct converter *converter, struct disk_specification *disk, char *value)
{
	const char *key = strsep(&value, "=");

	if (strcmp(key, "format") == 0)
		disk->format = value;
	else if (strcmp(key, "vdev") == 0)
		disk->name = value;
	else if (strcmp(key, "access") == 0)
		disk->access = value;
	else if (strcmp(key, "devtype") == 0)
		disk->is_cdrom = strcmp(value, "cdrom") == 0;
	else if (strcmp(key, "script") == 0 && strcmp(basename(value), "block-drbd") == 0)
		disk->is_drbd = true;
	else if (is_one_of(key, "script backend"))
		doubt_disk(converter, arena_printf("a disk with a %s of its own", key));
	else
		drop(converter, arena_printf("%s of a disk", key));
	if (is_one_of(key, "active-disk hidden-disk"))
		words_add(&converter->result->other_texts, value);
}

/* "target=" takes the rest, with any commas. */
static struct disk_specification read_disk(struct converter *converter, char *rest)
{
	struct disk_specification disk = { 0 };

	while (rest && *(rest += strspn(rest, " \t"))) {
		char *word;

		if (strncmp(rest, "target=", strlen("target=")) == 0) {
			disk.target = rest + strlen("target=");
			break;
		}
		word = strip_prefixes(converter, &disk, strsep(&rest, ","));
		if (strcmp(word, "cdrom") == 0)
			disk.is_cdrom = true;
		else if (is_one_of(word, "direct-io-safe discard no-discard trusted untrusted"))
			drop(converter, arena_printf("%s of a disk", word));
		else if (strchr(word, '='))
			read_named(converter, &disk, word);
		else
			read_positional(converter, &disk, word);
	}
	if (disk.is_drbd && disk.target) {
		obstruct(converter, "a disk of the script block-drbd");
		disk.target = arena_printf(DRBD_DEVICE, disk.target);
	}
	return disk;
}

static const char *choose_bus(const struct converter *converter, const char *name)
{
	if (!converter->is_hvm || strncmp(name, "xvd", 3) == 0)
		return "xen";
	return strncmp(name, "sd", 2) == 0 ? "scsi" : "ide";
}

static void convert_disk(struct converter *converter, const char *text)
{
	struct disk_specification disk = read_disk(converter, copy(text));
	const char *path = disk.target ? disk.target : "", *name = disk.name ? disk.name : "";
	const char *format = disk.format && *disk.format && *path ? disk.format : "raw";
	const char *access = disk.access && *disk.access ? disk.access : "w";
	bool is_block = strncmp(path, "/dev/", 5) == 0;
	xmlNode *element = xml_add(converter->devices, "disk", "type", is_block ? "block" : "file",
		"device", disk.is_cdrom ? "cdrom" : "disk", NULL);

	if (!*name || !is_one_of(format, "raw qcow qcow2 qed vhd") ||
		!is_one_of(access, "r ro w rw w!") || (!*path && !disk.is_cdrom))
		doubt_disk(converter, arena_printf("the invalid disk '%s'", text));
	if (*path && *path != '/') {
		doubt_disk(
			converter, arena_printf("the disk '%s', which is no absolute path", path));
		words_add(&converter->result->other_texts, arena_printf("/dev/%s", path));
	}
	xml_add(element, "driver", "name", "qemu", "type",
		strcmp(format, "vhd") == 0 ? "vpc" : format, NULL);
	if (*path == '/')
		xml_add(element, "source", is_block ? "dev" : "file", path, NULL);
	xml_add(element, "target", "dev", name, "bus", choose_bus(converter, name), NULL);
	if (disk.is_cdrom || is_one_of(access, "r ro"))
		xml_add(element, "readonly", NULL);
	if (strcmp(access, "w!") == 0)
		xml_add(element, "shareable", NULL);
}

/* Xen's scripts also accept a network, but libvirt passes them only addresses. */
static void convert_addresses(struct converter *converter, xmlNode *nic, const char *list)
{
	const struct words *addresses = words_split(list);

	for (int i = 0; i < addresses->count; i++) {
		char *length = copy(addresses->word[i]), *address = strsep(&length, "/");
		struct in6_addr binary;

		if (inet_pton(strchr(address, ':') ? AF_INET6 : AF_INET, address, &binary) == 1)
			xml_add(nic, "ip", "address", address, NULL);
		else
			drop(converter, "ip of a vif");
		if (length)
			drop(converter, "the prefix length in ip of a vif");
	}
}

/* libvirt discards a name that looks like one of those that it generates. */
static bool is_generated_name(const char *name)
{
	return strncmp(name, "vif", 3) == 0 || strncmp(name, "vnet", 4) == 0;
}

static void convert_nic_parameter(
	struct converter *converter, xmlNode *nic, const char *key, const char *value)
{
	if (strcmp(key, "mac") == 0) {
		xml_set(xml_set_child(nic, "mac", ""), "address", value);
	} else if (strcmp(key, "bridge") == 0) {
		xml_set(xml_set_child(nic, "source", ""), "bridge", value);
	} else if (strcmp(key, "vifname") == 0 && !is_generated_name(value)) {
		xml_set(xml_set_child(nic, "target", ""), "dev", value);
	} else if (strcmp(key, "script") == 0) {
		xml_set(xml_set_child(nic, "script", ""), "path", value);
	} else if (strcmp(key, "model") == 0 && converter->is_hvm) {
		xml_set(xml_set_child(nic, "model", ""), "type", value);
	} else if (strcmp(key, "type") == 0) {
		if (converter->is_hvm && strcmp(value, "ioemu") != 0)
			xml_set(xml_set_child(nic, "model", ""), "type", "netfront");
	} else if (strcmp(key, "ip") == 0) {
		convert_addresses(converter, nic, value);
	} else if (strcmp(key, "backend") == 0) {
		obstruct(converter, "a vif with a backend of its own");
	} else {
		drop(converter, arena_printf("%s of a vif", key));
	}
}

static void convert_nic(struct converter *converter, const char *text)
{
	xmlNode *nic = xml_add(converter->devices, "interface", "type", "bridge", NULL);
	char *rest = copy(text), *value;

	while ((value = strsep(&rest, ","))) {
		const char *key;

		value += strspn(value, " \t");
		for (char *end = strchr(value, '\0'); end > value && end[-1] == ' ';)
			*--end = '\0';
		key = strsep(&value, "=");
		if (*key && !value)
			obstruct(converter, arena_printf("the invalid vif '%s'", text));
		else if (*key && *value)
			convert_nic_parameter(converter, nic, key, value);
	}
}

/* The screen listens only on its host's loopback address, which relevo console reaches by ssh. */
static void convert_consoles(struct converter *converter)
{
	xmlNode *devices = converter->devices;
	const char *serial = converter->is_hvm ? take(converter, "serial") : "pty";
	bool has_framebuffer = take_list(converter, "vfb").count;

	if (strcmp(serial, "pty") == 0)
		xml_add(devices, converter->is_hvm ? "serial" : "console", "type", "pty", NULL);
	else if (*serial)
		drop(converter, "serial");
	if (has_framebuffer)
		drop(converter, "the parameters of vfb");
	if (take_number(converter, "vnc", converter->is_hvm) || has_framebuffer) {
		const char *keymap = take(converter, "keymap");

		xml_add(devices, "graphics", "type", "vnc", "autoport", "yes", "listen",
			"127.0.0.1", "keymap", *keymap ? keymap : NULL, NULL);
	}
	if (!converter->is_hvm)
		return;
	if (take_number(converter, "stdvga", 0) ||
		is_one_of(take_choice(converter, "vga", "stdvga cirrus"), "stdvga"))
		xml_add(xml_add(devices, "video", NULL), "model", "type", "vga", NULL);
	for (struct words usb = take_list(converter, "usbdevice"); usb.count; usb.count--)
		if (is_one_of(usb.word[usb.count - 1], "tablet mouse"))
			xml_add(devices, "input", "type", usb.word[usb.count - 1], "bus", "usb",
				NULL);
		else
			obstruct(converter, "a USB device of its host");
}

static void convert_devices(struct converter *converter)
{
	struct words disks = take_list(converter, "disk"), nics = take_list(converter, "vif");

	converter->devices = xml_add(converter->domain, "devices", NULL);
	for (int i = 0; i < disks.count; i++)
		convert_disk(converter, disks.word[i]);
	for (int i = 0; i < nics.count; i++)
		convert_nic(converter, nics.word[i]);
	convert_consoles(converter);
}

static void list_unused(struct converter *converter)
{
	for (const struct setting *setting = converter->settings; setting;
		setting = setting->next) {
		if (setting->is_used || !setting->values.count)
			continue;
		if (is_one_of(setting->key, "pci usbdev dtdev iomem ioports irqs vtpm p9 pvcalls"))
			obstruct(converter, arena_printf("the setting %s", setting->key));
		else
			drop(converter, setting->key);
	}
}

static void list_other_texts(struct converter *converter)
{
	for (const struct setting *setting = converter->settings; setting; setting = setting->next)
		for (int i = 0; i < setting->values.count; i++)
			if (!is_one_of(setting->key, "disk " KEYS_WITHOUT_STORAGE))
				words_add(&converter->result->other_texts, setting->values.word[i]);
}

const char *xl_definition_read(
	const char *text, size_t size, const char *default_name, struct xl_definition *ret)
{
	size_t mark = value_byte_order_mark(text, size);
	char why[XL_CONFIG_WHY] = "out of memory", *rest, *line;
	auto_free char *statements = xl_config_statements(text + mark, size - mark, why);
	struct converter converter = { .result = ret };
	struct xl_config config;

	if (!statements || xl_config_parse(text + mark, size - mark, &config, why) < 0)
		return copy(why);
	if (!xmlCheckUTF8((const xmlChar *)statements))
		return "it is not UTF-8";
	*ret = (struct xl_definition){ .name = copy(*config.name ? config.name : default_name) };
	for (rest = copy(statements); (line = strsep(&rest, "\n")) && *line;)
		read_statement(&converter, line);
	converter.domain =
		xmlDocGetRootElement(arena_own_xml(xml_read(EMPTY_DOMAIN, strlen(EMPTY_DOMAIN))));
	take(&converter, "name");
	take(&converter, "uuid");
	set_text(converter.domain, "name", ret->name);
	set_text(converter.domain, "uuid", config.uuid);
	convert_sizes(&converter);
	convert_system(&converter);
	convert_actions(&converter);
	convert_devices(&converter);
	list_unused(&converter);
	list_other_texts(&converter);
	ret->xml = xml_dump(converter.domain, false);
	return NULL;
}

/* Adds the devices that a line names without "/dev/", as "phy:vg/web" and "drbd:r0" do. */
static void guess_devices(struct words *paths, char *line, bool has_drbd_script)
{
	for (char *word; (word = strsep(&line, "'\", \t\r"));) {
		const char *name = word + strcspn(word, ":=");

		name = *name ? name + 1 : word;
		if (!*name || *name == '/')
			continue;
		if (strncmp(word, "phy:", 4) == 0 || strchr(name, '/'))
			path_mentions_add(paths, arena_printf("/dev/%s", name));
		else if (strncmp(word, "drbd:", 5) == 0 ||
			 (has_drbd_script && strncmp(word, "target=", 7) == 0))
			path_mentions_add(paths, arena_printf(DRBD_DEVICE, name));
	}
}

/* Each string is a text of its own, so that no path reaches into the next one. */
static struct words guess_paths(char *text)
{
	bool has_drbd_script = strstr(text, "block-drbd");
	struct words paths = { 0 };

	for (char *line; (line = strsep(&text, "\n"));) {
		line += strspn(line, " \t");
		if (*line == '#' ||
			(!strchr(line, ';') &&
				is_one_of(arena_printf("%.*s", (int)strcspn(line, " \t+="), line),
					KEYS_WITHOUT_STORAGE)))
			continue;
		guess_devices(&paths, copy(line), has_drbd_script);
		while (line)
			path_mentions_add(&paths, strsep(&line, "'\""));
	}
	return paths;
}

const char *xl_definition_guess(const char *text, size_t size, const char *name)
{
	xmlNode *domain =
		xmlDocGetRootElement(arena_own_xml(xml_read(EMPTY_DOMAIN, strlen(EMPTY_DOMAIN))));
	xmlNode *devices = xml_add(domain, "devices", NULL);
	struct words paths = guess_paths((char *)arena_printf("%.*s", (int)size, text));

	xml_set_child(domain, "name", name);
	for (int i = 0; i < paths.count; i++)
		if (value_text(paths.word[i]) == 0 && xmlCheckUTF8((const xmlChar *)paths.word[i]))
			xml_add(xml_add(devices, "disk", NULL), "source", "file", paths.word[i],
				NULL);
	return xml_dump(domain, false);
}
