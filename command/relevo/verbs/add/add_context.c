// SPDX-License-Identifier: GPL-2.0-or-later
/* add_context: the options of `relevo add`. */
#include "verbs/add/add_context.h"

#include <ctype.h>

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest.h"
#include "guest/guest_cpu.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "remote/reply.h"

/* Selects the devices that any current Linux supports. */
#define DEFAULT_OSINFO "linux2022"

struct add_options add_options;

bool add_is_import(void)
{
	return add_options.from || add_options.adopt || add_options.import;
}

bool add_is_xen(const struct add *add)
{
	return guest_hypervisor(&add->guest) == &hypervisor_xen;
}

const char *add_choose_system(const struct add *add)
{
	if (add_options.system)
		return add_options.system;
	if (!add->ovf || !add->ovf->is_windows)
		return DEFAULT_OSINFO;
	return add->ovf->lacks_ahci ? "winxp" : "win10";
}

bool add_lacks_ahci(const struct add *add)
{
	return words_contain(words_split("win95 win98 winme winnt4.0 win2k winxp win2k3 win2k3r2"),
		add_choose_system(add));
}

void add_set_boot_order(xmlNode *device, int place)
{
	if (place)
		xml_add(device, "boot", "order", arena_printf("%d", place), NULL);
}

enum exit_code add_check_source_type(const struct add *add, const xmlNode *domain)
{
	const struct hypervisor *own = guest_hypervisor(&add->guest);

	if (xml_is(domain, "type", own->domain_type) ||
		(own == &hypervisor_kvm && xml_is(domain, "type", "qemu")))
		return EXIT_OK;
	return cli_error(0,
		own == &hypervisor_kvm ? "virt-v2v -i libvirtxml FILE -o local converts it"
				       : "give its disks to --image",
		"'%s' is a VM of the hypervisor '%s', and '%s' is a %s host",
		add_options.import ? add_options.import : add->name, xml_get(domain, "type"),
		add->guest.hosts[0], own->name);
}

struct add_disk *add_append_disk(struct add *add)
{
	if (add->disks < GUEST_MIRRORS)
		return &add->disk[add->disks++];
	cli_error(0, "join some of them, or leave some out",
		"'%s' would have more than %d disks, where the firmware store counts as one",
		add->name, GUEST_MIRRORS);
	return NULL;
}

int add_count_volumes(const struct add *add)
{
	return add->disks + (add->store != NULL);
}

bool add_adopts_volume(const struct add *add)
{
	for (int i = 0; i < add->disks; i++)
		if (add->disk[i].target.is_adopted)
			return true;
	return false;
}

bool add_is_in_use(const struct add *add, const char *identifier)
{
	struct words others = guest_list_other_definitions(&add->guest, -1);

	for (int i = 0; i < add->guest.count; i++) {
		const struct host_facts *facts = &add->guest.facts[i];

		/* A shared volume has the UUID of its VM, which may be in another zone. */
		guest_each_volume (volume, facts)
			if (strcasestr(volume->tags, identifier) &&
				!guest_has_tag(&add->guest, volume, ""))
				return true;
	}
	for (int i = 0; i < others.count; i++)
		if (strcasestr(others.word[i], identifier))
			return true;
	return false;
}

bool add_claim(struct add *add, const char *identifier)
{
	char *name = arena_alloc(sizeof(".id-") + strlen(identifier));

	if (add_is_in_use(add, identifier))
		return false;
	sprintf(name, ".id-%s", identifier);
	for (char *at = name + 1; *at; at++)
		*at = isalnum((unsigned char)*at) ? (char)tolower((unsigned char)*at) : '-';
	for (const struct plan_lock *lock = add->plan.locks; lock; lock = lock->next)
		if (strcmp(lock->name, name) == 0)
			return true;
	plan_add_lock(&add->plan, name, arena_printf("a VM with %s", identifier), add->guest.all);
	plan_add_check(&add->plan, add->guest.all, "another VM was added meanwhile",
		shell_command("relevo_check_unused_identifier %s", identifier))
		->needs_locks = true;
	return true;
}

const char *add_beside_import(const char *name)
{
	const char *slash = strrchr(add_options.import, '/');

	if (!slash)
		return arena_printf("./%s", name);
	return arena_printf("%.*s/%s", (int)(slash - add_options.import), add_options.import, name);
}

void add_note(struct add *add, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	words_add_once(&add->notes, arena_vprintf(format, args));
	va_end(args);
}

bool add_is_pinned(const struct add *add)
{
	return add->host_list == HOST_LIST_LOCAL &&
	       (add_options.pin || (add_options.like && guest_is_pinned(add->model)));
}
