/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The relocations in relevo status: see status_activities.h. */
#ifndef RELEVO_STATUS_RELOCATIONS_H
#define RELEVO_STATUS_RELOCATIONS_H

#include "report/status_activities.h"

#endif
