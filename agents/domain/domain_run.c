// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_run: its key is in the VM's state, so a stop or a refused start removes it. */
#include "domain_run.h"

#include <errno.h>
#include <syslog.h>

#include "base/log.h"
#include "base/state.h"
#include "cib/run_record.h"
#include "domain_settings.h"

#define RUN_KEY  "run-record"
#define CIB_PART 8 /* the record may take an eighth of the time that is left */

enum renewal { RENEWAL_DONE, RENEWAL_DUE, RENEWAL_FAILED };

static void note_renewal(const char *name, enum renewal renewal)
{
	struct state state;

	if (state_load(&state, name) == 0 && state_set_number(&state, RUN_KEY, renewal) == 0)
		state_save_changes(&state);
}

void domain_run_begin(const char *name)
{
	note_renewal(name, RENEWAL_DUE);
}

void domain_run_record(const char *name, const struct deadline *deadline)
{
	const struct deadline part = deadline_part(deadline, CIB_PART);
	const char *resource = agent_record_resource();
	char why[REASON_MAX];
	struct state state;
	int r;

	if (!resource || state_load(&state, name) < 0 ||
		state_get_number(&state, RUN_KEY) == RENEWAL_DONE)
		return;
	r = run_record_renew(resource, guest.snapshot != NULL, &part, why);
	if (r < 0 && state_get_number(&state, RUN_KEY) == RENEWAL_DUE)
		log_line(LOG_WARNING,
			"cannot mark any saved memory of '%s' as outdated: %s (remove any .state file that an earlier stop has left of it, on all nodes)",
			resource, why);
	/* A lasting error, such as a denied access, must not burden the monitors of other VMs. */
	if (!guest.snapshot && r != -EAGAIN && r != -ETIMEDOUT)
		r = 0;
	note_renewal(name, r < 0 ? RENEWAL_FAILED : RENEWAL_DONE);
}
