// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_migration_time: how a migration whose helpers hang divides its timeout, on a fake clock.
 */
#define domain_ask_helper stub_ask_helper
#define domain_is_running stub_is_running
#define domain_run_helper stub_run_helper
#define state_load        stub_state_load
#define window_run        stub_window_run
#include "agents/domain/domain_migration.c"

#include "fake_clock.h"
#include "tap.h"

/* Each step as NAME(the budget that the helper is told)<the instant at which it is given up. */
static char steps[256];
static bool abort_hangs;

static void record(const char *step, const char *budget, const struct deadline *deadline)
{
	size_t used = strlen(steps);

	snprintf(steps + used, sizeof(steps) - used, "%s%s(%s)<%lld", used ? " " : "", step, budget,
		fake_clock_due(deadline));
}

int stub_run_helper(struct domain *domain, const char *helper, const char *const fields[],
	const struct deadline *deadline, struct answer *ret)
{
	(void)domain;
	(void)helper;
	record(fields[0], fields[strcmp(fields[0], "migrate") == 0 ? 7 : 4], deadline);
	*ret = (struct answer){ .begun = true };
	return fake_clock_spend(deadline, FOREVER);
}

int stub_ask_helper(struct domain *domain, const char *helper, const char *verb,
	const char *argument, const struct deadline *deadline, struct answer *ret)
{
	(void)domain;
	(void)helper;
	(void)ret;
	record(verb, argument, deadline);
	return fake_clock_spend(deadline, abort_hangs ? FOREVER : 0);
}

int stub_is_running(struct domain *domain, const struct deadline *deadline)
{
	(void)domain;
	(void)deadline;
	return -EIO;
}

int stub_state_load(struct state *state, const char *name)
{
	(void)name;
	*state = (struct state){ 0 };
	return -ENOENT;
}

int stub_window_run(struct window_work *work, const struct deadline *deadline)
{
	(void)work;
	record("dual-primary", "", deadline);
	return 0;
}

static const char *migrate(long timeout, int resources)
{
	struct deadline deadline = fake_clock_action(timeout);
	struct domain domain = { .uri = "qemu:///system", .guard = "unit" };
	const struct domain_migration migration = { .options = "" };
	const struct domain_mirrors mirrors = { .count = resources };
	struct domain_migration_result result;

	steps[0] = '\0';
	same(domain_migrate_on_mirrors(
		     &domain, &migration, &mirrors, "b", "unit", "unit", &deadline, &result),
		-ETIMEDOUT, "a migration that hangs fails");
	return steps;
}

int main(void)
{
	same_text(migrate(120000, 0), "migrate(105000)<111750 end(2531)<115125 settle(2531)<115125",
		"... after half of the reserve; each later step has half of the rest");
	same_text(migrate(20000, 0), "migrate(16000)<17250 end(468)<17875 settle(468)<17875",
		"... also with a short timeout");
	abort_hangs = true;
	same_text(migrate(120000, 0), "migrate(105000)<111750 end(2531)<115125",
		"... and an abort that hangs leaves time for the report");
	same_text(migrate(120000, 1),
		"dual-primary()<105000 migrate(84000)<101250 end(6468)<109875 dual-primary()<118500",
		"... and with DRBD, time to end the dual-primary phase");
	return done();
}
