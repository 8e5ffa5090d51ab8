/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Changes the roles of a VM's DRBD resources, by the rules of the agent mirror. A replica that is
 * promoted without its peer bars that peer, so several are promoted together or not at all.
 * Functions return 0, or -errno and the reason.
 */
#ifndef RELEVO_DOMAIN_PROMOTION_H
#define RELEVO_DOMAIN_PROMOTION_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirror_names.h"
#include "drbd/mirror_tools.h"

/* The caller sets `domain` and `mirrors`, and leaves the rest zero. */
struct domain_promotion {
	struct domain *domain;
	const struct domain_mirrors *mirrors;
	int order[WINDOW_MIRRORS];
	/* What the check has found, so that the next steps read DRBD 8.4 without a drbdsetup. */
	struct replica_minors {
		int count, devices, minors[DRBD_VOLUMES];
	} checked[WINDOW_MIRRORS];
	bool is_surplus[WINDOW_MIRRORS]; /* from the check: it holds none of the VM's disks */
	char guard[300];
};

/*
 * Checks that all can be promoted. Each disk in the VM's definition that is DRBD's
 * must have one of them. -ENODEV if one is below no disk, and either is in use or a disk has none;
 * -ENOTSUP if its clone is promotable. After another error the next try may succeed.
 */
int domain_promotion_check(struct domain_promotion *promotion, const struct deadline *deadline);

/*
 * True if the VM's definition proves that the resource with this number holds none of its disks.
 * False without a definition, or if the definition or DRBD cannot be read.
 */
bool domain_is_surplus(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline);

/* After the check: promotes all, or none. */
int domain_promotion_run(struct domain_promotion *promotion, const struct deadline *deadline);

/* Tries until the deadline, except if something holds one open (-EBUSY), or for -EACCES. */
int domain_demote_all(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/* True if Pacemaker sets the role of this DRBD resource, through a promotable clone. */
bool domain_is_promoted_by_clone(const char *resource);

/* True if something holds the primary with this number open, or if DRBD does not answer. */
bool domain_is_mirror_open(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline);

/* True if one of them is a primary of DRBD 8.4 with a volume that has no UpToDate disk here. */
bool domain_borrows_data(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/*
 * True if DRBD has suspended the I/O of the resource with this number for that reason
 * (on-no-data-accessible suspend-io). A VM that waits for this I/O cannot exit. False if a file
 * system or another device is on top of the resource.
 */
bool domain_waits_for_data(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	const struct deadline *deadline);

/*
 * Ends that wait. DRBD then reports success for the writes that only the local disk has, so the VM
 * must have been halted. A failure is only logged.
 */
void domain_abandon_io(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/*
 * For a running VM: promotes the resource with this number if it is `wanted`, or else demotes it.
 * `ret_pending`: DRBD may yet make it primary.
 */
int domain_change_role(struct domain *domain, const struct domain_mirrors *mirrors, int number,
	bool wanted, const struct deadline *deadline, bool *ret_pending);

/*
 * For a running VM: promotes those that are secondary. The end of a migration demotes each that
 * nothing holds open, as that of the firmware store.
 */
int domain_promote_secondaries(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

#endif
