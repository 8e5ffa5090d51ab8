// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * local_firmware: a child process reads the files, because they may be on a network file system
 * that hangs.
 */
#include "cluster/local_firmware.h"

#include <sys/stat.h>

#include "base/file.h"
#include "base/parallel.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"

static struct {
	const xmlNode *const *resources;
	int count;
} request;

static bool needs_reading(const xmlNode *primitive)
{
	return cib_kind(primitive) == KIND_GUEST && *cib_parameter(primitive, "config") &&
	       !*cib_parameter(primitive, "firmware_store");
}

/* True if the cluster mounts a file system there for the VM, on whichever node runs it. */
static bool is_mounted_for(const xmlNode *primitive, const char *path)
{
	cib_each_of_agent (mount, xmlDocGetRootElement(primitive->doc), mount_agents)
		if (file_is_below(arena_printf("%s/", path), cib_parameter(mount, "directory")) &&
			constraints_need(primitive, mount))
			return true;
	return false;
}

/* The file may not exist on this node, so its nearest directory counts. */
static bool is_local(const xmlNode *primitive, const char *path)
{
	auto_free char *real = NULL;
	char nearest[PATH_MAX], *slash;
	struct stat status;

	snprintf(nearest, sizeof(nearest), "%s", path);
	while (lstat(nearest, &status) < 0 && (slash = strrchr(nearest, '/')) && slash != nearest)
		*slash = '\0';
	real = realpath(nearest, NULL);
	return real && virt_is_on_system(real) && !is_mounted_for(primitive, path) &&
	       !is_mounted_for(primitive, real);
}

static int inspect_guest(const xmlNode *primitive)
{
	size_t size;
	auto_free char *text = file_text(cib_parameter(primitive, "config"), DOMAIN_XML_MAX, &size);
	struct domain_firmware firmware;
	int found = LOCAL_FIRMWARE_NONE;

	if (!text || domain_firmware_parse(text, size, &firmware) < 0)
		return found;
	if (firmware.has_variables && !firmware.variables_are_no_file &&
		is_local(primitive, *firmware.variables ? firmware.variables : DOMAIN_NVRAM_FOLDER))
		found |= LOCAL_FIRMWARE_VARIABLES;
	if (firmware.has_varstore)
		found |= LOCAL_FIRMWARE_VARIABLES;
	if (*firmware.tpm && is_local(primitive, firmware.tpm))
		found |= LOCAL_FIRMWARE_TPM;
	return found;
}

static void inspect_all(int number, void *result)
{
	unsigned char *found = result;

	(void)number;
	for (int i = 0; i < request.count; i++)
		cib_each_part (part, request.resources[i])
			if (needs_reading(part))
				found[i] |= inspect_guest(part);
}

/* Marks the resources that have to be read. Returns false if there are none. */
static bool mark_unknown(unsigned char found[])
{
	bool any = false;

	for (int i = 0; i < request.count; i++)
		cib_each_part (part, request.resources[i])
			if (needs_reading(part)) {
				found[i] = LOCAL_FIRMWARE_UNKNOWN;
				any = true;
			}
	return any;
}

unsigned char *local_firmware_find(
	const xmlNode *const resources[], int count, const struct deadline *deadline)
{
	static const char *const guards[] = { "local-firmware" };
	unsigned char *found = arena_alloc((size_t)count);
	int error = 0;

	request.resources = resources;
	request.count = count;
	if (!mark_unknown(found))
		return found;
	memset(found, 0, (size_t)count);
	if (parallel_guarded(inspect_all, 1, found, (size_t)count, guards, &error, deadline) < 0 ||
		error)
		mark_unknown(found);
	return found;
}

const char *local_firmware_explain(enum local_firmware found)
{
	static const char *const reasons[] = {
		[LOCAL_FIRMWARE_NONE] = "",
		[LOCAL_FIRMWARE_VARIABLES] = "its UEFI variables are not replicated",
		[LOCAL_FIRMWARE_TPM] = "its TPM is not replicated",
		[LOCAL_FIRMWARE_BOTH] = "its TPM and UEFI variables are not replicated",
		[LOCAL_FIRMWARE_UNKNOWN] = "reading its definition has timed out",
	};

	return reasons[found];
}
