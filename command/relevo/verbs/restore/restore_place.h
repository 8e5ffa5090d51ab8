/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Writes the disks and firmware state of a restore. A file keeps its old content until the new
 * content is complete; a block device does not.
 */
#ifndef RELEVO_RESTORE_PLACE_H
#define RELEVO_RESTORE_PLACE_H

#include <stdbool.h>

#include "base/log.h"
#include "cli/message.h"
#include "guest/guest_xml.h"
#include "verbs/restore/restore_context.h"

/*
 * Can the disk be written there? Refuses a place that something uses, a device that is too small
 * for the image, and unless `replace` a file that exists, or a device that the caller has not
 * named. 0 or -errno, and why.
 */
int restore_place_check(
	const struct guest_xml_disk *disk, const char *image, bool replace, char why[REASON_MAX]);

/* From here on, a signal that ends this process removes what is written and not in place yet. */
void restore_place_catch(void);

/* Writes the image: to a device, or beside the file under another name. 0 or -errno, and why. */
int restore_place_write(const struct guest_xml_disk *disk, const char *image, const char *what,
	char why[REASON_MAX]);

/*
 * Puts what was written in the file's place (`keep`), or removes it. 0 or -errno: -EEXIST if
 * something is there now, unless `replace`.
 */
int restore_place_end(const struct guest_xml_disk *disk, bool keep, bool replace);

/* Refuses what the guest's firmware keeps (UEFI variables, TPM) if it cannot be put in its place.
 */
enum exit_code restore_check_firmware(const struct restore *restore);

/* Puts it there. */
enum exit_code restore_write_firmware(const struct restore *restore);

#endif
