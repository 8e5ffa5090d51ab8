// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_users: tells the uses of a VM's disks that are its own from those of others. */
#include "storage/guest_users.h"

#include "cib/node_verdict.h"
#include "cli/common.h"
#include "guest/guest.h"
#include "guest/guest_identity.h"
#include "guest/guest_kept.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "remote/host_facts.h"
#include "remote/volume.h"
#include "storage/disk_openers.h"

/* The paths of a VM's disks on one host. */
struct disk_paths {
	struct words all;
	struct words lost; /* those whose data is deleted or overwritten */
};

/* The hosts are in the order of the VM's. The result is kept until the VM is read again. */
static const struct storage_users *read_users(const struct guest *guest)
{
	struct storage_users *users = guest->users;

	if (users->hosts)
		return users;
	users->self = guest->self;
	users->cib = xmlDocGetRootElement(guest->cib);
	for (int i = 0; i < guest->queried; i++) {
		struct storage_host *host =
			storage_users_add(users, guest->hosts[i], guest->reply[i]);

		if (i >= guest->count && guest->silence[i]) {
			host->places.is_silent = true;
			host->places.failure = guest->silence[i];
		}
		users->hosts = users->hosts ? users->hosts : host;
	}
	return users;
}

/* False for the VM itself, and for a resource that never runs on the host with its local disks. */
static bool is_other_user(const struct storage_user *user, const void *data)
{
	const struct guest *guest = data;
	const xmlNode *primitive;

	if (user->source == STORAGE_BY_DRBD)
		return !guest_has_mirror(guest, user->id);
	if (user->source == STORAGE_BY_XL)
		return !guest_is_own_xl_file(guest, user->text, user->name, user->uuid);
	if (user->source == STORAGE_BY_LIBVIRT)
		return !guest_is_own_definition(guest, user->text, strlen(user->text));
	primitive = cib_find_primitive(xmlDocGetRootElement(guest->cib), user->id);
	return primitive != guest->primitive &&
	       (user->has_definition || !guest_has_private_disks(guest) ||
		       node_verdict_lasting(primitive, guest->hosts[0]) != NODE_BANNED);
}

static void add_path(struct disk_paths *paths, const char *path, bool is_lost)
{
	if (*path)
		words_add_once(&paths->all, path);
	if (*path && is_lost)
		words_add(&paths->lost, path);
}

static bool is_mirror_in_scope(const struct guest_disk *only, const char *mirror)
{
	return !only || (only->place == GUEST_ON_MIRROR && strcmp(only->mirror, mirror) == 0);
}

/* Adds the replicas and volumes that one of the VM's own hosts has. */
static void add_host_paths(struct disk_paths *paths, const struct guest *guest, int host,
	const struct guest_disk *only, enum disk_fate fate)
{
	const struct host_facts *facts = &guest->facts[host];

	guest_each_replica (replica, guest) {
		if (replica->host != facts || !is_mirror_in_scope(only, replica->mirror))
			continue;
		add_path(paths, arena_printf("/dev/drbd%d", replica->minor), true);
		add_path(paths, replica->backing, fate == DISKS_OVERWRITTEN);
	}
	guest_each_volume (volume, facts) {
		bool is_in_scope = !only;

		for (int j = 0; j < paths->all.count; j++)
			is_in_scope |= volume_same(paths->all.word[j], volume->path);
		if (is_in_scope && guest_has_volume(guest, host, volume))
			add_path(paths, volume->path,
				!guest_keeps_volume(guest, fate == DISKS_KEPT, host, volume));
	}
}

static struct disk_paths list_paths(
	const struct guest *guest, int host, const struct guest_disk *only, enum disk_fate fate)
{
	struct disk_paths paths = { 0 };

	guest_each_disk (disk, guest)
		if ((!only || disk == only) && (!disk->read_only || disk->own))
			add_path(&paths, disk->path,
				fate == DISKS_OVERWRITTEN ||
					(fate == DISKS_DELETED &&
						(guest_owns_image(guest, host, disk) ||
							(host >= guest->count &&
								disk->place == GUEST_ON_VOLUME))));
	for (int i = 0; i < guest->mirrors; i++)
		if (is_mirror_in_scope(only, guest->mirror[i]))
			add_path(&paths, arena_printf(STORAGE_DRBD_PREFIX "%s", guest->mirror[i]),
				true);
	if (host < guest->count)
		add_host_paths(&paths, guest, host, only, fate);
	return paths;
}

