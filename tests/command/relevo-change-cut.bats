#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: a call for each line of a plan; relevo-change kills each verb once
# relevo-change-cut: `relevo change` and `relevo remove` on real mirrors are killed at each step, and typed again.
NAME=relevocut NETWORK=10.159.0
load ../support/change.bash
load ../support/cut.bash

@test "killed before each line that it types, a disk on a mirror comes once, and goes whole" {
	prepare_cuts
	until_whole 1 change g5 disk=+8M --yes --timeout=60s
	[ "$(volumes a) $(volumes b)" = "vg g5 vg g5-vdb vg g5-vdb.md vg g5.md vg g5 vg g5-vdb vg g5-vdb.md vg g5.md" ]
	[ "$(lab run a virsh domblklist g5 | grep -c drbd)" = 2 ]
	until_whole 1 change g5 vdb=- --yes --timeout=60s
	[ "$(volumes a) $(volumes b)" = "vg g5 vg g5.md vg g5 vg g5.md" ]
	same_boot
}

@test "... a disk grows once" {
	until_whole 1 change g5 vda=+16M --yes --timeout=60s
	until_true 30 shows 64
	[ "$(volumes a) $(volumes b)" = "vg g5 vg g5.md vg g5 vg g5.md" ]
	same_boot
}

@test "... and the guest goes without a trace" {
	until_whole 1 remove g5 --yes --timeout=60s
	[ -z "$(volumes a)$(volumes b)" ]
	lab wait-gone resource g5
}
