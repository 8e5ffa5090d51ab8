// SPDX-License-Identifier: GPL-2.0-or-later
/* health_job: a lock in the state directory keeps a job from running twice. */
#include "verbs/health/health_job.h"

#include <fcntl.h>
#include <sys/wait.h>

#include "base/file.h"
#include "base/json.h"
#include "base/parallel.h"
#include "base/state.h"
#include "cli/common.h"

#define VERSION          1
#define STATE_BYTES_MAX  (16 << 20)
#define JOB_SECONDS_MAX  120
#define RESULT_LIFETIME  180000 /* ms */
#define POLL_INTERVAL_MS 10

struct job {
	const char *name;
	job_work *work;
	const void *input;
};

static const char *find_path(const char *name)
{
	return arena_printf(STATE_DIR "/%s.json", name);
}

const json_t *health_state_load(const char *name)
{
	size_t size;
	auto_free char *text = file_text(find_path(name), STATE_BYTES_MAX, &size);
	json_t *object = text ? json_read(text) : NULL;

	if (json_whole_number(object, "version") == VERSION)
		return object;
	json_decref(object);
	return NULL;
}

/* A full file system still has the pages of the old file. A reader ignores a torn text. */
static int overwrite(const char *path, const char *text)
{
	auto_close int fd = file_open(path, O_WRONLY, 0);
	size_t size = strlen(text);

	return fd >= 0 && write(fd, text, size) == (ssize_t)size ? ftruncate(fd, (off_t)size) : -1;
}

void health_state_save(const char *name, json_t *object)
{
	auto_free char *text = NULL;
	int r = state_make_folder();

	json_object_set_new(object, "version", json_integer(VERSION));
	text = json_dumps(object, JSON_COMPACT);
	if (text && r == 0)
		r = file_write(find_path(name), text, strlen(text), 0600);
	if (text && r == -ENOSPC)
		overwrite(find_path(name), text);
}

void health_state_remove(const char *name)
{
	file_remove(find_path(name));
}

static void run_job(void *data)
{
	const struct job *job = data;
	const struct deadline at_once = deadline_in(0);
	auto_close int lock = state_lock(job->name, &at_once);
	json_auto_t *result = json_pack("{sI}", "begun", (json_int_t)deadline_now());
	struct host_faults faults = { 0 };

	if (lock < 0 || !job->work(job->input, &faults, result))
		return;
	json_object_set_new(result, "faults", host_faults_format(&faults));
	json_object_set_new(result, "ended", json_integer(deadline_now()));
	health_state_save(job->name, result);
}

void job_start(const char *name, job_work *work, const void *input, long wait_ms)
{
	const struct deadline patience = deadline_in(wait_ms);
	struct job job = { name, work, input };
	pid_t pid = state_is_locked(name) ? 0 : detached_run(run_job, &job, JOB_SECONDS_MAX);

	while (pid > 0 && waitpid(pid, NULL, WNOHANG) == 0 && deadline_left(&patience) > 0)
		deadline_pause(&patience, POLL_INTERVAL_MS);
}

struct job_result job_load(const char *name)
{
	const json_t *data = health_state_load(name);
	long long ended = json_whole_number(data, "ended");

	if (!data || deadline_now() - ended > RESULT_LIFETIME)
		return (struct job_result){ .is_expired = data != NULL };
	return (struct job_result){
		.is_valid = true,
		.begun = json_whole_number(data, "begun"),
		.ended = ended,
		.faults = host_faults_parse(json_object_get(data, "faults")),
		.data = data,
	};
}
