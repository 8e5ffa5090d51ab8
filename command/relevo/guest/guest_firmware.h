/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A VM's UEFI firmware, its TPM, and the store to which their state is replicated. */
#ifndef RELEVO_GUEST_FIRMWARE_H
#define RELEVO_GUEST_FIRMWARE_H

#include "cli/common.h"
#include "guest/guest.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"

#define FIRMWARE_HELPER RELEVO_LIBEXEC "/firmware"

/* The store's DRBD resource or file is called NAME-firmware. */
#define FIRMWARE_SUFFIX "firmware"

/* Lets each host's libvirt choose an OVMF, with Microsoft's keys if `secure_boot` is set. */
void guest_set_uefi(xmlNode *domain, bool secure_boot);

/* True if the <domain> names Debian's 2 MB build of OVMF. */
bool guest_has_small_ovmf(const xmlNode *domain);

/* Adds an emulated TPM 2.0, unless the VM has a TPM. */
void guest_add_tpm(xmlNode *domain);

/* Reads where a <domain> keeps its firmware state. Returns false if it has none. */
bool guest_read_firmware(const xmlNode *domain, struct domain_firmware *ret);

/* Refuses firmware state that cannot be replicated. */
enum exit_code guest_check_firmware(const char *name, const struct domain_firmware *firmware);

/* The path of a store for a VM whose first disk is this file. */
const char *guest_firmware_file(const char *name, const char *disk);

/* The file of a definition's UEFI variables, also where libvirt chooses it. NULL without one. */
const char *guest_variables_file(const xmlNode *domain);

#endif
