// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_new: only volumes with the tag of this run are zeroed, get metadata, or are removed. */
#include "storage/drbd/drbd_new.h"

#include "cli/common.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_create.h"
#include "guest/drbd/drbd_template.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage_proof.h"

/* The LVM tag of the volumes until the resource is complete. */
static const char *unfinished_tag(const struct guest *guest, const struct new_drbd *mirror)
{
	return guest_tag(guest, mirror->tag_suffix ? mirror->tag_suffix : "");
}

/* True if an interrupted run has created this replica. That run may have had other disks. */
static bool is_leftover_replica(const struct new_drbd *mirror, const struct guest *guest,
	const struct drbd_replica *replica)
{
	return mirror->has_leftovers &&
	       drbd_is_leftover(mirror, guest, host_find_volume(replica->host, replica->backing));
}

/* The volumes of all resources have one tag, so all resources go down before any volume is removed.
 */
struct commands drbd_remove_unfinished(const struct guest *guest, const struct new_drbd *mirror)
{
	struct commands commands = { 0 };
	struct words names = { 0 };

	for (const struct new_drbd *other = mirror; other; other = other->previous)
		words_add(&names, other->name);
	guest_each_replica (replica, guest)
		if (is_leftover_replica(mirror, guest, replica))
			words_add_once(&names, replica->mirror);
	for (int i = 0; i < names.count; i++)
		shell_add(&commands, "relevo_drbd_remove_unfinished %s", names.word[i]);
	shell_append(&commands, proof_remove_new_volumes(unfinished_tag(guest, mirror)));
	return commands;
}

/* Formats a size such as "20G". LVM rounds it up to whole extents. */
static const char *lvm_size(long long bytes)
{
	return bytes % (1 << 30) == 0 ? arena_printf("%lldG", bytes >> 30)
				      : arena_printf("%lldM", (bytes + (1 << 20) - 1) >> 20);
}

static const char *both_hosts(const struct guest *guest, const struct new_drbd *mirror)
{
	return arena_printf("%s %s", guest->hosts[mirror->host[0]], guest->hosts[mirror->host[1]]);
}

static const char *volume_path(const struct new_drbd *mirror, const char *suffix)
{
	return arena_printf("/dev/%s/%s%s", mirror->group, mirror->volume, suffix);
}

/* Creates the metadata volume on some hosts, and the data volume too if `with_data`. */
static void plan_new_volumes(struct plan *plan, const struct guest *guest,
	const struct new_drbd *mirror, const char *hosts, bool with_data)
{
	const char *tag = unfinished_tag(guest, mirror), *name = mirror->volume,
		   *group = mirror->group;
	struct commands create = { 0 };

	plan_add_check(plan, hosts, "the replica would be missing after a boot",
		shell_command("relevo_check_activation boot %s", volume_path(mirror, ".md")));
	if (with_data)
		shell_add(&create, "lvcreate --quiet --yes --addtag %s --size %s --name %s %s", tag,
			lvm_size(mirror->size), name, group);
	shell_add(&create, "lvcreate --quiet --yes --addtag %s --size %s --name %s.md %s", tag,
		lvm_size(drbd_metadata_size(mirror)), name, group);
	/* LVM does not flush the disk to which it has written its metadata. */
	shell_add(&create, "sync --data %s", volume_path(mirror, ".md"));
	plan_add_commands(plan, hosts, create)->undo = drbd_remove_unfinished(guest, mirror);
	if (!mirror->adopted)
		plan_add_commands(plan, hosts, proof_zero_new_volume(tag, volume_path(mirror, "")))
			->title = arena_printf("zeroing the new volume of %s", name);
}

/* The tag keeps `relevo remove` from deleting the volume until the VM runs on it again. */
static void plan_adopted_volume(struct plan *plan, const struct guest *guest,
	const struct new_drbd *mirror, const char *host)
{
	const char *tag = guest_tag(guest, GUEST_TAG_ADOPTED);

	plan_add_step(plan, host, "lvchange --quiet --addtag %s %s", tag, mirror->adopted)->undo =
		shell_command("lvchange --quiet --deltag %s %s", tag, mirror->adopted);
}

/*
 * Skips the initial sync. DRBD 8.4 learns the peer's new UUID only when it connects. Without the
 * reconnect, a later resync would adopt the UUID of a new disk, and the first failover would end in
 * a split brain.
 */
static void skip_initial_sync(struct commands *commands, const char *name)
{
	shell_add(commands, "drbdadm new-current-uuid --clear-bitmap %s/0", name);
	shell_add(commands, "drbdadm disconnect %s", name);
	/* Right after the disconnect it can still fail. */
	shell_add(commands, "relevo_await 5 0.2 drbdadm connect %s", name);
	shell_add(commands, "timeout 60 drbdadm wait-connect %s", name);
}

