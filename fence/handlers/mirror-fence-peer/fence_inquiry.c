// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_inquiry: asks DRBD and the cluster what the handler needs to know. DRBD's names of the
 * nodes go to the helper, which finds them in the cluster. What is known is told a person by a line
 * for each fact.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/state.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_tools.h"
#include "handler.h"

#define DISKS_SLICE 5000 /* ms for drbdsetup to answer */
#define PEER_SLICE  2000 /* ms for the peer's controller to answer; doubled twice */
#define ASK_PAUSE   3000 /* ms until it is asked again; doubled four times */
#define CALLS_LEFT  3    /* drbd_set_role() asks four times for one promotion */
#define AT_ONCE     2    /* s between two of these calls, at most */
#define ENVIRONMENT ((const char *const *)environ)

#define DELETE_CONSTRAINT "cibadmin --delete --xpath \"//rsc_location[@id='%s']\""

/* Finds the peer's name where only drbdsetup has it: the kernel has called by itself. */
static void name_peer(struct fence_inquiry *inquiry)
{
	for (int i = 0; i < inquiry->drbd.peers && inquiry->call.peer_id >= 0; i++)
		if (inquiry->drbd.peer[i].id == inquiry->call.peer_id && !*inquiry->call.peer &&
			drbd_name_is_good(inquiry->drbd.peer[i].name))
			snprintf(inquiry->call.peer, sizeof(inquiry->call.peer), "%s",
				inquiry->drbd.peer[i].name);
}

/* At the first look, as a live migration's window closes when its link is lost. */
static bool read_sole(
	struct fence_inquiry *inquiry, struct mirror *mirror, const struct deadline *deadline)
{
	if (!inquiry->read)
		inquiry->sole = mirror->drbd.role == DRBD_PRIMARY && mirror->drbd.peers == 1 &&
				mirror_read_policy(mirror, NULL, deadline) == 0 &&
				!mirror->two_primaries;
	inquiry->read = true;
	return inquiry->sole;
}

/*
 * True while `relevo recover --without` holds this lock: the administrator accepts that the peer
 * may have newer data. A lock, unlike a file, cannot outlive that command.
 */
static bool is_accepted(const char *resource)
{
	char name[256];

	snprintf(name, sizeof(name), "accept-%s", resource);
	return state_is_locked(name);
}

int fence_read_disks(struct fence_inquiry *inquiry, struct fence_disks *ret)
{
	struct deadline slice = deadline_slice(&inquiry->deadline, DISKS_SLICE);
	struct mirror mirror = { .resource = inquiry->call.resource };
	/* DRBD is locked during a promotion, so the minors stay, and 8.4 needs no drbdsetup. */
	bool same_minors =
		inquiry->call.event == DRBD_FENCE && inquiry->drbd.role == DRBD_SECONDARY;
	int r;

	mirror.count = same_minors ? inquiry->drbd.volumes : 0;
	memcpy(mirror.minors, inquiry->drbd.minors, sizeof(mirror.minors));
	r = mirror_look(&mirror, !same_minors, &slice);
	if (r == 1)
		r = fence_disks(&mirror.drbd, inquiry->call.peer_id, ret);
	else if (r == 0)
		r = -ENOENT;
	if (r == 0 && inquiry->call.event == DRBD_FENCE)
		ret->sole = read_sole(inquiry, &mirror, &slice);
	if (r == 0 && ret->data == DRBD_CONSISTENT && is_accepted(inquiry->call.resource))
		ret->data = DRBD_UPTODATE;
	inquiry->behind = r < 0 || ret->data < DRBD_UPTODATE;
	inquiry->drbd = mirror.drbd;
	name_peer(inquiry);
	if (r < 0)
		snprintf(inquiry->said.text, sizeof(inquiry->said.text),
			"cannot read the disk states of '%s': %s", inquiry->call.resource,
			r == -ENOENT ? "it is not up or has no peer" : mirror.why);
	return r;
}

static bool peer_is_client(const struct fence_inquiry *inquiry)
{
	struct fence_disks disks;

	return inquiry->call.peer_id >= 0 &&
	       fence_disks(&inquiry->drbd, inquiry->call.peer_id, &disks) == 0 && disks.client;
}

void fence_forget_peer(struct fence_inquiry *inquiry)
{
	inquiry->call.peer_id = -1;
	*inquiry->call.peer = '\0';
}

int fence_lock(struct fence_inquiry *inquiry)
{
	struct deadline slice = deadline_slice(&inquiry->deadline, inquiry->options->timeout);
	char name[200];

	snprintf(name, sizeof(name), "fence-%s", inquiry->call.resource);
	inquiry->lock = state_lock(name, &slice);
	return inquiry->lock < 0 ? inquiry->lock : 0;
}

void fence_unlock(struct fence_inquiry *inquiry)
{
	if (inquiry->lock >= 0)
		close(steal_fd(&inquiry->lock));
}

