/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sets up libvirt, ringd and sbd on the hosts. */
#ifndef RELEVO_JOIN_SERVICES_H
#define RELEVO_JOIN_SERVICES_H

#include "verbs/join/join_context.h"

/* Plans the services that a host needs to run VMs and to receive them by live migration. */
void join_plan_services(struct join *join);

/* Enables the health checks in a new cluster, or on the hosts that join one that has them. */
void join_plan_health(struct join *join);

/* Gives the joining hosts this host's notification settings, once they are members. */
void join_plan_notifications(struct join *join);

#endif
