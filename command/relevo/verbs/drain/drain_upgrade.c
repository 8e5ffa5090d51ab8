// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain_upgrade: new packages for one host after the other. Each is emptied before, restarted if it
 * must be, and has its services and good mirrors again before the next one. Nothing here has to
 * live that long: an attribute of each node says in the cluster's configuration what is left to do,
 * and any host goes on from there. So the host on which it was typed is the last one, and leaves
 * its own restart to another.
 */
#include "verbs/drain/drain_upgrade.h"

#include <errno.h>
#include <fcntl.h>
#include <libxml/tree.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cli/words.h"
#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "cluster/drain_state.h"
#include "cluster/history.h"
#include "relocate/health_checks.h"
#include "relocate/relocate.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/drain/drain_host.h"

#define HOSTS 32

/* What is left to do on a node; and while it restarts, what its pacemaker forgets by that. */
#define MARK     "relevo-upgrade"
#define MARK_NOW "relevo-restart"

/* The same on a host that is in no cluster: a file that does not outlive a restart. */
#define MARK_FILE "/run/relevo-restart"

#define LOCK "/run/lock/relevo-upgrade"
#define LOG  "/var/log/relevo-upgrade.log"

#define LOOK_MS   300000 /* for lists of packages from a slow mirror */
#define FETCH_MS  7200000
#define PAUSE_MS  1000
#define REBOOT_MS 60000 /* after which a restart that was to come is typed again */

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

enum state { DONE, WANTED, RESTARTS };
static const char *const states[] = { "done", "wanted", "restarts" };

struct host {
	char name[CLUSTER_NAME_MAX];
	enum state state;
	bool outside; /* it is no node of the cluster, and gives the third vote by qnetd */
	bool chosen;  /* the caller means this one */
	bool drained; /* it is what was under way */
	char manager[16];
	int packages;
	bool due; /* it must restart */
};

struct upgrade {
	struct host host[HOSTS];
	int count;
	char self[CLUSTER_NAME_MAX];
	char cluster[256];    /* its name, by which qnetd knows it */
	struct plan *printed; /* with --print: gets the steps, and nothing is run */
	bool resumes;         /* some hosts were done by an earlier call */
};

/* Hosts */

static enum state read_state(const xmlNode *node)
{
	const char *text = cib_option(node, "instance_attributes", MARK);

	return !text ? DONE : strcmp(text, states[RESTARTS]) == 0 ? RESTARTS : WANTED;
}

/* Without a name all are meant, also the one that has qnetd. */
static void add_vote(struct upgrade *upgrade)
{
	struct host *host = &upgrade->host[upgrade->count];
	char value[256];
	auto_free char *conf = corosync_conf_load();

	if (!conf || upgrade->count == HOSTS ||
		!corosync_conf_get(conf, "quorum.device.net.host", value))
		return;
	snprintf(host->name, sizeof(host->name), "%.*s", (int)sizeof(host->name) - 1, value);
	corosync_conf_get(conf, "totem.cluster_name", upgrade->cluster);
	host->outside = host->chosen = true;
	upgrade->count++;
}

static enum exit_code find_hosts(struct upgrade *upgrade, const char *name, const xmlDoc *cib)
{
	const xmlNode *drained = drain_next_constraint(cib, NULL);
	char hint[NAME_LIST_MAX] = "";
	bool found = false;

	cib_each_node (node, xmlDocGetRootElement(cib)) {
		struct host *host = &upgrade->host[upgrade->count];

		if (upgrade->count == HOSTS)
			return cli_error(0, NULL, "a cluster of more than %d hosts", HOSTS);
		upgrade->count++;
		snprintf(host->name, sizeof(host->name), "%s", xml_get(node, "uname"));
		host->state = read_state(node);
		host->drained = drained && xml_is(drained, "node", host->name);
		host->chosen = !name || host_name_equal(host->name, name) ||
			       strcmp(cib_site(node), name) == 0;
		found = found || host->chosen;
		upgrade->resumes = upgrade->resumes || (host->chosen && host->state != DONE);
		name_list_add(hint, "there are ", host->name);
	}
	if (drained && !upgrade->resumes && !drain_options.end)
		return cli_error(0, "relevo drain --end brings back what was there",
			"not now: '%s' is drained", xml_get(drained, "node"));
	/* What was begun goes on with what is left. */
	for (int i = 0; i < upgrade->count && upgrade->resumes && !drain_options.end; i++)
		upgrade->host[i].chosen = upgrade->host[i].chosen && upgrade->host[i].state != DONE;
	if (!name && !drain_options.end && !(upgrade->resumes && *drain_options.command))
		add_vote(upgrade);
	return found ? EXIT_OK : cli_error(0, hint, "'%s' is no host and no site", name);
}

