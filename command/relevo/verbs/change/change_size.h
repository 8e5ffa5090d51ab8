/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes memory and vCPUs. */
#ifndef RELEVO_CHANGE_SIZE_H
#define RELEVO_CHANGE_SIZE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Plans the request, or refuses it. */
enum exit_code change_size(struct change *change, const struct change_request *request);

/* Lets the agent pin the vCPUs of a VM without failover to cores, or release them. */
enum exit_code change_pin(struct change *change, bool wanted);

#endif
