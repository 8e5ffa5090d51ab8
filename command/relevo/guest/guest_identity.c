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

enum exit_code guest_check_own_definition(const struct guest *guest)
{
	cib_each_primitive (primitive, xmlDocGetRootElement(guest->cib))
		if (primitive != guest->primitive && cib_kind(primitive) == KIND_GUEST &&
			strcmp(cib_parameter(primitive, "config"), guest->file) == 0)
			return cli_error(0, "give each of them a definition of its own",
				"'%s' is the definition of both '%s' and '%s'", guest->file,
				guest->id, xml_get(primitive, "id"));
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
