/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Attaches the repaired disks of a service, and connects its replicas. It discards nothing. */
#ifndef RELEVO_RECOVER_REPAIR_H
#define RELEVO_RECOVER_REPAIR_H

#include "cli/common.h"
#include "verbs/recover/recover_scope.h"

enum exit_code recover_repair(const struct scope *scope, const char *self);

#endif
