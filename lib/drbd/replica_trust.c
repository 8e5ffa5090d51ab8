// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_trust: each rule is a set of volumes. DRBD 8.4 has one peer. */
#include "replica_trust.h"

_Static_assert(DRBD_VOLUMES <= 64, "a bit for each volume");

static uint64_t select_volumes(const struct drbd *drbd, const unsigned char disks[],
	enum drbd_disk worst, enum drbd_disk best)
{
	uint64_t volumes = 0;

	for (int i = 0; i < drbd->volumes; i++)
		if (disks[i] >= worst && disks[i] <= best)
			volumes |= UINT64_C(1) << i;
	return volumes;
}

static uint64_t local_disks(const struct drbd *drbd, enum drbd_disk worst, enum drbd_disk best)
{
	return select_volumes(drbd, drbd->disks, worst, best);
}

static uint64_t peer_disks(const struct drbd *drbd, enum drbd_disk worst, enum drbd_disk best)
{
	return drbd->peers ? select_volumes(drbd, drbd->peer[0].disks, worst, best) : 0;
}

static uint64_t detached_here(const struct drbd *drbd)
{
	return local_disks(drbd, DRBD_DISKLESS, DRBD_NEGOTIATING);
}

static uint64_t detached_on_peer(const struct drbd *drbd)
{
	return peer_disks(drbd, DRBD_DISKLESS, DRBD_NEGOTIATING);
}

static uint64_t uptodate_on_peer(const struct drbd *drbd)
{
	return peer_disks(drbd, DRBD_UPTODATE, DRBD_UPTODATE);
}

uint64_t replica_uptodate_volumes(const struct drbd *drbd)
{
	return local_disks(drbd, DRBD_UPTODATE, DRBD_UPTODATE);
}

static uint64_t ahead_of_peer(const struct drbd *drbd)
{
	return replica_uptodate_volumes(drbd) & peer_disks(drbd, DRBD_INCONSISTENT, DRBD_OUTDATED);
}

/* DRBD has compared the data generations of these volumes, and found the peer's current. */
static uint64_t following_peer(const struct drbd *drbd)
{
	return uptodate_on_peer(drbd) & ~detached_here(drbd);
}

static bool has_connection(const struct drbd *drbd)
{
	return drbd->peers && drbd->peer[0].connection == DRBD_CONNECTED;
}

bool replica_is_in_sync(const struct drbd *drbd)
{
	return drbd->disk == DRBD_UPTODATE && drbd_good_peer(drbd);
}

struct replica_trust replica_trust_assume(const struct drbd *drbd)
{
	uint64_t raised = drbd_peer_is_primary(drbd) ? 0 : detached_on_peer(drbd);

	return (struct replica_trust){ .own = replica_uptodate_volumes(drbd) & ~raised };
}

bool replica_trust_asks(
	struct replica_trust trust, const struct drbd *drbd, enum replica_request *ret)
{
	*ret = replica_is_in_sync(drbd) ? REQUEST_SYNCED : REQUEST_LOCATE;
	return following_peer(drbd) & ~(trust.own & replica_uptodate_volumes(drbd));
}

struct replica_trust replica_trust_next(
	struct replica_trust trust, const struct drbd *drbd, enum replica_reply reply)
{
	uint64_t uptodate = replica_uptodate_volumes(drbd);
	bool is_primary = drbd->role == DRBD_PRIMARY;

	trust.own = (trust.own & uptodate) | ahead_of_peer(drbd);
	/* A sync source sees its peer as Consistent until it has sent its bitmap. */
	trust.own |= uptodate & peer_disks(drbd, DRBD_CONSISTENT, DRBD_CONSISTENT);
	/* The peer's disk can fall behind only while this node writes to a disk of its own. */
	trust.peer = (trust.peer & detached_here(drbd) & uptodate_on_peer(drbd)) |
		     (is_primary ? 0 : following_peer(drbd));
	/* If the peer cannot confirm the end of a resync, DRBD's comparison has to do. */
	if (reply == REPLY_NO_SERVICE || (reply == REPLY_YES && replica_is_in_sync(drbd)))
		trust.own |= following_peer(drbd);
	/*
	 * A primary vouches only for its own disk. DRBD also gives a diskless primary a peer whose
	 * resync has not begun, or has ended on one side.
	 */
	if (is_primary && !drbd->suspended)
		trust.own |= uptodate & ~uptodate_on_peer(drbd);
	return trust;
}

void replica_trust_apply(struct replica_trust trust, struct drbd *drbd)
{
	uint64_t unconfirmed = replica_uptodate_volumes(drbd) & ~trust.own;
	uint64_t borrowed = uptodate_on_peer(drbd) & detached_here(drbd);

	drbd->unconfirmed = unconfirmed != 0;
	/* A Consistent disk could meet a diskless peer between this check and its promotion. */
	drbd->unverified = (unconfirmed & ~uptodate_on_peer(drbd)) || (borrowed & ~trust.peer) ||
			   local_disks(drbd, DRBD_CONSISTENT, DRBD_CONSISTENT);
}

bool replica_must_stand_alone(const struct drbd *drbd)
{
	return drbd->role != DRBD_PRIMARY && drbd->peers && !has_connection(drbd) &&
	       drbd->disk <= DRBD_FAILED && !local_disks(drbd, DRBD_ATTACHING, DRBD_ATTACHING) &&
	       !local_disks(drbd, DRBD_NEGOTIATING, DRBD_UPTODATE);
}

enum replica_reply replica_judge_outdate(const struct drbd *drbd, enum replica_request request)
{
	if (drbd && has_connection(drbd))
		return REPLY_SILENT; /* DRBD keeps a connected disk UpToDate */
	if (drbd && drbd->role == DRBD_PRIMARY)
		return REPLY_NO;
	if (request == REQUEST_OUTDATE)
		return drbd && ahead_of_peer(drbd) ? REPLY_NO : REPLY_YES;
	/* Only the attached metadata shows that this replica has not continued alone. */
	return !drbd || detached_here(drbd) || peer_disks(drbd, DRBD_OUTDATED, DRBD_OUTDATED)
		       ? REPLY_NO
		       : REPLY_YES;
}
