/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Corosync counts the votes of a new membership at once, but reports a loss of quorum only after
 * the synchronisation of its services. If the excluded node is close to the one that it still
 * reaches, that node's join message aborts each synchronisation. Pacemaker and sbd then never learn
 * of the loss, while the majority counts on the watchdog. With a quorum device this happens at any
 * distance, because the synchronisation waits for the device, and each abort restarts sync_timeout.
 */
#ifndef RELEVO_STALE_QUORUM_H
#define RELEVO_STALE_QUORUM_H

#include <corosync/votequorum.h>
#include <stdbool.h>

enum quorum_standing {
	STANDING_SAFE,      /* no other partition can have quorum */
	STANDING_CONTESTED, /* it depends on a choice that may have gone to another partition */
	STANDING_LOST,      /* it has too few votes */
};

/* Pure. */
enum quorum_standing judge_standing(const struct votequorum_info *info);

/*
 * Kills a Corosync that claims quorum, is not safe and does not finish its synchronisation, if sbd
 * runs. It needs quorum_probe_start(). Returns when Corosync stops, or when `should_stop` is true.
 * It calls that function every GUARD_POLL_MS, also during a synchronisation.
 */
void stale_quorum_follow(bool (*should_stop)(void));

/* True if sbd was killed, which is how Pacemaker resets a host without quorum. */
bool is_host_resetting(void);

#endif
