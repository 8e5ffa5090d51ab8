// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * notify_event: the health has counts and the kinds of problems, not their texts. Those change
 * while a failover or a resync proceeds, which is not news.
 */
#include "verbs/notify/notify_event.h"

#include <inttypes.h>
#include <stdint.h>

#include "base/hash.h"
#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "cluster/replica_state.h"
#include "cluster/votes.h"
#include "report/notifier_state.h"
#include "report/problems.h"

/* Each node notes the time of a fencing by its own clock. */
#define SAME_FENCING_SECONDS 10

#define CLOCK_SKEW_MAX 900 /* seconds */
#define TIMER_JITTER   1   /* two checks may seem a second less than two periods apart */

/*
 * How many seconds a message waits. With a check every 10 s, the second sender reports an outage
 * less than a minute after Pacemaker has noticed it.
 */
#define DELAY_SHORT    10  /* for the CIB to catch up */
#define DELAY_OUTAGE   20  /* for a quick failover, which then gives a single message */
#define DELAY_PROBLEM  30  /* for a problem to pass */
#define DELAY_ELECTION 60  /* for the other nodes and the DC after a boot */
#define DELAY_TAKEOVER 20  /* for each earlier sender */
#define DELAY_RECOVERY 300 /* for the problems that a returning node passes through */

/* One cause, such as a backup job that has stopped, can affect one VM after the other. */
#define SAME_KIND_SECONDS 3600

#define KIND_BITS     (KIND_WORDS * UINT64_C(64))
#define BITS_PER_KIND 3

const char *event_name(enum event event)
{
	static const char *const names[] = {
		[EVENT_NONE] = "none",
		[EVENT_FAILOVER] = "failover",
		[EVENT_REDUNDANCY_LOST] = "redundancy-lost",
		[EVENT_PROBLEM] = "problem",
		[EVENT_REDUNDANCY_RESTORED] = "redundancy-restored",
		[EVENT_RESOLVED] = "resolved",
		[EVENT_REMINDER] = "reminder",
		[EVENT_QUORUM_LOST] = "quorum-lost",
		[EVENT_QUORUM_RESTORED] = "quorum-restored",
		[EVENT_TEST] = "test",
		[EVENT_FURTHER_PROBLEM] = "problem",
	};

	return names[event];
}

bool service_is_suspended(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	for (int i = 0; i < service->mirrors; i++)
		for (int node = 0; node < cluster->nodes; node++)
			if (node_set_has(service->on, node) &&
				replica_state(cluster, service->mirror[i], node).is_suspended)
				return true;
	return false;
}

bool service_is_down(const struct cluster_state *cluster, const struct cluster_service *service)
{
	return service->wanted && !service->away && !service->is_below &&
	       !service_is_drained(cluster, service) &&
	       (!node_set_any(service->on) || service->lost || service->starting ||
		       service_is_suspended(cluster, service));
}

static void add_kind(
	struct health *health, const struct cluster_state *cluster, const struct problem *problem)
{
	const char *node = cluster_node_number(cluster, problem->about) >= 0 ? problem->about : "";
	uint64_t hash = hash_text(hash_text(HASH_START, node), problem->kind);

	for (int i = 0; i < BITS_PER_KIND; i++) {
		hash /= KIND_BITS;
		health->kinds[hash % KIND_BITS / 64] |= UINT64_C(1) << (hash % 64);
	}
}

static bool has_new_kind(const struct health *known, const struct health *health)
{
	for (int i = 0; i < KIND_WORDS; i++)
		if (health->kinds[i] & ~known->kinds[i])
			return true;
	return false;
}

bool problem_is_new(const struct health *known, const struct cluster_state *cluster,
	const struct problem *problem)
{
	struct health one = { 0 };

	add_kind(&one, cluster, problem);
	return has_new_kind(known, &one);
}

/*
 * A failed delivery is left out, or each retry that succeeds would be followed by "resolved". So is
 * a forecast that is not ready, which follows each change in a large pool.
 */
static void count_problem(
	struct health *health, const struct cluster_state *cluster, const struct problem *problem)
{
	int node = cluster_node_number(cluster, problem->about);

	if (problem->code == PROBLEM_FORECAST_PENDING)
		return;
	if (problem->code == PROBLEM_NOTIFIER && node >= 0 &&
		!notifier_of_node(cluster, node).is_stalled)
		return;
	health->problems++;
	add_kind(health, cluster, problem);
}

static bool is_degraded(const struct cluster_state *cluster, int mirror)
{
	for (int node = 0; node < cluster->nodes; node++)
		if (node_set_has(cluster_mirror_nodes(cluster, mirror), node) &&
			replica_state(cluster, mirror, node).has_problem)
			return true;
	return false;
}

