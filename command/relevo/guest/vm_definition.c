// SPDX-License-Identifier: GPL-2.0-or-later
/* vm_definition: reads domain XML as libvirt.org/formatdomain.html describes it. */
#include "guest/vm_definition.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/path_mentions.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"

/* The converter of xl files needs a name. */
#define UNNAMED "a VM of an xl file"

static const char *read_path(const xmlNode *source)
{
	static const char *const attributes[] = { "file", "dev", "dir", "path" };

	for (size_t i = 0; i < ARRAY_SIZE(attributes); i++)
		if (*xml_get(source, attributes[i]))
			return xml_get(source, attributes[i]);
	return xml_child(source, "path") ? xml_text(xml_child(source, "path")) : "";
}

static void read_disk(const xmlNode *disk, struct vm_reference *ret)
{
	ret->role = ret->element == disk ? VM_DISK : VM_LAYER;
	ret->target = xml_get(xml_child(disk, "target"), "dev");
	ret->format = xml_get(
		xml_child(ret->element, ret->element == disk ? "driver" : "format"), "type");
	ret->serial = xml_text(xml_child(disk, "serial"));
	ret->wwn = xml_text(xml_child(disk, "wwn"));
	ret->is_file = *xml_get(ret->source, "file");
	ret->is_block = !ret->is_file && *xml_get(ret->source, "dev");
	ret->is_removable = xml_is(disk, "device", "cdrom") || xml_is(disk, "device", "floppy");
	ret->is_read_only = ret->is_removable || xml_child(disk, "readonly");
	ret->is_writable = ret->role == VM_DISK && !xml_child(disk, "readonly") &&
			   !xml_is(disk, "device", "cdrom");
	ret->is_written =
		ret->role == VM_DISK && !ret->is_read_only && !xml_is(disk, "type", "vhostuser");
	ret->is_shareable = xml_child(disk, "shareable");
	ret->is_encrypted = xml_child(disk, "encryption") || xml_child(ret->source, "encryption");
	ret->is_optional = xml_is(xml_child(disk, "source"), "startupPolicy", "optional");
}

struct vm_reference vm_reference_of(const xmlNode *element)
{
	xmlNode *source = xml_child(element, "source");
	const xmlNode *device = element;
	struct vm_reference reference = {
		.role = VM_DEVICE,
		.element = (xmlNode *)element,
		.source = source,
		.path = read_path(source),
		.pool = xml_get(source, "pool"),
		.volume = xml_get(source, "volume"),
		.target = "",
		.format = "",
		.serial = "",
		.wwn = "",
		.bridge = xml_get(source, "bridge"),
		.network = xml_get(source, "network"),
		.link = "",
	};

	while (device && (xml_named(device, "backingStore") || xml_named(device, "mirror") ||
				 xml_named(device, "dataStore") || xml_named(device, "source")))
		device = device->parent;
	if (xml_named(device, "disk")) {
		read_disk(device, &reference);
	} else if (xml_named(device, "interface")) {
		reference.role = VM_INTERFACE;
		reference.link = xml_get(source, "dev");
		reference.path = xml_get(source, "path");
	} else if (xml_named(device, "filesystem")) {
		reference.role = VM_DIRECTORY;
		reference.is_read_only = xml_child(device, "readonly");
	}
	return reference;
}

xmlNode *vm_first_device(const xmlNode *domain, const char *name)
{
	return xml_child(xml_child(domain, "devices"), name);
}

const char *vm_image_format(const char *format)
{
	if (strcmp(format, "vhd") == 0)
		return "vpc";
	return *format ? format : "raw";
}

xmlNode *vm_next_source(const xmlNode *source)
{
	return source ? xml_next(source, "source") : NULL;
}

struct vm_reference vm_find_disk(const xmlNode *domain, const char *target, const char *path)
{
	vm_each_disk (disk, domain)
		if ((!target || (*target && strcmp(disk.target, target) == 0)) &&
			(!path || (*path && strcmp(disk.path, path) == 0)))
			return disk;
	return vm_reference_of(NULL);
}

/* Appends a reference at `end`, and returns the new end of the list. */
static struct vm_reference **append(struct vm_reference **end, struct vm_reference reference)
{
	*end = arena_alloc(sizeof(**end));
	**end = reference;
	return &(*end)->next;
}

static struct vm_reference **append_file(
	struct vm_reference **end, enum vm_role role, const xmlNode *element, const char *path)
{
	struct vm_reference file = vm_reference_of(element);

	file.role = role;
	file.path = arena_printf("%s", path);
	return *path == '/' ? append(end, file) : end;
}

/* Appends a disk, and the layers that the definition names below it. */
static struct vm_reference **append_layers(struct vm_reference **end, const xmlNode *layer)
{
	for (; layer; layer = xml_child(layer, "backingStore")) {
		struct vm_reference reference = vm_reference_of(layer);

		if (reference.role != VM_LAYER || reference.source)
			end = append(end, reference);
		if (xml_child(reference.source, "dataStore"))
			end = append(
				end, vm_reference_of(xml_child(reference.source, "dataStore")));
	}
	return end;
}

struct vm_reference *vm_references(const xmlNode *domain)
{
	struct vm_reference *first = NULL, **end = &first;

