// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo leave: removes a host from the cluster permanently, with everything that the other hosts
 * have recorded about it. The host must be drained or off. Each step can be repeated, so the same
 * command resumes an interrupted run.
 */
#include "balancing/served.h"
#include "balancing/service_follow.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/conflicts.h"
#include "cluster/activities/drain_state.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/quorum_settings.h"
#include "cluster/replica_state.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/host_list.h"
#include "guest/protection/second_network.h"
#include "health/preflight.h"
#include "health/preflight_live.h"
#include "ocf/param.h"
#include "relocate/service_moves.h"
#include "remote/cib_edits.h"
#include "remote/cib_remove.h"
#include "remote/cib_steps.h"
#include "remote/host_facts.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/watchdog_levels.h"
#include "remote/watchdog_plan.h"
#include "storage/remaining_replica.h"
#include "verbs/leave/leave_guests.h"
#include "verbs/subcommands.h"

#define SSH_TIMEOUT_MS 15000

/* The operation's note that the host runs qnetd, which Corosync forgets before the last steps. */
#define QNETD_NOTE "qnetd"

/* The DRBD resources that a remaining host shares with the leaving host. */
struct shared_resources {
	struct words names;
	struct words without_peer;         /* the same, and those that lost their peer earlier */
	const struct replica_proof *proof; /* NULL if there are no `names` */
	struct commands test_edit,
		edit; /* make the leaving host's replicas vacant in DRBD's files */
};

