// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_course: the tables, row by row. */
#include "fence/handlers/mirror-fence-peer/handler.h"
#include "tap.h"

static void by_disks(enum drbd_disk worst, enum drbd_disk best, enum fence_verdict wanted)
{
	struct fence_disks disks = { .here = DRBD_UPTODATE, .worst = worst, .best = best };
	const char *why = NULL;

	ok(fence_by_disks(&disks, &why) == wanted, "peer's disks %s to %s: %d",
		drbd_disk_name(worst), drbd_disk_name(best), wanted);
	ok(wanted == FENCE_WAIT || (why && *why), "... and why");
}

/* What is good for a verdict; each row spoils a part of it. */
static struct fence_facts good(enum fence_peer state)
{
	return (struct fence_facts){
		.cluster = { .named = true,
			.quorate = true,
			.stonith = true,
			.state = state,
			.ban = BAN_PEER },
		.disks = { .primary = true,
			.here = DRBD_UPTODATE,
			.data = DRBD_UPTODATE,
			.worst = DRBD_DUNKNOWN,
			.best = DRBD_DUNKNOWN },
		.answers = true,
	};
}

static void is(struct fence_facts facts, enum fence_verdict wanted, const char *what)
{
	const char *why = NULL;

	same(fence_by_cluster(&facts, &why), wanted, what);
	ok(why && *why, "... and why: %s", why ? why : "");
}

static void members(void)
{
	struct fence_facts facts = good(PEER_MEMBER);

	is(facts, FENCE_OUTDATED, "a peer that answers, constraint in place: 4");
	facts.disks.here = facts.disks.data = DRBD_CONSISTENT;
	is(facts, FENCE_FAILED, "... a Consistent disk is not good enough");
	facts.disks.here = facts.disks.data = DRBD_OUTDATED;
	is(facts, FENCE_FAILED, "... nor is an Outdated one");
	facts = good(PEER_MEMBER);
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_PLACE, "... without a constraint: place it");
	facts.cluster.ban = BAN_OTHER;
	is(facts, FENCE_PLACE, "... with one that lets the peer through: place it");
	facts.cluster.quorate = false;
	is(facts, FENCE_WAIT, "... never without quorum");
	facts = good(PEER_MEMBER);
	facts.cluster.coming = true;
	is(facts, FENCE_WAIT, "... nor while its guest is on the way here");
	facts.cluster.ban = BAN_US;
	is(facts, FENCE_WAIT, "... even if it has gone on without us: its guest has to go first");
	facts.disks.primary = false;
	is(facts, FENCE_PRIMARY, "... unless this node is Secondary: 6 at once");
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_FAILED, "... or 1 at once: no guest comes without the connection");
	facts.cluster.state = PEER_LOST;
	is(facts, FENCE_WAIT, "... but a lost peer is waited for: its guest may start here");
	facts = good(PEER_MEMBER);
	facts.cluster.leaving = facts.disks.frozen = true;
	is(facts, FENCE_WAIT, "nor while its guest is on the way to the peer, or there already");
	facts.cluster.state = PEER_DOWN;
	is(facts, FENCE_DOWN, "... but if that has gone down, this node has the guest's data");
	facts = good(PEER_DOWN);
	facts.cluster.coming = facts.cluster.fenced = true;
	is(facts, FENCE_STONITH, "... but if it was fenced in the middle of that");
	facts = good(PEER_MEMBER);
	facts.answers = false;
	facts.cluster.fenced = true;
	is(facts, FENCE_WAIT, "a member that does not answer: wait");
	facts = good(PEER_MOVING);
	is(facts, FENCE_WAIT, "a peer on its way: wait");
	facts.cluster.fenced = true;
	is(facts, FENCE_WAIT, "... also if it was fenced: it has joined since, and may run guests");
	facts = good(PEER_BACK);
	is(facts, FENCE_WAIT, "a peer that comes back after a shutdown: wait");
	facts.cluster.fenced = true;
	is(facts, FENCE_STONITH, "... after its fencing: 7");
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_PLACE, "... once the constraint is placed");
}

