// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_course: decides what the handler answers DRBD: the rules for a verdict in order, each with
 * its reason, and then the steps. In doubt the verdict is 1.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/host_name.h"
#include "drbd/drbd.h"
#include "handler.h"

enum fence_verdict fence_by_disks(const struct fence_disks *disks, const char **ret_why)
{
	if (disks->worst == DRBD_UPTODATE) {
		*ret_why = "the peer is connected again and UpToDate";
		return FENCE_FAILED;
	}
	if (disks->worst == DRBD_INCONSISTENT && disks->best == DRBD_INCONSISTENT) {
		*ret_why = "the peer's disk is Inconsistent";
		return FENCE_INCONSISTENT;
	}
	/* Outdated does not suffice: the constraint that once made it so may be gone by now. */
	return FENCE_WAIT;
}

/*
 * True if the only primary may resume I/O before its lost peer is fenced. A majority of the nodes
 * stores the constraint, so every later quorate partition knows it and refuses to promote the peer.
 * A quorum device stores nothing: with its vote the peer could become quorate without the
 * constraint.
 */
static bool may_resume_unfenced(const struct fence_facts *facts)
{
	const struct fence_cluster *cluster = &facts->cluster;

	return facts->reply == REPLY_NO_SERVICE && cluster->majority && facts->disks.frozen &&
	       facts->disks.sole && facts->disks.here == DRBD_UPTODATE && !cluster->coming &&
	       !cluster->leaving;
}

/* The verdict by what became of the peer's node. */
static enum fence_verdict judge_node(const struct fence_facts *facts, const char **ret_why)
{
	switch (facts->cluster.state) {
	case PEER_MEMBER:
		*ret_why = facts->answers ? "the peer is in the cluster and answers"
					  : "the peer is in the cluster but does not answer";
		return facts->answers ? FENCE_OUTDATED : FENCE_WAIT;
	case PEER_DOWN:
		*ret_why = facts->cluster.fenced ? "the peer was fenced"
						 : "the peer has left the cluster";
		return facts->cluster.fenced ? FENCE_STONITH : FENCE_DOWN;
	case PEER_BACK:
		if (facts->cluster.fenced) {
			*ret_why = "the peer was fenced, and is still rejoining";
			return FENCE_STONITH;
		}
		/* fall through */
	case PEER_MOVING:
		*ret_why = "the peer is joining or leaving the cluster";
		return FENCE_WAIT;
	case PEER_ABROAD:
		*ret_why = "the peer is not a node of this cluster, which cannot promote it";
		return FENCE_DOWN;
	case PEER_LOST:
		break;
	}
	if (!facts->cluster.stonith) {
		*ret_why = "the peer is lost, and this cluster fences no node";
		return FENCE_DOWN;
	}
	if (may_resume_unfenced(facts)) {
		*ret_why = "the peer is lost, and a majority of the nodes stores the constraint";
		return FENCE_OUTDATED;
	}
	*ret_why = "the peer is lost and not fenced yet";
	return FENCE_WAIT;
}

/* The verdict by the reply of a peer that ringd can reach. */
static enum fence_verdict judge_reply(const struct fence_facts *facts, const char **ret_why)
{
	switch ((enum replica_reply)facts->reply) {
	case REPLY_PRESENT:
		*ret_why = "the peer is in the cluster, and has not outdated its disk yet";
		return FENCE_REQUEST;
	case REPLY_YES:
		*ret_why = "the peer has outdated its disk";
		return FENCE_OUTDATED;
	case REPLY_NO:
		*ret_why = "the peer is primary, or may have continued without this node";
		return FENCE_FAILED;
	default:
		*ret_why = "the peer does not answer through ringd";
		return FENCE_WAIT;
	}
}

static bool is_out_of_reach(const struct fence_facts *facts)
{
	return facts->reply == REPLY_NO_SERVICE || facts->reply == REPLY_ABSENT ||
	       facts->reply == REPLY_EXCLUDED;
}

/*
 * True if suspended I/O need not wait for Pacemaker. An excluded peer gives up the trust in its
 * replica before it can have quorum again (ring_exclusion.h), so its fencing need not be awaited.
 * A peer is asked only once Pacemaker has both as members: this node may be about to be fenced.
 */
static bool is_decided_by_ring(const struct fence_course *course)
{
	const struct fence_facts *facts = &course->facts;
	const struct fence_disks *disks = &facts->disks;

	if (!disks->frozen || disks->migrating || disks->here != DRBD_UPTODATE)
		return false;
	if (facts->reply == REPLY_EXCLUDED)
		return disks->sole && !disks->unconfirmed;
	return !is_out_of_reach(facts) && course->knows && facts->cluster.quorate &&
	       facts->cluster.state == PEER_MEMBER;
}

