// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror-fence-peer: the fence-peer and unfence-peer handler that DRBD calls for a mirror in a
 * pacemaker cluster. fence-peer lets this node continue alone only if its disk is UpToDate and the
 * peer's cannot be used any more, and tells DRBD by its exit code (handler.h). In doubt that is 1,
 * and DRBD keeps I/O frozen.
 *
 * In a plain clone (role_by=consumer) on DRBD 8.4, the peer outdates its disk on a request through
 * ringd. Otherwise a constraint in the CIB bars the peer, until unfence-peer removes it.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/utsname.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/standard_streams.h"
#include "base/state.h"
#include "drbd/failover_marker.h"
#include "drbd/fence_view.h"
#include "drbd/replica_proof.h"
#include "drbd/replica_trust.h"
#include "drbd/window.h"
#include "fence/handlers/mirror-fence-peer/handler.h"
#include "fence/handlers/mirror-fence-peer/shared_poll.h"

#define NAME         "mirror-fence-peer"
#define PAUSE        300   /* ms between two looks at the cluster, at first */
#define LONG_PAUSE   5000  /* ... and at most, once this has gone on for a while */
#define TOOLS_TIME   20000 /* ms at least for all calls of tools, however short --timeout is */
#define LAST_TIME    5000  /* ms at least for a question */
#define PROMOTE_TIME 60000 /* ms at most while a promotion waits: pacemaker gives that 90 s */
#define SYNCED_TIME  2000  /* ms at the start and the end of a resync, for which DRBD waits */
#define USAGE        2
#define ENVIRONMENT  ((const char *const *)environ)

/*
 * DRBD may notice so much later than the cluster that a peer is gone, in seconds: ping-int and
 * ping-timeout are 10.5 by default, and a promotion comes after that. A fencing before that time
 * proves nothing about this loss.
 */
#define FENCED_BEFORE 60

/* By so many seconds the clocks of two nodes may differ. */
#define SKEW 60

static struct {
	struct handler_options options;
	struct utsname host;
	struct fence_inquiry inquiry;
	struct shared_poll poll;
	struct deadline all;      /* for the whole course */
	struct deadline fencing;  /* for the cluster to fence the peer */
	struct deadline link;     /* for a peer that answers to connect again */
	char waits[256];          /* what was last said to be waited for */
	char peer[DRBD_NAME_MAX]; /* as the cluster calls it */
	time_t began;
	long long start; /* the same as an instant */
} fence = { .inquiry.lock = -1, .poll.lock = -1 };

/* Writes a message to the log, and to standard error for a person who called. --quiet: no news. */
__attribute__((format(printf, 2, 3))) static void report(int priority, const char *format, ...)
{
	char line[1024];
	va_list args;

	if (fence.options.quiet && priority == LOG_INFO)
		return;
	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	log_line(fence.options.facility | priority, "%s", line);
	fprintf(stderr, NAME ": %s\n", line);
}

/* How long to rest: a twentieth of the time that has passed. */
static int rest_time(void)
{
	long long pause = (deadline_now() - fence.start) / 20;

	return pause < PAUSE ? PAUSE : pause > LONG_PAUSE ? LONG_PAUSE : (int)pause;
}

/* A fencing in the future happened before the clock was set back, and proves nothing either. */
static bool was_just_fenced(long long when)
{
	return when >= fence.began - FENCED_BEFORE && when <= time(NULL) + SKEW;
}

static void look(const char *verb, struct fence_answer *ret)
{
	const char *resource = fence.inquiry.call.resource;
	struct fence_view view = { 0 };
	const char *of = fence.inquiry.drbd.peers > 1 ? view.peer : NULL;

	ret->failed = fence_ask_cluster(&fence.inquiry, verb, &view) < 0;
	ret->cluster = (struct fence_cluster){ .state = (uint8_t)view.state,
		.ban = (uint8_t)view.ban,
		.named = *view.peer,
		.quorate = view.quorate,
		.majority = view.majority,
		.stonith = view.stonith,
		.watchdog = view.watchdog,
		.fenced = was_just_fenced(view.fenced),
		.coming = window_is_coming(resource, of),
		.leaving = window_is_leaving(resource, of) };
	snprintf(fence.peer, sizeof(fence.peer), "%s", view.peer);
}

static struct deadline start_deadline(const struct handler_options *options)
{
	long ms = options->timeout > options->dc_timeout ? options->timeout : options->dc_timeout;

