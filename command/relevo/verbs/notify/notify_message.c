// SPDX-License-Identifier: GPL-2.0-or-later
/* notify_message: the problems and their remedies are those of `relevo status`. */
#include "verbs/notify/notify_message.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "report/problems.h"
#include "report/status_format.h"
#include "verbs/notify/notify_event.h"

#define PROBLEMS_SHOWN 40
#define NAMES_SHOWN    4 /* in the subject */
#define CLOCK_SLACK    2 /* seconds between the clocks of two nodes */

const char *text_replace(const char *text, char character, const char *replacement)
{
	char *replaced = arena_alloc(strlen(text) * strlen(replacement) + 1), *at = replaced;

	for (; *text; text++) {
		if (*text == character)
			at = stpcpy(at, replacement);
		else
			*at++ = *text;
	}
	return replaced;
}

__attribute__((format(printf, 2, 3))) static void add_line(FILE *to, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	fprintf(to, "%s\n", plain_text(arena_vprintf(format, args)));
	va_end(args);
}

/* Describes the fencing and what has started since. Returns the subject. */
static const char *describe_failover(
	const struct cluster_state *cluster, const struct notice *last, FILE *to)
{
	const char *names;
	long long first = 0;
	node_set fenced = { 0 };
	int started = 0;

	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];

		if (!fencing_is_new(last, node->fenced))
			continue;
		add_line(to, "%s was fenced at %s.", node->name, format_date(node->fenced));
		first = first && first < node->fenced ? first : node->fenced;
		node_set_add(&fenced, i);
	}
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];

		if (service->is_below || !node_set_any(service->on) ||
			service_is_down(cluster, service) || service->since < first - CLOCK_SLACK)
			continue;
		if (!started++)
			add_line(to, "These services were restarted:");
		add_line(to, "  %s on %s", service->name, status_node_list(cluster, service->on));
	}
	names = status_node_list(cluster, fenced);
	if (!started)
		return arena_printf("%s was fenced", names);
	return arena_printf("Failover: %s was fenced, %d service%s restarted", names, started,
		started == 1 ? "" : "s");
}

static const char *describe_lost_redundancy(const struct cluster_state *cluster, FILE *to)
{
	node_set missing = { 0 };

	add_line(to, "A node, a DRBD replica or a quorum vote is missing.");
	for (int i = 0; i < cluster->nodes; i++)
		if (!node_set_has(cluster_members(cluster), i))
			node_set_add(&missing, i);
	if (!node_set_any(missing))
		return "Redundancy is lost";
	return arena_printf("Redundancy is lost: %s %s missing", status_node_list(cluster, missing),
		node_set_count(missing) == 1 ? "is" : "are");
}

static const char *describe_isolation(const struct cluster_query *query, const char *self, FILE *to)
{
	const char *subject = query ? arena_printf("%s has no quorum", self)
				    : arena_printf("Pacemaker does not answer on %s", self);

	add_line(to, "%s. This node cannot start or recover services.", subject);
	add_line(to,
		"They may run on nodes that it does not see, or nowhere. Run relevo status on each node.");
	return subject;
}

/* Writes the first paragraph, and returns the subject. */
static const char *describe_event(
	enum event event, const struct health *health, const char *self, FILE *to)
{
	switch (event) {
	case EVENT_REDUNDANCY_RESTORED:
		add_line(to, "All nodes are members again, and all DRBD replicas are in sync.");
		return "Redundancy is restored";
	case EVENT_RESOLVED:
		add_line(to, health->has_problems ? "All services run again."
						  : "The cluster has no problems any more.");
		return health->has_problems ? "All services run again"
					    : "All problems are resolved";
	case EVENT_REMINDER:
		add_line(to, "The cluster still has problems. This message is repeated daily.");
		return "Reminder: the cluster still has problems";
	case EVENT_QUORUM_RESTORED:
		add_line(to, "%s is part of a quorate cluster again.", self);
		return arena_printf("%s has quorum again", self);
	case EVENT_TEST:
		add_line(to, "%s can send notifications.", self);
		return arena_printf("Test message from %s", self);
	default:
		add_line(to, "The cluster has a new problem.");
		return "The cluster has a problem";
	}
}

