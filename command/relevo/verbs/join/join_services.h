/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sets up libvirt, ringd and sbd on the hosts. */
#ifndef RELEVO_JOIN_SERVICES_H
#define RELEVO_JOIN_SERVICES_H

#include "verbs/join/join_context.h"

/* Adds what a site needs to run guests and to take them from the other one. */
void join_plan_services(struct join *join);

#endif
