/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Before a new file replaces a working one, a second HAProxy without listeners runs its health
 * checks. So a change that would leave a port without backends is rolled back before a client
 * notices it. A rollback after the reload could not undo an edit that the user has made in the
 * file.
 */
#ifndef RELEVO_SERVICE_TRIAL_H
#define RELEVO_SERVICE_TRIAL_H

#include "balancing/service_context.h"

/* Inserts the steps that try the file before the step at `place`, if there is one. */
void service_insert_trial(
	const struct service *service, struct plan_step **place, const char *file);

#endif
