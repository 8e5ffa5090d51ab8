/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * With the parameter firmware_store, a VM's UEFI variables and TPM state follow it to other nodes.
 * They are restored from the store before each start, and a background process, the replicator,
 * saves each change. `name` is that of the instance's state.
 */
#ifndef RELEVO_DOMAIN_FIRMWARE_H
#define RELEVO_DOMAIN_FIRMWARE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"

/*
 * Writes the files of the VM that `file` defines, after another attempt at a last save that has
 * failed. Returns 0, or -errno and the reason.
 */
int domain_firmware_restore(struct domain *domain, const char *store, const char *file,
	const char *name, const struct deadline *deadline);

/* True if the replicator runs for this store, and has no problem. */
bool domain_firmware_is_replicated(const char *store, const char *name);

/*
 * Starts the replicator unless it runs. Only for a VM that is running or was paused by a user: the
 * files of one that is still arriving are outdated. Returns 0, or -errno and why it does not save.
 */
int domain_firmware_replicate(struct domain *domain, const char *store, const char *name,
	const struct deadline *deadline);

/*
 * Ends the replicator, so that the store's DRBD resource can be demoted. One that writes to the
 * store `except` (or NULL) continues. If this node was the store's last writer, the last changes
 * are saved, also without a replicator. Errors are only logged.
 */
void domain_firmware_stop(const struct domain *domain, const char *except, const char *name,
	const struct deadline *deadline);

#endif
