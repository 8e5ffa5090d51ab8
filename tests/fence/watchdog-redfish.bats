#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, and waits for a watchdog
# alone: sbd resets a host that other suites stall
# minutes: 20
# watchdog-redfish: a cluster with watchdog fencing, in which the BMC of the first host changes from IPMI to Redfish.
NETWORK=10.129.71
load ../support/watchdog.bash
load ../support/redfish.bash

setup_file() {
	set_up_hosts wdredfish
	# shellcheck disable=SC2086 # a list of words
	on "$A" relevo join "$B" --vote="$C" --watchdog $BMCS --yes "$SLOW" </dev/null >"$STATE/joined" 2>&1
	add_services 2
}

# The site's packets vanish, as behind a router. Keeps the time until its service writes elsewhere.
lose_site() { # NAME
	local began before
	before=$(records "$B" 1)
	lab run client nft "add table ip lost; add chain ip lost in { type filter hook input priority 0; };
		add rule ip lost in ip daddr $NETWORK.21 drop"
	began=$(now)
	power_off "$A"
	PAUSE=0.1 until_true 40 writes_more_than "$before" "$B" 1
	note "failover with $1: $(($(now) - began)) ms"
	lost_no_record "$A" "$B" 1
	lab run client nft delete table ip lost
	power_on "$A"
	PAUSE=3 until_true 90 is_cleaned_up
	go_home
}

has_receipt() { # PATTERN
	grep -ah 'fence_bmc\[' "$STATE"/log/*/messages | grep -q "$1"
}

# How long the agent has delayed the watchdog's level, in ms.
gave_up_after() { # AGENT
	grep -ah "$1\[.*\"result\":\"failed\"" "$STATE"/log/*/messages | grep -oP '"took_ms":\K[0-9]+' | sort -n | tail -n 1
}

names_changed_key() {
	! is_healthy && grep -q 'key of its BMC has changed' "$STATE/status"
}

@test "a site is lost with its IPMI BMC" {
	lose_site IPMI
}

@test "join finds Redfish once IPMI is switched off" {
	lose_bmc "$A"
	mkdir "$STATE/redfish"
	new_bmc_key "$STATE/redfish" "$NETWORK.21"
	echo idrac >"$STATE/redfish/vendor"
	lab run client sh -c "setsid -f python3 -BS $REPOSITORY/tests/support/redfish_bmc.py $NETWORK.21 443 /run/lab/redfish \
		python3 -S -E -B $REPOSITORY/tests/lab/chassis.py $A >/run/lab/redfish/out 2>&1 </dev/null"
	until_true 10 test -e "$STATE/redfish/ready"
	before=$(starts)
	# shellcheck disable=SC2086 # a list of words
	run -0 on "$A" relevo join "$B" $BMCS --yes "$SLOW"
	[[ $output == *"fenced by fence_bmc"*"$(bmc_pin "$STATE/redfish")"* ]] || fail "$output"
	PAUSE=3 until_true 30 is_cleaned_up
	[ "$(starts)" = "$before" ]
}

@test "a site is lost with its Redfish BMC" {
	lose_site Redfish
	has_receipt '"result":"failed".*does not answer on'
	note "the agents gave up after $(gave_up_after fence_ipmi) ms and $(gave_up_after fence_bmc) ms"
	(($(gave_up_after fence_bmc) <= $(gave_up_after fence_ipmi) + 2000))
}

@test "a changed key is a problem, and the command that status prints accepts it" {
	new_bmc_key "$STATE/redfish" "$NETWORK.21"
	PAUSE=3 until_true 30 names_changed_key
	cat "$STATE/status"
	command=$(grep -o 'crm_resource .*pinned_key[^)]*' "$STATE/status")
	[[ $command == *"$(bmc_pin "$STATE/redfish")"* ]] || fail "$command"
	on "$B" sh -c "$command" </dev/null
	PAUSE=3 until_true 20 is_healthy
}

@test "the fencer reboots the host through Redfish" {
	before=$(ends "$A")
	on "$B" stonith_admin --reboot "$A" </dev/null
	has_receipt '"result":"done".*PowerState'
	until_true 10 has_ended "$A" $((before + 1))
	grep -qx ForceOff "$STATE/redfish/resets"
}
