// SPDX-License-Identifier: GPL-2.0-or-later
/* agent_time: the deadline of an action and the timer that aborts it, on a fake clock. */
#include "fake_timer.h"
#include "tap.h"

#include "ocf/agent.c"

/* The times are in ms. */
static const struct row {
	const char *timeout; /* as Pacemaker passes it */
	long work, cleanup, abort, end;
} rows[] = {
	{ "1000", 500, 900, 950, 1000 },
	{ "6000", 4000, 5400, 5700, 6000 },
	{ "8000", 6000, 7200, 7600, 8000 },
	{ "15000", 12000, 13500, 14250, 15000 },
	{ "120000", 105000, 118500, 119250, 120000 },
	/* Without a usable timeout, the one that the agent advertises applies. */
	{ "", 16000, 18500, 19250, 20000 },
	{ "0", 16000, 18500, 19250, 20000 },
	{ "soon", 16000, 18500, 19250, 20000 },
};

int main(void)
{
	const struct ra_action action = { .name = "stop", .timeout = 20 };
	const struct ra_agent agent = { .name = "unit" };
	struct request request = { .action = "stop" };
	struct call call = { 0 };

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		const struct row *row = &rows[i];
		struct deadline reserve;

		fake_clock_start();
		setenv("OCF_RESKEY_CRM_meta_timeout", row->timeout, 1);
		fill_call(&call, &agent, &action, &request);
		arm_last_resort(&call.deadline);
		reserve = deadline_reserve(&call.deadline);
		ok(fake_clock_due(&call.deadline) == row->work,
			"the end of work with the timeout '%s'", row->timeout);
		same(fake_clock_due(&reserve), row->cleanup, "... the end of its cleanup");
		same(fake_timer_due / 1000, row->abort, "... when it is aborted");
		same(call.deadline.end - FAKE_CLOCK_START, row->end, "... when Pacemaker gives up");
	}
	return done();
}
