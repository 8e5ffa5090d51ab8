// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_corosync: configures and starts Corosync and Pacemaker on all hosts. A new cluster gets the
 * settings of the examples. An existing cluster is only extended.
 */
#include "verbs/join/join_corosync.h"

#include "base/value.h"
#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/quorum_settings.h"
#include "cluster/tuned_properties.h"
#include "net/prefix.h"
#include "relocate/migration_limit.h"
#include "remote/cib_edits.h"
#include "remote/cib_steps.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_fence.h"
#include "verbs/join/join_hold.h"
#include "verbs/join/join_network.h"
#include "verbs/join/join_nodes.h"
#include "verbs/join/join_qnetd.h"
#include "verbs/join/join_services.h"
#include "verbs/join/join_watchdog.h"

#define NODE_ID_MAX 256 /* the highest node ID that is considered */

/*
 * Sets an option unless it is set. "none" and "debian" are the defaults in the distribution's file.
 */
static char *set_default(char *text, const char *key, const char *value)
{
	char old[256];

	if (corosync_conf_get(text, key, old) && strcmp(old, "none") != 0 &&
		strcmp(old, "debian") != 0)
		return text;
	return corosync_conf_set(text, key, value);
}

static char *write_new_conf(const char *old, const char *name)
{
	const char *const options[][2] = { { "totem.version", "2" }, { "totem.cluster_name", name },
		{ "totem.transport", "knet" }, { "totem.crypto_cipher", "aes256" },
		{ "totem.crypto_hash", "sha256" }, { "totem.token_coefficient", "0" },
		{ "quorum.provider", "corosync_votequorum" }, { "logging.to_syslog", "yes" } };
	char *text = corosync_conf_cut(strdup(old), "nodelist.node");

	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		text = set_default(text, options[i][0], options[i][1]);
	return text;
}

/*
 * Rates a node ID for a host: 1 if the host had it, -1 if another host has or had it, else 0.
 * Pacemaker's controller may remember the name and the ID of a removed node, even after crm_node
 * --remove, and then never admits a node that matches only one of them.
 */
static int rate_node_id(const struct join *join, const char *conf, const char *name, int number)
{
	struct corosync_node hosts[PLAN_HOSTS];
	int count = corosync_conf_hosts(conf, hosts, PLAN_HOSTS), rating = 0, id;
	char known[256];

	for (int i = 0; i < count; i++)
		if (hosts[i].number == number)
			return -1;
	cib_each_node (node, join->cib)
		if (atoi(xml_get(node, "id")) == number &&
			!host_name_equal(xml_get(node, "uname"), name))
			return -1;
	for (int i = 0; i < join->count; i++) {
		const struct words lines = reply_lines(join->host[i].reply, "numbers");

		if (!join->host[i].is_node || join->host[i].is_new)
			continue;
		for (int j = 0; j < lines.count; j++)
			if (sscanf(lines.word[j], "%d %255s", &id, known) == 2 && id == number &&
				rating >= 0)
				rating = host_name_equal(known, name) ? 1 : -1;
	}
	return rating;
}

/*
 * The node ID that the host had before, or else the lowest unused one.
 *
 * A new cluster's quorum node gets the ID between those of the sites. If the nodes with the IDs 2
 * and 3 lose each other, Corosync always excludes node 2: node 1 keeps sending it a commit token,
 * which stops its consensus timer (totemsrp.c).
 */
static int choose_node_id(const struct join *join, const char *conf, const char *name)
{
	bool reserves_2 = join->is_new_cluster && join->quorum_host && !join->by_qnetd &&
			  !host_name_equal(name, join->quorum_host->name);
	struct corosync_node begun[PLAN_HOSTS];
	int found = 0, count = 0;

	if (join->is_new_cluster && join->is_resumed)
		count = corosync_conf_hosts(join->old_conf, begun, PLAN_HOSTS);
	for (int i = 0; i < count; i++)
		if (host_name_equal(begun[i].name, name) &&
			rate_node_id(join, conf, name, begun[i].number) >= 0)
			return begun[i].number;
	for (int number = NODE_ID_MAX; number > 0; number--) {
		int rating = rate_node_id(join, conf, name, number);

		if (number == 2 && reserves_2)
			continue;
		if (rating > 0)
			return number;
		if (rating == 0)
			found = number;
	}
	return found;
}

