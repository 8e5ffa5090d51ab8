// SPDX-License-Identifier: GPL-2.0-or-later
/* virt_migration: controls a migration while it runs, and settles one that failed. */
#include <errno.h>
#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "guest/guest_migrate.h"
#include "guest/xen.h"
#include "libvirt/virt_helper.h"
#include "virt_migration.h"

/* qemu's default for the downtime of a guest, in ms, and what comes before it here. */
#define DEFAULT_DOWNTIME 300
#define FIRST_DOWNTIME   20
#define SECOND_DOWNTIME  100
/* What the switch to post-copy takes, in ms. */
#define SWITCH_TIME 2000
/* How long the target may take to answer, in ms: that it has aborted, or that the guest runs. */
#define ABORT_ANSWER 5000
#define START_ANSWER 10000

/* When the progress is read first, and how often later, in ms. */
#define FIRST_INTERVAL 25
#define LAST_INTERVAL  500
/* How often the saver of a Xen guest is looked for among all processes, in ms. */
#define SAVER_INTERVAL 3000

/* How often both copies are looked at, in ms. */
#define LOOK_INTERVAL 500

enum migration_step {
	MIGRATION_GO_ON,
	MIGRATION_SET_DOWNTIME, /* to `set_downtime` */
	MIGRATION_POST_COPY,
	MIGRATION_ABORT,
	MIGRATION_GIVE_UP, /* do not wait for the target any more */
};

/*
 * A guest whose changes fit into less time than is usual need not stand still for longer: that
 * costs another pass or two. From the fourth pass on it may have what is usual.
 */
static long choose_first_downtime(
	const struct migration_plan *plan, const struct migration_progress *progress)
{
	long wanted = progress->iteration < 3    ? FIRST_DOWNTIME
		      : progress->iteration == 3 ? SECOND_DOWNTIME
						 : DEFAULT_DOWNTIME;

	return plan->max_downtime && plan->max_downtime < wanted ? plan->max_downtime : wanted;
}

static long choose_downtime(
	const struct migration_plan *plan, const struct migration_progress *progress)
{
	long wanted = plan->downtime ? plan->downtime : choose_first_downtime(plan, progress);
	long step = plan->budget / 8 + 1;

	if (plan->repeating)
		for (long t = plan->repeating + step;
			t <= progress->elapsed && wanted < plan->max_downtime; t += step)
			wanted *= 2;
	if (wanted > plan->max_downtime && plan->max_downtime > plan->downtime && plan->repeating)
		wanted = plan->max_downtime;
	return wanted;
}

static bool is_time_for_post_copy(
	const struct migration_plan *plan, const struct migration_progress *progress)
{
	long left = plan->budget - progress->elapsed;
	long long need;

	if (!plan->post_copy || plan->switched || !plan->repeating || progress->rate <= 0)
		return false;
	need = progress->remaining / (progress->rate / 2000 + 1) + SWITCH_TIME;
	return need <= left && (left <= plan->budget / 3 || left <= need + SWITCH_TIME);
}

/* A target without power never answers, and is not fenced until this agent is done. */
static enum migration_step abort_or_give_up(
	struct migration_plan *plan, const struct migration_progress *progress)
{
	long patience = progress->sent ? START_ANSWER : ABORT_ANSWER;

	if (!progress->back && !progress->sent)
		plan->quiet = 0;
	else if (!plan->quiet)
		plan->quiet = progress->elapsed;
	return plan->quiet && progress->elapsed - plan->quiet >= patience ? MIGRATION_GIVE_UP
									  : MIGRATION_ABORT;
}

/*
 * The next step:
 * - The downtime begins low, and has qemu's default after three passes. Once memory is sent again,
 * it is doubled with each eighth of the budget.
 * - In the last third of the budget, or as soon as the rest would otherwise not fit any more, it
 *   switches to post-copy: if the rest can be sent twice in the time that is left, less 2 s. After
 *   that it never aborts.
 * - At the end it aborts, again and again until that has an effect.
 * - It gives up if only the target's answer is missing by then: for 5 s with the guest running here
 *   again, for 10 s with all of it sent.
 */
static enum migration_step migration_plan_next(
	struct migration_plan *plan, const struct migration_progress *progress)
{
	long wanted;

