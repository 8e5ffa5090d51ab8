/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The record is what the agent mirror keeps of an instance between two calls, in its state; others
 * read it to find out who manages a mirror. With it the verdict on the state of a mirror is
 * reached.
 */
#ifndef RELEVO_MIRROR_RECORD_H
#define RELEVO_MIRROR_RECORD_H

#include <stdbool.h>

#include "mirror_tools.h"
#include "ocf/ocf.h"
#include "replica_codes.h"

#define MIRROR_WORDS_MAX 200

/* The exit code of monitor, and what is wrong. What it is made of is pure. */
struct mirror_verdict {
	enum ocf code;                 /* 0, 8, 9, 190 or 191 */
	char words[MIRROR_WORDS_MAX];  /* to follow "mirror 'NAME' "; "" if nothing is wrong */
	char codes[REPLICA_CODES_MAX]; /* the same for programs */
	bool alone; /* a peer is StandAlone: DRBD will not connect to it itself */
};

/*
 * Its words stay the same while the problem lasts. With one peer they name the worst problem; with
 * several also what is wrong with each of these. `split`: a bit for the node id of each peer with
 * which there is a split brain.
 */
struct mirror_verdict mirror_verdict(const struct drbd *drbd, unsigned split);

/* The command that ends a problem, and where to run it: "" if there is none. */
void mirror_verdict_advice(
	const struct drbd *drbd, unsigned split, const char *resource, char *text, size_t size);

/* True if there is a split brain with this peer. */
bool mirror_is_split(const struct drbd_peer *peer, unsigned split);

/* The code for heartbeat, to which a mirror runs where it is primary. */
enum ocf mirror_verdict_for_heartbeat(enum ocf code);

/*
 * The code for a clone that is not promotable (role_by=consumer). One that was demoted by force has
 * failed, unlike a promotable one, whose lost role is enough for pacemaker: the guest that has it
 * open gets errors, and must be started again.
 */
enum ocf mirror_verdict_for_consumer(enum ocf code, const struct drbd *drbd);

struct mirror_record {
	char resource[128]; /* DRBD's name; "" if there is no record */
	int minors[DRBD_VOLUMES], count;
	int devices;                    /* as in struct mirror */
	char problem[MIRROR_WORDS_MAX]; /* as mirror_verdict() words it; "" if there is none */
	long long since;                /* when the problem began, in seconds of time(2) */
	unsigned split;                 /* a bit for each peer with a split brain, by its node id */
	bool expected;   /* pacemaker's last notification named another promoted instance */
	bool follows;    /* a secondary, and a peer is primary or was when it was lost */
	bool postponed;  /* the monitor has not reported `problem` yet, because of a failover */
	bool whole;      /* this node was primary and every disk UpToDate */
	bool cluster;    /* pacemaker has called this instance */
	bool consumer;   /* role_by=consumer: the resource on top makes the mirror primary */
	bool tiebreaker; /* diskless=tiebreaker: a node without a disk is never primary */
	bool secondary;  /* the agent has left it secondary: if it is primary somebody else did that
			  */
};

/* Reads the record of an instance. 0, also if there is none, or -errno and an empty record. */
int mirror_record_load(struct mirror_record *ret, const char *name);

/*
 * Reads the record of the instance that manages this DRBD resource; if there are several, of one
 * with a split brain. 0, or -ENOENT and an empty record.
 */
int mirror_record_find(struct mirror_record *ret, const char *resource);

/* For mirror_look(), which needs no program if it knows the minors. */
void mirror_record_give_minors(const struct mirror_record *record, struct mirror *mirror);

/*
 * For an instance `name` that pacemaker calls and that has no record: true if another resource of
 * the cluster manages the same mirror, and its name. The copies of a clone ("r0:1") are one.
 */
bool mirror_record_rival(const struct mirror *mirror, const char *name, char ret_rival[256]);

/* Writes the record. 0 or -errno. */
int mirror_record_save(const struct mirror_record *record, const char *name);

/*
 * The verdict on a mirror whose state was just read. For each peer that is StandAlone this finds
 * out whether there is a split brain, from the record or else from the kernel's log, and sets
 * `split`.
 */
struct mirror_verdict mirror_record_judge(
	struct mirror_record *record, const struct mirror *mirror);

/* Brings the record up to date and writes it. 1 if the problem is a new one, 0 or -errno. */
int mirror_record_note(struct mirror_record *record, const struct mirror *mirror,
	const struct mirror_verdict *verdict, const char *name);

#endif
