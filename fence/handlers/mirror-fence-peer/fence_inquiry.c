// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_inquiry: asks DRBD and the cluster what the handler needs to know. DRBD's names of the
 * nodes go to the helper, which finds them in the cluster.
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
#include "drbd/replica_proof.h"
#include "drbd/window.h"
#include "handler.h"

#define DISKS_SLICE 5000 /* ms for drbdsetup to answer */
#define PEER_SLICE  2000 /* ms for the peer's controller to answer; doubled twice */
#define ASK_PAUSE   3000 /* ms until it is asked again; doubled four times */
#define CALLS_LEFT  3    /* drbd_set_role() asks four times for one promotion */
#define AT_ONCE     2    /* s between two of these calls, at most */
#define ENVIRONMENT ((const char *const *)environ)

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
	/* The minors stay while DRBD waits for the verdict, so 8.4 needs no further drbdsetup. */
	bool same_minors = inquiry->call.event == DRBD_FENCE &&
			   (inquiry->drbd.role == DRBD_SECONDARY || inquiry->drbd.suspended);
	int r;

	mirror.count = same_minors ? inquiry->drbd.volumes : 0;
	memcpy(mirror.minors, inquiry->drbd.minors, sizeof(mirror.minors));
	r = mirror_look(&mirror, !same_minors, &slice);
	if (r == 1)
		replica_proof_update(&mirror, &slice);
	if (r == 1)
		r = fence_disks(&mirror.drbd, inquiry->call.peer_id, ret);
	else if (r == 0)
		r = -ENOENT;
	if (r == 0 && inquiry->call.event == DRBD_FENCE) {
		ret->sole = read_sole(inquiry, &mirror, &slice);
		ret->migrating = window_is_coming(mirror.resource, NULL) ||
				 window_is_leaving(mirror.resource, NULL);
	}
	if (r == 0)
		ret->asks_peer = !mirror_is_9(&mirror) && replica_proof_asks_peer(mirror.resource);
	if (r == 0 && ret->data == DRBD_CONSISTENT && is_accepted(inquiry->call.resource))
		ret->data = DRBD_UPTODATE;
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

static int ask_helper(struct fence_inquiry *inquiry, const char *verb, struct fence_view *ret)
{
	const struct handler_options *options = inquiry->options;
	char left[16], others[FENCE_HOSTS_MAX], good[FENCE_HOSTS_MAX], allowed[2 * FENCE_HOSTS_MAX];
	const char *fields[] = { verb, inquiry->call.resource, inquiry->node, inquiry->call.peer,
		allowed, left, inquiry->drbd.peers == 1 ? "1" : "", options->clone, options->prefix,
		options->attribute, others, peer_is_client(inquiry) ? "1" : "", NULL };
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
	if (clear && inquiry->call.event == DRBD_UNFENCE)
		note(inquiry, true);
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

enum replica_reply fence_request(struct fence_inquiry *inquiry, enum replica_request request)
{
	enum replica_reply reply = replica_request(
		request, inquiry->call.peer, inquiry->call.resource, &inquiry->deadline);

	if (reply == REPLY_NO_SERVICE && replica_proof_check_exclusion(&inquiry->deadline) < 0)
		return REPLY_SILENT;
	return reply;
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