/* The next one: what was under way, then the others, and the own host last; NULL: none is left. */
static struct host *next_host(struct upgrade *upgrade)
{
	struct host *next = NULL;
	int best = 0;

	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];
		int rank = host->state == RESTARTS                       ? 5
			   : host->drained                               ? 4
			   : host->outside                               ? 3
			   : !host_name_equal(host->name, upgrade->self) ? 2
									 : 1;

		if (host->chosen && host->state != DONE && rank > best) {
			next = host;
			best = rank;
		}
	}
	return next;
}

/* Lines on hosts */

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
	cli_error(0, "the same command goes on", "%s: %s: %s", host, failure, why);
	return EXIT_PROBLEM;
}

/* Records in the CIB what is left to do on a node, so that any host can resume. */
static enum exit_code set_mark(struct upgrade *upgrade, struct host *host, enum state state)
{
	struct commands command =
		shell_command("crm_attribute --quiet --node %s --name " MARK " --update %s",
			host->name, states[state]);

	host->state = state;
	if (host->outside || upgrade->printed)
		return EXIT_OK;
	if (state == DONE)
		command = shell_command(
			"crm_attribute --quiet --node %s --name " MARK " --delete", host->name);
	return run_step(upgrade, upgrade->self, command, cli_options.timeout,
		"the cluster takes no change");
}

/* Sets the transient attribute, which the reboot clears, before the permanent one. */
static enum exit_code mark_restart(struct upgrade *upgrade, struct host *host)
{
	enum exit_code code = run_step(upgrade, upgrade->self,
		shell_command("relevo_set_transient %s " MARK_NOW, host->name), cli_options.timeout,
		"the cluster takes no change");

	return code == EXIT_OK ? set_mark(upgrade, host, RESTARTS) : code;
}

/* What upgrades the host; the last one, which has no words, if nothing known does. */
static const struct manager *find_manager(const struct host *host)
{
	const struct manager *manager = managers;

	while (manager->name && strcmp(manager->name, host->manager) != 0)
		manager++;
	return manager;
}

/* The shell program that upgrades a host, or NULL if none is known. */
static const char *find_command(const struct host *host)
{
	const char *command = find_manager(host)->upgrade;

	if (*drain_options.command)
		return drain_options.command;
	return command ? shell_program(shell_command("%p", words_split(command))) : NULL;
}

static const char *find_fetch(const struct host *host)
{
	return *drain_options.command ? NULL : find_manager(host)->fetch;
}

/* What there is to do */

static void read_look(struct host *host, const char *text)
{
	char due[8] = "";

	sscanf(text, "%15s %d %7s", host->manager, &host->packages, due);
	host->due = *due;
}

/* Asks each host, unless it restarts. Those that are not meant only say whether they are at it. */
static enum exit_code look(struct upgrade *upgrade)
{
	struct commands lock_query = shell_command("relevo_check_upgrade_lock " LOCK),
			full_query = lock_query;