	return deadline_start((ms > TOOLS_TIME ? ms : TOOLS_TIME) + options->hickup);
}

/*
 * Rests, and says what frozen I/O waits for: when --timeout is over, and when that changes. From
 * then on each round of questions has a time of its own.
 */
static void rest(const struct fence_course *course, const char *why)
{
	bool frozen = course->frozen;
	bool late = deadline_left(&fence.fencing) <= PAUSE;

	if (frozen && late && strcmp(fence.waits, why) != 0) {
		snprintf(fence.waits, sizeof(fence.waits), "%s", why);
		report(LOG_ERR,
			"I/O is suspended until the state of peer '%s' is known: %s (see /usr/lib/drbd/" NAME
			" --explain %s)",
			fence.inquiry.call.peer, why, fence.inquiry.call.resource);
	}
	fence_unlock(&fence.inquiry);
	if (!shared_poll_wait(&fence.poll, course, fence.peer))
		poll(NULL, 0, frozen ? rest_time() : PAUSE);
	if (frozen && deadline_left(&fence.fencing) <= PAUSE)
		fence.all = start_deadline(&fence.options);
}

static void read_disks(struct fence_answer *ret)
{
	int r = fence_read_disks(&fence.inquiry, &ret->disks);

	ret->failed = r < 0;
	ret->gone = r == -ENOENT;
}

/* Does what the course asks for; `why` is its reason. */
static struct fence_answer carry_out(const struct fence_course *course, const char *why)
{
	enum fence_step step = (enum fence_step)course->step;
	struct fence_answer answer = { 0 };
	struct fence_view view;

	shared_poll_update(&fence.poll, course);
	if (step == FENCE_ASK_DISKS)
		read_disks(&answer);
	else if (step == FENCE_LOOK)
		look("look", &answer);
	else if (step == FENCE_ASK_PEER)
		answer.yes = fence_ask_peer(&fence.inquiry, fence.peer);
	else if (step == FENCE_EXCLUDE)
		look(course->facts.cluster.ban == BAN_US ? "replace" : "place", &answer);
	else if (step == FENCE_LOCATE)
		answer.reply = fence_request(&fence.inquiry, REQUEST_LOCATE);
	else if (step == FENCE_OUTDATE)
		answer.reply = fence_request(&fence.inquiry,
			course->facts.disks.unconfirmed ? REQUEST_YIELD : REQUEST_OUTDATE);
	else if (step == FENCE_READMIT)
		answer.failed = fence_readmit(&fence.inquiry, &view) < 0;
	else if (step == FENCE_REST)
		rest(course, why);
	return answer;
}

/* Divides the time. A promotion that waits has less, and the cluster's tools need some of it. */
static void set_deadlines(bool primary)
{
	struct deadline half;

	if (!primary)
		fence.all = deadline_slice(&fence.all, PROMOTE_TIME);
	half = deadline_part(&fence.all, 2);
	fence.link = deadline_slice(primary ? &fence.all : &half, fence.options.hickup);
	fence.fencing =
		deadline_slice(&fence.all, fence.options.timeout + deadline_left(&fence.link));
}

static enum fence_verdict judge_peer(struct fence_course *course, const char **ret_why)
{
	struct fence_answer answer = { 0 };
	enum fence_step step;

	fence.all = fence.inquiry.deadline;
	while ((step = fence_course_next(course, &answer, ret_why)) != FENCE_END) {
		/* The last questions come when the time is over, and need some, too. */
		fence.inquiry.deadline =
			deadline_left(&fence.all) > LAST_TIME ? fence.all : deadline_in(LAST_TIME);
		answer = carry_out(course, *ret_why ? *ret_why : fence.inquiry.said.text);
		if (step == FENCE_ASK_DISKS && !answer.failed && !fence.fencing.work) {
			set_deadlines(answer.disks.primary);
			if (!answer.disks.primary && fence_is_vain(&fence.inquiry)) {
				*ret_why = "this promotion has just failed";
				return FENCE_FAILED;
			}
		}
		answer.late = deadline_left(&fence.fencing) <= PAUSE;
		answer.over = deadline_left(&fence.all) <= PAUSE;
		answer.may_link = deadline_left(&fence.link) > 0;
	}
	if (!*ret_why)
		*ret_why = fence.inquiry.said.text;
	if (course->verdict == FENCE_FAILED && !course->facts.disks.primary &&
		(answer.late || course->facts.cluster.coming))
		fence_note_vain(&fence.inquiry);
	return (enum fence_verdict)course->verdict;
}

