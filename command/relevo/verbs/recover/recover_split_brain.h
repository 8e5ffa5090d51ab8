/* SPDX-License-Identifier: GPL-2.0-or-later */
/* relevo recover NAME: resolves a split brain in favour of one host, for all disks of a service. */
#ifndef RELEVO_RECOVER_SPLIT_BRAIN_H
#define RELEVO_RECOVER_SPLIT_BRAIN_H

#include "cli/message.h"
#include "cluster/cluster_state.h"

/* Without `keep` it proposes a host only if all services on the resources run there. */
enum exit_code recover_split_brain(
	const struct cluster_state *cluster, const char *self, const char *name, const char *keep);

#endif
