// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo metrics: the state of the cluster for Prometheus, as a text, a file or an HTTP answer; and
 * over HTTP the page for browsers, too. A row for each metric has the function that prints its
 * samples. Of an HTTP request it looks at the first line; what a client says of itself does not
 * matter.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/state.h"
#include "status.h"
#include "verb.h"

struct view {
	const struct look *look;
	const struct picture *picture;
	const json_t *ledger;
	long long now;
	const char *metric; /* whose samples are printed */
	FILE *to;
};

/* A label's value; a name's control characters are shown as \xNN. */
static void print_label(FILE *to, const char *name, const char *value)
{
	auto_free char *shown = malloc(4 * strlen(value) + 1);

	fprintf(to, "%s=\"", name);
	for (const char *at = shown ? plain_format(shown, 4 * strlen(value) + 1, value) : ""; *at;
		at++) {
		if (*at == '"' || *at == '\\')
			fputc('\\', to);
		fputc(*at, to);
	}
	fputc('"', to);
}

/* `labels` are names and values in turn; a name that is NULL ends them. */
static void sample(const struct view *view, const char *const labels[], double value)
{
	fputs(view->metric, view->to);
	for (int i = 0; labels[i]; i += 2) {
		fputc(i ? ',' : '{', view->to);
		print_label(view->to, labels[i], labels[i + 1]);
	}
	fprintf(view->to, "%s %.15g\n", labels[0] ? "}" : "", value);
}

#define LABELS(...) ((const char *const[]){ __VA_ARGS__ __VA_OPT__(, ) NULL })

static void show_up(const struct view *view)
{
	sample(view, LABELS(), 1);
}

static void show_quorate(const struct view *view)
{
	sample(view, LABELS(), view->picture->quorate);
}

static void show_fencing(const struct view *view)
{
	sample(view, LABELS(), view->picture->fencing);
}

static void ignore_problem(void *data, const struct problem *problem)
{
	(void)data;
	(void)problem;
}

static void show_problems(const struct view *view)
{
	sample(view, LABELS(), problems_find(view->look, ignore_problem, NULL));
}

static void show_node_states(const struct view *view)
{
	for (int i = 0; i < view->picture->nodes; i++) {
		const struct picture_node *node = &view->picture->node[i];

		for (enum node_state state = NODE_ONLINE; state <= NODE_LOST; state++)
			sample(view,
				LABELS("node", node->name, "site", node->site, "state",
					picture_state(state)),
				node->state == state);
	}
}

static void show_fenced(const struct view *view)
{
	for (int i = 0; i < view->picture->nodes; i++)
		if (view->picture->node[i].fenced)
			sample(view, LABELS("node", view->picture->node[i].name),
				(double)view->picture->node[i].fenced);
}

static void show_fencings(const struct view *view)
{
	for (int i = 0; view->ledger && i < view->picture->nodes; i++)
		sample(view, LABELS("node", view->picture->node[i].name),
			(double)ledger_fencings(view->ledger, view->picture->node[i].name));
}

#define EACH_SERVICE(view, service)                                                                \
	for (const struct picture_service *service = (view)->picture->service;                     \
		service < (view)->picture->service + (view)->picture->services; service++)

static void show_service_up(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name, "kind", picture_kind(service)),
		service->on && !service->lost);
}

static void show_wanted(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name), service->wanted);
}

static void show_degraded(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name), service->degraded != 0);
}

static void show_places(const struct view *view)
{
	EACH_SERVICE(view, service)
	for (int i = 0; i < view->picture->nodes; i++)
		if ((service->on | service->copies) >> i & 1)
			sample(view,
				LABELS("service", service->name, "node",
					view->picture->node[i].name),
				service->on >> i & 1);
}

static void show_since(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (service->on && service->since)
		sample(view, LABELS("service", service->name), (double)service->since);
}