static enum fence_verdict judge_ring(const struct fence_facts *facts, const char **ret_why)
{
	if (facts->reply != REPLY_EXCLUDED)
		return judge_reply(facts, ret_why);
	*ret_why = "a majority of the nodes has excluded the peer";
	return FENCE_OUTDATED;
}

/*
 * The verdict once this node's data is known to be current. A peer that was fenced or shut down
 * returns with a Consistent disk. It needs a constraint only if it might promote that alone.
 */
static enum fence_verdict judge_peer(const struct fence_facts *facts, const char **ret_why)
{
	const struct fence_cluster *cluster = &facts->cluster;
	bool keeps_rules = facts->reply != REPLY_NO_SERVICE;
	bool is_down = cluster->state == PEER_DOWN || cluster->state == PEER_BACK;
	enum fence_verdict verdict;

	if (!is_out_of_reach(facts) && (is_down || !facts->disks.migrating))
		return judge_reply(facts, ret_why);
	if (facts->disks.frozen && facts->disks.unconfirmed) {
		*ret_why = "the peer has not confirmed that this replica is in sync";
		return FENCE_FAILED;
	}
	verdict = judge_node(facts, ret_why);
	if (verdict == FENCE_WAIT)
		return verdict;
	if (cluster->ban != BAN_PEER && cluster->state != PEER_ABROAD && !(keeps_rules && is_down))
		return FENCE_PLACE;
	/* DRBD does nothing for a 5 unless this node has an UpToDate disk of its own. */
	return verdict == FENCE_DOWN && facts->disks.here < DRBD_UPTODATE ? FENCE_OUTDATED
									  : verdict;
}

/*
 * True if the peer's constraint is of an earlier time, and the peer has not gone on since: it was
 * fenced, or it answers, so that this node's constraint will count for it. Otherwise a peer that
 * had been primary beside this node, or was promoted by a person, may have written.
 *
 * With watchdog fencing no constraint counts as old. This node may have stalled and missed its
 * reset while the peer took over. If it rejoins before the handler first reads the CIB, the
 * constraint of that failover looks like an old one.
 */
static bool is_overtaken(const struct fence_facts *facts)
{
	const struct fence_cluster *cluster = &facts->cluster;

	return cluster->ban == BAN_US && facts->old && facts->disks.frozen && !cluster->coming &&
	       cluster->quorate && !cluster->watchdog &&
	       ((cluster->state == PEER_DOWN && cluster->fenced) ||
		       (cluster->state == PEER_MEMBER && facts->answers));
}

/* The absence of a constraint proves nothing: a disk can fall behind without a handler's call. */
static enum fence_verdict refuse_data(const struct fence_disks *disks, const char **ret_why)
{
	*ret_why =
		disks->here == DRBD_DISKLESS
			? "this node has no disk, and no other peer is UpToDate"
		: disks->here == DRBD_UPTODATE
			? "this node's disk is not known to be current: the peer may have newer data"
			: "this node's disk is not UpToDate: the peer may have newer data";
	return FENCE_FAILED;
}

enum fence_verdict fence_by_cluster(const struct fence_facts *facts, const char **ret_why)
{
	if (facts->cluster.coming && facts->disks.primary &&
		(facts->cluster.ban == BAN_US || facts->cluster.state == PEER_MEMBER)) {
		*ret_why =
			"a guest is migrating here from the peer, which stays primary until it has arrived";
		return FENCE_WAIT;
	}
	/* Closing the window finds out where it is: if it has arrived this node becomes secondary.
	 */
	if (facts->cluster.leaving && facts->disks.frozen && facts->cluster.state == PEER_MEMBER) {
		*ret_why =
			"a guest is migrating from here to the peer, and may have arrived: this node must not continue without it";
		return FENCE_WAIT;
	}
	if (is_overtaken(facts)) {
		*ret_why = "the peer's constraint is stale";
		return facts->disks.data < DRBD_UPTODATE ? FENCE_FAILED : FENCE_PLACE;
	}
	if (facts->cluster.ban == BAN_US) {
		*ret_why = "the peer has continued without this node: its constraint is in place";
		return facts->disks.primary ? FENCE_FAILED : FENCE_PRIMARY;
	}
	/* DRBD is locked while it waits for this: nobody could close the window, or stop the
	 * mirror. */
	if (facts->cluster.coming && facts->cluster.state == PEER_MEMBER) {
		*ret_why =
			"this node was to become primary for a guest that is at the peer, and cannot come without it";
		return FENCE_FAILED;
	}
	/*
	 * It can only be promoted with the data of a third node, which is this mirror's or is kept
	 * from that itself. And nobody would let it in again: DRBD calls unfence-peer for a peer
	 * with a disk only.
	 */
	if (facts->disks.client) {
		*ret_why =
			"the peer has no disk by configuration, and so no data to be promoted with";
		return FENCE_INCONSISTENT;
	}
	if (facts->cluster.ban == BAN_STRANGE) {
		*ret_why = "the constraint of this name was not written by a handler";
		return FENCE_FAILED;
	}
	if (!facts->cluster.named && facts->cluster.state != PEER_ABROAD) {
		*ret_why =
			"the peer is not known: DRBD does not name it, and the cluster does not have just two nodes";
		return FENCE_FAILED;
	}
	/* No state of the peer changes this, and its fencing may wait for this promotion to end. */
	if (facts->disks.data < DRBD_UPTODATE)
		return refuse_data(&facts->disks, ret_why);
	if (!facts->cluster.quorate) {
		*ret_why = "this partition is not quorate";
		return FENCE_WAIT;
	}
	return judge_peer(facts, ret_why);
}

