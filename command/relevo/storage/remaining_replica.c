// SPDX-License-Identifier: GPL-2.0-or-later
/* remaining_replica: UpToDate only says that a replica has received all writes, not that it is
 * intact.
 */
#include "storage/remaining_replica.h"

#include "base/value.h"
#include "cli/common.h"
#include "cluster/data_records.h"
#include "cluster/replica_state.h"
#include "drbd/drbd.h"
#include "drbd/replica_checksums.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "remote/plan_run.h"
#include "storage/disk_openers.h"
#include "storage/guest_reload.h"
#include "storage/replica_disks.h"
#include "storage/replica_snapshots.h"
#include "storage/storage_proof.h"

struct replica_proof {
	struct replica_request request;
	struct damaged_snapshots snapshots;
	struct words closed_disks;
};

const struct host_facts *replica_hosts_query(const char *self, const struct words *hosts)
{
	struct host_facts *facts = arena_alloc((size_t)hosts->count * sizeof(*facts));

	return host_facts_read(facts, self, hosts->word, hosts->count) == EXIT_OK ? facts : NULL;
}

struct replica_request replica_request_for(const struct guest *guest, enum replica_purpose purpose,
	const char *resource, const char *kept)
{
	return (struct replica_request){ .purpose = purpose,
		.subject = guest->name,
		.cib = xmlDocGetRootElement(guest->cib),
		.resources = *words_split(resource),
		.kept = kept,
		.facts = guest->facts,
		.hosts = guest->count };
}

static const struct host_facts *find_facts(const struct replica_request *request, const char *host)
{
	for (int i = 0; i < request->hosts; i++)
		if (host_name_equal(request->facts[i].host, host))
			return &request->facts[i];
	return NULL;
}

static enum exit_code check_all_in_sync(const struct replica_request *request, const char *resource,
	const char *refusal, const char *hint)
{
	const char *problem = drbd_find_problem(request->facts, request->hosts, resource);

	return problem ? cli_error(0, hint, "%sDRBD resource '%s' %s", refusal, resource, problem)
		       : EXIT_OK;
}

static enum exit_code check_uptodate(
	const char *resource, const char *host, const struct drbd *state)
{
	if (state && state->disk == DRBD_UPTODATE)
		return EXIT_OK;
	return cli_error(0,
		state && state->disk == DRBD_DISKLESS
			? "its disk is detached: read the kernel log there"
			: "drbdadm status shows why",
		"DRBD resource '%s' is not UpToDate on '%s', whose replica would be the only one",
		resource, host);
}

static enum exit_code check_move_source(
	const char *resource, const char *host, const struct drbd *state)
{
	if (check_uptodate(resource, host, state) != EXIT_OK)
		return EXIT_REFUSED;
	if (!drbd_good_peer(state))
		return cli_error(0, "try again when both replicas are UpToDate",
			"DRBD resource '%s' on '%s' is not connected to an UpToDate replica",
			resource, host);
	return EXIT_OK;
}

/*
 * The kept replica may have failed after the old one was given up. New metadata on the kept host is
 * safe only if the new replica has received all writes.
 */
static enum exit_code check_resumed_source(
	const char *resource, const char *host, const struct drbd *state)
{
	if (state && state->disk == DRBD_UPTODATE)
		return EXIT_OK;
	if (state && drbd_good_peer(state))
		return cli_error(0,
			arena_printf(
				"if the disk has failed, replace it, and run drbdadm create-md %s and drbdadm attach %s there; repeat this command after the resync",
				resource, resource),
			"DRBD resource '%s' is not UpToDate on '%s', but its connected replica is",
			resource, host);
	return cli_error(0,
		arena_printf(
			"repair the disk and run drbdadm attach %s there, without create-md; or return to the old replica, see 'If a disk fails during the move' in docs/drbd.md",
			resource),
		"DRBD resource '%s' is not UpToDate on '%s', and has no connected replica that is",
		resource, host);
}

/* Unless the source is known to be current, the only current data may be on the joining host. */
static enum exit_code check_join_source(
	const struct replica_request *request, const char *resource, const struct drbd *state)
{
	if (request->cib && unverified_is_published(request->cib, request->kept, resource))
		return cli_error(0,
			arena_printf(
				"only if those are lost: start its VM, and run relevo recover --without=%s",
				request->other),
			"nothing was done: DRBD resource '%s' is not known to be current here, newer data may be on disks of '%s'",
			resource, request->other);
	if (state && state->disk == DRBD_UPTODATE)
		return EXIT_OK;
	return cli_error(0,
		arena_printf(
			"look at drbdadm dstate %s; only if those are lost: drbdadm primary --force %s",
			resource, resource),
		"nothing was done: DRBD resource '%s' is not UpToDate here, the current data may be on disks of '%s'",
		resource, request->other);
}

