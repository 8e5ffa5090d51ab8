// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mirror: a DRBD resource as a promotable clone. An instance runs where the kernel has the DRBD
 * resource up. Drop-in replacement for ocf:linbit:drbd.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "drbd/drbd.h"
#include "drbd/failover_marker.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_promotion.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"
#include "drbd/refused_start.h"
#include "drbd/replica_proof.h"
#include "guest/xen.h"
#include "mirror/mirror_attributes.h"
#include "mirror/mirror_score.h"
#include "mirror/mirror_settings.h"
#include "mirror/mirror_trust.h"
#include "ocf/agent.h"
#include "ocf/ocf.h"

/* How often start looks whether the peers are connected, in ms. */
#define PAUSE 100

/* How often a mirror that stop has left up is looked at, in ms, and when a peer is out of sight. */
#define LEFT_PAUSE 2000
#define LEFT_ALONE 60000

/* Between two attempts of a stop to read the state, in ms. */
#define STOP_READ_PAUSE 500

static struct call call;
static struct mirror mirror;
static struct mirror_record record;

static char guard[sizeof(call.state) + 8];

static bool is_by_consumer(void)
{
	return mirror_settings.role_by == MIRROR_BY_CONSUMER;
}

/* True if connect_only_after_promote is set, and there will be a promotion. */
static bool connects_at_promote(void)
{
	return mirror_settings.connects_at_promote && !is_by_consumer();
}

/*
 * Finds out which DRBD resource is meant, by the parameters or, if these are bad, by the record.
 * False if neither names one: then nothing that this instance started can be here.
 */
static bool find_resource(void)
{
	int r = mirror_record_load(&record, call.state);
	const char *resource = mirror_settings.resource;

	if (r < 0)
		log_line(LOG_WARNING, "ignores the state file '" STATE_DIR "/%s': %s", call.state,
			strerror(-r));
	if (call.fault.code && *record.resource)
		resource = record.resource;
	snprintf(guard, sizeof(guard), "%s.tool", call.state);
	mirror = (struct mirror){
		.resource = resource, .config = mirror_settings.config, .guard = guard
	};
	if (resource && strcmp(resource, record.resource) == 0)
		mirror_record_give_minors(&record, &mirror);
	return resource != NULL;
}

static void update_proof(void)
{
	mirror_trust_update(&mirror, is_by_consumer(), !call.fault.code, &call.deadline);
}

/* As mirror_look(). */
static int read_state(bool by_name)
{
	int r = mirror_look(&mirror, by_name, &call.deadline);

	if (r == 1)
		update_proof();
	return r;
}

static enum ocf fail_unknown_state(void)
{
	return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot read the state of DRBD resource '%s': %s",
		mirror.resource, mirror.why);
}

/* For an error of mirror_become_secondary() or mirror_down(): names what holds the mirror open. */
static enum ocf fail_held(int error, const char *action)
{
	bool waits = mirror.drbd.suspension & DRBD_SUSPENDED_QUORUM;
	char opener[256], hint[256];

	if (error != -EBUSY)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot %s DRBD resource '%s': %s",
			action, mirror.resource, mirror.why);
	mirror_opener(&mirror, opener, sizeof(opener));
	snprintf(hint, sizeof(hint),
		"drbdadm secondary --force %s fails the I/O that waits for DRBD's quorum",
		mirror.resource);
	return ocf_fail(OCF_ERR_GENERIC, 0, waits ? hint : NULL,
		"cannot %s DRBD resource '%s': it is held open by %s", action, mirror.resource,
		opener);
}

/* For an error of mirror_load_module() or mirror_adjust(). */
static enum ocf fail_to_bring_up(int error)
{
	bool missing = error == -ENOENT || error == -ENOEXEC || error == -ENODEV;

	return ocf_fail(missing ? OCF_ERR_INSTALLED : OCF_ERR_GENERIC, 0, mirror.hint,
		"cannot bring up DRBD resource '%s': %s", mirror.resource, mirror.why);
}

static enum ocf refuse_role_change(void)
{
	return ocf_fail(OCF_ERR_CONFIGURED, 0,
		"remove promotable=true from the clone; or role_by from the resource",
		"cannot %s DRBD resource '%s': with role_by=consumer only the resource on top of it does that",
		call.action, mirror.resource);
}

