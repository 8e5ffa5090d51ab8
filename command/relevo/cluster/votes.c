// SPDX-License-Identifier: GPL-2.0-or-later
/* votes: parses the reply of the helper `votes`, and computes quorum as Corosync does. */
#include "cluster/votes.h"

#include "cli/common.h"
#include "cluster/cluster_tools.h"

/* The index of a member, or -1. */
static int find_member(const struct votes *votes, long id)
{
	for (int i = 0; i < votes->count; i++)
		if (votes->node[i].id == id)
			return i;
	return -1;
}

/* Reads " device:1 cast:1,2". Without that, votes that belong to no node are those of all. */
static void read_device(struct votes *votes, const char *text)
{
	int used = 0;
	long id;

	if (sscanf(text, " device:%d cast:%n", &votes->device, &used) != 1) {
		votes->device = votes->total;
		for (int i = 0; i < votes->count; i++) {
			votes->device -= votes->node[i].votes;
			votes->node[i].has_device_vote = true;
		}
		return;
	}
	for (text += used; sscanf(text, "%ld%n", &id, &used) == 1;
		text += used + (text[used] == ','))
		if (find_member(votes, id) >= 0)
			votes->node[find_member(votes, id)].has_device_vote = true;
}

/* Reads " 1:1:a 2:1:b". Returns the text after the members, or NULL if they do not fit. */
static const char *read_members(struct votes *votes, const char *text)
{
	int count, used = 0;
	long id;

	while (sscanf(text, " %ld:%d:%n", &id, &count, &used) == 2 && used) {
		size_t length = strcspn(text + used, " \n");

		if (!length || length >= CLUSTER_NAME_MAX || votes->count == VOTES_NODES)
			return NULL;
		votes->node[votes->count].id = id;
		votes->node[votes->count].votes = count;
		memcpy(votes->node[votes->count++].name, text + used, length);
		text += used + length;
		used = 0;
	}
	return text;
}

/* Such as "3 2 1:1:a 2:1:b 3:1:c" (lib/helpers/helper_votes.c). */
bool votes_read(struct votes *ret, const char *line)
{
	struct votes votes = { 0 };
	const char *text = line;
	int used = 0;

	*ret = votes;
	/* helper_parse() would cut a long list of names. */
	if (!strchr(line, '\n') ||
		sscanf(text, "ok %d %d%n", &votes.total, &votes.quorum, &used) != 2)
		return false;
	text = read_members(&votes, text + used);
	if (!text)
		return false;
	votes.lacks_quorum = strstr(text, " inquorate") != NULL;
	*ret = votes;
	ret->expected = ret->total;
	if (sscanf(text, " expected:%d%n", &ret->expected, &used) == 1)
		text += used;
	if (sscanf(text, " tie:%ld%n", &ret->tie, &used) == 1)
		text += used;
	read_device(ret, text);
	return ret->total > 0 && ret->quorum > 0 && ret->count > 0;
}

struct cluster_call votes_call(void)
{
	static const char *const helper[] = { RELEVO_LIBEXEC "/votes", NULL };

	return (struct cluster_call){ .argv = helper, .input = "names\n" };
}

bool votes_ask(struct votes *ret, const struct deadline *deadline)
{
	struct cluster_call call = votes_call();
	bool answered;

	*ret = (struct votes){ 0 };
	cluster_call_all(&call, 1, deadline);
	answered = call.text && votes_read(ret, call.text);
	free(call.text);
	return answered;
}

bool votes_has_member(const struct votes *votes, long id)
{
	return find_member(votes, id) >= 0;
}

bool votes_lacks_device(const struct votes *votes, long id)
{
	int member = find_member(votes, id);

	return member >= 0 && !votes->node[member].has_device_vote;
}

static bool is_lost(long id, const long *lost, int count)
{
	for (int i = 0; i < count; i++)
		if (lost[i] == id)
			return true;
	return false;
}

/* Follows are_we_quorate() in Corosync's votequorum.c. */
bool votes_suffice(const struct votes *votes, const long *lost, int count)
{
	int left = 0, gone = 0, device = votes->device;
	bool decides = votes->tie != 0 && !is_lost(votes->tie, lost, count);

	for (int i = 0; i < votes->count; i++) {
		if (is_lost(votes->node[i].id, lost, count)) {
			gone += votes->node[i].votes > 0;
			continue;
		}
		left += votes->node[i].votes;
		device = votes->node[i].has_device_vote ? device : 0;
	}
	left += device;
	/* The other partition could be quorate too. */
	decides = decides && gone < votes->quorum;
	return left >= votes->quorum || (decides && left == votes->expected / 2);
}
