// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * log_timeline: follows the state of each node and resource through the records. Every host logs a
 * change of the membership, a fencing and an attribute, so only a change of state is an event.
 */
#include "verbs/log/log_timeline.h"

#include "base/key_table.h"
#include "cli/common.h"
#include "cli/format.h"
#include "drbd/replica_codes.h"

/* Two hosts log the same thing within this many ms, also if their clocks differ a little. */
#define SAME_MS 5000

/* Pacemaker starts within this many ms after Corosync, also with the delay of sbd. */
#define BOOT_MS 600000

/* A failure is recovered from within this many ms, or not at all. */
#define RECOVERY_MS 900000

/* What is known of a node, a resource, a DRBD resource, a host's fault, a process or a message. */
struct tracked {
	char type; /* 'n', 'r', 'd', 'h', 'p' or 'm' */
	const char *name;
	long long lost;     /* node: since when; resource: when its node was lost */
	long long returned; /* node: when it was last back */
	long long failed;   /* resource: when its last action failed, until it is recovered */
	const char *from;   /* resource: that node */
	const char *source; /* resource: the node that a live migration has left */
	bool leaves, lacks_quorum;        /* node: it is shutting down; it has lost quorum */
	struct words degraded;            /* DRBD resource: the nodes that report a problem */
	const char *condition;            /* DRBD resource: the last that was reported, or NULL */
	const struct log_record *command; /* process, fault, message: its last record */
	const struct log_record *echo;    /* message: the last record of another host than that */
	struct log_event *event;          /* process: of that command, until it has ended */
	struct tracked *next;             /* DRBD resource */
};

struct timeline {
	const xmlNode *cib;
	const struct log_record *first, *end;
	struct tracked **tracked, *drbd_resources;
	int count;
	struct key_table *by_name;
	struct log_event *events, **last;
};

static struct tracked *track(struct timeline *timeline, char type, const char *name)
{
	struct tracked *one;

	key_table_each (i, timeline->by_name, name, timeline->count) {
		/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): `i` is never negative */
		one = timeline->tracked[i];
		if (one->type == type && strcmp(one->name, name) == 0)
			return one;
	}
	one = arena_alloc(sizeof(*one));
	*one = (struct tracked){ .type = type, .name = name, .next = timeline->drbd_resources };
	if (type == 'd')
		timeline->drbd_resources = one;
	key_table_add(timeline->by_name, name, timeline->count);
	arena_append(timeline->tracked, timeline->count, one);
	return one;
}

__attribute__((format(printf, 5, 6))) static struct log_event *add_event(struct timeline *timeline,
	const struct log_record *record, const char *kind, const char *subject, const char *format,
	...)
{
	struct log_event *event = arena_alloc(sizeof(*event));
	va_list args;

	va_start(args, format);
	*event = (struct log_event){ .ms = record->ms,
		.kind = kind,
		.subject = subject,
		.node = record->node,
		.text = arena_vprintf(format, args),
		.duration = -1 };
	va_end(args);
	*timeline->last = event;
	timeline->last = &event->next;
	return event;
}

static const char *format_duration(long long ms)
{
	return format_age((ms + 500) / 1000);
}

/* True if the record's host has logged this at about the same time. */
static bool is_beside(
	const struct timeline *timeline, const struct log_record *record, enum record_kind kind)
{
	const struct log_record *at = record;

	while (at > timeline->first && record->ms - at[-1].ms < SAME_MS)
		at--;
	for (; at < timeline->end && at->ms - record->ms < SAME_MS; at++)
		if (at->kind == kind && at->host == record->host)
			return true;
	return false;
}

/* True if another host has just logged the same. */
static bool is_repeated(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *message = track(timeline, 'm',
		arena_printf(
			"%d %s %s %s", record->kind, record->node, record->resource, record->text));

	if (message->command && message->command->host != record->host)
		message->echo = message->command;
	message->command = record;
	return message->echo && record->ms - message->echo->ms < SAME_MS;
}

