#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three kernels, and many waits for a watchdog
# alone: sbd resets a host that other suites stall
# minutes: 45
# watchdog-qnetd: watchdog fencing is added to a running cluster with qnetd, and used.
NETWORK=10.129.21
load ../support/watchdog.bash

setup_file() {
	set_up_hosts wdqnetd
	on $A relevo join $B --vote=qnetd:$C $BMCS --yes $SLOW </dev/null >"$STATE/joined" 2>&1
	add_services 2
}

votes_are() { # NODE OWN EXPECTED
	on "$1" corosync-quorumtool -s </dev/null >"$STATE/votes"
	grep -qE "^ +[0-9]+ +$2 .*\(local\)" "$STATE/votes" && grep -q "^Highest expected: *$3" "$STATE/votes" &&
		grep -qE "^ +0 +[01] +Qdevice( \(votes $(($2 == 1))\))?\$" "$STATE/votes" && grep -q '^Quorate: *Yes' "$STATE/votes"
}

@test "without the option join warns, and status and doctor say that site failover is manual" {
	grep "^warning: .*failover is manual (relevo join $B --watchdog" "$STATE/joined"
	run ! on $A systemctl is-enabled sbd
	run -0 on $B relevo status $SLOW
	[[ $output =~ vm-1\ .*moves\ to\ $B\ in\ 1[5-9]\ s\ +manual\ failover ]] || fail "$output"
	[[ $output == *"on $A, run: relevo join $B --watchdog"* ]] || fail "$output"
	run on $B relevo doctor $SLOW
	[[ $output == *"If a site is lost, failover is manual"* ]] || fail "$output"
	run -2 on $B relevo drill blackout $A --really --yes $SLOW
	[[ $output == *"has no watchdog fencing"* ]] || fail "$output"
}

@test "join --watchdog refuses while another program has the watchdog, or qnetd gives no vote" {
	on $B sh -c 'touch /dev/watchdog9; setsid -f sleep 600 3</dev/watchdog9 >/dev/null 2>&1' </dev/null
	run -2 on $A relevo join $B --watchdog --yes $SLOW
	[[ $output == *"sleep uses the watchdog of '$B'"* ]] || fail "$output"
	on $B sh -c "kill_and_wait -TERM -xf 'sleep 600'; rm /dev/watchdog9"
	on $B systemctl stop corosync-qdevice
	run -2 on $A relevo join $B --watchdog --yes $SLOW
	[[ $output == *"qnetd does not vote for '$B'"* ]] || fail "$output"
	on $B systemctl start corosync-qdevice
	[ -z "$(option maintenance-mode)" ]
}

@test "an interrupted join --watchdog is reported, the same command finishes it, and nothing has stopped" {
	watch_pauses $A 1
	on $A sh -c "relevo join $B --watchdog --yes $SLOW >/var/log/join 2>&1 & echo \$! >/run/join.pid; wait" </dev/null 3>&- &
	until_true 120 grep -qs "$B: restarting Pacemaker with sbd" "$STATE/log/$A/join"
	on $A sh -c 'kill -KILL $(cat /run/join.pid)'
	until_true 60 eval 'on $B crm_mon -1 </dev/null 2>/dev/null | grep -q "Online: . $A $B "'
	run -1 on $A relevo status $SLOW
	[[ $output == *"a change of watchdog fencing has not finished"* ]] || fail "$output"
	run -0 on $A relevo join $B --watchdog --yes $SLOW
	[[ $output =~ $A\ +"has no hardware watchdog and will use softdog" ]] || fail "$output"
	until_true 30 is_healthy
	grep -E "vm-1 .*moves to $B in (9|1[0-2])\+? s +moves to $B in 3[0-3]\+? s" "$STATE/status"
	[ "$(starts)" = 2 ]
	[ ! -s "$STATE/ends" ]
	note "longest pause of a writer meanwhile: $(longest_pause) ms"
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
}

@test "the same command again restarts nothing" {
	pid=$(on $B pgrep -x pacemakerd)
	run -0 on $A relevo join $B --watchdog --yes $SLOW
	[ "$(on $B pgrep -x pacemakerd)" = "$pid" ]
}

