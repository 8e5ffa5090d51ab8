// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_watchdog: decides whether the cluster gets, keeps or loses watchdog fencing, and checks that
 * the hosts support it. The steps are in remote/watchdog_plan.h.
 */
#include "verbs/join/join_watchdog.h"

#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/history.h"
#include "cluster/quorum_settings.h"
#include "fencing/sbd_config.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/reply.h"
#include "remote/watchdog_levels.h"
#include "remote/watchdog_plan.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_fence.h"
#include "verbs/join/join_network.h"

static bool uses_sbd_disks(const struct join *join)
{
	return join_options.disk || fence_uses_pills(join->cib);
}

/* pacemaker-remoted exits on a node without sbd, unless a fence_watchdog device leaves it out. */
static const char *find_remote_node(const struct join *join)
{
	const char *name = NULL;

	cib_each_primitive (resource, join->cib) {
		if (cib_is_agent(resource, watchdog_agents))
			return NULL;
		if (cib_is_agent(resource, remote_agents))
			name = xml_get(resource, "id");
	}
	return name;
}

static bool has_third_vote(const struct join *join)
{
	return join_count_nodes(join) >= 3 || join->has_qnetd;
}

/* True if Corosync on the joining host is a member, even if its Pacemaker is stopped. */
static bool is_corosync_member(const struct join *join)
{
	return cib_node_has_state(history_node(join->cib, join->joining->name), "in_ccm", "true");
}

static bool prompt_for_watchdog(void)
{
	char answer[64];

	puts("Watchdog fencing lets a lost site fail over automatically, although its BMC is lost, too.\n"
	     "The cost: a host that hangs or loses quorum resets itself. In a long network outage, all hosts do.");
	for (;;) {
		fputs("Add watchdog fencing? [Y/n] ", stdout);
		fflush(stdout);
		if (!fgets(answer, sizeof(answer), stdin))
			return false;
		answer[strcspn(answer, "\r\n")] = '\0';
		if (!*answer || strcasecmp(answer, "y") == 0 || strcasecmp(answer, "yes") == 0)
			return true;
		if (strcasecmp(answer, "n") == 0 || strcasecmp(answer, "no") == 0)
			return false;
	}
}

static enum exit_code check_options(const struct join *join)
{
	long ms = join_options.watchdog_timeout;
	bool adds = join_options.watchdog || ms;

	if (adds && join_options.no_watchdog)
		return cli_error(0, "choose one", "--no-watchdog contradicts --watchdog%s",
			join_options.watchdog ? "" : "-timeout");
	if (ms && (ms % 1000 || ms < WATCHDOG_LEAST_S * 1000 || ms > WATCHDOG_MOST_S * 1000))
		return cli_error(0, "a shorter one resets healthy hosts under load",
			"--watchdog-timeout takes whole seconds from %d to %d", WATCHDOG_LEAST_S,
			WATCHDOG_MOST_S);
	if (adds && uses_sbd_disks(join))
		return cli_error(0, "leave out --watchdog",
			"nothing was done: sbd fences by shared disks here, which needs no BMC either");
	return EXIT_OK;
}

enum exit_code join_choose_watchdog(struct join *join)
{
	struct join_watchdog *state = &join->watchdog;
	long pending = watchdog_pending(join->cib);
	bool may_ask = !plan_options.yes && !plan_options.print && isatty(STDIN_FILENO);
	bool is_on = fence_is_diskless(join->cib);
	enum exit_code code = check_options(join);

	if (code != EXIT_OK || uses_sbd_disks(join))
		return code;
	if (pending >= 0 && join->is_replacement && is_corosync_member(join))
		return cli_error(0, "wait a minute, or run there: systemctl start pacemaker",
			"nothing was done: an interrupted change has stopped Pacemaker on '%s'",
			join->joining->name);
	state->was_on = is_on;
	state->is_chosen = true;
	if (join_options.watchdog || join_options.watchdog_timeout || join_options.no_watchdog) {
		state->change.wanted = !join_options.no_watchdog;
	} else if (pending >= 0) {
		state->change.wanted = pending > 0;
	} else if (!is_on && may_ask && !join->is_replacement && has_third_vote(join)) {
		state->change.wanted = state->is_chosen = prompt_for_watchdog();
	} else {
		/* A new fence device changes the levels, and every node needs its password. */
		state->change.wanted = is_on;
		state->is_chosen = is_on && (join_options.bmc || join_options.fence) &&
				   watchdog_levels_exist(join->cib);
		if (is_on && join_options.network)
			state->is_chosen = true;
	}
	/* Replacing a host must not need the third node as well. */
	if (join->is_replacement && pending < 0 && state->change.wanted == is_on &&
		!join_options.watchdog_timeout && !join_options.network)
		state->is_chosen = false;
	if (state->change.wanted && !has_third_vote(join))
		return cli_error(0,
			is_on ? "add --vote=HOST or --vote=qnetd:HOST, or --no-watchdog"
			      : "add --vote=HOST or --vote=qnetd:HOST",
			"nothing was done: watchdog fencing needs a quorum node or device, or the surviving host would reset itself");
	if (state->change.wanted && !is_on && find_remote_node(join))
		return cli_error(0,
			"first add a stonith:fence_watchdog device 'watchdog' whose pcmk_host_list has only the hosts",
			"nothing was done: remote node '%s' would need sbd, too",
			find_remote_node(join));
	return EXIT_OK;
}

