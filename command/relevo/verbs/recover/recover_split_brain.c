// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * recover_split_brain: the choice is stored in the CIB before any data is discarded. So a repeated
 * command cannot take some disks from one host and the rest from the other.
 */
#include "verbs/recover/recover_split_brain.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/host_name.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cluster/cluster_state.h"
#include "cluster/replica_state.h"
#include "drbd/drbd.h"
#include "guest/xml_edit.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "verbs/recover/recover_sides.h"

/* A meta attribute of the service, "1 HOST". */
#define CHOICE_ATTRIBUTE "relevo-recover-keep"
#define CHOICE_VERSION   "1 "
#define BAN_PREFIX       "relevo-recover-"

struct recovery {
	const struct cluster_state *cluster;
	const struct cluster_service *service;
	struct side sides[2];
	const struct side *kept, *discarded;
	struct plan plan;
};

/* The service with this name, or the one that uses the DRBD resource with this name; or NULL. */
static const struct cluster_service *find_service(
	const struct cluster_state *cluster, const char *name)
{
	int number = cluster_service_of(cluster, name);
	int mirror =
		number < 0 ? cluster_mirror_number(cluster, name) : cluster->service[number].drbd;

	if (mirror < 0)
		return number < 0 ? NULL : &cluster->service[number];
	for (int i = 0; i < cluster->services; i++)
		for (int j = 0; j < cluster->service[i].mirrors; j++)
			if (cluster->service[i].mirror[j] == mirror && cluster->service[i].drbd < 0)
				return &cluster->service[i];
	return &cluster->service[cluster->mirror[mirror].service];
}

/* The host that an interrupted run has chosen, or NULL. */
static const char *find_earlier_choice(const struct cluster_service *service)
{
	const char *value = cib_option(service->resource, "meta_attributes", CHOICE_ATTRIBUTE);

	return value && strncmp(value, CHOICE_VERSION, strlen(CHOICE_VERSION)) == 0
		       ? value + strlen(CHOICE_VERSION)
		       : NULL;
}

static bool is_connected(const struct recovery *recovery)
{
	for (int i = 0; i < recovery->service->mirrors; i++)
		if (!recovery->sides[0].replica[i].is_connected)
			return false;
	return true;
}

static enum exit_code choose_side(struct recovery *recovery, const char *keep)
{
	const struct cluster_service *service = recovery->service;
	const char *earlier = find_earlier_choice(service);
	const struct side *sides = recovery->sides;
	int index = sides_find_last(sides);

	if (earlier && keep && !host_name_equal(earlier, keep))
		return cli_error(0,
			arena_printf(
				"relevo recover %s --keep=%s finishes it", service->name, earlier),
			"an interrupted recovery has already begun to discard the changes on '%s'",
			keep);
	keep = earlier ? earlier : keep;
	if (keep && !host_name_equal(keep, sides[0].host) && !host_name_equal(keep, sides[1].host))
		return cli_error(0,
			arena_printf("its replicas are on %s and %s", sides[0].host, sides[1].host),
			"'%s' has no replica of '%s'", keep, service->name);
	if (keep)
		index = host_name_equal(keep, sides[1].host);
	if (index < 0)
		return cli_error(0, "choose with --keep=HOST",
			"it is not known where '%s' ran last", service->name);
	recovery->kept = &sides[index];
	recovery->discarded = &sides[1 - index];
	for (int i = 0; i < service->mirrors; i++)
		if (recovery->kept->replica[i].disk < DRBD_OUTDATED)
			return cli_error(0, "keep the other host",
				"the replica of '%s' on '%s' is %s, and cannot be kept",
				recovery->cluster->mirror[service->mirror[i]].resource,
				recovery->kept->host,
				drbd_disk_name(recovery->kept->replica[i].disk));
	return EXIT_OK;
}

/* The clone of the service's DRBD resource number `index`. */
static const struct cluster_service *find_clone(const struct recovery *recovery, int index)
{
	const struct cluster_state *cluster = recovery->cluster;

	return &cluster->service[cluster->mirror[recovery->service->mirror[index]].service];
}

static void add_ban(xmlNode *constraints, const char *service, const char *resource,
	const char *role, const struct side *side)
{
	xmlNode *ban = xml_add(constraints, "rsc_location", "id",
		arena_printf(BAN_PREFIX "%s--%s-%d", service, resource, side->node), "rsc",
		resource, "node", side->host, "score", "-INFINITY", NULL);

	xml_set(ban, "role", role);
}

/* Keeps the service from using the replicas that are discarded, and from starting too early. */
static const char *write_bans(const struct recovery *recovery)
{
	const struct cluster_service *service = recovery->service;
	xmlDoc *document = xml_read("<constraints/>", strlen("<constraints/>"));
	xmlNode *constraints = xmlDocGetRootElement(document);
	const char *text;

	if (service->drbd < 0)
		add_ban(constraints, service->name, service->name, NULL, recovery->discarded);
	if (service->drbd < 0 && !recovery->kept->runs_service)
		add_ban(constraints, service->name, service->name, NULL, recovery->kept);
	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_service *clone = find_clone(recovery, i);

		if (clone->promotable) /* the schemas before 3.7 know only the old name */
			add_ban(constraints, service->name, clone->name, "Master",
				recovery->discarded);
	}
	text = arena_printf("%s\n", xml_dump(constraints, true));
	xmlFreeDoc(document);
	return text;
}

