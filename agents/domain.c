// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * domain: runs a virtual machine of libvirt as a resource. A guest of qemu runs where its process
 * is; of other hypervisors, where libvirt says so. Drop-in for ocf:heartbeat:VirtualDomain and Xen.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "domain/domain.h"
#include "domain/domain_condition.h"
#include "domain/domain_find.h"
#include "domain/domain_firmware.h"
#include "domain/domain_helper.h"
#include "domain/domain_history.h"
#include "domain/domain_migration.h"
#include "domain/domain_mirrors.h"
#include "domain/domain_overlay.h"
#include "domain/domain_owner.h"
#include "domain/domain_power.h"
#include "domain/domain_precedence.h"
#include "domain/domain_promotion.h"
#include "domain/domain_report.h"
#include "domain/domain_run.h"
#include "domain/domain_search.h"
#include "domain/domain_service.h"
#include "domain/domain_settings.h"
#include "domain/domain_storage.h"
#include "domain/domain_suspension.h"
#include "domain/domain_tuning.h"
#include "domain/domain_volumes.h"
#include "drbd/failover_marker.h"
#include "guest/guest_migrate.h"
#include "guest/health_marks.h"
#include "ocf/agent.h"
#include "ocf/ocf.h"
#include "ocf/param.h"

/* One request to libvirt may take a quarter of the time that is left before it counts as hung. */
#define REQUEST_PART 4

/* How long start waits for a libvirtd that is away, as while it restarts, in ms. */
#define PATIENCE 10000

/* The timeout for the stop of a guest whose storage hangs, in ms. It gives up after 15 s. */
#define ABANDONED_TIMEOUT 16500

static struct call call;
static struct deadline patience;

/* For a stop: the mark of relevo health, and the disks of a guest that was ended by force. */
static enum storage_loss { LOSS_NONE, LOSS_STRANDED, LOSS_ABANDONED } loss;
static struct domain_disks unflushed;

/* A guest of which nothing is known yet. */
static struct domain unknown_guest(void)
{
	return (struct domain){
		.uri = guest.hypervisor, .guard = call.state, .patience = patience
	};
}

/* Looks for the guest, with `keep_uri` only where it was started. As domain_find(). */
static int find_guest_at(struct domain *ret, bool keep_uri, const struct deadline *deadline)
{
	int state_error, r;

	*ret = unknown_guest();
	r = domain_find(ret, &guest.claim, call.state, keep_uri, &state_error, deadline);
	if (state_error < 0 && ret->name[0])
		log_line(LOG_WARNING,
			"ignores the state file '" STATE_DIR
			"/%s', and finds the guest by its parameters: %s",
			call.state, strerror(-state_error));
	return r;
}

/* Looks for the guest, and waits for one that reboots. As domain_find(). */
static int find_guest(struct domain *ret, const struct deadline *deadline)
{
	int r = find_guest_at(ret, call.fault.code != 0, deadline);

	return domain_xen_await_reboot(ret, r, deadline);
}

/* Saves the guest's state with its problem (or NULL). True if that was not logged before. */
static bool save_state(struct domain *domain, const char *problem)
{
	/* A VM that a probe has found gets the note that a start would have written. */
	bool is_adopted = guest.mirrors.count && !domain_is_remembered(call.state);
	int r = domain_remember(domain, problem, call.state);
	int error = r >= 0 && is_adopted ? domain_mirrors_note(&guest.mirrors, call.state) : r;

	if (error < 0)
		log_line(LOG_WARNING, "cannot write the state file '" STATE_DIR "/%s': %s",
			call.state, strerror(-error));
	return r != 0;
}

/* Resumes a guest that is paused by an I/O error. How that ended, for the report. */
static const char *resume_guest(struct domain *domain)
{
	struct deadline request = deadline_part(&call.deadline, REQUEST_PART);

	domain_resume(domain, &request);
	return domain->why;
}

