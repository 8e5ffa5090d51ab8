#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# qdevice-start: corosync-qdevice starts through its unit, while the node's new Corosync meets a peer that
# does not know it. Without await-peers, the peer's Corosync aborts.
load ../support/node.bash

NETWORK=10.129.67

write_conf() {
	echo "system {;sched_rr: no;priority: 0;move_to_root_cgroup: no;}
		totem {;version: 2;cluster_name: start;token: 6000
		interface {;linknumber: 0;knet_ping_interval: 200;knet_ping_timeout: 1500;};}
		logging {;to_syslog: yes;};nodelist {
		node {;nodeid: 1;name: a;ring0_addr: $NETWORK.1;};node {;nodeid: 2;name: b;ring0_addr: $NETWORK.2;};}
		quorum {;provider: corosync_votequorum;device {;model: net;votes: 1
		net {;host: $NETWORK.3;tls: off;algorithm: ffsplit;};};}" | tr ';' '\n'
}

has_votes() { # NODE TOTAL
	lab run "$1" timeout 3 corosync-quorumtool -s | grep -qE "^Total votes: +$2"
}

# Prints how often the start has asked Corosync for its members.
start_qdevice() { # NODE
	# shellcheck disable=SC2016 # the node's shell expands it
	lab run "$1" sh -ec ': >/run/asked; PATH=/run/counting:$PATH "$0" start corosync-qdevice; wc -l </run/asked' \
		"$TESTS/lab/systemctl"
}

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name qstart --network $NETWORK --plain a,b,c --no-cluster up
	lab run c sh -c 'mkdir -p /run/corosync-qnetd; corosync-qnetd -s off'
	for node in a b; do
		write_conf | lab run $node sh -c 'cat >/etc/corosync/corosync.conf'
		printf '#!/bin/sh\necho >>/run/asked\nexec /usr/sbin/corosync-quorumtool "$@"\n' |
			lab run $node sh -c 'mkdir /run/counting; cd /run/counting; cat >corosync-quorumtool; chmod +x corosync-quorumtool'
	done
}

teardown_file() {
	lab down
}

@test "a node whose peer is off gets the device's vote after a limited wait" {
	lab run a corosync
	until_true 5 has_votes a 1
	[ "$(start_qdevice a)" -gt 1 ]
	until_true 5 has_votes a 2
}

@test "a later restart does not wait for the peer" {
	until_true 10 lab run a pgrep --older 10 -x corosync
	lab run a "$TESTS/lab/systemctl" stop corosync-qdevice
	[ "$(start_qdevice a)" = 0 ]
	until_true 5 has_votes a 2
}

@test "a start during the first synchronisation leaves the peer's Corosync running" {
	lab delay a,b 50
	lab run b corosync
	PAUSE=0.02 until_true 10 grep -q 'Sync joined.*: 1' "$STATE/log/b/messages"
	start_qdevice b
	until_true 10 has_votes b 3
	has_votes a 3
}

@test "with all nodes present, a start does not wait" {
	lab delay a,b 0
	lab run b "$TESTS/lab/systemctl" stop corosync-qdevice corosync
	lab run b corosync
	until_true 10 has_votes b 2
	[ "$(start_qdevice b)" = 1 ]
}
