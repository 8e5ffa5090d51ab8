// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation: polls the cluster up to five times a second, and records what goes wrong. */
#include "relocate/relocation.h"

#include <poll.h>
#include <signal.h>
#include <sys/resource.h>

#include "cli/common.h"
#include "cluster/scheduler.h"
#include "relocate/migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "remote/plan_run.h"

#define PAUSE_MS 200

/* Polling takes about a tenth of a CPU, because booting and migrating VMs need the rest. */
#define PAUSE_PER_CPU 9
#define PAUSE_MAX_MS  3000

static volatile sig_atomic_t signal_count;

static void count_signal(int number)
{
	(void)number;
	signal_count++;
}

int relocate_count_signals(void)
{
	return signal_count;
}

bool relocate_release_signals(void)
{
	plan_set_signal_handler(SIG_DFL, 0);
	return signal_count == 0;
}

void relocate_record_problem(struct relocation *relocation, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), 0, NULL, format, args);
	va_end(args);
	if (!*relocation->record->problem)
		memcpy(relocation->record->problem, line, sizeof(line));
	cli_error(0, NULL, "%s", line);
}

void relocate_record_down(struct relocation *relocation, const struct service_move *service)
{
	relocate_record_problem(
		relocation, "'%s' runs nowhere (relevo status shows why)", service->id);
}

/* The CPU time of all finished child processes, in ms. */
static long long children_cpu_ms(void)
{
	struct rusage usage = { 0 };

	getrusage(RUSAGE_CHILDREN, &usage);
	return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000LL +
	       (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000;
}

/* The pause after a poll that has used this much CPU time, both in ms. Pure. */
static int pause_after(long long cpu)
{
	long long pause = cpu * PAUSE_PER_CPU;

	if (pause < PAUSE_MS)
		return PAUSE_MS;
	return pause > PAUSE_MAX_MS ? PAUSE_MAX_MS : (int)pause;
}

int relocate_poll_until(struct relocation *relocation, poll_condition *is_done, int allowed_signals)
{
	long long end = deadline_now() + relocation->limit_ms;

	while (true) {
		long long now = deadline_now(), cpu = children_cpu_ms();
		char why[REASON_MAX];
		xmlDoc *reply = NULL;
		int r = 0;

		if (scheduler_ask(NULL, NULL, &reply, why) == 0) {
			/* Date each change midway between the last poll and this one. */
			service_moves_update(&relocation->record->services, reply,
				(relocation->last_poll + now) / 2);
			relocation->last_poll = now;
			migrations_update(&relocation->migrations, reply, relocation->output);
			r = is_done(relocation, reply);
			xmlFreeDoc(reply);
		}
		if (r != 0)
			return r < 0 ? r : 0;
		if (signal_count > allowed_signals)
			return -EINTR;
		if (deadline_now() > end)
			return -ETIMEDOUT;
		poll(NULL, 0, pause_after(children_cpu_ms() - cpu));
	}
}

const char *relocate_explain(int r)
{
	switch (r) {
	case -EINTR:
		return "interrupted";
	case -ETIMEDOUT:
		return "it took longer than --limit";
	case -ENOTCONN:
		return "clients are not served";
	case -ECOMM:
		return "pacemaker did not accept the change";
	default:
		return strerror(-r);
	}
}

void relocate_begin(struct relocation *relocation)
{
	struct relocation_record *record = relocation->record;

	plan_set_signal_handler(count_signal, 0);
	record->begun = time(NULL);
	record->asked = relocation->last_poll = deadline_now();
	service_moves_update(&record->services, record->services.document, record->asked);
}