/* Whether each service would run after such a failure of the site or node `name`. */
static void sample_survival(const struct view *view, const struct forecast_site *site,
	enum failure failure, const char *name)
{
	for (int i = 0; i < view->picture->services; i++) {
		enum forecast_kind kind = site->result[i].kind;
		bool waits = kind == FORECAST_MOVES && forecast_needs_person(site, failure);

		/* Whether another cluster takes it with its ticket is not known here. */
		if (kind != FORECAST_NONE && kind != FORECAST_LEAVES)
			sample(view,
				LABELS("service", view->picture->service[i].name,
					failure == FAILURE_SITE ? "site" : "node", name),
				kind != FORECAST_ENDS && !waits);
	}
}

static void sample_downtime(const struct view *view, const struct forecast_site *site,
	enum failure failure, const char *name)
{
	for (int i = 0; i < view->picture->services && view->look->corosync_conf; i++) {
		long ms = forecast_downtime(site, i, failure);

		if (ms >= 0)
			sample(view,
				LABELS("service", view->picture->service[i].name,
					failure == FAILURE_SITE ? "site" : "node", name),
				(double)ms / 1000);
	}
}

typedef void forecast_sampler(const struct view *view, const struct forecast_site *site,
	enum failure failure, const char *name);

static void sample_sites(const struct view *view, forecast_sampler *sampler)
{
	for (int i = 0; i < view->look->sites; i++)
		sampler(view, &view->look->site[i], FAILURE_SITE, view->look->site[i].site);
}

static void sample_hosts(const struct view *view, forecast_sampler *sampler)
{
	for (int i = 0; i < view->picture->nodes; i++) {
		const struct forecast_site *host = look_forecast(view->look, i, FAILURE_HOST);

		if (host)
			sampler(view, host, FAILURE_HOST, view->picture->node[i].name);
	}
}

static void show_site_survival(const struct view *view)
{
	sample_sites(view, sample_survival);
}

static void show_host_survival(const struct view *view)
{
	sample_hosts(view, sample_survival);
}

static void show_site_downtime(const struct view *view)
{
	sample_sites(view, sample_downtime);
}

static void show_host_downtime(const struct view *view)
{
	sample_hosts(view, sample_downtime);
}

static void show_needs_person(const struct view *view)
{
	for (int i = 0; i < view->look->sites; i++)
		sample(view, LABELS("site", view->look->site[i].site),
			forecast_needs_person(&view->look->site[i], FAILURE_SITE));
}

static void show_takeovers(const struct view *view)
{
	for (int site = 0; site < view->look->sites; site++)
		for (int i = 0; i < view->picture->services; i++) {
			const struct forecast_site *one = &view->look->site[site];

			if (one->result[i].ms >= 0)
				sample(view,
					LABELS("service", view->picture->service[i].name, "site",
						one->site),
					(double)one->result[i].ms / 1000);
		}
}

static void show_copies(const struct view *view)
{
	for (int mirror = 0; mirror < view->picture->mirrors; mirror++) {
		const struct picture_mirror *one = &view->picture->mirror[mirror];
		const struct picture_service *service = &view->picture->service[one->service];

		for (int i = 0; i < view->picture->nodes; i++) {
			char words[256];

			if (!((service->on | service->copies) >> i & 1))
				continue;
			picture_copy_problem(view->picture, mirror, i, words, sizeof(words));
			sample(view,
				LABELS("mirror", one->resource, "node",
					view->picture->node[i].name),
				!*words);
		}
	}
}

static void show_resyncs(const struct view *view)
{
	for (int i = 0; i < view->picture->mirrors; i++) {
		const char *resync = picture_resync(view->picture, i);

		if (resync)
			sample(view, LABELS("mirror", view->picture->mirror[i].resource),
				atof(resync) / 100);
	}
}

static struct ledger_service counted(const struct view *view, const struct picture_service *service)
{
	return ledger_read(view->ledger, service->name, view->now);
}

static void show_outages(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->ledger)
		sample(view, LABELS("service", service->name),
			(double)counted(view, service).outages);
}

static void show_failovers(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->ledger)
		sample(view, LABELS("service", service->name),
			(double)counted(view, service).failovers);
}

