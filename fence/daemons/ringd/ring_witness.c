// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_witness: judges whether a guest is off. A witness is a host that is asked for the state of
 * the guest, or a lost host of which is known what it announced last. The proof that a lost host
 * does not run any more is that pacemaker fenced it, which the helper fenced reads from pacemaker's
 * fencing history.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_job.h"
#include "ring_message.h"
#include "ring_table.h"
#include "ring_witness.h"

#define ANSWER_MS  10000
#define REPEAT_MS  1000 /* between two questions about the same host */
#define CLOCK_SKEW 5    /* s by which the clocks of two hosts may differ */
/* Two hosts see a third one come or go at times that differ by up to this, in s. */
#define SIGHT_SKEW 5

static struct ring_proof *find_proof(struct ring *ring, const char *host)
{
	struct ring_proof *oldest = &ring->proofs[0];

	for (int i = 0; i < RING_HOSTS; i++) {
		if (strcmp(ring->proofs[i].host, host) == 0)
			return &ring->proofs[i];
		if (ring->proofs[i].asked < oldest->asked)
			oldest = &ring->proofs[i];
	}
	*oldest = (struct ring_proof){ 0 };
	snprintf(oldest->host, sizeof(oldest->host), "%s", host);
	return oldest;
}

/* When a host was last fenced with success, s of the clock; 0: never, or not asked yet. */
static long long fenced_at(const struct ring *ring, const char *host)
{
	for (int i = 0; i < RING_HOSTS; i++)
		if (strcmp(ring->proofs[i].host, host) == 0)
			return ring->proofs[i].fenced != ring->proofs[i].before
				       ? ring->proofs[i].fenced
				       : 0;
	return 0;
}

/* A question to the helper. It has the host's name, for `proofs` may change until the answer. */
struct search {
	struct ring *ring;
	char host[RING_NAME_MAX];
};

static void save_answer(void *data, int r, const char *text)
{
	struct search *search = data;
	struct ring_proof *proof = find_proof(search->ring, search->host);
	long long fenced = r == 0 ? strtoll(text, NULL, 10) : 0;

	proof->asking = false;
	/*
	 * A fencing in the future, of a host that has just joined, happened before the clock was
	 * set back. For any other host it may be the fencing that is ending it right now.
	 */
	if (proof->asked_on_join && fenced > ring_clock() &&
		ring_member(search->ring, search->host))
		proof->before = fenced;
	proof->asked_on_join = false;
	if (fenced <= ring_clock() + CLOCK_SKEW)
		proof->fenced = fenced;
	free(search);
}

/* Asks the history for a host, at most once a second. */
static void seek_proof(struct ring *ring, const char *host)
{
	static const char ms[] = "9500";
	const char *fields[] = { host, ms, NULL };
	struct ring_proof *proof = find_proof(ring, host);
	struct search *search;

	if (!*host || proof->asking ||
		(!proof->asked_on_join && deadline_now() < proof->asked + REPEAT_MS))
		return;
	search = calloc(1, sizeof(*search));
	if (!search)
		return;
	proof->asked = deadline_now();
	search->ring = ring;
	snprintf(search->host, sizeof(search->host), "%s", host);
	proof->asking =
		ring_job_start(ring->loop, "fenced", fields, ANSWER_MS, save_answer, search) == 0;
	if (!proof->asking)
		free(search);
}

void ring_proof_renew(struct ring *ring, const char *host)
{
	struct ring_proof *proof = find_proof(ring, host);

	proof->before = 0;
	proof->asked_on_join = true;
	seek_proof(ring, host);
}

int ring_witness_list(
	struct ring *ring, const uint8_t *uuid, struct ring_witness witnesses[RING_HOSTS])
{
	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];
		const struct ring_guest *guest = ring_host_guest(host, uuid);
		struct ring_witness *witness = &witnesses[i];

		*witness = (struct ring_witness){ .id = host->id,
			.member = host->member,
			.clean = host->clean,
			.lived = ring_host_lived(host) };
		snprintf(witness->name, sizeof(witness->name), "%s", host->name);
		if (!host->member && host->announced)
			witness->state = guest ? guest->state : (uint8_t)GUEST_ABSENT;
	}
	return ring->table.count;
}