static void gone(void)
{
	struct fence_facts facts = good(PEER_DOWN);

	is(facts, FENCE_DOWN, "a peer that was shut down: 5");
	facts.cluster.fenced = true;
	is(facts, FENCE_STONITH, "... was fenced: 7");
	facts.disks.here = facts.disks.data = DRBD_CONSISTENT;
	is(facts, FENCE_FAILED, "... and this disk is only Consistent: 1");
	facts.disks.here = facts.disks.data = DRBD_OUTDATED;
	is(facts, FENCE_FAILED, "... but this disk is Outdated");
	facts.cluster.fenced = false;
	facts.disks.here = facts.disks.data = DRBD_CONSISTENT;
	is(facts, FENCE_FAILED, "a peer that was shut down, and only Consistent here: 1");
	facts = good(PEER_DOWN);
	facts.cluster.fenced = true;
	facts.cluster.quorate = false;
	is(facts, FENCE_WAIT, "... never without quorum");
	facts.cluster.quorate = true;
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_PLACE, "... without a constraint: place it");
	facts = good(PEER_LOST);
	is(facts, FENCE_WAIT, "a lost peer: wait for its fencing");
	facts.cluster.fenced = true;
	is(facts, FENCE_WAIT, "... a history without its node's word is not enough");
	facts.cluster.fenced = false;
	facts.cluster.stonith = false;
	is(facts, FENCE_DOWN, "... 5 in a cluster that fences nobody");
}

static struct fence_facts outvoted(void)
{
	struct fence_facts facts = good(PEER_LOST);

	facts.cluster.majority = facts.disks.frozen = facts.disks.sole = true;
	return facts;
}

static void unfenced(void)
{
	struct fence_facts facts = outvoted();

	is(facts, FENCE_OUTDATED, "the only primary resumes once a majority has its constraint");
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_PLACE, "... which it places before the peer is fenced");
	facts = outvoted();
	facts.cluster.quorate = false;
	is(facts, FENCE_WAIT, "... not without quorum, even if the constraint is there");
	facts = outvoted();
	facts.cluster.majority = false;
	is(facts, FENCE_WAIT, "... not by the vote of a quorum device");
	facts = outvoted();
	facts.disks.sole = false;
	is(facts, FENCE_WAIT, "... not if the peer may have been primary, too");
	facts = outvoted();
	facts.cluster.leaving = true;
	is(facts, FENCE_WAIT, "... not during a live migration");
	facts = outvoted();
	facts.disks.here = DRBD_DISKLESS;
	is(facts, FENCE_WAIT, "... not without an UpToDate disk of its own");
	facts = outvoted();
	facts.disks.primary = facts.disks.frozen = false;
	is(facts, FENCE_WAIT, "a promotion always waits for the fencing");
}

static void against_us(void)
{
	struct fence_facts facts = good(PEER_MEMBER);

	facts.cluster.ban = BAN_US;
	is(facts, FENCE_FAILED, "the peer's constraint and this node is Primary: 1");
	facts.disks.primary = false;
	is(facts, FENCE_PRIMARY, "... Secondary: 6");
	facts = good(PEER_DOWN);
	facts.cluster.ban = BAN_US;
	facts.cluster.fenced = facts.disks.frozen = facts.old = true;
	is(facts, FENCE_PLACE, "an old constraint of a peer that was fenced: replace it");
	facts.old = false;
	is(facts, FENCE_FAILED, "... a new one: it may have written on");
	facts.old = true;
	facts.cluster.fenced = false;
	is(facts, FENCE_FAILED, "... nor if it was only shut down");
	facts.cluster.state = PEER_MEMBER;
	is(facts, FENCE_PLACE, "an old constraint of a peer that answers: replace it");
	facts.cluster.watchdog = true;
	is(facts, FENCE_FAILED, "... not with watchdog fencing: this node may have stalled");
	facts.cluster.watchdog = facts.answers = false;
	is(facts, FENCE_FAILED, "... not of one that does not");
	facts = good(PEER_MEMBER);
	facts.cluster.ban = BAN_STRANGE;
	is(facts, FENCE_FAILED, "a strange constraint: 1");
	facts = good(PEER_MEMBER);
	facts.cluster.named = false;
	is(facts, FENCE_FAILED, "nobody tells who the peer is: 1");
}

