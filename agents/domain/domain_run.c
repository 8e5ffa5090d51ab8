// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_run: its key is in the VM's state, so a stop removes it. */
#include "domain_run.h"

#include <string.h>
#include <syslog.h>

#include "base/log.h"
#include "base/state.h"
#include "cib/run_record.h"
#include "domain_settings.h"

#define RUN_KEY  "run" /* "recorded" or "due" */
#define CIB_PART 8     /* the record may take an eighth of the time that is left */

void domain_run_record(const struct call *call)
{
	const struct deadline part = deadline_part(&call->deadline, CIB_PART);
	const char *resource = run_record_resource();
	char progress[16] = "", why[REASON_MAX];
	struct state state;
	int r;

	if (!resource)
		return;
	if (call->recurring && state_load(&state, call->state) == 0)
		state_get(&state, RUN_KEY, progress, sizeof(progress));
	if (strcmp(progress, "recorded") == 0)
		return;
	r = run_record_renew(resource, guest.snapshot != NULL, &part, why);
	if (r < 0 && !*progress)
		log_line(LOG_WARNING, "cannot mark any saved memory of '%s' as outdated: %s",
			resource, why);
	if (state_load(&state, call->state) == 0 &&
		state_set(&state, RUN_KEY, r < 0 ? "due" : "recorded") == 0)
		state_save_changes(&state);
}
