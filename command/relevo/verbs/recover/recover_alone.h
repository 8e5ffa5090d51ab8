/* SPDX-License-Identifier: GPL-2.0-or-later */
/* relevo recover --without=HOST: starts the services on this host after a cold start. */
#ifndef RELEVO_RECOVER_ALONE_H
#define RELEVO_RECOVER_ALONE_H

#include "cli/message.h"
#include "cluster/cluster_query.h"

enum exit_code recover_alone(
	const struct cluster_query *query, const char *self, const char *missing);

#endif