static enum exit_code check_staying_replica(const struct replica_request *request,
	const char *resource, const char *host, const struct drbd *state)
{
	if (unverified_is_published(request->cib, host, resource))
		return cli_error(0,
			arena_printf(
				"let the replicas connect first; only if that data is lost, start its VM, and run on %s: relevo recover --without=%s",
				host, request->subject),
			"nothing was done: the newest data of DRBD resource '%s' may be on '%s'",
			resource, request->subject);
	return check_uptodate(resource, host, state);
}

/* DRBD's fence-peer handler decides whether a Consistent replica may be promoted. */
static enum exit_code check_promotable(
	const char *resource, const char *host, const struct drbd *state)
{
	if (state && (drbd_has_data(state) || state->disk == DRBD_CONSISTENT))
		return EXIT_OK;
	return cli_error(0, "try the VM's other host", "DRBD resource '%s' is %s on '%s'", resource,
		state ? drbd_disk_name(state->disk) : "not up", host);
}

static enum exit_code check_kept_side(
	const char *resource, const char *host, const struct drbd *state)
{
	enum drbd_disk disk = state ? state->disk : DRBD_DUNKNOWN;

	if (disk == DRBD_UPTODATE || disk == DRBD_CONSISTENT || disk == DRBD_OUTDATED)
		return EXIT_OK;
	return cli_error(0, "repair its disk, or keep the other host",
		"the replica of '%s' on '%s' is %s, and cannot be kept", resource, host,
		drbd_disk_name(disk));
}

/* `state` is that of the kept `host`, or NULL if the resource is not up there. */
static enum exit_code check_state(const struct replica_request *request, const char *resource,
	const char *host, const struct drbd *state)
{
	switch (request->purpose) {
	case REPLICA_MOVE_HOST:
		return check_move_source(resource, host, state);
	case REPLICA_MOVE_VOLUME:
		return check_all_in_sync(
			request, resource, "", "try again when it is UpToDate on all sites");
	case REPLICA_RESUME_HOST:
	case REPLICA_FINISH_HOST:
		return check_resumed_source(resource, host, state);
	case REPLICA_JOIN:
		return check_join_source(request, resource, state);
	case REPLICA_RECOVER:
		return check_kept_side(resource, host, state);
	case REPLICA_KEEP:
		return check_all_in_sync(request, resource,
			arena_printf("'%s' stays: cannot decide which replica to keep, because ",
				request->subject),
			"try again when it is up and UpToDate on all sites");
	case REPLICA_SNAPSHOT:
		return check_all_in_sync(request, resource,
			arena_printf("'%s' cannot have a snapshot now: ", request->subject),
			"wait until its replicas are in sync");
	case REPLICA_RESUME_VOLUME:
	case REPLICA_ATTACH:
		return check_uptodate(resource, host, state);
	case REPLICA_REPAIR: /* before the comparison, a repair is only announced or printed */
		return request->is_compared && !(state && state->client)
			       ? check_uptodate(resource, host, state)
			       : EXIT_OK;
	case REPLICA_LEAVE:
		return check_staying_replica(request, resource, host, state);
	case REPLICA_ROLLBACK:
		return check_promotable(resource, host, state);
	}
	return EXIT_REFUSED;
}

/* REPLICA_RECOVER: a resource whose replicas are connected stays as it is. */
static bool is_connected(const struct replica_request *request, const char *resource)
{
	const struct drbd_peer *peer = drbd_host_peer(
		find_facts(request, request->other), resource, find_facts(request, request->kept));

	return peer && peer->connection == DRBD_CONNECTED;
}

/* DRBD heeds --discard-my-data only in a split brain, so any other replica is invalidated. */
static const char *choose_extent(const struct replica_request *request, const char *resource)
{
	return words_contain(&request->split_brains, resource) ? "changes" : "all";
}

/* True if a replica that is out of sync, and so cannot be verified, is lost with all of its data.
 */
static bool loses_other_replica(const struct replica_request *request, const char *resource)
{
	if (request->purpose == REPLICA_RECOVER)
		return !words_contain(&request->split_brains, resource) &&
		       !is_connected(request, resource);
	return request->purpose == REPLICA_RESUME_HOST || request->purpose == REPLICA_FINISH_HOST ||
	       request->purpose == REPLICA_RESUME_VOLUME;
}

