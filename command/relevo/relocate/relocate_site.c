// SPDX-License-Identifier: GPL-2.0-or-later
/* relocate_site: resolves a site or node name to the nodes that services must leave. */
#include "relocate/relocate_site.h"

#include "cli/common.h"
#include "relocate/relocation.h"
#include "relocate/timed_constraints.h"

enum exit_code relocate_choose_site(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	const xmlNode *configuration =
		xml_child(xmlDocGetRootElement(relocation->cib), "configuration");
	char hint[NAME_LIST_MAX] = "";
	int count = 0, all = 0;

	for (int by_name = 0; by_name < 2 && !count; by_name++)
		xml_each (node, xml_child(configuration, "nodes"), "node") {
			all += !by_name;
			if (by_name)
				name_list_add(hint, "there are ", xml_get(node, "uname"));
			if (by_name ? !xml_is(node, "uname", name)
				    : strcmp(cib_site(node), name) != 0)
				continue;
			if (count == CLUSTER_NODES_MAX)
				return cli_error(0, NULL, "site '%s' has more than %d nodes", name,
					CLUSTER_NODES_MAX);
			relocation->constraints.nodes[count++] = xml_get(node, "uname");
		}
	if (!count)
		return cli_error(0, hint,
			"'%s' is not a node, and no node has the attribute site=%s", name, name);
	if (count == all)
		return cli_error(0, NULL, "site '%s' is the whole cluster", name);
	return EXIT_OK;
}
