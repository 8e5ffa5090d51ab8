// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vm_snapshot: a snapshot is made below DRBD, but only read from there. A merge on one host would
 * leave different replicas that are both UpToDate.
 */
#include "storage/vm_snapshot.h"

#include <stdlib.h>
#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "guest/drbd_config.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "storage/guest_users.h"

enum exit_code vm_snapshot_check_guest(const struct guest *guest)
{
	if (!guest->primitive)
		return cli_error(0, "relevo status lists them", "the cluster has no guest '%s'",
			guest->name);
	if (!guest->count)
		return cli_error(0, "relevo status shows the nodes", "no host of '%s' is online",
			guest->name);
	if (guest_has_xl_file(guest, guest->primitive) || !guest->xml || !*guest->uuid)
		return cli_error(0, "relevo backup works without one",
			"a snapshot of '%s' needs a libvirt definition with a <uuid> in '%s'",
			guest->name, guest->file);
	if (guest_is_unfinished(guest))
		return cli_error(0, "relevo status shows how to finish it",
			"relevo add has not finished for '%s'", guest->name);
	return guest_check_own_definition(guest);
}

static const char *find_backing(const struct guest *guest, int host, const xmlNode *volume)
{
	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];

		if (replica->host == &guest->facts[host] &&
			strcmp(replica->mirror, drbd_volume_resource(volume)) == 0 &&
			replica->number == atoi(xml_get(volume, "vnr")))
			return replica->backing;
	}
	return "";
}

static void add_part(const struct guest *guest, struct snapshot_parts *parts, const char *name,
	const char *device)
{
	const xmlNode *volume = guest_find_drbd_volume(guest, device);
	struct snapshot_part *part = &parts->each[parts->count++];

	*part = (struct snapshot_part){ .name = name,
		.device = device,
		.mirror = volume ? drbd_volume_resource(volume) : NULL };
	for (int i = 0; i < guest->count; i++)
		part->origin[i] = host_find_volume(
			&guest->facts[i], volume ? find_backing(guest, i, volume) : device);
}

enum exit_code vm_snapshot_find_parts(const struct guest *guest, struct snapshot_parts *ret)
{
	const char *store = cib_parameter(guest->primitive, "firmware_store");
	const char *user = guest_find_disk_user(guest, NULL);

	if (user)
		return cli_error(0, "a rollback would overwrite its data too",
			"'%s' uses a disk of '%s'", user, guest->name);
	ret->count = 0;
	for (int i = 0; i < guest->disks; i++)
		if (!guest->disk[i].read_only && !guest->disk[i].own)
			add_part(guest, ret, guest->disk[i].name, guest->disk[i].path);
	if (!ret->count)
		return cli_error(0, NULL, "'%s' has no writable disk", guest->name);
	if (*store)
		add_part(guest, ret, NULL, store);
	return EXIT_OK;
}

const char *vm_snapshot_title(const struct snapshot_part *part)
{
	return part->name ? arena_printf("disk %s", part->name) : "firmware store";
}

const char *vm_snapshot_volume(const struct host_volume *origin, long long time)
{
	return arena_printf("%s.snap-%lld", origin->path, time);
}

const char *vm_snapshot_definition(const char *uuid, long long time)
{
	return arena_printf(SNAPSHOT_DIRECTORY "/%s-%lld.xml", uuid, time);
}

bool vm_snapshot_has_tag(const struct guest *guest, const struct host_volume *volume)
{
	return strstr(volume->tags, arena_printf(SNAPSHOT_TAG "%s", guest->uuid));
}
