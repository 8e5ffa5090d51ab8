// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain_upgrade: the rolling upgrade. Each host is drained, upgraded, and rebooted if necessary. It
 * gets its services and UpToDate replicas back before the next host begins. No process has to live
 * that long: a node attribute in the CIB records what is left to do, and any host can resume. So
 * the host that runs the command comes last, and hands its own reboot over to another host.
 */
#include "verbs/drain/drain_upgrade.h"

#include <poll.h>
#include <sys/file.h>

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/conflicts.h"
#include "cluster/activities/drain_state.h"
#include "cluster/history.h"
#include "cluster/host_lookup.h"
#include "cluster/node_status.h"
#include "cluster/session.h"
#include "health/preflight.h"
#include "health/preflight_live.h"
#include "relocate/relocation.h"
#include "remote/cib_edits.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/drain/drain_host.h"

/*
 * A pending reboot is marked by a file that the reboot removes. relevo 0.19.0, which may run on
 * another host during the upgrade, knows only the transient attribute. That is no proof of a
 * reboot, because Pacemaker erases it when it stops, while the node is still listed as online.
 */
#define REBOOT_FILE      "/run/relevo-restart"
#define REBOOT_ATTRIBUTE "relevo-restart"

#define LOCK PLAN_LOCKS ".upgrade" /* no VM has that name */
#define LOG  "/var/log/relevo-upgrade.log"

#define QUERY_MS  300000 /* package lists may come from a slow server */
#define FETCH_MS  7200000
#define PAUSE_MS  1000
#define REBOOT_MS 60000 /* after this time, a reboot that was requested earlier is repeated */

/* The commands that download and install upgrades. */
static const struct manager {
	const char *name, *fetch, *upgrade;
} managers[] = {
	{ "apt-get", "apt-get -qqy --with-new-pkgs --download-only upgrade", "relevo_apt_upgrade" },
	{ "dnf", "dnf -qy upgrade --downloadonly", "dnf -y upgrade" },
	{ "zypper", "relevo_zypper -qn update --auto-agree-with-licenses --download-only",
		"relevo_zypper_upgrade" },
	{ 0 },
};

/* Older releases read "installed" as "wanted", and only repeat the installation. */
enum upgrade_state { STATE_DONE, STATE_PENDING, STATE_INSTALLED, STATE_REBOOTING };
static const char *const state_names[] = { "done", "wanted", "installed", "restarts" };

struct host {
	const char *name;
	enum upgrade_state state;
	bool is_qnetd;                 /* it is no cluster node, but the host of qnetd */
	bool selected;                 /* this command upgrades it */
	bool drained;                  /* an interrupted run has drained it */
	const struct manager *manager; /* the empty last row if it is unknown */
	int packages;
	bool needs_reboot;
};

struct upgrade {
	struct host host[CLUSTER_HOSTS_MAX + 1]; /* the nodes, and the host of qnetd */
	int count;
	const char *self;
	char cluster[256];    /* the name by which qnetd knows the cluster */
	struct plan *printed; /* with --print: gets the steps, and nothing is run */
	bool has_qdevice;
	bool resumes;         /* an earlier run has already upgraded some hosts */
	bool has_handed_over; /* this node reboots, and another one resumes */
};

/* An installation counts only for the same --command. */
static const char *format_state(enum upgrade_state state)
{
	struct words command = { 0 };

	if (state != STATE_INSTALLED || !*drain_options.command)
		return state_names[state];
	words_add(&command, drain_options.command);
	return arena_printf("%s-%08x", state_names[state], (unsigned)words_hash(&command));
}

static enum upgrade_state read_state(const xmlNode *node)
{
	const char *text = cib_option(node, "instance_attributes", DRAIN_UPGRADE_ATTRIBUTE);

	if (!text)
		return STATE_DONE;
	if (drain_options.end ? strstr(text, state_names[STATE_INSTALLED]) == text
			      : strcmp(text, format_state(STATE_INSTALLED)) == 0)
		return STATE_INSTALLED;
	return strcmp(text, state_names[STATE_REBOOTING]) == 0 ? STATE_REBOOTING : STATE_PENDING;
}

