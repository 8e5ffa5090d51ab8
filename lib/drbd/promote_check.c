// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * promote_check: the rules for a promotion in order, each with its reason, and the query of
 * corosync's quorum.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/helper.h"
#include "mirror_record.h"
#include "promote_check.h"

static const char policy_hint[] = "set fencing resource-and-stonith; and a fence-peer handler";

/* What is said of a mirror. */
static char why[400];

__attribute__((format(printf, 1, 2))) static const char *say(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(why, sizeof(why), format, args);
	va_end(args);
	return why;
}

/* True for a peer that is not connected and has a copy of the data, or is to have one. */
static bool is_lost_copy(const struct drbd_peer *peer)
{
	return peer->connection != DRBD_CONNECTED && !peer->client;
}

static bool is_lost(const struct drbd_peer *peer)
{
	return peer->connection != DRBD_CONNECTED;
}

static bool is_primary(const struct drbd_peer *peer)
{
	return peer->connection == DRBD_CONNECTED && peer->role == DRBD_PRIMARY;
}

/* DRBD 8.4 does not name its peer. */
static bool has_name(const struct drbd_peer *peer)
{
	return *peer->name && strcmp(peer->name, "peer") != 0;
}

/* "the peer", or with the names that DRBD 9 gives "the peer 'b'", "the peers 'b' and 'c'". */
static const char *name_peers(
	const struct drbd *drbd, bool (*counts)(const struct drbd_peer *peer), char text[256])
{
	char names[200] = "";
	int count = 0;

	for (int i = 0; i < drbd->peers; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];
		size_t used = strlen(names);

		if (!counts(peer) || !has_name(peer))
			continue;
		snprintf(names + used, sizeof(names) - used, "%s'%.60s'", used ? ", " : "",
			peer->name);
		count++;
	}
	snprintf(text, 256, "the peer%s%s%s", count > 1 ? "s" : "", count ? " " : "", names);
	return text;
}

static const char *verb_of(const char *peers)
{
	return strncmp(peers, "the peers", 9) == 0 ? "are" : "is";
}

/* What is known of the peers' data: "'b' Inconsistent, 'c' not connected". */
static const char *name_disks(const struct drbd *drbd, char text[256])
{
	size_t used = 0;

	*text = '\0';
	for (int i = 0; i < drbd->peers && used < 256; i++) {
		const struct drbd_peer *peer = &drbd->peer[i];

		used += (size_t)snprintf(text + used, 256 - used, "%s'%.60s' %s", i ? ", " : "",
			peer->name, is_lost(peer) ? "not connected" : drbd_disk_name(peer->disk));
	}
	return text;
}

/* Why the data that this node can reach is not good enough, or NULL. */
static const char *data_fault(const struct drbd *drbd, const struct mirror_facts *facts)
{
	char peers[256];

	if (drbd->no_quorum)
		return say("DRBD has no quorum%s%s", drbd_is_connected(drbd) ? "" : " without ",
			drbd_is_connected(drbd) ? "" : name_peers(drbd, is_lost, peers));
	if (drbd->client && facts->tiebreaker)
		return "this node has no disk and only votes (diskless=tiebreaker)";
	if (drbd->unverified)
		return "its data is not known to be current until both disks have been connected";
	if (drbd_has_data(drbd))
		return NULL;
	if (drbd->disk != DRBD_CONSISTENT)
		return say(
			"neither the disk here nor the disk of a connected peer is UpToDate (here %s; %s)",
			drbd_disk_name(drbd->disk), name_disks(drbd, peers));
	/* DRBD calls its fence-peer handler, which decides about a Consistent disk. */
	return facts->dont_care
		       ? "the disk is only Consistent, and with DRBD's fencing policy dont-care no peer can be proven fenced"
		       : NULL;
}

/*
 * True if no node that is out of sight can be primary, or become so: each copy of the data is in
 * sight, or DRBD's quorum keeps the others from writing.
 */
static bool is_safe_alone(const struct drbd *drbd, const struct mirror_facts *facts)
{
	return facts->quorum || (drbd->peers && drbd_sees_copies(drbd));
}

/* A peer that can be named, or NULL. */
static const struct drbd_peer *find_split(const struct drbd *drbd, unsigned split)
{
	for (int i = 0; i < drbd->peers; i++)
		if (mirror_is_split(&drbd->peer[i], split) && has_name(&drbd->peer[i]))
			return &drbd->peer[i];
	return NULL;
}

/* The reason why the promotion is forbidden, or NULL. */
static const char *find_fault(
	const struct drbd *drbd, const struct mirror_facts *facts, const char **ret_hint)
{
	const char *fault;
	char peers[256];

	if (facts->cluster && facts->quorate == -ENOTCONN && !facts->quorum) {
		*ret_hint = "on a Pacemaker Remote node it needs DRBD's own quorum";
		return "no corosync runs here";
	}
	if (facts->cluster && facts->quorate < 0 && !facts->quorum)
		return "corosync does not report whether this partition is quorate";
	if (facts->cluster && !facts->quorate)
		return "this partition is not quorate";
	if (facts->split) {
		const struct drbd_peer *peer = find_split(drbd, facts->split);

		*ret_hint = "choose the data to keep; monitor shows the commands";
		return say("there is a split brain%s%.60s%s that is not resolved",
			peer ? " with '" : "", peer ? peer->name : "", peer ? "'" : "");
	}
	if (facts->dont_care && facts->need_fencing) {
		*ret_hint = policy_hint;
		return "DRBD's fencing policy is dont-care, and require_fencing is set";
	}
	fault = data_fault(drbd, facts);
	if (fault || is_safe_alone(drbd, facts))
		return fault;
	name_peers(drbd, is_lost_copy, peers);
	if (!facts->pacemaker && !facts->alone && !facts->peers_off) {
		*ret_hint = "if you know that it is not primary, set promote_alone=yes";
		return say(
			"%s %s not connected and may be primary: this call is not from pacemaker, and no stonith has proven the peer off",
			peers, verb_of(peers));
	}
	if (facts->two_wanted && facts->dont_care) {
		*ret_hint = policy_hint;
		return say("two primaries are wanted, %s %s not connected and may be one", peers,
			verb_of(peers));
	}
	return NULL;
}

enum promote_verdict promote_check(const struct drbd *drbd, const struct mirror_facts *facts,
	const char **ret_why, const char **ret_hint)
{
	const struct drbd_peer *primary = drbd_primary_peer(drbd);
	char peer[256];

	*ret_hint = NULL;
	*ret_why = find_fault(drbd, facts, ret_hint);
	if (*ret_why)
		return PROMOTE_FORBIDDEN;
	if (!primary || facts->two_wanted)
		return PROMOTE_ALLOWED;
	name_peers(drbd, is_primary, peer);
	*ret_why = say("%s %s primary", peer, verb_of(peer));
	return PROMOTE_PEER_PRIMARY;
}

bool mirror_has_lost_end(const struct drbd *drbd)
{
	return drbd->peers > 1 ? !drbd_peer_is_primary(drbd)
			       : drbd->peers == 0 || drbd->peer[0].connection != DRBD_CONNECTED;
}

int mirror_quorum(const char *guard, const struct deadline *deadline)
{
	const char *const fields[] = { NULL };
	struct answer answer;
	int r = helper_ask("quorum", fields, guard, deadline, &answer);

	if (r < 0)
		return r;
	if (strcmp(answer.text, "yes") == 0)
		return 1;
	return strcmp(answer.text, "no") == 0 ? 0 : -EPROTO;
}
