#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# history: relevo start, stop and restart in a running cluster, and what relevo log then tells of them and of
# failures. The VM has no system, so it ignores a request to shut down, as one that hangs does.
# shellcheck disable=SC2016 # shells on the nodes expand their own variables
load ../support/node.bash
load ../support/guests.bash

NETWORK=10.180.0

describe_cluster() {
	cat <<-END
		primitive web ocf:relevo:domain params config=/var/log/web.xml hypervisor=qemu:///system \
		  migration_transport=tcp shutdown_timeout=1s op stop timeout=300s op monitor interval=1s timeout=20s \
		  meta allow-migrate=true resource-stickiness=100
		primitive after ocf:pacemaker:Dummy
		order web-first Mandatory: web after
		location web-home web 50: a
		location web-not-on-c web resource-discovery=never -inf: c
		location after-on-c after inf: c
	END
}

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name history --network $NETWORK --ssh --token 1000 up
	for node in a b; do
		bare_guest shop "$UUID" >"$STATE/log/$node/web.xml"
	done
	describe_cluster >"$STATE/cluster.crm"
	lab wait-online
	lab run a crm configure load update /run/lab/cluster.crm
	lab wait-idle
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

relevo() {
	lab run c relevo "$@" --timeout=60s </dev/null
}

runs_on() { # NODE
	lab run "$1" virsh list --name | grep -qx shop
}

has_no_failure() {
	! lab run c cibadmin --query --scope status | grep fail-count
}

parameter() { # NAME VALUE
	lab run c crm_resource --resource web --set-parameter "$1" --parameter-value "$2"
	lab wait-idle
}

is_stopping() {
	lab run c cibadmin --query --xpath '//lrm_resource[@id="web"]/*[@operation="stop" and @op-status="-1"]' &>/dev/null
}

# Kills the command as soon as it has written the role.
interrupt() { # ARGUMENT...
	printf '%s\n' '#!/bin/sh' "$(call_and_keep_input /usr/sbin/cibadmin)" 'case $* in *--modify*target-role*) kill -KILL $PPID ;; esac' >"$STATE/cibadmin"
	run -137 lab run c sh -c 'install -D /run/lab/cibadmin /run/interrupt/cibadmin; PATH=/run/interrupt:$PATH relevo "$@"; exit' \
		sh "$@" --yes --timeout=60s </dev/null
}

in_order() { # PATTERN...: each matches a later line of $output than the one before
	local pattern rest=$output
	for pattern; do
		grep -qE -- "$pattern" <<<"$rest" || fail "no '$pattern' at its place in: $output" || return
		rest=$(sed -E "0,/$pattern/d" <<<"$rest")
	done
}

@test "stop asks before it interrupts another service, and stop and start return with the result" {
	run -2 relevo stop web
	[[ $output == *"This also interrupts: after"* ]]
	runs_on a
	run -0 relevo stop web --yes
	[ "${lines[-1]}" = "web is stopped." ]
	run -1 runs_on a
	run -0 relevo stop web
	run -0 relevo stop after
	run -2 relevo start after
	[[ $output == *"needs 'web', which is stopped (relevo start web)" ]]
	run -0 relevo start web
	[ "$output" = "web runs on a." ]
	runs_on a
}

@test "--force ends a VM that ignores its shutdown, also after an interrupted restart, and counts no failure" {
	parameter shutdown_timeout 240s
	lab run c sh -c 'echo $$ >/run/restart.pid; exec relevo restart web' 3>&- &
	until_true 30 is_stopping
	lab run c sh -c 'kill -KILL "$(cat /run/restart.pid)"'
	wait $! || true
	run relevo status
	[[ $output == *"relevo restart web"* ]]
	run -1 relevo stop web --limit=1s
	[[ $output == *"has not stopped within --limit"* ]]
	run -0 relevo stop web --force --limit=60s
	run -1 runs_on a
	run -0 relevo restart web
	before=$(lab run a virsh domid shop)
	run -0 relevo restart web --force --limit=60s
	[[ ${lines[-1]} == "web runs on a." && $(lab run a virsh domid shop) != "$before" ]]
	has_no_failure
	run relevo status
	[[ $output != *"relevo restart"* ]]
}

@test "--force ends the VM that was started, although its definition was edited" {
	mv "$STATE/log/a/web.xml" "$STATE/web.xml"
	bare_guest renamed "$(</proc/sys/kernel/random/uuid)" >"$STATE/log/a/web.xml"
	relevo stop web --force --limit=60s
	run -1 runs_on a
	mv "$STATE/web.xml" "$STATE/log/a/web.xml"
}

