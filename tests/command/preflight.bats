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

@test "a VM with an unmerged overlay is not moved, restarted or started, and a stop warns" {
	local words='until its disks match its definition: in /srv/overlay'
	pair 'equal 0'
	crm_resource --resource web --meta --set-parameter relevo-overlay --parameter-value '1 in /srv/overlay'
	cp cib.xml before.xml
	run -1 status
	has "web.*$words" 'blockcommit .* --base'
	run -2 relevo drain a "${OPTIONS[@]}"
	has "not now: web.*$words"
	run -2 relevo move web b "${OPTIONS[@]}"
	has "not now: web.*$words"
	run -2 relevo restart web --limit=2s "${OPTIONS[@]}"
	has "$words"
	cmp cib.xml before.xml
	run relevo stop web --limit=2s "${OPTIONS[@]}"
	has "^Warning: .*$words"
	settle
	run -1 status
	has 'qemu-img commit' 'delete-parameter relevo-overlay'
	run -2 relevo start web --limit=2s "${OPTIONS[@]}"
	has "$words"
	run relevo drain a --timeout=60s </dev/null
	[[ $output != *overlay* ]] || fail "$output"
}

@test "a restart that would interrupt a VM with an unmerged overlay is refused" {
	host a -
	host b -
	vm base 1 a
	vm web 1 a 'relevo-overlay=1 new'
	constraint "<rsc_order id='base-first' first='base' then='web'/>"
	start_cluster
	run -2 relevo restart base --limit=2s "${OPTIONS[@]}"
	has "'web' cannot boot until its disks match its definition"
}

@test "a VM whose stop saves its definition may be moved despite an overlay" {
	pair 'equal 0'
	crm_resource --resource web --meta --set-parameter relevo-overlay --parameter-value '1 in /srv/overlay'
	crm_resource --resource web --set-parameter save_config_on_stop --parameter-value true
	settle
	run -1 status
	has 'web.*cannot fail over until its disks match its definition'
	drill_is_refused 'web.*overlay'
	is_offered move web b
}
