/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A migration moves a running guest to another node. The helper migrate asks libvirt for it, and
 * aborts it before the agent's deadline. The state (state.h) of the instance notes which process
 * migrates the guest, because libvirt may go on with a migration whose agent is gone.
 */
#ifndef RELEVO_DOMAIN_MIGRATION_H
#define RELEVO_DOMAIN_MIGRATION_H

#include <stdbool.h>

#include "base/deadline.h"
#include "domain.h"
#include "domain_mirrors.h"
#include "domain_settings.h"
#include "guest/guest_claim.h"

/* What is logged of a migration that succeeded. */
struct domain_migration_result {
	char duration[160]; /* how long it took, or how long the guest stood still */
	char warning[160];  /* "it is also defined there ...", or empty */
	char rest[600];     /* what a stop here must still end: "its process ...", or empty */
};

/*
 * Waits for a guest that another node sends here, looking for it as domain_find() does. 1 once all
 * of it runs here; 0 if it does not in time (with a process in its evidence if a part of it is
 * here); or -errno and the reason.
 */
int domain_await_arrival(struct domain *ret, const struct domain_claim *claim, const char *name,
	const struct deadline *deadline);

/*
 * Aborts a migration that an earlier agent left behind, by the state called `name`, or with `every`
 * also one whose agent still runs; a migration in post-copy is only waited for. 1 if there was one
 * and it has ended; 0 if there was none; -EINPROGRESS if it is still in post-copy at the end of the
 * time; or another -errno and the reason.
 */
int domain_abort_migration(
	struct domain *domain, const char *name, bool every, const struct deadline *deadline);

/*
 * A guest on mirrors migrates live while both nodes are primary: in a window (window.h). This node
 * opens its end, and ringd has the target open the other one; after the migration both are closed,
 * whatever came of it. A guest without mirrors needs none.
 */

/* As domain_migrate(); `instance` is that of the agent. */
int domain_migrate_on_mirrors(struct domain *domain, const struct domain_migration *migration,
	const struct domain_mirrors *mirrors, const char *target, const char *name,
	const char *instance, const struct deadline *deadline, struct domain_migration_result *ret);

/*
 * For a guest that has started or arrived here: notes its mirrors in the state called `name`, and
 * closes what is open of a window of its instance. Errors are only logged.
 */
void domain_window_settle(struct domain *domain, const struct domain_mirrors *mirrors,
	const char *name, const char *instance, const struct deadline *deadline);

/* Closes a window of the instance that has expired, or whose agent is gone; `of` as in child.h. */
void domain_window_sweep(const char *instance, const char *of, const struct deadline *deadline);

#endif
