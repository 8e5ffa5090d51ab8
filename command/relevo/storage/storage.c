// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage: a volume group with one UUID on several hosts is shared. One name with different UUIDs
 * is replicated by DRBD. A directory must be on a network or cluster file system. A VM with one
 * host has the same kinds of disks as on shared storage, in a place that only this host has.
 */
#include "storage/storage.h"

#include "cli/common.h"
#include "cluster/replica_state.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_groups.h"
#include "guest/guest_identity.h"
#include "guest/guest_kept.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "remote/host_facts.h"
#include "remote/volume.h"
#include "storage/disk_openers.h"
#include "storage/drbd/drbd_disks.h"
#include "storage/drbd/drbd_removal.h"
#include "storage/guest_users.h"
#include "storage/storage_access.h"
#include "storage/storage_directory.h"
#include "storage/storage_drbd.h"
#include "storage/storage_lvm.h"
#include "storage/storage_proof.h"

/* The only group that this host has in common with another candidate, if that is shared; or NULL.
 */
static const char *find_only_shared_group(const struct guest *guest)
{
	const struct host_facts *own = guest_nearest_host(guest);
	const char *found = NULL;

	for (int i = 0; i < own->groups; i++) {
		const char *name = own->group[i].name;
		bool is_common = false;

		for (int j = 0; j < guest->count; j++)
			is_common |=
				&guest->facts[j] != own && host_find_group(&guest->facts[j], name);
		if (is_common && (found || !guest_find_group_sharer(guest, own, name)))
			return NULL;
		if (is_common)
			found = name;
	}
	return found;
}

/* NULL: DRBD chooses among the local groups. */
static const char *choose_group(const struct guest *guest, const xmlNode *model)
{
	const char *group = guest_resource_group(model);

	if (*group && host_find_group(guest_nearest_host(guest), group))
		return group;
	return replica_list_mirrors(model).count ? NULL : find_only_shared_group(guest);
}

/* Another host that has this group of the VM's only host, even if it is off now; or NULL. */
static const char *find_sharer(const struct guest *guest, const char *group)
{
	cib_each_of_agent (vm, xmlDocGetRootElement(guest->cib), guest_agents) {
		struct words hosts = { 0 };

		if (strcmp(guest_resource_group(vm), group) == 0)
			hosts = host_list_holders(vm);
		if (hosts.count > 1 && words_contain(&hosts, guest->hosts[0]))
			return hosts.word[strcmp(hosts.word[0], guest->hosts[0]) == 0];
	}
	return guest_find_group_sharer(guest, guest->facts, group);
}

static enum exit_code refuse_shared(const struct guest *guest, const char *why)
{
	return cli_error(0, "name more hosts, or a local --volume-group or --folder",
		"'%s' needs two hosts, and not 1: %s", guest->name, why);
}

/* The group of the model, or else the only one that is not shared. Reports why it returns NULL. */
static const char *choose_local_group(const struct guest *guest, const xmlNode *model)
{
	const struct host_facts *own = guest->facts;
	struct words local = { 0 };

	for (int i = 0; i < own->groups; i++)
		if (!find_sharer(guest, own->group[i].name))
			words_add(&local, own->group[i].name);
	if (model && words_contain(&local, guest_resource_group(model)))
		return guest_resource_group(model);
	if (local.count > 1)
		cli_error(0, arena_printf("there are %s", words_join(&local, ", ")),
			"select a volume group with --volume-group=NAME");
	else if (!own->groups)
		cli_error(0, "create one with vgcreate, or name a directory with --folder",
			"'%s' has no volume group", own->host);
	else
		return local.count ? local.word[0] : own->group[0].name;
	return NULL;
}

static enum exit_code discover_local_group(struct storage_choice *ret, const struct guest *guest,
	const char *group, const xmlNode *model)
{
	const char *host = guest->hosts[0], *sharer;

	group = group ? group : choose_local_group(guest, model);
	if (!group)
		return EXIT_REFUSED;
	if (!host_find_group(guest->facts, group))
		return cli_error(0, "--volume-group=NAME names another one",
			"there is no volume group '%s' on '%s'", group, host);
	sharer = find_sharer(guest, group);
	if (sharer)
		return refuse_shared(
			guest, arena_printf("'%s' shares the volume group '%s' with '%s'", host,
				       group, sharer));
	*ret = (struct storage_choice){ .kind = &storage_lvm, .place = group };
	words_add(&ret->hosts, host);
	return EXIT_OK;
}

