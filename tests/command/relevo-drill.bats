#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# shares: a lab of guests
# relevo-drill: failures rehearsed in a cluster of real parts. After each drill, however it ended, all
# is where it was, and nothing of the drill is left in the configuration.
load ../support/node.bash

ADDRESS=$NETWORK.50
FOLDER=/var/log/drills

setup_file() {
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	begin_lab --name drill --plain a,b,c
	lab wait-online
	# Below the address, so that each move leaves that silent for longer than the least that is noted.
	cat >"$STATE/cluster.crm" <<-END
		primitive base ocf:pacemaker:Dummy params op_sleep=1 op monitor interval=10s
		primitive address ocf:relevo:vip params ip=$ADDRESS cidr_netmask=24 op monitor interval=10s
		primitive web ocf:pacemaker:Dummy op monitor interval=10s
		group site base address web meta resource-stickiness=100
		primitive job ocf:pacemaker:Dummy op monitor interval=10s \
		  op migrate_to interval=0 timeout=20s op migrate_from interval=0 timeout=20s \
		  meta allow-migrate=true resource-stickiness=100
		location site-home site 50: a
		location job-home job 50: a
		location not-on-c /^(site|job)$/ resource-discovery=never -inf: c
	END
	lab run a crm configure load update /run/lab/cluster.crm
	lab wait-idle
	lab run a cibadmin --query --scope configuration >"$STATE/configuration.xml"
}

teardown_file() {
	end_lab
}

drill() { # WORDS: on c, which runs none of the services
	lab run c relevo drill "$@" --folder=$FOLDER
}

place() { # RESOURCE
	lab run b crm_resource --quiet --locate --resource "$1"
}

is_on() { # RESOURCE NODE
	[ "$(place "$1")" = "$2" ]
}

# All is at a, as before.
all_home() {
	is_on address a && is_on web a && is_on job a
}

# Nothing of a drill is in the configuration.
no_trace() {
	run -0 lab run b cibadmin --query --scope configuration
	[[ $output != *relevo-drill* ]] || fail "$output"
}

# So that the tests after one that failed do not wait for minutes, and fail too.
begin_anew() {
	lab run a cibadmin --replace --scope configuration --xml-file /run/lab/configuration.xml
	lab run a crm_resource --cleanup
	lab run a relevo move --home --yes
}

teardown() {
	[ -n "${BATS_TEST_COMPLETED-}" ] || begin_anew
	# From Pacemaker 2.1.8 on, 105 means that the parameter was not set.
	lab run b crm_resource --resource web --delete-parameter op_sleep || [ $? = 105 ]
}

setup() {
	require_lab
	until_true 60 all_home
	lab wait-idle
}

# The value of an expression about the newest report, as `r`.
report() { # WHAT-NAME EXPRESSION
	lab run c sh -c "cat \$(ls $FOLDER/$1.*.json | tail -n 1)" |
		python3 -c "import json, sys; r = json.load(sys.stdin); print($2)"
}

# Begins a drill in the background, and waits until its address is on b. There web takes some seconds.
begin_drill() { # WORDS
	lab run b crm_resource --resource web --set-parameter op_sleep --parameter-value 3
	lab wait-idle
	drill "$@" --yes >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	drill=$!
	until_true 30 is_on address b
}

stickiness() { # RESOURCE SCORE
	lab run a crm_resource --resource "$1" --meta --set-parameter resource-stickiness --parameter-value "$2"
	lab wait-idle
}

refuses() { # WHAT IT SAYS, WORDS OF THE CALL
	run -2 drill "${@:2}"
	[[ $output == *"$1"* ]] || fail "$output"
}

