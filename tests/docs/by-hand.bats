#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: ten minutes and more, most of it a host that boots, waits for its DC, or encrypts a guest's memory
# by-hand: docs/manual-setup.md, active/active with an encrypted link (by-hand.bash).
NETWORK=10.129.0
EXAMPLE=active-active
SECOND=3 LEFT_OUT=24 # guests: the lab has g1 and this one
ADDRESS=101 RING="a b c"
load ../support/by-hand.bash

setup_file() {
	set_up byhand
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

@test "each step of the page has a check; what is left out here is as much as this knows of" {
	run -0 steps
	[ "$(grep '^check' <<<"$output" | cut -f2 | sort -u | xargs)" = "1 2 3 4 5 6 7 8 link passive" ]
	[ "$(cut -f4 <<<"$output" | grep -cE "$SKIPPED")" = 13 ]
}

@test "packages" {
	step 1
}

@test "the ring" {
	step 2
}

@test "mirrors: what they send can be read on the link" {
	step 3
	run -0 --separate-stderr readable write_known
	[ "$output" = known ] || fail "read: $output"
}

@test "an encrypted link, and the mirrors on it: nothing can be read" {
	step link
	step 3
	run -0 --separate-stderr readable write_known
	[ -z "$output" ] || fail "read: $output"
}

@test "a mirror takes another secret while it runs, and keeps its connection" {
	do_line "a b" "drbdadm up r1"
	check_line a "drbdadm cstate r1" only Connected
	do_line "a b" "dmesg --clear; sed -i 's/shared-secret [^;]*/shared-secret another/' /etc/drbd.d/relevo.res; drbdadm adjust r1"
	do_line "a b" "drbdsetup show r1 | grep -q another && ! dmesg | grep 'drbd r1: conn('"
	do_line "a b" "drbdadm down r1"
}

@test "guests, balancer, ringd" {
	step 4
	make_guests a
	make_guests b
}

@test "libvirt between the sites" {
	step 5
}

@test "fencing" {
	step 6
}

@test "all of it" {
	step 7
	until_true 90 boot_of g1
	until_true 90 boot_of g3
}

@test "drained, and taken back: live both ways, and nothing can be read on the link" {
	boots=$(boot_of g1; boot_of g3)
	run -0 --separate-stderr readable step 8 "fence_ipmi "
	[ -z "$output" ] || fail "read: $output"
	same_boots "$boots" g1 g3
}

move_g1() { # NODE
	do_line c "crm resource move g1 $1" || return
	check_line c "crm_resource --locate --resource g1" says "running on: $1" || return
	do_line c "crm resource clear g1"
}

@test "without its address in qemu.conf a guest's memory can be read" {
	do_line b "sed -i '/^migration_/d' /etc/libvirt/qemu.conf"
	start_libvirtd b
	run -0 --separate-stderr readable move_g1 b
	[[ $output == Linux* ]] || fail "read: $output"
	move_g1 a
}

writes_on() { # GUEST RECORD
	local record
	record=$(record_of "$1") && ((record > $2))
}

# The number of a guest's last record on its disk.
record_of() { # GUEST
	lab run client curl -sfm 5 "http://$NETWORK.15${1#g}/stamp" | cut -d' ' -f2
}

@test "the tunnel fails, and the ring does not: the guests write on, and nobody is fenced" {
	boots=$(boot_of g1; boot_of g3)
	fenced=$(lab run c stonith_admin --history '*')
	lab run b wg-quick down wg0
	until_true 60 on a "drbdadm cstate all | grep -v Connected"
	for guest in g1 g3; do
		until_true 60 writes_on $guest "$(record_of $guest)"
	done
	start_tunnel b
	check_line a "drbdadm dstate all | uniq" only UpToDate/UpToDate
	same_boots "$boots" g1 g3
	[ "$(lab run c stonith_admin --history '*')" = "$fenced" ]
}

@test "a power cut" {
	boots=$(boot_of g1; boot_of g3)
	step 8 "" "fence_ipmi "
	until_true 90 boot_of g1
	until_true 90 boot_of g3
	[ "$(boot_of g1)" != "${boots%%$'\n'*}" ]
	[ "$(boot_of g3)" = "${boots##*$'\n'}" ]
}
