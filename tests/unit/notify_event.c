// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_event: which messages a sequence of cluster states gives, when checked every ten seconds.
 */
#include "verbs/notify/notify_event.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tap.h"

#define START 1800000000LL
#define NODES 3

struct phase {
	int seconds;
	struct health health;
};

#define HEALTHY  .has_problems = false
#define DEGRADED .lacks_redundancy = true, .has_problems = true
#define MISSING  DEGRADED, .nodes_missing = 1
#define FENCED   .fenced = START

/* The nodes whose checks run, as bits by rank, and the second of each round at which each checks.
 */
static struct {
	unsigned running;
	int offset[NODES];
} nodes = { .running = 1 };

static int first_message_at;

/* The notice reaches the other nodes only after this many seconds. */
#define SENDING_SECONDS 5

static const char *list_messages(const struct phase *phase)
{
	static char list[256];
	struct pending pending[NODES] = { 0 };
	char shared[NOTICE_MAX] = "", newest[NOTICE_MAX] = "";
	long long now = START, shared_at = 0;

	*list = '\0';
	for (; phase->seconds; phase++)
		for (long long end = now + phase->seconds; now < end; now++)
			for (int rank = 0; rank < NODES; rank++) {
				struct notice last;
				enum notify_action action;
				enum event event;

				if (now == shared_at)
					memcpy(shared, newest, NOTICE_MAX);
				if (!(nodes.running >> rank & 1) || now % 10 != nodes.offset[rank])
					continue;
				last = notice_parse(shared);
				event = event_find(&last, &phase->health, now);
				action = pending_decide(
					&pending[rank], event, &last, &phase->health, rank, now);
				if (action == NOTIFY_WAIT)
					continue;
				if (action == NOTIFY_SEND) {
					first_message_at =
						*list ? first_message_at : (int)(now - START);
					snprintf(list + strlen(list), sizeof(list) - strlen(list),
						"%s ", event_name(event));
					last = (struct notice){ now, phase->health };
				}
				notice_format(&last, newest);
				shared_at = now + SENDING_SECONDS;
			}
	return list;
}

#define MESSAGES(...) list_messages((const struct phase[]){ __VA_ARGS__, { 0 } })

static void test_failovers(void)
{
	same_text(MESSAGES({ 10, { MISSING, .is_fencing = true, .services_down = 4 } },
			  { 10, { MISSING, FENCED, .services_down = 2 } },
			  { 100, { MISSING, FENCED } }, { 300, { DEGRADED, FENCED } },
			  { 100, { HEALTHY, FENCED } }),
		"failover redundancy-restored ",
		"a quick failover and the recovery give one message each");
	same_text(MESSAGES({ 10, { MISSING, FENCED } }), "failover ",
		"... the first as soon as all runs");
	same_text(MESSAGES({ 200, { MISSING, FENCED, .services_down = 1 } },
			  { 100, { MISSING, FENCED } }),
		"failover resolved ", "a VM that does not start delays it, but not for ever");
	same_text(MESSAGES({ 200, { MISSING, .is_fencing = true, .services_down = 4 } },
			  { 100, { MISSING, FENCED } }),
		"redundancy-lost failover ", "fencing that waits for a person is reported");
	same_text(MESSAGES({ 100, { MISSING, FENCED } }, { 100, { MISSING, .fenced = START + 1 } },
			  { 100, { MISSING } }),
		"failover ", "another node's clock, or a cleared history, is no new fencing");
	same_text(
		MESSAGES({ 100, { MISSING, FENCED } }, { 100, { MISSING, .fenced = START + 100 } }),
		"failover failover ", "a second fencing is");
}