/* Without a name, all hosts are upgraded, including the host of qnetd. */
static void add_qnetd_host(struct upgrade *upgrade)
{
	struct host *host = &upgrade->host[upgrade->count];
	char value[256];
	auto_free char *conf = corosync_conf_load();

	if (!conf || !corosync_conf_get(conf, "quorum.device.net.host", value))
		return;
	host->name = arena_printf("%s", value);
	corosync_conf_get(conf, "totem.cluster_name", upgrade->cluster);
	host->is_qnetd = host->selected = true;
	upgrade->count++;
}

static enum exit_code find_hosts(struct upgrade *upgrade, const char *name, const xmlDoc *cib)
{
	const xmlNode *root = xmlDocGetRootElement(cib);
	const struct activity *drain =
		activities_find(activities_list(root, NULL, time(NULL)), ACTIVITY_DRAIN, NULL);
	const char *named = name ? host_spell(root, name, true) : NULL;
	char hint[NAME_LIST_MAX] = "";
	bool found = false, is_site = false;

	if (plan_check_hosts(cib_count_nodes(root)) != EXIT_OK)
		return EXIT_REFUSED;
	cib_each_node (node, root)
		is_site = is_site || (name && strcmp(cib_site(node), named) == 0);
	cib_each_node (node, root) {
		struct host *host = &upgrade->host[upgrade->count++];

		host->name = xml_get(node, "uname");
		host->state = read_state(node);
		host->drained = drain && strcmp(drain->node, host->name) == 0;
		host->selected = !name || strcmp(is_site ? cib_site(node) : host->name, named) == 0;
		found = found || host->selected;
		upgrade->resumes =
			upgrade->resumes || (host->selected && host->state != STATE_DONE);
		name_list_add(hint, "there are ", host->name);
	}
	if (!upgrade->resumes && !drain_options.end &&
		conflicts_check(root, &(struct intent){ .kind = INTENT_UPGRADE }, NULL) != EXIT_OK)
		return EXIT_REFUSED;
	/* An interrupted upgrade resumes with only the remaining hosts. */
	for (int i = 0; i < upgrade->count && upgrade->resumes && !drain_options.end; i++)
		upgrade->host[i].selected =
			upgrade->host[i].selected && upgrade->host[i].state != STATE_DONE;
	if (!name && !drain_options.end && !(upgrade->resumes && *drain_options.command))
		add_qnetd_host(upgrade);
	return found ? EXIT_OK : cli_error(0, hint, "'%s' is neither a host nor a site", name);
}

/* An interrupted host comes first, then the host of qnetd, the other nodes, and this node last. */
static int rank_host(const struct upgrade *upgrade, const struct host *host)
{
	if (host->state == STATE_REBOOTING)
		return 5;
	if (host->drained || host->state == STATE_INSTALLED)
		return 4;
	if (host->is_qnetd)
		return 3;
	return host_name_equal(host->name, upgrade->self) ? 1 : 2;
}

/* The remaining host with the highest rank, or NULL. */
static struct host *next_host(struct upgrade *upgrade)
{
	struct host *next = NULL;
	int best = 0;

	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];
		int rank = rank_host(upgrade, host);

		if (host->selected && host->state != STATE_DONE && rank > best) {
			next = host;
			best = rank;
		}
	}
	return next;
}

/* Runs commands on a host and reports a failure; or only adds them to the printed plan. */
static enum exit_code run_step(const struct upgrade *upgrade, const char *host,
	struct commands commands, long timeout_ms, const char *failure)
{
	auto_free char *reply = NULL;
	char why[REASON_MAX];

	if (upgrade->printed) {
		plan_add_commands(upgrade->printed, host, commands);
		return EXIT_OK;
	}
	reply = host_run(upgrade->self, host, commands, timeout_ms, why);
	if (reply)
		return EXIT_OK;
	cli_error(0, "run the same command again to resume", "%s: %s: %s", host, failure, why);
	return EXIT_PROBLEM;
}

