// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_volumes: the LVM tag of a volume names the VM that owns it. */
#include "verbs/restore/restore_volumes.h"

#include <libxml/tree.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cluster/cluster_tools.h"
#include "guest/hypervisor.h"
#include "guest/shared_volumes.h"
#include "remote/volume_hold.h"
#include "verbs/restore/restore_use.h"

#define LVM_TIMEOUT_MS 60000
#define CIB_TIMEOUT_MS 60000

static bool is_below(const char *path, const char *directory)
{
	return strncmp(path, directory, strlen(directory)) == 0;
}

/* An inactive volume has no device, so a file would be created under its name. */
static enum exit_code check_target(const struct restore *restore, const struct guest_xml_disk *disk)
{
	const char *own = restore->is_clustered ? restore->present->uuid : restore->guest.uuid;
	const char *hint = arena_printf("%s=PLACE restores it elsewhere", disk->name);
	struct deadline deadline = deadline_in(LVM_TIMEOUT_MS);
	char uuid[37], why[REASON_MAX];

	if (!is_below(disk->place, "/dev/") || is_below(disk->place, "/dev/shm/") ||
		is_below(disk->place, "/dev/drbd"))
		return EXIT_OK;
	if (shared_volumes_find_vm(disk->place, &deadline, uuid, why) < 0)
		return cli_error(0, hint, "cannot tell whose volume '%s' is: %s", disk->place, why);
	if (*uuid && strcmp(uuid, own) != 0)
		return cli_error(0, hint,
			"cannot restore disk '%s' to '%s': the volume belongs to the VM with UUID %s",
			disk->name, disk->place, uuid);
	if (!disk->block && strchr(disk->place + strlen("/dev/"), '/') &&
		access(disk->place, F_OK) < 0)
		return cli_error(0, hint,
			"cannot restore disk '%s' to '%s': there is no such device", disk->name,
			disk->place);
	return EXIT_OK;
}

static bool uses_devices(const struct storage_user *user)
{
	for (const struct storage_use *use = user->uses; use; use = use->next)
		if (is_below(use->path, "/dev/") && !is_below(use->path, "/dev/drbd"))
			return true;
	return false;
}

/* Neither a shared volume nor any disk of a Xen VM has a lock that would make its start fail. */
static enum exit_code read_resource(
	const struct restore *restore, long timeout_ms, const char **ret_group, bool *ret_needs_ban)
{
	struct deadline deadline = deadline_in(timeout_ms);
	const xmlNode *primitive;
	char why[REASON_MAX];
	xmlDoc *cib;

	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0)
		return cli_error(0, "wait until it answers", "cannot read resource '%s': %s",
			restore->resource, why);
	primitive = cib_find_primitive(xmlDocGetRootElement(cib), restore->resource);
	if (primitive && uses_devices(restore->present))
		*ret_group = arena_printf("%s", cib_parameter(primitive, "volume_group"));
	if (primitive)
		*ret_needs_ban = **ret_group || hypervisor_of_uri(hypervisor_resource_uri(
							primitive)) == &hypervisor_xen;
	xmlFreeDoc(cib);
	return EXIT_OK;
}

static enum exit_code hold(struct restore *restore, const char *group, long timeout_ms)
{
	struct deadline deadline;

	if (volume_hold_begin(restore->resource, restore->present->uuid, group) != EXIT_OK)
		return EXIT_REFUSED;
	deadline = deadline_in(CIB_TIMEOUT_MS + timeout_ms);
	/* Someone may have started the VM just before the ban. */
	if (restore_check_cluster(restore, &deadline) != EXIT_OK)
		return EXIT_REFUSED;
	return *group ? volume_hold_activate(restore->guest.name) : EXIT_OK;
}

enum exit_code restore_hold_volumes(struct restore *restore, long timeout_ms)
{
	enum exit_code code = EXIT_OK;
	const char *group = "";
	bool needs_ban = false;

	for (int i = 0; code == EXIT_OK && i < restore->guest.count; i++)
		code = check_target(restore, &restore->guest.disks[i]);
	if (code == EXIT_OK && restore->is_clustered)
		code = read_resource(restore, timeout_ms, &group, &needs_ban);
	return code == EXIT_OK && needs_ban ? hold(restore, group, timeout_ms) : code;
}
