// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_removal: removes the DRBD resources of a VM, and all of its volumes in groups that only one
 * host has. */
#include "storage/drbd_removal.h"

#include <limits.h>
#include <stdbool.h>
#include <string.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_kept.h"
#include "guest/guest_parts.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "remote/volume.h"
#include "storage/replica_proof.h"
#include "storage/storage_proof.h"

static bool is_shared(const struct guest *guest, int host, const struct host_volume *volume)
{
	return guest_find_group_sharer(guest, &guest->facts[host], volume->group);
}

/* The VM's local volumes on a host that are kept, or those that are removed. */
static struct words list_volumes(const struct guest *guest, bool keep, int host, bool kept)
{
	const struct host_facts *facts = &guest->facts[host];
	struct words list = { 0 };

	for (int i = 0; i < facts->volumes; i++) {
		const struct host_volume *volume = &facts->volume[i];

		if (guest_has_volume(guest, host, volume) &&
			guest_keeps_volume(guest, keep, host, volume) == kept &&
			!is_shared(guest, host, volume))
			words_add(&list, volume->path);
	}
	return list;
}

static void add_tag(struct guest_steps *steps, int host, const char *tag, struct words volumes)
{
	if (!volumes.count)
		return;
	shell_add(&steps->run[host], "lvchange --quiet --addtag %s %p", tag, &volumes);
	shell_add(&steps->undo[host], "lvchange --quiet --deltag %s %p", tag, &volumes);
}

/* Tags the volumes, so that they are found after the files that name them are gone. */
static void plan_tags(struct plan *plan, const struct guest *guest, bool keep)
{
	struct guest_steps steps = { 0 };
	auto_free char *tag = guest_tag(guest->name);

	for (int i = 0; i < guest->count; i++) {
		add_tag(&steps, i, arena_printf("%s" GUEST_TAG_REMOVING, tag),
			list_volumes(guest, keep, i, false));
		add_tag(&steps, i, arena_printf("%s" GUEST_TAG_KEPT, tag),
			list_volumes(guest, keep, i, true));
	}
	guest_plan_steps(plan, guest, &steps, NULL, false);
}

/* The line at which a DRBD resource begins in its file on this host, or 0. */
static int find_resource_line(const struct guest *guest, int host, const char *mirror)
{
	for (int i = 0; i < guest->replicas; i++)
		if (guest->replica[i].host == &guest->facts[host] &&
			strcmp(guest->replica[i].mirror, mirror) == 0)
			return guest->replica[i].line;
	return 0;
}

/* Removes the last resource of a file first, so that the line numbers of the others stay valid. */
static void plan_mirrors(struct plan *plan, const struct guest *guest)
{
	struct guest_steps steps = { 0 };

	for (int i = 0; i < guest->mirrors; i++)
		drbd_plan_tiebreaker_removal(plan, guest, guest->mirror[i]);
	for (int i = 0; i < guest->count; i++) {
		for (int before = INT_MAX, next; before > 0; before = next) {
			next = 0;
			for (int j = 0; j < guest->mirrors; j++) {
				int at = find_resource_line(guest, i, guest->mirror[j]);

				next = at < before && at > next ? at : next;
			}
			for (int j = 0; j < guest->mirrors && next; j++)
				if (find_resource_line(guest, i, guest->mirror[j]) == next)
					shell_append(&steps.run[i],
						drbd_remove_resource(guest, i, guest->mirror[j]));
		}
	}
	guest_plan_steps(plan, guest, &steps, "removing its disks", true);
}

/* The kept volumes lose their tags last, because those show a repeated command what to remove. */
static void plan_volumes(struct plan *plan, const struct guest *guest, bool keep)
{
	struct guest_steps remove = { 0 }, untag = { 0 };
	auto_free char *tag = guest_tag(guest->name);

	for (int i = 0; i < guest->count; i++) {
		struct words removed = list_volumes(guest, keep, i, false),
			     kept = list_volumes(guest, keep, i, true);

		if (removed.count) {
			remove.run[i] = proof_remove_volumes(&guest->facts[i], &removed);
			shell_add(&remove.run[i], "relevo_flush_lvm");
		}
		if (kept.count) {
			shell_add(&untag.run[i],
				"lvchange --quiet --deltag %s --deltag %s" GUEST_TAG_KEPT
				" --deltag %s" GUEST_TAG_ADOPTED " --deltag %s" GUEST_TAG_REMOVING
				" %p",
				tag, tag, tag, tag, &kept);
			shell_add(&untag.run[i], "relevo_flush_lvm");
		}
	}
	guest_plan_steps(plan, guest, &remove, NULL, true);
	guest_plan_steps(plan, guest, &untag, NULL, true);
}

