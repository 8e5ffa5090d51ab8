// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_firmware: the helper `firmware` does the work. A healthy monitor only reads its record. */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "base/background.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "base/value.h"
#include "domain.h"
#include "domain_firmware.h"
#include "domain_helper.h"
#include "domain_settings.h"

/* The time that is left is shared with other work of the action. */
#define TIME_PART 3

struct replicator_record {
	char name[300];
	struct process process;
	bool is_alive;
	bool is_outdated; /* of release 0.19.0, whose replicator also saves incomplete files */
	bool is_finished; /* the VM has ended, and nothing is left to save */
	bool is_deferred; /* the last save has failed, and the next start here tries again */
	char store[PATH_MAX], problem[REASON_MAX];
};

/* Returns false if there is no record. */
static bool read_record(const char *name, struct replicator_record *ret)
{
	struct state state;
	char text[24];
	long expiry;

	*ret = (struct replicator_record){ .is_alive = false };
	snprintf(ret->name, sizeof(ret->name), "%s.replicator", name);
	if (background_load(ret->name, &state, &ret->process) < 0)
		return false;
	ret->is_alive = process_alive(&ret->process);
	ret->is_outdated = !state_get(&state, "qemu", text, sizeof(text));
	ret->is_deferred = state_get(&state, "deferred", text, sizeof(text));
	ret->is_finished = state_get(&state, "finished", text, sizeof(text));
	state_get(&state, "store", ret->store, sizeof(ret->store));
	state_get(&state, "problem", ret->problem, sizeof(ret->problem));
	if (ret->is_alive && state_get(&state, "expires", text, sizeof(text)) &&
		value_integer(text, &expiry) == 0 && deadline_now() / 1000 > expiry)
		snprintf(ret->problem, sizeof(ret->problem),
			"the replicator (process %d) is stopped, or its write to the store hangs",
			(int)ret->process.pid);
	return true;
}

/* Pacemaker logs standard error, and someone who runs the agent by hand sees it. */
static void warn(const struct domain *domain, const char *what, const char *why)
{
	log_line(LOG_WARNING, "the firmware store of guest '%s'%s: %s", domain->name, what, why);
	fprintf(stderr, "the firmware store of guest '%s'%s: %s\n", domain->name, what, why);
}

/* A store that is no longer this VM's may be another one's by now. */
static bool may_save(const struct replicator_record *record)
{
	return !record->is_finished && !record->is_outdated && guest.firmware_store &&
	       strcmp(record->store, guest.firmware_store) == 0;
}

/* Does the last save in place of the replicator. Returns true if another attempt may succeed. */
static bool save_last_changes(const struct domain *domain, const char *name,
	struct replicator_record *record, const struct deadline *deadline)
{
	const char *const fields[] = { "finish", record->store, record->name, NULL };
	struct domain copy = *domain; /* whose reason is left alone */
	int r = domain_run_helper(
		&copy, "firmware", fields, deadline_within_part(deadline, TIME_PART), NULL);

	read_record(name, record);
	if (r < 0)
		snprintf(record->problem, sizeof(record->problem), "%.500s", copy.why);
	return r < 0 && !record->is_finished;
}

int domain_firmware_restore(struct domain *domain, const char *store, const char *file,
	const char *name, const struct deadline *deadline)
{
	const char *const fields[] = { "restore", store, file, NULL };
	struct answer answer;
	char *rest = answer.text, *warning;
	struct replicator_record record;
	int r;

	if (read_record(name, &record) && may_save(&record)) {
		save_last_changes(domain, name, &record, deadline);
		if (*record.problem)
			warn(domain, " may lack its last changes", record.problem);
	}
	r = domain_run_helper(
		domain, "firmware", fields, deadline_within_part(deadline, TIME_PART), &answer);
	if (r < 0)
		return domain_fail(domain, r, "firmware store '%s': %s", store, domain->why);
	state_remove(record.name);
	strsep(&rest, "\t");
	while ((warning = strsep(&rest, "\t")))
		if (*warning)
			warn(domain, "", warning);
	return 0;
}

static bool is_serving(const struct replicator_record *record, const char *store)
{
	return record->is_alive && !record->is_outdated && strcmp(record->store, store) == 0;
}

bool domain_firmware_is_replicated(const char *store, const char *name)
{
	struct replicator_record record;

	return read_record(name, &record) && is_serving(&record, store) && !*record.problem;
}

int domain_firmware_replicate(
	struct domain *domain, const char *store, const char *name, const struct deadline *deadline)
{
	struct replicator_record record;
	bool had_record = read_record(name, &record);

	if (!is_serving(&record, store)) {
		char qemu[PROCESS_TEXT_MAX];
		const char *const fields[] = { "replicate", store, domain->name,
			process_format(&domain->process, qemu), record.name, NULL };
		int r;

		if (had_record && !record.is_alive && !record.is_finished && !record.is_deferred)
			log_line(LOG_WARNING, "restarts the firmware replicator of guest '%s'",
				domain->name);
		domain_firmware_stop(domain, store, name, deadline);
		/* Not SIGTERM, at which it would save whatever the file has. */
		if (record.is_alive && record.is_outdated)
			process_signal(&record.process, SIGKILL);
		r = domain_run_helper(domain, "firmware", fields,
			deadline_within_part(deadline, TIME_PART), NULL);
		if (r < 0)
			return r;
		read_record(name, &record);
	}
	if (!record.is_alive)
		return domain_fail(domain, -ESRCH, "the replicator has exited");
	return *record.problem ? domain_fail(domain, -EIO, "%s", record.problem) : 0;
}

/* Ends the replicator, and reads what it has left in its record. */
static void end_replicator(
	const char *name, struct replicator_record *record, const struct deadline *deadline)
{
	bool was_alive = record->is_alive;
	int r = process_signal(&record->process, SIGTERM);

	if (r == 0)
		r = process_wait(&record->process, deadline_within_part(deadline, TIME_PART));
	if (r < 0)
		process_signal(&record->process, SIGKILL);
	read_record(name, record);
	if (r < 0)
		snprintf(record->problem, sizeof(record->problem), "the replicator did not finish");
	else if (!was_alive && record->is_outdated && !*record->problem)
		snprintf(record->problem, sizeof(record->problem), "the replicator had exited");
}

static void defer_save(const struct replicator_record *record)
{
	struct state state;

	if (state_load(&state, record->name) < 0 || state_set(&state, "deferred", "yes") < 0 ||
		state_save(&state) < 0)
		state_remove(record->name);
}

void domain_firmware_stop(const struct domain *domain, const char *except, const char *name,
	const struct deadline *deadline)
{
	struct replicator_record record;

	if (!read_record(name, &record) || (except && strcmp(record.store, except) == 0))
		return;
	/* By now the VM may run on another node, which a start would rule out. */
	if (record.is_deferred && may_save(&record))
		return;
	end_replicator(name, &record, deadline);
	if (may_save(&record) && save_last_changes(domain, name, &record, deadline))
		defer_save(&record);
	else
		state_remove(record.name);
	if (*record.problem)
		warn(domain, " may lack its last changes", record.problem);
}
