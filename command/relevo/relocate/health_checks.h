/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The former names of the quorum check in health/preflight_live.h, for verbs/leave/leave.c. */
#ifndef RELEVO_HEALTH_CHECKS_H
#define RELEVO_HEALTH_CHECKS_H

#include "health/preflight_live.h"

struct health_problems {
	int count;
	struct preflight preflight;
};

static inline void health_check_quorum(
	const xmlDoc *cib, const char *const nodes[], long timeout_ms, struct health_problems *ret)
{
	(void)timeout_ms;
	preflight_query_quorum(cib, nodes, &ret->preflight);
	ret->count = ret->preflight.obstacles.count;
}

static inline enum exit_code health_refuse(const struct health_problems *problems)
{
	return preflight_conclude(&problems->preflight, stdout);
}

#endif
