// SPDX-License-Identifier: GPL-2.0-or-later
/* problem: passes each problem to the finder's taker. */
#include "health/problem.h"

#include "cli/common.h"
#include "cli/quote.h"

struct problem_subject about_cluster(void)
{
	return (struct problem_subject){ .about = "" };
}

struct problem_subject about_node(const struct finder *finder, const char *name)
{
	int node = cluster_node_number(&finder->query->cluster, name);

	return (struct problem_subject){ .about = name, .nodes = node_set_of(node) };
}

struct problem_subject about_resource(const char *name)
{
	return (struct problem_subject){ .about = name, .resource = name };
}

struct problem_subject about_resource_on(const char *name, node_set nodes)
{
	return (struct problem_subject){ .about = name, .nodes = nodes, .resource = name };
}

struct problem_subject about_failure(const struct finder *finder, const struct forecast_site *site)
{
	if (site->host)
		return about_node(finder, site->host);
	return (struct problem_subject){ .about = site->site,
		.nodes = cluster_site_nodes(&finder->query->cluster, site->site) };
}

void problems_keep(void *data, const struct problem *problem)
{
	struct problems *all = data;
	struct problem copy = *problem;

	copy.about = arena_printf("%s", problem->about);
	copy.text = arena_printf("%s", problem->text);
	copy.advice = arena_printf("%s", problem->advice);
	arena_append(all->each, all->count, copy);
}

void set_advice(struct finder *finder, const char *advice, ...)
{
	va_list args;

	finder->advice = advice;
	va_start(args, advice);
	finder->command = shell_line(args);
	va_end(args);
}

void report_problem(struct finder *finder, enum problem_code code, struct problem_subject subject,
	const char *format, ...)
{
	char text[PROBLEM_MAX];
	const struct problem problem = {
		.code = code,
		.about = subject.about,
		.nodes = subject.nodes,
		.resource = subject.resource,
		.text = text,
		.advice = finder->advice ? finder->advice : "",
		.command = finder->command ? finder->command : "",
		.kind = format,
	};
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	finder->take(finder->data, &problem);
	finder->count++;
	finder->command = NULL;
	finder->advice = NULL;
}
