/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which resource a running VM belongs to. Its name and UUID prove nothing, because a definition can
 * be a copy of another VM's. The proof is its tag (guest_tag.h), or else a resource's state.
 *
 * Both outlive a resource that is renamed in maintenance mode, whose successor must find the VM.
 * So another resource counts only while the CIB has it, or if no Pacemaker runs.
 */
#ifndef RELEVO_DOMAIN_OWNER_H
#define RELEVO_DOMAIN_OWNER_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "guest/guest_claim.h"
#include "guest/guest_tag.h"

/* The directory of libvirt's status files; NULL unless the URI is this node's QEMU or Xen. */
const char *domain_status_directory(const char *uri);

/* As guest_tag_read(), from the VM's status file. `state` is the name of the resource's state. */
enum guest_tag_owner domain_read_tag(
	const struct domain *vm, const char *state, struct guest_tag *ret);

/* True if `matches` accepts the name of one of this agent's states on this host. */
bool domain_any_state(bool (*matches)(const char *name, const void *data), const void *data);

/* True if the state of some resource has this very process or Xen domain. */
bool domain_is_managed(const struct domain *vm);

/*
 * Checks a VM that runs. `is_known` says that the resource's state has this very process or Xen
 * domain. Returns 1 if the resource may act on the VM, 0 with `vm->owner` set if it is another
 * resource's, or -errno and the reason. The CIB is read only if another resource has a claim.
 */
int domain_check_owner(struct domain *vm, const struct domain_claim *claim, const char *state,
	bool is_known, const struct deadline *deadline);

#endif