/* True if DRBD's configuration does not allow two primaries. */
static bool forbids_two_primaries(void)
{
	auto_free char *text = NULL;

	return mirror_dump(&mirror, &call.deadline, &text) == 0 &&
	       !drbd_show_policy(text).two_primaries;
}

/*
 * Fails if the clone's meta attributes do not suit a mirror: on no node, or not with the DRBD and
 * its configuration that this one has.
 */
static enum ocf check_clone(void)
{
	bool ignores = mirror_settings.ignore_missing_notifications;
	const char *fault = mirror_meta_fault(0, is_by_consumer(), ignores);
	enum ocf code = fault ? OCF_ERR_CONFIGURED : OCF_ERR_ARGS;

	mirror_read_version(&mirror);
	if (!fault)
		fault = mirror_meta_fault(mirror.version, is_by_consumer(), ignores);
	if (!fault && !is_by_consumer() && mirror_meta_promoted_max() > 1 &&
		forbids_two_primaries())
		fault = "promoted-max is 2, but DRBD's configuration does not set allow-two-primaries";
	return fault ? ocf_fail(code, 0, NULL, "cannot manage DRBD resource '%s': %s",
			       mirror.resource, fault)
		     : OCF_SUCCESS;
}

/* Fails if DRBD's module is too old or too new for the parameters. */
static enum ocf check_module(void)
{
	unsigned version = mirror.version;

	if (version >= drbd_version(mirror_settings.oldest_module) &&
		version < drbd_version(mirror_settings.module_below))
		return OCF_SUCCESS;
	return ocf_fail(OCF_ERR_INSTALLED, 0, NULL,
		"cannot start DRBD resource '%s': DRBD's module is %u.%u.%u, but must be at least %s and below %s",
		mirror.resource, version >> 16 & 255, version >> 8 & 255, version & 255,
		mirror_settings.oldest_module, mirror_settings.module_below);
}

/*
 * Keeps whether the cluster wants the mirror secondary, so that a promotion by somebody else is
 * seen. Before DRBD 9 nobody else promotes it.
 */
static void note_secondary(bool secondary)
{
	if (!mirror_is_9(&mirror) || record.secondary == secondary)
		return;
	record.secondary = secondary;
	snprintf(record.resource, sizeof(record.resource), "%.127s", mirror.resource);
	if (mirror_record_save(&record, call.state) < 0)
		log_line(LOG_WARNING, "cannot write the state file '" STATE_DIR "/%s'", call.state);
}

/* Logs that the mirror was started or promoted, with a warning if a failover can lose writes. */
static void log_with_policy(const char *done)
{
	if (mirror.dont_care)
		log_line(LOG_WARNING,
			"%s DRBD resource '%s', which has the fencing policy dont-care: a failover can lose writes (set fencing resource-and-stonith and a fence-peer handler)",
			done, mirror.resource);
	else
		log_line(LOG_INFO, "%s DRBD resource '%s'%s", done, mirror.resource,
			mirror.quorum ? ", which DRBD's quorum guards" : "");
}

/* In a detached process. */
static void unfence_peers(void *data)
{
	struct deadline deadline = deadline_start(60000);

	(void)data;
	if (mirror_unfence(&mirror, mirror_settings.unfence_arguments, &deadline) < 0)
		log_line(LOG_WARNING, "cannot unfence the peers of DRBD resource '%s': %s",
			mirror.resource, mirror.why);
}

/* True if DRBD's configuration has mirror-fence-peer remove its constraint. */
static bool names_our_handler(const char *dump)
{
	const char name[] = "unfence-peer";

	for (const char *line = dump; line; line = strchr(line, '\n')) {
		const char *found;

		line += strspn(line, " \t\n");
		found = strstr(line, "/mirror-fence-peer");
		if (strncmp(line, name, strlen(name)) == 0 && found &&
			found < line + strcspn(line, "\n"))
			return true;
	}
	return false;
}

/*
 * The same for the constraint that mirror-fence-peer may have left on this node, until that has put
 * on record that there is none. Another handler's are not its business.
 */
static void remove_constraint(void *data)
{
	struct deadline deadline = deadline_start(60000), now = deadline_in(0);
	auto_close int locked = -1;
	auto_free char *text = NULL;
	char lock[160];

	snprintf(lock, sizeof(lock), "unfencing-%.127s", mirror.resource);
	locked = state_lock(lock, &now);
	if (locked < 0 || mirror_dump(&mirror, &deadline, &text) < 0)
		return;
	if (names_our_handler(text))
		unfence_peers(data);
	else
		fence_note_clear(mirror.resource, true);
}

