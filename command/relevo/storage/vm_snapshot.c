// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vm_snapshot: a snapshot is made below DRBD, but only read from there. A merge on one host would
 * leave different replicas that are both UpToDate.
 */
#include "storage/vm_snapshot.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "storage/guest_users.h"
#include "storage/replica_proof.h"

#define BACKUP_HINT "relevo backup and relevo restore work there"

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
		.mirror = volume ? drbd_volume_resource(volume) : NULL,
		.written = volume ? drbd_volume_resource(volume) : device };
	for (int i = 0; i < guest->count; i++)
		part->origin[i] = host_find_volume(
			&guest->facts[i], volume ? find_backing(guest, i, volume) : device);
}

enum exit_code vm_snapshot_find_parts(const struct guest *guest, struct snapshot_parts *ret)
{
	const char *store = cib_parameter(guest->primitive, "firmware_store");

	if (guest_check_disk_users(guest, NULL, DISKS_OVERWRITTEN) != EXIT_OK)
		return EXIT_REFUSED;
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

static bool prove_replicas(const struct guest *guest, const struct snapshot_part *part,
	enum replica_purpose purpose, const char *kept)
{
	struct replica_request request = replica_request_for(guest, purpose, part->mirror, kept);

	return replica_prove(NULL, &request);
}

enum exit_code vm_snapshot_check_part(const struct guest *guest, const struct snapshot_part *part)
{
	const char *refusal = arena_printf("'%s' cannot have a snapshot", guest->name);
	const char *protocol;

	for (int i = 0; i < guest->count; i++)
		if (!part->origin[i])
			return cli_error(0, BACKUP_HINT,
				"%s: on %s, its %s ('%s') is not on an LVM volume", refusal,
				guest->hosts[i], vm_snapshot_title(part), part->device);
	if (!part->mirror)
		return guest_has_private_disks(guest)
			       ? EXIT_OK
			       : cli_error(0, BACKUP_HINT,
					 "%s: its %s is in the shared volume group '%s', where LVM snapshots are unsafe",
					 refusal, vm_snapshot_title(part), part->origin[0]->group);
	if (!prove_replicas(guest, part, REPLICA_SNAPSHOT, guest->all))
		return EXIT_REFUSED;
	protocol = drbd_config_option(
		drbd_config_find(guest->facts->drbd, part->mirror), "net", "protocol");
	if (*guest->on && *protocol && strcasecmp(protocol, "C") != 0)
		return cli_error(0, "stop the VM first",
			"%s while it runs: with protocol %s, the peer of '%s' may lag behind",
			refusal, protocol, part->mirror);
	return EXIT_OK;
}

/* LVM proves whose snapshot a volume is, and the tag that it was made for this VM. */
static const char *find_source(
	const struct guest *guest, int host, const struct host_volume *origin, long long time)
{
	const struct host_volume *source =
		origin ? host_find_volume(&guest->facts[host], vm_snapshot_volume(origin, time))
		       : NULL;

	return source && vm_snapshot_has_tag(guest, source) &&
			       strcmp(source->origin, basename(origin->path)) == 0
		       ? source->path
		       : NULL;
}

enum exit_code vm_snapshot_find_sources(const struct guest *guest, int host,
	struct snapshot_record record, struct snapshot_parts *parts)
{
	int count = 0;

	for (struct snapshot_part *part = parts->each; part < parts->each + parts->count; part++) {
		part->source = find_source(guest, host, part->origin[host], record.time);
		if (!part->source)
			continue;
		if (part->mirror &&
			!prove_replicas(guest, part, REPLICA_ROLLBACK, guest->hosts[host]))
			return EXIT_REFUSED;
		count++;
	}
	if (count && count == record.volumes)
		return EXIT_OK;
	return cli_error(0, "try its other host",
		"this host has only %d of the %d volumes of the snapshot of '%s'", count,
		record.volumes, guest->name);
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
