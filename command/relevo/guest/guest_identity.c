// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_identity: a VM is known by its UUID, and its definition lists its files. Two VMs may have
 * the same name on different hosts, and a copied definition may list another VM's files.
 */
#include "guest/guest_identity.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"

const char *guest_seed_path(const char *name)
{
	return arena_printf(GUEST_SEED_DIRECTORY "/%s-seed.iso", name);
}

bool guest_has_seed(const struct guest *guest, int host, const char *path)
{
	return *guest->uuid && strcmp(path, guest_seed_path(guest->name)) == 0 &&
	       strcmp(reply_text(guest->reply[host], "seed"), arena_printf("%s\n", guest->uuid)) ==
		       0;
}

/* libvirt invents a UUID for a definition that has none. Then a common disk identifies the VM. */
static bool is_same_guest(const struct guest *guest, const struct vm_definition *domain)
{
	bool has_disk = false;

	if (*domain->uuid && *guest->uuid)
		return strcmp(domain->uuid, guest->uuid) == 0;
	guest_each_disk (disk, guest) {
		if (disk->read_only || !*disk->path)
			continue;
		if (vm_refers_to(domain, disk->path))
			return true;
		has_disk = true;
	}
	return !has_disk;
}

static enum guest_domain identify(const struct guest *guest, const char *text, size_t size)
{
	const struct vm_definition *domain = vm_definition_read(text, size, "");

	if (!domain || domain->is_xl || strcmp(domain->name, guest->domain) != 0)
		return GUEST_NO_DOMAIN;
	return is_same_guest(guest, domain) ? GUEST_OWN_DOMAIN : GUEST_OTHER_DOMAIN;
}

bool guest_is_own_definition(const struct guest *guest, const char *text, size_t size)
{
	return identify(guest, text, size) == GUEST_OWN_DOMAIN;
}

struct words guest_list_other_definitions(const struct guest *guest, int host)
{
	struct words texts = { 0 };

	for (int i = 0; i < guest->count; i++) {
		/* The reply has the VM's own file once, and again if anything else uses it. */
		const char *own =
			guest->primitive ? hypervisor_resource_file(guest->primitive) : "";

		for (struct reply_cursor part = { .rest = guest->reply[i] };
			(host < 0 || i == host) && reply_next(&part);) {
			if (strcmp(part.name, "other") != 0)
				continue;
			if (*own && strcmp(part.detail, own) == 0)
				own = "";
			else if (*part.text)
				words_add(&texts, part.text);
		}
	}
	return texts;
}

enum guest_domain guest_identify_domain(const struct guest *guest, int host)
{
	struct words others = guest_list_other_definitions(guest, host);
	size_t size;
	const char *text = reply_part(guest->reply[host], "running", &size);
	enum guest_domain found = identify(guest, text, size);

	/* libvirt's own files come before those of other resources. */
	for (struct reply_cursor part = { .rest = guest->reply[host] };
		found == GUEST_NO_DOMAIN && reply_next(&part);)
		if (strcmp(part.name, "other") == 0 &&
			strncmp(part.detail, "/etc/libvirt/", strlen("/etc/libvirt/")) == 0)
			found = identify(guest, part.text, strlen(part.text));
	for (int i = 0; i < others.count && found == GUEST_NO_DOMAIN; i++)
		found = identify(guest, others.word[i], strlen(others.word[i]));
	return found;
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

/* Xen runs only one VM of a name. The file of an adopted VM still names its old disks. */
bool guest_is_own_xl_file(
	const struct guest *guest, const char *text, const char *name, const char *uuid)
{
	for (int i = 0; i < guest->count;
		i++) /* relevo_xl_definitions adds a newline to each file */
		if (strcmp(text, arena_printf("%s\n", reply_text(guest->reply[i], "file"))) == 0)
			return true;
	return strcmp(name, guest->domain) == 0 &&
	       (!*uuid || !*guest->uuid || strcmp(uuid, guest->uuid) == 0);
}

/* An xl file need not have a UUID, so its copies must say the same. */
static enum exit_code check_xl_copies(const struct guest *guest)
{
	for (int i = 0; guest->xml && i < guest->count; i++) {
		size_t size;

		if (*reply_text(guest->reply[i], "file") &&
			strcmp(guest_host_definition(guest, i, &size), guest->text) != 0)
			return cli_error(0, "copy the right one to all hosts",
				"'%s' differs between '%s' and '%s'", guest->file,
				guest->hosts[guest->source], guest->hosts[i]);
	}
	return EXIT_OK;
}

enum exit_code guest_check_own_definition(const struct guest *guest)
{
	cib_each_of_agent (primitive, xmlDocGetRootElement(guest->cib), guest_agents)
		if (primitive != guest->primitive &&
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