static enum exit_code discover_directory(struct storage_choice *ret, const struct guest *guest)
{
	enum exit_code code = storage_directory_hosts(&ret->hosts, guest, ret->place);

	if (code == EXIT_OK && guest_is_local(guest) && ret->hosts.count)
		return refuse_shared(
			guest, arena_printf("'%s' is on a shared file system", ret->place));
	return code;
}

/* The directory of a model's first disk, if that is a file; or NULL. */
static const char *find_first_directory(const struct guest *guest, const xmlNode *model)
{
	const struct vm_definition *definition = guest_resource_definition(guest, 0, model);

	vm_each_disk (disk, definition ? definition->domain : NULL)
		if (!disk.is_read_only)
			return disk.is_file && guest_place_of_path(disk.path) == GUEST_IN_FILE
				       ? arena_printf("%.*s",
						 (int)(strrchr(disk.path, '/') - disk.path),
						 disk.path)
				       : NULL;
	return NULL;
}

bool storage_has_groups(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++)
		if (guest->facts[i].groups)
			return true;
	return false;
}

/* A model's directory wins over a volume group only if the hosts share it. */
static const char *find_model_directory(const struct guest *guest, const xmlNode *model)
{
	const char *directory = find_first_directory(guest, model);
	struct words hosts = { 0 };

	if (!directory || !storage_has_groups(guest))
		return directory;
	if (!storage_is_named_by(model))
		storage_directory_hosts(&hosts, guest, directory);
	return hosts.count > 1 ? directory : NULL;
}

enum exit_code storage_discover(struct storage_choice *ret, const struct guest *guest,
	const char *directory, const char *group, const xmlNode *model)
{
	const struct host_facts *own = guest_nearest_host(guest);
	struct words sharers = { 0 };

	if (proof_check_leftovers(guest) != EXIT_OK)
		return EXIT_REFUSED;
	if (!directory && !group)
		directory = find_model_directory(guest, model);
	*ret = (struct storage_choice){ .kind = &storage_directory, .place = directory };
	if (directory)
		return discover_directory(ret, guest);
	if (guest_is_local(guest))
		return discover_local_group(ret, guest, group, model);
	ret->place = group ? group : choose_group(guest, model);
	if (ret->place)
		sharers = guest_group_hosts(guest, own, ret->place);
	ret->kind = sharers.count > 1 ? &storage_lvm : &storage_drbd;
	for (int i = 0; i < guest->count; i++) {
		const struct host_facts *facts = &guest->facts[i];

		if (ret->kind->is_shared ? words_contain(&sharers, facts->host)
			: ret->place     ? host_find_group(facts, ret->place) != NULL
					 : facts->groups > 0)
			words_add(&ret->hosts, facts->host);
	}
	return EXIT_OK;
}

const struct storage_kind *storage_of_disk(const struct guest_disk *disk)
{
	static const struct storage_kind *const kinds[] = { [GUEST_ON_MIRROR] = &storage_drbd,
		[GUEST_ON_VOLUME] = &storage_lvm,
		[GUEST_IN_FILE] = &storage_directory,
		[GUEST_ELSEWHERE] = NULL };

	return kinds[disk->place];
}

bool storage_has_files(const struct guest_disk *disk)
{
	return disk->place == GUEST_IN_FILE;
}

bool storage_is_replicated(const char *path)
{
	return guest_place_of_path(path) == GUEST_ON_MIRROR;
}

bool storage_is_device(const char *path)
{
	return storage_is_replicated(path) || guest_place_of_path(path) == GUEST_ON_VOLUME;
}

bool storage_is_named_by(const xmlNode *primitive)
{
	return replica_list_mirrors(primitive).count || *guest_resource_group(primitive);
}

/* True if the path is that of a volume in one of the hosts' groups, even if there is none. */
static bool is_volume_path(const struct guest *guest, const char *path)
{
	struct volume_id volume;

	if (!volume_parse(path, &volume))
		return false;
	for (int i = 0; i < guest->count; i++)
		if (host_find_group(&guest->facts[i], volume.group))
			return true;
	return false;
}

