#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: four kernels, and waits for a watchdog
# alone: sbd resets a host that other suites stall
# stale-data-pool: three hosts with qnetd and watchdog fencing. If two of them lose each other, the excluded one is
# reset before its service starts elsewhere.
export NETWORK=10.129.61
load ../support/watchdog.bash

D=kvm-03
# shellcheck disable=SC2034 # for watchdog.bash
NODES="$A $B $D $C"

setup_file() {
	local node
	MEMORY=500 set_up_hosts stalepool
	on "$A" relevo join "$B" $D --vote="qnetd:$C" --watchdog --yes "$SLOW" </dev/null
	for node in "$B" $D; do
		on "$A" cibadmin --modify --allow-create --scope configuration --xml-pipe <<-END
			<configuration><resources>
			<primitive id="of-$node" class="ocf" provider="pacemaker" type="Dummy">
			<meta_attributes id="meta-$node"><nvpair id="return-$node" name="resource-stickiness" value="0"/></meta_attributes>
			</primitive></resources><constraints>
			<rsc_location id="home-$node" rsc="of-$node" node="$node" score="100"/>
			<rsc_location id="spare-$node" rsc="of-$node" node="$A" score="50"/>
			</constraints></configuration>
		END
	done
	until_true 20 is_complete
}

is_complete() {
	runs_on "of-$B" "$B" && runs_on of-$D $D && is_healthy "$A"
}

print_daemon() { # NODE
	on "$1" systemctl show --property MainPID --value relevo-tiebreak </dev/null
}

has_other_daemon() { # NODE PID
	local pid
	pid=$(print_daemon "$1") && ((pid != 0 && pid != $2))
}

count_logged() { # NODE PATTERN
	grep -acE "$2" "$STATE/log/$1/messages" || true
}

has_logged_more() { # NODE PATTERN COUNT
	(($(count_logged "$1" "$2") > $3))
}

# Corosync excludes the node with the ID 2. COMMAND runs when that node has formed its own membership.
cut_resets_in_time() { # [COMMAND...]
	local fenced="Peer $B was terminated" alone='Sync members.1.' resets fencings memberships starts
	starts=$(count_logged "$B" 'Initializing transport')
	resets=$(ends "$B") fencings=$(count_logged "$A" "$fenced") memberships=$(count_logged "$B" "$alone")
	touch "$STATE/dark-$B"
	lab lose "$B,$D" 100
	PAUSE=0.1 until_true 10 has_logged_more "$B" "$alone" "$memberships"
	"$@"
	PAUSE=0.1 until_true 15 has_logged_more "$A" "$fenced" "$fencings"
	has_ended "$B" $((resets + 1))
	[ "$(count_logged "$B" 'Initializing transport')" = "$starts" ]
	note "the reset came $(($(now) - $(last_end "$B"))) ms before the end of the wait"
	until_true 10 runs_on "of-$B" "$A"
	runs_on of-$D $D
	has_ended "$A" 0
	has_ended $D 0
}

@test "a relevo-tiebreak that is restarted, stopped, killed or hung returns, and resets no host" {
	for action in restart stop 'kill --signal=KILL' 'kill --signal=STOP'; do
		pid=$(print_daemon "$B")
		# shellcheck disable=SC2086 # a list of words
		on "$B" systemctl $action relevo-tiebreak </dev/null
		until_true 2 has_other_daemon "$B" "$pid"
	done
	until_true 5 is_healthy
	pid=$(print_daemon "$B")
	on "$B" kill_and_wait -STOP -P "$pid" </dev/null
	until_true 10 has_other_daemon "$B" "$pid"
	[ ! -s "$STATE/ends" ]
}

