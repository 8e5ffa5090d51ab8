// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * plan_run: runs the steps in order, and undoes them in reverse order after a failure or a signal.
 */
#include "remote/plan_run.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>

#include "base/child.h"
#include "base/state.h"
#include "base/value.h"
#include "cli/common.h"
#include "cli/progress.h"
#include "cli/prompt.h"
#include "cluster/activities/conflicts.h"
#include "cluster/session.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/plan_effects.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* Timeouts in ms. */
#define FOREVER_MS (1LL << 40)
#define QUERY_MS   60000
#define CHECK_MS   180000 /* libvirt may have to probe qemu first */
#define UNDO_MS    600000 /* a VM may have to stop */
#define CONFIRM_MS 600000 /* after which the facts behind a plan are too old */

/* The exit code of a step that was already done. */
#define SKIPPED 99

struct plan_options plan_options;

/* The write end of a pipe. A signal makes the pipe readable, which ends the running step. */
static int signal_pipe = -1;

static void note_signal(int number)
{
	int saved = errno;

	(void)number;
	(void)!write(signal_pipe, "", 1);
	errno = saved;
}

/* The same commands for several hosts. */
struct host_batch {
	struct host_call *calls;
	int count;
};

static struct host_batch prepare_batch(
	const char *hosts, struct commands commands, const char *input)
{
	const struct words *names = words_split(hosts);
	struct host_call *calls = arena_alloc((size_t)names->count * sizeof(*calls));

	for (int i = 0; i < names->count; i++)
		calls[i] = (struct host_call){
			.host = names->word[i], .commands = commands, .input = input
		};
	return (struct host_batch){ calls, names->count };
}

/* A plan needs only the exit codes, so the replies are dropped. */
static void run_batch(const struct plan *plan, struct host_batch batch, long long timeout_ms)
{
	struct deadline deadline = deadline_in(timeout_ms);

	host_call_all(plan->self, batch.calls, batch.count, &deadline);
	for (int i = 0; i < batch.count; i++)
		free(batch.calls[i].text);
}

static const char *lock_path(const char *subject, const char *host)
{
	return arena_printf(PLAN_LOCKS "%s@%s", subject, host);
}

/* Makes each call of Pacemaker's tools in the commands check for quorum before it writes. */
static struct commands guard_cib(struct commands run)
{
	struct commands guarded = shell_command("relevo_guard_cib");

	shell_append(&guarded, run);
	return guarded;
}

/* Prepares commands of a step for its hosts, where they run under the lock of a step. */
static struct host_batch prepare_step(const struct plan *plan, const struct plan_step *step,
	struct commands done, struct commands run, const char *input)
{
	long size = input ? (long)strlen(input) : 0;
	struct host_batch batch;

	if (!step->waives_quorum)
		run = guard_cib(run);
	if (!plan->best_effort && !step->is_urgent)
		shell_add(&run, "relevo_flush_system");
	batch = prepare_batch(step->hosts, run, input);
	for (int i = 0; i < batch.count && !plan->best_effort; i++)
		batch.calls[i].commands = shell_command("relevo_run_step %ld %s.line %d %s %s",
			size, lock_path(plan->subject, batch.calls[i].host), SKIPPED,
			done.text ? done.text : "false", run.text);
	return batch;
}

/* The VM may have moved, because an earlier step can take an hour. */
static void follow_guest(const struct plan *plan, struct plan_step *step)
{
	auto_free char *reply = NULL;
	size_t length;

	if (!step->follows_guest)
		return;
	reply = host_run(plan->self, plan->self, plan->locate, QUERY_MS, NULL);
	if (!reply)
		return;
	length = strcspn(reply, "\n");
	if (length + 1 == strlen(reply) && value_has_word(plan->hosts, reply, length))
		step->hosts = arena_printf("%.*s", (int)length, reply);
}

static void report_line(void *subject, const char *line)
{
	cli_report(subject, "%s", line);
}

static enum step_outcome find_outcome(const struct plan_step *step, int status)
{
	if (status == SKIPPED)
		return STEP_SKIPPED;
	return step->atomic && status > 0 ? STEP_NOT_RUN : STEP_RAN;
}