const char *storage_describe_left(const struct guest *guest, const struct guest_disk *disk)
{
	if (disk->place != GUEST_ELSEWHERE)
		return storage_has_files(disk) ? arena_printf("%s stays", disk->path) : NULL;
	if (is_volume_path(guest, disk->path))
		return arena_printf("%s is gone already", disk->path);
	if (*disk->path)
		return arena_printf("%s stays, because it is not a volume", disk->path);
	if (disk->read_only)
		return NULL;
	return arena_printf(
		"its disk %s stays, because it is in a libvirt pool or on the network", disk->name);
}

const struct storage_kind *storage_of_leftover(const struct guest *guest, const char *name)
{
	if (storage_lvm_find_leftover(guest, name))
		return &storage_lvm;
	return drbd_disks_find_pending_removal(guest, name) ? &storage_drbd : NULL;
}

/* An unfinished VM has no resource yet. */
const char *storage_find_store_file(const struct guest *guest)
{
	const char *path =
		guest->primitive ? cib_parameter(guest->primitive, "firmware_store") : "";
	struct domain_firmware firmware;

	if (!guest->primitive && guest_is_unfinished(guest) && guest->disks &&
		storage_has_files(guest->disk) &&
		guest_read_firmware(xmlDocGetRootElement(guest->xml), &firmware))
		return guest_firmware_file(guest->domain, guest->disk->path);
	return !storage_is_device(path) && guest_owns_file(guest, path) ? path : NULL;
}

struct removal_proof {
	const struct guest *guest;
	const struct guest_disk *only;
	bool keep;
	const char *store; /* the file of the firmware store if it is deleted, or NULL */
};

/* LVM removes a volume's snapshots with it, and a snapshot may be someone's backup. */
static enum exit_code check_snapshots(const struct guest *guest, bool keep, int host)
{
	const struct host_facts *facts = &guest->facts[host];

	guest_each_volume (volume, facts) {
		const struct host_volume *snapshot = host_find_snapshot(facts, volume);

		if (snapshot && guest_has_volume(guest, host, volume) &&
			(!guest_keeps_volume(guest, keep, host, volume) ||
				strstr(snapshot->tags, SNAPSHOT_TAG)))
			return cli_error(0, host_snapshot_hint(snapshot),
				"'%s' stays: '%s' on '%s' would be lost, because it is a snapshot of its disk",
				guest->name, snapshot->path, facts->host);
	}
	return EXIT_OK;
}

/* Without the shared mount, this host would delete another file of that name, or report one as
 * deleted that stays. */
static enum exit_code check_access(const struct guest *guest, const struct guest_disk *only)
{
	int self = guest_host_number(guest, guest->self);

	for (int i = 0; i < guest->disks && guest->primitive && self >= 0; i++) {
		const struct guest_disk *disk = &guest->disk[i];
		const char *why;

		if ((only && disk != only) || disk->read_only ||
			!guest_owns_image(guest, self, disk))
			continue;
		why = storage_access_check_writer(
			guest->primitive, guest->self, guest->self, disk->path);
		if (why)
			return cli_error(0, NULL, "cannot delete disk '%s' of '%s'%s: %s",
				disk->name, guest->name,
				only ? "" : ", which --keep-disk would leave alone", why);
	}
	return EXIT_OK;
}

/* Adds the file of the firmware store to a proof, unless another VM uses that file. */
static enum exit_code prove_store(struct removal_proof *proof)
{
	const struct guest *guest = proof->guest;
	const char *store = storage_find_store_file(guest), *why = NULL;

	if (!store || !guest_is_only_referrer(guest, store))
		return EXIT_OK;
	if (guest->primitive && guest_host_number(guest, guest->self) >= 0)
		why = storage_access_check_writer(
			guest->primitive, guest->self, guest->self, store);
	if (why)
		return cli_error(0, NULL,
			"cannot delete the firmware store of '%s', which --keep-disk would leave alone: %s",
			guest->name, why);
	proof->store = store;
	return EXIT_OK;
}

