/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * DRBD suspends the I/O of a primary that has lost its last UpToDate disk. The VM cannot exit while
 * DRBD holds that I/O, and it must not see the result. So the VM is halted first, and DRBD then
 * ends the I/O.
 */
#ifndef RELEVO_DOMAIN_SUSPENSION_H
#define RELEVO_DOMAIN_SUSPENSION_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirror_names.h"

/* Does that if one of the recalled `mirrors` is suspended. True if the VM was halted. */
bool domain_release_suspended(struct domain *domain, const struct domain_mirrors *mirrors,
	const struct deadline *deadline);

/*
 * For a VM whose data is on the DRBD peer only: ends the VM if DRBD loses that data before this
 * action ends. A start, save or shutdown would otherwise wait for the disk until its timeout.
 * `mirrors` and `name` are as for domain_mirrors_recall().
 */
void domain_watch_borrowed_data(const struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const struct deadline *deadline);

#endif