/* Reports the condition of a guest that is here. */
static enum ocf report_condition(struct domain *domain, enum domain_condition condition)
{
	struct domain_verdict verdict =
		domain_verdict(condition, call.recurring, guest.on_io_error);
	bool has_cause = condition == DOMAIN_SILENT || condition == DOMAIN_DIVERTED ||
			 condition == DOMAIN_MIRRORS_DUE || condition == DOMAIN_UNREPLICATED ||
			 condition == DOMAIN_STALLED;
	const char *cause = has_cause ? domain->why : NULL;
	bool is_new;

	if (condition == DOMAIN_IO_ERROR && guest.on_io_error == DOMAIN_IO_RESUME)
		cause = resume_guest(domain);
	call.idle = condition == DOMAIN_CRASHED || condition == DOMAIN_ENDED;
	is_new = condition != DOMAIN_HALF_STARTED && save_state(domain, verdict.words);
	return verdict.code == OCF_SUCCESS ? OCF_SUCCESS
					   : domain_report_verdict(domain, &verdict, cause, is_new);
}

/* Goes on with a change of mirrors that a reload could not end. True if it is unfinished still. */
static bool lacks_mirrors(struct domain *domain)
{
	return call.recurring && !call.fault.code && domain_mirrors_are_due(call.state) &&
	       domain_mirrors_reload(domain, &guest.mirrors, call.state,
		       deadline_within_part(&call.deadline, REQUEST_PART)) < 0;
}

/*
 * Makes sure that the firmware state is being saved, if there is a store. True if it is not. A stop
 * must not promote, because it may be cleaning up a migration whose VM runs on the other node.
 */
static bool lacks_replication(
	struct domain *domain, enum domain_condition condition, bool may_promote)
{
	if (!guest.firmware_store || call.probe || call.fault.code ||
		(condition != DOMAIN_RUNNING && condition != DOMAIN_PAUSED) ||
		domain_firmware_is_replicated(guest.firmware_store, call.state))
		return false;
	if (may_promote && !domain_has_not_begun(&domain->evidence) &&
		domain_promote_secondaries(domain, &guest.mirrors,
			deadline_within_part(&call.deadline, REQUEST_PART)) < 0)
		return true;
	return domain_firmware_replicate(domain, guest.firmware_store, call.state, &call.deadline) <
	       0;
}

/* For actions that must not fail because of that. The next monitor reports it. */
static void begin_replication(struct domain *domain)
{
	if (guest.firmware_store &&
		lacks_replication(
			domain, domain_get_condition(domain, false, &call.deadline), false))
		log_line(LOG_WARNING, "cannot replicate the firmware state of guest '%s': %s",
			domain->name, domain->why);
}

/*
 * True if a disk completes nothing. A guest that was resumed after an I/O error runs until its
 * request fails again, which can take long, so it has not recovered while that request waits.
 */
static bool is_stalled(struct domain *domain)
{
	bool had_problem;
	enum domain_storage storage;

	if (!call.recurring || (!guest.io_timeout && guest.on_io_error != DOMAIN_IO_RESUME))
		return false;
	had_problem = domain_had_problem(call.state);
	if (!guest.io_timeout && !had_problem)
		return false;
	storage = domain_storage_check(
		domain, call.state, deadline_within_part(&call.deadline, REQUEST_PART));
	return storage == DOMAIN_STORAGE_STALLED || (storage == DOMAIN_STORAGE_SLOW && had_problem);
}

static bool has_forfeited_storage(const struct domain *domain, enum domain_condition condition)
{
	return call.recurring && guest.io_timeout && condition == DOMAIN_IO_ERROR &&
	       guest.on_io_error == DOMAIN_IO_RESUME &&
	       domain_storage_is_forfeited(
		       domain, call.state, deadline_within_part(&call.deadline, REQUEST_PART));
}

/*
 * The stop after a failed monitor would wait for hung storage, and get this node fenced. So a guest
 * that has failed on such storage waits, too, and the health check decides whether it is given up.
 */
