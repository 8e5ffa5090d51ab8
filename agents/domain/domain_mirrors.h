/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The mirrors of a domain are the DRBD resources below its disks that the parameter mirrors names.
 * Their clone is a plain one (role_by=consumer of the agent mirror), and this agent makes them
 * primary before it starts the guest, and secondary after the guest has ended. Functions return 0,
 * or -errno and the reason.
 */
#ifndef RELEVO_DOMAIN_MIRRORS_H
#define RELEVO_DOMAIN_MIRRORS_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirror_names.h"
#include "drbd/drbd.h"
#include "drbd/window.h"

/* Pure: reads `text`, names with blanks between. NULL, or what is wrong with it. */
const char *domain_mirrors_parse(struct domain_mirrors *mirrors);

/*
 * Makes all of them primary, or none, and notes them in the state called `name`. The checks and
 * errors are those of domain_promotion_check().
 */
int domain_mirrors_promote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline);

/* Writes the names with blanks between. */
void domain_mirrors_list(const struct domain_mirrors *mirrors, char list[WINDOW_TEXT_MAX]);

/* Notes their names in the state called `name`, which must exist. */
int domain_mirrors_note(const struct domain_mirrors *mirrors, const char *name);

/*
 * For a running guest: makes those primary that the state called `name` does not have yet, and
 * those secondary that only it has, unless the guest still uses them. 0, or -errno and the last
 * reason. No role changes unless the state can hold the names of both.
 */
int domain_mirrors_reload(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline);

/* True if the last reload has failed, or was killed. */
bool domain_mirrors_are_due(const char *name);

/*
 * Refuses the mirror with this number (-ENODEV) if it holds none of the VM's disks, and another VM
 * on this host has noted it.
 */
int domain_mirrors_check_owner(struct domain *domain, const struct domain_mirrors *mirrors,
	int number, const struct deadline *deadline);

/* Fills the mirrors of the state called `name`, or those of the parameters if it has none. */
void domain_mirrors_recall(
	struct domain_mirrors *ret, const struct domain_mirrors *mirrors, const char *name);

/*
 * Of the recalled `mirrors`, fills those whose I/O is suspended and has no other user: no other VM
 * has noted them, and the VM's definition does not disown them. False if there are none.
 */
bool domain_mirrors_find_blocking(struct domain_mirrors *ret, struct domain *domain,
	const struct domain_mirrors *mirrors, const struct deadline *deadline);

/*
 * After the guest has ended: makes those mirrors secondary, except one that has another
 * user. It also closes what is open of the instance's migration window.
 * Tries again until the deadline, except if something holds a mirror open (-EBUSY) or only
 * root may read the instance's records (-EACCES). A window that cannot be closed is only logged.
 */
int domain_mirrors_demote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline);

#endif
