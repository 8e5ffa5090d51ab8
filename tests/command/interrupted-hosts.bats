#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: a call for each step of a plan; relevo-join interrupts a join at four of them
# interrupted-hosts: relevo join and leave are killed at each step. All nodes tell a command that is running
# from one that was interrupted, or whose host is dead.
load ../support/node.bash
load ../support/bare.bash
load ../support/interrupt.bash

# shellcheck disable=SC2034 # node.bash and bare.bash read them
LAB_SECONDS=400 SLOW_HOSTS=1
NETWORK=10.193.0
DEVICE='fence_lab socket=/run/lab/power.sock'
DEVICES="a: $DEVICE; b: $DEVICE; c: $DEVICE"

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name interrupted --network $NETWORK --no-cluster --ssh up
	for node in a b c; do
		make_bare $node
	done
}

teardown_file() {
	lab down
}

# Any test can be run alone.
setup() {
	require_lab
	[ "$BATS_TEST_DESCRIPTION" = 'a new cluster' ] || lab run a test -e /etc/corosync/authkey ||
		lab run a relevo join b --vote=c --fence="$DEVICES" --yes --timeout=60s
}

has_no_problems() { # NODE...
	local node
	for node; do
		lab run "$node" relevo status --timeout=60s >"$STATE/status" || return
	done
}

status_has() { # NODE CODE WORDS
	run lab run "$1" relevo status --timeout=60s
	# shellcheck disable=SC2154 # bats' run sets them
	[[ $status = "$2" && $output = *"$3"* ]]
}

daemons() {
	lab run a pgrep -x 'corosync|pacemakerd' | xargs
}

# Starts a command on a node, and holds it in its step that only flushes /etc.
hold_command() { # NODE WORDS
	# shellcheck disable=SC2016 # for the node's shell
	lab run "$1" sh -ec 'mkdir -p /run/hold; rm -f /run/hold/reached
		printf "#!/bin/sh\ncase \$* in *system?/etc) touch /run/hold/reached; exec sleep 300 ;; esac\n" >/run/hold/sync
		chmod 755 /run/hold/sync'
	lab run "$1" sh -c "PATH=/run/hold:\$PATH setsid -f relevo $2 --yes >/var/log/held 2>&1" </dev/null 3>&-
	until_true 30 lab run "$1" test -e /run/hold/reached || fail "$(lab run "$1" cat /var/log/held)"
}

@test "a new cluster" {
	NEW_CLUSTER=1 AS_TYPED=1 interrupt_each_step "join b --vote=c --fence='$DEVICES'" 2
	until_true 30 has_no_problems a b c || fail "$(<"$STATE/status")"
	[ "$(lab run b cibadmin --query --scope resources | grep -c '<primitive')" = 3 ]
	for node in a b c; do
		[ "$(lab run $node grep -c ring0_addr /etc/corosync/corosync.conf)" = 3 ]
		[ -z "$(lab run $node sort /etc/hosts | uniq -d)" ]
	done
}

@test "other timeouts" {
	local before
	before=$(daemons)
	interrupt_each_step 'join b --network=lan' 2
	[ "$(lab run c crm_attribute --query --quiet --name relevo-network)" = lan ]
	for node in a b c; do
		[ "$(lab run $node corosync-cmapctl -g totem.token)" = 'totem.token (u32) = 1000' ]
	done
	[ "$(daemons)" = "$before" ]
	until_true 30 has_no_problems a b c || fail "$(<"$STATE/status")"
}

@test "a running command is no problem, however long it takes, and changes the CIB no further" {
	local version renewed
	hold_command a 'join b'
	lab wait-idle
	version=$(lab run c cibadmin --query --xpath /cib --no-children)
	renewed=$(lab run c attrd_updater --query --node a --name relevo-running-host.b.join-0)
	for node in a c; do
		status_has $node 0 'relevo join has been running on a' || fail "$output"
	done
	until_true 10 lab run c sh -c "[ \"\$(attrd_updater --query --node a --name relevo-running-host.b.join-0)\" != '$renewed' ]"
	[ "$(lab run c cibadmin --query --xpath /cib --no-children)" = "$version" ]
	lab run a kill_and_wait -INT -x relevo
	for node in a c; do
		until_true 3 status_has $node 1 'relevo join has not finished' || fail "$output"
	done
	lab run a relevo join b --yes
	until_true 30 has_no_problems c
}

@test "a join ends an interrupted one only if it does as much" {
	lab run a rm -rf /run/interrupt-step
	run -137 lab run a "$TESTS/fakes/interrupt-step" KILL "relevo join b --fence='b: $DEVICE passwd=s3cret' --yes"
	lab run a relevo join b --network=lan --yes
	[ "$(unfinished_command)" = 'relevo join b --fence=DEVICES' ]
	run -1 lab run c sh -c 'cibadmin --query | grep s3cret'
	lab run a relevo join b --fence="b: $DEVICE" --yes
	is_finished
}

@test "a host leaves" {
	local before
	before=$(daemons)
	interrupt_each_step 'leave c' 2
	run -1 lab run b sh -c 'crm_node --list | grep -w c || cibadmin --query --scope configuration | grep fence-c'
	[ "$(lab run b crm_attribute --query --quiet --name no-quorum-policy)" = stop ]
	[ "$(daemons)" = "$before" ]
}

@test "a leave whose host is gone already does not end the drain of another one" {
	lab run a crm_attribute --set-name relevo-unfinished-host.c --name relevo-unfinished-host.c \
		--update '1 host=a subject=c word=leave word=c'
	lab run a cibadmin --create --scope resources --xml-text '<primitive id="job" class="ocf" provider="pacemaker" type="Dummy"/>'
	lab run a cibadmin --create --scope constraints --xml-text '<rsc_location id="job-home" rsc="job" node="b" score="INFINITY"/>'
	lab wait-idle
	lab run a cibadmin --modify --xml-text '<rsc_location id="job-home" score="100"/>'
	lab run a relevo drain b --yes --timeout=60s
	run -2 lab run a relevo leave c --yes
	[[ $output = *"'b' is drained"* ]] || fail "$output"
	lab run a relevo drain b --end --yes --timeout=60s
	lab run a relevo leave c --yes
	is_finished
}

@test "qnetd joins and leaves" {
	interrupt_each_step 'join b --vote=qnetd:c' 2
	lab run b corosync-quorumtool -s | grep '^Total votes: *3$'
	interrupt_each_step 'leave c' 2
	lab run b corosync-quorumtool -s | grep '^Total votes: *2$'
	run -0 lab run b cibadmin --query --scope crm_config
	[[ $output = *'"no-quorum-policy" value="stop"'* && $output != *relevo-leave* ]] || fail "$output"
}

@test "the survivor shows the command of a dead host" {
	hold_command b 'join a'
	lab kill b
	until_true 30 status_has a 1 'relevo join has not finished: it began on b' || fail "$output"
}
