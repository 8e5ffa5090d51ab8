#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: a VM that boots several times
# overlay-cluster: no node starts a VM without its writes since an external snapshot of libvirt.
load ../../support/stamped.bash

# shellcheck disable=SC2034 # stamped.bash reads it
GUESTS=(g1)
DISK=/run/lab/disks/data
OVERLAY=/run/lab/disks/overlay

setup_file() {
	start_lab --name overlay
}

# The disk is a linked clone, which always has a backing chain.
write_guests() {
	mkdir -m 777 "$STATE/disks"
	qemu-img create -q -f qcow2 "$STATE/disks/template" 1M
	(cd "$STATE/disks" && qemu-img create -q -f qcow2 -F qcow2 -b template data)
	write_xml g1
	sed -i "s|</devices>|<disk type='file'><driver type='qcow2'/><source file='$DISK'/>\
<target dev='vdb' bus='virtio'/></disk>&|" "$STATE"/log/{a,b}/g1.xml
	cat <<-END
		primitive g1 ocf:relevo:domain \
		  params config=/var/log/g1.xml hypervisor=qemu:///system force_stop=true \
		  op start timeout=60s op stop timeout=60s op monitor interval=2s timeout=20s \
		  meta target-role=Stopped
		location g1-not-on-c g1 resource-discovery=never -inf: c
		location g1-on-a g1 100: a
	END
}

set_monitor() { # true|false
	lab run c cibadmin --modify --xml-text "<op id='g1-monitor-2s' enabled='$1'/>"
	lab wait-idle
}

has_record() {
	resource --meta --get-parameter relevo-overlay 2>&1 | grep -F "'$OVERLAY'"
}

has_no_record() {
	local cib
	cib=$(lab run c cibadmin --query --scope resources) && [[ $cib != *'name="relevo-overlay"'* ]]
}

# The guest's QEMU then writes the byte to its disk.
take_snapshot() { # BYTE
	lab run a virsh snapshot-create-as g1 --disk-only --no-metadata --diskspec vda,snapshot=no \
		--diskspec "vdb,file=$OVERLAY"
	lab run a virsh qemu-monitor-command g1 --hmp \
		"qemu-io -d /machine/peripheral/virtio-disk1/virtio-backend \"write -P $1 0 4k\""
	lab run a virsh qemu-monitor-command g1 --hmp 'qemu-io -d /machine/peripheral/virtio-disk1/virtio-backend flush'
}

disk_has() { # BYTE
	lab run b qemu-io -r -U -c "read -P $1 0 4k" $DISK
}

is_refused() {
	failures | grep 'would lack its last writes.*relevo-overlay'
}

setup() {
	require_lab
	set_role Started
	[ "$(place g1)" = a ]
}

teardown() {
	set_role Stopped
	resource --meta --delete-parameter relevo-overlay
	resource --delete-parameter save_config_on_stop
	resource --delete-parameter snapshot
	resource --set-parameter force_stop --parameter-value true
	resource --cleanup
	set_monitor true
	rm -f "$STATE/disks/overlay"
}

@test "a merge while the VM runs deletes the record, and the VM restarts with its writes" {
	take_snapshot 1
	until_true 20 has_record
	epoch=$(lab run c cibadmin --query | grep -o ' epoch="[0-9]*"')
	lab run a crm_resource --resource g1 --meta --set-parameter relevo-overlay --parameter-value "$(has_record)"
	[ "$(lab run c cibadmin --query | grep -o ' epoch="[0-9]*"')" = "$epoch" ] # as each monitor writes it
	run -1 lab run c relevo status
	[[ $output = *"until its disks match its definition"*"--base PATH"* ]] || fail "$output"
	lab run a virsh blockcommit g1 vdb --active --pivot --delete --base $DISK
	[ ! -e "$STATE/disks/overlay" ]
	until_true 20 has_no_record
	set_role Stopped
	set_role Started
	[ "$(place g1)" = a ]
	disk_has 1
}

@test "a stop that no monitor preceded writes the record, and the advised merge allows the start" {
	set_monitor false
	take_snapshot 2
	set_role Stopped
	has_record
	set_role Started
	is_refused
	run -1 pids g1
	lab run a qemu-img commit -b $DISK $OVERLAY
	resource --meta --delete-parameter relevo-overlay
	resource --cleanup
	until_true 60 only_pid g1
	disk_has 2
}

@test "a stop after a merge deletes the record" {
	take_snapshot 3
	until_true 20 has_record
	set_monitor false
	lab run a virsh blockcommit g1 vdb --active --pivot --base $DISK
	set_role Stopped
	has_no_record
}

@test "a node that has not written the record deletes it" {
	set_monitor false
	resource --meta --set-parameter relevo-overlay --parameter-value '1 of another node'
	lab run a sed -i /^overlay-record=/d /run/relevo/domain-g1
	set_monitor true
	until_true 20 has_no_record
}

@test "the record stays if the base is pulled into the overlay" {
	take_snapshot 6
	until_true 20 has_record
	lab run a virsh blockpull g1 vdb --wait
	set_role Stopped
	has_record
}

@test "a stop records a block copy that no monitor has seen" {
	set_monitor false
	lab run a virsh blockcopy g1 vdb $OVERLAY --pivot --transient-job
	set_role Stopped
	has_record
}

@test "saved memory is resumed with its overlay" {
	set_role Stopped
	resource --delete-parameter force_stop
	resource --set-parameter snapshot --parameter-value /run/lab/disks
	set_role Started
	take_snapshot 7
	set_role Stopped
	has_record
	lab run c relevo start g1 --yes
	lab run a virsh blockcommit g1 vdb --active --pivot --delete --base $DISK
	until_true 20 has_no_record
	disk_has 7
	set_role Stopped
	rm "$STATE"/disks/g1.state*
}

@test "a stop that saves the definition deletes the record" {
	set_role Stopped
	cp "$STATE/log/a/g1.xml" "$BATS_TEST_TMPDIR"
	resource --set-parameter save_config_on_stop --parameter-value true
	set_role Started
	take_snapshot 4
	until_true 20 has_record
	set_role Stopped
	grep -F $OVERLAY "$STATE/log/a/g1.xml"
	cp "$BATS_TEST_TMPDIR/g1.xml" "$STATE/log/a"
	has_no_record
}

@test "after the loss of its host, the other node does not start the VM" {
	take_snapshot 5
	until_true 20 has_record
	lab kill a
	until_true 90 is_refused
	run -1 pids g1
}