const struct removal_proof *storage_prove_removal(
	struct plan *plan, const struct guest *guest, const struct guest_disk *only, bool keep)
{
	struct removal_proof *proof = arena_alloc(sizeof(*proof));

	*proof = (struct removal_proof){ .guest = guest, .only = only, .keep = keep };
	for (int i = 0; plan && i < guest->count; i++)
		if (check_snapshots(guest, keep, i) != EXIT_OK)
			return NULL;
	if (!keep && check_access(guest, only) != EXIT_OK)
		return NULL;
	if (guest_check_disk_users(guest, only, keep ? DISKS_KEPT : DISKS_DELETED) != EXIT_OK)
		return NULL;
	if (only && guest_check_other_disks(guest, only) != EXIT_OK)
		return NULL;
	if (plan && !keep && prove_store(proof) != EXIT_OK)
		return NULL;
	if (plan && (drbd_removal_check(plan, guest, keep) != EXIT_OK ||
			    storage_lvm_check_removal(guest, keep) != EXIT_OK))
		return NULL;
	return guest_check_openers(guest, only) == EXIT_OK ? proof : NULL;
}

/*
 * Nothing may have an image open when the first disk is deleted. The VM's own QEMU has until the
 * plan has stopped it. LVM and DRBD themselves refuse to remove an open device.
 */
static void require_closed(struct plan *plan, const struct removal_proof *proof, bool has_locks)
{
	const struct guest *guest = proof->guest;

	for (int i = 0; i < guest->queried && !proof->keep; i++) {
		struct words images = { 0 };
		struct commands test;

		guest_each_disk (disk, guest) {
			struct words hosts = guest_list_disk_hosts(guest, disk->path);

			if ((!proof->only || disk == proof->only) &&
				words_contain(&hosts, guest->hosts[i]) &&
				guest_owns_image(guest, i, disk))
				words_add(&images, disk->path);
		}
		if (!images.count)
			continue;
		test = disk_require_closed(&images);
		if (*guest->on)
			plan_add_commands(plan, guest->hosts[i], test);
		else
			plan_add_check(plan, guest->hosts[i], "a disk is in use", test)
				->needs_locks = has_locks;
	}
}

/* A step and no check, because the replicator of a failed VM runs until the plan stops the VM. */
static void require_closed_store(struct plan *plan, const struct removal_proof *proof)
{
	struct words hosts = guest_list_disk_hosts(proof->guest, proof->store), store = { 0 };

	words_add(&store, proof->store);
	for (int i = 0; i < proof->guest->queried; i++)
		if (words_contain(&hosts, proof->guest->hosts[i]))
			plan_add_commands(
				plan, proof->guest->hosts[i], disk_require_closed(&store));
}

static void remove_store(struct plan *plan, const struct removal_proof *proof)
{
	struct words files[PLAN_HOSTS] = { 0 };

	for (int i = 0; i < proof->guest->count; i++)
		words_add(&files[i], proof->store);
	proof_plan_file_removal(plan, proof->guest, files, NULL, true);
}

void storage_plan_removal(struct plan *plan, const struct removal_proof *proof,
	void (*plan_storage_stop)(struct plan *plan, const struct guest *guest))
{
	drbd_removal_plan_check(plan, proof->guest, proof->keep);
	plan_storage_stop(plan, proof->guest);
	require_closed(plan, proof, true);
	if (proof->store)
		require_closed_store(plan, proof);
	/* The volumes are tagged before anything is removed. */
	storage_lvm_mark_removal(plan, proof->guest, proof->keep);
	drbd_removal_plan(plan, proof->guest);
	storage_lvm_plan_removal(plan, proof->guest, proof->keep);
	if (!proof->keep)
		storage_directory_plan_removal(plan, proof->guest, NULL);
	if (proof->store)
		remove_store(plan, proof);
}

enum exit_code storage_remove_disk(struct disk_change *change, const struct removal_proof *proof,
	const char *name, bool *ret_is_deleted)
{
	const struct storage_kind *kind = proof->only ? storage_of_disk(proof->only)
						      : storage_of_leftover(proof->guest, name);

	if (proof->only)
		require_closed(change->early, proof, false);
	return kind ? kind->remove_disk(change, name, ret_is_deleted) : EXIT_OK;
}