/* Records in the CIB what is left to do on a node, so that any host can resume. */
static enum exit_code set_state(
	struct upgrade *upgrade, struct host *host, enum upgrade_state state)
{
	struct commands command = edit_node_attribute(EDIT_QUIET, host->name,
		DRAIN_UPGRADE_ATTRIBUTE, state == STATE_DONE ? NULL : format_state(state));

	host->state = state;
	if (host->is_qnetd || upgrade->printed)
		return EXIT_OK;
	return run_step(upgrade, upgrade->self, command, cli_options.timeout,
		"the cluster does not accept the change");
}

static enum exit_code mark_reboot(const struct upgrade *upgrade, const struct host *host)
{
	return run_step(
		upgrade, host->name, shell_command("touch " REBOOT_FILE), REBOOT_MS, "no restart");
}

static bool has_rebooted(const struct upgrade *upgrade, const struct host *host)
{
	auto_free char *reply = host_run(upgrade->self, host->name,
		shell_command("test ! -e " REBOOT_FILE), REBOOT_MS, NULL);

	return reply != NULL;
}

/* Sets the marks that the reboot clears, and then the permanent attribute. */
static enum exit_code record_reboot(struct upgrade *upgrade, struct host *host)
{
	enum exit_code code = mark_reboot(upgrade, host);

	if (code == EXIT_OK)
		code = run_step(upgrade, upgrade->self,
			shell_command("relevo_set_transient %s " REBOOT_ATTRIBUTE, host->name),
			cli_options.timeout, "the cluster does not accept the change");
	return code == EXIT_OK ? set_state(upgrade, host, STATE_REBOOTING) : code;
}

/* The shell program that upgrades a host, or NULL if none is known. */
static const char *find_command(const struct host *host)
{
	const char *command = host->manager->upgrade;

	if (*drain_options.command)
		return drain_options.command;
	return command ? shell_program(shell_command("%p", words_split(command))) : NULL;
}

static void parse_reply(struct host *host, const char *text)
{
	char manager[16] = "", due[8] = "";

	sscanf(text, "%15s %d %7s", manager, &host->packages, due);
	host->manager = managers;
	while (host->manager->name && strcmp(host->manager->name, manager) != 0)
		host->manager++;
	host->needs_reboot = *due;
	if (host->state == STATE_INSTALLED && host->packages && !*drain_options.command)
		host->state = STATE_PENDING; /* newer upgrades have appeared since */
}

static void skip_qnetd(struct host *host, const char *why)
{
	cli_print_line(
		stdout, "%s, which provides the quorum vote, is not upgraded: %s", host->name, why);
	host->selected = false;
}

/* Queries each host that is not rebooting. An unselected host only checks for another upgrade. */
static enum exit_code query_hosts(struct upgrade *upgrade)
{
	struct commands lock_query = shell_command("relevo_check_upgrade_lock " LOCK),
			full_query = lock_query;
	struct deadline deadline = deadline_in(QUERY_MS);
	struct host_call calls[CLUSTER_HOSTS_MAX + 1];
	struct host *asked[CLUSTER_HOSTS_MAX + 1];
	int count = 0;

	if (*drain_options.command)
		shell_add(&full_query, "echo own 1");
	else
		shell_add(&full_query, "relevo_count_upgrades");
	shell_add(&full_query, "relevo_print_if_reboot_due");
	for (int i = 0; i < upgrade->count; i++)
		if (upgrade->host[i].state != STATE_REBOOTING) {
			asked[count] = &upgrade->host[i];
			calls[count++] = (struct host_call){ .host = upgrade->host[i].name,
				.commands = upgrade->host[i].selected ? full_query : lock_query };
		}
	host_call_all(upgrade->self, calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		const char *reply = arena_own(calls[i].text);
		struct host *host = asked[i];

		if (strncmp(reply, "busy", 4) == 0)
			return cli_error(0, "wait for it",
				"nothing was done: another rolling upgrade is running on %s",
				host->name);
		if (calls[i].status != 0 && host->is_qnetd)
			skip_qnetd(host, calls[i].why);
		if (calls[i].status != 0 && host->selected)
			return cli_error(0, NULL, "nothing was done: cannot query '%s': %s",
				host->name, calls[i].why);
		parse_reply(host, reply);
	}
	return EXIT_OK;
}

