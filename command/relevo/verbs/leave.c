// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * leave: takes a host out of the cluster for good, with all that the others remember of it. It is
 * empty before, or off; each of its lines may be typed twice, so what was cut off goes on.
 */
#include <errno.h>
#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cib/fence_devices.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cib_remove.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "cluster/drain_state.h"
#include "cluster/scheduler.h"
#include "cluster/watchdog_levels.h"
#include "cluster/watchdog_timeouts.h"
#include "guest/drbd_edit.h"
#include "ocf/param.h"
#include "relocate/health_checks.h"
#include "relocate/service_moves.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/subcommands.h"

#define REACH_MS   15000
#define DEVICE_MAX 64

/* The DRBD resources that a remaining host shares with the leaving host. */
struct shared_resources {
	struct words names;
	struct words alone; /* the same, and those that lost their peer earlier */
	struct commands test_edit,
		edit; /* make the leaving host's replicas vacant in DRBD's files */
};

struct leave {
	const char *name;
	char self[CLUSTER_NAME_MAX];
	xmlDoc *cib, *monitor;
	char *conf;       /* corosync.conf as it is here */
	const char *rest; /* who stays, "a c" */
	const char *host[PLAN_HOSTS];
	struct shared_resources shared[PLAN_HOSTS];
	int count;
	struct corosync_node ring; /* its addresses */
	char uname[256];           /* what it calls itself, if it was reached */
	struct words bans;         /* XPaths of the fence-peer handler's constraints against it */
	char site[PLACE_MAX];      /* one of them that has services, or "" */
	bool online;               /* it is in the ring */
	bool reached;              /* and lets root in */
	bool is_vote;              /* it is no node, and gives the third vote by qnetd */
	bool is_gone;      /* an interrupted call has removed it, and left the watchdog suspended */
	bool has_watchdog; /* watchdog fencing is on, and is suspended meanwhile */
	struct watchdog_change watchdog;
	struct plan plan;
};

static bool is_wiped, no_watchdog;

