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
#include "drbd/drbd.h"
#include "drbd/mirror_tools.h"
#include "drbd/window.h"

/* The parameter names at most WINDOW_MIRRORS; during a reload the previous ones count, too. */
#define DOMAIN_MIRRORS_NOTED (2 * WINDOW_MIRRORS)

struct domain_mirrors {
	const char *text, *config; /* the list as given; path of DRBD's configuration */
	const char *store;         /* the firmware store, which counts as a disk; or NULL */
	bool is_takeover; /* domain_mirrors_take_over() gives up where a start would wait */
	int count;
	char names[DOMAIN_MIRRORS_NOTED][DRBD_NAME_MAX];
};

/* Pure: reads `text`, names with blanks between. NULL, or what is wrong with it. */
const char *domain_mirrors_parse(struct domain_mirrors *mirrors);

/*
 * Makes all of them primary, or none, and notes them in the state called `name`.
 * Each disk of the guest's `file` (NULL: not checked) that is DRBD's must have one of them, and the
 * rules of the agent mirror apply. -ENODEV if one is below no disk while a disk has none, -ENOTSUP
 * if its clone is promotable; after another error the next try may succeed.
 */
int domain_mirrors_promote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *file, const char *name, const struct deadline *deadline);

/* True for an UpToDate secondary of DRBD 8.4 that has lost its peer, as it was last read. */
bool domain_mirror_is_orphan(const struct mirror *mirror);

/*
 * For domain_takeover.h. If all of them are orphans, promotes them with the same checks, and
 * demotes them again. Otherwise it changes no role. The caller must keep the VM's start from
 * promoting them.
 */
int domain_mirrors_take_over(struct domain *domain, struct domain_mirrors *mirrors,
	const char *file, const struct deadline *deadline);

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

/*
 * For a running guest: promotes those that are secondary. The end of a migration demotes each that
 * nothing holds open, as that of the firmware store. Returns 0, or -errno and the reason.
 */
int domain_mirrors_regain(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/* True if the last reload has failed, or was killed. */
bool domain_mirrors_are_due(const char *name);

/*
 * After the guest has ended: makes the mirrors of the state called `name` secondary, or without
 * such a note those of the parameters, and closes what is open of the instance's migration window.
 * Tries again until the deadline, except if something holds a mirror open (-EBUSY) or only
 * root may read the instance's records (-EACCES). A window that cannot be closed is only logged.
 */
int domain_mirrors_demote(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline);

#endif
