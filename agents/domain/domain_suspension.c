// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_suspension: ends a VM whose I/O DRBD has suspended for lack of data. */
#include "domain_suspension.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <syslog.h>
#include <unistd.h>

#include "base/child.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/process.h"
#include "domain_condition.h"
#include "domain_mirrors.h"
#include "domain_promotion.h"

/* How often DRBD is checked during an action on the peer's data, in ms. */
#define WATCH_INTERVAL 1000

struct data_watch {
	struct domain domain;
	struct domain_mirrors mirrors;
	struct deadline deadline;
	struct process agent;
};

static bool run_xl(const struct domain *domain, const char *verb, const struct deadline *deadline)
{
	char id[16];
	const char *argv[] = { "xl", verb, id, NULL };
	struct child child = { .argv = argv, .guard = domain->guard };

	snprintf(id, sizeof(id), "%d", domain->xen);
	return child_run(&child, deadline) == 0 && child.status == 0;
}

/* True if the VM executes nothing any more. Neither way waits for its pending I/O. */
static bool halt_guest(const struct domain *domain, const struct deadline *deadline)
{
	if (domain->evidence.in_xen)
		return run_xl(domain, "pause", deadline);
	return domain->process.pid && process_signal(&domain->process, SIGKILL) == 0;
}

bool domain_release_suspended(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline)
{
	struct deadline slice = deadline_part(deadline, 3);
	struct domain_mirrors blocking;

	if (!domain_mirrors_find_blocking(&blocking, domain, mirrors, &slice) ||
		!halt_guest(domain, &slice))
		return false;
	log_line(LOG_WARNING, "halted guest '%s', because DRBD has no UpToDate disk for its I/O",
		domain->name);
	domain_abandon_io(domain, &blocking, &slice);
	return true;
}

/* In a detached process, until the agent exits. */
static void watch_data(void *data)
{
	struct data_watch *watch = data;
	const struct deadline *deadline = &watch->deadline;
	struct domain *domain = &watch->domain;

	domain->guard = NULL;
	do {
		if (domain_is_running(domain, deadline_within(deadline, WATCH_INTERVAL)) == 1 &&
			domain_release_suspended(domain, &watch->mirrors, deadline) &&
			domain->evidence.in_xen)
			run_xl(domain, "destroy", deadline); /* Xen has only paused it */
	} while (deadline_left(deadline) > 0 &&
		 process_wait(&watch->agent, deadline_within(deadline, WATCH_INTERVAL)) ==
			 -ETIMEDOUT);
}

void domain_watch_borrowed_data(const struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline)
{
	struct data_watch watch = { .domain = *domain, .deadline = *deadline };

	domain_mirrors_recall(&watch.mirrors, mirrors, name);
	if (domain_borrows_data(&watch.domain, &watch.mirrors, deadline) &&
		process_look(getpid(), &watch.agent) == 0)
		detached_run(watch_data, &watch, deadline_left(deadline) / 1000 + 1);
}