static bool names_host(const char *list, const char *host)
{
	const struct words *names = words_split_list(list);

	for (int i = 0; i < names->count; i++)
		if (host_name_equal(names->word[i], host))
			return true;
	return false;
}

static enum exit_code check_record(const struct replica_request *request, const char *resource,
	const char *host, const struct drbd *state)
{
	struct verify_record record = verify_record_of_resource(request->cib, resource);
	bool is_repair = request->purpose == REPLICA_REPAIR;
	bool is_unreadable = names_host(record.host, host);
	bool differs = record.result == VERIFY_DIFFERENT || record.kib > 0;
	bool can_verify = state && state->disk == DRBD_UPTODATE && drbd_good_peer(state);
	const char *finding = is_unreadable ? arena_printf("had a read error on '%s'", record.host)
					    : "found that its replicas differ";

	if (!is_unreadable && (!differs || is_repair))
		return EXIT_OK;
	/* A recovery discards nothing of a resource that is connected. */
	if ((!can_verify && !is_repair) || request->purpose == REPLICA_RECOVER) {
		cli_report(request->subject,
			"warning: the data of '%s' on '%s' may be damaged: the last verification %s",
			resource, host, finding);
		if (differs && loses_other_replica(request, resource) && plan_options.yes &&
			!plan_options.print)
			return cli_error(0, "run it without --yes",
				"nothing was done: the other replica of '%s' may be the intact one",
				resource);
		return EXIT_OK;
	}
	return cli_error(0,
		is_repair ? arena_printf("relevo verify %s reads all replicas again", resource)
			  : arena_printf(
				    "repair it first: relevo verify %s checks again, and shows how",
				    resource),
		request->purpose == REPLICA_SNAPSHOT
			? "a snapshot of '%s' would preserve its damage: the last verification %s"
			: "'%s' could lose its last usable replica: the last verification %s",
		resource, finding);
}

static enum exit_code check_kept(const struct replica_request *request, const char *resource)
{
	const struct words *kept = words_split(request->kept);

	if (!kept->count)
		return cli_error(0, "relevo status shows its hosts",
			"DRBD resource '%s' has no other replica that would remain", resource);
	for (int i = 0; i < kept->count; i++) {
		const char *host = kept->word[i];
		const struct drbd *state = drbd_host_state(find_facts(request, host), resource);

		if (check_state(request, resource, host, state) != EXIT_OK ||
			check_record(request, resource, host, state) != EXIT_OK)
			return EXIT_REFUSED;
	}
	return EXIT_OK;
}

/* True if the steps that follow start a resync from a replica that nothing has read yet. */
static bool needs_reading(const struct replica_request *request, const char *resource)
{
	switch (request->purpose) {
	case REPLICA_MOVE_HOST:
	case REPLICA_MOVE_VOLUME:
	case REPLICA_RESUME_HOST:
	case REPLICA_RESUME_VOLUME:
	case REPLICA_JOIN:
	case REPLICA_ATTACH:
		return true;
	case REPLICA_RECOVER:
		return !is_connected(request, resource);
	case REPLICA_REPAIR:
		return !request->is_compared;
	case REPLICA_FINISH_HOST:
	case REPLICA_KEEP:
	case REPLICA_SNAPSHOT:
	case REPLICA_LEAVE:
	case REPLICA_ROLLBACK:
		break;
	}
	return false;
}

/* Adds a step that fails unless the kept replicas are still fit to be the only replicas. */
static struct plan_step *plan_kept_check(struct plan *plan, const struct replica_request *request)
{
	struct commands check = { 0 };

	if (request->purpose != REPLICA_RECOVER)
		return plan_add_step(plan, request->kept, "relevo_drbd_check_uptodate %s %p",
			request->purpose == REPLICA_LEAVE ? request->subject : "the other host",
			&request->resources);
	for (int i = 0; i < request->resources.count; i++) {
		const char *resource = request->resources.word[i];

		shell_add(&check, "relevo_replica_check_usable %s", resource);
		if (!is_connected(request, resource))
			shell_add(&check, "relevo_replica_check_drbd9_source %s %s", resource,
				choose_extent(request, resource));
	}
	return plan_add_commands(plan, request->kept, check);
}

