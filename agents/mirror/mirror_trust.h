/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The agent's part in keeping the record of replica_proof.h. */
#ifndef RELEVO_MIRROR_TRUST_H
#define RELEVO_MIRROR_TRUST_H

#include <stdbool.h>

#include "drbd/mirror_tools.h"

/* DRBD 9 has other rules, and without Pacemaker no monitor would keep the record up to date. */
bool mirror_trust_applies(const struct mirror *mirror);

/* After the state was read. `is_consumer` counts only if the parameters `are_valid`. */
void mirror_trust_update(
	struct mirror *mirror, bool is_consumer, bool are_valid, const struct deadline *deadline);

/*
 * For a recurring monitor: starts a detached process if a disconnected secondary may gain or lose
 * its trust before the next one. `awaits_failover`: as mirror_postpones_report().
 */
void mirror_trust_watch(struct mirror *mirror, bool awaits_failover);

#endif