struct leave {
	const char *name;
	const char *self;
	const xmlNode *cib, *status; /* <cib>, and the status of crm_mon */
	char *conf;                  /* this host's corosync.conf */
	const char *remaining;       /* the remaining hosts, "a c" */
	const char *host[PLAN_HOSTS], *address[PLAN_HOSTS];
	struct shared_resources shared[PLAN_HOSTS];
	int count;
	struct corosync_node corosync_node; /* the leaving host's entry in corosync.conf */
	struct host_facts leaving; /* only its names; the uname is known if it is reachable */
	struct words local_vms;    /* see leave_list_local_vms() */
	struct words bans;         /* XPaths of the fence-peer handler's constraints against it */
	const char *active_site;   /* a remaining host that runs services, or NULL */
	bool online;               /* the leaving host is a cluster member */
	bool is_foreign;           /* it is reachable, but no longer set up for this cluster */
	bool is_reachable;         /* root can log in to it */
	bool is_qnetd;             /* it is no node, but the host of qnetd */
	bool is_removed;           /* an interrupted run has removed it */
	bool has_watchdog;         /* watchdog fencing is on, and is suspended meanwhile */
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
			"Confirm that the host is off and its disks are wiped or unplugged, or that it was reinstalled, so that it cannot boot with its old configuration.",
	},
	{
		.name = "no-watchdog",
		.flag = &no_watchdog,
		.fallback = "false",
		.summary =
			"Also remove watchdog fencing, which two hosts cannot keep without a quorum node or quorum device.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

/* relevo join writes the address of qnetd's host into corosync.conf, and not its name. */
static bool is_name_of(const char *name, const char *configured)
{
	return host_name_equal(configured, name) ||
	       (*configured && host_name_has_address(name, configured));
}

/*
 * True if the leaving host runs qnetd. Corosync may still use it after corosync.conf has changed.
 */
static bool is_qnetd_host(const struct leave *leave)
{
	static const char *const argv[] = { "corosync-cmapctl", "-g", "quorum.device.net.host",
		NULL };
	struct cluster_call call = { .argv = argv };
	char value[256] = "";

	if (corosync_conf_get(leave->conf, "quorum.device.net.host", value))
		return is_name_of(leave->name, value);
	if (words_contain(&leave->plan.operation->earlier_notes, QNETD_NOTE))
		return true;
	cluster_call_all(&call, 1, session_deadline());
	if (call.text)
		sscanf(call.text, "%*s (str) = %255s", value);
	free(call.text);
	return is_name_of(leave->name, value);
}

static void begin_operation(struct leave *leave)
{
	leave->plan.operation = operation_new(leave->cib->doc, "host", leave->name, NULL);
	operation_supersede_all(leave->plan.operation, "host", leave->name);
}

/*
 * Finds a node that was named with or without its domain. The host of qnetd, and a host that an
 * interrupted run has removed, are no nodes, and must not be taken for a node of another domain.
 */
static enum exit_code spell_host(struct leave *leave, const struct words *nodes)
{
	int found = host_lookup(nodes, leave->name);

	begin_operation(leave);
	if (found >= 0 && !host_name_equal(nodes->word[found], leave->name) &&
		!leave->plan.operation->is_repeated && !is_qnetd_host(leave)) {
		leave->name = nodes->word[found];
		begin_operation(leave);
	}
	if (host_name_equal(leave->name, leave->self))
		return cli_error(0, "run it on a host that stays", "this is '%s'", leave->name);
	return EXIT_OK;
}

/* Finds the remaining hosts. All must be online, because each has to learn of the change. */
static enum exit_code find_remaining_hosts(struct leave *leave)
{
	struct corosync_node nodes[PLAN_HOSTS];
	int count = corosync_conf_hosts(leave->conf, nodes, PLAN_HOSTS);
	struct words names = { 0 };
	struct node_status node;
	bool known;

	corosync_nodes_name(nodes, count, leave->cib->doc);
	for (int i = 0; i < count; i++)
		words_add(&names, arena_printf("%s", nodes[i].name));
	if (spell_host(leave, &names) != EXIT_OK)
		return EXIT_REFUSED;
	node = status_find_node(leave->status, leave->name);
	if (node.element)
		leave->name = node.name;
	leave->online = node.online;
	leave->is_qnetd = !node.element && is_qnetd_host(leave);
	known = node.element || leave->is_qnetd;
	if (plan_check_hosts(corosync_conf_count(leave->conf)) != EXIT_OK)
		return EXIT_REFUSED;
	for (int i = 0; i < count; i++)
		known = known || host_name_equal(nodes[i].name, leave->name);
	leave->is_removed =
		!known && (leave->plan.operation->is_repeated || watchdog_pending(leave->cib) >= 0);
	if (!known && !leave->is_removed && host_require(&names, leave->name) < 0)
		return EXIT_REFUSED;
	for (int i = 0; i < count; i++) {
		if (!*nodes[i].name)
			return cli_error(0, "give each node there its name, on all hosts",
				"nothing was done: '" COROSYNC_CONF "' does not name its nodes");
		if (host_name_equal(nodes[i].name, leave->name)) {
			leave->corosync_node = nodes[i];
			if (!node.element)
				leave->name = leave->corosync_node.name;
			continue;
		}
		node = status_find_node(leave->status, nodes[i].name);
		if (!node.online || node.shutting_down)
			return cli_error(0, "start it, or remove it first",
				"nothing was done: '%s' is off, and would keep the old configuration",
				nodes[i].name);
		leave->address[leave->count] = arena_printf("%s", nodes[i].address[0]);
		leave->host[leave->count++] = names.word[i];
	}
	leave->remaining = words_join(&(struct words){ leave->host, leave->count }, " ");
	return EXIT_OK;
}

/* Checks */

/* Refuses while the host runs a resource other than a clone, or if one could run nowhere else. */
static enum exit_code check_services(struct leave *leave)
{
	struct service_moves services;
	char why[REASON_MAX];
	xmlDoc *reply;

	if (scheduler_ask(NULL, NULL, &reply, why) < 0)
		return cli_error(0, NULL, "%s", why);
	service_moves_begin(reply, &services);
	for (int i = 0; i < services.count; i++) {
		const struct service_move *service = &services.each[i];
		const xmlNode *primitive = cib_find_primitive(leave->cib, service->id);
		bool has_other_node = !primitive;

		if (service->kind == MOVE_CLONE || words_contain(&leave->local_vms, service->id))
			continue;
		for (int j = 0; j < leave->count; j++)
			has_other_node =
				has_other_node || constraints_allow(primitive, leave->host[j]);
		if (!has_other_node)
			return cli_error(0,
				"let another one run it (crm configure edit), or relevo remove it",
				"nothing was done: '%s' could run nowhere without '%s'",
				service->id, leave->name);
		if (host_name_equal(service->home, leave->name))
			return cli_error(0, arena_printf("relevo drain %s", leave->name),
				"nothing was done: '%s' runs on '%s'", service->id, leave->name);
		if (*service->home)
			leave->active_site = service->home;
	}
	xmlFreeDoc(reply);
	return EXIT_OK;
}

/* True for the replica of the leaving host, which DRBD may know by another name. */
static bool is_leaving(const struct leave *leave, const xmlNode *replica)
{
	for (int i = 0; i < leave->corosync_node.links; i++)
		if (xml_has_text(xml_child(replica, "address"), leave->corosync_node.address[i]))
			return true;
	return replica == drbd_config_own_host(replica->parent, &leave->leaving);
}

/*
 * Records the fence-peer handler's constraint for deletion. Refuses if the constraint shows that
 * the leaving host has the newest data.
 */
static enum exit_code check_fence_constraint(struct leave *leave, const char *mirror)
{
	const xmlNode *primitive = cib_find_mirror(leave->cib, mirror);
	const xmlNode *constraint;
	const char *id;

	if (!primitive)
		return EXIT_OK;
	constraint = fence_constraint_find(primitive);
	id = constraint ? xml_get(constraint, "id")
			: arena_printf(FENCE_CONSTRAINT_FORMAT, mirror,
				  xml_get(cib_clone(primitive), "id"));
	if (fence_constraint_names(constraint, leave->name))
		return cli_error(0,
			arena_printf(
				"let it connect first; only if they are lost: crm configure delete %s",
				id),
			"nothing was done: the newest data of DRBD resource '%s' is on '%s'",
			mirror, leave->name);
	/* The handler may write the constraint only while the plan runs. */
	words_add(&leave->bans, arena_printf("//constraints/*[@id='%s']", id));
	return EXIT_OK;
}

/* Checks one DRBD resource in the configuration of a remaining host. */
static enum exit_code check_mirror(
	struct leave *leave, const struct host_facts facts[], int host, const xmlNode *resource)
{
	const char *name = arena_printf("%s", xml_get(resource, "name"));
	struct shared_resources *shared = &leave->shared[host];
	const xmlNode *leaving = NULL;
	bool has_local_replica = false, has_remaining_replica = false, has_vacant_peer = false;
	int count = 0;

	xml_each (replica, resource, "host") {
		bool is_lost = is_leaving(leave, replica);

		for (int i = 0; i < leave->count; i++)
			is_lost &= !drbd_host_has_uname(replica, facts[i].name);
		if (is_lost)
			leaving = replica;
		has_vacant_peer |= xml_is(replica, "name", DRBD_VACANT_HOST);
		count++;
	}
	for (int i = 0; i < leave->count; i++) {
		const xmlNode *own = drbd_config_own_host(resource, &facts[i]);

		has_remaining_replica |= own && own != leaving;
		has_local_replica |= own && own != leaving && i == host;
	}
	if (leaving && !has_remaining_replica)
		return cli_error(0, "relevo remove removes a guest",
			"nothing was done: DRBD resource '%s' has a replica on '%s', and none on a host that stays",
			name, leave->name);
	if (leaving && has_local_replica && (count != 2 || atoi(facts[host].module) >= 9))
		return cli_error(0,
			arena_printf(
				"on the others: take it out of that file, drbdadm adjust %s, drbdsetup forget-peer %s NODE-ID",
				name, name),
			"nothing was done: DRBD resource '%s' of DRBD 9 has a part on '%s'", name,
			leave->name);
	if (!has_local_replica || !(leaving || has_vacant_peer))
		return EXIT_OK;
	words_add(&shared->without_peer, name);
	if (leaving) {
		words_add(&shared->names, name);
		shell_append(&shared->test_edit, drbd_replace_peer(leaving, NULL, NULL, true));
		shell_append(&shared->edit, drbd_replace_peer(leaving, NULL, NULL, false));
	}
	return check_fence_constraint(leave, name);
}

static enum exit_code prove_remaining(
	struct leave *leave, const struct host_facts facts[], int host)
{
	const struct replica_request request = { .purpose = REPLICA_LEAVE,
		.subject = leave->name,
		.cib = leave->cib,
		.resources = leave->shared[host].names,
		.kept = leave->host[host],
		.facts = facts,
		.hosts = leave->count };

	leave->shared[host].proof = replica_prove(&leave->plan, &request);
	return leave->shared[host].proof ? EXIT_OK : EXIT_REFUSED;
}

/* The remaining replicas must be UpToDate, because they will be the only ones. */
static enum exit_code check_mirrors(struct leave *leave)
{
	struct host_facts *facts = arena_alloc(PLAN_HOSTS * sizeof(*facts));
	enum exit_code code = host_facts_read(facts, leave->self, leave->host, leave->count);

	cib_each_of_agent (mirror, leave->cib, mirror_agents)
		if (code == EXIT_OK && constraints_allow(mirror, leave->name))
			code = drbd_check_configured(mirror, facts, leave->count);
	for (int i = 0; i < leave->count && code == EXIT_OK; i++) {
		drbd_config_each (resource, facts[i].drbd)
			if (code == EXIT_OK)
				code = check_mirror(leave, facts, i, resource);
		if (code == EXIT_OK && leave->shared[i].names.count)
			code = prove_remaining(leave, facts, i);
	}
	return code;
}

static enum exit_code check_conflicts(const struct leave *leave)
{
	struct intent intent = { .kind = INTENT_LEAVE };

	words_add(&intent.nodes, leave->name);
	return conflicts_check(leave->cib, &intent, NULL);
}

/* Refuses if the remaining hosts would lose a service, their quorum, or data. */
static enum exit_code check_cluster(struct leave *leave)
{
	struct preflight preflight = { 0 };
	struct node_status node = status_find_node(leave->status, leave->name);

	if (leave->is_qnetd)
		return EXIT_OK;
	if (!leave->online && node.unclean)
		return cli_error(0,
			arena_printf("stonith_admin --fence %s; or --confirm, if you have seen it",
				leave->name),
			"nothing was done: the cluster cannot know that '%s' is off", leave->name);
	leave->local_vms = leave_list_local_vms(leave->cib, leave->name);
	if (leave->online && leave->local_vms.count)
		return cli_error(0, "relevo remove them first, with --keep-disk to keep their data",
			"nothing was done: '%s' has VMs without failover: %s", leave->name,
			words_join(&leave->local_vms, ", "));
	if (check_conflicts(leave) != EXIT_OK)
		return EXIT_REFUSED;
	if (leave->online)
		preflight_query_quorum(
			leave->cib->doc, (const char *[]){ leave->name, NULL }, &preflight);
	if (preflight_conclude(&preflight, stdout) != EXIT_OK)
		return EXIT_REFUSED;
	if (leave_check_lists(leave->cib, leave->name) != EXIT_OK)
		return EXIT_REFUSED;
	return check_services(leave);
}

/*
 * True if the host could gain quorum alone if it booted with its old configuration. qnetd would
 * give it the vote that the last remaining host no longer requests, and it would then fence that
 * host. With ffsplit that is one vote, which is not enough if several hosts remain.
 */
static bool may_gain_quorum(const struct leave *leave)
{
	char value[256];

	if (leave->is_qnetd || !corosync_conf_has_qdevice(leave->conf))
		return false;
	corosync_conf_get(leave->conf, "quorum.device.net.algorithm", value);
	return leave->count == 1 || strcmp(value, "ffsplit") != 0;
}

/* The host may have been reinstalled for another cluster, even for one with the same addresses. */
static enum exit_code check_identity(struct leave *leave, const char *reply)
{
	const char *conf = reply_text(reply, "ring");
	auto_free char *own = host_run(leave->self, leave->self,
		shell_command("relevo_print_identity"), SSH_TIMEOUT_MS, NULL);
	bool is_same = own && strcmp(reply_text(own, "cluster"), reply_text(reply, "cluster")) == 0;
	bool lists_us = false;

	for (int i = 0; i < leave->count; i++)
		lists_us |= corosync_conf_lists(conf, leave->address[i]);
	/* A step of an interrupted leave may have deleted the file, or may be about to. */
	leave->is_foreign = *conf ? !lists_us || !is_same : !leave->plan.operation->is_repeated;
	if (leave->is_foreign && (leave->online || ((lists_us || is_same) && !is_wiped)))
		return cli_error(0,
			leave->online
				? "check /etc/hosts, and compare its key with ours"
				: "if it is ours, copy our key there; if it was reinstalled, add --is-wiped",
			"nothing was done: '%s' has another corosync.conf or key", leave->name);
	if (!leave->plan.operation->is_repeated)
		plan_require_same_corosync_conf(&leave->plan, leave->name, conf);
	return EXIT_OK;
}

/* Tests whether root can log in to the host. If not, the host must be off. */
static enum exit_code probe_leaving_host(struct leave *leave)
{
	char why[REASON_MAX];
	auto_free char *reply = host_run(leave->self, leave->name,
		shell_command("relevo_print_identity"), SSH_TIMEOUT_MS, why);

	leave->leaving.host = leave->name;
	leave->is_reachable = reply != NULL;
	if (reply) {
		sscanf(reply_text(reply, "uname"), "%255s", leave->leaving.name);
		return leave->is_qnetd ? EXIT_OK : check_identity(leave, reply);
	}
	if (leave->online)
		return cli_error(0, NULL, "nothing was done: %s", why);
	if (!is_wiped && may_gain_quorum(leave))
		return cli_error(0, "wipe or unplug its disks, then --is-wiped",
			"nothing was done: '%s' is off; if it boots with its old configuration, it can gain quorum and fence %s",
			leave->name, leave->remaining);
	return EXIT_OK;
}

static enum exit_code check_host(struct leave *leave)
{
	enum exit_code code = check_cluster(leave);

	if (code == EXIT_OK)
		code = probe_leaving_host(leave);
	return code == EXIT_OK && !leave->is_qnetd ? check_mirrors(leave) : code;
}

/* corosync.conf without the leaving host in the marker of an unfinished join. */
static const char *remove_from_join_marker(const struct leave *leave)
{
	const char *rest = leave->conf;
	struct words added = join_marker_parse(&rest), kept = { 0 };

	for (int i = 0; i < added.count; i++)
		if (!host_name_equal(added.word[i], leave->is_qnetd ? "--vote" : leave->name))
			words_add(&kept, added.word[i]);
	return join_marker_prepend(&kept, rest);
}

/* Builds corosync.conf for the remaining hosts. A single host needs no quorum device. */
static const char *write_corosync_conf(struct leave *leave)
{
	char *conf = strdup(remove_from_join_marker(leave));

	if (leave->has_watchdog)
		conf = watchdog_remove_from_corosync(conf);
	conf = corosync_conf_remove(
		conf, *leave->corosync_node.name ? leave->corosync_node.name : leave->name);
	if (leave->corosync_node.number) /* its entry may have no name */
		conf = corosync_conf_remove_number(conf, leave->corosync_node.number);
	if (leave->count == 1 || leave->is_qnetd)
		conf = corosync_conf_cut(conf, "quorum.device");
	leave->watchdog.timeouts = diskless_timeouts(watchdog_kept_timeout(leave->cib), conf);
	if (leave->watchdog.wanted)
		conf = watchdog_add_to_corosync(conf, &leave->watchdog.timeouts);
	return arena_own(corosync_conf_finish(conf));
}

/*
 * Decides whether watchdog fencing stays, and refuses a change that would reset a host or leave one
 * without fencing.
 */
static enum exit_code check_watchdog(struct leave *leave)
{
	const xmlNode *cib = leave->cib;
	long pending = watchdog_pending(cib);

	leave->has_watchdog = pending >= 0 || fence_is_diskless(cib);
	leave->watchdog.wanted = leave->has_watchdog && pending != 0 && !no_watchdog;
	leave->watchdog.hosts = leave->remaining;
	leave->watchdog.conf = write_corosync_conf(leave);
	if (!leave->has_watchdog)
		return EXIT_OK;
	if (leave->watchdog.wanted && !watchdog_suits_quorum(leave->watchdog.conf))
		return cli_error(0, "add another quorum node or device first, or add --no-watchdog",
			"nothing was done: without '%s', watchdog fencing would reset one host whenever the other is off",
			leave->name);
	watchdog_levels_remove(leave->cib->doc); /* as the CIB will be by then */
	for (int i = 0; i < leave->count && !leave->watchdog.wanted; i++) {
		struct fence_prospect answer = fence_forecast(&(struct fence_scenario){
			.cib = cib, .node = leave->host[i], .leaving = leave->name });

		if (answer.obstacle != FENCE_OBSTACLE_NONE)
			return cli_error(0, "relevo doctor shows what to change",
				"nothing was done: without its watchdog, '%s' cannot be fenced: %s",
				leave->host[i], answer.reason);
		if (answer.by_watchdog)
			return cli_error(0,
				"add a fence device first, or replace the host by relevo join",
				"nothing was done: only its watchdog can fence '%s'",
				leave->host[i]);
	}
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
	if (!leave->is_reachable || leave->is_foreign)
		return;
	add_step(leave, leave->name, shell_command("relevo_forget_cluster"))->title =
		"removing it from Corosync";
	served_each (service, leave->cib)
		add_step(leave, leave->name,
			shell_command(
				"relevo_unless_shared relevo_remove_certificates " SERVED_CERTIFICATE,
				service.name))
			->shows_output = true;
	if (leave->has_watchdog) {
		add_step(leave, leave->name, shell_command(WATCHDOG_HOST " disable"));
		add_step(leave, leave->name, shell_command(WATCHDOG_HOST " disable-quorumd"));
	}
}

/* Before the first change: DRBD's files can be edited. */
static void plan_prechecks(struct leave *leave)
{
	for (int i = 0; i < leave->count; i++)
		if (leave->shared[i].proof)
			plan_add_commands(&leave->plan, leave->host[i], leave->shared[i].test_edit);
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

		if (shared->proof)
			replica_plan_outdate(&leave->plan, shared->proof, shared->edit);
		if (shared->without_peer.count)
			add_step(leave, leave->host[i],
				shell_command("relevo_drbd_adjust %p", &shared->without_peer));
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
	struct commands install = shell_command("relevo_install_corosync_conf");

	add_step(leave, leave->remaining, shell_command("relevo_write_file " COROSYNC_CONF ".new"))
		->input = leave->watchdog.conf;
	if (leave->is_qnetd && leave->count > 1)
		add_step(leave, leave->remaining, stop_qdevice)->is_urgent = true;
	shell_add(&install, "rm " COROSYNC_CONF ".new");
	add_step(leave, leave->remaining, install);
	add_step(leave, leave->self, shell_command("corosync-cfgtool -R"))->title =
		"removing it from the other nodes";
	if (leave->count == 1)
		add_step(leave, leave->self, stop_qdevice);
	plan_waive_quorum(
		&leave->plan); /* the host's vote is gone before it is no longer expected */
	if (!leave->has_watchdog)
		add_step(leave, leave->self, shell_command("relevo_await_quorum"));
	add_step(leave, leave->self, shell_command("relevo_restore_quorum_policy"));
}

/* Removes the host from a fence device's list, "a b c", or from its map, "a:1;b:2,3;c:4". */
static void plan_fence_host_list(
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
			edit_parameter(EDIT_VERBOSE, xml_get(device, "id"), name, kept));
}