static bool has_failed_on_hung_storage(struct domain *domain, enum domain_condition condition)
{
	return call.recurring && guest.io_timeout &&
	       domain_verdict(condition, true, guest.on_io_error).code == OCF_ERR_GENERIC &&
	       domain_storage_check(domain, call.state,
		       deadline_within_part(&call.deadline, REQUEST_PART)) != DOMAIN_STORAGE_WORKS;
}

static void mark_suffering(enum domain_condition condition)
{
	if (!call.recurring || !guest.io_timeout)
		return;
	if (condition == DOMAIN_STALLED || condition == DOMAIN_IO_ERROR)
		health_mark_set(HEALTH_MARK_SUFFERING, call.instance);
	else
		health_mark_clear(HEALTH_MARK_SUFFERING, call.instance);
}

static enum ocf check_service(struct domain *domain)
{
	struct domain copy = *domain; /* whose reason is left alone */
	bool is_watched = domain_service_is_watched(&guest.service);
	enum domain_service_result result;

	if (call.fault.code || !(is_watched ? call.recurring : call.check_level >= 20))
		return OCF_SUCCESS;
	result = domain_check_service(&copy, &guest.service, call.state,
		health_mark_is_set(HEALTH_MARK_EXCUSED, call.instance), &call.deadline);
	return domain_report_service(result, &copy);
}

/* Finds out the condition of a guest that is here, and checks its storage and its service. */
static enum ocf check_guest(struct domain *domain)
{
	struct deadline request = deadline_part(&call.deadline, REQUEST_PART);
	enum domain_condition condition = domain_check_process(domain, call.state);
	enum ocf code = OCF_SUCCESS;
	struct domain overlaid = *domain; /* has its own reason */
	bool may_serve, has_overlay;

	if (condition == DOMAIN_RUNNING)
		condition = domain_get_condition(domain, call.check_level >= 10, &request);
	if (has_forfeited_storage(domain, condition))
		condition = DOMAIN_FORFEITED;
	if (domain_may_serve(condition) ? is_stalled(domain)
					: has_failed_on_hung_storage(domain, condition))
		condition = DOMAIN_STALLED;
	mark_suffering(condition);
	may_serve = domain_may_serve(condition);
	has_overlay = (condition == DOMAIN_RUNNING || condition == DOMAIN_PAUSED) &&
		      domain_overlay_check(&overlaid, &call, call.recurring);
	if (condition == DOMAIN_RUNNING && lacks_mirrors(domain))
		condition = DOMAIN_MIRRORS_DUE;
	if (lacks_replication(domain, condition, true) && condition == DOMAIN_RUNNING)
		condition = DOMAIN_UNREPLICATED;
	/* A stop that saves the definition keeps the overlay. */
	if (condition == DOMAIN_RUNNING && has_overlay && !guest.save_config &&
		!guest.sync_config) {
		condition = DOMAIN_DIVERTED;
		domain_fail(domain, 0, "%s", overlaid.why);
	}
	if (may_serve)
		code = check_service(domain);
	else
		domain_service_excuse(&guest.service, call.state);
	return code == OCF_SUCCESS ? report_condition(domain, condition) : code;
}

/*
 * Aborts a migration that its agent left behind (with `every` any migration), then looks for the
 * guest again. As domain_find(), and -EINPROGRESS in post-copy.
 */
static int find_settled_guest(struct domain *domain, bool every, const struct deadline *deadline)
{
	int r = find_guest(domain, deadline), ended;

	if (!every)
		domain_window_sweep(call.instance, domain->guard, deadline);
	if (r != 1)
		return r;
	ended = domain_abort_migration(domain, call.state, every, deadline);
	if (ended == 0)
		return r;
	log_line(LOG_WARNING, "guest '%s' was still being migrated: %s", domain->name,
		ended < 0 ? domain->why : "that has ended");
	return ended == -EINPROGRESS ? ended : find_guest(domain, deadline);
}

