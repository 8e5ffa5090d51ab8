/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the disks and the firmware state in the definition of an existing VM. */
#ifndef RELEVO_ADD_DEVICES_H
#define RELEVO_ADD_DEVICES_H

#include "cli/common.h"
#include "guest/firmware_store.h"
#include "verbs/add/add_context.h"

/* False for a CD or floppy drive. */
bool add_is_disk(const xmlNode *element);

/*
 * Refuses a VM that could not run on another host. Otherwise appends its disks, for each of which
 * `read_disk` fills in the source, and records the files with its firmware state.
 */
enum exit_code add_take_devices(struct add *add, const xmlNode *domain,
	enum exit_code (*read_disk)(
		struct add *add, const xmlNode *element, struct disk_source *ret));

#endif
