/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The dashboard's view of the sites. */
#ifndef RELEVO_DASHBOARD_SITES_H
#define RELEVO_DASHBOARD_SITES_H

#include <stdio.h>

#include "cluster/cluster_query.h"

/* The sites side by side with what runs where, the mirrors between them, and what if one fails. */
void dashboard_print_sites(const struct cluster_query *query, long long now, FILE *to);

#endif
