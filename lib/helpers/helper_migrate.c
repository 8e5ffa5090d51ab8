// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * migrate: migrates a running guest to libvirt on another node, in time or not at all. The request
 * (virt_helper.h) of the verb migrate has the target's URI and then the fields below; the answer is
 * how long the guest stood still, and after a tab a warning. The verb end aborts such a migration
 * (virt_helper.h), and settle finds out which copy of the guest lives after one that failed.
 * Progress goes to standard error.
 */
#include <errno.h>
#include <fcntl.h>
#include <libvirt/virterror.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/time.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/helper.h"
#include "drbd/window.h"
#include "guest/guest_migrate.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"
#include "migrate/target_definition.h"
#include "migrate/undelivered.h"
#include "migrate/virt_migration.h"
#include "net/stream.h"

/*
 * The fields after the target's URI. Times in ms, speed in MiB/s; 0: libvirt's default. If one of
 * the mirrors loses its peer, the migration is aborted: the target would have old data.
 */
enum {
	DATA_URI,
	OPTIONS,
	BUDGET,
	SPEED,
	DOWNTIME,
	MAX_DOWNTIME,
	AUTO_CONVERGE,
	POST_COPY,
	MIRRORS,
	RESOURCE, /* for the guest's tag (guest_tag.h) */
	CONFIG,   /* the path of its definition, or empty; as in struct domain_claim */
	NAME,     /* the same */
	INSTANCE, /* the same */
};

/* How often the mirrors are checked, in ms. */
#define LOOK_INTERVAL 500

/*
 * How long libvirt may take to abort the migration after a mirror has lost its peer, in ms. A qemu
 * whose disk is frozen may not answer until the peer is fenced, and that waits for this helper.
 */
#define ABORT_TIMEOUT 15000

/*
 * At the end of an abort qemu waits for its disks (block_migration_cleanup(), before 9.1), and
 * these are frozen until the agent has closed the window. After so many ms the agent does that.
 */
#define DRAIN_TIMEOUT 3000

/* The check of the target's definition may take a tenth of the budget, and at most so many ms. */
#define DEFINITION_TIMEOUT 5000

/*
 * A target that is silent for so many ms is given up, as by libvirtd's own keepalive. Pacemaker
 * fences it, and recovers its VMs, only after this action.
 */
#define SILENCE_TIMEOUT 30000

static const char broken[] = "the connection to libvirt on the target broke";
static const char frozen[] = "its I/O was suspended meanwhile";

/* More than this process ever has open. */
#define DESCRIPTORS 256

/* Named values for a call of libvirt. */
struct params {
	virTypedParameterPtr list; /* for virTypedParamsFree() */
	int count, size;
};

/* A migration, and the thread that waits for libvirt's answer. */
struct job {
	virDomainPtr domain;              /* used by that thread only */
	struct migration_control control; /* has its own connection to libvirt */
	virConnectPtr target;
	int socket; /* of that connection, if this process conducts the migration; or -1 */
	const char *target_uri;
	struct domain_migrate_options options;
	unsigned flags;
	struct params params;
	long long begun; /* in ms, of the request */
	pthread_t thread;
	int ended;         /* an eventfd */
	atomic_bool broke; /* the connection to the target did, and the thread does not go on */
	struct mirror_watch mirrors;
	struct undelivered *undelivered; /* what clients send to the guest's old place */

	virDomainPtr arrived; /* the guest on the target; NULL unless this process sent it */
	bool success;
	char why[HELPER_ANSWER_MAX / 2];
};

static long long started; /* when this process was, in ms */

/* The answer if a call of libvirt hangs: SIGALRM then gives it, and ends this process. */
static char timeout_answer[HELPER_ANSWER_MAX];

static void answer_timeout(int signal)
{
	(void)signal;
	if (write(STDOUT_FILENO, timeout_answer, strlen(timeout_answer)) < 0)
		_exit(1);
	_exit(0);
}

static void clear_timeout(void)
{
	setitimer(ITIMER_REAL, &(struct itimerval){ 0 }, NULL);
}