@test "doctor reports the timeouts of release 0.20, and relevo join converts them while the writers run" {
	for node in $A $B; do
		on $node sed -i 's/token: 3000/token: 1000/; /interface {/,/}/d; /heuristics {/,/}/d' /etc/corosync/corosync.conf
	done
	on $A corosync-cfgtool -R
	run -1 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
	[[ $output == *"250 ms"*"relevo join $B --watchdog"* ]] || fail "$output"
	run -0 on $A relevo join $B --watchdog --yes $SLOW
	for node in $A $B; do
		on $node corosync-qdevice-tool -s | grep 'Heuristics result:.*Pass'
		on $node corosync-cmapctl -g runtime.config.totem.token | grep '= 3000'
		[ "$(on $node ps -o cls=,rtprio= -C corosync-qdevice | xargs)" = 'RR 99 RR 99' ]
	done
	until_true 30 is_healthy
	[ "$(starts)" = 2 ]
	[ ! -s "$STATE/ends" ]
	run -0 on $B relevo doctor --skip=clock,fence-test,softdog,drbd-secret $SLOW
}

@test "a site vanishes with its BMC: the other one takes over, and nothing suggests --confirm" {
	watch_pauses $B 2
	began=$(now)
	lose_bmc $A
	power_off $A
	until_true 30 grep -qa "Waiting 20s for $A to self-fence" "$STATE/log/$B/messages"
	run on $B sh -c "relevo status; relevo status --json; /usr/lib/drbd/mirror-fence-peer --explain r2"
	writes $B 1
	took=$(($(now) - began))
	[[ $output == *"waits for its watchdog"*"needs no help"* && $output != *--confirm* ]] || fail "$output"
	writes $B 2
	note "failover: $took ms; pause of the surviving writer: $(longest_pause) ms"
	lost_no_record $A $B 1
	has_ended $B 0
}

@test "the last host outlives qnetd, also with its daemon killed, and starts alone after a crash" {
	until_true 10 votes_are $B 3 3
	on $B systemctl kill --signal=KILL relevo-quorumd
	lab cut $C
	until_true 20 eval 'on $B corosync-quorumtool -s | grep -q "NV.*(local)"'
	count=$(records $B 2)
	until_true 60 writes_more_than $((count + 200)) $B 2 # twice the watchdog's timeout
	has_ended $B 0
	lab heal $C
	lab kill $B
	until_true 10 has_ended $B 1
	until_true 90 writes $B 1
	until_true 30 votes_are $B 3 3
}

@test "the other host returns while qnetd is away: normal voting is restored" {
	lab cut $C
	restore_bmc $A
	power_on $A
	until_true 90 votes_are $A 1 3
	until_true 5 votes_are $B 1 3
	run ! on $B test -e /var/lib/corosync/relevo-last-node
	lab heal $C
	clear_bmc_failure $A
	go_home
	has_ended $A 1
	has_ended $B 1
}

@test "a site is cut off and keeps running: it has ended before the other one takes over, and then waits" {
	began=$(now)
	lose_bmc $A
	lab cut $A
	until_true 60 has_ended $A 2
	run -0 on $B ip -o addr
	[[ $output != *"$ADDRESS/"* ]] || fail "$B has the address already"
	writes $B 1
	note "reset after $(($(last_end $A) - began)) ms, failover after $(($(now) - began)) ms"
	[ "$(grep -a "Self-fencing.*assumed complete" "$STATE/log/$B/messages" | tail -n 1 | tr -d . | cut -d' ' -f1)" -gt "$(last_end $A)" ]
	lost_no_record $A $B 1
	until_true 60 eval 'on $A relevo status $SLOW 2>&1 </dev/null | grep -q "relevo recover --without"'
	has_ended $A 2
	restore_bmc $A
	lab heal $A
	until_true 90 votes_are $B 1 3
	clear_bmc_failure $A
	go_home
}

@test "a host that was shut down gets no quorum by qnetd while the last one is cut off" {
	on $B systemctl stop pacemaker corosync
	until_true 30 votes_are $A 3 3
	lab cut $A
	on $B systemctl start --no-block corosync corosync-qdevice pacemaker
	until_true 60 eval 'on $B corosync-quorumtool -s 2>/dev/null | grep -q "A,V,.*(local)"'
	on $B corosync-quorumtool -s | grep '^Quorate: *No'
	writes $A 2
	lab heal $A
	go_home
	has_ended $A 2
	has_ended $B 1
}

@test "a host fails and its BMC answers: nobody waits for the watchdog" {
	waits=$(grep -ac 'to self-fence' "$STATE/log/$B/messages")
	began=$(now)
	lab kill $A
	writes $B 1
	note "failover: $(($(now) - began)) ms"
	[ "$(grep -ac 'to self-fence' "$STATE/log/$B/messages")" = "$waits" ]
	go_home
}