const struct replica_proof *replica_prove(struct plan *plan, const struct replica_request *request)
{
	struct replica_proof *proof = arena_alloc(sizeof(*proof));
	struct plan_step *step;

	proof->request = *request;
	for (int i = 0; i < request->resources.count && !request->earlier; i++)
		if (check_kept(request, request->resources.word[i]) != EXIT_OK)
			return NULL;
	if (request->disks.count &&
		replica_disks_check(plan->self, request->cib, find_facts(request, request->other),
			&request->disks, &request->sharers, &proof->closed_disks) != EXIT_OK)
		return NULL;
	if (request->purpose == REPLICA_REPAIR &&
		replica_snapshots_find(&proof->snapshots, request->resources.word[0],
			find_facts(request, request->other), request->facts,
			request->hosts) != EXIT_OK)
		return NULL;
	/* These plans stop services before their destructive step checks the replicas. */
	if (plan && (request->purpose == REPLICA_RECOVER || request->purpose == REPLICA_LEAVE)) {
		step = plan_kept_check(plan, request);
		step->title = "checking the replicas";
		step->no_rollback = request->is_resumed;
	}
	for (int i = 0; i < request->resources.count; i++) {
		const char *resource = request->resources.word[i];

		if (!needs_reading(request, resource))
			continue;
		step = plan_add_step(plan, request->kept, "relevo_replica_check_readable %s %s %p",
			CHECKSUM_HELPER, resource,
			words_split(request->rate ? arena_printf("%lld", request->rate) : ""));
		step->title = arena_printf("reading %s", resource);
		step->no_rollback = request->purpose == REPLICA_RESUME_HOST ||
				    request->purpose == REPLICA_RESUME_VOLUME;
	}
	return proof;
}

#define FOR(purpose) (1U << REPLICA_##purpose)

/* Returns what was proven. A proof for another purpose is a programming error. */
static const struct replica_request *open_proof(
	const struct replica_proof *proof, unsigned purposes)
{
	if (!(purposes & 1U << proof->request.purpose))
		abort();
	return &proof->request;
}

/* The VM may have moved since the plan was made, so the kept host checks and writes in one step. */
void replica_plan_detach(
	struct plan *plan, const struct replica_proof *proof, struct commands exclude)
{
	const struct replica_request *request =
		open_proof(proof, FOR(MOVE_HOST) | FOR(RESUME_HOST));
	struct plan_step *step = plan_add_commands(plan, request->kept, (struct commands){ 0 });

	if (request->purpose == REPLICA_MOVE_HOST)
		shell_add(&step->run, "relevo_drbd_check_primary_in_sync %p", &request->resources);
	shell_append(&step->run, exclude);
	step->title = arena_printf("stopping the replica that is not on %s", request->kept);
	step->no_rollback = true;
	step = plan_add_step(plan, request->kept, WAIT_FOR_CLUSTER);
	shell_add(&step->run, "relevo_drbd_await_alone %p", &request->resources);
	/* The old replica can still return, if the kept disk has failed meanwhile. */
	plan_kept_check(plan, request);
}

struct plan_step *replica_plan_metadata(
	struct plan *plan, const struct replica_proof *proof, struct commands prepare)
{
	const struct replica_request *request =
		open_proof(proof, FOR(MOVE_HOST) | FOR(RESUME_HOST) | FOR(JOIN));
	struct commands commands = { 0 };

	plan_kept_check(plan, request);
	if (proof->closed_disks.count)
		commands = disk_require_closed(&proof->closed_disks);
	shell_append(&commands, prepare);
	shell_add(&commands, "drbdadm create-md --force %p", &request->resources);
	return plan_add_commands(plan, request->other, commands);
}

void replica_plan_deletion(struct plan *plan, const struct replica_proof *proof, const char *host,
	struct commands prepare, const char *tag)
{
	const struct replica_request *request =
		open_proof(proof, FOR(MOVE_HOST) | FOR(RESUME_HOST) | FOR(FINISH_HOST));
	struct plan_step *step = plan_add_step(
		plan, request->other, "relevo_replicas_check_in_sync %p", &request->resources);

	if (host_name_equal(host, request->kept) || host_name_equal(host, request->other))
		abort();
	step->no_rollback = true;
	step = plan_add_commands(plan, host, prepare);
	shell_add(&step->run, "relevo_remove_tagged_volumes %s", tag);
	shell_add(&step->run, "sync");
	step->title = arena_printf("deleting the old replica on %s", host);
	step->shows_output = true;
}

/* relevo_drbd_switch_disk fails unless a connected peer is UpToDate. */
void replica_plan_switch(
	struct plan *plan, const struct replica_proof *proof, const struct replica_switch *move)
{
	const struct replica_request *request =
		open_proof(proof, FOR(MOVE_VOLUME) | FOR(RESUME_VOLUME));
	const char *volume = arena_printf("%s/%d", request->resources.word[0], move->number);
	const char *host = request->other, *disk = move->disks.word[0];
	struct plan_step *step = plan_add_step(plan, host, "relevo_drbd_switch_disk %s %s %s %p",
		volume, move->file, disk, &move->replacements);

