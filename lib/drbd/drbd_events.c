// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_events: reads a mirror's state from drbdsetup events2: lines "exists OBJECT key:value ...";
 * the last one is "exists -".
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "drbd.h"

struct bit {
	const char *word;
	unsigned bit;
};

/* The value of a key in a line; its length, or 0 if it is not there. */
static size_t find_value(const char *line, const char *key, const char **ret)
{
	size_t length = strlen(key), end = strcspn(line, "\n");

	for (const char *word = line; word < line + end;) {
		size_t size = strcspn(word, " \n");

		if (size > length && word[length] == ':' && memcmp(word, key, length) == 0) {
			*ret = word + length + 1;
			return size - length - 1;
		}
		word += size + (word[size] == ' ');
	}
	return 0;
}

static bool value_is(const char *line, const char *key, const char *wanted)
{
	const char *value = NULL;
	size_t length = find_value(line, key, &value);

	return length && drbd_word_is(value, length, wanted);
}

/* A number from 0 to `most`, or -1. */
static long long find_number(const char *line, const char *key, long long most)
{
	const char *value = NULL;
	char *end;
	long long number;
	size_t length = find_value(line, key, &value);

	if (!length)
		return -1;
	errno = 0;
	number = strtoll(value, &end, 10);
	return errno || end != value + length || number < 0 || number > most ? -1 : number;
}

/* The bits of the words in a value such as "user,quorum". "no" is none of them. */
static unsigned find_bits(const char *line, const char *key, const struct bit *bits, size_t count)
{
	const char *word = NULL;
	size_t left = find_value(line, key, &word);
	unsigned found = 0;

	while (left) {
		size_t length = strcspn(word, ", \n");

		length = length < left ? length : left;
		for (size_t i = 0; i < count; i++)
			if (drbd_word_is(word, length, bits[i].word))
				found |= bits[i].bit;
		length += length < left;
		word += length;
		left -= length;
	}
	return found;
}

static int read_resource(const char *line, struct drbd *drbd)
{
	static const struct bit reasons[] = { { "user", DRBD_SUSPENDED_BY_USER },
		{ "no-data", DRBD_SUSPENDED_NO_DATA }, { "fencing", DRBD_SUSPENDED_FENCING },
		{ "quorum", DRBD_SUSPENDED_QUORUM } };
	const char *value = NULL;
	size_t length = find_value(line, "role", &value);

	if (!length)
		return -EBADMSG;
	drbd->role = drbd_read_role(value, length);
	length = find_value(line, "suspended", &value);
	drbd->suspended = length && !drbd_word_is(value, length, "no");
	drbd->suspension = find_bits(line, "suspended", reasons, ARRAY_SIZE(reasons));
	drbd->fails_io = value_is(line, "force-io-failures", "yes");
	return 0;
}

static int read_device(const char *line, struct drbd *drbd)
{
	const char *value = NULL;
	size_t length = find_value(line, "disk", &value);
	long long minor = find_number(line, "minor", 1 << 20);
	enum drbd_disk disk;

	if (!length || minor < 0)
		return -EBADMSG;
	if (drbd->volumes == DRBD_VOLUMES)
		return -E2BIG;
	disk = drbd_read_disk(value, length);
	if (drbd->volumes == 0 || disk < drbd->disk)
		drbd->disk = disk;
	drbd->client = value_is(line, "client", "yes") && (drbd->client || drbd->volumes == 0);
	drbd->no_quorum |= value_is(line, "quorum", "no");
	drbd->open |= value_is(line, "open", "yes");
	drbd->tells_open = value_is(line, "open", "yes") || value_is(line, "open", "no");
	drbd->disks[drbd->volumes] = (unsigned char)disk;
	drbd->numbers[drbd->volumes] = (int)find_number(line, "volume", 1 << 20);
	drbd->minors[drbd->volumes++] = (int)minor;
	return 0;
}

/* The place of a line's volume, or -1. */
static int find_volume(const struct drbd *drbd, const char *line)
{
	long long number = find_number(line, "volume", 1 << 20);

	for (int i = 0; i < drbd->volumes; i++)
		if (drbd->numbers[i] == number)
			return i;
	return -1;
}

static struct drbd_peer *find_peer(struct drbd *drbd, long long id)
{
	for (int i = 0; i < drbd->peers; i++)
		if (drbd->peer[i].id == id)
			return &drbd->peer[i];
	return NULL;
}

