// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo metrics: prints the cluster's state for Prometheus, to standard output, a file or an HTTP
 * client. Over HTTP it also serves the dashboard.
 */
#include <jansson.h>
#include <signal.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/state.h"
#include "cli/common.h"
#include "cli/output_file.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/session.h"
#include "ocf/param.h"
#include "report/dashboard.h"
#include "report/http_server.h"
#include "report/outage_log.h"
#include "report/prometheus.h"
#include "verbs/subcommands.h"

#define CLIENT_MS           5000  /* for a client to send its request, or to read the answer */
#define DASHBOARD_CLIENT_MS 30000 /* for a client on a slow link to read the dashboard */

/* The dashboard is cached for this many seconds. */
#define CACHE_LIFETIME 4
#define CACHE_FILE     STATE_DIR "/page.html"
#define CACHE_LOCK     STATE_DIR "/page.lock"

static struct {
	const char *output;
	bool http;
} metrics;

static const struct param options[] = {
	{
		.name = "output",
		.value_name = "FILE",
		.letter = 'o',
		.str = &metrics.output,
		.summary =
			"Write to this file, which is replaced atomically. For node_exporter's textfile collector, use NAME.prom in its directory.",
	},
	{
		.name = "http",
		.flag = &metrics.http,
		.fallback = "false",
		.summary =
			"Answer one HTTP request from standard input. Used by relevo-metrics.socket.",
	},
	{ .more = common_options },
};

/*
 * The metrics, or the dashboard that follows the one `before`. This also updates the outage log.
 * `ret_error` is 0, or -errno if the cluster did not answer.
 */
static const char *query_and_render(
	bool as_dashboard, const char *before, const struct deadline *deadline, int *ret_error)
{
	struct cluster_query query;
	struct arena_text text;
	char why[REASON_MAX];
	long long now = time(NULL);
	FILE *to = arena_text_open(&text);
	int r = *ret_error = cluster_query_with_forecasts(&query, why);
	json_t *outage_log = r == 0 ? outage_log_record(&query.cluster, now, deadline) : NULL;

	if (r == 0 && as_dashboard)
		dashboard_print(&query, outage_log, now, to);
	else if (r == 0)
		prometheus_print(&query, outage_log, now, to);
	else if (as_dashboard)
		dashboard_print_down(&query, why, before, deadline, to);
	else
		prometheus_print_down(to);
	if (r < 0)
		cli_error(0, NULL, "%s", why);
	json_decref(outage_log);
	cluster_query_free(&query);
	return arena_text_close(&text);
}

/* True if another request has just rendered the dashboard. */
static bool is_cache_fresh(void)
{
	struct stat status;
	long long age = stat(CACHE_FILE, &status) < 0 ? -1 : time(NULL) - status.st_mtim.tv_sec;

	return age >= 0 && age < CACHE_LIFETIME;
}

/*
 * Only one query runs at a time, and requests that arrive
 * meanwhile share its result.
 */
static const char *get_dashboard(const struct deadline *deadline)
{
	size_t size;
	int r = state_make_folder();
	auto_close int locked = r < 0 ? r : file_lock(CACHE_LOCK, deadline);
	const char *before = arena_own(file_text(CACHE_FILE, DASHBOARD_MAX, &size)), *text;
	struct deadline query_deadline = deadline_in(cli_options.timeout);

	if (before && (locked == -ETIMEDOUT || is_cache_fresh()))
		return before;
	text = query_and_render(true, before, &query_deadline, &r);
	if (locked >= 0)
		file_write(CACHE_FILE, text, strlen(text), 0600);
	return text;
}

/* Reads the request first, so that an invalid one does not cause a cluster query. */
static enum exit_code serve_request(const struct deadline *deadline)
{
	struct deadline client = deadline_slice(deadline, CLIENT_MS);
	const char *text = NULL;
	struct http_request request;
	int status = http_request_read(STDIN_FILENO, &client, &request), r;

	signal(SIGPIPE, SIG_IGN);
	if (status == 200 && request.wants_dashboard)
		text = get_dashboard(deadline);
	else if (status == 200)
		text = query_and_render(false, NULL, deadline, &r);
	if (status < 0)
		return cli_error(-status, NULL, "no HTTP request came");
	client = deadline_in(request.wants_dashboard ? DASHBOARD_CLIENT_MS : CLIENT_MS);
	r = http_respond(STDOUT_FILENO, status, &request, text, &client);
	return r < 0 ? EXIT_PROBLEM : EXIT_OK;
}

static enum exit_code run(char *const operands[])
{
	const struct deadline *deadline = session_deadline();
	const char *text;
	int r;

	(void)operands;
	if (metrics.http)
		return serve_request(deadline);
	text = query_and_render(false, NULL, deadline, &r);
	if (!metrics.output)
		fputs(text, stdout);
	else if (output_file_write(metrics.output, text, strlen(text)) != EXIT_OK)
		return EXIT_REFUSED;
	if (r == -ENOENT || r == -ENOTCONN)
		return EXIT_REFUSED;
	return r < 0 ? EXIT_PROBLEM : EXIT_OK;
}

const struct subcommand metrics_subcommand = {
	.name = "metrics",
	.operands = "",
	.summary = "Print the cluster's state for Prometheus",
	.text = "Each node reports on the whole cluster. Outages and fencing events are "
		"counted between calls, in /var/lib/relevo/metrics.json, and relevo status "
		"shows them for this month and the last. If the cluster does not answer, "
		"relevo_cluster_up is 0 and the other metrics are omitted. Over HTTP, a "
		"browser gets the dashboard.",
	.examples = "relevo metrics\n"
		    "relevo metrics --output=/var/lib/prometheus/node-exporter/relevo.prom\n",
	.exit_status[EXIT_OK] = "The metrics were written.",
	.exit_status[EXIT_PROBLEM] = "The cluster did not answer.",
	.exit_status[EXIT_REFUSED] = "Invalid usage, or the output cannot be written.",
	.read_only = true,
	.options = options,
	.run = run,
};
