// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * plan: types a plan's lines one after the other, and takes them back in the other direction if one
 * fails or a signal comes.
 */
#include "remote/plan.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/host_name.h"
#include "base/value.h"
#include "cli/message.h"
#include "cli/progress.h"
#include "cli/prompt.h"
#include "remote/ssh.h"

#define FOREVER  (1LL << 40)
#define PATIENCE 60000  /* ms: for a line that asks */
#define RETURN   600000 /* for one that takes back: a guest may have to stop */
#define FRESH    600000 /* for an answer: what was read before may change meanwhile */

#define LOCKS "/run/lock/relevo-"

/* Exit code of a line whose work was done already. */
#define FOUND 99

struct plan_options plan_options;

struct plan_text {
	struct plan_text *next;
	char text[];
};

/* The write end of a pipe: a signal that is to end the plan fills it, and the children see that. */
static int alarm_end = -1;

static void raise_alarm(int number)
{
	int saved = errno;

	(void)number;
	(void)!write(alarm_end, "", 1);
	errno = saved;
}

__attribute__((format(printf, 2, 0))) static const char *keep(
	struct plan *plan, const char *format, va_list args)
{
	struct plan_text *kept;
	va_list again;
	int length;

	va_copy(again, args);
	length = vsnprintf(NULL, 0, format, again);
	va_end(again);
	kept = malloc(sizeof(*kept) + (size_t)length + 1);
	if (!kept)
		abort(); /* nothing was changed yet, and no line may be missing */
	vsnprintf(kept->text, (size_t)length + 1, format, args);
	kept->next = plan->texts;
	plan->texts = kept;
	return kept->text;
}

const char *plan_text(struct plan *plan, const char *format, ...)
{
	const char *text;
	va_list args;

	va_start(args, format);
	text = keep(plan, format, args);
	va_end(args);
	return text;
}

const char *plan_word(struct plan *plan, const char *text)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				    "_-./:=@%+,";
	const char *word = "'";

	if (*text && !text[strspn(text, plain)])
		return plan_text(plan, "%s", text);
	while (strchr(text, '\'')) {
		word = plan_text(plan, "%s%.*s'\\''", word, (int)strcspn(text, "'"), text);
		text = strchr(text, '\'') + 1;
	}
	return plan_text(plan, "%s%s'", word, text);
}

struct plan_step *plan_type(struct plan *plan, const char *hosts, const char *format, ...)
{
	struct plan_step *step = calloc(1, sizeof(*step));
	va_list args;

	if (!step)
		abort();
	va_start(args, format);
	step->line = keep(plan, format, args);
	va_end(args);
	step->hosts = hosts;
	if (!plan->end)
		plan->end = &plan->steps;
	*plan->end = step;
	plan->end = &step->next;
	return step;
}

void plan_free(struct plan *plan)
{
	for (struct plan_step *step = plan->steps, *next; step; step = next) {
		next = step->next;
		free(step);
	}
	for (struct plan_text *text = plan->texts, *next; text; text = next) {
		next = text->next;
		free(text);
	}
	plan->steps = NULL;
	plan->end = NULL;
	plan->texts = NULL;
}

void plan_print(const struct plan *plan, FILE *to)
{
	const char *hosts = "";

	for (const struct plan_step *step = plan->steps; step; step = step->next) {
		if (strcmp(step->hosts, hosts) != 0) {
			fputs("# on ", to);
			for (const char *c = step->hosts; *c; c++)
				*c == ' ' ? fputs(strchr(c + 1, ' ') ? ", " : " and ", to)
					  : fputc(*c, to);
			fputc('\n', to);
		}
		hosts = step->hosts;
		if (step->input)
			fprintf(to, "%s <<'END'\n%sEND\n", step->line, step->input);
		else
			fprintf(to, "%s\n", step->line);
	}
}

/* Some hosts, as calls of a line that each of them gets. */
struct crowd {
	char names[PLAN_HOSTS][256];
	struct host_call calls[PLAN_HOSTS];
	int count;
};

static void gather(const char *hosts, const char *line, struct crowd *ret)
{
	ret->count = 0;
	while (ret->count < PLAN_HOSTS && sscanf(hosts, " %255s", ret->names[ret->count]) == 1) {
		ret->calls[ret->count] = (struct host_call){
			.host = ret->names[ret->count],
			.line = line,
		};
		ret->count++;
		hosts += strspn(hosts, " ");
		hosts += strcspn(hosts, " ");
	}
}