	if (progress->iteration >= 2 && !plan->repeating)
		plan->repeating = progress->elapsed + !progress->elapsed;
	if (plan->switched)
		return MIGRATION_GO_ON;
	if (progress->elapsed >= plan->budget)
		return abort_or_give_up(plan, progress);
	if (!progress->active)
		return MIGRATION_GO_ON;
	if (is_time_for_post_copy(plan, progress)) {
		plan->switched = true;
		return MIGRATION_POST_COPY;
	}
	wanted = choose_downtime(plan, progress);
	if (wanted == plan->set_downtime)
		return MIGRATION_GO_ON;
	plan->set_downtime = wanted;
	return MIGRATION_SET_DOWNTIME;
}

unsigned long long migration_number(virTypedParameterPtr params, int count, const char *name)
{
	unsigned long long value = 0;

	virTypedParamsGetULLong(params, count, name, &value);
	return value;
}

/* libvirt has no statistics for Xen, but the saver has written what was sent. */
static void read_saver(struct migration_control *control)
{
	long elapsed = control->progress.elapsed;
	long long sent;

	if (elapsed < control->next_saver_check)
		return;
	control->next_saver_check = elapsed + SAVER_INTERVAL;
	sent = xen_save_sent((int)virDomainGetID(control->domain));
	if (sent > control->sent) {
		control->sent = sent;
		fprintf(stderr, "%ld ms: %lld KiB sent\n", elapsed, sent / 1024);
	}
}

static void read_statistics(struct migration_progress *progress, virTypedParameterPtr params,
	int count, unsigned long long kib)
{
	int slowed = 0;

	virTypedParamsGetInt(params, count, VIR_DOMAIN_JOB_AUTO_CONVERGE_THROTTLE, &slowed);
	progress->iteration =
		(long long)migration_number(params, count, VIR_DOMAIN_JOB_MEMORY_ITERATION);
	progress->remaining =
		(long long)migration_number(params, count, VIR_DOMAIN_JOB_DATA_REMAINING);
	progress->rate = (long long)migration_number(params, count, VIR_DOMAIN_JOB_MEMORY_BPS);
	fprintf(stderr, "%ld ms: pass %lld, %lld of %llu KiB left, %lld KiB/s, slowed by %d %%\n",
		progress->elapsed, progress->iteration, progress->remaining / 1024, kib,
		progress->rate / 1024, slowed);
}

/* Fills all of the progress but `elapsed`. What was sent stays as it was when the job has ended. */
static void read_progress(struct migration_control *control)
{
	struct migration_progress *progress = &control->progress;
	virDomainPtr domain = control->domain;
	virTypedParameterPtr params = NULL;
	int type = VIR_DOMAIN_JOB_NONE, count = 0, state;
	unsigned long long total;

	progress->active = progress->back = progress->sent = false;
	if (virt_is_xen(domain)) {
		read_saver(control);
		return;
	}
	if (virDomainGetJobStats(domain, &type, &params, &count, 0) < 0)
		return;
	total = migration_number(params, count, VIR_DOMAIN_JOB_MEMORY_TOTAL);
	progress->active = type != VIR_DOMAIN_JOB_NONE && total > 0;
	if (progress->active)
		read_statistics(progress, params, count, total / 1024);
	virTypedParamsFree(params, count);
	if (virDomainGetState(domain, &state, NULL, 0) < 0)
		return;
	progress->back = !progress->active && state == VIR_DOMAIN_RUNNING;
	progress->sent = progress->active && state == VIR_DOMAIN_PAUSED &&
			 progress->iteration > 0 && progress->remaining == 0;
}

static void switch_to_post_copy(struct migration_control *control)
{
	struct migration_plan *plan = &control->plan;

	plan->switched = virDomainMigrateStartPostCopy(control->domain, 0) == 0;
	plan->post_copy = false;
	fprintf(stderr, "post-copy: %s\n", plan->switched ? "begun" : virGetLastErrorMessage());
}

/* Does what virsh's options say for a point of the migration, once. */
static void apply_options(struct migration_control *control)
{
	struct domain_migrate_options *options = control->options;
	const struct migration_progress *progress = &control->progress;
	bool late_now = options->timeout && progress->elapsed / 1000 >= options->timeout;

	if (!progress->active || control->plan.switched)
		return;
	if ((options->after_precopy && progress->iteration >= 2) ||
		(late_now && options->post_copy)) {
		switch_to_post_copy(control);
		options->after_precopy = false;
	} else if (late_now) {
		fprintf(stderr, "suspended: %d\n", virDomainSuspend(control->domain));
	}
	if (late_now)
		options->timeout = 0;
}

