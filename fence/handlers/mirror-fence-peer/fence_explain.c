// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_explain: prints the constraint, the states of peers and disks, and remedies for --explain.
 */
#include <stdio.h>
#include <strings.h>

#include "drbd/fence_view.h"
#include "drbd/replica_proof.h"
#include "handler.h"

#define DELETE_CONSTRAINT "cibadmin --delete --xpath \"//rsc_location[@id='%s']\""

static const char *describe_state(enum fence_peer state)
{
	static const char *const states[] = {
		[PEER_MEMBER] = "is in the cluster",
		[PEER_DOWN] = "has left the cluster and is down",
		[PEER_MOVING] = "is joining or leaving the cluster",
		[PEER_LOST] = "is lost and was not fenced",
		[PEER_ABROAD] = "is not a node of this cluster",
		[PEER_BACK] = "was down, and is joining the cluster again",
	};

	return states[state];
}

static const char *describe_ban(enum fence_ban ban, bool several)
{
	static const char *const bans[] = {
		[BAN_NONE] = "none: the disk states decide",
		[BAN_PEER] =
			"lets only this node be promoted, because a handler here fenced the peer; it is removed when every disk is UpToDate",
		[BAN_OTHER] =
			"lets this node and its peer be promoted, but no third node; it is removed when every disk is UpToDate",
		[BAN_US] =
			"keeps this node from being promoted, because its peer continued without it; the peer removes it when every disk is UpToDate",
		[BAN_STRANGE] = "was not written by a handler: only an administrator can remove it",
	};

	if (several && (ban == BAN_PEER || ban == BAN_OTHER))
		return "lets only some nodes be promoted, because a peer was lost; each other one may be again once its disk is UpToDate";
	return bans[ban];
}

/* A line for each peer of a mirror that has several. */
static void explain_peers(struct fence_inquiry *inquiry)
{
	struct fence_view view;

	for (int i = 0; i < inquiry->drbd.peers; i++) {
		const struct drbd_peer *peer = &inquiry->drbd.peer[i];

		inquiry->call.peer_id = peer->id;
		snprintf(inquiry->call.peer, sizeof(inquiry->call.peer), "%s", peer->name);
		printf("peer        %s %s, %s%s\n", peer->name,
			fence_ask_cluster(inquiry, "look", &view) < 0 ? inquiry->said.text
								      : describe_state(view.state),
			peer->client ? "and has no disk by configuration" : "its disk is ",
			peer->client ? "" : drbd_disk_name(peer->disk));
	}
}

/* True if this node is barred in favour of one node, which has been fenced or shut down. */
static bool owner_is_down(const struct fence_inquiry *inquiry, const struct fence_view *view)
{
	bool peer_is_owner = strcasecmp(view->keepers, view->peer) == 0 ||
			     (*inquiry->options->attribute && inquiry->drbd.peers == 1);

	return view->ban == BAN_US && peer_is_owner && view->state == PEER_DOWN;
}

/* What frozen I/O waits for, and what a person can do who knows more than the cluster. */
static void explain_frozen(const struct fence_inquiry *inquiry, const struct fence_view *view)
{
	printf("I/O         is suspended until the peer is fenced or connected again");
	if (owner_is_down(inquiry, view))
		printf("; if this node has the newest data for certain: " DELETE_CONSTRAINT,
			view->constraint);
	else if (view->state == PEER_LOST && view->watchdog)
		printf("; the cluster waits for the peer's watchdog, and needs no help");
	else if (view->state == PEER_LOST && *view->peer)
		printf("; if it is off for certain: stonith_admin --confirm %s", view->peer);
	else if (replica_proof_asks_peer(inquiry->call.resource))
		printf("; a peer that is a member must answer through ringd (ringd --status on both hosts)");
	putchar('\n');
}