/* The file's text. Names are quoted only if drbdadm takes one for a keyword, such as "proxy". */
static const char *write_file(const struct guest *guest, const struct new_drbd *mirror)
{
	struct new_drbd quoted = *mirror;
	struct deadline deadline = deadline_in(20000);
	struct host_call call = { .host = guest->self,
		.commands = shell_command("relevo_drbd_check_syntax"),
		.input = drbd_template_write(guest, mirror) };

	host_call_all(guest->self, &call, 1, &deadline);
	free(call.text);
	quoted.quote_names = call.status > 0;
	return drbd_template_write(guest, &quoted);
}

/*
 * The cleanup removes NAME.res. drbd_allocate() has proven a resource of that name on the two hosts
 * to be a leftover. A file without such a resource is someone else's.
 */
static void check_leftover_files(
	struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const struct host_facts *first = &guest->facts[mirror->host[0]];
	const struct host_facts *const hosts[] = { first, &guest->facts[mirror->host[1]],
		&mirror->tiebreaker.facts };

	for (int i = 0; i < (mirror->tiebreaker.node ? 3 : 2); i++) {
		const xmlNode *resource = drbd_config_find(hosts[i]->drbd, mirror->name);
		const char *host = i < 2 ? hosts[i]->host : mirror->tiebreaker.node;

		if (!resource || !drbd_config_own_host(resource, first))
			plan_add_check(plan, host, "a file is in the way",
				shell_command(
					"relevo_check_empty /etc/drbd.d/%s.res", mirror->name));
		else if (i == 2)
			plan_add_check(plan, host,
				"its DRBD resource shares a file with another one",
				shell_command("relevo_drbd_has_own_file %s", mirror->name));
	}
}

/* Leftovers of an interrupted run would conflict with the new file, and are removed first. */
static void plan_checks(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror,
	const char *file)
{
	const char *hosts = drbd_all_hosts(guest, mirror), *name = mirror->name;
	struct commands check_absent = shell_command(
		"relevo_check_absent /etc/drbd.d/%s.res /etc/drbd.d/%s.new", name, name);

	/* A rollback removes these files. Another command may have created them since the checks.
	 */
	plan_add_commands(plan, hosts, check_absent);
	if (mirror->has_leftovers) {
		check_leftover_files(plan, guest, mirror);
		return;
	}
	plan_add_check(plan, hosts, "a file is in the way", check_absent);
	plan_add_check(plan, hosts, "drbdadm refuses the new resource",
		shell_command("relevo_drbd_check_file"))
		->input = file;
}

void drbd_plan_create(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const char *hosts = both_hosts(guest, mirror), *name = mirror->name,
		   *file = write_file(guest, mirror);
	const char *first = guest->hosts[mirror->host[0]], *second = guest->hosts[mirror->host[1]];
	const char *third = mirror->tiebreaker.node, *tag = unfinished_tag(guest, mirror);
	struct plan_step *step;

	plan_checks(plan, guest, mirror, file);
	if (mirror->adopted) {
		plan_adopted_volume(plan, guest, mirror, first);
		plan_new_volumes(plan, guest, mirror, first, false);
		plan_new_volumes(plan, guest, mirror, second, true);
	} else {
		plan_new_volumes(plan, guest, mirror, hosts, true);
	}
	if (third)
		plan_add_step(plan, third, "mkdir -p /etc/drbd.d")->undo =
			drbd_remove_unfinished(guest, mirror);
	step = plan_add_step(plan, first, "relevo_drbd_write_file /etc/drbd.d/%s.new", name);
	step->input = file;
	step = plan_add_step(
		plan, first, "scp -pq /etc/drbd.d/%s.new %s:/etc/drbd.d/", name, second);
	if (third)
		shell_add(&step->run, "scp -pq /etc/drbd.d/%s.new %s:/etc/drbd.d/", name, third);
	/* An incomplete file, or a minor that was taken meanwhile, would block all resources of a
	 * host. */
	step = plan_add_step(plan, drbd_all_hosts(guest, mirror),
		"drbdadm --config-to-test /etc/drbd.d/%s.new sh-nop", name);
	shell_add(&step->run, "relevo_install_draft /etc/drbd.d/%s.new /etc/drbd.d/%s.res", name,
		name);
	if (third)
		step = plan_add_commands(plan, hosts, (struct commands){ 0 });
	shell_append(&step->run, proof_create_new_metadata(tag, volume_path(mirror, ".md"), name));
	shell_add(&step->run, "drbdadm up %s", name);
	if (third)
		plan_add_step(plan, third, "drbdadm up %s", name);

	step = plan_add_step(plan, first, "relevo_drbd_await_connection %s", name);
	step->title = arena_printf("connecting DRBD on TCP port %d of %s and %s", mirror->port,
		mirror->address[0], mirror->address[1]);
	if (mirror->adopted)
		proof_plan_first_sync(plan, name, first, second, tag, volume_path(mirror, ""));
	else
		skip_initial_sync(&step->run, name);
}

void drbd_plan_finish(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const char *tag = unfinished_tag(guest, mirror);
	struct plan_step *step = plan_add_step(plan, both_hosts(guest, mirror),
		"relevo_finish_volumes %s %s" GUEST_TAG_ADOPTED, tag, tag);

	step->no_rollback = true; /* a rollback would find the volumes by this tag */
}
