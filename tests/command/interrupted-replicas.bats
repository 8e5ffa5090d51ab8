#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# interrupted-replicas: relevo recover and verify --overwrite are interrupted at each step. relevo status
# shows the command that finishes them, and no replica is given up twice.
load ../support/replicas.bash
load ../support/interrupt.bash

REPAIR='verify web --overwrite=a --rate=10G --settle=30ms'

start_cluster() {
	write_cib
	stand_in crm_attribute "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_attribute \"\$@\""
}

recovers_once() {
	add_drbd r0 split
	add_vm web r0
	start_cluster
	AS_TYPED=1 interrupt_each_step 'recover web --keep=b' 9
	# --discard-my-data takes effect at the reconnection. It is renewed by the call that makes that
	# connection, and by none after it.
	gave_up 'a r0 discard' 'a r0 discard'
	[ "$(head -n1 r0/a.0)" = b ]
	grep 'fail-count-web#start' cleanups
	run -1 grep -E 'relevo-(recover|unfinished)' cib.xml
}

damage() { # RESOURCE...
	local resource
	for resource; do
		add_drbd "$resource" Connected
		echo damaged | dd of="$resource/a.0" conv=notrunc status=none
	done
	add_vm web "$*"
	start_cluster
	for resource; do
		set_meta "$resource-mirror" relevo-last-verify '1 1700000000 different 4'
	done
}

# bats test_tags=night
@test "recover is killed at each step" {
	recovers_once
}

# bats test_tags=night
@test "recover gets Ctrl-C at each step, and leaves no record after a rollback" {
	SIGNAL=INT recovers_once
}

# bats test_tags=night
@test "a split brain that was resolved by hand leaves no ban behind" {
	add_drbd r0 split
	add_vm web r0
	start_cluster
	rm -rf /run/interrupt-step
	until grep -q rsc_location cib.xml; do
		run -137 "$TESTS/fakes/interrupt-step" KILL 'relevo recover web --keep=b --yes'
	done
	echo Connected >r0/cstate
	relevo recover web --keep=b --yes
	gave_up
	run -1 grep -E 'relevo-(recover|unfinished)' cib.xml
}

@test "the command that is shown for a recovery does not choose a side in a later split brain" {
	add_drbd r0 split
	add_vm web r0
	start_cluster
	interrupt_at 'for the resync' recover web --keep=b --yes
	[ "$(unfinished_command)" = 'relevo recover web' ]
}

@test "... nor the side on which the VM runs, if the user's choice was not stored yet" {
	add_drbd r0 split
	add_vm web r0 a
	start_cluster
	rm -rf /run/interrupt-step
	run -137 "$TESTS/fakes/interrupt-step" KILL 'relevo recover web --keep=b --yes'
	# shellcheck disable=SC2046 # a list of words
	run -2 $(unfinished_command) --print
	output_has --keep=HOST
}

# bats test_tags=night
@test "verify --overwrite is killed at each step" {
	damage r0 r1
	interrupt_each_step "$REPAIR" 2
	gave_up 'a r0 invalidate' 'a r1 invalidate'
	run -1 grep damaged r[01]/a.0
}

# bats test_tags=night
@test "a plain verification ends an interrupted repair" {
	damage r0
	# shellcheck disable=SC2086 # a list of words
	interrupt_at overwriting $REPAIR --yes
	[[ $(unfinished_command) = "relevo verify web "*--overwrite=a* ]]
	rm slow
	relevo verify web --yes --rate=10G
	is_finished
}
