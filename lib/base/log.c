// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * log: writes to the system log without hanging, writes the trace and reasons, and reads the
 * kernel's log. Its statics change, as those of settings do.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "cleanup.h"
#include "deadline.h"
#include "file.h"
#include "log.h"
#include "value.h"

#define TRACE_DIR "/var/lib/heartbeat/trace_ra"

/* Between two interruptions of a syslog(3) that blocks, in microseconds. */
#define SYSLOG_INTERVAL_MIN 1000
#define SYSLOG_INTERVAL_MAX 250000

static char ident[128];
static FILE *trace;
static long long trace_start_ms;

void log_open(const char *program, const char *instance)
{
	snprintf(ident, sizeof(ident), *instance ? "%s(%s)" : "%s", program, instance);
	openlog(ident, LOG_PID, LOG_DAEMON);
}

static void interrupt(int signal)
{
	(void)signal;
}

static long long microseconds(struct timeval time)
{
	return time.tv_sec * 1000000LL + time.tv_usec;
}

/*
 * The timer that interrupts syslog(3). Shortly before the caller's own timer expires, a line may
 * take only a quarter of what is left, so that logging alone does not get an action aborted.
 */
static struct itimerval syslog_limit(void)
{
	struct itimerval own = { 0 };
	long long interval;

	getitimer(ITIMER_REAL, &own);
	interval = microseconds(own.it_value) / 8;
	if (!timerisset(&own.it_value) || interval > SYSLOG_INTERVAL_MAX)
		interval = SYSLOG_INTERVAL_MAX;
	if (interval < SYSLOG_INTERVAL_MIN)
		interval = SYSLOG_INTERVAL_MIN;
	return (struct itimerval){ { 0, interval }, { 0, interval } };
}

/* Arms the caller's timer again, less the `ms` for which it was suspended. */
static void resume_timer(struct itimerval timer, long long ms)
{
	long long left = microseconds(timer.it_value) - ms * 1000;

	if (!timerisset(&timer.it_value))
		return;
	if (left < 1)
		left = 1; /* 0 would disarm it */
	timer.it_value = (struct timeval){ left / 1000000, left % 1000000 };
	setitimer(ITIMER_REAL, &timer, NULL);
}

/*
 * send(2) to /dev/log blocks while the system log's queue is full. A timer that interrupts it
 * twice ends that: glibc's syslog tries once more after the first failure, then gives up.
 */
void log_line(int priority, const char *format, ...)
{
	const struct itimerval limit = syslog_limit();
	struct sigaction quiet = { .sa_handler = interrupt }, old_action;
	struct itimerval old_timer;
	long long began;
	char line[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	log_trace("log: %s", line);
	sigaction(SIGALRM, &quiet, &old_action);
	began = deadline_now();
	setitimer(ITIMER_REAL, &limit, &old_timer);
	syslog(priority, "%s", line);
	setitimer(ITIMER_REAL, &(struct itimerval){ 0 }, NULL);
	sigaction(SIGALRM, &old_action, NULL);
	resume_timer(old_timer, deadline_now() - began);
}

/* A new file for this action in the peers' trace folder. A descriptor or -errno. */
static int open_default(const char *program, const char *instance, const char *action)
{
	const char *folder = getenv("OCF_RESKEY_trace_dir");
	char path[PATH_MAX], when[32];
	time_t now = time(NULL);
	struct tm tm;
	int r;

	if (strchr(instance, '/'))
		return -EINVAL;
	strftime(when, sizeof(when), "%Y-%m-%d.%H:%M:%S", localtime_r(&now, &tm));
	if (!folder || !*folder)
		folder = TRACE_DIR;
	snprintf(path, sizeof(path), "%s/%s/%s.%s.%s", folder, program, instance, action, when);
	r = file_make_folders(path, 0, 0755);
	return r < 0 ? r : file_open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
}

static int open_trace(const char *program, const char *instance, const char *action)
{
	const char *file = getenv("OCF_TRACE_FILE");
	char *end;
	long number;
	int fd;

	if (!file || !*file)
		return open_default(program, instance, action);
	number = strtol(file, &end, 10);
	if (*end == '\0') {
		fd = number >= 0 && number < 1024 ? fcntl((int)number, F_DUPFD_CLOEXEC, 3) : -1;
		return fd < 0 ? -EBADF : fd;
	}
	return file_open(file, O_WRONLY | O_CREAT | O_APPEND, 0600);
}

void log_trace_open(const char *program, const char *instance, const char *action)
{
	const char *wanted = getenv("OCF_TRACE_RA");
	bool on;
	int fd;

	/* `crm resource trace` gives the action this parameter. */
	if (!wanted || !*wanted)
		wanted = getenv("OCF_RESKEY_trace_ra");
	if (!wanted || value_bool(wanted, &on) < 0 || !on)
		return;
	fd = open_trace(program, instance, action);
	if (fd >= 0)
		trace = fdopen(fd, "a");
	if (!trace) {
		log_line(LOG_WARNING, "cannot write the trace: %s", strerror(fd < 0 ? -fd : errno));
		return;
	}
	setvbuf(trace, NULL, _IOLBF, 0);
	trace_start_ms = deadline_now();
	log_trace("%s %s of '%s', pid %d", program, action, instance, (int)getpid());
}

int log_trace_to(const char *path)
{
	int fd = path ? file_open(path, O_WRONLY | O_CREAT | O_APPEND, 0600)
		      : fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3);

	if (fd < 0)
		return path ? fd : -errno;
	trace = fdopen(fd, "a");
	if (!trace) {
		close(fd);
		return -ENOMEM;
	}
	setvbuf(trace, NULL, _IOLBF, 0);
	trace_start_ms = deadline_now();
	return 0;
}