/* An interrupted change keeps the timeout that it has chosen. */
static long choose_timeout(const struct join *join, const char *conf)
{
	long kept_s = watchdog_kept_timeout(join->cib), least_s = least_watchdog_s(conf);

	if (join_options.watchdog_timeout)
		return join_options.watchdog_timeout / 1000;
	return watchdog_pending(join->cib) > 0 || kept_s > least_s ? kept_s : least_s;
}

char *join_adjust_corosync_conf(struct join *join, char *conf)
{
	struct join_watchdog *state = &join->watchdog;
	struct watchdog_change *change = &state->change;
	auto_free char *before = strdup(conf);

	state->is_chosen =
		state->is_chosen || (state->was_on && (join->changes_votes || join->is_resumed));
	conf = join_fit_network(join, conf);
	if (uses_sbd_disks(join) && join->changes_votes) {
		long seconds = join_options.disk ? SBD_DEFAULT_S : sbd_config_watchdog();

		change->timeouts = cluster_timeouts(
			NETWORK_UNCHANGED, seconds ? seconds : SBD_DEFAULT_S, conf);
		return timeouts_write_qdevice(conf, &change->timeouts);
	}
	if (!state->is_chosen)
		return conf;
	change->timeouts = diskless_timeouts(choose_timeout(join, conf), conf);
	if (state->was_on && watchdog_needs_quorumd(join->old_conf) &&
		!watchdog_needs_quorumd(conf))
		conf = corosync_conf_set(conf, "quorum.wait_for_all", NULL);
	if (change->wanted)
		conf = watchdog_add_to_corosync(conf, &change->timeouts);
	else if (state->was_on || join->is_new_cluster || watchdog_pending(join->cib) >= 0)
		conf = watchdog_remove_from_corosync(conf);
	state->changes_corosync = strcmp(before, conf) != 0;
	return conf;
}

/* A line of `watchdog-host facts`, or "". */
static const char *read_fact(const struct join_host *host, const char *key)
{
	const struct words lines = reply_lines(host->reply, "watchdog");
	size_t length = strlen(key);

	for (int i = 0; i < lines.count; i++)
		if (strncmp(lines.word[i], key, length) == 0 && lines.word[i][length] == '=')
			return lines.word[i] + length + 1;
	return "";
}

static bool is_fact(const struct join_host *host, const char *key)
{
	return strcmp(read_fact(host, key), "yes") == 0;
}

static enum exit_code check_host(struct join *join, const struct join_host *host)
{
	const char *holder = read_fact(host, "holder");

	if (strncmp(read_fact(host, "device"), "none", 4) == 0)
		return cli_error(0, "enable one in the firmware, or use a kernel with softdog",
			"nothing was done: '%s' has no watchdog", host->name);
	if (*holder)
		return cli_error(0,
			strcmp(holder, "systemd") == 0
				? "set RuntimeWatchdogSec=0 in system.conf, then systemctl daemon-reexec"
				: "stop and disable that program",
			"nothing was done: %s uses the watchdog of '%s', and sbd needs it", holder,
			host->name);
	if (is_fact(host, "disks"))
		return cli_error(0, "remove SBD_DEVICE from sbd's configuration there",
			"nothing was done: sbd on '%s' is configured with shared disks",
			host->name);
	if (!host->is_new && !join->changes_votes && !join->is_resumed &&
		corosync_conf_has_qdevice(join->old_conf) && !is_fact(host, "device_vote"))
		return cli_error(0, "corosync-qdevice-tool -s there shows why",
			"nothing was done: qnetd does not vote for '%s', which would reset itself when the other host fails",
			host->name);
	return EXIT_OK;
}

/* True if the host's daemons already run with the wanted configuration. */
static bool runs_as_wanted(struct join *join, const struct join_host *host)
{
	const struct watchdog_change *change = &join->watchdog.change;

	if (!change->wanted)
		return !is_fact(host, "enabled") && !is_fact(host, "running");
	return !host->is_new && is_fact(host, "enabled") && is_fact(host, "prepared") &&
	       is_fact(host, "running") && host_name_equal(read_fact(host, "name"), host->name) &&
	       atol(read_fact(host, "timeout")) == change->timeouts.watchdog_s &&
	       (!watchdog_needs_quorumd(join->conf) || is_fact(host, "wait_for_all"));
}

/* The oldest Pacemaker counts, because any node may coordinate a fencing. */
static bool can_limit_agents(const struct join *join)
{
	if (join->cib)
		return fence_is_pacemaker_since(join->cib, PACEMAKER_2_1_6);
	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_node &&
			strverscmp(join_host_fact(&join->host[i], "features"), PACEMAKER_2_1_6) < 0)
			return false;
	return true;
}