static void remove_word(struct words *list, const char *word)
{
	for (int i = 0; i < list->count; i++)
		if (strcmp(list->word[i], word) == 0)
			list->word[i--] = list->word[--list->count];
}

/* A node that is cut off sees all others leave, and its quorum tells that story. */
static void follow_loss(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *node = track(timeline, 'n', record->node);

	if (node->lost || track(timeline, 'n', record->host)->lacks_quorum ||
		is_beside(timeline, record, RECORD_QUORUM_LOST))
		return;
	node->lost = record->ms;
	if (node->leaves)
		add_event(timeline, record, "node-left", "", "was shut down");
	else
		add_event(timeline, record, "node-lost", "", "is lost");
	for (struct tracked *one = timeline->drbd_resources; one; one = one->next)
		remove_word(&one->degraded, record->node); /* Pacemaker drops its attributes */
}

static void follow_return(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *node = track(timeline, 'n', record->node);

	if (!node->lost)
		return;
	add_event(timeline, record, "node-back", "", "is back after %s",
		format_duration(record->ms - node->lost))
		->duration = record->ms - node->lost;
	node->lost = 0;
	node->returned = record->ms;
	node->leaves = node->lacks_quorum = false;
}

/* After a power failure of all nodes, this is all that the logs have. */
static void follow_start_of_node(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *node = track(timeline, 'n', record->node);

	if (!node->lost && record->ms - node->returned > BOOT_MS)
		add_event(timeline, record, "node-start", "", "has started Pacemaker");
	node->leaves = node->leaves && node->lost;
}

static void follow_quorum(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *node = track(timeline, 'n', record->node);
	bool is_lost = record->kind == RECORD_QUORUM_LOST;

	if (is_lost && !node->lacks_quorum)
		add_event(timeline, record, "quorum-lost", "", "has lost quorum");
	else if (!is_lost && node->lacks_quorum && !node->lost)
		add_event(timeline, record, "quorum-back", "", "has quorum again");
	node->lacks_quorum = is_lost;
}

static void follow_fencing(struct timeline *timeline, const struct log_record *record)
{
	if (is_repeated(timeline, record))
		return;
	if (record->kind == RECORD_FENCED)
		add_event(timeline, record, "fenced", "", "was fenced by %s (%s)", record->text,
			record->word);
	else
		add_event(timeline, record, "fencing-failed", "", "could not be fenced: %s",
			record->text);
}

static void follow_plan(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *resource = track(timeline, 'r', record->resource);
	const struct tracked *node = track(timeline, 'n', record->node);

	if (node->lost && !node->leaves && !resource->lost) {
		resource->lost = node->lost;
		resource->from = record->node;
	}
}

/* Fence devices and clones start and stop with their nodes. A removed one is known by its name. */
static bool is_background(const struct timeline *timeline, const char *id)
{
	const xmlNode *primitive = timeline->cib ? cib_find_primitive(timeline->cib, id) : NULL;
	const char *last = strrchr(id, '-');

	if (primitive)
		return cib_clone(primitive) || cib_is_agent(primitive, fence_agents);
	return strncmp(id, "fence-", 6) == 0 ||
	       (last && (strcmp(last, "-mirror") == 0 || strcmp(last, "-balancer") == 0));
}

static bool is_recovering(const struct tracked *resource, const struct log_record *record)
{
	return resource->failed && record->ms - resource->failed < RECOVERY_MS;
}

static void follow_start(
	struct timeline *timeline, const struct log_record *record, struct tracked *resource)
{
	long long duration = record->ms - (resource->from ? resource->lost : resource->failed);
	const char *id = record->resource, *node = record->node;

