// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo restart: stops a service, and starts it again. In between, the service looks as if it were
 * stopped on purpose. So a record lets relevo status report a restart that ends there.
 */
#include "cli/subcommand.h"
#include "cluster/session.h"
#include "relocate/role_wait.h"
#include "relocate/start_guard.h"
#include "relocate/target_role.h"
#include "remote/operation.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	ROLE_FORCE_OPTION,
	ROLE_OPTIONS,
	{ .more = common_options },
};

static enum exit_code stop_and_request_start(struct role_change *change)
{
	enum exit_code code = change->is_active ? role_change_request(change, false) : EXIT_OK;

	if (code == EXIT_OK && change->is_active)
		code = role_change_await(change, false);
	/* A restore or a removal may have begun meanwhile. */
	if (code == EXIT_OK && start_guard_check(change->cib, &change->primitives) != EXIT_OK)
		code = EXIT_PROBLEM;
	return code == EXIT_OK ? role_change_request(change, true) : code;
}

static enum exit_code run_restart(char *const operands[])
{
	struct role_change change;
	enum exit_code code = role_change_begin(&change, operands[0]);

	change.is_restart = true;
	if (code == EXIT_OK)
		code = start_guard_delete_stale_bans(change.cib, &change.primitives);
	if (code == EXIT_OK)
		code = role_change_check(&change, true);
	if (code == EXIT_OK)
		code = role_change_check(&change, false);
	if (code != EXIT_OK)
		return code;
	operation_record(change.restart, session_self());
	code = stop_and_request_start(&change);
	if (code != EXIT_OK) {
		operation_abandon(change.restart);
		return code;
	}
	operation_finish(change.restart);
	return role_change_await(&change, true);
}

static const struct argument_help argument_help[] = { ROLE_SERVICE_HELP, { 0 } };

const struct subcommand restart_subcommand = {
	.name = "restart",
	.operands = "SERVICE",
	.least = 1,
	.most = 1,
	.summary = "Stop a VM or another service, and start it again",
	.text = "Does what relevo stop and relevo start do, so a VM boots with its present "
		"definition, on the node that the cluster chooses. A VM whose resource has the "
		"parameter snapshot resumes instead. If the command is interrupted "
		"in between, relevo status reports that; run it again, or run relevo start.",
	.arguments = argument_help,
	.examples = "relevo restart web\n",
	.exit_status[EXIT_OK] = "The service runs again.",
	.exit_status[EXIT_PROBLEM] = "The stop or the start has failed, or has not ended in time.",
	.options = rows,
	.run = run_restart,
};
