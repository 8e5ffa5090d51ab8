#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: a lab of its own for one answer of a helper
# votes: what corosync's own settings say of a ring that falls apart in halves.
load ../support/node.bash

LAB_SECONDS=60

setup_file() {
	begin_lab --name votes --network 10.129.0 --nodes a,b --plain a,b
}

teardown_file() {
	lab down
}

votes() {
	lab run a /usr/libexec/relevo/votes </dev/null
}

# The votes once corosync has begun anew on both nodes. Pacemaker ends first: it would fence.
votes_with() { # WHICH NODE BREAKS TIES
	local node
	for node in a b; do
		lab run $node kill_and_wait -KILL -x pacemakerd || true
	done
	for node in a b; do
		lab run $node sed -i "/two_node\|auto_tie_breaker/d; s/provider: .*/&\n\tauto_tie_breaker: 1\n\tauto_tie_breaker_node: $1/" \
			/etc/corosync/corosync.conf
		lab run $node kill_and_wait -KILL -x corosync
		until_true 20 lab run $node corosync || return
	done
	until_true 30 eval '[[ $(votes) == "ok 2 2 "*" "* ]]' || return
	votes
}

@test "one node of a pair starts alone: status names relevo recover, and that starts the services" {
	lab wait-online
	lab kill b
	lab kill a
	lab on a
	until_true 60 lab run a sh -c 'crm_mon -1 | grep -q "DC: a .*WITHOUT quorum"'
	[[ $(votes) == "ok 1 1 "*" inquorate" ]]
	cuts=$(power_cuts b)
	lab run a crm configure primitive web ocf:pacemaker:Dummy
	run -1 lab run a relevo status
	[[ $output == *'recover --without'* ]]
	lab run a relevo recover --without=b --yes
	until_true 30 lab run a sh -c 'crm_resource --locate --resource web | grep -q "on: a"'
	[ "$(power_cuts b)" = "$cuts" ]
	run ! lab run b true
	lab on b
	lab wait-online
}

@test "the node that breaks ties is the one that corosync has" {
	[[ $(votes_with lowest) == *" expected:2 tie:1" ]]
	[[ $(votes_with highest) == *" tie:2" ]]
	[[ $(votes_with "7 2 1") == *" tie:2" ]]
}
