/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the problems that an administrator must know about. Pure. */
#ifndef RELEVO_PROBLEMS_H
#define RELEVO_PROBLEMS_H

#include "cluster/cluster_query.h"

#define PROBLEM_MAX 1024

/* All texts are as they came. */
struct problem {
	const char *about;   /* the name of a service or node, or "" for the cluster */
	const char *text;    /* follows it */
	const char *advice;  /* what helps, a sentence or two */
	const char *command; /* that mends it or says more, for a shell on this node; "": none */
};
typedef void problem_taker(void *data, const struct problem *problem);

/* Tells each problem to `take`; their number. */
int problems_find(const struct cluster_query *look, problem_taker *take, void *data);

#endif
