// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_storage: a VM may put LVM or software RAID on its whole disk, where the host finds it. */
#include "verbs/doctor/doctor_storage.h"

#include <glob.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "cli/common.h"
#include "cli/subcommand.h"
#include "cli/xml_edit.h"
#include "cluster/data_records.h"
#include "guest/drbd/drbd_config.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/vm_snapshot.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Notes the devices that the kernel has stacked on a disk, apart from DRBD's own. */
static void add_holders(struct doctor_facts *facts, const char *resource, const char *disk)
{
	struct stat status;
	glob_t found = { 0 };

	if (stat(disk, &status) < 0 || !S_ISBLK(status.st_mode))
		return;
	if (glob(arena_printf("/sys/dev/block/%u:%u/holders/*", major(status.st_rdev),
			 minor(status.st_rdev)),
		    0, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *name = strrchr(found.gl_pathv[i], '/') + 1;

		if (strncmp(name, "drbd", 4) == 0)
			continue;
		arena_append(facts->holder, facts->holders,
			(struct doctor_holder){ resource, disk, arena_printf("%s", name) });
	}
	globfree(&found);
}

static void gather_holders(struct doctor_facts *facts, const xmlNode *cib, bool with_devices)
{
	cib_each_of_agent (mirror, cib, mirror_agents) {
		const char *name = cib_parameter(mirror, "drbd_resource");

		xml_each (volume,
			drbd_config_host(drbd_config_find(facts->drbd, name), facts->node),
			"volume") {
			add_holders(facts, name, xml_text(xml_child(volume, "disk")));
			if (with_devices)
				add_holders(facts, name, drbd_volume_device(volume));
		}
	}
}

const char *doctor_gather_storage(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	/* A cluster may have volume groups or arrays of its own on DRBD. */
	bool is_for_guests = cib_next_of_agent(cib, guest_agents, NULL) &&
			     !cib_next_of_agent(cib, storage_agents, NULL);
	struct host_call call = { .host = facts->node,
		.commands = shell_command("relevo_find_inactive_replica") };

	if (!facts->drbd)
		return NULL;
	gather_holders(facts, cib, is_for_guests);
	if (!is_for_guests || geteuid() != 0)
		return NULL;
	shell_add(&call.commands, "relevo_lvm_ignores_drbd");
	host_call_all(facts->node, &call, 1, deadline);
	facts->inactive_replica = arena_own(call.text);
	if (call.status < 0)
		return arena_printf("LVM's filter: %s", call.why);
	facts->lvm_reads_drbd = call.status > 0;
	return NULL;
}

void check_lvm_filter(struct doctor *doctor)
{
	if (!doctor->facts->lvm_reads_drbd)
		return;
	doctor_find(doctor, "LVM on '%s' reads DRBD devices", doctor->facts->node);
	doctor_advise(doctor,
		"begin global_filter in /etc/lvm/lvm.conf with \"r|^/dev/drbd|\", \"r|^/dev/block/147:|\"; this does it on both hosts while the VMs run");
	doctor_suggest_join(doctor);
}

void check_lvm_activation(struct doctor *doctor)
{
	const char *reason = doctor->facts->inactive_replica;

	if (reason && *reason)
		doctor_find_reason(doctor, "a replica cannot start after a boot", reason);
}

void check_disk_holders(struct doctor *doctor)
{
	for (doctor_each(holder, doctor->facts, holder, holders)) {
		doctor_find(doctor, "device %s on '%s' holds '%s' of DRBD resource '%s'",
			holder->device, doctor->facts->node, holder->disk, holder->resource);
		if (strncmp(holder->device, "md", 2) == 0)
			doctor_shell(doctor, "mdadm --stop /dev/%s", holder->device);
		else if (strncmp(holder->device, "dm-", 3) == 0)
			doctor_shell(doctor, "dmsetup remove /dev/%s", holder->device);
	}
}

/* The first backing disk of a resource on a host, or "". */
static const char *find_disk(const xmlNode *resource, const char *host)
{
	return xml_text(xml_child(xml_child(drbd_config_host(resource, host), "volume"), "disk"));
}

int doctor_compare_sectors(
	struct doctor_facts *facts, const char *peer, const struct deadline *deadline)
{
	struct host_call calls[2] = { { .host = facts->node }, { .host = peer } };
	struct words resources = { 0 }, disks[2] = { 0 };
	char *at[2];

	drbd_config_each (resource, facts->drbd) {
		if (*find_disk(resource, facts->node) != '/' || *find_disk(resource, peer) != '/')
			continue;
		words_add(&resources, xml_get(resource, "name"));
		for (int i = 0; i < 2; i++)
			words_add(&disks[i], find_disk(resource, calls[i].host));
	}
	if (!resources.count)
		return 0;
	for (int i = 0; i < 2; i++)
		calls[i].commands = shell_command("relevo_sector_sizes %p", &disks[i]);
	host_call_all(facts->node, calls, 2, deadline);
	at[0] = arena_own(calls[0].text);
	at[1] = arena_own(calls[1].text);
	for (int i = 0; i < resources.count; i++) {
		int own = (int)strtol(at[0], &at[0], 10), other = (int)strtol(at[1], &at[1], 10);

		if (!own || !other || own == other)
			continue;
		arena_append(facts->mismatch, facts->mismatches,
			(struct doctor_sectors){ resources.word[i], peer, own, other });
	}
	return calls[0].status == 0 && calls[1].status == 0 ? 0 : -EIO;
}

void check_sector_size(struct doctor *doctor)
{
	for (doctor_each(sectors, doctor->facts, mismatch, mismatches)) {
		doctor_find(doctor,
			"DRBD resource '%s' has sectors of %d bytes on '%s', and of %d on '%s'",
			sectors->resource, sectors->own, doctor->facts->node, sectors->other,
			sectors->peer);
		doctor_advise(doctor,
			"give the host with the larger sectors other disks or reformat them; `relevo join` then resynchronises them");
	}
}

/* A host loses a snapshot with its disk, or by an I/O error. */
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
