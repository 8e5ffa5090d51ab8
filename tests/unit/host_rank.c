// SPDX-License-Identifier: GPL-2.0-or-later
/* host_rank: which host should survive a cut, and the consensus timeouts that achieve it. */
#include "fence/daemons/relevo-tiebreak/host_rank.h"
#include "cib/quorum_guard.h"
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

#define CAST VOTEQUORUM_INFO_QDEVICE_CAST_VOTE

static enum quorum_standing judge(unsigned members, unsigned nodes, unsigned device, unsigned flags)
{
	return judge_standing(&(struct votequorum_info){
		.total_votes = members + (flags & CAST ? device : 0),
		.highest_expected = nodes + device,
		.quorum = (nodes + device) / 2 + 1,
		.qdevice_votes = device,
		.flags = flags,
	});
}

static void test_stale_quorum(void)
{
	same(judge(1, 3, 0, 0), STANDING_LOST, "one vote of three");
	same(judge(2, 3, 0, 0), STANDING_SAFE, "a majority");
	same(judge(2, 4, 0, 0), STANDING_LOST, "a half without a device");
	same(judge(1, 3, 1, CAST), STANDING_LOST, "a minority with the device's old vote");
	same(judge(2, 3, 1, 0), STANDING_SAFE, "a majority may wait for the device");
	same(judge(2, 4, 1, CAST), STANDING_CONTESTED, "a half with a vote that may be old");
	same(judge(2, 4, 1, 0), STANDING_LOST, "a half without the vote");
	same(judge(2, 3, 2, CAST), STANDING_CONTESTED, "lms can choose a minority");
	same(judge(2, 4, 0, VOTEQUORUM_INFO_AUTO_TIE_BREAKER), STANDING_CONTESTED, "a tie");
	same(judge(1, 4, 0, VOTEQUORUM_INFO_AUTO_TIE_BREAKER), STANDING_LOST, "less than a tie");
}

#define FFSPLIT "Fifty-Fifty split"
#define VOTE(algorithm, timer, state)                                                              \
	guard_parse_device_vote("OK\nAlgorithm:\t\t" algorithm "\nPoll timer running:\t" timer     \
				"\nState:\t\t\t" state "\n")

static void test_answers(void)
{
	static const char groups[] = "GRP_NAME,PID,NODEID\ncrmd,7,2\n" GUARD_GROUP ",2,21\n";

	same(VOTE(FFSPLIT, "Yes (cast vote)", "Connected"), DEVICE_VOTE_HELD, "the winner");
	same(VOTE(FFSPLIT, "Yes", "Connected"), DEVICE_VOTE_REFUSED, "the loser");
	same(VOTE(FFSPLIT, "No", "Connected"), DEVICE_VOTE_UNKNOWN, "qnetd has not decided");
	same(VOTE(FFSPLIT, "Yes (cast vote)", "Disconnected"), DEVICE_VOTE_UNKNOWN, "no qnetd");
	same(VOTE("LMS", "Yes (cast vote)", "Connected"), DEVICE_VOTE_UNKNOWN, "lms");
	ok(guard_runs_on(groups, 21), "a member of the group");
	ok(!guard_runs_on(groups, 2), "neither a pid nor another group counts");
}

int main(void)
{
	test_ranks();
	test_consensus();
	test_stale_quorum();
	test_answers();
	return done();
}
