/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Renews the record of the VM's run (run_record.h), once in the VM's stay on this node. That comes
 * after the start, so that a failed start leaves the saved memory valid. A stop never does it,
 * because it may run in a partition without quorum.
 */
#ifndef RELEVO_DOMAIN_RUN_H
#define RELEVO_DOMAIN_RUN_H

#include "ocf/agent.h"

/*
 * For a start that has succeeded, and for each recurring monitor of a running VM. An error fails no
 * action, and the next monitor tries again.
 */
void domain_run_record(const struct call *call);

#endif
