// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage_proof: a volume has a UUID. A file has only its inode number, which can be reused, and on
 * some file systems a birth time. But relevo never replaces an image without writing the
 * definition, whose version is checked under the lock.
 */
#include "storage/storage_proof.h"

#include "cli/common.h"
#include "cluster/data_records.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "remote/host_facts.h"
#include "remote/plan_cluster.h"
#include "remote/reply.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/guest_users.h"

#define QUERY_MS 60000

struct commands proof_check_volume(const struct host_volume *volume)
{
	return shell_command("relevo_check_same_volumes %s %s", volume->path, volume->uuid);
}

struct commands proof_check_size(const struct host_volume *volume)
{
	struct commands commands = proof_check_volume(volume);

	shell_add(&commands, "relevo_check_volume_size %s %lld", volume->path, volume->size);
	return commands;
}

void proof_grow_disk(
	struct plan *plan, const struct guest *guest, const struct guest_disk *disk, long long size)
{
	struct plan_step *step = plan_add_step(plan, guest->on, "%s %s %s %s %lld",
		guest_hypervisor(guest)->grow_disk, guest->uri, guest->domain, disk->name, size);

	step->title = arena_printf("growing %s", disk->name);
	step->no_rollback = step->atomic = step->follows_guest = true;
}

struct commands proof_check_volumes(const struct host_facts *facts, const struct words *paths)
{
	struct words pairs = { 0 };

	for (int i = 0; i < paths->count; i++) {
		const struct host_volume *volume = host_find_volume(facts, paths->word[i]);

		words_add(&pairs, volume ? volume->path : paths->word[i]);
		words_add(&pairs, volume ? volume->uuid : "unknown");
	}
	return shell_command("relevo_check_same_volumes %p", &pairs);
}

struct commands proof_remove_volumes(const struct host_facts *facts, const struct words *paths)
{
	struct commands commands = proof_check_volumes(facts, paths);

	shell_add(&commands, "lvremove --quiet --yes %p", paths);
	return commands;
}

static struct commands check_new_volume(const char *tag, const char *path)
{
	return shell_command("relevo_check_new_volume %s %s", tag, path);
}

struct commands proof_zero_new_volume(const char *tag, const char *path)
{
	struct commands commands = check_new_volume(tag, path);

	shell_add(&commands, "blkdiscard --zeroout %s", path);
	return commands;
}

struct commands proof_create_new_metadata(const char *tag, const char *path, const char *resource)
{
	struct commands commands = check_new_volume(tag, path);

	shell_add(&commands, "drbdadm create-md --force %s", resource);
	return commands;
}

void proof_plan_first_sync(struct plan *plan, const char *resource, const char *source,
	const char *target, const char *tag, const char *path)
{
	struct plan_step *step;

	plan_add_commands(plan, target, check_new_volume(tag, path));
	step = plan_add_step(plan, source, "drbdadm primary --force %s", resource);
	shell_add(&step->run, "drbdadm secondary %s", resource);
}

/* True if a volume of the disk has this suffix of the VM's tag, on any host. */
static bool has_tag(const struct guest *guest, const struct guest_disk *disk, const char *suffix)
{
	for (int i = 0; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i]) {
			const struct drbd_replica *replica =
				guest_replica_on(guest, &guest->facts[i], volume->path);

			if (guest_has_tag(guest, volume, suffix) &&
				(replica ? strcmp(replica->mirror, disk->mirror) == 0
					 : volume_same(volume->path, disk->path)))
				return true;
		}
	return false;
}

/* An adopted volume is not deleted, and the original VM may still use it. */
static bool is_leftover(const struct guest *guest, const struct guest_disk *disk)
{
	if (!guest_is_unfinished(guest) || disk->read_only)
		return false;
	return disk->place == GUEST_IN_FILE ||
	       (has_tag(guest, disk, "") && !has_tag(guest, disk, GUEST_TAG_ADOPTED));
}