/*
 * Skips the host of qnetd if it also serves another cluster, and prints why. If one of that
 * cluster's two nodes is off, the other would stop all resources without qnetd's vote.
 */
static bool skip_shared_qnetd(struct upgrade *upgrade, struct host *host)
{
	char why[REASON_MAX];
	auto_free char *others = host_run(upgrade->self, host->name,
		shell_command("relevo_qnetd_other_clusters %s", upgrade->cluster),
		cli_options.timeout, why);

	if (others && !*others)
		return false;
	if (others)
		snprintf(why, sizeof(why),
			"the cluster '%.*s' has its vote from there, too (upgrade it while all hosts of both are up)",
			(int)strcspn(others, "\n"), others);
	skip_qnetd(host, why);
	return true;
}

/* Selects the hosts that an earlier run has left, or else all hosts with pending upgrades. */
static enum exit_code select_hosts(struct upgrade *upgrade)
{
	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];

		if (!host->selected || (upgrade->resumes && !host->is_qnetd))
			continue;
		if (!host->packages && !host->needs_reboot)
			cli_print_line(stdout, "%s: no upgrades are available", host->name);
		else if (!host->is_qnetd || !skip_shared_qnetd(upgrade, host))
			host->state = STATE_PENDING;
	}
	for (int i = 0; i < upgrade->count; i++) {
		const struct host *host = &upgrade->host[i];

		if (host->selected && host->state == STATE_PENDING && !find_command(host))
			return cli_error(0, "give the upgrade command with --command=...",
				"'%s' has no apt-get, dnf or zypper that upgrades it", host->name);
	}
	return EXIT_OK;
}

/* Checks that the other nodes keep quorum without this node; without a name, for each node. */
static struct preflight query_quorum(const char *name)
{
	struct preflight preflight = { 0 };
	xmlDoc *cib = session_poll(CLUSTER_CIB);

	if (!cib)
		preflight_stop(&preflight, "%s", session_why());
	else
		cib_each_node (node, xmlDocGetRootElement(cib))
			if (!name || xml_is(node, "uname", name))
				preflight_query_quorum(cib,
					(const char *[]){ xml_get(node, "uname"), NULL },
					&preflight);
	xmlFreeDoc(cib);
	return preflight;
}

static enum exit_code check_quorum(const char *name)
{
	struct preflight preflight = query_quorum(name);

	return preflight_conclude(&preflight, stdout);
}

static void describe_host(const struct host *host)
{
	const char *packages = "";

	if (host->state == STATE_REBOOTING) {
		cli_print_line(stdout, "%s: restarts, and gets its services back", host->name);
		return;
	}
	if (host->state == STATE_INSTALLED) {
		cli_print_line(stdout, "%s: is upgraded, %sand gets its services back", host->name,
			host->needs_reboot ? "restarts, " : "");
		return;
	}
	if (*drain_options.command)
		packages = "your command";
	else if (host->packages)
		packages = arena_printf(
			"%d package%s", host->packages, host->packages == 1 ? "" : "s");
	cli_print_line(stdout, "%s%s: %s%s%s", host->name,
		host->is_qnetd ? ", which provides the quorum vote" : "", packages,
		*packages && host->needs_reboot ? ", and " : "",
		host->needs_reboot ? "a restart is due" : "");
}

/* Describes the effect on services host by host, or reports why the upgrade is unsafe. */
static enum exit_code describe_upgrade(struct upgrade *upgrade)
{
	struct upgrade remaining = *upgrade;
	const struct host *first = next_host(&remaining);
	bool is_resuming = first && (first->state >= STATE_INSTALLED || first->drained);
	enum exit_code code = EXIT_OK;