void fence_note_vain(const struct fence_inquiry *inquiry)
{
	if (pwrite(inquiry->lock, (const char[]){ CALLS_LEFT }, 1, 0) < 0)
		log_trace("cannot note that a promotion has failed: %s", strerror(errno));
}

bool fence_is_vain(const struct fence_inquiry *inquiry)
{
	struct stat seen;
	char left = 0;

	if (fstat(inquiry->lock, &seen) < 0 || time(NULL) - seen.st_mtime > AT_ONCE ||
		pread(inquiry->lock, &left, 1, 0) != 1 || left <= 0 || left > CALLS_LEFT)
		return false;
	left--;
	return pwrite(inquiry->lock, &left, 1, 0) == 1;
}

/*
 * Keeps whether this node may have a constraint, for the agent's monitor, which has it removed once
 * the mirror is whole. One that does not let this node through is another's. If there is no room
 * for the note it is asked for again.
 */
static void note(const struct fence_inquiry *inquiry, bool clear)
{
	if (fence_is_clear(inquiry->call.resource) != clear)
		fence_note_clear(inquiry->call.resource, clear);
}

static int load_exclusion(const struct fence_inquiry *inquiry, struct state *ret)
{
	char name[200];

	snprintf(name, sizeof(name), "excluded-%s", inquiry->call.resource);
	return state_load(ret, name);
}

void fence_record_exclusion(struct fence_inquiry *inquiry)
{
	struct state state;

	inquiry->excludes = true;
	if (inquiry->behind && load_exclusion(inquiry, &state) == -ENOENT)
		state_save(&state);
}

static void forget_exclusion(const struct fence_inquiry *inquiry)
{
	struct state state;

	if (load_exclusion(inquiry, &state) == 0)
		unlink(state.path);
}

bool fence_is_unconfirmed(const struct fence_inquiry *inquiry, const struct fence_view *view)
{
	struct state state;

	return view->ban == BAN_PEER && inquiry->drbd.peers == 1 &&
	       inquiry->drbd.disk == DRBD_CONSISTENT && !inquiry->excludes &&
	       load_exclusion(inquiry, &state) < 0;
}

static int ask_helper(struct fence_inquiry *inquiry, const char *verb, struct fence_view *ret)
{
	const struct handler_options *options = inquiry->options;
	char left[16], others[FENCE_HOSTS_MAX], good[FENCE_HOSTS_MAX], allowed[2 * FENCE_HOSTS_MAX];
	const char *fields[] = { verb, inquiry->call.resource, inquiry->node, inquiry->call.peer,
		allowed, left, inquiry->drbd.peers == 1 ? "1" : "", options->clone, options->prefix,
		options->attribute, others, peer_is_client(inquiry) ? "1" : "",
		inquiry->behind ? "1" : "", NULL };
	int ms, r;

	fence_list_hosts(&inquiry->drbd, inquiry->call.peer_id, DRBD_DISKLESS, ENVIRONMENT, others,
		sizeof(others));
	fence_list_hosts(&inquiry->drbd, inquiry->call.peer_id, DRBD_UPTODATE, ENVIRONMENT, good,
		sizeof(good));
	snprintf(allowed, sizeof(allowed), "%s%s", inquiry->host, good);
	ms = deadline_left(&inquiry->deadline);
	snprintf(left, sizeof(left), "%d", ms > 0 ? ms : 1);
	r = helper_ask("constraint", fields, NULL, &inquiry->deadline, &inquiry->said);
	if (r == 0 && fence_view_parse(ret, inquiry->said.text) < 0) {
		snprintf(inquiry->said.text, sizeof(inquiry->said.text),
			"the answer of the helper 'constraint' cannot be parsed");
		return -EPROTO;
	}
	if (r == 0 && *ret->node)
		snprintf(inquiry->node, sizeof(inquiry->node), "%s", ret->node);
	return r;
}

int fence_ask_cluster(struct fence_inquiry *inquiry, const char *verb, struct fence_view *ret)
{
	int r = inquiry->lock < 0 && inquiry->call.event != DRBD_OTHER ? fence_lock(inquiry) : 0;
	bool clear;

	if (r < 0) {
		snprintf(inquiry->said.text, sizeof(inquiry->said.text), "%s",
			r == -ETIMEDOUT ? "another handler for this DRBD resource is still running"
					: strerror(-r));
		return r;
	}
	if (inquiry->call.event == DRBD_FENCE)
		note(inquiry, false);
	r = ask_helper(inquiry, verb, ret);
	/* Where no clone has this mirror no handler places anything. */
	clear = r == -ENOENT ||
		(r == 0 && ret->quorate && ret->ban != BAN_PEER && ret->ban != BAN_OTHER);
	if (clear && inquiry->call.event == DRBD_UNFENCE) {
		note(inquiry, true);
		forget_exclusion(inquiry);
	}
	return r;
}