static void describe_risk(const struct cluster_state *cluster, const struct health *health,
	const struct problems *problems, FILE *to)
{
	bool lacks_backup = false;

	for (int i = 0; i < problems->count; i++)
		lacks_backup |= problems->each[i].code == PROBLEM_BACKUP;
	if (health->has_problems || health->services_down)
		fputc('\n', to);
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];
		bool is_suspended = !service->lost && service_is_suspended(cluster, service);

		if (service_is_down(cluster, service))
			add_line(to, "%s: %s%s",
				is_suspended ? "Disk I/O suspended" : "Not running", service->name,
				service_waits_for_host(cluster, service)
					? " (it has no failover, and starts when its host returns)"
					: "");
	}
	if (health->lacks_redundancy)
		add_line(to,
			"At risk: until redundancy is restored, another failure can stop services or lose data.");
	if (health->diverged)
		add_line(to, "At risk: the replicas differ, so a VM may read damaged or old data.");
	else if (lacks_backup)
		add_line(to, "At risk: a VM has no recent backup.");
	else if (health->has_problems && !health->lacks_redundancy)
		add_line(to,
			"At risk: the services named below may not run, or may not survive a failure.");
}

/* Several resources often share a remedy, which is then given once. */
static void describe_problems(const struct problems *problems, FILE *to)
{
	if (problems->count)
		fputs("\nProblems:\n", to);
	for (int i = 0; i < problems->count && i < PROBLEMS_SHOWN; i++) {
		const struct problem *one = &problems->each[i];

		add_line(to, "* %s", problem_sentence(one));
		if (*one->advice && (i == 0 || strcmp(one->advice, one[-1].advice) != 0))
			add_line(to, "  %s", one->advice);
		if (*one->command && (i == 0 || strcmp(one->command, one[-1].command) != 0))
			add_line(to, "    %s", one->command);
	}
	if (problems->count > PROBLEMS_SHOWN)
		add_line(to, "* and %d more", problems->count - PROBLEMS_SHOWN);
}

/* The list below the subject may begin with problems that were reported long ago. */
static const char *add_news(const struct cluster_state *cluster, const struct problems *problems,
	const struct notice *last, const char *subject)
{
	for (int i = 0; i < problems->count; i++)
		if (problem_is_new(&last->health, cluster, &problems->each[i]))
			return arena_printf(
				"%s: %s", subject, problem_sentence(&problems->each[i]));
	return subject;
}

/* A pager may show only the beginning of the subject, so the outage comes first. */
static const char *add_outage(
	const struct cluster_state *cluster, enum event event, const char *subject)
{
	struct words names = { 0 };

	for (int i = 0; i < cluster->services; i++)
		if (service_is_down(cluster, &cluster->service[i]))
			words_add(&names, cluster->service[i].name);
	return arena_printf("%s %s. %s", event == EVENT_QUORUM_LOST ? "Possibly down:" : "Down:",
		words_summarize(&names, NAMES_SHOWN), subject);
}

struct message message_compose(enum event event, const struct cluster_query *query,
	const struct notice *last, const char *self, long long now)
{
	const char *name = query ? cib_property(query->cluster.cib, "cluster-name") : "", *subject;
	struct health health = query ? health_read(query) : (struct health){ 0 };
	struct problems problems = query ? problems_find(query) : (struct problems){ 0 };
	bool is_outage = event != EVENT_TEST && health.services_down > 0;
	struct arena_text text;
	FILE *to = arena_text_open(&text);

	if (event == EVENT_FAILOVER && query)
		subject = describe_failover(&query->cluster, last, to);
	else if (event == EVENT_REDUNDANCY_LOST && query)
		subject = describe_lost_redundancy(&query->cluster, to);
	else if (event == EVENT_QUORUM_LOST)
		subject = describe_isolation(query, self, to);
	else
		subject = describe_event(event, &health, self, to);
	if (query && is_outage)
		subject = add_outage(&query->cluster, event, subject);
	else if (query && (event == EVENT_PROBLEM || event == EVENT_FURTHER_PROBLEM))
		subject = add_news(&query->cluster, &problems, last, subject);
	if (query && event != EVENT_TEST && event != EVENT_QUORUM_LOST)
		describe_risk(&query->cluster, &health, &problems, to);
	if (event != EVENT_TEST)
		describe_problems(&problems, to);
	fputc('\n', to);
	add_line(to, "Sent by %s. relevo status shows the present state.", self);
	return (struct message){ .event = event,
		.time = now,
		.is_outage = is_outage,
		.cluster = plain_text(name),
		.node = plain_text(self),
		.subject =
			plain_format(arena_alloc(MESSAGE_SUBJECT_MAX + 1), MESSAGE_SUBJECT_MAX + 1,
				arena_printf("[%s] %s", *name ? name : "relevo", subject)),
		.text = arena_text_close(&text) };
}
