/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The checks that monitor makes of a running balancer at a higher OCF_CHECK_LEVEL. `ret_reason`
 * says what is wrong, if the result is not HEALTH_GOOD.
 */
#ifndef RELEVO_BALANCER_MONITOR_H
#define RELEVO_BALANCER_MONITOR_H

#include <sys/types.h>

#include "balancer_health.h"
#include "balancer_process.h"
#include "balancer_settings.h"
#include "base/deadline.h"

/* Level 10: no other process listens on its addresses, and its servers and peers are up. */
enum health balancer_monitor_servers(struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX]);

/* Level 20: the address in parameter 'probe' answers as expected. Good without that parameter. */
enum health balancer_monitor_probe(const struct balancer_settings *settings,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX]);

#endif