/* True if the device fences this host and no other. */
static bool fences_only(const struct leave *leave, const xmlNode *device, const char *name)
{
	bool fences_others =
		!host_name_equal(name, leave->name) && fence_device_is_for(device, leave->name);

	for (int i = 0; i < leave->count; i++)
		fences_others =
			fences_others || (!host_name_equal(leave->host[i], name) &&
						 fence_device_is_for(device, leave->host[i]));
	return fence_device_is_for(device, name) && !fences_others;
}

/* Of two remaining hosts, the one that should win the fencing race: a VM host beats a director. */
static const char *find_favoured_host(const struct leave *leave)
{
	for (int i = 0; i < leave->count && leave->count == 2; i++)
		if (host_list_is_director(cib_node_by_name(leave->cib, leave->host[i])) &&
			host_list_may_have_vms(leave->cib, leave->host[!i]))
			return leave->host[!i];
	return leave->active_site ? leave->active_site : leave->self;
}

/*
 * Two nodes without a quorum device fence each other when they lose contact. Delays the fencing of
 * the node that runs services, unless a delay is already configured.
 */
static void plan_fencing_delay(struct leave *leave)
{
	const xmlNode *cib = leave->cib, *device = NULL, *found = NULL;
	const char *site = find_favoured_host(leave);
	bool is_exclusive;

	if (leave->count != 2 || (!leave->is_qnetd && corosync_conf_has_qdevice(leave->conf)) ||
		*cib_property(cib, "priority-fencing-delay"))
		return;
	while ((device = fence_device_next(cib, device))) {
		if (*cib_parameter(device, "pcmk_delay_base") ||
			*cib_parameter(device, "pcmk_delay_max"))
			return;
		if (fence_device_is_for(device, site) &&
			(!found || fences_only(leave, device, site)))
			found = device;
	}
	if (!found)
		return;
	is_exclusive = fences_only(leave, found, site);
	add_step(leave, leave->self,
		edit_parameter(EDIT_VERBOSE, xml_get(found, "id"),
			is_exclusive ? "pcmk_delay_base" : "pcmk_delay_max", "5s"));
}

