#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, and many waits for a watchdog
# alone: sbd resets a host that other suites stall
# minutes: 45
# watchdog-node: a new cluster with a quorum node, watchdog fencing and 20 DRBD resources. It begins without
# any BMC, and the quorum node's host name has a domain.
NETWORK=10.129.22
load ../support/watchdog.bash

setup_file() {
	set_up_hosts wdnode 400
	on $A relevo join $B --vote=$C --watchdog --yes $SLOW </dev/null >"$STATE/joined" 2>&1
	add_services 20
}

levels_are() { # NODE DEVICES
	[ "$(on $A cibadmin --query --xpath "//fencing-level[@target='$1']" </dev/null |
		sed -n 's/.* devices="\([^"]*\)".*/\1/p' | xargs)" = "$2" ]
}

fenced_at() { # NODE: when the last wait for its watchdog has ended, in ms
	grep -ah "Self-fencing.* by $1 .*assumed complete" "$STATE"/log/*/messages | tr -d . | cut -d' ' -f1 | sort -n | tail -n 1
}

# The handlers take turns, so a slow host may not finish all of them before the fencing.
first_resumed() { # NODE: prints the resource
	grep -aoPm 1 'mirror-fence-peer\(\K\w+(?=\).* returns 4 )' "$STATE/log/$1/messages"
}

all_run_on() { # NODE
	[ "$(on "$1" crm_mon -1 </dev/null | grep -c "vm-.*Started $1")" = 20 ]
}

@test "hosts without any BMC form a cluster" {
	run -1 grep warning "$STATE/joined"
	levels_are $A watchdog
	grep -E "vm-20 .*moves to $A in [0-9]+\+? s +moves to $A in [0-9]+\+? s" "$STATE/status"
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
}

@test "BMCs that are added later become the first level, and nothing restarts" {
	pid=$(on $B pgrep -x pacemakerd)
	# shellcheck disable=SC2086 # a list of words
	run -0 on $A relevo join $B $BMCS --yes $SLOW
	[ "$(on $B pgrep -x pacemakerd)" = "$pid" ]
	levels_are $A "fence-$A watchdog"
	levels_are $B "fence-$B watchdog"
	levels_are $C watchdog
	run on $B relevo doctor $SLOW
	[[ $output =~ If\ a\ host\ fails,[a-z\ ]*[1-9]\ s ]] || fail "the quorum node's watchdog counts: $output"
	until_true 30 is_healthy
}

@test "a site vanishes with its BMC: the survivor's disks go on before the fencing, and all 20 follow" {
	watch_pauses $B 2
	began=$(now)
	lose_bmc $A
	power_off $A
	until_true 40 first_resumed $B
	run -0 on $B drbdsetup status "$(first_resumed $B)"
	[[ $output == *role:Primary* && $output != *suspended* ]] || fail "$output"
	[ -z "$(fenced_at $A)" ] || fail "the survivor has waited for the fencing"
	[ "$(records $B 1)" = 0 ]
	writes $B 1
	note "failover: $(($(now) - began)) ms"
	writes $B 2
	until_true 60 all_run_on $B
	note "all 20 run after $(($(now) - began)) ms; pause of the surviving writer: $(longest_pause) ms"
	lost_no_record $A $B 1
	restore_bmc $A
	clear_bmc_failure $A
	power_on $A
	go_home
	has_ended $B 0
	has_ended $C 0
}

@test "a site is cut off and keeps running: it has ended before the other one takes over" {
	watch_pauses $A 1
	began=$(now)
	lose_bmc $B
	lab cut $B
	until_true 60 has_ended $B 1
	run ! runs_on vm-2 $A
	writes $A 2
	note "reset after $(($(last_end $B) - began)) ms, failover after $(($(now) - began)) ms"
	writes $A 1
	note "pause of the surviving writer: $(longest_pause) ms"
	[ "$(fenced_at $B)" -gt "$(last_end $B)" ]
	lost_no_record $B $A 2
	restore_bmc $B
	clear_bmc_failure $B $A
	lab heal $B
	go_home
	has_ended $A 1
	has_ended $B 1
	has_ended $C 0
}

@test "a host whose Pacemaker hangs is reset by its sbd" {
	on $C kill_and_wait -STOP pacemaker
	until_true 30 has_ended $C 1
	PAUSE=3 until_true 90 is_cleaned_up
}

@test "the quorum node is lost: no site resets, and no writer restarts" {
	before=$(starts)
	power_off $C
	until_true 60 eval 'on $A crm_mon -1 </dev/null | grep -q "OFFLINE: . $C"'
	power_on $C
	PAUSE=3 until_true 90 is_healthy
	[ "$(starts)" = "$before" ]
	has_ended $A 1
	has_ended $B 1
}

@test "a quorum node that comes back empty gets its sbd from relevo join" {
	on $C sh -c 'fsfreeze --freeze /etc; dd if=/dev/zero of=/dev/vda bs=4k count=1 conv=fsync status=none'
	lab kill $C
	until_true 60 eval 'on $A crm_mon -1 </dev/null | grep -q "OFFLINE: . $C"'
	until_true 60 on $C true
	pid=$(on $B pgrep -x pacemakerd)
	run -0 on $A relevo join $C --yes $SLOW
	[ "$(on $B pgrep -x pacemakerd)" = "$pid" ]
	on $C systemctl is-active sbd
	run -0 on $C relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
}

@test "another timeout changes all that depend on it, and a promoted resource stays promoted" {
	on $A cibadmin --create --scope resources --xml-text '<clone id="leader"><meta_attributes id="leader-meta">
		<nvpair id="leader-promotable" name="promotable" value="true"/></meta_attributes>
		<primitive id="state" class="ocf" provider="pacemaker" type="Stateful"><operations>
		<op id="state-10" name="monitor" interval="10s" role="Promoted"/>
		<op id="state-11" name="monitor" interval="11s" role="Unpromoted"/></operations></primitive></clone>'
	until_true 30 eval 'on $A crm_mon -1 </dev/null | grep -q Promoted:'
	before=$(starts)
	run -0 on $A relevo join $B --watchdog-timeout=15s --yes $SLOW
	[ "$(option stonith-watchdog-timeout) $(option stonith-timeout)" = '30s 180s' ]
	for node in $A $B $C; do
		on $node grep -x SBD_WATCHDOG_TIMEOUT=15 /etc/default/sbd
	done
	until_true 30 is_healthy
	[ "$(starts)" = "$before" ]
	# Pacemaker logs "Result of demote operation for state" when it demotes that resource.
	run -1 grep -a 'Result of demote operation for state' "$STATE"/log/*/messages
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
}

