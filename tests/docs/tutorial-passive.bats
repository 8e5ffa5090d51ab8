#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: what tutorial has not: qnetd, and hosts that leave
# tutorial-passive: docs/reference-systems.md, from bare hosts to active/passive with qnetd (tutorial.bash). A host dies
# and is replaced, loses its disks, and leaves; one of another name takes its place.
NETWORK=10.129.6
BMCS="--bmc=a:$NETWORK.21,b:$NETWORK.22 --bmc-password-file=/etc/bmc"
EXAMPLE=active-passive
load ../support/tutorial.bash
PAGE=$TESTS/../docs/reference-systems.md

setup_file() {
	set_up twentyp
}

teardown_file() {
	lab down
}

relevo() { # WORDS, on b
	lab run b relevo "$@" --timeout=60s </dev/null
}

# The guest has not booted, and what it writes now is on both halves.
is_mirrored() { # BOOT
	check_line b "drbdadm dstate all | uniq" only UpToDate/UpToDate
	until_true 30 has_record a g1 "$(stamp_of g1)"
	same_boots "$1" g1
}

is_down() {
	! lab run b drbdsetup status g1 </dev/null >/dev/null 2>&1
}

set_role() { # RESOURCE Started|Stopped
	lab run b crm_resource --resource "$1" --meta --set-parameter target-role --parameter-value "$2" </dev/null
}

# The mirror is brought up as after a boot, and has what the guest had written.
starts_alone() { # RECORD
	set_role g1-mirrors Stopped
	until_true 90 is_down
	has_record b g1 "$1"
	set_role g1-mirrors Started
	set_role g1 Started
	until_true 120 boot_of g1
}

@test "the page has at most three lines from the packages to the example" {
	run -0 steps
	[ "$(grep -c '^do	passive	' <<<"$output")" -le 3 ]
}

@test "two sites and qnetd, a guest, and an address before it" {
	step passive
}

@test "the site of the guest dies, its disk is empty, and one line brings it back while the guest writes" {
	check_line a "drbdadm dstate all | uniq" only UpToDate/UpToDate
	last=$(stamp_of g1)
	lose a
	boot=$(until_true 180 boot_of g1)
	has_record b g1 "$last"
	replace a
	run relevo join a --yes
	[[ $status = 0 && $output == *"these belong on a: "*g1*"relevo move --home"* ]] || fail "$output"
	is_mirrored "$boot"
}

@test "a host in the cluster gets the disks that it lacks, and keeps those that hold something" {
	boot=$(boot_of g1)
	on a "drbdadm detach g1"
	run -0 relevo join a --print
	[[ $output != *create-md* ]] || fail "$output"
	on a "blkdiscard --zeroout /dev/vg/g1; lvremove --quiet --yes vg"
	run -0 relevo join a --yes
	[[ $output == *"a is in the cluster"*"1 DRBD resource (84 MiB with metadata), synchronised from b"* ]] || fail "$output"
	is_mirrored "$boot"
}

@test "a host with half of a mirror leaves, though the call is killed; the other half serves and starts alone" {
	boot=$(boot_of g1) secret=$(on b "grep shared-secret /etc/drbd.d/g1.res")
	on b "relevo leave a --yes --timeout=60s 2>/var/log/said &
		until grep -qE 'removing its DRBD replicas|nothing was|incomplete;' /var/log/said; do sleep 0.1; done; kill -KILL \$!; cat /var/log/said"
	relevo leave a --yes
	run -1 on b "{ cibadmin --query --scope configuration; cat /etc/corosync/corosync.conf /etc/drbd.d/g1.res
		drbdsetup show; crm_node --list; ls /etc/relevo; } | grep -v '<!--#' | grep -E '[\" -]a([\" ]|\$)|$NETWORK\.1\b|drbd-fence-by'"
	[ "$(on b "grep shared-secret /etc/drbd.d/g1.res")" != "$secret" ]
	same_boots "$boot" g1
	starts_alone "$(stamp_of g1)"
	run relevo doctor
	[[ $output == *"'g1' has no second replica"*"relevo join HOST"* ]] || fail "$output"
}

@test "a host of another name gets that half, once its old disks are named" {
	boot=$(boot_of g1)
	on a "hostname d; sed -i '/ a\$/d' /etc/hosts"
	on b "sed -i '/ a\$/d' /etc/hosts; echo $NETWORK.1 d >>/etc/hosts"
	words=(join d --vote=qnetd:c "--bmc=d:$NETWORK.21" --bmc-password-file=/etc/bmc --yes)
	run -2 relevo "${words[@]}"
	[[ $output == *"on 'd' is not empty"*"--overwrite="* ]] || fail "$output"
	relevo "${words[@]}" --overwrite=/dev/vg/g1,/dev/vg/g1.md
	is_mirrored "$boot"
	check_line b "corosync-quorumtool -s" says "Flags: Quorate Qdevice"
}

@test "a host that died leaves a mirror that nobody uses, unless it had the newest data" {
	last=$(stamp_of g1)
	set_role g1 Stopped
	check_line b "drbdadm role g1" only Secondary/Secondary
	lose a
	check_line b "crm_mon -1" says "OFFLINE: [ d ]"
	check_line b "drbdadm dstate g1" only UpToDate/DUnknown
	id=drbd-fence-by-handler-g1-g1-mirrors
	lab run b cibadmin --create --scope constraints --xml-text "<rsc_location id='$id' rsc='g1-mirrors'>
		<rule id='r' role='Promoted' score='-INFINITY'><expression id='e' attribute='#uname' operation='ne' value='d'/>
		</rule></rsc_location>"
	run -2 relevo leave d --yes --is-wiped
	[[ $output == *"the newest data of DRBD resource 'g1' is on 'd'"* ]] || fail "$output"
	lab run b cibadmin --delete --xpath "//rsc_location[@id='$id']"
	lab run b /usr/lib/drbd/mirror-fence-peer --accept g1 # a monitor may have seen the constraint
	until_true 30 lab run b sh -c 'crm_mon -1A | grep -c unverified | grep -qx 0'
	relevo leave d --yes --is-wiped
	starts_alone "$last"
}
