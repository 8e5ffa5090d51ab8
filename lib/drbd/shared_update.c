// SPDX-License-Identifier: GPL-2.0-or-later
/* shared_update: reads the membership from the status section. */
#include "shared_update.h"

#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "drbd/cib_nodes.h"

/* The CIB has the feature set of the oldest node, which is the DC. */
bool constraint_may_share(const xmlNode *cib)
{
	bool has_old_node = !cib_has_feature_set(cib, 3, 19, 5);
	int in_ring = 0;

	xml_each (state, xml_child(cib, "status"), "node_state") {
		const char *version = cib_option(xml_child(state, "transient_attributes"),
			"instance_attributes", "#feature-set");
		bool is_in_ring = cib_node_has_state(state, "in_ccm", "true");

		in_ring += is_in_ring;
		if (is_in_ring && !xml_is(state, "join", "member"))
			return false;
		if (has_old_node && version && strverscmp(version, "3.19.5") >= 0)
			return false;
	}
	return in_ring <= 2;
}
