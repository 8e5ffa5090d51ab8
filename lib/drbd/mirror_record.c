// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror_record: keeps what the agent knows of a mirror in its state, and finds a split brain in
 * the kernel's log.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "mirror_record.h"

/* Of the files with the states of the agent mirror. */
#define PREFIX "mirror-"

static void read_minors(struct mirror_record *record, const char *text)
{
	char *end;

	for (record->count = 0; record->count < DRBD_VOLUMES; text = end) {
		long minor = strtol(text, &end, 10);

		if (end == text || minor < 0 || minor >= 1 << 20)
			return;
		record->minors[record->count++] = (int)minor;
	}
}

/* Up to 0.10.0 it was "yes", for whichever peer is StandAlone. */
static unsigned read_split(const char *text)
{
	return strcmp(text, "yes") == 0 ? ~0U : (unsigned)strtoul(text, NULL, 16);
}

static bool is_set(const struct state *state, const char *key)
{
	char value[8];

	return state_get(state, key, value, sizeof(value)) != NULL;
}

int mirror_record_load(struct mirror_record *ret, const char *name)
{
	struct state state;
	char text[1024];
	int r = state_load(&state, name);

	*ret = (struct mirror_record){ 0 };
	if (r < 0)
		return r == -ENOENT ? 0 : r;
	state_get(&state, "resource", ret->resource, sizeof(ret->resource));
	state_get(&state, "trouble", ret->problem, sizeof(ret->problem));
	if (state_get(&state, "minors", text, sizeof(text)))
		read_minors(ret, text);
	if (state_get(&state, "devices", text, sizeof(text)))
		ret->devices = atoi(text);
	if (state_get(&state, "since", text, sizeof(text)))
		ret->since = atoll(text);
	if (state_get(&state, "split", text, sizeof(text)))
		ret->split = read_split(text);
	ret->expected = is_set(&state, "expected");
	ret->follows = is_set(&state, "follows");
	ret->postponed = is_set(&state, "postponed");
	ret->whole = is_set(&state, "whole");
	ret->cluster = is_set(&state, "cluster");
	ret->consumer = is_set(&state, "consumer");
	ret->tiebreaker = is_set(&state, "tiebreaker");
	ret->secondary = is_set(&state, "secondary");
	return 0;
}

/* Each instance also has several lock files, which would only cost time to read. */
static bool may_be_record(const char *name)
{
	const char *suffix = strrchr(name, '.');

	return strncmp(name, PREFIX, strlen(PREFIX)) == 0 &&
	       !(suffix && strcmp(suffix, ".lock") == 0);
}

/* Reads the folder up to the next record of this resource. False if there is none. */
static bool find_next(
	DIR *folder, const char *resource, struct mirror_record *ret, const char **ret_name)
{
	struct dirent *entry;

	while (folder && (entry = readdir(folder))) {
		*ret_name = entry->d_name;
		if (may_be_record(entry->d_name) && mirror_record_load(ret, entry->d_name) == 0 &&
			strcmp(ret->resource, resource) == 0)
			return true;
	}
	return false;
}

int mirror_record_find(struct mirror_record *ret, const char *resource)
{
	DIR *folder = opendir(STATE_DIR);
	struct mirror_record record;
	const char *name;

	*ret = (struct mirror_record){ 0 };
	while (!ret->split && find_next(folder, resource, &record, &name))
		*ret = record;
	if (folder)
		closedir(folder);
	return *ret->resource ? 0 : -ENOENT;
}

void mirror_record_give_minors(const struct mirror_record *record, struct mirror *mirror)
{
	mirror->count = record->count;
	mirror->devices = record->devices;
	memcpy(mirror->minors, record->minors, sizeof(mirror->minors));
}

/* The length of an instance's name without the number of a clone's copy. */
static size_t base_length(const char *name)
{
	const char *colon = strrchr(name, ':');

	return colon && colon[1] && !colon[1 + strspn(colon + 1, "0123456789")]
		       ? (size_t)(colon - name)
		       : strlen(name);
}

bool mirror_record_rival(const struct mirror *mirror, const char *name, char ret_rival[256])
{
	struct state state;
	bool known = state_load(&state, name) != -ENOENT; /* a damaged record counts, too */
	DIR *folder = known || !pacemaker_is_caller() ? NULL : opendir(STATE_DIR);
	size_t length = base_length(name);
	struct mirror_record other;
	const char *file;
	bool found = false;

	while (!found && find_next(folder, mirror->resource, &other, &file))
		found = other.cluster &&
			(base_length(file) != length || strncmp(file, name, length) != 0);
	if (found)
		snprintf(ret_rival, 256, "%s", file + strlen(PREFIX));
	if (folder)
		closedir(folder);
	return found;
}

