// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_exclusion: quorum does not show an exclusion, because a host that has stalled goes from one
 * quorate membership to the next. But Corosync counts a join for each node that comes from another
 * membership. If half of the nodes have stayed with this host, there was no majority without it.
 * The counts are saved, so that a restart of ringd neither hides nor fakes an exclusion.
 */
#include "ring_exclusion.h"

#include <corosync/cmap.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/state.h"

#define COROSYNC_2_MEMBERS "runtime.totem.pg.mrp.srp.members."

#define CONNECT_TRIES 5
#define RETRY_MS      100

static size_t count_configured_nodes(cmap_handle_t cmap)
{
	static const char *const keys[] = { "ring0_addr", "nodeid" };

	for (size_t count = 0;; count++) {
		bool exists = false;

		for (size_t i = 0; i < 2 && !exists; i++) {
			char key[64];

			snprintf(key, sizeof(key), "nodelist.node.%zu.%s", count, keys[i]);
			exists = cmap_get(cmap, key, NULL, NULL, NULL) == CS_OK;
		}
		if (!exists)
			return count;
	}
}

/* `key` is "PREFIX.ID.status". 0 if that node is not a member. */
static uint32_t count_joins(cmap_handle_t cmap, const char *key)
{
	const char *suffix = strrchr(key, '.');
	char count_key[CMAP_KEYNAME_MAXLEN + 16];
	auto_free char *status = NULL;
	uint32_t joins;

	if (!suffix || strcmp(suffix, ".status") != 0 ||
		cmap_get_string(cmap, key, &status) != CS_OK || strcmp(status, "joined") != 0)
		return 0;
	snprintf(count_key, sizeof(count_key), "%.*s.join_count", (int)(suffix - key), key);
	return cmap_get_uint32(cmap, count_key, &joins) == CS_OK ? joins : 0;
}

/* A new Corosync counts from the beginning. Its pid would differ between pid namespaces. */
static long long read_corosync_start(void)
{
	struct stat file;

	if (stat("/run/corosync.pid", &file) < 0)
		return 0;
	return file.st_mtim.tv_sec * 1000LL + file.st_mtim.tv_nsec / 1000000;
}

/* Adds the members to `now`. Returns how many of them have stayed since `before`. */
static size_t record_members(
	cmap_handle_t cmap, const char *prefix, const struct state *before, struct state *now)
{
	long long start = read_corosync_start();
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t keys;
	size_t stayed = 0;

	if (cmap_iter_init(cmap, prefix, &keys) != CS_OK)
		return 0;
	while (cmap_iter_next(cmap, keys, key, NULL, NULL) == CS_OK) {
		uint32_t joins = count_joins(cmap, key);
		char node[32], value[32], old[32];

		if (!joins)
			continue;
		snprintf(node, sizeof(node), "node-%lu", strtoul(key + strlen(prefix), NULL, 10));
		snprintf(value, sizeof(value), "%lld %u", start, joins);
		state_set(now, node, value);
		stayed += state_get(before, node, old, sizeof(old)) && strcmp(old, value) == 0;
	}
	cmap_iter_finalize(cmap, keys);
	return stayed;
}

static bool connect_cmap(cmap_handle_t *ret)
{
	for (int i = 0; i < CONNECT_TRIES; i++) {
		if (cmap_initialize(ret) == CS_OK)
			return true;
		poll(NULL, 0, RETRY_MS);
	}
	return false;
}

size_t ring_exclusion_update(void)
{
	static struct state before, now;
	static bool is_unsaved;
	size_t configured = 0, stayed = 0;
	cmap_handle_t cmap;
	char instant[24] = "0";
	bool is_excluded;

	if (!is_unsaved && state_load(&now, MEMBERSHIP_STATE) == -EBADMSG)
		strcpy(now.text, MEMBERSHIP_EXCLUDED "=0\n");
	before = now;
	now.text[0] = '\0';
	if (connect_cmap(&cmap)) {
		configured = count_configured_nodes(cmap);
		stayed = record_members(cmap, "runtime.members.", &before, &now) +
			 record_members(cmap, COROSYNC_2_MEMBERS, &before, &now);
		cmap_finalize(cmap);
	}
	/* Before its first membership, this ringd has not offered its service to any peer. */
	is_excluded = state_get(&before, MEMBERSHIP_EXCLUDED, instant, sizeof(instant)) &&
		      (!stayed || 2 * stayed < configured);
	if (is_excluded) {
		log_line(LOG_NOTICE,
			"%zu of %zu nodes have stayed with this host: its DRBD replicas must be confirmed again",
			stayed, configured);
		snprintf(instant, sizeof(instant), "%lld", deadline_now());
	}
	state_set(&now, MEMBERSHIP_EXCLUDED, instant);
	is_unsaved = state_save(&now) < 0;
	/* Readers take each change of a damaged file for an exclusion. */
	if (is_unsaved && is_excluded && truncate(now.path, 0) == 0)
		utimensat(AT_FDCWD, now.path, NULL, 0);
	return configured;
}
