// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * recover_plan: the choice is stored in the CIB before any data is discarded. So a repeated command
 * cannot take some disks from one host and the rest from the other. The record of the resync is a
 * separate attribute, because a choice that remained would decide a later split brain.
 */
#include "verbs/recover/recover_plan.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_state.h"
#include "cluster/replica_state.h"
#include "remote/cib_edits.h"
#include "remote/cib_steps.h"
#include "remote/cleanup_steps.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "storage/remaining_replica.h"
#include "storage/saved_memory.h"

#define RECORD_VERSION "1 "
#define BAN_PREFIX     "relevo-recover-"

/* Meta attributes of the service that was named, "1 HOST". */
static const char *const record_names[] = {
	[RECOVERY_DISCARDING] = "relevo-recover-keep",
	[RECOVERY_RESYNCING] = "relevo-recover-resync",
	[RECOVERY_ABANDONED] = "relevo-recover-abandoned",
};

static const char *read_attribute(const struct cluster_service *service, enum recovery_stage stage)
{
	const char *value = cib_option(service->resource, "meta_attributes", record_names[stage]);

	if (!value || strncmp(value, RECORD_VERSION, strlen(RECORD_VERSION)) != 0)
		return NULL;
	return value + strlen(RECORD_VERSION);
}

bool recovery_has_ban(const struct scope *scope, int user, const char *kept)
{
	const xmlNode *constraints =
		xml_child(cib_configuration(scope->cluster->cib), "constraints");
	const struct cluster_service *service = scope->user[user];

	xml_each (ban, constraints, "rsc_location")
		if (strncmp(xml_get(ban, "id"), BAN_PREFIX, strlen(BAN_PREFIX)) == 0 &&
			xml_is(ban, "rsc", service->name) &&
			!host_name_equal(xml_get(ban, "node"), kept))
			return true;
	return service->drbd >= 0 && !service->promotable; /* such a resource gets none */
}

/* Without its ban, the side that was to be discarded may have the current data by now. */
const char *recovery_read_record(const struct scope *scope, int user, enum recovery_stage stage)
{
	const char *host = read_attribute(scope->user[user], stage);

	return host && (stage != RECOVERY_DISCARDING || recovery_has_ban(scope, user, host)) ? host
											     : NULL;
}

/* The host of a choice that has lost its ban, or NULL. */
static const char *find_unbanned_choice(const struct scope *scope)
{
	for (int i = 0; i < scope->users; i++)
		if (read_attribute(scope->user[i], RECOVERY_DISCARDING) &&
			!recovery_read_record(scope, i, RECOVERY_DISCARDING))
			return read_attribute(scope->user[i], RECOVERY_DISCARDING);
	return NULL;
}

const char *recovery_find_record(const struct scope *scope, enum recovery_stage stage)
{
	const char *host = NULL;

	for (int i = 0; i < scope->users && !host; i++)
		host = recovery_read_record(scope, i, stage);
	return host;
}

const char *recovery_find_abandoned(const struct scope *scope)
{
	const char *host = find_unbanned_choice(scope);

	return host ? host : recovery_find_record(scope, RECOVERY_ABANDONED);
}

static struct commands write_record(
	const struct recovery *recovery, enum recovery_stage stage, const char *host)
{
	return edit_meta(EDIT_QUIET, recovery->scope.user[0]->name, record_names[stage],
		arena_printf(RECORD_VERSION "%s", host));
}

/* An interrupted run may have been given the name of another user. */
static struct commands delete_records(const struct scope *scope, enum recovery_stage stage)
{
	struct commands commands = { 0 };

	for (int i = 0; i < scope->users; i++)
		if (i == 0 || read_attribute(scope->user[i], stage))
			shell_append(&commands, edit_meta(EDIT_QUIET, scope->user[i]->name,
							record_names[stage], NULL));
	return commands;
}

static void add_ban(xmlNode *constraints, const struct scope *scope, const char *resource,
	const char *role, const struct side *side)
{
	xmlNode *ban = xml_add(constraints, "rsc_location", "id",
		arena_printf(BAN_PREFIX "%s--%s-%d", scope->user[0]->name, resource, side->node),
		"rsc", resource, "node", side->host, "score", "-INFINITY", NULL);

	xml_set(ban, "role", role);
}

/*
 * Keeps the users away from the replicas that are discarded, and from starting too early. Pacemaker
 * stops their dependents with them.
 */
static const char *write_bans(const struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	struct cib_draft draft = draft_begin(NULL);
	xmlNode *constraints = draft_section(draft.cib, "constraints");

	for (int i = 0; i < scope->users; i++) {
		const struct cluster_service *user = scope->user[i];

		if (user->drbd >= 0)
			continue;
		add_ban(constraints, scope, user->name, NULL, recovery->discarded);
		if (!side_runs(recovery->kept, user))
			add_ban(constraints, scope, user->name, NULL, recovery->kept);
	}
	for (int i = 0; i < scope->mirrors; i++) {
		const struct cluster_service *clone = scope_clone(scope, i);

		if (clone->promotable) /* the schemas before 3.7 know only the old name */
			add_ban(constraints, scope, clone->name, "Master", recovery->discarded);
	}
	return draft_take_update(&draft);
}