static enum ocf monitor(void)
{
	struct domain domain;
	int r = call.probe ? find_settled_guest(&domain, false, &call.deadline)
			   : find_guest(&domain, &call.deadline);

	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 0)
		return OCF_NOT_RUNNING;
	if (!call.probe)
		domain_utilization_update(&domain, &guest.utilization, guest.claim.config,
			call.state, call.instance, false);
	if (call.recurring) {
		domain_history_sweep(&call);
		domain_run_record(call.state, &call.deadline);
	}
	return check_guest(&domain);
}

/* Finds the guest's name and UUID, in its file or in libvirt. */
static enum ocf identify_guest(struct domain *domain)
{
	int r;

	*domain = unknown_guest();
	r = domain_identify(domain, &guest.claim, &call.deadline);
	return r == 0 ? OCF_SUCCESS : domain_report_unidentified(r, domain);
}

/*
 * True if the start needs no more than the guest's name: then libvirt is not asked first who the
 * guest is, as the start itself shows whether libvirt defines it, and returns its UUID.
 */
static bool is_startable_by_name(void)
{
	return !guest.claim.config && !guest.claim.uuid && !guest.snapshot &&
	       !guest.mirrors.count && !*guest.volume_group;
}

/* Forgets all that the search for the guest has found, except for what its file says. */
static void keep_identity(struct domain *domain)
{
	struct domain known = unknown_guest();

	memcpy(known.name, domain->name, sizeof(known.name));
	memcpy(known.uuid, domain->uuid, sizeof(known.uuid));
	known.disks = domain->disks;
	*domain = known;
}

static enum ocf start_guest(struct domain *domain)
{
	struct deadline half = deadline_part(&call.deadline, 2);
	bool by_name = is_startable_by_name();
	char notes[DOMAIN_NOTES_MAX];
	enum ocf code = OCF_SUCCESS;
	int r;

	patience = deadline_slice(&half, PATIENCE);
	if (by_name) {
		*domain = unknown_guest();
		domain_read(domain, &guest.claim, &call.deadline);
	} else if (domain->from_file) {
		keep_identity(domain);
	} else {
		code = identify_guest(domain);
	}
	if (code != OCF_SUCCESS)
		return code;
	r = domain_start(domain, call.state, &call.deadline, notes);
	if (r == DOMAIN_UNDEFINED && by_name)
		return domain_report_unidentified(-ENOENT, domain);
	if (r != 0)
		return domain_report_not_started(r, domain);
	domain_log_notes(notes, domain);
	return OCF_SUCCESS;
}

/* For a guest that runs here now: updates what depends on it, and waits until it serves. */
static enum ocf await_service(struct domain *domain)
{
	int r;

	domain_utilization_update(
		domain, &guest.utilization, guest.claim.config, call.state, call.instance, true);
	domain_window_settle(domain, &guest.mirrors, call.state, call.instance, &call.deadline);
	if (domain_service_is_watched(&guest.service))
		return OCF_SUCCESS;
	r = domain_await_service(domain, &guest.service, &call.deadline);
	if (r == -ESRCH)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"guest '%s' stopped before its service responded: %s", domain->name,
			domain->why);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"guest '%s' runs, but its service does not respond: %s", domain->name,
			domain->why);
	return OCF_SUCCESS;
}

/*
 * Sets memory, vCPUs and pinning after a start or a migration, and waits until the guest serves.
 * Errors of the former are only logged: the guest already runs.
 */
static enum ocf tune_and_await_service(struct domain *domain, const char *how)
{
	struct deadline request = deadline_part(&call.deadline, REQUEST_PART);

	domain_log_tuning(domain_tune(domain, &guest.tuning, false, &request), domain);
	log_line(LOG_INFO, "%s guest '%s'", how, domain->name);
	return await_service(domain);
}

