/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives a VM on shared storage further hosts. */
#ifndef RELEVO_CHANGE_HOSTS_H
#define RELEVO_CHANGE_HOSTS_H

#include "verbs/change/change_context.h"

/* Checks them as relevo join does, and adds the steps that must precede the new allow list. */
enum exit_code change_prepare_hosts(struct change *change, const struct words *hosts, bool is_pool);

#endif
