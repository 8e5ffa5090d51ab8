// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * draw: stories for tests/soak/stories, which plays them on real DRBD. Several mirrors go through
 * the same faults of the nodes, and each has others of its own between them: so each has its own
 * story, a random walk. After most steps all comes to rest, and what the nodes can look like then
 * is written down.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "search.h"

#define WAYS         3 /* to go on: two faults or repairs, or nothing */
#define STEPS        3 /* before all is repaired */
#define MOST_LOOKS   64
#define MOST_WORLDS  20000
#define MOST_MIRRORS 8
#define HURRY        5 /* one in so many steps does not wait for the one before */

/* What a lab can do: to the nodes, and to a mirror alone. */
static const char *const played[][8] = {
	{ "power", "ring", "line", "shutdown", "power-back", "ring-mended", "line-mended", NULL },
	{ "link", "move", "live-move", "link-mended", NULL },
};

/* What one sees of a world. */
struct look {
	uint8_t guest, only; /* 1, 2 or none */
	struct {
		uint8_t off, member, up, linked, alone, primary, frozen, disk, pdsk, trusted;
	} node[2];
};

struct worlds {
	struct world *at;
	int count, room;
};

/* A mirror. One whose guest begins on b is tried as if a and b had each other's names. */
struct side {
	struct worlds worlds;
	struct look looks[MOST_LOOKS];
	int count; /* of the looks at the last rest; 0: the story tells no more of it */
	bool turned;
	const struct chance *own; /* what happens to it alone in this step, in its names, or NULL */
};

static struct side sides[MOST_MIRRORS];
static int mirrors;

/* splitmix64: the same stories on each machine. */
static unsigned draw(uint64_t *dice, unsigned count)
{
	uint64_t word = *dice += 0x9e3779b97f4a7c15;

	word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9;
	word = (word ^ word >> 27) * 0x94d049bb133111eb;
	return (unsigned)((word ^ word >> 31) % count);
}

static struct look look_at(const struct world *world)
{
	struct look look = { .only = world->cib.only };

	for (int i = 0; i < 2; i++) {
		const struct node *node = &world->node[i];

		look.node[i].off = node->off;
		if (node->off)
			continue;
		if (node->guest)
			look.guest = (uint8_t)(1 + i);
		look.node[i].member = is_member(world, i);
		look.node[i].up = node->up;
		if (!node->up)
			continue;
		look.node[i].linked = node->link != LINK_NONE;
		look.node[i].alone = node->alone;
		look.node[i].primary = node->primary;
		look.node[i].frozen = node->frozen;
		look.node[i].disk = node->disk;
		look.node[i].pdsk = node->pdsk;
		look.node[i].trusted = node->link && node->trusts_own;
	}
	return look;
}

/* Each world once. */
static void add(struct worlds *worlds, const struct world *world)
{
	for (int i = 0; i < worlds->count; i++)
		if (memcmp(&worlds->at[i], world, sizeof(*world)) == 0)
			return;
	if (worlds->count == worlds->room) {
		worlds->room = worlds->room ? 2 * worlds->room : 64;
		worlds->at = realloc(worlds->at, (size_t)worlds->room * sizeof(*world));
		if (!worlds->at)
			abort();
	}
	worlds->at[worlds->count++] = *world;
}

/* Adds what comes of a world by each event of this kind. False if nothing does. */
static bool add_next(struct worlds *worlds, int from, enum kind kind)
{
	const struct chance *chance;
	bool any = false;

	for (int number = 0; (chance = chance_at(number)); number++) {
		struct world world = worlds->at[from];

		if (chance->event->kind != kind || !chance_happens(&world, chance) ||
			memcmp(&world, &worlds->at[from], sizeof(world)) == 0)
			continue;
		add(worlds, &world);
		any = true;
	}
	return any;
}

/*
 * Lets all happen that does by itself, in every order. Returns how many looks there are at rest.
 * The worlds that look so are kept, also if something is still to come that takes long and is not
 * seen.
 */