static void test_problems(void)
{
	same_text(MESSAGES({ 100, { MISSING, FENCED } },
			  { 100, { DEGRADED, FENCED, .diverged = 1 } }),
		"failover problem ", "a host that returns with a split brain is reported");
	same_text(MESSAGES({ 100, { MISSING } }, { 100, { DEGRADED } }, { 100, { MISSING } }),
		"redundancy-lost redundancy-lost ",
		"... and so is one that leaves again during its resync");
	same_text(MESSAGES({ 20, { DEGRADED } }, { 100, { HEALTHY } }, { 20, { DEGRADED } }), "",
		"a short problem gives no message");
	same_text(MESSAGES({ 2 * 86400 + 600, { DEGRADED } }, { 2 * 86400, { HEALTHY } }),
		"redundancy-lost reminder reminder redundancy-restored ",
		"a lasting one is repeated daily");
	same_text(MESSAGES({ 100, { .has_problems = true } }, { 100, { DEGRADED } },
			  { 100, { MISSING } }, { 100, { .has_problems = true } },
			  { 100, { .has_problems = true, .diverged = 1 } }, { 100, { HEALTHY } }),
		"problem redundancy-lost redundancy-lost redundancy-restored problem resolved ",
		"an old problem does not hide a new one");
}

#define PROBLEMS(count, mask) .has_problems = true, .problems = (count), .kinds[1] = (mask)

static void test_standing_problems(void)
{
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1) } }, { 40, { PROBLEMS(2, 3) } },
			  { 100, { PROBLEMS(1, 1) } }, { 40, { PROBLEMS(2, 3) } },
			  { 40, { PROBLEMS(2, 5) } }),
		"problem problem problem problem ",
		"each new kind is reported, also when it returns or replaces another");
	same_text(MESSAGES({ 600, { PROBLEMS(1, 1) } }, { 600, { PROBLEMS(2, 1) } },
			  { 600, { PROBLEMS(3, 1) } }),
		"problem ", "more of one kind are collected");
	same_text(MESSAGES({ 600, { PROBLEMS(1, 1) } }, { 3100, { PROBLEMS(2, 1) } }),
		"problem problem ", "... for an hour");
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1), .lacks_redundancy = true } },
			  { 200, { PROBLEMS(1, 2), .lacks_redundancy = true } },
			  { 100, { HEALTHY } }),
		"redundancy-lost redundancy-restored ", "the steps of a recovery are no news");
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1), .lacks_redundancy = true } },
			  { 400, { PROBLEMS(2, 3), .lacks_redundancy = true } }),
		"redundancy-lost problem ", "but lost redundancy hides no lasting problem");
}

/* The problems of a forecast are missing while it is made again. */
static void test_pending_forecasts(void)
{
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1) } }, { 600, { .is_partial = true } }),
		"problem ", "a pending forecast holds back \"resolved\"");
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1) } }, { 600, { .is_partial = true } },
			  { 100, { HEALTHY } }),
		"problem resolved ", "... until it is ready");
	same_text(MESSAGES({ 100, { PROBLEMS(1, 1) } }, { 600, { .is_partial = true } },
			  { 100, { PROBLEMS(1, 1) } }),
		"problem ", "a problem that it finds again is no news");
	same_text(MESSAGES({ 100, { .has_problems = true, .services_down = 1 } },
			  { 100, { .is_partial = true } }),
		"problem resolved ", "the end of an outage does not wait for it");
}

static void test_outages(void)
{
	same_text(MESSAGES({ 80, { MISSING, .is_fencing = true, .services_down = 4 } },
			  { 20, { MISSING, FENCED, .services_down = 2 } },
			  { 100, { MISSING, FENCED } }),
		"redundancy-lost failover ", "a slow failover gives one message at each end");
	same(first_message_at, 20, "... the first after 20 s");
	MESSAGES({ 10, { .has_problems = true } }, { 10, { MISSING, .services_down = 1 } },
		{ 100, { MISSING, FENCED, .services_down = 1 } });
	same(first_message_at, 20, "the delays of one failure do not add up");
	same_text(MESSAGES({ 100, { DEGRADED, .services_down = 2, .down_names = 3 } },
			  { 100, { DEGRADED, .services_down = 1, .down_names = 4 } }),
		"redundancy-lost problem ", "recoveries do not hide another service's failure");
	same_text(MESSAGES({ 100, { DEGRADED, .services_down = 2, .down_names = 3 } },
			  { 100, { DEGRADED, .services_down = 1, .down_names = 1 } },
			  { 100, { DEGRADED, .services_down = 2, .down_names = 3 } }),
		"redundancy-lost problem ", "a service that fails again is reported again");
	same_text(MESSAGES({ 100, { DEGRADED } }, { 20, { .has_problems = true } },
			  { 20, { MISSING } }, { 100, { DEGRADED } }),
		"redundancy-lost ", "a failure does not inherit the wait of a recovery");
}