	if (*drain_options.command)
		shell_add(&full_query, "echo own 1");
	else
		shell_add(&full_query, "relevo_count_upgrades");
	shell_add(&full_query, "relevo_print_if_reboot_due");
	for (int from = 0; from < upgrade->count; from += PLAN_HOSTS) {
		struct deadline deadline = deadline_in(LOOK_MS);
		struct host_call calls[PLAN_HOSTS] = { 0 };
		int some = 0;

		for (int i = from; i < upgrade->count && i < from + PLAN_HOSTS; i++) {
			const struct host *host = &upgrade->host[i];

			if (host->state != RESTARTS)
				calls[some++] = (struct host_call){
					.host = host->name,
					.commands = host->chosen ? full_query : lock_query,
				};
		}
		host_call_all(upgrade->self, calls, some, &deadline);
		for (int i = from, next = 0; next < some; i++) {
			struct host *host = &upgrade->host[i];
			const struct host_call *call = &calls[next];

			if (strcmp(call->host, host->name) != 0)
				continue;
			next++;
			if (strncmp(call->text, "busy", 4) == 0)
				return cli_error(0, "wait for it",
					"nothing was done: another relevo upgrades, on %s",
					host->name);
			if (call->status != 0 && host->outside) {
				cli_print_line(stdout,
					"%s, which has the third vote, stays as it is: %s",
					host->name, call->why);
				host->chosen = false;
			}
			if (call->status != 0 && host->chosen)
				return cli_error(0, NULL,
					"nothing was done: '%s' does not say what it has: %s",
					host->name, call->why);
			read_look(host, call->text);
			free(call->text);
		}
	}
	return EXIT_OK;
}

/*
 * Whether the host of qnetd stays as it is, and says why. Other clusters may have their third vote
 * from there, too: where one of two hosts is off, the other one would stop all without it.
 */
static bool must_stay(struct upgrade *upgrade, struct host *host)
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
	cli_print_line(stdout, "%s, which has the third vote, stays as it is: %s", host->name, why);
	host->chosen = false;
	return true;
}

/* Notes which hosts are to be done: those that an earlier call has left, else all with new
 * packages.
 */
static enum exit_code choose(struct upgrade *upgrade)
{
	for (int i = 0; i < upgrade->count; i++) {
		struct host *host = &upgrade->host[i];

		if (!host->chosen || (upgrade->resumes && !host->outside))
			continue;
		if (!host->packages && !host->due)
			cli_print_line(stdout, "%s: nothing is new", host->name);
		else if (!host->outside || !must_stay(upgrade, host))
			host->state = WANTED;
	}
	for (int i = 0; i < upgrade->count; i++) {
		const struct host *host = &upgrade->host[i];

		if (host->chosen && host->state == WANTED && !find_command(host))
			return cli_error(0, "--command=... says what does",
				"'%s' has no apt-get, dnf or zypper that upgrades it", host->name);
	}
	return EXIT_OK;
}

/* Whether the others have quorum without it; without a name, without each of them. */
static void find_problems(const char *name, struct health_problems *ret)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *cib = NULL;

	*ret = (struct health_problems){ .count = 0 };
	if (cluster_read(CLUSTER_CIB, &deadline, &cib, ret->lines[0]) < 0)
		ret->count = 1;
	else
		cib_each_node (node, xmlDocGetRootElement(cib))
			if (!name || xml_is(node, "uname", name))
				health_check_quorum(
					cib, xml_get(node, "uname"), cli_options.timeout, ret);
	xmlFreeDoc(cib);
}

static enum exit_code check_quorum(const char *name)
{
	struct health_problems problems;

	find_problems(name, &problems);
	return problems.count ? health_refuse(&problems) : EXIT_OK;
}

static void describe_host(const struct host *host)
{
	char packages[32] = "";

	if (host->state == RESTARTS) {
		cli_print_line(stdout, "%s: restarts, and gets back what was there", host->name);
		return;
	}
	if (*drain_options.command)
		snprintf(packages, sizeof(packages), "your command");
	else if (host->packages)
		snprintf(packages, sizeof(packages), "%d package%s", host->packages,
			host->packages == 1 ? "" : "s");
	cli_print_line(stdout, "%s%s: %s%s%s", host->name,
		host->outside ? ", which has the third vote" : "", packages,
		*packages && host->due ? ", and " : "", host->due ? "a restart is due" : "");
}

/* Tells who will notice, host by host; or why it must not be. */
static enum exit_code describe(struct upgrade *upgrade)
{
	struct upgrade left = *upgrade;
	const struct host *first = next_host(&left);
	bool under_way = first && (first->state == RESTARTS || first->drained);
	enum exit_code code = EXIT_OK;