static enum fence_step ask(struct fence_course *course, enum fence_step step)
{
	course->step = step;
	return step;
}

static enum fence_step end(struct fence_course *course, enum fence_verdict verdict)
{
	course->verdict = verdict == FENCE_WAIT ? FENCE_FAILED : verdict;
	return ask(course, FENCE_END);
}

/*
 * What follows from all that is known. What changes something or ends the course does so by disks
 * that were read after the cluster answered: who is UpToDate may have changed meanwhile. While I/O
 * is frozen no time is too late, and what forbids a verdict may pass, such as an old constraint.
 */
static enum fence_step decide(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why)
{
	enum fence_verdict verdict = is_decided_by_ring(course)
					     ? judge_ring(&course->facts, ret_why)
				     : course->knows ? fence_by_cluster(&course->facts, ret_why)
						     : FENCE_WAIT;
	bool late = course->knows && verdict == FENCE_WAIT ? answer->late
							   : answer->over || !course->looked;

	if ((verdict == FENCE_WAIT && !late) ||
		(course->frozen && (verdict == FENCE_WAIT || verdict == FENCE_FAILED)))
		return ask(course, FENCE_REST);
	if ((verdict == FENCE_PLACE || verdict == FENCE_REQUEST) && late && !course->frozen)
		verdict = FENCE_FAILED;
	if ((verdict == FENCE_REQUEST || (verdict == FENCE_PLACE && course->facts.answers)) &&
		answer->may_link)
		return ask(course, FENCE_REST);
	if (!course->fresh) {
		course->fresh = true;
		return ask(course, FENCE_ASK_DISKS);
	}
	if (verdict == FENCE_REQUEST)
		return ask(course, FENCE_OUTDATE);
	if (verdict != FENCE_PLACE)
		return end(course, verdict);
	course->excluded = true;
	return ask(course, FENCE_EXCLUDE);
}

/* After the disks were read. */
static enum fence_step weigh_disks(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why)
{
	const struct fence_disks *disks = &answer->disks;
	bool was_frozen = course->frozen;
	enum fence_verdict verdict;

	if (answer->gone || (answer->failed && answer->over && !was_frozen))
		return end(course, FENCE_FAILED);
	if (answer->failed)
		return ask(course, FENCE_REST);
	course->facts.disks = *disks;
	course->frozen = disks->frozen;
	verdict = fence_by_disks(disks, ret_why);
	if (verdict == FENCE_FAILED && course->excluded && disks->data == DRBD_UPTODATE)
		return ask(course, FENCE_READMIT);
	if (verdict != FENCE_WAIT)
		return end(course, verdict);
	if (was_frozen && !disks->frozen) {
		*ret_why = disks->primary ? "this node's I/O resumes without a verdict"
					  : "this node is no longer primary";
		return end(course, FENCE_FAILED);
	}
	if (course->fresh)
		return decide(course, answer, ret_why);
	/* With the policy resource-only the primary writes on, and cannot wait for a reply. */
	return ask(course,
		disks->asks_peer && (disks->frozen || !disks->primary) ? FENCE_LOCATE : FENCE_LOOK);
}

/* After ringd has replied. */
static enum fence_step weigh_reply(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why)
{
	bool is_answered = course->knows && answer->reply != REPLY_NO_SERVICE;

	course->facts.reply = answer->reply;
	course->fresh = false;
	return is_answered || is_decided_by_ring(course) ? decide(course, answer, ret_why)
							 : ask(course, FENCE_LOOK);
}

