// SPDX-License-Identifier: GPL-2.0-or-later
/* search: level by level, with a table of all worlds that were seen. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "search.h"

/* How a world came about. */
struct trail {
	uint32_t from;
	uint8_t event;
} __attribute__((packed));

struct place {
	struct world world;
	uint32_t number;
};

struct level {
	struct place *places;
	size_t count, room;
};

static struct {
	const struct options *options;
	struct result result;
	uint64_t *seen; /* open addressing; 0 is free */
	size_t slots;
	struct trail *trail;
	size_t room;
	uint32_t steps; /* in the trail */
	struct level now, next;
	struct timespec began;
	enum promise broken;          /* by the event that happens now */
	size_t size;                  /* of a world, as far as this set-up uses it */
	uint8_t numbers[KINDS][ROOM]; /* of the events of each kind */
	int counts[KINDS];
	const struct chance *chances; /* by the events' numbers */
	uint8_t script[ROOM];         /* numbers of events, for a story */
	int script_length;
} search_;

void break_promise(enum promise promise)
{
	if (!search_.broken)
		search_.broken = promise;
}

static void *grow(void *old, size_t count, size_t size)
{
	void *new = realloc(old, count * size);

	if (!new) {
		fputs("explore: there is no memory left\n", stderr);
		exit(2);
	}
	return new;
}

static double seconds_since(const struct timespec *began)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)(now.tv_sec - began->tv_sec) + (double)(now.tv_nsec - began->tv_nsec) / 1e9;
}

static uint64_t number_of(const struct world *world)
{
	const unsigned char *bytes = (const unsigned char *)world;
	const size_t size = search_.size;
	uint64_t hash = size;

	for (size_t i = 0; i < size; i += 8) {
		uint64_t word;

		/* The last word overlaps the one before it, because a constant size is faster. */
		memcpy(&word, bytes + (size - i < 8 ? size - 8 : i), 8);
		hash = (hash ^ word) * 0x9e3779b97f4a7c15;
		hash ^= hash >> 32;
	}
	hash &= ~(uint64_t)COUNTED_FAULTS;
	return hash ? hash : COUNTED_FAULTS + 1;
}

/*
 * The number of a world and of its likeness, in which a and b have changed places, and of two
 * guests the mirrors: what can happen in one can happen in the other.
 */
static uint64_t number_of_all(const struct world *world)
{
	uint64_t first = number_of(world), number;
	struct world other;

	if (search_.script_length)
		return first;
	memcpy(&other, world, search_.size);
	for (int k = 0; k <= setup->sites; k++) {
		turn_sites(&other);
		number = number_of(&other);
		first = number < first ? number : first;
		if (!setup->sites)
			break;
		turn_mirrors(&other);
		other.turned = 0;
		number = number_of(&other);
		first = number < first ? number : first;
	}
	return first;
}

/*
 * True if the world is a new one, or has come about with fewer faults than before: then more can
 * follow. The lowest bits of a number are these faults.
 */
static bool remember(uint64_t *table, size_t slots, uint64_t number)
{
	size_t at = (number / (COUNTED_FAULTS + 1)) & (slots - 1);

	while (table[at] && (table[at] | COUNTED_FAULTS) != (number | COUNTED_FAULTS))
		at = (at + 1) & (slots - 1);
	if (table[at] && table[at] <= number)
		return false;
	table[at] = number;
	return true;
}

static void make_room(void)
{
	uint64_t *old = search_.seen;
	size_t slots = search_.slots;

	if (search_.result.states + 1 < slots / 4 * 3)
		return;
	search_.slots = slots ? 2 * slots : 1 << 16;
	search_.seen = calloc(search_.slots, sizeof(*old));
	if (!search_.seen)
		grow(NULL, SIZE_MAX / 16, 8);
	for (size_t i = 0; i < slots; i++)
		if (old[i])
			remember(search_.seen, search_.slots, old[i]);
	free(old);
}

/* Notes an event, and returns its number. */
static uint32_t note(uint32_t from, uint8_t event)
{
	if (search_.steps == search_.room) {
		search_.room = search_.room ? search_.room + search_.room / 2 : 1 << 16;
		search_.trail = grow(search_.trail, search_.room, sizeof(*search_.trail));
	}
	search_.trail[search_.steps] = (struct trail){ from, event };
	return search_.steps++;
}

/* `number`: of the last event. False if the world is known. */
static bool add(const struct world *world, uint32_t number)
{
	struct level *next = &search_.next;
	struct world bare;

	memcpy(&bare, world, search_.size);
	bare.faults = 0;
	make_room();
	if (!remember(search_.seen, search_.slots, number_of_all(&bare) | world->faults))
		return false;
	if (next->count == next->room) {
		next->room = next->count ? 2 * next->count : 1 << 10;
		next->places = grow(next->places, next->room, sizeof(*next->places));
	}
	memcpy(&next->places[next->count].world, world, search_.size);
	next->places[next->count++].number = number;
	search_.result.states++;
	return true;
}

