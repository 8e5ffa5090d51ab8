// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo join: creates a cluster of this host and others, adds hosts, or replaces a dead host by
 * a newly installed one. Each step can be repeated, so the same command resumes an interrupted run.
 */
#include <sys/utsname.h>

#include "balancing/service_follow.h"
#include "base/file.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/activities/operation_state.h"
#include "cluster/constraints.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/session.h"
#include "guest/protection/second_network.h"
#include "ocf/param.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_corosync.h"
#include "verbs/join/join_disks.h"
#include "verbs/join/join_fence.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_hold.h"
#include "verbs/join/join_hosts.h"
#include "verbs/join/join_lists.h"
#include "verbs/join/join_network.h"
#include "verbs/join/join_nodes.h"
#include "verbs/join/join_operation.h"
#include "verbs/join/join_pool.h"
#include "verbs/join/join_roles.h"
#include "verbs/join/join_services.h"
#include "verbs/join/join_survey.h"
#include "verbs/join/join_watchdog.h"
#include "verbs/join/join_xen.h"
#include "verbs/subcommands.h"

#define UNAME_MS 15000

static const struct param rows[] = {
	{
		.name = "alone",
		.flag = &join_options.alone,
		.fallback = "false",
		.summary = "Create a cluster of this host alone, without failover or fencing.",
	},
	{
		.name = "role",
		.value_name = "balancer",
		.str = &join_options.role,
		.summary =
			"Make the hosts directors, which run the services of relevo serve and no "
			"VMs. In a new cluster it also applies to this host.",
	},
	{
		.name = "vote",
		.value_name = "[qnetd:]HOST",
		.str = &join_options.vote,
		.summary =
			"The host at a third site that provides quorum: HOST joins as a quorum node, and qnetd:HOST runs corosync-qnetd as a quorum device outside the cluster.",
	},
	{
		.name = "zone",
		.value_name = "NAME",
		.str = &join_options.zone,
		.summary = "The zone of the hosts, which run only the VMs of that zone. In a new "
			   "cluster it also applies to this host.",
	},
	{
		.name = "site",
		.value_name = "NAME",
		.str = &join_options.site,
		.summary = "The site of the hosts. Hosts at one site may fail together.",
	},
	{
		.name = "spare",
		.flag = &join_options.spare,
		.fallback = "false",
		.summary = "Use the hosts only for VMs that fit nowhere else in the zone.",
	},
	{
		.name = "no-spare",
		.flag = &join_options.no_spare,
		.fallback = "false",
		.summary = "Make spare hosts ordinary hosts again.",
	},
	{
		.name = "host-memory",
		.value_name = "SIZE",
		.str = &join_options.host_memory,
		.summary =
			"Memory for VMs on each of the hosts, and in a new cluster on this host. "
			"By default a host keeps 1/16 of its memory, and at least 1G, for itself.",
	},
	{
		.name = "bmc",
		.value_name = "HOST:ADDRESS,...",
		.str = &join_options.bmc,
		.summary = "Addresses of the hosts' BMCs, for fencing by IPMI or Redfish.",
	},
	{
		.name = "bmc-user",
		.value_name = "USER",
		.str = &join_options.bmc_user,
		.fallback = "cluster",
		.summary = "User name for the BMCs.",
	},
	{
		.name = "bmc-password-file",
		.value_name = "FILE",
		.path = &join_options.bmc_password,
		.summary = "File with the password for the BMCs, which only root may read.",
	},
	{
		.name = "fence",
		.value_name = "DEVICES",
		.str = &join_options.fence,
		.summary =
			"Other fence devices, such as PDUs: 'a: fence_apc ip=192.0.2.9 port=1; b: fence_apc ip=192.0.2.9 port=2'.",
	},
	{
		.name = "disk",
		.value_name = "DEVICE,...",
		.str = &join_options.disk,
		.summary =
			"Shared disks for SBD fencing, which also uses the hosts' watchdogs. Both sites must see the disks.",
	},
	{
		.name = "watchdog",
		.flag = &join_options.watchdog,
		.fallback = "false",
		.summary =
			"Add watchdog fencing (diskless SBD), so that a site that is lost with its BMC fails over. It needs a quorum node or quorum device. A host that stalls or loses quorum resets itself.",
	},
	{
		.name = "no-watchdog",
		.flag = &join_options.no_watchdog,
		.fallback = "false",
		.summary = "Remove watchdog fencing, or do without it.",
	},
	{
		.name = "watchdog-timeout",
		.value_name = "TIME",
		.ms = &join_options.watchdog_timeout,
		.summary = "Like --watchdog, for hosts that may stall longer than 10s. Each extra "
			   "second delays the failover of a lost site by two seconds.",
	},
	{
		.name = "network",
		.value_name = "wan|lan",
		.str = &join_options.network,
		.summary =
			"Corosync's timeouts. wan, the default of a new cluster, tolerates network pauses of 4 s. lan fails over up to 4 s sooner, but a pause of a second can stop all VMs.",
	},
	{
		.name = "replication",
		.value_name = "NETWORK",
		.str = &join_options.replication,
		.summary =
			"The network for new DRBD resources and for live migrations: one such as 10.1.0.0/24, names for that of the host names, or auto. With auto, the default, it is the second Corosync link, unless DRBD has a dedicated network already.",
	},
	{
		.name = "is-off",
		.flag = &join_options.is_off,
		.fallback = "false",
		.summary =
			"Confirm that the host to be replaced is powered off, if the cluster could not fence it.",
	},
	{
		.name = "overwrite",
		.value_name = "DEVICE,...",
		.str = &join_options.overwrite,
		.summary = "Disks of the joining host whose data may be destroyed.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* True if the local CIB has resources, or cannot be read. Such a cluster is never created again. */
static bool has_resources(void)
{
	size_t size;
	auto_free char *cib = file_text(JOIN_CIB, CLUSTER_CIB_MAX, &size);

	return cib ? strstr(cib, "<primitive ") != NULL : errno != ENOENT;
}

/* True if a list such as "a:192.0.2.21,b:192.0.2.22" has an entry for this name. */
static bool names_host(const char *list, const char *name)
{
	return list && strcasestr(list, arena_printf("%s:", name));
}

static bool has_marker(const struct join *join, const char *marker)
{
	return strncmp(join->old_conf, marker, strlen(marker)) == 0;
}

/* Finds this host's name and cluster. The distribution's default corosync.conf is no cluster. */
static void read_local_conf(struct join *join)
{
	struct utsname host;

	if (has_marker(join, JOIN_MARKER_NEW) && has_resources())
		join->old_conf += strlen(JOIN_MARKER_NEW); /* finished by hand */
	join->changes_network = has_marker(join, JOIN_MARKER_NETWORK);
	if (join->changes_network)
		join->old_conf += strlen(JOIN_MARKER_NETWORK);
	join->is_resumed = corosync_conf_is_unfinished(join->old_conf);
	join->is_new_cluster =
		has_marker(join, JOIN_MARKER_NEW) || join_is_default_conf(join->old_conf);
	if (!join->is_new_cluster) {
		join->self = session_self();
		join->members = corosync_conf_hosts(join->old_conf, join->member, PLAN_HOSTS);
		join->added = join_marker_parse(&(const char *){ join->old_conf });
		return;
	}
	uname(&host);
	/* The node's name has no domain, unless the user has typed it with one. */
	if (!names_host(join_options.bmc, host.nodename) &&
		!names_host(join_options.fence, host.nodename))
		host.nodename[strcspn(host.nodename, ".")] = '\0';
	join->self = arena_printf("%s", host.nodename);
}

static struct join_host *add_host(struct join *join, const char *name)
{
	struct join_host *host = &join->host[join->count++];

	*host = (struct join_host){ .name = name, .is_node = true, .runs_guests = true };
	return host;
}

static void mark_as_member(struct join_host *host, const struct corosync_node *member)
{
	host->name = member->name; /* as the cluster spells it */
	host->corosync = *member;
	host->was_member = true;
}

static bool is_online(const struct join *join, const char *name)
{
	return join->status && status_find_node(join->status, name).online;
}

/*
 * Adds the existing nodes. Nodes that were not named matter only if the configuration changes.
 * Whether qnetd moves, or needs new certificates, is known only when its host has answered.
 */
static enum exit_code add_existing_nodes(struct join *join)
{
	bool had_qdevice = join->members && corosync_conf_has_qdevice(join->old_conf), grows;
	bool needs_all, may_change_qnetd = join->by_qnetd && is_online(join, join->joining->name);

	corosync_nodes_name(join->member, join->members, join->document);
	for (int i = 0; i < join->members; i++) {
		struct join_host *host = join_find_host(join, join->member[i].name);

		if (!*join->member[i].name)
			return cli_error(0,
				"give each node there a name and a nodeid, on all hosts",
				"nothing was done: '" COROSYNC_CONF "' does not name its nodes");
		if (host && !host->is_node)
			return cli_error(0, "use a host outside the cluster, or first relevo leave",
				"nothing was done: '%s' is a node, and cannot run the cluster's qnetd",
				host->name);
		if (host)
			mark_as_member(host, &join->member[i]);
	}
	if (plan_check_hosts(join_count_nodes(join)) != EXIT_OK)
		return EXIT_REFUSED;
	join->has_qnetd = join->by_qnetd || had_qdevice;
	grows = join->is_resumed || (join->by_qnetd && !had_qdevice) ||
		join_count_nodes(join) > join->members;
	needs_all =
		grows || join->watchdog.is_chosen || join_options.network || join->changes_network;
	for (int i = 0; i < join->members; i++) {
		const char *name = join->member[i].name;
		struct join_host *host;

		if (join_find_host(join, name) ||
			!(needs_all || (may_change_qnetd && is_online(join, name))))
			continue;
		host = add_host(join, name);
		/* A change of the watchdog or of qnetd alone sets up nothing for VMs. */
		host->runs_guests = grows;
		mark_as_member(host, &join->member[i]);
	}
	return EXIT_OK;
}

/* True if an interrupted run was adding this host. */
static bool was_added(const struct join *join, const char *name)
{
	/* Its fence device is the last step. */
	return words_contain(&join->added, name) &&
	       !cib_find_primitive(join->cib, arena_printf("fence-%s", name));
}

static enum exit_code read_cluster(struct join *join)
{
	xmlDoc *monitor;

	plan_require_same_cluster(&join->plan);
	if (!session_read(&join->document, &monitor))
		return cli_error(0, "systemctl start corosync pacemaker", "nothing was done: %s",
			session_why());
	join->cib = xmlDocGetRootElement(join->document);
	join->status = monitor_status(monitor);
	return EXIT_OK;
}

/* Finds out which nodes are online, and whether the host to be replaced may still be running. */
static enum exit_code check_membership(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		struct node_status node = status_find_node(join->status, host->name);
		bool is_one_of_several;

		if (host == join->local && !node.online)
			return cli_error(0, "run it again when crm_mon -1 shows it online",
				"nothing was done: the cluster has not formed on '%s' yet",
				host->name);
		host->is_new = host->is_node && !node.online;
		if (!host->is_new || !host->was_member || was_added(join, host->name))
			continue;
		is_one_of_several =
			host->is_named && words_split(join_names(join, JOIN_NAMED))->count > 1;
		if (is_one_of_several || host != join->joining)
			return cli_error(0,
				arena_printf(
					is_one_of_several
						? "start it; if it was reinstalled, first run relevo join %s alone"
						: "start it; if it was reinstalled, relevo join %s adds it again",
					host->name),
				"nothing was done: '%s' is off, and part of the cluster",
				host->name);
		join->is_replacement = true;
		join->needs_confirmation = !node.element || node.unclean;
		if (join->needs_confirmation && !join_options.is_off)
			return cli_error(0,
				fence_has_watchdog(join->cib, host->name)
					? "wait until its watchdog has fenced it: relevo status"
					: arena_printf(
						  "stonith_admin --fence %s; or --is-off, if you have seen it",
						  host->name),
				"nothing was done: the cluster cannot know that '%s' is off",
				host->name);
	}
	return EXIT_OK;
}

static const char *describe_role(const struct join_host *host)
{
	if (host->runs_guests)
		return "runs guests";
	if (host->is_director)
		return "is a director, without guests";
	return host->is_node ? "is a quorum node, without guests" : "is the quorum device (qnetd)";
}

static void describe_hosts(struct join *join)
{
	const struct join_host *joining = join->joining;
	const struct words *new = words_split(join_names(join, JOIN_NEW_NAMED));
	const char *named = join_names(join, JOIN_NAMED);

	if (join->is_new_cluster && join_options.alone)
		printf("This host will be a cluster of its own, without failover or fencing:\n");
	else if (join->is_new_cluster)
		printf("These hosts will be a cluster: %s\n", join_names(join, JOIN_NODES));
	else if (join->is_replacement)
		printf("The cluster knows %s, which is off%s. It rejoins as a new installation:\n",
			joining->name, join->needs_confirmation ? ", as you have confirmed" : "");
	else if (new->count)
		printf("%s join%s the cluster of %s:\n", join_names(join, JOIN_NEW_NAMED),
			new->count == 1 ? "s" : "", join_names(join, JOIN_EXISTING));
	else
		printf("%s %s in the cluster. Missing parts will be set up:\n", named,
			strchr(named, ' ') ? "are" : "is");
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (!host->is_new && !(host == join->quorum_host && join->by_qnetd))
			continue;
		printf("  %-8s %s%s%s: %s\n", host->name, host->corosync.address[0],
			host->corosync.links > 1 ? ", and for the second Corosync link " : "",
			host->corosync.links > 1 ? host->corosync.address[1] : "",
			describe_role(host));
	}
	if (new->count && !join_options.alone)
		printf("  %-8s have each other's names in /etc/hosts, and no line for 127.0.1.1\n",
			"all");
}

