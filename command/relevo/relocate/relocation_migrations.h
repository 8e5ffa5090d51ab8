/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Plans, limits and checks the live migrations of a relocation. */
#ifndef RELEVO_RELOCATION_MIGRATIONS_H
#define RELEVO_RELOCATION_MIGRATIONS_H

#include "cli/common.h"
#include "relocate/relocation.h"
#include "relocate/service_moves.h"

/*
 * Notes the live migrations that `predicted` announces, and estimates them. Prints their duration,
 * unless `output` is NULL.
 */
void relocate_plan_migrations(struct relocation *relocation, const struct service_moves *predicted,
	const xmlDoc *cib, FILE *output);

/* Clears the history for the planned migrations, and sets their temporary limit and order. */
void relocate_prepare_migrations(struct relocation *relocation);

/* Removes that limit and order. */
void relocate_remove_limit(struct relocation *relocation);

/* Records a problem for each resource that was restarted instead of migrated. False if any was. */
bool relocate_report_restarts(struct relocation *relocation);

/* The seconds that the planned migrations may take, one after another. */
long relocate_sum_migration_timeouts(const struct relocation *relocation, bool only_vms);

#endif
