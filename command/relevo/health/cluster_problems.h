/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The problems of the whole cluster, and of the membership of its nodes. Pure. */
#ifndef RELEVO_CLUSTER_PROBLEMS_H
#define RELEVO_CLUSTER_PROBLEMS_H

#include "health/problem.h"

void find_cluster_problems(struct finder *finder);
void find_node_problems(struct finder *finder, int number);

#endif
