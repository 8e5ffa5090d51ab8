/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Chooses the volumes that stay when a VM is removed. */
#ifndef RELEVO_GUEST_KEPT_H
#define RELEVO_GUEST_KEPT_H

#include <stdbool.h>

#include "guest/guest.h"
#include "remote/host_facts.h"

/*
 * True if one of the VM's volumes stays. One that existed before an unfinished --adopt always does.
 * With `keep_disks` all do, except DRBD's metadata and the replicas of which another one stays.
 */
bool guest_keeps_volume(
	const struct guest *guest, bool keep_disks, int host, const struct host_volume *volume);

/* True if no replica is up, or one lacks a good peer. Either may then have the only good data. */
bool guest_is_disconnected(const struct guest *guest, const char *mirror);

#endif