static struct ring_witness *find_witness(struct ring_witness *witnesses, int count, uint32_t id)
{
	for (int i = 0; i < count; i++)
		if (witnesses[i].id == id)
			return &witnesses[i];
	return NULL;
}

static void merge_lost(struct ring_witness *witness, const struct ring_lost *lost)
{
	long long lived = (long long)lost->lived;

	if (witness->member)
		return;
	if (witness->state == GUEST_UNKNOWN) {
		if (lived + SIGHT_SKEW >= witness->lived) {
			witness->state = lost->state;
			witness->clean = lost->clean;
		}
	} else if (lost->state == GUEST_UNKNOWN) {
		if (lived > witness->lived + SIGHT_SKEW)
			witness->state = GUEST_UNKNOWN;
	} else {
		if (lost->state > witness->state)
			witness->state = lost->state;
		witness->clean &= lost->clean;
	}
	if (lived > witness->lived)
		witness->lived = lived;
}

void ring_witness_answer(struct ring_witness witnesses[RING_HOSTS], int *count, uint32_t from,
	const struct ring_message *answer)
{
	struct ring_witness *witness = find_witness(witnesses, *count, from), *member = witness;

	if (!witness || !witness->member)
		return;
	witness->answered = true;
	witness->state = answer->state;
	witness->instant = answer->instant;
	for (size_t i = 0; i < answer->lost_count; i++) {
		const struct ring_lost *lost = &answer->lost[i];

		witness = find_witness(witnesses, *count, lost->id);
		if (witness) {
			merge_lost(witness, lost);
		} else if (*count < RING_HOSTS) {
			witness = &witnesses[(*count)++];
			*witness = (struct ring_witness){ .id = lost->id,
				.state = lost->state,
				.clean = lost->clean,
				.lived = (long long)lost->lived };
			snprintf(witness->name, sizeof(witness->name), "%s", lost->name);
		} else {
			member->answered = false; /* there is no room for all that it knows */
		}
	}
}

void ring_witness_report_lost(
	const struct ring *ring, const uint8_t *uuid, struct ring_message *ret_answer)
{
	ret_answer->lost_count = 0;
	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];
		const struct ring_guest *guest = ring_host_guest(host, uuid);
		struct ring_lost *lost = &ret_answer->lost[ret_answer->lost_count];

		if (host->member || host->id == ring->id)
			continue;
		*lost = (struct ring_lost){ .id = host->id,
			.clean = host->clean,
			.lived = (uint64_t)ring_host_lived(host) };
		if (host->announced)
			lost->state = guest ? guest->state : (uint8_t)GUEST_ABSENT;
		snprintf(lost->name, sizeof(lost->name), "%s", host->name);
		ret_answer->lost_count++;
	}
}

void ring_witness_look_up(const struct ring *ring, struct ring_witness *witnesses, int count)
{
	for (int i = 0; i < count; i++) {
		witnesses[i].up = ring_node_is_up(ring, witnesses[i].id);
		witnesses[i].fenced = fenced_at(ring, witnesses[i].name);
	}
}

bool ring_witness_all_answered(const struct ring_witness *witnesses, int count)
{
	for (int i = 0; i < count; i++)
		if (witnesses[i].member && !witnesses[i].answered)
			return false;
	return true;
}

/* True for a lost host that may still run this guest unless it was fenced. Pure. */
static bool needs_proof(const struct ring_witness *witness)
{
	bool off = witness->state == GUEST_OFF || witness->state == GUEST_ABSENT;

	return !witness->member && (witness->up || !witness->clean || !off);
}

/* True if the host was fenced after it certainly lived: that ended all its guests. Pure. */
static bool is_proven(const struct ring_witness *witness)
{
	return !witness->up && witness->fenced > witness->lived;
}

