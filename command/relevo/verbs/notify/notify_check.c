// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * notify_check: every node follows the events. The first one sends a message and shares a notice of
 * that. If no notice of an outage appears in time, the next node sends the message.
 */
#include "verbs/notify/notify_check.h"

#include "base/parallel.h"
#include "base/state.h"
#include "cli/common.h"
#include "cli/plain.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/private_attributes.h"
#include "cluster/session.h"
#include "report/notifier_state.h"
#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_peers.h"
#include "verbs/notify/notify_send.h"

#define RETRY_SECONDS   30
#define CHANNEL_SECONDS 120 /* for a delivery and its notice */

struct check {
	const struct notify_config *config;
	const struct cluster_query *query; /* NULL if Pacemaker does not answer */
	struct health health;
	const char *self;
	long long now;
	bool is_isolated; /* this node cannot speak for the cluster */
	int rank;         /* among the senders of the cluster's messages */
};

/* The result of the process that checks one channel. */
struct outcome {
	bool is_complete;
	char failure[REASON_MAX]; /* why a message that is due was not accepted, or "" */
};

/* What this node remembers about one channel, in /run/relevo. */
struct channel_state {
	enum channel channel;
	struct state state;
	bool has_new_notice; /* from this run */
};

static void load_channel(struct channel_state *ret, enum channel channel)
{
	ret->channel = channel;
	ret->has_new_notice = false;
	state_load(&ret->state, arena_printf("notify-%s", channel_name(channel)));
}

static const char *notice_property(const struct channel_state *channel)
{
	return arena_printf(NOTICE_SET "-%s", channel_name(channel->channel));
}

/*
 * Gives this node's last notice to the others at once as a private attribute. That is lost with the
 * node, so a later run also stores the notice in the CIB, when that delays no action. In the run
 * that has sent the message, actions may have begun since the CIB was read.
 */
static void share_notice(const struct check *check, struct channel_state *channel)
{
	char text[NOTICE_MAX], why[REASON_MAX];
	const char *const argv[] = { "crm_attribute", "--type", "crm_config", "--set-name",
		NOTICE_SET, "--name", notice_property(channel), "--update", text, NULL };

	if (!state_get(&channel->state, "unshared", text, sizeof(text)))
		return;
	if (peers_share(notice_property(channel), text) &&
		(channel->has_new_notice ||
			peers_have_pending_action(&check->query->cluster, check->now)))
		return;
	if (cluster_change_config(argv, why) == 0)
		state_set(&channel->state, "unshared", NULL);
	else
		cli_report("notify", "another node may repeat the last message: %s", why);
}

/* The newest of the notices in the CIB and in the nodes' private attributes. */
static struct notice read_shared_notice(const struct check *check, const char *name)
{
	const struct cluster_state *cluster = &check->query->cluster;
	struct notice last = notice_parse(cib_property(cluster->cib, name));
	const char *values = peers_query(name);

	for (int i = 0; i < cluster->nodes; i++)
		notice_take_newer(&last,
			notice_parse(peers_find_value(values, cluster->node[i].name)), check->now);
	return last;
}

static struct notice read_last_notice(const struct check *check, struct channel_state *channel)
{
	char text[NOTICE_MAX];
	struct notice own =
		notice_parse(state_get(&channel->state, "unshared", text, sizeof(text)));
	struct notice last = check->query ? read_shared_notice(check, notice_property(channel))
					  : (struct notice){ 0 };

	if (!notice_take_newer(&last, own, check->now) && own.time != last.time)
		state_set(&channel->state, "unshared", NULL);
	if (last.health.fenced < check->config->created)
		last.health.fenced = check->config->created;
	return last;
}

/*
 * A node that has reported its lost quorum also reports the end, unless the other nodes have sent a
 * message meanwhile. Then they will report the recovery.
 */