	for (struct host *host; code == EXIT_OK && (host = next_host(&remaining));
		host->state = STATE_DONE) {
		describe_host(host);
		if (is_resuming || host->is_qnetd)
			continue;
		code = check_quorum(host->name);
		if (code == EXIT_OK)
			code = drain_host(host->name, DRAIN_PREVIEW);
	}
	if (code == EXIT_OK)
		puts("Rolling upgrade: each host is drained, reboots if its packages require it, and gets "
		     "its services back when its replicas are UpToDate.\nServices that cannot live-migrate restart on each move. Services that cannot move are down while their host reboots.\n"
		     "After an interruption, run the same command again to resume.");
	return code;
}

static bool is_member(const char *name)
{
	session_round();
	const xmlDoc *monitor = session_monitor();
	struct node_status node = { 0 };

	if (monitor)
		node = status_find_node(monitor_status(monitor), name);
	return node.online && !node.pending;
}

/* True if the node is a full member of the cluster, and has no reboot pending. */
static bool has_rejoined(const struct upgrade *upgrade, const struct host *host)
{
	session_round();
	const xmlNode *cib = xmlDocGetRootElement(session_cib());

	return cib && !history_attribute(cib, host->name, REBOOT_ATTRIBUTE) &&
	       is_member(host->name) && has_rebooted(upgrade, host);
}

/* A host that stays up while `host` reboots. */
static const char *find_other_host(const struct upgrade *upgrade, const struct host *host)
{
	const char *other = upgrade->self;

	for (int i = 0; i < upgrade->count && host_name_equal(other, host->name); i++)
		other = upgrade->host[i].name;
	return other;
}

/* Drains a node (DRAIN_START), or fails its services back (DRAIN_RETURN). */
static enum exit_code move_services(
	const struct upgrade *upgrade, const struct host *host, enum drain_action action)
{
	enum exit_code code;

	if (host->is_qnetd)
		return EXIT_OK;
	if (upgrade->printed) {
		plan_add_step(upgrade->printed, find_other_host(upgrade, host),
			"relevo drain %s %s", host->name,
			action == DRAIN_START ? "--yes" : "--end");
		return EXIT_OK;
	}
	code = drain_host(host->name, action);
	if (!relocate_release_signals() && code == EXIT_OK)
		code = EXIT_PROBLEM;
	return code;
}

/* Since the first request, the drain may have been ended, or another host may have failed. */
static enum exit_code check_repeated_reboot(const struct upgrade *upgrade, const struct host *host)
{
	enum exit_code code =
		is_member(host->name) ? move_services(upgrade, host, DRAIN_START) : EXIT_OK;

	return code == EXIT_OK ? check_quorum(host->name) : code;
}

/*
 * Reboots a node and waits for it. With `was_requested`, another run has already sent the reboot.
 */
static enum exit_code await_return(
	const struct upgrade *upgrade, const struct host *host, bool was_requested)
{
	long long end = deadline_now() + drain_options.limit;
	long long next = deadline_now() + (was_requested ? REBOOT_MS : 0);

	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	while (!has_rejoined(upgrade, host)) {
		if (next && deadline_now() >= next) {
			if (was_requested && check_repeated_reboot(upgrade, host) != EXIT_OK)
				return EXIT_PROBLEM;
			free(host_run(upgrade->self, host->name, shell_command("reboot"),
				cli_options.timeout, NULL));
			next = 0; /* if it has failed, the wait times out */
		}
		if (deadline_now() > end) {
			cli_error(0, "look at its console; run the same command again to resume",
				"'%s' has not come back to the cluster, and its services run elsewhere",
				host->name);
			return EXIT_PROBLEM;
		}
		poll(NULL, 0, PAUSE_MS);
	}
	return EXIT_OK;
}

/* Starts the command on another host, which waits for this host's reboot and fails back. */
static enum exit_code hand_over(struct upgrade *upgrade, struct host *host)
{
	struct words *resume = words_split("relevo drain --upgrade --yes");
	char why[REASON_MAX] = "there is none";