static void describe_plan(struct join *join)
{
	describe_hosts(join);
	join_describe_nodes();
	join_describe_lists();
	join_describe_pool();
	join_describe_disks(join);
	join_describe_fencing(join);
	join_describe_xen(join->survey);
	join_describe_votes(join);
	join_describe_services(join);
	join_describe_network(join);
	join_describe_watchdog(join);
	if (join->is_new_cluster && !join->quorum_host && join->count > 2 && join->count % 2 == 0)
		puts("Without a quorum node or device (--vote), all VMs stop when half of the hosts are lost.");
	if (join->is_new_cluster && join->count == 2)
		printf("Without a quorum node or device (--vote), %s wins when the two hosts lose contact, and "
		       "the other one is fenced.\n",
			join->self);
}

static enum exit_code find_hosts(struct join *join)
{
	enum exit_code code;

	if (join_options.alone && !join->is_new_cluster && corosync_conf_count(join->old_conf) > 1)
		return cli_error(0, "relevo leave removes the other hosts",
			"nothing was done: '%s' is in a cluster with other hosts", join->self);
	code = add_existing_nodes(join);
	if (code != EXIT_OK)
		return code;
	if (!join->is_new_cluster)
		return check_membership(join);
	for (int i = 0; i < join->count; i++)
		join->host[i].is_new = join->host[i].is_node;
	return EXIT_OK;
}

