// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_publish: the state file NAME.backends has a checksum of the last report that
 * pacemaker-attrd has accepted, and the time of that.
 */
#include "balancer_publish.h"

#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "balancer_health.h"
#include "balancer_process.h"
#include "balancer_record.h"
#include "base/deadline.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "net/backend_report.h"

#define ANSWER_TIMEOUT 2000 /* ms for the list of servers */
#define TOOL_TIMEOUT   5000 /* ms for attrd_updater, which takes about 15 */
#define CHECKS_TIMEOUT 8000 /* ms for the first health checks after a start or a reload */
#define CHECKS_PAUSE   500
#define JOB_SECONDS    30

/*
 * A pacemaker-attrd that restarts loses its node's private attributes, and nothing tells the agent.
 * So the same value is sent again after this many ms. attrd neither logs nor stores a repetition.
 */
#define REPEAT_INTERVAL 60000

#define CHECKSUM_MAX 24

struct publisher {
	const struct balancer *balancer;
	char attribute[256], file[192];
};

struct sample {
	char value[BACKEND_REPORT_MAX]; /* "": the balancer has not listed its servers */
	char checksum[CHECKSUM_MAX];
	bool has_pending_checks;
};

/* The instances of a globally unique clone, NAME:0 and so on, have an attribute each. */
static struct publisher make_publisher(const struct balancer *balancer, const struct call *call)
{
	struct publisher publisher = { .balancer = balancer };

	snprintf(publisher.attribute, sizeof(publisher.attribute), BACKEND_REPORT_ATTRIBUTE "%s",
		call->instance ? call->instance : "");
	snprintf(publisher.file, sizeof(publisher.file), "%s.backends", call->state);
	return publisher;
}

static void take_sample(
	const struct balancer *balancer, const struct deadline *deadline, struct sample *ret)
{
	struct balancer_health health = { .servers_only = true };
	struct deadline slice = deadline_slice(deadline, ANSWER_TIMEOUT);

	ret->value[0] = '\0';
	if (*balancer->socket && balancer->program->get_health(balancer, &slice, &health) == 0)
		backend_report_format(&health.report, ret->value);
	ret->has_pending_checks = *ret->value && health.pending > 0;
	snprintf(ret->checksum, sizeof(ret->checksum), "%llx",
		(unsigned long long)hash_text((uint64_t)balancer->main.pid, ret->value));
}

static bool is_published(const struct publisher *publisher, const struct sample *sample)
{
	char checksum[CHECKSUM_MAX], sent[24];
	struct state state;

	return state_load(&state, publisher->file) == 0 &&
	       state_get(&state, "checksum", checksum, sizeof(checksum)) &&
	       state_get(&state, "sent", sent, sizeof(sent)) &&
	       strcmp(checksum, sample->checksum) == 0 &&
	       deadline_now() - strtoll(sent, NULL, 10) < REPEAT_INTERVAL;
}

/* "" deletes the attribute. A deletion can create it in attrd, so that has to be private too. */
static bool set_attribute(const char *name, const char *value)
{
	const char *argv[] = { "attrd_updater", "--private", "--name", name,
		*value ? "--update" : "--delete", *value ? value : NULL, NULL };
	struct pacemaker_call call = { .argv = argv };
	struct deadline deadline = deadline_in(TOOL_TIMEOUT);

	if (pacemaker_run(&call, &deadline, NULL) == PACEMAKER_DONE)
		return true;
	log_line(LOG_WARNING, "cannot set the node attribute '%s': %s", name, call.said);
	return false;
}

static void send_sample(const struct publisher *publisher, const struct sample *sample)
{
	bool is_sent = set_attribute(publisher->attribute, sample->value);
	struct state state;
	char now[24];

	snprintf(now, sizeof(now), "%lld", deadline_now());
	state_load(&state, publisher->file);
	state.text[0] = '\0';
	if (!is_sent || !balancer_lives(publisher->balancer) ||
		state_set(&state, "checksum", sample->checksum) < 0 ||
		state_set(&state, "sent", now) < 0 || state_save(&state) < 0)
		state_remove(publisher->file);
}

/*
 * Takes its own sample under a lock, so that of several processes the last one wins. Returns true
 * if first health checks are still to end.
 */
static bool update_attribute(const struct publisher *publisher)
{
	auto_balancer_lock struct balancer_lock lock = { .fd = -1 };
	struct deadline deadline = deadline_in(TOOL_TIMEOUT + 2 * ANSWER_TIMEOUT);
	struct sample sample;

	if (!balancer_lives(publisher->balancer))
		return false;
	balancer_lock_take(&lock, publisher->file, &deadline); /* a full /run must not prevent it */
	deadline = deadline_in(ANSWER_TIMEOUT);
	take_sample(publisher->balancer, &deadline, &sample);
	if (!is_published(publisher, &sample))
		send_sample(publisher, &sample);
	return sample.has_pending_checks;
}

/* In the detached process. */
static void follow_first_checks(void *data)
{
	struct deadline wait = deadline_in(CHECKS_TIMEOUT);

	while (update_attribute(data) && deadline_left(&wait) > 0)
		poll(NULL, 0, CHECKS_PAUSE);
}

static void start_update(struct publisher *publisher)
{
	if (detached_run(follow_first_checks, publisher, JOB_SECONDS) < 0)
		log_line(LOG_WARNING,
			"cannot set the node attribute '%s': no process can be started",
			publisher->attribute);
}

void balancer_publish(const struct balancer *balancer, const struct call *call)
{
	struct publisher publisher = make_publisher(balancer, call);
	struct sample sample;

	if (!call->recurring || !pacemaker_is_caller())
		return;
	take_sample(balancer, &call->deadline, &sample);
	if (!is_published(&publisher, &sample))
		start_update(&publisher);
}

void balancer_publish_again(const struct balancer *balancer, const struct call *call)
{
	struct publisher publisher = make_publisher(balancer, call);
	struct state state;

	if (state_load(&state, publisher.file) == 0)
		start_update(&publisher);
}

static void delete_attribute(void *data)
{
	set_attribute(((const struct publisher *)data)->attribute, "");
}

void balancer_publish_end(const struct call *call)
{
	struct publisher publisher = make_publisher(NULL, call);
	char lock[PATH_MAX];
	struct state state;

	/* A process that still holds the lock ends by itself, because the balancer has ended. */
	balancer_record_path(publisher.file, ".lock", lock);
	unlink(lock);
	if (state_load(&state, publisher.file) < 0)
		return;
	state_remove(publisher.file);
	detached_run(delete_attribute, &publisher, JOB_SECONDS);
}
