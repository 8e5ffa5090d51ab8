#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: four kernels and a VM
# grow-cluster: a pair grows to four hosts, both replicas of a VM that writes move to the new hosts, and one
# of the first hosts leaves. Each test continues the one before it.
load ../support/drbd.bash
load ../support/bare.bash
load ../support/interrupt.bash

# shellcheck disable=SC2034 # bare.bash reads it
SLOW_HOSTS=1
NETWORK=10.183.4
DEVICE='fence_lab socket=/run/lab/power.sock'

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	"$TESTS/lab/guest" cloud
	lab --name growcluster --network $NETWORK --kind uml --nodes a,b,c,d --plain '' --no-cluster --ssh \
		--disks 1 --disk-mib 200 --volumes --memory-mib 1024 up
	for node in a b c d; do
		make_bare $node
	done
	lab run a sh -c "echo $NETWORK.4 d >>/etc/hosts"
}

teardown_file() {
	lab down
}

setup() {
	[ ! -e "$STATE/failed" ] || skip "not run: it continues a test that has failed"
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] && [ ! -e "$STATE/failed" ] || return 0
	touch "$STATE/failed"
	for node in a b c d; do
		lab run $node sh -c 'uname -n; cat /proc/drbd; dmesg | tail -n 15; crm_mon -1' </dev/null || true
	done
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s
}

# The VM's boot, and the number of the last record that its disk has taken.
stamp() {
	lab run client curl -sfm 5 "http://$NETWORK.151/stamp" | grep .
}

has_advanced() { # STAMP
	local now
	now=$(stamp) && [ "${now% *}" = "${1% *}" ] && [ "${now##* }" -gt "${1##* }" ]
}

# The VM still writes in its first boot, and the host's replica has each of its records.
has_all_records() { # NODE
	local now runs
	until_true 30 has_advanced "$(<"$STATE/first")"
	now=$(stamp)
	until_true 30 has_advanced "$now"
	lab run "$1" dd if=/dev/vg/g1 of=/var/log/stamps bs=1M skip=26 count=6 iflag=direct status=none
	runs=$(python3 "$TESTS/lab/stamps.py" "$STATE/log/$1/stamps")
	[[ $runs =~ ^g1\ ${now% *}\ [01]\ ([0-9]+)$ && ${BASH_REMATCH[1]} -ge ${now##* } ]] || fail "$now, but on $1: $runs"
}

allowed() { # RESOURCE
	lab run a cibadmin --query --xpath "//rsc_location[@id='$1.allowed-hosts']" |
		sed -n 's/.* value="\([^"]*\)".*/\1/p' | sort | xargs
}

volumes() { # NODE: with their tags
	lab run "$1" lvs --noheadings -o lv_name,lv_tags | xargs
}

has_replica() { # NODE
	[ "$(volumes "$1")" = 'g1 g1-vdb g1-vdb.md g1.md' ]
	[ "$(lab run "$1" grep -c 'cs:Connected .* ds:UpToDate/UpToDate' /proc/drbd)" = 2 ]
}

has_nothing() { # NODE
	[ -z "$(volumes "$1")" ]
	[ -z "$(lab run "$1" find /etc/drbd.d /etc/relevo /var/lib/libvirt/images -name 'g1*')" ]
}

# DRBD has never suspended I/O or called its handler, and the cluster has fenced nobody.
was_undisturbed() { # NODE
	run -0 lab run "$1" dmesg
	[[ $output == *'conn( '* && $output != *'susp( 0 -> 1 )'* && $output != *'drbdadm fence-peer'* ]]
	[ "$(lab status | grep -c ' off ')" = 0 ]
}

@test "a pair runs a VM with two DRBD resources" {
	relevo join b --fence="a: $DEVICE; b: $DEVICE"
	relevo add g1 --image="$(realpath "$TESTS/../build/guest/cloud.qcow2")" --size=32M --memory=128M --vcpus=1 \
		--system=linux2016 --address=$NETWORK.151/24 --home=a --no-start
	for node in a b; do
		lab run $node sh -c "$(odd_memory_command g1)"
	done
	lab run a relevo start g1 </dev/null
	until_true 120 stamp
	stamp >"$STATE/first"
	relevo change g1 disk=+8M
	has_replica b
}

@test "two hosts join, and get nothing of the VM" {
	relevo join c d --fence="c: $DEVICE; d: $DEVICE"
	[ "$(allowed g1)" = 'a b' ]
	has_nothing c
}

@test "a move that is killed before the resync keeps the old replica, and the VM away from both" {
	lab run a sh -c 'mkfifo /run/said; relevo change g1 replica=c --yes --timeout=60s 2>/run/said &
		sed "/resynchronising/q" /run/said; kill -KILL $!'
	[ "$(allowed g1), $(allowed g1-mirrors), $(allowed g1-vdb-mirrors)" = 'a, a c, a c' ]
	[[ $(volumes b) == 'g1 relevo.g1:replica.'* ]]
	[ "$(lab run a grep shared-secret /etc/drbd.d/g1.res)" != "$(lab run b grep shared-secret /etc/drbd.d/g1.res)" ]
	until_true 60 is_shown
}

is_shown() {
	[[ $(unfinished_command) == 'relevo change g1 replica=c'* ]]
}

@test "the same command finishes it" {
	relevo change g1 replica=c
	is_finished
	[ "$(allowed g1)" = 'a c' ]
	has_replica c
	has_nothing b
	has_all_records c
	was_undisturbed a
}

@test "the VM migrates to the new replica, and the other one moves away from its home" {
	relevo move g1 c
	has_all_records c
	relevo change g1 replica=d
	[ "$(allowed g1), $(allowed g1-mirrors)" = 'c d, c d' ]
	has_replica d
	has_nothing a
	has_all_records d
	was_undisturbed c
}

@test "one of the first hosts leaves" {
	relevo leave b
	has_replica d
	has_all_records d
}

is_restarted() {
	local now
	now=$(stamp) && [ "${now% *}" != "$(cut -d' ' -f1 "$STATE/first")" ]
}

@test "after a power cut the VM starts on the last replica, with all of its records" {
	local last
	last=$(stamp)
	lab kill c
	until_true 180 is_restarted
	lab run d sh -c "dd if=/dev/vg/g1 bs=1M iflag=direct status=none | tr -d '\\0' | grep -aq 'stamp g1 $last'"
}