/*
 * What a line has started may go on after its call was cut off, here and on other hosts. It has the
 * line's lock, in which its process group is named: the next line ends it. Whose call still lives
 * was found out before (take_lock()).
 */
static char *write_script(const struct plan *plan, const char *done, const char *line)
{
	char *script;

	if (asprintf(&script,
		    "lock=" LOCKS "%s.line\nexec 9<>$lock\n"
		    "flock -n 9 || { kill -- -$(cat $lock) || :; flock -w 30 9; }\necho $$ >$lock\n"
		    "if (\n%s\n) </dev/null >/dev/null 2>&1; then exit %d; fi\n{\n%s\n} 9>&-\n",
		    plan->guest, done ? done : "false", FOUND, line) < 0)
		abort();
	return script;
}

/* Gives a step the host that has the guest now: a line before it may have taken an hour. */
static void follow_guest(struct plan *plan, struct plan_step *step)
{
	struct deadline deadline = deadline_in(PATIENCE);
	struct host_call call = { .host = plan->self, .line = plan->locate };
	size_t length;

	if (!step->follows)
		return;
	host_call_all(plan->self, &call, 1, &deadline);
	length = strcspn(call.text, "\n");
	if (call.status == 0 && length + 1 == call.size &&
		value_has_word(plan->hosts, call.text, length))
		step->hosts = plan_text(plan, "%.*s", (int)length, call.text);
	free(call.text);
}

static void tell_line(void *guest, const char *line)
{
	cli_report(guest, "%s", line);
}

/* 0, or -1 and the first reason has been told. */
static int type_step(struct plan *plan, struct plan_step *step, int stop)
{
	struct deadline deadline = deadline_in(FOREVER);
	auto_free char *script = write_script(plan, step->done, step->line);
	struct progress progress = { .what = plan->guest, .since = deadline_now() };
	struct lines lines[PLAN_HOSTS] = { 0 };
	struct crowd crowd;
	int r = 0;

	follow_guest(plan, step);
	gather(step->hosts, script, &crowd);
	if (step->title)
		cli_report(plan->guest, "%s", step->title);
	for (int i = 0; i < crowd.count; i++) {
		crowd.calls[i].input = step->input;
		crowd.calls[i].stop = stop;
		if (step->percent) {
			crowd.calls[i].take = progress_parse;
			crowd.calls[i].data = &progress;
		} else if (step->waits) {
			lines[i] = (struct lines){ .take = tell_line, .data = (void *)plan->guest };
			crowd.calls[i].take = lines_add;
			crowd.calls[i].data = &lines[i];
		}
	}
	step->typed = (1U << crowd.count) - 1;
	host_call_all(plan->self, crowd.calls, crowd.count, &deadline);
	for (int i = 0; i < crowd.count; i++) {
		struct host_call *call = &crowd.calls[i];

		free(call->text);
		if (call->status == FOUND) {
			step->typed &= ~(1U << i);
			step->found |= 1U << i;
		} else if (call->status != 0) {
			if (step->whole && call->status > 0)
				step->typed &= ~(1U << i);
			if (r == 0)
				cli_error(0, NULL, "%s on %s: %s",
					step->title ? step->title : step->line, call->host,
					call->why);
			r = -1;
		}
	}
	return r;
}

/* False if something is left; that has been told. */
static bool take_back(struct plan *plan, struct plan_step *step)
{
	struct deadline deadline = deadline_in(RETURN);
	unsigned on = step->typed | (plan->resumes ? step->found : 0);
	auto_free char *script = NULL;
	struct crowd crowd;
	int count = 0;
	bool clean = true;

	if (!on || !step->undo)
		return true;
	script = write_script(plan, NULL, step->undo);
	follow_guest(plan, step);
	gather(step->hosts, script, &crowd);
	for (int i = 0; i < crowd.count; i++) {
		crowd.calls[i].input = step->old;
		if (on & 1U << i)
			crowd.calls[count++] = crowd.calls[i];
	}
	host_call_all(plan->self, crowd.calls, count, &deadline);
	for (int i = 0; i < count; i++) {
		free(crowd.calls[i].text);
		if (crowd.calls[i].status == 0)
			continue;
		cli_error(0, plan->again, "not taken back on %s: %s: %s", crowd.calls[i].host,
			step->title ? step->title : step->line, crowd.calls[i].why);
		clean = false;
	}
	return clean;
}

