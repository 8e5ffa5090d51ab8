// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * notify_check: every node follows the events, and one sends them. It stores what it has sent in
 * the CIB, so that another node can take over without repeating a message.
 */
#include "verbs/notify/notify_check.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cli/plain.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"
#include "cluster/notifier_state.h"
#include "verbs/notify/notify_config.h"
#include "verbs/notify/notify_event.h"
#include "verbs/notify/notify_message.h"
#include "verbs/notify/notify_send.h"

#define RETRY_SECONDS 30

struct check {
	const struct notify_config *config;
	const struct cluster_query *query; /* NULL if Pacemaker does not answer */
	struct health health;
	char self[CLUSTER_NAME_MAX];
	long long now;
	bool is_isolated;    /* this node cannot speak for the cluster */
	bool is_sender;      /* of the cluster's messages */
	const char *failure; /* why a message that is due was not delivered */
};

/* What this node remembers about one channel, in /run/relevo. */
struct channel_state {
	enum channel channel;
	struct state state;
};

static long long get_number(const struct channel_state *channel, const char *key)
{
	char value[24];

	return state_get(&channel->state, key, value, sizeof(value)) ? strtoll(value, NULL, 10) : 0;
}

static void set_number(struct channel_state *channel, const char *key, long long value)
{
	state_set(&channel->state, key, value ? arena_printf("%lld", value) : NULL);
}

static const char *notice_property(const struct channel_state *channel)
{
	return arena_printf(NOTICE_SET "-%s", channel_name(channel->channel));
}

/* Stores this node's last notice in the CIB. Until that succeeds, it is tried at each run. */
static void share_notice(struct channel_state *channel)
{
	char text[NOTICE_MAX], why[REASON_MAX];
	const char *const argv[] = { "crm_attribute", "--type", "crm_config", "--set-name",
		NOTICE_SET, "--name", notice_property(channel), "--update", text, NULL };
	struct deadline deadline = deadline_in(cli_options.timeout);

	if (!state_get(&channel->state, "unshared", text, sizeof(text)))
		return;
	if (cluster_change_config(argv, &deadline, why) == 0)
		state_set(&channel->state, "unshared", NULL);
	else
		cli_report("notify", "another node may repeat the last message: %s", why);
}

static struct notice read_last_notice(const struct check *check, struct channel_state *channel)
{
	char text[NOTICE_MAX];
	struct notice own =
		notice_parse(state_get(&channel->state, "unshared", text, sizeof(text)));
	struct notice last = notice_parse(
		check->query ? cib_property(check->query->cluster.cib, notice_property(channel))
			     : NULL);

	if (own.time && own.time >= last.time)
		last = own;
	else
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
	long long reported = get_number(channel, "isolation-reported");

	if (check->is_isolated && !get_number(channel, "isolated-since"))
		set_number(channel, "isolated-since", check->now);
	if (check->is_isolated)
		return llabs(check->now - reported) >= REMINDER_SECONDS ? EVENT_QUORUM_LOST
									: EVENT_NONE;
	if (reported && !last->health.lacks_redundancy &&
		last->time < get_number(channel, "isolated-since"))
		return EVENT_QUORUM_RESTORED;
	set_number(channel, "isolation-reported", 0);
	set_number(channel, "isolated-since", 0);
	return EVENT_NONE;
}

/* Returns for how many seconds this event has been due. */
static long long track_event(
	const struct check *check, struct channel_state *channel, enum event event)
{
	if (get_number(channel, "event") != event || get_number(channel, "since") > check->now) {
		set_number(channel, "event", event);
		set_number(channel, "since", event == EVENT_NONE ? 0 : check->now);
	}
	return check->now - get_number(channel, "since");
}

static void store_notice(struct channel_state *channel, const struct notice *notice)
{
	char text[NOTICE_MAX];

	notice_format(notice, text);
	state_set(&channel->state, "unshared", text);
}

static void record_delivery(const struct check *check, struct channel_state *channel,
	enum event event, const struct notice *last)
{
	struct notice notice = { .time = check->now, .health = check->health };

