// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * forecast_jobs: the background process holds the lock JOB, and the state JOB has its identity and
 * the digest of its CIB. It is ended as soon as a caller has seen another CIB.
 */
#include "cluster/forecasts/forecast_jobs.h"

#include <signal.h>
#include <sys/wait.h>

#include "base/parallel.h"
#include "base/process.h"
#include "base/state.h"
#include "cli/subcommand.h"

#define JOB "forecast"

/* A caller waits for this part of its --timeout, or for all of a long one but the reserve. */
#define WAIT_DIVISOR 3
#define RESERVE_MS   30000

/* In the background, a simulation has failed after this time, plus a multiple of the estimate. */
#define PATIENCE_MS     60000
#define PATIENCE_FACTOR 20

#define HANDOVER_MS 2000 /* for the previous background process to end */

struct jobs {
	struct forecast_site *simulation;
	int count;
	const xmlNode *cib;
	const char *text;
	struct forecast_cache *cache;
};

static const char *name_question(const struct forecast_site *simulation)
{
	return arena_printf(
		"%d %s %s", simulation->quorate, simulation->host ?: "*", simulation->site);
}

/* Takes what the cache has. Returns the number of simulations that are still to be run. */
static int take_cached(const struct jobs *jobs)
{
	int pending = 0;

	for (struct forecast_site *one = jobs->simulation; one < jobs->simulation + jobs->count;
		one++) {
		const char *graph = forecast_cache_find(jobs->cache, name_question(one));

		if (one->is_pending && graph) {
			one->graph_text = *graph ? arena_printf("%s", graph) : NULL;
			one->is_pending = false;
		}
		pending += one->is_pending;
	}
	return pending;
}

static void run_in_foreground(const struct jobs *jobs, const struct deadline *deadline)
{
	scheduler_simulate(jobs->simulation, jobs->count, jobs->cib, jobs->text, deadline);
	for (int i = 0; i < jobs->count; i++) {
		const char *question = name_question(&jobs->simulation[i]);

		if (jobs->simulation[i].graph_text && !forecast_cache_find(jobs->cache, question))
			forecast_cache_add(jobs->cache, question, jobs->simulation[i].graph_text);
	}
}

/* One at a time, because the host's VMs need its CPUs. */
static void run_in_background(void *data)
{
	const struct jobs *jobs = data;
	long patience = PATIENCE_MS + PATIENCE_FACTOR * scheduler_estimate(jobs->text, 1);
	struct deadline deadline = deadline_in(HANDOVER_MS);
	char identity[PROCESS_TEXT_MAX];
	struct process self;
	struct state state;

	/* After a second fork, the caller has no child left to wait for. */
	if (fork() != 0 || state_lock(JOB, &deadline) < 0 || process_look(getpid(), &self) < 0)
		return;
	state_load(&state, JOB);
	state_set(&state, "process", process_format(&self, identity));
	state_set(&state, "digest", jobs->cache->digest);
	if (state_save(&state) < 0)
		return;
	forecast_cache_reload(jobs->cache);
	for (struct forecast_site *one = jobs->simulation; take_cached(jobs); one++) {
		if (!one->is_pending)
			continue;
		deadline = deadline_in(patience);
		scheduler_simulate(one, 1, jobs->cib, jobs->text, &deadline);
		one->is_pending = false;
		forecast_cache_add(jobs->cache, name_question(one), one->graph_text ?: "");
		if (!forecast_cache_save(jobs->cache))
			break;
	}
	state_remove(JOB);
}

/* True if a background process works on this CIB. One that works on another CIB is ended. */
static bool keep_current_job(const struct forecast_cache *cache)
{
	char text[PROCESS_TEXT_MAX], digest[sizeof(cache->digest)];
	struct process process;
	struct state state;

	if (state_load(&state, JOB) < 0 || !state_get(&state, "process", text, sizeof(text)) ||
		process_parse(text, &process) < 0 || !process_alive(&process))
		return false;
	if (state_get(&state, "digest", digest, sizeof(digest)) && !strcmp(digest, cache->digest))
		return true;
	process_signal(&process, SIGKILL);
	return false;
}

void forecast_jobs_run(struct forecast_site simulations[], int count, const xmlNode *cib,
	const char *text, struct forecast_cache *cache)
{
	struct jobs jobs = { simulations, count, cib, text, cache };
	long wait_ms = cli_options.timeout / WAIT_DIVISOR;
	bool has_job = keep_current_job(cache), is_quick;
	struct deadline deadline;
	int pending;
	pid_t child;

	if (wait_ms < cli_options.timeout - RESERVE_MS)
		wait_ms = cli_options.timeout - RESERVE_MS;
	deadline = deadline_in(wait_ms);
	pending = take_cached(&jobs);
	is_quick = pending && scheduler_estimate(text, pending) <= 2 * wait_ms;
	if (is_quick && has_job) {
		auto_close int lock = state_lock(JOB, &deadline);

		has_job = lock < 0;
		forecast_cache_reload(cache);
		take_cached(&jobs);
	}
	if (is_quick && !has_job)
		run_in_foreground(&jobs, &deadline);
	if (!forecast_cache_save(cache) || !take_cached(&jobs) || has_job)
		return;
	child = detached_run(run_in_background, &jobs, 0);
	if (child > 0)
		waitpid(child, NULL, 0);
}