@test "--force needs no definition that can be read, and does not wait for the shutdown" {
	parameter shutdown_timeout 240s
	relevo start web
	mv "$STATE/log/a/web.xml" "$STATE/web.xml"
	echo '<domain' >"$STATE/log/a/web.xml"
	run relevo stop web --force --yes --limit=60s
	mv "$STATE/web.xml" "$STATE/log/a/web.xml"
	[ "$status" = 0 ] || fail "$output"
	run -1 runs_on a
}

# bats test_tags=night
@test "restart is refused if a waiting service would take the room" {
	lab run c crm_attribute --node a --utilization --name seats --update 1
	lab run c crm_attribute --name placement-strategy --update utilization
	for name in seated waiting; do
		lab run c crm configure primitive $name ocf:pacemaker:Dummy meta resource-stickiness=100 utilization seats=1
		lab wait-idle
	done
	run relevo restart seated
	host=$(lab run c crm_resource --quiet --locate --resource seated)
	lab run c cibadmin --delete-all --force --xpath '//primitive[@id="seated" or @id="waiting"]'
	lab run c crm_attribute --name placement-strategy --delete
	[[ $status == 2 && $host == a && $output == *"could not start again"* ]] || fail "$output"
}

@test "the cluster finishes a start or a stop whose command does not wait because it is killed" {
	relevo stop web --force --yes
	parameter shutdown_timeout 1s
	interrupt start web
	lab wait-idle
	runs_on a
	interrupt stop web
	lab wait-idle
	run -1 runs_on a
	has_no_failure
	[[ $(lab run c cibadmin --query --scope crm_config) != *relevo-unfinished* ]]
	relevo stop web
	parameter shutdown_timeout 240s
}

@test "a start that fails gives the agent's reason, and the next one clears the failure" {
	relevo stop web --force
	sed -i 's/machine=.pc./machine="nothing"/' "$STATE"/log/[ab]/web.xml
	run -1 relevo start web
	[[ $output == *"'web' does not run: start on "*"cannot start guest 'shop'"* ]]
	sed -i 's/machine=.nothing./machine="pc"/' "$STATE"/log/[ab]/web.xml
	run -0 relevo start web
	has_no_failure
}

@test "start clears the failure of a VM that has migrated, crashed and recovered, and leaves it running" {
	local from=a to=b pid
	runs_on a || from=b to=a
	relevo move web $to --yes
	lab run $to virsh destroy shop
	until_true 30 runs_on $to
	lab wait-idle
	pid=$(lab run $to cat /run/libvirt/qemu/shop.pid)
	run -1 relevo status --json
	[[ $output == *'monitor failed on'*'"command":"relevo start web"'* ]] || fail "$output"
	run -0 relevo start web
	has_no_failure
	run relevo status
	[[ $output != *'failed on'* ]] || fail "$output"
	lab wait-idle
	[ "$(lab run $to cat /run/libvirt/qemu/shop.pid)" = "$pid" ]
	run -1 runs_on $from
	lab run $to virsh destroy shop
	until_true 30 eval '! has_no_failure'
	run -1 relevo status
	[[ $output == *'monitor failed on'* ]] || fail "$output"
	until_true 30 runs_on $to
	lab wait-idle
	relevo move --home --yes
	runs_on a
	has_no_failure
}

job_started() { # NODE: when
	lab run "$1" sh -c 'stat -c %y /var/run/Dummy-job.state'
}

# bats test_tags=night
@test "start clears a failure on the target of a migration, and an expired one, without a restart" {
	local started key=1:1:0:00000000-0000-0000-0000-000000000000
	lab run c crm configure load update - <<-END
		primitive job ocf:pacemaker:Dummy op monitor interval=1s \
		  meta allow-migrate=true migration-threshold=1 resource-stickiness=100 failure-timeout=600s
		location job-home job 50: a
		location job-not-on-c job -inf: c
	END
	lab wait-idle
	relevo move job b --yes
	lab run b rm /var/run/Dummy-job.state
	until_true 30 job_started a
	lab wait-idle
	started=$(job_started a)
	relevo start job
	has_no_failure
	lab wait-idle
	[ "$(job_started a)" = "$started" ]
	lab run c cibadmin --modify --scope status --xml-text "<lrm id='1'><lrm_resources><lrm_resource id='job'>
		<lrm_rsc_op id='job_migrate_to_0' operation_key='job_migrate_to_0' operation='migrate_to' interval='0'
		on_node='a' migrate_source='a' migrate_target='b' call-id='999' rc-code='1' op-status='0' transition-key='$key'
		transition-magic='0:1;$key' last-rc-change='$((EPOCHSECONDS - 900))' exec-time='890000'/>
		</lrm_resource></lrm_resources></lrm>"
	run -1 relevo status
	[[ $output == *'job: not monitored'* ]] || fail "$output"
	relevo start job
	run relevo status
	[[ $output != *'! job'* && $(job_started a) == "$started" ]] || fail "$output"
	relevo stop job
	lab run c crm configure delete job
}

