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
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cluster/cib_remove.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "cluster/drain_state.h"
#include "cluster/watchdog_levels.h"
#include "cluster/watchdog_timeouts.h"
#include "guest/drbd_edit.h"
#include "ocf/param.h"
#include "relocate/health_checks.h"
#include "relocate/service_moves.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"
#include "verbs/subcommands.h"

#define REACH_MS   15000
#define DEVICE_MAX 64

/* The mirrors that a host shares with the one that leaves; names have a blank before each. */
struct halves {
	const char *names;
	const char *alone;       /* these, and those that have lost their other half before */
	const char *try, *leave; /* lines that see whether their files can be changed, and do it */
};

struct leave {
	const char *name;
	char self[CLUSTER_NAME_MAX];
	xmlDoc *cib, *monitor;
	char *conf;       /* corosync.conf as it is here */
	const char *rest; /* who stays, "a c" */
	const char *host[PLAN_HOSTS];
	struct halves halves[PLAN_HOSTS];
	int count;
	struct corosync_node ring; /* its addresses */
	char uname[256];           /* what it calls itself, if it was reached */
	const char *bans;          /* XPaths of what DRBD's handler has placed against it */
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
	leave->rest = leave->bans = "";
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
		leave->host[leave->count++] = plan_text(&leave->plan, "%s", ring[i].name);
		leave->rest = plan_text(
			&leave->plan, "%s%s%s", leave->rest, *leave->rest ? " " : "", ring[i].name);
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
			return cli_error(0, plan_text(&leave->plan, "relevo drain %s", leave->name),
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
			id = plan_text(&leave->plan, "drbd-fence-by-handler-%s-%s", mirror,
				xml_get(cib_clone(one), "id"));
	xml_each (ban, xml_child(cib_configuration(cib), "constraints"), "rsc_location")
		xml_each (keeper, xml_child(ban, "rule"), "expression")
			if (xml_is(ban, "id", id) && xml_is(keeper, "value", leave->name))
				return cli_error(0,
					plan_text(&leave->plan,
						"let it connect first; only if they are lost: crm configure delete %s",
						id),
					"nothing was done: the newest data of mirror '%s' are on '%s'",
					mirror, leave->name);
	if (*id)
		leave->bans = plan_text(
			&leave->plan, "%s \"//constraints/*[@id='%s']\"", leave->bans, id);
	return EXIT_OK;
}

/* A mirror in the files of a host that stays. */
static enum exit_code check_mirror(
	struct leave *leave, const struct host_facts facts[], int host, const xmlNode *resource)
{
	const char *name = xml_get(resource, "name");
	struct halves *halves = &leave->halves[host];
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
			plan_text(&leave->plan,
				"on the others: take it out of that file, drbdadm adjust %s, drbdsetup forget-peer %s NODE-ID",
				name, name),
			"nothing was done: mirror '%s' of DRBD 9 has a part on '%s'", name,
			leave->name);
	if (!is_here || !(leaving || is_alone))
		return EXIT_OK;
	halves->alone = plan_text(&leave->plan, "%s %s", halves->alone, name);
	if (!leaving)
		return check_ban(leave, name);
	halves->names = plan_text(&leave->plan, "%s %s", halves->names, name);
	halves->try = plan_text(&leave->plan, "%s%s", halves->try,
		join_give_half(&leave->plan, leaving, NULL, NULL, true));
	halves->leave = plan_text(&leave->plan, "%s%s", halves->leave,
		join_give_half(&leave->plan, leaving, NULL, NULL, false));
	return check_ban(leave, name);
}

/* Fails for a mirror whose half there is not whole. */
static const char *write_whole(struct leave *leave, const char *names)
{
	return plan_text(&leave->plan,
		"for r in%s; do\n"
		"[ \"$(drbdadm dstate $r 2>/dev/null | cut -d/ -f1 | sort -u)\" = UpToDate ] || {\n"
		"echo \"mirror '$r' is not UpToDate, its good data may be on %s alone\" >&2; exit 1; }; done\n",
		names, leave->name);
}

static enum exit_code check_whole(struct leave *leave, int host)
{
	struct deadline deadline = deadline_in(REACH_MS * 4);
	struct host_call call = {
		.host = leave->host[host],
		.line = write_whole(leave, leave->halves[host].names),
	};

	host_call_all(leave->self, &call, 1, &deadline);
	free(call.text);
	return call.status == 0
		       ? EXIT_OK
		       : cli_error(0, "start it, or wait: drbdadm status says how far it is",
				 "nothing was done: on %s: %s", call.host, call.why);
}

/* The halves that stay are the only ones afterwards. */
static enum exit_code check_mirrors(struct leave *leave)
{
	struct host_facts facts[PLAN_HOSTS] = { 0 };
	enum exit_code code = host_facts_read(facts, leave->self, leave->host, leave->count);

