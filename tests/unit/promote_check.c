// SPDX-License-Identifier: GPL-2.0-or-later
/* promote_check: who may become primary, and why not. */
#include <errno.h>

#include "tap.h"

#include "drbd/promote_check.h"

static const struct mirror_facts quorate = { .pacemaker = true, .cluster = true, .quorate = 1 };

static const struct drbd secondary = {
	.role = DRBD_SECONDARY,
	.disk = DRBD_UPTODATE,
	.volumes = 1,
	.peers = 1,
	.peer = { { .connection = DRBD_CONNECTED, .role = DRBD_SECONDARY, .disk = DRBD_UPTODATE } },
};

static void is(const struct drbd *drbd, const struct mirror_facts *facts,
	enum promote_verdict wanted, const char *words)
{
	const char *why, *hint;

	same(promote_check(drbd, facts, &why, &hint), wanted, words);
	if (wanted == PROMOTE_ALLOWED)
		ok(!why && !hint, "... without a word");
	else
		ok(why && strstr(why, words), "... %s", why ? why : "(null)");
}

static void test_cluster(void)
{
	struct mirror_facts facts = quorate;

	is(&secondary, &facts, PROMOTE_ALLOWED, "a whole mirror in a quorate cluster");
	facts.quorate = 0;
	is(&secondary, &facts, PROMOTE_FORBIDDEN, "not quorate");
	facts.quorate = -ETIMEDOUT;
	is(&secondary, &facts, PROMOTE_FORBIDDEN, "does not report");
	facts.quorate = -ENOTCONN; /* pacemaker asks, all the same */
	is(&secondary, &facts, PROMOTE_FORBIDDEN, "no corosync runs here");
	facts.quorum = true;
	is(&secondary, &facts, PROMOTE_ALLOWED, "a Pacemaker Remote node, with DRBD's quorum");
	facts = quorate;
	facts.split = true;
	is(&secondary, &facts, PROMOTE_FORBIDDEN, "split brain");
	facts = quorate;
	facts.dont_care = true;
	is(&secondary, &facts, PROMOTE_ALLOWED, "dont-care is a warning only");
	facts.need_fencing = true;
	is(&secondary, &facts, PROMOTE_FORBIDDEN, "require_fencing");
}

static void test_heartbeat(void)
{
	struct mirror_facts facts = { .quorate = -ENOTCONN };
	struct drbd drbd = secondary;

	is(&drbd, &facts, PROMOTE_ALLOWED, "without a cluster, and the peer is secondary");
	drbd.peer[0].role = DRBD_PRIMARY;
	facts.peers_off = true;
	is(&drbd, &facts, PROMOTE_PEER_PRIMARY, "the peer is primary");
	drbd.peer[0].connection = DRBD_CONNECTING;
	is(&drbd, &facts, PROMOTE_ALLOWED, "it is proven off");
	drbd.disk = DRBD_OUTDATED;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "neither the disk here");
	drbd.disk = DRBD_UPTODATE;
	facts.peers_off = false;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "no stonith has proven the peer off");
}

static void test_data(void)
{
	struct mirror_facts facts = quorate;
	struct drbd drbd = secondary;

	drbd.peer[0].connection = DRBD_CONNECTING;
	drbd.peer[0].role = DRBD_UNKNOWN;
	drbd.peer[0].disk = DRBD_DUNKNOWN;
	is(&drbd, &facts, PROMOTE_ALLOWED, "the survivor");
	drbd.disk = DRBD_OUTDATED;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "neither the disk here");
	drbd.disk = DRBD_CONSISTENT;
	is(&drbd, &facts, PROMOTE_ALLOWED, "Consistent, for DRBD's handler to prove");
	facts.dont_care = true;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "only Consistent");
	drbd = secondary;
	drbd.disk = DRBD_DISKLESS;
	is(&drbd, &quorate, PROMOTE_ALLOWED, "no disk, but the peer's");
	drbd.no_quorum = true;
	is(&drbd, &quorate, PROMOTE_FORBIDDEN, "DRBD has no quorum");
}

static void test_primary_peer(void)
{
	struct mirror_facts facts = quorate;
	struct drbd drbd = secondary;

	drbd.peer[0].role = DRBD_PRIMARY;
	is(&drbd, &facts, PROMOTE_PEER_PRIMARY, "the peer is primary");
	facts.two_wanted = true;
	is(&drbd, &facts, PROMOTE_ALLOWED, "two are wanted");
	facts.quorate = 0;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "not quorate");
}

