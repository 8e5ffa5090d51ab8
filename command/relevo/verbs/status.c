// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo status: shows the sites, the services, and what would happen if a site failed now, as a
 * table, as JSON or as the dashboard.
 */
#include <jansson.h>

#include "base/file.h"
#include "cli/common.h"
#include "cli/output_file.h"
#include "cli/plain.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/session.h"
#include "ocf/param.h"
#include "report/dashboard.h"
#include "report/outage_log.h"
#include "report/power_state.h"
#include "report/status_format.h"
#include "report/status_json.h"
#include "report/status_service.h"
#include "report/status_table.h"
#include "verbs/subcommands.h"

#define WATCH_INTERVAL 2 /* seconds */

static struct {
	bool json, html, watch;
	const char *output, *name;
} status;

static const struct param options[] = {
	{
		.name = "json",
		.flag = &status.json,
		.fallback = "false",
		.summary = "Print one JSON object on a single line.",
	},
	{
		.name = "html",
		.flag = &status.html,
		.fallback = "false",
		.summary = "Print the dashboard as a self-contained HTML page.",
	},
	{
		.name = "output",
		.value_name = "FILE",
		.letter = 'o',
		.str = &status.output,
		.summary = "Write to this file, which is replaced atomically.",
	},
	{
		.name = "watch",
		.letter = 'w',
		.flag = &status.watch,
		.fallback = "false",
		.summary = "Refresh every 2 seconds until interrupted.",
	},
	{ .more = common_options },
};

/* The dashboard keeps the last known state from the previous output file. */
static void show_dashboard_down(
	struct cluster_query *query, const char *why, const struct deadline *deadline, FILE *to)
{
	size_t size;
	auto_free char *before =
		status.output ? file_text_of_others(status.output, DASHBOARD_MAX, &size) : NULL;

	dashboard_print_down(query, why, before, deadline, to);
}

static int show_text(const struct cluster_query *query, const json_t *outage_log, FILE *to)
{
	int problems = status_print_table(query, outage_log, time(NULL), to);
	const char *variable = cluster_from_file();

	if (variable)
		fprintf(to, "(All this is from the %s '%s', as %s is set.)\n",
			strcmp(variable, "CIB_file") == 0 ? "file" : "shadow CIB",
			plain_text(getenv(variable)), variable);
	return problems;
}

static enum exit_code query_and_print(FILE *to, const struct deadline *deadline)
{
	struct cluster_query query;
	char why[REASON_MAX];
	int r = cluster_query_with_forecasts(&query, why);
	bool none = r == -ENOENT || r == -ENOTCONN || r == -E2BIG;
	const char *hint =
		r == -ENOTCONN && explain_stopped_pacemaker(why) ? NULL : cluster_hint(r);
	json_t *outage_log = r == 0 ? outage_log_load() : NULL;
	enum exit_code code = EXIT_OK;
	int problems = 0;

	if (r == 0 && status.name)
		code = status_print_service(&query, status.name, outage_log, status.json, to);
	else if (r == 0 && status.html)
		problems = dashboard_print(&query, outage_log, time(NULL), to);
	else if (r == 0 && status.json)
		problems = status_print_json(&query, outage_log, time(NULL), to);
	else if (r == 0)
		problems = show_text(&query, outage_log, to);
	else if (status.watch && !status.json && !status.html)
		/* the screen is cleared on each refresh */
		fprintf(to, "relevo: %s\n", plain_text(why));
	else
		cli_error(0, hint, "%s", why);
	if (r < 0 && status.html)
		show_dashboard_down(&query, why, deadline, to);
	else if (r < 0 && !none && !status.json)
		status_rest(&query, deadline, to);
	json_decref(outage_log);
	cluster_query_free(&query);
	if (none)
		return EXIT_REFUSED;
	return r < 0 || problems ? EXIT_PROBLEM : code;
}

/* The previous output stays on the screen or in the file until the new query is complete. */
static enum exit_code refresh_output(void)
{
	struct deadline deadline = *session_deadline();
	struct arena_text output;
	enum exit_code code = query_and_print(arena_text_open(&output), &deadline);
	const char *text = arena_text_close(&output);

	if (status.output)
		return output_file_write(status.output, text, output.size) == EXIT_OK
			       ? code
			       : EXIT_REFUSED;
	if (status.watch && isatty(STDOUT_FILENO))
		fputs("\033[H\033[J", stdout);
	fwrite(text, 1, output.size, stdout);
	return code;
}

static enum exit_code run(char *const operands[])
{
	enum exit_code code;

	status.name = operands[0];
	if (status.name && status.html)
		return cli_error(0, "leave out the name", "--html shows the whole cluster");
	if (status.json && status.html)
		return cli_error(0, "choose one", "--json and --html exclude each other");
	do {
		session_round();

		code = refresh_output();
	} while (status.watch && fflush(stdout) == 0 && sleep(WATCH_INTERVAL) == 0);
	return status.watch ? EXIT_PROBLEM : code;
}

const struct subcommand status_subcommand = {
	.name = "status",
	.operands = "[NAME]",
	.most = 1,
	.arguments =
		(const struct argument_help[]){
			{ "NAME",
				"Show only this VM or service, with its disks, addresses, placement and problems." },
			{ 0 },
		},
	.summary = "Show sites and services, and what would happen if a site failed now",
	.text = "Shows where each service runs and for how long, and the state of its DRBD "
		"replicas. It also forecasts where and how soon the service would restart if "
		"its host failed, or if the whole site were lost with its fence devices. The "
		"forecast comes from Pacemaker's scheduler, and nothing is changed.\n"
		"Nodes with the same node attribute \"site\" form one site. A node without this "
		"attribute is a site of its own.\n"
		"Each problem is followed by its remedy. In a large pool, the forecasts are made in the "
		"background, and are shown as unknown until they are ready.",
	.examples = "relevo status --watch\nrelevo status web\n"
		    "relevo status --html --output=/var/www/html/cluster.html\n",
	.exit_status[EXIT_OK] = "No problems were found.",
	.exit_status[EXIT_PROBLEM] =
		"The cluster has problems or did not answer, or --watch was interrupted.",
	.exit_status[EXIT_REFUSED] =
		"Invalid usage, no cluster runs here, or the output cannot be written.",
	.read_only = true,
	.options = options,
	.run = run,
};
