// SPDX-License-Identifier: GPL-2.0-or-later
/* relocation_migrations: the limit and the order of the migrations last only as long as the
 * relocation. */
#include "relocate/relocation_migrations.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_tools.h"
#include "cluster/constraints.h"
#include "cluster/session.h"
#include "relocate/migration_estimate.h"
#include "relocate/migration_limit.h"
#include "relocate/migrations.h"
#include "relocate/relocation.h"
#include "relocate/service_moves.h"
#include "remote/operation.h"

#define ORDER_PREFIX "relevo-migration-order-"
#define ORDERS       "/cib/configuration/constraints/rsc_order[starts-with(@id,'" ORDER_PREFIX "')]"

/* Only a VM that precedes nothing is delayed, so that the orderings cannot form a loop. */
static bool may_wait(const struct migration *migration, const xmlDoc *cib)
{
	const xmlNode *primitive = cib_find_primitive(xmlDocGetRootElement(cib), migration->id);

	if (!migration->is_vm || migration->has_dependent || !primitive ||
		cib_top(primitive) != primitive)
		return false;
	constraints_each (constraint, primitive, "rsc_order")
		if (xml_is(constraint, "first", migration->id) ||
			xml_child(constraint, "resource_set"))
			return false;
	return true;
}

/*
 * A service that is ordered after a migrating resource stops at once, and starts only after that
 * migration. With migration-limit it would be down for the whole queue of VMs, so temporary
 * optional orderings put such migrations first. Pacemaker applies an ordering of two starts to
 * their migrations, too. Returns 1, 0 if none is needed, or -errno and `why`.
 */
static int set_order(const struct migrations *migrations, const xmlDoc *cib, char why[REASON_MAX])
{
	struct cib_draft draft = draft_begin(NULL);
	xmlNode *constraints = draft_section(draft.cib, "constraints");
	int count = 0, r;

	for (int i = 0; i < migrations->count; i++)
		for (int j = 0; j < migrations->count && migrations->each[i].has_dependent; j++)
			if (may_wait(&migrations->each[j], cib))
				xml_add(constraints, "rsc_order", "id",
					arena_printf(ORDER_PREFIX "%d", ++count), "kind",
					"Optional", "symmetrical", "false", "first",
					migrations->each[i].id, "then", migrations->each[j].id,
					NULL);
	r = draft_commit(&draft, why);
	return r < 0 ? r : count > 0;
}

static bool has_order(const xmlDoc *cib)
{
	const xmlNode *configuration = cib_configuration(xmlDocGetRootElement(cib));

	xml_each (constraint, xml_child(configuration, "constraints"), "rsc_order")
		if (strncmp(xml_get(constraint, "id"), ORDER_PREFIX, strlen(ORDER_PREFIX)) == 0)
			return true;
	return false;
}

void relocate_plan_migrations(struct relocation *relocation, const struct service_moves *predicted,
	const xmlDoc *cib, FILE *output)
{
	relocation->migrations = migrations_predicted(predicted, cib);
	relocation->marker.migrations = migrations_format(&relocation->migrations);
	migrations_estimate(&relocation->migrations, cib);
	if (output)
		migrations_describe(&relocation->migrations, cib, relocation->limit_ms, output);
}

/* An ACL may allow a user to move services, but not to change the cluster's properties. */
void relocate_prepare_migrations(struct relocation *relocation)
{
	char why[REASON_MAX];
	int r = set_order(&relocation->migrations, relocation->cib, why);

	operation_hold_lease(RELOCATION_LEASE);
	relocation->has_set_order |= r != 0;
	if (r < 0)
		cli_error(0, NULL, "restarting services may wait for all migrations: %s", why);
	migrations_clear_history(&relocation->migrations);
	if (!migration_limit_is_needed(
		    relocation->cib, migrations_count_vms(&relocation->migrations)))
		return;
	if (migration_limit_set(why) == 0)
		relocation->has_set_limit = true;
	else
		cli_error(0, "relevo doctor shows how to set migration-limit",
			"the VMs migrate all at once, because no limit can be set: %s", why);
}

void relocate_remove_limit(struct relocation *relocation)
{
	char why[REASON_MAX];

	if ((relocation->has_set_limit || migration_limit_is_temporary(relocation->cib)) &&
		migration_limit_remove(why) < 0)
		cli_error(0, NULL, "the temporary migration-limit stays: %s", why);
	if ((relocation->has_set_order || has_order(relocation->cib)) &&
		cluster_delete_all(ORDERS, why) < 0)
		cli_error(0, NULL, "the temporary order of the migrations stays: %s", why);
}

/* The report of a drill must not call the move live. */
static void record_restart(struct relocation *relocation, const struct migration *restart)
{
	const struct service_moves *services = &relocation->record->services;
	const char *id = restart->id;

	for (int i = 0; i < services->count; i++)
		if (services->each[i].change == MOVE_LIVE && strcmp(services->each[i].id, id) == 0)
			services->each[i].change = MOVE_RESTART;
	relocate_record_problem(relocation,
		"'%s' could not be live-migrated: it was restarted (the system log of '%s' shows why)",
		id, restart->from);
}

bool relocate_report_restarts(struct relocation *relocation)
{
	const struct migration *restart;
	xmlDoc *cib;
	bool all_live = true;

	if (!relocation->migrations.count)
		return true;
	cib = session_cib();
	if (!cib) {
		relocate_record_problem(relocation,
			"cannot check whether the migrations were live: %s", session_why());
		return false;
	}
	while ((restart = migrations_next_restart(&relocation->migrations, cib))) {
		record_restart(relocation, restart);
		all_live = false;
	}
	return all_live;
}

long relocate_sum_migration_timeouts(const struct relocation *relocation, bool only_vms)
{
	long ms = 0;

	for (int i = 0; i < relocation->migrations.count; i++) {
		const struct migration *migration = &relocation->migrations.each[i];
		const xmlNode *primitive =
			cib_find_primitive(xmlDocGetRootElement(relocation->cib), migration->id);

		if (primitive && (migration->is_vm || !only_vms))
			ms += cib_timeout(primitive, "migrate_to") +
			      cib_timeout(primitive, "migrate_from");
	}
	return ms / 1000;
}
