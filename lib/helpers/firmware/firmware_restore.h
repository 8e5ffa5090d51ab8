/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Before a start, a file gets the store's copy, unless that copy is torn. What loses is kept
 * (firmware_replaced.h).
 */
#ifndef RELEVO_FIRMWARE_RESTORE_H
#define RELEVO_FIRMWARE_RESTORE_H

#include "base/log.h"
#include "guest/firmware_store.h"
#include "libvirt/virt_xml.h"

/*
 * For an item of which the store has a copy. Returns 0 and a warning, which may be empty, or -errno
 * and the reason.
 */
int firmware_restore(const struct firmware_store *store, enum firmware_item item,
	const struct domain_firmware *firmware, const char *path, char ret_message[REASON_MAX]);

#endif
