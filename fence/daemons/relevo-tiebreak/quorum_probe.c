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

static void ask_until_end(struct quorum_watch *watch, cpg_handle_t group)
{
	static const struct cpg_name name = { sizeof(GUARD_GROUP) - 1, GUARD_GROUP };
	bool has_joined = false;

	do {
		int quorate;

		claim = watch->quorate ? CLAIM_QUORATE : CLAIM_INQUORATE;
		if (quorum_getquorate(watch->handle, &quorate) == CS_OK)
			answers++;
		if (has_joined)
			cpg_dispatch(group, CS_DISPATCH_ALL);
		else
			has_joined = cpg_join(group, &name) == CS_OK;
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
