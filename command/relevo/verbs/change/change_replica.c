// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_replica: DRBD 8.4 has two replicas, so the old one stops before the new one starts. The
 * allow lists order the steps. The VM loses the old host before that replica falls behind, and gets
 * the target only when its replica is UpToDate. Pacemaker stops the old replica cleanly, which
 * outdates it, so DRBD neither suspends I/O nor calls the fence-peer handler.
 */
#include "verbs/change/change_replica.h"

#include "cli/common.h"
#include "cluster/capacity.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/guest.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "storage/guest_reload.h"
#include "storage/guest_users.h"
#include "storage/remaining_replica.h"
#include "storage/storage_proof.h"
#include "verbs/change/change_replica_check.h"
#include "verbs/change/change_replica_cib.h"
#include "verbs/change/change_replica_state.h"

static const char *format_location(const struct guest *guest, int host, const char *path)
{
	return host_name_equal(guest->hosts[host], guest->self)
		       ? path
		       : arena_printf("%s:%s", guest->hosts[host], path);
}

/* Copies a file to PATH.new on the target. It passes through this host, which can log in to both.
 */
static void plan_copy(struct plan *plan, const struct guest *guest, int from, const char *path)
{
	plan_add_step(plan, guest->self, "scp -3pq %s %s", format_location(guest, from, path),
		format_location(guest, MOVE_TARGET, arena_printf("%s.new", path)));
}

static struct commands install_copy(const char *path)
{
	struct commands commands = shell_command("relevo_install_draft %s.new %s", path, path);

	shell_add(&commands, "sync --file-system %s", path);
	return commands;
}

static bool has_definition(const struct guest *guest, int host)
{
	size_t size;
	const char *text = reply_part(guest->reply[host], "file", &size);

	return guest_is_own_definition(guest, text, size);
}

static void plan_guest_files(struct plan *plan, const struct guest *guest)
{
	const char *target = guest->hosts[MOVE_TARGET], *seed = guest_seed_path(guest->name);
	const char *directory = arena_printf(
		"%.*s", (int)(strrchr(guest->file, '/') - guest->file) + 1, guest->file);
	size_t length = strlen(guest->text);
	struct plan_step *step =
		plan_add_step(plan, target, "mkdir -p %s " GUEST_SEED_DIRECTORY, directory);

	shell_add(&step->run, "relevo_replace_private %s", guest->file);
	step->input =
		arena_printf("%s%s", guest->text, guest->text[length - 1] == '\n' ? "" : "\n");
	if (!has_definition(guest, MOVE_TARGET)) {
		plan_add_check(plan, target, "a file is in the way",
			shell_command("relevo_check_empty %s", guest->file));
		step->undo = shell_command("relevo_remove_replaced %s", guest->file);
	}
	for (int i = 0; i < guest->count && !guest_has_seed(guest, MOVE_TARGET, seed); i++) {
		if (!guest_has_seed(guest, i, seed))
			continue;
		plan_copy(plan, guest, i, seed);
		plan_add_commands(plan, target, install_copy(seed))->undo =
			shell_command("relevo_remove_seed %s %s", guest->uuid, seed);
		break;
	}
}

static void plan_new_volumes(struct plan *plan, const struct replica_move *move)
{
	const char *target = move->guest.hosts[MOVE_TARGET];
	struct plan_step *step = plan_add_step(plan, target, "modprobe drbd");

	for (int i = 0; i < move->volumes; i++) {
		const struct moved_volume *volume = &move->volume[i];

		shell_add(&step->run, "relevo_ensure_tagged_volume %s %s --size %lldb --name %s %s",
			volume->path, move->tag, volume->size, strrchr(volume->path, '/') + 1,
			volume->group);
	}
	shell_add(&step->run, "relevo_flush_lvm");
	step->title = arena_printf("creating the volumes on %s", target);
	step->undo = proof_remove_new_volumes(move->tag);
	/* The volumes of an interrupted run may have data, and its other steps would stay. */
	step->no_rollback =
		move->phase != MOVE_BEGINS || replica_move_has_volume(move, MOVE_TARGET);
}

/* The tag proves whose volumes these are, after the kept host's files have stopped naming them. */
static void plan_old_tags(struct plan *plan, const struct replica_move *move)
{
	struct words paths = replica_move_volumes(move, MOVE_OLD);
	struct plan_step *step = plan_add_commands(plan, move->guest.hosts[MOVE_OLD],
		proof_check_volumes(&move->guest.facts[MOVE_OLD], &paths));

	shell_add(&step->run, "lvchange --quiet --addtag %s %p", move->tag, &paths);
	shell_add(&step->run, "relevo_flush_lvm");
	step->undo = shell_command("relevo_remove_tags %s", move->tag);
}

