/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How the agent starts and queries pound. */
#ifndef RELEVO_POUND_H
#define RELEVO_POUND_H

#include "balancer_process.h"

extern const struct balancer_program pound_program;

#endif
