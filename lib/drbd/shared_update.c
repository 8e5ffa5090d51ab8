// SPDX-License-Identifier: GPL-2.0-or-later
/* shared_update: reads the nodes' attributes, and the membership from the status section. */
#include "shared_update.h"

#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"

const char *shared_update_version(const xmlNode *cib, const char *name)
{
	const xmlNode *node = cib_node_by_name(cib, name);

	return node ? cib_option(node, "instance_attributes", SHARED_UPDATE_ATTRIBUTE) : NULL;
}

bool shared_update_allows_peer(const xmlNode *cib, const char *name)
{
	return cib_score(shared_update_version(cib, name)) >= 1;
}

bool shared_update_is_allowed(const xmlNode *cib)
{
	cib_each_of_agent (mirror, cib, mirror_agents)
		if (cib_clone(mirror) && cib_is_promotable(cib_clone(mirror)))
			return false;
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		if (!shared_update_has_joined(cib, name) && !shared_update_allows_peer(cib, name))
			return false;
	}
	return shared_update_sums_agree(cib);
}

/* The CIB has the feature set of the oldest node, which is the DC. */
bool shared_update_sums_agree(const xmlNode *cib)
{
	if (cib_has_feature_set(cib, 3, 19, 5))
		return true;
	xml_each (state, xml_child(cib, "status"), "node_state") {
		const char *version = cib_option(xml_child(state, "transient_attributes"),
			"instance_attributes", "#feature-set");

		if (version && strverscmp(version, "3.19.5") >= 0)
			return false;
	}
	return true;
}

int shared_update_margin(const xmlNode *cib)
{
	return cib_count_nodes(cib) / 2 + 1;
}

bool shared_update_has_joined(const xmlNode *cib, const char *name)
{
	xml_each (state, xml_child(cib, "status"), "node_state")
		if (xml_is(state, "uname", name))
			return cib_node_has_state(state, "in_ccm", "true") &&
			       xml_is(state, "join", "member");
	return false;
}
