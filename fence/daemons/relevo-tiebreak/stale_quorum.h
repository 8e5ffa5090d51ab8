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
static inline bool has_stale_quorum(bool claims_quorum, const struct votequorum_info *info)
{
	if (info->flags & (VOTEQUORUM_INFO_QDEVICE_REGISTERED | VOTEQUORUM_INFO_AUTO_TIE_BREAKER))
		return false;
	return claims_quorum && info->total_votes < info->quorum;
}

#endif
