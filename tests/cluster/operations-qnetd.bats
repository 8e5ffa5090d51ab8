#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, which are switched off and on
# alone: sbd resets a host that other suites stall
# minutes: 40
# operations-qnetd: shutdowns and cold starts of two hosts with qnetd and watchdog fencing.
NETWORK=10.129.24
load ../support/operations.bash

setup_file() {
	set_up_cluster opqnetd qnetd:$C 1
}

@test "after a shutdown one host alone waits, and says for what" {
	settle
	mark_hosts $A $B
	relevo shutdown --within=3m
	await_power_off $B $A
	record $A web-01 >"$STATE/record"
	[ "$(record $B web-01)" = "$(cat "$STATE/record")" ]
	power_off $A
	power_off $B
	lose_bmc $A
	power_on $B
	until_true 120 status_has 'relevo recover --without='
	[ "$(record $B web-01)" = "$(cat "$STATE/record")" ]
}

@test "one command starts the VM without the other host, whose replica is then fenced" {
	HOST=$B run -2 relevo recover --without=$B
	HOST=$B until_true 30 relevo recover --without=$A
	until_true 90 counts_beyond $B web-01 "$(cut -d' ' -f1 "$STATE/record")"
	on $B drbdadm dstate web-01 | grep UpToDate/Outdated
}

@test "it shuts down while the other host is off, and both return with the newest data" {
	mark_hosts $B
	HOST=$B relevo shutdown --within=3m
	await_power_off $B
	read -r _ boots shutdowns <"$STATE/record"
	[ "$(record $B web-01 | cut -d' ' -f2-)" = "$((boots + 1)) $((shutdowns + 1))" ]
	count=$(counter $B web-01)
	power_off $B
	restore_bmc $A
	power_on $A
	HOST=$A until_true 120 status_has 'relevo recover --without='
	power_on $B
	settle
	until_true 30 counts_beyond $A web-01 "$count"
	[ "$(record $A web-01 | cut -d' ' -f2-)" = "$((boots + 2)) $((shutdowns + 1))" ]
}