/* Whichever nodes have stalled, and however the checks of the others interleave. */
static bool sends_each_once(unsigned seed)
{
	const char *list;
	int limit;

	nodes.running = 1 + seed % 7;
	limit = nodes.running & 3 ? 50 : 70;
	for (int i = 0; i < NODES; i++)
		nodes.offset[i] = rand_r(&seed) % 10;
	list = MESSAGES({ 100, { MISSING, .is_fencing = true, .services_down = 1 } },
		{ 100, { MISSING, FENCED } }, { 100, { HEALTHY, FENCED } });
	/* Good news waits until a stalled node has lost its rank. */
	return strcmp(list, nodes.running & 1 ? "redundancy-lost failover redundancy-restored "
					      : "redundancy-lost failover ") == 0 &&
	       first_message_at < limit;
}

static void test_clocks(void)
{
	struct notice last = { .time = START + 60 },
		      next = { .time = notice_next_time(&last, START) };

	ok(notice_take_newer(&last, next, START),
		"a node whose clock is behind can replace a notice");
	ok(!notice_take_newer(&last, (struct notice){ .time = START }, START),
		"an older notice cannot");
	ok(!notice_take_newer(&last, (struct notice){ .time = START + 86400 }, START),
		"nor one from tomorrow");
	last.time = START + 86400;
	next.time = notice_next_time(&last, START);
	ok(notice_take_newer(&last, next, START) && last.time == START, "which any other replaces");
}

static bool reads_back(unsigned seed)
{
	struct notice notice = { START + rand_r(&seed),
		{ .fenced = START + rand_r(&seed),
			.services_down = rand_r(&seed) % 5000,
			.nodes_missing = rand_r(&seed) % 64,
			.diverged = rand_r(&seed) % 5000,
			.lacks_redundancy = rand_r(&seed) % 2,
			.has_problems = rand_r(&seed) % 2,
			.down_names = (uint64_t)rand_r(&seed) << 33,
			.problems = rand_r(&seed),
			.kinds = { UINT64_MAX, [KIND_WORDS - 1] = (uint64_t)rand_r(&seed) } } };
	char text[NOTICE_MAX], again[NOTICE_MAX];

	notice_format(&notice, text);
	notice = notice_parse(text);
	notice_format(&notice, again);
	return strcmp(text, again) == 0;
}

int main(void)
{
	struct notice notice = notice_parse("1 1800000000 1799999990 4 1 2 1 1");
	int failures = 0;

	test_failovers();
	test_problems();
	test_standing_problems();
	test_pending_forecasts();
	test_outages();
	test_clocks();
	for (unsigned seed = 0; seed < 200; seed++)
		failures += !sends_each_once(seed);
	same(failures, 0, "the next node takes over, in time and without duplicates");
	failures = 0;
	ok(notice.time == START && notice.health.fenced == START - 10 &&
			notice.health.services_down == 4 && notice.health.nodes_missing == 1 &&
			notice.health.diverged == 2 && notice.health.down_names == UINT64_MAX,
		"a notice without names may mean any service");
	ok(!notice_parse("2 1 2 3 4 5 1 1").time && !notice_parse("1 1800000000 7").time,
		"other texts are none");
	for (unsigned seed = 0; seed < 1000; seed++)
		failures += !reads_back(seed);
	same(failures, 0, "a notice reads back");
	return done();
}
