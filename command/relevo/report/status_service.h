/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status NAME`: one VM or other service, with its problems. */
#ifndef RELEVO_STATUS_SERVICE_H
#define RELEVO_STATUS_SERVICE_H

#include <jansson.h>

#include "cluster/cluster_query.h"

/* Refuses a name that is no VM, resource or service of relevo serve. */
enum exit_code status_print_service(const struct cluster_query *query, const char *name,
	const json_t *outage_log, bool as_json, FILE *to);

#endif
