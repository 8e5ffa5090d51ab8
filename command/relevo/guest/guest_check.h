/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that all of a VM's hosts could start it. */
#ifndef RELEVO_GUEST_CHECK_H
#define RELEVO_GUEST_CHECK_H

#include <libxml/tree.h>

#include "guest/guest.h"
#include "remote/plan.h"

/*
 * Adds the check that libvirt accepts a definition. If it changes the VM's present one, a fault
 * that was there before does not count.
 */
void guest_check_definition(struct plan *plan, const struct guest *guest, const char *definition);

/* Adds the check of a <domain>'s needs that have one of these classes of guest/vm_needs.h. */
void guest_check_needs(struct plan *plan, const struct guest *guest, const xmlNode *domain,
	unsigned classes, const char *refusal);

/* Adds the check that the hosts have the networks and files that a <domain> names, except disks. */
void guest_check_dependencies(struct plan *plan, const struct guest *guest, const xmlNode *domain);

/* Adds the checks that all hosts can restore the state, and can emulate the TPM. */
void guest_check_firmware_hosts(
	struct plan *plan, const struct guest *guest, const xmlNode *domain);

#endif