/* DRBD 9: this node has no disk, or the peer has none, or the peer is no node of the cluster. */
static void several(void)
{
	struct fence_facts facts = good(PEER_MEMBER);

	facts.disks.here = DRBD_DISKLESS;
	is(facts, FENCE_OUTDATED, "a node without a disk, with a third that is UpToDate: 4");
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_PLACE, "... once the constraint is placed");
	facts = good(PEER_DOWN);
	facts.disks.here = DRBD_DISKLESS;
	is(facts, FENCE_OUTDATED, "... 4 also for a peer that was shut down: DRBD ignores 5 there");
	facts.cluster.fenced = true;
	is(facts, FENCE_STONITH, "... and 7 for one that was fenced");
	facts.disks.data = DRBD_DISKLESS;
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_FAILED, "... but nothing if the lost peer alone has the data");

	facts = good(PEER_LOST);
	facts.disks.client = true;
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_INCONSISTENT, "a peer without a disk: 3 at once, and no constraint");
	facts.cluster.ban = BAN_US;
	is(facts, FENCE_FAILED, "... unless a constraint is against this node");
	facts = good(PEER_MEMBER);
	facts.disks.client = facts.cluster.coming = true;
	is(facts, FENCE_WAIT, "... or a guest is on its way from there");

	facts = good(PEER_ABROAD);
	facts.cluster.named = false;
	facts.cluster.ban = BAN_NONE;
	is(facts, FENCE_DOWN, "a peer outside the cluster: 5, and no constraint");
	facts.disks.here = facts.disks.data = DRBD_CONSISTENT;
	is(facts, FENCE_FAILED, "... but it may have newer data than a Consistent disk");
	facts.disks.here = facts.disks.data = DRBD_UPTODATE;
	facts.cluster.quorate = false;
	is(facts, FENCE_WAIT, "... and never without quorum");
}

#define MIRROR(PEER, ...)                                                                          \
	.disks = { .here = DRBD_UPTODATE,                                                          \
		.data = DRBD_UPTODATE,                                                             \
		.worst = PEER,                                                                     \
		.best = PEER,                                                                      \
		__VA_ARGS__ }
#define CLUSTER(...) .cluster = { .named = true, .quorate = true, .stonith = true, __VA_ARGS__ }

/* Answers. Of the disks: */
static const struct fence_answer
	lost = { MIRROR(DRBD_DUNKNOWN, .primary = true, .frozen = true) },
	writes = { MIRROR(DRBD_DUNKNOWN,
		.primary = true) }, /* with the policy resource-only, or after resume-io */
	demoted = { MIRROR(DRBD_DUNKNOWN, .primary = false) },
	in_sync = { MIRROR(DRBD_UPTODATE, .primary = true) },
	down = { .failed = true, .gone = true };
/* Of the cluster: where the peer is, and whom the constraint lets be promoted. */
static const struct fence_answer member = { CLUSTER(.state = PEER_MEMBER) },
				 member_out = { CLUSTER(.state = PEER_MEMBER, .ban = BAN_PEER) },
				 missing = { CLUSTER(.state = PEER_LOST) },
				 missing_late = { CLUSTER(.state = PEER_LOST), .late = true },
				 off = { CLUSTER(.state = PEER_DOWN, .fenced = true) },
				 off_out = { CLUSTER(.state = PEER_DOWN, .fenced = true,
					 .ban = BAN_PEER) },
				 off_kept_us_out = { CLUSTER(.state = PEER_DOWN, .fenced = true,
					 .ban = BAN_US) };
