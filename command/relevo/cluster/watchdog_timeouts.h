/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The timeouts of watchdog fencing. They depend on each other, and a wrong combination resets
 * healthy hosts or starts a VM twice. So join, leave and doctor take all of them from
 * watchdog_timeouts(). Pure.
 */
#ifndef RELEVO_WATCHDOG_TIMEOUTS_H
#define RELEVO_WATCHDOG_TIMEOUTS_H

#include <stdbool.h>

/* With less, a busy Pacemaker answers sbd too slowly, and the surviving host resets itself. */
#define WATCHDOG_LEAST_S 10
#define WATCHDOG_MOST_S  120

/* sbd's own default, which fence_pill writes to a new disk, too. */
#define SBD_DEFAULT_S 5

struct watchdog_timeouts {
	long watchdog_s;        /* SBD_WATCHDOG_TIMEOUT */
	long qdevice_ms;        /* quorum.device.timeout */
	long qdevice_sync_ms;   /* quorum.device.sync_timeout */
	long wait_s;            /* stonith-watchdog-timeout */
	long fencing_timeout_s; /* the least stonith-timeout */
	long start_delay_s;     /* SBD_DELAY_START */
};

/* The timeouts that go with a watchdog timeout, in the cluster of this corosync.conf. */
struct watchdog_timeouts watchdog_timeouts(long watchdog_s, const char *conf);

/* From a node's failure to the new membership: token and consensus. */
long corosync_membership_ms(const char *conf);

/* The longest time from a node's failure until the others have quorum without it. */
long failure_detection_ms(const char *conf);

/* Reads the quorum device's two timeouts from corosync.conf. False if there is no device. */
bool watchdog_read_qdevice(const char *conf, long *ret_timeout_ms, long *ret_sync_ms);

/*
 * True if quorum lets one host survive the loss of another under diskless sbd. With two_node, sbd
 * resets the survivor; two hosts without it lose quorum.
 */
bool watchdog_suits_quorum(const char *conf);

/* True for two nodes with qnetd and ffsplit: these need wait_for_all and relevo-quorumd. */
bool watchdog_needs_quorumd(const char *conf);
bool watchdog_waits_for_all(const char *conf);

/* These take corosync.conf and return it changed, as the functions of corosync_conf.h do. */

/* Sets the quorum device's timeouts, if there is one. Any sbd needs that, also with disks. */
char *watchdog_fit_qdevice(char *conf, const struct watchdog_timeouts *timeouts);

/* Adds or removes all that diskless sbd needs. */
char *watchdog_add_to_corosync(char *conf, const struct watchdog_timeouts *timeouts);
char *watchdog_remove_from_corosync(char *conf);

#endif
