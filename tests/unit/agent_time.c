// SPDX-License-Identifier: GPL-2.0-or-later
/* agent_time: the deadline of an action and the timer that aborts it, on a fake clock. */
#include "fake_timer.h"
#include "tap.h"

#include "ocf/agent.c"

static enum ocf succeed(void)
{
	return OCF_SUCCESS;
}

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
	static struct call call;
	static const struct param params[] = { { 0 } };
	static const struct ra_action actions[] = { { "stop", succeed, .timeout = 20 }, { 0 } };
	static const struct ra_agent agent = {
		.name = "unit", .params = params, .actions = actions, .call = &call
	};
	char name[] = "unit", action[] = "stop";

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		const struct row *row = &rows[i];
		struct deadline reserve;

		fake_clock_start();
		setenv("OCF_RESKEY_CRM_meta_timeout", row->timeout, 1);
		ok(agent_main(&agent, 2, (char *[]){ name, action, NULL }) == OCF_SUCCESS,
			"an action with the timeout '%s'", row->timeout);
		reserve = deadline_reserve(&call.deadline);
		same(fake_clock_due(&call.deadline), row->work, "... the end of its work");
		same(fake_clock_due(&reserve), row->cleanup, "... the end of its cleanup");
		same(fake_timer_due / 1000, row->abort, "... when it is aborted");
		same(call.deadline.end - FAKE_CLOCK_START, row->end, "... when Pacemaker gives up");
	}
	return done();
}