/*
 * Deletes the host's own fence devices and VMs, and removes it from the lists of shared devices.
 * Reports a failure, and returns false.
 */
static bool plan_fence_devices(struct leave *leave)
{
	const xmlNode *cib = leave->cib, *device = NULL;
	struct words ids = leave_list_local_vms(leave->cib, leave->name);
	struct cib_draft draft = draft_begin(cib);

	while ((device = fence_device_next(cib, device))) {
		if (fences_only(leave, device, leave->name)) {
			words_add(&ids, xml_get(device, "id"));
			continue;
		}
		plan_fence_host_list(leave, device, "pcmk_host_list", " ,;\t");
		plan_fence_host_list(leave, device, "pcmk_host_map", " ;\t");
	}
	plan_fencing_delay(leave);
	if (!ids.count)
		return true;
	if (cib_remove_resources(&draft, &ids, "nothing was done") != EXIT_OK)
		return false;
	/* The VMs among these resources are down, because their only host is off. */
	plan_commit_draft(&leave->plan, &draft, NULL)->no_rollback = true;
	return true;
}

/* Deletes the constraints and fencing levels that concern only the leaving host, and its entries in
 * the allow lists. */
static void plan_constraints(struct leave *leave)
{
	const char *name = leave->name;
	const char *vacancies = leave_write_vacancies(leave->cib, name);
	struct words xpaths = leave->bans;

	if (vacancies)
		plan_commit_update(&leave->plan, vacancies, NULL)->no_rollback = true;
	if (activities_drained(leave->cib->doc))
		words_add(&xpaths, "//constraints/*[starts-with(@id,'" DRAIN_PREFIX "')]");
	words_add(&xpaths, host_list_xpath(name));
	words_add(&xpaths, arena_printf("//constraints/*[@node='%s']", name));
	words_add(&xpaths,
		arena_printf("//constraints/*[count(rule)=1 and count(rule/*)=1 and rule/expression"
			     "[@attribute='#uname' and @operation='eq' and @value='%s']]",
			name));
	words_add(&xpaths, arena_printf("//fencing-topology/fencing-level[@target='%s']", name));
	/* The host is gone by then, but a simulation would still place resources on it. */
	add_step(leave, leave->self, edit_unsimulated(edit_delete_each(&xpaths)));
}

