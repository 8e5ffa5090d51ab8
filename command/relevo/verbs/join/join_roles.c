// SPDX-License-Identifier: GPL-2.0-or-later
/* join_roles: a member keeps its role, because its VMs, replicas and services depend on it. */
#include "verbs/join/join_roles.h"

#include "balancing/served.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "guest/host_list.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"

static enum exit_code check_alone(char *const operands[])
{
	if (!join_options.alone && !operands[0])
		return cli_error(0, "relevo join HOST..., or --alone for a cluster of one host",
			"join needs the name of a host");
	if (!join_options.alone)
		return EXIT_OK;
	if (operands[0] || join_options.vote)
		return cli_error(0, "leave out --alone", "--alone takes no other host");
	if (join_options.bmc || join_options.fence || join_options.disk || join_options.watchdog ||
		join_options.watchdog_timeout)
		return cli_error(0, "give the fence devices when a second host joins",
			"a cluster of one host needs no fencing");
	return EXIT_OK;
}

enum exit_code join_check_role_options(char *const operands[])
{
	const char *role = join_options.role;

	if (role && strcmp(role, JOIN_ROLE_BALANCER) != 0)
		return cli_error(0, "--role=" JOIN_ROLE_BALANCER ", or leave it out for a VM host",
			"--role does not know '%s'", role);
	if (role && (join_options.spare || join_options.host_memory))
		return cli_error(
			0, "leave out --spare and --host-memory", "a director runs no VMs");
	return check_alone(operands);
}

static const xmlNode *find_member(const struct join *join, const struct join_host *host)
{
	return host->was_member ? cib_node_by_name(join->cib, host->name) : NULL;
}

/* A member without any role is one whose join was interrupted. */
static enum exit_code check_role_change(const struct join *join, const struct join_host *host)
{
	const xmlNode *node = find_member(join, host);
	const char *role = NULL;

	if (!node || !host->is_director)
		return EXIT_OK;
	if (host_list_is_director(node))
		role = host == join->quorum_host ? "a director" : NULL;
	else if (join_is_quorum_node(node))
		role = "a quorum node";
	else if (host_list_is_vm_host(node))
		role = "a VM host";
	if (!role)
		return EXIT_OK;
	return cli_error(0, arena_printf("relevo leave %s, and then join it again", host->name),
		"nothing was done: '%s' is %s, and a member cannot change its role", host->name,
		role);
}

/* A director has neither the key of libvirt's CA nor the VMs' files. */
static enum exit_code check_local_director(struct join *join)
{
	const struct words *named = words_split(join_names(join, JOIN_NAMED));

	cib_each_node (node, join->cib)
		if (cib_memory(node) >= 0 && !words_contain(named, xml_get(node, "uname")))
			return cli_error(0, arena_printf("run it on '%s'", xml_get(node, "uname")),
				"nothing was done: '%s' is a director, and cannot set up a VM host",
				join->self);
	return EXIT_OK;
}

enum exit_code join_assign_roles(struct join *join)
{
	bool names_vm_host = false;

	for (struct join_host *host = join->host; host < join->host + join->count; host++) {
		bool takes_option = host->is_named || (join->is_new_cluster && host == join->local);

		host->is_director = (join_options.role && takes_option) ||
				    host_list_is_director(find_member(join, host));
		host->runs_guests &= !host->is_director;
		names_vm_host |= host->is_named && host->runs_guests;
		if (check_role_change(join, host) != EXIT_OK)
			return EXIT_REFUSED;
	}
	/* Directors alone change nothing for VMs. */
	for (int i = 0; i < join->count && !names_vm_host; i++)
		join->host[i].runs_guests = false;
	return names_vm_host && join->local->is_director ? check_local_director(join) : EXIT_OK;
}

static void add_entry(struct words *xpaths, const xmlNode *member, const char *host)
{
	const xmlNode *list = member ? host_list_find(member) : NULL;

	if (list) /* the last entry of a list cannot be deleted */
		words_add(xpaths, arena_printf("%s[../../@id='%s' and count(../expression)>1]",
					  host_list_xpath(host), xml_get(list, "id")));
}

void join_plan_service_lists(struct join *join)
{
	const char *host = join->joining->name;
	struct words xpaths = { 0 };

	if (!join->is_replacement)
		return;
	served_each (service, join->cib) {
		if (!served_has_host(&service, host))
			continue;
		add_entry(&xpaths, service.balancer, host);
		for (int i = 0; i < service.addresses; i++)
			add_entry(&xpaths, service.address[i], host);
	}
	if (xpaths.count)
		plan_add_commands(&join->plan, join->self, edit_delete_each(&xpaths));
}

void join_describe_votes(const struct join *join)
{
	int votes = corosync_conf_count(join->conf) + join->has_qnetd;
	bool adds_director = false;

	for (int i = 0; i < join->count; i++)
		adds_director |= join->host[i].is_director && !join->host[i].was_member;
	if (adds_director && !join->is_new_cluster && votes > 2)
		printf("Each director has a vote: all VMs stop unless %d of the %d votes remain, also when a site is lost.\n",
			votes / 2 + 1, votes);
}

void join_describe_services(const struct join *join)
{
	struct words names = { 0 };

	if (!join->cib)
		return;
	served_each (service, join->cib)
		words_add(&names, service.name);
	if (names.count)
		printf("Afterwards the hosts of these services are updated, and a service that gets directors moves to them: %s\n",
			words_join(&names, " "));
}