static void explain_unverified(const char *resource, const struct fence_view *view)
{
	printf("warning     this replica is not known to be current, so it does not continue alone\n"
	       "remedy      let DRBD connect, with both disks attached. To give up all that the peer wrote alone instead:\n"
	       "              relevo recover --without=PEER\n");
	if (view->ban == BAN_PEER)
		printf("            If drbdadm dstate %s on the peer shows only UpToDate/Outdated, the constraint is stale:\n"
		       "              " DELETE_CONSTRAINT "\n",
			resource, view->constraint);
}

/* DRBD calls no handler for an Outdated peer, so nothing would replace a deleted constraint. */
static void explain_stale(const struct fence_inquiry *inquiry, const struct fence_view *view)
{
	printf("warning     DRBD has the peer's disk as Outdated, so the constraint may be stale\n"
	       "remedy      let DRBD connect, or run --explain on the peer\n");
	if (owner_is_down(inquiry, view))
		printf("            If the peer is lost for good, with all that it wrote alone, bar it instead:\n"
		       "              cibadmin --replace --xpath \"//rsc_location[@id='%s']//expression\" --xml-text "
		       "'<expression id=\"%s-expr\" attribute=\"#uname\" operation=\"ne\" value=\"%s\"/>'\n",
			view->constraint, view->constraint, inquiry->node);
}

static void explain_doubts(const struct fence_inquiry *inquiry, const struct fence_view *view,
	const struct fence_disks *disks)
{
	if (view->ban != BAN_US && (disks->here == DRBD_CONSISTENT || inquiry->drbd.unverified))
		explain_unverified(inquiry->call.resource, view);
	else if (view->ban == BAN_US && disks->here == DRBD_UPTODATE &&
		 disks->best == DRBD_OUTDATED)
		explain_stale(inquiry, view);
}

/* Among more than two nodes, the cluster cannot tell which is the peer. A constraint names it. */
static void look_at_owner(struct fence_inquiry *inquiry, struct fence_view *view)
{
	struct fence_view owner;

	if (*view->peer || view->ban != BAN_US || !drbd_name_is_good(view->keepers))
		return;
	snprintf(inquiry->call.peer, sizeof(inquiry->call.peer), "%.*s",
		(int)sizeof(inquiry->call.peer) - 1, view->keepers);
	if (fence_ask_cluster(inquiry, "look", &owner) == 0)
		*view = owner;
}

int fence_explain(struct fence_inquiry *inquiry)
{
	bool named = *inquiry->call.peer != '\0', is_up;
	struct fence_disks disks;
	struct fence_view view;
	int r = fence_ask_cluster(inquiry, "look", &view);

	if (r < 0)
		return r;
	look_at_owner(inquiry, &view);
	is_up = fence_read_disks(inquiry, &disks) == 0;
	printf("resource    %s, of clone %s\n", inquiry->call.resource, view.clone);
	printf("constraint  %s%s%s\n", view.ban == BAN_NONE ? "" : view.constraint,
		view.ban == BAN_NONE ? "" : " ", describe_ban(view.ban, inquiry->drbd.peers > 1));
	if (*view.keepers)
		printf("for         %s\n", view.keepers);
	if (inquiry->drbd.peers > 1 && !named)
		explain_peers(inquiry);
	else if (*view.peer)
		printf("peer        %s %s\n", view.peer, describe_state(view.state));
	printf("cluster     %s, %s\n", view.quorate ? "has quorum here" : "has no quorum here",
		view.stonith ? "fences nodes" : "fences no node");
	if (is_up && disks.frozen)
		explain_frozen(inquiry, &view);
	if (is_up && inquiry->drbd.peers == 1)
		explain_doubts(inquiry, &view, &disks);
	if (is_up)
		printf("disks       %s here, %s at the peer, as far as this node knows\n",
			drbd_disk_name(disks.here), drbd_disk_name(disks.worst));
	else
		fprintf(stderr, "%s\n", inquiry->said.text);
	return 0;
}