/* After a look into the cluster, by itself or after the constraint was placed. */
static enum fence_step weigh_cluster(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why)
{
	course->knows = !answer->failed;
	if (course->knows && !course->looked)
		course->facts.old = course->facts.disks.sole && !answer->cluster.coming;
	if (course->knows && answer->cluster.ban != BAN_US)
		course->facts.old = false;
	course->looked |= course->knows;
	course->fresh = course->facts.answers = false;
	if (course->knows)
		course->facts.cluster = answer->cluster;
	if (course->knows && answer->cluster.state == PEER_MEMBER && !answer->cluster.coming &&
		course->facts.reply == REPLY_NO_SERVICE)
		return ask(course, FENCE_ASK_PEER);
	return decide(course, answer, ret_why);
}

enum fence_step fence_course_next(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why)
{
	*ret_why = NULL;
	switch ((enum fence_step)course->step) {
	case FENCE_BEGIN:
	case FENCE_REST:
		course->knows = course->fresh = false;
		course->facts.reply = REPLY_NO_SERVICE;
		return ask(course, FENCE_ASK_DISKS);
	case FENCE_ASK_DISKS:
		return weigh_disks(course, answer, ret_why);
	case FENCE_LOCATE:
	case FENCE_OUTDATE:
		return weigh_reply(course, answer, ret_why);
	case FENCE_LOOK:
	case FENCE_EXCLUDE:
		return weigh_cluster(course, answer, ret_why);
	case FENCE_ASK_PEER:
		course->facts.answers = answer->yes;
		return decide(course, answer, ret_why);
	case FENCE_READMIT:
		*ret_why =
			answer->failed
				? "the peer is connected again, but the constraint cannot be removed"
				: "the peer is connected again, and may be promoted again";
		return end(course, FENCE_FAILED);
	case FENCE_END:
		break;
	}
	return FENCE_END;
}

int fence_disks(const struct drbd *drbd, int peer_id, struct fence_disks *ret)
{
	struct fence_disks disks = { .primary = drbd->role == DRBD_PRIMARY,
		.here = (uint8_t)drbd->disk,
		.data = (uint8_t)drbd->disk };
	bool found = false;

	disks.unconfirmed = disks.primary && drbd->unconfirmed;
	if (drbd->unverified && !disks.primary && disks.data == DRBD_UPTODATE)
		disks.data = DRBD_CONSISTENT;
	/* 8.4 does not say why its I/O is suspended. */
	disks.frozen = disks.primary && drbd->suspended &&
		       (!drbd->suspension || drbd->suspension & DRBD_SUSPENDED_FENCING);
	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];
		bool asked = peer_id >= 0 ? peer->id == peer_id : !peer->client;

		if (peer->disk == DRBD_UPTODATE && (!asked || drbd->client))
			disks.data = DRBD_UPTODATE;
		if (!asked)
			continue;
		if (!found || peer->disk < disks.worst)
			disks.worst = (uint8_t)peer->disk;
		if (!found || peer->best > disks.best)
			disks.best = (uint8_t)peer->best;
		disks.client = peer->client;
		found = true;
	}
	if (!found && peer_id < 0 && drbd->peers) {
		disks.worst = disks.best = DRBD_UPTODATE; /* no peer is to have any data */
		found = true;
	}
	if (!found || drbd->volumes == 0)
		return -ENOENT;
	*ret = disks;
	return 0;
}

void fence_list_hosts(const struct drbd *drbd, int lost, enum drbd_disk least,
	const char *const environment[], char *text, size_t size)
{
	size_t used = 0;

	*text = '\0';
	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];
		const char *host = drbd_call_host(environment, peer->id);

		host = *host ? host : peer->name; /* drbdsetup's, if the kernel calls by itself */
		if (peer->id != lost && peer->disk >= least && used + strlen(host) + 2 <= size)
			used += (size_t)snprintf(text + used, size - used, " %s", host);
	}
}

bool fence_is_overwritten(const struct drbd *drbd)
{
	return drbd->peers == 1 && drbd->peer[0].target && drbd->peer[0].disk == DRBD_UPTODATE;
}

static bool is_listed(const char *keepers, const char *host)
{
	char list[FENCE_HOSTS_MAX], *rest = list, *name;

	snprintf(list, sizeof(list), "%s", keepers);
	while ((name = strsep(&rest, ",")))
		if (host_name_matches(name, host))
			return true;
	return false;
}

bool fence_is_primarys(const struct drbd *drbd, const char *keepers, bool by_attribute)
{
	if (drbd->role == DRBD_PRIMARY || drbd->peers < 2)
		return false;
	for (int i = 0; i < drbd->peers; i++)
		if (drbd->peer[i].role == DRBD_PRIMARY && drbd->peer[i].disk == DRBD_UPTODATE)
			return by_attribute || is_listed(keepers, drbd->peer[i].name);
	return false;
}