/* The guest stays here once qemu has taken the abort, unless it had sent all by then. */
static void abort_migration(struct migration_control *control)
{
	int r = virt_job_abort(control->domain);
	bool stays = !control->progress.sent && (r == 0 || control->aborted);

	fprintf(stderr, "aborted: %d\n", r);
	control->aborted = stays ? deadline_now() : 0;
}

/* Does the next step of the plan. False if that is to give up. */
static bool do_next_step(struct migration_control *control)
{
	struct migration_plan *plan = &control->plan;

	switch (migration_plan_next(plan, &control->progress)) {
	case MIGRATION_GO_ON:
		break;
	case MIGRATION_SET_DOWNTIME:
		fprintf(stderr, "downtime up to %ld ms\n", plan->set_downtime);
		if (virDomainMigrateSetMaxDowntime(
			    control->domain, (unsigned long long)plan->set_downtime, 0) < 0)
			plan->set_downtime = 0; /* try again at the next look */
		break;
	case MIGRATION_POST_COPY:
		switch_to_post_copy(control);
		break;
	case MIGRATION_ABORT:
		abort_migration(control);
		break;
	case MIGRATION_GIVE_UP:
		return false;
	}
	return true;
}

/*
 * How long to wait for the next look, in ms. They stay frequent until qemu has its downtime: 100 ms
 * after it has begun to send it may stop the guest, for as long as its own default allows.
 */
static int choose_pause(const struct migration_plan *plan, long elapsed, int last, bool in_xen)
{
	long left = plan->budget - elapsed;
	int pause = last * 2 < LAST_INTERVAL ? last * 2 : LAST_INTERVAL;

	if (left <= 0)
		return pause;
	if (!plan->set_downtime && !plan->switched && !in_xen)
		pause = FIRST_INTERVAL;
	return left < pause ? (int)left : pause;
}

static void *control_migration(void *data)
{
	struct migration_control *control = data;
	struct migration_plan *plan = &control->plan;
	struct migration_progress *progress = &control->progress;
	struct pollfd stopped = { .fd = control->stopped, .events = POLLIN };
	long long begun = deadline_now();
	bool in_xen = virt_is_xen(control->domain);
	int pause = FIRST_INTERVAL;

	while (!control->given_up && poll(&stopped, 1, pause) == 0) {
		progress->elapsed = (long)(deadline_now() - begun);
		read_progress(control);
		/* With its time over now, the plan aborts the migration. */
		if ((control->alone || control->cut) && plan->budget > progress->elapsed)
			plan->budget = progress->elapsed;
		apply_options(control);
		control->given_up = !do_next_step(control);
		pause = choose_pause(plan, progress->elapsed, pause, in_xen);
	}
	return NULL;
}

int migration_control_start(
	struct migration_control *control, struct domain_migrate_options *options)
{
	control->options = options;
	control->stopped = eventfd(0, EFD_CLOEXEC);
	return control->stopped < 0
		       ? errno
		       : pthread_create(&control->thread, NULL, control_migration, control);
}

void migration_control_stop(struct migration_control *control)
{
	eventfd_write(control->stopped, 1);
	pthread_join(control->thread, NULL);
	close(control->stopped);
}

/* True if the guest was received as a whole. Until then it is paused for the migration. */
static bool has_arrived(const struct migration_copy *target, bool in_xen)
{
	static const struct migration_copy rows[] = {
		{ VIR_DOMAIN_RUNNING, VIR_DOMAIN_RUNNING_MIGRATED },
		{ VIR_DOMAIN_RUNNING, VIR_DOMAIN_RUNNING_UNPAUSED },
		{ VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_USER }, /* it was paused before, too */
		{ VIR_DOMAIN_PAUSED, VIR_DOMAIN_PAUSED_IOERROR },
	};

	if (in_xen && target->state == VIR_DOMAIN_PAUSED)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (target->state == rows[i].state && target->reason == rows[i].reason)
			return true;
	return false;
}

/*
 * Pure. A target that was not asked is VIR_DOMAIN_NOSTATE. With Xen libvirt does not tell whether a
 * guest was resumed, and calls one that still arrives paused by its user.
 */
