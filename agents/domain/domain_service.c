// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain_service: checks that a service in the guest answers, and counts failed checks in the
 * state.
 */
#include <errno.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/cleanup.h"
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
/* Of a watched service: a checksum of the check that it has passed, and the end of its boot. */
#define KEY_SERVED "served"
#define KEY_BOOT   "boots-until"
/* In a state of its own, which outlasts the stop: when the check has failed the monitor. */
#define KEY_FAILED "failed"

/* In ms: how long a guest may boot, how soon a restart follows a failure, and one call of libvirt.
 */
#define BOOT_TIME    300000
#define RESTART_TIME 600000
#define NOTE_TIMEOUT 3000

const char *domain_service_fault(const struct domain_service *service)
{
	struct service parsed;
	const char *why = NULL;

	/* A mere connection would pass for a check of the page. */
	if (service->probe && strncmp(service->probe, "https://", strlen("https://")) == 0)
		return "cannot use https (tcp://ADDRESS:443 checks that its port is open)";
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

bool domain_service_is_watched(const struct domain_service *service)
{
	return service->mode == DOMAIN_PROBE_WATCH && (service->probe || *service->scripts);
}

/* FNV-1a of all that defines the check; never 0. */
static long long sum_check(const struct domain_service *service)
{
	const char *const texts[] = { service->probe, service->text, service->scripts };
	uint32_t sum = 2166136261U ^ (uint32_t)service->status;

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		for (const char *c = texts[i]; c && *c; c++)
			sum = (sum ^ (unsigned char)*c) * 16777619U;
	return sum + 1LL;
}

static const char *name_failure(const char *name, char ret[NAME_MAX])
{
	snprintf(ret, NAME_MAX, "%s.unserved", name);
	return ret;
}

static void note_failure(const char *name)
{
	char record[NAME_MAX];
	struct state state;

	state_load(&state, name_failure(name, record));
	state_set_number(&state, KEY_FAILED, deadline_now());
	state_save(&state);
}

void domain_service_note_start(const struct domain_service *service, const char *name)
{
	char record[NAME_MAX];
	struct state state;
	long long failed;

	if (service->mode != DOMAIN_PROBE_WATCH)
		return;
	state_load(&state, name_failure(name, record));
	failed = state_get_number(&state, KEY_FAILED);
	state_remove(record);
	if (state_load(&state, name) < 0)
		return;
	if (failed && deadline_now() - failed < RESTART_TIME)
		state_set_number(&state, KEY_BOOT, 0);
	else
		state_set_number(&state, KEY_BOOT, deadline_now() + BOOT_TIME);
	state_set_number(&state, KEY_SERVED, 0);
	state_save_changes(&state);
}

void domain_service_send(struct domain *domain, const struct domain_service *service,
	const char *name, const struct deadline *deadline)
{
	struct state state;
	long long boot_left;
	char note[48];

	if (!domain_service_is_watched(service))
		return;
	state_load(&state, name);
	boot_left = state_get_number(&state, KEY_BOOT) - deadline_now();
	snprintf(note, sizeof(note), "%lld %lld", state_get_number(&state, KEY_SERVED),
		boot_left > 0 ? boot_left : 0);
	domain_ask_libvirt(domain, "put-note", note, deadline_within(deadline, NOTE_TIMEOUT), NULL);
}

void domain_service_receive(struct domain *domain, const struct domain_service *service,
	const char *name, const struct deadline *deadline)
{
	struct answer note;
	struct state state;
	long long boot_left;
	char *rest;

	if (!domain_service_is_watched(service) ||
		domain_ask_libvirt(domain, "take-note", "", deadline_within(deadline, NOTE_TIMEOUT),
			&note) != 0 ||
		state_load(&state, name) < 0)
		return;
	state_set_number(&state, KEY_SERVED, strtoll(note.text, &rest, 10));
	boot_left = strtoll(rest, NULL, 10);
	if (boot_left > 0 && boot_left <= BOOT_TIME)
		state_set_number(&state, KEY_BOOT, deadline_now() + boot_left);
	state_save_changes(&state);
}

void domain_service_excuse(const struct domain_service *service, const char *name)
{
	struct state state;

	if (domain_service_is_watched(service) && state_load(&state, name) == 0 &&
		state_set(&state, KEY, NULL) == 0)
		state_save_changes(&state);
}

/* After a good check: removes the count of failures. A later failure is not part of the boot. */
static void note_answer(const struct domain_service *service, const char *name)
{
	struct state state;

	if (state_load(&state, name) < 0)
		return;
	state_set(&state, KEY, NULL);
	if (domain_service_is_watched(service)) {
		state_set_number(&state, KEY_SERVED, sum_check(service));
		state_set_number(&state, KEY_BOOT, 0);
	}
	state_save_changes(&state);
}

/*
 * Records a failed check in the state, and fills `since` with the time of the first one in a row.
 * How many have counted, or -errno. One that does not count resets the number.
 */
static int count_failure(struct domain *domain, struct state *state, bool counts, bool *ret_is_new)
{
	char known[48] = "", *since;
	long count;
	int r;

	state_get(state, KEY, known, sizeof(known));
	count = strtol(known, &since, 10);
	*ret_is_new = *since != ' ';
	if (*ret_is_new)
		problem_time(time(NULL), domain->since);
	else
		snprintf(domain->since, sizeof(domain->since), "%.23s", since + 1);
	count = counts ? count + 1 : 0;
	snprintf(known, sizeof(known), "%ld %s", count, domain->since);
	r = state_set(state, KEY, known) < 0 ? -ENOSPC : state_save_changes(state);
	return r < 0 ? r : (int)count;
}

enum domain_service_result domain_check_service(struct domain *domain,
	const struct domain_service *service, const char *name, bool is_excused,
	const struct deadline *deadline)
{
	bool is_watched = domain_service_is_watched(service), has_served, is_new;
	char why[512], times[160] = "";
	struct state state;
	int count;

	if (check_once(service, deadline, why, sizeof(why)) == 0) {
		note_answer(service, name);
		return DOMAIN_SERVICE_GOOD;
	}
	state_load(&state, name);
	has_served = !is_watched || state_get_number(&state, KEY_SERVED) == sum_check(service);
	if (!has_served && deadline_now() < state_get_number(&state, KEY_BOOT))
		return DOMAIN_SERVICE_GOOD;
	domain_remember(domain, NULL, name); /* the guest whose failures are counted */
	state_load(&state, name);
	count = count_failure(domain, &state, has_served && !(is_watched && is_excused), &is_new);
	if (count < 0) {
		/* A restart could not write the state either, and would end the guest for good. */
		snprintf(times, sizeof(times),
			", and the failures cannot be counted in " STATE_DIR " (%s)",
			strerror(-count));
		count = 1;
		is_new = true;
	} else if (count == 0) {
		snprintf(times, sizeof(times), ", while its host has a fault");
	} else if (count < service->failures) {
		snprintf(times, sizeof(times), ", %d of %ld times", count, service->failures);
	}
	if (has_served)
		domain_fail(domain, 0, "does not serve since %s%s: %s", domain->since, times, why);
	else
		domain_fail(domain, 0, "has not answered since the VM started: %s", why);
	if (!has_served || count < service->failures)
		return is_new ? DOMAIN_SERVICE_NEWLY_DOWN : DOMAIN_SERVICE_DOWN;
	if (is_watched)
		note_failure(name);
	return DOMAIN_SERVICE_FAILED;
}
