// SPDX-License-Identifier: GPL-2.0-or-later
/* storage_conflicts: an index finds the candidates, because a host may have thousands of uses. */
#include "guest/storage_conflicts.h"

#include "base/key_table.h"
#include "cli/common.h"
#include "remote/disk_places.h"
#include "remote/volume.h"

#define EXPECTED_KEYS 4096

/* True for a partition, a loop device, and the disk or file below one. */
static bool is_nested(struct disk_places *places, const struct disk_place *place)
{
	const char *containers = places->containers ? places->containers : "";

	if (place->is_block)
		return strstr(containers, place->key);
	for (const char *file = containers; (file = strstr(file, " /")); file++)
		if (strcmp(disk_place_of(places,
				   arena_printf("%.*s", (int)strcspn(file + 1, "\n"), file + 1))
				    ->key,
			    place->key) == 0)
			return true;
	return false;
}

/* Two paths can overlap only if they have one of these keys in common. */
static struct words list_keys(struct disk_places *places, const char *path)
{
	const struct disk_place *place = disk_place_of(places, path);
	struct words keys = { 0 };

	words_add(&keys, volume_key(place->path));
	words_add(&keys, volume_key(place->real));
	if (!*place->key)
		return keys;
	words_add(&keys, place->key);
	if (is_nested(places, place))
		words_add(&keys, "nested");
	return keys;
}

struct indexed_use {
	const struct storage_use *use;
	struct words keys;
};

struct use_index {
	struct indexed_use *uses;
	int count;
	struct key_table *table;
};

/* A user's list has the last use of its definition first. */
static void add_uses(struct use_index *index, const struct storage_use *use)
{
	struct indexed_use entry = { .use = use };

	if (!use)
		return;
	add_uses(index, use->next);
	entry.keys = list_keys(&use->user->host->places, use->path);
	for (int i = 0; i < entry.keys.count; i++)
		key_table_add(index->table, entry.keys.word[i], index->count);
	arena_append(index->uses, index->count, entry);
}

/* The first use after position `after` that may have a key of the use at `position`. */
static int next_candidate(const struct use_index *index, int position, int after)
{
	const struct words *keys = &index->uses[position].keys;
	int first = KEY_TABLE_END;

	for (int i = 0; i < keys->count; i++) {
		int next = key_table_next(index->table, keys->word[i], after);

		first = next < first ? next : first;
	}
	return first;
}

const struct storage_conflict *storage_list_conflicts(struct storage_host *host)
{
	struct storage_conflict *first = NULL, **end = &first;
	struct use_index index = { .table = key_table_new(EXPECTED_KEYS) };

	for (const struct storage_user *user = host->first; user; user = user->next)
		add_uses(&index, user->uses);
	for (int i = 0; i < index.count; i++) {
		const struct storage_use *written = index.uses[i].use;

		for (int j = -1;
			written->is_written && (j = next_candidate(&index, i, j)) < index.count;) {
			const struct storage_use *other = index.uses[j].use;

			if (other->user == written->user ||
				!disk_places_overlap(&host->places, written->path, other->path))
				continue;
			*end = arena_alloc(sizeof(**end));
			**end = (struct storage_conflict){ written, other, NULL };
			end = &(*end)->next;
		}
	}
	key_table_free(index.table);
	return first;
}