	for (struct host *host; code == EXIT_OK && (host = next_host(&left)); host->state = DONE) {
		describe_host(host);
		if (under_way || host->outside)
			continue;
		code = check_quorum(host->name);
		if (code == EXIT_OK)
			code = drain_host(host->name, DRAIN_FORESEE);
	}
	if (code == EXIT_OK)
		puts("One after the other: each is emptied, restarts if its packages ask for that, and gets "
		     "back what was there when its mirrors are good.\n"
		     "What does not move live stops on both ways, and what stays while its host restarts.\n"
		     "After an interruption the same command goes on.");
	return code;
}

/* One host */

/* True once it is in the ring again after its restart. */
static bool is_back(const char *name)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	xmlDoc *cib = NULL, *monitor = NULL;
	char why[REASON_MAX];
	bool back = false;

	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) == 0 &&
		cluster_read(CLUSTER_MONITOR, &deadline, &monitor, why) == 0 &&
		!history_attribute(xmlDocGetRootElement(cib), name, MARK_NOW))
		back = xml_is(monitor_find_node(monitor, name), "online", "true");
	xmlFreeDoc(cib);
	xmlFreeDoc(monitor);
	return back;
}

/* `typed`: somebody has typed the restart already. */
static enum exit_code await_return(
	const struct upgrade *upgrade, const struct host *host, bool typed)
{
	long long end = deadline_now() + drain_options.limit;
	long long next = deadline_now() + (typed ? REBOOT_MS : 0);

	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	while (!is_back(host->name)) {
		if (next && deadline_now() >= next) {
			free(host_run(upgrade->self, host->name, shell_command("reboot"),
				cli_options.timeout, NULL));
			next = 0; /* if that has failed, it is late */
		}
		if (deadline_now() > end) {
			cli_error(0, "look at its console; the same command goes on",
				"'%s' has not come back to the cluster, and its services run elsewhere",
				host->name);
			return EXIT_PROBLEM;
		}
		poll(NULL, 0, PAUSE_MS);
	}
	return EXIT_OK;
}

/* Has another host wait for this one, and bring back what was here. */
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

		if (host_name_equal(other, upgrade->self) || upgrade->host[i].outside)
			continue;
		reply = host_run(upgrade->self, other,
			shell_command("relevo_run_detached " LOG " %p", resume), 20L * PAUSE_MS,
			why);
		if (!reply)
			continue;
		cli_print_line(stdout,
			"%s restarts now. %s goes on meanwhile, and writes to " LOG
			" there; relevo status shows when all is home.",
			host->name, other);
		return run_step(upgrade, host->name, shell_command("reboot"), cli_options.timeout,
			"reboot");
	}
	cli_error(0, "the same command on another host goes on",
		"'%s' does not restart, as no other host can wait for it: %s", host->name, why);
	return EXIT_PROBLEM;
}

/* Reboots a node and waits for it. *ret_left: it is this node, and another one resumes. */
static enum exit_code reboot_node(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	bool was_requested = host->state == RESTARTS;
	enum exit_code code = was_requested ? EXIT_OK : mark_restart(upgrade, host);

	if (code != EXIT_OK || (was_requested && is_back(host->name)))
		return code;
	*ret_left = host_name_equal(host->name, upgrade->self);
	return *ret_left ? hand_over(upgrade, host) : await_return(upgrade, host, was_requested);
}

/* Reboots the host of qnetd. No site may be drained until qnetd votes again. */
static enum exit_code reboot_qnetd_host(const struct upgrade *upgrade, const struct host *host)
{
	struct commands is_rebooted = shell_command("test ! -e " MARK_FILE);
	long long end = deadline_now() + drain_options.limit;
	struct health_problems problems;