/* Sets watchdog fencing up for the hosts that stay, or finishes its removal. */
static bool plan_watchdog(struct leave *leave)
{
	if (!leave->has_watchdog)
		return true;
	watchdog_plan_resume(&leave->plan, &leave->watchdog);
	if (leave->watchdog.wanted &&
		watchdog_plan_arm(&leave->plan, &leave->watchdog, leave->cib) != EXIT_OK)
		return false;
	watchdog_plan_end(&leave->plan);
	return true;
}

/* Pacemaker starts nothing while fencing is enabled and it has no fence device or watchdog. */
static bool leaves_last_host_unfenced(const struct leave *leave)
{
	const xmlNode *cib = leave->cib, *device = NULL;

	while ((device = fence_device_next(cib, device)))
		if (!fences_only(leave, device, leave->name))
			return false;
	return leave->count == 1 && !leave->watchdog.wanted;
}

/* Reports why the last host cannot go on without fencing, and returns false then. */
static bool check_last_host(const struct leave *leave)
{
	if (leave->is_qnetd || !leaves_last_host_unfenced(leave) || !cib_fences_nodes(leave->cib) ||
		!cluster_fails_over_elsewhere(leave->cib))
		return true;
	cli_error(0, "first add a fence device for it",
		"nothing was done: '%s' would have no fence device, and needs one because of a ticket or a remote node",
		leave->host[0]);
	return false;
}

