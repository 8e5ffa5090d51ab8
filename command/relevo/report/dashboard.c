// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * page: what stands around the parts of the page: its head, whether all is well, and the problems
 * with what helps. A browser runs the one script, and takes the one style, whose hashes are in the
 * page's policy; so a name that is no text after all would still do nothing.
 */
#include "report/dashboard.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/sha256.h"
#include "base/state.h"
#include "cli/plain.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "report/dashboard_history.h"
#include "report/dashboard_sites.h"
#include "report/html.h"
#include "report/problems.h"
#include "report/status_format.h"

/* Made of the files at build time. */
static const char style[] =
#include "command/relevo/report/dashboard.css.h"
	;
static const char script[] =
#include "command/relevo/report/dashboard.js.h"
	;

static void put_hash(FILE *to, const char *text)
{
	uint8_t digest[SHA256_SIZE];
	struct sha256 hash;

	sha256_begin(&hash);
	sha256_take(&hash, text, strlen(text));
	sha256_end(&hash, digest);
	fputs("'sha256-", to);
	html_put_base64(to, digest, sizeof(digest));
	fputc('\'', to);
}

void dashboard_print_policy(FILE *to)
{
	fputs("default-src 'none'; style-src ", to);
	put_hash(to, style);
	fputs("; script-src ", to);
	put_hash(to, script);
	fputs("; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'", to);
}

/* How things are, from good to bad: by a word for the style, a sign for the eye, and a colour. */
enum mood { WELL, CARE, DOWN };

static const struct {
	const char *name, *sign, *icon;
} moods[] = {
	[WELL] = { "well", "\u2714", "%3Ccircle cx='8' cy='8' r='7' fill='%2315803d'/%3E" },
	[CARE] = { "care", "\u25b2", "%3Cpath d='M8 1 15 15H1z' fill='%23b45309'/%3E" },
	[DOWN] = { "down", "\u2716", "%3Cpath d='M1 1h14v14H1z' fill='%23d62f2f'/%3E" },
};

/* The head, and the sentence that says it all. `now` is when it was seen. */
static void put_head(enum mood mood, const char *verdict, long long now, FILE *to)
{
	char time[PROBLEM_TIME_MAX], zone[16] = "";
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
	fprintf(to, "<p>Seen at <time data-at=\"%lld\">%s %s</time>", now,
		problem_time((time_t)now, time), zone);
	html_printf(to,
		" from %s <a href=\"\">Look again</a></p>\n<p id=\"stale\" role=\"alert\" hidden></p>\n",
		host.nodename);
}

static void put_end(FILE *to)
{
	fprintf(to, "<script>%s</script>\n</body>\n</html>\n", script);
}

/* The services that should run, by whether they do. */
struct sum {
	int runs, lost, down;
	const char *first; /* of those that are down */
};

static struct sum count_services(const struct cluster_state *picture)
{
	struct sum sum = { 0 };

	for (int i = 0; i < picture->services; i++) {
		const struct cluster_service *one = &picture->service[i];

		if (!one->wanted || one->away || status_is_below(picture, i))
			continue;
		if (one->lost)
			sum.lost++;
		else if (one->on)
			sum.runs++;
		else if (sum.down++ == 0)
			sum.first = one->name;
	}
	return sum;
}

/* What a person is told first. */
static enum mood judge(const struct cluster_query *look, int problems, char *verdict, size_t size)
{
	const struct cluster_state *picture = &look->picture;
	struct sum sum = count_services(picture);
	int all = sum.runs + sum.lost + sum.down, node = 0;