static void show_outage_seconds(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->ledger)
		sample(view, LABELS("service", service->name), counted(view, service).seconds);
}

static void show_months(const struct view *view)
{
	EACH_SERVICE(view, service)
	{
		json_t *months = ledger_months(view->ledger, service->name, view->now);
		const char *month;
		json_t *seconds;

		json_object_foreach (months, month, seconds) {
			sample(view, LABELS("service", service->name, "month", month),
				json_number_value(seconds));
		}
		json_decref(months);
	}
}

static void show_last_outage(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->ledger && counted(view, service).last >= 0)
		sample(view, LABELS("service", service->name), counted(view, service).last);
}

static const struct {
	const char *name, *type, *help;
	void (*show)(const struct view *view);
} families[] = {
	{ "relevo_cluster_up", "gauge", "Whether pacemaker answers on this node.", show_up },
	{ "relevo_cluster_quorate", "gauge", "Whether this part of the cluster has quorum.",
		show_quorate },
	{ "relevo_cluster_fencing_enabled", "gauge", "Whether the cluster fences lost nodes.",
		show_fencing },
	{ "relevo_cluster_problems", "gauge", "Problems that relevo status lists.", show_problems },
	{ "relevo_node_state", "gauge", "1 for the state that a node is in, 0 for the others.",
		show_node_states },
	{ "relevo_node_fenced_timestamp_seconds", "gauge", "When the node was last fenced.",
		show_fenced },
	{ "relevo_node_fencings_total", "counter", "Times that the node was fenced.",
		show_fencings },
	{ "relevo_service_up", "gauge", "Whether the service runs somewhere.", show_service_up },
	{ "relevo_service_wanted", "gauge", "0 if an administrator has stopped the service.",
		show_wanted },
	{ "relevo_service_degraded", "gauge",
		"Whether the service runs, but its agent has found a problem.", show_degraded },
	{ "relevo_service_node", "gauge", "1 where the service runs, 0 where a copy stands by.",
		show_places },
	{ "relevo_service_start_timestamp_seconds", "gauge",
		"Since when the service runs where it is.", show_since },
	{ "relevo_service_survives_site_loss", "gauge",
		"Whether the service would run without a person if the site were lost now, with its fence devices.",
		show_site_survival },
	{ "relevo_service_survives_host_failure", "gauge",
		"Whether the service would run if the node failed now, and its fence device answered.",
		show_host_survival },
	{ "relevo_site_loss_needs_person", "gauge",
		"Whether nothing could fence the site if it were lost with its fence devices.",
		show_needs_person },
	{ "relevo_service_site_loss_downtime_seconds", "gauge",
		"Expected time from the loss of the site until the service has started elsewhere.",
		show_site_downtime },
	{ "relevo_service_host_failure_downtime_seconds", "gauge",
		"Expected time from the failure of the node until the service has started elsewhere.",
		show_host_downtime },
	{ "relevo_service_takeover_seconds", "gauge",
		"How long the service would take to start elsewhere once the site is fenced.",
		show_takeovers },
	{ "relevo_service_outages_total", "counter", "Times that the service was down.",
		show_outages },
	{ "relevo_service_failovers_total", "counter",
		"Times that the service was down and came back on another node.", show_failovers },
	{ "relevo_service_outage_seconds_total", "counter", "How long the service was down.",
		show_outage_seconds },
	{ "relevo_service_month_outage_seconds", "gauge",
		"How long the service was down in a calendar month.", show_months },
	{ "relevo_service_last_outage_seconds", "gauge",
		"How long the last outage was that has ended.", show_last_outage },
	{ "relevo_mirror_copy_good", "gauge",
		"Whether the node's copy of the mirror could take over.", show_copies },
	{ "relevo_mirror_resync_ratio", "gauge", "How much of the mirror is synchronised.",
		show_resyncs },
};

static void print_head(size_t metric, FILE *to)
{
	fprintf(to, "# HELP %s %s\n# TYPE %s %s\n", families[metric].name, families[metric].help,
		families[metric].name, families[metric].type);
}

