/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Renews the record of the VM's run (run_record.h) after a boot, so that a start that libvirt
 * refuses leaves the saved memory valid. A restore or a migration never writes the record, because
 * the write aborts the transition, which can restart another VM that is migrating.
 */
#ifndef RELEVO_DOMAIN_RUN_H
#define RELEVO_DOMAIN_RUN_H

#include "base/deadline.h"

/* Before a boot: notes in the state called `name` that the renewal is due. */
void domain_run_begin(const char *name);

/* Renews the record if that is due. An error fails no action, and the next action tries again. */
void domain_run_record(const char *name, const struct deadline *deadline);

#endif