static void plan_removal(struct leave *leave)
{
	const char *name = leave->name;

	if (leaves_last_host_unfenced(leave))
		add_step(leave, leave->self, plan_set_fencing(leave->cib->doc, false));
	plan_constraints(leave);
	/* The marker in corosync.conf still shows the other hosts of an unfinished join. */
	for (const struct activity *one = activities_read(leave->cib); one; one = one->next)
		if (strcmp(one->name, "join") == 0 &&
			words_contain(words_split(one->subject), name))
			operation_supersede_key(leave->plan.operation, one->record.key);
	add_step(leave, leave->remaining,
		shell_command("relevo_remove_unused_password /etc/relevo/bmc-%s", name));
	add_step(leave, leave->remaining, shell_command("relevo_ringd_forget %s", name));
	/* Remove the node last, because a repeated command looks it up in the CIB. */
	add_step(leave, leave->self, shell_command("relevo_forget_node %s", name))->shows_output =
		true;
}

static bool make_plan(struct leave *leave)
{
	if (leave->is_qnetd)
		words_add(&leave->plan.operation->notes, QNETD_NOTE);
	if (leave->is_removed && !leave->plan.operation->is_repeated) {
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->remaining);
		return plan_watchdog(leave);
	}
	if (!check_last_host(leave))
		return false;
	plan_prechecks(leave);
	/* Another host may stop meanwhile. With a watchdog, maintenance mode keeps services
	 * running. */
	if (!leave->has_watchdog && (leave->online || corosync_conf_has_qdevice(leave->conf)))
		add_step(leave, leave->self, plan_prepare_freeze(&leave->plan));
	/* A host that never came online is unknown as soon as corosync.conf is written. */
	if (!leave->is_qnetd && !leave->is_removed) {
		plan_leaving_host(leave);
		plan_mirrors(leave);
	}
	if (leave->has_watchdog)
		watchdog_plan_suspend(&leave->plan, &leave->watchdog, leave->remaining);
	plan_corosync(leave);
	if (!plan_fence_devices(leave))
		return false;
	if (!leave->is_qnetd)
		plan_removal(leave);
	if (leave->has_watchdog) /* quorum may return only when Corosync and its device restart */
		plan_waive_quorum(&leave->plan);
	return plan_watchdog(leave);
}

