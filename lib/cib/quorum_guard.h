/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How soon relevo-tiebreak ends a Corosync whose quorum is stale. cluster_timeouts() adds these
 * times to Pacemaker's wait for the watchdog.
 */
#ifndef RELEVO_QUORUM_GUARD_H
#define RELEVO_QUORUM_GUARD_H

#include <stdbool.h>

/* The Corosync process group of the daemons that keep these times. The number is its version. */
#define GUARD_GROUP "relevo-tiebreak-1"

/* With too few votes. It is longer than a merge of memberships. */
#define GUARD_LOST_MS 2000

/* Until systemd has replaced a daemon that hangs: WatchdogSec and RestartSec of its unit. */
#define GUARD_RESTART_MS 2100

#define GUARD_POLL_MS 250

/* A new daemon gives Corosync this long to answer. */
#define GUARD_FIRST_ANSWER_MS 500

/* The most that polling and one restart add. */
#define GUARD_DELAY_MS (GUARD_POLL_MS + GUARD_RESTART_MS + GUARD_FIRST_ANSWER_MS)

/* Pure: true if corosync.conf lets a device or a tie breaker choose among three or more nodes. */
bool guard_can_be_contested(const char *conf);

/* Pure: the time for a partition that needs this choice, from the device's sync_timeout. */
long guard_contested_ms(const char *conf, long sync_ms);

enum device_vote {
	DEVICE_VOTE_UNKNOWN,
	DEVICE_VOTE_HELD,
	DEVICE_VOTE_REFUSED,
};

/* Pure: reads the output of corosync-qdevice-tool -sv. Only ffsplit gives a known result. */
enum device_vote guard_parse_device_vote(const char *status);

/* Pure: true if the output of corosync-cpgtool -d , has this node in GUARD_GROUP. */
bool guard_runs_on(const char *groups, long node_id);

#endif