static enum event find_own_event(
	const struct check *check, struct channel_state *channel, const struct notice *last)
{
	long long reported = state_get_number(&channel->state, "isolation-reported");

	if (check->is_isolated && !state_get_number(&channel->state, "isolated-since"))
		state_set_number(&channel->state, "isolated-since", check->now);
	if (check->is_isolated)
		return llabs(check->now - reported) >= REMINDER_SECONDS ? EVENT_QUORUM_LOST
									: EVENT_NONE;
	if (reported && !last->health.lacks_redundancy &&
		last->time < state_get_number(&channel->state, "isolated-since"))
		return EVENT_QUORUM_RESTORED;
	state_set_number(&channel->state, "isolation-reported", 0);
	state_set_number(&channel->state, "isolated-since", 0);
	return EVENT_NONE;
}

static struct pending load_pending(const struct channel_state *channel)
{
	return (struct pending){ .event = (enum event)state_get_number(&channel->state, "event"),
		.notice_time = state_get_number(&channel->state, "notice-time"),
		.since = state_get_number(&channel->state, "since"),
		.ready_since = state_get_number(&channel->state, "ready-since") };
}

static void store_pending(struct channel_state *channel, struct pending pending)
{
	state_set_number(&channel->state, "event", pending.event);
	state_set_number(&channel->state, "notice-time", pending.notice_time);
	state_set_number(&channel->state, "since", pending.since);
	state_set_number(&channel->state, "ready-since", pending.ready_since);
}

static void store_notice(struct channel_state *channel, const struct notice *notice)
{
	char text[NOTICE_MAX];

	notice_format(notice, text);
	state_set(&channel->state, "unshared", text);
	channel->has_new_notice = true;
}

static void record_delivery(const struct check *check, struct channel_state *channel,
	enum event event, const struct notice *last)
{
	struct notice notice = { .time = notice_next_time(last, check->now),
		.health = check->health };

	store_pending(channel, (struct pending){ 0 });
	if (event == EVENT_QUORUM_LOST || event == EVENT_QUORUM_RESTORED) {
		state_set_number(&channel->state, "isolation-reported",
			event == EVENT_QUORUM_LOST ? check->now : 0);
		return;
	}
	if (notice.health.fenced < last->health.fenced)
		notice.health.fenced = last->health.fenced;
	store_notice(channel, &notice);
}

static void deliver(const struct check *check, struct channel_state *channel, enum event event,
	const struct notice *last)
{
	struct message message =
		message_compose(event, check->query, last, check->self, check->now);
	const char *why = message_send(&message, check->config, channel->channel);
	char line[256];

	state_set_number(&channel->state, "failed", why ? check->now : 0);
	state_set(&channel->state, "why", why ? plain_format(line, sizeof(line), why) : NULL);
	if (why) {
		cli_error(0, NULL, "cannot send \"%s\" by %s: %s", message.subject,
			channel_name(channel->channel), why);
		return;
	}
	cli_report("notify", "sent \"%s\" by %s, and it was accepted", message.subject,
		channel_name(channel->channel));
	record_delivery(check, channel, event, last);
}

static void send_if_due(const struct check *check, struct channel_state *channel)
{
	struct notice last = read_last_notice(check, channel);
	struct pending pending = load_pending(channel);
	struct health health = check->health;
	enum event own = find_own_event(check, channel, &last);
	enum event shared =
		check->is_isolated ? EVENT_NONE : event_find(&last, &health, check->now);
	enum event event = shared != EVENT_NONE ? shared : own;
	int rank = event == shared ? check->rank : 0;
	long long failed = state_get_number(&channel->state, "failed");
	enum notify_action action;

	if (!check->is_isolated)
		state_set_number(&channel->state, "had-quorum", 1);
	else if (check->query && !check->query->cluster.quorate)
		health.has_lost_quorum = state_get_number(&channel->state, "had-quorum");
	action = pending_decide(&pending, event, &last, &health, rank, check->now);
	store_pending(channel, pending);
	if (event == EVENT_NONE) {
		state_set_number(&channel->state, "failed", 0);
		state_set(&channel->state, "why", NULL);
	}
	/* The health of an isolated node is unknown, not better. */
	if (action == NOTIFY_STORE && !check->is_isolated) {
		last.time++;
		store_notice(channel, &last);
	}
	/* Only one node retries, so that the message is sent once when the receiver returns. */
	if (action == NOTIFY_SEND &&
		(!failed || (rank == 0 && llabs(check->now - failed) >= RETRY_SECONDS)))
		deliver(check, channel, event, &last);
}