/* A metric without a sample is left out. */
void metrics_text(const struct look *look, const json_t *ledger, long long now, FILE *to)
{
	for (size_t i = 0; i < ARRAY_SIZE(families); i++) {
		auto_free char *text = NULL;
		size_t size = 0;
		struct view view = { look, &look->picture, ledger, now, families[i].name,
			open_memstream(&text, &size) };

		if (!view.to)
			continue;
		families[i].show(&view);
		if (fclose(view.to) != 0 || !size)
			continue;
		print_head(i, to);
		fputs(text, to);
	}
}

void metrics_text_down(FILE *to)
{
	print_head(0, to);
	fprintf(to, "%s 0\n", families[0].name);
}

#define METRICS_REQUEST_MAX (16 * 1024)
#define CLIENT_MS           5000  /* for a client to send its request, or to read the answer */
#define PAGE_CLIENT_MS      30000 /* for a telephone far from anywhere to read the page */

/* The last page, for who asks within so many seconds. */
#define SHARED    4
#define PAGE      STATE_DIR "/page.html"
#define PAGE_LOCK STATE_DIR "/page.lock"

static struct {
	const char *output;
	bool http;
} metrics;

static const struct param options[] = {
	{
		.name = "output",
		.letter = 'o',
		.str = &metrics.output,
		.summary =
			"Write them to this file, whole or not at all: for node_exporter's textfile "
			"collector, NAME.prom in its folder.",
	},
	{
		.name = "http",
		.flag = &metrics.http,
		.fallback = "false",
		.summary = "Answer an HTTP request that comes on standard input, as "
			   "relevo-metrics.socket has it.",
	},
	{ .more = verb_common },
};

static const char *words_of(int status)
{
	switch (status) {
	case 200:
		return "OK";
	case 404:
		return "Not Found: the page is at /, the metrics are at /metrics";
	case 405:
		return "Method Not Allowed";
	case 431:
		return "Request Header Fields Too Large";
	case 503:
		return "Service Unavailable";
	default:
		return "Bad Request";
	}
}

/* What a client wants. */
struct request {
	bool head; /* not the text itself */
	bool page; /* not the metrics */
};

/* "GET /metrics?x HTTP/1.1" */
static int parse_line(const char *line, struct request *ret)
{
	char method[16], path[256], rest[16];
	int major, fields = sscanf(line, "%15[A-Z] %255[^ ?]%*[^ ] HTTP/%d%15s", method, path,
			   &major, rest);

	if (fields < 3)
		fields = sscanf(line, "%15[A-Z] %255[^ ?] HTTP/%d%15s", method, path, &major, rest);
	if (fields < 3 || major != 1)
		return 400;
	ret->head = strcmp(method, "HEAD") == 0;
	if (!ret->head && strcmp(method, "GET") != 0)
		return 405;
	ret->page = strcmp(path, "/") == 0;
	return ret->page || strcmp(path, "/metrics") == 0 ? 200 : 404;
}

/*
 * True if the header Accept names pages, as each browser's does. All others get the metrics at "/",
 * too, where they were up to 0.16.
 */
static bool wants_page(const char *text, const char *end)
{
	static const char name[] = "accept:";

	while ((text = memchr(text, '\n', (size_t)(end - text)))) {
		const char *next;

		text++;
		next = memchr(text, '\n', (size_t)(end - text));
		next = next ? next : end;
		if ((size_t)(next - text) > strlen(name) &&
			strncasecmp(text, name, strlen(name)) == 0)
			return memmem(text, (size_t)(next - text), "text/html", 9);
	}
	return false;
}

/*
 * Reads a request. 0: more of it must come; 200 for GET or HEAD of the metrics or the page, else
 * the status that refuses it. Pure.
 */