@test "a move: clients notice a silence, the next drill compares it, and all is back" {
	run -0 drill move web --yes
	[[ $output == *"web stops on a and starts on b"* ]]
	[[ $output == *"web went from a to b, and is back"*"$ADDRESS had a longest downtime of "[0-9]* ]]
	all_home
	no_trace
	[ "$(report move-web "r['ok'], r['clients'][0]['name']")" = "True $ADDRESS" ]
	[ "$(report move-web "0 < r['clients'][0]['silent_away_s'] < 60")" = True ]
	[ "$(report move-web "0 < r['clients'][0]['longest_s'] < 60")" = True ]
	lab run c sh -c "cat $FOLDER/move-web.*.svg" | xmllint --noout -
	run -0 drill move job --yes
	[[ $output == *"job went from a to b live, and is back"* ]]
	run -0 drill move job --yes --json
	[ "$(report move-job "r['services'][0]['how']")" = live ]
}

# bats test_tags=night
@test "a service that stops though it was to stay is no success" {
	local code=0
	begin_drill move web
	lab run b crm_resource --resource job --meta --set-parameter target-role --parameter-value Stopped
	until_true 30 eval '! is_on job a'
	until_true 30 grep -q "The failback" "$BATS_TEST_TMPDIR/said"
	lab run b crm_resource --resource job --meta --delete-parameter target-role
	wait $drill || code=$?
	[ $code = 1 ] && grep -q "'job' was to stay on 'a', and did not" "$BATS_TEST_TMPDIR/said" ||
		fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
}

# bats test_tags=night
@test "Ctrl-C in the middle: all is led back" {
	local code=0
	begin_drill site a
	lab run c pkill -INT --oldest --exact relevo # no wait: the command handles Ctrl-C
	wait $drill || code=$?
	[ $code = 1 ] || fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
	grep -q interrupted "$BATS_TEST_TMPDIR/said"
	all_home
	no_trace
}

# bats test_tags=night
@test "Ctrl-C twice while pacemaker hangs: the rest is left to the cluster" {
	local code=0 began
	begin_drill site a --limit=30s --timeout=5s # the failback must outlast the hang, because c can be the DC
	lab run c sh -c 'kill_and_wait -STOP --pid $(pidof pacemaker-based)'
	lab run c pkill -INT --oldest --exact relevo # no wait: the command handles Ctrl-C
	until_true 20 grep -q "The failback begins" "$BATS_TEST_TMPDIR/said"
	lab run c pkill -INT --oldest --exact relevo # no wait: the command handles Ctrl-C
	began=$SECONDS
	wait $drill || code=$?
	lab run c sh -c 'kill -CONT $(pidof pacemaker-based)'
	((SECONDS - began < 20)) || fail "$((SECONDS - began)) s"
	[ $code = 1 ] || fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
	grep -q "the failback is incomplete: interrupted (the cluster fails back automatically, from [^ ]* on)" \
		"$BATS_TEST_TMPDIR/said" || fail "$(cat "$BATS_TEST_TMPDIR/said")"
	until_true 60 all_home
	lab run b cibadmin --delete-all --force --xpath "//*[starts-with(@id,'relevo-drill-')]"
}

# bats test_tags=night
@test "it refuses what the cluster could not bear, and says why" {
	refuses "add --yes" move web </dev/null
	refuses "'Web' is not a resource that can move (there are job, base, address, web)" move Web --yes
	refuses "no node has the attribute site=d (there are a, b, c)" site d --yes
	refuses "the cluster has no node 'd' (there are a, b, c)" cut d --yes --really
	lab run c sh -c 'mkdir -p /run/full && mount -t tmpfs -o size=4k none /run/full && echo >/run/full/x'
	run -2 lab run c relevo drill move web --yes --folder=/run/full
	lab run c umount -l /run/full
	[[ $output == *"cannot keep a report in '/run/full': No space left on device"* ]] || fail "$output"
	refuses "add --really" cut a --yes
	refuses "this is 'c'" cut c --yes --really
	refuses "no movable service runs there" site c --yes
	stickiness job INFINITY
	refuses "'job' would not come back: its resource-stickiness is INFINITY" move job --yes
	stickiness job 100
	lab run a crm_attribute --name stonith-enabled --update false
	refuses "fencing is off" move web --yes
	lab run a crm_attribute --name stonith-enabled --update true
	lab run a crm_attribute --node b --name standby --update on
	refuses "node 'b' is on standby" move web --yes
	lab run a crm_attribute --node b --name standby --delete
	lab wait-idle
	lab run a crm_resource --fail --resource job --node a
	until_true 30 failed
	refuses "job: asyncmon failed on a" move web --yes
	lab run a crm_resource --cleanup --resource job
	until_true 30 all_home # the cluster restarts what has failed
	no_trace
}

