// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join: makes a cluster of this host and another one, adds one, or takes one in again that died and
 * is empty. All of it can be typed twice: what was cut off goes on.
 */
#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cib/fence_devices.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "net/prefix.h"
#include "ocf/param.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_corosync.h"
#include "verbs/join/join_disks.h"
#include "verbs/join/join_fence.h"
#include "verbs/join/join_hosts.h"
#include "verbs/join/join_services.h"
#include "verbs/join/join_watchdog.h"
#include "verbs/subcommands.h"

#define CIB_MAX (64 << 20)

static const struct param rows[] = {
	{
		.name = "vote",
		.str = &join_options.vote,
		.summary =
			"The host at a third place that gives the third vote: c, a node of the cluster, or "
			"qnetd:c, which is in none and runs corosync-qnetd.",
	},
	{
		.name = "bmc",
		.str = &join_options.bmc,
		.summary = "Addresses of the hosts' BMCs: a:192.0.2.21,b:192.0.2.22.",
	},
	{
		.name = "bmc-user",
		.str = &join_options.bmc_user,
		.fallback = "cluster",
		.summary = "Their user.",
	},
	{
		.name = "bmc-password-file",
		.path = &join_options.bmc_password,
		.summary = "A file with the password of that user.",
	},
	{
		.name = "fence",
		.str = &join_options.fence,
		.summary =
			"Other fence devices, such as switched sockets: 'a: fence_apc ip=192.0.2.9 port=1; "
			"b: fence_apc ip=192.0.2.9 port=2'.",
	},
	{
		.name = "disk",
		.str = &join_options.disk,
		.summary =
			"Disks that both sites see, with commas between: sbd fences by them and the hosts' "
			"watchdogs.",
	},
	{
		.name = "watchdog",
		.flag = &join_options.watchdog,
		.fallback = "false",
		.summary =
			"Add watchdog fencing (sbd without disks), so that a site that is lost with its BMC "
			"fails over. It needs a third vote. A host that stalls or loses quorum resets itself.",
	},
	{
		.name = "no-watchdog",
		.flag = &join_options.no_watchdog,
		.fallback = "false",
		.summary = "Remove watchdog fencing, or do without it.",
	},
	{
		.name = "watchdog-timeout",
		.ms = &join_options.watchdog_timeout,
		.summary =
			"Like --watchdog, for hosts that may stall longer than 10s. Each second adds two to "
			"the failover of a lost site.",
	},
	{
		.name = "is-off",
		.flag = &join_options.is_off,
		.fallback = "false",
		.summary =
			"You have seen that the host which is replaced does not run any more, though the "
			"cluster cannot know.",
	},
	{
		.name = "overwrite",
		.str = &join_options.overwrite,
		.summary =
			"Disks of the host that comes whose content may be lost: /dev/sdb,/dev/sdc.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* True if the cluster here has resources, or nobody can tell: it is never made anew. */
static bool has_services(void)
{
	size_t size;
	auto_free char *cib = file_text(JOIN_CIB, CIB_MAX, &size);

	return cib ? strstr(cib, "<primitive ") != NULL : errno != ENOENT;
}

/* This host's name and the ring that it has: NULL conf for none but that of the distribution. */
static void read_own(struct join *join, const struct deadline *deadline)
{
	struct corosync_node hosts[PLAN_HOSTS];
	struct prefix prefix;
	struct utsname host;
	int count;

	join->old = corosync_conf_load();
	if (!join->old)
		join->old = strdup("");
	if (strncmp(join->old, JOIN_FRESH, strlen(JOIN_FRESH)) == 0 && has_services())
		memmove(join->old, join->old + strlen(JOIN_FRESH),
			strlen(join->old + strlen(JOIN_FRESH)) + 1); /* it was finished by hand */
	count = corosync_conf_hosts(join->old, hosts, PLAN_HOSTS);
	join->is_resumed = strncmp(join->old, JOIN_ADDED, strlen(JOIN_ADDED) - 1) == 0;
	join->is_fresh =
		strncmp(join->old, JOIN_FRESH, strlen(JOIN_FRESH)) == 0 || count == 0 ||
		(prefix_parse(hosts[0].address[0], &prefix) == 0 && prefix_loopback(&prefix));
	if (!join->is_fresh) {
		cluster_own_name(join->self, deadline);
		return;
	}
	uname(&host);
	snprintf(join->self, sizeof(join->self), "%.*s", (int)strcspn(host.nodename, "."),
		host.nodename);
}

static struct join_host *add_host(struct join *join, const char *name)
{
	struct join_host *host = &join->host[join->count++];

	*host = (struct join_host){ .name = name, .in_ring = true, .is_site = true };
	return host;
}

static bool has_host(const struct corosync_node ring[], int count, const char *name)
{
	for (int i = 0; i < count; i++)
		if (host_name_equal(ring[i].name, name))
			return true;
	return false;
}

/* The hosts that the ring has; those that this is not about matter only if it changes. */
static void take_ring(struct join *join)
{
	struct corosync_node ring[PLAN_HOSTS];
	int count = join->is_fresh ? 0 : corosync_conf_hosts(join->old, ring, PLAN_HOSTS);
	bool had_vote = count && corosync_conf_has_qdevice(join->old), grows;

	corosync_nodes_name(ring, count, join->cib);
	join->has_qnetd = join->by_qnetd || had_vote;
	grows = join->is_resumed || !has_host(ring, count, join->there->name) ||
		(join->by_qnetd ? !had_vote
				: join->vote && !has_host(ring, count, join->vote->name));
	for (int i = 0; i < count; i++) {
		struct join_host *host = join->host, *end = host + join->count;

		while (host < end && !host_name_equal(host->name, ring[i].name))
			host++;
		if (host == end &&
			(!(grows || join->watchdog.is_chosen) || join->count == PLAN_HOSTS))
			continue;
		if (host == end) {
			host = add_host(join, arena_printf("%s", ring[i].name));
			host->is_site =
				grows; /* for the watchdog alone it gets nothing of a site */
		}
		host->name = arena_printf("%s", ring[i].name); /* as the cluster spells it */
		host->ring = ring[i];
		host->was_known = true;
	}
}

/* True if a call that was cut off was adding this host. */
static bool was_added(const struct join *join, const char *name)
{
	size_t length = strlen(JOIN_ADDED);
	auto_free char *names = NULL;

	if (!join->is_resumed || join->is_fresh ||
		cib_find_primitive(xmlDocGetRootElement(join->cib), arena_printf("fence-%s", name)))
		return false; /* it got its fence device last */
	names = strndup(join->old + length, strcspn(join->old + length, "\n"));
	return value_has_word(names, name, strlen(name));
}

static enum exit_code read_cluster(struct join *join, const struct deadline *deadline)
{
	char why[REASON_MAX];

	if (cluster_read(CLUSTER_CIB, deadline, &join->cib, why) == 0 &&
		cluster_read(CLUSTER_MONITOR, deadline, &join->monitor, why) == 0)
		return EXIT_OK;
	return cli_error(0, "systemctl start corosync pacemaker", "nothing was done: %s", why);
}

/* Who of them is there, and whether the one that comes may still run as it was. */
static enum exit_code look_at_hosts(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		const xmlNode *node = monitor_find_node(join->monitor, host->name);
		bool online = xml_is(node, "online", "true");

		if (host == join->here && !online)
			return cli_error(0, "type it again when crm_mon -1 shows it online",
				"nothing was done: the cluster has not come together on '%s' yet",
				host->name);
		host->is_new = host->in_ring && !online;
		if (!host->is_new || !host->was_known || was_added(join, host->name))
			continue;
		if (host != join->there)
			return cli_error(0,
				arena_printf("relevo join %s takes it in again", host->name),
				"nothing was done: '%s' is off, and part of the cluster",
				host->name);
		join->is_dead = true;
		join->may_run = !node || !xml_is(node, "unclean", "false");
		if (join->may_run && !join_options.is_off)
			return cli_error(0,
				fence_has_watchdog(xmlDocGetRootElement(join->cib), host->name)
					? "wait until its watchdog has fenced it: relevo status"
					: arena_printf(
						  "stonith_admin --fence %s; or --is-off, if you have seen it",
						  host->name),
				"nothing was done: the cluster cannot know that '%s' is off",
				host->name);
	}
	return EXIT_OK;
}

static void describe(struct join *join)
{
	const struct join_host *there = join->there;

	if (join->is_fresh)
		printf("These hosts will be a cluster: %s\n", join_names(join, JOIN_RING));
	else if (join->is_dead)
		printf("The cluster knows %s, which is off%s. It comes back empty:\n", there->name,
			join->may_run ? ", as you say" : "");
	else if (there->is_new)
		printf("%s comes into the cluster of %s:\n", there->name,
			join_names(join, JOIN_OLD));
	else
		printf("%s is in the cluster. What is missing is made:\n", there->name);
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (!host->is_new && !(host == join->vote && join->by_qnetd))
			continue;
		printf("  %-8s %s%s%s: %s\n", host->name, host->ring.address[0],
			host->ring.links > 1 ? ", and for the ring's second link " : "",
			host->ring.links > 1 ? host->ring.address[1] : "",
			host->is_site   ? "runs guests"
			: host->in_ring ? "has a vote, and no guest"
					: "gives the third vote, by qnetd");
	}
	if (join->is_fresh || there->is_new)
		printf("  %-8s have each other's names in /etc/hosts, and no line for 127.0.1.1\n",
			"all");
	join_describe_disks(join);
	join_describe_fencing(join);
	join_describe_watchdog(join);
	if (join->is_fresh && !join->vote)
		printf("Without a third vote (--vote) %s wins when the two lose sight of each other, and "
		       "the other one is switched off.\n",
			join->self);
}

