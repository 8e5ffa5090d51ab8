/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Restores a VM's UEFI variables and TPM state: to this host, and to its firmware store. */
#ifndef RELEVO_RESTORE_FIRMWARE_H
#define RELEVO_RESTORE_FIRMWARE_H

#include "cli/message.h"
#include "verbs/restore/restore_context.h"

/* Refuses if the UEFI variables or the TPM state cannot be written to their places. */
enum exit_code restore_check_firmware(const struct restore *restore);

/* Writes the UEFI variables and the TPM state. */
enum exit_code restore_write_firmware(const struct restore *restore);

#endif
