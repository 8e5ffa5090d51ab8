// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_checks: the table of all checks, in the order in which their findings should be fixed. */
#include "verbs/doctor/doctor_checks.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "verbs/doctor/doctor_certificates.h"
#include "verbs/doctor/doctor_drbd.h"
#include "verbs/doctor/doctor_fencing.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_guests.h"
#include "verbs/doctor/doctor_mirrors.h"
#include "verbs/doctor/doctor_node.h"
#include "verbs/doctor/doctor_recovery.h"
#include "verbs/doctor/doctor_speed.h"
#include "verbs/doctor/doctor_storage.h"
#include "verbs/doctor/doctor_watchdog.h"

static void check_complete(struct doctor *doctor)
{
	int count = (doctor->facts ? doctor->facts->timeouts : 0) + doctor->lacks_status;

	if (!count)
		return;
	doctor_find(doctor, "%d %s no answer in time", count,
		count == 1 ? "check has got" : "checks have got");
	doctor_advise(
		doctor, "see the lines 'not checked' below; a busy host needs a longer --timeout");
}

const struct doctor_check doctor_checks[] = {
	{
		"fencing-off",
		SEVERITY_ERROR,
		"Fencing is off.",
		"A lost node may still run its guests and write to its disks when they start at the "
		"other site.",
		check_fencing_off,
	},
	{
		"fence-device",
		SEVERITY_ERROR,
		"No fence device is for a node.",
		"When that node is lost, the cluster waits for somebody to confirm that it is off, "
		"and starts nothing.",
		check_fence_device,
	},
	{
		"fence-target",
		SEVERITY_WARNING,
		"A fence device may run on the node that it is for.",
		"There it does not prove that the other nodes reach the device, and it is lost with "
		"the node.",
		check_fence_target,
	},
	{
		"fence-race",
		SEVERITY_WARNING,
		"Two nodes without a third vote, and neither has a head start when they fence each other.",
		"When the nodes lose sight of each other, each fences the other, and both are off.",
		check_fence_race,
	},
	{
		"quorum-vote",
		SEVERITY_ERROR,
		"A node has no vote from the quorum device.",
		"When its peer is lost, it has no quorum: it fences nobody and stops its services.",
		check_device_vote,
	},
	{
		"fence-test",
		SEVERITY_NOTICE,
		"A node was never fenced since the cluster started.",
		"A wrong password or a BMC that is off shows when the node is needed least.",
		check_fence_test,
	},
	{
		"watchdog",
		SEVERITY_ERROR,
		"The cluster does not wait until sbd's watchdog has reset a lost node.",
		"The lost node's guests start elsewhere while they still run there.",
		check_watchdog,
	},
	{
		"watchdog-idle",
		SEVERITY_ERROR,
		"The cluster relies on an sbd that would not reset this node.",
		"If the node hangs, its guests start elsewhere while they still run here.",
		check_watchdog_idle,
	},
	{
		"watchdog-policy",
		SEVERITY_ERROR,
		"With watchdog fencing, a node that loses quorum does not reset itself at once.",
		"sbd learns of the lost quorum only after an election, which can outlast the wait.",
		check_watchdog_policy,
	},
	{
		"watchdog-reset",
		SEVERITY_ERROR,
		"The quorum settings make sbd reset healthy hosts.",
		"sbd stops feeding the watchdog when it distrusts or loses quorum, also on the host that "
		"should take over.",
		check_watchdog_reset,
	},
	{
		"watchdog-level",
		SEVERITY_WARNING,
		"The fencing of a lost site does not reach the watchdog.",
		"Its VMs start nowhere until a person confirms that the site is off.",
		check_watchdog_level,
	},
	{
		"watchdog-margin",
		SEVERITY_WARNING,
		"Watchdog fencing has too little margin.",
		"Load, a quick reboot or a short outage of qnetd can take a healthy host out of the cluster.",
		check_watchdog_margin,
	},
	{
		"softdog",
		SEVERITY_NOTICE,
		"Watchdog fencing relies on a timer of the kernel.",
		"A kernel that hangs is not reset. Its data stay safe, but it may wake up with an address "
		"that has moved.",
		check_softdog,
	},
	{
		"sbd",
		SEVERITY_ERROR,
		"sbd does not run on a node that is fenced by it.",
		"Nobody reads the node's poison pill there, or feeds its watchdog: it goes on when it "
		"counts as off.",
		check_sbd,
	},
	{
		"pill-time",
		SEVERITY_ERROR,
		"Fencing ends before a poison pill has worked.",
		"Each fencing by sbd's disks counts as failed, and no service starts elsewhere.",
		check_pill_time,
	},
	{
		"quorum-policy",
		SEVERITY_ERROR,
		"The loss of quorum is ignored.",
		"Each part of a cluster that has lost contact runs all services.",
		check_quorum_policy,
	},
	{
		"maintenance",
		SEVERITY_WARNING,
		"The cluster is in maintenance.",
		"Pacemaker starts, moves and watches nothing.",
		check_maintenance,
	},
	{
		"unsaved",
		SEVERITY_ERROR,
		"Pacemaker no longer saves its configuration.",
		"It stops for good when its disk was full once. After a power cut at both sites the "
		"cluster starts with an old configuration.",
		check_saved,
	},
	{
		"migration-threshold",
		SEVERITY_WARNING,
		"migration-threshold without failure-timeout.",
		"Failures count for ever: some day the last one forbids the node, although the "
		"others were months ago.",
		check_migration_threshold,
	},
	{
		"start-failure",
		SEVERITY_WARNING,
		"Nothing clears a failed start.",
		"One failed start forbids the node until somebody types crm_resource --cleanup, so "
		"the next failover has nowhere to go.",
		check_start_failure,
	},
	{
		"left-move",
		SEVERITY_WARNING,
		"A move by hand is still in force.",
		"The resource stays away from a node, or goes back to one as soon as it is up.",
		check_left_move,
	},
	{
		"guest-stop",
		SEVERITY_ERROR,
		"stop has less time than the guest needs to shut down.",
		"The guest is ended as by a power cut, whenever it is moved or its node is drained.",
		check_guest_stop,
	},
	{
		"timeout",
		SEVERITY_WARNING,
		"An action has less time than its agent advises.",
		"A slow but healthy action counts as failed, and the resource is restarted or moved.",
		check_timeouts,
	},
	{
		"guest-file",
		SEVERITY_ERROR,
		"A guest's file is missing on this node, or wrong.",
		"The guest cannot start here.",
		check_guest_file,
	},
	{
		"guest-copies",
		SEVERITY_ERROR,
		"A guest's file is not the same on all nodes.",
		"After a failover the guest has other devices, or an old size.",
		check_guest_copies,
	},
	{
		"guest-disk",
		SEVERITY_ERROR,
		"No mirror covers a disk of a guest.",
		"At the other site the guest has no such disk, or an old one.",
		check_guest_disks,
	},
	{
		"disk-below",
		SEVERITY_ERROR,
		"A guest writes to the device below a mirror.",
		"DRBD does not see what the guest writes, and the other site never gets it.",
		check_disk_below,
	},
	{
		"guest-twin",
		SEVERITY_ERROR,
		"Two guests have one UUID, disk or MAC address.",
		"libvirt refuses the second guest on a node, and two guests on one disk or address "
		"destroy each other's data.",
		check_guest_twins,
	},
	{
		"guest-firmware",
		SEVERITY_ERROR,
		"A VM's UEFI variables or TPM exist on one host only.",
		"After a failover its boot entries are missing, and a new TPM does not unlock a disk that "
		"BitLocker or LUKS has encrypted.",
		check_guest_firmware,
	},
	{
		"disk-order",
		SEVERITY_ERROR,
		"A VM has several disks, and one is replicated asynchronously.",
		"After a failover the disks are of different ages, so a database can be ahead of its log.",
		check_disk_order,
	},
	{
		"guest-cpu",
		SEVERITY_NOTICE,
		"A VM has the CPU model qemu64.",
		"It lacks SSE4.2, AES-NI and AVX, so the VM is slow, and RHEL 9 and later do not boot.",
		check_guest_cpu,
	},
	{
		"disk-mode",
		SEVERITY_WARNING,
		"All users of the host can read a VM's disk image.",
		"It has all of the VM's data, including its keys and passwords.",
		check_disk_mode,
	},
	{
		"autostart",
		SEVERITY_WARNING,
		"A guest of the cluster is also started when the node boots.",
		"After a power cut it may run on two nodes at once, or on one where the cluster does not "
		"want it.",
		check_autostart,
	},
	{
		"agent",
		SEVERITY_ERROR,
		"An agent does not accept its resource's parameters on this node.",
		"The resource cannot start here.",
		check_agents,
	},
	{
		"mirror-resource",
		SEVERITY_ERROR,
		"No resource starts a mirror that a guest needs.",
		"Where nobody has started the mirror by hand, the guest cannot start.",
		check_mirror_resource,
	},
	{
		"mirror-order",
		SEVERITY_ERROR,
		"A guest does not wait for its mirror.",
		"After a failover the guest starts before its disk is there, and fails.",
		check_mirror_order,
	},
	{
		"mirror-colocation",
		SEVERITY_ERROR,
		"A guest may run where its mirror does not.",
		"Pacemaker may choose a node without the guest's data.",
		check_mirror_colocation,
	},
	{
		"foreign-mirror",
		SEVERITY_ERROR,
		"A VM is ordered or colocated with another VM's mirror.",
		"It stops when that mirror does, as when the other VM is removed.",
		check_foreign_mirror,
	},
	{
		"mirror-role",
		SEVERITY_ERROR,
		"A constraint with a promotable mirror does not name the role.",
		"The guest may start on the node where the mirror is secondary, and fails there.",
		check_promoted_role,
	},
	{
		"mirror-clone",
		SEVERITY_ERROR,
		"A mirror is in no clone, or a guest and pacemaker both promote it, or neither does.",
		"What needs such a mirror does not start, or has no second copy.",
		check_mirror_clone,
	},
	{
		"live-move",
		SEVERITY_WARNING,
		"allow-migrate for a guest whose mirror has one primary at a time.",
		"The guest's disk cannot be opened at the other site while it runs here, so each live "
		"move fails or becomes a restart.",
		check_live_move,
	},
	{
		"only-copy",
		SEVERITY_WARNING,
		"A node has the only good copy of a mirror that other nodes have, too.",
		"If it is restarted, emptied or lost now, the mirror's guest stops, also at the other "
		"site.",
		check_only_copy,
	},
	{
		"left-fence",
		SEVERITY_NOTICE,
		"DRBD's handler keeps a mirror from being promoted, and all nodes are online.",
		"That is right until the mirrors are equal again. If it stays, the next failover has "
		"nowhere to go.",
		check_left_fence,
	},
	{
		"drbd-resource",
		SEVERITY_ERROR,
		"DRBD does not know a mirror on this node.",
		"The mirror cannot start here, nor can its guest.",
		check_drbd_resource,
	},
	{
		"drbd-fencing",
		SEVERITY_ERROR,
		"DRBD has neither a fencing policy nor a quorum.",
		"While the link is cut both sites can become primary, and one side's data is lost "
		"afterwards.",
		check_drbd_fencing,
	},
	{
		"drbd-quorum",
		SEVERITY_ERROR,
		"A DRBD resource of two hosts needs a quorum.",
		"One host of two has no majority, so the VM freezes when either site fails.",
		check_drbd_quorum,
	},
	{
		"drbd-handler",
		SEVERITY_ERROR,
		"DRBD's fence-peer handler is missing, or another one.",
		"DRBD freezes the mirror's I/O and nobody ends that, or a mirror with old data may be "
		"promoted.",
		check_drbd_handler,
	},
	{
		"drbd-primaries",
		SEVERITY_WARNING,
		"DRBD always allows two primaries.",
		"One mistaken start is enough for two guests on one disk. The guest's agent allows two "
		"for the time of a live migration.",
		check_drbd_primaries,
	},
	{
		"drbd-secret",
		SEVERITY_WARNING,
		"DRBD's secret has no effect, or everybody knows it.",
		"Who can take the address of the other node gets the guests' data, and can change it.",
		check_drbd_secret,
	},
	{
		"drbd-connection",
		SEVERITY_ERROR,
		"A mirror has no connection with a node that is online.",
		"What a guest writes now is at one site only, and lost with that.",
		check_drbd_connection,
	},
	{
		"drbd-generation",
		SEVERITY_ERROR,
		"A half of a mirror has the data, but DRBD takes it for a new disk.",
		"If it takes over, the other half comes back to a split brain.",
		check_drbd_generation,
	},
	{
		"address-link",
		SEVERITY_ERROR,
		"The interface of a virtual IP is missing or down.",
		"The address cannot move to this node, so nobody reaches the services here.",
		check_address_link,
	},
	{
		"address-removed",
		SEVERITY_WARNING,
		"The system's network manager removes a virtual IP.",
		"The cluster restarts the address, and with it what depends on it, such as the guests "
		"in its group.",
		check_address_removed,
	},
	{
		"address-left",
		SEVERITY_NOTICE,
		"Connections to a virtual IP are open on a node that it has left.",
		"If that node is restarted, or its service stopped, before they have ended, they are "
		"cut.",
		check_address_left,
	},
	{
		"ring",
		SEVERITY_WARNING,
		"A link of corosync's to a node that is online is cut.",
		"The cluster lives on its last link, and the next fault is taken for a lost node.",
		check_ring,
	},
	{
		"mtu",
		SEVERITY_WARNING,
		"Large packets do not reach another node.",
		"Small ones do, so all looks well until a mirror or a live migration hangs.",
		check_mtu,
	},
	{
		"encryption",
		SEVERITY_NOTICE,
		"corosync neither signs nor encrypts its messages.",
		"Whoever reaches the ring's network can speak as one of its nodes: end guests, and "
		"change the cluster.",
		check_encryption,
	},
	{
		"disk-holder",
		SEVERITY_ERROR,
		"The host has assembled or activated something on the disk of a VM.",
		"DRBD cannot attach its backing disk, or cannot become secondary, and then the host is fenced.",
		check_disk_holders,
	},
	{
		"sector-size",
		SEVERITY_ERROR,
		"The disks of a DRBD resource differ in their sector size.",
		"The host with larger sectors detaches its disk at the first smaller write of the other one.",
		check_sector_size,
	},
	{
		"lvm-filter",
		SEVERITY_WARNING,
		"The host's LVM reads the disks of VMs.",
		"It can take a VM's volume group for the host's, or activate it while the VM uses it.",
		check_lvm_filter,
	},
	{
		"certificate",
		SEVERITY_ERROR,
		"A certificate of libvirt is not valid, or expires soon.",
		"Then libvirtd does not start, so no VM starts or migrates on that host.",
		check_certificates,
	},
	{
		"clock",
		SEVERITY_WARNING,
		"Clocks are not set, or differ.",
		"Certificates are refused, failures seem to lie in the future, and nobody can compare "
		"the logs of two sites.",
		check_clock,
	},
	{
		"version",
		SEVERITY_WARNING,
		"Nodes have different versions of pacemaker.",
		"A node that leaves may not be let in again by the others.",
		check_versions,
	},
	{
		"port",
		SEVERITY_WARNING,
		"A firewall closes a port that live migrations need.",
		"The guest is stopped and started instead of moved.",
		check_ports,
	},
	{
		"ringd",
		SEVERITY_WARNING,
		"ringd does not run where guests on mirrors move live.",
		"Nobody opens the mirror on this node for the move, so the guest is restarted instead.",
		check_ringd,
	},
	{
		"incomplete",
		SEVERITY_ERROR,
		"A check did not finish.",
		"There may be mistakes that were not found.",
		check_complete,
	},
	{
		"load-threshold",
		SEVERITY_NONE,
		"Pacemaker throttles its actions while VMs boot.",
		"On a busy host, Pacemaker starts addresses and VMs one after another.",
		check_load_threshold,
	},
	{
		"transition-delay",
		SEVERITY_NONE,
		"Pacemaker schedules too soon after a node is lost.",
		"Pacemaker then pauses for a second in some failovers.",
		check_transition_delay,
	},
	{
		"resync-rate",
		SEVERITY_NONE,
		"A DRBD resource has the default resync rate.",
		"While its VM uses the disk, a resync slows down to 250 KiB/s, which is a day for 20 GiB.",
		check_resync_rate,
	},
	{
		"native-io",
		SEVERITY_NONE,
		"A VM uses Linux native AIO on DRBD.",
		"While DRBD suspends I/O during a fencing, qemu's main loop blocks, and not only the disk.",
		check_native_io,
	},
	{ 0 },
};

/* True if a list that is separated by commas or spaces contains the name. */
static bool is_listed(const char *list, const char *name)
{
	while (*(list += strspn(list, ", "))) {
		size_t length = strcspn(list, ", ");

		if (length == strlen(name) && strncmp(list, name, length) == 0)
			return true;
		list += length;
	}
	return false;
}

const char *doctor_unknown(const char *list)
{
	static char word[64];

	while (*(list += strspn(list, ", "))) {
		size_t length = strcspn(list, ", ");
		const struct doctor_check *check = doctor_checks;

		snprintf(word, sizeof(word), "%.*s", (int)length, list);
		while (check->name && strcmp(check->name, word) != 0)
			check++;
		if (!check->name)
			return word;
		list += length;
	}
	return NULL;
}

void doctor_run(struct doctor *doctor, const char *skip)
{
	for (const struct doctor_check *check = doctor_checks; check->name; check++) {
		doctor->check = check;
		if (!is_listed(skip, check->name))
			check->run(doctor);
	}
}
