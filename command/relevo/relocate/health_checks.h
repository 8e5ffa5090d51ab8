/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the reasons why it is unsafe to move services now. */
#ifndef RELEVO_HEALTH_CHECKS_H
#define RELEVO_HEALTH_CHECKS_H

#include <libxml/tree.h>

#include "base/log.h"
#include "cli/message.h"

#define HEALTH_PROBLEMS 12

struct health_problems {
	char lines[HEALTH_PROBLEMS][REASON_MAX];
	int count; /* may be more than there are lines */
};

/* Pure: nodes, options and resources of crm_mon's document, and mirrors by the CIB's status. */
void health_check(const xmlDoc *monitor, const xmlDoc *cib, struct health_problems *ret);

enum health_obstacle { OBSTACLE_NONE, OBSTACLE_NODE, OBSTACLE_DEGRADED, OBSTACLE_REPLICA };

/* The first kind of problem that a failback must wait for. Its problems go to `ret`. Pure. */
enum health_obstacle health_check_failback(
	const xmlDoc *monitor, const xmlDoc *cib, struct health_problems *ret);

/*
 * Whether pacemaker has a fence device for the node, and it answers; each may take `patience` ms.
 * `self` is the node that asks.
 */
void health_check_fencing(const xmlDoc *monitor, const xmlDoc *cib, const char *self,
	const char *node, long patience, struct health_problems *ret);

/* The same by what corosync says now, if it answers within `patience` ms. */
void health_check_quorum(
	const xmlDoc *cib, const char *node, long patience, struct health_problems *ret);

/* Tells all problems; EXIT_REFUSED. */
enum exit_code health_refuse(const struct health_problems *problems);

#endif
