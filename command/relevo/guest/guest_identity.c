// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_identity: a VM is known by its UUID, and its definition lists its files. Two VMs may have
 * the same name on different hosts, and a copied definition may list another VM's files.
 */
#include "guest/guest_identity.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <strings.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/hypervisor.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "guest/xml_edit.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"

const char *guest_seed_path(const char *name)
{
	return arena_printf(GUEST_SEED_DIRECTORY "/%s-seed.iso", name);
}

bool guest_has_seed(const struct guest *guest, int host, const char *path)
{
	const char *owner;
	size_t size;

	if (!*guest->uuid || strcmp(path, guest_seed_path(guest->name)) != 0)
		return false;
	owner = reply_part(guest->reply[host], "seed", &size);
	return size == strlen(guest->uuid) + 1 && strncmp(owner, guest->uuid, size - 1) == 0;
}

/* True if an attribute or the text of the element, or of one below it, is the value. */
static bool has_value(const xmlNode *element, const char *value)
{
	for (const xmlAttr *attribute = element->properties; attribute; attribute = attribute->next)
		if (strcasecmp(xml_get(element, (const char *)attribute->name), value) == 0)
			return true;
	if (!xml_child(element, NULL))
		return strcasecmp(xml_text(element), value) == 0;
	xml_each (child, element, NULL)
		if (has_value(child, value))
			return true;
	return false;
}

static bool mentions(const char *text, size_t size, const char *value)
{
	xmlDoc *document = *value ? xml_read(text, size) : NULL;
	bool found = document && has_value(xmlDocGetRootElement(document), value);

	xmlFreeDoc(document);
	return found;
}

/* libvirt invents a UUID for a definition that has none. Then a common disk identifies the VM. */
static bool is_same_guest(
	const struct guest *guest, const struct domain_xml *domain, const char *text, size_t size)
{
	bool has_disk = false;

	if (strcmp(domain->name, guest->domain) != 0)
		return false;
	if (*domain->uuid && *guest->uuid)
		return strcmp(domain->uuid, guest->uuid) == 0;
	for (int i = 0; i < guest->disks; i++) {
		if (guest->disk[i].read_only || !*guest->disk[i].path)
			continue;
		if (mentions(text, size, guest->disk[i].path))
			return true;
		has_disk = true;
	}
	return !has_disk;
}

static enum guest_domain identify(const struct guest *guest, const char *text, size_t size)
{
	struct domain_xml domain;
	const char *why;

	if (domain_xml_parse(text, size, &domain, &why) < 0 ||
		strcmp(domain.name, guest->domain) != 0)
		return GUEST_NO_DOMAIN;
	return is_same_guest(guest, &domain, text, size) ? GUEST_OWN_DOMAIN : GUEST_OTHER_DOMAIN;
}

bool guest_is_own_definition(const struct guest *guest, const char *text, size_t size)
{
	return identify(guest, text, size) == GUEST_OWN_DOMAIN;
}

enum guest_domain guest_identify_domain(const struct guest *guest, int host)
{
	size_t size;
	const char *text = reply_part(guest->reply[host], "running", &size);
	enum guest_domain found = identify(guest, text, size);

	for (text = guest->reply[host];
		found == GUEST_NO_DOMAIN && *(text = reply_part(text, "other", &size));
		text += size)
		found = identify(guest, text, size);
	return found;
}

const char *guest_find_referrer(const struct guest *guest, const char *value)
{
	cib_each_primitive (primitive, xmlDocGetRootElement(guest->cib))
		xml_each (set, primitive, "instance_attributes")
			if (primitive != guest->primitive && *value && has_value(set, value))
				return xml_get(primitive, "id");
	for (int i = 0; i < guest->queried; i++) {
		size_t size;

		for (const char *text = guest->reply[i]; *(text = reply_part(text, "other", &size));
			text += size) {
			struct domain_xml domain;
			const char *why;

			if (mentions(text, size, value) &&
				domain_xml_parse(text, size, &domain, &why) == 0 &&
				!is_same_guest(guest, &domain, text, size))
				return arena_printf("%s", domain.name);
		}
	}
	return NULL;
}