void ring_witness_seek_proofs(struct ring *ring, const struct ring_witness *witnesses, int count)
{
	for (int i = 0; i < count; i++)
		if (needs_proof(&witnesses[i]) && !witnesses[i].up && !is_proven(&witnesses[i]))
			seek_proof(ring, witnesses[i].name);
}

int ring_witness_choose_starter(
	const struct ring_witness *witnesses, int count, uint32_t first, uint32_t self)
{
	int chosen = -1;

	for (int i = 0; i < count; i++) {
		if (!witnesses[i].member || witnesses[i].state != GUEST_OFF)
			continue;
		if (witnesses[i].id == first)
			return i;
		if (chosen < 0 || witnesses[i].id == self)
			chosen = i;
	}
	return chosen;
}

/* Why this witness does not prove that the guest is off, or NULL. */
static const char *find_doubt(const struct ring_witness *witness)
{
	if (witness->member && !witness->answered)
		return "does not answer";
	if (witness->member && witness->state == GUEST_UNKNOWN)
		return "gets no answer from its libvirt";
	if (!witness->member && witness->up)
		return "is in the cluster, but its ringd does not run (start it, or fence the host)";
	if (needs_proof(witness) && !is_proven(witness))
		return "is lost, and pacemaker's history has no fencing of it since";
	return NULL;
}

/* The name that two members share, or NULL. Pacemaker's history of that name is of either host. */
static const char *find_shared_name(const struct ring_witness *witnesses, int count)
{
	for (int i = 0; i < count; i++)
		for (int k = 0; witnesses[i].member && k < i; k++)
			if (witnesses[k].member && *witnesses[i].name &&
				strcmp(witnesses[i].name, witnesses[k].name) == 0)
				return witnesses[i].name;
	return NULL;
}

static int find_state(const struct ring_witness *witnesses, int count, int state)
{
	for (int i = 0; i < count; i++)
		if (witnesses[i].member && witnesses[i].answered && witnesses[i].state == state)
			return i;
	return -1;
}

static void write_evidence(
	const struct ring_witness *witnesses, int count, char *words, size_t size)
{
	size_t used = 0;

	for (int i = 0; i < count && used < size; i++) {
		const struct ring_witness *witness = &witnesses[i];
		const char *state = guest_state_name(witness->state);

		used += (size_t)snprintf(words + used, size - used, "%s%s: %s%s", i ? "; " : "",
			witness->name, needs_proof(witness) ? "fenced" : state,
			witness->member || needs_proof(witness) ? "" : " when it left");
	}
}

enum ring_verdict ring_judge(const struct ring_witness *witnesses, int count, bool quorate,
	int *ret_host, char *words, size_t size)
{
	const char *shared = find_shared_name(witnesses, count);
	int on = find_state(witnesses, count, GUEST_ON);
	int moving = find_state(witnesses, count, GUEST_MOVING);

	*ret_host = -1;
	/* First, for the source of a migration has it on until the end. */
	if (moving >= 0) {
		snprintf(words, size, "host '%s' reports that it is being migrated",
			witnesses[moving].name);
		return RING_IS_MOVING;
	}
	if (on >= 0) {
		snprintf(words, size, "it runs on host '%s'", witnesses[on].name);
		*ret_host = on;
		return RING_IS_ON;
	}
	if (!quorate) {
		snprintf(words, size, "this partition has no quorum");
		return RING_UNKNOWN;
	}
	if (shared) {
		snprintf(words, size, "two hosts have the name '%s' (set node in ringd.conf)",
			shared);
		return RING_UNKNOWN;
	}
	for (int i = 0; i < count; i++) {
		const char *doubt = find_doubt(&witnesses[i]);

		if (doubt) {
			snprintf(words, size, "host '%s' %s", witnesses[i].name, doubt);
			return RING_UNKNOWN;
		}
	}
	if (count == 0) {
		snprintf(words, size, "no host was asked");
		return RING_UNKNOWN;
	}
	write_evidence(witnesses, count, words, size);
	return RING_IS_OFF;
}
