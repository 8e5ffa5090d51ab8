// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_kept: the choice is made for each disk, because its replicas may be on any two hosts. */
#include "guest/guest_kept.h"

#include "cli/common.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/volume.h"

/* True if an interrupted run with --keep-disk has marked the volume for removal. */
static bool is_given_up(const struct guest *guest, const struct host_volume *volume)
{
	if (!guest_has_tag(guest, volume, GUEST_TAG_REMOVING) ||
		guest_has_tag(guest, volume, GUEST_TAG_KEPT))
		return false;
	/* A run without that option marks all volumes. */
	for (int i = 0; i < guest->count; i++)
		guest_each_volume (other, &guest->facts[i])
			if (guest_has_tag(guest, other, GUEST_TAG_KEPT) &&
				!guest_has_tag(guest, other, GUEST_TAG_REMOVING))
				return true;
	return false;
}

/* How well a replica suits as the one that stays. 0: not at all. */
static int rate_replica(const struct guest *guest, const struct drbd_replica *replica)
{
	const struct host_volume *volume = host_find_volume(replica->host, replica->backing);

	if (!volume || is_given_up(guest, volume))
		return 0;
	if (guest_has_tag(guest, volume, GUEST_TAG_KEPT))
		return 3;
	return host_name_equal(replica->host->host, *guest->on ? guest->on : guest->self) ? 2 : 1;
}

/* True if this is the replica of its DRBD volume that stays. */
static bool is_chosen(const struct guest *guest, const struct drbd_replica *replica)
{
	int rating = rate_replica(guest, replica);

	guest_each_replica (other, guest)
		if (strcmp(other->mirror, replica->mirror) == 0 &&
			other->number == replica->number &&
			rate_replica(guest, other) + (other < replica ? 1 : 0) > rating)
			return false;
	return true;
}

/* Volumes of this path on two hosts are not replicas: either may have the current data. */
static bool is_plain_disk(const struct guest *guest, const struct host_volume *volume)
{
	guest_each_disk (disk, guest)
		if (volume_same(disk->path, volume->path))
			return true;
	return false;
}

bool guest_is_disconnected(const struct guest *guest, const char *mirror)
{
	bool is_up = false;

	for (int i = 0; i < guest->count; i++) {
		const struct drbd *state = drbd_host_state(&guest->facts[i], mirror);

		if (state && !drbd_good_peer(state))
			return true;
		is_up |= state != NULL;
	}
	return !is_up;
}

bool guest_keeps_volume(
	const struct guest *guest, bool keep_disks, int host, const struct host_volume *volume)
{
	const struct host_facts *facts = &guest->facts[host];
	const struct drbd_replica *replica = guest_replica_on(guest, facts, volume->path);

	if (guest_has_tag(guest, volume, GUEST_TAG_ADOPTED))
		return true;
	if (!keep_disks)
		return false;
	if (guest_has_tag(guest, volume, GUEST_TAG_KEPT) || is_plain_disk(guest, volume) ||
		guest_find_group_sharer(guest, facts, volume->group))
		return true;
	if (is_given_up(guest, volume)) /* with its metadata, which tells the newer replica */
		return !replica || guest_is_disconnected(guest, replica->mirror);
	return !replica ||
	       (volume_same(replica->backing, volume->path) && is_chosen(guest, replica));
}