	xml_each (item, xml_child(domain, "os"), NULL) {
		enum vm_role role = xml_named(item, "nvram") ? VM_FIRMWARE : VM_BOOT_FILE;
		const char *path = vm_reference_of(item).path;

		end = append_file(end, role, item, *path ? path : xml_text(item));
		end = append_file(end, VM_BOOT_FILE, item, xml_get(item, "template"));
		end = append_file(end, VM_FIRMWARE, item, xml_get(item, "path"));
	}
	xml_each (device, xml_child(domain, "devices"), NULL) {
		end = append_layers(end, device);
		end = append_layers(end, xml_child(device, "mirror"));
		end = append_file(end, VM_LOG, device, xml_get(xml_child(device, "log"), "file"));
	}
	return first;
}

bool vm_refers_to(const struct vm_definition *definition, const char *path)
{
	for (const struct vm_reference *each = definition->references; each; each = each->next)
		if (strcmp(each->path, path) == 0)
			return true;
	return false;
}

static struct vm_reference **find_end(struct vm_definition *definition)
{
	struct vm_reference **end = &definition->references;

	while (*end)
		end = &(*end)->next;
	return end;
}

/* libvirt chooses the paths of the firmware state that a definition does not name. */
static void add_firmware(struct vm_definition *definition)
{
	struct domain_firmware *firmware = &definition->firmware;
	struct vm_reference **end = find_end(definition);
	char path[PATH_MAX];
	const char *name;

	if (firmware->has_variables && !*firmware->variables && !firmware->variables_are_no_file) {
		snprintf(firmware->variables, sizeof(firmware->variables),
			DOMAIN_NVRAM_FOLDER "/%s_VARS.fd", definition->name);
		end = append_file(end, VM_FIRMWARE, NULL, firmware->variables);
	}
	for (int i = 0; domain_firmware_tpm_file(firmware, i, &name, path); i++)
		end = append_file(end, VM_FIRMWARE, NULL, path);
}

static void add_mentions(struct vm_definition *definition, const char *text)
{
	if (strchr(text, '/') && !vm_refers_to(definition, text))
		path_mentions_add(&definition->mentions, text);
}

/* True for an element that is known to name no storage of the host: prose, or the VM's own paths.
 */
static bool names_no_storage(const xmlNode *element)
{
	const char *name = (const char *)element->name;

	return value_has_word("title description metadata cmdline bootloader_args emulator target",
		       name, strlen(name)) ||
	       xml_is(xmlPreviousElementSibling((xmlNode *)element), "value", "-append");
}

static void find_mentions(struct vm_definition *definition, const xmlNode *element)
{
	if (names_no_storage(element))
		return;
	for (const xmlAttr *each = element->properties; each; each = each->next)
		add_mentions(definition, xml_get(element, (const char *)each->name));
	if (!xml_child(element, NULL))
		add_mentions(definition, xml_text(element));
	xml_each (child, element, NULL)
		find_mentions(definition, child);
}

static struct vm_definition *read_xml(const char *text, size_t size)
{
	struct vm_definition *definition = arena_alloc(sizeof(*definition));
	xmlNode *root = xmlDocGetRootElement(arena_own_xml(xml_read(text, size)));
	struct domain_xml identity;
	const char *why;

	if (xml_named(root, "domstatus") && xml_child(root, "domain")) {
		text = xml_dump(xml_child(root, "domain"), false);
		return read_xml(text, strlen(text));
	}
	if (!xml_named(root, "domain"))
		return NULL;
	definition->domain = root;
	definition->name = xml_text(xml_child(root, "name"));
	definition->uuid = "";
	definition->references = vm_references(root);
	/* A definition that libvirt would refuse still shows whose disks they are. */
	if (domain_xml_parse(text, size, &identity, &why) == 0) {
		definition->name = arena_printf("%s", identity.name);
		definition->uuid = arena_printf("%s", identity.uuid);
	}
	if (domain_firmware_parse(text, size, &definition->firmware) == 0)
		add_firmware(definition);
	find_mentions(definition, root);
	return definition;
}

static struct vm_definition *read_xl(const char *text, size_t size, const char *default_name)
{
	const char *name = *default_name ? default_name : UNNAMED;
	struct vm_definition *definition = NULL, *guess = NULL;
	struct xl_definition xl = { 0 };

	if (!xl_definition_read(text, size, name, &xl))
		definition = read_xml(xl.xml, strlen(xl.xml));
	if (!definition || xl.has_unknown_disk) {
		xl.xml = xl_definition_guess(text, size, name);
		guess = read_xml(xl.xml, strlen(xl.xml));
	}
	for (struct vm_reference *each = guess ? guess->references : NULL; each; each = each->next)
		each->is_written = false;
	if (definition && guess)
		*find_end(definition) = guess->references;
	definition = definition ? definition : guess;
	if (!definition)
		return NULL;
	for (int i = 0; i < xl.other_texts.count; i++)
		add_mentions(definition, xl.other_texts.word[i]);
	if (strcmp(definition->name, UNNAMED) == 0)
		definition->name = "";
	definition->is_xl = true;
	definition->is_guessed = guess;
	return definition;
}

const struct vm_definition *vm_definition_read(
	const char *text, size_t size, const char *default_name)
{
	struct vm_definition *definition =
		xl_config_is(text, size) ? read_xl(text, size, default_name) : read_xml(text, size);

	if (definition)
		definition->text = arena_printf("%.*s", (int)size, text);
	return definition;
}
