#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, and many waits for a watchdog
# alone: sbd resets a host that other suites stall
# minutes: 60
# network-qnetd: network faults in a cluster with qnetd and watchdog fencing.
export NETWORK=10.129.25
load ../support/network.bash

setup_file() {
	set_up_cluster netqnetd "qnetd:$C"
}

@test "pauses of 4 s on any link reset, fence and restart nothing" {
	short_pauses_change_nothing
}

@test "a minute with 2 % packet loss resets, fences and restarts nothing" {
	packet_loss_changes_nothing
}

@test "the third location is slow, flaps and is lost: nothing happens to the writers" {
	third_location_changes_nothing
}

@test "all links pause for 10 s: everything runs again without a person" {
	recovers_from_long_pause 10
}

@test "all links pause for 60 s: everything runs again without a person" {
	recovers_from_long_pause 60
}

@test "one direction between the sites fails: one runs all, also after the other has booted" {
	cut_has_one_result "$B:$A"
}

@test "the sites lose each other and their BMCs: one runs all, also after the other has booted" {
	lose_bmcs
	cut_has_one_result "$A,$B"
}

@test "a site is lost with its BMC: the other one takes over within 45 s" {
	lost_site_fails_over
}

@test "the link flaps while that site returns: the running site is never reset" {
	running_site_survives_flaps
}
