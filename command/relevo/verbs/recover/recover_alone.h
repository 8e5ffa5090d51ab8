/* SPDX-License-Identifier: GPL-2.0-or-later */
/* relevo recover --without=HOST: starts the services that wait for that host's replicas. */
#ifndef RELEVO_RECOVER_ALONE_H
#define RELEVO_RECOVER_ALONE_H

#include "cli/message.h"
#include "cluster/cluster_query.h"

enum exit_code recover_alone(
	const struct cluster_query *query, const char *self, const char *missing);

#endif