	words_add(resume, arena_printf("--limit=%lds", drain_options.limit / 1000));
	if (*drain_options.command)
		words_add(resume, arena_printf("--command=%s", drain_options.command));
	for (int i = 0; i < upgrade->count; i++) {
		const char *other = upgrade->host[i].name;
		auto_free char *reply = NULL;

		if (host_name_equal(other, upgrade->self) || upgrade->host[i].is_qnetd)
			continue;
		reply = host_run(upgrade->self, other,
			shell_command("relevo_run_detached " LOG " %p", resume), 20L * PAUSE_MS,
			why);
		if (!reply)
			continue;
		cli_print_line(stdout,
			"%s restarts now. %s continues the upgrade, and writes to " LOG
			" there; relevo status shows when all services are back.",
			host->name, other);
		return run_step(upgrade, host->name, shell_command("reboot"), cli_options.timeout,
			"reboot");
	}
	cli_error(0, "run the same command on another host to resume",
		"'%s' does not restart, because no other host can wait for it: %s", host->name,
		why);
	return EXIT_PROBLEM;
}

/* Reboots a node and waits for it, or hands over if it is this node. */
static enum exit_code reboot_node(struct upgrade *upgrade, struct host *host)
{
	bool was_requested = host->state == STATE_REBOOTING;
	enum exit_code code = was_requested ? EXIT_OK : record_reboot(upgrade, host);

	if (code != EXIT_OK || (was_requested && has_rejoined(upgrade, host)))
		return code;
	if (!host_name_equal(host->name, upgrade->self))
		return await_return(upgrade, host, was_requested);
	if (was_requested && check_repeated_reboot(upgrade, host) != EXIT_OK)
		return EXIT_PROBLEM;
	upgrade->has_handed_over = true;
	return hand_over(upgrade, host);
}

static enum exit_code report_lost_vote(const struct host *host)
{
	cli_error(
		0, "run the same command again to resume", "'%s' does not vote again", host->name);
	return EXIT_PROBLEM;
}

/* Reboots the host of qnetd. No site may be drained until qnetd votes again. */
static enum exit_code reboot_qnetd_host(const struct upgrade *upgrade, const struct host *host)
{
	long long end = deadline_now() + drain_options.limit;

	if (mark_reboot(upgrade, host) != EXIT_OK)
		return EXIT_PROBLEM;
	free(host_run(
		upgrade->self, host->name, shell_command("reboot"), cli_options.timeout, NULL));
	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	do {
		poll(NULL, 0, PAUSE_MS);
		if (has_rebooted(upgrade, host))
			return EXIT_OK;
	} while (deadline_now() < end);
	return report_lost_vote(host);
}

/* The steps for one host. With --print, each adds its commands to the printed plan. */

/* Downloads come first, so that the host is drained only for a short time. */
static enum exit_code fetch_packages(const struct upgrade *upgrade, const struct host *host)
{
	struct commands commands = shell_command("relevo_create_lock " LOCK ".line");

	if (*drain_options.command || !host->manager->fetch)
		return EXIT_OK;
	shell_add(&commands, "flock " LOCK ".line true");
	shell_add(&commands, "relevo_await_apt");
	if (host->drained) /* apt-get refuses to download while dpkg is interrupted */
		shell_add(&commands, "relevo_finish_dpkg");
	shell_add(&commands, "%p", words_split(host->manager->fetch));
	return run_step(
		upgrade, host->name, commands, FETCH_MS, "its packages could not be downloaded");
}

static enum exit_code install_packages(const struct upgrade *upgrade, const struct host *host)
{
	if (!upgrade->printed)
		cli_print_line(stdout, "%s installs its upgrades", host->name);
	return run_step(upgrade, host->name,
		shell_command("relevo_run_upgrade " LOCK ".line " LOG " %s", find_command(host)),
		FETCH_MS, "its packages could not be upgraded (" LOG " there has details)");
}

/* After a restart of qnetd, each node reconnects after a random delay. */
static enum exit_code await_qnetd(const struct host *host)
{
	long long end = deadline_now() + drain_options.limit;