/*
 * Has the peers unfenced if every disk has become UpToDate, or if this node may still have a
 * constraint, which is wrong also while it is given its peer's data. A primary with several peers
 * sees to those of the others, too.
 */
static void unfence(const struct mirror_verdict *verdict, bool was_whole)
{
	bool is_new = record.whole && !was_whole;
	bool is_due = verdict->code == OCF_SUCCESS || verdict->code == OCF_RUNNING_PROMOTED ||
		      (mirror.drbd.peers == 1 && mirror.drbd.peer[0].target);

	if (is_new && mirror.drbd.peers > 1)
		fence_note_clear(mirror.resource, false);
	if (mirror_settings.unfence && is_new)
		detached_run(unfence_peers, NULL, 60);
	else if (is_due && mirror.drbd.peers && pacemaker_is_caller() &&
		 !fence_is_clear(mirror.resource))
		detached_run(remove_constraint, NULL, 60);
}

static void set_score(bool always)
{
	long score = mirror_score(&mirror.drbd, &mirror_settings.scores, record.expected);

	/* A secondary with a split brain must not be promoted; a primary goes on. */
	if (record.split && mirror.drbd.role != DRBD_PRIMARY)
		score = 0;
	if (score == MIRROR_SCORE_KEEP || call.fault.code)
		return;
	/* If the score changes just before a promotion, pacemaker plans the failover anew. */
	if (!is_by_consumer() && mirror_is_stranded(&mirror.drbd))
		mirror_set_score_stranded(call.state, &mirror_settings.scores, always);
	else if (!is_by_consumer() && !mirror_meta_is_before_promote())
		mirror_set_score(call.state, score, always);
	if (is_by_consumer() && mirror_is_9(&mirror))
		mirror_set_data_score(call.state, mirror.resource, score, always);
}

/*
 * After the state was read: saves it, sets pacemaker's attributes (the score `always`, or if it has
 * changed), and has the peers unfenced if that is due.
 */
static struct mirror_verdict publish_state(bool always, bool *ret_is_new)
{
	bool was_whole = record.whole, was_postponed = record.postponed;
	bool had_problem = *record.problem && !was_postponed;
	struct mirror_verdict verdict = mirror_record_judge(&record, &mirror);
	char reason[MIRROR_REASON_MAX];
	int r;

	record.consumer = is_by_consumer();
	record.tiebreaker = mirror_settings.diskless == MIRROR_TIEBREAKER;
	if (mirror_is_anothers(&mirror, &record))
		mirror_judge_anothers(&verdict);
	if (drbd_is_connected(&mirror.drbd))
		failover_marker_end(mirror.resource);
	record.postponed = call.recurring && mirror_postpones_report(&mirror, &record, &verdict);
	r = mirror_record_note(&record, &mirror, &verdict, call.state);
	if (r < 0) {
		log_line(LOG_WARNING, "cannot write the state file '" STATE_DIR "/%s': %s",
			call.state, strerror(-r));
		record.postponed = false; /* the next monitor would not know since when */
	}
	*ret_is_new = r != 0;
	set_score(always);
	if (record.postponed)
		return verdict;
	mirror_set_progress(call.state, &mirror);
	if (!*verdict.words || (had_problem && r > 0))
		mirror_set_problem(call.state, &mirror,
			*verdict.words ? mirror_reason(&mirror, &record, reason) : NULL);
	if (!*verdict.codes || r > 0 || was_postponed)
		mirror_set_state(call.state, &mirror, *verdict.codes ? verdict.codes : NULL);
	unfence(&verdict, was_whole);
	return verdict;
}

/* Tells how far a resync is, and whether the only good copy is here. */
static void tell_cluster(void)
{
	mirror_set_progress(call.state, &mirror);
	mirror_set_only_copy(call.state, &mirror);
}

/* The same of a mirror that is not up any more. */
static void tell_down(void)
{
	mirror.drbd.peers = 0;
	replica_proof_remove(mirror.resource);
	tell_cluster();
}

/*
 * Connects a mirror again to the peers that DRBD has left StandAlone, but not to one with a split
 * brain. Only the first try is logged.
 */