/* From now on the calls may take so many ms in all; after that this is the answer. */
__attribute__((format(printf, 2, 3))) static void set_timeout(long ms, const char *format, ...)
{
	struct itimerval timer = { .it_value = { ms / 1000, ms % 1000 * 1000 } };
	char words[HELPER_ANSWER_MAX - 32];
	va_list args;

	clear_timeout();
	va_start(args, format);
	vsnprintf(words, sizeof(words), format, args);
	va_end(args);
	snprintf(timeout_answer, sizeof(timeout_answer), "error %d %s\n", EHOSTUNREACH, words);
	signal(SIGALRM, answer_timeout);
	setitimer(ITIMER_REAL, &timer, NULL);
}

static long to_number(const char *text)
{
	return strtol(text, NULL, 10);
}

/* These return 0 or -1. */
static int add_text(struct params *params, const char *name, const char *text)
{
	return text ? virTypedParamsAddString(
			      &params->list, &params->count, &params->size, name, text)
		    : -1;
}

/* Each part of a list with commas is a value of its own. */
static int add_list(struct params *params, const struct migrate_option *option)
{
	auto_free char *copy = strdup(option->text);
	char *rest;
	int r = 0;

	for (char *part = copy ? strtok_r(copy, ",", &rest) : NULL; part && r == 0;
		part = strtok_r(NULL, ",", &rest))
		r = virTypedParamsAddString(
			&params->list, &params->count, &params->size, option->name, part);
	return r;
}

static int add_option(struct params *params, const struct migrate_option *option)
{
	auto_free char *file = NULL;
	size_t size;

	switch (option->type) {
	case MIGRATE_OPTION_TEXT:
		return add_text(params, option->name, option->text);
	case MIGRATE_OPTION_LIST:
		return add_list(params, option);
	case MIGRATE_OPTION_FILE:
		file = file_text(option->text, DOMAIN_XML_MAX, &size);
		return add_text(params, option->name, file);
	case MIGRATE_OPTION_INT:
		return virTypedParamsAddInt(&params->list, &params->count, &params->size,
			option->name, (int)option->number);
	case MIGRATE_OPTION_LONG:
		return virTypedParamsAddULLong(&params->list, &params->count, &params->size,
			option->name, (unsigned long long)option->number);
	}
	return -1;
}

/* Fills libvirt's flags and params. NULL, or the value that cannot be passed to libvirt. */
static const char *fill_params(struct job *job, const struct virt_request *request)
{
	const char *const *field = request->rest, *bad;

	if (domain_migrate_options_parse(field[OPTIONS], &job->options, &bad) < 0)
		return bad;
	job->flags = VIR_MIGRATE_LIVE | job->options.flags;
	/* A migration that this process conducts would stay half done if it were killed. */
	if (virt_is_xen(job->domain) && !job->options.direct)
		job->flags |= VIR_MIGRATE_PEER2PEER;
	job->flags |= *field[AUTO_CONVERGE] ? (unsigned)VIR_MIGRATE_AUTO_CONVERGE : 0;
	job->flags |= *field[POST_COPY] ? (unsigned)VIR_MIGRATE_POSTCOPY : 0;
	/* Through the tunnel, which is the connection to libvirt, the data needs no place of its
	 * own. */
	if (*field[DATA_URI] && !(job->flags & VIR_MIGRATE_TUNNELLED) &&
		add_text(&job->params, VIR_MIGRATE_PARAM_URI, field[DATA_URI]) < 0)
		return field[DATA_URI];
	for (size_t i = 0; i < job->options.count; i++)
		if (add_option(&job->params, &job->options.values[i]) < 0)
			return job->options.values[i].text;
	return NULL;
}

static bool is_by_libvirt(const struct job *job)
{
	return job->flags & VIR_MIGRATE_PEER2PEER || job->options.direct;
}

/*
 * libvirt calls this in the thread that waits for the target's answer. It would then resume the
 * guest here, although the target may have started it, and only the answer is lost. So the thread
 * stays here for ever, the guest stays as it is, and the verb settle decides.
 */
static void stay_at_break(virConnectPtr target, int reason, void *data)
{
	struct job *job = data;

	(void)target;
	(void)reason;
	job->broke = true;
	eventfd_write(job->ended, 1);
	for (;;)
		pause();
}

