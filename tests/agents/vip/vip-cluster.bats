#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: units and vip-share.bats have the parts of it
# vip-cluster: a Cluster IP under pacemaker, as Clusters from Scratch makes it, and a power cut.
load ../../support/node.bash

LAB_SECONDS=120
ADDRESS=10.121.0.50

setup_file() {
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name vip --network 10.121.0 --plain a,b,c up
	lab wait-online
	lab run client sh -c 'for i in $(seq 210 219); do ip addr add 10.121.0.$i/24 dev br0; done'
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

# How many of the client's ten addresses get an answer.
answered() {
	lab run client sh -c 'for i in $(seq 210 219); do
		ping -q -c 1 -W 1 -I 10.121.0.$i "$1" >/dev/null && echo $i; done | wc -l' x "$ADDRESS"
}

all_answered() {
	[ "$(answered)" = 10 ]
}

# The nodes that have the address.
holders() {
	local node
	for node in a b c; do
		[ -z "$(lab run $node ip -o addr show to "$ADDRESS" 2>/dev/null)" ] || printf %s $node
	done
}

@test "two nodes of three answer all clients, also after a power cut, and none after the end" {
	lab run a sh -c "printf '%s\n' 'primitive address ocf:relevo:vip params ip=$ADDRESS cidr_netmask=24 \
		clusterip_hash=sourceip op monitor interval=2s' \
		'clone shared address meta clone-max=2 clone-node-max=2 globally-unique=true' | crm configure"
	lab run a crm_resource --wait
	run -0 holders
	[ ${#output} = 2 ] || fail "on: $output"
	all_answered
	lost=${output: -1}
	lab kill "$lost"
	until_true 60 all_answered
	[[ $(holders) != *"$lost"* ]]
	lab wait-fenced "$lost"
	lab on "$lost"
	lab wait-online
	lab run a crm_resource --resource shared --meta --set-parameter target-role --parameter-value Stopped
	lab run a crm_resource --wait
	[ -z "$(holders)" ] || fail "on: $(holders)"
	run -1 lab run a sh -c 'crm_mon -1 | grep "Failed Resource"'
}

@test "the address of corosync's ring is no resource's, though the node has others" {
	local ring
	ring=$(lab run a sh -c "corosync-cfgtool -s | sed -n 's/.*addr[[:space:]]*= *\([0-9.]*\).*/\1/p'")
	[ -n "$ring" ]
	lab run a sh -c 'ip link add more0 type veth peer name more1 && ip addr add 192.0.2.1/24 dev more0'
	for action in monitor start stop; do
		code=0
		lab run a $AGENTS/vip $action "ip=$ring" 2>"$BATS_TEST_TMPDIR/said" || code=$?
		[ $action:$code = stop:0 ] || [ $code = 6 ] || fail "$action: $code $(cat "$BATS_TEST_TMPDIR/said")"
	done
	[ -n "$(lab run a ip -o addr show to "$ring")" ]
}