	for (int i = 0; i < leave->count && code == EXIT_OK; i++) {
		const xmlNode *root = facts[i].drbd ? xmlDocGetRootElement(facts[i].drbd) : NULL;

		leave->halves[i] = (struct halves){ "", "", "", "" };
		xml_each (resource, root, "resource")
			if (code == EXIT_OK)
				code = check_mirror(leave, facts, i, resource);
		if (code == EXIT_OK && *leave->halves[i].names)
			code = check_whole(leave, i);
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
		return cli_error(0,
			plan_text(&leave->plan, "stonith_admin --fence %s", leave->name),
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
	struct host_call call = { .host = leave->name, .line = "uname -n" };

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
	kept = plan_text(&leave->plan, "%s", conf);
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

static struct plan_step *type(struct leave *leave, const char *hosts, const char *line)
{
	struct plan_step *step = plan_type(&leave->plan, hosts, "%s", line);

	step->final = true;
	return step;
}

/* The host itself forgets the ring, or it would look for it when it boots. */
static void plan_own(struct leave *leave)
{
	if (leave->reached)
		type(leave, leave->name,
			"for unit in pacemaker ringd corosync-qdevice corosync; do\n"
			"! systemctl cat $unit >/dev/null 2>&1 || systemctl disable --quiet --now $unit; done\n"
			"rm -f /etc/corosync/authkey " COROSYNC_CONF " /var/lib/pacemaker/cib/*")
			->title = "it leaves the ring";
	if (leave->reached && leave->has_watchdog)
		type(leave, leave->name,
			WATCHDOG_HOST " disable\n" WATCHDOG_HOST " disable-quorumd");
}

/* While all is as it was: the mirrors are still whole, and their files can be changed. */
static void plan_tries(struct leave *leave)
{
	for (int i = 0; i < leave->count; i++) {
		const struct halves *halves = &leave->halves[i];

		if (*halves->names)
			plan_type(&leave->plan, leave->host[i],
				"%s%s:", write_whole(leave, halves->names), halves->try)
				->title = "the mirrors can do without it";
	}
}

/*
 * A half that has noted its peer as Outdated is UpToDate after each start, and is promoted without
 * a question to DRBD's handler, which would look for that peer in the cluster. A primary has noted
 * it when the peer went; another one does at a promotion, while the cluster still knows the host.
 */
static void plan_mirrors(struct leave *leave)
{
	for (int i = 0; i < leave->count; i++) {
		const struct halves *halves = &leave->halves[i];

		if (*halves->names)
			type(leave, leave->host[i],
				plan_text(&leave->plan,
					"%sfor r in%s; do\n"
					"case $(drbdadm cstate $r | sort -u) in Connected | Sync*) drbdadm disconnect $r ;; esac\n"
					"case $(drbdadm role $r) in Secondary*)\n"
					"drbdadm primary $r; drbdadm secondary $r ;; esac; done\n%s:",
					write_whole(leave, halves->names), halves->names,
					halves->leave))
				->title = "its halves of the mirrors are given up";
		if (*halves->alone) /* the agent may connect it just then */
			type(leave, leave->host[i],
				plan_text(&leave->plan,
					"for r in%s; do ! drbdadm role $r >/dev/null 2>&1 ||\n"
					"drbdadm adjust $r || drbdadm adjust $r; done",
					halves->alone));
	}
}

#define END_VOTE                                                                                   \
	"! systemctl cat corosync-qdevice >/dev/null 2>&1 || "                                     \
	"systemctl disable --quiet --now corosync-qdevice"

/*
 * corosync takes away a host's vote and qnetd's one after the other, and has no quorum between.
 * Services run on through that; the option that a person had set is kept beside it meanwhile.
 */
#define POLICY "crm_attribute --quiet --name no-quorum-policy"
#define KEPT   "crm_attribute --quiet --name relevo-leave-policy"

static const char freeze[] =
	KEPT " --query >/dev/null 2>&1 || " KEPT " --update $(" POLICY " --query --default stop)\n"
	     "[ $(" POLICY " --query --default stop) = ignore ] || " POLICY " --update freeze";

static const char thaw[] =
	"old=$(" KEPT " --query 2>/dev/null) || exit 0\n"
	"timeout 60 sh -c 'until [ \"$(crm_node --quorum)\" = 1 ]; do sleep 1; done' || {\n"
	"echo 'the hosts that stay have no quorum' >&2; exit 1; }\n" POLICY " --update $old\n" KEPT
	" --delete";

/*
 * A last host would have no quorum without the third vote. So its device ends when corosync does
 * not count it any more; where several stay, they have quorum without it. All is written and read
 * again also if the file here is new: a call may have been cut off after that.
 */
static void plan_ring(struct leave *leave)
{
	/* While the watchdog is suspended, maintenance mode keeps the services running. */
	if (corosync_conf_has_qdevice(leave->conf) && !leave->has_watchdog)
		type(leave, leave->self, freeze);
	if (leave->is_vote && leave->count > 1)
		type(leave, leave->rest, END_VOTE);
	type(leave, leave->rest, "cat >" COROSYNC_CONF ".new")->input = leave->watchdog.conf;
	type(leave, leave->rest, "mv " COROSYNC_CONF ".new " COROSYNC_CONF);
	type(leave, leave->self, "corosync-cfgtool -R >/dev/null")->title = "the others forget it";
	if (leave->count == 1)
		type(leave, leave->self, END_VOTE);
	type(leave, leave->self, thaw);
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
			kept = plan_text(
				&leave->plan, "%s%s%.*s", kept, *kept ? ";" : "", (int)size, list);
	}
	if (found && *kept)
		type(leave, leave->self,
			plan_text(&leave->plan,
				"crm_resource --resource %s --set-parameter %s --parameter-value %s >/dev/null",
				plan_word(&leave->plan, xml_get(device, "id")), name,
				plan_word(&leave->plan, kept)));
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
	type(leave, leave->self,
		plan_text(&leave->plan,
			"crm_resource --resource %s --set-parameter %s --parameter-value 5s >/dev/null",
			plan_word(&leave->plan, xml_get(found, "id")),
			own ? "pcmk_delay_base" : "pcmk_delay_max"));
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
	type(leave, leave->self, "cibadmin --patch --xml-pipe")->input =
		plan_text(&leave->plan, "%s", patch);
	return true;
}

/* What else of the configuration is about it alone. */
static void plan_constraints(struct leave *leave)
{
	const char *name = leave->name;
	const char *drain = drain_next_constraint(leave->cib, NULL)
				    ? " \"//constraints/*[starts-with(@id,'relevo-drain-')]\""
				    : "";

	type(leave, leave->self,
		plan_text(&leave->plan,
			"for path in%s%s \"//constraints/*[@node='%s']\" \\\n"
			"\"//constraints/*[count(rule)=1 and count(rule/*)=1 and rule/expression"
			"[@attribute='#uname' and @operation='eq' and @value='%s']]\" \\\n"
			"\"//fencing-topology/fencing-level[@target='%s']\"; do\n"
			"! cibadmin --query --xpath \"$path\" >/dev/null 2>&1 ||\n"
			"cibadmin --delete-all --force --xpath \"$path\"; done",
			drain, leave->bans, name, name, name));
}

/*
 * crm_node of pacemaker 2.0.5 to 2.1.6 may hang up before the controller has read its request,
 * which then puts the node back at the next change of the ring. It reads in time if it has the CPU
 * first.
 */
static void plan_node(struct leave *leave, const char *name)
{
	type(leave, leave->self,
		plan_text(&leave->plan,
			"for try in $(seq 20); do chrt --idle 0 crm_node --force --remove %s >/dev/null\n"
			"crm_node --list | grep -qF ' '%s' ' || exit 0; done\n"
			"echo pacemaker may list %s again, until it is restarted: type the same command then",
			name, name, name))
		->waits = true;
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
	const char *name = plan_word(&leave->plan, leave->name);

	plan_constraints(leave);
	type(leave, leave->rest,
		plan_text(&leave->plan,
			"cibadmin --query --scope resources | grep -qF /etc/relevo/bmc-%s'\"' ||\n"
			"rm -f /etc/relevo/bmc-%s",
			name, name));
	type(leave, leave->rest,
		plan_text(&leave->plan,
			"! ringd --status >/dev/null 2>&1 || said=$(ringd --forget %s 2>&1) ||\n"
			"case $said in *'no lost host'*) ;; *) echo \"$said\" >&2; exit 1 ;; esac",
			name));
	/* The last one, as the same command goes on by what pacemaker knows. */
	plan_node(leave, name);
}

static bool make_plan(struct leave *leave)
{
	if (leave->is_gone) {
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->rest);
		return plan_watchdog(leave);
	}
	if (!leave->is_vote) {
		plan_tries(leave);
		plan_own(leave);
		plan_mirrors(leave);
	}
	if (leave->has_watchdog)
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->rest);
	plan_ring(leave);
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
	for (int i = 0; i < leave->count && !leave->is_vote && !leave->is_gone; i++)
		if (*leave->halves[i].names)
			printf("These mirrors are on %s alone then, until relevo join gives them another host:%s\n",
				leave->host[i], leave->halves[i].names);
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
	leave.plan = (struct plan){ .verb = "leave", .guest = "cluster", .self = leave.self };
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
	plan_free(&leave.plan);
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