/* Decides which node may run which VM. Each part builds on the CIB that the last one leaves. */
static enum exit_code check_placement(struct join *join)
{
	enum exit_code code;

	join_begin_future(join);
	code = survey_read(join);
	/* A certificate would make a quorum node with libvirt a VM host at the next join. */
	for (struct join_host *host = join->local + 1; host < join->host + join->count; host++)
		if (host->was_member && !host->is_new && join->survey->has_certificate &&
			!survey_find(join->survey, host->name)->is_vm_host)
			host->runs_guests = false;
	if (code == EXIT_OK)
		code = join_check_lists(join);
	if (code == EXIT_OK)
		code = join_check_nodes(join);
	if (code == EXIT_OK)
		code = join_check_hypervisors(join);
	if (code == EXIT_OK)
		code = join_check_disks(join);
	if (code == EXIT_OK)
		join_check_pool(join);
	return code;
}

static enum exit_code prepare_join(struct join *join)
{
	enum exit_code code = join->is_new_cluster ? EXIT_OK : read_cluster(join);

	if (code == EXIT_OK)
		code = find_hosts(join);
	if (code == EXIT_OK)
		code = join_choose_watchdog(join);
	if (code == EXIT_OK && join->watchdog.is_chosen) /* that concerns all nodes */
		code = find_hosts(join);
	if (code == EXIT_OK)
		code = join_assign_roles(join);
	if (code == EXIT_OK)
		code = join_read_hosts(join);
	if (code == EXIT_OK)
		code = join_write_corosync_conf(join);
	if (code == EXIT_OK)
		code = join_check_watchdog(join);
	if (code == EXIT_OK)
		code = check_placement(join);
	if (code == EXIT_OK)
		code = join_check_replication(join);
	return code == EXIT_OK ? join_check_fencing(join) : code;
}