struct health health_read(const struct cluster_query *query)
{
	const struct cluster_state *cluster = &query->cluster;
	struct health health = { .is_partial = query->pending_forecasts > 0 };
	struct problems problems = problems_find(query);

	for (int i = 0; i < problems.count; i++)
		count_problem(&health, cluster, &problems.each[i]);
	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];

		health.fenced = node->fenced > health.fenced ? node->fenced : health.fenced;
		health.nodes_missing += !node_set_has(cluster_members(cluster), i);
		health.is_fencing |= node->state == NODE_LOST;
		health.lacks_redundancy |= votes_lacks_device(&query->votes, node->id);
	}
	for (int i = 0; i < cluster->services; i++) {
		if (!service_is_down(cluster, &cluster->service[i]))
			continue;
		health.services_down++;
		health.down_names |= UINT64_C(1)
				     << (hash_text(HASH_START, cluster->service[i].name) % 64);
	}
	for (int i = 0; i < cluster->mirrors; i++) {
		health.lacks_redundancy |= is_degraded(cluster, i);
		health.diverged +=
			verify_record_read(cluster->mirror[i].primitive).result > VERIFY_EQUAL ||
			mirror_has_split_brain(cluster, i);
	}
	health.lacks_redundancy |= health.nodes_missing > 0;
	health.has_problems =
		health.problems > 0 || health.lacks_redundancy || health.services_down > 0;
	return health;
}

bool fencing_is_new(const struct notice *last, long long fenced)
{
	return fenced > last->health.fenced + SAME_FENCING_SECONDS;
}

/* The names show a service that fails while another one recovers. */
static bool outage_is_new(const struct notice *last, const struct health *health)
{
	return health->services_down > last->health.services_down ||
	       (health->down_names & ~last->health.down_names) != 0;
}

enum event event_find(const struct notice *last, const struct health *health, long long now)
{
	const struct health *old = &last->health;

	if (fencing_is_new(last, health->fenced))
		return EVENT_FAILOVER;
	if (health->nodes_missing > old->nodes_missing ||
		(health->lacks_redundancy && !old->lacks_redundancy))
		return EVENT_REDUNDANCY_LOST;
	if (health->has_problems && (!old->has_problems || outage_is_new(last, health) ||
					    health->diverged > old->diverged))
		return EVENT_PROBLEM;
	if (old->lacks_redundancy && !health->lacks_redundancy)
		return EVENT_REDUNDANCY_RESTORED;
	if ((old->has_problems && !health->has_problems && !health->is_partial) ||
		(old->services_down && !health->services_down))
		return EVENT_RESOLVED;
	if (has_new_kind(old, health) ||
		(health->problems > old->problems && llabs(now - last->time) >= SAME_KIND_SECONDS))
		return EVENT_FURTHER_PROBLEM;
	if (health->has_problems && llabs(now - last->time) >= REMINDER_SECONDS)
		return EVENT_REMINDER;
	return EVENT_NONE;
}

static bool lower_count(int *count, int present)
{
	bool is_lower = present < *count;

	*count = is_lower ? present : *count;
	return is_lower;
}

/* Lowers the notice's counts, so that the next rise is an event. True if the notice has changed. */
static bool follow_improvement(struct notice *last, const struct health *health)
{
	bool has_changed = (last->health.down_names & ~health->down_names) != 0;

	last->health.down_names &= health->down_names;
	if (!health->is_partial) {
		has_changed |= has_new_kind(health, &last->health);
		for (int i = 0; i < KIND_WORDS; i++)
			last->health.kinds[i] &= health->kinds[i];
		has_changed |= lower_count(&last->health.problems, health->problems);
	}
	has_changed |= lower_count(&last->health.services_down, health->services_down);
	has_changed |= lower_count(&last->health.nodes_missing, health->nodes_missing);
	has_changed |= lower_count(&last->health.diverged, health->diverged);
	return has_changed;
}

/* For how many seconds an event must be due before it is sent, so that it gives one message. */
static int event_delay(enum event event, const struct notice *last, const struct health *health)
{
	if (event == EVENT_QUORUM_LOST || event == EVENT_QUORUM_RESTORED)
		return health->has_lost_quorum ? DELAY_OUTAGE : DELAY_ELECTION;
	if (outage_is_new(last, health))
		return DELAY_OUTAGE;
	switch (event) {
	case EVENT_FAILOVER:
		/* The message should say where the services run now. */
		if (health->is_fencing || health->services_down)
			return DELAY_PROBLEM;
		return health->nodes_missing ? 0 : DELAY_SHORT;
	case EVENT_REDUNDANCY_RESTORED:
	case EVENT_RESOLVED:
		return health->has_problems ? DELAY_PROBLEM : DELAY_SHORT;
	case EVENT_FURTHER_PROBLEM:
		return health->lacks_redundancy ? DELAY_RECOVERY : DELAY_PROBLEM;
	default:
		return DELAY_PROBLEM;
	}
}