static const struct fence_answer yes = { .yes = true }, no = { 0 }, no_late = { .late = true },
				 linking = { .yes = true, .may_link = true },
				 fails = { .failed = true },
				 over = { .failed = true, .late = true, .over = true };

/* Each question that the course must ask, with the answer to it. */
struct turn {
	enum fence_step question;
	const struct fence_answer *answer;
};

static void play(const char *story, enum fence_verdict verdict, const struct turn *turn)
{
	struct fence_course course = { 0 };
	struct fence_answer answer = { 0 };
	const char *why = NULL;
	enum fence_step step;
	int count = 1;

	while ((step = fence_course_next(&course, &answer, &why)) == turn->question &&
		step != FENCE_END) {
		answer = *turn++->answer;
		count++;
	}
	ok(step == turn->question, "%s", story);
	if (step != turn->question)
		printf("# question %d is %d, not %d (%s)\n", count, step, turn->question,
			why ? why : "no reason");
	same(course.verdict, verdict, "... and its verdict");
}

#define STORY(WORDS, VERDICT, ...)                                                                 \
	play(WORDS, VERDICT, (const struct turn[]){ __VA_ARGS__, { FENCE_END, NULL } })

static void verdicts(void)
{
	STORY("a peer that answers is kept out", FENCE_OUTDATED, { FENCE_ASK_DISKS, &lost },
		{ FENCE_LOOK, &member }, { FENCE_ASK_PEER, &yes }, { FENCE_ASK_DISKS, &lost },
		{ FENCE_EXCLUDE, &member_out }, { FENCE_ASK_PEER, &yes },
		{ FENCE_ASK_DISKS, &lost });
	STORY("one that was fenced", FENCE_STONITH, { FENCE_ASK_DISKS, &demoted },
		{ FENCE_LOOK, &off }, { FENCE_ASK_DISKS, &demoted }, { FENCE_EXCLUDE, &off_out },
		{ FENCE_ASK_DISKS, &demoted });
	STORY("a mirror that is not up", FENCE_FAILED, { FENCE_ASK_DISKS, &down });
	STORY("a peer that may still connect is given time", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &member }, { FENCE_ASK_PEER, &linking },
		{ FENCE_REST, &no }, { FENCE_ASK_DISKS, &in_sync });
}

/* Without frozen I/O: a promotion, or the policy resource-only. */
static void limits(void)
{
	STORY("a promotion does not wait for ever", FENCE_FAILED, { FENCE_ASK_DISKS, &demoted },
		{ FENCE_LOOK, &missing }, { FENCE_REST, &no }, { FENCE_ASK_DISKS, &demoted },
		{ FENCE_LOOK, &missing_late },
		{ FENCE_ASK_DISKS, &(struct fence_answer){ MIRROR(DRBD_DUNKNOWN, .primary = false),
					   .late = true } });
	STORY("nor does it start to, where no cluster answers", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &demoted }, { FENCE_LOOK, &fails },
		{ FENCE_ASK_DISKS, &demoted });
	STORY("disks that cannot be read are read again, until the time is over", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &fails }, { FENCE_REST, &no }, { FENCE_ASK_DISKS, &over });
}

