/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the rounds of the health check keep in the state directory. A check that may be slow is a
 * job: it runs in a process of its own, so that it cannot delay the check of the network, and
 * leaves its result for the following rounds. Times are those of deadline_now().
 */
#ifndef RELEVO_HEALTH_JOB_H
#define RELEVO_HEALTH_JOB_H

#include <jansson.h>

#include "cli/common.h"
#include "cluster/host_health/host_report.h"

struct job_result {
	bool is_valid;   /* false if there is none, or if it is too old to be believed */
	bool is_expired; /* it is too old */
	long long begun, ended;
	struct host_faults faults;
	const json_t *data; /* all members; lives until the process exits */
};

/* Adds the job's own members to `data`. False if it has no result. */
typedef bool job_work(const void *input, struct host_faults *faults, json_t *data);

/* Starts the job unless it is running, and waits up to `wait_ms` for its end. */
void job_start(const char *name, job_work *work, const void *input, long wait_ms);

struct job_result job_load(const char *name);

/* The JSON object in the state file of this name, or NULL. It lives until the process exits. */
const json_t *health_state_load(const char *name);

/* Adds the version of the format, and writes the file if that is possible. */
void health_state_save(const char *name, json_t *object);

void health_state_remove(const char *name);

#endif
