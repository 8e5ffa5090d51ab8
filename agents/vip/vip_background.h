/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The background processes (background.h) of vip. Their names in /proc begin with "vip-". */
#ifndef RELEVO_VIP_BACKGROUND_H
#define RELEVO_VIP_BACKGROUND_H

#include <stdbool.h>

#include "base/background.h"
#include "base/process.h"

/* True while the process with this record runs. */
bool background_runs(const char *record);

/* Kills it, if it still runs, and does not wait for its end. 0, and the process or none; -errno. */
int background_kill(const char *record, struct process *ret);

#endif