static void reconnect(bool is_new)
{
	for (int i = 0; i < mirror.drbd.peers; i++) {
		const struct drbd_peer *peer = &mirror.drbd.peer[i];
		char name[2 * DRBD_NAME_MAX];
		const char *object = drbd_object(&mirror.drbd, peer, mirror.resource, name);
		int r;

		if (peer->connection != DRBD_STANDALONE || mirror_is_split(peer, record.split))
			continue;
		r = mirror_connect(&mirror, peer, &call.deadline);
		if (is_new && r < 0)
			log_line(LOG_WARNING, "cannot reconnect DRBD resource '%s': %s", object,
				mirror.why);
		else if (is_new)
			log_line(LOG_INFO, "reconnects DRBD resource '%s'", object);
	}
}

/*
 * DRBD lends the pages of a write to its socket, which keeps them when the peer is lost. blkback
 * then waits for the guest's pages when the guest ends, and never closes the device. The monitor
 * does this too, because a resource that is up already, as after relevo add, gets no start.
 */
static void disable_sendpage_on_xen(bool warns)
{
	auto_close int fd = -1;

	if (!xen_is_running())
		return;
	fd = open("/sys/module/drbd/parameters/disable_sendpage", O_WRONLY | O_CLOEXEC);
	if ((fd < 0 || write(fd, "1", 1) < 0) && warns)
		log_line(LOG_WARNING, "cannot set DRBD's disable_sendpage, which Xen needs: %s",
			strerror(errno));
}

static enum ocf monitor(void)
{
	struct mirror_verdict verdict;
	char rival[256];
	enum ocf code;
	bool is_new;
	int r;

	if (!find_resource())
		return OCF_NOT_RUNNING;
	r = read_state(call.probe);
	if (r < 0)
		return fail_unknown_state();
	if (r == 0 || (call.probe && mirror_record_rival(&mirror, call.state, rival) &&
			      mirror_is_of_cluster(rival)))
		return OCF_NOT_RUNNING;
	disable_sendpage_on_xen(call.probe);
	verdict = publish_state(call.probe, &is_new);
	if (!record.postponed)
		mirror_set_only_copy(call.state, &mirror);
	if (call.positional)
		verdict.code = mirror_verdict_for_heartbeat(verdict.code);
	else if (is_by_consumer())
		verdict.code = mirror_verdict_for_consumer(verdict.code, &mirror.drbd);
	if (is_by_consumer() && !call.probe && !mirror_isolate_diskless(&mirror, &call.deadline))
		reconnect(is_new);
	if (call.recurring) {
		mirror_trust_watch(&mirror, record.postponed);
		refused_start_retry(&mirror);
	}
	if (!*verdict.words || verdict.code == OCF_NOT_RUNNING)
		return verdict.code;
	code = mirror_report(&mirror, &record, &verdict, is_new);
	return record.postponed || mirror_awaits_takeover(&mirror, &record, &verdict) ? OCF_SUCCESS
										      : code;
}

/* Fails if somebody else has made the mirror primary and uses it. */
static enum ocf check_owner(void)
{
	char opener[256];

	if (!record.secondary || read_state(false) != 1 || !mirror_is_anothers(&mirror, &record) ||
		!mirror_is_open(&mirror))
		return OCF_SUCCESS;
	mirror_opener(&mirror, opener, sizeof(opener));
	return ocf_fail(OCF_ERR_GENERIC, 0, "use only one of auto-promote, drbd-reactor, Pacemaker",
		"must not promote DRBD resource '%s': promoted outside the cluster, and held open by %s",
		mirror.resource, opener);
}

static enum ocf promote(void)
{
	const struct mirror_wish wish = {
		.two_wanted = mirror_meta_promoted_max() > 1,
		.need_fencing = mirror_settings.require_fencing,
		.alone = mirror_settings.promote_alone,
		.once = mirror_settings.promote_once,
	};
	enum mirror_role_change r;
	enum ocf code;
	const char *hint;

	find_resource();
	if (is_by_consumer())
		return refuse_role_change();
	code = check_clone();
	if (code == OCF_SUCCESS)
		code = check_owner();
	if (code != OCF_SUCCESS)
		return code;
	note_secondary(false); /* before: if this call is ended now, it is still the cluster's */
	r = mirror_become_primary(&mirror, &wish, &call.deadline, &hint);
	if (r < 0)
		return ocf_fail(r == ROLE_NOT_UP ? OCF_NOT_RUNNING : OCF_ERR_GENERIC, 0, hint,
			"%s promote DRBD resource '%s': %s",
			r == ROLE_FORBIDDEN ? "must not" : "cannot", mirror.resource, mirror.why);
	if (r == ROLE_CHANGED)
		log_with_policy("promoted");
	if (connects_at_promote() && mirror_adjust(&mirror, &call.deadline) < 0)
		log_line(LOG_WARNING, "cannot connect DRBD resource '%s' after its promotion: %s",
			mirror.resource, mirror.why);
	return OCF_SUCCESS;
}