failed() {
	lab run a crm_mon -1 --output-as=xml | grep -q '<failure '
}

# bats test_tags=night
@test "a site: it is emptied, and all comes back" {
	run -0 drill site a --yes
	[[ $output == *"job live-migrates from a to b"* ]]
	[ "$(report site-a "sorted(s['name'] for s in r['services'])")" = "['address', 'base', 'job', 'web']" ]
	all_home
	no_trace
}

@test "the plan of a power cut names the services that move" {
	run -2 drill cut a --really </dev/null
	[[ $output == *"job stops on a and starts on b"*"add --yes"* ]] || fail "$output"
	all_home
}

# A node of the lab would be back within a token's time, before anything has moved: so it stays off.
# bats test_tags=night
@test "a node's power is cut: its services run elsewhere, and come back with it" {
	local said=$BATS_TEST_TMPDIR/said
	lab run c crm_resource --resource fencing --set-parameter pcmk_reboot_action --parameter-value off
	lab wait-idle
	drill cut a --yes --really >"$said" 2>&1 3>&- &
	drill=$!
	until_true 60 grep -q "The failback begins" "$said" || fail "$(<"$said")"
	lab on a
	wait $drill || fail "$(<"$said")"
	lab run c crm_resource --resource fencing --delete-parameter pcmk_reboot_action
	[[ $(<"$said") == *"The fence device of a works"*"address went from a to b, and is back"* ]] || fail "$(<"$said")"
	[[ $(<"$said") != *"was not tested"* ]] || fail "$(<"$said")"
	[ "$(report cut-a "0 < r['fenced_s'] <= r['started_s'] <= r['away_s']")" = True ]
	[ "$(power_cuts a)" -ge 1 ]
	all_home
	no_trace
}

# A drill whose stand-in reports a reboot of a that the cluster has not even noticed.
drill_with_instant_reboot() { # COMMAND: runs during the reboot
	lab run c sh -c 'cat >/run/stonith_admin && chmod +x /run/stonith_admin' <<-END
		#!/bin/sh
		[ "\$1" = --reboot ] || exec /usr/sbin/stonith_admin "\$@"
		$1
	END
	lab run c env PATH=/run:/usr/sbin:/usr/bin relevo drill cut a --yes --really --folder=$FOLDER
}

# bats test_tags=night
@test "a drill is not ok if the fenced node is back before its services have started elsewhere" {
	run -1 drill_with_instant_reboot 'crm_resource --fail --resource fencing --node b && crm_resource --wait'
	[[ $output == *"the failover of "*job*" was not tested"* ]] || fail "$output"
	[ "$(report cut-a "r['ok']")" = False ]
	lab run a crm_resource --cleanup
	no_trace
}

# bats test_tags=night
@test "a drill fails if the fenced node is back, and a service has failed on the other node" {
	run -1 drill_with_instant_reboot 'crm_resource --fail --resource job --node b && crm_resource --wait'
	[[ $output == *"'job' is back on 'a': it has failed on 'b'"* ]] || fail "$output"
	[ "$(report cut-a "r['ok']")" = False ]
	lab run a crm_resource --cleanup
}

