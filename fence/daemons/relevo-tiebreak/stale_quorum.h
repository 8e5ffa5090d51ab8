/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Corosync counts the votes of a new membership at once, but reports a loss of quorum only after
 * the synchronisation of its services. If the excluded node is close to the one that it still
 * reaches, that node's join message aborts each synchronisation. Pacemaker and sbd then never learn
 * of the loss, while the majority counts on the watchdog.
 */
#ifndef RELEVO_STALE_QUORUM_H
#define RELEVO_STALE_QUORUM_H

#include <corosync/votequorum.h>
#include <stdbool.h>

/* Pure. With a quorum device or auto_tie_breaker, the votes of the members do not decide alone. */
bool has_stale_quorum(bool claims_quorum, const struct votequorum_info *info);

/*
 * Kills a Corosync that stays in this state, if sbd runs. Returns when Corosync stops, or when
 * `should_stop` is true. It calls that function twice a second, also during a synchronisation.
 */
void stale_quorum_follow(bool (*should_stop)(void));

/* True if sbd was killed, which is how Pacemaker resets a host without quorum. */
bool is_host_resetting(void);

#endif