/* Brings the mirror up as it is configured; after a failure takes it down again. */
static enum ocf adjust(bool was_up)
{
	struct deadline last = deadline_reserve(&call.deadline);
	enum ocf code;
	int r = 0;

	if (!connects_at_promote())
		r = mirror_adjust(&mirror, &call.deadline);
	else if (!was_up)
		r = mirror_attach(&mirror, &call.deadline);

	if (r == 0)
		return OCF_SUCCESS;
	code = fail_to_bring_up(r);
	if (!was_up && mirror_down(&mirror, &last) < 0)
		log_line(LOG_WARNING,
			"cannot take DRBD resource '%s' down after its start failed: %s",
			mirror.resource, mirror.why);
	return code;
}

static enum ocf bring_up(void)
{
	int r = mirror_load_module(&mirror, &call.deadline), was_up;
	char rival[256];
	enum ocf code;

	if (r < 0)
		return fail_to_bring_up(r);
	code = check_module();
	if (code == OCF_SUCCESS)
		code = check_clone();
	if (code != OCF_SUCCESS)
		return code;
	was_up = read_state(true);
	if (was_up == 1 && mirror_record_rival(&mirror, call.state, rival))
		return ocf_fail(OCF_ERR_CONFIGURED, 0, "remove one of the two resources",
			"cannot start DRBD resource '%s': the resource '%.60s' of the cluster manages it already",
			mirror.resource, rival);
	if (was_up == 1)
		mirror_record_judge(&record, &mirror);
	if (was_up == 1 && record.split)
		return OCF_SUCCESS; /* adjust would connect it */
	r = was_up == 0 && mirror_trust_applies(&mirror)
		    ? replica_proof_revoke(mirror.resource, &call.deadline)
		    : 0;
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"cannot start DRBD resource '%s': cannot write to " STATE_DIR ": %s",
			mirror.resource, strerror(-r));
	code = adjust(was_up != 0);
	if (code != OCF_SUCCESS)
		return code;
	r = read_state(true);
	if (r == 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"DRBD resource '%s' is not up after drbdadm adjust", mirror.resource);
	return r < 0 ? fail_unknown_state() : OCF_SUCCESS;
}

/* Waits until every peer with a copy is connected, but no longer than wfc_timeout. */
static void wait_for_peers(void)
{
	struct deadline wait = deadline_slice(&call.deadline, mirror_settings.connect_timeout);

	while (deadline_left(&wait) > 0 && !drbd_sees_copies(&mirror.drbd)) {
		deadline_pause(&wait, PAUSE);
		if (mirror_look(&mirror, false, &wait) != 1)
			return;
	}
}

/* True if somebody else has made the mirror primary. Without a record nobody of the cluster has. */
static bool is_left_primary(void)
{
	record.secondary |= !*record.resource && mirror_is_9(&mirror);
	if (!mirror_is_anothers(&mirror, &record))
		return false;
	log_line(LOG_NOTICE,
		"leaves DRBD resource '%s' primary: it was promoted outside the cluster",
		mirror.resource);
	return true;
}

/* Of two resources for one mirror the second to start finds the first. As state_lock(). */
static int lock_mirror(const struct deadline *deadline)
{
	char lock[160];

	snprintf(lock, sizeof(lock), "mirror-of-%.127s", mirror.resource);
	return state_lock(lock, deadline);
}

static enum ocf start(void)
{
	auto_close int locked = -1;
	enum ocf code;
	bool is_new;
	int r;