int mirror_record_save(const struct mirror_record *record, const char *name)
{
	char minors[DRBD_VOLUMES * 8 + 1] = "", since[24], split[16], devices[16];
	struct state state;
	size_t used = 0;
	int r = state_load(&state, name);

	if (r == -ENAMETOOLONG)
		return r;
	for (int i = 0; i < record->count; i++)
		used += (size_t)snprintf(minors + used, sizeof(minors) - used, "%s%d", i ? " " : "",
			record->minors[i]);
	snprintf(since, sizeof(since), "%lld", record->since);
	state_set(&state, "resource", record->resource);
	state_set(&state, "minors", minors);
	snprintf(devices, sizeof(devices), "%d", record->devices);
	state_set(&state, "devices", record->devices ? devices : NULL);
	state_set(&state, "trouble", *record->problem ? record->problem : NULL);
	state_set(&state, "since", *record->problem ? since : NULL);
	snprintf(split, sizeof(split), "%x", record->split);
	state_set(&state, "split", record->split ? split : NULL);
	state_set(&state, "expected", record->expected ? "yes" : NULL);
	state_set(&state, "follows", record->follows ? "yes" : NULL);
	state_set(&state, "postponed", record->postponed ? "yes" : NULL);
	state_set(&state, "whole", record->whole ? "yes" : NULL);
	state_set(&state, "cluster", record->cluster ? "yes" : NULL);
	state_set(&state, "consumer", record->consumer ? "yes" : NULL);
	state_set(&state, "tiebreaker", record->tiebreaker ? "yes" : NULL);
	state_set(&state, "secondary", record->secondary ? "yes" : NULL);
	return state_save_changes(&state);
}

/* 8.4 writes "block drbd0: ...", 9 "drbd r0/0 drbd0 PEER: ...". */
static bool names_minor(const char *line, int minor, const char *peer)
{
	size_t length = strlen(peer);
	char name[24];
	const char *at;

	snprintf(name, sizeof(name), " drbd%d", minor);
	at = strstr(line, name);
	if (!at || isdigit((unsigned char)at[strlen(name)]))
		return false;
	at += strlen(name);
	return !length || *at != ' ' ||
	       (strncmp(at + 1, peer, length) == 0 && at[1 + length] == ':');
}

/* Reads a line: 1 if this minor has a split brain, 0 if it is connected, -1 if neither. Pure. */
static int parse_split(const char *line, int minor, const char *peer)
{
	if (!strstr(line, "drbd") || !names_minor(line, minor, peer))
		return -1;
	if (strstr(line, "Split-Brain detected") && strstr(line, "but unresolved"))
		return 1;
	return strstr(line, "-> Connected )") || strstr(line, "-> Established )") ? 0 : -1;
}

struct split_search {
	const int *minors;
	int count;
	const char *peer;
	bool split;
};

static void take_record(char *record, void *data)
{
	struct split_search *search = data;

	for (char *c = record; *c; c++)
		*c = *c == ';' ? ' ' : *c; /* a device's name may be the first word */
	for (int i = 0; i < search->count; i++) {
		int says = parse_split(record, search->minors[i], search->peer);

		search->split = says < 0 ? search->split : says;
	}
}

/*
 * True if the last handshake of these volumes with a peer ended with a split brain. DRBD reports
 * that only to the kernel's log, where old messages may have been overwritten, and to a
 * handler. 8.4 does not name the peer; with "" any counts.
 */
static bool find_split(const int minors[], int count, const char *peer)
{
	struct split_search search = { .minors = minors, .count = count, .peer = peer };

	kernel_log_read(take_record, &search);
	return search.split;
}

struct mirror_verdict mirror_record_judge(struct mirror_record *record, const struct mirror *mirror)
{
	const struct drbd *drbd = &mirror->drbd;
	unsigned split = 0;

	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];

		if (peer->connection == DRBD_STANDALONE &&
			(mirror_is_split(peer, record->split) ||
				find_split(mirror->minors, mirror->count, peer->name)))
			split |= 1U << (peer->id & 31);
	}
	record->split = split;
	return mirror_verdict(drbd, split);
}

int mirror_record_note(struct mirror_record *record, const struct mirror *mirror,
	const struct mirror_verdict *verdict, const char *name)
{
	bool news = strcmp(record->problem, verdict->words) != 0;
	int r;

	if (mirror->resource != record->resource) /* else it is the same text */
		snprintf(record->resource, sizeof(record->resource), "%.127s", mirror->resource);
	record->count = mirror->count;
	record->devices = mirror->devices;
	memcpy(record->minors, mirror->minors, sizeof(record->minors));
	record->whole = verdict->code == OCF_RUNNING_PROMOTED;
	record->follows = mirror->drbd.role != DRBD_PRIMARY &&
			  (drbd_peer_is_primary(&mirror->drbd) ||
				  (record->follows && !drbd_is_connected(&mirror->drbd)));
	record->cluster |= pacemaker_is_caller();
	if (news) {
		snprintf(record->problem, sizeof(record->problem), "%s", verdict->words);
		record->since = (long long)time(NULL);
	}
	r = mirror_record_save(record, name);
	return r < 0 ? r : news;
}
