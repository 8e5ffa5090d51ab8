// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_checks: the table of all checks, in the order in which their findings should be fixed. */
#include "verbs/doctor/doctor_checks.h"

#include "cli/common.h"
#include "verbs/doctor/doctor_certificates.h"
#include "verbs/doctor/doctor_drbd.h"
#include "verbs/doctor/doctor_fencing.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_guests.h"
#include "verbs/doctor/doctor_hypervisor.h"
#include "verbs/doctor/doctor_mirrors.h"
#include "verbs/doctor/doctor_node.h"
#include "verbs/doctor/doctor_placement.h"
#include "verbs/doctor/doctor_protection.h"
#include "verbs/doctor/doctor_qnetd.h"
#include "verbs/doctor/doctor_recovery.h"
#include "verbs/doctor/doctor_shared.h"
#include "verbs/doctor/doctor_speed.h"
#include "verbs/doctor/doctor_storage.h"
#include "verbs/doctor/doctor_watchdog.h"

static void check_complete(struct doctor *doctor)
{
	int count = doctor->facts->failed_checks;

	if (!count)
		return;
	doctor_find(doctor, "%d %s did not finish", count, count == 1 ? "check" : "checks");
	doctor_advise(doctor,
		"the 'not checked' lines below give the reasons; a busy host needs a longer --timeout");
}