/* The watchdog's own setting comes and goes without a warning. */
static void warn_of_expected_votes(const struct join *join, const char *conf)
{
	long votes = corosync_conf_number(join->old_conf, "quorum.expected_votes", 0);

	if (votes && !corosync_conf_number(conf, "quorum.expected_votes", 0) &&
		!join->is_new_cluster &&
		!(join->watchdog.was_on && watchdog_waits_for_all(join->old_conf)))
		cli_report("warning",
			"'expected_votes: %ld' will be removed from corosync.conf, so that Corosync counts the votes in its node list",
			votes);
}

enum exit_code join_write_corosync_conf(struct join *join)
{
	const char *old = join->old_conf;
	auto_free char *text = NULL;
	bool adds_device = false;

	if (join->is_resumed) /* join->added keeps the hosts that an earlier run has added */
		old += strcspn(old, "\n") + 1;
	text = join->is_new_cluster ? write_new_conf(old, join_choose_cluster_name(join))
				    : strdup(old);
	for (int i = 0; i < join->count; i++) {
		struct join_host *host = &join->host[i];

		if (!host->is_node || host->was_member)
			continue;
		if (!*host->corosync.address[0])
			return cli_error(0, "give it one in /etc/hosts",
				"'%s' has no address for Corosync", host->name);
		snprintf(host->corosync.name, sizeof(host->corosync.name), "%s", host->name);
		host->corosync.number = choose_node_id(join, text, host->name);
		text = corosync_conf_add(text, &host->corosync);
		words_add_once(&join->added, host->name);
		join->changes_votes = true;
	}
	if (join->by_qnetd && join_configure_qdevice(join, &text, &adds_device) != EXIT_OK)
		return EXIT_REFUSED;
	if (adds_device && !join->added.count)
		words_add(&join->added, "--vote");
	join->changes_votes |= adds_device;
	if (join->changes_votes && join->is_replacement) /* the survivor would lose quorum */
		return cli_error(0,
			arena_printf("first relevo join %s, then with --vote", join->joining->name),
			"nothing was done: only one vote can be added at a time");
	if (join->by_qnetd && join_check_absent_nodes(join) != EXIT_OK)
		return EXIT_REFUSED;
	text = join_adjust_corosync_conf(join, text);
	if (join->changes_network &&
		!join->added.count) /* so that a plain relevo join resumes the change */
		words_add(&join->added, "--network");
	if (join->changes_votes || join->watchdog.changes_corosync)
		text = corosync_conf_finish(text);
	else if (join->changes_network)
		text = corosync_conf_next_version(text);
	warn_of_expected_votes(join, text);
	join->conf = join->is_new_cluster ? arena_printf(JOIN_MARKER_NEW "%s", text)
					  : join_marker_prepend(&join->added, text);
	return EXIT_OK;
}

/* A line for /etc/hosts with all names of a host, such as "192.0.2.2 b.example.org b". */
static const char *format_hosts_line(const struct join_host *host)
{
	const char *names[] = { host->canonical, host->uname, host->name };
	const char *line = host->corosync.address[0];
	struct prefix prefix;

	if (prefix_parse(line, &prefix) < 0) /* pcs writes names instead of addresses */
		line = host->ssh_address;
	if (!*line)
		return "";
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (*names[i] && strncmp(names[i], "localhost", 9) != 0 &&
			!value_has_word(line, names[i], strlen(names[i])))
			line = arena_printf("%s %s", line, names[i]);
	return line;
}

/* A live migration finds a host by the name that the host gives itself, so all must agree on it. */
void join_plan_names(struct join *join)
{
	struct corosync_node nodes[PLAN_HOSTS];
	int count = corosync_conf_hosts(join->conf, nodes, PLAN_HOSTS);
	struct words lines = { 0 };
	struct plan_step *step;
	struct prefix prefix;

	for (int i = 0; i < join->count; i++) {
		const char *line = format_hosts_line(&join->host[i]);

		if (strchr(line, ' '))
			words_add(&lines, line);
	}
	for (int i = 0; i < count; i++) /* the nodes that were not queried */
		if (*nodes[i].name && prefix_parse(nodes[i].address[0], &prefix) == 0 &&
			!join_find_host(join, nodes[i].name))
			words_add(
				&lines, arena_printf("%s %s", nodes[i].address[0], nodes[i].name));
	step = plan_add_step(
		&join->plan, join_names(join, JOIN_NODES), "relevo_add_host_names %p", &lines);
	shell_add(&step->run, "relevo_enable_ntp");
	step->no_rollback = true;
}

static void plan_start(struct join *join, const char *hosts)
{
	struct plan_step *step = plan_add_step(&join->plan, hosts, "relevo_start_cluster %s",
		join->is_new_cluster ? "new" : "existing");

	step->title = "starting Corosync and Pacemaker";
	step->done = shell_command("relevo_runs_new_conf");
}

