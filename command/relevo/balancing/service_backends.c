// SPDX-License-Identifier: GPL-2.0-or-later
/* service_backends: a VM without a known address is listed by its name, and so is never left out.
 */
#include "balancing/service_backends.h"

#include <ctype.h>
#include <fnmatch.h>

#include "balancing/served.h"
#include "cli/common.h"
#include "cli/session_scope.h"

static bool selects(struct service_target target, const char *vm)
{
	return target.kind != TARGET_ADDRESS && fnmatch(target.host, vm, 0) == 0;
}

/* The list is the CIB's text, which no parser has checked. */
bool backends_select(const char *targets, const char *vm)
{
	session_round();
	const struct words *items = words_split_list(targets);

	for (int i = 0; i < items->count; i++)
		if (strchr(items->word[i], ':') && selects(service_target(items->word[i]), vm))
			return true;
	return false;
}

const char *backends_vm_address(const xmlNode *vm)
{
	const char *text = cib_option(vm, "meta_attributes", SERVED_VM_ADDRESS);

	return text ? service_host_address(text) : NULL;
}

/* The id of a resource may have letters that HAProxy does not allow in a name. */
static const char *encode_name(const char *name)
{
	const char *text = "";

	for (const unsigned char *at = (const unsigned char *)name; *at; at++)
		text = arena_printf(
			(*at < 128 && isalnum(*at)) || strchr("-_.:", *at) ? "%s%c" : "%s_%02x",
			text, *at);
	return text;
}

static void add_backend(struct backends *list, struct backend backend)
{
	const char *name = encode_name(
		backend.vm ? backend.vm : arena_printf("%s:%s", backend.host, backend.port));
	struct backend **end = &list->first;

	for (; *end; end = &(*end)->next)
		if (strcmp((*end)->port, backend.port) == 0 &&
			strcmp((*end)->vm ? (*end)->vm : (*end)->host,
				backend.vm ? backend.vm : backend.host) == 0)
			return;
	while (words_contain(&list->names, name))
		name = arena_printf("%s:%s", name, backend.port);
	backend.name = name;
	words_add(&list->names, name);
	*end = arena_alloc(sizeof(**end));
	**end = backend;
}

/* False if the target selects no VM. */
static bool add_vms(struct backends *list, const xmlNode *cib, const struct service_target *target,
	const char *leaving)
{
	bool has_match = false;

	cib_each_primitive (vm, cib) {
		const char *id = xml_get(vm, "id"), *address;

		if (cib_kind(vm) != KIND_GUEST || !selects(*target, id))
			continue;
		has_match = true;
		if (leaving && strcmp(id, leaving) == 0)
			continue;
		address = backends_vm_address(vm);
		add_backend(list, (struct backend){ .host = address ? address : encode_name(id),
					  .port = target->port,
					  .vm = id,
					  .needs_lookup = !address });
	}
	return has_match;
}

struct backends backends_find(
	const xmlNode *cib, const struct service_settings *settings, const char *leaving)
{
	const struct words *items = service_list(settings, SERVICE_TO);
	struct backends list = { 0 };

	for (int i = 0; i < items->count; i++) {
		struct service_target target = service_target(items->word[i]);

		if (add_vms(&list, cib, &target, leaving))
			continue;
		if (target.kind == TARGET_VMS)
			words_add(&list.unmatched, target.host);
		else
			add_backend(&list, (struct backend){ .host = target.host,
						   .port = target.port,
						   .needs_lookup = target.kind == TARGET_NAME });
	}
	return list;
}