/* Pacemaker has no primary demoted then, nor a node fenced for a link. */
static void test_two(void)
{
	struct mirror_facts facts = quorate;
	struct drbd drbd = secondary;

	facts.two_wanted = facts.dont_care = true;
	is(&drbd, &facts, PROMOTE_ALLOWED, "two are wanted, and the peer is in sight");
	drbd.peer[0].connection = DRBD_CONNECTING;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "two primaries are wanted, the peer is not connected");
	facts.dont_care = false;
	is(&drbd, &facts, PROMOTE_ALLOWED, "DRBD asks its handler");
	facts.dont_care = true;
	facts.two_wanted = false;
	is(&drbd, &facts, PROMOTE_ALLOWED, "one is wanted: pacemaker has seen to the other");
}

static void test_no_cluster(void)
{
	struct mirror_facts facts = { .quorate = -ENOTCONN };
	struct drbd drbd = secondary;

	is(&drbd, &facts, PROMOTE_ALLOWED, "without a cluster, the peer in sight");
	drbd.peer[0].connection = DRBD_CONNECTING;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "not from pacemaker");
	facts.cluster = true;
	facts.quorate = 1;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "not connected and may be primary");
	drbd.peers = 0;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "the peer is not connected");
	facts.alone = true;
	is(&drbd, &facts, PROMOTE_ALLOWED, "somebody answers for the peer");
}

/* DRBD 9 with three nodes: b has the data, too, and c only votes. */
static void test_three(void)
{
	struct mirror_facts facts = quorate;
	struct drbd drbd = secondary;

	drbd.peers = 2;
	strcpy(drbd.peer[0].name, "b");
	drbd.peer[1] = (struct drbd_peer){ .name = "c", .id = 2, .client = true };
	drbd.peer[1].connection = DRBD_CONNECTING;
	facts.pacemaker = false;
	is(&drbd, &facts, PROMOTE_ALLOWED, "who only votes cannot be primary alone");
	drbd.peer[0].connection = DRBD_CONNECTING;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "the peer 'b' is not connected and may be primary");
	drbd.peer[1].client = false;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "the peers 'b', 'c' are not connected");
	facts.quorum = true;
	is(&drbd, &facts, PROMOTE_ALLOWED, "DRBD's quorum keeps them from writing");
	facts.quorate = -ETIMEDOUT;
	is(&drbd, &facts, PROMOTE_ALLOWED, "... though corosync does not tell");
	drbd.no_quorum = true;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "DRBD has no quorum without the peers 'b', 'c'");
	drbd.no_quorum = false;
	facts.quorate = 0;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "this partition is not quorate");
	facts = quorate;
	drbd.disk = DRBD_OUTDATED;
	drbd.peer[1].connection = DRBD_CONNECTED;
	drbd.peer[1].disk = DRBD_INCONSISTENT;
	is(&drbd, &facts, PROMOTE_FORBIDDEN,
		"(here Outdated; 'b' not connected, 'c' Inconsistent)");
	drbd.disk = DRBD_UPTODATE;
	drbd.peer[1].role = DRBD_PRIMARY;
	is(&drbd, &facts, PROMOTE_PEER_PRIMARY, "the peer 'c' is primary");
	drbd.peer[0].connection = DRBD_STANDALONE;
	facts.split = 1;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "a split brain with 'b' that is not resolved");
	strcpy(drbd.peer[0].name, "peer");
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "there is a split brain that is not resolved");
}

static void test_tiebreaker(void)
{
	struct mirror_facts facts = quorate;
	struct drbd drbd = secondary;

	drbd.disk = DRBD_DISKLESS;
	drbd.client = true;
	is(&drbd, &facts, PROMOTE_ALLOWED, "a client of the peer's data");
	facts.tiebreaker = true;
	is(&drbd, &facts, PROMOTE_FORBIDDEN, "only votes");
	drbd.client = false;
	drbd.disk = DRBD_UPTODATE;
	is(&drbd, &facts, PROMOTE_ALLOWED, "... which a node with a disk does not");
}

int main(void)
{
	test_cluster();
	test_heartbeat();
	test_data();
	test_primary_peer();
	test_two();
	test_no_cluster();
	test_three();
	test_tiebreaker();
	return done();
}
