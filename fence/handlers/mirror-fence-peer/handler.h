/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The parts of mirror-fence-peer: its command line, what the disks say, the course from the loss of
 * a peer to the exit code that tells DRBD what became of it, and the inquiry that carries it out.
 */
#ifndef RELEVO_HANDLER_H
#define RELEVO_HANDLER_H

#include <stdbool.h>
#include <stdint.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "drbd/drbd.h"
#include "drbd/fence_view.h"
#include "ring/replica_request.h"

/*
 * The command line in drbd.conf: every option of crm-fence-peer.9.sh and crm-unfence-peer.9.sh, and
 * our own. Nothing on it makes a call fail, as a handler that fails leaves I/O frozen: what
 * cannot be used is left out, and the caller says so.
 */

#define OPTIONS_IGNORED 16

struct handler_options {
	bool help;
	const char *explain;        /* the resource that a person asks about, or NULL */
	const char *accept;         /* the resource that a person declares current, or NULL */
	const char *words[2];       /* what is no option: the event and the resource, or the peer */
	const char *resource;       /* instead of DRBD_RESOURCE, or NULL */
	const char *clone, *prefix; /* as in struct fence_question; "" if not given */
	const char *attribute;      /* the same */
	long timeout;               /* for the cluster to fence the peer, in ms */
	long dc_timeout;            /* for the cluster's tools, if that is longer, in ms */
	long hickup;                /* for a peer that answers to connect again, in ms */
	int facility;               /* of syslog(3) */
	bool quiet;                 /* says only what is wrong or has changed */
	struct {
		const char *option, *why;
	} ignored[OPTIONS_IGNORED];
	int ignored_count;
	int ignored_more; /* how many others are ignored, for which that table has no room */
};

/*
 * Reads the arguments of main(), then the words in `more` (OCF_RESKEY_unfence_extra_args), which is
 * cut up and may be NULL. The texts stay where they are.
 */
void handler_options_read(struct handler_options *ret, int argc, char **argv, char *more);

/*
 * What the kernel knows of a mirror's disks when a peer is lost: which data this node can work
 * with, what the peer has, and who else may be promoted all the same.
 */

/* Summed up over all volumes; the disks are of enum drbd_disk. All are bytes, as in struct
 * fence_course. */
struct fence_disks {
	bool primary;        /* this node is primary */
	bool frozen;         /* ... and its I/O waits for the verdict on a peer */
	uint8_t here;        /* the worst of this node's */
	uint8_t data;        /* the same, or UpToDate if another peer lends all of its own */
	uint8_t worst, best; /* of the peer's */
	bool client;         /* the peer has no disk, by configuration */
	bool sole;      /* while this node was primary no other could be, when the peer was lost */
	bool asks_peer; /* replica_proof_asks_peer() */
	bool unconfirmed; /* as in struct drbd */
	bool migrating;   /* a guest is migrating to this node or from it */
};

/*
 * Sums up the disk states, of the peer with this id or, with -1, of all peers but those that have
 * no disk by configuration. 0, or -ENOENT if there is no volume or no such peer. Pure.
 */
int fence_disks(const struct drbd *drbd, int peer_id, struct fence_disks *ret);

/*
 * Lists the hosts of all peers but `lost` (-1: of all) whose disks are at least as good as `least`,
 * with a blank before each. The environment is a handler's, which names them. Pure.
 */
void fence_list_hosts(const struct drbd *drbd, int lost, enum drbd_disk least,
	const char *const environment[], char *text, size_t size);

/*
 * True if this node is being given the data of its only peer: then a constraint that lets it alone
 * be promoted is wrong, whatever it was placed for. Pure.
 */
bool fence_is_overwritten(const struct drbd *drbd);

/*
 * True if a constraint that lets these nodes ("a,c") be promoted is another node's to remove: with
 * several peers DRBD calls unfence-peer on each node, but only the primary knows whom it has lost
 * again meanwhile. One without an UpToDate disk is not called, and one that the constraint shuts
 * out must leave it alone. By an attribute's values nobody can tell who that is. Pure.
 */
