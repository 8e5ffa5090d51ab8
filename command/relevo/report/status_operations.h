/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The operations in relevo status: see status_activities.h. */
#ifndef RELEVO_STATUS_OPERATIONS_H
#define RELEVO_STATUS_OPERATIONS_H

#include "report/status_activities.h"

#endif