static int come_to_rest(struct worlds *worlds, struct look looks[MOST_LOOKS])
{
	struct worlds calm = { 0 }, kept = { 0 };
	int count = 0;

	for (int i = 0; i < worlds->count; i++) {
		struct look look;
		int at = 0;

		if (add_next(worlds, i, HASTE) || add_next(worlds, i, STEP))
			continue;
		add(&calm, &worlds->at[i]);
		if (add_next(worlds, i, CLOCK))
			continue;
		look = look_at(&worlds->at[i]);
		while (at < count && memcmp(&looks[at], &look, sizeof(look)) != 0)
			at++;
		if (at == MOST_LOOKS)
			abort();
		if (at == count)
			looks[count++] = look;
	}
	for (int i = 0; i < calm.count; i++) {
		struct look look = look_at(&calm.at[i]);

		for (int at = 0; at < count; at++)
			if (memcmp(&looks[at], &look, sizeof(look)) == 0)
				add(&kept, &calm.at[i]);
	}
	free(calm.at);
	free(worlds->at);
	*worlds = kept;
	return count;
}

/* The next event comes at any moment. */
static void go_on(struct worlds *worlds)
{
	for (int i = 0; i < worlds->count; i++)
		if (!add_next(worlds, i, HASTE) && !add_next(worlds, i, STEP))
			add_next(worlds, i, CLOCK);
}

/* Lets it happen in each world. False if it cannot in one of them. `looks`: only tells that. */
static bool happens(struct worlds *worlds, const struct chance *chance, bool looks)
{
	struct worlds next = { 0 };
	bool all = true;

	for (int i = 0; all && i < worlds->count; i++) {
		struct world world = worlds->at[i];

		all = chance_happens(&world, chance);
		if (!looks)
			add(&next, &world);
	}
	if (all && !looks) {
		free(worlds->at);
		*worlds = next;
	} else {
		free(next.at);
	}
	return all;
}

/* The events that can be drawn, of the nodes or of a mirror. Returns how many. */
static unsigned list_chances(const struct chance *chances[], bool own, bool faults)
{
	const struct chance *chance;
	unsigned count = 0;

	for (int number = 0; (chance = chance_at(number)); number++)
		for (int i = 0; played[own][i]; i++)
			if (strcmp(played[own][i], chance->event->name) == 0 &&
				(faults || chance->event->kind == REPAIR))
				chances[count++] = chance;
	return count;
}

/* The same in the names that the mirror's worlds have for the nodes. */
static const struct chance *turn_chance(const struct side *side, const struct chance *chance)
{
	const struct chance *turned;
	int number = 0;

	if (!side->turned || chance->event->common)
		return chance;
	while ((turned = chance_at(number)) &&
		(turned->event != chance->event || turned->node == chance->node))
		number++;
	return turned;
}

static const struct chance *find_chance(const char *name, int node)
{
	const struct chance *chance;
	int number = 0;

	while ((chance = chance_at(number)) &&
		(chance->node != node || strcmp(chance->event->name, name) != 0))
		number++;
	return chance;
}

/*
 * In a plain clone nothing orders the stop of a mirror on the node that is shut down and the
 * guest's start on the other one, and a live move comes before both. So the guest may be there
 * first, which the search tries as two faults. These worlds are added.
 */
static void leave_first(struct worlds *worlds, const struct chance *shutdown)
{
	const struct chance *move = find_chance("move", shutdown->node);
	struct look looks[MOST_LOOKS];
	struct worlds moved = { 0 };

	for (int i = 0; i < worlds->count; i++) {
		struct world world = worlds->at[i];

		if (setup->consumer && !world.link && chance_happens(&world, move))
			add(&moved, &world);
	}
	come_to_rest(&moved, looks);
	for (int i = 0; i < moved.count; i++) {
		struct world world = moved.at[i];

		if (chance_happens(&world, shutdown))
			add(worlds, &moved.at[i]);
	}
	free(moved.at);
}

/* What happens to the nodes happens to each mirror. False if it cannot to one of them. */
static bool happens_to_all(const struct chance *chance)
{
	const bool shuts_down = strcmp(chance->event->name, "shutdown") == 0;

	for (int i = 0; i < mirrors; i++)
		if (sides[i].count
				? !happens(&sides[i].worlds, turn_chance(&sides[i], chance), true)
				: shuts_down)
			return false; /* who knows what it would wait for */
	for (int i = 0; i < mirrors; i++) {
		if (sides[i].count && shuts_down)
			leave_first(&sides[i].worlds, turn_chance(&sides[i], chance));
		if (sides[i].count)
			happens(&sides[i].worlds, turn_chance(&sides[i], chance), false);
	}
	return true;
}