static int read_connection(const char *line, struct drbd *drbd)
{
	const char *value = NULL;
	long long id = find_number(line, "peer-node-id", 1 << 20);
	struct drbd_peer *peer;
	size_t length;

	if (id < 0 || find_peer(drbd, id))
		return -EBADMSG;
	if (drbd->peers == DRBD_PEERS)
		return -E2BIG;
	peer = drbd_add_peer(drbd);
	peer->id = (int)id;
	length = find_value(line, "conn-name", &value);
	if (length)
		drbd_copy_word(peer->name, sizeof(peer->name), value, length);
	length = find_value(line, "connection", &value);
	if (!length)
		return -EBADMSG;
	drbd_copy_word(peer->state, sizeof(peer->state), value, length);
	peer->connection = drbd_word_is(value, length, "Connected")    ? DRBD_CONNECTED
			   : drbd_word_is(value, length, "StandAlone") ? DRBD_STANDALONE
								       : DRBD_CONNECTING;
	length = find_value(line, "role", &value);
	peer->role = length ? drbd_read_role(value, length) : DRBD_UNKNOWN;
	return 0;
}

static int read_peer_device(const char *line, struct drbd *drbd)
{
	static const struct bit pauses[] = { { "user", DRBD_PAUSED_HERE },
		{ "peer", DRBD_PAUSED_THERE }, { "dependency", DRBD_PAUSED_AFTER },
		{ "max-parallel", DRBD_PAUSED_AFTER } };
	const char *value = NULL;
	struct drbd_peer *peer = find_peer(drbd, find_number(line, "peer-node-id", 1 << 20));
	long long out_of_sync = find_number(line, "out-of-sync", 1LL << 50);
	size_t length = find_value(line, "peer-disk", &value);
	enum drbd_disk disk;

	if (!peer || !length)
		return -EBADMSG;
	disk = drbd_read_disk(value, length);
	drbd_add_peer_disk(peer, find_volume(drbd, line), disk);
	peer->client = value_is(line, "peer-client", "yes") && (peer->client || peer->volumes == 1);
	length = find_value(line, "replication", &value);
	if (drbd_read_replication(peer, value, length))
		peer->paused |= find_bits(line, "resync-suspended", pauses, ARRAY_SIZE(pauses));
	if (out_of_sync > 0)
		peer->out_of_sync += out_of_sync;
	if (find_value(line, "done", &value))
		drbd_add_progress(drbd, value, (long)find_number(line, "eta", 1 << 30));
	return 0;
}

static int read_line(const char *line, struct drbd *drbd)
{
	static const struct {
		const char *begin;
		int (*read)(const char *line, struct drbd *drbd);
	} objects[] = {
		{ "exists resource ", read_resource },
		{ "exists device ", read_device },
		{ "exists connection ", read_connection },
		{ "exists peer-device ", read_peer_device },
	};

	for (size_t i = 0; i < ARRAY_SIZE(objects); i++)
		if (strncmp(line, objects[i].begin, strlen(objects[i].begin)) == 0)
			return objects[i].read(line, drbd);
	return 0; /* "exists path", or an object of a later DRBD */
}

/* Reads the next line. The last one, "exists -", says that nothing is missing. */
static void take_line(void *data, const char *line)
{
	struct drbd_events *events = data;

	if (events->ended || events->error < 0)
		return;
	events->ended = strncmp(line, "exists -", 8) == 0;
	if (events->ended || !value_is(line, "name", events->resource))
		return;
	events->found |= strncmp(line, "exists resource ", 16) == 0;
	events->error = read_line(line, &events->drbd);
}

void drbd_events_begin(struct drbd_events *ret, const char *resource)
{
	*ret = (struct drbd_events){ .resource = resource,
		.lines = { .take = take_line, .data = ret } };
}

int drbd_events_end(struct drbd_events *events, struct drbd *ret)
{
	if (events->error < 0)
		return events->error;
	if (!events->ended)
		return -EBADMSG; /* cut short */
	drbd_add_missing_disks(&events->drbd);
	if (events->found)
		*ret = events->drbd;
	return events->found;
}

int drbd_parse_events(const char *text, const char *resource, struct drbd *ret)
{
	struct drbd_events events;

	drbd_events_begin(&events, resource);
	lines_add(&events.lines, text, strlen(text));
	return drbd_events_end(&events, ret);
}

void drbd_count_primaries(void *data, const char *line)
{
	struct drbd_primaries *primaries = data;
	const char *name = NULL;
	size_t length = find_value(line, "name", &name);

	if (strncmp(line, "exists resource ", 16) == 0)
		drbd_copy_word(primaries->resource, DRBD_NAME_MAX, name,
			value_is(line, "role", "Primary") ? length : 0);
	else if (strncmp(line, "exists device ", 14) == 0 && *primaries->resource &&
		 value_is(line, "name", primaries->resource))
		primaries->volumes += value_is(line, "disk", "UpToDate");
}
