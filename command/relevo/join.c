// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join: makes a cluster of this host and another one, adds one, or takes one in again that died and
 * is empty. All of it can be typed twice: what was cut off goes on.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cib/fence_devices.h"
#include "join.h"
#include "net/prefix.h"

#define CONF_MAX (1 << 20)
#define CIB_MAX  (64 << 20)

struct join_wanted join_wanted;

static const struct param rows[] = {
	{
		.name = "vote",
		.str = &join_wanted.vote,
		.summary =
			"The host at a third place that gives the third vote: c, a node of the cluster, or "
			"qnetd:c, which is in none and runs corosync-qnetd.",
	},
	{
		.name = "bmc",
		.str = &join_wanted.bmc,
		.summary = "Addresses of the hosts' BMCs: a:192.0.2.21,b:192.0.2.22.",
	},
	{
		.name = "bmc-user",
		.str = &join_wanted.bmc_user,
		.fallback = "cluster",
		.summary = "Their user.",
	},
	{
		.name = "bmc-password-file",
		.path = &join_wanted.bmc_password,
		.summary = "A file with the password of that user.",
	},
	{
		.name = "fence",
		.str = &join_wanted.fence,
		.summary =
			"Other fence devices, such as switched sockets: 'a: fence_apc ip=192.0.2.9 port=1; "
			"b: fence_apc ip=192.0.2.9 port=2'.",
	},
	{
		.name = "disk",
		.str = &join_wanted.disk,
		.summary =
			"Disks that both sites see, with commas between: sbd fences by them and the hosts' "
			"watchdogs.",
	},
	{
		.name = "watchdog",
		.flag = &join_wanted.watchdog,
		.fallback = "false",
		.summary =
			"Add watchdog fencing (sbd without disks), so that a site that is lost with its BMC "
			"fails over. It needs a third vote. A host that stalls or loses quorum resets itself.",
	},
	{
		.name = "no-watchdog",
		.flag = &join_wanted.no_watchdog,
		.fallback = "false",
		.summary = "Remove watchdog fencing, or do without it.",
	},
	{
		.name = "watchdog-timeout",
		.ms = &join_wanted.watchdog_timeout,
		.summary =
			"Like --watchdog, for hosts that may stall longer than 10s. Each second adds two to "
			"the failover of a lost site.",
	},
	{
		.name = "is-off",
		.flag = &join_wanted.is_off,
		.fallback = "false",
		.summary =
			"You have seen that the host which is replaced does not run any more, though the "
			"cluster cannot know.",
	},
	{
		.name = "overwrite",
		.str = &join_wanted.overwrite,
		.summary =
			"Disks of the host that comes whose content may be lost: /dev/sdb,/dev/sdc.",
	},
	PLAN_OPTIONS,
	{ .more = verb_common },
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
	struct ring_host hosts[PLAN_HOSTS];
	struct prefix prefix;
	struct utsname host;
	size_t size;
	int count;

	join->old = file_text(COROSYNC_CONF, CONF_MAX, &size);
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

static bool has_host(const struct ring_host ring[], int count, const char *name)
{
	for (int i = 0; i < count; i++)
		if (strcmp(ring[i].name, name) == 0)
			return true;
	return false;
}

void join_name_ring(struct ring_host ring[], int count, const xmlDoc *cib)
{
	for (int i = 0; i < count; i++) {
		char id[16];

		snprintf(id, sizeof(id), "%d", ring[i].number);
		cib_each_node (node, xmlDocGetRootElement(cib))
			if (!*ring[i].name && xml_is(node, "id", id))
				snprintf(ring[i].name, sizeof(ring[i].name), "%s",
					xml_get(node, "uname"));
	}
}

/* The hosts that the ring has; those that this is not about matter only if it changes. */
static void take_ring(struct join *join)
{
	struct ring_host ring[PLAN_HOSTS];
	int count = join->is_fresh ? 0 : corosync_conf_hosts(join->old, ring, PLAN_HOSTS);
	char value[256];
	bool had_vote = count && corosync_conf_get(join->old, "quorum.device.model", value), grows;

	join_name_ring(ring, count, join->cib);
	join->has_qnetd = join->by_qnetd || had_vote;
	grows = join->is_resumed || !has_host(ring, count, join->there->name) ||
		(join->by_qnetd ? !had_vote
				: join->vote && !has_host(ring, count, join->vote->name));
	for (int i = 0; i < count; i++) {
		struct join_host *host = join->host, *end = host + join->count;

		while (host < end && strcmp(host->name, ring[i].name) != 0)
			host++;
		if (host == end &&
			(!(grows || join->watchdog.is_chosen) || join->count == PLAN_HOSTS))
			continue;
		if (host == end) {
			host = add_host(join, plan_text(&join->plan, "%s", ring[i].name));
			host->is_site =
				grows; /* for the watchdog alone it gets nothing of a site */
		}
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
		cib_find_primitive(xmlDocGetRootElement(join->cib),
			plan_text((struct plan *)&join->plan, "fence-%s", name)))
		return false; /* it got its fence device last */
	names = strndup(join->old + length, strcspn(join->old + length, "\n"));
	return value_has_word(names, name, strlen(name));
}

static enum verb_code read_cluster(struct join *join, const struct deadline *deadline)
{
	char why[REASON_MAX];

	if (cluster_read(CLUSTER_CIB, deadline, &join->cib, why) == 0 &&
		cluster_read(CLUSTER_MONITOR, deadline, &join->monitor, why) == 0)
		return VERB_DONE;
	return verb_refuse(0, "systemctl start corosync pacemaker", "nothing was done: %s", why);
}

/* Who of them is there, and whether the one that comes may still run as it was. */
static enum verb_code look_at_hosts(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];
		const xmlNode *node = cluster_node(join->monitor, host->name);
		bool online = xml_is(node, "online", "true");

		if (host == join->here && !online)
			return verb_refuse(0, "type it again when crm_mon -1 shows it online",
				"nothing was done: the cluster has not come together on '%s' yet",
				host->name);
		host->is_new = host->in_ring && !online;
		if (!host->is_new || !host->was_known || was_added(join, host->name))
			continue;
		if (host != join->there)
			return verb_refuse(0,
				plan_text(&join->plan, "relevo join %s takes it in again",
					host->name),
				"nothing was done: '%s' is off, and part of the cluster",
				host->name);
		join->is_dead = true;
		join->may_run = !node || !xml_is(node, "unclean", "false");
		if (join->may_run && !join_wanted.is_off)
			return verb_refuse(0,
				fence_has_watchdog(xmlDocGetRootElement(join->cib), host->name)
					? "wait until its watchdog has fenced it: relevo status"
					: plan_text(&join->plan,
						  "stonith_admin --fence %s; or --is-off, if you have seen it",
						  host->name),
				"nothing was done: the cluster cannot know that '%s' is off",
				host->name);
	}
	return VERB_DONE;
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