static const struct param rows[] = {
	{
		.name = "is-wiped",
		.flag = &is_wiped,
		.fallback = "false",
		.summary =
			"The host is off, and its disks are wiped or unplugged: it cannot boot as it was.",
	},
	{
		.name = "no-watchdog",
		.flag = &no_watchdog,
		.fallback = "false",
		.summary =
			"Remove watchdog fencing, too. Two hosts cannot keep it without a third vote.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* Whether it gives the third vote; corosync may still count that when its file has it no more. */
static bool gives_vote(const struct leave *leave, const struct deadline *deadline)
{
	static const char *const argv[] = { "corosync-cmapctl", "-g", "quorum.device.net.host",
		NULL };
	struct cluster_call call = { .argv = argv };
	char value[256] = "";

	if (corosync_conf_get(leave->conf, "quorum.device.net.host", value))
		return host_name_equal(value, leave->name);
	cluster_call_all(&call, 1, deadline);
	if (call.text)
		sscanf(call.text, "%*s (str) = %255s", value);
	free(call.text);
	return host_name_equal(value, leave->name);
}

/* Who stays. All of them have to learn of it. */
static enum exit_code find_rest(struct leave *leave, const struct deadline *deadline)
{
	struct corosync_node ring[PLAN_HOSTS + 1];
	int count = corosync_conf_hosts(leave->conf, ring, PLAN_HOSTS + 1);
	const xmlNode *node = monitor_find_node(leave->monitor, leave->name);
	char hint[NAME_LIST_MAX] = "";
	bool known;

	if (node)
		leave->name = xml_get(node, "name"); /* as the cluster spells it */
	leave->online = xml_is(node, "online", "true");
	leave->rest = "";
	leave->is_vote = !node && gives_vote(leave, deadline);
	known = node || leave->is_vote;
	if (count > PLAN_HOSTS)
		return cli_error(0, NULL, "a cluster of more than %d hosts", PLAN_HOSTS);
	corosync_nodes_name(ring, count, leave->cib);
	for (int i = 0; i < count; i++) {
		name_list_add(hint, "there are ", ring[i].name);
		known = known || host_name_equal(ring[i].name, leave->name);
	}
	leave->is_gone = !known && watchdog_pending(xmlDocGetRootElement(leave->cib)) >= 0;
	if (!known && !leave->is_gone)
		return cli_error(0, hint, "the cluster knows no host '%s'", leave->name);
	for (int i = 0; i < count; i++) {
		if (!*ring[i].name)
			return cli_error(0, "give each node there its name, on all hosts",
				"nothing was done: '" COROSYNC_CONF "' does not name its nodes");
		if (host_name_equal(ring[i].name, leave->name)) {
			leave->ring = ring[i];
			if (!node)
				leave->name = leave->ring.name;
			continue;
		}
		if (!xml_is(monitor_find_node(leave->monitor, ring[i].name), "online", "true"))
			return cli_error(0, "start it; or take it out first",
				"nothing was done: '%s' is off, and would not learn of it",
				ring[i].name);
		leave->host[leave->count++] = arena_printf("%s", ring[i].name);
		leave->rest =
			arena_printf("%s%s%s", leave->rest, *leave->rest ? " " : "", ring[i].name);
	}
	return EXIT_OK;
}

/* What keeps it here */

/* What runs there and not on others, too; or what nobody else could run. */
static enum exit_code check_services(struct leave *leave, const struct deadline *deadline)
{
	const xmlNode *cib = xmlDocGetRootElement(leave->cib);
	struct service_moves services;
	char why[REASON_MAX];
	xmlDoc *view;

	if (scheduler_ask(NULL, NULL, deadline, &view, why) < 0)
		return cli_error(0, NULL, "%s", why);
	service_moves_begin(view, &services);
	for (int i = 0; i < services.count; i++) {
		const struct service_move *service = &services.each[i];
		const xmlNode *primitive = cib_find_primitive(cib, service->id);
		bool others = !primitive;

		if (service->kind == MOVE_CLONE)
			continue;
		for (int j = 0; j < leave->count; j++)
			others = others || constraints_allow(primitive, leave->host[j]);
		if (!others)
			return cli_error(0,
				"let another one run it (crm configure edit), or relevo remove it",
				"nothing was done: '%s' could run nowhere without '%s'",
				service->id, leave->name);
		if (host_name_equal(service->home, leave->name))
			return cli_error(0, arena_printf("relevo drain %s", leave->name),
				"nothing was done: '%s' runs on '%s'", service->id, leave->name);
		if (*service->home)
			snprintf(leave->site, sizeof(leave->site), "%s", service->home);
	}
	free(services.each);
	xmlFreeDoc(view);
	return EXIT_OK;
}

/* True for the half of the one that leaves, which DRBD may know by another name. */
static bool is_leaving(const struct leave *leave, const xmlNode *half)
{
	const char *name = xml_get(half, "name");

	for (int i = 0; i < leave->ring.links; i++)
		if (xml_has_text(xml_child(half, "address"), leave->ring.address[i]))
			return true;
	return host_name_matches(name, leave->name) || xml_is(half, "name", leave->uname);
}

/* Notes the constraint of DRBD's handler, and refuses if the host has gone on alone by it. */
static enum exit_code check_ban(struct leave *leave, const char *mirror)
{
	const xmlNode *cib = xmlDocGetRootElement(leave->cib);
	const char *id = "";

	cib_each_primitive (one, cib)
		if (cib_is_agent(one, mirror_agents) &&
			strcmp(cib_parameter(one, "drbd_resource"), mirror) == 0)
			id = arena_printf("drbd-fence-by-handler-%s-%s", mirror,
				xml_get(cib_clone(one), "id"));
	xml_each (ban, xml_child(cib_configuration(cib), "constraints"), "rsc_location")
		xml_each (keeper, xml_child(ban, "rule"), "expression")
			if (xml_is(ban, "id", id) && xml_is(keeper, "value", leave->name))
				return cli_error(0,
					arena_printf(
						"let it connect first; only if they are lost: crm configure delete %s",
						id),
					"nothing was done: the newest data of mirror '%s' are on '%s'",
					mirror, leave->name);
	if (*id)
		words_add(&leave->bans, arena_printf("//constraints/*[@id='%s']", id));
	return EXIT_OK;
}

/* A mirror in the files of a host that stays. */
static enum exit_code check_mirror(
	struct leave *leave, const struct host_facts facts[], int host, const xmlNode *resource)
{
	const char *name = arena_printf("%s", xml_get(resource, "name"));
	struct shared_resources *shared = &leave->shared[host];
	const xmlNode *leaving = NULL;
	bool is_here = false, stays = false, is_alone = false;
	int count = 0;

	xml_each (half, resource, "host") {
		bool is_staying = false;

		for (int i = 0; i < leave->count; i++)
			is_staying |= xml_is(half, "name", facts[i].name);
		if (!is_staying && is_leaving(leave, half))
			leaving = half;
		stays |= is_staying;
		is_here |= xml_is(half, "name", facts[host].name);
		is_alone |= xml_is(half, "name", DRBD_VACANT_HOST);
		count++;
	}
	if (leaving && !stays)
		return cli_error(0, "relevo remove takes a guest away",
			"nothing was done: mirror '%s' has a half on '%s', and none on a host that stays",
			name, leave->name);
	if (leaving && is_here && (count != 2 || atoi(facts[host].module) >= 9))
		return cli_error(0,
			arena_printf(
				"on the others: take it out of that file, drbdadm adjust %s, drbdsetup forget-peer %s NODE-ID",
				name, name),
			"nothing was done: mirror '%s' of DRBD 9 has a part on '%s'", name,
			leave->name);
	if (!is_here || !(leaving || is_alone))
		return EXIT_OK;
	words_add(&shared->alone, name);
	if (leaving) {
		words_add(&shared->names, name);
		shell_append(&shared->test_edit, drbd_replace_peer(leaving, NULL, NULL, true));
		shell_append(&shared->edit, drbd_replace_peer(leaving, NULL, NULL, false));
	}
	return check_ban(leave, name);
}

/* The command that fails unless all shared resources are UpToDate on a remaining host. */
static struct commands uptodate_check(const struct leave *leave, int host)
{
	return shell_command(
		"relevo_drbd_check_uptodate %s %p", leave->name, &leave->shared[host].names);
}

static enum exit_code check_uptodate(const struct leave *leave, int host)
{
	char why[REASON_MAX];
	auto_free char *reply = host_run(
		leave->self, leave->host[host], uptodate_check(leave, host), 4L * REACH_MS, why);

	if (reply)
		return EXIT_OK;
	return cli_error(0, "start it, or wait: drbdadm status says how far it is",
		"nothing was done: on %s: %s", leave->host[host], why);
}

/* The halves that stay are the only ones afterwards. */
static enum exit_code check_mirrors(struct leave *leave)
{
	struct host_facts facts[PLAN_HOSTS] = { 0 };
	enum exit_code code = host_facts_read(facts, leave->self, leave->host, leave->count);

	for (int i = 0; i < leave->count && code == EXIT_OK; i++) {
		const xmlNode *root = facts[i].drbd ? xmlDocGetRootElement(facts[i].drbd) : NULL;

		xml_each (resource, root, "resource")
			if (code == EXIT_OK)
				code = check_mirror(leave, facts, i, resource);
		if (code == EXIT_OK && leave->shared[i].names.count)
			code = check_uptodate(leave, i);
	}
	host_facts_free(facts, leave->count);
	return code;
}

/* Refuses what would cost the others a service, their quorum, or data. */
static enum exit_code check(struct leave *leave, const struct deadline *deadline)
{
	struct health_problems problems = { .count = 0 };
	const xmlNode *node = monitor_find_node(leave->monitor, leave->name),
		      *drained = drain_next_constraint(leave->cib, NULL);

	if (leave->is_vote)
		return EXIT_OK;
	if (node && !leave->online && !xml_is(node, "unclean", "false"))
		return cli_error(0, arena_printf("stonith_admin --fence %s", leave->name),
			"nothing was done: the cluster cannot know that '%s' is off", leave->name);
	if (drained && !xml_is(drained, "node", leave->name))
		return cli_error(0, "relevo drain --end brings back what was there",
			"not now: '%s' is drained", xml_get(drained, "node"));
	if (leave->online)
		health_check_quorum(leave->cib, leave->name, cli_options.timeout, &problems);
	if (problems.count)
		return health_refuse(&problems);
	return check_services(leave, deadline);
}

/*
 * True if it would have quorum alone when it boots as it was: qnetd gives it the vote that the last
 * other host no longer asks for. It would fence that one then. By ffsplit that is one vote, which
 * is not enough where several stay.
 */
static bool may_win(const struct leave *leave)
{
	char value[256];

	if (leave->is_vote || !corosync_conf_has_qdevice(leave->conf))
		return false;
	corosync_conf_get(leave->conf, "quorum.device.net.algorithm", value);
	return leave->count == 1 || strcmp(value, "ffsplit") != 0;
}

/* Whether root gets in there; without that the host has to be off. */
static enum exit_code reach(struct leave *leave)
{
	struct deadline deadline = deadline_in(REACH_MS);
	struct host_call call = { .host = leave->name, .commands = shell_command("uname -n") };

	host_call_all(leave->self, &call, 1, &deadline);
	leave->reached = call.status == 0;
	if (leave->reached)
		sscanf(call.text, "%255s", leave->uname);
	free(call.text);
	if (leave->online && !leave->reached)
		return cli_error(0, NULL, "nothing was done: %s", call.why);
	if (!leave->reached && !is_wiped && may_win(leave))
		return cli_error(0, "wipe or unplug its disks, then --is-wiped",
			"nothing was done: '%s' is off; if it boots as it was, the third vote lets it switch off %s",
			leave->name, leave->rest);
	return EXIT_OK;
}

static enum exit_code check_host(struct leave *leave, const struct deadline *deadline)
{
	enum exit_code code = check(leave, deadline);

	if (code == EXIT_OK)
		code = reach(leave);
	return code == EXIT_OK && !leave->is_vote ? check_mirrors(leave) : code;
}

/* corosync.conf for the hosts that stay. A last host needs no third vote. */
static const char *write_ring(struct leave *leave)
{
	char *conf = strdup(leave->conf);
	const char *kept;

	if (leave->has_watchdog)
		conf = watchdog_remove_from_corosync(conf);
	conf = corosync_conf_remove(conf, *leave->ring.name ? leave->ring.name : leave->name);
	if (leave->ring.number) /* it may have no name there */
		conf = corosync_conf_remove_number(conf, leave->ring.number);
	if (leave->count == 1 || leave->is_vote)
		conf = corosync_conf_cut(conf, "quorum.device");
	leave->watchdog.timeouts =
		watchdog_timeouts(watchdog_kept_timeout(xmlDocGetRootElement(leave->cib)), conf);
	if (leave->watchdog.wanted)
		conf = watchdog_add_to_corosync(conf, &leave->watchdog.timeouts);
	conf = corosync_conf_finish(conf);
	kept = arena_printf("%s", conf);
	free(conf);
	return kept;
}

/* Decides what becomes of watchdog fencing, and refuses what would reset or expose a host. */
static enum exit_code check_watchdog(struct leave *leave)
{
	const xmlNode *cib = xmlDocGetRootElement(leave->cib), *idle;
	long pending = watchdog_pending(cib);

	leave->has_watchdog = pending >= 0 || fence_is_diskless(cib);
	leave->watchdog.wanted = leave->has_watchdog && pending != 0 && !no_watchdog;
	leave->watchdog.hosts = leave->rest;
	leave->watchdog.conf = write_ring(leave);
	if (!leave->has_watchdog)
		return EXIT_OK;
	if (leave->watchdog.wanted && !watchdog_suits_quorum(leave->watchdog.conf))
		return cli_error(0, "add another third vote first, or add --no-watchdog",
			"nothing was done: without '%s', watchdog fencing would reset one host whenever the other is off",
			leave->name);
	for (int i = 0; i < leave->count && !leave->watchdog.wanted; i++)
		if (!fence_device_find(cib, leave->host[i], FENCE_FOR_GUESTS, &idle))
			return cli_error(0,
				"add a fence device first, or replace the host by relevo join",
				"nothing was done: only its watchdog can fence '%s'",
				leave->host[i]);
	watchdog_levels_remove(leave->cib); /* as the cluster will have it */
	return watchdog_check_maintenance(cib);
}

/* The plan */

/* No step of a leave is rolled back. */
static struct plan_step *add_step(struct leave *leave, const char *hosts, struct commands commands)
{
	struct plan_step *step = plan_add_commands(&leave->plan, hosts, commands);

	step->no_rollback = true;
	return step;
}

static void plan_leaving_host(struct leave *leave)
{
	if (!leave->reached)
		return;
	add_step(leave, leave->name, shell_command("relevo_forget_cluster"))->title =
		"it leaves the ring";
	if (leave->has_watchdog) {
		add_step(leave, leave->name, shell_command(WATCHDOG_HOST " disable"));
		add_step(leave, leave->name, shell_command(WATCHDOG_HOST " disable-quorumd"));
	}
}

/* Before the first change: the replicas are still UpToDate, and their files can be edited. */
static void plan_prechecks(struct leave *leave)
{
	for (int i = 0; i < leave->count; i++) {
		struct plan_step *step;

		if (!leave->shared[i].names.count)
			continue;
		step = plan_add_commands(&leave->plan, leave->host[i], uptodate_check(leave, i));
		shell_append(&step->run, leave->shared[i].test_edit);
		step->title = "the mirrors can do without it";
	}
}

/*
 * A replica that has recorded its peer as Outdated is UpToDate after each start. It is promoted
 * without a call of the fence-peer handler, which would look for that peer in the cluster. So the
 * peer is outdated now, while the cluster still knows it.
 */
static void plan_mirrors(struct leave *leave)
{
	for (int i = 0; i < leave->count; i++) {
		const struct shared_resources *shared = &leave->shared[i];

		if (shared->names.count) {
			struct plan_step *step =
				add_step(leave, leave->host[i], uptodate_check(leave, i));

			shell_add(&step->run, "relevo_drbd_outdate_peer %p", &shared->names);
			shell_append(&step->run, shared->edit);
			step->title = "its halves of the mirrors are given up";
		}
		if (shared->alone.count)
			add_step(leave, leave->host[i],
				shell_command("relevo_drbd_adjust %p", &shared->alone));
	}
}

/*
 * Corosync removes a host's vote and qnetd's vote one after the other, and has no quorum in
 * between. A last host needs its quorum device until Corosync no longer counts that vote. The file
 * is written and reloaded even if it is already new here, because an interrupted run may have
 * stopped there.
 */
static void plan_corosync(struct leave *leave)
{
	struct commands stop_qdevice = shell_command("relevo_disable_units corosync-qdevice");

	/* While the watchdog is suspended, maintenance mode keeps the services running. */
	if (corosync_conf_has_qdevice(leave->conf) && !leave->has_watchdog)
		add_step(leave, leave->self, shell_command("relevo_freeze_without_quorum"));
	if (leave->is_vote && leave->count > 1)
		add_step(leave, leave->rest, stop_qdevice);
	add_step(leave, leave->rest, shell_command("relevo_write_file " COROSYNC_CONF ".new"))
		->input = leave->watchdog.conf;
	add_step(leave, leave->rest, shell_command("mv " COROSYNC_CONF ".new " COROSYNC_CONF));
	add_step(leave, leave->self, shell_command("corosync-cfgtool -R"))->title =
		"the others forget it";
	if (leave->count == 1)
		add_step(leave, leave->self, stop_qdevice);
	add_step(leave, leave->self, shell_command("relevo_restore_quorum_policy"));
}

/* Takes the host out of a device's list: "a b c", or as a map "a:1;b:2,3;c:4". */
static void plan_list(
	struct leave *leave, const xmlNode *device, const char *name, const char *separators)
{
	const char *list = cib_parameter(device, name), *kept = "";
	size_t length = strlen(leave->name);
	bool found = false;

	for (size_t size; *(list += strspn(list, separators)); list += size) {
		size = strcspn(list, separators);
		if (size >= length && strncasecmp(list, leave->name, length) == 0 &&
			(size == length || strchr(":=", list[length])))
			found = true;
		else
			kept = arena_printf("%s%s%.*s", kept, *kept ? ";" : "", (int)size, list);
	}
	if (found && *kept)
		add_step(leave, leave->self,
			shell_command(
				"crm_resource --resource %s --set-parameter %s --parameter-value %s",
				xml_get(device, "id"), name, kept));
}

/* True if the device is for this host, and for no other one. */
static bool is_own(const struct leave *leave, const xmlNode *device, const char *name)
{
	bool others =
		!host_name_equal(name, leave->name) && fence_device_is_for(device, leave->name);

	for (int i = 0; i < leave->count; i++)
		others = others || (!host_name_equal(leave->host[i], name) &&
					   fence_device_is_for(device, leave->host[i]));
	return fence_device_is_for(device, name) && !others;
}

/*
 * Two hosts without a third vote fence each other when they lose sight: the one with services gets
 * a head start, unless somebody has seen to that.
 */
static void plan_delay(struct leave *leave)
{
	const xmlNode *cib = xmlDocGetRootElement(leave->cib), *device = NULL, *found = NULL;
	const char *site = *leave->site ? leave->site : leave->self;
	bool own;

	if (leave->count != 2 || (!leave->is_vote && corosync_conf_has_qdevice(leave->conf)) ||
		*cib_property(cib, "priority-fencing-delay"))
		return;
	while ((device = fence_device_next(cib, device))) {
		if (*cib_parameter(device, "pcmk_delay_base") ||
			*cib_parameter(device, "pcmk_delay_max"))
			return;
		if (fence_device_is_for(device, site) && (!found || is_own(leave, device, site)))
			found = device;
	}
	if (!found)
		return;
	own = is_own(leave, found, site);
	add_step(leave, leave->self,
		shell_command("crm_resource --resource %s --set-parameter %s --parameter-value 5s",
			xml_get(found, "id"), own ? "pcmk_delay_base" : "pcmk_delay_max"));
}

/* Its fence devices go, and others no longer name it. False: it has been told why not. */
static bool plan_devices(struct leave *leave)
{
	const xmlNode *cib = xmlDocGetRootElement(leave->cib), *device = NULL;
	const char *ids[DEVICE_MAX + 1] = { NULL };
	auto_free char *patch = NULL;
	char why[REASON_MAX];
	int count = 0;

	while ((device = fence_device_next(cib, device))) {
		if (is_own(leave, device, leave->name) && count < DEVICE_MAX) {
			ids[count++] = xml_get(device, "id");
			continue;
		}
		plan_list(leave, device, "pcmk_host_list", " ,;\t");
		plan_list(leave, device, "pcmk_host_map", " ;\t");
	}
	plan_delay(leave);
	if (!count)
		return true;
	patch = cib_removal_patch(cib, ids, why);
	if (!patch) {
		cli_error(0, "give it its own first", "nothing was done: %s", why);
		return false;
	}
	add_step(leave, leave->self, shell_command("cibadmin --patch --xml-pipe"))->input =
		arena_printf("%s", patch);
	return true;
}

/* Deletes the constraints and fencing levels that concern only the leaving host. */
static void plan_constraints(struct leave *leave)
{
	const char *name = leave->name;
	struct words xpaths = leave->bans;

	if (drain_next_constraint(leave->cib, NULL))
		words_add(&xpaths, "//constraints/*[starts-with(@id,'" DRAIN_PREFIX "')]");
	words_add(&xpaths, arena_printf("//constraints/*[@node='%s']", name));
	words_add(&xpaths,
		arena_printf("//constraints/*[count(rule)=1 and count(rule/*)=1 and rule/expression"
			     "[@attribute='#uname' and @operation='eq' and @value='%s']]",
			name));
	words_add(&xpaths, arena_printf("//fencing-topology/fencing-level[@target='%s']", name));
	add_step(leave, leave->self, shell_command("relevo_cib_delete %p", &xpaths));
}

/* Sets watchdog fencing up for the hosts that stay, or finishes its removal. */
static bool plan_watchdog(struct leave *leave)
{
	xmlNode *cib = xmlDocGetRootElement(leave->cib);

	if (!leave->has_watchdog)
		return true;
	watchdog_plan_resume(&leave->plan, &leave->watchdog);
	if (leave->watchdog.wanted &&
		watchdog_plan_arm(&leave->plan, &leave->watchdog, cib) != EXIT_OK)
		return false;
	watchdog_plan_end(&leave->plan);
	return true;
}

static void plan_removal(struct leave *leave)
{
	const char *name = leave->name;

	plan_constraints(leave);
	add_step(leave, leave->rest,
		shell_command("relevo_remove_unused_password /etc/relevo/bmc-%s", name));
	add_step(leave, leave->rest, shell_command("relevo_ringd_forget %s", name));
	/* Remove the node last, because a repeated command looks it up in the CIB. */
	add_step(leave, leave->self, shell_command("relevo_forget_node %s", name))->shows_output =
		true;
}

static bool make_plan(struct leave *leave)
{
	if (leave->is_gone) {
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->rest);
		return plan_watchdog(leave);
	}
	if (!leave->is_vote) {
		plan_prechecks(leave);
		plan_leaving_host(leave);
		plan_mirrors(leave);
	}
	if (leave->has_watchdog)
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->rest);
	plan_corosync(leave);
	if (!plan_devices(leave))
		return false;
	if (!leave->is_vote)
		plan_removal(leave);
	return plan_watchdog(leave);
}

