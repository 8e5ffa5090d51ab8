// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd: the words that /proc/drbd and drbdsetup have in common, and questions about the peers. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "drbd.h"

static const char *const disks[] = {
	[DRBD_DISKLESS] = "Diskless",
	[DRBD_ATTACHING] = "Attaching",
	[DRBD_DETACHING] = "Detaching",
	[DRBD_FAILED] = "Failed",
	[DRBD_NEGOTIATING] = "Negotiating",
	[DRBD_INCONSISTENT] = "Inconsistent",
	[DRBD_OUTDATED] = "Outdated",
	[DRBD_DUNKNOWN] = "DUnknown",
	[DRBD_CONSISTENT] = "Consistent",
	[DRBD_UPTODATE] = "UpToDate",
};

const char *drbd_disk_name(enum drbd_disk disk)
{
	return disks[disk];
}

static bool is_connected(const struct drbd_peer *peer)
{
	return peer->connection == DRBD_CONNECTED;
}

const struct drbd_peer *drbd_good_peer(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (is_connected(&drbd->peer[i]) && drbd->peer[i].disk == DRBD_UPTODATE)
			return &drbd->peer[i];
	return NULL;
}

static bool peer_has_volume(const struct drbd *drbd, int volume)
{
	for (int i = 0; i < drbd->peers; i++)
		if (is_connected(&drbd->peer[i]) && drbd->peer[i].disks[volume] == DRBD_UPTODATE)
			return true;
	return false;
}

static bool has_volume(const struct drbd *drbd, int volume)
{
	return drbd->disks[volume] == DRBD_UPTODATE || peer_has_volume(drbd, volume);
}

bool drbd_has_data(const struct drbd *drbd)
{
	bool all = drbd->volumes > 0;

	if (drbd->disk == DRBD_UPTODATE || drbd_good_peer(drbd))
		return true;
	for (int i = 0; i < drbd->volumes; i++)
		all &= has_volume(drbd, i);
	return all;
}

bool drbd_has_closed_connection(const struct drbd *drbd)
{
	return !drbd->peers || drbd->peer[0].connection == DRBD_STANDALONE ||
	       strcmp(drbd->peer[0].state, "WFConnection") == 0 ||
	       strcmp(drbd->peer[0].state, "Connecting") == 0;
}

bool drbd_is_only_copy(const struct drbd *drbd)
{
	bool mirrored = false, only = false;

	for (int i = 0; i < drbd->peers; i++)
		mirrored |= !drbd->peer[i].client;
	for (int i = 0; mirrored && i < drbd->volumes; i++)
		only |= drbd->disks[i] == DRBD_UPTODATE && !peer_has_volume(drbd, i);
	return only;
}

bool drbd_is_connected(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!is_connected(&drbd->peer[i]))
			return false;
	return true;
}

bool drbd_sees_copies(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!is_connected(&drbd->peer[i]) && !drbd->peer[i].client)
			return false;
	return true;
}

const struct drbd_peer *drbd_primary_peer(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (is_connected(&drbd->peer[i]) && drbd->peer[i].role == DRBD_PRIMARY)
			return &drbd->peer[i];
	return NULL;
}

bool drbd_peer_is_primary(const struct drbd *drbd)
{
	return drbd_primary_peer(drbd) != NULL;
}

const char *drbd_object(const struct drbd *drbd, const struct drbd_peer *peer, const char *resource,
	char text[2 * DRBD_NAME_MAX])
{
	if (drbd->peers < 2)
		return resource;
	snprintf(text, 2 * DRBD_NAME_MAX, "%.127s:%s", resource, peer->name);
	return text;
}

const struct drbd_peer *drbd_find_peer(const struct drbd *drbd, const char *node)
{
	const struct drbd_peer *only = NULL;
	int copies = 0;

	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];

		if (host_name_matches(peer->name, node))
			return peer;
		if (!peer->client) {
			only = peer;
			copies++;
		}
	}
	return copies == 1 ? only : NULL;
}

#define MOST_SECONDS (1000L * 86400) /* a longer estimate of a resync is none */

bool drbd_word_is(const char *word, size_t length, const char *wanted)
{
	return strlen(wanted) == length && memcmp(word, wanted, length) == 0;
}

enum drbd_disk drbd_read_disk(const char *word, size_t length)
{
	for (enum drbd_disk disk = DRBD_DISKLESS; disk <= DRBD_UPTODATE; disk++)
		if (drbd_word_is(word, length, drbd_disk_name(disk)))
			return disk;
	return DRBD_DUNKNOWN;
}

enum drbd_role drbd_read_role(const char *word, size_t length)
{
	if (drbd_word_is(word, length, "Primary"))
		return DRBD_PRIMARY;
	return drbd_word_is(word, length, "Secondary") ? DRBD_SECONDARY : DRBD_UNKNOWN;
}

bool drbd_read_replication(struct drbd_peer *peer, const char *word, size_t length)
{
	static const char *const sources[] = { "SyncSource", "PausedSyncS", "StartingSyncS",
		"WFBitMapS" };
	static const char *const targets[] = { "SyncTarget", "PausedSyncT", "StartingSyncT",
		"WFBitMapT", "WFSyncUUID" };
	bool source = false, target = false;

	for (size_t i = 0; i < ARRAY_SIZE(sources); i++)
		source |= drbd_word_is(word, length, sources[i]);
	for (size_t i = 0; i < ARRAY_SIZE(targets); i++)
		target |= drbd_word_is(word, length, targets[i]);
	peer->source |= source;
	peer->target |= target;
	if (source || target)
		drbd_copy_word(peer->state, sizeof(peer->state), word, length);
	return source || target;
}

struct drbd_peer *drbd_add_peer(struct drbd *drbd)
{
	struct drbd_peer *peer = &drbd->peer[drbd->peers++];

	*peer = (struct drbd_peer){ .name = "peer" };
	memset(peer->disks, DRBD_DUNKNOWN, sizeof(peer->disks));
	return peer;
}

void drbd_add_peer_disk(struct drbd_peer *peer, int volume, enum drbd_disk disk)
{
	if (peer->volumes == 0 || disk < peer->disk)
		peer->disk = disk;
	if (peer->volumes == 0 || disk > peer->best)
		peer->best = disk;
	if (volume >= 0)
		peer->disks[volume] = (unsigned char)disk;
	peer->volumes++;
}

void drbd_add_progress(struct drbd *drbd, const char *done, long seconds)
{
	char *end;
	long whole = strtol(done, &end, 10);
	int permille;

	if (!isdigit((unsigned char)*done) || whole > 100)
		return;
	permille = (int)whole * 10;
	if (whole < 100 && end[0] == '.' && isdigit((unsigned char)end[1]))
		permille += end[1] - '0';
	if (seconds > MOST_SECONDS)
		seconds = -1;
	if (!drbd->resync.known || permille < drbd->resync.permille)
		drbd->resync.permille = permille;
	if (!drbd->resync.known || seconds > drbd->resync.seconds)
		drbd->resync.seconds = seconds;
	drbd->resync.known = true;
}

void drbd_add_missing_disks(struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		while (drbd->peer[i].volumes < drbd->volumes)
			drbd_add_peer_disk(&drbd->peer[i], -1, DRBD_DUNKNOWN);
}

void drbd_copy_word(char *to, size_t size, const char *word, size_t length)
{
	snprintf(to, size, "%.*s", (int)(length < size ? length : size - 1), word);
}
