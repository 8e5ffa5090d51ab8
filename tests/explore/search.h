/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The search tries every order of events, breadth first, so that the first story of a broken
 * promise is a shortest one. Of a world that was seen it keeps a number of 64 bits and how it came
 * about; only the worlds at the edge are kept whole.
 *
 * Left out is what cannot tell anything new: a world that was seen with as few faults, or with a
 * and b in each other's place, and worlds in which just one thing can follow.
 */
#ifndef RELEVO_EXPLORE_SEARCH_H
#define RELEVO_EXPLORE_SEARCH_H

#include "world.h"

#define ROOM           256 /* events in all tables, for both nodes */
#define COUNTED_FAULTS 15  /* at most; of the form 2^n - 1 */

struct options {
	int faults;          /* at most */
	double seconds;      /* at most; 0: no limit */
	size_t bytes;        /* of memory at most; 0: no limit */
	const char *without; /* the name of an event that does not happen, or NULL */
	/* Instead of all faults and repairs these alone, in this order: "power:b link"; or NULL. */
	const char *story;
	bool calm;  /* nothing comes between two steps that follow at once */
	bool first; /* ends with the first broken promise */
	bool shows; /* progress, on standard error */
};

struct result {
	unsigned states, depth;
	unsigned long long steps;
	double seconds;
	size_t bytes;
	bool complete, told;           /* told: the story has happened, whole */
	enum promise broken[PROMISES]; /* in the order in which they were found, with KEPT behind */
	char *story[PROMISES];         /* of each of them */
};

struct result search(const struct options *options);

/* An event at a node, and a mirror. */
struct chance {
	const struct event *event;
	uint8_t node, mirror;
	bool local; /* it needs the node to run */
};

/* By their number; NULL behind the last one. Valid until the set-up changes. */
const struct chance *chance_at(int number);

/* Lets it happen. False if it cannot; the world may be changed then. */
bool chance_happens(struct world *world, const struct chance *chance);

/* Stories say what the nodes are like after each event. */
extern bool story_details;

/* Tells how a world came about by these events, and how it is then. For the caller to free. */
char *story_of(const unsigned char events[], int length, enum promise broken);

/*
 * Writes stories for a lab, in JSON: draws so many, each by a seed of its own, the first by this
 * one, and each for as many mirrors as there are letters, 8 at most: where their guests begin. Of a
 * set-up with one mirror. Returns the exit code.
 */
int draw_stories(int seed, int count, const char *homes);

const char *promise_words(enum promise promise);
/* False for one that relevo cannot keep, or not yet. */
bool promise_counts(enum promise promise);

#endif
