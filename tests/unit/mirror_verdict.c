// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_verdict: the code and the words for each state. */
#include "tap.h"

#include "drbd/mirror_record.h"

static const struct drbd whole = {
	.role = DRBD_PRIMARY,
	.disk = DRBD_UPTODATE,
	.volumes = 1,
	.peers = 1,
	.peer = { { .name = "b",
		.connection = DRBD_CONNECTED,
		.role = DRBD_SECONDARY,
		.disk = DRBD_UPTODATE,
		.state = "Connected" } },
};

static void is(const struct drbd *drbd, unsigned split, enum ocf code, const char *words)
{
	struct mirror_verdict verdict = mirror_verdict(drbd, split);

	same(verdict.code, code, words);
	same_text(verdict.words, words, "... in words");
}

/* A node of three: another one has a copy of the data, too, and the third has none. */
static struct drbd three(void)
{
	struct drbd drbd = whole;

	drbd.peers = 2;
	drbd.peer[0].id = 1;
	drbd.peer[1] = (struct drbd_peer){ .name = "c",
		.id = 2,
		.connection = DRBD_CONNECTED,
		.role = DRBD_SECONDARY,
		.disk = DRBD_DISKLESS,
		.client = true };
	return drbd;
}

static void advises(const struct drbd *drbd, unsigned split, const char *wanted)
{
	char text[400];

	mirror_verdict_advice(drbd, split, "r0", text, sizeof(text));
	same_text(text, wanted, "the command that helps");
}

/* A Consistent replica may be the newest one, and the others are known not to be. */
static void test_out_of_date(void)
{
	struct drbd drbd = whole;

	drbd.role = DRBD_SECONDARY;
	drbd.peer[0].connection = DRBD_CONNECTING;
	drbd.disk = DRBD_CONSISTENT;
	same_text(mirror_verdict(&drbd, 0).codes, "1 bad-disk unverified", "Consistent");
	drbd.disk = DRBD_INCONSISTENT;
	same_text(mirror_verdict(&drbd, 0).codes, "1 bad-disk out-of-date", "Inconsistent");
	drbd.disk = DRBD_OUTDATED;
	same_text(mirror_verdict(&drbd, 0).codes, "1 bad-disk out-of-date", "Outdated");
	drbd.no_quorum = true;
	same_text(mirror_verdict(&drbd, 0).codes, "1 no-quorum out-of-date", "... without quorum");
}

static void test_peers(void)
{
	struct drbd drbd = three();
	struct drbd_peer *b = &drbd.peer[0], *c = &drbd.peer[1];

	is(&drbd, 0, OCF_RUNNING_PROMOTED, "");
	advises(&drbd, 0, "");
	c->connection = DRBD_CONNECTING;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has lost 'c': not connected");
	advises(&drbd, 0, "");
	b->connection = DRBD_STANDALONE;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED,
		"has lost 'b': StandAlone; has lost 'c': not connected");
	advises(&drbd, 0, "drbdadm connect r0:b");
	is(&drbd, 1 << 1, OCF_DEGRADED_PROMOTED,
		"is in a split brain with 'b'; has lost 'c': not connected");
	advises(&drbd, 1 << 1,
		"drbdadm connect --discard-my-data r0:b gives up the data here; before that: drbdadm "
		"secondary r0; to keep it: do that on the other node, and here: drbdadm "
		"connect r0:b");
	is(&drbd, 1 << 2, OCF_DEGRADED_PROMOTED,
		"has lost 'b': StandAlone; has lost 'c': not connected");
	drbd.no_quorum = true;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED,
		"has lost DRBD's quorum; has lost 'b': StandAlone; has lost 'c': not connected");
	drbd.suspended = true;
	drbd.suspension = DRBD_SUSPENDED_QUORUM;
	drbd.peers = 1;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has lost DRBD's quorum, and its I/O waits");
}