/* Returns 0, or reports the first failure and returns -1. */
static int run_step(struct plan *plan, struct plan_step *step, long long began, int stop)
{
	struct progress progress = { .what = plan->subject, .since = deadline_now() };
	struct host_batch batch;
	int r = 0;

	follow_guest(plan, step);
	batch = prepare_step(plan, step, step->done, step->run, step->input);
	if (step->title)
		cli_report(plan->subject, "%s", step->title);
	for (int i = 0; i < batch.count; i++) {
		batch.calls[i].stop = stop;
		if (step->shows_progress) {
			batch.calls[i].take = progress_parse;
			batch.calls[i].data = &progress;
		} else if (step->shows_output) {
			struct lines *lines = arena_alloc(sizeof(*lines));

			*lines = (struct lines){ .take = report_line,
				.data = (void *)plan->subject };
			batch.calls[i].take = lines_add;
			batch.calls[i].data = lines;
		}
	}
	step->outcomes = arena_alloc((size_t)batch.count * sizeof(*step->outcomes));
	run_batch(plan, batch, step->end_ms ? began + step->end_ms - deadline_now() : FOREVER_MS);
	for (int i = 0; i < batch.count; i++) {
		struct host_call *call = &batch.calls[i];

		step->outcomes[i] = find_outcome(step, call->status);
		step->took_effect |= step->outcomes[i] != STEP_NOT_RUN;
		if (call->status != 0 && call->status != SKIPPED) {
			if (r == 0)
				cli_error(0, NULL, "%s on %s: %s",
					step->title ? step->title : step->run.text, call->host,
					call->why);
			r = -1;
		}
	}
	return r;
}

/* Reports a failure, and returns false. */
static bool undo_step(struct plan *plan, struct plan_step *step)
{
	struct host_batch batch;
	int count = 0;
	bool clean = true;

	if (!step->took_effect || !step->undo.text)
		return true;
	follow_guest(plan, step);
	batch = prepare_step(plan, step, (struct commands){ 0 }, step->undo, step->undo_input);
	for (int i = 0; i < batch.count; i++)
		if (step->outcomes[i] == STEP_RAN ||
			(step->outcomes[i] == STEP_SKIPPED && plan->resumes))
			batch.calls[count++] = batch.calls[i];
	batch.count = count;
	run_batch(plan, batch, UNDO_MS);
	for (int i = 0; i < count; i++) {
		if (batch.calls[i].status == 0)
			continue;
		cli_error(0, plan->cleanup_hint, "not rolled back on %s: %s: %s",
			batch.calls[i].host, step->title ? step->title : step->run.text,
			batch.calls[i].why);
		clean = false;
	}
	return clean;
}

/* Undoes the steps from `last` back to the first, or until a required undo fails. */
static bool roll_back(struct plan *plan, struct plan_step *last)
{
	bool clean = true;

	for (;;) {
		struct plan_step *before = plan->steps;

		clean = undo_step(plan, last) && clean;
		if (last == plan->steps || (last->undo_required && !clean))
			return clean;
		while (before->next != last)
			before = before->next;
		last = before;
	}
}

/* True if a step up to `last` has passed the point of no return. */
static bool is_irreversible(const struct plan *plan, const struct plan_step *last)
{
	const struct plan_step *step = plan->steps;

	while (step != last && !(step->no_rollback && step->took_effect))
		step = step->next;
	return step->no_rollback && step->took_effect;
}

/* Returns true if all changes of this run were rolled back. */
static bool abort_plan(struct plan *plan, struct plan_step *last)
{
	if (is_irreversible(plan, last)) {
		cli_report(plan->subject, "incomplete; run the same command again to resume");
		return false;
	}
	cli_report(plan->subject, "rolling back ...");
	if (!roll_back(plan, last))
		return false;
	cli_report(plan->subject, "all changes were rolled back");
	return true;
}

static void end_plan(struct plan *plan, struct plan_step *failed)
{
	bool is_rolled_back = failed && !plan->best_effort && abort_plan(plan, failed);

	if (!plan->operation)
		return;
	if (!failed)
		operation_finish(plan->operation);
	else if (is_rolled_back)
		operation_roll_back(plan->operation);
	else
		operation_abandon(plan->operation);
}

void plan_set_signal_handler(void (*handler)(int), int flags)
{
	const struct sigaction action = { .sa_handler = handler, .sa_flags = flags };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	signal(SIGPIPE, SIG_IGN);
}

int plan_open_lock(const char *path)
{
	if (state_make_folder() < 0)
		return -1;
	return open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
}

