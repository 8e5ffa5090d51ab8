// SPDX-License-Identifier: GPL-2.0-or-later
/* plan_cluster: turns the cluster's state into the hosts of a plan. */
#include "remote/plan_cluster.h"

#include <libxml/xpath.h>

#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "remote/cib_edits.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"

enum exit_code plan_refuse_saved_cib(void)
{
	return plan_options.print ? EXIT_OK : session_require_live();
}

enum exit_code plan_query_cluster(struct cluster_query *ret)
{
	char why[REASON_MAX];
	int r;

	*ret = (struct cluster_query){ 0 };
	if (plan_refuse_saved_cib() != EXIT_OK)
		return EXIT_REFUSED;
	r = cluster_query_state(ret, why);
	if (r < 0)
		return cli_error(0,
			r == -ETIMEDOUT ? "--timeout=60s gives it more time" : cluster_hint(r),
			"%s", why);
	return EXIT_OK;
}

const char *plan_host_list(const struct cluster_state *cluster, node_set nodes)
{
	struct words names = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i))
			words_add(&names, cluster->node[i].name);
	return words_join(&names, " ");
}

enum exit_code plan_check_hosts(int count)
{
	if (count <= CLUSTER_HOSTS_MAX)
		return EXIT_OK;
	return cli_error(0, "use crm or pcs for a larger cluster",
		"nothing was done: this concerns %d hosts, and relevo handles at most %d", count,
		CLUSTER_HOSTS_MAX);
}

enum exit_code plan_check_host_count(node_set nodes)
{
	return plan_check_hosts(node_set_count(nodes));
}

void plan_require_same_corosync_conf(struct plan *plan, const char *hosts, const char *conf)
{
	struct plan_check *check = plan_add_check(
		plan, hosts, "the cluster has changed", shell_command("relevo_check_same_conf"));

	check->input = arena_printf("%s\n", conf);
	check->needs_locks = true;
}

void plan_require_same_values(struct plan *plan, const xmlNode *cib,
	const struct words *expressions, const char *difference)
{
	const char *all = arena_printf("concat(%s,'')", words_join(expressions, ",' ',"));
	xmlXPathContext *context = xmlXPathNewContext(cib->doc);
	xmlXPathObject *values = xmlXPathEval((const xmlChar *)all, context);

	plan_add_check(plan, plan->self, "the cluster has changed",
		shell_command("relevo_check_same_cib %s %s",
			arena_printf("/cib/configuration/nodes[%s='%s']", all,
				values ? (const char *)values->stringval : ""),
			difference))
		->needs_locks = true;
	xmlXPathFreeObject(values);
	xmlXPathFreeContext(context);
}

void plan_require_same_node(struct plan *plan, const xmlNode *cib, const char *node)
{
	const char *values[] = { "count(//primitive)",
		arena_printf("count(//constraints//*[@node='%s' or @value='%s'])", node, node),
		arena_printf("count(//node_state[@uname='%s'][@crmd='online' or @crmd>0])", node) };

	plan_require_same_values(plan, cib, &(struct words){ values, ARRAY_SIZE(values) },
		arena_printf("'%s' has started or stopped, or has other resources", node));
}

/*
 * From Pacemaker 3.0.2 on the new name overrides the old one. The old one is written all the same,
 * because a node with 3.0.0 can join such a cluster, and knows no other.
 */
struct commands plan_set_fencing(const xmlDoc *cib, bool is_enabled)
{
	const char *old = "stonith-enabled", *value = is_enabled ? "true" : "false";
	const char *name =
		cib ? cib_fencing_option(xmlDocGetRootElement(cib), CIB_FENCING_ENABLED) : old;
	struct commands commands = edit_cluster_option(old, value);

	if (strcmp(name, old) != 0)
		shell_append(&commands, edit_cluster_option(name, value));
	return commands;
}
