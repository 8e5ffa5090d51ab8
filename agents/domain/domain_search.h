/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The search for a resource's VM among all that run on this node, for when neither the state nor
 * the definition leads to it: the VM was migrated to a node whose file is missing or another VM's.
 *
 * The proof is the VM's tag (guest_tag.h). VMs that an older release or an administrator has
 * started have none. Such a VM makes the action fail if it may be the resource's, because stopping
 * it could hit a stranger, and ignoring it could let the cluster start the VM a second time.
 */
#ifndef RELEVO_DOMAIN_SEARCH_H
#define RELEVO_DOMAIN_SEARCH_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "guest/guest_claim.h"

/*
 * `defined` is the name in the definition, or NULL if this node has no usable one. `state` is the
 * name of the resource's state, and `ret` comes with a URI and a guard.
 *
 * 1 and the VM; 0 with `ret` unchanged; -ENOTUNIQ and the name of a VM that may be the resource's;
 * or another -errno and the reason.
 */
int domain_search(struct domain *ret, const struct domain_claim *claim, const char *defined,
	const char *state, const struct deadline *deadline);

/*
 * Records that the cluster has sent the VM to this node and that it has not been found yet, or
 * (`expected` false) removes the record. Errors are only logged.
 */
void domain_search_expect(const char *state, bool expected);

#endif
