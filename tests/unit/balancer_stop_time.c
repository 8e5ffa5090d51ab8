// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer_stop_time: how the stop of a load balancer divides its timeout, on a fake clock. */
#define balancer_find  stub_find
#define process_signal stub_signal
#define process_wait   stub_wait
#include "agents/balancer/balancer_run.c"

#include "fake_clock.h"
#include "tap.h"

/* The times are in ms. */
static const struct row {
	const char *what;
	long timeout, drain;
	int obeys; /* the signal that ends the process */
	int exit;  /* how long it then takes to exit */
	enum balancer_result result;
	const char *events;
	long stall; /* of the agent, when it sends SIGTERM */
} rows[] = {
	{ "sessions that end in time", 20000, 5000, SIGUSR1, 3000, BALANCER_OK, "USR1@0 end@3000",
		0 },
	{ "sessions are closed after the drain time", 20000, 5000, SIGTERM, 0, BALANCER_OK,
		"USR1@0 TERM@5000 end@5000", 0 },
	{ "a drain time that is too long leaves the reserve", 20000, 60000, SIGTERM, 0, BALANCER_OK,
		"USR1@0 TERM@16000 end@16000", 0 },
	{ "SIGKILL follows SIGTERM after a second", 20000, 0, SIGKILL, 10, BALANCER_OK,
		"TERM@0 KILL@1000 end@1010", 0 },
	{ "a short reserve has time for SIGKILL", 10000, 60000, SIGKILL, 10, BALANCER_OK,
		"USR1@0 TERM@8000 KILL@8500 end@8510", 0 },
	{ "a process that never exits", 20000, 60000, 0, 0, BALANCER_FAILED,
		"USR1@0 TERM@16000 KILL@17000 KILL@18000 end@18500", 0 },
	{ "SIGKILL is sent and waited for after the reserve, too", 10000, 60000, SIGKILL, 10,
		BALANCER_OK, "USR1@0 TERM@8000 KILL@9000 end@9010", 1000 },
};

static const struct row *row;
static long long exits_at;
static char events[256];

static void record(const char *event)
{
	size_t used = strlen(events);

	snprintf(events + used, sizeof(events) - used, "%s%s@%lld", used ? " " : "", event,
		fake_clock_elapsed);
}

int stub_find(struct balancer *balancer, struct process **list)
{
	(void)balancer;
	if (!*list)
		*list = calloc(1, sizeof(**list));
	return *list ? fake_clock_elapsed < exits_at : -ENOMEM;
}

int stub_signal(const struct process *process, int signal)
{
	(void)process;
	record(signal == SIGKILL ? "KILL" : signal == SIGTERM ? "TERM" : "USR1");
	if (exits_at == FOREVER && signal == row->obeys)
		exits_at = fake_clock_elapsed + row->exit;
	if (signal == SIGTERM)
		fake_clock_elapsed += row->stall;
	return 0;
}

int stub_wait(const struct process *process, const struct deadline *deadline)
{
	(void)process;
	if (exits_at <= fake_clock_elapsed)
		return 0;
	return fake_clock_spend(deadline, exits_at - fake_clock_elapsed);
}

int main(void)
{
	static const struct balancer_program program = { .soft_stop = SIGUSR1 };

	for (row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		struct deadline deadline = fake_clock_action(row->timeout);
		struct balancer balancer = { .program = &program };
		char reason[BALANCER_REASON_MAX];
		long long closed;

		exits_at = FOREVER;
		events[0] = '\0';
		same(balancer_end(&balancer, row->drain, &deadline, &closed, reason), row->result,
			row->what);
		record("end");
		same_text(events, row->events, "... and when");
	}
	return done();
}
