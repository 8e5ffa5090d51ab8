/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Promotes the DRBD resources of a stopped VM on this host, with the checks of the VM's agent. */
#ifndef RELEVO_HOLD_REPLICAS_H
#define RELEVO_HOLD_REPLICAS_H

#include "cli/common.h"

struct hold_replicas {
	struct words names;
	const char *config;
};

/* Those that the VM's agent would promote. Pacemaker itself decides on a promotable clone. */
struct hold_replicas hold_replicas_of(const xmlNode *primitive);

/* Leaves out those that are primary. Whoever has promoted them will demote them. */
void hold_replicas_skip_primaries(struct hold_replicas *replicas);

/* Both report a failure. After one of the first, some may be primary. */
enum exit_code hold_replicas_promote(const struct hold_replicas *replicas);
enum exit_code hold_replicas_demote(const struct hold_replicas *replicas);

/* For a VM that still runs: refuses if this host could not write its devices after a stop. */
enum exit_code hold_replicas_check(
	const struct hold_replicas *replicas, const struct words *devices);

#endif