	find_resource();
	locked = lock_mirror(&call.deadline);
	if (locked == -ETIMEDOUT)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"cannot start DRBD resource '%s': another start is still running",
			mirror.resource);
	fence_note_clear(
		mirror.resource, false); /* the cluster may have gone on without this node */
	code = bring_up();
	if (code != OCF_SUCCESS)
		return code;
	disable_sendpage_on_xen(true);
	if (call.positional)
		return promote();
	r = is_by_consumer() || is_left_primary()
		    ? 0
		    : mirror_become_secondary(&mirror, &call.deadline);
	if (r < 0)
		return fail_held(r, "demote");
	note_secondary(!is_by_consumer());
	if (!connects_at_promote())
		wait_for_peers();
	if (mirror_read_policy(&mirror, NULL, &call.deadline) == 0)
		log_with_policy("started");
	else
		log_line(LOG_INFO, "started DRBD resource '%s'", mirror.resource);
	/* This policy asks for a start without the peer: DRBD attaches the disk as UpToDate. */
	if (mirror.dont_care && !drbd_is_connected(&mirror.drbd))
		replica_proof_accept(&mirror, &call.deadline);
	update_proof();
	publish_state(true, &is_new);
	return OCF_SUCCESS;
}

static enum ocf make_secondary(const struct deadline *deadline)
{
	enum mirror_role_change r = mirror_become_secondary(&mirror, deadline);

	if (r == ROLE_NOT_UP)
		return OCF_NOT_RUNNING;
	if (r < 0)
		return fail_held(r, "demote");
	if (r == ROLE_CHANGED)
		log_line(LOG_INFO, "demoted DRBD resource '%s'", mirror.resource);
	return OCF_SUCCESS;
}

static enum ocf demote(void)
{
	enum ocf code;

	find_resource();
	if (is_by_consumer())
		return refuse_role_change();
	if (record.secondary && read_state(false) == 1 && is_left_primary())
		return OCF_SUCCESS;
	code = make_secondary(&call.deadline);
	if (code == OCF_SUCCESS)
		note_secondary(true);
	return code;
}

/* A mirror that stop has left up for its peers. */
struct left {
	long long seen; /* when one was connected last */
	bool used;      /* it was primary then */
};

static bool is_out_of_sight(const struct left *left)
{
	return deadline_now() - left->seen >= LEFT_ALONE;
}

/*
 * Takes it down once other nodes have its data, or nobody is left who could want them. True if
 * there is no more to do. A peer that was primary and is out of sight may wait for this node.
 */
static bool finish_stop(struct left *left)
{
	struct deadline deadline = deadline_start(2 * MIRROR_TOOL_TIMEOUT);
	auto_close int locked = lock_mirror(&deadline);
	struct mirror_record found;
	int r;

	if (locked < 0)
		return locked != -ETIMEDOUT;
	if (mirror_record_find(&found, mirror.resource) == 0)
		return true; /* the cluster has found or started it again */
	r = mirror_look(&mirror, true, &deadline);
	if (r < 0)
		return false;
	if (r == 0)
		tell_down();
	if (r == 0 || mirror.drbd.role == DRBD_PRIMARY)
		return true;
	for (int i = 0; i < mirror.drbd.peers; i++)
		if (mirror.drbd.peer[i].connection == DRBD_CONNECTED)
			*left = (struct left){ deadline_now(), drbd_peer_is_primary(&mirror.drbd) };
	tell_cluster();
	if (drbd_is_only_copy(&mirror.drbd) && (left->used || !is_out_of_sight(left)))
		return false;
	if (mirror_down(&mirror, &deadline) < 0)
		return false;
	tell_down();
	log_line(LOG_INFO, "stopped DRBD resource '%s': no peer needs this replica any more",
		mirror.resource);
	return true;
}

/*
 * In a detached process. A shutdown of the system waits for its lock (relevo-mirrors.service), but
 * not for a peer that is out of sight.
 */
static void watch_left(void *data)
{
	struct left left = { deadline_now(), record.follows };
	struct deadline now = deadline_in(0);
	auto_close int locked = -1;
	char lock[160];

	(void)data;
	snprintf(lock, sizeof(lock), "left-%.127s", mirror.resource);
	do {
		if (locked < 0 && !is_out_of_sight(&left))
			locked = state_lock(lock, &now);
		else if (locked >= 0 && is_out_of_sight(&left))
			close(steal_fd(&locked));
	} while (!finish_stop(&left) && poll(NULL, 0, LEFT_PAUSE) == 0);
}

/* For a step that follows take_down(), which may have used all time but the reserve. */
static struct deadline half_of_rest(void)
{
	struct deadline last = deadline_reserve(&call.deadline);
	struct deadline half = deadline_part(&last, 2);

	return half.work > call.deadline.work ? half : call.deadline;
}

