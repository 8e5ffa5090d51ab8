/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds other users of a VM's disks. */
#ifndef RELEVO_GUEST_USERS_H
#define RELEVO_GUEST_USERS_H

#include "guest/guest.h"

/* Another VM or resource that uses one of the VM's disks, or NULL. Valid until the next call. */
const char *guest_find_disk_user(const struct guest *guest);

/*
 * Another VM whose image has one of this VM's files as a backing file, or NULL. Queries the hosts.
 */
const char *guest_find_overlay_user(const struct guest *guest);

#endif