/* NULL if nothing can happen to the nodes. */
static const struct chance *draw_common(uint64_t *dice, bool faults)
{
	const struct chance *chances[ROOM];
	unsigned count = list_chances(chances, false, faults);

	while (count) {
		unsigned drawn = draw(dice, count);

		if (happens_to_all(chances[drawn]))
			return chances[drawn];
		chances[drawn] = chances[--count];
	}
	return NULL;
}

/*
 * To each mirror something of its own happens, or nothing, in turn: `spread` mirrors go the same
 * way. Without faults all is repaired that can be. False if nothing happens at all.
 */
static bool draw_own(uint64_t *dice, bool faults, int spread)
{
	const unsigned turn = draw(dice, WAYS);
	const struct chance *chances[ROOM];
	bool any = false;

	for (int i = 0; i < mirrors; i++) {
		struct side *side = &sides[i];
		const unsigned count = list_chances(chances, true, faults);
		unsigned way = ((unsigned)(i / spread) + turn) % WAYS, possible = 0;

		if (!side->count || (faults && !way))
			continue;
		for (unsigned at = 0; at < count; at++)
			if (happens(&side->worlds, chances[at], true))
				chances[possible++] = chances[at];
		if (!possible)
			continue;
		side->own = chances[way % possible];
		any |= happens(&side->worlds, side->own, false);
	}
	return any;
}

static const char *name_node(int node)
{
	return node == 1 ? "\"a\"" : node == 2 ? "\"b\"" : "null";
}

static const char *name_bool(bool value)
{
	return value ? "true" : "false";
}

static void write_look(const struct look *look, bool turned)
{
	const int names = turned ? 3 : 0; /* 1 and 2 become each other */

	printf("{\"guest\": %s, \"constraint\": %s",
		name_node(look->guest ? look->guest ^ names : 0),
		name_node(look->only ? look->only ^ names : 0));
	for (int i = 0; i < 2; i++) {
		printf(", \"%c\": {\"on\": %s", 'a' + (i ^ turned), name_bool(!look->node[i].off));
		if (!look->node[i].off)
			printf(", \"member\": %s", name_bool(look->node[i].member));
		if (look->node[i].up)
			printf(", \"connection\": \"%s\", \"role\": \"%s\", \"disk\": \"%s\", "
			       "\"peer_disk\": \"%s\", \"frozen\": %s, \"trusted\": %s",
				look->node[i].linked  ? "Connected"
				: look->node[i].alone ? "StandAlone"
						      : "WFConnection",
				look->node[i].primary ? "Primary" : "Secondary",
				drbd_disk_name(look->node[i].disk),
				drbd_disk_name(look->node[i].pdsk), name_bool(look->node[i].frozen),
				name_bool(look->node[i].trusted));
		putchar('}');
	}
	putchar('}');
}

/* '@' in an event's words is its node, '~' the other one. */
static void write_event(const struct chance *chance, bool turned)
{
	const int node = chance->node ^ turned;

	printf("{\"name\": \"%s\", \"node\": %s, \"words\": \"", chance->event->name,
		name_node(chance->event->common ? 0 : 1 + node));
	for (const char *at = chance->event->words; *at; at++)
		putchar(*at == '@' ? 'a' + node : *at == '~' ? 'b' - node : *at);
	fputs("\"}", stdout);
}

/* "all" is what happens to the nodes, "own" what to each mirror, or null. */
static void write_step(const struct chance *common)
{
	fputs("{\"all\": ", stdout);
	if (common)
		write_event(common, false);
	else
		fputs("null", stdout);
	fputs(", \"own\": [", stdout);
	for (int i = 0; i < mirrors; i++) {
		fputs(i ? ", " : "", stdout);
		if (sides[i].own)
			write_event(sides[i].own, sides[i].turned);
		else
			fputs("null", stdout);
	}
	putchar(']');
}

/* Of each mirror, or null. */
static void write_looks(void)
{
	fputs(",\n    \"looks\": [", stdout);
	for (int i = 0; i < mirrors; i++) {
		fputs(i ? ",\n      " : "\n      ", stdout);
		fputs(sides[i].count ? "[" : "null", stdout);
		for (int at = 0; at < sides[i].count; at++) {
			fputs(at ? ",\n        " : "", stdout);
			write_look(&sides[i].looks[at], sides[i].turned);
		}
		fputs(sides[i].count ? "]" : "", stdout);
	}
	putchar(']');
}