/*
 * Takes the lock on this host first, and then tests it on the others. So two commands never both
 * get it. Reports a failure, except that another command has the lock: `ret_busy` names its host.
 */
static int try_lock(const struct plan *plan, const struct plan_lock *lock, const char **ret_busy)
{
	const char *path = lock_path(lock->name, plan->self), *busy = NULL, *why = NULL;
	struct host_batch batch = prepare_batch(lock->hosts, shell_command("true"), NULL);
	int fd = plan_open_lock(path);

	if (fd < 0) {
		cli_error(errno, "only root may change a guest",
			"nothing was done: cannot open the lock '%s'", path);
		return -1;
	}
	if (flock(fd, (lock->is_shared ? LOCK_SH : LOCK_EX) | LOCK_NB) < 0)
		busy = plan->self;
	for (int i = 0; i < batch.count; i++)
		if (lock->is_shared)
			batch.calls[i].commands = shell_command("relevo_can_share_lock %s",
				lock_path(lock->name, batch.calls[i].host));
		else if (host_name_equal(batch.calls[i].host, plan->self))
			batch.calls[i].commands = shell_command("relevo_is_unlocked %s.step", path);
		else
			batch.calls[i].commands = shell_command("relevo_is_released %s",
				lock_path(lock->name, batch.calls[i].host));
	run_batch(plan, batch, QUERY_MS);
	for (int i = 0; i < batch.count; i++) {
		if (batch.calls[i].status < 0)
			why = batch.calls[i].why;
		else if (batch.calls[i].status > 0)
			busy = batch.calls[i].host;
	}
	if (why)
		cli_error(0, NULL, "nothing was done: %s", why);
	else
		*ret_busy = busy;
	if (why || busy)
		close(steal_fd(&fd));
	return fd;
}

/* The pauses differ, so that two commands do not keep each other out again and again. */
int plan_await_lock(const struct plan *plan, const struct plan_lock *lock, long wait_ms)
{
	struct deadline deadline = deadline_in(wait_ms);

	for (int attempt = 0;; attempt++) {
		const char *busy = NULL;
		int fd = try_lock(plan, lock, &busy);

		if (!busy)
			return fd;
		if (deadline_left(&deadline) <= 0) {
			cli_error(0, "wait for it",
				"nothing was done: another relevo command is changing %s on %s",
				lock->what, busy);
			return -1;
		}
		if (attempt == 0)
			cli_report(plan->subject,
				"waiting for another relevo command, which is changing %s on %s",
				lock->what, busy);
		deadline_pause(&deadline, 200 + (int)((deadline_now() * getpid()) % 997));
	}
}

/*
 * A command on a host whose lock was not tested shows only in the CIB, such as a restore, which
 * needs no ssh. The lock of "cluster" and those with a dot belong to no resource.
 */
static enum exit_code check_other_hosts(const struct plan *plan, const struct plan_lock *lock)
{
	session_within(QUERY_MS);
	struct intent intent = { .kind = INTENT_LOCK, .nodes = *words_split(lock->hosts) };
	enum exit_code code;
	xmlDoc *cib;

	if (*lock->name == '.' || strcmp(lock->name, "cluster") == 0)
		return EXIT_OK;
	cib = session_poll(CLUSTER_CIB); /* a plan may lock each VM */
	/* With these errors, no cluster runs here. */
	if (!cib && (session_error() == -ENOENT || session_error() == -ENOTCONN))
		return EXIT_OK;
	if (!cib)
		return cli_error(0, cluster_hint(session_error()),
			"nothing was done: cannot tell whether another command is changing %s: %s",
			lock->what, session_why());
	words_add(&intent.resources, lock->name);
	words_add(&intent.nodes, plan->self);
	code = conflicts_check(xmlDocGetRootElement(cib), &intent, stderr);
	xmlFreeDoc(cib);
	return code;
}

static int take_lock(const struct plan *plan, const struct plan_lock *lock)
{
	auto_close int fd = plan_await_lock(plan, lock, 0);

	return fd >= 0 && check_other_hosts(plan, lock) == EXIT_OK ? steal_fd(&fd) : -1;
}

int plan_lock(const struct plan *plan)
{
	return take_lock(plan, &(struct plan_lock){ .name = plan->subject,
				       .what = arena_printf("'%s'", plan->subject),
				       .hosts = plan->hosts });
}