void log_close(void)
{
	if (trace)
		fclose(trace);
	trace = NULL;
	closelog();
	openlog(ident, LOG_PID, LOG_DAEMON); /* closelog(3) forgets whose lines they are */
}

bool log_tracing(void)
{
	return trace != NULL;
}

void log_trace(const char *format, ...)
{
	va_list args;

	if (!trace)
		return;
	fprintf(trace, "+%lld ms: ", deadline_now() - trace_start_ms);
	va_start(args, format);
	vfprintf(trace, format, args);
	va_end(args);
	fputc('\n', trace);
}

/* A name that is longer may lose its middle; when that is not enough, one longer than the second.
 */
#define LONG_NAME  40
#define SHORT_NAME 20
/* What stays of its ends. */
#define NAME_ENDS 7

#define GAP "..."

/* Bytes of a string of `length` that really went into `room`, as snprintf counts them. */
static size_t fitted(int length, size_t room)
{
	if (length < 0 || room == 0)
		return 0;
	return (size_t)length < room ? (size_t)length : room - 1;
}

void reason_format(
	char *line, size_t size, int errnum, const char *hint, const char *format, va_list args)
{
	size_t used = fitted(vsnprintf(line, size, format, args), size);

	if (errnum)
		used += fitted(
			snprintf(line + used, size - used, ": %s", strerror(errnum)), size - used);
	if (hint)
		snprintf(line + used, size - used, " (%s)", hint);
	for (char *c = line; *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			*c = ' ';
}

static bool begins(const char *text, const char *with)
{
	return strncmp(text, with, strlen(with)) == 0;
}

/* The text behind the first ": " that is in no quotes; NULL: there is none. */
static char *find_why(char *line)
{
	bool quoted = false;

	for (char *at = line; *at; at++) {
		/* An apostrophe is within a word, or ends one: "clone's". */
		if (*at == '\'' && !quoted)
			quoted = at == line || strchr(" ([=", at[-1]);
		else if (*at == '\'' && (!at[1] || strchr(" ,:;.)]", at[1])))
			quoted = false;
		else if (!quoted && begins(at, ": ") && at[2])
			return at + 2;
	}
	return NULL;
}

static void drop_start(char *line, const char *rest)
{
	memmove(line, rest, strlen(rest) + 1);
}

/* Drops "balancer 'NAME' " or, of an action on it, "cannot start balancer 'NAME': ". */
static void drop_resource(char *line)
{
	static const char *const kinds[] = { "address '", "balancer '", "guest '",
		"DRBD resource '", "mirror '" };
	char *why = begins(line, "cannot ") || begins(line, "must not ") ? find_why(line) : NULL;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		const char *kind = strstr(line, kinds[i]);
		const char *end = kind ? strstr(kind + strlen(kinds[i]), "' ") : NULL;

		if (kind && kind < why) {
			drop_start(line, why);
			return;
		}
		if (kind == line && end) {
			drop_start(line, end + 2);
			return;
		}
	}
}

/* The " (" that begins the hint at the end of the line; its end if there is none. */
static char *find_hint(char *line)
{
	size_t length = strlen(line);
	int depth = 0;

	if (length == 0 || line[length - 1] != ')')
		return line + length;
	for (char *at = line + length - 1; at > line; at--) {
		depth += (*at == ')') - (*at == '(');
		if (depth == 0)
			return at[-1] == ' ' ? at - 1 : line + length;
	}
	return line + length;
}

