// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * dashboard: prints the document's head, the overall health, and the problems with their remedies.
 * The Content-Security-Policy allows only our script and style sheet, by their hashes, so markup
 * that escaped quoting could still not run.
 */
#include "report/dashboard.h"

#include <jansson.h>
#include <stdint.h>
#include <sys/utsname.h>

#include "base/digest.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "report/dashboard_history.h"
#include "report/dashboard_sites.h"
#include "report/html.h"
#include "report/problems.h"
#include "report/status_backends.h"
#include "report/status_format.h"

/* Generated from the CSS and JavaScript files at build time. */
static const char style[] =
#include "command/relevo/report/dashboard.css.h"
	;
static const char script[] =
#include "command/relevo/report/dashboard.js.h"
	;

static void print_hash(FILE *to, const char *text)
{
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;

	sha256_init(&hash);
	digest_update(&hash, text, strlen(text));
	digest_finish(&hash, digest);
	fputs("'sha256-", to);
	html_put_base64(to, digest, sizeof(digest));
	fputc('\'', to);
}

void dashboard_print_policy(FILE *to)
{
	fputs("default-src 'none'; style-src ", to);
	print_hash(to, style);
	fputs("; script-src ", to);
	print_hash(to, script);
	fputs("; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'", to);
}

/* The health levels from good to bad, each with a CSS class, a symbol and a colour. */
enum mood { WELL, CARE, DOWN };

static const struct {
	const char *name, *sign, *icon;
} moods[] = {
	[WELL] = { "well", "\u2714", "%3Ccircle cx='8' cy='8' r='7' fill='%2315803d'/%3E" },
	[CARE] = { "care", "\u25b2", "%3Cpath d='M8 1 15 15H1z' fill='%23b45309'/%3E" },
	[DOWN] = { "down", "\u2716", "%3Cpath d='M1 1h14v14H1z' fill='%23d62f2f'/%3E" },
};

/* Prints the head and the summary sentence. `now` is the time of the query. */
static void print_head(enum mood mood, const char *verdict, long long now, FILE *to)
{
	char zone[16] = "";
	time_t at = (time_t)now;
	struct utsname host;
	struct tm tm;

	uname(&host);
	if (localtime_r(&at, &tm))
		strftime(zone, sizeof(zone), "%Z", &tm);
	fputs("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
	      "<meta http-equiv=\"Content-Security-Policy\" content=\"",
		to);
	dashboard_print_policy(to);
	fputs("\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
	      "<meta name=\"color-scheme\" content=\"light dark\">\n",
		to);
	fprintf(to,
		"<link rel=\"icon\" href=\"data:image/svg+xml,%%3Csvg xmlns='http://www.w3.org/2000/svg' "
		"viewBox='0 0 16 16'%%3E%s%%3C/svg%%3E\">\n",
		moods[mood].icon);
	html_printf(to, "<title>%s %s</title>\n", moods[mood].sign, verdict);
	fprintf(to, "<style>%s</style>\n</head>\n<body>\n", style);
	html_printf(to, "<header class=\"%s\">\n<h1><span>%s</span> %s</h1>\n", moods[mood].name,
		moods[mood].sign, verdict);
	fprintf(to, "<p>Seen at <time data-at=\"%lld\">%s %s</time>", now, format_date(now), zone);
	html_printf(to,
		" from %s <a href=\"\">Refresh</a></p>\n<p id=\"stale\" role=\"alert\" hidden></p>\n",
		host.nodename);
}

static void print_end(FILE *to)
{
	fprintf(to, "<script>%s</script>\n</body>\n</html>\n", script);
}

/* The services that should run, by whether they do. */
struct sum {
	int runs, lost, down;
	const char *first; /* of those that are down */
};

static struct sum count_services(const struct cluster_state *cluster)
{
	struct sum sum = { 0 };

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *one = &cluster->service[i];

		if (!one->wanted || one->away || cluster->service[i].is_below ||
			service_is_drained(cluster, one))
			continue;
		if (one->lost)
			sum.lost++;
		else if (node_set_any(one->on))
			sum.runs++;
		else if (sum.down++ == 0)
			sum.first = one->name;
	}
	return sum;
}

/* The first load balancer that has no backend up, or NULL. */
static const char *find_without_backends(const struct cluster_query *query)
{
	for (struct balanced one = { 0 }; balanced_next(query, &one);)
		if (balanced_has_no_backend_up(&one))
			return one.name;
	return NULL;
}

