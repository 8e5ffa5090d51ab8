/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The replicator copies each change of a running VM's UEFI variables and TPM state to its firmware
 * store. It ends with the VM's qemu, or at SIGTERM, after a last save.
 *
 * Its record (background.h) also has the path of the "store", and a "problem" while it cannot save.
 * It renews the record regularly, so it hangs if "expires" (seconds of CLOCK_MONOTONIC) has passed.
 */
#ifndef RELEVO_FIRMWARE_REPLICATOR_H
#define RELEVO_FIRMWARE_REPLICATOR_H

#include <limits.h>
#include <stdbool.h>

#include "base/process.h"
#include "guest/firmware_store.h"

struct replicator_file {
	const char *name; /* in the store; NULL if the VM does not have this item */
	char path[PATH_MAX];
};

struct replicator_settings {
	const char *guest, *record, *store;
	struct process qemu;
	struct replicator_file file[FIRMWARE_ITEMS];
	bool is_paused;
};

/* Returns 0 after its first attempt to save, or -errno: -EBUSY if another one runs. */
int replicator_start(const struct replicator_settings *settings);

#endif
