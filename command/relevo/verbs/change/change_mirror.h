/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds and removes the DRBD resource below a disk. */
#ifndef RELEVO_CHANGE_MIRROR_H
#define RELEVO_CHANGE_MIRROR_H

#include "cli/message.h"
#include "guest/guest.h"
#include "verbs/change/change_context.h"

/*
 * Plans an empty DRBD resource for a new disk, and passes it to the VM's agent. `ret_disk` holds
 * the disk's name, and is replaced by the name that an interrupted run used. `ret_path` gets the
 * device. change_finish_mirror() plans the steps that follow the hot-plug.
 */
enum exit_code change_add_mirror(
	struct change *change, long long size, char ret_disk[32], const char **ret_path);
void change_finish_mirror(struct change *change);

/* Plans the removal of a disk's DRBD resource, after the VM has released the disk. */
enum exit_code change_remove_mirror(struct change *change, const char *mirror, const char *disk);

/* The DRBD resource of a disk whose removal was interrupted; "" if only volumes remain; or NULL. */
const char *change_find_pending_removal(const struct guest *guest, const char *disk);

#endif
