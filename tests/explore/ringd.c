// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ringd: a fence_ring that is asked whether the guest is off. The ringd there asks all hosts,
 * twice, as ring_request.c does, and ring_judge() has the verdict. The guest that ran when the
 * question came must have ended: one that was started again since is another one.
 */
#include <stddef.h>
#include <string.h>

#include "drbd/dual_primary_fsm.h"
#include "fence/daemons/ringd/ring_witness.h"
#include "ring/ring_ask.h"
#include "world.h"

static bool begin_query(struct world *world, int i)
{
	struct query *query = &world->query;

	if (!setup->ring || query->by || world->node[i].off || world->node[i].silent)
		return false;
	*query = (struct query){ .by = (uint8_t)(1 + i) };
	query->runs = world->node[0].guest || world->node[1].guest;
	return true;
}

/* True if this host's ringd is in the group that node `i` sees; a loss takes a while to be seen. */
static bool is_in_group(struct world *world, int i, int host)
{
	if (host == i)
		return true;
	if (cib_of(world, i)->seen[host] == SEEN_MEMBER)
		return !world->node[host].silent;
	return is_member(world, i) && !world->node[host].off && !world->node[host].ring &&
	       !world->node[host].silent;
}

/* libvirt calls a guest migrating on both hosts (lib/helpers/helper_watch.c). */
static uint8_t state_on(const struct world *world, int i)
{
	for (int j = 0; j < 2; j++)
		if (world->node[j].works && world->node[j].window.state == DUAL_PRIMARY_MIGRATE)
			return GUEST_MOVING;
	return world->node[i].guest ? GUEST_ON : GUEST_OFF;
}

static struct ring_witness find_witness(struct world *world, int host)
{
	const struct query *query = &world->query;
	int i = query->by - 1;
	struct ring_witness witness = { .id = (uint32_t)host + 1, .lived = 1 };

	witness.name[0] = (char)('a' + host);
	witness.member = is_in_group(world, i, host);
	witness.answered = query->answered >> host & 1;
	witness.up = !witness.member && is_member(world, i) && !world->node[host].off &&
		     !world->node[host].ring;
	witness.clean = world->clean[host];
	witness.state = witness.member ? query->state[host] : GUEST_OFF;
	witness.fenced = (is_member(world, i) ? world->proven[host] : world->node[i].proof) ? 2 : 0;
	if (mutant == MUTANT_RING_PROOF)
		witness.fenced = 2;
	if (mutant == MUTANT_RING_ANSWER && !witness.answered) {
		witness.answered = true;
		witness.state = GUEST_OFF;
	}
	if (mutant == MUTANT_RING_MOVING && witness.state == GUEST_MOVING)
		witness.state = GUEST_OFF;
	return witness;
}

static void judge_query(struct world *world)
{
	struct query *query = &world->query;
	int i = query->by - 1, host;
	struct ring_witness witnesses[2] = { find_witness(world, 0), find_witness(world, 1) };
	bool quorate = is_quorate(world, i) || mutant == MUTANT_RING_QUORUM;
	bool confirmed = query->confirmed || mutant == MUTANT_RING_TWICE;
	char words[512];
	enum ring_verdict verdict = ring_judge(witnesses, 2, quorate, &host, words, sizeof(words));

	tell(i, "ringd on @: %s", words);
	if (verdict == RING_IS_OFF && confirmed && query->runs)
		break_promise(CALLED_OFF);
	world->over = verdict != RING_IS_OFF || confirmed;
	*query = (struct query){ .by = query->by, .runs = query->runs, .confirmed = true };
}

static bool answer_query(struct world *world, int i)
{
	struct query *query = &world->query;
	int asker = query->by - 1;

	if (!query->by || query->answered >> i & 1 || world->node[i].off || world->node[i].silent ||
		(i != asker && (!is_in_group(world, asker, i) || world->node[0].ring ||
				       world->node[1].ring)))
		return false;
	query->answered |= (uint8_t)(1 << i);
	query->state[i] = state_on(world, i);
	if (query->answered == 3 || (i == asker && !is_in_group(world, asker, !i)))
		judge_query(world);
	return true;
}

/* Three seconds are over. */
static bool end_round(struct world *world, int i)
{
	if (world->query.by != 1 + i || !(world->query.answered >> i & 1))
		return false;
	judge_query(world);
	return true;
}

static bool stop_ringd(struct world *world, int i)
{
	if ((!setup->ring && !setup->ringd_fails) || world->node[i].off || world->node[i].silent)
		return false;
	world->node[i].silent = true;
	return true;
}

static bool restart_ringd(struct world *world, int i)
{
	if (!setup->ringd_fails || !world->node[i].silent)
		return false;
	world->node[i].silent = false;
	return true;
}

/* systemd starts it again within a second. It has forgotten the peer until they meet. */
static bool crash_ringd(struct world *world, int i)
{
	if (!setup->stale || !world->node[i].knows_service ||
		(is_in_ring(world, 0) && is_in_ring(world, 1)))
		return false;
	world->node[i].knows_service = false;
	return true;
}

const struct event ring_events[] = {
	{ "ringd-restart", "ringd on @ is restarted", crash_ringd, .kind = FAULT },
	{ "ask", "fence_ring on @ is asked whether the guest is off", begin_query, .kind = REPAIR },
	{ "answer", "the ringd of @ looks for the guest", answer_query, .kind = STEP,
		.retries = true },
	{ "no-answer", "the ringd of @ has waited for the others' answers", end_round,
		.kind = CLOCK, .retries = true },
	{ "ringd", "ringd on @ ends", stop_ringd, .kind = FAULT },
	{ "ringd-back", "ringd on @ runs again", restart_ringd, .kind = REPAIR },
	{ 0 },
};