static void describe(const struct leave *leave)
{
	printf("%s leaves the cluster for good. ", leave->name);
	for (int i = 0; i < leave->count; i++)
		printf("%s%s",
			i == 0                  ? ""
			: i == leave->count - 1 ? " and "
						: ", ",
			leave->host[i]);
	puts(leave->count == 1 ? " goes on alone, and nothing takes over from it." : " go on.");
	for (int i = 0; i < leave->count; i++) {
		const struct words *names = &leave->shared[i].names;

		if (!names->count)
			continue;
		printf("These mirrors are on %s alone then, until relevo join gives them another host:",
			leave->host[i]);
		for (int j = 0; j < names->count; j++)
			printf(" %s", names->word[j]);
		putchar('\n');
	}
	if (leave->has_watchdog)
		printf("Watchdog fencing %s. Pacemaker restarts on each host; resources keep running.\n",
			leave->watchdog.wanted ? "is suspended meanwhile" : "is removed");
	if (!leave->reached && !leave->is_vote && !leave->is_gone)
		printf("It is off, and must not boot again with its disks as they are.\n");
}

static enum exit_code read_all(struct leave *leave, const struct deadline *deadline)
{
	char why[REASON_MAX];
	int r;

	cluster_own_name(leave->self, deadline);
	if (host_name_equal(leave->name, leave->self))
		return cli_error(0, "type it on a host that stays", "this is '%s'", leave->name);
	if ((r = cluster_read(CLUSTER_CIB, deadline, &leave->cib, why)) < 0 ||
		(r = cluster_read(CLUSTER_MONITOR, deadline, &leave->monitor, why)) < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	leave->conf = corosync_conf_load();
	return leave->conf ? EXIT_OK : cli_error(errno, NULL, "cannot read '" COROSYNC_CONF "'");
}

static enum exit_code run(char *const operands[], const struct deadline *deadline)
{
	static struct leave leave;
	enum exit_code code;