int fence_readmit(struct fence_inquiry *inquiry, struct fence_view *ret)
{
	const struct drbd_call lost = inquiry->call;
	struct fence_disks all;
	bool whole = fence_disks(&inquiry->drbd, -1, &all) == 0 && all.worst == DRBD_UPTODATE;
	int r;

	fence_forget_peer(inquiry);
	r = fence_ask_cluster(inquiry, whole ? "remove" : "admit", ret);
	inquiry->call = lost;
	return r;
}

bool fence_ask_peer(struct fence_inquiry *inquiry, const char *peer)
{
	int tries = inquiry->tries, patience = PEER_SLICE << (tries < 2 ? tries : 2);
	struct deadline slice = deadline_slice(&inquiry->deadline, patience);

	if (deadline_now() < inquiry->ask_after)
		return false;
	/*
	 * A dead node soon leaves the ring. If it stays it is only slow, or this node is. But
	 * crmadmin takes a whole CPU while it waits.
	 */
	inquiry->ask_after = deadline_now() + patience + (ASK_PAUSE << tries);
	inquiry->tries += tries < 4;
	if (!fence_node_answers(peer, &slice))
		return false;
	inquiry->ask_after = 0;
	return true;
}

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
		[BAN_NONE] = "none: the handler prevents no promotion",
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

/* What frozen I/O waits for, and what a person can do who knows more than the cluster. */
static void explain_frozen(const struct fence_view *view)
{
	printf("I/O         is suspended until the peer is fenced or connected again");
	if (view->ban == BAN_US && view->state != PEER_MEMBER)
		printf("; if this node has the newest data for certain: " DELETE_CONSTRAINT,
			view->constraint);
	else if (view->state == PEER_LOST && view->watchdog)
		printf("; the cluster waits for the peer's watchdog, and needs no help");
	else if (view->state == PEER_LOST && *view->peer)
		printf("; if it is off for certain: stonith_admin --confirm %s", view->peer);
	putchar('\n');
}

/*
 * A replica is given up only if its bitmap UUID shows no writes of its own. The disk states do not
 * suffice, because an interrupted handshake or resync leaves them wrong. This disk is outdated
 * before the constraint is deleted, or the handler would accept it.
 */
static void explain_unconfirmed(const char *resource, const char *constraint, bool is_outdated)
{
	printf("warning     the constraint is unconfirmed, so this node is not promoted: the peer may have newer data\n"
	       "remedy      let DRBD connect. Only the cases below have another remedy: run it here while the replica is up,\n"
	       "            and then crm_resource --cleanup. A replica is unchanged if drbdadm get-gi %s shows\n"
	       "            only zeros in the second field of each line.\n",
		resource);
	printf("            If this replica is unchanged, and drbdadm dstate %s on the peer shows only UpToDate/Outdated:\n"
	       "              drbdadm outdate %s && " DELETE_CONSTRAINT "\n",
		resource, resource, constraint);
	if (is_outdated)
		return;
	printf("            Otherwise, if the peer is Secondary and unchanged:\n"
	       "              flock " STATE_DIR
	       "/accept-%s.lock drbdadm primary %s && drbdadm secondary %s\n",
		resource, resource, resource);
	printf("            If the peer is lost for good, with all that it wrote alone:\n"
	       "              relevo recover --without=PEER\n");
}

static void explain_stale(const struct fence_view *view)
{
	printf("warning     DRBD has the peer's disk as Outdated, so the constraint may be stale\n"
	       "remedy      let DRBD connect, or run --explain on the peer\n");
	if (view->state != PEER_MEMBER)
		printf("            If the peer is lost for good, with all that it wrote alone:\n"
		       "              " DELETE_CONSTRAINT "\n",
			view->constraint);
}

/* An interrupted remedy or handshake leaves an Outdated disk beside its own constraint. */
static void explain_doubts(const struct fence_inquiry *inquiry, const struct fence_view *view,
	const struct fence_disks *disks)
{
	if (fence_is_unconfirmed(inquiry, view) ||
		(view->ban == BAN_PEER && disks->here == DRBD_OUTDATED))
		explain_unconfirmed(
			inquiry->call.resource, view->constraint, disks->here == DRBD_OUTDATED);
	else if (view->ban == BAN_US && disks->here == DRBD_UPTODATE &&
		 disks->best == DRBD_OUTDATED)
		explain_stale(view);
}

int fence_explain(struct fence_inquiry *inquiry)
{
	bool named = *inquiry->call.peer != '\0', is_up;
	struct fence_disks disks;
	struct fence_view view;
	int r = fence_ask_cluster(inquiry, "look", &view);

	if (r < 0)
		return r;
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
		explain_frozen(&view);
	if (is_up && inquiry->drbd.peers == 1)
		explain_doubts(inquiry, &view, &disks);
	if (is_up)
		printf("disks       %s here, %s at the peer, as far as this node knows\n",
			drbd_disk_name(disks.here), drbd_disk_name(disks.worst));
	else
		fprintf(stderr, "%s\n", inquiry->said.text);
	return 0;
}