/* Chooses the summary at the top of the dashboard. */
static const char *summarize_health(
	const struct cluster_query *query, int problems, enum mood *ret_mood)
{
	const struct cluster_state *cluster = &query->cluster;
	struct sum sum = count_services(cluster);
	const char *empty = find_without_backends(query);
	int all = sum.runs + sum.lost + sum.down, node = 0;

	while (node < cluster->nodes - 1 && cluster->node[node].state != NODE_LOST)
		node++;
	*ret_mood = DOWN;
	if (!cluster->quorate)
		return arena_printf(
			"No quorum in this partition, which runs %d of %d services", sum.runs, all);
	if (sum.lost)
		return arena_printf("%.100s is lost: %d of %d services wait until it is fenced",
			cluster->node[node].name, sum.lost, all);
	if (sum.down == 1)
		return arena_printf("%.200s does not run", sum.first);
	if (sum.down)
		return arena_printf("%d of %d services do not run", sum.down, all);
	if (empty)
		return arena_printf("%.200s has no backend that is up", empty);
	*ret_mood = problems ? CARE : WELL;
	if (problems)
		return arena_printf("All services run, but %s",
			problems == 1 ? "something needs attention" : "some things need attention");
	if (!status_has_sites(cluster))
		return status_site_loss_needs_person(query)
			       ? "No problems, but a host without power would need a manual failover"
			       : "No problems";
	if (status_site_loss_needs_person(query))
		return "No problems, but a lost site would need a manual failover";
	if (status_has_site_bound_service(query))
		return "No problems, but some services would stop with their site";
	return query->sites > 1 ? "No problems, and all services would survive a site failure"
				: "No problems";
}

/* Equal problems are grouped, because 200 DRBD resources may be degraded for one reason. */
#define NAMES_SHOWN    8  /* names that are listed for a group */
#define PROBLEMS_SHOWN 10 /* problems that are visible; the others are collapsed */

struct problem_group {
	const char *text, *advice, *names;
	struct words commands;
	int count;
	bool differs; /* the others differ in names and times */
};

struct list {
	struct problem_group *problem_group;
	int count;
};

/* Skips a number, and a name between quotes. */
static const char *skip_detail(const char *text)
{
	const char *end = *text == '\'' ? strchr(text + 1, '\'') : NULL;

	return end ? end + 1 : text + strspn(text, "0123456789");
}

static bool have_same_text(const char *text, const char *other)
{
	for (;; text++, other++) {
		text = skip_detail(text);
		other = skip_detail(other);
		if (*text != *other || !*text)
			return *text == *other;
	}
}

static void add_command(struct words *commands, const char *command)
{
	for (int i = 0; i < commands->count; i++)
		if (strstr(commands->word[i], command))
			return;
	words_add(commands, command);
}

static void collect_problem(struct list *list, const struct problem *problem)
{
	/* A command is a line of its own, whatever is in its names. */
	const char *command = plain_text(problem->command);
	struct problem_group group = { problem->text, problem->advice, problem->about, .count = 1 };

	for (int i = 0; i < list->count; i++) {
		struct problem_group *one = &list->problem_group[i];

		if (*problem->about && strcmp(one->advice, problem->advice) == 0 &&
			have_same_text(one->text, problem->text)) {
			one->differs = one->differs || strcmp(one->text, problem->text) != 0;
			if (one->count++ < NAMES_SHOWN)
				one->names = arena_printf("%s, %s", one->names, problem->about);
			add_command(&one->commands, command);
			return;
		}
	}
	add_command(&group.commands, command);
	arena_append(list->problem_group, list->count, group);
}

static void print_sentence(const struct problem_group *one, FILE *to)
{
	html_printf(to, "<p>");
	if (*one->names)
		html_printf(to, "<b>%s</b>", one->names);
	if (one->count > NAMES_SHOWN)
		html_printf(to, " and %d more", one->count - NAMES_SHOWN);
	html_printf(to, "%s%s%s</p>\n", *one->names ? ": " : "", one->text,
		one->differs ? " (this is the first; the others are alike)" : "");
}

