#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: two kernels with watchdogs
# join-sbd: `relevo join --disk` for two hosts in one rack, without BMCs and a third vote. The stock sbd runs
# with the distribution's file and the kernel's softdog; the disk is served by the client.
load ../support/node.bash
load ../support/bare.bash

LAB_SECONDS=400
NETWORK=10.129.8
SLOW_HOSTS=1

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name joinsbd --network $NETWORK --kind uml --nodes a,b --plain '' --no-cluster --ssh --memory 640 up
	lab run client truncate -s 4M /run/disk
	lab run client qemu-storage-daemon --daemonize --nbd-server addr.type=inet,addr.host=0.0.0.0,addr.port=10809,max-connections=0 \
		--blockdev driver=file,node-name=nbd0,filename=/run/disk --export type=nbd,id=e,node-name=nbd0,name=nbd0,writable=on
	make_host a
	make_host b
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

teardown() {
	[ -z "${BATS_TEST_COMPLETED-}" ] || return 0
	echo "${output-}"
	tail -n 8 "$STATE"/log/[ab]/{console,sbd} || true
	grep -ah sbd "$STATE"/log/[ab]/messages | tail -n 30
}

# /dev/nbd0 is the disk of both, /run/own its own.
make_host() { # NODE
	make_bare "$1"
	lab run "$1" truncate -s 4M /run/own
	lab run "$1" python3 - $NETWORK.200 nbd0 <"$TESTS/support/nbd.py"
	until_true 30 lab run "$1" grep -qx 8192 /sys/block/nbd0/size
}

sees() { # WORDS: of the cluster, on a
	lab run a crm_mon -1 | grep -q "$1"
}

@test "a disk that the other host does not see is refused before sbd needs it" {
	run -1 lab run a relevo join b --disk=/run/own --yes --timeout=60s
	[[ $output == *"on b: it has another disk there, or none"* ]] || fail "$output"
	run -1 lab run a grep '^SBD_DEVICE' /etc/default/sbd
}

@test "one command makes the cluster, and each host's sbd reads the disk" {
	run -0 lab run a relevo join b --disk=/dev/nbd0 --yes --timeout=60s
	[[ $output == *"has no hardware watchdog and will use softdog"*"its watchdog resets it if it cannot read the disk"*"a wins"* &&
		$output == *"sbd on a reads the disks"*"sbd on b reads the disks"* ]] || fail "$output"
	[[ $output == *"a has joined"*"b has joined"*"run on 'a': relevo drill cut b --really"* ]] || fail "$output"
	sees 'Online: . a b '
	until_true 30 sees 'fence-disks.*Started'
}

@test "a host whose ring stands still is ended by sbd, and comes back empty with its sbd" {
	lab run b sh -c 'kill -STOP $(pidof corosync)'
	until_true 60 sees 'OFFLINE: . b'
	grep -aqE 'sysrq: (Resetting|Power Off)' "$STATE/log/b/console"
	lab on b
	make_host b
	lab run a relevo join b --yes --timeout=60s
	sees 'Online: . a b '
	lab run a fence_pill -d /dev/nbd0 message b test
}

@test "the doctor has nothing to say" {
	run lab run b relevo doctor --skip=clock,fence-test --timeout=60s
	[[ $output == "No mistakes found."* ]] || fail "$output"
}