/* A disk that stays may still be the backing file of an image, or the disk of a DRBD resource. */
static bool is_harmed(
	const struct storage_use *use, const char *path, const struct disk_paths *paths)
{
	bool is_drbd = use->user->source == STORAGE_BY_DRBD;

	return words_contain(&paths->lost, path) ||
	       (!is_drbd && !use->is_indirect && volume_same(use->path, path));
}

/*
 * True if the VM needs the disk that it is to lose for something else, such as the base of another
 * disk. The running disks of a Xen VM may have other names than in its definition.
 */
static bool is_further_use(const struct storage_use *use, const struct guest_disk *lost)
{
	if (use->user->source == STORAGE_BY_XL || use->user->source == STORAGE_BY_DRBD)
		return false;
	return *use->target ? strcmp(use->target, lost->name) != 0 : use->is_mention;
}

static bool is_name_of(const struct guest *guest, const struct guest_disk *disk, const char *path)
{
	guest_each_replica (replica, guest)
		if (is_mirror_in_scope(disk, replica->mirror) && disk->number == replica->number &&
			(strcmp(path, arena_printf("/dev/drbd%d", replica->minor)) == 0 ||
				volume_same(path, replica->backing)))
			return true;
	return strcmp(path, disk->path) == 0;
}

static const struct storage_use *find_use(const struct guest *guest, const struct guest_disk *only,
	enum disk_fate fate, const char **ret_path)
{
	const struct storage_users *users = read_users(guest);
	struct disk_paths *paths = arena_alloc((size_t)guest->queried * sizeof(*paths));
	struct storage_host *host = users->hosts;
	struct words all = { 0 };

	for (int i = 0; i < guest->queried; i++) {
		paths[i] = list_paths(guest, i, only, fate);
		for (int j = 0; j < paths[i].all.count; j++)
			words_add(&all, paths[i].all.word[j]);
	}
	if (all.count)
		storage_users_locate(users, &all);
	for (; host; host = host->next, paths++)
		for (int j = 0; j < paths->all.count; j++) {
			const struct storage_use *use = NULL;
			bool is_lost_disk = only && fate == DISKS_DELETED &&
					    is_name_of(guest, only, paths->all.word[j]);

			*ret_path = paths->all.word[j];
			while ((use = storage_next_use(host, *ret_path, use)))
				if (is_harmed(use, *ret_path, paths) &&
					(is_other_user(use->user, guest) ||
						(is_lost_disk && is_further_use(use, only))))
					return use;
		}
	return NULL;
}

static const char *name_user(const struct storage_user *user)
{
	return user->source == STORAGE_BY_XL && *user->name ? user->name : user->id;
}

const char *guest_find_disk_user(const struct guest *guest, const struct guest_disk *only)
{
	const char *path;
	const struct storage_use *use = find_use(guest, only, DISKS_OVERWRITTEN, &path);

	return use ? name_user(use->user) : NULL;
}

static enum exit_code refuse_use(const struct guest *guest, const struct storage_use *use,
	const char *path, enum disk_fate fate)
{
	const char *user = name_user(use->user);

	if (!is_other_user(use->user, guest))
		return cli_error(0, "remove that use first, or qemu-img rebase it",
			"'%s' itself still uses '%s', in %s", guest->name, path,
			*use->target ? arena_printf("its disk %s", use->target)
				     : "another setting");
	if (use->user->source == STORAGE_BY_XL && !use->is_indirect)
		return cli_error(0,
			"remove that first, or move its xl file out of /etc/xen if that is obsolete",
			"'%s' uses its disk, too: %s on '%s' has '%s', a disk of '%s'", user,
			use->user->title, use->user->host->places.host, path, guest->name);
	if (use->is_indirect || !volume_same(use->path, path))
		return cli_error(0,
			"remove that first, give it a disk of its own, or qemu-img rebase it",
			"'%s' on '%s' uses or is based on '%s', a disk of '%s'", user,
			use->user->host->places.host, path, guest->name);
	if (fate == DISKS_OVERWRITTEN)
		return cli_error(0, "its data would be overwritten too", "'%s' uses a disk of '%s'",
			user, guest->name);
	return cli_error(0, "remove that first, or give it a disk of its own",
		"'%s' stays: '%s' uses its disk, too", guest->name, user);
}