/* One failure passes through these events, and their delays must not add up. */
static bool is_failure(enum event event)
{
	return event == EVENT_FAILOVER || event == EVENT_REDUNDANCY_LOST || event == EVENT_PROBLEM;
}

static void track_event(
	struct pending *pending, enum event event, const struct notice *last, long long now)
{
	/* A node without quorum may fail to read the notice. */
	long long notice_time = event == EVENT_QUORUM_LOST ? 0 : last->time;
	bool is_same = event == pending->event || (is_failure(event) && is_failure(pending->event));

	if (!is_same || notice_time != pending->notice_time || !pending->since ||
		pending->since > now || pending->ready_since > now)
		*pending = (struct pending){ .notice_time = notice_time, .since = now };
	pending->event = event;
}

/*
 * All nodes see these alike. They may disagree on other problems, such as those of a local daemon,
 * and would then take turns in reporting "problem" and "resolved".
 */
static bool is_urgent(const struct notice *last, const struct health *health)
{
	return outage_is_new(last, health) || fencing_is_new(last, health->fenced) ||
	       health->nodes_missing > last->health.nodes_missing;
}

enum notify_action pending_decide(struct pending *pending, enum event event, struct notice *last,
	const struct health *health, int rank, long long now)
{
	track_event(pending, event, last, now);
	if ((event == EVENT_NONE || event == EVENT_FURTHER_PROBLEM) && rank == 0 &&
		follow_improvement(last, health))
		return NOTIFY_STORE;
	if (event == EVENT_NONE)
		return NOTIFY_WAIT;
	if (now - pending->since + TIMER_JITTER < event_delay(event, last, health) ||
		(rank > 0 && !is_urgent(last, health))) {
		pending->ready_since = 0;
		return NOTIFY_WAIT;
	}
	if (!pending->ready_since)
		pending->ready_since = now;
	if (now - pending->ready_since + TIMER_JITTER < (long long)rank * DELAY_TAKEOVER)
		return NOTIFY_WAIT;
	return NOTIFY_SEND;
}

static bool is_in_future(const struct notice *notice, long long now)
{
	return notice->time > now + CLOCK_SKEW_MAX;
}

long long notice_next_time(const struct notice *last, long long now)
{
	return last->time >= now && last->time < now + CLOCK_SKEW_MAX ? last->time + 1 : now;
}

bool notice_take_newer(struct notice *last, struct notice other, long long now)
{
	if (!other.time || is_in_future(&other, now) ||
		(other.time <= last->time && !is_in_future(last, now)))
		return false;
	*last = other;
	return true;
}

void notice_format(const struct notice *notice, char ret[NOTICE_MAX])
{
	const struct health *health = &notice->health;
	int used = snprintf(ret, NOTICE_MAX, "1 %lld %lld %d %d %d %d %d %" PRIx64 " %d",
		notice->time, health->fenced, health->services_down, health->nodes_missing,
		health->diverged, health->lacks_redundancy, health->has_problems,
		health->down_names, health->problems);

	for (int i = 0; i < KIND_WORDS; i++)
		used += snprintf(
			ret + used, (size_t)(NOTICE_MAX - used), " %" PRIx64, health->kinds[i]);
}

/* Older releases ignore these fields, and write notices without them. */
static void parse_later_fields(const char *text, struct health *health)
{
	char *end;

	health->down_names = strtoull(text, &end, 16);
	if (end == text && health->services_down)
		health->down_names = UINT64_MAX;
	health->problems = (int)strtol(end, &end, 10);
	for (int i = 0; i < KIND_WORDS; i++)
		health->kinds[i] = strtoull(end, &end, 16);
}

struct notice notice_parse(const char *text)
{
	long long fields[7];
	struct notice notice;

	if (!text || strncmp(text, "1 ", 2) != 0)
		return (struct notice){ 0 };
	text += 2;
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
		char *end;

		fields[i] = strtoll(text, &end, 10);
		if (end == text || fields[i] < 0 || fields[i] > 1LL << 40)
			return (struct notice){ 0 };
		text = end;
	}
	notice = (struct notice){ .time = fields[0],
		.health = { .fenced = fields[1],
			.services_down = (int)fields[2],
			.nodes_missing = (int)fields[3],
			.diverged = (int)fields[4],
			.lacks_redundancy = fields[5],
			.has_problems = fields[6] } };
	parse_later_fields(text, &notice.health);
	return notice;
}