	while (node < picture->nodes - 1 && picture->node[node].state != NODE_LOST)
		node++;
	if (!picture->quorate)
		snprintf(verdict, size, "No quorum at this side, which runs %d of %d services",
			sum.runs, all);
	else if (sum.lost)
		snprintf(verdict, size, "%.100s is lost: %d of %d services wait until it is fenced",
			picture->node[node].name, sum.lost, all);
	else if (sum.down == 1)
		snprintf(verdict, size, "%.200s does not run", sum.first);
	else if (sum.down)
		snprintf(verdict, size, "%d of %d services do not run", sum.down, all);
	else if (problems)
		snprintf(verdict, size, "All services run, but %s",
			problems == 1 ? "something needs care" : "some things need care");
	else if (look->sites > 1)
		snprintf(verdict, size, "All is well, even if a site failed now");
	else
		snprintf(verdict, size, "All is well");
	return sum.lost || sum.down || !picture->quorate ? DOWN : problems ? CARE : WELL;
}

/* Problems that say the same of several things are told once: 200 mirrors may have one cause. */
#define ALIKE   8  /* names that are told */
#define OBVIOUS 10 /* problems that stand there; the others open by a touch */

struct told {
	char *text, *advice, *names, *commands;
	int count;
	bool differs; /* the others have other names and times in it */
};

struct list {
	struct told *told;
	int count;
};

/* Skips a number, and a name between quotes. */
static const char *skip_detail(const char *text)
{
	const char *end = *text == '\'' ? strchr(text + 1, '\'') : NULL;

	return end ? end + 1 : text + strspn(text, "0123456789");
}

static bool say_the_same(const char *text, const char *other)
{
	for (;; text++, other++) {
		text = skip_detail(text);
		other = skip_detail(other);
		if (*text != *other || !*text)
			return *text == *other;
	}
}

/* Adds a text to one that is there, if there is room in memory. */
static void append(char **text, const char *between, const char *more)
{
	char *longer;

	if (asprintf(&longer, "%s%s%s", *text ? *text : "", between, more) < 0)
		return;
	free(*text);
	*text = longer;
}

static void take_problem(void *data, const struct problem *problem)
{
	size_t size = 4 * strlen(problem->command) + 1;
	auto_free char *command = malloc(size); /* a line of its own, whatever is in its names */
	struct list *list = data;
	struct told *more;

	if (!command)
		return;
	plain_format(command, size, problem->command);
	for (struct told *one = list->told; one < list->told + list->count; one++)
		if (*problem->about && strcmp(one->advice, problem->advice) == 0 &&
			say_the_same(one->text, problem->text)) {
			one->differs = one->differs || strcmp(one->text, problem->text) != 0;
			if (one->count++ < ALIKE)
				append(&one->names, ", ", problem->about);
			if (!strstr(one->commands, command))
				append(&one->commands, "\n", command);
			return;
		}
	more = realloc(list->told, ((size_t)list->count + 1) * sizeof(*more));
	if (!more)
		return;
	list->told = more;
	more += list->count++;
	*more = (struct told){ .count = 1 };
	append(&more->text, "", problem->text);
	append(&more->advice, "", problem->advice);
	append(&more->names, "", problem->about);
	append(&more->commands, "", command);
}

static void put_sentence(const struct told *one, FILE *to)
{
	html_printf(to, "<p>");
	if (*one->names)
		html_printf(to, "<b>%s</b>", one->names);
	if (one->count > ALIKE)
		html_printf(to, " and %d more", one->count - ALIKE);
	html_printf(to, "%s%s%s</p>\n", *one->names ? ": " : "", one->text,
		one->differs ? " (this is the first; the others are alike)" : "");
}

static bool have_same_remedy(const struct told *one, const struct told *other)
{
	return strcmp(one->advice, other->advice) == 0 &&
	       strcmp(one->commands, other->commands) == 0;
}

/* Tells problems from `first` on, as long as the same helps against them; the number of the next.
 */
static int put_problem(const struct list *list, int first, FILE *to)
{
	const struct told *one = &list->told[first];
	int i = first;

	html_printf(to, "<li>");
	for (; i < list->count && have_same_remedy(one, &list->told[i]); i++)
		put_sentence(&list->told[i], to);
	if (*one->advice)
		html_printf(to, "<p class=\"advice\">%s</p>\n", one->advice);
	if (*one->commands) {
		html_printf(to, "<pre class=\"run\">");
		html_put_lines(to, one->commands);
		html_printf(to, "</pre>\n");
	}
	html_printf(to, "</li>\n");
	return i;
}

