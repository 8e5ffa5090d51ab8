#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# quorumd: relevo-quorumd with corosync, qdevice, qnetd and Pacemaker. Without sbd a lost quorum resets
# nothing, so the tests count how often it is lost. watchdog-qnetd has the same with sbd.
load ../support/node.bash

LAB_SECONDS=90
PAUSE=0.4 # each query of the votes costs Corosync several connections
NETWORK=10.125.1
MARK=/var/lib/corosync/relevo-last-node

# corosync-qdevice and corosync-qnetd are restarted, as their units have it.
start_ring() { # NODE
	lab run "$1" sh -c 'LD_PRELOAD=$(find /run/lab/ -maxdepth 1 -name no_spin.so) corosync &&
		mkdir -p /run/corosync-qdevice && setsid -f flock -n /run/qdevice.lock \
		sh -c "while :; do corosync-qdevice -f; sleep 1; done" >>/var/log/qdevice 2>&1' </dev/null
}

start() { # NODE COMMAND [LOG]
	lab run "$1" sh -c "PCMK_logfacility=none setsid -f $2 >>/var/log/${3-$2} 2>&1" </dev/null
}

stop() { # NODE DAEMON
	lab run "$1" kill_and_wait -TERM -x "$2"
}

# One test prolongs a synchronisation, during which Corosync spins. Real-time priority would stall other suites.
setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name quorumd --network $NETWORK --no-cluster --plain a,b,c up
	lab run c mkdir /run/corosync-qnetd
	start c "sh -c 'while :; do corosync-qnetd -f -s off; sleep 0.1; done'" qnetd
	for node in a b; do
		sed "s,192\.0\.2\.,$NETWORK.,; /crypto_/d; s,token: 3000,token: 1000,; /^\tinterface {/,/}/d; /heuristics {/,/}/d; s,tls: required,tls: off,
			s,^\tdevice {,\twait_for_all: 1\n\texpected_votes: 3\n&\n\t\ttimeout: 2000\n\t\tsync_timeout: 4000,
			s,^totem {,system {\n\tsched_rr: no\n}\n&,
			s,to_syslog: yes,to_logfile: yes\n\tlogfile: /var/log/corosync/log," \
			"$EXAMPLES/active-passive/corosync.conf" | lab run $node sh -c 'cat >/etc/corosync/corosync.conf'
		start_ring $node
		start $node relevo-quorumd
		start $node pacemakerd
	done
	until_true 30 lab run a crm_attribute --name dc-deadtime --update 3s
	until_true 60 eval 'lab run a crm_mon -1 | grep -q "Online: . a b "'
}

teardown_file() {
	lab down
}

setup() {
	require_lab has_all_votes
}

has_all_votes() {
	votes a 3 3 Yes && votes b 3 3 Yes
}

votes() { # NODE TOTAL EXPECTED Yes|No
	local told
	told=$(lab run "$1" corosync-quorumtool -s || true)
	grep -q "^Total votes: *$2\$" <<<"$told" && grep -q "^Expected votes: *$3\$" <<<"$told" &&
		grep -q "^Quorate: *$4\$" <<<"$told"
}

losses() { # NODE
	grep -c 'non-primary component' "$STATE/log/$1/corosync/log" || true
}

has_extra_vote() { # NODE
	lab run "$1" test -e $MARK && votes "$1" 3 3 Yes &&
		lab run "$1" corosync-quorumtool -s | grep -qE '^ +[12] +3 .*\(local\)'
}

votes_normally() {
	has_all_votes && [ "$(lab run a corosync-quorumtool -s | grep -cE '^ +[12] +1 +A,V,')" = 2 ]
}

has_members() { # COUNT
	lab run a corosync-quorumtool -s | grep -q "^Nodes: *$1$"
}

# Leaves a as the last host, and b running behind a link that is down.
wait_behind_cut() {
	until_true 60 eval 'lab run a crm_mon -1 | grep -q "Online: . a b "'
	until_true 30 votes_normally
	stop b pacemakerd
	lab lose a,b 100
	until_true 30 has_extra_vote a
	until_true 30 lab run b pgrep -x corosync-qdevic
}

# The link has failed again. a must keep its quorum, and normal voting must return with the link.
survives_second_cut() { # EARLIER LOSSES
	until_true 30 has_members 1
	until_true 30 has_extra_vote a || fail "$(lab run a corosync-quorumtool -s)"
	votes b '[12]' '[345]' No
	lab lose a,b 0
	start b pacemakerd
	until_true 30 votes_normally
	[ "$(losses a)" = "$1" ]
}

@test "a host that is lost and not fenced gives the other no extra vote" {
	until_true 30 votes a 3 3 Yes
	lab cut b
	until_true 30 votes a 2 3 Yes
	until_true 30 eval 'lab run a crm_mon -1 | grep -q "b: UNCLEAN"'
	lab cut c
	until_true 30 votes a 1 3 No
	lab run a test ! -e $MARK
	lab heal c
	lab heal b
	until_true 60 votes a 3 3 Yes
	until_true 60 eval 'lab run a crm_mon -1 | grep -q "Online: . a b "'
}

# bats test_tags=command
@test "while one host is shut down, the other keeps quorum without qnetd, and without the daemon" {
	before=$(losses a)
	stop b pacemakerd
	stop b corosync
	until_true 30 has_extra_vote a
	lab run a corosync-cfgtool -R
	until_true 30 eval '[ "$(grep -c "taking an extra vote" "$STATE/log/a/messages")" = 2 ]'
	until_true 30 has_extra_vote a
	lab run a kill_and_wait -KILL -x relevo-quorumd
	lab cut c
	until_true 30 eval 'lab run a corosync-quorumtool -s | grep -q "NV.*(local)"'
	votes a 3 3 Yes
	run lab run a relevo status
	[[ $output == *"has no vote from the quorum device"* ]] || fail "$output"
	[ "$(losses a)" = "$before" ]
}

@test "the host that was shut down gets no quorum from qnetd while the last one is cut off" {
	lab cut a
	lab heal c
	start_ring b
	until_true 30 eval 'lab run b corosync-quorumtool -s | grep -q "A,V,.*(local)"'
	votes b 2 3 No
	votes a 3 3 Yes
}

@test "normal voting is restored when it returns, without a loss of quorum" {
	before=$(losses a)
	lab heal a
	start a relevo-quorumd
	until_true 30 grep -q 'returning the extra vote' "$STATE/log/a/messages"
	for node in a b; do
		until_true 30 votes $node 3 3 Yes
	done
	until_true 10 lab run a test ! -e $MARK
	[ "$(losses a)" = "$before" ]
	# The peer's messages have had two token timeouts to arrive.
	token=$(lab run a corosync-cmapctl -g runtime.config.totem.token)
	awk -v least=$((2 * ${token##* })) '/restoring the expected/ { began = $1 } /returning the extra/ { ms = ($1 - began) * 1000 }
		END { exit !(began && ms >= least - 50) }' "$STATE/log/a/messages"
}

@test "the link fails again right after the join: the last host keeps quorum without the daemon's help" {
	start b pacemakerd
	wait_behind_cut
	before=$(losses a)
	lab run a kill_and_wait -STOP -x relevo-quorumd
	lab lose a,b 0
	PAUSE=0.05 until_true 30 has_members 2
	lab lose a,b 100
	PAUSE=0.05 until_true 30 has_members 1
	lab run a kill_and_wait -CONT -x relevo-quorumd
	[ "$(losses a)" = "$before" ]
	survives_second_cut "$before"
}

# bats test_tags=night
@test "the link fails again as the last host returns its third vote: it keeps quorum" {
	wait_behind_cut
	before=$(losses a)
	lab run a kill_and_wait -STOP -x relevo-quorumd
	lab lose a,b 0
	PAUSE=0.05 until_true 30 has_members 2
	PAUSE=0.05 until_true 30 eval 'lab run a corosync-quorumtool -s | grep -q " NA,NV,.*(local)"'
	lab run a corosync-quorumtool -v 2
	lab lose a,b 100
	lab run a kill_and_wait -CONT -x relevo-quorumd
	survives_second_cut "$before"
}

# Corosync waits for the stopped corosync-qdevice, and meanwhile answers no request but those about votes.
@test "the link fails again while Corosync synchronises the new membership: the last host keeps quorum" {
	wait_behind_cut
	before=$(losses a)
	lab run b corosync-cmapctl -s quorum.device.sync_timeout u32 3000
	lab run b corosync-cmapctl -s quorum.device.timeout u32 40000
	lab run b kill_and_wait -TERM -x corosync-qdevic
	until_true 30 eval 'lab run b corosync-quorumtool -s | grep -q " A,.*(local)"'
	lab run b kill_and_wait -STOP -x corosync-qdevic
	lab lose a,b 0
	PAUSE=0.05 until_true 30 grep -q 'waiting for quorum device .* 3000 ms' "$STATE/log/b/corosync/log"
	lab lose a,b 100
	[[ $(grep 'waiting for quorum device\|Completed service' "$STATE/log/b/corosync/log" | tail -n 1) == *waiting* ]] ||
		fail "the synchronisation had ended before the link was cut"
	lab run b kill_and_wait -CONT -x corosync-qdevic
	survives_second_cut "$before"
}

@test "the last host leaves a configured second vote alone, and gets quorum alone after a crash" {
	until_true 60 eval 'lab run a crm_mon -1 | grep -q "Online: . a b "'
	stop b pacemakerd
	stop b corosync
	until_true 30 has_extra_vote a
	run -1 grep 'leaving the votes alone' "$STATE/log/a/messages"
	lab run a sh -c 'sed -i "s/nodeid: 1/&\n\t\tquorum_votes: 2/" /etc/corosync/corosync.conf && corosync-cfgtool -R'
	until_true 10 grep -q 'leaving the votes alone' "$STATE/log/a/messages"
	lab run a sed -i /quorum_votes/d /etc/corosync/corosync.conf
	lab run a kill_and_wait -KILL 'corosync$|pacemaker'
	start_ring a
	until_true 30 votes a 2 3 Yes
	lab run a test -e $MARK
}