	do {
		struct preflight preflight = query_quorum(NULL);

		if (!preflight_blocks(&preflight))
			return EXIT_OK;
		poll(NULL, 0, PAUSE_MS);
	} while (deadline_now() < end);
	return report_lost_vote(host);
}

/* Debian's package corosync-qdevice stops its daemon at an upgrade, and does not start it again. */
static enum exit_code restore_vote(const struct upgrade *upgrade, const struct host *host)
{
	if (host->is_qnetd)
		return upgrade->printed ? EXIT_OK : await_qnetd(host);
	if (!upgrade->has_qdevice)
		return EXIT_OK;
	return run_step(upgrade, host->name, shell_command("relevo_restore_device_vote"), QUERY_MS,
		"it has no vote from the quorum device");
}

static enum exit_code reboot_if_due(struct upgrade *upgrade, struct host *host)
{
	struct commands precheck =
		host->is_qnetd ? (struct commands){ 0 } : shell_command("relevo_check_reboot");
	auto_free char *due = NULL;
	enum exit_code code;

	if (upgrade->printed) {
		shell_add(&precheck, "reboot");
		plan_add_step(
			upgrade->printed, host->name, "relevo_if_reboot_due %s", precheck.text);
		return EXIT_OK;
	}
	due = host_run(upgrade->self, host->name, shell_command("relevo_print_if_reboot_due"),
		QUERY_MS, NULL);
	if (due && !*due)
		return EXIT_OK;
	if (host->is_qnetd)
		return reboot_qnetd_host(upgrade, host);
	code = check_quorum(host->name);
	if (code == EXIT_OK)
		code = run_step(upgrade, host->name, precheck, QUERY_MS, "it does not restart");
	return code == EXIT_OK ? reboot_node(upgrade, host) : code;
}

static enum exit_code run_all_steps(struct upgrade *upgrade, struct host *host)
{
	bool is_installed = host->state == STATE_INSTALLED;
	enum exit_code code = is_installed ? EXIT_OK : fetch_packages(upgrade, host);

	if (is_installed && !host->needs_reboot)
		return EXIT_OK;
	if (code == EXIT_OK)
		code = move_services(upgrade, host, DRAIN_START);
	if (code == EXIT_OK && !is_installed)
		code = install_packages(upgrade, host);
	if (code == EXIT_OK && !is_installed)
		code = set_state(upgrade, host, STATE_INSTALLED);
	return code == EXIT_OK ? reboot_if_due(upgrade, host) : code;
}

static enum exit_code upgrade_host(struct upgrade *upgrade, struct host *host)
{
	bool is_idle = !host->packages && !host->needs_reboot && !host->drained;
	enum exit_code code = EXIT_OK;

	if (host->state == STATE_PENDING &&
		is_idle) /* a run was interrupted just before it recorded that */
		return set_state(upgrade, host, STATE_DONE);
	if (host->is_qnetd && !upgrade->printed) {
		if (skip_shared_qnetd(upgrade, host))
			return EXIT_OK;
		code = check_quorum(NULL);
	}
	if (code == EXIT_OK && host->state != STATE_REBOOTING)
		code = run_all_steps(upgrade, host);
	else if (code == EXIT_OK && !upgrade->printed)
		code = reboot_node(upgrade, host);
	if (code != EXIT_OK || upgrade->has_handed_over)
		return code;
	code = restore_vote(upgrade, host);
	if (code == EXIT_OK)
		code = move_services(upgrade, host, DRAIN_RETURN);
	return code == EXIT_OK ? set_state(upgrade, host, STATE_DONE) : code;
}

static enum exit_code print_upgrade(struct upgrade *upgrade)
{
	upgrade->printed = arena_alloc(sizeof(*upgrade->printed));
	for (struct host *host; (host = next_host(upgrade));)
		upgrade_host(upgrade, host);
	plan_print(upgrade->printed, stdout);
	return EXIT_OK;
}