static void put_problems(const struct list *list, FILE *to)
{
	int i = 0;

	if (!list->count)
		return;
	html_printf(to, "<section class=\"problems\">\n<h2>What to do</h2>\n<ol>\n");
	while (i < list->count && i < OBVIOUS)
		i = put_problem(list, i, to);
	html_printf(to, "</ol>\n");
	if (i < list->count) {
		html_printf(to, "<details id=\"more\"><summary>%d more</summary>\n<ul>\n",
			list->count - i);
		while (i < list->count)
			i = put_problem(list, i, to);
		html_printf(to, "</ul>\n</details>\n");
	}
	html_printf(to, "</section>\n");
}

static void forget_problems(struct list *list)
{
	for (int i = 0; i < list->count; i++) {
		free(list->told[i].text);
		free(list->told[i].advice);
		free(list->told[i].names);
		free(list->told[i].commands);
	}
	free(list->told);
}

int dashboard_print(const struct cluster_query *look, const json_t *ledger, long long now, FILE *to)
{
	struct list list = { 0 };
	int count = problems_find(look, take_problem, &list);
	char verdict[256];
	enum mood mood = judge(look, count, verdict, sizeof(verdict));

	put_head(mood, verdict, now, to);
	html_printf(to, "</header>\n<main>\n");
	put_problems(&list, to);
	dashboard_print_sites(look, now, to);
	dashboard_print_history(&look->picture, ledger, now, to);
	html_printf(to, "</main>\n");
	put_end(to);
	forget_problems(&list);
	return count;
}

#define NOTHING "<main></main>"

/* What a page has between two texts, with them; NULL: it has not both. */
static char *cut_out(const char *page, const char *from, const char *until)
{
	const char *begin = page ? strstr(page, from) : NULL;
	const char *end = begin ? strstr(begin, until) : NULL;

	return end ? strndup(begin, (size_t)(end - begin) + strlen(until)) : NULL;
}

/* What can be seen without pacemaker, as text. */
static void put_rest(struct cluster_query *look, const struct deadline *deadline, FILE *to)
{
	auto_free char *rest = NULL;
	size_t size;
	FILE *part = open_memstream(&rest, &size);

	if (!part)
		return;
	status_rest(look, deadline, part);
	if (fclose(part) != 0 || !size)
		return;
	html_printf(to, "<p>What others on this node know:</p>\n<pre>");
	html_put_lines(to, rest);
	html_printf(to, "</pre>\n");
}

void dashboard_print_down(struct cluster_query *look, const char *why, const char *before,
	const struct deadline *deadline, FILE *to)
{
	auto_free char *seen = cut_out(before, "<main", "</main>"),
		       *when = cut_out(before, "<time", "</time>");
	/* Of a page that had this part already, the first time is its own. */
	auto_free char *older = cut_out(before, "<h2 id=\"before\">", "</h2>");
	bool any = seen && strcmp(seen, NOTHING) != 0;

	put_head(DOWN, "The cluster does not answer", time(NULL), to);
	html_printf(to,
		"<p><b>%s</b></p>\n<p class=\"advice\">Look from another node first: it may only be this "
		"one. This says whether pacemaker and corosync run here, and why not.</p>\n"
		"<pre class=\"run\">%s</pre>\n",
		why, "systemctl status corosync pacemaker");
	put_rest(look, deadline, to);
	if (any && older)
		fprintf(to, "%s\n", older);
	else if (any && when)
		fprintf(to, "<h2 id=\"before\">What was seen last, at %s</h2>\n", when);
	fprintf(to, "</header>\n%s\n", any ? seen : NOTHING);
	put_end(to);
}
