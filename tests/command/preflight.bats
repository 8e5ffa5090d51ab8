#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# preflight: drill, drain and move act on the problems that relevo status reports. The unit drill_guard has all of them.
load ../support/simulated-cluster.bash

# web runs on a, with a replica on each host.
pair() { # RESULT-OF-VERIFY
	host a -
	host b -
	PARAMETER=mirrors=r0 vm web 1 a allow-migrate=true
	RESOURCES+="<clone id='m'><primitive id='m0' class='ocf' provider='relevo' type='mirror'>"
	pairs instance_attributes m0 drbd_resource=r0 role_by=consumer && RESOURCES+=$XML
	pairs meta_attributes m0 "relevo-last-verify=1 $(date +%s) $1" && RESOURCES+="$XML</primitive></clone>"
	start_cluster
}

# The command gets as far as its prompt.
is_offered() { # ARGUMENT...
	run -2 relevo "$@" --timeout=60s </dev/null
	has 'cannot prompt'
}

drill_is_refused() { # PATTERN
	run -2 relevo drill site a --timeout=60s --folder="$PWD/drills" </dev/null
	has "not now: $1"
}

@test "the only readable replica: a drill is refused, and drain and move warn" {
	pair 'unreadable 0 b'
	drill_is_refused 'r0: relevo verify could not read its replica on b'
	is_offered drain a
	has '^Warning: r0: .* replica on b'
	is_offered move web b
	has '^Warning: r0: .* replica on b'
	run -0 relevo drain b "${OPTIONS[@]}"
	[[ $output != *Warning* ]] || fail "$output"
}

@test "a drill is refused if the node's only fencing level names a missing device" {
	pair 'equal 0'
	is_offered drill site a --folder="$PWD/drills"
	cibadmin --create --scope configuration --xml-text \
		"<fencing-topology><fencing-level id='l' target='a' index='1' devices='gone'/></fencing-topology>"
	drill_is_refused "node 'a' cannot be fenced"
}

@test "a VM that writes to an unmerged overlay is not moved or restarted, and a stop warns" {
	local lack='its next start would lack what it has written'
	pair 'equal 0'
	sed -i "0,/<lrm_resource id=\"web\"[^>]*>/s//&<lrm_rsc_op id='web_monitor_10000' operation='monitor' call-id='99' \
rc-code='190' op-status='0' interval='10000' last-rc-change='$((EPOCHSECONDS + 5))' exit-reason='runs, but $lack' \
transition-key='2:5:0:11111111-1111-1111-1111-111111111111'\/>/" cib.xml
	cp cib.xml before.xml
	run -1 relevo status --timeout=60s
	has "web.*$lack" 'blockcommit .* --base'
	run -2 relevo drain a "${OPTIONS[@]}"
	has "not now: web.*$lack"
	run -2 relevo move web b "${OPTIONS[@]}"
	has "not now: web.*$lack"
	run -2 relevo restart web --yes --limit=2s --timeout=60s
	has "$lack.*merge the overlay first"
	is_offered stop web
	has "^Warning: .*$lack"
	cmp cib.xml before.xml
	run -0 relevo drain b "${OPTIONS[@]}"
}