	track_event(check, channel, EVENT_NONE);
	if (event == EVENT_QUORUM_LOST || event == EVENT_QUORUM_RESTORED) {
		set_number(
			channel, "isolation-reported", event == EVENT_QUORUM_LOST ? check->now : 0);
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

	set_number(channel, "failed", why ? check->now : 0);
	state_set(&channel->state, "why", why ? plain_format(line, sizeof(line), why) : NULL);
	if (why) {
		cli_error(0, NULL, "cannot send \"%s\" by %s: %s", message.subject,
			channel_name(channel->channel), why);
		return;
	}
	cli_report("notify", "sent \"%s\" by %s", message.subject, channel_name(channel->channel));
	record_delivery(check, channel, event, last);
}

static void check_channel(struct check *check, struct channel_state *channel)
{
	struct notice last = read_last_notice(check, channel);
	enum event own = find_own_event(check, channel, &last);
	enum event shared =
		check->is_isolated ? EVENT_NONE : event_find(&last, &check->health, check->now);
	enum event event = shared != EVENT_NONE ? shared : own;
	long long age = track_event(check, channel, event);
	char why[256];

	if (event == EVENT_NONE) {
		set_number(channel, "failed", 0);
		state_set(&channel->state, "why", NULL);
		if (check->is_sender && notice_follow_improvement(&last, &check->health))
			store_notice(channel, &last);
	} else if ((shared == EVENT_NONE || check->is_sender) &&
		   age >= event_delay(event, &last, &check->health) &&
		   llabs(check->now - get_number(channel, "failed")) >= RETRY_SECONDS) {
		deliver(check, channel, event, &last);
	}
	if (state_get(&channel->state, "why", why, sizeof(why)))
		check->failure = arena_printf("%s: %s", channel_name(channel->channel), why);
}

/* Tells the other nodes that this one can send, and whether a delivery is failing. */
static void publish_state(const struct check *check, int node)
{
	const struct cluster_state *cluster = &check->query->cluster;
	const char *old = history_attribute(cluster->cib, check->self, NOTIFIER_ATTRIBUTE);
	struct notifier notifier = notifier_of_node(cluster, node);
	const char *value = check->failure ? arena_printf(NOTIFIER_FAILING "%lld %s", check->now,
						     check->failure)
					   : NOTIFIER_READY;
	const char *const argv[] = { "attrd_updater", "--name", NOTIFIER_ATTRIBUTE, "--update",
		value, NULL };
	struct deadline deadline = deadline_in(cli_options.timeout);
	char why[REASON_MAX];

	/* Each change makes Pacemaker plan again, so the first reason of a failure is kept. */
	if (old && !check->failure == !notifier.failing_since)
		return;
	if (cluster_run_cibadmin(NULL, argv, &deadline, why) < 0)
		cli_report(
			"notify", "cannot set the node attribute " NOTIFIER_ATTRIBUTE ": %s", why);
}

static enum exit_code check_channels(struct check *check)
{
	int node = check->query ? cluster_node_number(&check->query->cluster, check->self) : -1;

	check->is_isolated = node < 0 || !check->query->cluster.quorate || check->query->lacks_dc;
	if (!check->is_isolated) {
		check->health = health_read(check->query);
		check->is_sender = notifier_choose(&check->query->cluster, check->now) == node;
	}
	for (int i = 0; i < CHANNELS; i++) {
		struct channel_state channel = { .channel = (enum channel)i };
		int r;

		if (!check->config->target[i])
			continue;
		state_load(
			&channel.state, arena_printf("notify-%s", channel_name(channel.channel)));
		check_channel(check, &channel);
		if (!check->is_isolated)
			share_notice(&channel);
		r = state_save_changes(&channel.state);
		if (r < 0)
			check->failure = arena_printf(
				"cannot write %s: %s", channel.state.path, strerror(-r));
	}
	if (node >= 0)
		publish_state(check, node);
	return check->failure ? EXIT_PROBLEM : EXIT_OK;
}

enum exit_code notify_check(const struct notify_config *config, const struct deadline *deadline)
{
	static struct cluster_query query;
	struct check check = { .config = config, .now = time(NULL) };
	struct deadline at_once = deadline_in(0), naming;
	auto_close int lock = state_lock("notify", &at_once);
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	int r;

	if (lock == -ETIMEDOUT)
		return EXIT_OK;
	if (lock < 0)
		return cli_error(
			-lock, "run it as root", "cannot lock '" STATE_DIR "/notify.lock'");
	r = cluster_query_run(&query, deadline, why);
	naming = deadline_in(cli_options.timeout);
	/* If Pacemaker was stopped here, the other nodes report that. */
	if (r != -ENOTCONN && r != -ENOENT) {
		check.query = r == 0 ? &query : NULL;
		cluster_own_name(check.self, &naming);
		code = check_channels(&check);
	}
	cluster_query_free(&query);
	return code;
}
