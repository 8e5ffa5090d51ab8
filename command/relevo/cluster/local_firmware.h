/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds VMs whose UEFI variables or TPM state would be lost with their host. */
#ifndef RELEVO_LOCAL_FIRMWARE_H
#define RELEVO_LOCAL_FIRMWARE_H

#include "cli/common.h"

enum local_firmware {
	LOCAL_FIRMWARE_NONE = 0, /* also if this node does not have the VM's definition */
	LOCAL_FIRMWARE_VARIABLES = 1,
	LOCAL_FIRMWARE_TPM = 2,
	LOCAL_FIRMWARE_BOTH = 3,
	LOCAL_FIRMWARE_UNKNOWN = 4, /* reading the definitions has timed out */
};

/*
 * Reads this node's definitions of `count` resources, which may be of any kind. Returns an enum
 * local_firmware for each, in one byte. The result is in the arena.
 */
unsigned char *local_firmware_find(
	const xmlNode *const resources[], int count, const struct deadline *deadline);

/* A reason, such as "its TPM is not replicated". */
const char *local_firmware_explain(enum local_firmware found);

#endif
