/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The states that can hold up an action, and that `relevo status` does not list as problems: most
 * are intended, pass by themselves, or are a detail of a problem that it lists. Pure.
 */
#ifndef RELEVO_CONDITIONS_H
#define RELEVO_CONDITIONS_H

#include "health/problem.h"

/* Those of the cluster's options, its nodes, its fencing history and its resource instances. */
void find_cluster_conditions(struct finder *finder);

/* Those of DRBD's replicas. */
void find_replica_conditions(struct finder *finder);

#endif