/* Prints where the upgrade has stopped, and how to resume it. */
static void report_stop(const struct host *host)
{
	xmlDoc *cib = session_cib();

	cli_print_line(stdout,
		"Stopped at %s%s. Run the same command again to resume; relevo drain --upgrade --end moves the services back and cancels the upgrade.",
		host->name, cib && activities_drained(cib) ? ", whose services run elsewhere" : "");
}

static enum exit_code upgrade_all_hosts(struct upgrade *upgrade)
{
	auto_close int lock = plan_open_lock(LOCK);
	enum exit_code code = EXIT_OK;

	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0)
		return cli_error(errno, "only root may upgrade hosts, and one call at a time",
			"nothing was done: cannot lock '" LOCK "'");
	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++)
		if (upgrade->host[i].selected && upgrade->host[i].state == STATE_PENDING)
			code = set_state(upgrade, &upgrade->host[i], STATE_PENDING);
	for (struct host *host;
		code == EXIT_OK && !upgrade->has_handed_over && (host = next_host(upgrade));) {
		code = upgrade_host(upgrade, host);
		if (code != EXIT_OK)
			report_stop(host);
	}
	if (code == EXIT_OK && !upgrade->has_handed_over)
		cli_print_line(stdout, "All hosts are done.");
	return code == EXIT_OK ? EXIT_OK : EXIT_PROBLEM;
}

/* Fails all services back, and clears the recorded state. */
static enum exit_code abandon_upgrade(struct upgrade *upgrade)
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++) {
		struct host *host = &upgrade->host[i];

		/* A host whose failback was interrupted no longer counts as drained. */
		if (host->selected && (host->drained || host->state >= STATE_INSTALLED))
			code = drain_host(host->name, DRAIN_END);
		if (code == EXIT_OK && host->selected && host->state != STATE_DONE)
			code = set_state(upgrade, host, STATE_DONE);
	}
	return code;
}

/* A host that cannot be asked is no reason, because ending a drain does not require ssh. */
enum exit_code drain_check_no_upgrade(void)
{
	struct commands query = shell_command("relevo_check_upgrade_lock " LOCK);
	const struct host_call *calls;
	struct words hosts = { 0 };
	xmlDoc *cib = session_cib();

	if (!cib)
		return session_refuse();
	if (!activities_find(activities_list(xmlDocGetRootElement(cib), NULL, time(NULL)),
		    ACTIVITY_UPGRADE, NULL))
		return EXIT_OK;
	/* An installation outlives the command that began it. */
	shell_add(&query, "relevo_check_upgrade_lock " LOCK ".line");
	cib_each_node (node, xmlDocGetRootElement(cib))
		words_add(&hosts, xml_get(node, "uname"));
	calls = host_ask_each(session_self(), &hosts, query, cli_options.timeout);
	for (int i = 0; i < hosts.count; i++)
		if (strncmp(calls[i].text, "busy", 4) == 0)
			return cli_error(0, "wait for it, or interrupt it there",
				"not now: a rolling upgrade is running on %s", calls[i].host);
	return EXIT_OK;
}

enum exit_code drain_upgrade(const char *name)
{
	static struct upgrade upgrade;
	auto_free char *conf = corosync_conf_load();
	enum exit_code code;
	xmlDoc *cib = session_cib();

	if (!cib)
		return session_refuse();
	upgrade.self = session_self();
	upgrade.has_qdevice = conf && corosync_conf_has_qdevice(conf);
	code = find_hosts(&upgrade, name, cib);
	if (code == EXIT_OK && drain_options.end)
		return abandon_upgrade(&upgrade);
	if (code == EXIT_OK)
		code = query_hosts(&upgrade);
	if (code == EXIT_OK)
		code = select_hosts(&upgrade);
	if (code != EXIT_OK || !next_host(&upgrade))
		return code;
	if (drain_options.print)
		return print_upgrade(&upgrade);
	code = describe_upgrade(&upgrade);
	if (code == EXIT_OK)
		code = cli_confirm(drain_options.yes, NULL, stdout);
	return code == EXIT_OK ? upgrade_all_hosts(&upgrade) : code;
}