static enum exit_code find_hosts(struct join *join)
{
	take_ring(join);
	if (!join->is_fresh)
		return look_at_hosts(join);
	for (int i = 0; i < join->count; i++)
		join->host[i].is_new = join->host[i].in_ring;
	return EXIT_OK;
}

static enum exit_code prepare(struct join *join, const struct deadline *deadline)
{
	enum exit_code code = join->is_fresh ? EXIT_OK : read_cluster(join, deadline);

	if (code == EXIT_OK)
		code = find_hosts(join);
	if (code == EXIT_OK)
		code = join_choose_watchdog(join);
	if (code == EXIT_OK && join->watchdog.is_chosen) /* then all nodes are concerned */
		code = find_hosts(join);
	if (code == EXIT_OK)
		code = join_read_hosts(join, deadline);
	if (code == EXIT_OK)
		code = join_write_corosync_conf(join);
	if (code == EXIT_OK)
		code = join_check_watchdog(join);
	if (code == EXIT_OK)
		code = join_check_disks(join);
	return code == EXIT_OK ? join_check_fencing(join) : code;
}

/* Somebody has seen that it is off. It is asked once more, as guests start elsewhere then. */
static void plan_confirm(struct join *join)
{
	const char *name = join->there->name;

	plan_add_step(&join->plan, name, "relevo_check_not_member %s", join->here->ring.address[0])
		->title = arena_printf("%s does not run as it was", name);
	plan_add_step(&join->plan, join->self, "stonith_admin --confirm %s", name)->no_rollback =
		true;
}

