// SPDX-License-Identifier: GPL-2.0-or-later
/* cluster_timeouts: each relation comes from the source of the program that depends on it. */
#include "cluster/fencing/cluster_timeouts.h"

#include "cib/corosync_conf.h"
#include "cib/quorum_guard.h"
#include "cli/common.h"

#define QDEVICE_TIMEOUT "quorum.device.timeout"
#define QDEVICE_SYNC    "quorum.device.sync_timeout"

#define WAN_TOKEN_MS 3000
#define LAN_TOKEN_MS 1000

#define KNET_TICK_MS    200 /* knet sends a ping only this often */
#define KNET_PONG_COUNT 2   /* Corosync's default */

/* If a neighbour entry expires during a pause, Linux asks again only once a second. */
#define ARP_RETRY_MS 1000

/* For the lowest rank, relevo-tiebreak adds two fifths to the consensus timeout, up to this. */
#define RANK_MOST_MS 2000

/* Corosync forms a membership about 1.2 s after the end of the consensus timeout. */
#define COMMIT_MS 1500

/* The longest that fence_ipmi waits for a BMC by default: login_timeout and shell_timeout. */
#define SLOW_BMC_S 8

static long larger(long one, long other)
{
	return one > other ? one : other;
}

static long read_link_number(const char *conf, int link, const char *key, long fallback)
{
	char value[256];

	corosync_conf_get_link(conf, link, key, value);
	return atol(value) > 0 ? atol(value) : fallback;
}

static long whole_token_ms(const struct totem_timeouts *totem)
{
	return totem->token_ms + totem->extra_token_ms;
}

/* knet uses a link again after one pong more than knet_pong_count (threads_rx.c). */
static long link_recovery_ms(const struct totem_timeouts *totem)
{
	long ticks = (totem->ping_ms + KNET_TICK_MS - 1) / KNET_TICK_MS;

	return (totem->pong_count + 1) * ticks * KNET_TICK_MS;
}

static bool uses_knet(const char *conf)
{
	char transport[256];

	return !corosync_conf_get(conf, "totem.transport", transport) ||
	       strcmp(transport, "knet") == 0;
}

/* The defaults are those of corosync.conf(5). The link that recovers last counts. */
static struct totem_timeouts read_totem(const char *conf)
{
	struct totem_timeouts totem = {
		.token_ms = corosync_conf_number(conf, "totem.token", 3000),
		.extra_token_ms = larger(corosync_conf_count(conf) - 2, 0) *
				  corosync_conf_number(conf, "totem.token_coefficient", 650),
	};
	long token_ms = whole_token_ms(&totem);
	unsigned links = uses_knet(conf) ? corosync_conf_links(conf) : 0;

	totem.consensus_ms = corosync_conf_number(conf, "totem.consensus", token_ms * 12 / 10);
	for (int link = 0; link < COROSYNC_LINKS; link++) {
		struct totem_timeouts own = totem;

		if (!(links >> link & 1))
			continue;
		own.pong_count = read_link_number(conf, link, "knet_pong_count", KNET_PONG_COUNT);
		own.ping_ms = read_link_number(
			conf, link, "knet_ping_interval", token_ms / own.pong_count / 2);
		own.ping_timeout_ms = read_link_number(
			conf, link, "knet_ping_timeout", token_ms / own.pong_count);
		if (link_recovery_ms(&own) > link_recovery_ms(&totem))
			totem = own;
	}
	return totem;
}

/*
 * A lost token is harmless: the membership shrinks only if the links are still down when consensus
 * times out. The token timer may have run for a fifth of its time before the pause, while an idle
 * cluster held the token. In a short pause, knet keeps the links up.
 */
static long tolerated_pause_ms(const struct totem_timeouts *totem)
{
	long token_ms = whole_token_ms(totem);
	long unnoticed_ms = token_ms / 2;

	if (totem->ping_ms && totem->ping_timeout_ms - totem->ping_ms < unnoticed_ms)
		unnoticed_ms = larger(totem->ping_timeout_ms - totem->ping_ms, 0);
	return larger(unnoticed_ms,
		token_ms * 4 / 5 + totem->consensus_ms - link_recovery_ms(totem) - ARP_RETRY_MS);
}