bool fence_is_primarys(const struct drbd *drbd, const char *keepers, bool by_attribute);

/*
 * The verdict on a lost peer: the exit code. DRBD defines the numbers (enum drbd_peer_state in
 * linux/drbd.h, from P_INCONSISTENT on; conn_try_outdate_peer() reads them in 8.4 and 9). With any
 * other number I/O that is frozen by "fencing resource-and-stonith" stays frozen, and a promotion
 * fails.
 */
enum fence_verdict {
	FENCE_REQUEST = -3, /* ask the peer to outdate its disk */
	FENCE_WAIT = -2,    /* not known yet: look again */
	FENCE_PLACE = -1,   /* place the constraint, then look again */

	FENCE_FAILED = 1,       /* it is not known what became of the peer */
	FENCE_INCONSISTENT = 3, /* the peer's disk is Inconsistent, or it has none: no constraint */
	FENCE_OUTDATED = 4,     /* the peer cannot be promoted any more */
	FENCE_DOWN = 5,         /* the peer is taken to be down */
	FENCE_PRIMARY = 6,      /* the peer has gone on without this node, which is Outdated */
	FENCE_STONITH = 7,      /* the peer's node has been fenced */
};

/* What the cluster knows of the peer: the part of struct fence_view that a verdict needs. */
struct fence_cluster {
	uint8_t state; /* enum fence_peer */
	uint8_t ban;   /* enum fence_ban */
	bool named;    /* it is known which node the peer is */
	bool quorate;
	bool majority; /* more than half of the nodes are here, and each keeps a copy of the CIB */
	bool stonith;  /* the cluster fences nodes */
	bool watchdog; /* ... by waiting for a watchdog if no device works, which proves no reset */
	bool fenced;   /* the peer was fenced with success since its connection was lost */
	bool coming;   /* a guest is migrating here from the peer */
	bool leaving;  /* ... from here to the peer: it may have arrived */
};

struct fence_facts {
	struct fence_disks disks;
	struct fence_cluster cluster;
	uint8_t reply; /* enum replica_reply; REPLY_NO_SERVICE: the constraint bars the peer */
	bool answers;  /* the peer's controller answered over the ring, now */
	bool old; /* the peer's constraint was there when it was lost beside the only primary */
};

/* The questions, and which part of an answer is theirs. */
enum fence_step {
	FENCE_BEGIN,     /* none: the first answer is empty */
	FENCE_ASK_DISKS, /* read the disks: `disks` */
	FENCE_LOCATE,    /* ask ringd about the peer: `reply` */
	FENCE_LOOK,      /* look into the cluster: `cluster` */
	FENCE_ASK_PEER,  /* ask the peer's controller: `yes` if it answers */
	FENCE_OUTDATE,   /* send REQUEST_OUTDATE, or REQUEST_YIELD if `unconfirmed`: `reply` */
	FENCE_EXCLUDE,   /* place the constraint against the peer, instead of the peer's if that is
				    there (BAN_US), then look: `cluster` */
	FENCE_READMIT,   /* let all who are UpToDate be promoted again; remove it if all are */
	FENCE_REST,      /* wait a moment, in which handlers for other peers may go on */
	FENCE_END,       /* with the course's verdict */
};

struct fence_answer {
	bool failed; /* what was asked for could not be done or read */
	bool gone;   /* the disks: the mirror is not up any more, or has no such peer */
	bool yes;
	uint8_t reply; /* enum replica_reply */
	bool late;     /* the time for the cluster to fence the peer is over; not if `frozen` */
	bool over;     /* the time for everything is over; the same */
	bool may_link; /* a peer that answers still has time to connect again */
	struct fence_disks disks;
	struct fence_cluster cluster;
};

/*
 * All bytes, so that two courses can be compared. It begins as { 0 }. While `frozen` it goes on
 * until there is a verdict, the peer is back, or the I/O is not frozen any more: DRBD asks only
 * once.
 */