/* The parameter name replaces the name in the file, as a later statement does. */
static const char *convert_own_file(const struct guest *guest, const char *text, size_t size)
{
	const char *name = cib_parameter(guest->primitive, "name");
	struct xl_definition xl;

	text = arena_printf(*name ? "%.*s\nname = \"%s\"\n" : "%.*s%s", (int)size, text, name);
	if (xl_definition_read(text, strlen(text), guest->id, &xl) || xl.has_unknown_disk)
		return "";
	return xl.xml;
}

const char *guest_host_definition(const struct guest *guest, int host, size_t *ret_size)
{
	const char *text = reply_part(guest->reply[host], "file", ret_size);

	if (!xl_config_is(text, *ret_size) || !guest_has_xl_file(guest, guest->primitive))
		return text;
	text = convert_own_file(guest, text, *ret_size);
	*ret_size = strlen(text);
	return text;
}

/* relevo_xl_definitions adds a newline to each file. */
static bool is_own_xl_file(const struct guest *guest, const char *text, size_t size)
{
	for (int i = 0; i < guest->count; i++) {
		size_t own_size;
		const char *own = reply_part(guest->reply[i], "file", &own_size);

		if (own_size && size == own_size + 1 && memcmp(text, own, own_size) == 0)
			return true;
	}
	return false;
}

/* Xen runs only one VM of a name. The file of an adopted VM still names its old disks. */
const char *guest_other_xl_definition(
	const struct guest *guest, const char *text, size_t size, bool is_of_resource)
{
	static const char unnamed[] = "a VM of an xl file";
	struct xl_definition xl;
	struct domain_xml domain;
	const char *why;

	if (!is_of_resource && is_own_xl_file(guest, text, size))
		return NULL;
	if (xl_definition_read(text, size, unnamed, &xl) ||
		domain_xml_parse(xl.xml, strlen(xl.xml), &domain, &why) < 0)
		return xl_definition_guess(text, size, unnamed);
	if (is_of_resource || strcmp(domain.name, guest->domain) != 0 ||
		(*domain.uuid && *guest->uuid && strcmp(domain.uuid, guest->uuid) != 0))
		return xl.xml;
	return NULL;
}

/* An xl file need not have a UUID, so its copies must say the same. */
static enum exit_code check_xl_copies(const struct guest *guest)
{
	for (int i = 0; guest->xml && i < guest->count; i++) {
		size_t size;

		reply_part(guest->reply[i], "file", &size);
		if (size && strcmp(guest_host_definition(guest, i, &size), guest->text) != 0)
			return cli_error(0, "copy the right one to all hosts",
				"'%s' differs between '%s' and '%s'", guest->file,
				guest->hosts[guest->source], guest->hosts[i]);
	}
	return EXIT_OK;
}

enum exit_code guest_check_own_definition(const struct guest *guest)
{
	cib_each_primitive (primitive, xmlDocGetRootElement(guest->cib))
		if (primitive != guest->primitive && cib_kind(primitive) == KIND_GUEST &&
			strcmp(hypervisor_resource_file(primitive), guest->file) == 0)
			return cli_error(0, "give each of them a definition of its own",
				"'%s' is the definition of both '%s' and '%s'", guest->file,
				guest->id, xml_get(primitive, "id"));
	if (guest_has_xl_file(guest, guest->primitive))
		return check_xl_copies(guest);
	for (int i = 0; guest->xml && i < guest->count; i++) {
		size_t size;
		const char *text = reply_part(guest->reply[i], "file", &size), *why;
		struct domain_xml domain;

		if (domain_xml_parse(text, size, &domain, &why) < 0)
			continue;
		if (*domain.uuid && *guest->uuid ? strcmp(domain.uuid, guest->uuid) != 0
						 : strcmp(domain.name, guest->domain) != 0)
			return cli_error(0,
				"move the wrong file away, and copy the right one there",
				"'%s' defines different VMs on '%s' and '%s'", guest->file,
				guest->hosts[guest->source], guest->hosts[i]);
	}
	return EXIT_OK;
}