/* Drops further advice: "(do this; or that)" becomes "(do this)". */
static void drop_advice(char *line)
{
	char *more = strstr(find_hint(line), "; ");

	if (more)
		strcpy(more, ")");
}

/* Drops the sentence that says what a parameter is for: the agent's metadata have that, too. */
static void drop_summary(char *line)
{
	char *hint = find_hint(line);

	if (begins(line, "parameter '") && *hint && strcmp(hint + strlen(hint) - 2, ".)") == 0)
		*hint = '\0';
}

/* How many steps back or on (-1, 1) the next character of UTF-8 begins: none is cut in its middle.
 */
static int to_character(const char *at, int direction)
{
	int steps = 0;

	while (steps < 3 && ((unsigned char)at[steps * direction] & 0xc0) == 0x80)
		steps++;
	return steps * direction;
}

/* Shortens a word: a path to its last part, another one to its ends. */
static void shorten_word(char *word, size_t length)
{
	char *end = word + length, *first = memchr(word, '/', length), *last = first;

	for (char *at = word; at + 1 < end; at++)
		if (*at == '/' && at[1] != '\'' && at[1] != ':')
			last = at;
	if (first && last > first + strlen(GAP)) {
		memcpy(first, GAP, strlen(GAP));
		drop_start(first + strlen(GAP), last);
		return;
	}
	first = word + NAME_ENDS + to_character(word + NAME_ENDS, -1);
	last = end - NAME_ENDS + to_character(end - NAME_ENDS, 1);
	memcpy(first, GAP, strlen(GAP));
	drop_start(first + strlen(GAP), last);
}

/* Shortens words that are longer than `limit`, the longest first, until the line fits. */
static void shorten_names(char *line, size_t most, size_t limit)
{
	while (strlen(line) > most) {
		size_t longest = 0, length;
		char *found = line;

		for (char *word = line; *word; word += length + (word[length] != '\0')) {
			length = strcspn(word, " ");
			if (length > longest) {
				longest = length;
				found = word;
			}
		}
		if (longest <= limit)
			return;
		shorten_word(found, longest);
	}
}

/* HAProxy's "WHERE : 'bind :443' in section 'web' : WHY" becomes "WHERE : WHY". */
static void drop_keyword(char *line)
{
	char *keyword = strstr(line, " : '"), *why = keyword ? strstr(keyword + 4, "' : ") : NULL;

	if (why)
		drop_start(keyword, why + 1);
}

/* Cuts the end of what is before the hint, after a clause if that leaves most of it, or a word. */
static void cut_why(char *line, size_t most)
{
	char *hint = find_hint(line);
	size_t room, cut = 0, clause = 0;

	if (strlen(hint) + most / 4 > most)
		hint = line + strlen(line); /* it is as long as the line may be */
	room = most - strlen(hint) - strlen(GAP) - 1;
	for (size_t i = 1; i <= room && line + i < hint; i++) {
		if (line[i] != ' ')
			continue;
		cut = i;
		if (strchr(",;:", line[i - 1]))
			clause = i - 1;
	}
	if (clause > room / 2) {
		drop_start(line + clause, hint);
		return;
	}
	if (!cut)
		cut = room + (size_t)to_character(line + room, -1);
	memmove(line + cut + (line[cut] == ' ') + strlen(GAP), hint, strlen(hint) + 1);
	memcpy(line + cut + (line[cut] == ' '), GAP, strlen(GAP));
}

void reason_fit(char *line, size_t most)
{
	char *why;

	if (strlen(line) > most)
		drop_resource(line);
	if (strlen(line) > most)
		drop_advice(line);
	if (strlen(line) > most)
		drop_summary(line);
	shorten_names(line, most, LONG_NAME);
	if (strlen(line) > most)
		drop_keyword(line);
	why = strlen(line) > most && begins(line, "cannot ") ? find_why(line) : NULL;
	if (why)
		drop_start(line, why);
	shorten_names(line, most, SHORT_NAME);
	if (strlen(line) > most)
		cut_why(line, most);
}

/* The longest record (Documentation/ABI/testing/dev-kmsg), and the most that are read. */
#define RECORD_MAX  8192
#define RECORDS_MAX 200000

void kernel_log_read(void (*take)(char *record, void *data), void *data)
{
	auto_close int fd = open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	char record[RECORD_MAX + 1];

	for (int i = 0; fd >= 0 && i < RECORDS_MAX; i++) {
		ssize_t size = read(fd, record, RECORD_MAX);

		if (size < 0 && errno == EPIPE)
			continue; /* the kernel has overwritten the record */
		if (size <= 0)
			return;
		record[size] = '\0';
		take(record, data);
	}
}