/*
 * After a stop while a peer needs this node. To fail would have this node fenced, and to go would
 * take the data from the peer's guest; so the mirror stays up until it is not needed.
 */
static void leave_up(void)
{
	struct deadline deadline = half_of_rest();

	if (mirror_is_9(&mirror) && mirror.drbd.peers > 1 &&
		mirror_adjust(&mirror, &deadline) < 0) /* connections that DRBD gave up */
		log_line(LOG_WARNING, "cannot reconnect DRBD resource '%s': %s", mirror.resource,
			mirror.why);
	log_line(LOG_WARNING,
		"keeps DRBD resource '%s' up until its peer is in sync: the only UpToDate replica is here",
		mirror.resource);
	if (detached_run(watch_left, NULL, 0) < 0)
		log_line(LOG_WARNING, "cannot wait for that: drbdadm down %s stops it",
			mirror.resource);
}

/* As mirror_look(), which also times out, and at once, while an earlier drbdsetup hangs. */
static int read_state_for_stop(void)
{
	struct deadline last = deadline_reserve(&call.deadline);
	int r = mirror_look(&mirror, true, &last);

	while (r == -ETIMEDOUT && deadline_left(&call.deadline) > 0) {
		deadline_pause(&call.deadline, STOP_READ_PAUSE);
		r = mirror_look(&mirror, true, &last);
	}
	return r;
}

static enum ocf take_down(bool *ret_left)
{
	int r;

	mirror_become_secondary(&mirror, &call.deadline); /* the next step tries again */
	r = mirror_take_down(&mirror, record.follows, &call.deadline);
	*ret_left = r == -EINPROGRESS;
	if (*ret_left)
		return OCF_SUCCESS;
	if (r < 0)
		return fail_held(r, "stop");
	r = read_state_for_stop();
	if (r < 0)
		return fail_unknown_state();
	if (r > 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"DRBD resource '%s' is still up after drbdsetup down", mirror.resource);
	log_line(LOG_INFO, "stopped DRBD resource '%s'", mirror.resource);
	return OCF_SUCCESS;
}

/* For stop_outdates_secondary. */
static void outdate(struct deadline deadline)
{
	if (mirror_outdate(&mirror, &deadline) < 0)
		log_line(LOG_WARNING, "cannot mark the data of DRBD resource '%s' as Outdated: %s",
			mirror.resource, mirror.why);
	else
		log_line(LOG_NOTICE,
			"marked the data of DRBD resource '%s' as Outdated: another node is primary",
			mirror.resource);
}

/* `is_left_up`: DRBD stays up for a peer's sake. */
static void publish_stop(bool is_left_up)
{
	agent_forget(&call);
	failover_marker_end(mirror.resource);
	mirror_set_problem(call.state, &mirror, NULL);
	mirror_set_state(call.state, &mirror, NULL);
	if (is_left_up)
		leave_up();
	else
		tell_down();
	if (!is_by_consumer())
		mirror_set_score(call.state, 0, true);
	else if (mirror_is_9(&mirror))
		mirror_set_data_score(call.state, mirror.resource, -1, true);
}

/* A failed stop gets the node fenced, so its essential steps may use the reserve. */
static enum ocf stop(void)
{
	struct deadline last = deadline_reserve(&call.deadline);
	char rival[256];
	enum ocf code = OCF_SUCCESS;
	bool left = false;
	int r;

	if (!find_resource())
		return OCF_SUCCESS;
	mirror.tool_timeout = deadline_left(&call.deadline) / 3; /* for a busy host */
	if (call.positional) {
		code = make_secondary(&last); /* it stays up and connected, as with drbddisk */
		return code == OCF_NOT_RUNNING ? OCF_SUCCESS : code;
	}
	r = read_state_for_stop();
	if (r < 0)
		return fail_unknown_state();
	if (r == 1 && mirror_record_rival(&mirror, call.state, rival)) {
		log_line(LOG_WARNING,
			"does not take DRBD resource '%s' down: the resource '%s' of the cluster manages it",
			mirror.resource, rival);
		return OCF_SUCCESS;
	}
	if (r == 1 && mirror_is_anothers(&mirror, &record) && mirror_is_open(&mirror)) {
		log_line(LOG_WARNING,
			"does not take DRBD resource '%s' down: it was promoted outside the cluster, and is in use",
			mirror.resource);
		return OCF_SUCCESS;
	}
	if (r == 1)
		code = take_down(&left);
	if (code != OCF_SUCCESS)
		return code;
	if (r == 1 && !left && mirror_settings.outdates_at_stop &&
		mirror_meta_other_stays_promoted())
		outdate(half_of_rest());
	publish_stop(left);
	return OCF_SUCCESS;
}

