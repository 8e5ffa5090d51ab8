// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vm_snapshot: a snapshot is made below DRBD, but only read from there. A merge on one host would
 * leave different replicas that are both UpToDate.
 */
#include "storage/vm_snapshot.h"

#include "cib/constraint_lookup.h"
#include "cli/common.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/guest_steps.h"
#include "guest/hypervisor.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "storage/guest_users.h"
#include "storage/remaining_replica.h"
#include "storage/storage_proof.h"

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
	guest_each_replica (replica, guest)
		if (replica->host == &guest->facts[host] &&
			strcmp(replica->mirror, drbd_volume_resource(volume)) == 0 &&
			replica->number == atoi(xml_get(volume, "vnr")))
			return replica->backing;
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

	if (guest_check_disk_users(guest, NULL, DISKS_OVERWRITTEN) != EXIT_OK)
		return EXIT_REFUSED;
	ret->count = 0;
	guest_each_disk (disk, guest)
		if (!disk->read_only && !disk->own)
			add_part(guest, ret, disk->name, disk->path);
	if (!ret->count)
		return cli_error(0, NULL, "'%s' has no writable disk", guest->name);
	if (*store)
		add_part(guest, ret, NULL, store);
	return EXIT_OK;
}

enum exit_code vm_snapshot_check_part(const struct guest *guest, const struct snapshot_part *part)
{
	const char *refusal = arena_printf("'%s' cannot have a snapshot", guest->name);
	struct replica_request request;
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
	request = replica_request_for(guest, REPLICA_SNAPSHOT, part->mirror, guest->all);
	if (!replica_prove(NULL, &request))
		return EXIT_REFUSED;
	protocol = drbd_config_option(
		drbd_config_find(guest->facts->drbd, part->mirror), "net", "protocol");
	if (*guest->on && *protocol && strcasecmp(protocol, "C") != 0)
		return cli_error(0, "stop the VM first",
			"%s while it runs: with protocol %s, the peer of '%s' may lag behind",
			refusal, protocol, part->mirror);
	return EXIT_OK;
}

/* Each chunk of 64 KiB needs 16 bytes of metadata, and the header and the ends need four chunks. */
long long vm_snapshot_size(const struct host_facts *facts, const struct host_volume *origin)
{
	return guest_round_to_extents(host_find_group(facts, origin->group),
		origin->size + origin->size / 4096 + (256 << 10));
}

void vm_snapshot_plan_volumes(struct plan *plan, const struct guest *guest,
	const struct snapshot_parts *parts, long long now)
{
	struct guest_steps steps = { 0 };
	struct words counted = { 0 };

	for (const struct snapshot_part *part = parts->each; part < parts->each + parts->count;
		part++) {
		words_add(&counted, part->mirror ? part->mirror : part->device);
		for (int i = 0; i < guest->count; i++)
			shell_add(&steps.run[i], "relevo_create_vm_snapshot %s %s %s %lld",
				guest->uuid, part->origin[i]->path,
				basename(vm_snapshot_volume(part->origin[i], now)),
				vm_snapshot_size(&guest->facts[i], part->origin[i]));
	}
	plan_add_step(plan, guest->all, "relevo_note_writes %s %p", guest->uuid, &counted)->title =
		"checking the disks";
	guest_plan_steps(plan, guest, &steps, "creating the LVM snapshots", false);
	plan_add_step(plan, guest->all, "relevo_check_no_writes %s %p", guest->uuid, &counted)
		->title = "checking that they are of one instant";
}

/* While a disk is incomplete, the snapshot may be the only good copy, and a new one would be bad.
 */
struct commands vm_snapshot_prove_deletion(struct plan *plan, const struct guest *guest)
{
	struct commands checks = shell_command("relevo_check_cib_lacks %s %s",
		arena_printf("//rsc_location[@rsc='%s'][starts-with(@id,'" CONSTRAINT_INCOMPLETE
			     "')]",
			guest->id),
		"a restore or a rollback has not finished (relevo status shows how to finish it)");

	plan_add_check(plan, guest->self, "the snapshot cannot be changed", checks)->needs_locks =
		true;
	proof_require_same_guest(plan, guest);
	return shell_command("relevo_delete_vm_snapshot %s " SNAPSHOT_DIRECTORY, guest->uuid);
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
