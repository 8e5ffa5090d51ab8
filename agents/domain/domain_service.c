// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_service: checks that a service in the guest answers, and counts failed checks in the
 * state.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "domain.h"
#include "domain_condition.h"
#include "domain_find.h"
#include "domain_helper.h"
#include "domain_service.h"
#include "net/service.h"

/* How long after a failed check a starting guest is checked again, in ms. */
#define CHECK_INTERVAL 500

/* The key in the state: how many checks in a row have failed, and since when. */
#define KEY "unserved"

const char *domain_service_fault(const struct domain_service *service)
{
	struct service parsed;
	const char *why = NULL;

	if (service->probe)
		service_parse(service->probe, &parsed, &why);
	if (!why && service->text && (!service->probe || !parsed.http))
		why = "cannot be used with probe_text, which needs http://";
	return why;
}

bool domain_may_serve(enum domain_condition condition)
{
	return condition == DOMAIN_RUNNING || condition == DOMAIN_SILENT ||
	       condition == DOMAIN_FORGOTTEN;
}

static int check_address(const struct domain_service *service, const struct deadline *deadline,
	char *why, size_t size)
{
	struct service_answer expected = { (int)service->status, service->text };
	struct service parsed;
	const char *fault;
	char words[256];
	int r = service_parse(service->probe, &parsed, &fault);

	if (r < 0)
		snprintf(words, sizeof(words), "%s", fault);
	else
		r = service_ask(&parsed, &expected, deadline_within(deadline, service->timeout),
			words, sizeof(words));
	log_trace("probe of '%s': %s", service->probe, r < 0 ? words : "it answers");
	if (r < 0)
		snprintf(why, size, "'%.160s' %s", service->probe, words);
	return r;
}

static int run_script(const char *name, const struct deadline *deadline, char *why, size_t size)
{
	const char *argv[] = { name, NULL };
	struct child child = { .argv = argv };
	int r = child_run(&child, deadline);

	if (r == 0 && child.status == 0)
		return 0;
	child.output[strcspn(child.output, "\n")] = '\0';
	if (r == -ETIMEDOUT)
		snprintf(why, size, "script '%.160s' did not finish in time", name);
	else if (r < 0)
		snprintf(why, size, "script '%.160s' cannot be run: %s", name, strerror(-r));
	else
		snprintf(why, size, "script '%.160s' exited with %d%s%.128s", name, child.status,
			child.error[0] || child.output[0] ? ": " : "",
			child.error[0] ? child.error : child.output);
	return r < 0 ? r : -EBADMSG;
}

/* 0, or -errno and the reason in `why`. */
static int check_once(const struct domain_service *service, const struct deadline *deadline,
	char *why, size_t size)
{
	char name[PATH_MAX];
	const char *at = service->scripts;
	int r = service->probe ? check_address(service, deadline, why, size) : 0;

	for (size_t length; r == 0 && *(at += strspn(at, " ")); at += length) {
		length = strcspn(at, " ");
		snprintf(name, sizeof(name), "%.*s", (int)length, at);
		r = run_script(name, deadline, why, size);
	}
	return r;
}

int domain_await_service(struct domain *domain, const struct domain_service *service,
	const struct deadline *deadline)
{
	char why[512] = "", last[512];

	while (check_once(service, deadline, last, sizeof(last)) < 0) {
		struct deadline pause = deadline_slice(deadline, CHECK_INTERVAL);

		/* A check that the deadline cut short tells less than those before it. */
		if (!*why || deadline_left(deadline) > 0)
			memcpy(why, last, sizeof(why));
		if (domain_is_running(domain, deadline) == 0)
			return domain_fail(domain, -ESRCH, "%s", why);
		if (deadline_left(deadline) == 0)
			return domain_fail(domain, -ETIMEDOUT, "%s", why);
		deadline_poll(&pause, NULL, 0);
	}
	return 0;
}

/* Counts a failed check in the state, and fills `since` with the time of the first one in a row. */
static int count_failure(struct domain *domain, struct state *state)
{
	char known[48] = "", *since = known;
	long count = 0;

	if (state_get(state, KEY, known, sizeof(known)))
		count = strtol(known, &since, 10);
	if (count > 0 && *since == ' ')
		snprintf(domain->since, sizeof(domain->since), "%.23s", since + 1);
	else
		problem_time(time(NULL), domain->since);
	snprintf(known, sizeof(known), "%ld %s", ++count, domain->since);
	return state_set(state, KEY, known) < 0 ? -ENOSPC : (int)count;
}

/* After a good check: removes the count of failures. */
static void forget_failures(const char *name)
{
	struct state state;
	char known[48];

	state_load(&state, name);
	if (!state_get(&state, KEY, known, sizeof(known)))
		return;
	state_set(&state, KEY, NULL);
	state_save(&state);
}

int domain_check_service(struct domain *domain, const struct domain_service *service,
	const char *name, const struct deadline *deadline)
{
	char why[512], times[160] = "";
	struct state state;
	int count, r;

	if (check_once(service, deadline, why, sizeof(why)) == 0) {
		forget_failures(name);
		return 0;
	}
	domain_remember(domain, NULL, name); /* the guest whose failures are counted */
	state_load(&state, name);
	count = count_failure(domain, &state);
	r = count < 0 ? count : state_save(&state);
	if (r < 0) {
		/* A restart could not write the state either, and would end the guest for good. */
		snprintf(times, sizeof(times),
			", and the failures cannot be counted in " STATE_DIR " (%s)", strerror(-r));
		count = 1;
	} else if (count < service->failures) {
		snprintf(times, sizeof(times), ", %d of %ld times", count, service->failures);
	}
	domain_fail(domain, r, "does not serve since %s%s: %s", domain->since, times, why);
	return count;
}
