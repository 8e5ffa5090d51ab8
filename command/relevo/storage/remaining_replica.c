// SPDX-License-Identifier: GPL-2.0-or-later
/* remaining_replica: UpToDate only says that a replica has received all writes, not that it is
 * intact.
 */
#include "storage/remaining_replica.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/data_records.h"
#include "cluster/replica_state.h"
#include "drbd/drbd.h"
#include "drbd/replica_checksums.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "storage/replica_hosts.h"
#include "storage/storage_proof.h"

#define FULL_SPEED (1LL << 40) /* bytes per second */

struct replica_proof {
	struct replica_request request;
	struct commands delete_snapshots;
};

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
	return replica_hosts_find(request->facts, request->hosts, host);
}

static enum exit_code check_all_in_sync(const struct replica_request *request, const char *resource,
	const char *refusal, const char *hint)
{
	const char *problem = drbd_find_problem(request->facts, request->hosts, resource);

	return problem ? cli_error(0, hint, "%sDRBD resource '%s' %s", refusal, resource, problem)
		       : EXIT_OK;
}

static enum exit_code check_move_source(
	const char *resource, const char *host, const struct drbd *state)
{
	if (!state || state->disk != DRBD_UPTODATE)
		return cli_error(0, "drbdadm status shows why",
			"DRBD resource '%s' is not UpToDate on '%s', whose replica would be the only one",
			resource, host);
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
	case REPLICA_RESUME_VOLUME: /* the command that switches the disk checks the state */
	case REPLICA_REPAIR:        /* the command that invalidates checks the state */
	case REPLICA_LEAVE:         /* a step of the plan checks the state */
	case REPLICA_ROLLBACK:      /* the promotion checks the state */
		break;
	}
	return EXIT_OK;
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

/* The UUID of the VM of whose snapshot the volume is a part, or NULL. */
static const char *find_snapshot_owner(const struct host_volume *volume)
{
	const char *tag = strstr(volume->tags, SNAPSHOT_TAG);

	if (!tag || !strstr(volume->path, ".snap-"))
		return NULL;
	tag += strlen(SNAPSHOT_TAG);
	return arena_printf("%.*s", (int)strcspn(tag, ","), tag);
}

/* Those that LVM has invalidated do not count. */
static int count_snapshot_volumes(const struct host_facts *facts, const char *uuid)
{
	int count = 0;

	guest_each_volume (volume, facts) {
		const char *owner = find_snapshot_owner(volume);

		count += owner && strcmp(owner, uuid) == 0 && !volume->is_invalid;
	}
	return count;
}

static bool is_snapshot_kept(const struct replica_request *request, const char *uuid)
{
	const struct words *kept = words_split(request->kept);
	int needed = count_snapshot_volumes(find_facts(request, request->other), uuid);

	for (int i = 0; i < kept->count; i++)
		if (count_snapshot_volumes(find_facts(request, kept->word[i]), uuid) >= needed)
			return true;
	return false;
}

static bool is_snapshot_of_replica(
	const struct host_facts *facts, const struct host_volume *snapshot, const char *resource)
{
	const struct host_volume *origin = host_find_volume(
		facts, arena_printf("/dev/%s/%s", snapshot->group, snapshot->origin));
	const xmlNode *host = drbd_config_own_host(drbd_config_find(facts->drbd, resource), facts);

	xml_each (volume, host, "volume")
		if (origin &&
			host_find_volume(facts, xml_text(xml_child(volume, "disk"))) == origin)
			return true;
	return false;
}

/* Finds the snapshots of the replica that is repaired. A kept host must have them too. */
static enum exit_code find_damaged_snapshots(struct replica_proof *proof, const char *resource)
{
	const struct host_facts *facts = find_facts(&proof->request, proof->request.other);

	guest_each_volume (volume, facts) {
		const char *uuid = find_snapshot_owner(volume);

		if (!uuid || !is_snapshot_of_replica(facts, volume, resource))
			continue;
		if (!is_snapshot_kept(&proof->request, uuid))
			return cli_error(0, host_snapshot_hint(volume),
				"the snapshot '%s' on '%s' may have the same damage, and no other host has a complete one",
				volume->path, facts->host);
		shell_append(&proof->delete_snapshots, proof_check_volume(volume));
		shell_add(&proof->delete_snapshots, "relevo_run_lvm_to_end %s lvremove --yes %s",
			uuid, volume->path);
		shell_add(&proof->delete_snapshots, "relevo_flush_lvm");
	}
	return EXIT_OK;
}

/* True if the steps that follow start a resync from a replica that nothing has read yet. */
static bool needs_reading(const struct replica_request *request, const char *resource)
{
	const struct drbd_peer *peer;

	switch (request->purpose) {
	case REPLICA_MOVE_HOST:
	case REPLICA_MOVE_VOLUME:
	case REPLICA_RESUME_HOST:
	case REPLICA_RESUME_VOLUME:
	case REPLICA_JOIN:
		return true;
	case REPLICA_RECOVER: /* a connected resource stays as it is */
		peer = drbd_host_peer(find_facts(request, request->other), resource,
			find_facts(request, request->kept));
		return !peer || peer->connection != DRBD_CONNECTED;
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

const struct replica_proof *replica_prove(struct plan *plan, const struct replica_request *request)
{
	struct replica_proof *proof = arena_alloc(sizeof(*proof));

	proof->request = *request;
	for (int i = 0; i < request->resources.count; i++) {
		const char *resource = request->resources.word[i];
		struct plan_step *step;

		if (!request->earlier && check_kept(request, resource) != EXIT_OK)
			return NULL;
		if (request->purpose == REPLICA_REPAIR &&
			find_damaged_snapshots(proof, resource) != EXIT_OK)
			return NULL;
		if (!needs_reading(request, resource))
			continue;
		step = plan_add_step(plan, request->kept,
			"relevo_replica_check_readable %s %s %lld", CHECKSUM_HELPER, resource,
			request->rate ? request->rate : FULL_SPEED);
		step->title = arena_printf("reading %s", resource);
		step->no_rollback = request->purpose == REPLICA_RESUME_HOST ||
				    request->purpose == REPLICA_RESUME_VOLUME;
	}
	return proof;
}

struct commands replica_create_metadata(const struct replica_proof *proof)
{
	return shell_command("drbdadm create-md --force %p", &proof->request.resources);
}

struct commands replica_switch_disk(const struct replica_proof *proof,
	const struct drbd_replica *replica, const char *disk, const struct words *replacements)
{
	return shell_command("relevo_drbd_switch_disk %s/%d %s %s %p",
		proof->request.resources.word[0], replica->number, replica->file, disk,
		replacements);
}

struct commands replica_delete_volumes(const struct replica_proof *proof, const char *tag)
{
	(void)proof;
	return shell_command("relevo_remove_tagged_volumes %s", tag);
}

struct commands replica_discard(
	const struct replica_proof *proof, int index, const char *connection, const char *extent)
{
	return shell_command("relevo_replica_discard %s %s %s",
		proof->request.resources.word[index], connection, extent);
}

struct commands replica_invalidate(const struct replica_proof *proof)
{
	return shell_command("relevo_replica_overwrite %p", &proof->request.resources);
}

struct commands replica_delete_snapshots(const struct replica_proof *proof)
{
	return proof->delete_snapshots;
}
