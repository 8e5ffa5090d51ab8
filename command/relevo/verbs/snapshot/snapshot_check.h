/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Decides whether a VM can have a snapshot. */
#ifndef RELEVO_SNAPSHOT_CHECK_H
#define RELEVO_SNAPSHOT_CHECK_H

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "storage/vm_snapshot.h"

/* Refuses with the reason, and adds the checks that the hosts have to make. */
enum exit_code snapshot_check(
	struct plan *plan, const struct guest *guest, const struct snapshot_parts *parts);

#endif