static int metrics_http_parse(const char *text, size_t size, struct request *ret)
{
	const char *end = memmem(text, size, "\r\n\r\n", 4);
	char line[512];
	size_t length;
	int status;

	*ret = (struct request){ 0 };
	if (!end)
		end = memmem(text, size, "\n\n", 2);
	if (!end)
		return size >= METRICS_REQUEST_MAX ? 431 : 0;
	length = (size_t)((const char *)memchr(text, '\n', size) - text);
	if (length >= sizeof(line) || memchr(text, '\0', length))
		return 400;
	memcpy(line, text, length);
	line[length] = '\0';
	status = parse_line(line, ret);
	ret->page = ret->page && wants_page(text, end);
	return status;
}

/* Reads a request from `fd`: its status as above, or -errno. */
static int metrics_http_read(int fd, const struct deadline *deadline, struct request *ret)
{
	char text[METRICS_REQUEST_MAX];
	size_t used = 0;
	int status = 0;

	while (status == 0) {
		struct pollfd polled = { .fd = fd, .events = POLLIN };
		int r = deadline_poll(deadline, &polled, 1);
		ssize_t part = r < 0 ? r : read(fd, text + used, sizeof(text) - used);

		if (r < 0)
			return r;
		if (part <= 0)
			return part < 0 ? -errno : -EPIPE;
		used += (size_t)part;
		status = metrics_http_parse(text, used, ret);
	}
	return status;
}

static int write_all(int fd, const char *text, size_t size, const struct deadline *deadline)
{
	while (size) {
		struct pollfd polled = { .fd = fd, .events = POLLOUT };
		int r = deadline_poll(deadline, &polled, 1);
		ssize_t part = r < 0 ? r : write(fd, text, size);

		if (r < 0)
			return r;
		if (part < 0 && errno != EAGAIN)
			return -errno;
		if (part > 0) {
			text += part;
			size -= (size_t)part;
		}
	}
	return 0;
}

/* The headers of a page, which a browser is not to keep. */
static void put_page_headers(FILE *to)
{
	time_t now = time(NULL);
	char date[64];
	struct tm tm;

	gmtime_r(&now, &tm);
	strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S GMT", &tm);
	fprintf(to,
		"Content-Type: text/html; charset=utf-8\r\nDate: %s\r\nCache-Control: no-store\r\n"
		"X-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
		"Content-Security-Policy: ",
		date);
	page_put_policy(to);
	fputs("; frame-ancestors 'none'\r\n", to);
}

/* Answers: `body` for 200, else the status' own words. 0 or -errno. */
static int metrics_http_answer(int fd, int status, const struct request *request, const char *body,
	size_t size, const struct deadline *deadline)
{
	auto_free char *text = NULL;
	size_t length = 0;
	char words[128];
	FILE *to = open_memstream(&text, &length);
	int r;

	if (!to)
		return -ENOMEM;
	if (status != 200) {
		size = (size_t)snprintf(words, sizeof(words), "%s\n", words_of(status));
		body = words;
	}
	fprintf(to, "HTTP/1.1 %d %.*s\r\n", status, (int)strcspn(words_of(status), ":"),
		words_of(status));
	if (status == 200 && request->page)
		put_page_headers(to);
	else
		fputs("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n", to);
	fprintf(to, "Content-Length: %zu\r\n%sConnection: close\r\n\r\n", size,
		status == 405 ? "Allow: GET, HEAD\r\n" : "");
	if (fclose(to) != 0)
		return -ENOMEM;
	/* A client that stops reading must not hold this process. */
	fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
	r = write_all(fd, text, length, deadline);
	if (r == 0 && !request->head)
		r = write_all(fd, body, size, deadline);
	shutdown(fd, SHUT_WR);
	return r;
}

/* Prints the metrics. 0, or -errno if the cluster did not answer. */
static int collect(FILE *to, const struct deadline *deadline)
{
	struct look look;
	char why[REASON_MAX];
	long long now = time(NULL);
	int r = look_take(&look, deadline, why);

	if (r == 0) {
		json_t *ledger = ledger_file_update(&look.picture, now, deadline);

		metrics_text(&look, ledger, now, to);
		json_decref(ledger);
	} else {
		metrics_text_down(to);
		verb_refuse(0, NULL, "%s", why);
	}
	look_free(&look);
	return r;
}