# An agent of a guest's type, whose address answers only when the test says that it has booted.
# bats test_tags=night
@test "a guest that was started anew has time to boot" {
	local node said=$BATS_TEST_TMPDIR/said
	for node in a b c; do
		lab run $node sh -c 'mount --bind /usr/lib/ocf/resource.d/pacemaker/Dummy /usr/lib/ocf/resource.d/heartbeat/Xen'
	done
	lab run a crm --force configure primitive slow ocf:heartbeat:Xen meta resource-stickiness=100
	lab run client ip address add "$NETWORK.60/24" dev br0
	lab wait-idle
	drill move slow --yes --address="$NETWORK.60" >"$said" 2>&1 3>&- &
	drill=$!
	until_true 30 grep -q "Then everything" "$said"
	lab run client ip address del "$NETWORK.60/24" dev br0
	until_true 60 grep -q "Waiting: guests boot, for 300 s at most" "$said" || fail "$(<"$said")"
	lab run client ip address add "$NETWORK.60/24" dev br0
	wait $drill || fail "$(<"$said")"
	lab run a crm --force configure delete slow
	for node in a b c; do
		lab run $node umount -l /usr/lib/ocf/resource.d/heartbeat/Xen
	done
}

# bats test_tags=night
@test "the drill's own node dies: the cluster moves everything back by itself" {
	begin_drill site a --limit=20s
	lab kill c
	wait $drill || true
	until_true 60 all_home
	lab wait-fenced c
	lab on c
	lab wait-online
	run -0 lab run b crm_mon -1
	[[ $output != *standby* ]]
	# If c was the DC, the new one repeats a pending monitor, and Dummy fails when two of them overlap.
	lab run a crm_resource --cleanup --operation monitor --interval 10s
	until_true 60 drill move web --yes # once the lease has ended
	all_home
	no_trace
}

# Moves

move() { # WORDS
	lab run c relevo move "$@"
}

no_move() { # WHAT IT SAYS, WORDS OF THE CALL
	run -2 move "${@:2}"
	[[ $output == *"$1"* ]] || fail "$output"
}

# bats test_tags=night
@test "what is moved stays there, status names its home, and one command brings all back" {
	run -0 move job b --yes
	[[ $output == *"job live-migrates from a to b"*"job runs on b." ]] || fail "$output"
	run -0 move web b --yes
	[[ $output == *"address stops on a and starts on b"*"site runs on b." ]] || fail "$output"
	no_trace
	lab wait-idle
	is_on job b
	is_on web b
	run -0 move job b
	[ "$output" = "job is there already." ]
	run -0 lab run c relevo status
	[[ $output == *"(Not on the preferred node: job belongs on a, site belongs on a. To move them back, run: relevo move --home)"* ]] ||
		fail "$output"
	lab run c relevo status --json | python3 -c "import json, sys
assert [one['home'] for one in json.load(sys.stdin)['services']] == ['a', 'a']"
	lab run c crm_attribute --node a --name standby --update on
	run -1 move --home
	[[ $output == *"'job' stays: its preferred node 'a' is not online, but standby"* ]] || fail "$output"
	lab run c crm_attribute --node a --name standby --delete
	run -0 move --home --yes
	all_home
	no_trace
	run -0 move --home
	[ "$output" = "No service is away from its preferred node." ]
	run -0 lab run c relevo status
	[[ $output != *Away* ]] || fail "$output"
}

