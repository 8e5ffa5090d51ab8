// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * dashboard_history: prints the outages of the last day and of each month, and this node's last
 * drill. The drill's SVG is embedded as an image, so its content cannot affect the dashboard.
 */
#include "report/dashboard_history.h"

#include <jansson.h>

#include "base/file.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/quote.h"
#include "cluster/cluster_state.h"
#include "report/drill_report.h"
#include "report/html.h"
#include "report/outage_log.h"
#include "report/status_format.h"

#define DAY               86400
#define GROUPING_INTERVAL 120 /* seconds within which events are grouped */
#define MIN_SEGMENT       720 /* seconds on the timeline, so that a short outage is visible */
#define EVENTS_SHOWN      8   /* events of the day, and names in each */
#define REPORT_MAX        (512 << 10)

/* What happened to a service, or a node. */
enum event_kind { EVENT_OUTAGE, EVENT_DOUBT, EVENT_FENCED };

static const struct {
	const char *name, *words;
} kinds[] = {
	[EVENT_OUTAGE] = { "outage", "down for" },
	[EVENT_DOUBT] = { "doubt", "may be down since then" },
	[EVENT_FENCED] = { "fenced", "had to be fenced" },
};

struct event {
	double begin, end;
	const char *about;
	enum event_kind kind;
};

struct day {
	struct event *all;
	int count;
};

static int compare_begins(const void *one, const void *other)
{
	double apart = ((const struct event *)one)->begin - ((const struct event *)other)->begin;

	return (apart > 0) - (apart < 0);
}

/* Adds the events without a known end: a node was fenced, or lost with its services. */
static void add_instant_events(
	struct day *day, const struct cluster_state *cluster, const json_t *outage_log, double now)
{
	for (int i = 0; i < cluster->nodes; i++) {
		double when = (double)cluster->node[i].fenced;

		if (when > now - DAY)
			arena_append(day->all, day->count,
				(struct event){ when, when, cluster->node[i].name, EVENT_FENCED });
	}
	for (int i = 0; outage_log && i < cluster->services; i++) {
		double seen = outage_log_last_seen(outage_log, cluster->service[i].name);

		if (cluster->service[i].lost && !cluster->service[i].is_below)
			arena_append(day->all, day->count,
				(struct event){ seen > 0 ? seen : now, now,
					cluster->service[i].name, EVENT_DOUBT });
	}
}

/* The events of the last day, oldest first. */
static struct day read_day(
	const struct cluster_state *cluster, const json_t *outage_log, long long now)
{
	struct day day = { 0 };
	const char *name;
	json_t *entry;

	json_object_foreach (json_object_get(outage_log, "services"), name, entry) {
		json_t *recent = outage_log_recent(outage_log, name, now), *one;
		size_t i;

		json_array_foreach (recent, i, one) {
			arena_append(day.all, day.count,
				(struct event){ json_number_value(json_array_get(one, 0)),
					json_number_value(json_array_get(one, 1)), name,
					EVENT_OUTAGE });
		}
		json_decref(recent);
	}
	add_instant_events(&day, cluster, outage_log, (double)now);
	if (day.count)
		qsort(day.all, (size_t)day.count, sizeof(*day.all), compare_begins);
	return day;
}

/*
 * Prints a segment of the timeline, in seconds since the start of the day shown. Outages are also
 * taller, for readers who cannot distinguish red.
 */
static void print_segment(FILE *to, const char *kind, bool high, double from, double until)
{
	from = from < 0 ? 0 : from;
	if (until - from < MIN_SEGMENT)
		until = from + MIN_SEGMENT;
	if (until > DAY) {
		from -= until - DAY;
		until = DAY;
	}
	fprintf(to, "<rect class=\"%s\" x=\"%.0f\" width=\"%.0f\" y=\"%d\" height=\"%d\"/>", kind,
		from, until - from, high ? 0 : 3, high ? 10 : 4);
}

static void print_timeline(const struct day *day, long long began, long long now, FILE *to)
{
	double begin = (double)(now - DAY);
	int outages = 0;

	for (int i = 0; i < day->count; i++)
		outages += day->all[i].kind == EVENT_OUTAGE;
	fprintf(to,
		"<svg class=\"day\" viewBox=\"0 0 %d 10\" preserveAspectRatio=\"none\" role=\"img\" "
		"aria-label=\"%d outages in 24 hours\">",
		DAY, outages);
	print_segment(to, "unknown", false, 0, DAY);
	print_segment(to, "up", false, (double)began - begin, DAY);
	for (int i = 0; i < day->count; i++)
		if (day->all[i].kind != EVENT_FENCED)
			print_segment(to, kinds[day->all[i].kind].name, true,
				day->all[i].begin - begin, day->all[i].end - begin);
	fputs("</svg>\n<p class=\"hours\"><span>24 hours ago</span> <span>12 hours ago</span> "
	      "<span>now</span></p>\n",
		to);
}

/* Prints an event together with related events of its kind. Returns the index of the next event. */
static int print_event(const struct day *day, int first, FILE *to)
{
	const struct event *one = &day->all[first];
	double longest = 0;
	int i = first;

	html_printf(to, "<li class=\"%s\">%s ", kinds[one->kind].name,
		format_date((long long)one->begin));
	for (; i < day->count && day->all[i].kind == one->kind &&
		day->all[i].begin - one->begin <= GROUPING_INTERVAL;
		i++) {
		double seconds = day->all[i].end - day->all[i].begin;

		longest = seconds > longest ? seconds : longest;
		if (i - first < EVENTS_SHOWN)
			html_printf(to, "%s<b>%s</b>", i > first ? ", " : "", day->all[i].about);
	}
	if (i - first > EVENTS_SHOWN)
		html_printf(to, " and %d more", i - first - EVENTS_SHOWN);
	html_printf(to, " %s", kinds[one->kind].words);
	if (one->kind == EVENT_OUTAGE)
		html_printf(to, "%s %d s", i - first > 1 ? " up to" : "", (int)(longest + 0.999));
	html_printf(to, "</li>\n");
	return i;
}

