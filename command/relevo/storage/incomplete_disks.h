/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A disk that a restore or a rollback has begun to overwrite has a constraint that bans its VM from
 * all nodes. It outlives the command and its host, and is deleted only when that disk has been
 * written completely. Disks are named by their targets, such as "vda".
 */
#ifndef RELEVO_INCOMPLETE_DISKS_H
#define RELEVO_INCOMPLETE_DISKS_H

#include "cli/common.h"

/* The incomplete disks of a resource, in the arena. */
struct words incomplete_disks_list(const xmlNode *cib, const char *resource);

/* These need quorum. They return 0, or -errno and the reason. */
int incomplete_disks_mark(const char *resource, const struct words *disks, char why[REASON_MAX]);
int incomplete_disks_clear(const char *resource, const struct words *disks, char why[REASON_MAX]);

#endif