static void plan_attach(struct plan *plan, const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	const char *kept = guest->hosts[MOVE_KEPT], *target = guest->hosts[MOVE_TARGET];
	struct commands edit = { 0 }, install = { 0 };

	for (int i = 0; i < move->names.count; i++) {
		const struct moved_resource *resource = &move->resource[i];

		if (resource->address)
			shell_append(&edit,
				drbd_replace_peer(resource->peer, guest->facts[MOVE_TARGET].name,
					resource->address, false));
		/* A file that drbdadm rejects would block all resources of the host. */
		if (!drbd_config_find(guest->facts[MOVE_TARGET].drbd, resource->name))
			shell_add(
				&install, "drbdadm --config-to-test %s.new sh-nop", resource->file);
		shell_append(&install, install_copy(resource->file));
	}
	shell_add(&edit, "sync --file-system /etc/drbd.d");
	shell_add(&edit, "relevo_drbd_adjust %p", &move->names);
	plan_add_commands(plan, kept, edit);
	for (int i = 0; i < move->names.count; i++)
		plan_copy(plan, guest, MOVE_KEPT, move->resource[i].file);
	replica_plan_metadata(plan, move->proof, install);
	plan_add_commands(plan, guest->self, replica_cib_allow(move, &move->clones))->title =
		arena_printf("starting the replica on %s", target);
}

static void plan_resync(struct plan *plan, const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	struct plan_step *step = plan_add_step(plan, guest->hosts[MOVE_KEPT], WAIT_FOR_CLUSTER);

	step->no_rollback = true;
	for (int i = 0; i < move->names.count; i++)
		shell_add(&step->run, "relevo_check_started_twice %s", move->clones.word[i]);
	for (int i = 0; i < move->names.count; i++)
		shell_add(&step->run, "relevo_replica_await_resync %s", move->names.word[i]);
	step->title = arena_printf("resynchronising the replica on %s", guest->hosts[MOVE_TARGET]);
	step->shows_output = true;
}

static void plan_admission(struct plan *plan, const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	struct commands commands = shell_command("relevo_replicas_check_in_sync %p", &move->names);

	shell_append(&commands, replica_cib_allow(move, words_split(guest->id)));
	shell_add(&commands, WAIT_FOR_CLUSTER);
	plan_add_commands(plan, guest->hosts[MOVE_TARGET], commands);
}

/* True if the host's DRBD resource of this name is on volumes that have the tag, or will get it. */
static bool is_old_replica(const struct replica_move *move, int host, const char *name)
{
	const struct guest *guest = &move->guest;

	guest_each_replica (replica, guest)
		if (replica->host == &guest->facts[host] && strcmp(replica->mirror, name) == 0)
			return (move->phase == MOVE_BEGINS && host == MOVE_OLD) ||
			       replica_move_has_tag(
				       move, host_find_volume(replica->host, replica->backing));
	return false;
}

/* The volumes go last, because their tag identifies the DRBD files. */
static void plan_removal(struct plan *plan, const struct replica_move *move, int host)
{
	const struct guest *guest = &move->guest;
	const char *seed = guest_seed_path(guest->name);
	struct commands commands = { 0 };
	struct words files = { 0 };

	for (int i = 0; i < move->names.count; i++) {
		if (!is_old_replica(move, host, move->names.word[i]))
			continue;
		shell_append(&commands, drbd_remove_resource(guest, host, move->names.word[i]));
		shell_append(&commands, drbd_remove_state(guest, move->names.word[i]));
	}
	if (has_definition(guest, host))
		words_add(&files, guest->file);
	if (guest_has_seed(guest, host, seed) && !guest_find_referrer(guest, seed))
		words_add(&files, seed);
	if (files.count)
		shell_add(&commands, "relevo_remove_local_files %p", &files);
	replica_plan_deletion(plan, move->proof, guest->hosts[host], commands, move->tag);
}

static void plan_move(struct plan *plan, const struct replica_move *move)
{
	const struct guest *guest = &move->guest;

	plan->hosts = guest->all;
	proof_require_same_guest(plan, guest);
	if (move->phase < MOVE_SYNCING)
		plan_new_volumes(plan, move);
	if (move->phase < MOVE_ARRIVED)
		plan_guest_files(plan, guest);
	if (move->phase == MOVE_BEGINS)
		plan_old_tags(plan, move);
	if (move->phase < MOVE_SYNCING) {
		replica_plan_detach(plan, move->proof, replica_cib_restrict(move));
		plan_attach(plan, move);
	}
	if (move->phase < MOVE_ARRIVED) {
		plan_resync(plan, move);
		plan_admission(plan, move);
	}
	for (int i = MOVE_OLD; i < guest->count; i++)
		plan_removal(plan, move, i);
	if (plan->steps || replica_move_has_volume(move, MOVE_KEPT) ||
		replica_move_has_volume(move, MOVE_TARGET))
		plan_add_step(plan,
			arena_printf("%s %s", guest->hosts[MOVE_KEPT], guest->hosts[MOVE_TARGET]),
			"relevo_finish_volumes %s", move->tag);
}