static void print_day(
	const struct cluster_state *cluster, const json_t *outage_log, long long now, FILE *to)
{
	struct day day = read_day(cluster, outage_log, now);

	html_printf(to, "<h3>The last 24 hours</h3>\n");
	if (outage_log)
		print_timeline(&day, outage_log_began(outage_log), now, to);
	if (day.count)
		html_printf(to, "<ul class=\"events\">\n");
	else if (outage_log)
		html_printf(to, "<p>No outage.</p>\n");
	for (int i = 0; i < day.count;)
		i = print_event(&day, i, to);
	if (day.count)
		html_printf(to, "</ul>\n");
}

/* The service with the longest of a month's downtimes, or NULL. Also returns its seconds, or 0. */
static const char *find_longest(json_t *downtimes, double *ret_seconds)
{
	const char *name, *found = NULL;
	json_t *seconds;

	*ret_seconds = 0;
	json_object_foreach (downtimes, name, seconds)
		if (json_number_value(seconds) > *ret_seconds) {
			*ret_seconds = json_number_value(seconds);
			found = name;
		}
	return found;
}

/* Empties `downtimes`. The bar has the full width for `most` seconds. */
static void print_month(json_t *downtimes, const char *month, double most, FILE *to)
{
	struct words names = { 0 };
	double seconds, longest = 0;

	for (const char *name; (name = find_longest(downtimes, &seconds));) {
		longest = longest > 0 ? longest : seconds;
		words_add(&names, arena_printf("%s %d s", name, (int)(seconds + 0.999)));
		json_object_del(downtimes, name);
	}
	html_printf(to, "<tr><th scope=\"row\">%s</th><td>%s", month,
		names.count ? words_summarize(&names, EVENTS_SHOWN) : "none");
	if (names.count)
		fprintf(to,
			"<svg viewBox=\"0 0 100 4\" preserveAspectRatio=\"none\" aria-hidden=\"true\">"
			"<rect class=\"outage\" width=\"%.1f\" height=\"4\"/></svg>",
			100 * longest / most);
	html_printf(to, "</td></tr>\n");
}

static void print_months(const json_t *outage_log, long long now, FILE *to)
{
	json_auto_t *all = outage_log_downtimes(outage_log, now);
	char month[MONTH_MAX], first[MONTH_MAX];
	double most = 1, seconds;

	for (int back = 0; back < MONTHS; back++) {
		find_longest(json_object_get(all, month_name((double)now, back, month)), &seconds);
		most = seconds > most ? seconds : most;
	}
	month_name((double)outage_log_began(outage_log), 0, first);
	html_printf(to, "<h3>Downtime by month</h3>\n<table>\n");
	for (int back = 0; back < MONTHS; back++)
		if (strcmp(month_name((double)now, back, month), first) >= 0)
			print_month(json_object_get(all, month), month, most, to);
	html_printf(to, "</table>\n<p class=\"advice\">Counted since %s.</p>\n",
		format_date(outage_log_began(outage_log)));
}

/* The content of a file of the last drill; NULL if it cannot be read. */
static const char *read_drill_file(const char *report, const char *end, size_t *ret_size)
{
	return arena_own(
		file_text_of_others(arena_printf("%s%s", report, end), REPORT_MAX, ret_size));
}

static void print_drill(const struct cluster_state *cluster, FILE *to)
{
	size_t text_size = 0, size = 0;
	const char *path = drill_report_newest(DRILL_FOLDER, "");
	const char *text = path ? read_drill_file(path, ".txt", &text_size) : NULL;
	const char *drawn = path ? read_drill_file(path, ".svg", &size) : NULL;

	html_printf(to, "<h3>The last drill</h3>\n");
	if (path && !text) {
		html_printf(to, "<p>Its report is %s.txt, for root on this node.</p>\n", path);
		return;
	}
	if (!text) {
		html_printf(to,
			"<p>No drill has run on this node. This tests the failover of a %s, and then fails back:</p>\n"
			"<pre class=\"run\">relevo drill site %s</pre>\n",
			status_has_sites(cluster) ? "site" : "host",
			shell_word(cluster->sites ? cluster->site[0] : "NAME"));
		return;
	}
	if (drawn) {
		html_printf(to,
			"<div class=\"drill\" tabindex=\"0\"><img alt=\"Where each service was, and when clients got no response\" src=\"data:image/svg+xml;base64,");
		html_put_base64(to, drawn, size);
		html_printf(to, "\"></div>\n");
	}
	html_printf(to, "<pre>");
	html_put_lines(to, text);
	html_printf(to, "</pre>\n");
}

void dashboard_print_history(
	const struct cluster_state *cluster, const json_t *outage_log, long long now, FILE *to)
{
	html_printf(to, "<section class=\"past\">\n<h2>History</h2>\n");
	print_day(cluster, outage_log, now, to);
	if (outage_log)
		print_months(outage_log, now, to);
	else
		html_printf(to,
			"<p>Outages are counted on a node where the dashboard or the metrics are requested regularly:</p>\n"
			"<pre class=\"run\">systemctl enable --now relevo-metrics.socket</pre>\n");
	print_drill(cluster, to);
	html_printf(to, "</section>\n");
}
