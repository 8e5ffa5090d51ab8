/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes the role of a DRBD resource by executing the steps of promote_fsm.h, or takes it down. */
#ifndef RELEVO_MIRROR_PROMOTION_H
#define RELEVO_MIRROR_PROMOTION_H

#include <stdbool.h>

#include "base/deadline.h"
#include "drbd.h"
#include "mirror_tools.h"
#include "promote_fsm.h"

/*
 * Makes the mirror primary, or secondary for such a wish. The agent mirror and a resource on top of
 * a mirror both come here, so that both pass promote_check(). The caller has set its resource,
 * config and guard. After ROLE_CHANGED `dont_care` is read. On failure `why` says why, and
 * `ret_hint` what the operator can do, or is NULL.
 */
enum mirror_role_change mirror_become_primary(struct mirror *mirror, const struct mirror_wish *wish,
	const struct deadline *deadline, const char **ret_hint);

/* Makes the mirror secondary. */
enum mirror_role_change mirror_become_secondary(
	struct mirror *mirror, const struct deadline *deadline);

/*
 * Takes a mirror down, and tries again while DRBD refuses for a reason that may pass, also in half
 * of the deadline's reserve. As mirror_down(); or -EINPROGRESS: a peer needs this node, and the
 * mirror stays up as a secondary. That is waited for only a few seconds, as a resync may take
 * hours. `follows` is that of its record.
 */
int mirror_take_down(struct mirror *mirror, bool follows, const struct deadline *deadline);

/*
 * Keeps a diskless secondary that has lost its peer StandAlone, because DRBD 8.4 would call any
 * disk UpToDate that connects to it. False for a resource in another state.
 */
bool mirror_isolate_diskless(struct mirror *mirror, const struct deadline *deadline);

#endif