/* Prints the page of a new look, which counts outages as the metrics do. */
static void look_for_page(const char *before, const struct deadline *deadline, FILE *to)
{
	struct look look;
	char why[REASON_MAX];
	long long now = time(NULL);

	if (look_take(&look, deadline, why) == 0) {
		json_t *ledger = ledger_file_update(&look.picture, now, deadline);

		page_print(&look, ledger, now, to);
		json_decref(ledger);
	} else {
		page_print_down(&look, why, before, deadline, to);
		verb_refuse(0, NULL, "%s", why);
	}
	look_free(&look);
}

/* True if another request has looked just now. */
static bool is_fresh(void)
{
	struct stat status;
	long long age = stat(PAGE, &status) < 0 ? -1 : time(NULL) - status.st_mtim.tv_sec;

	return age >= 0 && age < SHARED;
}

/*
 * The page, as text for free(), or NULL. However many ask, there is one look at a time, and all who
 * came meanwhile have its page.
 */
static char *share_page(const struct deadline *deadline, size_t *ret_size)
{
	int r = state_make_folder();
	auto_close int locked = r < 0 ? r : file_lock(PAGE_LOCK, deadline);
	char *before = file_text(PAGE, PAGE_MOST, ret_size), *text = NULL;
	struct deadline mine = deadline_in(verb_wanted.timeout);
	FILE *to;

	if (before && (locked == -ETIMEDOUT || is_fresh()))
		return before;
	to = open_memstream(&text, ret_size);
	if (to)
		look_for_page(before, &mine, to);
	free(before);
	if (!to || fclose(to) != 0)
		return NULL;
	if (locked >= 0)
		file_write(PAGE, text, *ret_size, 0600);
	return text;
}

/* Reads the request first: who asks for something else costs the cluster nothing. */
static enum verb_code answer(const struct deadline *deadline)
{
	struct deadline client = deadline_slice(deadline, CLIENT_MS);
	auto_free char *text = NULL;
	size_t size = 0;
	struct request request;
	int status = metrics_http_read(STDIN_FILENO, &client, &request), r;

	signal(SIGPIPE, SIG_IGN);
	if (status == 200 && request.page) {
		text = share_page(deadline, &size);
		status = text ? 200 : 503;
	} else if (status == 200) {
		FILE *to = open_memstream(&text, &size);

		if (to)
			collect(to, deadline);
		if (!to || fclose(to) != 0)
			status = 503;
	}
	if (status < 0)
		return verb_refuse(-status, NULL, "no HTTP request came");
	client = deadline_in(request.page ? PAGE_CLIENT_MS : CLIENT_MS);
	r = metrics_http_answer(STDOUT_FILENO, status, &request, text, size, &client);
	return r < 0 ? VERB_FOUND : VERB_DONE;
}

static enum verb_code run(char *const operands[], const struct deadline *deadline)
{
	auto_free char *text = NULL;
	size_t size = 0;
	FILE *to;
	int r;

	(void)operands;
	if (metrics.http)
		return answer(deadline);
	to = open_memstream(&text, &size);
	r = to ? collect(to, deadline) : -ENOMEM;
	if (!to || fclose(to) != 0)
		return verb_refuse(ENOMEM, NULL, "cannot make the metrics");
	if (!metrics.output)
		fwrite(text, 1, size, stdout);
	else if (status_save(metrics.output, text, size) != VERB_DONE)
		return VERB_REFUSED;
	if (r == -ENOENT || r == -ENOTCONN)
		return VERB_REFUSED;
	return r < 0 ? VERB_FOUND : VERB_DONE;
}

const struct verb verb_metrics = {
	.name = "metrics",
	.operands = "",
	.summary = "Print the cluster's state for Prometheus",
	.text = "Each node answers for the whole cluster. Outages and fencings are counted from look to "
		"look, in /var/lib/relevo/metrics.json; relevo status shows those of this month and "
		"the last. If the cluster does not answer, relevo_cluster_up is 0 and the other "
		"metrics are missing. Over HTTP a browser gets the page of relevo status --html.",
	.options = options,
	.run = run,
};
