// SPDX-License-Identifier: GPL-2.0-or-later
/* vm_hold: decides what is held, and volume_hold.c holds it. */
#include "storage/vm_hold.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/allow_list.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "drbd/drbd.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "remote/volume_hold.h"

#define CIB_TIMEOUT_MS 60000

/* The volume group in which the VM's volumes are activated, or "". */
static const char *find_group(const struct vm_hold *hold)
{
	bool has_volumes = !hold->user;

	for (const struct storage_use *use = hold->user ? hold->user->uses : NULL; use;
		use = use->next)
		has_volumes |= guest_place_of_path(use->path) == GUEST_ON_VOLUME;
	return has_volumes ? guest_resource_group(hold->primitive) : "";
}

static struct hold_replicas list_replicas(const struct vm_hold *hold)
{
	return hold->writes ? hold_replicas_of(hold->primitive) : (struct hold_replicas){ 0 };
}

/* Someone may have started the VM just before the ban. */
static enum exit_code check_stopped(const struct vm_hold *hold)
{
	session_within(CIB_TIMEOUT_MS + cli_options.timeout);
	xmlDoc *monitor = session_monitor();

	if (!monitor)
		return cli_error(0, "wait until it answers",
			"cannot tell whether '%s' is stopped: %s", hold->name, session_why());
	if (!status_stays_stopped(monitor_status(monitor), xml_get(hold->primitive, "id")))
		return cli_error(0, NULL, "someone has started '%s' meanwhile", hold->name);
	return EXIT_OK;
}

enum exit_code vm_hold_begin(const struct vm_hold *hold)
{
	struct hold_replicas replicas = list_replicas(hold);

	if (volume_hold_begin(xml_get(hold->primitive, "id"), hold->uuid, find_group(hold),
		    &replicas) != EXIT_OK ||
		check_stopped(hold) != EXIT_OK)
		return EXIT_REFUSED;
	return volume_hold_activate(hold->name);
}

enum exit_code vm_hold_check(const struct vm_hold *hold, const struct words *devices)
{
	struct hold_replicas replicas = list_replicas(hold);

	return hold_replicas_check(&replicas, devices);
}

/*
 * Files and DRBD devices that are primary need no ban. Neither a shared volume nor any disk of a
 * Xen VM has a lock that would make a start fail.
 */
bool vm_hold_can_be_omitted(const struct vm_hold *hold)
{
	struct hold_replicas replicas = list_replicas(hold);
	char why[REASON_MAX];

	if (*find_group(hold) ||
		hypervisor_of_uri(hypervisor_resource_uri(hold->primitive)) == &hypervisor_xen ||
		cluster_check_quorum(why) != -ENOLINK)
		return false;
	hold_replicas_skip_primaries(&replicas);
	return !replicas.names.count;
}

bool vm_hold_is_needed_to_read(const xmlNode *primitive, bool is_running, const char *path)
{
	bool has_group = *guest_resource_group(primitive), is_local;
	struct stat info;

	if (!primitive)
		return false;
	is_local = allow_list_local_host(primitive);
	if (is_local ? is_running || !has_group
		     : cib_count_nodes(xmlDocGetRootElement(primitive->doc)) <= 1 && !has_group)
		return false;
	if (stat(path, &info) < 0)
		return has_group;
	return S_ISBLK(info.st_mode) && major(info.st_rdev) != DRBD_MAJOR;
}