static enum ocf start_or_await(void)
{
	struct domain domain;
	enum ocf code;
	int r = find_guest(&domain, &call.deadline);

	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	/* This code bans every node, because another one might start a second copy of that VM. */
	if (r == 0 && *domain.owner)
		return ocf_fail(OCF_ERR_CONFIGURED, 0, "give each its own name and UUID",
			"guest '%s' belongs to resource '%s'", domain.name, domain.owner);
	if (r == 1)
		r = domain_await_start(&domain, &call.deadline);
	if (r == 1 || r == -ETIMEDOUT) {
		domain_precedence_end();
		code = check_guest(&domain);
		if (code == OCF_SUCCESS)
			code = await_service(&domain);
		return code == OCF_DEGRADED ? OCF_SUCCESS : code;
	}
	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	code = start_guest(&domain);
	domain_precedence_end();
	if (code != OCF_SUCCESS)
		return code;
	domain_run_record(call.state, &call.deadline);
	r = domain_is_running(&domain, &call.deadline);
	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 0) {
		agent_forget(&call); /* libvirt does not go on with that start */
		return ocf_fail(OCF_ERR_GENERIC, 0, "its console or log may show why",
			"guest '%s' stopped immediately after starting", domain.name);
	}
	save_state(&domain, NULL);
	domain_service_note_start(&guest.service, call.state);
	begin_replication(&domain);
	domain_overlay_note_start(&domain, &call);
	return tune_and_await_service(&domain, "started");
}

static enum ocf start(void)
{
	enum ocf code;

	domain_precedence_claim();
	failover_marker_renew();
	code = start_or_await();
	failover_marker_renew();
	return code;
}

/*
 * Writes the guest's XML back to its file, in a quarter of the time. True if that was wanted and
 * has succeeded. Errors are only logged.
 */
static bool keep_config(struct domain *domain)
{
	struct deadline slice = deadline_part(&call.deadline, REQUEST_PART);
	int r;

	if (!guest.claim.config || (!guest.save_config && !guest.sync_config))
		return false;
	r = domain_keep_config(domain, guest.claim.config, guest.sync_config, &slice);
	domain_log_config(r, domain);
	return r >= 0;
}

static enum storage_loss find_loss(void)
{
	if (health_mark_is_set(HEALTH_MARK_ABANDONED, call.instance))
		return LOSS_ABANDONED;
	return health_mark_is_set(HEALTH_MARK_STRANDED, call.instance) ? LOSS_STRANDED : LOSS_NONE;
}

/* Powers off a guest that cannot shut down, and asks neither it nor its storage for anything. */
static enum ocf kill_guest(struct domain *domain, const struct domain_mirrors *mirrors)
{
	int r = domain_kill(domain, mirrors, &call.deadline);

	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot kill guest '%s': %s",
			domain->name, domain->why);
	log_line(LOG_WARNING, "forcibly stopped guest '%s', because %s", domain->name,
		loss != LOSS_NONE ? "its storage is lost on this node" : "its process was stopped");
	return OCF_SUCCESS;
}

/* Saves the guest to its snapshot, or shuts it down. */
static enum ocf end_guest(struct domain *domain)
{
	size_t earlier = unflushed.count;
	struct domain_mirrors mirrors;
	bool has_overlay;
	int r;