static bool have_same_remedy(const struct problem_group *one, const struct problem_group *other)
{
	return strcmp(one->advice, other->advice) == 0 &&
	       strcmp(words_join(&one->commands, "\n"), words_join(&other->commands, "\n")) == 0;
}

/*
 * Prints the problems from `first` on that share a remedy. Returns the index of the next problem.
 */
static int print_problem(const struct list *list, int first, FILE *to)
{
	const struct problem_group *one = &list->problem_group[first];
	const char *commands = words_join(&one->commands, "\n");
	int i = first;

	html_printf(to, "<li>");
	for (; i < list->count && have_same_remedy(one, &list->problem_group[i]); i++)
		print_sentence(&list->problem_group[i], to);
	if (*one->advice)
		html_printf(to, "<p class=\"advice\">%s</p>\n", one->advice);
	if (*commands) {
		html_printf(to, "<pre class=\"run\">");
		html_put_lines(to, commands);
		html_printf(to, "</pre>\n");
	}
	html_printf(to, "</li>\n");
	return i;
}

static void print_problems(const struct problems *problems, FILE *to)
{
	struct list list = { 0 };
	int i = 0;

	if (!problems->count)
		return;
	for (int j = 0; j < problems->count; j++)
		collect_problem(&list, &problems->each[j]);
	html_printf(to, "<section class=\"problems\">\n<h2>What to do</h2>\n<ol>\n");
	while (i < list.count && i < PROBLEMS_SHOWN)
		i = print_problem(&list, i, to);
	html_printf(to, "</ol>\n");
	if (i < list.count) {
		html_printf(to, "<details id=\"more\"><summary>%d more</summary>\n<ul>\n",
			list.count - i);
		while (i < list.count)
			i = print_problem(&list, i, to);
		html_printf(to, "</ul>\n</details>\n");
	}
	html_printf(to, "</section>\n");
}

int dashboard_print(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to)
{
	struct problems problems = problems_find(query);
	enum mood mood;
	const char *verdict = summarize_health(query, problems.count, &mood);

	print_head(mood, verdict, now, to);
	html_printf(to, "</header>\n<main>\n");
	print_problems(&problems, to);
	dashboard_print_sites(query, now, to);
	dashboard_print_history(&query->cluster, outage_log, now, to);
	html_printf(to, "</main>\n");
	print_end(to);
	return problems.count;
}

#define NOTHING "<main></main>"

/* The part of the HTML between two markers, including them; NULL if one is missing. */
static const char *extract_section(const char *html, const char *from, const char *until)
{
	const char *begin = html ? strstr(html, from) : NULL;
	const char *end = begin ? strstr(begin, until) : NULL;

	return end ? arena_printf("%.*s%s", (int)(end - begin), begin, until) : NULL;
}

/* Prints what is known without Pacemaker. */
static void print_without_pacemaker(
	struct cluster_query *query, const struct deadline *deadline, FILE *to)
{
	struct arena_text rest;

	status_rest(query, deadline, arena_text_open(&rest));
	if (!*arena_text_close(&rest))
		return;
	html_printf(to, "<p>Reported by other daemons on this node:</p>\n<pre>");
	html_put_lines(to, rest.text);
	html_printf(to, "</pre>\n");
}

void dashboard_print_down(struct cluster_query *query, const char *why, const char *before,
	const struct deadline *deadline, FILE *to)
{
	const char *seen = extract_section(before, "<main", "</main>"),
		   *when = extract_section(before, "<time", "</time>");
	/* If the previous dashboard already had this section, keep its original time. */
	const char *older = extract_section(before, "<h2 id=\"before\">", "</h2>");
	bool any = seen && strcmp(seen, NOTHING) != 0;

	print_head(DOWN, "The cluster does not answer", time(NULL), to);
	html_printf(to,
		"<p><b>%s</b></p>\n<p class=\"advice\">Check from another node first, because only this "
		"one may be affected. This shows whether pacemaker and corosync run here, and why not.</p>\n"
		"<pre class=\"run\">%s</pre>\n",
		why, "systemctl status corosync pacemaker");
	print_without_pacemaker(query, deadline, to);
	if (any && older)
		fprintf(to, "%s\n", older);
	else if (any && when)
		fprintf(to, "<h2 id=\"before\">Last known state, at %s</h2>\n", when);
	fprintf(to, "</header>\n%s\n", any ? seen : NOTHING);
	print_end(to);
}