const struct doctor_check doctor_checks[] = {
	{
		"fencing-off",
		SEVERITY_ERROR,
		"Fencing is off.",
		"A lost node may still run its guests and write to its disks when they start at the "
		"other site.",
		.run = check_fencing_off,
	},
	{
		"fence-device",
		SEVERITY_ERROR,
		"A node cannot be fenced.",
		"When that node is lost, the cluster waits for an administrator to confirm that "
		"it is off, and starts nothing.",
		.run = check_fence_device,
	},
	{
		"fence-level",
		SEVERITY_WARNING,
		"A fencing level names a device that does not exist.",
		"Pacemaker skips that level, so the node has one way less to be fenced.",
		.run = check_fence_level,
	},
	{
		"fence-target",
		SEVERITY_WARNING,
		"A fence device may run on its own target node.",
		"There it does not prove that the other nodes reach the device, and it is lost with "
		"the node.",
		.run = check_fence_target,
	},
	{
		"fence-race",
		SEVERITY_WARNING,
		"Two nodes have no quorum node or device, and no fencing delay that decides a fence race.",
		"When the nodes lose contact, each fences the other, and both are off.",
		.run = check_fence_race,
	},
	{
		"quorum-vote",
		SEVERITY_ERROR,
		"A node has no vote from the quorum device.",
		"When its peer is lost, it has no quorum: it cannot fence, and stops its services.",
		.run = check_device_vote,
	},
	{
		"quorum-host",
		SEVERITY_WARNING,
		"A node uses another qnetd than corosync.conf names.",
		"Two qnetd hosts can give quorum to both sides of a network cut, and a VM can then run twice.",
		.run = check_same_qnetd,
	},
	{
		"fence-test",
		SEVERITY_NOTICE,
		"A node was never fenced since the cluster started.",
		"A wrong password or an unreachable BMC is only discovered during a real failure.",
		.run = check_fence_test,
	},
	{
		"watchdog",
		SEVERITY_ERROR,
		"The cluster does not wait until sbd's watchdog has reset a lost node.",
		"The lost node's guests start elsewhere while they still run there.",
		.run = check_watchdog,
	},
	{
		"watchdog-idle",
		SEVERITY_ERROR,
		"The cluster relies on an sbd that would not reset this node.",
		"If the node hangs, its guests start elsewhere while they still run here.",
		.run = check_watchdog_idle,
	},
	{
		"watchdog-policy",
		SEVERITY_ERROR,
		"With watchdog fencing, a node that loses quorum does not reset itself at once.",
		"sbd learns of the lost quorum only after an election, which can outlast the wait.",
		.run = check_watchdog_policy,
	},
	{
		"watchdog-reset",
		SEVERITY_ERROR,
		"The quorum settings make sbd reset healthy hosts.",
		"sbd stops feeding the watchdog when it distrusts or loses quorum, also on the host that "
		"should take over.",
		.run = check_watchdog_reset,
	},
	{
		"watchdog-level",
		SEVERITY_WARNING,
		"The fencing of a lost site does not reach the watchdog.",
		"Its VMs do not start until an administrator confirms that the site is off.",
		.run = check_watchdog_level,
	},
	{
		"watchdog-margin",
		SEVERITY_WARNING,
		"Watchdog fencing has too little margin.",
		"Load, a quick reboot or a short outage of qnetd can take a healthy host out of the cluster.",
		.run = check_watchdog_margin,
	},
	{
		"watchdog-network",
		SEVERITY_WARNING,
		"An ordinary network fault can take the cluster down.",
		"Links pause, flap, or fail between two of three places. relevo join converts the "
		"cluster while the VMs run; add --network=lan to keep short timeouts.",
		.run = check_watchdog_network,
	},
	{
		"softdog",
		SEVERITY_NOTICE,
		"Watchdog fencing relies on a timer of the kernel.",
		"A kernel that hangs is not reset. The data is safe, but if the host resumes, it "
		"may still use a virtual IP that has moved.",
		.run = check_softdog,
	},
	{
		"sbd",
		SEVERITY_ERROR,
		"sbd does not run on a node that is fenced by it.",
		"Nothing reads the node's poison pill or feeds its watchdog, so the node keeps running after it "
		"counts as fenced.",
		.run = check_sbd,
	},
	{
		"pill-time",
		SEVERITY_ERROR,
		"Fencing times out before a poison pill takes effect.",
		"Each fencing by sbd's disks counts as failed, and no service starts elsewhere.",
		.run = check_pill_time,
	},
	{
		"quorum-policy",
		SEVERITY_ERROR,
		"The loss of quorum is ignored.",
		"Each partition of a split cluster runs all services.",
		.run = check_quorum_policy,
	},
	{
		"maintenance",
		SEVERITY_WARNING,
		"The cluster is in maintenance.",
		"Pacemaker does not start, move or monitor resources.",
		.run = check_maintenance,
	},
	{
		"unsaved",
		SEVERITY_ERROR,
		"Pacemaker no longer saves its configuration.",
		"Pacemaker disables CIB writes once its disk has been full. After a power cut at both sites the "
		"cluster starts with an old configuration.",
		.run = check_saved,
	},
	{
		"migration-threshold",
		SEVERITY_WARNING,
		"migration-threshold without failure-timeout.",
		"Failures never expire, so one more can ban the resource from the node although the "
		"others were months ago.",
		.run = check_migration_threshold,
	},
	{
		"start-failure",
		SEVERITY_WARNING,
		"Nothing clears a failed start.",
		"One failed start bans the resource from the node until crm_resource --cleanup is run, so "
		"the next failover has no target.",
		.run = check_start_failure,
	},
	{
		"failure-timeout",
		SEVERITY_WARNING,
		"failure-timeout is too short for the timeouts of the actions.",
		"A failure can expire before Pacemaker acts on it. Slow starts are then repeated without "
		"end, and after a failed migration the VM is not monitored and may be started twice.",
		.run = check_failure_timeout,
	},
	{
		"left-move",
		SEVERITY_WARNING,
		"A constraint from a manual move is still in force.",
		"The resource stays away from a node, or goes back to one as soon as it is up.",
		.run = check_left_move,
	},
	{
		"left-restore",
		SEVERITY_WARNING,
		"A restore keeps a VM from starting.",
		"This is expected while it runs. If its host has failed, the disks may be partly overwritten.",
		.run = check_left_restore,
	},
	{
		"snapshot",
		SEVERITY_WARNING,
		"This host lacks a VM's snapshot.",
		"The VM cannot be rolled back here, and not at all while its other host is down.",
		.each_guest = check_snapshots,
	},
	{
		"guest-stop",
		SEVERITY_ERROR,
		"The stop timeout is shorter than the guest's shutdown.",
		"The guest is forcibly powered off whenever it is moved or its node is drained.",
		.run = check_guest_stop,
	},
	{
		"timeout",
		SEVERITY_WARNING,
		"An operation's timeout is shorter than its agent advises.",
		"A slow but healthy action counts as failed, and the resource is restarted or moved.",
		.run = check_timeouts,
	},
	{
		"utilization",
		SEVERITY_ERROR,
		"A node lacks a capacity that its VMs need under the placement-strategy.",
		"Pacemaker counts a missing capacity as 0, and starts none of these VMs there.",
		.run = check_utilization,
	},
	{
		"allow-list",
		SEVERITY_ERROR,
		"A VM without an allow list may run on a host that lacks its definition.",
		"A failover or a drain may choose that host, where the VM cannot start.",
		.run = check_allow_lists,
	},
	{
		"pool-hosts",
		SEVERITY_WARNING,
		"A VM of a pool may not run on a host of its zone.",
		"After a failure or in a drain, the VM may find no room although that host has some.",
		.run = check_pool_hosts,
	},
	{
		"replica-site",
		SEVERITY_WARNING,
		"Both replicas of a VM are at one site.",
		"If that site is lost, so are the VM and its data.",
		.run = check_replica_sites,
	},
	{
		"guest-file",
		SEVERITY_ERROR,
		"A guest's definition is missing on this node, or wrong.",
		"The guest cannot start here.",
		.each_guest = check_guest_file,
	},
	{
		"guest-copies",
		SEVERITY_ERROR,
		"A guest's definition is not the same on all nodes.",
		"After a failover the guest has other devices, or an old size.",
		.run = check_guest_copies,
	},
	{
		"service-file",
		SEVERITY_ERROR,
		"The HAProxy file of a service is missing, or is not the same on all of its hosts.",
		"After a failover the service does not start, or has other backends.",
		.run = check_service_files,
	},
	{
		"service-certificate",
		SEVERITY_ERROR,
		"The certificate of a service is missing, is not valid, or expires soon.",
		"The balancer counts as healthy, but clients refuse it. Without the file it cannot start again.",
		.run = check_service_certificates,
	},
	{
		"hypervisor",
		SEVERITY_ERROR,
		"This node does not run the hypervisor of a VM that may run here.",
		"The VM cannot start here, so a failover to this node fails.",
		.run = check_hypervisor,
	},
	{
		"io-uring",
		SEVERITY_ERROR,
		"A VM uses io_uring, which its host does not provide.",
		"QEMU cannot open the disk, so the VM does not fail over to this host.",
		.each_guest = check_io_uring,
	},
	{
		"xendomains",
		SEVERITY_WARNING,
		"Xen's service xendomains saves VMs at a shutdown.",
		"After a shutdown in maintenance mode, it restores a VM that may run on another node by then.",
		.run = check_xendomains,
	},
	{
		"guest-needs",
		SEVERITY_ERROR,
		"This node lacks a bridge, a network, a file or a program that a VM needs.",
		"The cluster still counts on this node, so a migration or a failover to it fails.",
		.run = check_guest_needs,
	},
	{
		"shared-storage",
		SEVERITY_ERROR,
		"This node does not reach a VM's shared storage, or cannot activate it.",
		"The cluster still counts on this node, so a migration to it restarts the VM, and a "
		"failover to it may fail.",
		.run = check_shared_storage,
	},
	{
		"shared-mount",
		SEVERITY_WARNING,
		"A shared directory does not support failover, locking or live migration, or is a soft mount.",
		"The VMs run, so this only shows when a host or the server fails, or a host is drained.",
		.run = check_shared_mounts,
	},
	{
		"guest-disk",
		SEVERITY_ERROR,
		"A guest's disk is not replicated by DRBD.",
		"At the other site the guest has no such disk, or an old one.",
		.each_disk = check_guest_disks,
	},
	{
		"disk-below",
		SEVERITY_ERROR,
		"A guest writes to the backing device of a DRBD resource.",
		"DRBD does not see what the guest writes, and the other site never gets it.",
		.each_disk = check_disk_below,
	},
	{
		"guest-twin",
		SEVERITY_ERROR,
		"Two guests have one UUID, disk or MAC address.",
		"libvirt refuses the second guest on a node, and two guests on one disk or address "
		"destroy each other's data.",
		.run = check_guest_twins,
	},
	{
		"guest-firmware",
		SEVERITY_ERROR,
		"A VM's UEFI variables or TPM exist on one host only.",
		"After a failover its boot entries are missing, and a new TPM does not unlock a disk that "
		"BitLocker or LUKS has encrypted.",
		.each_guest = check_guest_firmware,
	},
	{
		"disk-order",
		SEVERITY_ERROR,
		"A VM has several disks, and one is replicated asynchronously.",
		"After a failover the disks are of different ages, so a database can be ahead of its log.",
		.each_guest = check_disk_order,
	},
	{
		"guest-cpu",
		SEVERITY_NOTICE,
		"A VM has the CPU model qemu64.",
		"It lacks SSE4.2, AES-NI and AVX, so the VM is slow, and RHEL 9 and later do not boot.",
		.each_guest = check_guest_cpu,
	},
	{
		"disk-mode",
		SEVERITY_WARNING,
		"All users of the host can read a VM's disk image.",
		"It has all of the VM's data, including its keys and passwords.",
		.each_disk = check_disk_mode,
	},
	{
		"autostart",
		SEVERITY_WARNING,
		"A guest of the cluster is also started when the node boots.",
		"After a power cut it may run on two nodes at once, or on one where the cluster does not "
		"want it.",
		.each_guest = check_autostart,
	},
	{
		"agent",
		SEVERITY_ERROR,
		"An agent does not accept its resource's parameters on this node.",
		"The resource cannot start here.",
		.run = check_agents,
	},
	{
		"mirror-resource",
		SEVERITY_ERROR,
		"The cluster does not start a DRBD resource that a guest needs.",
		"The guest cannot start unless the DRBD resource was brought up manually.",
		.run = check_mirror_resource,
	},
	{
		"mirror-order",
		SEVERITY_ERROR,
		"A guest does not wait for its DRBD resource.",
		"After a failover the guest starts before its disk is there, and fails.",
		.run = check_mirror_order,
	},
	{
		"mirror-colocation",
		SEVERITY_ERROR,
		"A guest may run where its DRBD resource does not.",
		"Pacemaker may choose a node without the guest's data.",
		.run = check_mirror_colocation,
	},
	{
		"foreign-mirror",
		SEVERITY_ERROR,
		"A VM is ordered or colocated with another VM's DRBD resource.",
		"It stops when that DRBD resource does, as when the other VM is removed.",
		.run = check_foreign_mirror,
	},
	{
		"mirror-role",
		SEVERITY_ERROR,
		"A constraint with a promotable DRBD resource does not name the role.",
		"The guest may start on the node where the DRBD resource is secondary, and fails there.",
		.run = check_promoted_role,
	},
	{
		"mirror-clone",
		SEVERITY_ERROR,
		"A DRBD resource is in no clone, or a guest and Pacemaker both promote it, or "
		"neither does.",
		"Services on such a DRBD resource do not start, or have no second replica.",
		.run = check_mirror_clone,
	},
	{
		"live-move",
		SEVERITY_WARNING,
		"allow-migrate is set for a guest whose DRBD resource cannot be dual-primary.",
		"The guest's disk cannot be opened at the other site while it runs here, so each live "
		"migration fails or becomes a restart.",
		.run = check_live_move,
	},
	{
		"only-copy",
		SEVERITY_WARNING,
		"A node has the only UpToDate replica of a DRBD resource.",
		"If the node is rebooted, drained or lost now, the guest stops, even if it runs at the other "
		"site.",
		.run = check_only_copy,
	},
	{
		"left-fence",
		SEVERITY_NOTICE,
		"DRBD's handler keeps a DRBD resource from being promoted, and all nodes are online.",
		"This is expected until the replicas are in sync again. If the constraint stays, the next failover has "
		"no target.",
		.run = check_left_fence,
	},
	{
		"drbd-resource",
		SEVERITY_ERROR,
		"A DRBD resource is not configured on this node.",
		"The DRBD resource cannot start here, nor can its guest.",
		.run = check_drbd_resource,
	},
	{
		"drbd-fencing",
		SEVERITY_ERROR,
		"DRBD has neither a fencing policy nor a quorum.",
		"While the link is cut both sites can become primary, and one side's data is lost "
		"afterwards.",
		.each_mirror = check_drbd_fencing,
	},
	{
		"drbd-quorum",
		SEVERITY_ERROR,
		"A DRBD resource of two hosts needs a quorum.",
		"One host of two has no majority, so the VM freezes when either site fails.",
		.each_mirror = check_drbd_quorum,
	},
	{
		"drbd-handler",
		SEVERITY_ERROR,
		"DRBD's fence-peer handler is missing, or is not relevo's.",
		"DRBD suspends I/O indefinitely, or an outdated replica may be "
		"promoted.",
		.each_mirror = check_drbd_handler,
	},
	{
		"drbd-peer",
		SEVERITY_ERROR,
		"A DRBD peer is floating, or its name is not that of exactly one cluster node.",
		"When the peer is lost, DRBD suspends I/O indefinitely, or the fence-peer handler "
		"judges the wrong node.",
		.each_mirror = check_drbd_peer,
	},
	{
		"drbd-resync-handler",
		SEVERITY_WARNING,
		"DRBD does not tell relevo when a resync begins.",
		"If a short resync is cut off at its very end, a failover can lose the writes that follow it.",
		.each_mirror = check_drbd_resync_handler,
	},
	{
		"drbd-error-policy",
		SEVERITY_WARNING,
		"DRBD continues on a replica that has a disk error, or has lost its sync source.",
		"Acknowledged writes can be lost in the next resync.",
		.each_mirror = check_drbd_error_policy,
	},
	{
		"drbd-risky-option",
		SEVERITY_WARNING,
		"DRBD omits flushes, lets a replica fall behind, or resolves a split brain by itself.",
		"A power failure, a failover or a split brain can lose acknowledged writes.",
		.each_mirror = check_drbd_risky_options,
	},
	{
		"drbd-primaries",
		SEVERITY_WARNING,
		"DRBD always allows two primaries.",
		"One mistaken start is enough for two guests on one disk. The guest's agent allows two "
		"for the time of a live migration.",
		.each_mirror = check_drbd_primaries,
	},
	{
		"drbd-secret",
		SEVERITY_WARNING,
		"DRBD's shared secret has no effect, or is publicly known.",
		"Anyone who can spoof the other node's address can read and change the guests' data.",
		.each_mirror = check_drbd_secret,
	},
	{
		"drbd-connection",
		SEVERITY_ERROR,
		"A DRBD resource has no connection with a node that is online.",
		"New writes are not replicated, and are lost if this site fails.",
		.each_mirror = check_drbd_connection,
	},
	{
		"drbd-generation",
		SEVERITY_ERROR,
		"A replica has the data, but DRBD treats it as a new disk.",
		"After a failover to this replica, the return of its peer causes a split brain.",
		.run = check_drbd_generation,
	},
	{
		"address-link",
		SEVERITY_ERROR,
		"The interface of a virtual IP is missing or down.",
		"The address cannot move to this node, so the services are unreachable here.",
		.run = check_address_link,
	},
	{
		"address-removed",
		SEVERITY_WARNING,
		"The system's network manager removes a virtual IP.",
		"The cluster restarts the address, and with it what depends on it, such as the guests "
		"in its group.",
		.run = check_address_removed,
	},
	{
		"address-left",
		SEVERITY_NOTICE,
		"Connections to a virtual IP are open on a node that it has left.",
		"If that node is restarted, or its service stopped, before they are closed, they "
		"are interrupted. State that outlasts them can keep the address hidden on that node.",
		.run = check_address_left,
	},
	{
		"ring",
		SEVERITY_WARNING,
		"A Corosync link to an online node is down.",
		"The cluster depends on its last link, and another fault is treated as a node failure.",
		.run = check_ring,
	},
	{
		"mtu",
		SEVERITY_WARNING,
		"Large packets do not reach another node.",
		"Small packets do, so the network seems healthy until DRBD or a live migration hangs.",
		.run = check_mtu,
	},
	{
		"encryption",
		SEVERITY_NOTICE,
		"corosync neither signs nor encrypts its messages.",
		"Anyone on the Corosync network can impersonate a node, kill guests and "
		"change the cluster.",
		.run = check_encryption,
	},
	{
		"disk-holder",
		SEVERITY_ERROR,
		"The host has assembled or activated something on the disk of a VM.",
		"DRBD cannot attach its backing disk, or cannot become secondary, and then the host is fenced.",
		.run = check_disk_holders,
	},
	{
		"sector-size",
		SEVERITY_ERROR,
		"The disks of a DRBD resource differ in their sector size.",
		"The host with larger sectors detaches its disk at the first smaller write of the other one.",
		.run = check_sector_size,
	},
	{
		"lvm-filter",
		SEVERITY_WARNING,
		"The host's LVM reads the disks of VMs.",
		"It can take a VM's volume group for the host's, or activate it while the VM uses it.",
		.run = check_lvm_filter,
	},
	{
		"lvm-activation",
		SEVERITY_ERROR,
		"A list in lvm.conf omits a disk of DRBD.",
		"LVM does not activate the disk at the next boot, so its VM has no replica on this host.",
		.run = check_lvm_activation,
	},
	{
		"certificate",
		SEVERITY_ERROR,
		"A certificate of libvirt is not valid, or expires soon.",
		"Then libvirtd does not start, so no VM starts or migrates on that host.",
		.run = check_certificates,
	},
	{
		"clock",
		SEVERITY_WARNING,
		"Clocks are not set, or differ.",
		"Certificates are refused, failures get timestamps in the future, and the logs of "
		"two sites cannot be compared.",
		.run = check_clock,
	},
	{
		"version",
		SEVERITY_WARNING,
		"Nodes have different versions of Pacemaker.",
		"A node that leaves may be unable to rejoin.",
		.run = check_versions,
	},
	{
		"port",
		SEVERITY_WARNING,
		"A firewall closes a port that live migrations need.",
		"The guest is stopped and started instead of moved.",
		.run = check_ports,
	},
	{
		"ringd",
		SEVERITY_WARNING,
		"ringd does not run on a host of guests on DRBD.",
		"Only a constraint, which an older CIB can erase, keeps a guest off a stale replica. "
		"A guest is restarted instead of live-migrated.",
		.run = check_ringd,
	},
	{
		"health-timer",
		SEVERITY_WARNING,
		"A host does not check its health, although the cluster's health checks are on.",
		"Its VMs and addresses stay on it when its uplink or its storage fails.",
		.run = check_health_timer,
	},
	{
		"ups-command",
		SEVERITY_WARNING,
		"The UPS may cut the power during relevo shutdown.",
		"systemd may kill the shutdown after 90 s, or the UPS is switched off while another host still stops its VMs.",
		.run = check_ups_command,
	},
	{
		"incomplete",
		SEVERITY_ERROR,
		"A check did not finish.",
		"There may be mistakes that were not found.",
		.run = check_complete,
	},
	{
		"partial-failures",
		SEVERITY_NONE,
		"The cluster is not set up to recover from partial failures.",
		"A VM or an address can stay dead on a host that has lost its uplink or its storage, or after a guest's panic.",
		.run = check_protection,
	},
	{
		"load-threshold",
		SEVERITY_NONE,
		"Pacemaker throttles its actions while VMs boot.",
		"On a busy host, Pacemaker starts addresses and VMs one after another.",
		.run = check_load_threshold,
	},
	{
		"mirror-influence",
		SEVERITY_NONE,
		"A guest influences where its running DRBD replica is placed.",
		"Pacemaker can restart the only current replica, which then waits for the disk of its peer.",
		.run = check_mirror_influence,
	},
	{
		"migration-limit",
		SEVERITY_NONE,
		"Pacemaker live-migrates many VMs at once.",
		"When a host shuts down, they share the link, and a VM whose migration times out is restarted.",
		.run = check_migration_limit,
	},
	{
		"migration-priority",
		SEVERITY_NONE,
		"A service waits for a live migration that has no priority.",
		"When a host shuts down, that migration may be queued behind those of all VMs.",
		.run = check_migration_priority,
	},
	{
		"transition-delay",
		SEVERITY_NONE,
		"Pacemaker schedules too soon after a node is lost.",
		"Pacemaker then pauses for a second in some failovers.",
		.run = check_transition_delay,
	},
	{
		"resync-rate",
		SEVERITY_NONE,
		"A DRBD resource has the default resync rate.",
		"While its VM uses the disk, a resync slows down to 250 KiB/s, which is a day for 20 GiB.",
		.run = check_resync_rate,
	},
	{
		"native-io",
		SEVERITY_NONE,
		"A VM uses Linux native AIO on DRBD.",
		"While DRBD suspends I/O during a fencing, qemu's main loop blocks, and not only the disk. With an iothread it blocks at the next request for disk statistics.",
		.each_disk = check_native_io,
	},
	{
		"default-io",
		SEVERITY_NONE,
		"A VM on DRBD does not use io_uring, although this host provides it.",
		"Random writes are slower with QEMU's threads.",
		.run = check_default_io,
	},
	{ 0 },
};

const char *doctor_unknown(const char *list)
{
	const struct words *names = words_split_list(list);

	for (int i = 0; i < names->count; i++) {
		const struct doctor_check *check = doctor_checks;

		while (check->name && strcmp(check->name, names->word[i]) != 0)
			check++;
		if (!check->name)
			return names->word[i];
	}
	return NULL;
}

static void run_check(struct doctor *doctor, const struct doctor_check *check)
{
	doctor->check = check;
	if (check->run)
		check->run(doctor);
	for (doctor_each(guest, doctor->facts, guest, guests)) {
		if (check->each_guest)
			check->each_guest(doctor, guest);
		for (doctor_each_disk(disk, guest))
			if (check->each_disk)
				check->each_disk(doctor, guest, disk);
	}
	for (doctor_each(mirror, doctor->facts, mirror, mirrors))
		if (check->each_mirror && mirror->resource)
			check->each_mirror(doctor, mirror);
}

void doctor_run(struct doctor *doctor, const char *skip)
{
	for (const struct doctor_check *check = doctor_checks; check->name; check++)
		if (!words_contain(words_split_list(skip), check->name))
			run_check(doctor, check);
}