/* Like virsh: libvirt sends the guest by itself (peer-to-peer), or this process conducts that. */
static void *run_migration(void *data)
{
	struct job *job = data;
	const struct params *params = &job->params;
	unsigned count = (unsigned)params->count;

	if (is_by_libvirt(job)) {
		job->success = virDomainMigrateToURI3(job->domain, job->target_uri, params->list,
				       count, job->flags) == 0;
	} else {
		job->arrived = virDomainMigrate3(
			job->domain, job->target, params->list, count, job->flags);
		job->success = job->arrived;
	}
	snprintf(job->why, sizeof(job->why), "%s", job->success ? "" : virGetLastErrorMessage());
	eventfd_write(job->ended, 1);
	return NULL;
}

/* Looks after the taps of a guest of qemu, by their names in libvirt's statistics. */
static struct undelivered *watch_taps(virDomainPtr domain)
{
	virDomainPtr domains[] = { domain, NULL };
	auto_free const char **taps = NULL;
	virDomainStatsRecordPtr *records = NULL;
	struct undelivered *all = NULL;
	int count = 0;

	if (virDomainListGetStats(domains, VIR_DOMAIN_STATS_INTERFACE, &records, 0) <= 0)
		return NULL;
	taps = calloc((size_t)records[0]->nparams + 1, sizeof(*taps));
	for (int i = 0; taps && i < records[0]->nparams; i++) {
		const virTypedParameter *param = &records[0]->params[i];
		size_t length = strlen(param->field);

		if (param->type == VIR_TYPED_PARAM_STRING && length > 5 &&
			strcmp(param->field + length - 5, ".name") == 0)
			taps[count++] = param->value.s;
	}
	all = taps ? undelivered_begin(taps) : NULL;
	virDomainStatsRecordListFree(records);
	return all;
}

/* Waits for libvirt's answer, and checks the mirrors meanwhile. NULL, or why it gave up waiting. */
static const char *await_end(struct job *job)
{
	struct pollfd polled[] = { { .fd = job->ended, .events = POLLIN },
		{ .fd = job->socket, .events = POLLRDHUP } };
	struct migration_control *control = &job->control;
	long long since = 0;

	while (poll(polled, ARRAY_SIZE(polled), LOOK_INTERVAL) <= 0 || !polled[0].revents) {
		struct deadline deadline = deadline_start(MIRROR_TOOL_TIMEOUT);
		long long aborted;

		if (polled[1].revents) { /* libvirt itself would notice only when all is sent */
			control->cut = true;
			polled[1].fd = -1;
		}
		if (!control->alone)
			control->alone = mirror_watch_look(&job->mirrors, &deadline);
		if (control->alone && !since)
			since = deadline_now();
		aborted = control->aborted;
		if (control->given_up)
			return "libvirt on the target does not answer";
		if (since && aborted && deadline_now() - aborted > DRAIN_TIMEOUT)
			return frozen;
		if (since && deadline_now() - since > ABORT_TIMEOUT)
			return "libvirt here does not answer";
	}
	if (job->broke)
		return broken;
	migration_control_stop(control);
	pthread_join(job->thread, NULL);
	fprintf(stderr, "%ld frames sent after the guest\n", undelivered_end(job->undelivered));
	virConnectUnregisterCloseCallback(job->target, stay_at_break);
	return NULL;
}

static int answer_success(struct job *job, const char *warning)
{
	virTypedParameterPtr params = NULL;
	int type, count = 0;
	char duration[128] = "";

	if (job->arrived && virDomainGetJobStats(job->arrived, &type, &params, &count,
				    VIR_DOMAIN_JOB_STATS_COMPLETED) == 0)
		snprintf(duration, sizeof(duration), "it was paused for %llu ms of %llu",
			migration_number(params, count, VIR_DOMAIN_JOB_DOWNTIME),
			migration_number(params, count, VIR_DOMAIN_JOB_TIME_ELAPSED));
	else
		snprintf(duration, sizeof(duration), "it took about %ld ms",
			job->control.progress.elapsed);
	virTypedParamsFree(params, count);
	if (job->arrived)
		virDomainFree(job->arrived);
	return helper_answer(0, "%s%s%s", duration, *warning ? "\t" : "", warning);
}

