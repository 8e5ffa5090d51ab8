// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_upkeep: starts no program if the CIB needs no change. */
#include "cib_upkeep.h"

#include <stdio.h>
#include <strings.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/constraint_lookup.h"
#include "cib_change.h"
#include "drbd/failover_marker.h"
#include "drbd/shared_update.h"
#include "helpers/starts/start_preference.h"

static int run_change(const char *const argv[], const char *what, const struct deadline *deadline)
{
	struct pacemaker_call call = { .argv = argv };
	int r = cib_change(&call, deadline);

	if (r < 0)
		log_line(LOG_WARNING, "cannot change %s in the CIB: %s", what, call.why);
	return r;
}

void upkeep_declare_version(const xmlNode *cib, const char *node, const struct deadline *deadline)
{
	const char *const argv[] = { "crm_attribute", "--type", "nodes", "--node", node, "--name",
		SHARED_UPDATE_ATTRIBUTE, "--update", SHARED_UPDATE_VERSION, NULL };

	if (!shared_update_version(cib, node))
		run_change(argv, SHARED_UPDATE_ATTRIBUTE, deadline);
}

int upkeep_delete_preference(const char *node, const struct deadline *deadline)
{
	char path[512];
	const char *const argv[] = { "cibadmin", "--delete", "--xpath", path, NULL };

	snprintf(path, sizeof(path),
		"/cib/configuration/constraints/rsc_location[starts-with(@id,'" CONSTRAINT_EARLY_START
		"') and @node='%s']",
		node);
	return run_change(argv, "a start preference", deadline);
}

void upkeep_end_preferences(const xmlNode *cib, const char *node, const struct deadline *deadline)
{
	for (const xmlNode *at = NULL; (at = start_preference_next(cib, at));) {
		const char *owner = xml_get(at, "node");
		bool is_own = strcasecmp(owner, node) == 0;
		struct deadline now = deadline_in(0);
		/* Held during the deletion, so that no new constraint is deleted in its place. */
		auto_close int lock = is_own ? state_lock(FAILOVER_PREFERENCE_LOCK, &now) : -1;

		if (is_own ? lock >= 0 : !shared_update_has_joined(cib, owner))
			upkeep_delete_preference(owner, deadline);
	}
}
