/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Collects what each host (a witness) reports about one guest, and decides whether it is off. */
#ifndef RELEVO_RING_WITNESS_H
#define RELEVO_RING_WITNESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_message.h"

struct ring_witness {
	uint32_t id;
	char name[RING_NAME_MAX];
	bool member;      /* it is in the group; else it is lost */
	bool answered;    /* a member: it has answered this question */
	bool up;          /* a lost host: its node is in the cluster, only its ringd is not */
	bool clean;       /* a lost host: it left the group in order, then its node went down */
	uint8_t state;    /* enum guest_state; of a lost host what it announced last */
	long long lived;  /* a lost host: ring_host_lived() */
	long long fenced; /* when it was last fenced with success, s; 0: never, or not known */
	uint64_t instant; /* by its own clock, when it answered */
};

/* Fills in all hosts that are known here, none of which has answered yet. Their number. */
int ring_witness_list(
	struct ring *ring, const uint8_t *uuid, struct ring_witness witnesses[RING_HOSTS]);

/*
 * Saves the answer of a member, and what it knows of lost hosts. If both know something of a lost
 * host, the later announcement counts, and in doubt the one that keeps the guest from being off. A
 * lost host that only the member knows is added. Pure.
 */
void ring_witness_answer(struct ring_witness witnesses[RING_HOSTS], int *count, uint32_t from,
	const struct ring_message *answer);

/* Writes into an answer what lost hosts announced last of this guest. */
void ring_witness_report_lost(
	const struct ring *ring, const uint8_t *uuid, struct ring_message *ret_answer);

/*
 * Finds out whether the node of each host is in the cluster and when it was last fenced, also of a
 * lost host that only another member knows.
 */
void ring_witness_look_up(const struct ring *ring, struct ring_witness *witnesses, int count);

/* True once all members have answered. Pure. */
bool ring_witness_all_answered(const struct ring_witness *witnesses, int count);

/* Asks pacemaker's history for each lost host that needs a proof and has none. */
void ring_witness_seek_proofs(struct ring *ring, const struct ring_witness *witnesses, int count);

/*
 * The index of the member that is to start a guest: host `first` if the guest is defined there,
 * else `self`, else any other one; -1: it is defined nowhere. Pure.
 */
int ring_witness_choose_starter(
	const struct ring_witness *witnesses, int count, uint32_t first, uint32_t self);

enum ring_verdict {
	RING_UNKNOWN,
	RING_IS_OFF,
	RING_IS_ON,
	RING_IS_MOVING, /* it is being migrated */
};

/*
 * Judges the witnesses. `words` gets the evidence, or the reason why the state is not known.
 * `ret_host`: the index of the first witness that has the guest on, else -1.
 */
enum ring_verdict ring_judge(const struct ring_witness *witnesses, int count, bool quorate,
	int *ret_host, char *words, size_t size);

/*
 * Asks the history for a host that has just joined. If its last fencing is in the future by this
 * clock, the clock was set back since: that fencing proves nothing later.
 */
void ring_proof_renew(struct ring *ring, const char *host);

#endif