static enum exit_code run_check(const struct plan *plan, const struct plan_check *check)
{
	enum exit_code code = EXIT_OK;
	struct host_batch batch = prepare_batch(check->hosts, check->run, check->input);

	run_batch(plan, batch, CHECK_MS);
	for (int i = 0; i < batch.count; i++) {
		const struct host_call *call = &batch.calls[i];

		if (call->status == 0 || code != EXIT_OK)
			continue;
		if (call->status == PLAN_UNCHECKED && plan_options.print)
			cli_report(plan->subject, "not checked on '%s': %s", call->host, call->why);
		else if (call->status == PLAN_UNCHECKED || call->status < 0)
			code = cli_error(0, NULL,
				"nothing was done: cannot check the plan on '%s': %s", call->host,
				call->why);
		else
			code = cli_error(0, NULL, "nothing was done: %s on '%s': %s",
				check->refusal, call->host, call->why);
	}
	return code;
}

static enum exit_code run_checks(const struct plan *plan, bool has_locks)
{
	enum exit_code code = EXIT_OK;

	for (const struct plan_check *check = plan->checks; check && code == EXIT_OK;
		check = check->next)
		if (check->needs_locks == has_locks)
			code = run_check(plan, check);
	return code;
}

enum exit_code plan_verify(const struct plan *plan)
{
	return run_checks(plan, false);
}

/* Returns the last step that has failed, or NULL. */
static struct plan_step *run_steps(struct plan *plan, int stop)
{
	struct pollfd signalled = { .fd = stop, .events = POLLIN };
	struct plan_step *failed = NULL;
	long long began = deadline_now();

	for (struct plan_step *step = plan->steps; step; step = step->next) {
		if (plan->operation)
			operation_record(plan->operation, plan->self);
		if (run_step(plan, step, began, stop) == 0) {
			if (plan->operation && step->forms_cluster)
				plan->operation->is_recorded = false;
			continue;
		}
		failed = step;
		plan->interrupted = poll(&signalled, 1, 0) > 0;
		if (plan->interrupted || !plan->best_effort || step->is_required)
			break;
	}
	return failed;
}

static enum exit_code lock_and_run(struct plan *plan)
{
	bool needs_lock = !plan->best_effort && !plan->is_locked;
	auto_close int lock = needs_lock ? plan_lock(plan) : -1;
	struct plan_step *failed;
	int ends[2];

	if (lock < 0 && needs_lock)
		return EXIT_REFUSED;
	/* These are held until the process ends. */
	for (const struct plan_lock *other = plan->locks; other; other = other->next)
		if (take_lock(plan, other) < 0)
			return EXIT_REFUSED;
	if (run_checks(plan, true) != EXIT_OK)
		return EXIT_REFUSED;
	plan_warn_of_effects(plan);
	if (pipe2(ends, O_CLOEXEC) < 0)
		return cli_error(errno, NULL, "nothing was done");
	signal_pipe = ends[1];
	plan_set_signal_handler(note_signal, SA_RESTART);
	failed = run_steps(plan, ends[0]);
	plan_set_signal_handler(SIG_IGN, SA_RESTART);
	end_plan(plan, failed);
	ssh_disconnect(plan->self, plan->hosts);
	plan_set_signal_handler(SIG_DFL, SA_RESTART);
	close(ends[0]);
	close(ends[1]);
	return failed ? EXIT_PROBLEM : EXIT_OK;
}

enum exit_code plan_run(struct plan *plan)
{
	if (!plan_options.print)
		return lock_and_run(plan);
	plan_print(plan, stdout);
	return EXIT_OK;
}

enum exit_code plan_conclude(struct plan *plan)
{
	enum exit_code code = plan_run(plan);

	if (code == EXIT_OK)
		cli_report(plan->subject, "nothing is left to do for the interrupted command");
	return code;
}

enum exit_code plan_execute(struct plan *plan)
{
	long long since = deadline_now();
	enum exit_code code;

	plan_warn_of_effects(plan);
	code = cli_confirm(plan_options.yes || plan_options.print, plan->confirm, stdout);
	if (code == EXIT_OK && deadline_now() - since > CONFIRM_MS)
		return cli_error(0, "run the command again",
			"nothing was done: the plan is %lld minutes old",
			(deadline_now() - since) / 60000);
	return code == EXIT_OK ? plan_run(plan) : code;
}
