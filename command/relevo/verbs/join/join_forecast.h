/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether each node can be fenced after the join, and whether its new device will be used. */
#ifndef RELEVO_JOIN_FORECAST_H
#define RELEVO_JOIN_FORECAST_H

#include "cli/words.h"
#include "verbs/join/join_context.h"

/* A line for each thing that remains to be done. `cib`, which is edited, includes `devices`. */
struct words join_forecast_fencing(const struct join *join, xmlNode *cib, const xmlNode *devices);

#endif
