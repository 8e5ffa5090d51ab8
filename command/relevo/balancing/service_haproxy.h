/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The HAProxy configuration of a service. It is the same on all hosts. Pure. */
#ifndef RELEVO_SERVICE_HAPROXY_H
#define RELEVO_SERVICE_HAPROXY_H

#include "balancing/service_context.h"
#include "balancing/service_file.h"
#include "cli/words.h"

/* `peers` has the address of each of the service's hosts, if it has a peers port. */
const char *service_haproxy_file(const struct service *service, const struct words *peers,
	const struct service_additions *additions);

/* The fallback address that such a file, which may be NULL, has for a server; or NULL. */
const char *service_haproxy_fallback(const char *file, const struct backend *server);

#endif