/* DRBD does not ask again while the peer is away. */
static void frozen(void)
{
	STORY("frozen I/O: fencing that succeeds after all time", FENCE_STONITH,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &missing_late }, { FENCE_REST, &no_late },
		{ FENCE_ASK_DISKS, &over }, { FENCE_REST, &no_late }, { FENCE_ASK_DISKS, &lost },
		{ FENCE_LOOK, &over }, { FENCE_REST, &no_late }, { FENCE_ASK_DISKS, &lost },
		{ FENCE_LOOK, &off }, { FENCE_ASK_DISKS, &lost }, { FENCE_EXCLUDE, &over },
		{ FENCE_REST, &no_late }, { FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &off },
		{ FENCE_ASK_DISKS, &lost }, { FENCE_EXCLUDE, &off_out },
		{ FENCE_ASK_DISKS, &lost });
	STORY("... an old constraint of the peer's, until it is gone", FENCE_STONITH,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &off_kept_us_out },
		{ FENCE_REST, &no_late }, { FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &off_out },
		{ FENCE_ASK_DISKS, &lost });
	STORY("... it ends when a person has resumed the I/O", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &missing }, { FENCE_REST, &no },
		{ FENCE_ASK_DISKS, &writes });
	STORY("... when the node is not primary any more", FENCE_FAILED, { FENCE_ASK_DISKS, &lost },
		{ FENCE_LOOK, &missing }, { FENCE_REST, &no }, { FENCE_ASK_DISKS, &demoted });
	STORY("... and when the mirror is down", FENCE_FAILED, { FENCE_ASK_DISKS, &lost },
		{ FENCE_LOOK, &missing }, { FENCE_REST, &no }, { FENCE_ASK_DISKS, &down });
}

static const struct fence_answer lost_alone = { MIRROR(DRBD_DUNKNOWN, .primary = true,
					 .frozen = true, .sole = true) },
				 member_kept_us_out = { CLUSTER(.state = PEER_MEMBER,
					 .ban = BAN_US) };

static void old(void)
{
	STORY("a constraint that was there at the loss is replaced", FENCE_STONITH,
		{ FENCE_ASK_DISKS, &lost_alone }, { FENCE_LOOK, &off_kept_us_out },
		{ FENCE_ASK_DISKS, &lost_alone }, { FENCE_EXCLUDE, &off_out },
		{ FENCE_ASK_DISKS, &lost_alone });
	STORY("... one that came later is not", FENCE_FAILED, { FENCE_ASK_DISKS, &lost_alone },
		{ FENCE_LOOK, &missing }, { FENCE_REST, &no }, { FENCE_ASK_DISKS, &lost_alone },
		{ FENCE_LOOK, &member_kept_us_out }, { FENCE_ASK_PEER, &yes }, { FENCE_REST, &no },
		{ FENCE_ASK_DISKS, &down });
}

static void back(void)
{
	STORY("no constraint is placed against a peer that is back", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &member }, { FENCE_ASK_PEER, &no },
		{ FENCE_REST, &no }, { FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &member },
		{ FENCE_ASK_PEER, &yes }, { FENCE_ASK_DISKS, &in_sync });
	STORY("one that was placed is removed, whatever the verdict would be", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &lost }, { FENCE_LOOK, &member }, { FENCE_ASK_PEER, &yes },
		{ FENCE_ASK_DISKS, &lost }, { FENCE_EXCLUDE, &member_out },
		{ FENCE_ASK_PEER, &no_late }, { FENCE_REST, &no_late },
		{ FENCE_ASK_DISKS, &in_sync }, { FENCE_READMIT, &no });
	STORY("... also without frozen I/O, when the time is over", FENCE_FAILED,
		{ FENCE_ASK_DISKS, &writes }, { FENCE_LOOK, &member }, { FENCE_ASK_PEER, &yes },
		{ FENCE_ASK_DISKS, &writes }, { FENCE_EXCLUDE, &member_out },
		{ FENCE_ASK_PEER, &no_late }, { FENCE_ASK_DISKS, &in_sync },
		{ FENCE_READMIT, &fails });
}

static void by_reply(void)
{
	struct fence_facts facts = good(PEER_DOWN);

	facts.cluster.ban = BAN_NONE;
	facts.reply = REPLY_ABSENT;
	is(facts, FENCE_DOWN, "a peer that keeps the rules and is down needs no constraint");
	facts.disks.asks_peer = facts.disks.frozen = facts.disks.unconfirmed = true;
	is(facts, FENCE_FAILED, "... but it must have confirmed the last resync");
	facts.disks.unconfirmed = false;
	facts.reply = REPLY_PRESENT;
	is(facts, FENCE_REQUEST, "one that has only stopped Pacemaker is asked");
	facts.reply = REPLY_NO;
	is(facts, FENCE_FAILED, "... and may refuse");
	facts.reply = REPLY_SILENT;
	is(facts, FENCE_WAIT, "... or be silent");
	facts = outvoted();
	facts.reply = REPLY_ABSENT;
	is(facts, FENCE_WAIT, "a majority that only the CIB shows does not count");
}