static enum exit_code make_plan(struct join *join)
{
	join->plan.hosts = join_names(join, JOIN_ALL);
	if (join->may_run)
		plan_confirm(join);
	join_plan_names(join);
	join_plan_fencing_files(join);
	join_plan_services(join);
	join_plan_disks(join);
	join_plan_watchdog_before(join);
	join_plan_corosync(join);
	join_plan_fencing(join);
	/* A drill may cut the power next, and an empty password file would outlast it. */
	plan_add_step(&join->plan, join->plan.hosts, "sync --file-system /etc");
	return join_plan_watchdog_after(join);
}

static enum exit_code name_hosts(struct join *join, const char *other)
{
	const char *vote = join_options.vote;

	join->by_qnetd = vote && strncmp(vote, "qnetd:", 6) == 0;
	vote = join->by_qnetd ? vote + 6 : vote;
	if (!*other || strchr(other, '@') || (vote && (!*vote || strchr(vote, '@'))))
		return cli_error(0, "relevo join b --vote=qnetd:c",
			"a host is named by its name alone, without a user");
	add_host(join, join->self);
	add_host(join, other);
	join->here = &join->host[0];
	join->there = &join->host[1];
	if (vote) {
		join->vote = add_host(join, vote);
		join->vote->is_site = false;
		join->vote->in_ring = !join->by_qnetd;
	}
	if (host_name_equal(other, join->self) || (vote && host_name_equal(vote, other)) ||
		(vote && host_name_equal(vote, join->self)))
		return cli_error(0, "type it on a host that stays or is the first",
			"'%s' cannot join itself",
			host_name_equal(other, join->self) ? other : vote);
	return EXIT_OK;
}