/*
 * The administrator has seen that the host is off. Check once more, because confirming the fencing
 * starts its VMs elsewhere.
 */
static void plan_confirm_fencing(struct join *join)
{
	const char *name = join->joining->name;
	struct plan_step *check = plan_add_step(
		&join->plan, name, "relevo_check_not_member %s", join->local->corosync.address[0]);

	check->title = arena_printf("checking that the old %s is not running", name);
	check->is_urgent = true;
	plan_add_step(&join->plan, join->self, "stonith_admin --confirm %s", name)->no_rollback =
		true;
}

/* True if this partition lacks quorum, and gets back the vote of a host or of qnetd. One vote may
 * not suffice. */
static bool repairs_quorum(const struct join *join)
{
	char why[REASON_MAX];

	return !join->is_new_cluster && (join->is_replacement || join->by_qnetd) &&
	       cluster_check_quorum(why) < 0;
}

static enum exit_code make_plan(struct join *join)
{
	enum exit_code code;

	join->plan.hosts = join_names(join, JOIN_ALL);
	join->plan.operation = join_describe_operation(join);
	for (int i = 1; i < join->count; i++)
		if (join->host[i].is_node)
			plan_require_same_corosync_conf(&join->plan, join->host[i].name,
				reply_text(join->host[i].reply, "ring"));
	join_plan_holds(join);
	if (join->needs_confirmation)
		plan_confirm_fencing(join);
	join_plan_await_migrations(join);
	if (join->changes_network &&
		!join->is_new_cluster) /* other keys may not suit the timeouts */
		plan_add_step(&join->plan, join->self, "relevo_check_corosync_conf")->input =
			join->conf;
	join_plan_names(join);
	join_plan_lists(join);
	join_plan_service_lists(join);
	join_plan_fencing_files(join);
	join_plan_services(join);
	join_plan_xen(join);
	join_plan_disks(join);
	if (!join->is_new_cluster && *join_names(join, JOIN_SITES))
		plan_add_step(
			&join->plan, join_names(join, JOIN_SITES), "relevo_find_inactive_replica")
			->shows_output = true;
	join_plan_await_migrations(join); /* the steps so far may have taken minutes */
	join_plan_watchdog_before(join);
	join_plan_corosync(join);
	join_plan_fencing(join);
	join_plan_notifications(join);
	/* A drill may cut the power next, which would leave an empty password file. */
	plan_add_step(&join->plan, join->plan.hosts, "sync --file-system /etc");
	code = join_plan_watchdog_after(join);
	join_plan_pool(join);
	if (repairs_quorum(join))
		plan_waive_quorum(&join->plan);
	/* This comes last, so that a host can be replaced while qnetd is down. */
	if (join->has_qnetd)
		plan_add_step(&join->plan, join_names(join, JOIN_NODES), "relevo_await_device_vote")
			->title = "waiting for the vote of qnetd on each host";
	return code;
}

