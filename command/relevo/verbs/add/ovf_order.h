/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The order in which the VM of an OVF package finds its devices, and boots from them. Pure. */
#ifndef RELEVO_OVF_ORDER_H
#define RELEVO_OVF_ORDER_H

#include <libxml/tree.h>

#include "verbs/add/ovf_vm.h"

/* Values of ResourceType in CIM_ResourceAllocationSettingData. */
enum ovf_controller { OVF_IDE = 5, OVF_SCSI = 6, OVF_OTHER_STORAGE = 20 };

/* Sorts disks, CDs and cards by their addresses. Those without one keep their order. */
void ovf_sort_devices(struct ovf *ovf);

/*
 * Numbers the sorted devices: first those that the <VirtualSystem> names in a boot order, and then
 * the other disks and CDs. So a VM with an empty disk boots from its CD.
 */
void ovf_read_boot_order(const xmlNode *system, struct ovf *ovf);

#endif