static void test_resync(void)
{
	struct drbd drbd = three();
	struct drbd_peer *b = &drbd.peer[0];

	b->source = true;
	b->disk = DRBD_INCONSISTENT;
	strcpy(b->state, "PausedSyncS");
	b->paused = DRBD_PAUSED_HERE;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "synchronises 'b': PausedSyncS");
	advises(&drbd, 0, "drbdadm resume-sync r0:b");
	b->paused = DRBD_PAUSED_THERE;
	advises(&drbd, 0, "on 'b': drbdadm resume-sync r0");
	b->paused = DRBD_PAUSED_AFTER;
	advises(&drbd, 0, "");
	drbd = three();
	drbd.role = DRBD_SECONDARY;
	drbd.disk = DRBD_INCONSISTENT;
	drbd.peer[1] = drbd.peer[0];
	drbd.peer[0].target = drbd.peer[1].target = true;
	drbd.peer[0].paused = DRBD_PAUSED_AFTER;
	strcpy(drbd.peer[0].state, "PausedSyncT");
	strcpy(drbd.peer[1].state, "SyncTarget");
	is(&drbd, 0, OCF_DEGRADED, "is being synchronised: SyncTarget");
}

static void test_own(void)
{
	struct drbd drbd = three();

	drbd.suspended = true;
	drbd.suspension = DRBD_SUSPENDED_FENCING;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has its I/O suspended: fencing");
	advises(&drbd, 0, "/usr/lib/drbd/mirror-fence-peer --explain r0");
	drbd.suspension |= DRBD_SUSPENDED_BY_USER;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has its I/O suspended: user, fencing");
	advises(&drbd, 0, "drbdadm resume-io r0");
	drbd.suspension = 0; /* as 8.4 tells it */
	advises(&drbd, 0, "");
	drbd.peer[0].disk = DRBD_DUNKNOWN;
	advises(&drbd, 0, "/usr/lib/drbd/mirror-fence-peer --explain r0");
	drbd = three();
	drbd.role = DRBD_SECONDARY;
	drbd.fails_io = true;
	is(&drbd, 0, OCF_DEGRADED,
		"was demoted by force, and fails all I/O until nobody has it open");
	drbd = three();
	drbd.disk = DRBD_DISKLESS;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has a disk that is Diskless");
	advises(&drbd, 0, "drbdadm attach r0");
	drbd = three();
	drbd.mixed = true;
	is(&drbd, 0, OCF_DEGRADED_PROMOTED, "has a volume that is not primary");
	advises(&drbd, 0, "drbdadm primary r0");
}

/* Two disks that were never synchronised: nothing begins by itself. */
static void test_new(void)
{
	struct drbd drbd = three();

	drbd.role = DRBD_SECONDARY;
	drbd.disk = drbd.peer[0].disk = drbd.peer[0].best = DRBD_INCONSISTENT;
	is(&drbd, 0, OCF_DEGRADED,
		"has a disk that is Inconsistent; has a peer 'b' with a disk that is Inconsistent");
	advises(&drbd, 0,
		"new, empty disks: on one node drbdadm new-current-uuid --clear-bitmap r0/0");
	drbd.peer[0].connection = DRBD_CONNECTING;
	advises(&drbd, 0, "");
}

/* The node that only votes: what the others do with their disks is not its concern. */
static void test_tiebreaker(void)
{
	struct drbd drbd = three();

	drbd.role = DRBD_SECONDARY;
	drbd.client = true;
	drbd.disk = DRBD_DISKLESS;
	drbd.peer[1].client = false;
	drbd.peer[1].disk = DRBD_INCONSISTENT;
	is(&drbd, 0, OCF_SUCCESS, "");
	drbd.peer[1].connection = DRBD_CONNECTING;
	is(&drbd, 0, OCF_DEGRADED, "has lost 'c': not connected");
}

/* Two volumes that are each UpToDate on one node only. */
static void test_volumes(void)
{
	struct drbd drbd = three();

	drbd.volumes = 2;
	drbd.disk = drbd.peer[0].disk = DRBD_INCONSISTENT;
	drbd.disks[0] = drbd.peer[0].disks[1] = DRBD_UPTODATE;
	drbd.disks[1] = drbd.peer[0].disks[0] = DRBD_INCONSISTENT;
	same(mirror_verdict(&drbd, 0).code, OCF_DEGRADED_PROMOTED, "all data can be reached");
	drbd.peer[0].connection = DRBD_CONNECTING;
	same(mirror_verdict(&drbd, 0).code, OCF_FAILED_PROMOTED, "... and then not");
}

