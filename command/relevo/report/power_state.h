/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What `relevo status` reports between the beginning of a shutdown and the end of the next boot. */
#ifndef RELEVO_POWER_STATE_H
#define RELEVO_POWER_STATE_H

#include "cli/common.h"
#include "health/problem.h"

void find_unfinished_shutdown(struct finder *finder);

/*
 * If Pacemaker does not run here because of a shutdown or because this host is still starting,
 * replaces `why` with that reason and what to do, and returns true.
 */
bool explain_stopped_pacemaker(char why[REASON_MAX]);

#endif