	if (run_step(upgrade, host->name, shell_command("touch " MARK_FILE), REBOOT_MS,
		    "no restart") != EXIT_OK)
		return EXIT_PROBLEM;
	free(host_run(
		upgrade->self, host->name, shell_command("reboot"), cli_options.timeout, NULL));
	cli_print_line(stdout, "Waiting: %s restarts", host->name);
	do {
		auto_free char *reply = NULL;

		poll(NULL, 0, PAUSE_MS);
		reply = host_run(upgrade->self, host->name, is_rebooted, REBOOT_MS, NULL);
		if (!reply)
			continue;
		find_problems(NULL, &problems);
		if (!problems.count)
			return EXIT_OK;
	} while (deadline_now() < end);
	cli_error(0, "the same command goes on", "'%s' does not vote again", host->name);
	return EXIT_PROBLEM;
}

/* The steps for one host. With --print, each adds its commands to the printed plan. */

/* Downloads come first, so that the host is drained only for a short time. */
static enum exit_code fetch_packages(const struct upgrade *upgrade, const struct host *host)
{
	struct commands commands = shell_command("flock " LOCK ".line true");

	if (!find_fetch(host))
		return EXIT_OK;
	shell_add(&commands, "relevo_await_apt");
	shell_add(&commands, "%p", words_split(find_fetch(host)));
	return run_step(upgrade, host->name, commands, FETCH_MS, "its packages are not fetched");
}

/* A host that stays up while `host` reboots. */
static const char *find_other_host(const struct upgrade *upgrade, const struct host *host)
{
	const char *other = upgrade->self;

	for (int i = 0; i < upgrade->count && host_name_equal(other, host->name); i++)
		other = upgrade->host[i].name;
	return other;
}

/* Drains a node (DRAIN_EMPTY), or brings its services back (DRAIN_RETURN). */
static enum exit_code move_services(
	const struct upgrade *upgrade, const struct host *host, enum drain_part part)
{
	enum exit_code code;

	if (host->outside)
		return EXIT_OK;
	if (upgrade->printed) {
		plan_add_step(upgrade->printed, find_other_host(upgrade, host),
			"relevo drain %s %s", host->name, part == DRAIN_EMPTY ? "--yes" : "--end");
		return EXIT_OK;
	}
	code = drain_host(host->name, part);
	if (!relocate_release_signals() && code == EXIT_OK)
		code = EXIT_PROBLEM;
	return code;
}

static enum exit_code install_packages(const struct upgrade *upgrade, const struct host *host)
{
	if (!upgrade->printed)
		cli_print_line(stdout, "%s gets its packages", host->name);
	return run_step(upgrade, host->name,
		shell_command("relevo_run_upgrade " LOCK ".line " LOG " %s", find_command(host)),
		FETCH_MS, "its packages are not upgraded (" LOG " there says more)");
}

static enum exit_code reboot_if_due(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	struct commands precheck =
		host->outside ? (struct commands){ 0 } : shell_command("relevo_check_reboot");
	auto_free char *due = NULL;
	enum exit_code code;

	if (upgrade->printed) {
		shell_add(&precheck, "reboot");
		plan_add_step(
			upgrade->printed, host->name, "relevo_if_reboot_due %s", precheck.text);
		return EXIT_OK;
	}
	due = host_run(upgrade->self, host->name, shell_command("relevo_print_if_reboot_due"),
		LOOK_MS, NULL);
	if (due && !*due)
		return EXIT_OK;
	if (host->outside)
		return reboot_qnetd_host(upgrade, host);
	code = check_quorum(host->name);
	if (code == EXIT_OK)
		code = run_step(upgrade, host->name, precheck, LOOK_MS, "it does not restart");
	return code == EXIT_OK ? reboot_node(upgrade, host, ret_left) : code;
}

static enum exit_code run_all_steps(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	enum exit_code code = fetch_packages(upgrade, host);

	if (code == EXIT_OK)
		code = move_services(upgrade, host, DRAIN_EMPTY);
	if (code == EXIT_OK)
		code = install_packages(upgrade, host);
	return code == EXIT_OK ? reboot_if_due(upgrade, host, ret_left) : code;
}

static enum exit_code upgrade_host(struct upgrade *upgrade, struct host *host, bool *ret_left)
{
	bool is_idle = !host->packages && !host->due && !host->drained;
	enum exit_code code = EXIT_OK;

