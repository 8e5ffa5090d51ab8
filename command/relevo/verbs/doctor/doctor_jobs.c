// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_jobs: workers take job numbers from a counter in shared memory. The cost of fork() grows
 * with the size of the CIB in memory, so one process for each job would take quadratic time.
 */
#include "verbs/doctor/doctor_jobs.h"

#include <err.h>
#include <stdatomic.h>
#include <sys/mman.h>

#include "base/parallel.h"
#include "cli/common.h"

struct progress {
	atomic_int next;
	atomic_bool is_finished[];
};

/* The workers' input, because parallel_guarded() passes them only a number. */
static struct {
	void (*job)(const void *data, int number, void *result);
	const void *data;
	int count;
	size_t size;
	struct progress *progress; /* shared */
	char *results;             /* shared */
} queue;

static void *map_shared(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		err(EXIT_REFUSED, "relevo");
	return memory;
}

static void run_worker(int worker, void *unused)
{
	int number;

	(void)worker;
	(void)unused;
	while ((number = atomic_fetch_add(&queue.progress->next, 1)) < queue.count) {
		queue.job(queue.data, number, queue.results + (size_t)number * queue.size);
		atomic_store(&queue.progress->is_finished[number], true);
	}
}

void *doctor_run_jobs(void (*job)(const void *data, int number, void *result), const void *data,
	int count, size_t size, const struct deadline *deadline)
{
	static const char *const no_guards[PARALLEL_MAX];
	size_t progress_size = sizeof(struct progress) + (size_t)count * sizeof(atomic_bool);
	char *results = arena_alloc((size_t)count * size), unused[PARALLEL_MAX];
	int errors[PARALLEL_MAX];

	if (count == 0)
		return results;
	queue.job = job;
	queue.data = data;
	queue.count = count;
	queue.size = size;
	queue.progress = map_shared(progress_size);
	queue.results = map_shared((size_t)count * size);
	parallel_guarded(run_worker, count < PARALLEL_MAX ? count : PARALLEL_MAX, unused, 1,
		no_guards, errors, deadline);
	for (size_t i = 0; i < (size_t)count; i++)
		if (atomic_load(&queue.progress->is_finished[i]))
			memcpy(results + i * size, queue.results + i * size, size);
	munmap(queue.progress, progress_size);
	munmap(queue.results, (size_t)count * size);
	return results;
}
