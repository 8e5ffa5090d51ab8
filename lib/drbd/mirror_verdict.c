// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror_verdict: finds a mirror's worst problem: first what harms now, then what may harm later,
 * peer by peer.
 */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "mirror_record.h"

/* Adds a problem to those that are there. One that does not fit is left out whole. */
__attribute__((format(printf, 4, 5))) static void add(struct mirror_verdict *verdict,
	enum replica_condition condition, const char *peer, const char *format, ...)
{
	char problem[sizeof(verdict->words)];
	size_t used = strlen(verdict->words);
	va_list args;

	replica_codes_add(verdict->codes, condition, peer);
	va_start(args, format);
	vsnprintf(problem, sizeof(problem), format, args);
	va_end(args);
	if (!used || used + 2 + strlen(problem) < sizeof(verdict->words))
		sprintf(verdict->words + used, "%s%s", used ? "; " : "", problem);
}

bool mirror_is_split(const struct drbd_peer *peer, unsigned split)
{
	return peer->connection == DRBD_STANDALONE && split >> (peer->id & 31) & 1;
}

static bool has_split(const struct drbd *drbd, unsigned split)
{
	for (int i = 0; i < drbd->peers; i++)
		if (mirror_is_split(&drbd->peer[i], split))
			return true;
	return false;
}

/* The peer from which this node is being resynchronised, if possible not a paused one; or NULL. */
static const struct drbd_peer *find_sync_source(const struct drbd *drbd)
{
	const struct drbd_peer *found = NULL;

	for (int i = 0; i < drbd->peers; i++)
		if (drbd->peer[i].target && (!found || (found->paused && !drbd->peer[i].paused)))
			found = &drbd->peer[i];
	return found;
}

static void describe_suspension(struct mirror_verdict *verdict, const struct drbd *drbd)
{
	static const char *const words[] = { "user", "no-data", "fencing", "quorum" };
	char why[40] = "";

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (drbd->suspension >> i & 1)
			snprintf(why + strlen(why), sizeof(why) - strlen(why), "%s%s",
				*why ? ", " : ": ", words[i]);
	add(verdict, REPLICA_SUSPENDED, NULL, "has its I/O suspended%s", why);
}

static void describe_disk(struct mirror_verdict *verdict, const struct drbd *drbd)
{
	const struct drbd_peer *source = find_sync_source(drbd);

	if (source)
		add(verdict, REPLICA_SYNC_TARGET, NULL, "is being synchronised: %.23s",
			source->state);
	else
		add(verdict, REPLICA_BAD_DISK, NULL, "has a disk that is %s",
			drbd_disk_name(drbd->disk));
}

/* What is wrong with this node's own part. */
static void describe_node(struct mirror_verdict *verdict, const struct drbd *drbd, unsigned split)
{
	if (drbd->peers == 1 && has_split(drbd, split))
		add(verdict, REPLICA_SPLIT_BRAIN, NULL, "is in a split brain");
	else if (drbd->fails_io)
		add(verdict, REPLICA_FAILS_IO, NULL,
			"was demoted by force, and fails all I/O until nobody has it open");
	else if (drbd->no_quorum)
		add(verdict, REPLICA_NO_QUORUM, NULL, "has lost DRBD's quorum%s",
			drbd->suspension & DRBD_SUSPENDED_QUORUM ? ", and its I/O waits" : "");
	else if (drbd->suspended)
		describe_suspension(verdict, drbd);
	else if (!drbd->volumes)
		add(verdict, REPLICA_NO_VOLUME, NULL, "has no volume");
	else if (drbd->disk != DRBD_UPTODATE && !drbd->client)
		describe_disk(verdict, drbd);
	else if (drbd->unverified)
		add(verdict, REPLICA_BAD_DISK, NULL, "has a disk that is not known to be current");
	else if (drbd->unconfirmed && drbd_good_peer(drbd))
		add(verdict, REPLICA_SYNC_TARGET, NULL,
			"waits for its peer to confirm that it is in sync");
	if (drbd->disk == DRBD_CONSISTENT || (drbd->disk == DRBD_UPTODATE && drbd->unverified))
		replica_codes_add(verdict->codes, REPLICA_UNVERIFIED, NULL);
	if (drbd->volumes && !drbd->client && !find_sync_source(drbd) &&
		(drbd->disk == DRBD_INCONSISTENT || drbd->disk == DRBD_OUTDATED))
		replica_codes_add(verdict->codes, REPLICA_OUT_OF_DATE, NULL);
	if (drbd->mixed)
		add(verdict, REPLICA_MIXED_ROLES, NULL, "has a volume that is not primary");
}

/* A node that only votes is no part of a resync between others. */
static bool minds_disks(const struct drbd *drbd)
{
	return !drbd->client || drbd->role == DRBD_PRIMARY;
}

static void describe_peer(struct mirror_verdict *verdict, const struct drbd *drbd,
	const struct drbd_peer *peer, unsigned split)
{
	if (mirror_is_split(peer, split))
		add(verdict, REPLICA_SPLIT_BRAIN, peer->name, "is in a split brain with '%.60s'",
			peer->name);
	else if (peer->connection != DRBD_CONNECTED)
		add(verdict, REPLICA_PEER_LOST, peer->name, "has lost '%.60s': %s", peer->name,
			peer->connection == DRBD_STANDALONE ? "StandAlone" : "not connected");
	else if (peer->source || (peer->target && drbd->disk == DRBD_UPTODATE))
		add(verdict, REPLICA_SYNC_SOURCE, peer->name, "synchronises '%.60s': %.23s",
			peer->name, peer->state);
	else if (!peer->target && peer->disk != DRBD_UPTODATE && !peer->client && minds_disks(drbd))
		add(verdict, REPLICA_PEER_BAD_DISK, peer->name,
			"has a peer '%.60s' with a disk that is %s", peer->name,
			drbd_disk_name(peer->disk));
}

