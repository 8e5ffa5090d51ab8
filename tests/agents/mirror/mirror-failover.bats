#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: a failover and a resync of three VMs
# mirror-failover: a failover on real DRBD without ringd, so with constraints. vm2 has two resources. It is ordered
# after a resource that cannot start on b, so it waits for a, which is its home.
REPLICATION=10.141.1
load ../../support/drbd.bash

MIRRORS=(r0 r1 "r2 r3") # of each VM

describe_mirrors() {
	local handler=/usr/lib/drbd/mirror-fence-peer number disks=(a b c d)
	for number in 0 1 2 3; do
		cat <<-END
			resource r$number {
				device /dev/drbd$number;
				disk /dev/vd${disks[number]};
				meta-disk internal;
				disk { fencing resource-and-stonith; }
				net { ping-int 2; ping-timeout 20; timeout 15; connect-int 3; }
				handlers { fence-peer "$handler fence-peer"; unfence-peer "$handler unfence-peer"; }
				on a { address $REPLICATION.1:778$number; }
				on b { address $REPLICATION.2:778$number; }
			}
		END
	done
}

describe_vm() { # NUMBER
	local mirror disks=(a b c d)
	echo "<domain type='qemu'><name>vm$1</name><memory unit='MiB'>16</memory><os><type>hvm</type></os><devices>"
	for mirror in ${MIRRORS[$1]}; do
		echo "<disk type='block'><driver type='raw' cache='none' io='io_uring'/><source dev='/dev/drbd${mirror#r}'/>
			<target dev='vd${disks[${mirror#r}]}' bus='virtio'/></disk>"
	done
	echo "</devices></domain>"
}

describe_cluster() {
	local number mirror
	for number in 0 1 2; do
		echo "primitive vm$number ocf:relevo:domain params config=/var/log/vm$number.xml mirrors=\"${MIRRORS[number]}\"" \
			"op start timeout=240s"
		for mirror in ${MIRRORS[number]}; do
			cat <<-END
				primitive $mirror ocf:relevo:mirror params drbd_resource=$mirror role_by=consumer drbdconf=/var/log/drbd.conf \
				  op start timeout=240s op monitor interval=10s timeout=60s
				clone $mirror-clone $mirror meta clone-max=2 interleave=true
				order vm$number-after-$mirror $mirror-clone vm$number
				colocation vm$number-on-$mirror inf: vm$number $mirror-clone
			END
		done
	done
	cat <<-END
		primitive gate ocf:pacemaker:Dummy params fail_start_on=b
		order in-turn vm0 vm1 gate vm2
		location home /^(vm|gate)/ 50: a
		location not-on-c /./ resource-discovery=never -inf: c
		rsc_defaults resource-stickiness=100
	END
}

all_are_in_sync() {
	[ "$(lab run a grep -c 'cs:Connected.*ds:UpToDate/UpToDate' /proc/drbd)" = 4 ]
}

runs_on() { # NODE VM
	lab run c crm_resource --resource "$2" --locate | grep -q "running on: $1"
}

has_constraints() { # COUNT
	[ "$(lab run c cibadmin --query | grep -c '<rsc_location id="drbd-fence-by-handler')" = "$1" ]
}

setup_file() {
	local node number
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name failover --network 10.141.0 --kind uml --token 3000 --plain c --disks 4 --disk-mib 16 --memory 768 up
	for node in a b; do
		describe_mirrors >"$STATE/log/$node/drbd.conf"
		for number in 0 1 2; do
			describe_vm $number >"$STATE/log/$node/vm$number.xml"
		done
		lab run $node sh -ec 'ln -sf /var/log/drbd.conf /etc/drbd.conf; drbdadm create-md --force all; drbdadm up all' </dev/null
	done
	lab run a sh -ec 'drbdadm wait-connect all; drbdadm new-current-uuid --clear-bitmap all'
	lab wait-online
	describe_cluster >"$STATE/log/a/cluster.crm"
	lab run a crm --force configure load update /var/log/cluster.crm
	until_true 240 runs_on a vm2
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

@test "each VM that starts bars the lost host, and the replicas of one that waits stay as they are" {
	lab run a sh -c 'echo acknowledged | dd of=/dev/drbd3 bs=4096 conv=sync,fsync oflag=direct'
	lab kill a
	until_true 240 runs_on b vm1
	lab run c crm_resource --wait # a start that is pending counts as running
	has_constraints 2
	says b ' 2: cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown'
	says b ' 3: cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown'
	[ "$(lab run b dmesg | grep -c 'fence-peer helper returned 7')" = 2 ]
	until_true 120 lab run c attrd_updater --name mirror-r3-state --node b --query
}

@test "when the host returns, the waiting VM starts with all its writes, and the constraints go" {
	lab on a
	lab run a ln -sf /var/log/drbd.conf /etc/drbd.conf
	until_true 300 eval 'runs_on a vm2 || runs_on b vm2'
	until_true 120 all_are_in_sync
	until_true 120 has_constraints 0
	[ "$(lab run a dd if=/dev/vdd bs=4096 count=1 iflag=direct status=none | tr -d '\0')" = acknowledged ]
}