static void plan_await_online(struct join *join, const char *nodes)
{
	struct plan_step *step = plan_add_step(
		&join->plan, join->self, "relevo_await_online %p", words_split(nodes));

	step->title = "waiting for the hosts to join";
	step->forms_cluster = join->is_new_cluster;
}

static void plan_reload(struct join *join, const char *members)
{
	plan_add_step(&join->plan, members, "relevo_install_corosync_conf");
	plan_add_step(&join->plan, join->self, "corosync-cfgtool -R")->title =
		join->changes_votes || join->is_resumed ? "adding the new hosts to Corosync" : NULL;
}

/* The new corosync.conf without the nodes that join after `last`. It has the same version. */
static const char *write_partial_conf(const struct join *join, const struct join_host *last)
{
	auto_free char *text = strdup(join->conf);
	char version[256];

	for (const struct join_host *host = last + 1; host < join->host + join->count; host++)
		if (host->is_node && !host->was_member)
			text = corosync_conf_remove(text, host->name);
	text = corosync_conf_finish(text);
	if (corosync_conf_get(join->conf, "totem.config_version", version))
		text = corosync_conf_set(text, "totem.config_version", version);
	return arena_printf("%s", text);
}

/*
 * Hosts join a running cluster one at a time. Together they could outvote it, or gain quorum by
 * themselves with an empty CIB, and Pacemaker would fence those that are slow to start. This adds
 * all named hosts but the last, and moves them from `*waiting` to `*members`.
 */
static void plan_earlier_hosts(struct join *join, const char **members, const char **waiting)
{
	const struct join_host *last = NULL;

	for (int i = 0; i < join->count; i++)
		if (join->host[i].is_named && join->host[i].is_new)
			last = &join->host[i];
	*waiting = "";
	for (const struct join_host *host = join->host; host < join->host + join->count; host++) {
		const char *grown = arena_printf("%s %s", *members, host->name);

		if (!host->is_new)
			continue;
		if (!host->is_named || host == last) {
			*waiting =
				arena_printf("%s%s%s", *waiting, **waiting ? " " : "", host->name);
			continue;
		}
		plan_add_step(&join->plan, grown, "relevo_write_file " JOIN_CONF)->input =
			write_partial_conf(join, host);
		plan_reload(join, *members);
		plan_start(join, host->name);
		plan_await_online(join, host->name);
		*members = grown;
	}
}

/* Sets the options of the examples that nobody has set. An existing cluster keeps its defaults. */
static void plan_cluster_options(struct join *join)
{
	struct commands commands = edit_option_if_unset("crm_config", "no-quorum-policy", "stop");

	shell_append(
		&commands, edit_option_if_unset("crm_config", "start-failure-is-fatal", "false"));
	shell_append(&commands,
		edit_option_if_unset("crm_config", "transition-delay", TUNED_TRANSITION_DELAY));
	/* The next drain would remove the limit that an interrupted one has left. */
	if (join->cib && migration_limit_is_temporary(join->document))
		shell_append(&commands,
			edit_option("crm_config", "migration-limit", TUNED_MIGRATION_LIMIT));
	else
		shell_append(&commands, edit_option_if_unset("crm_config", "migration-limit",
						TUNED_MIGRATION_LIMIT));
	if (join->is_new_cluster) {
		shell_append(&commands,
			edit_option_if_unset("crm_config", "load-threshold", TUNED_LOAD_THRESHOLD));
		/* RHEL's and Fedora's Pacemaker begin with a stickiness of 1, so VMs would fail
		 * back. */
		shell_append(
			&commands, edit_delete("//meta_attributes[@id='build-resource-defaults']"));
		shell_append(&commands,
			edit_option_if_unset("rsc_defaults", "resource-stickiness", "200"));
		shell_append(&commands,
			edit_option_if_unset("rsc_defaults", "migration-threshold", "3"));
		shell_append(&commands, edit_option_if_unset("rsc_defaults", "failure-timeout",
						arena_printf("%lds", FAILURE_TIMEOUT_DEFAULT_S)));
	}
	plan_add_commands(&join->plan, join->self, commands);
}

/* Clears the marker, or replacing a node would resume this join. */
static void plan_finish(struct join *join, const char *hosts)
{
	struct plan_step *step = plan_add_step(&join->plan, hosts,
		"relevo_delete_line %s " COROSYNC_CONF, "# unfinished: relevo join.*");

	shell_add(&step->run, "rm -f " JOIN_CONF " /etc/relevo/joining");
}

/*
 * When the expected votes grow, the cluster may lack quorum until the new nodes arrive. Its
 * resources keep running meanwhile. A repeated join, or a leave, also restores the policy.
 */