@test "a move that the cluster would not make, or would take back, is refused" {
	no_move "move needs a service and a node, or --home (relevo move SERVICE NODE, or" job
	no_move "give either a node or --home" job b --home
	no_move "'Job' is not a service (there are job, site)" Job b
	no_move "the cluster has no node 'd' (there are a, b, c)" job d
	no_move "'job' may not run on 'c'" job c
	no_move "add --yes" job b </dev/null
	stickiness job 10
	no_move "'job' would leave 'b' again at once: its resource-stickiness is too low" job b --yes
	advice=${output#*to keep it there: }
	[[ $advice == *" 150)" ]] || fail "$output"
	lab run c sh -c "${advice%)}"
	no_move "add --yes" job b </dev/null
	stickiness job 100
	lab run a cibadmin --modify --xml-text '<rsc_location id="job-home" score="INFINITY"/>'
	no_move "'job' cannot stay on 'b': nothing outweighs its preference for 'a'" job b --yes
	lab run a cibadmin --modify --xml-text '<rsc_location id="job-home" score="50"/>'
	lab run a cibadmin --create --scope constraints \
		--xml-text '<rsc_location id="cli-prefer-job" rsc="job" role="Started" node="a" score="INFINITY"/>'
	no_move "the cluster would not move 'job' to 'b' (crm_resource --clear" job b --yes
	lab run a crm_resource --clear --resource job
	all_home
	no_trace
}

@test "an answer counts only for the plan that it was given for" {
	local mover said=$BATS_TEST_TMPDIR/said
	{
		until_true 30 grep -qs "Begin?" "$said" || exit
		lab run a crm_resource --resource job --meta --set-parameter allow-migrate --parameter-value false >/dev/null </dev/null
		echo y
		until_true 30 grep -q "job stops" "$said" || exit
		echo n
	} | lab run c script -qec "relevo move job b" /dev/null >"$said" || mover=$?
	lab run a crm_resource --resource job --meta --set-parameter allow-migrate --parameter-value true
	[[ $mover = 2 && $(<"$said") == *"live-migrates"*"has changed meanwhile"*"job stops on a"*"Begin?"* ]] ||
		fail "$mover: $(<"$said")"
	all_home
}

@test "a live migration that fails is not called a success" {
	lab run a sh -c 'sed "s/^ *migrate_to).*/migrate_to) exit 1 ;; x)/" /usr/lib/ocf/resource.d/pacemaker/Dummy >/run/Dummy
		chmod +x /run/Dummy; mount --bind /run/Dummy /usr/lib/ocf/resource.d/pacemaker/Dummy'
	run move job b --yes
	lab run a umount -l /usr/lib/ocf/resource.d/pacemaker/Dummy
	[[ $status = 1 && $output == *"job runs on b."*"'job' could not be live-migrated: it was restarted"* ]] || fail "$output"
	lab run a crm_resource --cleanup --resource job
	run -0 move --home --yes
}

# bats test_tags=night
@test "Ctrl-C does not call back a move, and status says that a service is starting" {
	local mover
	lab run b crm_resource --resource web --set-parameter op_sleep --parameter-value 3
	lab wait-idle
	move site b --yes >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	mover=$!
	until_true 30 is_on address b
	lab run c pkill -INT --oldest --exact relevo # no wait: the command handles Ctrl-C
	until_true 10 eval 'lab run b relevo status | grep -E "^site +group +b +starting"'
	wait $mover || fail "$(cat "$BATS_TEST_TMPDIR/said")"
	grep -q "cannot be cancelled" "$BATS_TEST_TMPDIR/said"
	is_on web b
	no_trace
	lab run b crm_resource --resource web --delete-parameter op_sleep
	run -0 move site --home --yes
}

# Drains

drain() { # WORDS
	lab run c relevo drain "$@"
}

# bats test_tags=night
@test "a second migration to a node stays live if its transition is aborted" {
	lab run c relevo move job b --yes
	lab run c relevo move job a --yes
	lab run a kill_and_wait -STOP -x pacemaker-execd # holds migrate_to
	lab run c relevo move job b --yes 3>&- &
	until_true 20 lab run c cibadmin --query --xpath "//lrm_rsc_op[@operation='migrate_to'][@op-status=-1]"
	lab run c attrd_updater --name abort --update "$RANDOM"
	until_true 20 lab run c cibadmin --query --xpath "//nvpair[@name='abort']"
	lab run a pkill -CONT -x pacemaker-execd # no wait: the move waits
	wait $!
	lab run c relevo move job a --yes
}

@test "a drained host is empty until its end, and all is home after that" {
	run -0 drain a --yes
	[[ $output == *"job live-migrates from a to b"*"clients of site wait for about "*"a is drained after "*"relevo drain a --end"* ]] || fail "$output"
	is_on address b
	is_on web b
	is_on job b
	lab wait-idle
	is_on job b
	refuses "'a' is drained (relevo drain a --end" site b --yes
	no_move "'a' is drained (relevo drain a --end" --home --yes
	run -2 drain b --yes
	[[ $output == *"not now: 'a' is drained"* ]]
	run -0 drain a --yes
	[[ $output == *"a has no services to move"* ]]
	run -0 drain a --end
	all_home
	run -0 lab run b cibadmin --query --scope constraints
	[[ $output != *relevo-dr* ]] || fail "$output"
	run -0 drain a --end
	[[ $output == *"a is not drained"* ]]
	lab run c crm_attribute --node b --name standby --update on
	run -2 drain a --yes
	[[ $output == *"not now: node 'b' is on standby"* ]] || fail "$output"
	lab run c crm_attribute --node b --name standby --delete
}

# A server on both nodes, and an address that moves live; a client stays for some seconds, if it is let.
begin_visit() { # SECONDS
	local node
	cat >"$STATE/front.crm" <<-END
		primitive front ocf:relevo:vip params ip=$NETWORK.51 cidr_netmask=24 \
		  meta allow-migrate=true resource-stickiness=100
		location front-home front 50: a
	END
	lab run a crm configure load update /run/lab/front.crm
	for node in a b; do
		lab run $node sh -c 'setsid python3 -c "import socketserver
class Guest(socketserver.StreamRequestHandler):
    def handle(self):
        self.rfile.read()
socketserver.ThreadingTCPServer((\"\", 7007), Guest).serve_forever()" >/dev/null 2>&1 </dev/null &'
	done
	lab wait-idle
	is_on front a
	lab run client timeout "$1" bash -c "exec 5<>/dev/tcp/$NETWORK.51/7007 && read -r <&5" 3>&- &
	visit=$!
	until_true 20 lab run a sh -c 'ss -Hnt sport = 7007 | grep -q ESTAB'
}

end_visits() {
	lab run a crm --force configure delete front-home front
	lab run a kill_and_wait -TERM -f socketserver || true
	lab run b kill_and_wait -TERM -f socketserver || true
	lab wait-idle
}

# bats test_tags=night
@test "a drained host waits for a connection that was open before its address moved" {
	local code=0
	begin_visit 12
	run -0 drain a --yes
	! kill -0 $visit 2>/dev/null || fail "it did not wait: $output"
	wait $visit || code=$?
	[ $code = 124 ] || fail "the connection was cut: $code, $output"
	[[ $output == *"Waiting: 1 connection that was open before an address moved may still end"* ]] ||
		fail "$output"
	run -0 drain a --end
	end_visits
}

# bats test_tags=night
@test "a drained host serves again if the others are lost, and knows what to do then" {
	run -0 drain a --yes
	lab run c crm_attribute --node b --name standby --update on
	until_true 60 is_on job a
	until_true 60 is_on web a
	lab run c crm_attribute --node b --name standby --delete
	lab wait-idle
	until_true 60 is_on job b
	run -0 drain a --end
	all_home
}

# bats test_tags=night
@test "Ctrl-C while a host is emptied: the same command goes on" {
	local code=0
	lab run b crm_resource --resource web --set-parameter op_sleep --parameter-value 3
	lab wait-idle
	drain a --yes >"$BATS_TEST_TMPDIR/said" 2>&1 3>&- &
	drain=$!
	until_true 30 is_on address b
	lab run c pkill -INT --oldest --exact relevo # no wait: the command handles Ctrl-C
	wait $drain || code=$?
	[ $code = 1 ] || fail "$code: $(cat "$BATS_TEST_TMPDIR/said")"
	grep -q "a is not fully drained (run the same command again to resume, or add --end to move the services back" "$BATS_TEST_TMPDIR/said" ||
		fail "$(cat "$BATS_TEST_TMPDIR/said")"
	run -0 drain a --end
	all_home
}