/* Keeps the first story of each promise that is broken. `at`: the last event. */
static void keep_story(enum promise promise, uint32_t at)
{
	struct result *result = &search_.result;
	unsigned char events[ROOM * 4];
	int length = 0, found = 0;

	while (result->broken[found])
		if (result->broken[found++] == promise)
			return;
	for (; at && length < (int)sizeof(events); at = search_.trail[at].from)
		events[length++] = search_.trail[at].event;
	for (int i = 0; i < length / 2; i++) {
		unsigned char other = events[i];

		events[i] = events[length - 1 - i];
		events[length - 1 - i] = other;
	}
	result->broken[found] = promise;
	result->story[found] = story_of(events, length, promise);
}

/*
 * True if what follows at once for one of two guests does not matter to the other one, so that the
 * first one's can go first: any order ends in the same worlds. Not while the cluster itself is
 * about to notice something.
 */
static bool are_apart(const struct world *world)
{
	for (int i = 0; i < 2; i++)
		if (world->node[i].ring == RING_SILENT ||
			(world->cib.seen[i] == SEEN_MEMBER && !is_member(world, i)))
			return false;
	return setup->sites;
}

/*
 * The events that follow at once, of one guest if they do not matter to the other one. `ret_next`:
 * the world after the first of them. Returns how many there are.
 */
static int count_hasty(const struct world *world, struct world *ret_next, uint8_t *ret_event)
{
	bool apart = are_apart(world);
	enum promise broken = KEPT;
	int count = 0;

	for (int mirror = 0; mirror <= apart && !count; mirror++)
		for (int i = 0; i < search_.counts[HASTE]; i++) {
			uint8_t number = search_.numbers[HASTE][i];
			struct world next;

			if (apart && search_.chances[number].mirror != mirror)
				continue;
			memcpy(&next, world, search_.size);
			search_.broken = KEPT;
			if (!chance_happens(&next, &search_.chances[number]) ||
				memcmp(&next, world, search_.size) == 0)
				continue;
			if (count++)
				break;
			memcpy(ret_next, &next, search_.size);
			*ret_event = number;
			broken = search_.broken;
		}
	search_.broken = count == 1 ? broken : KEPT;
	return count;
}

/*
 * When no fault is left nothing can come between events that follow at once. As long as there is
 * one alone it happens here, and the worlds between are not kept. Returns the last one's number.
 */
static uint32_t follow(struct world *world, uint32_t number)
{
	struct world next;
	uint8_t event = 0;

	for (int length = 0; length < ROOM && !world->over && !promise_counts(search_.broken) &&
			     (search_.options->calm || world->faults == search_.options->faults) &&
			     count_hasty(world, &next, &event) == 1;
		length++) {
		memcpy(world, &next, search_.size);
		number = note(number, event);
		search_.result.steps++;
	}
	return number;
}

static bool exceeds_faults(const struct place *place, int costs)
{
	return costs && place->world.faults + costs > search_.options->faults;
}

/* Lets one event happen. True if it could, and changed something. */
static bool try_event(const struct place *place, uint8_t number, int costs)
{
	const struct chance *chance = &search_.chances[number];
	const enum kind kind = chance->event->kind;
	const bool told = search_.script_length && (kind == FAULT || kind == REPAIR);
	const uint32_t steps = search_.steps;
	struct world world;
	uint32_t last;

	if (told && (place->world.told == search_.script_length ||
			    search_.script[place->world.told] != number))
		return false;
	costs -= told && kind == FAULT;
	if (exceeds_faults(place, costs))
		return false;
	memcpy(&world, &place->world, search_.size);
	world.told += told;
	search_.broken = KEPT;
	if (!chance_happens(&world, chance))
		return false;
	world.faults += (uint8_t)costs;
	if (memcmp(&world, &place->world, search_.size) == 0)
		return false;
	search_.result.steps++;
	last = follow(&world, note(place->number, number));
	if (promise_counts(search_.broken))
		keep_story(search_.broken, last);
	if (promise_counts(search_.broken) || world.over || !add(&world, last))
		search_.steps = steps;
	return true;
}

/* Lets each event of this kind happen. True if one of them could. */
static bool try_events(const struct place *place, enum kind kind, int costs)
{
	bool any = false;

	costs += kind == FAULT;
	if (!search_.script_length && exceeds_faults(place, costs))
		return false;
	for (int i = 0; i < search_.counts[kind]; i++)
		any |= try_event(place, search_.numbers[kind][i], costs);
	return any;
}

