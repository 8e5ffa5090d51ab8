// SPDX-License-Identifier: GPL-2.0-or-later
/* host_rank: which host should survive a cut, and the consensus timeouts that achieve it. */
#include "fence/daemons/relevo-tiebreak/host_rank.h"
#include "fence/daemons/relevo-tiebreak/stale_quorum.h"
#include "tap.h"

#define RESOURCE(role) "exists resource name:r0 role:" role " suspended:no"
#define DEVICE(disk)   "exists device name:r0 volume:0 minor:0 disk:" disk " client:no"
#define PEER(role)     "exists connection name:r0 peer-node-id:1 connection:Connected role:" role
#define PEER_DEVICE(disk)                                                                          \
	"exists peer-device name:r0 peer-node-id:1 volume:0 replication:Off peer-disk:" disk
#define RANK(runs_vm, ...) rank_of(runs_vm, (const char *[]){ __VA_ARGS__, NULL })

static enum host_rank rank_of(bool runs_vm, const char *const lines[])
{
	struct rank_facts facts = { .runs_vm = runs_vm };

	for (; *lines; lines++)
		rank_facts_add_drbd(&facts, *lines);
	return host_rank(&facts);
}

static void test_ranks(void)
{
	same(RANK(false, "exists -"), RANK_EMPTY, "a quorum node");
	same(host_rank(&(struct rank_facts){ .serves = true }), RANK_STANDBY, "a director");
	same(RANK(true, "exists -"), RANK_ACTIVE, "a VM on shared storage");
	same(RANK(false, RESOURCE("Primary"), DEVICE("UpToDate")), RANK_ACTIVE, "a primary");
	same(RANK(false, RESOURCE("Secondary"), PEER("Primary"), DEVICE("UpToDate"),
		     PEER_DEVICE("UpToDate")),
		RANK_STANDBY, "a drained host, whose peer is primary");
	same(RANK(false, RESOURCE("Secondary"), DEVICE("UpToDate"), PEER_DEVICE("Inconsistent")),
		RANK_ACTIVE, "the source of a resync");
	same(RANK(true, RESOURCE("Primary"), DEVICE("Inconsistent"), PEER_DEVICE("DUnknown")),
		RANK_EMPTY, "the target of a resync, although it runs the VM");
	same(RANK(true, RESOURCE("Primary"), DEVICE("Diskless"), PEER_DEVICE("UpToDate")),
		RANK_EMPTY, "a primary whose disk has failed");
	same(RANK(false, RESOURCE("Secondary"), DEVICE("UpToDate"), PEER_DEVICE("Diskless")),
		RANK_ACTIVE, "its peer");
	same(RANK(true, RESOURCE("Primary"), DEVICE("UpToDate"), RESOURCE("Secondary"),
		     DEVICE("Inconsistent")),
		RANK_STANDBY, "it runs a VM, but only the peer could run both");
	same(RANK(true, RESOURCE("Primary"), DEVICE("UpToDate"), RESOURCE("Secondary"),
		     DEVICE("Outdated")),
		RANK_ACTIVE, "an Outdated secondary does not count against the VMs");
	same(RANK(false, RESOURCE("Secondary"), DEVICE("Outdated"), RESOURCE("Secondary"),
		     DEVICE("UpToDate"), PEER_DEVICE("Inconsistent")),
		RANK_STANDBY, "the source of one resync, which could not start the other VM");
	same(RANK(false, RESOURCE("Secondary"),
		     "exists device name:r0 volume:0 minor:0 disk:Diskless client:yes",
		     PEER_DEVICE("Inconsistent")),
		RANK_EMPTY, "a diskless tiebreaker of DRBD 9");
}

static void test_consensus(void)
{
	same(host_consensus_ms(3600, true, RANK_ACTIVE), 3600, "an active host is unchanged");
	same(host_consensus_ms(3600, true, RANK_STANDBY), 4320, "a standby host reports later");
	same(host_consensus_ms(3600, true, RANK_EMPTY), 5040, "a quorum node reports last");
	same(host_consensus_ms(30000, true, RANK_EMPTY), 32000, "the extra time has a limit");
	same(host_consensus_ms(3600, false, RANK_ACTIVE), 60000, "without quorum it waits long");
	same(host_consensus_ms(90000, false, RANK_ACTIVE), 90000, "never less than configured");
}

static bool is_stale(unsigned votes, unsigned flags)
{
	return has_stale_quorum(flags & VOTEQUORUM_INFO_QUORATE,
		&(struct votequorum_info){ .total_votes = votes, .quorum = 2, .flags = flags });
}

static void test_stale_quorum(void)
{
	ok(is_stale(1, VOTEQUORUM_INFO_QUORATE), "one vote of three, and still quorate");
	ok(!is_stale(2, VOTEQUORUM_INFO_QUORATE), "a majority is left alone");
	ok(!is_stale(1, 0), "so is a node that has reported its loss");
	ok(!is_stale(1, VOTEQUORUM_INFO_QUORATE | VOTEQUORUM_INFO_QDEVICE_REGISTERED),
		"a quorum device may still vote");
	ok(!is_stale(1, VOTEQUORUM_INFO_QUORATE | VOTEQUORUM_INFO_AUTO_TIE_BREAKER),
		"auto_tie_breaker needs no majority");
}

int main(void)
{
	test_ranks();
	test_consensus();
	test_stale_quorum();
	return done();
}