static enum migration_verdict migration_judge(
	const struct migration_copy *source, const struct migration_copy *target, bool in_xen)
{
	bool waits =
		source->state == VIR_DOMAIN_PAUSED && source->reason == VIR_DOMAIN_PAUSED_MIGRATION;
	bool resumed = source->state == VIR_DOMAIN_RUNNING &&
		       (in_xen || source->reason == VIR_DOMAIN_RUNNING_MIGRATION_CANCELED);

	if (source->state == VIR_DOMAIN_RUNNING && !resumed)
		return MIGRATION_STAYS; /* it was never paused, so it cannot run elsewhere */
	if (!waits && !resumed && source->state != VIR_DOMAIN_SHUTOFF)
		return MIGRATION_UNDECIDED;
	if (has_arrived(target, in_xen))
		return MIGRATION_LEFT;
	return target->state == VIR_DOMAIN_SHUTOFF && source->state != VIR_DOMAIN_SHUTOFF
		       ? MIGRATION_STAYS
		       : MIGRATION_UNDECIDED;
}

/* The state of the guest's copy on the request's connection. */
static struct migration_copy read_copy(const struct virt_request *request)
{
	struct migration_copy copy = { VIR_DOMAIN_NOSTATE, 0 };
	virDomainPtr domain;
	int r = virt_find_guest(request, &domain);

	if (r == 1) {
		virDomainGetState(domain, &copy.state, &copy.reason, 0);
		virDomainFree(domain);
	} else if (r == 0) {
		copy.state = VIR_DOMAIN_SHUTOFF;
	}
	return copy;
}

/* The same on the target, by a new connection each time: an old one may have broken. */
static struct migration_copy read_target(const struct virt_request *request, const char *uri)
{
	struct virt_request there = *request;
	struct migration_copy copy = { VIR_DOMAIN_NOSTATE, 0 };

	there.connection = virConnectOpen(uri);
	if (there.connection) {
		copy = read_copy(&there);
		virConnectClose(there.connection);
	}
	return copy;
}

/* True if libvirt sent the guest by itself: then it may have resumed it here, unlike the helper. */
static bool may_be_resumed(const char *options, bool in_xen)
{
	struct domain_migrate_options parsed;
	const char *bad;

	domain_migrate_options_parse(options, &parsed, &bad);
	return in_xen || parsed.flags & VIR_MIGRATE_PEER2PEER;
}

enum migration_verdict migration_settle_find(const struct virt_request *request, const char *target,
	const char *options, const struct deadline *deadline, struct migration_copy *ret_source)
{
	bool in_xen = virt_connects_to_xen(request->connection);
	struct migration_copy source = read_copy(request), there = { VIR_DOMAIN_NOSTATE, 0 };
	enum migration_verdict verdict = migration_judge(&source, &there, in_xen);

	if (source.state == VIR_DOMAIN_RUNNING && !may_be_resumed(options, in_xen))
		verdict = MIGRATION_STAYS;
	while (verdict == MIGRATION_UNDECIDED && deadline_left(deadline) > 0) {
		there = read_target(request, target);
		source = read_copy(request);
		verdict = migration_judge(&source, &there, in_xen);
		if (verdict == MIGRATION_UNDECIDED)
			poll(NULL, 0, LOOK_INTERVAL);
	}
	*ret_source = source;
	return verdict;
}

/* Ends or resumes the copy here. One that libvirt only defines has ended already. 0 or -1. */
static int change_copy(const struct virt_request *request, enum migration_verdict verdict,
	const struct migration_copy *source)
{
	virDomainPtr domain;
	int r = 0;

	if (source->state == VIR_DOMAIN_SHUTOFF || virt_find_guest(request, &domain) != 1)
		return 0;
	if (verdict == MIGRATION_LEFT)
		r = virDomainDestroy(domain);
	else if (source->state == VIR_DOMAIN_PAUSED)
		r = virDomainResume(domain);
	virDomainFree(domain);
	return r;
}

int migration_settle_apply(const struct virt_request *request, enum migration_verdict verdict,
	const struct migration_copy *source)
{
	if (verdict == MIGRATION_UNDECIDED)
		return helper_answer(EHOSTUNREACH, "the target does not report whether it has it");
	if (change_copy(request, verdict, source) < 0)
		return virt_answer_error();
	if (verdict == MIGRATION_STAYS)
		return helper_answer(0, "%s", "");
	return helper_answer(0, "libvirt's last answer was lost%s",
		source->state == VIR_DOMAIN_RUNNING
			? "\tfor a moment it ran on both nodes (check its file systems)"
			: "");
}
