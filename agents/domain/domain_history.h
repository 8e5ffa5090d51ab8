/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps outdated migrations out of Pacemaker's history (migration_records.h). An error fails no
 * action, because that would restart the VM.
 */
#ifndef RELEVO_DOMAIN_HISTORY_H
#define RELEVO_DOMAIN_HISTORY_H

#include "ocf/agent.h"

/* Before a migration to the node, in case no monitor has done it. */
void domain_history_clear(const struct call *call, const char *node);

/* In each recurring monitor: clears all other nodes, once in the VM's stay on this one. */
void domain_history_sweep(const struct call *call);

#endif
