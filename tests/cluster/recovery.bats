#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# shares: a lab of guests
# recovery: a guest that fails to start under the options of the example configurations. Whatever was
# in its way has passed, and it runs again without a hand; while nothing helps, crm_mon says what would.
load ../support/stamped.bash

GUESTS=(g1)

setup_file() {
	start_lab --name recovery
	until_true 90 serves g1
}

write_guests() {
	write_xml g1
	cat <<-END
		primitive g1 ocf:relevo:domain params config=/var/log/g1.xml \
		  op start timeout=60s op stop timeout=15s op monitor interval=1s timeout=20s
		location g1-home g1 50: a
		location g1-not-on-c g1 resource-discovery=never -inf: c
	END
	# g1 does not migrate and has short timeouts, so its failures may expire sooner.
	grep -E '^(rsc_defaults|property)' "$EXAMPLES/cluster.crm" | sed 's/failure-timeout=600s/failure-timeout=180s/'
}

setup() {
	require_lab
	until_true 60 serves g1
	pid=$(only_pid g1)
	here=$(place g1)
	there=$(other "$here")
}

teardown() {
	local node
	tail -n 10 "$STATE"/log/[ab]/messages >&2 # shown of a test that fails
	for node in a b; do
		lab run $node rm -f /run/relevo/full
		answers $node || start_daemon $node
	done
	lab run c crm_resource --cleanup
}

answers() { # NODE
	lab run "$1" timeout 5 virsh -q list >/dev/null 2>&1
}

start_daemon() { # NODE
	lab run "$1" libvirtd --listen --daemon
	until_true 30 answers "$1"
}

kill_daemon() { # NODE
	lab run "$1" sh -c 'kill_and_wait -KILL --pid $(cat /run/libvirt/qemu/driver.pid)'
}

fill_run() { # NODE
	lab run "$1" sh -c 'mkdir -p /run/relevo; ! cat /dev/zero >/run/relevo/full' 2>/dev/null
}

# In crm_mon's list of failed actions.
shown() { # WORDS
	lab run c crm_mon -1 | grep -q "g1 start .*$1"
}

# How often the agent was told to start it on a node.
starts() { # NODE
	grep -c "local execution of start operation for g1 on" "$STATE/log/$1/pacemaker/pacemaker.log"
}

is_back() { # NODE
	[ "$(place g1)" = "$1" ] && [ "$(only_pid g1)" != "$pid" ] && serves g1
}

@test "libvirtd is away while the guest must start: it starts there when libvirtd is back" {
	before=$(starts "$here")
	kill_daemon "$here"
	kill -KILL "$pid"
	until_true 20 eval '[ "$(starts "$here")" -gt "$before" ]'
	start_daemon "$here"
	until_true 60 is_back "$here"
}

# bats test_tags=night
@test "/run is full where the guest is: after three starts it runs at the other site, and stays" {
	before=$(starts "$here")
	fill_run "$here"
	kill -KILL "$pid"
	until_true 60 is_back "$there"
	shown "No space left on device"
	lab run "$here" rm /run/relevo/full
	lab wait-idle
	is_back "$there"
}

# bats test_tags=night
@test "libvirtd is away everywhere: crm_mon says what helps, and the guest is back without a cleanup" {
	kill_daemon a
	kill_daemon b
	kill -KILL "$pid"
	until_true 120 shown "systemctl start libvirtd"
	lab wait-idle
	run ! pids g1
	start_daemon a
	start_daemon b
	until_true 240 serves g1
	until_true 240 no_failure
}
