/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How the agent starts, queries and reloads HAProxy. */
#ifndef RELEVO_HAPROXY_H
#define RELEVO_HAPROXY_H

#include <stdbool.h>

#include "balancer_process.h"

extern const struct balancer_program haproxy_program;

/* True if this message of HAProxy is that a host name does not resolve. */
bool haproxy_is_unresolved(const char *message);

#endif