@test "status reports another host without relevo-tiebreak, and the package's upgrade step starts it" {
	on "$B" sh -ec 'rm /etc/systemd/system/sbd.service.d/relevo-tiebreak.conf
		systemctl daemon-reload; systemctl disable --now relevo-tiebreak' </dev/null
	run -1 on "$A" relevo status "$SLOW"
	grep "$B.*relevo-tiebreak" <<<"$output"
	on "$B" sh -ec '/usr/libexec/relevo/watchdog-host upgrade; sync' </dev/null
	until_true 5 is_healthy "$A"
}

@test "status reports a wait that ends before the reset" {
	seconds=$(option stonith-watchdog-timeout)
	on "$A" crm_attribute --name stonith-watchdog-timeout --update 15s </dev/null
	run -1 on "$A" relevo status "$SLOW"
	[[ $output == *stonith-watchdog-timeout* ]]
	on "$A" crm_attribute --name stonith-watchdog-timeout --update "$seconds" </dev/null
}

has_sync_timeout() { # MILLISECONDS
	local node
	for node in "$A" "$B" $D; do
		on "$node" corosync-cmapctl -g quorum.device.sync_timeout </dev/null | grep -q "= $1\$" || return
	done
}

@test "doctor reports a sync_timeout that a cut can outlast, and join corrects it without a reset" {
	has_sync_timeout 10000
	for node in "$A" "$B" $D; do
		on "$node" sed -i 's/sync_timeout: .*/sync_timeout: 8000/' /etc/corosync/corosync.conf </dev/null
	done
	on "$A" corosync-cfgtool -R </dev/null
	run -1 on "$A" relevo doctor --skip=clock,fence-test,softdog "$SLOW"
	[[ $output == *"sync_timeout is 8000 ms"*"relevo join $B --watchdog"* ]] || fail "$output"
	on "$A" relevo join "$B" --watchdog --yes "$SLOW" </dev/null
	has_sync_timeout 10000
	until_true 20 is_complete
	[ ! -s "$STATE/ends" ]
}

@test "a new qnetd replaces a lost one, also for the host that the command does not name" {
	on "$C" sh -ec 'systemctl stop corosync-qnetd; rm -r /etc/corosync/qnetd/nssdb' </dev/null
	for node in "$A" "$B" $D; do
		on "$node" sed -i "s/\bhost: .*/host: $NETWORK.99/" /etc/corosync/corosync.conf </dev/null
	done
	on "$A" corosync-cfgtool -R </dev/null
	on "$A" relevo join "$B" --vote="qnetd:$C" --yes "$SLOW" </dev/null
	on $D corosync-quorumtool -s </dev/null | grep ' A,V,.*(local)'
	run -1 on $D grep -w "$NETWORK.99" /etc/corosync/corosync.conf
	until_true 20 is_complete
	[ ! -s "$STATE/ends" ]
}

@test "after a cut between two hosts, the excluded one is reset before its service starts elsewhere" {
	cut_resets_in_time
}

@test "the excluded host boots during the cut, and rejoins after it, without a reset of any host" {
	syncs=$(count_logged "$A" 'Completed service')
	power_on "$B"
	until_true 30 has_logged_more "$A" 'Completed service' "$syncs"
	lab lose "$B,$D" 0
	PAUSE=2 until_true 40 is_complete
	[ "$(ends "$A") $(ends "$B") $(ends $D)" = '0 1 0' ]
}

@test "the excluded host is also reset in time if its relevo-tiebreak hangs" {
	cut_resets_in_time on "$B" kill -STOP "$(print_daemon "$B")"
}

@test "a host whose sbd was killed fails qdevice's heuristic, although systemd has removed the pid file" {
	on $D sh -ec 'printf "relevo-state 1\nuri=qemu:///system\n" >/run/relevo/domain-vm
		relevo-tiebreak --is-active
		systemctl kill --signal=KILL sbd
		while [ -e /run/sbd.pid ]; do sleep 0.1; done
		until systemctl is-failed --quiet sbd; do sleep 0.1; done
		relevo-tiebreak --is-active || echo refused' </dev/null | grep -x refused
}