@test "the quorum node leaves only together with watchdog fencing" {
	before=$(starts) ended=$(wc -l <"$STATE/ends")
	on $A cibadmin --delete --xml-text '<clone id="leader"/>'
	run -2 on $A relevo leave $C --yes $SLOW
	[[ $output == *"would reset one host whenever the other is off"* ]] || fail "$output"
	run -0 on $A relevo leave $C --no-watchdog --yes $SLOW
	for node in $A $B $C; do
		run ! on $node pgrep -x sbd
	done
	until_true 30 is_healthy
	grep -E 'vm-1 .*manual failover' "$STATE/status"
	[ "$(starts)" = "$before" ]
	[ "$(wc -l <"$STATE/ends")" = "$ended" ]
}

@test "one command gives two running hosts qnetd and watchdog fencing" {
	before=$(starts) ended=$(wc -l <"$STATE/ends")
	run -0 on $A relevo join $B --vote=qnetd:$C --watchdog --yes $SLOW
	until_true 30 is_healthy
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
	[ "$(starts)" = "$before" ]
	[ "$(wc -l <"$STATE/ends")" = "$ended" ]
}

@test "a site leaves, and the last host keeps its watchdog and its writers" {
	ended=$(wc -l <"$STATE/ends")
	run -0 on $A relevo drain $B --yes $SLOW
	before=$(starts)
	run -0 on $A relevo leave $B --yes $SLOW
	on $A systemctl is-active sbd
	count=$(records $A 2)
	until_true 60 writes_more_than $((count + 200)) $A 2 # twice the watchdog's timeout
	[ "$(starts)" = "$before" ]
	[ "$(wc -l <"$STATE/ends")" = "$ended" ]
}
