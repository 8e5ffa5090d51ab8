/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The hosts on which VMs may exist, whether the cluster manages those VMs or not. Pure. */
#ifndef RELEVO_ONLINE_HOSTS_H
#define RELEVO_ONLINE_HOSTS_H

#include "cli/common.h"

/* The online nodes that may have VMs, including remote nodes. */
struct words guest_list_online_hosts(const xmlNode *cib, const xmlDoc *monitor);

#endif