struct mirror_verdict mirror_verdict(const struct drbd *drbd, unsigned split)
{
	bool primary = drbd->role == DRBD_PRIMARY;
	struct mirror_verdict verdict = { 0 };

	describe_node(&verdict, drbd, split);
	for (int i = 0; i < drbd->peers; i++) {
		verdict.alone |= drbd->peer[i].connection == DRBD_STANDALONE;
		if (drbd->peers > 1 || !*verdict.words)
			describe_peer(&verdict, drbd, &drbd->peer[i], split);
	}
	if (*verdict.words)
		verdict.code = primary ? OCF_DEGRADED_PROMOTED : OCF_DEGRADED;
	else
		verdict.code = primary ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
	if (primary && !drbd_has_data(drbd)) {
		verdict.code = OCF_FAILED_PROMOTED;
		replica_codes_add(verdict.codes, REPLICA_BAD_DISK, NULL);
		snprintf(verdict.words, sizeof(verdict.words),
			"has no UpToDate disk, here (%s) or on a peer", drbd_disk_name(drbd->disk));
	}
	return verdict;
}

/* True if no node has good data, and none is lost: so it is before a new mirror's first resync. */
static bool is_new(const struct drbd *drbd)
{
	for (int i = 0; i < drbd->peers; i++)
		if (!drbd->peer[i].client && (drbd->peer[i].connection != DRBD_CONNECTED ||
						     drbd->peer[i].best != DRBD_INCONSISTENT ||
						     drbd->peer[i].source || drbd->peer[i].target))
			return false;
	return drbd->disk == DRBD_INCONSISTENT && drbd->peers;
}

/* The command that helps with one peer, or false. */
static bool advise_on_peer(const struct drbd *drbd, const struct drbd_peer *peer,
	const char *resource, char *text, size_t size)
{
	char object[2 * DRBD_NAME_MAX];
	const char *of = drbd_object(drbd, peer, resource, object);

	if (peer->connection == DRBD_STANDALONE)
		snprintf(text, size, "drbdadm connect %s", of);
	else if (peer->paused & DRBD_PAUSED_HERE)
		snprintf(text, size, "drbdadm resume-sync %s", of);
	else if (peer->paused & DRBD_PAUSED_THERE)
		snprintf(text, size, "on '%.60s': drbdadm resume-sync %s", peer->name, resource);
	else
		return false;
	return true;
}

/* Says how to choose a side. The other node needs the other half of it. */
static void advise_on_split(const struct drbd *drbd, const struct drbd_peer *peer,
	const char *resource, char *text, size_t size)
{
	char object[2 * DRBD_NAME_MAX];
	const char *of = drbd_object(drbd, peer, resource, object);

	snprintf(text, size,
		"drbdadm connect --discard-my-data %.90s gives up the data here; before that: drbdadm secondary %.60s; to keep it: do that on the other node, and here: drbdadm connect %.90s",
		of, resource, of);
}

/* True if the fence-peer handler is to decide whether I/O goes on; 8.4 does not say so itself. */
static bool awaits_fencing(const struct drbd *drbd)
{
	return drbd->suspension & DRBD_SUSPENDED_FENCING ||
	       (drbd->suspended && !drbd->suspension && drbd->disk >= DRBD_CONSISTENT &&
		       drbd->peers && drbd->peer[0].disk == DRBD_DUNKNOWN);
}

void mirror_verdict_advice(
	const struct drbd *drbd, unsigned split, const char *resource, char *text, size_t size)
{
	*text = '\0';
	for (int i = 0; i < drbd->peers; i++)
		if (mirror_is_split(&drbd->peer[i], split)) {
			advise_on_split(drbd, &drbd->peer[i], resource, text, size);
			return;
		}
	if (drbd->suspension & DRBD_SUSPENDED_BY_USER)
		snprintf(text, size, "drbdadm resume-io %s", resource);
	else if (awaits_fencing(drbd))
		snprintf(text, size, "/usr/lib/drbd/mirror-fence-peer --explain %s", resource);
	else if (drbd->disk == DRBD_DISKLESS && drbd->volumes && !drbd->client)
		snprintf(text, size, "drbdadm attach %s", resource);
	else if (is_new(drbd))
		snprintf(text, size,
			"new, empty disks: on one node drbdadm new-current-uuid --clear-bitmap %s/%d",
			resource, drbd->numbers[0]);
	else if (drbd->mixed)
		snprintf(text, size, "drbdadm primary %s", resource);
	for (int i = 0; i < drbd->peers && !*text; i++)
		advise_on_peer(drbd, &drbd->peer[i], resource, text, size);
}

enum ocf mirror_verdict_for_heartbeat(enum ocf code)
{
	if (code == OCF_RUNNING_PROMOTED)
		return OCF_SUCCESS;
	if (code == OCF_DEGRADED_PROMOTED)
		return OCF_DEGRADED;
	return code == OCF_SUCCESS || code == OCF_DEGRADED ? OCF_NOT_RUNNING : code;
}

enum ocf mirror_verdict_for_consumer(enum ocf code, const struct drbd *drbd)
{
	if (drbd->fails_io && code != OCF_NOT_RUNNING)
		return OCF_ERR_GENERIC;
	if (code == OCF_RUNNING_PROMOTED)
		return OCF_SUCCESS;
	if (code == OCF_DEGRADED_PROMOTED)
		return OCF_DEGRADED;
	return code == OCF_FAILED_PROMOTED ? OCF_ERR_GENERIC : code;
}
