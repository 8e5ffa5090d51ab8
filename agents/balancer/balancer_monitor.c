// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer_monitor: the checks of monitor at OCF_CHECK_LEVEL 10 and 20. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "balancer_health.h"
#include "balancer_listen.h"
#include "balancer_monitor.h"
#include "balancer_process.h"
#include "balancer_settings.h"
#include "base/deadline.h"
#include "net/service.h"

/* How long the program may take to list its servers, in ms, before it counts as hung. */
#define ANSWER_TIMEOUT 10000

/* How often it is asked when it answers other questions, but not this one. */
#define ATTEMPTS 5

/* `ret_cut_off`: the program refused or broke off its answer, as for a moment during a reload. */
static enum health check_servers(struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, bool *ret_cut_off, char ret_reason[BALANCER_REASON_MAX])
{
	struct balancer_health health = {
		.min_up = balancer_settings.min_up,
		.certificate_days = balancer_settings.certificate_days,
	};
	char why[BALANCER_REASON_MAX];
	enum balancer_result result = balancer_listen_check(balancer, worker, deadline, why);
	int r;

	*ret_cut_off = false;
	/* No listener is no failure: a person may have sent "disable frontend" to HAProxy. */
	if (result != BALANCER_OK && result != BALANCER_NO_LISTENER) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"does not serve on all its addresses: %.400s", why);
		return HEALTH_FAILED;
	}
	r = balancer->program->get_health(balancer, deadline, &health);
	if (r == 0)
		return balancer_health_describe(&health, ret_reason, BALANCER_REASON_MAX);
	*ret_cut_off = r != -ETIMEDOUT;
	snprintf(ret_reason, BALANCER_REASON_MAX, "does not report the state of its servers: %s",
		strerror(-r));
	return HEALTH_FAILED;
}

enum health balancer_monitor_servers(struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	struct deadline slice = deadline_slice(deadline, ANSWER_TIMEOUT);
	char unused[BALANCER_REASON_MAX];
	struct balancer_view view;
	enum health health;
	bool cut_off;

	if (!*balancer->socket) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"has no control socket that reports the state of its servers");
		return HEALTH_DEGRADED;
	}
	for (int attempt = 1;; attempt++) {
		health = check_servers(balancer, worker, &slice, &cut_off, ret_reason);
		if (health != HEALTH_FAILED ||
			balancer_get_view(balancer, &slice, &view, unused) != BALANCER_OK)
			return health;
		/* After a reload in the meantime the new worker is checked instead. */
		if (view.worker == worker && (!cut_off || attempt == ATTEMPTS))
			return health;
		worker = view.worker;
	}
}

enum health balancer_monitor_probe(const struct balancer_settings *settings,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	char why[256];

	if (!settings->probe ||
		service_ask(&settings->service, &settings->answer,
			deadline_within(deadline, settings->probe_timeout), why, sizeof(why)) == 0)
		return HEALTH_GOOD;
	snprintf(ret_reason, BALANCER_REASON_MAX, "does not serve: '%.150s' %s", settings->probe,
		why);
	return HEALTH_FAILED;
}