static void describe_move(struct change *change, const struct replica_move *move)
{
	const struct guest *guest = &move->guest;
	const char *kept = guest->hosts[MOVE_KEPT], *target = guest->hosts[MOVE_TARGET];

	if (move->phase == MOVE_ARRIVED)
		change_describe(change, "replica", "is on %s and %s already", kept, target);
	else
		change_describe(change, "replica",
			"moves%s%s to %s now. During the resync, %s has the only UpToDate replica, and %s cannot fail over until this command has finished.",
			move->phase == MOVE_BEGINS ? " from " : "",
			move->phase == MOVE_BEGINS ? guest->hosts[MOVE_OLD] : "", target, kept,
			guest->name);
	if (move->phase < MOVE_SYNCING && replica_cib_old_home(move))
		change_describe(change, "home", "%s -> %s",
			xml_get(replica_cib_old_home(move), "node"), kept);
	for (int i = MOVE_OLD; i < guest->count; i++)
		change_describe(change, guest->hosts[i],
			"loses its volumes of %s once the new replica is UpToDate", guest->name);
}

/* On standard error, so that --print shows them too. */
static void warn(const struct replica_move *move, const xmlDoc *preview)
{
	const struct guest *guest = &move->guest;
	const xmlNode *cib = xmlDocGetRootElement(guest->cib);
	const char *site = cib_site(cib_node_by_name(cib, guest->hosts[MOVE_KEPT]));
	struct capacity_change capacity;

	if (strcasecmp(site, cib_site(cib_node_by_name(cib, guest->hosts[MOVE_TARGET]))) == 0)
		cli_report(guest->name,
			"warning: both replicas will be at the site '%s', and are lost with it",
			site);
	if (move->phase == MOVE_DETACHED && replica_move_has_volume(move, MOVE_TARGET))
		cli_report(guest->name,
			"warning: the volumes on '%s' will be overwritten; if they are the old replica, they are the only other copy",
			guest->hosts[MOVE_TARGET]);
	capacity = capacity_compare(cib, xmlDocGetRootElement(preview), guest->hosts[MOVE_KEPT]);
	for (int i = 0; capacity.is_worse && i < capacity.lines.count; i++)
		cli_report(guest->name, "warning: %s", capacity.lines.word[i]);
}

static enum exit_code prove_kept_replica(struct replica_move *move, struct plan *plan)
{
	static const enum replica_purpose purposes[] = { [MOVE_BEGINS] = REPLICA_MOVE_HOST,
		[MOVE_DETACHED] = REPLICA_RESUME_HOST,
		[MOVE_SYNCING] = REPLICA_FINISH_HOST,
		[MOVE_ARRIVED] = REPLICA_FINISH_HOST };
	const struct guest *guest = &move->guest;
	struct replica_request request = replica_request_for(guest, purposes[move->phase],
		words_join(&move->names, " "), guest->hosts[MOVE_KEPT]);

	if (move->phase == MOVE_ARRIVED && guest->count == MOVE_OLD)
		return EXIT_OK;
	request.other = guest->hosts[MOVE_TARGET];
	move->proof = replica_prove(plan, &request);
	return move->proof ? EXIT_OK : EXIT_REFUSED;
}

static enum exit_code check_move(struct replica_move *move, struct plan *plan)
{
	enum exit_code code = replica_check_sources(move);
	xmlDoc *preview;

	if (code == EXIT_OK)
		code = prove_kept_replica(move, plan);
	if (code != EXIT_OK || move->phase == MOVE_ARRIVED)
		return code;
	code = replica_check_target(move, plan);
	if (code != EXIT_OK)
		return code;
	preview = replica_cib_preview(move);
	code = replica_cib_check(move, preview);
	if (code == EXIT_OK)
		warn(move, preview);
	return code;
}

enum exit_code change_replica(struct change *change, const char *host)
{
	static struct replica_move move;
	enum exit_code code = replica_check_guest(&change->guest);

	if (code != EXIT_OK)
		return code;
	code = replica_move_read(&move, &change->guest, host, change->plan.operation);
	if (code == EXIT_OK)
		code = check_move(&move, &change->plan);
	if (code == EXIT_OK) {
		plan_move(&change->plan, &move);
		describe_move(change, &move);
	}
	for (int i = 0; i < move.missing.count && code == EXIT_OK; i++)
		cli_report(change->guest.name,
			"warning: '%s' is offline, and keeps its DRBD files and the volumes with the tag %s",
			move.missing.word[i], move.tag);
	return code;
}
