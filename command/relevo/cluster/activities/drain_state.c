// SPDX-License-Identifier: GPL-2.0-or-later
/* drain_state: finds and removes the constraints of a drained node in the CIB. */
#include "cluster/activities/drain_state.h"

#include "cli/common.h"
#include "cluster/cluster_tools.h"

const xmlNode *next_location(const xmlDoc *cib, const char *prefix, const xmlNode *last)
{
	const xmlNode *configuration = xml_child(xmlDocGetRootElement(cib), "configuration");
	const xmlNode *next =
		last ? xml_next(last, "rsc_location")
		     : xml_child(xml_child(configuration, "constraints"), "rsc_location");

	while (next && strncmp(xml_get(next, "id"), prefix, strlen(prefix)) != 0)
		next = xml_next(next, "rsc_location");
	return next;
}

const xmlNode *drain_next_constraint(const xmlDoc *cib, const xmlNode *last)
{
	return next_location(cib, DRAIN_HOME_PREFIX, last);
}

int drain_remove_constraints(const struct deadline *deadline, char why[REASON_MAX])
{
	static const char xpath[] =
		"/cib/configuration/constraints/rsc_location[starts-with(@id,'" DRAIN_PREFIX "')]";

	return cluster_delete_all(xpath, deadline, why);
}
