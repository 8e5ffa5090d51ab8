// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_jobs: more jobs than workers, and jobs that hang or die. */
#include "verbs/doctor/doctor_jobs.h"

#include <unistd.h>

#include "tap.h"

#define JOBS  200
#define HANGS 3
#define DIES  5

static void add_offset(const void *offset, int number, void *result)
{
	*(int *)result = number + *(const int *)offset;
	if (number == HANGS)
		pause();
	if (number == DIES)
		_exit(1);
}

int main(void)
{
	struct deadline deadline = deadline_in(3000);
	const int offset = 1000;
	const int *results = doctor_run_jobs(add_offset, &offset, JOBS, sizeof(int), &deadline);
	int correct = 0;

	for (int i = 0; i < JOBS; i++)
		correct += results[i] == i + offset;
	same(correct, JOBS - 2, "a job that hangs or dies does not hold up the others");
	ok(!results[HANGS] && !results[DIES], "... and its result is zero");
	return done();
}
