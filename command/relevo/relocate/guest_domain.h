/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A running VM, as the hypervisor of its host knows it. The functions report their failures. */
#ifndef RELEVO_GUEST_DOMAIN_H
#define RELEVO_GUEST_DOMAIN_H

#include "cli/common.h"
#include "guest/guest.h"

/* ocf:heartbeat:Xen starts a VM without libvirt, which then does not know it. */
bool guest_is_run_by_xl(const struct guest *guest);

/* libvirt's or xl's name for the VM, which may differ from that of its resource. If its file cannot
 * be read, the name is a guess, which `needs_proof` refuses; or it is then "", if the agent's state
 * file can name the VM. */
enum exit_code guest_find_domain(const struct guest *guest, bool needs_proof,
	const struct deadline *deadline, const char **ret);

/* Switches the VM of this resource off at once, if it runs on `node`. Pacemaker is not told. */
enum exit_code guest_destroy_domain(const char *resource, const char *node);

#endif
