// SPDX-License-Identifier: GPL-2.0-or-later
/* story: lets the events happen once more, and writes down what they are and what follows. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "search.h"

static FILE *story;
static bool second; /* it is about the second mirror */
bool story_details;

/* '@' is this node's name, '~' the other one's. */
static void write_names(int i, const char *words)
{
	if (second)
		fputs("(the second mirror) ", story);
	for (; *words; words++)
		fputc(*words == '@' ? 'a' + i : *words == '~' ? 'b' - i : *words, story);
}

void tell(int i, const char *format, ...)
{
	char line[512];
	va_list args;

	if (!story)
		return;
	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	fputs("  ", story);
	write_names(i, line);
	fputc('\n', story);
}

/* What a node is like, in DRBD's words and the cluster's. */
static void write_node(const struct world *world, int i)
{
	const struct node *node = &world->node[i];
	const bool nine = setup->nine && node->up;
	const struct {
		bool holds;
		const char *words;
	} rest[] = {
		{ node->watchdog.stalled, "stalled" },
		{ node->watchdog.keeps_vote, "quorate without qnetd" },
		{ node->standby, "in standby" },
		{ !setup->nine && node->disk == DRBD_UPTODATE && !node->trusts_own, "not trusted" },
		{ node->alone, "StandAlone" },
		{ node->guest, "has the guest" },
		{ node->frozen, "its I/O is frozen" },
		{ node->newer, "has newer data" },
		{ node->two, "allows two primaries" },
		{ node->journal, "has the record of a window" },
		{ nine && !world->mesh.quorum[i], "without DRBD's quorum" },
		{ nine && !world->mesh.voter[i], "not connected with c" },
		{ nine && world->mesh.fails[i], "fails all I/O" },
	};

	fprintf(story, "  %c: ", 'a' + i);
	if (node->off) {
		fputs("off\n", story);
		return;
	}
	fputs(is_member(world, i) ? "in the cluster, " : "alone, ", story);
	if (node->up)
		fprintf(story, "%s, %s here and %s at the peer",
			node->primary ? "primary" : "secondary", drbd_disk_name(node->disk),
			drbd_disk_name(node->pdsk));
	else
		fputs("mirror down", story);
	for (size_t at = 0; at < sizeof(rest) / sizeof(*rest); at++)
		if (rest[at].holds)
			fprintf(story, ", %s", rest[at].words);
	fputc('\n', story);
}

static void write_world(const struct world *world)
{
	struct world turned = *world;

	for (int k = 0; k <= has_two_mirrors(); k++) {
		if (k)
			fputs("  the second mirror:\n", story);
		write_node(&turned, 0);
		write_node(&turned, 1);
		if (turned.cib.only)
			fprintf(story, "  constraint: only %c may be promoted\n",
				'a' + turned.cib.only - 1);
		turn_mirrors(&turned);
	}
}

static void write_event(const struct chance *chance)
{
	const struct event *event = chance->event;

	if (!event->words)
		return;
	fputs(event->kind == FAULT ? "! " : event->kind == REPAIR ? "+ " : "- ", story);
	write_names(chance->node, event->words);
	fputc('\n', story);
}

char *story_of(const unsigned char events[], int length, enum promise broken)
{
	struct world world;
	char *text = NULL;
	size_t size;

	story = open_memstream(&text, &size);
	setup->nine ? begin_three(&world) : begin_world(&world);
	for (int at = 0; at < length; at++) {
		const struct chance *chance = chance_at(events[at]);

		second = chance->mirror;
		write_event(chance);
		chance_happens(&world, chance);
		if (story_details)
			write_world(&world);
	}
	fprintf(story, "= %s\n", promise_words(broken));
	write_world(&world);
	fclose(story);
	story = NULL;
	return text;
}
