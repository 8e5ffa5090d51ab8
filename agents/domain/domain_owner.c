// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_owner: reads libvirt's status files, so it needs no running libvirt daemon. */
#include "domain_owner.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/process.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "domain_helper.h"
#include "guest/guest_status.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "ocf/agent.h"

/* A status file holds the definition, of up to 1 MiB, and libvirt's own data. */
#define STATUS_FILE_MAX ((size_t)4 * 1024 * 1024)

#define STATE_PREFIX "domain-"
/* The state of a call from a shell, which is no resource. */
#define STATE_OF_SHELL STATE_PREFIX "default"
/* So much of a resource's id is in the name of its state, even if that ends with a checksum. */
#define ID_KEPT ((int)(sizeof(((struct call *)NULL)->state) - 18 - strlen(STATE_PREFIX)))

/* Resources that have the same file or name as a parameter are meant to be the same VM. */
#define RIVAL_XPATH                                                                                \
	"/cib/configuration/resources//primitive[substring(@id,1,%d)='%.*s']"                      \
	"[not(instance_attributes/nvpair[@value=%c%s%c][@value!=''][@name!='mirrors'])]"

const char *domain_status_directory(const char *uri)
{
	if (qemu_is_here(uri))
		return DOMAIN_STATUS_DIR;
	return xen_is_here(uri) ? DOMAIN_STATUS_XEN : NULL;
}

enum guest_tag_owner domain_read_tag(
	const struct domain *vm, const char *state, struct guest_tag *ret)
{
	const char *directory = domain_status_directory(vm->uri);
	auto_free char *xml = NULL;
	char path[PATH_MAX];
	size_t size;

	if (!directory)
		return GUEST_TAG_NONE;
	snprintf(path, sizeof(path), "%s/%s.xml", directory, vm->name);
	xml = file_text(path, STATUS_FILE_MAX, &size);
	return xml ? guest_tag_read(xml, size, state, ret) : GUEST_TAG_NONE;
}

static bool has_value(const struct state *state, const char *key, const char *wanted)
{
	char value[DOMAIN_NAME_MAX];

	return state_get(state, key, value, sizeof(value)) && strcmp(value, wanted) == 0;
}

bool domain_any_state(bool (*matches)(const char *name, const void *data), const void *data)
{
	DIR *directory = opendir(STATE_DIR);
	const struct dirent *entry;
	bool found = false;

	if (!directory)
		return false;
	while (!found && (entry = readdir(directory)))
		found = strncmp(entry->d_name, STATE_PREFIX, strlen(STATE_PREFIX)) == 0 &&
			matches(entry->d_name, data);
	closedir(directory);
	return found;
}

static bool remembers_vm(const char *name, const void *data)
{
	const struct domain *vm = data;
	char text[PROCESS_TEXT_MAX];
	struct state state;

	/* The record of a helper has no URI. */
	if (strncmp(name, STATE_PREFIX, strlen(STATE_PREFIX)) != 0 ||
		state_load(&state, name) < 0 || !state_get(&state, "uri", text, sizeof(text)))
		return false;
	if (!vm->evidence.local)
		return has_value(&state, "uri", vm->uri) && has_value(&state, "name", vm->name);
	if (vm->process.pid)
		process_format(&vm->process, text);
	else
		snprintf(text, sizeof(text), "%d", vm->xen);
	return has_value(&state, vm->process.pid ? "process" : "xen", text);
}

bool domain_is_managed(const struct domain *vm)
{
	return domain_any_state(remembers_vm, vm);
}

/* The value of the parameter that selects the VM. */
static const char *find_selector(const struct domain_claim *claim)
{
	if (claim->config)
		return claim->config;
	if (claim->uuid)
		return claim->uuid;
	return claim->name ? claim->name : "";
}

/* As domain_check_owner(), against the resource whose state is called `rival`. */
static int check_rival(struct domain *vm, const struct domain_claim *claim, const char *rival,
	const struct deadline *deadline)
{
	const char *selector = find_selector(claim), *id;
	int quote = strchr(selector, '"') ? '\'' : '"', length, r;
	char xpath[2 * PATH_MAX];
	const char *argv[] = { PACEMAKER_CIB, "--xpath", xpath, NULL };
	struct pacemaker_call query = { .argv = argv };

	if (strncmp(rival, STATE_PREFIX, strlen(STATE_PREFIX)) != 0 ||
		strcmp(rival, STATE_OF_SHELL) == 0)
		return 1;
	id = rival + strlen(STATE_PREFIX);
	length = (int)strcspn(id, ":'"); /* without the number of a clone instance */
	snprintf(xpath, sizeof(xpath), RIVAL_XPATH, ID_KEPT, length < ID_KEPT ? length : ID_KEPT,
		id, quote, strchr(selector, quote) ? "" : selector, quote);
	r = pacemaker_run(&query, deadline_within_part(deadline, 2), NULL);
	if (r == PACEMAKER_NO_SUCH)
		return 1;
	if (r != PACEMAKER_DONE && r != PACEMAKER_AWAY && r != -ENOENT)
		return domain_fail(vm, -EIO, "it may belong to resource '%s': %s", id, query.why);
	snprintf(vm->owner, sizeof(vm->owner), "%.255s", id);
	return 0;
}

static bool is_heir(const char *name)
{
	struct state state;

	return state_load(&state, name) == 0 && has_value(&state, "inherited", "1");
}

static int check_other_states(struct domain *vm, const struct domain_claim *claim,
	const char *state, bool only_heirs, const struct deadline *deadline)
{
	DIR *directory = opendir(STATE_DIR);
	const struct dirent *entry;
	int r = 1;

	if (!directory)
		return 1;
	while (r == 1 && (entry = readdir(directory)))
		if (strcmp(entry->d_name, state) != 0 && remembers_vm(entry->d_name, vm) &&
			(!only_heirs || is_heir(entry->d_name)))
			r = check_rival(vm, claim, entry->d_name, deadline);
	closedir(directory);
	return r;
}

/*
 * Our tag may be that of an earlier resource with this id, which has been renamed. If this is that
 * resource, now an orphan, its stop must still end the VM, or it could not release the disks.
 */
static int check_heirs(struct domain *vm, const struct domain_claim *claim, const char *state,
	const struct deadline *deadline)
{
	static const struct domain_claim any = { 0 };
	int r = check_other_states(vm, claim, state, true, deadline);
	struct domain copy = *vm;

	if (r != 0 || check_rival(&copy, &any, state, deadline) == 0)
		return r;
	vm->owner[0] = '\0';
	return 1;
}

int domain_check_owner(struct domain *vm, const struct domain_claim *claim, const char *state,
	bool is_known, const struct deadline *deadline)
{
	struct guest_tag tag;
	enum guest_tag_owner tagged;
	int r = 1;

	if ((is_known && vm->inherited) || strcmp(state, STATE_OF_SHELL) == 0)
		return 1;
	tagged = domain_read_tag(vm, state, &tag);
	if (tagged == GUEST_TAG_OTHER)
		r = check_rival(vm, claim, tag.resource, deadline);
	if (tagged == GUEST_TAG_OURS && !claim->recurring)
		r = check_heirs(vm, claim, state, deadline);
	else if (tagged != GUEST_TAG_OURS && r == 1 && !is_known)
		r = check_other_states(vm, claim, state, false, deadline);
	vm->inherited = r == 1 && tagged == GUEST_TAG_OTHER;
	/* A slow CIB must not fail the monitor of a VM that the resource has had so far. */
	return r < 0 && is_known ? 1 : r;
}