static enum verb_code find_hosts(struct join *join)
{
	take_ring(join);
	if (!join->is_fresh)
		return look_at_hosts(join);
	for (int i = 0; i < join->count; i++)
		join->host[i].is_new = join->host[i].in_ring;
	return VERB_DONE;
}

static enum verb_code prepare(struct join *join, const struct deadline *deadline)
{
	enum verb_code code = join->is_fresh ? VERB_DONE : read_cluster(join, deadline);

	if (code == VERB_DONE)
		code = find_hosts(join);
	if (code == VERB_DONE)
		code = join_choose_watchdog(join);
	if (code == VERB_DONE && join->watchdog.is_chosen) /* then all nodes are concerned */
		code = find_hosts(join);
	if (code == VERB_DONE)
		code = join_read_hosts(join, deadline);
	if (code == VERB_DONE)
		code = join_write_ring(join);
	if (code == VERB_DONE)
		code = join_check_watchdog(join);
	if (code == VERB_DONE)
		code = join_check_disks(join);
	return code == VERB_DONE ? join_check_fencing(join) : code;
}

/* Somebody has seen that it is off. It is asked once more, as guests start elsewhere then. */
static void plan_confirm(struct join *join)
{
	const char *name = join->there->name;

	plan_type(&join->plan, name,
		"! pgrep -x pacemakerd >/dev/null || "
		"! grep -qE '_addr:[[:blank:]]*%s[[:blank:]]*$' " COROSYNC_CONF " || {\n"
		"echo 'pacemaker runs there, in this ring' >&2; exit 1; }",
		join->here->ring.address[0])
		->title = plan_text(&join->plan, "%s does not run as it was", name);
	plan_type(&join->plan, join->self, "stonith_admin --confirm %s", name)->final = true;
}

static enum verb_code make_plan(struct join *join)
{
	join->plan.hosts = join_names(join, JOIN_ALL);
	if (join->may_run)
		plan_confirm(join);
	join_plan_names(join);
	join_plan_fencing_files(join);
	join_plan_ground(join);
	join_plan_disks(join);
	join_plan_watchdog_before(join);
	join_plan_ring(join);
	join_plan_fencing(join);
	/* A drill may cut the power next, and an empty password file would outlast it. */
	plan_type(&join->plan, join->plan.hosts, "sync --file-system /etc");
	return join_plan_watchdog_after(join);
}

static enum verb_code name_hosts(struct join *join, const char *other)
{
	const char *vote = join_wanted.vote;

