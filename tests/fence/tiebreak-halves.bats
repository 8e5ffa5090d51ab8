#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: it waits for Corosync's timeouts
# tiebreak-halves: four nodes with qnetd split into halves, each of which has quorum with the device's old vote.
# These hosts cannot run sbd, so a process that sleeps stands in for it.
load ../support/node.bash

NETWORK=10.129.66

write_conf() { # SYNC_TIMEOUT
	local node id=0
	echo 'system {;sched_rr: no;priority: 0;move_to_root_cgroup: no;}
		totem {;version: 2;cluster_name: halves;token: 3000;token_coefficient: 0
		interface {;linknumber: 0;knet_ping_interval: 200;knet_ping_timeout: 1500;};}
		logging {;to_syslog: yes;};nodelist {'
	for node in a b c d; do
		id=$((id + 1))
		echo "node {;nodeid: $id;name: $node;ring0_addr: $NETWORK.$id;}"
	done
	echo "};quorum {;provider: corosync_votequorum;device {;model: net;votes: 1;timeout: 60000;sync_timeout: $1
		net {;host: $NETWORK.5;tls: off;algorithm: ffsplit;};};}"
}

configure() { # NODE SYNC_TIMEOUT
	write_conf "$2" | tr ';' '\n' | lab run "$1" sh -c 'cat >/etc/corosync/corosync.conf'
}

has_votes() { # NODE TOTAL
	lab run "$1" timeout 3 corosync-quorumtool -s | grep -qE "^Total votes: +$2"
}

has_logged() { # NODE PATTERN
	grep -qE "$2" "$STATE/log/$1/messages"
}

read_deadline() { # NODE
	lab run "$1" grep ^kill-at /run/relevo/tiebreak-quorum | tr -dc 0-9
}

start_daemon() { # NODE
	lab run "$1" sh -c 'setsid -f relevo-tiebreak >/dev/null 2>&1'
}

all_have_daemon() {
	[ "$(lab run a corosync-cpgtool -d , | grep -c ^relevo-tiebreak)" = 4 ]
}

# A partial cut prolongs a synchronisation only by chance. A killed corosync-qdevice always does, if Corosync
# runs with a longer sync_timeout than relevo-tiebreak reads.
setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name halves --network $NETWORK --nodes a,b,c,d,e --plain a,b,c,d,e --no-cluster up
	lab run e sh -c 'mkdir -p /run/corosync-qnetd; corosync-qnetd -s off'
	for node in a b c d; do
		configure $node 60000
		lab run $node corosync
		lab run $node sh -c "setsid -f sh -c 'echo \$\$ >/run/sbd.pid; exec sleep 600' >/dev/null 2>&1"
		start_daemon $node
		configure $node 8000
	done
	until_true 5 all_have_daemon
	for node in a b c d; do
		lab run $node sh -c 'mkdir -p /run/corosync-qdevice; corosync-qdevice'
		until_true 5 has_votes $node 5
	done
}

teardown_file() {
	lab down
}

@test "in a synchronisation that does not end, only the node with qnetd's vote keeps its Corosync" {
	# Only the main process: if its worker died first, it would withdraw the vote.
	for node in b d; do lab run $node kill_and_wait -KILL -F /run/corosync-qdevice/corosync-qdevice.pid; done
	for paths in a,c a,d b,c b,d; do lab lose $paths 100; done
	until_true 5 has_logged d 'Sync left'
	lab run d sh -c 'echo SBD_DEVICE=/dev/shared >/etc/default/sbd'
	until_true 3 has_logged c 'ending Corosync'
	run -1 has_logged d 'ending Corosync'
	until_true 3 eval '! lab run c pgrep -x corosync'
	# systemd would do both: it replaces the daemon, and starts Corosync for the restart of corosync-qdevice.
	lab run c kill_and_wait -KILL --oldest -x relevo-tiebreak
	run lab run c timeout 5 corosync -f
	[[ $status != 0 && $status != 124 ]] || fail "$status: $output"
	until_true 3 has_logged c 'Another Corosync instance'
	# A new daemon keeps the deadline, and the right to continue.
	deadline=$(read_deadline d)
	for node in a d; do
		lab run $node kill_and_wait -KILL -x relevo-tiebreak
		start_daemon $node
	done
	until_true 3 has_logged d 'ending Corosync'
	[ "$(read_deadline d)" -le "$deadline" ]
	until_true 5 has_logged a 'host: 2 link: 0 is down'
	run -1 has_logged a 'ending Corosync'
	# A host whose sbd has a disk may keep running, and gets its Corosync back.
	until_true 3 eval '! lab run d pgrep -x corosync'
	run -124 lab run d timeout 2 corosync -f
}