/* True if this node's data may soon be older than that of a primary which it does not see. */
static bool is_left_behind(void)
{
	const struct drbd *drbd = &mirror.drbd;
	bool unseen = false;

	for (int i = 0; i < drbd->peers; i++)
		unseen |= drbd->peer[i].disk == DRBD_DUNKNOWN;
	return unseen && drbd->role != DRBD_PRIMARY && drbd->disk > DRBD_OUTDATED &&
	       mirror_meta_other_stays_promoted();
}

static enum ocf notify(void)
{
	bool is_new;

	if (!find_resource() || read_state(false) != 1)
		return OCF_SUCCESS; /* monitor reports what is wrong */
	record.expected = mirror_meta_other_promoted();
	if (mirror_settings.outdates_at_stop && mirror_meta_is_post() && is_left_behind()) {
		outdate(call.deadline);
		if (read_state(false) != 1)
			return OCF_SUCCESS;
	}
	if (mirror_meta_is_start() && !connects_at_promote() &&
		mirror_record_judge(&record, &mirror).alone && !record.split &&
		mirror_adjust(&mirror, deadline_within(&call.deadline, MIRROR_TOOL_TIMEOUT)) < 0)
		log_line(LOG_WARNING, "cannot reconnect DRBD resource '%s': %s", mirror.resource,
			mirror.why);
	publish_state(mirror_meta_is_post(), &is_new);
	return OCF_SUCCESS;
}

/*
 * Each action reads the parameters anew, so reload-agent only sets the score that depends on them.
 * reload also brings a changed configuration of DRBD into the kernel.
 */
static enum ocf reload(void)
{
	bool is_new, adjusts = strcmp(call.action, "reload") == 0;
	int r = find_resource() ? read_state(true) : 0;

	if (r < 0)
		return fail_unknown_state();
	if (r == 0)
		return ocf_fail(OCF_NOT_RUNNING, 0, "start it first",
			"cannot reload DRBD resource '%s': it is not up", mirror.resource);
	if (adjusts && mirror_adjust(&mirror, &call.deadline) < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, mirror.hint,
			"cannot adjust DRBD resource '%s': %s", mirror.resource, mirror.why);
	if (adjusts && read_state(true) < 0)
		return fail_unknown_state();
	publish_state(true, &is_new);
	return OCF_SUCCESS;
}

static enum ocf validate(void)
{
	find_resource();
	return check_clone();
}

static const struct ra_action actions[] = {
	{ "start", start, .timeout = 240 },
	{ "promote", promote, .timeout = 90 },
	{ "demote", demote, .timeout = 90 },
	{ "notify", notify, .timeout = 90 },
	{ "stop", stop, .timeout = 100 },
	{ "reload", reload, .timeout = 30 },
	{ "reload-agent", reload, .timeout = 30 },
	{ "monitor", monitor, .timeout = 20, .interval = 20, .role = "Unpromoted" },
	{ "monitor", monitor, .timeout = 20, .interval = 10, .role = "Promoted" },
	{ "validate-all", validate, .timeout = 5 },
	{ 0 },
};

static const struct ra_agent agent = {
	.name = "mirror",
	.summary = "Manages a DRBD resource as a promotable clone.",
	.text = "Brings a DRBD resource up, and promotes it where the cluster requests this and "
		"the data allows it: the partition is quorate, the disk is UpToDate, no peer is "
		"primary and there is no unresolved split brain. A promotion is never forced. A "
		"resource with a problem is reported as degraded, with the cause and the time "
		"when the problem began. Drop-in replacement for ocf:linbit:drbd. Data is safe "
		"only with fencing in both DRBD (fencing resource-and-stonith) and the cluster.",
	.example = "drbd_resource=r1",
	.clone = "promotable=true notify=true clone-max=2 interleave=true",
	.params = mirror_params,
	.actions = actions,
	.call = &call,
	.check = mirror_check_settings,
	.positional = { "drbd_resource", "promote_alone" },
};

int main(int argc, char **argv)
{
	return agent_main(&agent, argc, argv);
}
