/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds other users of a VM's disks. */
#ifndef RELEVO_GUEST_USERS_H
#define RELEVO_GUEST_USERS_H

#include "guest/guest.h"

/* Who else uses a disk or mirror of the guest; NULL: nobody. It lasts until the next call. */
const char *guest_find_disk_user(const struct guest *guest);

/*
 * The same for one whose own disk has one of the guest's files below it: qemu's backing file. Asks
 * the hosts.
 */
const char *guest_find_overlay_user(const struct guest *guest);

#endif
