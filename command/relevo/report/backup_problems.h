/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the VMs whose backups have stopped. */
#ifndef RELEVO_BACKUP_PROBLEMS_H
#define RELEVO_BACKUP_PROBLEMS_H

#include "health/problem.h"

void find_overdue_backups(struct finder *finder, long long now);

#endif
