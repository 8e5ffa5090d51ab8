// SPDX-License-Identifier: GPL-2.0-or-later
/* refused_start: a cleanup would also erase the VM's history, which a migration may need. */
#include "refused_start.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"

#define RESET_SECONDS 20

static bool has_current_data(const struct mirror *mirror)
{
	return drbd_has_data(&mirror->drbd) && !mirror->drbd.unverified;
}

static int load_record(const struct mirror *mirror, struct state *ret)
{
	char name[DRBD_NAME_MAX + 16];

	snprintf(name, sizeof(name), "refused-%.127s", mirror->resource);
	return state_load(ret, name);
}

void refused_start_record(const struct mirror *mirror)
{
	struct state state;

	if (!pacemaker_is_caller() || has_current_data(mirror))
		return;
	load_record(mirror, &state);
	if (state_set(&state, "vm", getenv("OCF_RESOURCE_INSTANCE")) == 0)
		state_save_changes(&state);
}

/* In a detached process. After a failure the next monitor tries again. */
static void reset_fail_count(void *data)
{
	const struct state *state = data;
	struct deadline deadline = deadline_start(RESET_SECONDS * 1000L);
	char vm[256] = "", attribute[300];
	const char *argv[] = { "attrd_updater", "--name", attribute, "--delete", NULL };
	struct pacemaker_call call = { .argv = argv };

	state_get(state, "vm", vm, sizeof(vm));
	snprintf(attribute, sizeof(attribute), "fail-count-%s#start_0", vm);
	if (pacemaker_run(&call, &deadline, NULL) == PACEMAKER_DONE)
		unlink(state->path);
}

void refused_start_retry(const struct mirror *mirror)
{
	struct state state;

	if (has_current_data(mirror) && load_record(mirror, &state) == 0)
		detached_run(reset_fail_count, &state, RESET_SECONDS);
}
