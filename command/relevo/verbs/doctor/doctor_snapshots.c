// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_snapshots: a host loses a snapshot with its disk, or by an I/O error. */
#include "verbs/doctor/doctor_snapshots.h"

#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/data_records.h"
#include "remote/ssh.h"
#include "storage/vm_snapshot.h"
#include "verbs/doctor/doctor_facts.h"

void check_snapshots(struct doctor *doctor, const struct doctor_guest *guest)
{
	const struct doctor_facts *facts = doctor->facts;
	struct snapshot_record record = snapshot_record_read(guest->primitive);
	auto_free char *reply = NULL;
	struct commands commands;
	char why[REASON_MAX];

	if (!record.time || !*guest->uuid)
		return;
	commands = shell_command(
		"relevo_check_vm_snapshot %s %lld %d", guest->uuid, record.time, record.volumes);
	shell_add(&commands, "relevo_check_path %s",
		vm_snapshot_definition(guest->uuid, record.time));
	reply = host_run(facts->node, facts->node, commands, cli_options.timeout, why);
	if (reply)
		return;
	doctor_find(doctor, "the snapshot of '%s' cannot be used on '%s': %s", guest->resource,
		facts->node, why);
	doctor_advise(
		doctor, "roll back on its other host, or delete the snapshot and make a new one");
}