static void describe_plan(const struct leave *leave)
{
	printf("%s leaves the cluster permanently. ", leave->name);
	for (int i = 0; i < leave->count; i++) {
		const char *separator = i == leave->count - 1 ? " and " : ", ";

		printf("%s%s", i == 0 ? "" : separator, leave->host[i]);
	}
	puts(leave->count == 1 ? " continues alone, without failover." : " remain.");
	for (int i = 0; i < leave->count; i++)
		if (leave->shared[i].names.count)
			printf("These DRBD resources will have their only replica on %s, until relevo join adds another host: %s\n",
				leave->host[i], words_join(&leave->shared[i].names, " "));
	if (leave->local_vms.count)
		printf("These VMs have no failover, and leave the cluster with it; their disks stay there: %s\n",
			words_join(&leave->local_vms, " "));
	if (!leave->is_qnetd && !leave->is_removed && leave->count > 1)
		leave_describe_guests(leave->cib, leave->name);
	if (leave->has_watchdog)
		printf("Watchdog fencing %s. Pacemaker restarts on each host; resources keep running.\n",
			leave->watchdog.wanted ? "is suspended meanwhile" : "is removed");
	if (leave->is_foreign)
		puts("It is not set up for this cluster, so nothing is changed there. Its old disks must not boot again.");
	if (!leave->is_reachable && !leave->is_qnetd && !leave->is_removed)
		printf("It is off, and must not boot again with its disks as they are.\n");
}

