// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_event: which messages a sequence of cluster states gives, when checked every ten seconds.
 */
#include "verbs/notify/notify_event.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tap.h"

#define START 1800000000LL

struct phase {
	int seconds;
	struct health health;
};

#define HEALTHY  .has_problems = false
#define DEGRADED .lacks_redundancy = true, .has_problems = true
#define MISSING  DEGRADED, .nodes_missing = 1
#define FENCED   .fenced = START

static const char *list_messages(const struct phase *phase)
{
	static char list[256];
	struct notice last = { 0 };
	enum event pending = EVENT_NONE;
	long long now = START, since = 0;

	*list = '\0';
	for (; phase->seconds; phase++)
		for (long long end = now + phase->seconds; now < end; now += 10) {
			enum event event = event_find(&last, &phase->health, now);
			char text[NOTICE_MAX];

			since = event == pending ? since : now;
			pending = event;
			if (event == EVENT_NONE)
				notice_follow_improvement(&last, &phase->health);
			if (event == EVENT_NONE ||
				now - since < event_delay(event, &last, &phase->health))
				continue;
			snprintf(list + strlen(list), sizeof(list) - strlen(list), "%s ",
				event_name(event));
			notice_format(&(struct notice){ now, phase->health }, text);
			last = notice_parse(text);
			pending = EVENT_NONE;
		}
	return list;
}

#define MESSAGES(...) list_messages((const struct phase[]){ __VA_ARGS__, { 0 } })

static void test_failovers(void)
{
	same_text(MESSAGES({ 50, { MISSING, .is_fencing = true, .services_down = 4 } },
			  { 30, { MISSING, FENCED, .services_down = 2 } },
			  { 100, { MISSING, FENCED } }, { 300, { DEGRADED, FENCED } },
			  { 100, { HEALTHY, FENCED } }),
		"failover redundancy-restored ",
		"a failover and the recovery give one message each");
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

static bool reads_back(unsigned seed)
{
	struct notice notice = { START + rand_r(&seed),
		{ START + rand_r(&seed), rand_r(&seed) % 5000, rand_r(&seed) % 64,
			rand_r(&seed) % 5000, rand_r(&seed) % 2, rand_r(&seed) % 2, false } };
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
	ok(notice.time == START && notice.health.fenced == START - 10 &&
			notice.health.services_down == 4 && notice.health.nodes_missing == 1 &&
			notice.health.diverged == 2,
		"version 1 of a notice");
	ok(!notice_parse("2 1 2 3 4 5 1 1").time && !notice_parse("1 1800000000 7").time,
		"other texts are none");
	for (unsigned seed = 0; seed < 1000; seed++)
		failures += !reads_back(seed);
	same(failures, 0, "a notice reads back");
	return done();
}