static enum exit_code check_new_name(const struct join *join, const char *name)
{
	if (!*name || strpbrk(name, "@ \t\n"))
		return cli_error(0, "relevo join b --vote=qnetd:c",
			"give the host name alone, without a user");
	if (strchr(name, ','))
		return cli_error(0, "separate hosts by spaces", "'%s' is not a host name", name);
	if (host_name_equal(name, join->self))
		return cli_error(0,
			"run it on a cluster node, or on the first host of a new cluster",
			"'%s' cannot join itself", name);
	if (join_find_host(join, name))
		return cli_error(0, "name each host once", "'%s' is named twice", name);
	return EXIT_OK;
}

static const char *ask_uname(const struct join *join, const char *host)
{
	return arena_own(host_run(join->self, host, shell_command("uname -n"), UNAME_MS, NULL));
}

/*
 * The member that the user means, or else the name as it is. A new host may differ from a member
 * only by its domain, so both names must then lead to the same host.
 */
static const char *spell_member(const struct join *join, const char *name)
{
	struct words members = { 0 };
	const char *own, *other;
	int found;

	for (int i = 0; i < join->members; i++)
		words_add(&members, join->member[i].name);
	found = host_lookup(&members, name);
	if (found < 0)
		return name;
	if (host_name_equal(members.word[found], name))
		return members.word[found];
	own = ask_uname(join, name);
	other = ask_uname(join, members.word[found]);
	return own && other && strcmp(own, other) == 0 ? members.word[found] : name;
}

