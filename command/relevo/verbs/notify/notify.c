// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo notify: sets up, tests and removes notifications on all nodes. */
#include <sys/stat.h>

#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/fitness.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "ocf/param.h"
#include "remote/cib_edits.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "report/notifier_state.h"
#include "verbs/notify/notify_check.h"
#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_peers.h"
#include "verbs/notify/notify_send.h"
#include "verbs/notify/notify_url.h"
#include "verbs/notify/notify_webhook.h"
#include "verbs/subcommands.h"

#define DRAFT NOTIFY_CONFIG ".new"

static struct {
	struct notify_config config;
	const char *test_file;
	bool test, off, check;
} options;

static const struct param rows[] = {
	{
		.name = "mail",
		.value_name = "ADDRESS,...",
		.str = &options.config.target[CHANNEL_MAIL],
		.separator = ',',
		.summary = "Send mail to these addresses.",
	},
	{
		.name = "smtp",
		.value_name = "URL",
		.str = &options.config.smtp,
		.secret = true,
		.summary =
			"Send mail through this server instead of sendmail: a URL such as smtp://mail.example.org, or a private file with the URL.",
	},
	{
		.name = "from",
		.value_name = "ADDRESS",
		.str = &options.config.from,
		.summary =
			"The sender's address. Without it, the SMTP user if that is a mail address, or else relevo@ and the node's name.",
	},
	{
		.name = "webhook",
		.value_name = "URL",
		.str = &options.config.target[CHANNEL_WEBHOOK],
		.secret = true,
		.summary = "Post each message to this URL, or to the URL in this private file.",
	},
	{
		.name = "receiver",
		.value_name = "FORMAT",
		.choice = &options.config.webhook_format,
		.choices = webhook_format_names,
		.fallback = "auto",
		.summary =
			"The format that the webhook expects. auto decides by the URL's host, and uses json for an unknown one.",
	},
	{
		.name = "script",
		.value_name = "PROGRAM",
		.str = &options.config.target[CHANNEL_SCRIPT],
		.summary =
			"Run this program, which must exist on each node, with the event and the subject as arguments and the text as input.",
	},
	{
		.name = "test",
		.flag = &options.test,
		.fallback = "false",
		.summary = "Send a test message from each node.",
	},
	{
		.name = "test_file",
		.value_name = "FILE",
		.path = &options.test_file,
		.summary = "Send a test message from this node, with the settings in this file.",
	},
	{
		.name = "off",
		.flag = &options.off,
		.fallback = "false",
		.summary = "Remove the notifications.",
	},
	{
		.name = "check",
		.flag = &options.check,
		.fallback = "false",
		.summary =
			"Send the messages that are due from this node, as relevo-notify.timer does.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

static void describe_config(const struct notify_config *config)
{
	struct url url;

	if (config->smtp && url_parse(config->smtp, "smtp", &url) == URL_VALID)
		cli_print_line(stdout, "  mail     to %s, by %s", config->target[CHANNEL_MAIL],
			url_origin(&url));
	else if (config->target[CHANNEL_MAIL])
		cli_print_line(
			stdout, "  mail     to %s, by sendmail", config->target[CHANNEL_MAIL]);
	if (config->from)
		cli_print_line(stdout, "           from %s", config->from);
	if (config->target[CHANNEL_WEBHOOK] &&
		url_parse(config->target[CHANNEL_WEBHOOK], "http", &url) == URL_VALID)
		cli_print_line(stdout, "  webhook  to %s, in the format %s", url_origin(&url),
			webhook_format_names[webhook_choose_format(config->webhook_format, &url)]);
	if (config->target[CHANNEL_SCRIPT])
		cli_print_line(stdout, "  script   %s", config->target[CHANNEL_SCRIPT]);
}

/* A mail server or a workflow can accept a message, and drop it later. */
static void report_accepted(const char *hosts)
{
	cli_print_line(stdout,
		"The test messages from %s were accepted. Check that each has arrived.", hosts);
}

static enum exit_code send_test(const struct notify_config *config)
{
	static struct cluster_query query;
	char why[REASON_MAX];
	enum exit_code code = EXIT_OK;
	struct message message;
	int r;

	r = cluster_query_with_forecasts(&query, why);
	message = message_compose(
		EVENT_TEST, r == 0 ? &query : NULL, NULL, session_self(), time(NULL));
	cluster_query_free(&query);
	for (int i = 0; i < CHANNELS; i++) {
		const char *failure =
			config->target[i] ? message_send(&message, config, (enum channel)i) : NULL;

		if (!failure)
			continue;
		cli_error(0, NULL, "cannot send by %s: %s", channel_name((enum channel)i), failure);
		code = EXIT_PROBLEM;
	}
	if (code == EXIT_OK)
		report_accepted(session_self());
	return code;
}

static void plan_test(struct plan *plan, const char *path)
{
	plan_add_step(plan, plan->hosts, "relevo notify --test-file=%s --timeout=%ldms", path,
		cli_options.timeout)
		->title = "sending a test message from each node";
}

static void require_program(struct plan *plan, const char *program, const char *remedy)
{
	plan_add_check(plan, plan->hosts, "notifications would not work",
		shell_command("relevo_check_program %s %s", program, remedy));
}

/* The settings take effect only after the test message of each node was accepted. */
static void plan_setup(struct plan *plan, struct notify_config *config)
{
	struct plan_step *step;

	if (config->smtp || config->target[CHANNEL_WEBHOOK])
		require_program(plan, "curl", "install the package curl");
	if (config->target[CHANNEL_MAIL] && !config->smtp)
		require_program(
			plan, "sendmail", "install a mail transfer agent, or add --smtp=URL");
	if (config->target[CHANNEL_SCRIPT])
		require_program(plan, config->target[CHANNEL_SCRIPT],
			"copy it there, and make it executable");
	config->created = time(NULL);
	step = plan_add_step(plan, plan->hosts, "relevo_install_password %s", DRAFT);
	step->input = notify_config_write(config, plan_options.print);
	step->undo = shell_command("rm -f %s", DRAFT);
	plan_test(plan, DRAFT);
	step = plan_add_step(plan, plan->hosts, "mv %s %s", DRAFT, NOTIFY_CONFIG);
	shell_add(&step->run, "systemctl enable --quiet --now %s", NOTIFY_TIMER);
	step->no_rollback = true;
	if (plan_options.print)
		return;
	cli_print_line(stdout, "These notifications replace any earlier ones on %s:", plan->hosts);
	describe_config(config);
}

static void plan_removal(struct plan *plan)
{
	struct plan_step *step = plan_add_step(
		plan, plan->hosts, "systemctl disable --quiet --now %s", NOTIFY_TIMER);

	shell_add(&step->run, "systemctl stop relevo-notify.service");
	shell_add(&step->run, "rm -f %s", NOTIFY_CONFIG);
	for (int i = 0; i < CHANNELS; i++)
		shell_add(&step->run, "attrd_updater --name %s-%s --private --delete", NOTICE_SET,
			channel_name((enum channel)i));
	shell_add(&step->run, "attrd_updater --name %s --private --delete", HEARTBEAT_ATTRIBUTE);
	shell_add(&step->run, "attrd_updater --name %s --delete", NOTIFIER_ATTRIBUTE);
	step->no_rollback = true;
	/* The set has only records, which the scheduler does not read. */
	plan_add_commands(plan, plan->self,
		edit_unsimulated(edit_delete("//cluster_property_set[@id='" NOTICE_SET "']")));
	if (!plan_options.print)
		cli_print_line(stdout, "%s will send no more notifications.", plan->hosts);
}

static enum exit_code change_nodes(const struct cluster_state *cluster, const char *self)
{
	/* A remote node cannot read the cluster's votes. */
	node_set hosts = cluster_hosts(cluster);
	node_set members = node_set_and(hosts, cluster_members(cluster));
	struct plan plan = { .subject = "relevo-notify", .self = self };
	enum exit_code code;

	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(hosts, i) && !node_set_has(members, i))
			cli_report(plan.subject,
				"%s is missing: repeat this command when it is back",
				cluster->node[i].name);
	if (plan_check_host_count(members) != EXIT_OK)
		return EXIT_REFUSED;
	plan.hosts = plan_host_list(cluster, members);
	if (options.test) {
		plan_test(&plan, NOTIFY_CONFIG);
		plan.best_effort = plan_options.yes = true;
	} else if (fitness_require_quorum(cluster->cib) != EXIT_OK) {
		return EXIT_REFUSED;
	} else if (options.off) {
		plan_removal(&plan);
	} else {
		plan_setup(&plan, &options.config);
	}
	/* An interruption can leave the nodes with different settings, or without the timer. */
	if (!options.test)
		plan.operation = operation_new(cluster->cib->doc, "cluster", "notifications", NULL);
	code = plan_verify(&plan) == EXIT_OK ? plan_execute(&plan) : EXIT_REFUSED;
	if (code == EXIT_OK && !options.off && !plan_options.print)
		report_accepted(plan.hosts);
	return code;
}

static enum exit_code run_on_cluster(void)
{
	static struct cluster_query query;
	enum exit_code code = plan_query_cluster(&query);

	if (code == EXIT_OK)
		code = change_nodes(&query.cluster, session_self());
	cluster_query_free(&query);
	return code;
}

static enum exit_code run_on_this_node(void)
{
	struct notify_config config;

	if (plan_options.print)
		return cli_error(0, NULL, "--print needs a setting, --test or --off");
	if (notify_config_load(&config, options.test_file ? options.test_file : NOTIFY_CONFIG) !=
		EXIT_OK) {
		struct stat status;

		/* All nodes have the same settings, so no other node may be left to notice this. */
		if (options.check && !cluster_from_file() && stat(NOTIFY_CONFIG, &status) == 0)
			peers_publish_bad_settings(status.st_mtime);
		return EXIT_REFUSED;
	}
	if (options.test_file)
		return send_test(&config);
	if (options.check)
		return plan_refuse_saved_cib() == EXIT_OK ? notify_check(&config) : EXIT_REFUSED;
	puts("This node sends notifications:");
	describe_config(&config);
	return EXIT_OK;
}

static enum exit_code run_notify(char *const operands[])
{
	struct notify_config *config = &options.config;
	bool sets_up = config->smtp || config->from || config->webhook_format != WEBHOOK_AUTO;

	(void)operands;
	for (int i = 0; i < CHANNELS; i++)
		sets_up = sets_up || config->target[i];
	if (sets_up + options.test + !!options.test_file + options.off + options.check > 1)
		return cli_error(0, "new settings are always tested",
			"new settings, --test, --test-file, --off and --check exclude each other");
	if (sets_up &&
		(notify_config_read_url(&config->smtp) != EXIT_OK ||
			notify_config_read_url(&config->target[CHANNEL_WEBHOOK]) != EXIT_OK ||
			notify_config_check(config) != EXIT_OK))
		return EXIT_REFUSED;
	if (!config->from)
		config->from = notify_config_login_address(config);
	return sets_up || options.test || options.off ? run_on_cluster() : run_on_this_node();
}

const struct subcommand notify_subcommand = {
	.name = "notify",
	.operands = "",
	.summary = "Send mail or call a webhook on failover or loss of redundancy",
	.text = "Stores the settings on all nodes, after each has sent a test message. "
		"Without options, it shows the settings.\n"
		"One node then reports failovers, lost and restored redundancy, and the other "
		"problems of relevo status, and repeats a lasting problem daily. A node "
		"without quorum reports for itself. If the sender stalls or fails, the next node "
		"takes over. A failed delivery is retried, and shown by relevo status.",
	.examples = "relevo notify --mail=ops@example.org --smtp=smtp://mail.example.org\n"
		    "relevo notify --test\n",
	.exit_status[EXIT_OK] =
		"The settings were stored, shown or removed, or the messages were accepted.",
	.exit_status[EXIT_PROBLEM] = "A message was not accepted, or a step failed.",
	.timer_option = "--check",
	.options = rows,
	.run = run_notify,
};
