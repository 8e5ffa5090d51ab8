// SPDX-License-Identifier: GPL-2.0-or-later
/* votes: what the helper of that name answers, and whether the rest has quorum. */
#include "command/relevo/cluster/votes.h"
#include "tap.h"

/* Returns the answer for so many members, whose names have `length` characters. */
static const char *answer_for(int count, int length)
{
	static char text[32768];
	int used = snprintf(text, sizeof(text), "ok %d %d", count, count / 2 + 1);

	for (int i = 1; i <= count; i++)
		used += snprintf(
			text + used, sizeof(text) - (size_t)used, " %d:1:%0*d", i, length, i);
	snprintf(text + used, sizeof(text) - (size_t)used, " tie:7\n");
	return text;
}

static void test_large_clusters(void)
{
	struct votes votes;

	ok(votes_read(&votes, answer_for(CLUSTER_HOSTS_MAX, 253)),
		"the most hosts, with long names");
	same(votes.count, CLUSTER_HOSTS_MAX, "... are all there");
	same((long long)strlen(votes.node[CLUSTER_HOSTS_MAX - 1].name), 253,
		"... with whole names");
	same(votes.tie, 7, "... and what follows them");
	ok(!votes_read(&votes, answer_for(VOTES_NODES + 1, 2)), "too many members are not dropped");
	ok(!votes_read(&votes, answer_for(1, CLUSTER_NAME_MAX)),
		"a name that is too long is not cut");
}

int main(void)
{
	static const long both[] = { 1, 7 }, last[] = { 3, 4, 5 }, absent = 4;
	struct votes votes;

	ok(votes_read(&votes, "ok 4 3 1:2:a 7:1:b.example\n"), "two nodes in the ring");
	same(votes.total, 4, "a quorum device has a vote, too");
	same(votes.quorum, 3, "three are a quorum");
	same(votes.count, 2, "both nodes are there");
	same(votes.tie, 0, "none breaks a tie");
	same_text(votes.node[1].name, "b.example", "with their names");
	ok(!votes_suffice(&votes, &both[0], 1), "one has two votes, which the rest needs");
	ok(votes_suffice(&votes, &both[1], 1), "the other one's is not missed");
	ok(!votes_suffice(&votes, both, 2), "... but both are");
	ok(votes_suffice(&votes, &absent, 1), "one that is not in the ring has none");
	ok(votes_read(&votes, "ok 4 3 1:2:a 7:2:b tie:7\n"), "a node breaks ties");
	ok(votes_suffice(&votes, &both[0], 1), "half of the votes are enough with it");
	ok(!votes_suffice(&votes, &both[1], 1), "... and not without it");
	ok(votes_read(&votes, "ok 4 4 1:1:a 2:1:b 3:1:c 4:1:d expected:6 tie:1\n"),
		"two of six nodes are lost");
	ok(!votes_suffice(&votes, last, 2), "half of those that are left are not half of all");
	ok(votes_suffice(&votes, last, 1), "... which three are");
	ok(!votes_suffice(&votes, &both[0], 1), "... with the node that breaks ties");
	ok(votes_read(&votes, "ok 4 3 1:1:a 2:1:b 3:1:c 4:1:d expected:5 tie:1\n"), "one of five");
	ok(votes_suffice(&votes, last, 2), "of five, two are half");
	ok(votes_read(&votes, "ok 5 3 1:1:a 2:1:b 3:1:c 4:1:d 5:1:e expected:5 tie:1\n"), "five");
	ok(!votes_suffice(&votes, last, 3), "but not against three, who have quorum themselves");
	ok(votes_read(&votes, "ok 3 2 1:1:a 7:1:b device:1 cast:1\n"), "only a has qnetd's vote");
	ok(votes_lacks_device(&votes, 7) && !votes_lacks_device(&votes, 1), "... so b lacks it");
	ok(votes_has_member(&votes, 7) && !votes_has_member(&votes, 4), "... and is a member");
	ok(votes_suffice(&votes, &both[1], 1), "... a keeps quorum without b");
	ok(!votes_suffice(&votes, &both[0], 1), "... and b does not without a");
	ok(!votes_read(&votes, "ok 4 3\n"), "no node");
	ok(!votes_read(&votes, "ok error\n"), "no number");
	ok(!votes_read(&votes, "error 5 no corosync\n"), "an error");
	ok(!votes_read(&votes, ""), "nothing");
	test_large_clusters();
	return done();
}
