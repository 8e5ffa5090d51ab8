// SPDX-License-Identifier: GPL-2.0-or-later
/* disk_places: compares paths by what their host has reported of them. */
#include "remote/disk_places.h"

#include "cli/common.h"
#include "remote/reply.h"
#include "remote/volume.h"

/* Loop devices can be stacked, and a damaged reply could describe a cycle. */
#define NESTING_MAX 8

struct disk_place *disk_place_of(struct disk_places *places, const char *path)
{
	struct disk_place *place = places->first;

	while (place && strcmp(place->path, path) != 0)
		place = place->next;
	if (place)
		return place;
	place = arena_alloc(sizeof(*place));
	path = arena_printf("%s", path);
	*place =
		(struct disk_place){ .next = places->first, .path = path, .real = path, .key = "" };
	return places->first = place;
}

/* A line of stat has the mode, the device number and the inode, and then the path. */
static void read_identity(struct disk_places *places, const char *line)
{
	const char *path = strchr(line, '/');
	struct words *fields = words_split(arena_printf("%.*s", (int)strcspn(line, "/"), line));
	struct disk_place *place;

	if (!path || fields->count != 4)
		return;
	place = disk_place_of(places, path);
	place->is_block = *fields->word[0] == 'b';
	place->key = fields->word[3];
	if (place->is_block)
		place->key = arena_printf("b%lu:%lu", strtoul(fields->word[1], NULL, 16),
			strtoul(fields->word[2], NULL, 16));
}

void disk_places_parse(struct disk_places *places, const char *reply)
{
	struct words paths = reply_lines(reply, "paths"), real = reply_lines(reply, "real");
	struct words identities = reply_lines(reply, "identities");
	struct words shared = reply_lines(reply, "shared");

	places->containers = arena_printf("\n%s", reply_text(reply, "containers"));
	for (int i = 0; i < paths.count && paths.count == real.count; i++)
		disk_place_of(places, paths.word[i])->real = real.word[i];
	if (paths.count != real.count)
		places->failure = "realpath does not resolve all paths";
	for (int i = 0; i < identities.count; i++)
		read_identity(places, identities.word[i]);
	for (int i = 0; i < shared.count; i++)
		disk_place_of(places, shared.word[i])->is_shared = true;
}

/* The key of a partition's disk or of a loop device's file; otherwise "". */
static const char *find_container(struct disk_places *places, const char *key)
{
	const char *line = *key == 'b' && places->containers
				   ? strstr(places->containers, arena_printf("\n%s ", key))
				   : NULL;

	if (!line)
		return "";
	line += strlen(key) + 2;
	line = arena_printf("%.*s", (int)strcspn(line, "\n"), line);
	return *line == '/' ? disk_place_of(places, line)->key : line;
}

static bool is_within(struct disk_places *places, const char *inner, const char *outer)
{
	for (int depth = 0; *inner && *outer && depth < NESTING_MAX; depth++) {
		if (strcmp(inner, outer) == 0)
			return true;
		inner = find_container(places, inner);
	}
	return false;
}

bool disk_places_overlap(struct disk_places *places, const char *one, const char *other)
{
	const struct disk_place *first = disk_place_of(places, one);
	const struct disk_place *second = disk_place_of(places, other);

	return volume_same(one, other) || volume_same(first->real, second->real) ||
	       is_within(places, first->key, second->key) ||
	       is_within(places, second->key, first->key);
}
