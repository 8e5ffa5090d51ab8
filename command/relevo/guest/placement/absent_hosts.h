/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lets a VM that guest_read_online() has read change while some of its hosts are off. */
#ifndef RELEVO_ABSENT_HOSTS_H
#define RELEVO_ABSENT_HOSTS_H

#include "guest/guest.h"
#include "remote/plan.h"

/* Refuses unless they are known to be off. The plan checks under its locks that they still are. */
enum exit_code absent_hosts_check(struct plan *plan, const struct guest *guest);

/* Adds the step that keeps the VM off them until relevo join has sent them its new definition. */
enum exit_code absent_hosts_plan_ban(struct plan *plan, const struct guest *guest);

#endif
