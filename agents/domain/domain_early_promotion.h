/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The promotion of a lost host's replicas, ahead of the starts of their VMs.
 *
 * Before DRBD promotes a replica without its peer, the fence-peer handler adds a constraint to the
 * CIB, which aborts Pacemaker's transition. Pacemaker starts only a few VMs at a time, so each VM
 * would cost one abort. Instead, the first start promotes the replicas of all VMs that the
 * scheduler is about to start on this host, all at once, and demotes them again. Their handlers
 * run at the same time and share their updates of the CIB. DRBD has then marked the peer Outdated,
 * and calls no handler when the VM starts.
 *
 * An early promotion decides nothing by itself. It checks and promotes the replicas as a start
 * does, and leaves the state that a start leaves if libvirt refuses the VM: the constraint is in
 * place, and this replica has a new current UUID. So it is the sync source when the peer returns,
 * and DRBD calls unfence-peer afterwards. This is why a constraint is never placed in advance
 * without a promotion: the returning peer would be the sync source, and be barred at the same time.
 *
 * Such a VM must then start here, as it would have if its own start had promoted the replicas. If
 * the peer returns first, the scheduler could send the VM to the sync target, which is still
 * barred. So before the first promotion, another constraint makes these VMs prefer this host, until
 * they have started (start_preference.h, domain_start_watch.h). A VM for which that
 * would not work is left out.
 *
 * DRBD 9 creates the new UUID only at the first write, so its replicas are left out. If an
 * early promotion fails or is left out, the VM's own start does the work.
 */
#ifndef RELEVO_DOMAIN_EARLY_PROMOTION_H
#define RELEVO_DOMAIN_EARLY_PROMOTION_H

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirrors.h"

/*
 * As domain_mirrors_promote(), for the start of a VM. It waits for an early promotion of these
 * replicas, which would demote them. During a failover it then begins that of the other VMs.
 */
int domain_promote_for_start(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const char *name, const struct deadline *deadline);

/*
 * For the end of a start: waits a while for the early promotions that this process has begun.
 * Pacemaker computes the next transition when the start returns, and a later constraint would abort
 * that too.
 */
void domain_await_early_promotions(const struct deadline *deadline);

#endif