/*
 * Has I/O go on when nobody takes the verdict any more: drbdadm ends a handler after
 * cmd-timeout-long, if the configuration has that, and DRBD does not ask again. That counts for all
 * peers at once, so none may be left whose fate is not known.
 */
static void thaw(void)
{
	const struct drbd *drbd = &fence.inquiry.drbd;
	const char *resource = fence.inquiry.call.resource;
	const char *argv[] = { "drbdadm", "resume-io", resource, NULL };
	struct child child = { .argv = argv };
	bool known = true;

	for (int i = 0; i < drbd->peers; i++)
		known &= drbd->peer[i].id == fence.inquiry.call.peer_id || drbd->peers == 1 ||
			 drbd->peer[i].disk != DRBD_DUNKNOWN;
	if (known && child_run(&child, &fence.inquiry.deadline) == 0 && child.status == 0)
		report(LOG_NOTICE, "has resumed the I/O of '%s': DRBD had given up", resource);
	else
		report(LOG_ERR, "DRBD had given up, and I/O stays suspended: drbdadm resume-io %s",
			resource);
}

static bool is_peer_gone(const struct fence_course *course)
{
	const struct fence_facts *facts = &course->facts;

	return facts->reply == REPLY_EXCLUDED ||
	       (course->knows &&
		       (facts->cluster.state == PEER_DOWN || facts->cluster.state == PEER_LOST));
}

static int fence_peer(void)
{
	const char *peer = fence.inquiry.call.peer, *why;
	struct fence_course course = { 0 };
	pid_t caller = getppid();
	enum fence_verdict verdict;

	prctl(PR_SET_PDEATHSIG, 0);
	verdict = judge_peer(&course, &why);
	if (!*peer)
		peer = "(not named)";
	if (verdict == FENCE_FAILED)
		report(LOG_ERR,
			"returns 1 for peer '%s': %s (see /usr/lib/drbd/" NAME " --explain %s)",
			peer, why, fence.inquiry.call.resource);
	else
		report(LOG_NOTICE, "returns %d for peer '%s': %s; this node's disk is %s", verdict,
			peer, why, drbd_disk_name(course.facts.disks.here));
	failover_marker_note(
		fence.inquiry.call.resource, verdict != FENCE_FAILED && is_peer_gone(&course));
	if (verdict != FENCE_FAILED && course.frozen && getppid() != caller)
		thaw();
	return (int)verdict;
}

/* Says what has become of the constraint. `before` is what it was. */
static void report_unfencing(const struct fence_view *before, const struct fence_view *now)
{
	if (now->ban == BAN_NONE)
		report(LOG_NOTICE, "removes the constraint '%s': %s", before->constraint,
			fence_is_overwritten(&fence.inquiry.drbd)
				? "the peer has the current data, and is the sync source of this node"
				: "every disk is UpToDate");
	else if (strcmp(before->keepers, now->keepers) != 0)
		report(LOG_NOTICE, "lets only %s be promoted until every disk is UpToDate ('%s')",
			now->keepers, now->constraint);
	else
		report(LOG_INFO, "keeps the constraint '%s': not every disk is UpToDate",
			now->constraint);
}