static enum exit_code add_named_hosts(struct join *join, char *const names[])
{
	const char *vote = join_options.vote;
	int count = 0;

	join->by_qnetd = vote && strncmp(vote, "qnetd:", 6) == 0;
	vote = join->by_qnetd ? vote + 6 : vote;
	while (names[count])
		count++;
	if (plan_check_hosts(1 + count + (vote && !join->by_qnetd)) != EXIT_OK)
		return EXIT_REFUSED;
	join->local = add_host(join, join->self);
	join->local->is_named = join_options.alone;
	join->joining = join_options.alone ? join->local : join->local + 1;
	for (int i = 0; i < count; i++) {
		const char *name = spell_member(join, names[i]);

		if (check_new_name(join, name) != EXIT_OK)
			return EXIT_REFUSED;
		add_host(join, name)->is_named = true;
	}
	if (!vote)
		return EXIT_OK;
	vote = spell_member(join, vote);
	if (check_new_name(join, vote) != EXIT_OK)
		return EXIT_REFUSED;
	join->quorum_host = add_host(join, vote);
	join->quorum_host->runs_guests = false;
	join->quorum_host->is_node = !join->by_qnetd;
	return EXIT_OK;
}

/* Resources that prefer the replaced host do not fail back by themselves. */
static void report_failback(const struct join *join)
{
	const char *host = join->joining->name;
	char names[NAME_LIST_MAX] = "";
	bool mirrors = false;

	cib_each_primitive (primitive, join->cib) {
		const char *home = constraints_home(primitive);

		mirrors |= cib_kind(primitive) == KIND_MIRROR;
		if (home && host_name_equal(home, host) && !cib_is_agent(primitive, fence_agents))
			name_list_add(names, "", xml_get(primitive, "id"));
	}
	if (mirrors)
		cli_report(
			"cluster", "the replicas on %s start now, and are then synchronised", host);
	cli_report("cluster",
		"once relevo status reports No problems, test the fencing of the new host: relevo drill cut %s --really",
		host);
	if (*names)
		cli_report("cluster",
			"these belong on %s: %s. relevo move --home %smoves them back", host, names,
			mirrors ? "waits for the resync, and " : "");
}

/*
 * A fence device that answers may still fail to cut the power. Suggest testing it now, while the
 * host runs nothing.
 */
static void report_result(struct join *join)
{
	const char *name = join->joining->name;

	if (join_options.alone) {
		cli_report("cluster",
			"%s is a cluster of one host, without failover (relevo join HOST adds another)",
			name);
		return;
	}
	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_named || (join->is_new_cluster && join->host[i].is_node))
			cli_report("cluster", "%s has joined", join->host[i].name);
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (join->is_new_cluster && host->is_node)
			cli_report("cluster",
				"to test the fencing of '%s', shut down any VMs there, and run on '%s': relevo drill cut %s --really",
				host->name, host == join->local ? name : join->self, host->name);
	}
	if (join->is_replacement)
		report_failback(join);
	if (join->watchdog.is_chosen && join->watchdog.change.wanted)
		cli_report("cluster",
			"to test watchdog fencing: relevo drill watchdog %s --really, then relevo drill blackout %s --really",
			name, name);
	join_warn_of_site_loss(join);
}

