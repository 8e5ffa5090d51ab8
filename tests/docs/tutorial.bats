#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: nine minutes of three kernels; relevo-join has most of it in namespaces
# tutorial: docs/two-sites.md, from bare hosts to active/active; a host that dies starts again, or is replaced
# (tutorial.bash).
NETWORK=10.129.4
BMCS="--bmc=a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23 --bmc-password-file=/etc/bmc"
load ../support/tutorial.bash

setup_file() {
	set_up twenty
}

teardown_file() {
	lab down
}

@test "the page has at most four lines from the packages to the example" {
	run -0 steps
	[ "$(grep -cE '^do	[234]	' <<<"$output")" -le 4 ]
}

@test "the cluster, guests, and addresses that balance" {
	step 2
	step 3
	until_true 90 boot_of g1
	until_true 90 boot_of g3
	step 4
}

@test "the page's first drill says its plan where it is typed" {
	until_true 60 eval 'on a "relevo drill site a --timeout=60s" 2>&1 | tee "$STATE/drill" | grep "g1 live-migrates from a to b"'
	grep "g1-mirrors: this DRBD resource has only one replica meanwhile" "$STATE/drill"
}

@test "a host dies and starts again with its disks, and one line brings its guest home" {
	until_true 60 on a "relevo status --timeout=60s"
	boot=$(boot_of g1)
	save_system b
	lose b
	until_true 120 boot_of g3
	restart b
	until_true 120 eval 'on a "relevo status --timeout=60s" | grep -E "^b +(joining|online)"'
	step 5 "" "relevo move"
	same_boots "$boot" g1
	until_true 90 boot_of g3 # without KVM a live migration may crash it (lab/guest.py)
}

@test "a host dies, its disk is empty, and one line brings it back while a guest writes, and one more its guest" {
	boot=$(boot_of g1)
	lose b
	until_true 120 boot_of g3
	until_true 60 eval '[ "$(on a "relevo status --timeout=60s" | grep -c "^g[13] .* ONE REPLICA")" = 2 ]'
	replace b
	step 5
	same_boots "$boot" g1
	until_true 90 boot_of g3 # without KVM a live migration may crash it (lab/guest.py)
	for guest in g1 g3; do
		until_true 30 has_record b $guest "$(stamp_of $guest)"
	done
}
