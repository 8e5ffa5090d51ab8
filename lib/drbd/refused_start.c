// SPDX-License-Identifier: GPL-2.0-or-later
/* refused_start: a cleanup would also erase the VM's history, which a migration may need. */
#include "refused_start.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"

#define RESET_SECONDS 20
#define NAME_SIZE     (DRBD_NAME_MAX + 16)

/* Pacemaker counts a failure only after the refusal, so the reset is repeated for this long. */
#define COUNT_DELAY_MS 15000

static bool has_current_data(const struct mirror *mirror)
{
	return drbd_has_data(&mirror->drbd) && !mirror->drbd.unverified;
}

static const char *name_record(const struct mirror *mirror, char ret[NAME_SIZE])
{
	snprintf(ret, NAME_SIZE, "refused-%.127s", mirror->resource);
	return ret;
}

void refused_start_record(const struct mirror *mirror)
{
	char name[NAME_SIZE], instant[24];
	struct state state;

	if (!pacemaker_is_caller() || has_current_data(mirror))
		return;
	state_load(&state, name_record(mirror, name));
	snprintf(instant, sizeof(instant), "%lld", deadline_now());
	state_set(&state, "at", instant);
	if (state_set(&state, "vm", getenv("OCF_RESOURCE_INSTANCE")) == 0)
		state_save(&state);
}

/* In a detached process. The next monitor does this again, unless the record is removed. */
static void reset_fail_count(void *name)
{
	struct deadline deadline = deadline_start(RESET_SECONDS * 1000L);
	char vm[256], attribute[300], instant[24] = "0";
	const char *argv[] = { "attrd_updater", "--name", attribute, "--delete", NULL };
	struct pacemaker_call call = { .argv = argv };
	long long began = deadline_now();
	struct state state;

	if (state_load(&state, name) < 0 || !state_get(&state, "vm", vm, sizeof(vm)))
		return;
	snprintf(attribute, sizeof(attribute), "fail-count-%s#start_0", vm);
	if (pacemaker_run(&call, &deadline, NULL) != PACEMAKER_DONE || state_load(&state, name) < 0)
		return;
	state_get(&state, "at", instant, sizeof(instant));
	if (began - strtoll(instant, NULL, 10) > COUNT_DELAY_MS)
		state_remove(name);
}

void refused_start_retry(const struct mirror *mirror)
{
	char name[NAME_SIZE];
	struct state state;

	if (has_current_data(mirror) && state_load(&state, name_record(mirror, name)) == 0)
		detached_run(reset_fail_count, name, RESET_SECONDS);
}
