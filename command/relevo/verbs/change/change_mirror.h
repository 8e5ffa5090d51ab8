/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds and removes the DRBD resource below a disk. */
#ifndef RELEVO_CHANGE_MIRROR_H
#define RELEVO_CHANGE_MIRROR_H

#include "cli/message.h"
#include "guest/guest.h"
#include "verbs/change/change_context.h"

/*
 * Adds to the plan what gives the guest's agent an empty mirror for another disk. `ret_disk` is its
 * name, which becomes that of an earlier call that was cut off; `ret_path` is the device. What is
 * to come once the guest has the disk is for change_end_mirror().
 */
enum exit_code change_add_mirror(
	struct change *change, long long size, char ret_disk[32], const char **ret_path);
void change_end_mirror(struct change *change);

/* Adds what takes away a disk's mirror, once the guest has given the disk up. */
enum exit_code change_drop_mirror(struct change *change, const char *mirror, const char *disk);

/* The mirror of a disk whose removal was cut off; "": only volumes are left of it; or NULL. */
const char *change_find_going(const struct guest *guest, const char *disk);

#endif
