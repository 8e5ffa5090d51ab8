#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# relevo-cluster: status and metrics in a real cluster of two sites and an arbitrator: that a site's loss
# ends as was foretold, and what is shown while half the cluster is gone, and while pacemaker hangs.
load ../support/node.bash

ADDRESS=10.122.0.50
PAUSE=0.3

setup_file() {
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name relevo --network 10.122.0 --plain a,b,c --token 1000 up
	lab wait-online
	cat >"$STATE/cluster.crm" <<-END
		primitive vip ocf:relevo:vip params ip=$ADDRESS cidr_netmask=24 op monitor interval=2s
		primitive page ocf:pacemaker:Dummy op monitor interval=2s
		group web vip page
		primitive data ocf:pacemaker:Stateful op monitor interval=2s role=Promoted \
		  op monitor interval=3s role=Unpromoted
		clone copies data meta promotable=true clone-max=2
		primitive base ocf:pacemaker:Dummy op monitor interval=2s
		colocation base-on-data inf: base copies:Promoted
		order data-then-base copies:promote base:start
		primitive here ocf:pacemaker:Dummy op monitor interval=2s
		location web-home web 50: a
		location data-home copies role=Promoted 50: a
		location here-only here resource-discovery=exclusive 0: a
		location not-on-c /^(web|copies|base)$/ resource-discovery=never -inf: c
	END
	lab run a crm configure load update /run/lab/cluster.crm
	lab run a crm_resource --wait
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

# Where a service runs by what NODE says, as Python has a list.
place() { # SERVICE NODE
	lab run "$2" relevo status --json | python3 -c "import json, sys
print([one['nodes'] for one in json.load(sys.stdin)['services'] if one['name'] == '$1'][0])"
}

is_on() { # SERVICE NODES SEEN FROM
	[ "$(place "$1" "$3")" = "$2" ]
}

row() { # WORDS AS grep -E HAS THEM
	grep -qE "$1" <<<"$output" || fail "no '$1' in: $output"
}

@test "each node foretells what happens when a site is lost, and that happens" {
	for node in a b c; do
		run lab run $node relevo status
		[ "$status" = 1 ] || fail "$output"
		row '^web +group +a .* moves to b in [1-9][0-9]? s +manual failover$'
		row '^base +Dummy +a .* moves to b in [1-9][0-9]? s +manual failover$'
		row '^copies +Stateful +a .* moves to b in [1-9][0-9]? s +manual failover$'
		row '^here +Dummy +a .* would NOT start$'
		row '^! a: if it failed now, here would not run: no other node may run it now$'
	done
	lab run b relevo metrics >/dev/null
	lab kill a
	until_true 60 is_on web "['b']" b
	until_true 60 is_on base "['b']" c
	run -1 lab run b relevo status
	row '^a +(off|lost)'
	row '^web +group +b .* would NOT start$'
	row '^! b: if it failed now, base, web, copies would not run: no quorum without b$'
	lab run b relevo metrics >"$BATS_TEST_TMPDIR/metrics"
	promtool check metrics <"$BATS_TEST_TMPDIR/metrics"
	grep -q '^relevo_service_failovers_total{service="web"} 1$' "$BATS_TEST_TMPDIR/metrics"
	grep -q "^relevo_service_month_outage_seconds{service=\"web\",month=\"$(date +%Y-%m)\"} [1-9]" \
		"$BATS_TEST_TMPDIR/metrics"
	run -1 lab run b relevo status
	row '^Down since .*: .*web [1-9][0-9]* s'
	lab wait-fenced a
	lab on a
	lab wait-online
	until_true 60 is_on here "['a']" c
	until_true 60 is_on web "['a']" c
	lab run a crm_resource --wait
}

@test "metrics need no right of root, but to be pacemaker's user, as their unit has it" {
	grep -qx 'User=hacluster' "$TESTS/../lib/systemd/relevo-metrics@.service"
	run lab run c setpriv --reuid=hacluster --regid=haclient --clear-groups --bounding-set=-all --no-new-privs \
		sh -c 'grep CapEff: /proc/self/status; relevo metrics'
	row '^CapEff:[[:space:]]0+$'
	row '^relevo_cluster_up 1$'
	row '^relevo_service_survives_site_loss.service="web",site="[ab]". 1$'
}

@test "while a daemon of pacemaker hangs it ends in time, and shows what others know" {
	run -1 lab run c sh -c 'kill_and_wait -STOP --pid $(pidof pacemaker-based); relevo status --timeout=6
		code=$?; kill -CONT $(pidof pacemaker-based); exit $code'
	row 'cibadmin: Connection timed out'
	row '^b +is a member, according to corosync$'
	run lab run c sh -c 'kill_and_wait -STOP --pid $(pidof pacemaker-fenced); relevo status --timeout=6
		code=$?; kill -CONT $(pidof pacemaker-fenced); exit $code'
	row '^web +group +'
	row "^! pacemaker's fencer did not answer"
}

@test "without a quorum it works, and says so" {
	lab kill a
	lab kill b
	until_true 60 lab run c sh -c 'relevo status | grep -q "^! this partition has no quorum$"'
}