@test "what would have no effect, or would boot half-restored disks, is refused without a change" {
	relevo stop web --force
	for row in "nothing:no service 'nothing'" "a:that is a node"; do
		run -2 relevo start "${row%%:*}"
		[[ $output == *"${row#*:}"* ]]
	done
	run -2 relevo stop fencing
	[[ $output == *"fence device"* ]]
	run -0 relevo start fencing
	while IFS='|' read -r words constraint; do
		lab run c cibadmin --create --scope constraints --xml-text "$constraint" </dev/null
		run -2 relevo start web
		[[ $output == *"$words"* ]] || fail "$output"
		lab run c cibadmin --delete --xml-text "$constraint" </dev/null
	done <<-END
		a restore or a backup is using|<rsc_location id="relevo-restore-web" rsc="web" node="a" score="-INFINITY"/>
		no node that is online may run it|<rsc_location id="none" rsc="web"><rule id="none-1" score="-INFINITY"><expression id="none-2" attribute="#uname" operation="defined"/></rule></rsc_location>
	END
	lab run c crm_attribute --name maintenance-mode --update true
	run -2 relevo start web
	[[ $output == *"does not manage 'web'"* ]]
	lab run c crm_attribute --name maintenance-mode --delete
	[ "$(lab run c crm_resource --resource web --meta --get-parameter target-role)" = Stopped ]
}

# bats test_tags=night
@test "a served address is stopped and started with all its addresses" {
	lab run a relevo serve www --address=$NETWORK.201/24,$NETWORK.202/24 --hosts=a,b --yes --timeout=60s
	run -0 relevo stop www
	[[ $(lab run a ip address; lab run b ip address) != *$NETWORK.20[12]/* ]]
	run -0 relevo start www
	[[ $(lab run a ip address; lab run b ip address) == *$NETWORK.201/* ]]
	[[ $(lab run a ip address; lab run b ip address) == *$NETWORK.202/* ]]
}

# bats test_tags=night
@test "log tells a crash, a migration and a power failure in their order, and names the host that is off" {
	relevo start web
	lab run a virsh destroy shop
	until_true 30 runs_on a
	lab wait-idle
	lab run c env SUDO_USER=anna relevo move web b --yes --timeout=60s
	lab kill b
	until_true 60 runs_on a
	lab wait-fenced b
	lab wait-idle
	run -1 relevo log web
	in_order 'root on c ran: relevo stop web --timeout=60s \(refused\)' 'web stopped on a' \
		'web failed on a: monitor: [Nn]ot running' 'web was restarted on a' 'anna on c ran: relevo move web b' \
		'b is lost' 'b was fenced by' 'web failed over from b to a, [0-9]+ s after the loss' "the log of 'b' is missing"
	[[ $output != *www* && $(grep -c 'b was fenced' <<<"$output") == 1 ]]
	lab on b
	lab wait-online
	run -0 relevo log --json
	python3 -c 'import json, sys
log = json.load(sys.stdin)
kinds = [event["kind"] for event in log["events"] if event["subject"] in ("web", None)]
assert kinds[-5:] == ["migration", "node-lost", "fenced", "failover", "node-back"], kinds
assert not log["missing_nodes"] and 0 < [e for e in log["events"] if e["kind"] == "failover"][-1]["duration_ms"] < 60000' <<<"$output"
}

# bats test_tags=night
@test "log tells a shutdown from a loss, and a stop that is blocked is no success" {
	lab run b pacemakerd --shutdown
	lab kill b
	until_true 60 lab run c sh -c '! crm_node --list | grep -q "b member"'
	run -1 relevo log b
	[[ $(grep -E ' b (is lost|was shut down)' <<<"$output" | tail -n 1) == *"was shut down" ]] || fail "$output"
	lab run c crm configure primitive stuck ocf:pacemaker:Dummy op stop on-fail=block meta target-role=Stopped
	lab run c crm configure group both stuck
	lab run c crm configure location both-on-c both inf: c
	relevo start both
	printf '#!/bin/sh\n[ "$1" != stop ]\n' | install /dev/stdin "$STATE/log/c/failing"
	lab run c mount --bind /var/log/failing /usr/lib/ocf/resource.d/pacemaker/Dummy
	run -1 relevo stop both
	[[ $output == *"'stuck' has not stopped: stop on c has failed"* ]]
}