	if (cluster_from_file())
		return cli_error(0, "unset CIB_file CIB_shadow",
			"it needs the running cluster, and pacemaker's tools are set to a file");
	leave.name = operands[0];
	code = read_all(&leave, deadline);
	leave.plan = (struct plan){ .subject = "cluster", .self = leave.self };
	if (code == EXIT_OK)
		code = find_rest(&leave, deadline);
	if (code == EXIT_OK && !leave.is_gone)
		code = check_host(&leave, deadline);
	if (code == EXIT_OK)
		code = check_watchdog(&leave);
	leave.plan.hosts = leave.rest;
	if (code == EXIT_OK && !make_plan(&leave))
		code = EXIT_REFUSED;
	if (code == EXIT_OK) {
		if (!plan_options.print)
			describe(&leave);
		code = plan_execute(&leave.plan);
		if (code == EXIT_OK && !plan_options.print)
			cli_report("cluster", "%s has left%s", leave.name,
				leave.is_vote ? "" : ". Its disks still have the cluster's keys");
		if (code == EXIT_PROBLEM && leave.has_watchdog)
			watchdog_warn_unfinished();
	}
	xmlFreeDoc(leave.cib);
	xmlFreeDoc(leave.monitor);
	free(leave.conf);
	return code;
}

const struct subcommand leave_subcommand = {
	.name = "leave",
	.operands = "HOST",
	.least = 1,
	.most = 1,
	.summary = "Take a host out of the cluster for good",
	.text = "The host is empty (relevo drain) or off. The others forget it: the ring, pacemaker's node with its constraints and fence devices, and ringd. A mirror that had a half there goes on with the other one, which must be UpToDate, until relevo join gives it a new host. The host of corosync-qnetd leaves, too, by the name or address that corosync.conf has. Type it on a host that stays. Before that it says what will be, and asks. After an interruption the same command goes on.",
	.options = rows,
	.run = run,
};
