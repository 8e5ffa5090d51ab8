#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three hosts with their own kernels, and the real limits
# minutes: 90
# partial-failures-drbd: faults of the uplink and of the disks below DRBD. g2 replicates over the uplink's network.
# shellcheck disable=SC2154 # partial-failures.bash sets host and cuts
export NETWORK=10.184.2
# shellcheck disable=SC2034 # partial-cluster.bash reads it
declare -gA STORAGE_OF=([g1]=drbd [g2]=drbd-lan)
load ../support/partial-failures.bash

is_in_sync() {
	on a '! grep cs: /proc/drbd | grep -v "cs:Connected .*ds:UpToDate/UpToDate"'
}

both_vms_on_one_host() {
	need_vm g1
	need_vm g2
	until_true 60 is_in_sync
	prepare_vm g1
	place "$host" g2
}

both_vms_leave() { # PATTERN
	begin g1 g2
	cut_uplink "$host"
	is_reported "$host" "$1"
	migrates g1 "$(other "$host")" 60
	is_done_within 60 'migrate_from|start' g2 "$(other "$host")"
	is_back g2
	no_write_is_lost g2
	nobody_is_fenced
}

@test "an uplink loses its carrier: the VMs leave, also one that replicates over that network" {
	both_vms_on_one_host
	on a "drbdadm dump g1 | grep -qF 10.184.3.1:; drbdadm dump g2 | grep -qF $NETWORK.1:"
	both_vms_leave 'eth0|br0'
}

@test "one leg of a bond is dead: it is reported, on one host and on all" {
	need_bond a
	need_bond b
	need_vm g1
	begin g1
	cut_bond_leg a
	is_reported a eth2
	cut_bond_leg b
	within 120 status_names b eth2
	outlasts 60 g1
}

@test "the VMs also leave if the bridge is on a VLAN of a bond" {
	both_vms_on_one_host
	need_bond "$host"
	both_vms_leave 'bond0|br0'
}

@test "all hosts lose their uplinks: nothing is stopped" {
	both_vms_on_one_host
	begin g1 g2
	for node in a b c; do
		cut_uplink $node
	done
	is_reported "$host" 'eth0|bond0|br0'
	outlasts 90 g1 g2
}

@test "the primary's disk fails: the VM migrates to the good replica, and a notification is sent" {
	both_vms_on_one_host
	need_notifications
	begin g1 g2
	fail_storage "$host" g1
	is_reported "$host" g1
	is_done_within 120 migrate_from g1 "$(other "$host")"
	continues g1 20
	is_notified g1
	stays g2
	nobody_is_fenced
}

@test "the disks of all hosts hang: a restart warns of the fencing, and the VM continues afterwards" {
	both_vms_on_one_host
	set_io_timeout g1 40s
	to_repair set_io_timeout g1 180s
	begin g1 g2
	hang_storage a g1
	hang_storage b g1
	is_reported "$host" g1
	run -2 on "$host" 'relevo restart g1 --limit=30s'
	has_line "$host" 'fenc[a-z]*' <<<"$output" || fail "$output"
	outlasts 130 g1 g2
}

@test "the primary's disk hangs: after 180 s the healthy VM migrates, and then the other one fails over" {
	both_vms_on_one_host
	[ "$(on c 'crm_resource --resource g1 --get-parameter io_timeout')" = 180s ]
	begin g1 g2
	hang_storage "$host" g1
	is_reported "$host" g1
	holds_until 175 stays g1
	restarts g1 "$(other "$host")" 240
	[ "$(count_power_cuts)" = "$cuts" ] || has_done migrate_from g2 "$(other "$host")"
	continues g2 20
}

# DRBD does not attach a disk again by itself, so the VM is stopped, and needs the administrator.
@test "the disks of all hosts fail: nobody is fenced, and the VM has its writes after the repair" {
	both_vms_on_one_host
	begin g1 g2
	fail_storage "$(other "$host")" g1
	fail_storage "$host" g1
	is_reported g1
	holds_until 60 nobody_is_fenced
	repair
	on "$host" 'relevo recover g1 --yes --timeout=60s'
	is_back g1
	no_write_is_lost g1
	stays g2
	nobody_is_fenced
}
