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

/* The time that is left is shared with other work of the action. */
#define TIME_PART 3

struct replicator_record {
	char name[300];
	struct process process;
	bool is_alive;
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
	state_get(&state, "store", ret->store, sizeof(ret->store));
	state_get(&state, "problem", ret->problem, sizeof(ret->problem));
	if (ret->is_alive && state_get(&state, "expires", text, sizeof(text)) &&
		value_integer(text, &expiry) == 0 && deadline_now() / 1000 > expiry)
		snprintf(ret->problem, sizeof(ret->problem),
			"the replicator (process %d) is stopped, or its write to the store hangs",
			(int)ret->process.pid);
	return true;
}

int domain_firmware_restore(
	struct domain *domain, const char *store, const char *file, const struct deadline *deadline)
{
	const char *const fields[] = { "restore", store, file, NULL };
	int r = domain_run_helper(
		domain, "firmware", fields, deadline_within_part(deadline, TIME_PART), NULL);

	return r < 0 ? domain_fail(domain, r, "firmware store '%s': %s", store, domain->why) : 0;
}

bool domain_firmware_is_replicated(const char *store, const char *name)
{
	struct replicator_record record;

	return read_record(name, &record) && record.is_alive && !*record.problem &&
	       strcmp(record.store, store) == 0;
}

int domain_firmware_replicate(
	struct domain *domain, const char *store, const char *name, const struct deadline *deadline)
{
	struct replicator_record record;
	bool had_record = read_record(name, &record);

	if (!record.is_alive || strcmp(record.store, store) != 0) {
		char qemu[PROCESS_TEXT_MAX];
		const char *const fields[] = { "replicate", store, domain->name,
			process_format(&domain->process, qemu), record.name, NULL };
		int r;

		if (had_record && !record.is_alive)
			log_line(LOG_WARNING, "restarts the firmware replicator of guest '%s'",
				domain->name);
		domain_firmware_stop(domain, NULL, name, deadline);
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

void domain_firmware_stop(const struct domain *domain, const char *except, const char *name,
	const struct deadline *deadline)
{
	struct replicator_record record;
	int r;

	if (!read_record(name, &record) || (except && strcmp(record.store, except) == 0))
		return;
	r = process_signal(&record.process, SIGTERM);
	if (r == 0)
		r = process_wait(&record.process, deadline_within_part(deadline, TIME_PART));
	if (r < 0)
		process_signal(&record.process, SIGKILL);
	read_record(name, &record);
	if (r < 0 || *record.problem)
		log_line(LOG_WARNING,
			"the firmware store of guest '%s' may lack its last changes: %s",
			domain->name, r < 0 ? "the replicator did not finish" : record.problem);
	state_remove(record.name);
}