	domain_mirrors_recall(&mirrors, &guest.mirrors, call.state);
	domain_watch_borrowed_data(domain, &guest.mirrors, call.state, &call.deadline);
	if (guest.io_timeout || loss != LOSS_NONE)
		domain_storage_list(domain, guest.firmware_store, &unflushed);
	if (loss != LOSS_NONE || domain_check_process(domain, call.state) == DOMAIN_FROZEN)
		return kill_guest(domain, &mirrors);
	begin_replication(domain);
	has_overlay = domain_overlay_check(domain, &call, true);
	if (keep_config(domain) && has_overlay)
		domain_overlay_check(domain, &call, true); /* the definition now names it */
	domain_run_record(call.state, &call.deadline);
	if (guest.snapshot && !domain_is_deaf(domain, &call.deadline)) {
		r = domain_save(domain, guest.snapshot, &call.deadline);
		domain_log_save(r, domain);
		if (r >= 0) {
			unflushed.count = earlier;
			return OCF_SUCCESS;
		}
	}
	r = domain_end(domain, &mirrors, guest.shutdown_mode, guest.force_stop,
		guest.shutdown_timeout, &call.deadline);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot kill guest '%s': %s",
			domain->name, domain->why);
	if (r == DOMAIN_SHUT_DOWN)
		unflushed.count = earlier;
	domain_log_end(r, domain);
	return OCF_SUCCESS;
}

/* Repeats a search that ran out of time. Half of the reserve remains for ending the guest. */
static int find_in_reserve(struct domain *domain, const struct deadline *reserve)
{
	struct deadline half = deadline_part(reserve, 2);
	int r = find_settled_guest(domain, true, &half);

	/* Xen has no domain during a reboot, and the wait for a new one was cut short. */
	if (r == 0 && domain->xen && deadline_left(&half) == 0)
		return domain_fail(domain, -ETIMEDOUT, "it may be rebooting");
	return r;
}

/* Looks again after `domain` has ended. A VM that only the definition names is another VM. */
static int find_remaining_guest(struct domain *domain, const struct deadline *deadline)
{
	const struct domain ended = *domain;
	struct guest_tag tag;
	int r = find_guest_at(domain, true, deadline);

	if (r != 1 || strcmp(domain->name, ended.name) == 0 ||
		domain_read_tag(domain, call.state, &tag) == GUEST_TAG_OURS)
		return r;
	log_line(LOG_WARNING, "leaves guest '%s' running: the resource's guest was '%s'",
		domain->name, ended.name);
	*domain = ended;
	return 0;
}

/* After the guest has ended: makes sure that this node writes no more. 0, or -errno and why. */
static int release_storage(struct domain *domain, const struct deadline *deadline)
{
	bool is_abandoned = loss == LOSS_ABANDONED;
	int r = domain_mirrors_demote(domain, &guest.mirrors, call.state, call.instance, deadline);

	if (r < 0)
		return r;
	/* A request keeps its volume open until it has failed, which can take long. */
	do
		r = domain_volumes_deactivate(domain, call.state, is_abandoned, deadline);
	while (r == -EBUSY && loss == LOSS_STRANDED && deadline_left(&call.deadline) > 0);
	if (r < 0)
		return r;
	return domain_storage_await_writes(domain, &unflushed, is_abandoned, call.state, deadline);
}

static enum ocf stop_guest(void)
{
	struct deadline proof = deadline_reserve(&call.deadline);
	struct domain domain;
	enum ocf code;
	bool is_copy;
	int r = find_settled_guest(&domain, true, &call.deadline);

	if (r == -ETIMEDOUT && deadline_left(&call.deadline) == 0)
		r = find_in_reserve(&domain, &proof);
	is_copy = r == 0 && *domain.owner;
	/* At most twice: the guest that state remembers, and then one with its name or our tag. */
	for (int i = 0; r == 1 && i < 2; i++) {
		code = end_guest(&domain);
		if (code != OCF_SUCCESS)
			return code;
		save_state(&domain, NULL); /* a start that became a process is over */
		/* The VM that was sent here has been found, so no other VM can be that one. */
		domain_search_expect(call.state, false);
		r = find_remaining_guest(&domain, &proof);
	}
	if (r < 0 && r != -EPROTONOSUPPORT)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 1)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"guest '%s' was killed and runs again (something else starts it)",
			domain.name);
	domain_firmware_stop(&domain, NULL, call.state, &proof);
	/* A copied resource names the original's disks, and releases only those in its state. */
	if (is_copy)
		guest.mirrors.count = 0;
	r = release_storage(&domain, &proof);
	/* An earlier release let it adopt the original's VM, which a fencing would end. */
	if (r == -EBUSY && is_copy)
		r = 0;
	if (r == -EACCES)
		return ocf_fail(OCF_ERR_PERM, 0, "run stop as root",
			"guest '%s' does not run, but %s", domain.name, domain.why);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "guest '%s' does not run, but %s",
			domain.name, domain.why);
	domain_search_expect(call.state, false);
	domain_history_probe_target(&call);
	agent_forget(&call);
	return OCF_SUCCESS;
}

