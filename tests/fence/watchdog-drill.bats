#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, and many waits for a watchdog
# alone: sbd resets a host that other suites stall
# watchdog-drill: a new cluster with qnetd and watchdog fencing is rehearsed, and the watchdog is removed.
NETWORK=10.129.23
load ../support/watchdog.bash

setup_file() {
	set_up_hosts wddrill
	# shellcheck disable=SC2086 # a list of words
	on $A relevo join $B --vote=qnetd:$C $BMCS --watchdog --yes $SLOW </dev/null
	add_services 2
}

@test "drill watchdog measures the device" {
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
	until_true 30 is_cleaned_up
	run -0 on $B relevo drill watchdog $A --really --yes $SLOW
	[[ $output =~ its\ watchdog\ reset\ it\ after\ (8|9|10|11)\. ]] || fail "$output"
	grep -aq 'softdog: Initiating panic' "$STATE/log/$A/console"
}

@test "drill watchdog finds a device that resets nothing" {
	on $A sh -c 'echo options softdog soft_noboot=1 >/etc/modprobe.d/lab.conf; sync'
	lab kill $A
	writes $B 1
	go_home
	until_true 30 is_cleaned_up
	run -1 on $B relevo drill watchdog $A --really --yes $SLOW
	[[ $output == *"the watchdog of '$A' did NOT reset it within 10 s"* ]] || fail "$output"
	on $A sh -c 'echo options softdog soft_panic=1 >/etc/modprobe.d/lab.conf; sync'
}

@test "drill blackout hides no address that quorum needs" {
	run -1 on $A /usr/libexec/relevo/watchdog-drill can-hide $NETWORK.22 $NETWORK.3
	[[ $output == *"a fence device is at $NETWORK.3, which the cluster needs"* ]] || fail "$output"
}

@test "drill blackout rehearses the second level, and drill cut the first" {
	until_true 30 is_cleaned_up
	waits=$(grep -ac 'to self-fence' "$STATE/log/$A/messages" || true)
	run -0 on $A relevo drill blackout $B --really --yes $SLOW
	[[ $output == *"has fenced $B by its watchdog"*"vm-2 went from $B to $A, and is back"* ]] || fail "$output"
	note "$(grep 'was fenced after' <<<"$output")"
	[ "$(grep -ac 'to self-fence' "$STATE/log/$A/messages")" = $((waits + 1)) ]
	[ -z "$(on $A ip route show proto 246)" ]
	run -1 on $A relevo doctor $SLOW
	[[ $output == *"tested since the cluster started: $A, $B"* ]] || fail "$output"
	until_true 30 is_cleaned_up
	run -0 on $A relevo drill cut $B --really --yes $SLOW
	run -1 on $A relevo doctor $SLOW
	[[ $output == *"tested since the cluster started: $A"$'\n'* ]] || fail "$output"
}

@test "qnetd cannot leave while the watchdog needs it" {
	run -2 on $A relevo leave $NETWORK.3 --yes $SLOW
	[[ $output == *"would reset one host whenever the other is off"*--no-watchdog* ]] || fail "$output"
}

@test "join --no-watchdog removes all of it, and a host without quorum is not reset any more" {
	before=$(starts) ended=$(wc -l <"$STATE/ends")
	run -0 on $A relevo join $B --no-watchdog --yes $SLOW
	[ "$(starts)" = "$before" ]
	run -0 on $B cibadmin --query --scope configuration
	[[ $output != *relevo-watchdog* && $output != *watchdog-timeout* && $output != *maintenance-mode* ]] || fail "$output"
	[ "$(option no-quorum-policy)" = stop ]
	for node in $A $B; do
		run ! on $node pgrep -x 'sbd|relevo-quorumd'
		run ! on $node sh -c 'grep wait_for_all /etc/corosync/corosync.conf || corosync-quorumtool -s | grep WaitForAll'
	done
	on $B systemctl stop pacemaker corosync
	writes $A 2
	lab cut $C
	until_true 30 eval '! on $A ip -o addr | grep -qF "$ADDRESS/"'
	on $A crm_mon -1 | grep 'WITHOUT quorum'
	[ "$(wc -l <"$STATE/ends")" = "$ended" ]
}
