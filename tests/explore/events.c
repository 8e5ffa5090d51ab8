// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * events: all that can happen, from the tables. What happens to a mirror is written for one; of two
 * the one that is meant is turned to the front.
 */
#include <string.h>

#include "search.h"

static const struct {
	const struct event *events;
	bool mirrors;        /* of each mirror */
	bool eight, nine;    /* with this version of DRBD */
	bool watchdog;       /* only with watchdog fencing */
	bool network;        /* only in a set-up with network faults */
	bool stale, old_cib; /* only in a set-up with the same flag */
} tables[] = {
	{ drbd_events, .mirrors = true, .eight = true },
	{ guest_events, .mirrors = true, .eight = true },
	{ handler_events, .mirrors = true, .eight = true },
	{ replica_events, .mirrors = true, .eight = true },
	{ move_events, .mirrors = true, .eight = true },
	{ cluster_events, .eight = true, .nine = true },
	{ ring_events, .eight = true },
	{ watchdog_events, .watchdog = true },
	{ network_events, .network = true },
	{ stale_events, .stale = true },
	{ cib_events, .old_cib = true },
	{ nine_events, .nine = true },
	{ three_events, .nine = true },
};

static void swap(void *a, void *b, size_t size)
{
	uint8_t kept[sizeof(struct node)];

	memcpy(kept, a, size);
	memcpy(a, b, size);
	memcpy(b, kept, size);
}

void turn_mirrors(struct world *world)
{
	struct cib *cibs[] = { &world->cib, &world->third, &world->node[0].cib,
		&world->node[1].cib };
	struct aside *aside = &world->aside;

	for (int i = 0; i < 2; i++) {
		uint8_t kept[sizeof(aside->nodes[i])];

		memcpy(kept, &world->node[i].up, sizeof(kept));
		memcpy(&world->node[i].up, aside->nodes[i], sizeof(kept));
		memcpy(aside->nodes[i], kept, sizeof(kept));
	}
	for (int i = 0; i < 4; i++) {
		uint8_t only = cibs[i]->only;

		cibs[i]->only = cibs[i]->aside;
		cibs[i]->aside = only;
	}
	swap(&world->moving, &aside->moving, 1);
	swap(&world->stops, &aside->stops, 1);
	world->turned = !world->turned;
}

/* 1 is a, and 2 is b; or they are bits. */
static void turn_names(uint8_t *names)
{
	*names = (uint8_t)((*names & ~3) | (*names & 1) << 1 | (*names >> 1 & 1));
}

static void turn_cib(struct cib *cib)
{
	turn_names(&cib->only);
	turn_names(&cib->aside);
	swap(&cib->seen[0], &cib->seen[1], 1);
	swap(&cib->fenced[0], &cib->fenced[1], 1);
}

void turn_sites(struct world *world)
{
	uint8_t *names[] = { &world->moving, &world->stops, &world->query.by,
		&world->query.answered, &world->running_site, &world->past_constraints };
	uint8_t *pairs[] = { world->proven, world->clean, world->query.state };
	struct aside *aside = &world->aside;
	uint8_t(*meshed)[2] = (uint8_t(*)[2]) & world->mesh; /* all of it is such pairs */

	swap(&world->node[0], &world->node[1], sizeof(world->node[0]));
	turn_cib(&world->cib);
	turn_cib(&world->third);
	turn_cib(&world->node[0].cib);
	turn_cib(&world->node[1].cib);
	for (size_t at = 0; at < sizeof(names) / sizeof(*names); at++)
		turn_names(names[at]);
	for (size_t at = 0; at < sizeof(pairs) / sizeof(*pairs); at++)
		swap(&pairs[at][0], &pairs[at][1], 1);
	for (size_t at = 0; setup->nine && at < sizeof(world->mesh) / sizeof(*meshed); at++)
		swap(&meshed[at][0], &meshed[at][1], 1);
	if (!has_two_mirrors())
		return;
	swap(aside->nodes[0], aside->nodes[1], sizeof(aside->nodes[0]));
	turn_names(&aside->moving);
	turn_names(&aside->stops);
}

bool each_mirror(struct world *world, int i, bool (*call)(struct world *world, int i))
{
	bool all = call(world, i);

	if (!has_two_mirrors())
		return all;
	turn_mirrors(world);
	all &= call(world, i);
	turn_mirrors(world);
	return all;
}

static bool uses_table(size_t at)
{
	if (tables[at].watchdog)
		return setup->watchdog;
	if (tables[at].network)
		return setup->network;
	if (tables[at].stale)
		return setup->stale;
	if (tables[at].old_cib)
		return setup->old_cib;
	return setup->nine ? tables[at].nine : tables[at].eight;
}

static int find_chances(struct chance chances[ROOM])
{
	int count = 0;

	for (size_t at = 0; at < sizeof(tables) / sizeof(*tables); at++)
		for (const struct event *event = tables[at].events; event->happen && uses_table(at);
			event++) {
			bool local = tables[at].mirrors && !event->common && !event->remote;

			for (uint8_t i = 0; i < (event->common ? 1 : 2); i++)
				for (uint8_t k = 0; k <= (tables[at].mirrors && has_two_mirrors());
					k++)
					chances[count++] = (struct chance){ event, i, k, local };
		}
	return count;
}

const struct chance *chance_at(int number)
{
	static struct chance chances[ROOM];
	static const struct setup *listed;
	static int count;

	if (listed != setup)
		count = find_chances(chances);
	listed = setup;
	return number < count ? &chances[number] : NULL;
}

bool chance_happens(struct world *world, const struct chance *chance)
{
	if (chance->local && world->node[chance->node].watchdog.stalled)
		return false;
	if (setup->network)
		network_protect_site(world, chance->event);
	if (chance->mirror)
		turn_mirrors(world);
	if (!chance->event->happen(world, chance->node))
		return false;
	if (chance->mirror)
		turn_mirrors(world);
	each_mirror(world, chance->event->retries, setup->nine ? end_event_of_three : end_event);
	if (setup->watchdog)
		watchdog_follow_quorum(world);
	if (setup->network)
		network_check_site(world);
	replica_follow_membership(world);
	forget(world);
	return true;
}