	if (resource->from && strcmp(resource->from, node) != 0)
		add_event(timeline, record, "failover", id,
			"failed over from %s to %s, %s after the loss", resource->from, node,
			format_duration(duration))
			->duration = duration;
	else if (resource->from || is_recovering(resource, record))
		add_event(timeline, record, "recovery", id, "was restarted on %s, %s after %s",
			node, format_duration(duration),
			resource->from ? "the loss" : "its failure")
			->duration = duration;
	else
		add_event(timeline, record, "start", id, "started on %s", node);
	resource->lost = resource->failed = 0;
	resource->from = resource->source = NULL;
}

static void follow_success(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *resource = track(timeline, 'r', record->resource);
	const char *action = record->word, *id = record->resource;

	if (strcmp(action, "promote") == 0)
		add_event(timeline, record, "promotion", id, "was promoted on %s", record->node);
	if (is_background(timeline, id))
		return;
	if (strcmp(action, "start") == 0) {
		follow_start(timeline, record, resource);
	} else if (strcmp(action, "migrate_to") == 0) {
		resource->source = record->node;
	} else if (strcmp(action, "migrate_from") == 0) {
		add_event(timeline, record, "migration", id, "migrated live%s%s to %s",
			resource->source ? " from " : "", resource->source ? resource->source : "",
			record->node);
	} else if (strcmp(action, "stop") == 0) {
		/* The stop after a migration or a failure only cleans up. */
		if (!resource->source && !is_recovering(resource, record))
			add_event(timeline, record, "stop", id, "stopped on %s", record->node);
		resource->source = NULL;
	}
}

static void follow_failure(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *resource = track(timeline, 'r', record->resource);

	add_event(timeline, record, "failure", record->resource, "failed on %s: %s: %s",
		record->node, record->word, record->text);
	if (!is_recovering(resource, record))
		resource->failed = record->ms;
}

/* What an administrator calls the first of a replica's conditions. */
static const char *name_condition(const char *codes)
{
	struct replica_code code = { 0 };
	size_t position = 0;

	replica_codes_next(codes, &position, &code);
	switch (code.condition) {
	case REPLICA_SPLIT_BRAIN:
		return "has a split brain";
	case REPLICA_SUSPENDED:
		return "has its I/O suspended";
	case REPLICA_PEER_LOST:
		return "has lost its peer";
	case REPLICA_SYNC_SOURCE:
	case REPLICA_SYNC_TARGET:
		return NULL; /* the way back from another condition */
	default:
		return arena_printf("is degraded (%s)", codes + strspn(codes, "0123456789 "));
	}
}

static void follow_replica(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *drbd = track(timeline, 'd', record->resource);
	const char *condition = *record->text ? name_condition(record->text) : NULL;

	if (is_repeated(timeline, record))
		return;
	remove_word(&drbd->degraded, record->node);
	if (*record->text)
		words_add(&drbd->degraded, record->node);
	if (*record->text && !condition && !drbd->condition)
		condition = "is being resynchronised";
	if (condition && (!drbd->condition || strcmp(condition, drbd->condition) != 0)) {
		add_event(timeline, record, "degraded", record->resource, "%s on %s", condition,
			record->node);
		drbd->condition = condition;
	} else if (!drbd->degraded.count && drbd->condition) {
		/* The attribute also goes when the resource stops. */
		add_event(timeline, record, "degraded-end", record->resource,
			"no longer reports a problem");
		drbd->condition = NULL;
	}
}

/* The attributes of a replica say more than its monitor, and also when its problem ends. */
static void follow_degraded(struct timeline *timeline, const struct log_record *record)
{
	const xmlNode *primitive =
		timeline->cib ? cib_find_primitive(timeline->cib, record->resource) : NULL;
	const char *reason = strstr(record->text, " (");

	if (primitive && cib_kind(primitive) == KIND_GUEST)
		add_event(timeline, record, "degraded", record->resource, "is degraded on %s%s",
			record->node, reason ? reason : "");
}

