/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The replicator copies each complete change of a running VM's UEFI variables and TPM state to its
 * firmware store. It ends with the VM's qemu, or at SIGTERM, after a last save.
 *
 * Its record (background.h) also has the path of the "store", the VM's "qemu" process, the claims
 * of firmware_writer.h, and a "problem" while it cannot save. It renews the record regularly, so it
 * hangs if "expires" (seconds of CLOCK_MONOTONIC) has passed. Release 0.19.0 wrote neither "qemu"
 * nor claims, and ignores both. The agent adds "deferred" after a last save that has failed.
 */
#ifndef RELEVO_FIRMWARE_REPLICATOR_H
#define RELEVO_FIRMWARE_REPLICATOR_H

#include <stdbool.h>

#include "base/log.h"
#include "base/process.h"
#include "firmware_writer.h"
#include "guest/firmware_store.h"

struct replicator_settings {
	const char *guest, *record, *store;
	struct process qemu;
	struct firmware_place file[FIRMWARE_ITEMS];
	bool is_paused;
};

/* Returns 0 after its first attempt to save, or -errno: -EBUSY if another one runs. */
int replicator_start(const struct replicator_settings *settings);

/* Does the last save of a replicator that has ended without it. As writer_finish(). */
int replicator_finish(const char *record, char ret_problem[REASON_MAX]);

#endif