/* What would rather run on the host that was replaced stays where it has gone. */
static void tell_way_home(const struct join *join)
{
	const char *host = join->there->name;
	char names[NAME_LIST_MAX] = "";
	bool mirrors = false;

	cib_each_primitive (one, xmlDocGetRootElement(join->cib)) {
		const char *home = constraints_home(one);

		mirrors |= cib_kind(one) == KIND_MIRROR;
		if (home && host_name_equal(home, host) && !cib_is_agent(one, fence_agents))
			name_list_add(names, "", xml_get(one, "id"));
	}
	if (mirrors)
		cli_report("cluster", "mirrors on %s start now, and are then filled", host);
	cli_report("cluster",
		"once relevo status says No problems, try the fencing of the new host: relevo drill cut %s --really",
		host);
	if (*names)
		cli_report("cluster",
			"these belong on %s: %s. relevo move --home %sbrings them back", host,
			names, mirrors ? "waits for the mirrors, and " : "");
}

/* A device that answers may still fail to switch. That costs least while nothing runs there. */
static void tell_end(struct join *join)
{
	const char *name = join->there->name;

	for (int i = 0; i < join->count; i++)
		if (&join->host[i] == join->there || (join->is_fresh && join->host[i].in_ring))
			cli_report("cluster", "%s is in it", join->host[i].name);
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (join->is_fresh && host->in_ring)
			cli_report("cluster",
				"to try the fencing of '%s', shut down its guests, and type on '%s': relevo drill cut %s --really",
				host->name, host == join->here ? name : join->self, host->name);
	}
	if (join->is_dead)
		tell_way_home(join);
	if (join->watchdog.is_chosen && join->watchdog.change.wanted)
		cli_report("cluster",
			"to try watchdog fencing: relevo drill watchdog %s --really, then relevo drill blackout %s --really",
			name, name);
	join_warn_of_site_loss(join);
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct join join;
	enum exit_code code;

	if (cluster_from_file())
		return cli_error(0, "unset CIB_file CIB_shadow",
			"it needs the running cluster, and pacemaker's tools are set to a file");
	read_own(&join, deadline);
	join.plan = (struct plan){ .subject = "cluster", .self = join.self };
	code = name_hosts(&join, operands[0]);
	if (code == EXIT_OK)
		code = prepare(&join, deadline);
	if (code == EXIT_OK)
		code = make_plan(&join);
	if (code == EXIT_OK) {
		if (!plan_options.print)
			describe(&join);
		code = plan_execute(&join.plan);
		if (code == EXIT_OK && !plan_options.print)
			tell_end(&join);
		if (code == EXIT_PROBLEM && join.watchdog.restarts)
			watchdog_warn_unfinished();
	}
	join_forget_fencing();
	for (int i = 0; i < join.count; i++)
		free(join.host[i].reply);
	xmlFreeDoc(join.cib);
	xmlFreeDoc(join.monitor);
	free(join.old);
	free(join.conf);
	return code;
}

const struct subcommand join_subcommand = {
	.name = "join",
	.operands = "HOST",
	.least = 1,
	.most = 1,
	.summary = "Make a cluster with another host, or replace one that died",
	.text = "Type it on the first host, or on one that lives. Root there must be able to log in to the others by ssh, and all have the packages. It makes the ring and the third vote, sets pacemaker's options, gives libvirt certificates for live migrations, and tries each fence device. With --watchdog it adds watchdog fencing, also to a running cluster: resources keep running while Pacemaker restarts. A host that the cluster knows, which is off and comes back empty, gets all from the one that lives; its mirrors are filled while the guests run. So are those of a host in the cluster whose disks are new, and those that have lost a half by relevo leave. A ring that crm or pcs has made is only extended. Before that it says what will be, and asks. After an interruption the same command goes on.",
	.options = rows,
	.run = run,
};