static struct {
	const struct check *check;
	enum channel channel[CHANNELS];
} jobs;

/* Each channel has a process, so that a mail server that is down does not delay the webhook. */
static void check_channel(int number, void *result)
{
	struct outcome *outcome = result;
	struct channel_state channel;
	char why[256];
	int r;

	load_channel(&channel, jobs.channel[number]);
	send_if_due(jobs.check, &channel);
	if (!jobs.check->is_isolated)
		share_notice(jobs.check, &channel);
	r = state_save_changes(&channel.state);
	if (r < 0)
		snprintf(outcome->failure, sizeof(outcome->failure), "cannot write %s: %s",
			channel.state.path, strerror(-r));
	else if (state_get(&channel.state, "why", why, sizeof(why)))
		snprintf(outcome->failure, sizeof(outcome->failure), "%s: %s",
			channel_name(channel.channel), why);
	outcome->is_complete = true;
}

/* Returns NULL, or the reason of a channel that is failing. */
static const char *check_channels(const struct check *check)
{
	struct deadline deadline = deadline_in(CHANNEL_SECONDS * 1000LL + cli_options.timeout);
	struct outcome outcomes[CHANNELS] = { 0 };
	const char *failure = NULL;
	int count = 0;

	jobs.check = check;
	for (int i = 0; i < CHANNELS; i++)
		if (check->config->target[i])
			jobs.channel[count++] = (enum channel)i;
	parallel_run(check_channel, count, outcomes, sizeof(*outcomes), &deadline);
	jobs.check = NULL;
	for (int i = 0; i < count; i++) {
		if (!outcomes[i].is_complete)
			failure = arena_printf(
				"%s: the check has not finished", channel_name(jobs.channel[i]));
		else if (*outcomes[i].failure)
			failure = arena_printf("%s", outcomes[i].failure);
	}
	return failure;
}

static enum exit_code check_cluster(struct check *check)
{
	int node = check->query ? cluster_node_number(&check->query->cluster, check->self) : -1;
	const char *failure;

	check->is_isolated = node < 0 || !check->query->cluster.quorate || check->query->lacks_dc;
	if (!check->is_isolated) {
		check->health = health_read(check->query);
		check->rank = notifier_rank(&check->query->cluster, node, check->now);
	}
	failure = check_channels(check);
	if (!check->is_isolated)
		peers_watch(&check->query->cluster, node, check->now);
	if (node >= 0)
		peers_publish_state(&check->query->cluster, node, failure, check->now);
	return failure ? EXIT_PROBLEM : EXIT_OK;
}

/* When Pacemaker starts again, the delays begin again, as after a boot. */
static void forget_pending_events(void)
{
	for (int i = 0; i < CHANNELS; i++) {
		struct channel_state channel;

		load_channel(&channel, (enum channel)i);
		store_pending(&channel, (struct pending){ 0 });
		state_set_number(&channel.state, "had-quorum", 0);
		state_save_changes(&channel.state);
	}
}

enum exit_code notify_check(const struct notify_config *config)
{
	static struct cluster_query query;
	struct check check = { .config = config, .now = time(NULL) };
	struct deadline at_once = deadline_in(0);
	auto_close int lock = state_lock("notify", &at_once);
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	int r;

	if (lock == -ETIMEDOUT)
		return EXIT_OK;
	if (lock < 0)
		return cli_error(
			-lock, "run it as root", "cannot lock '" STATE_DIR "/notify.lock'");
	r = cluster_query_with_forecasts(&query, why);
	/* If Pacemaker was stopped here, the other nodes report that. */
	if (r == -ENOTCONN || r == -ENOENT) {
		forget_pending_events();
	} else {
		check.query = r == 0 ? &query : NULL;
		check.self = session_self();
		code = check_cluster(&check);
	}
	cluster_query_free(&query);
	return code;
}