static void plan_preparation(struct recovery *recovery)
{
	struct plan *plan = &recovery->plan;
	const char *name = recovery->service->name;
	struct plan_step *step = plan_add_step(plan, plan->self,
		"cibadmin --modify --allow-create --scope constraints --xml-pipe");

	step->input = write_bans(recovery);
	step->undo = shell_command("relevo_cib_delete %s",
		arena_printf("//rsc_location[starts-with(@id,'" BAN_PREFIX "%s--')]", name));
	step->no_rollback = find_earlier_choice(recovery->service);
	step = plan_add_commands(plan, recovery->discarded->host, (struct commands){ 0 });
	if (recovery->discarded->runs_service)
		step->title = arena_printf("stopping the service on %s", recovery->discarded->host);
	for (int i = 0; i < recovery->service->mirrors; i++)
		shell_add(&step->run, "relevo_replica_await_secondary %s",
			recovery->cluster->mirror[recovery->service->mirror[i]].resource);
	plan_add_step(plan, plan->self,
		"crm_resource --quiet --resource %s --meta --set-parameter %s --parameter-value %s",
		name, CHOICE_ATTRIBUTE, arena_printf(CHOICE_VERSION "%s", recovery->kept->host))
		->no_rollback = true;
}

static void plan_recovery(struct recovery *recovery)
{
	const struct cluster_service *service = recovery->service;
	struct plan *plan = &recovery->plan;
	struct commands discard = { 0 }, connect = { 0 }, resync = { 0 };
	struct plan_step *step;

	plan_preparation(recovery);
	for (int i = 0; i < service->mirrors; i++) {
		const char *resource = recovery->cluster->mirror[service->mirror[i]].resource;

		shell_add(&discard, "relevo_replica_discard %s %s %s", resource,
			recovery->discarded->replica[i].connection,
			mirror_has_split_brain(recovery->cluster, service->mirror[i]) ? "changes"
										      : "all");
		shell_add(&connect, "relevo_replica_reconnect %s",
			recovery->kept->replica[i].connection);
		shell_add(&resync, "relevo_drbd_await_sync %s", resource);
	}
	plan_add_commands(plan, recovery->discarded->host, discard)->title =
		arena_printf("discarding the changes on %s", recovery->discarded->host);
	plan_add_commands(plan, recovery->kept->host, connect)->title = "connecting the replicas";
	step = plan_add_commands(plan, plan->self, plan->steps->undo);
	shell_add(&step->run, "crm_resource --quiet --cleanup --resource %s", service->name);
	/* DRBD has fixed the direction by now. A choice that remained would decide a later split
	 * brain. */
	plan_add_step(plan, plan->self,
		"crm_resource --quiet --resource %s --meta --delete-parameter %s", service->name,
		CHOICE_ATTRIBUTE);
	step = plan_add_commands(plan, recovery->kept->host, resync);
	step->title = "waiting for the resync";
	step->shows_output = true;
	/* Pacemaker keeps degraded results as failures, and status would show the last of them. */
	step = plan_add_commands(plan, plan->self, (struct commands){ 0 });
	for (int i = 0; i < service->mirrors; i++)
		shell_add(&step->run, "crm_resource --quiet --cleanup --resource %s",
			find_clone(recovery, i)->name);
}

static enum exit_code run_recovery(struct recovery *recovery, const char *self)
{
	const char *name = recovery->service->name;
	enum exit_code code;

	recovery->plan = (struct plan){ .subject = name,
		.self = self,
		.hosts = arena_printf("%s %s", recovery->kept->host, recovery->discarded->host),
		.confirm = recovery->kept->host };
	plan_recovery(recovery);
	if (!plan_options.print)
		cli_print_line(stdout,
			"The data on %s will be kept. The changes on %s will be discarded "
			"permanently%s.",
			recovery->kept->host, recovery->discarded->host,
			recovery->discarded->runs_service ? ", and the service will restart" : "");
	code = plan_execute(&recovery->plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(
			name, "recovered: both replicas have the data of %s", recovery->kept->host);
	return code;
}

enum exit_code recover_split_brain(
	const struct cluster_state *cluster, const char *self, const char *name, const char *keep)
{
	struct recovery recovery = { .cluster = cluster, .service = find_service(cluster, name) };
	const struct cluster_service *service = recovery.service;

	if (!service)
		return cli_error(0, "relevo status lists them",
			"the cluster has no service or DRBD resource '%s'", name);
	if (!cluster->quorate)
		return cli_error(0, "try again when it has quorum", "the cluster has no quorum");
	if (!service->mirrors ||
		(!service_has_split_brain(cluster, service) && !find_earlier_choice(service)))
		return cli_error(0, "DRBD detects one only when both hosts are up and connected",
			"nothing was done: '%s' has no split brain", service->name);
	if (!service->managed)
		return cli_error(0, "relevo status shows why",
			"'%s' is unmanaged, so the cluster would not stop or start it",
			service->name);
	if (sides_read(recovery.sides, cluster, service, self) != EXIT_OK)
		return EXIT_REFUSED;
	if (is_connected(&recovery) && !find_earlier_choice(service))
		return cli_error(0, "relevo status shows that after the next monitor",
			"nothing was done: the replicas of '%s' are connected again",
			service->name);
	if (!plan_options.print)
		sides_print(recovery.sides, cluster, service);
	return choose_side(&recovery, keep) == EXIT_OK ? run_recovery(&recovery, self)
						       : EXIT_REFUSED;
}