/* `error` is for a migration that was aborted. */
static int answer_failure(struct job *job, int error, const char *why)
{
	const struct migration_plan *plan = &job->control.plan;
	const struct migration_progress *progress = &job->control.progress;
	const char *alone = job->control.alone;

	if (alone)
		return helper_answer(error,
			"it was aborted because DRBD resource '%s' has lost its peer: %s", alone,
			why);
	if (job->broke || job->control.cut)
		return helper_answer(error, "%s", broken);
	if (progress->elapsed < plan->budget)
		return helper_answer(EIO, "%s", why);
	if (virt_is_xen(job->control.domain))
		return helper_answer(error,
			"it was aborted because it did not finish in %ld s (%lld KiB were sent)",
			plan->budget / 1000, job->control.sent / 1024);
	return helper_answer(error,
		"it was aborted because it did not finish in %ld s (pass %lld, %lld KiB left at %lld KiB/s)",
		plan->budget / 1000, progress->iteration, progress->remaining / 1024,
		progress->rate / 1024);
}

/*
 * The control has its own connection to libvirt: on the migration's connection the answer to
 * virDomainAbortJob() sometimes never came (libvirt 9.0).
 */
static int connect_control(struct job *job, const struct virt_request *request)
{
	char uuid[VIR_UUID_STRING_BUFLEN];
	virConnectPtr connection = virConnectOpen(request->uri);

	if (connection && virDomainGetUUIDString(job->domain, uuid) == 0)
		job->control.domain = virDomainLookupByUUIDString(connection, uuid);
	return job->control.domain ? 0 : -1;
}

static int run_job(struct job *job, const struct virt_request *request, const char *warning)
{
	const char *const *field = request->rest;
	const char *why;
	int r;

	job->control.plan = (struct migration_plan){ .budget = to_number(field[BUDGET]) -
							       (long)(deadline_now() - job->begun),
		.downtime = to_number(field[DOWNTIME]),
		.max_downtime = to_number(field[MAX_DOWNTIME]),
		.post_copy = *field[POST_COPY] };
	mirror_watch_begin(&job->mirrors, field[MIRRORS]);
	if (connect_control(job, request) < 0)
		return virt_answer_error();
	if (to_number(field[SPEED]) > 0 && virDomainMigrateSetMaxSpeed(job->domain,
						   (unsigned long)to_number(field[SPEED]), 0) < 0)
		return virt_answer_error();
	job->undelivered = watch_taps(job->domain);
	helper_begin();
	job->ended = eventfd(0, EFD_CLOEXEC);
	if (!is_by_libvirt(job))
		virConnectRegisterCloseCallback(job->target, stay_at_break, job, NULL);
	r = job->ended < 0 ? errno : migration_control_start(&job->control, &job->options);
	if (r == 0)
		r = pthread_create(&job->thread, NULL, run_migration, job);
	if (r != 0) {
		helper_answer(r, "%s", strerror(r));
		_exit(0); /* the other thread may run already */
	}
	why = await_end(job);
	if (why) {
		answer_failure(job, why == frozen ? EDEADLK : EHOSTDOWN, why);
		_exit(0); /* the threads still use all of this */
	}
	return job->success ? answer_success(job, warning)
			    : answer_failure(job, ECANCELED, job->why);
}

static void note_descriptors(bool open[DESCRIPTORS])
{
	for (int fd = 0; fd < DESCRIPTORS; fd++)
		open[fd] = fcntl(fd, F_GETFD) >= 0;
}

/* The socket that was opened since then; -1 if there is none. libvirt does not tell its own. */
static int find_new_socket(const bool open[DESCRIPTORS])
{
	struct stat seen;

	for (int fd = 0; fd < DESCRIPTORS; fd++)
		if (!open[fd] && fstat(fd, &seen) == 0 && S_ISSOCK(seen.st_mode))
			return fd;
	return -1;
}

/*
 * 0, or -ENOENT and the reason. If the result is unknown, the target gets the guest with a
 * warning: its agent recognises the guest by the tag.
 */
static int check_definition(struct job *job, const struct virt_request *request,
	const char **ret_warning, struct answer *ret_why)
{
	const char *const *field = request->rest;
	const struct deadline tenth = deadline_in(to_number(field[BUDGET]) / 10);
	const struct domain_claim claim = {
		.config = field[CONFIG], .name = field[NAME], .instance = field[INSTANCE]
	};
	enum target_definition result;

	if (!*claim.config)
		return 0;
	result = target_definition_check(job->target_uri, job->domain, &claim,
		deadline_within(&tenth, DEFINITION_TIMEOUT), ret_why);
	if (result == TARGET_DEFINITION_UNKNOWN) {
		fprintf(stderr, "%s\n", ret_why->text);
		if (!**ret_warning)
			*ret_warning = "its definition there could not be checked";
	}
	return result == TARGET_DEFINITION_WRONG ? -ENOENT : 0;
}