struct fence_course {
	uint8_t step;    /* enum fence_step: what was asked last */
	uint8_t verdict; /* enum fence_verdict, at the end */
	bool knows;      /* the cluster has answered since the last rest */
	bool looked;     /* ... or ever */
	bool fresh;      /* the disks were read after that, to act on what it said */
	bool excluded;   /* the constraint against the peer was asked for */
	bool frozen;     /* this node is primary, and its I/O waits for the verdict */
	struct fence_facts facts;
};

/*
 * Takes the answer to the question that was asked last, and returns the next one. `ret_why` is the
 * reason, at FENCE_REST for waiting and at FENCE_END for the verdict; NULL: the last question
 * failed, and who asked knows why.
 */
enum fence_step fence_course_next(
	struct fence_course *course, const struct fence_answer *answer, const char **ret_why);

/* The verdict by the disks alone, with its reason; FENCE_WAIT: the cluster must be asked. */
enum fence_verdict fence_by_disks(const struct fence_disks *disks, const char **ret_why);

/* The verdict by what the cluster knows, with its reason. */
enum fence_verdict fence_by_cluster(const struct fence_facts *facts, const char **ret_why);

/*
 * An inquiry into a mirror that may have lost a peer: what DRBD on this node knows, by drbdsetup,
 * and what the cluster knows, by the helper `constraint`.
 */

struct fence_inquiry {
	/* Set by the caller. */
	const struct handler_options *options;
	const char *host; /* this node's name, by uname(2) */
	struct drbd_call call;
	struct deadline deadline; /* for all of it */

	int lock; /* descriptor that keeps other handlers for the mirror out, or -1 */

	struct drbd drbd;         /* as it was last read */
	bool read, sole;          /* the disks were read; as in struct fence_disks */
	char node[DRBD_NAME_MAX]; /* this node, once the helper has told its name in the cluster */
	struct answer said;       /* the helper's last one, or why the last question failed */
	long long ask_after; /* instant until which a peer that did not answer is not asked again */
	int tries;           /* after which it had not answered, four at most */
};

/* Reads the state of the disks, and names the peer if DRBD's call did not. 0 or -errno. */
int fence_read_disks(struct fence_inquiry *inquiry, struct fence_disks *ret);

/* From now on it is about all peers, and none of them is lost. */
void fence_forget_peer(struct fence_inquiry *inquiry);

/* Waits until no other handler runs for this mirror, and keeps others out. 0 or -errno. */
int fence_lock(struct fence_inquiry *inquiry);

/*
 * Lets handlers for other peers go on until the cluster is asked again: one that nobody can fence
 * must not keep the others' verdicts back.
 */
void fence_unlock(struct fence_inquiry *inquiry);

/*
 * A promotion has waited until its time was over. DRBD, which is locked meanwhile, calls the
 * handler again at once, and these calls are told the same: fence_is_vain(), once for each. The
 * lock must be held.
 */
void fence_note_vain(const struct fence_inquiry *inquiry);
bool fence_is_vain(const struct fence_inquiry *inquiry);

/*
 * Has the helper do `verb` (look, tidy, place, admit or remove), in a handler under the lock, and
 * reads what the cluster knows then. 0 or -errno.
 */
int fence_ask_cluster(struct fence_inquiry *inquiry, const char *verb, struct fence_view *ret);

/*
 * Lets all peers be promoted that are UpToDate, and removes the constraint if none is left out. 0
 * or -errno. DRBD's word is good for that: a disk that a third node has synchronised while the
 * primary cannot reach it is not UpToDate.
 */
int fence_readmit(struct fence_inquiry *inquiry, struct fence_view *ret);

/* As replica_request(), for the lost peer. */
enum replica_reply fence_request(struct fence_inquiry *inquiry, enum replica_request request);

/* True if the controller of the peer's node answers: then that node has the same CIB, too. */
bool fence_ask_peer(struct fence_inquiry *inquiry, const char *peer);

/*
 * Prints whom the constraint keeps from being promoted, and why, and what is known of the peer; of
 * all peers if the inquiry names none. 0 or -errno: the cluster does not tell.
 */
int fence_explain(struct fence_inquiry *inquiry);

#endif