static void follow_health(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *fault = track(timeline, 'h',
		arena_printf("%s %s %s", record->host, record->resource, record->text));

	/* The journal and the syslog daemon may both have the line. */
	if (fault->command && fault->command->kind == record->kind &&
		record->ms - fault->command->ms < SAME_MS)
		return;
	fault->command = record;
	if (record->kind == RECORD_HOST_FAULT)
		add_event(timeline, record, "host-fault", "", "has a fault: %s", record->text);
	else if (record->kind == RECORD_HOST_REPAIRED)
		add_event(timeline, record, "host-fault-end", "", "no longer has this fault: %s",
			record->text);
	else
		add_event(timeline, record, "evacuation", record->resource, "leaves %s: %s",
			record->node, record->text);
}

static void follow_command(struct timeline *timeline, const struct log_record *record)
{
	struct tracked *process =
		track(timeline, 'p', arena_printf("%s %s", record->host, record->resource));
	const char *result = strcmp(record->word, "2") == 0 ? " (refused)" : " (failed)";

	if (record->kind == RECORD_COMMAND) {
		if (process->command && record->ms - process->command->ms < SAME_MS)
			return; /* the journal and the syslog daemon both have it */
		process->command = record;
		process->event = add_event(timeline, record, "command", record->word,
			"on %s ran: %s (has not ended, or was interrupted)", record->host,
			record->text);
	} else if (process->event) {
		process->event->duration = record->ms - process->event->ms;
		process->event->text = arena_printf("on %s ran: %s%s", record->host,
			process->command->text, strcmp(record->word, "0") == 0 ? "" : result);
		process->event = NULL;
	}
}

static void follow(struct timeline *timeline, const struct log_record *record)
{
	switch (record->kind) {
	case RECORD_NODE_LOST:
		follow_loss(timeline, record);
		break;
	case RECORD_NODE_BACK:
		follow_return(timeline, record);
		break;
	case RECORD_SHUTDOWN:
		track(timeline, 'n', record->node)->leaves = true;
		break;
	case RECORD_STARTED:
		follow_start_of_node(timeline, record);
		break;
	case RECORD_QUORUM_LOST:
	case RECORD_QUORUM_GAINED:
		follow_quorum(timeline, record);
		break;
	case RECORD_FENCED:
	case RECORD_NOT_FENCED:
		follow_fencing(timeline, record);
		break;
	case RECORD_PLANNED:
		follow_plan(timeline, record);
		break;
	case RECORD_SUCCEEDED:
		follow_success(timeline, record);
		break;
	case RECORD_FAILED:
		follow_failure(timeline, record);
		break;
	case RECORD_REPLICA:
		follow_replica(timeline, record);
		break;
	case RECORD_DEGRADED:
		follow_degraded(timeline, record);
		break;
	case RECORD_HOST_FAULT:
	case RECORD_HOST_REPAIRED:
	case RECORD_HOST_GIVES_UP:
		follow_health(timeline, record);
		break;
	case RECORD_COMMAND:
	case RECORD_COMMAND_ENDS:
		follow_command(timeline, record);
		break;
	}
}

static int compare_records(const void *one, const void *other)
{
	const struct log_record *a = one, *b = other;

	if (a->ms != b->ms)
		return a->ms < b->ms ? -1 : 1;
	return a->number - b->number;
}

struct log_event *log_timeline_build(struct log_record records[], int count, const xmlNode *cib)
{
	struct timeline timeline = { .cib = cib, .first = records };

	if (!count)
		return NULL;
	timeline.end = records + count;
	timeline.by_name = key_table_new(count);
	timeline.last = &timeline.events;
	for (int i = 0; i < count; i++)
		records[i].number = i;
	qsort(records, (size_t)count, sizeof(*records), compare_records);
	for (int i = 0; i < count; i++)
		follow(&timeline, &records[i]);
	key_table_free(timeline.by_name);
	return timeline.events;
}