/* Checks the target and both ways to it, before anything is sent. 0, or -errno after the answer. */
static int check_target(
	struct job *job, const struct virt_request *request, const char **ret_warning)
{
	const char *uri = request->argument;
	long budget = to_number(request->rest[BUDGET]);
	struct deadline deadline = deadline_in(budget / 12);
	struct answer why = { 0 };
	bool known[DESCRIPTORS];
	char port[32] = "";
	int r;

	if (migrate_uri_control_port(uri))
		snprintf(port, sizeof(port), " (port %d)", migrate_uri_control_port(uri));
	if (job->flags & VIR_MIGRATE_LIVE &&
		virt_xen_check_live(job->domain, &deadline, &why) < 0) {
		helper_answer(ENOTSUP, "%s", why.text);
		return -1;
	}
	if (virt_storage_check(job->domain, &job->options, &why) < 0) {
		helper_answer(ENOTSUP, "%s", why.text);
		return -1;
	}
	set_timeout(budget / 8, "libvirt at '%s'%s does not answer", uri, port);
	note_descriptors(known);
	job->target = virConnectOpen(uri);
	job->socket = is_by_libvirt(job) ? -1 : find_new_socket(known);
	if (!job->target) {
		helper_answer(EHOSTUNREACH, "cannot reach libvirt at '%s'%s: %s", uri, port,
			virGetLastErrorMessage());
		return -1;
	}
	tcp_limit_silence(job->socket, SILENCE_TIMEOUT); /* only a direct TCP connection */
	r = virt_target_check(job->target, job->domain, &deadline, ret_warning, &why);
	set_timeout(budget / 8, "the target's name cannot be looked up in time");
	if (r == 0 && !(job->flags & VIR_MIGRATE_TUNNELLED) && !job->options.direct)
		r = virt_target_reach(job->target, request->rest[DATA_URI], &deadline, &why);
	clear_timeout();
	if (r == 0)
		r = check_definition(job, request, ret_warning, &why);
	if (r < 0)
		helper_answer(EHOSTUNREACH, "%s", why.text);
	return r;
}

/* libvirt would refuse to migrate a guest that is being backed up, and the cluster then restart it.
 */
static void end_backup(virDomainPtr domain, long budget)
{
	struct deadline deadline = deadline_in(budget / 12);

	virt_job_end_backup(domain, &deadline);
}

static int do_migrate(virDomainPtr domain, const struct virt_request *request)
{
	struct job job = { .domain = domain, .target_uri = request->argument, .begun = started };
	const char *bad, *warning = "";
	int r = 0;

	clear_timeout();
	bad = fill_params(&job, request);
	if (bad)
		return helper_answer(EINVAL, "'%s' cannot be passed to libvirt", bad);
	if (check_target(&job, request, &warning) == 0) {
		end_backup(domain, to_number(request->rest[BUDGET]));
		virt_set_tag(domain, request->rest[RESOURCE]);
		r = run_job(&job, request, warning);
	}
	virTypedParamsFree(job.params.list, job.params.count);
	if (job.target)
		virConnectClose(job.target);
	return r;
}

static int do_end(virDomainPtr domain, const struct virt_request *request)
{
	clear_timeout();
	return virt_job_end(domain, request);
}

/*
 * The request has the ms that this may take, the target's URI and the migration's options. The
 * answer is empty if the guest stays here, else as that of migrate.
 */
static int do_settle(const struct virt_request *request)
{
	long budget = to_number(request->argument);
	struct deadline deadline = deadline_in(budget);
	struct migration_copy source;
	enum migration_verdict verdict;

	set_timeout(budget, "libvirt on the target does not answer");
	verdict = migration_settle_find(
		request, request->rest[0], request->rest[1], &deadline, &source);
	clear_timeout();
	return migration_settle_apply(request, verdict, &source);
}

int main(int argc, char **argv)
{
	static const struct virt_verb verbs[] = {
		{ "migrate", .run = do_migrate },
		{ "end", .run = do_end },
		{ "settle", .connected = do_settle },
		{ 0 },
	};

	if (argc > 1)
		return target_definition_main(argc, argv);
	started = deadline_now();
	set_timeout(10000, "libvirt on this node does not answer");
	return virt_serve(verbs);
}