/*
 * Lets happen what follows at once for the first of two guests, when no fault is left to come
 * between. True if that is enough for now: not if it leads only to worlds that are known.
 */
static bool try_first_guest(const struct place *place)
{
	unsigned states = search_.result.states;
	bool any = false;

	if (place->world.faults < search_.options->faults || !are_apart(&place->world))
		return false;
	for (int i = 0; i < search_.counts[HASTE]; i++) {
		uint8_t number = search_.numbers[HASTE][i];

		any |= !search_.chances[number].mirror && try_event(place, number, 0);
	}
	return any && search_.result.states > states;
}

/* The limit "missed-end" is in every set-up with ringd. It must take three faults. */
static bool is_known_outage(const struct world *world, enum promise promise)
{
	return promise == UNCONFIRMED_FROZEN && uses_ringd() && world->faults >= 3;
}

/* All that can happen in a world; if nothing does by itself it must be as promised. */
static void expand(const struct place *place)
{
	bool haste, moves;

	if (try_first_guest(place))
		return;
	haste = try_events(place, HASTE, 0);
	if (haste && search_.options->calm)
		return;
	moves = try_events(place, STEP, haste) || haste;
	try_events(place, FAULT, haste);
	try_events(place, REPAIR, haste);
	search_.result.told |= place->world.told == search_.script_length;
	if (!try_events(place, CLOCK, moves) && !moves &&
		place->world.told == search_.script_length) {
		enum promise promise =
			setup->nine ? judge_three(&place->world) : judge_rest(&place->world);

		if (promise_counts(promise) && !is_known_outage(&place->world, promise))
			keep_story(promise, place->number);
	}
}

static bool is_over(void)
{
	const struct options *options = search_.options;
	struct result *result = &search_.result;

	result->bytes = search_.slots * sizeof(*search_.seen) +
			search_.room * sizeof(*search_.trail) +
			(search_.now.room + search_.next.room) * sizeof(struct place);
	result->seconds = seconds_since(&search_.began);
	if (options->shows)
		fprintf(stderr, "\r%u states, depth %u, %.0f s ", result->states, result->depth,
			result->seconds);
	return (options->first && *result->broken) ||
	       (options->seconds > 0 && result->seconds > options->seconds) ||
	       (options->bytes && result->bytes > options->bytes);
}

/* Sorts the events by their kind, but for the one that is left out. */
static void sort_events(const char *without)
{
	const struct chance *chance;

	for (int number = 0; (chance = chance_at(number)); number++) {
		enum kind kind = chance->event->kind;

		if (!without || strcmp(chance->event->name, without) != 0)
			search_.numbers[kind][search_.counts[kind]++] = (uint8_t)number;
	}
}

/* True if "power:b" or "link" is this event; with two sites it is meant for the first mirror. */
static bool is_named(const struct chance *chance, const char *text, size_t length)
{
	size_t name = strlen(chance->event->name);

	return !chance->mirror && strncmp(text, chance->event->name, name) == 0 &&
	       (name == length || (name + 2 == length && text[name] == ':' &&
					  text[name + 1] == 'a' + chance->node));
}

static void read_story(const char *text)
{
	while (text && *text) {
		size_t length = strcspn(text, " ");
		const struct chance *chance;
		int number = 0;

		while ((chance = chance_at(number)) && !is_named(chance, text, length))
			number++;
		if (!chance || search_.script_length == ROOM) {
			fprintf(stderr, "explore: there is no event '%.*s'\n", (int)length, text);
			exit(2);
		}
		search_.script[search_.script_length++] = (uint8_t)number;
		text += length + (text[length] == ' ');
	}
}

struct result search(const struct options *options)
{
	struct world world;
	bool over = false;

	memset(&search_, 0, sizeof(search_));
	search_.options = options;
	search_.size = has_two_mirrors() ? sizeof(world)
		       : setup->nine     ? offsetof(struct world, mesh) + sizeof(world.mesh)
					 : offsetof(struct world, aside);
	clock_gettime(CLOCK_MONOTONIC, &search_.began);
	search_.chances = chance_at(0);
	sort_events(options->without);
	read_story(options->story);
	setup->nine ? begin_three(&world) : begin_world(&world);
	add(&world, note(0, 0));
	while (search_.next.count && !over) {
		struct level done = search_.now;

		search_.now = search_.next;
		search_.next = (struct level){ done.places, 0, done.room };
		for (size_t at = 0; at < search_.now.count && !over; at++) {
			expand(&search_.now.places[at]);
			over = (at & 1023) == 0 && is_over();
		}
		search_.result.depth++;
		over = over || is_over();
	}
	search_.result.complete = !over;
	if (options->shows)
		fputs("\r\033[K", stderr);
	free(search_.seen);
	free(search_.trail);
	free(search_.now.places);
	free(search_.next.places);
	return search_.result;
}