/* By default knet pings four times in a token timeout, and needs most of one to recover a link. */
static struct totem_timeouts derive_totem(enum network network, struct totem_timeouts totem)
{
	if (network == NETWORK_LAN) {
		totem.token_ms = LAN_TOKEN_MS;
		totem.extra_token_ms = totem.consensus_ms = totem.ping_timeout_ms = 0;
	} else {
		totem.token_ms = larger(totem.token_ms, WAN_TOKEN_MS);
	}
	totem.consensus_ms = larger(totem.consensus_ms, whole_token_ms(&totem) * 12 / 10);
	if (totem.ping_ms) {
		totem.ping_ms = KNET_TICK_MS;
		totem.ping_timeout_ms = larger(totem.ping_timeout_ms, whole_token_ms(&totem) / 2);
		totem.pong_count = KNET_PONG_COUNT;
	}
	return totem;
}

static long longest_consensus_ms(const struct totem_timeouts *totem)
{
	long rank_ms = totem->consensus_ms * 2 / 5;

	return totem->consensus_ms + (rank_ms < RANK_MOST_MS ? rank_ms : RANK_MOST_MS);
}

/*
 * From the exclusion of a host that still reaches a third node until its Corosync has ended. The
 * host forms its own membership up to one consensus timeout after the majority.
 */
static long stale_quorum_ms(const struct cluster_timeouts *timeouts, const char *conf)
{
	long limit_ms = GUARD_LOST_MS;

	if (guard_can_be_contested(conf))
		limit_ms = guard_contested_ms(conf, timeouts->qdevice_sync_ms);
	return longest_consensus_ms(&timeouts->totem) + limit_ms + GUARD_DELAY_MS;
}

/*
 * Two of three or four nodes need the device's vote too. If a cut interrupts a synchronisation
 * before the device has learnt of it, Corosync ignores the device's polls until the next
 * membership, and drops the vote after sync_timeout (votequorum.c). Two nodes have relevo-quorumd.
 */
long least_sync_ms(const char *conf)
{
	const struct totem_timeouts totem = read_totem(conf);

	if (!corosync_conf_has_qdevice(conf) || corosync_conf_count(conf) <= 2)
		return 0;
	return whole_token_ms(&totem) + longest_consensus_ms(&totem) + COMMIT_MS;
}

/* Sets the times that depend on sync_timeout. */
static void derive_waits(struct cluster_timeouts *timeouts, const char *conf)
{
	long watchdog_s = timeouts->watchdog_s;

	/* Of two hosts, one learns up to sync_timeout late that it has lost quorum. */
	timeouts->wait_s = 2 * watchdog_s;
	if (corosync_conf_count(conf) > 2)
		timeouts->wait_s = larger(timeouts->wait_s,
			watchdog_s + (stale_quorum_ms(timeouts, conf) + 999) / 1000);
	/*
	 * Before 2.1.6, Pacemaker allows all levels together 1.2 times the timeout of the device.
	 * If the device hangs for all of its time, the wait must fit into the remaining fifth.
	 */
	timeouts->fencing_timeout_s = 6 * timeouts->wait_s;
	/* A host that rejoins before the wait has ended is told that it was fenced, and stops. */
	timeouts->start_delay_s =
		(timeouts->membership_ms + timeouts->qdevice_sync_ms + 999) / 1000 + SLOW_BMC_S +
		timeouts->wait_s + 1;
}

struct cluster_timeouts cluster_timeouts(enum network network, long watchdog_s, const char *conf)
{
	const struct totem_timeouts old = read_totem(conf);
	struct cluster_timeouts timeouts = { .totem = old, .watchdog_s = watchdog_s };

	if (network == NETWORK_LAN ||
		(network == NETWORK_WAN && tolerated_pause_ms(&old) < WAN_PAUSE_MS))
		timeouts.totem = derive_totem(network, old);
	timeouts.changes_totem = memcmp(&timeouts.totem, &old, sizeof(old)) != 0;
	timeouts.membership_ms = whole_token_ms(&timeouts.totem) + timeouts.totem.consensus_ms;
	timeouts.pause_ms = tolerated_pause_ms(&timeouts.totem);
	/* sbd stops feeding the watchdog while sync_timeout is longer than the watchdog timeout. */
	timeouts.qdevice_sync_ms = watchdog_s * 800;
	/* qnetd drops a silent host after 1.2 times this, and the survivor waits sync_timeout. */
	timeouts.qdevice_ms = watchdog_s * 500;
	derive_waits(&timeouts, conf);
	return timeouts;
}