	join->by_qnetd = vote && strncmp(vote, "qnetd:", 6) == 0;
	vote = join->by_qnetd ? vote + 6 : vote;
	if (!*other || strchr(other, '@') || (vote && (!*vote || strchr(vote, '@'))))
		return verb_refuse(0, "relevo join b --vote=qnetd:c",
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
	if (strcmp(other, join->self) == 0 || (vote && strcmp(vote, other) == 0) ||
		(vote && strcmp(vote, join->self) == 0))
		return verb_refuse(0, "type it on a host that stays or is the first",
			"'%s' cannot join itself", strcmp(other, join->self) ? vote : other);
	return VERB_DONE;
}

/* What would rather run on the host that was replaced stays where it has gone. */
static void tell_way_home(const struct join *join)
{
	const char *host = join->there->name;
	char names[VERB_LIST_MAX] = "";
	bool mirrors = false;

	cib_each_primitive (one, xmlDocGetRootElement(join->cib)) {
		const char *home = constraints_home(one);

		mirrors |= cib_kind(one) == KIND_MIRROR;
		if (home && strcmp(home, host) == 0 && !cib_is_agent(one, fence_agents))
			verb_add_name(names, "", xml_get(one, "id"));
	}
	if (mirrors)
		verb_say("cluster", "mirrors on %s start now, and are then filled", host);
	verb_say("cluster",
		"once relevo status says No problems, try the fencing of the new host: relevo drill cut %s --really",
		host);
	if (*names)
		verb_say("cluster", "these belong on %s: %s. relevo move --home %sbrings them back",
			host, names, mirrors ? "waits for the mirrors, and " : "");
}

/* A device that answers may still fail to switch. That costs least while nothing runs there. */
static void tell_end(struct join *join)
{
	const char *name = join->there->name;

	for (int i = 0; i < join->count; i++)
		if (&join->host[i] == join->there || (join->is_fresh && join->host[i].in_ring))
			verb_say("cluster", "%s is in it", join->host[i].name);
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];

		if (join->is_fresh && host->in_ring)
			verb_say("cluster",
				"to try the fencing of '%s', shut down its guests, and type on '%s': relevo drill cut %s --really",
				host->name, host == join->here ? name : join->self, host->name);
	}
	if (join->is_dead)
		tell_way_home(join);
	if (join->watchdog.is_chosen && join->watchdog.change.wanted)
		verb_say("cluster",
			"to try watchdog fencing: relevo drill watchdog %s --really, then relevo drill blackout %s --really",
			name, name);
	join_warn_of_site_loss(join);
}

static enum verb_code run(char *const operands[], const struct deadline *deadline)
{
	static struct join join;
	enum verb_code code;

	if (cluster_from_file())
		return verb_refuse(0, "unset CIB_file CIB_shadow",
			"it needs the running cluster, and pacemaker's tools are set to a file");
	read_own(&join, deadline);
	join.plan = (struct plan){ .verb = "join", .guest = "cluster", .self = join.self };
	code = name_hosts(&join, operands[0]);
	if (code == VERB_DONE)
		code = prepare(&join, deadline);
	if (code == VERB_DONE)
		code = make_plan(&join);
	if (code == VERB_DONE) {
		if (!plan_wanted.print)
			describe(&join);
		code = plan_begin(&join.plan);
		if (code == VERB_DONE && !plan_wanted.print)
			tell_end(&join);
		if (code == VERB_FOUND && join.watchdog.restarts)
			watchdog_warn_unfinished();
	}
	join_forget_fencing();
	plan_free(&join.plan);
	for (int i = 0; i < join.count; i++)
		free(join.host[i].said);
	xmlFreeDoc(join.cib);
	xmlFreeDoc(join.monitor);
	free(join.old);
	free(join.conf);
	return code;
}

const struct verb verb_join = {
	.name = "join",
	.operands = "HOST",
	.least = 1,
	.most = 1,
	.summary = "Make a cluster with another host, or replace one that died",
	.text = "Type it on the first host, or on one that lives. Root there must be able to log in to the others by ssh, and all have the packages. It makes the ring and the third vote, sets pacemaker's options, gives libvirt certificates for live migrations, and tries each fence device. With --watchdog it adds watchdog fencing, also to a running cluster: resources keep running while Pacemaker restarts. A host that the cluster knows, which is off and comes back empty, gets all from the one that lives; its mirrors are filled while the guests run. So are those of a host in the cluster whose disks are new, and those that have lost a half by relevo leave. A ring that crm or pcs has made is only extended. Before that it says what will be, and asks. After an interruption the same command goes on.",
	.options = rows,
	.run = run,
};
