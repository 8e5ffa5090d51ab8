#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# local-cluster: how status, metrics, drain and move treat VMs without failover (simulated-cluster.bash).
load ../support/simulated-cluster.bash

# As relevo add writes it.
local_vm() { # NAME GIB HOST
	vm "$@"
	CONSTRAINTS=${CONSTRAINTS/"rsc='$1' node='$3' score='100'"/"rsc='$1' node='$3' score='INFINITY'"}
	INFIX=.allows. DISCOVERY=never rule "$1" .allowed-local -INFINITY '#uname' "$3"
}

farm() {
	host a 8
	host b 8
	host c 8
	local_vm w1 6 a
	vm db 2 a allow-migrate=true
	local_vm w2 6 b
	start_cluster placement-strategy=balanced
}

@test "a VM without failover is no problem, even while it is down with its host" {
	farm
	run -0 status
	has '^w1 .* a .*stops \(no failover\)' '^db .*moves to'
	settle --node-fail a
	run -1 status
	has '^w1 .*\(waits for a\)' '^! a: is not in the cluster'
	run -1 grep '^!.*w[12]' <<<"$output"
	settle --node-up a
	[ "$(places w1)" = a ]
	cibadmin --modify --allow-create --scope constraints --xml-text \
		"<constraints><rsc_location id='w1.unprepared.1' rsc='w1' node='a' score='-INFINITY'/></constraints>"
	run -1 status
	has '^w1 .*NOWHERE' '^! w1: does not run'
}

# bats test_tags=night
@test "a VM that has merely lost its other hosts is a problem, and so is a list that was extended by hand" {
	host a 8
	host b 8
	host c 8
	vm lost 1 a
	allow lost a
	vm extended 1 b
	INFIX=.allows. rule extended .allowed-local -INFINITY '#uname' b gone
	PARAMETER=mirrors=r0 local_vm replicated 1 c
	start_cluster
	run -1 status
	has '^! a: if it failed now, lost would not run' '^! b: if it failed now, extended would not run'
	[ "$(json "vms['replicated']['local_host']")" = None ]
}

# bats test_tags=night
@test "JSON and metrics say that it has no failover, and only its host raises an alert" {
	farm
	[ "$(json "vms['w1']['local_host'], vms['db']['local_host'], vms['w1']['if_host_fails']['a']['cause']")" = 'a None local' ]
	CIB_file=cib.xml relevo metrics --timeout=60s >up
	settle --node-fail a
	[ "$(json "vms['w1']['waits_for_host'], vms['w2']['waits_for_host']")" = 'True False' ]
	CIB_file=cib.xml relevo metrics --timeout=60s >down
	grep -qx 'relevo_service_survives_host_failure{service="w1",node="a"} 0' up
	grep -qx 'relevo_service_up{service="w1",kind="guest"} 0' down
	cp "$TESTS/../lib/prometheus/relevo-alerts.yml" .
	series() { # FILE
		printf "%s\n" "  - interval: 1m" "    input_series:"
		sed -n "s/^\(relevo_.*}\) \([01]\)\$/      - {series: '\1', values: '\2x20'}/p" "$1"
		echo "    alert_rule_test:"
		printf '      - {eval_time: 15m, alertname: %s}\n' ServiceDown ServiceWouldNotSurvive ServiceWouldNotSurviveItsHost
	}
	cat >tests.yml <<-END
		rule_files: [relevo-alerts.yml]
		tests:
		$(series up)
		      - {eval_time: 15m, alertname: HostDownWithItsVMs}
		$(series <(grep -v '"db"' down))
		      - eval_time: 15m
		        alertname: HostDownWithItsVMs
		        exp_alerts:
		          - exp_labels: {severity: warning, node: a}
		            exp_annotations: {summary: "a is down, and so are its VMs without failover"}
	END
	run -0 promtool test rules tests.yml
}

# bats test_tags=night
@test "a drain stops it, its end starts it, and it cannot be moved" {
	farm
	run -2 relevo move w1 c --timeout=60s
	has "'w1' cannot move: it has no failover"
	run -0 relevo drain a "${OPTIONS[@]}"
	has 'w1 has no failover: it stops, and starts again when the drain ends' 'db live-migrates' 'a is drained'
	run status
	has '^w1 .*\(waits for a\)'
	run -1 grep '^! w1' <<<"$output"
	run -0 relevo drain a --end "${OPTIONS[@]}" --limit=20s
	[ "$(places w1 db w2)" = 'a a b' ]
}

@test "the end of a drain starts it while the failback waits for another host" {
	farm
	run -0 relevo drain b "${OPTIONS[@]}"
	settle --node-down c
	relevo drain b --end "${OPTIONS[@]}" >said 2>&1 3>&- &
	until_true 30 grep -q "Waiting: node 'c'" said || :
	kill $!
	wait $! || :
	[ "$(places w2)" = b ] || fail "$(cat said)"
}

# bats test_tags=night
@test "a drain of such VMs alone can be repeated, and its end leaves one that was stopped meanwhile" {
	farm
	run -0 relevo drain b "${OPTIONS[@]}"
	[[ $output != *'N+1 does not hold'* ]] || fail "$output"
	run -0 relevo drain b "${OPTIONS[@]}"
	[ -z "$(places w2)" ]
	run -2 relevo drill move w1 --timeout=60s
	has "'w1' cannot move: it has no failover"
	crm_resource --resource w2 --meta --set-parameter target-role --parameter-value Stopped
	run -0 relevo drain b --end "${OPTIONS[@]}" --limit=20s
	run -1 grep relevo-drain cib.xml
}

# bats test_tags=night
@test "a VM of a failed host does not take its memory" {
	host a 8
	host b 8
	host c 6
	vm dns 6 a
	rule dns -apart-base 10320 '#kind' container
	local_vm w2 6 b
	start_cluster
	crm_attribute --name placement-strategy --update balanced
	[ "$(places dns w2)" = 'a b' ]
	[ "$(json "vms['w2']['if_host_fails']['a']['result'], vms['dns']['if_host_fails']['a']['nodes']")" = "stays ['c']" ]
}
