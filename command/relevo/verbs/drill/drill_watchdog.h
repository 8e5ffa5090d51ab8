/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The faults by which a drill tests watchdog fencing. */
#ifndef RELEVO_DRILL_WATCHDOG_H
#define RELEVO_DRILL_WATCHDOG_H

#include "relocate/relocation.h"

/* Stops sbd on a drained node, so that only the watchdog device can reset it. */
extern const struct relocation_fault drill_stall;

/* Isolates a node and makes its fence devices unreachable, as the loss of its site would. */
extern const struct relocation_fault drill_blackout;

#endif