static enum exit_code read_cluster(struct leave *leave)
{
	xmlDoc *cib, *monitor;

	leave->self = session_self();
	leave->plan = (struct plan){ .subject = "cluster", .self = leave->self };
	plan_require_same_cluster(&leave->plan);
	if (!session_read(&cib, &monitor))
		return session_refuse();
	leave->cib = xmlDocGetRootElement(cib);
	leave->status = monitor_status(monitor);
	leave->conf = corosync_conf_load();
	return leave->conf ? EXIT_OK : cli_error(errno, NULL, "cannot read '" COROSYNC_CONF "'");
}

static enum exit_code remove_host(struct leave *leave)
{
	enum exit_code code = EXIT_OK;

	leave->plan.hosts = leave->remaining;
	if (leave->online)
		leave->plan.hosts = arena_printf("%s %s", leave->remaining, leave->name);
	plan_require_same_corosync_conf(&leave->plan, leave->self, leave->conf);
	if (!leave->is_removed)
		code = check_host(leave);
	else if (leave->plan.operation->is_repeated)
		code = check_conflicts(leave);
	if (code == EXIT_OK)
		code = check_watchdog(leave);
	if (code != EXIT_OK || !make_plan(leave))
		return EXIT_REFUSED;
	if (!plan_options.print)
		describe_plan(leave);
	code = plan_execute(&leave->plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report("cluster", "%s has left%s", leave->name,
			leave->is_qnetd ? "" : ". Its disks may still have the cluster's keys");
	if (code == EXIT_PROBLEM && leave->has_watchdog)
		watchdog_warn_unfinished();
	return code == EXIT_OK ? services_follow_hosts() : code;
}

static enum exit_code run_leave(char *const operands[])
{
	static struct leave leave;
	enum exit_code code;

	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	leave.name = operands[0];
	code = read_cluster(&leave);
	if (code == EXIT_OK)
		code = find_remaining_hosts(&leave);
	if (code == EXIT_OK)
		code = remove_host(&leave);
	free(leave.conf);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "HOST",
		"A node that is drained or powered off, or the host of corosync-qnetd, by its name or address." },
	{ 0 },
};

const struct subcommand leave_subcommand = {
	.name = "leave",
	.operands = "HOST",
	.least = 1,
	.most = 1,
	.summary = "Remove a host from the cluster permanently",
	.text = "Removes the host from Corosync, Pacemaker and ringd, with its constraints "
		"and fence devices. A DRBD resource that had a replica there runs on its "
		"remaining replica, which must be UpToDate, until relevo join adds a new "
		"host. The command says if the other hosts lack the memory for N+1, or if a "
		"VM is left with a single host.\n"
		"Run the command on a host that stays. It shows the plan and asks for "
		"confirmation. After an interruption, run the same command again to resume.",
	.arguments = argument_help,
	.examples = "relevo leave b\n"
		    "relevo leave b --is-wiped\n",
	.exit_status[EXIT_OK] = "The host has left the cluster.",
	.exit_status[EXIT_PROBLEM] = "A step failed. Run the same command again to resume.",
	.options = rows,
	.run = run_leave,
};
