/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The timeouts of Corosync, its quorum device, sbd and fencing. They depend on each other, and a
 * wrong combination resets healthy hosts or starts a VM twice. So join, leave and doctor take all
 * of them from cluster_timeouts(). Pure.
 */
#ifndef RELEVO_CLUSTER_TIMEOUTS_H
#define RELEVO_CLUSTER_TIMEOUTS_H

#include <stdbool.h>

/* With less, a busy Pacemaker answers sbd too slowly, and the surviving host resets itself. */
#define WATCHDOG_LEAST_S 10
#define WATCHDOG_MOST_S  120

/* sbd's own default, which fence_pill writes to a new disk, too. */
#define SBD_DEFAULT_S 5

/* Enough for a spanning-tree change or the failover of a switch. */
#define WAN_PAUSE_MS 4000

enum network {
	NETWORK_UNCHANGED, /* the timeouts that corosync.conf has */
	NETWORK_WAN,       /* longer ones, if they do not tolerate WAN_PAUSE_MS */
	NETWORK_LAN,       /* short ones */
};

struct totem_timeouts {
	long token_ms;        /* totem.token */
	long extra_token_ms;  /* what token_coefficient adds for these nodes */
	long consensus_ms;    /* totem.consensus */
	long ping_ms;         /* knet_ping_interval, or 0 without knet */
	long ping_timeout_ms; /* knet_ping_timeout */
	long pong_count;      /* knet_pong_count */
};

struct cluster_timeouts {
	struct totem_timeouts totem;
	bool changes_totem; /* corosync.conf does not have these values yet */
	long membership_ms; /* from a node's failure to the new membership */
	long pause_ms;      /* the longest network pause that keeps the membership */

	long watchdog_s;        /* SBD_WATCHDOG_TIMEOUT */
	long qdevice_ms;        /* quorum.device.timeout */
	long qdevice_sync_ms;   /* quorum.device.sync_timeout */
	long wait_s;            /* stonith-watchdog-timeout */
	long fencing_timeout_s; /* the least stonith-timeout */
	long start_delay_s;     /* SBD_DELAY_START */
};

/* The timeouts for a network and a watchdog timeout, in the cluster of this corosync.conf. */
struct cluster_timeouts cluster_timeouts(enum network network, long watchdog_s, const char *conf);

/* The same for watchdog fencing, with a sync_timeout that reaches least_sync_ms() if it can. */
struct cluster_timeouts diskless_timeouts(long watchdog_s, const char *conf);

/* The same with the sync_timeout that corosync.conf has, to judge a cluster as it is. */
struct cluster_timeouts configured_timeouts(long watchdog_s, const char *conf);

/* With a shorter sync_timeout, a cut can cost the majority its quorum. 0 if it cannot. */
long least_sync_ms(const char *conf);

/* The shortest watchdog timeout that allows such a sync_timeout, up to WATCHDOG_MOST_S. */
long least_watchdog_s(const char *conf);

/* From a node's failure to the new membership: token and consensus. */
long corosync_membership_ms(const char *conf);

/* The longest time from a node's failure until the others have quorum without it. */
long failure_detection_ms(const char *conf);

/* Reads the quorum device's two timeouts from corosync.conf. False if there is no device. */
bool timeouts_read_qdevice(const char *conf, long *ret_timeout_ms, long *ret_sync_ms);

/* These take corosync.conf and return it changed, as the functions of corosync_conf.h do. */

/* Sets the token, consensus and knet timeouts. */
char *timeouts_write_totem(char *conf, const struct cluster_timeouts *timeouts);

/* Sets the quorum device's timeouts, if there is one. Any sbd needs that, also with disks. */
char *timeouts_write_qdevice(char *conf, const struct cluster_timeouts *timeouts);
char *timeouts_remove_qdevice(char *conf);

#endif
