// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_probe: a thread, because the calls of Corosync's libraries have no timeout. */
#include "quorum_probe.h"

#include <corosync/cpg.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>

#include "cib/quorum_guard.h"
#include "quorum_watch.h"

static atomic_uint answers;
static atomic_int claim;

/*
 * A synchronisation blocks only the connections that exist when it begins, so a new daemon gets
 * answers in the middle of one. They count only after a join, which Corosync defers until its end.
 */
static void ask_until_end(struct quorum_watch *watch, cpg_handle_t group)
{
	static const struct cpg_name name = { sizeof(GUARD_GROUP) - 1, GUARD_GROUP };
	cs_error_t joined = CS_ERR_TRY_AGAIN;

	do {
		int quorate;

		claim = watch->quorate ? CLAIM_QUORATE : CLAIM_INQUORATE;
		if (joined == CS_OK)
			cpg_dispatch(group, CS_DISPATCH_ALL);
		else
			joined = cpg_join(group, &name);
		if (quorum_getquorate(watch->handle, &quorate) == CS_OK &&
			joined != CS_ERR_TRY_AGAIN)
			answers++;
	} while (quorum_watch_wait(watch, QUORUM_PROBE_MS));
}

static void *run_probe(void *unused)
{
	for (;;) {
		cpg_callbacks_t callbacks = { 0 };
		struct quorum_watch watch;
		cpg_handle_t group;

		if (quorum_watch_open(&watch) && cpg_initialize(&group, &callbacks) == CS_OK) {
			ask_until_end(&watch, group);
			cpg_finalize(group);
		}
		claim = CLAIM_UNKNOWN;
		quorum_watch_close(&watch);
		poll(NULL, 0, QUORUM_PROBE_MS);
	}
	return unused;
}

int quorum_probe_start(void)
{
	pthread_t thread;

	return -pthread_create(&thread, NULL, run_probe, NULL);
}

unsigned quorum_probe_count_answers(void)
{
	return answers;
}

enum quorum_claim quorum_probe_get_claim(void)
{
	return claim;
}

void quorum_probe_forget_claim(void)
{
	claim = CLAIM_UNKNOWN;
}