/* A guest whose storage is lost runs nowhere until this stop succeeds, or the node is fenced. */
static enum ocf stop(void)
{
	enum ocf code;

	loss = find_loss();
	if (loss == LOSS_ABANDONED && call.deadline.end - deadline_now() > ABANDONED_TIMEOUT)
		call.deadline = deadline_start(ABANDONED_TIMEOUT);
	code = stop_guest();
	if (code == OCF_SUCCESS) {
		health_mark_clear(HEALTH_MARK_ABANDONED, call.instance);
		health_mark_clear(HEALTH_MARK_STRANDED, call.instance);
		health_mark_clear(HEALTH_MARK_SUFFERING, call.instance);
	}
	return code;
}

/*
 * Changes memory, vCPUs, pinning, mirrors, volumes and the firmware store. The next action reads
 * all other parameters anyway. For a mirror that it cannot have yet the guest is not started anew,
 * as the cluster would after a failure: monitors try again. Nor does waiting for one take the time
 * that the rest needs.
 */
static enum ocf reload(void)
{
	struct domain domain;
	int r = find_guest(&domain, &call.deadline);

	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 0)
		return OCF_NOT_RUNNING;
	domain_firmware_stop(&domain, guest.firmware_store, call.state, &call.deadline);
	if (domain_mirrors_reload(&domain, &guest.mirrors, call.state,
		    deadline_within_part(&call.deadline, 2)) < 0)
		log_line(LOG_WARNING, "guest '%s' keeps its current DRBD resources: %s",
			domain.name, domain.why);
	domain_volumes_complete(&domain, call.state, &call.deadline);
	begin_replication(&domain);
	r = domain_tune(&domain, &guest.tuning, true, &call.deadline);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot change guest '%s': %s",
			domain.name, domain.why);
	if (r == 1)
		log_line(LOG_INFO, "changed guest '%s', but not its CPUs: %s", domain.name,
			domain.why);
	else
		log_line(LOG_INFO, "changed guest '%s'", domain.name);
	keep_config(&domain);
	return OCF_SUCCESS;
}

static enum ocf migrate_guest(struct domain *domain, const char *target)
{
	struct domain_migration_result result;
	int r;

	save_state(domain, NULL);
	domain_service_send(domain, &guest.service, call.state, &call.deadline);
	domain_history_begin_migration(&call, target);
	r = domain_migrate_on_mirrors(domain, &guest.migration, &guest.mirrors, target, call.state,
		call.instance, &call.deadline, &result);
	if (r < 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "cannot migrate guest '%s' to '%s': %s",
			domain->name, target, domain->why);
	if (result.rest[0])
		domain_history_end_migration(&call);
	else
		agent_forget(&call);
	domain_log_migration(domain, target, &result);
	return OCF_SUCCESS;
}

static enum ocf migrate_to_target(void)
{
	const char *target = getenv("OCF_RESKEY_CRM_meta_migrate_target");
	struct domain domain;
	int r;

	if (!target || !migrate_uri_is_node(target))
		return ocf_fail(OCF_ERR_ARGS, 0, "the cluster gives it as CRM_meta_migrate_target",
			"cannot migrate a guest: no target node is given");
	domain_history_clear(&call, target);
	if (find_loss() != LOSS_NONE)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"the storage of '%s' is lost on this node, so it will be restarted on '%s'",
			call.instance, target);
	r = find_settled_guest(&domain, false, &call.deadline);
	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL,
			"cannot migrate guest '%s' to '%s': it does not run here", domain.name,
			target);
	return migrate_guest(&domain, target);
}