static struct commands delete_bans(const struct scope *scope)
{
	struct commands commands = { 0 };

	for (int i = 0; i < scope->users; i++)
		shell_append(&commands,
			edit_delete(arena_printf("//rsc_location[starts-with(@id,'" BAN_PREFIX
						 "%s--')]",
				scope->user[i]->name)));
	return commands;
}

/* Reading can take long, so it comes before anything is stopped. */
enum exit_code recovery_prove_kept(struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	struct host_facts *facts = arena_alloc(2 * sizeof(*facts));
	struct replica_request request = { .purpose = REPLICA_RECOVER,
		.subject = recovery->plan.subject,
		.cib = scope->cluster->cib,
		.kept = recovery->kept->host,
		.other = recovery->discarded->host,
		.facts = facts,
		.hosts = 2,
		.is_resumed = recovery_find_record(scope, RECOVERY_DISCARDING) };

	for (int i = 0; i < 2; i++)
		facts[i] = *recovery->sides[i].facts;
	for (int i = 0; i < scope->mirrors; i++) {
		words_add(&request.resources, scope_resource(scope, i));
		if (mirror_has_split_brain(scope->cluster, scope->mirror[i]))
			words_add(&request.split_brains, scope_resource(scope, i));
	}
	recovery->proof = replica_prove(&recovery->plan, &request);
	return recovery->proof ? EXIT_OK : EXIT_REFUSED;
}

static void plan_stop(struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	struct plan *plan = &recovery->plan;
	const char *unbanned = find_unbanned_choice(scope);
	struct plan_step *step;
	bool is_active = false;

	/* The new bans would make an abandoned choice count again. */
	if (unbanned && !recovery_find_record(scope, RECOVERY_DISCARDING)) {
		step = plan_add_commands(
			plan, plan->self, write_record(recovery, RECOVERY_ABANDONED, unbanned));
		shell_append(&step->run, delete_records(scope, RECOVERY_DISCARDING));
	}
	step = plan_commit_update(plan, write_bans(recovery), NULL);
	if (step)
		step->undo = delete_bans(scope);
	for (int i = 0; i < scope->users; i++)
		is_active |= side_is_active(recovery->discarded, scope->user[i]);
	step = plan_add_commands(plan, recovery->discarded->host, (struct commands){ 0 });
	if (is_active)
		step->title =
			arena_printf("stopping the services on %s", recovery->discarded->host);
	for (int i = 0; i < scope->mirrors; i++)
		shell_add(
			&step->run, "relevo_replica_await_secondary %s", scope_resource(scope, i));
}

/* After the stop, which may have saved a VM's memory on the side that is discarded. */
static void plan_outdate_memory(struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	struct commands commands = { 0 };

	for (int i = 0; i < scope->users; i++)
		shell_append(&commands, saved_memory_outdate(scope->user[i]->resource));
	for (int i = 0; i < scope->dependents; i++)
		shell_append(&commands, saved_memory_outdate(scope->dependent[i]->resource));
	if (commands.text)
		plan_add_commands(&recovery->plan, recovery->plan.self, commands);
}

void recovery_plan_discard(struct recovery *recovery)
{
	plan_stop(recovery);
	plan_outdate_memory(recovery);
	replica_plan_discard(&recovery->plan, recovery->proof,
		write_record(recovery, RECOVERY_DISCARDING, recovery->kept->host));
}

void recovery_plan_resync(struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	struct plan *plan = &recovery->plan;
	struct plan_step *step = plan_add_commands(
		plan, plan->self, write_record(recovery, RECOVERY_RESYNCING, recovery->kept->host));

	step->no_rollback = true;
	shell_append(&step->run, delete_records(scope, RECOVERY_DISCARDING));
	if (recovery_find_abandoned(scope))
		shell_append(&step->run, delete_records(scope, RECOVERY_ABANDONED));
	/* A simulation without the bans would hide what they interrupt. */
	shell_append(&step->run, edit_unsimulated(delete_bans(scope)));
	for (int i = 0; i < scope->users; i++)
		for (int j = 0; j < 2; j++)
			shell_append(&step->run, cleanup_service(scope->cluster, scope->user[i],
							 recovery->sides[j].host));
	step = plan_add_commands(plan, recovery->kept->host, (struct commands){ 0 });
	step->title = "waiting for the resync";
	step->shows_output = true;
	for (int i = 0; i < scope->mirrors; i++)
		shell_add(&step->run, "relevo_replica_await_resync %s", scope_resource(scope, i));
	plan_add_commands(plan, plan->self, delete_records(scope, RECOVERY_RESYNCING));
}

void recovery_plan_cleanup(struct recovery *recovery)
{
	plan_add_commands(&recovery->plan, recovery->plan.self, delete_bans(&recovery->scope));
}
