// SPDX-License-Identifier: GPL-2.0-or-later
/* single_node: a remote node can take over resources too, and by a ticket another cluster. */
#include "single_node.h"

#include "base/xml.h"
#include "cib.h"

bool cib_has_single_node(const xmlNode *cib)
{
	return cib_count_nodes(cib) == 1 && !cib_next_of_agent(cib, remote_agents, NULL) &&
	       !xml_child(xml_child(cib_configuration(cib), "constraints"), "rsc_ticket");
}