#define ASKING(...)                                                                                \
	(&(struct fence_answer){ MIRROR(DRBD_DUNKNOWN, .asks_peer = true, __VA_ARGS__) })
#define FROZEN(...) ASKING(.primary = true, .frozen = true, __VA_ARGS__)
#define REPLY(WORD) (&(struct fence_answer){ .reply = REPLY_##WORD })

static void through_ringd(void)
{
	const struct fence_answer *sole = FROZEN(.sole = true);
	const struct fence_answer *unfit[] = { FROZEN(.sole = false),
		FROZEN(.sole = true, .migrating = true), FROZEN(.sole = true, .unconfirmed = true),
		ASKING(.sole = true) };

	STORY("a member outdates its disk, and gets no constraint", FENCE_OUTDATED,
		{ FENCE_ASK_DISKS, sole }, { FENCE_LOCATE, REPLY(PRESENT) },
		{ FENCE_LOOK, &member }, { FENCE_ASK_DISKS, sole }, { FENCE_OUTDATE, REPLY(YES) },
		{ FENCE_ASK_DISKS, sole });
	STORY("the only primary does not await the fencing of an excluded peer", FENCE_OUTDATED,
		{ FENCE_ASK_DISKS, sole }, { FENCE_LOCATE, REPLY(EXCLUDED) },
		{ FENCE_ASK_DISKS, sole });
	for (int i = 0; i < 4; i++)
		STORY("... any other node does", FENCE_FAILED, { FENCE_ASK_DISKS, unfit[i] },
			{ FENCE_LOCATE, REPLY(EXCLUDED) }, { FENCE_LOOK, &missing },
			{ FENCE_REST, &no }, { FENCE_ASK_DISKS, &down });
	STORY("a primary that writes on places the constraint", FENCE_STONITH,
		{ FENCE_ASK_DISKS, ASKING(.primary = true) }, { FENCE_LOOK, &off },
		{ FENCE_ASK_DISKS, &writes }, { FENCE_EXCLUDE, &off_out },
		{ FENCE_ASK_DISKS, &writes });
	STORY("a peer of an older release gets the constraint", FENCE_STONITH,
		{ FENCE_ASK_DISKS, sole }, { FENCE_LOCATE, REPLY(NO_SERVICE) },
		{ FENCE_LOOK, &off }, { FENCE_ASK_DISKS, sole }, { FENCE_EXCLUDE, &off_out },
		{ FENCE_ASK_DISKS, sole });
}

int main(void)
{
	by_disks(DRBD_UPTODATE, DRBD_UPTODATE, FENCE_FAILED);
	by_disks(DRBD_INCONSISTENT, DRBD_INCONSISTENT, FENCE_INCONSISTENT);
	by_disks(DRBD_INCONSISTENT, DRBD_OUTDATED, FENCE_WAIT);
	by_disks(DRBD_OUTDATED, DRBD_OUTDATED, FENCE_WAIT);
	by_disks(DRBD_OUTDATED, DRBD_DUNKNOWN, FENCE_WAIT);
	by_disks(DRBD_INCONSISTENT, DRBD_DUNKNOWN, FENCE_WAIT);
	by_disks(DRBD_DISKLESS, DRBD_DISKLESS, FENCE_WAIT);
	by_disks(DRBD_DUNKNOWN, DRBD_DUNKNOWN, FENCE_WAIT);
	members();
	gone();
	unfenced();
	against_us();
	several();
	verdicts();
	limits();
	frozen();
	back();
	old();
	by_reply();
	through_ringd();
	return done();
}