static enum ocf migrate_to(void)
{
	long long began = deadline_now();
	enum ocf code = migrate_to_target();

	if (code != OCF_SUCCESS)
		domain_history_fail_migration(&call, began);
	return code;
}

static enum ocf migrate_from(void)
{
	const char *source = getenv("OCF_RESKEY_CRM_meta_migrate_source");
	struct domain domain = unknown_guest();
	enum ocf code;
	int r;

	/* If the guest is not found now, the stop that follows must know that it was sent. */
	domain_search_expect(call.state, guest.claim.config != NULL);
	r = domain_await_arrival(&domain, &guest.claim, call.state, &call.deadline);
	if (r < 0)
		return domain_report_unknown(r, &domain, call.state);
	if (r == 0)
		return ocf_fail(OCF_ERR_GENERIC, 0, NULL, "guest '%s' has not arrived from '%s'%s",
			domain.name, source ? source : "?",
			domain.evidence.process > 0 ? ", except for a part (stop removes that)"
						    : "");
	domain_volumes_complete(&domain, call.state, &call.deadline);
	code = check_guest(&domain);
	domain_search_expect(call.state, false);
	domain_service_receive(&domain, &guest.service, call.state, &call.deadline);
	return code == OCF_SUCCESS || code == OCF_DEGRADED
		       ? tune_and_await_service(&domain, "received")
		       : code;
}

/* Parses what one row cannot. A guest that nothing names is called as the instance. */
static void check_parameters(struct param_fault *fault)
{
	guest.claim.instance = call.instance;
	guest.claim.recurring = call.recurring;
	domain_settings_check(fault);
}

static enum ocf validate(void)
{
	struct domain domain;
	enum ocf code;

	if (call.check_level < 10)
		return OCF_SUCCESS;
	code = identify_guest(&domain);
	if (code != OCF_SUCCESS)
		return code;
	if (domain_pinning_check(&domain, guest.tuning.cpus, &call.deadline) < 0)
		return ocf_fail(OCF_ERR_INSTALLED, 0, NULL, "cannot pin guest '%s': %s",
			domain.name, domain.why);
	if (log_tracing())
		domain_pinning_trace(
			&domain, guest.tuning.cpus, guest.tuning.vcpus, &call.deadline);
	return OCF_SUCCESS;
}

static const struct ra_action actions[] = {
	{ "start", start, .timeout = 90 },
	{ "stop", stop, .timeout = 90 },
	{ "monitor", monitor, .timeout = 30, .interval = 10 },
	{ "monitor", monitor, .timeout = 30, .interval = 60, .depth = 10 },
	{ "monitor", monitor, .timeout = 30, .interval = 60, .depth = 20 },
	{ "reload-agent", reload, .timeout = 90 },
	{ "migrate_to", migrate_to, .timeout = 120 },
	{ "migrate_from", migrate_from, .timeout = 60 },
	{ "validate-all", validate, .timeout = 10 },
	{ 0 },
};

static const struct ra_agent agent = {
	.name = "domain",
	.summary = "Manages a virtual machine through libvirt.",
	.text = "Starts a virtual machine from a file as a transient libvirt domain, and "
		"monitors, live-migrates and stops the VM. Drop-in replacement for "
		"ocf:heartbeat:VirtualDomain and ocf:heartbeat:Xen. A QEMU guest counts as "
		"running while its process exists, so the monitor's result is correct even if "
		"libvirtd hangs, restarts or is stopped.",
	.example = "config=/etc/relevo/g1.xml",
	.params = domain_params,
	.actions = actions,
	.call = &call,
	.check = check_parameters,
	.positional = { "config", "hypervisor" },
};

int main(int argc, char **argv)
{
	return agent_main(&agent, argc, argv);
}