enum exit_code proof_check_leftovers(const struct guest *guest)
{
	guest_each_disk (disk, guest)
		if (is_leftover(guest, disk) &&
			guest_check_disk_users(guest, disk, DISKS_DELETED) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

struct commands proof_remove_new_volumes(const char *tag)
{
	return shell_command("relevo_remove_tagged_volumes %s", tag);
}

enum exit_code proof_check_no_snapshot(
	const struct host_facts *facts, const struct host_volume *volume, const char *name)
{
	const struct host_volume *snapshot = volume ? host_find_snapshot(facts, volume) : NULL;

	if (!snapshot)
		return EXIT_OK;
	return cli_error(0, host_snapshot_hint(snapshot),
		"'%s' on '%s' would be lost, because it is a snapshot of '%s'", snapshot->path,
		facts->host, name);
}

static struct commands check_host(const struct guest *guest, int host)
{
	const struct host_facts *facts = &guest->facts[host];
	const char *version = reply_text(guest->reply[host], "version");
	struct commands commands = shell_command("relevo_check_file_version %s %s", guest->file,
		arena_printf("%.*s", (int)strcspn(version, "\n"), version));
	struct words paths = { 0 };

	guest_each_volume (volume, facts)
		if (guest_has_volume(guest, host, volume))
			words_add(&paths, volume->path);
	if (paths.count)
		shell_append(&commands, proof_check_volumes(facts, &paths));
	return commands;
}

/* The hosts that have answered the query about the VM, as all of the VM's own hosts must. */
static struct words list_answering(const struct guest *guest, const char *except)
{
	struct words hosts = { 0 };

	for (int i = 0; i < guest->queried; i++)
		if ((i < guest->count || !guest->silence[i]) &&
			!(except && host_name_equal(guest->hosts[i], except)))
			words_add(&hosts, guest->hosts[i]);
	return hosts;
}

/* A host that join admits meanwhile would have the old definition. */
static void require_same_hosts(struct plan *plan, const struct guest *guest)
{
	struct words hosts = list_answering(guest, NULL);

	plan_share_cluster(plan, words_join(&hosts, " "));
	plan_add_check(plan, guest->self, "the VM has changed",
		shell_command("relevo_check_same_cib %s %s",
			host_list_unchanged_xpath(guest->primitive),
			"its allow list is not the one that this command has read"))
		->needs_locks = true;
}

/* libvirt does not see a VM that xl has started. An interrupted adoption may leave that running. */
static void require_no_xl_guest(struct plan *plan, const struct guest *guest)
{
	struct words hosts = list_answering(guest, guest->on);

	if (guest_hypervisor(guest) == &hypervisor_xen && !guest_is_unfinished(guest) &&
		hosts.count)
		plan_add_check(plan, words_join(&hosts, " "), "it runs outside of the cluster",
			shell_command(
				"relevo_xl_check_not_outside %s %s", guest->domain, guest->id))
			->needs_locks = true;
}

/* LVM would remove a new snapshot with its volume. */
static void require_same_snapshot(struct plan *plan, const struct guest *guest)
{
	const char *value = cib_meta(guest->primitive, SNAPSHOT_ATTRIBUTE);
	const char *xpath = arena_printf(
		"//primitive[@id='%s']/meta_attributes/nvpair[@name='" SNAPSHOT_ATTRIBUTE
		"'][@value!='%s']",
		guest->id, value ? value : "");

	plan_add_check(plan, guest->self, "the VM has changed",
		shell_command(
			"relevo_check_cib_lacks %s %s", xpath, "it has got a snapshot meanwhile"))
		->needs_locks = true;
}

void proof_require_same_guest(struct plan *plan, const struct guest *guest)
{
	if (guest->primitive) {
		require_same_hosts(plan, guest);
		require_same_snapshot(plan, guest);
	}
	for (int i = 0; i < guest->count; i++)
		plan_add_check(plan, guest->hosts[i], "the VM has changed", check_host(guest, i))
			->needs_locks = true;
	require_no_xl_guest(plan, guest);
}

/* `reply` has a line with the identity of each path. */
static struct commands remove_files(const struct words *paths, const char *reply)
{
	struct commands commands = { 0 };

	for (int i = 0; i < paths->count; i++) {
		int length = (int)strcspn(reply, "\n");

		shell_add(&commands, "relevo_check_same_file %s %s", paths->word[i],
			arena_printf("%.*s", length, reply));
		reply += length + (reply[length] == '\n');
	}
	shell_add(&commands, "rm -f %p", paths);
	return commands;
}

void proof_plan_file_removal(struct plan *plan, const struct guest *guest,
	const struct words paths[PLAN_HOSTS], const char *title, bool no_rollback)
{
	struct guest_steps steps = { 0 };
	struct deadline deadline = deadline_in(QUERY_MS);
	struct host_call calls[PLAN_HOSTS];
	int hosts[PLAN_HOSTS], count = 0;

	for (int i = 0; i < guest->count; i++) {
		if (!paths[i].count)
			continue;
		hosts[count] = i;
		calls[count++] = (struct host_call){ .host = guest->hosts[i],
			.commands = shell_command("relevo_identify_files %p", &paths[i]) };
	}
	if (count)
		host_call_all(guest->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		steps.run[hosts[i]] =
			remove_files(&paths[hosts[i]], calls[i].status == 0 ? calls[i].text : "");
		free(calls[i].text);
	}
	guest_plan_steps(plan, guest, &steps, title, no_rollback);
}
