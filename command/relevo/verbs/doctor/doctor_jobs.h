/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs many jobs that may hang, such as one for each VM, in a few worker processes. */
#ifndef RELEVO_DOCTOR_JOBS_H
#define RELEVO_DOCTOR_JOBS_H

#include "cli/common.h"

/*
 * Calls `job` for the numbers 0 to count-1. Each call fills a result of `size` bytes. Returns the
 * array of results, in the arena. The result of a job that did not finish in time is all zeros. A
 * worker runs one job after another, so a job must not depend on what an earlier one has changed.
 */
void *doctor_run_jobs(void (*job)(const void *data, int number, void *result), const void *data,
	int count, size_t size, const struct deadline *deadline);

#endif