static void plan_freeze(struct join *join)
{
	if (strcmp(cib_property(join->cib, "no-quorum-policy"), "ignore") == 0) {
		cli_report("warning", "no-quorum-policy will be stop instead of ignore");
		plan_add_commands(
			&join->plan, join->self, edit_cluster_option("no-quorum-policy", "stop"));
	}
	plan_add_commands(&join->plan, join->self, plan_prepare_freeze(&join->plan));
}

/*
 * A member whose Pacemaker restarts learns the hosts of corosync.conf, and nothing then starts
 * until each that was never seen is fenced. A new host has no fence device yet, and must not be
 * reset. So it is first recorded as cleanly stopped, which is true until it joins.
 */
static void plan_known_as_stopped(struct join *join)
{
	for (const struct join_host *host = join->host; host < join->host + join->count; host++) {
		const char *id = arena_printf("%d", host->corosync.number);
		xmlNode *cib = draft_begin(NULL).cib;

		if (!host->is_node || host->was_member || cib_node_by_name(join->cib, host->name))
			continue;
		xml_add(draft_section(cib, "nodes"), "node", "id", id, "uname", host->name, NULL);
		xml_add(xml_add(cib, "status", NULL), "node_state", "id", id, "uname", host->name,
			"in_ccm", "false", "crmd", "offline", "join", "down", "expected", "down",
			NULL);
		plan_commit_update(&join->plan, arena_printf("%s\n", xml_dump(cib, true)), NULL);
	}
}

static void plan_keys(struct join *join, const char *host)
{
	char file[256];

	plan_add_step(&join->plan, join->self,
		"relevo_copy_existing %s /etc/corosync /etc/corosync/authkey /etc/corosync/qdevice /etc/corosync/uidgid.d",
		host);
	if (!corosync_conf_get(join->conf, "totem.keyfile", file))
		return;
	plan_add_check(&join->plan, join->self, "there is no key to copy",
		shell_command("relevo_check_key_file"))
		->needs_locks = true;
	plan_add_step(&join->plan, join->self, "relevo_copy_key_file %s", host);
}

void join_plan_corosync(struct join *join)
{
	struct plan *plan = &join->plan;
	const char *new_nodes = join_names(join, JOIN_NEW),
		   *old_nodes = join_names(join, JOIN_EXISTING);
	const char *nodes = join_names(join, JOIN_NODES);
	bool in_maintenance = join->watchdog.restarts; /* then nothing stops without quorum */
	bool grows = (join->changes_votes || join->is_resumed || in_maintenance) && *old_nodes;
	bool may_lose_quorum = grows && *new_nodes && !in_maintenance;
	bool reloads = grows || (join->changes_network && *old_nodes);

	if (join->is_new_cluster)
		plan_add_step(plan, join->self, "corosync-keygen")->done =
			shell_command("test -s /etc/corosync/authkey");
	if (join->by_qnetd)
		join_plan_qnetd(join);
	for (int i = 0; i < join->count; i++)
		if ((join->host[i].is_new || join->by_qnetd) && join->host[i].is_node &&
			&join->host[i] != join->local)
			plan_keys(join, join->host[i].name);
	join_plan_early_fencing(join);
	if (join->cib)
		plan_known_as_stopped(join);
	if (may_lose_quorum)
		plan_freeze(join);
	if (grows)
		plan_earlier_hosts(join, &old_nodes, &new_nodes);
	if (*new_nodes || reloads)
		plan_add_step(plan, nodes, "relevo_write_file " JOIN_CONF)->input = join->conf;
	if (reloads)
		plan_reload(join, old_nodes);
	if (*new_nodes)
		plan_start(join, new_nodes);
	if (join->has_qnetd)
		join_plan_qdevice(join);
	if (grows || *new_nodes) /* quorum may need the votes that an interrupted run has added */
		plan_waive_quorum(plan);
	plan_await_online(join, nodes);
	if (*join_names(join, JOIN_SBD) && !in_maintenance)
		plan_add_step(plan, join_names(join, JOIN_SBD), "relevo_check_sbd");
	if (grows || (join->cib && *cib_property(join->cib, "relevo-leave-policy")))
		plan_add_step(plan, join->self, "relevo_restore_quorum_policy");
	if (*new_nodes) /* a VM may be moving to a node that has returned */
		join_plan_await_migrations(join);
	plan_cluster_options(join);
	join_plan_network(join);
	join_plan_nodes(join);
	join_plan_health(join);
	if (!join_options.alone)
		plan_finish(join, join_names(join, JOIN_OTHERS));
	plan_finish(join, join->self);
}