int main(void)
{
	struct drbd drbd = whole;
	struct drbd_peer *peer = &drbd.peer[0];

	is(&drbd, false, OCF_RUNNING_PROMOTED, "");
	drbd.role = DRBD_SECONDARY;
	is(&drbd, false, OCF_SUCCESS, "");
	drbd.volumes = 0;
	is(&drbd, false, OCF_DEGRADED, "has no volume");
	drbd.volumes = 1;
	drbd.suspended = true;
	is(&drbd, false, OCF_DEGRADED, "has its I/O suspended");
	drbd = whole;
	peer->connection = DRBD_CONNECTING;
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "has lost 'b': not connected");
	peer->connection = DRBD_STANDALONE;
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "has lost 'b': StandAlone");
	ok(mirror_verdict(&drbd, false).alone, "... which is seen");
	is(&drbd, true, OCF_DEGRADED_PROMOTED, "is in a split brain");
	peer->connection = DRBD_CONNECTED;
	is(&drbd, true, OCF_RUNNING_PROMOTED, ""); /* it is over */
	peer->disk = DRBD_DISKLESS;
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "has a peer 'b' with a disk that is Diskless");
	peer->disk = DRBD_INCONSISTENT;
	peer->source = true;
	strcpy(peer->state, "SyncSource");
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "synchronises 'b': SyncSource");
	test_new();
	drbd = whole;
	drbd.disk = DRBD_DISKLESS;
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "has a disk that is Diskless");
	peer->disk = DRBD_INCONSISTENT;
	is(&drbd, false, OCF_FAILED_PROMOTED, "has no UpToDate disk, here (Diskless) or on a peer");
	drbd = whole;
	drbd.role = DRBD_SECONDARY;
	drbd.disk = DRBD_INCONSISTENT;
	peer->target = true;
	strcpy(peer->state, "SyncTarget");
	is(&drbd, false, OCF_DEGRADED, "is being synchronised: SyncTarget");
	drbd = whole;
	drbd.no_quorum = true;
	is(&drbd, false, OCF_DEGRADED_PROMOTED, "has lost DRBD's quorum");
	drbd = whole;
	drbd.client = true;
	drbd.disk = DRBD_DISKLESS;
	is(&drbd, false, OCF_RUNNING_PROMOTED, "");
	drbd = whole;
	peer->disk = DRBD_DISKLESS;
	peer->client = true;
	is(&drbd, false, OCF_RUNNING_PROMOTED, ""); /* it is to have no disk */
	test_peers();
	test_out_of_date();
	test_resync();
	test_own();
	test_tiebreaker();
	test_volumes();
	same(mirror_verdict_for_heartbeat(OCF_SUCCESS), OCF_NOT_RUNNING, "to heartbeat none runs");
	same(mirror_verdict_for_heartbeat(OCF_DEGRADED), OCF_NOT_RUNNING, "... but a primary");
	same(mirror_verdict_for_heartbeat(OCF_RUNNING_PROMOTED), OCF_SUCCESS, "... which does");
	same(mirror_verdict_for_heartbeat(OCF_DEGRADED_PROMOTED), OCF_DEGRADED, "... or half");
	same(mirror_verdict_for_consumer(OCF_SUCCESS, &drbd), OCF_SUCCESS,
		"a plain clone has no role");
	same(mirror_verdict_for_consumer(OCF_RUNNING_PROMOTED, &drbd), OCF_SUCCESS,
		"... of a primary");
	same(mirror_verdict_for_consumer(OCF_DEGRADED, &drbd), OCF_DEGRADED, "... it is degraded");
	same(mirror_verdict_for_consumer(OCF_DEGRADED_PROMOTED, &drbd), OCF_DEGRADED,
		"... as a primary");
	same(mirror_verdict_for_consumer(OCF_FAILED_PROMOTED, &drbd), OCF_ERR_GENERIC,
		"... or fails");
	same(mirror_verdict_for_consumer(OCF_NOT_RUNNING, &drbd), OCF_NOT_RUNNING,
		"... or is not there");
	drbd.fails_io = true;
	same(mirror_verdict_for_consumer(OCF_DEGRADED, &drbd), OCF_ERR_GENERIC,
		"... or has failed, as its guest gets errors");
	return done();
}
