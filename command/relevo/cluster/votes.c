// SPDX-License-Identifier: GPL-2.0-or-later
/* votes: parses the reply of the helper `votes`, and computes quorum as Corosync does. */
#include "cluster/votes.h"

#include <stdio.h>

#include "base/helper.h"

/* Such as "3 2 1:1:a 2:1:b 3:1:c" (lib/helpers/helper_votes.c). */
bool votes_read(struct votes *ret, const char *line)
{
	struct answer answer;
	const char *text;
	int used = 0;

	*ret = (struct votes){ 0 };
	if (helper_parse(line, &answer) < 0)
		return false;
	text = answer.text;
	if (sscanf(text, "%d %d%n", &ret->total, &ret->quorum, &used) != 2)
		return false;
	for (text += used; ret->count < VOTES_NODES; ret->count++) {
		if (sscanf(text, " %ld:%d:%63s%n", &ret->node[ret->count].id,
			    &ret->node[ret->count].votes, ret->node[ret->count].name, &used) != 3)
			break;
		text += used;
	}
	ret->expected = ret->total;
	if (sscanf(text, " expected:%d%n", &ret->expected, &used) == 1)
		text += used;
	sscanf(text, " tie:%ld", &ret->tie);
	return ret->total > 0 && ret->quorum > 0 && ret->count > 0;
}

/* The votes of a node; 0 if it is not a member. */
static int votes_of(const struct votes *votes, long id)
{
	for (int i = 0; i < votes->count; i++)
		if (votes->node[i].id == id)
			return votes->node[i].votes;
	return 0;
}

bool votes_suffice(const struct votes *votes, const long *lost, int count)
{
	int left = votes->total, gone = 0; /* are_we_quorate() in corosync's votequorum.c */
	bool decides = votes->tie != 0;

	for (int i = 0; i < count; i++) {
		left -= votes_of(votes, lost[i]);
		gone += votes_of(votes, lost[i]) > 0;
		decides = decides && lost[i] != votes->tie;
	}
	/* The other partition could be quorate too. */
	decides = decides && gone < votes->quorum;
	return left >= votes->quorum || (decides && left == votes->expected / 2);
}
