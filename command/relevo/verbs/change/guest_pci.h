/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps a VM's devices at their PCI addresses, from which its system derives their names. Pure. */
#ifndef RELEVO_GUEST_PCI_H
#define RELEVO_GUEST_PCI_H

#include "cli/common.h"

/*
 * Writes the addresses of the running VM's devices into its definition. Without them libvirt
 * numbers the devices again at each start, in another order than it does when one is hot-plugged.
 */
void guest_pin_addresses(xmlDoc *definition, const xmlDoc *running);

/*
 * Gives a new device of the definition an address that is free there and in the running VM. Returns
 * false if the VM has no free slot.
 */
bool guest_assign_address(xmlNode *device, const xmlDoc *running);

#endif