/* With disks, a longer sync_timeout would use up the margin of the poison pill's msgwait. */
struct cluster_timeouts diskless_timeouts(long watchdog_s, const char *conf)
{
	struct cluster_timeouts timeouts = cluster_timeouts(NETWORK_UNCHANGED, watchdog_s, conf);

	if (timeouts.qdevice_sync_ms < least_sync_ms(conf)) {
		timeouts.qdevice_sync_ms = watchdog_s * 1000;
		derive_waits(&timeouts, conf);
	}
	return timeouts;
}

struct cluster_timeouts configured_timeouts(long watchdog_s, const char *conf)
{
	struct cluster_timeouts timeouts = cluster_timeouts(NETWORK_UNCHANGED, watchdog_s, conf);
	long timeout_ms, sync_ms;

	/* A value that sbd distrusts is a fault of its own, which no longer wait corrects. */
	if (timeouts_read_qdevice(conf, &timeout_ms, &sync_ms) && sync_ms / 1000 <= watchdog_s) {
		timeouts.qdevice_sync_ms = sync_ms;
		derive_waits(&timeouts, conf);
	}
	return timeouts;
}

long least_watchdog_s(const char *conf)
{
	long seconds = larger(WATCHDOG_LEAST_S, (least_sync_ms(conf) + 999) / 1000);

	return seconds < WATCHDOG_MOST_S ? seconds : WATCHDOG_MOST_S;
}

long corosync_membership_ms(const char *conf)
{
	return cluster_timeouts(NETWORK_UNCHANGED, 0, conf).membership_ms;
}

bool timeouts_read_qdevice(const char *conf, long *ret_timeout_ms, long *ret_sync_ms)
{
	if (!corosync_conf_has_qdevice(conf))
		return false;
	*ret_timeout_ms = corosync_conf_number(conf, QDEVICE_TIMEOUT, 10000);
	*ret_sync_ms = corosync_conf_number(conf, QDEVICE_SYNC, 30000);
	return true;
}

long failure_detection_ms(const char *conf)
{
	long timeout_ms = 0, sync_ms;

	timeouts_read_qdevice(conf, &timeout_ms, &sync_ms);
	return larger(timeout_ms * 12 / 10, corosync_membership_ms(conf));
}

static char *set_link_number(char *conf, int link, const char *key, long number)
{
	char value[24];

	snprintf(value, sizeof(value), "%ld", number);
	return corosync_conf_set_link(conf, link, key, value);
}

char *timeouts_write_totem(char *conf, const struct cluster_timeouts *timeouts)
{
	const struct totem_timeouts *totem = &timeouts->totem;
	unsigned links = totem->ping_ms ? corosync_conf_links(conf) : 0;

	if (!timeouts->changes_totem)
		return conf;
	if (totem->token_ms != read_totem(conf).token_ms) { /* Corosync derives these again */
		conf = corosync_conf_set(conf, "totem.hold", NULL);
		conf = corosync_conf_set(conf, "totem.token_retransmit", NULL);
	}
	conf = corosync_conf_set_number(conf, "totem.token", totem->token_ms);
	if (!totem->extra_token_ms && corosync_conf_count(conf) > 2)
		conf = corosync_conf_set_number(conf, "totem.token_coefficient", 0);
	/* Without the key, consensus follows the token timeout when nodes are added. */
	if (totem->consensus_ms == whole_token_ms(totem) * 12 / 10)
		conf = corosync_conf_set(conf, "totem.consensus", NULL);
	for (int link = 0; link < COROSYNC_LINKS; link++) {
		if (!(links >> link & 1))
			continue;
		conf = set_link_number(conf, link, "knet_ping_interval", totem->ping_ms);
		conf = set_link_number(conf, link, "knet_ping_timeout", totem->ping_timeout_ms);
		conf = set_link_number(conf, link, "knet_pong_count", totem->pong_count);
	}
	return conf;
}

char *timeouts_write_qdevice(char *conf, const struct cluster_timeouts *timeouts)
{
	if (!corosync_conf_has_qdevice(conf))
		return conf;
	conf = corosync_conf_set_number(conf, QDEVICE_TIMEOUT, timeouts->qdevice_ms);
	return corosync_conf_set_number(conf, QDEVICE_SYNC, timeouts->qdevice_sync_ms);
}

char *timeouts_remove_qdevice(char *conf)
{
	conf = corosync_conf_set(conf, QDEVICE_TIMEOUT, NULL);
	return corosync_conf_set(conf, QDEVICE_SYNC, NULL);
}