	if (host->state == WANTED &&
		is_idle) /* a run was interrupted just before it recorded that */
		return set_mark(upgrade, host, DONE);
	if (host->outside && !upgrade->printed) {
		if (must_stay(upgrade, host))
			return EXIT_OK;
		code = check_quorum(NULL);
	}
	if (code == EXIT_OK && host->state == WANTED)
		code = run_all_steps(upgrade, host, ret_left);
	else if (code == EXIT_OK && !upgrade->printed)
		code = reboot_node(upgrade, host, ret_left);
	if (code != EXIT_OK || *ret_left)
		return code;
	code = move_services(upgrade, host, DRAIN_RETURN);
	return code == EXIT_OK ? set_mark(upgrade, host, DONE) : code;
}

static enum exit_code print_upgrade(struct upgrade *upgrade)
{
	bool left = false;

	upgrade->printed = arena_alloc(sizeof(*upgrade->printed));
	for (struct host *host; (host = next_host(upgrade));)
		upgrade_host(upgrade, host, &left);
	plan_print(upgrade->printed, stdout);
	return EXIT_OK;
}

/* Says where it has stopped, and what goes on. */
static void tell_rest(const struct host *host)
{
	struct deadline deadline = deadline_in(cli_options.timeout);
	char why[REASON_MAX];
	xmlDoc *cib = NULL;

	cluster_read(CLUSTER_CIB, &deadline, &cib, why);
	cli_print_line(stdout,
		"Stopped at %s%s. The same command goes on; relevo drain --upgrade --end brings all back, and forgets the rest.",
		host->name,
		cib && drain_next_constraint(cib, NULL) ? ", whose services run elsewhere" : "");
	xmlFreeDoc(cib);
}

static enum exit_code do_all(struct upgrade *upgrade)
{
	auto_close int lock = open(LOCK, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	enum exit_code code = EXIT_OK;
	bool left = false;

	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0)
		return cli_error(errno, "only root may upgrade hosts, and one call at a time",
			"nothing was done: cannot lock '" LOCK "'");
	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++)
		if (upgrade->host[i].chosen && upgrade->host[i].state == WANTED)
			code = set_mark(upgrade, &upgrade->host[i], WANTED);
	for (struct host *host; code == EXIT_OK && !left && (host = next_host(upgrade));) {
		code = upgrade_host(upgrade, host, &left);
		if (code != EXIT_OK)
			tell_rest(host);
	}
	if (code == EXIT_OK && !left)
		cli_print_line(stdout, "All hosts are done.");
	return code == EXIT_OK ? EXIT_OK : EXIT_PROBLEM;
}

/* Leads all home, and forgets what was left to do. */
static enum exit_code give_up(struct upgrade *upgrade)
{
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < upgrade->count && code == EXIT_OK; i++) {
		struct host *host = &upgrade->host[i];

		if (host->chosen && host->drained)
			code = drain_host(host->name, DRAIN_HOME);
		if (code == EXIT_OK && host->chosen && host->state != DONE)
			code = set_mark(upgrade, host, DONE);
	}
	return code;
}

enum exit_code drain_upgrade(const char *name, const struct deadline *deadline)
{
	static struct upgrade upgrade;
	char why[REASON_MAX];
	xmlDoc *cib = NULL;
	enum exit_code code;
	int r = cluster_read(CLUSTER_CIB, deadline, &cib, why);

	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	cluster_own_name(upgrade.self, deadline);
	code = find_hosts(&upgrade, name, cib);
	xmlFreeDoc(cib);
	if (code == EXIT_OK && drain_options.end)
		return give_up(&upgrade);
	if (code == EXIT_OK)
		code = look(&upgrade);
	if (code == EXIT_OK)
		code = choose(&upgrade);
	if (code != EXIT_OK || !next_host(&upgrade))
		return code;
	if (drain_options.print)
		return print_upgrade(&upgrade);
	code = describe(&upgrade);
	if (code == EXIT_OK)
		code = cli_confirm(drain_options.yes, NULL, stdout);
	return code == EXIT_OK ? do_all(&upgrade) : code;
}
