/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How long the live migrations of a relocation will take. */
#ifndef RELEVO_MIGRATION_ESTIMATE_H
#define RELEVO_MIGRATION_ESTIMATE_H

#include "cli/common.h"
#include "relocate/migrations.h"

/*
 * Sets each VM's estimate and the basis: its memory and the speed of the source's network
 * interface, which is asked by ssh; or its last migration, if that took longer.
 */
void migrations_estimate(struct migrations *migrations, const xmlDoc *cib);

/* Prints the duration for a plan, and warns of what would exceed a timeout or `limit_ms`. */
void migrations_describe(
	const struct migrations *migrations, const xmlDoc *cib, long limit_ms, FILE *output);

#endif
