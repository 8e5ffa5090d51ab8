// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_stop_time: how the stop of a VM divides its timeout, on a fake clock. */
#define domain_ask_libvirt   stub_ask_libvirt
#define domain_get_condition stub_get_condition
#define process_signal       stub_signal
#define process_wait         stub_wait
#include "agents/domain/domain_power.c"

#include "base/cleanup.h"
#include "fake_clock.h"
#include "tap.h"

/* The times are in ms. */
static const struct row {
	const char *what;
	long timeout, patience;
	long spent;        /* by the earlier steps of the action */
	const char *obeys; /* the request or signal that ends qemu */
	long exit;         /* how long qemu then takes to exit */
	bool at_once, io_error, libvirt_hangs;
	int result;
	const char *events;
} rows[] = {
	{ "a VM that shuts down", 60000, .obeys = "shutdown", .exit = 3000,
		.result = DOMAIN_SHUT_DOWN, .events = "shutdown@0 end@3000" },
	{ "a VM is asked every 5 s, and destroyed when the reserve begins", 15000,
		.obeys = "destroy", .result = DOMAIN_DESTROYED,
		.events = "shutdown@0 shutdown@5000 shutdown@10000 destroy@12000 end@12000" },
	{ "shutdown_timeout ends the requests", 60000, 2000, .obeys = "destroy",
		.result = DOMAIN_DESTROYED, .events = "shutdown@0 destroy@2000 end@2000" },
	{ "a shutdown_timeout that is too long leaves the reserve", 6000, 90000, .obeys = "destroy",
		.result = DOMAIN_DESTROYED, .events = "shutdown@0 destroy@4000 end@4000" },
	{ "a libvirtd that hangs has a third of the reserve", 8000, .libvirt_hangs = true,
		.obeys = "TERM", .result = DOMAIN_KILLED,
		.events = "shutdown@0 shutdown@5000 destroy@6000 TERM@6400 end@6400" },
	{ "a qemu that never exits is waited for until a tenth of the timeout is left", 8000,
		.obeys = "nothing", .result = -ETIMEDOUT,
		.events = "shutdown@0 shutdown@5000 destroy@6000 TERM@6400 KILL@6666 end@7200" },
	{ "force_stop waits as long for it", 120000, .at_once = true, .obeys = "nothing",
		.result = -ETIMEDOUT, .events = "destroy@0 TERM@39500 KILL@65833 end@118500" },
	{ "a VM with an I/O error is not asked, and may exit in the reserve", 120000,
		.io_error = true, .obeys = "KILL", .exit = 50000, .result = DOMAIN_KILLED,
		.events = "destroy@0 TERM@39500 KILL@65833 end@115833" },
	{ "force_stop has the reserve if earlier steps took all other time", 120000,
		.spent = 105000, .at_once = true, .obeys = "destroy", .exit = 200,
		.result = DOMAIN_DESTROYED, .events = "destroy@105000 end@105200" },
	{ "SIGKILL is waited for after the reserve, too", 120000, .spent = 118500, .at_once = true,
		.obeys = "KILL", .exit = 50, .result = DOMAIN_KILLED,
		.events = "destroy@118500 TERM@118500 KILL@118500 end@118550" },
};

static const struct row *row;
static long long exits_at;
static char events[256];

static void record(const char *event)
{
	size_t used = strlen(events);

	snprintf(events + used, sizeof(events) - used, "%s%s@%lld", used ? " " : "", event,
		fake_clock_elapsed);
	if (exits_at == FOREVER && strcmp(event, row->obeys) == 0)
		exits_at = fake_clock_elapsed + row->exit;
}

int stub_ask_libvirt(struct domain *domain, const char *verb, const char *argument,
	const struct deadline *deadline, struct answer *ret)
{
	(void)domain;
	(void)argument;
	if (ret)
		*ret = (struct answer){ 0 };
	record(verb);
	return fake_clock_spend(deadline, row->libvirt_hangs ? FOREVER : 0);
}

enum domain_condition stub_get_condition(
	struct domain *domain, bool ask_libvirt, const struct deadline *deadline)
{
	(void)domain;
	(void)ask_libvirt;
	(void)deadline;
	return row->io_error ? DOMAIN_IO_ERROR : DOMAIN_RUNNING;
}

int stub_signal(const struct process *process, int signal)
{
	(void)process;
	record(signal == SIGKILL ? "KILL" : "TERM");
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
	for (row = rows; row < rows + ARRAY_SIZE(rows); row++) {
		struct deadline deadline = fake_clock_action(row->timeout);
		struct domain domain = { .process.pid = 1,
			.evidence = { .local = true, .process = 1 } };

		fake_clock_elapsed = row->spent;
		exits_at = FOREVER;
		events[0] = '\0';
		same(domain_end(&domain, &(struct domain_mirrors){ 0 }, "", row->at_once,
			     row->patience, &deadline),
			row->result, row->what);
		record("end");
		same_text(events, row->events, "... and when");
	}
	return done();
}