enum exit_code join_check_watchdog(struct join *join)
{
	struct join_watchdog *state = &join->watchdog;
	bool wanted = state->change.wanted;
	enum exit_code code = EXIT_OK;

	state->change.conf = join->conf;
	state->change.can_limit = can_limit_agents(join);
	state->change.hosts = join_names(join, JOIN_NODES);
	state->restarts =
		state->is_chosen && !join->is_new_cluster &&
		(state->changes_corosync || watchdog_pending(join->cib) >= 0 ||
			(state->was_on && (!wanted || join->changes_votes || join->is_resumed)));
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		const struct join_host *host = &join->host[i];

		if (!host->is_node)
			continue;
		if (state->is_chosen && !join->is_new_cluster && !runs_as_wanted(join, host))
			state->restarts = true;
		if (wanted && (state->is_chosen || host->is_new))
			code = check_host(join, host);
	}
	for (int i = 0; i < join->count && code == EXIT_OK; i++) {
		const struct join_host *host = &join->host[i];
		bool is_needed = join_needs_sbd(join, host) || (state->restarts && host->is_node);

		if (is_needed && !*read_fact(host, "version"))
			return cli_error(0, "upgrade the package relevo there",
				"nothing was done: relevo on '%s' is too old to set up sbd",
				host->name);
	}
	if (code == EXIT_OK && state->restarts)
		code = watchdog_check_maintenance(join->cib);
	return code;
}

static void describe_devices(struct join *join)
{
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];
		const char *device = read_fact(host, "device");

		if (!join_needs_sbd(join, host))
			continue;
		if (strncmp(device, "softdog", 7) == 0)
			printf("  %-8s has no hardware watchdog and will use softdog, which cannot reset a kernel that hangs\n",
				host->name);
		else
			printf("  %-8s has the watchdog %s\n", host->name,
				device + strcspn(device, " ") + (strchr(device, ' ') != NULL));
	}
}

void join_describe_watchdog(struct join *join)
{
	const struct join_watchdog *state = &join->watchdog;
	const struct cluster_timeouts *timeouts = &state->change.timeouts;

	describe_devices(join);
	if (join_options.disk)
		puts("A lost host fails over automatically, even without power: its watchdog resets it if it cannot read the disk.");
	if (state->is_chosen && state->change.wanted)
		printf("Watchdog fencing: if no fence device can reach a lost host, the cluster "
		       "waits %ld s for the host to reset itself.\n"
		       "A host resets itself if it loses quorum, or if its Pacemaker hangs for %ld s.\n",
			timeouts->wait_s, timeouts->watchdog_s);
	else if (state->was_on && !state->change.wanted)
		puts("Watchdog fencing is removed.");
	if (state->restarts)
		puts("Pacemaker restarts on each host. Resources keep running, but do not fail over meanwhile.");
}

void join_warn_of_site_loss(struct join *join)
{
	const char *vote = has_third_vote(join) ? "" : " --vote=qnetd:HOST";

	if (join->watchdog.change.wanted || uses_sbd_disks(join) || join_options.no_watchdog)
		return;
	cli_report("warning",
		"if a site is lost with its fence device, failover is manual (relevo join %s%s --watchdog changes that)",
		join->joining->name, vote);
}

void join_plan_watchdog_before(struct join *join)
{
	const struct join_watchdog *state = &join->watchdog;
	const char *new = join_names(join, JOIN_NEW);
	struct plan *plan = &join->plan;

	/* Debian's package enables sbd, which would reset the host whenever it lacks quorum. */
	for (int i = 0; i < join->count && (state->restarts || !state->change.wanted); i++) {
		const struct join_host *host = &join->host[i];

		if (host->is_new && is_fact(host, "enabled") && !is_fact(host, "disks") &&
			!uses_sbd_disks(join))
			plan_add_step(plan, host->name, WATCHDOG_HOST " disable");
	}
	if (state->restarts)
		watchdog_plan_suspend(plan, &state->change, join_names(join, JOIN_EXISTING));
	else if (state->change.wanted && join->is_new_cluster)
		watchdog_plan_prepare(plan, &state->change, new);
	else if (state->change.wanted && *new &&is_fact(join->local, "wait_for_all"))
		watchdog_plan_quorumd(plan, join->conf, new);
}

enum exit_code join_plan_watchdog_after(struct join *join)
{
	const struct join_watchdog *state = &join->watchdog;
	xmlNode *cib = join_fencing_cib(join);
	enum exit_code code = EXIT_OK;

	watchdog_levels_remove(cib->doc);
	if (state->restarts)
		watchdog_plan_resume(&join->plan, &state->change);
	if (state->is_chosen && state->change.wanted)
		code = watchdog_plan_arm(&join->plan, &state->change, cib);
	else if (state->change.wanted && join_adds_devices() && watchdog_levels_exist(join->cib))
		code = watchdog_plan_levels(&join->plan, cib);
	if (state->restarts)
		watchdog_plan_end(&join->plan);
	return code;
}