/* What became of the nodes, in the lab's names. */
static int name_nodes(const struct side *side, int at)
{
	int nodes = 0;

	for (int i = 0; i < 2; i++) {
		const int node = i ^ side->turned;

		nodes |= side->looks[at].node[i].off << node;
		nodes |= side->looks[at].node[i].member << (2 + node);
	}
	return nodes;
}

/* True if `by` may have a node fenced that would go on for all that this mirror does. */
static bool is_disturbed(const struct side *side, const struct side *by)
{
	for (int i = 0; i < by->count; i++) {
		const int nodes = name_nodes(by, i);
		bool same = false, fenced = false;

		for (int at = 0; at < side->count; at++) {
			same |= name_nodes(side, at) == nodes;
			fenced |= nodes & ~name_nodes(side, at) & 3;
		}
		if (!same && fenced)
			return true;
	}
	return false;
}

/* The story tells no more of mirrors whose nodes are in others' hands. False if that is of none. */
static bool tells_on(void)
{
	bool disturbed[MOST_MIRRORS] = { false }, any = false;

	for (int i = 0; i < mirrors; i++)
		for (int by = 0; by < mirrors; by++)
			disturbed[i] |= sides[i].count && is_disturbed(&sides[i], &sides[by]);
	for (int i = 0; i < mirrors; i++) {
		if (disturbed[i] || sides[i].worlds.count > MOST_WORLDS)
			sides[i].count = 0;
		any |= sides[i].count > 0;
	}
	return any;
}

static void begin_sides(const char *homes)
{
	struct world world;

	begin_world(&world);
	for (int i = 0; i < mirrors; i++) {
		free(sides[i].worlds.at);
		sides[i] = (struct side){ .count = 1, .turned = homes[i] == 'b' };
		add(&sides[i].worlds, &world);
	}
}

/* Writes a step that has happened. False if the story ends, as nothing can be told of it. */
static bool end_step(const struct chance *common, bool rests, bool first)
{
	for (int i = 0; i < mirrors; i++)
		if (sides[i].count && rests)
			sides[i].count = come_to_rest(&sides[i].worlds, sides[i].looks);
		else if (sides[i].count)
			go_on(&sides[i].worlds);
	if (rests && !tells_on())
		return false;
	fputs(first ? "  " : ",\n  ", stdout);
	write_step(common);
	if (rests)
		write_looks();
	else
		fputs(", \"looks\": []", stdout);
	putchar('}');
	return true;
}

static void forget_own(void)
{
	for (int i = 0; i < mirrors; i++)
		sides[i].own = NULL;
}

/*
 * A few steps, most of which come to rest, and then all is repaired at once. `looks` is empty if
 * the next step does not wait, and of a mirror null if no more is told of it.
 */
static void draw_story(uint64_t dice, const char *homes)
{
	const int common_at =
		1 + (int)draw(&dice, STEPS - 1); /* else the mirrors go separate ways */
	const struct chance *common;
	bool rests = true;

	begin_sides(homes);
	for (int step = 0; step < STEPS; step++) {
		forget_own();
		common = step == common_at ? draw_common(&dice, true) : NULL;
		if (!common && !draw_own(&dice, true, step ? WAYS : 1))
			continue;
		rests = draw(&dice, HURRY) != 0;
		if (!end_step(common, rests, !step))
			return;
	}
	forget_own();
	while ((common = draw_common(&dice, false)))
		rests = !end_step(common, false, false);
	if (draw_own(&dice, false, 1) || !rests)
		end_step(NULL, true, false);
}

int draw_stories(int seed, int count, const char *homes)
{
	mirrors = strlen(homes) < MOST_MIRRORS ? (int)strlen(homes) : MOST_MIRRORS;
	fputs("[", stdout);
	for (int i = 0; i < count; i++) {
		printf("%s{\"seed\": %d, \"steps\": [\n", i ? ",\n" : "", seed + i);
		draw_story((uint64_t)(seed + i), homes);
		fputs("]}", stdout);
	}
	puts("]");
	return 0;
}