	step->done = shell_command("relevo_drbd_uses_disk %s %p", volume, &move->disks);
	step->no_rollback = true;
	step = plan_add_step(plan, host, "relevo_drbd_await_sync %s", volume);
	step->title = arena_printf("resynchronising %s on %s", move->name, host);
	step->shows_output = true;
	step = plan_add_step(plan, host, "relevo_finish_volumes %s", move->tag);
	shell_append(
		&step->run, proof_remove_volumes(find_facts(request, host), &move->old_volumes));
	shell_add(&step->run, "sync --data %s", disk);
}

/* drbdadm's name on `host` for the connection to `peer`. */
static const char *name_connection(const struct replica_request *request, const char *resource,
	const char *host, const char *peer)
{
	const struct drbd *state = drbd_host_state(find_facts(request, host), resource);
	const struct drbd_peer *link =
		state ? drbd_find_peer(state, find_facts(request, peer)->name) : NULL;

	return link ? drbd_object(state, link, resource, arena_alloc((size_t)2 * DRBD_NAME_MAX))
		    : resource;
}

void replica_plan_discard(
	struct plan *plan, const struct replica_proof *proof, struct commands commit)
{
	const struct replica_request *request = open_proof(proof, FOR(RECOVER));
	struct commands discard = { 0 }, connect = { 0 };

	for (int i = 0; i < request->resources.count; i++) {
		const char *resource = request->resources.word[i];

		shell_add(&discard, "relevo_replica_discard %s %s %s", resource,
			name_connection(request, resource, request->other, request->kept),
			choose_extent(request, resource));
		shell_add(&connect, "relevo_replica_reconnect %s",
			name_connection(request, resource, request->kept, request->other));
	}
	plan_kept_check(plan, request)->title = "checking the replicas again";
	plan_add_commands(plan, plan->self, commit)->no_rollback = true;
	plan_add_commands(plan, request->other, discard)->title =
		arena_printf("discarding the changes on %s", request->other);
	plan_add_commands(plan, request->kept, connect)->title = "connecting the replicas";
}

void replica_plan_outdate(
	struct plan *plan, const struct replica_proof *proof, struct commands edit)
{
	const struct replica_request *request = open_proof(proof, FOR(LEAVE));
	struct plan_step *step = plan_kept_check(plan, request);

	shell_add(&step->run, "relevo_drbd_outdate_peer %p", &request->resources);
	shell_append(&step->run, edit);
	step->title = "removing its DRBD replicas";
	step->no_rollback = true;
}

bool replica_has_damaged_snapshots(const struct replica_proof *proof)
{
	return proof->snapshots.keeper;
}

void replica_plan_snapshot_deletion(struct plan *plan, const struct replica_proof *proof)
{
	const struct replica_request *request = open_proof(proof, FOR(REPAIR));
	const struct damaged_snapshots *snapshots = &proof->snapshots;
	struct plan_step *step;

	if (!snapshots->keeper)
		return;
	plan_add_commands(plan, snapshots->keeper, snapshots->read)->title =
		arena_printf("reading the snapshot on %s", snapshots->keeper);
	step = plan_add_commands(plan, request->other, snapshots->remove);
	step->title = arena_printf("deleting the snapshot of %s", request->resources.word[0]);
	step->no_rollback = true;
}

/*
 * The snapshots go first, because a finished resync leaves no sign of their damage.
 * relevo_replica_overwrite fails unless the replicas are connected and UpToDate.
 */
void replica_plan_repair(struct plan *plan, const struct replica_proof *proof)
{
	const struct replica_request *request = open_proof(proof, FOR(REPAIR));
	const char *resource = request->resources.word[0];
	const struct drbd *state = drbd_host_state(find_facts(request, request->other), resource);
	bool invalidates = !state || state->disk != DRBD_INCONSISTENT;
	struct plan_step *step;

	replica_plan_snapshot_deletion(plan, proof);
	step = plan_add_commands(plan, request->other, (struct commands){ 0 });
	if (invalidates)
		shell_add(&step->run, "relevo_replica_overwrite %s", resource);
	shell_add(&step->run, "relevo_replica_await_resync %s", resource);
	step->title = arena_printf(
		"%s %s", invalidates ? "overwriting" : "waiting for the resync of", resource);
	step->no_rollback = step->shows_output = true;
}