/* Takes back the steps up to `last`, from there to the first, or to one that others rely on. */
static bool take_back_all(struct plan *plan, struct plan_step *last)
{
	bool clean = true;

	for (;;) {
		struct plan_step *before = plan->steps;

		clean = take_back(plan, last) && clean;
		if (last == plan->steps || (last->holds && !clean))
			return clean;
		while (before->next != last)
			before = before->next;
		last = before;
	}
}

/* True if a line was typed up to `last` that cannot be undone. */
static bool is_final(const struct plan *plan, const struct plan_step *last)
{
	const struct plan_step *step = plan->steps;

	while (step != last && !(step->final && (step->typed | step->found)))
		step = step->next;
	return step->final && (step->typed | step->found);
}

/* What is left of a plan that was not typed to its end. */
static void give_up(struct plan *plan, struct plan_step *last)
{
	if (is_final(plan, last)) {
		cli_report(plan->guest, "not finished; the same command goes on from here");
		return;
	}
	cli_report(plan->guest, "taking back what was done ...");
	if (take_back_all(plan, last))
		cli_report(plan->guest, "all is as it was before");
}

static void watch_signals(void (*handler)(int))
{
	const struct sigaction action = { .sa_handler = handler, .sa_flags = SA_RESTART };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	signal(SIGPIPE, SIG_IGN);
}

/*
 * One call at a time changes a guest, from whichever host: this one holds a lock here, and none may
 * be held elsewhere. A descriptor, or -1 and why has been told.
 */
static int take_lock(const struct plan *plan)
{
	struct deadline deadline = deadline_in(PATIENCE);
	char path[PATH_MAX], line[PATH_MAX + 64];
	const char *busy = NULL, *why = NULL;
	struct crowd crowd;
	int fd;

	snprintf(path, sizeof(path), LOCKS "%s", plan->guest);
	snprintf(line, sizeof(line), "flock -n %s true", path);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0) {
		cli_error(errno, "only root may change a guest",
			"nothing was done: cannot open the lock '%s'", path);
		return -1;
	}
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		busy = plan->self;
	gather(plan->hosts, line, &crowd);
	for (int i = 0; i < crowd.count; i++)
		if (host_name_equal(crowd.names[i], plan->self))
			crowd.calls[i].line = "true";
	host_call_all(plan->self, crowd.calls, crowd.count, &deadline);
	for (int i = 0; i < crowd.count; i++) {
		free(crowd.calls[i].text);
		if (crowd.calls[i].status < 0)
			why = crowd.calls[i].why;
		else if (crowd.calls[i].status > 0)
			busy = crowd.names[i];
	}
	if (why)
		cli_error(0, NULL, "nothing was done: %s", why);
	else if (busy)
		cli_error(0, "wait for it", "nothing was done: another relevo changes '%s' on %s",
			plan->guest, busy);
	if (why || busy)
		close(steal_fd(&fd));
	return fd;
}

enum exit_code plan_run(struct plan *plan)
{
	struct plan_step *step = plan->steps;
	enum exit_code code = EXIT_OK;
	auto_close int lock = take_lock(plan);
	int ends[2];

	if (lock < 0)
		return EXIT_REFUSED;
	if (pipe2(ends, O_CLOEXEC) < 0)
		return cli_error(errno, NULL, "nothing was done");
	alarm_end = ends[1];
	watch_signals(raise_alarm);
	while (step && type_step(plan, step, ends[0]) == 0)
		step = step->next;
	watch_signals(SIG_IGN);
	if (step) {
		give_up(plan, step);
		code = EXIT_PROBLEM;
	}
	ssh_disconnect(plan->self, plan->hosts);
	watch_signals(SIG_DFL);
	close(ends[0]);
	close(ends[1]);
	return code;
}

enum exit_code plan_execute(struct plan *plan)
{
	long long since = deadline_now();
	enum exit_code code;

	if (plan_options.print) {
		plan_print(plan, stdout);
		return EXIT_OK;
	}
	code = cli_confirm(plan_options.yes, plan->confirm, stdout);
	if (code == EXIT_OK && deadline_now() - since > FRESH)
		return cli_error(0, "type the command again",
			"nothing was done: all this was looked at %lld minutes ago",
			(deadline_now() - since) / 60000);
	return code == EXIT_OK ? plan_run(plan) : code;
}