static int unfence_peer(void)
{
	const struct drbd_call call = fence.inquiry.call;
	struct fence_disks disks;
	struct fence_view before, now;
	char good[FENCE_HOSTS_MAX];
	bool overwritten;

	fence_forget_peer(&fence.inquiry);
	if (fence_read_disks(&fence.inquiry, &disks) < 0) {
		report(LOG_ERR, "%s", fence.inquiry.said.text);
		return FENCE_FAILED;
	}
	/* The sync target would otherwise be unfit for a failover until its next monitor. */
	if (disks.asks_peer && replica_is_in_sync(&fence.inquiry.drbd))
		replica_request(REQUEST_SYNCED, call.peer, call.resource,
			deadline_within(&fence.inquiry.deadline, SYNCED_TIME));
	fence_list_hosts(&fence.inquiry.drbd, -1, DRBD_UPTODATE, ENVIRONMENT, good, sizeof(good));
	overwritten = fence_is_overwritten(&fence.inquiry.drbd);
	if (!overwritten &&
		(disks.data < DRBD_UPTODATE || (disks.worst < DRBD_UPTODATE && !*good))) {
		report(LOG_INFO,
			"keeps the constraint: not every disk is UpToDate (%s here, %s at the peer)",
			drbd_disk_name(disks.here), drbd_disk_name(disks.worst));
		return FENCE_FAILED;
	}
	if (fence_ask_cluster(&fence.inquiry, "tidy", &before) < 0) {
		report(LOG_ERR, "cannot look for the constraint: %s", fence.inquiry.said.text);
		return FENCE_FAILED;
	}
	if (before.ban == BAN_US)
		report(LOG_INFO, "leaves the constraint '%s' to the node that wrote it",
			before.constraint);
	if (before.ban == BAN_NONE || before.ban == BAN_US ||
		fence_is_primarys(&fence.inquiry.drbd, before.keepers, *fence.options.attribute))
		return 0;
	if (fence_readmit(&fence.inquiry, &now) < 0) {
		report(LOG_WARNING, "cannot remove the constraint: %s", fence.inquiry.said.text);
		return FENCE_FAILED;
	}
	report_unfencing(&before, &now);
	return 0;
}

/* `peer` may be NULL. */
static int explain(const char *resource, const char *peer)
{
	struct drbd_call *call = &fence.inquiry.call;

	fence_forget_peer(&fence.inquiry);
	snprintf(call->resource, sizeof(call->resource), "%s", resource);
	snprintf(call->peer, sizeof(call->peer), "%s", peer ? peer : "");
	if (fence_explain(&fence.inquiry) == 0)
		return 0;
	fprintf(stderr, NAME ": cannot look into the cluster for '%s': %s\n", resource,
		fence.inquiry.said.text);
	return FENCE_FAILED;
}

static int accept_replica(const char *resource)
{
	struct mirror mirror = { .resource = resource };
	int r = mirror_look(&mirror, true, &fence.inquiry.deadline);
	const char *why = r < 0 ? mirror.why : r == 0 ? "it is not up" : NULL;

	if (!why && (r = replica_proof_accept(&mirror, &fence.inquiry.deadline)) < 0)
		why = strerror(-r);
	if (why)
		report(LOG_ERR, "cannot accept DRBD resource '%s': %s", resource, why);
	else
		report(LOG_NOTICE,
			"accepts the UpToDate volumes of '%s' as current; its disk is %s", resource,
			drbd_disk_name(mirror.drbd.disk));
	return why ? FENCE_FAILED : 0;
}

/*
 * A short resync may begin and be cut off between two monitors. Only a source that can confirm its
 * end gives the trust back. Any exit code but 0 would make DRBD disconnect.
 */
static int distrust_sync_target(const char *resource)
{
	struct deadline deadline = deadline_in(SYNCED_TIME);
	struct drbd_call call;
	const char *why;
	int r = drbd_call_read(&call, NULL, resource, ENVIRONMENT, fence.host.nodename, &why);

	if (r < 0 || !replica_proof_asks_peer(call.resource) ||
		replica_request(REQUEST_LOCATE, call.peer, call.resource,
			deadline_within_part(&deadline, 2)) == REPLY_NO_SERVICE)
		return 0;
	r = replica_proof_revoke(call.resource, &deadline);
	if (r < 0)
		report(LOG_WARNING, "cannot record the resync of '%s': %s", call.resource,
			strerror(-r));
	return 0;
}

