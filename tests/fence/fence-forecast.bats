#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# fence-forecast: relevo and Pacemaker's fencer must agree on whether, by whom and how fast a node without
# power is fenced. One cluster gets one generated configuration after another; only the agents are stand-ins.
# SEED=, FIRST= and COUNT= select other configurations for the long test.
load ../support/node.bash

# This build, with the stand-in under the name of each agent.
make_stage() { # DIRECTORY
	local agent
	cp -a "$TESTS/../build/stage" "$1"
	mkdir -p "$1/usr/lib/stonith/plugins/external"
	for agent in sbin/fence_{ipmilan,apc,sbd,kdump,ring,heuristics_ping} lib/stonith/plugins/external/{ipmi,ssh}; do
		install "$TESTS/support/fence-stand-in" "$1/usr/$agent"
	done
}

setup_file() {
	local node
	export STATE=$BATS_FILE_TMPDIR/state
	make_stage "$BATS_FILE_TMPDIR/stage"
	lab --name forecast --network 10.182.0 --nodes n1,n10,n2 --plain n1,n10,n2 --token 1000 \
		--stage "$BATS_FILE_TMPDIR/stage" up
	lab wait-online
	lab kill n1
	mkdir "$STATE/glue"
	cp /usr/lib/stonith/plugins/external/{ipmi,ssh} "$STATE/glue"
	truncate -s 1M "$STATE/pills"
	lab run n2 fence_pill -d /run/lab/pills -1 3 -4 12 create
	# Pacemaker accepts a watchdog timeout only where its controller can signal a process with this name.
	for node in n10 n2; do
		lab run $node sh -ec 'cp /bin/sh /run/sbd; setsid --fork setpriv --reuid hacluster /run/sbd -c "sleep infinity; exit"' </dev/null >/dev/null 2>&1 3>&-
	done
	lab wait-fenced n1
	# The lab's own device would stay registered after its deletion, until it has stopped.
	lab run n2 crm_attribute --name stop-all-resources --update true
	lab wait-idle n2
}

teardown_file() {
	lab down
}

judge() { # SEED FIRST COUNT
	LAB_SECONDS=1500 run lab run n2 python3 -B "$TESTS/support/fencing_judge.py" "$@"
	[ "$status" = 0 ] || fail "$output" || return
	echo "# $output" >&3
	[[ $output =~ ^fenced=[1-9][0-9]*\ unfenced=[1-9] ]] || fail "only one outcome occurred: $output"
}

# bats test_tags=command
@test "relevo and the fencer agree on a few configurations" {
	judge 0 0 6
}

# bats test_tags=night
@test "relevo and the fencer agree on 200 configurations" {
	judge "${SEED-1}" "${FIRST-0}" "${COUNT-200}"
}