static enum exit_code run_join(char *const operands[])
{
	static struct join join;
	const char *network = join_options.network;
	enum exit_code code;
	char *conf;

	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	if (network && strcmp(network, "wan") != 0 && strcmp(network, "lan") != 0)
		return cli_error(0, "choose wan or lan", "--network does not know '%s'", network);
	if (join_options.replication && !second_network_is_valid(join_options.replication))
		return cli_error(0, "a network such as 10.1.0.0/24, or names, or auto",
			"--replication does not know '%s'", join_options.replication);
	if (join_check_role_options(operands) != EXIT_OK || join_check_node_options() != EXIT_OK)
		return EXIT_REFUSED;
	conf = corosync_conf_load();
	if (!conf && errno != ENOENT)
		return cli_error(errno, NULL, "cannot read '" COROSYNC_CONF "'");
	join.old_conf = conf ? arena_own(conf) : "";
	read_local_conf(&join);
	join.plan = (struct plan){ .subject = "cluster", .self = join.self };
	plan_require_same_corosync_conf(&join.plan, join.self, conf);
	code = add_named_hosts(&join, operands);
	if (code == EXIT_OK)
		code = prepare_join(&join);
	if (code == EXIT_OK)
		code = make_plan(&join);
	if (code == EXIT_OK) {
		if (!plan_options.print)
			describe_plan(&join);
		code = plan_execute(&join.plan);
		if (code == EXIT_OK && !plan_options.print)
			report_result(&join);
		if (code == EXIT_PROBLEM && join.watchdog.restarts)
			watchdog_warn_unfinished();
		if (code == EXIT_OK)
			code = services_follow_hosts();
	}
	join_remove_typed_passwords();
	return code;
}

static const struct argument_help argument_help[] = {
	{ "HOST",
		"The name of a host to add, change or replace. A host is replaced alone. Only the first host gets DRBD replicas." },
	{ 0 },
};

const struct subcommand join_subcommand = {
	.name = "join",
	.operands = "[HOST...]",
	.least = 0,
	.most = INT_MAX,
	.summary = "Create a cluster, add hosts, or replace a failed host",
	.text = "Sets up Corosync, the quorum node or quorum device, Pacemaker's options and "
		"libvirt's certificates for live migration, and checks each fence device. A "
		"cluster created with crm or pcs is only extended. Watchdog fencing can also "
		"be added to a running cluster: resources keep running while Pacemaker "
		"restarts. --watchdog also lengthens timeouts that a short network pause would "
		"exceed, unless --network=lan was chosen.\n"
		"A new host runs no VM until it has the VM's definition, storage, networks and a "
		"suitable CPU. The command copies the definitions of the host's zone, checks the "
		"rest, and names each VM that is left out. Repeat it after a repair, or to "
		"change the zone, site, spare role or memory of a member.\n"
		"A reinstalled host gets its configuration from the surviving host, and its "
		"DRBD replicas are synchronised while the VMs run. Replicas on replaced "
		"disks, and replicas removed by relevo leave, are rebuilt in the same way.\n"
		"Run the command on the first host, or on a surviving one. All hosts need the "
		"packages, and root must be able to log in to the others by ssh. It shows "
		"the plan and asks for confirmation. After an interruption, run the same "
		"command again to resume.",
	.arguments = argument_help,
	.examples = "relevo join b --vote=qnetd:c\n"
		    "relevo join b --bmc=a:192.0.2.21,b:192.0.2.22 --bmc-password-file=/root/bmc\n"
		    "relevo join h2 h3 h4 --vote=q --watchdog\n"
		    "relevo join d3 --zone=dmz --spare\n"
		    "relevo join lb1 lb2 --role=balancer\n"
		    "relevo join --alone\n"
		    "relevo join b --watchdog --print\n",
	.exit_status[EXIT_OK] = "The hosts are in the cluster.",
	.exit_status[EXIT_PROBLEM] = "A step failed. Run the same command again to resume.",
	.options = rows,
	.run = run_join,
};