static int usage(FILE *to, int code)
{
	fputs("usage: " NAME " [OPTION]... [fence-peer | unfence-peer | before-resync-target]\n"
	      "       " NAME " --explain RESOURCE [PEER]\n"
	      "       " NAME " --accept RESOURCE\n\n"
	      "DRBD's handler for a resource in a pacemaker cluster. fence-peer (the default) has\n"
	      "the peer outdate its disk, or bars it by a constraint in the CIB; unfence-peer\n"
	      "lets each peer be promoted again that is UpToDate. In drbd.conf:\n"
	      "    handlers {\n"
	      "        fence-peer   \"/usr/lib/drbd/" NAME " fence-peer\";\n"
	      "        unfence-peer \"/usr/lib/drbd/" NAME " unfence-peer\";\n"
	      "        before-resync-target \"/usr/lib/drbd/" NAME
	      " before-resync-target || true\";\n"
	      "    }\n\n"
	      "  --timeout TIME         how long to wait for the cluster to fence the peer: 90 s by\n"
	      "                         default, and at most 60 s while a promotion waits for that.\n"
	      "                         Suspended I/O waits indefinitely, and after this time the\n"
	      "                         reason is logged\n"
	      "  --network-hickup TIME  how long a peer that answers may take to connect again\n"
	      "                         before it is kept from being promoted: 0 by default\n"
	      "  --explain RESOURCE     show which constraint keeps which node from being promoted,\n"
	      "                         and why\n"
	      "  --accept RESOURCE      trust an UpToDate disk that is not known to be current;\n"
	      "                         whatever the peer wrote alone is lost\n\n"
	      "It takes the other options of crm-fence-peer.9.sh, too. One that it cannot use is\n"
	      "logged and ignored.\n\n"
	      "exit codes of fence-peer:\n"
	      "  3  the peer's disk is Inconsistent, or it has none by configuration\n"
	      "  4  the peer is kept from being promoted\n"
	      "  5  the peer is assumed to be down\n"
	      "  6  the peer has continued without this node\n"
	      "  7  the peer was fenced\n"
	      "  1  none of these is certain: a promotion fails\n",
		to);
	return code;
}

static int handle_event(const char *event, const char *resource)
{
	const char *why;
	int r = drbd_call_read(
		&fence.inquiry.call, event, resource, ENVIRONMENT, fence.host.nodename, &why);

	log_open(NAME, fence.inquiry.call.resource);
	if (r < 0) {
		report(LOG_ERR, "cannot understand DRBD's call: %s", why);
		return FENCE_FAILED;
	}
	if (strcmp(event, "before-resync-target") == 0)
		return distrust_sync_target(resource);
	/* The kernel calls it for every event, and names the resource, too. */
	if (fence.inquiry.call.event == DRBD_OTHER && resource)
		return 0;
	if (fence.inquiry.call.event == DRBD_OTHER) {
		report(LOG_ERR,
			"does nothing for '%s': the handler is for fence-peer and unfence-peer (--help shows the lines of drbd.conf)",
			event);
		return FENCE_FAILED;
	}
	r = fence_lock(&fence.inquiry);
	if (r < 0) {
		if (r == -ETIMEDOUT)
			report(LOG_ERR, "another handler for '%s' is still running",
				fence.inquiry.call.resource);
		else
			report(LOG_ERR, "cannot lock '%s' by a file in " STATE_DIR ": %s",
				fence.inquiry.call.resource, strerror(-r));
		if (fence.inquiry.call.event == DRBD_UNFENCE)
			return FENCE_FAILED;
	}
	return fence.inquiry.call.event == DRBD_FENCE ? fence_peer() : unfence_peer();
}

/* Without a word that names the event a link called crm-unfence-peer.9.sh does as that does. */
static const char *default_event(const char *program)
{
	const char *name = strrchr(program, '/');

	return strstr(name ? name : program, "unfence") ? "unfence-peer" : "fence-peer";
}

int main(int argc, char **argv)
{
	struct handler_options *options = &fence.options;

	standard_streams_reserve();
	handler_options_read(options, argc, argv, getenv("OCF_RESKEY_unfence_extra_args"));
	if (options->help)
		return usage(stdout, 0);
	if (options->explain &&
		(!drbd_name_is_good(options->explain) ||
			(options->words[0] && !drbd_name_is_good(options->words[0]))))
		return usage(stderr, USAGE);
	log_open(NAME, "");
	for (int i = 0; i < options->ignored_count; i++)
		report(LOG_NOTICE, "ignores '%s': %s", options->ignored[i].option,
			options->ignored[i].why);
	if (options->ignored_more)
		report(LOG_NOTICE, "ignores %d more arguments", options->ignored_more);
	uname(&fence.host);
	fence.inquiry.options = options;
	fence.inquiry.host = fence.host.nodename;
	fence.began = time(NULL);
	fence.start = deadline_now();
	fence.inquiry.deadline = start_deadline(options);
	if (options->explain)
		return explain(options->explain, options->words[0]);
	if (options->accept)
		return drbd_name_is_good(options->accept) ? accept_replica(options->accept)
							  : usage(stderr, USAGE);
	if (options->resource)
		setenv("DRBD_RESOURCE", options->resource, 1);
	return handle_event(
		options->words[0] ? options->words[0] : default_event(argv[0]), options->words[1]);
}