enum exit_code guest_check_other_disks(const struct guest *guest, const struct guest_disk *lost)
{
	for (const struct storage_host *host = read_users(guest)->hosts; host; host = host->next)
		for (const struct storage_user *user = host->first; user; user = user->next)
			for (int i = 0; i < user->failed_disks.count; i++) {
				const char *disk = user->failed_disks.word[i];

				if (*disk && strcmp(disk, lost->name) != 0 &&
					!is_other_user(user, guest) &&
					guest_host_number(guest, host->places.host) >= 0)
					return cli_error(0, "repair that first, or move it away",
						"'%s' keeps its disks, because its disk %s may be based on %s: %s",
						guest->name, disk, lost->name, user->failure);
			}
	return EXIT_OK;
}

enum exit_code guest_check_disk_users(
	const struct guest *guest, const struct guest_disk *only, enum disk_fate fate)
{
	const char *path;
	const struct storage_use *use = find_use(guest, only, fate, &path);

	if (use)
		return refuse_use(guest, use, path, fate);
	for (const struct storage_host *host = read_users(guest)->hosts; host; host = host->next) {
		const char *name = host->places.host;
		const char *doubt = storage_find_doubt(host, is_other_user, guest);

		if (doubt && guest_host_number(guest, name) >= 0)
			return cli_error(0,
				host->places.is_silent ? "try again when it answers"
						       : "repair that first, or move it away",
				"'%s' does not report whether its guests use a disk of '%s': %s",
				name, guest->name, doubt);
		if (doubt)
			cli_report(guest->name,
				"'%s' does not report whether its guests use the same disks: %s",
				name, doubt);
	}
	storage_report_unknown(guest->users, guest->name, is_other_user, guest);
	return EXIT_OK;
}

static enum exit_code check_opener(const struct guest *guest, const char *host, const char *device)
{
	const char *opener = disk_identify_foreign_opener(
		guest->self, *words_split(host), device, guest->domain, guest->uuid);

	if (!opener)
		return EXIT_OK;
	return cli_error(0, "end that use first", "'%s' cannot release '%s': %s uses it",
		guest->name, device, opener);
}

enum exit_code guest_check_openers(const struct guest *guest, const struct guest_disk *only)
{
	if (!guest->primitive)
		return EXIT_OK;
	guest_each_replica (replica, guest)
		if (is_mirror_in_scope(only, replica->mirror) &&
			(!only || only->number == replica->number) &&
			check_opener(guest, replica->host->host,
				arena_printf("/dev/drbd%d", replica->minor)) != EXIT_OK)
			return EXIT_REFUSED;
	/* A stop deactivates only the volumes of a resource that names their group. */
	for (int i = 0; i < guest->count && *guest_resource_group(guest->primitive); i++)
		guest_each_disk (disk, guest)
			if ((!only || disk == only) && disk->place == GUEST_ON_VOLUME &&
				!disk->read_only &&
				check_opener(guest, guest->hosts[i], disk->path) != EXIT_OK)
				return EXIT_REFUSED;
	return EXIT_OK;
}

struct words guest_list_disk_hosts(const struct guest *guest, const char *path)
{
	return disk_list_hosts(read_users(guest), words_split(guest->all), path);
}

const char *guest_find_referrer(const struct guest *guest, const char *value)
{
	for (struct storage_host *host = read_users(guest)->hosts; host && *value;
		host = host->next) {
		const struct storage_use *use = NULL;

		for (const struct storage_user *user = host->first; user; user = user->next)
			if (strcasecmp(user->uuid, value) == 0 && is_other_user(user, guest))
				return name_user(user);
		while (*value == '/' && (use = storage_next_use(host, value, use)))
			if (is_other_user(use->user, guest))
				return name_user(use->user);
	}
	return NULL;
}

bool guest_is_only_referrer(const struct guest *guest, const char *value)
{
	const char *other = guest_find_referrer(guest, value);

	if (other)
		cli_report(guest->name, "the files of '%s' stay, because '%s' uses them too", value,
			other);
	return !other;
}