static bool is_resumed_keep(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes; j++)
			if (guest_has_tag(guest, &guest->facts[i].volume[j], GUEST_TAG_KEPT))
				return true;
	return false;
}

/* True if a replica is still to be deleted, and either that one is up or the kept one is not good.
 */
static bool risks_good_replica(const struct guest *guest, bool keep, const char *mirror)
{
	bool deletes = false, is_doubtful = false;

	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		const struct host_volume *volume =
			host_find_volume(replica->host, replica->backing);
		const struct drbd *state;
		bool is_kept;

		if (!volume || strcmp(replica->mirror, mirror) != 0)
			continue;
		is_kept = guest_keeps_volume(
			guest, keep, (int)(replica->host - guest->facts), volume);
		deletes |= !is_kept;
		state = drbd_host_state(replica->host, mirror);
		if (state)
			is_doubtful |= !is_kept || state->disk != DRBD_UPTODATE;
	}
	return deletes && is_doubtful;
}

/*
 * The replica that --keep-disk leaves must be UpToDate, because the other one is removed. An
 * interrupted run has already checked that, which holds only if the resource has been down since.
 */
static bool needs_sync(const struct guest *guest, bool keep, const char *mirror)
{
	return keep && (!is_resumed_keep(guest) || risks_good_replica(guest, keep, mirror));
}

/* The hosts whose replica of a resource stays with --keep-disk, "a" or "a b". */
static const char *list_keeping_hosts(const struct guest *guest, const char *mirror)
{
	struct words hosts = { 0 };

	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		const struct host_volume *volume =
			host_find_volume(replica->host, replica->backing);

		if (strcmp(replica->mirror, mirror) == 0 && *replica->backing &&
			(!volume || guest_keeps_volume(guest, true,
					    (int)(replica->host - guest->facts), volume)))
			words_add(&hosts, replica->host->host);
	}
	return hosts.count ? words_join(&hosts, " ") : guest->all;
}

/* A replica may have failed while the user was asked. */
static void plan_sync_check(struct plan *plan, const struct guest *guest, bool keep)
{
	struct guest_steps steps = { 0 };

	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];

		if (*replica->backing && needs_sync(guest, keep, replica->mirror))
			shell_add(&steps.run[replica->host - guest->facts],
				"relevo_drbd_check_still_in_sync %s/%d", replica->mirror,
				replica->number);
	}
	guest_plan_steps(plan, guest, &steps, NULL, false);
}

static bool backs_replica(
	const struct guest *guest, const struct host_facts *facts, const struct host_volume *volume)
{
	for (int i = 0; i < guest->replicas; i++)
		if (guest->replica[i].host == facts &&
			(volume_same(guest->replica[i].backing, volume->path) ||
				volume_same(guest->replica[i].meta, volume->path)))
			return true;
	return false;
}

/* Other hosts would keep a device that leads into the extents of the next new volume. */
static enum exit_code check_groups(const struct guest *guest, bool keep, int host)
{
	const struct host_facts *facts = &guest->facts[host];
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < facts->volumes && code == EXIT_OK; i++) {
		const struct host_volume *volume = &facts->volume[i];

		if (backs_replica(guest, facts, volume) && guest_has_volume(guest, host, volume) &&
			!guest_keeps_volume(guest, keep, host, volume))
			code = guest_check_group_local(guest, facts, volume->group,
				arena_printf("remove '%s'", volume->path),
				"use --keep-disk; then run lvchange -an on all hosts, and lvremove on one");
	}
	return code;
}

enum exit_code drbd_removal_check(struct plan *plan, const struct guest *guest, bool keep)
{
	for (int i = 0; i < guest->count; i++) {
		if (guest->mirrors && !guest->facts[i].drbd)
			return cli_error(0, "see drbdadm dump-xml there",
				"'%s' stays: DRBD's configuration on '%s' cannot be read",
				guest->name, guest->hosts[i]);
		if (check_groups(guest, keep, i) != EXIT_OK)
			return EXIT_REFUSED;
	}
	for (int i = 0; i < guest->mirrors; i++)
		if (drbd_check_removable(guest, guest->mirror[i]) != EXIT_OK)
			return EXIT_REFUSED;
	for (int i = 0; i < guest->mirrors; i++) {
		struct replica_request request = replica_request_for(guest, REPLICA_KEEP,
			guest->mirror[i], list_keeping_hosts(guest, guest->mirror[i]));

		if (needs_sync(guest, keep, guest->mirror[i]) && !replica_prove(plan, &request))
			return EXIT_REFUSED;
	}
	plan_sync_check(plan, guest, keep);
	return EXIT_OK;
}

void drbd_removal_plan(struct plan *plan, const struct guest *guest, bool keep)
{
	plan_tags(plan, guest, keep);
	plan_mirrors(plan, guest);
	plan_volumes(plan, guest, keep);
}
