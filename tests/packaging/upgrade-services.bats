#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: two releases are compiled, and three kernels run two VMs
# alone: it compiles, and sbd resets a host that other suites stall
# minutes: 60
# upgrade-services: the packages of bf47d82a build a cluster with a snapshot, a service and restic backups. Each host
# then gets this tree's packages, under systemd, and the steps of the checklist in CHANGES.md follow.
# shellcheck disable=SC2030,SC2031,SC2034,SC2086,SC2154,SC2016 # the loaded files have the variables, some of them lists
NETWORK=10.129.32
load ../support/upgrade.bash

RELEASED=bf47d82a LAB_NAME=upgradesv
RESTIC="--restic=/var/log/restic --password-file=/etc/bmc"

is_served() {
	lab run client curl --silent --fail --max-time 5 --output /dev/null "http://$ADDRESS/" </dev/null
}

# Both VMs still write in their first boot, the service answers, and no host was reset or fenced.
nothing_restarted() {
	local vm
	for vm in web-01 web-02; do
		until_true 30 counts_beyond $B $vm "$(counter $B $vm)"
		[ "$(record $B $vm | cut -d' ' -f2)" = 1 ] || fail "$vm has booted again"
	done
	is_served
	[ ! -s "$STATE/ends" ]
}

# Keeps the VM's counter before and after the command.
bracket() { # VM COMMAND...
	counter $A "$1" >"$STATE/counted-$1"
	"${@:2}"
	counter $A "$1" >>"$STATE/counted-$1"
}

# The stopped VM has the data of the bracketed command on both replicas, and boots from them.
goes_on_from_bracket() { # VM
	local least most node count
	read -r least most < <(xargs <"$STATE/counted-$1")
	for node in $A $B; do
		count=$(counter $node "$1")
		((count >= least && count <= most + 1)) || fail "$node has $count, not $least to $most"
	done
	on $B relevo start "$1" $SLOW </dev/null
	until_true 60 counts_beyond $B "$1" "$count"
}

@test "the released packages build the cluster, with a snapshot, a service and a restic backup" {
	run -0 on $A relevo --version
	[[ $output == *0.31.4* ]]
	relevo join $B --vote=$C $BMCS --watchdog
	make_image 1 >"$STATE/log/$A/counter.raw"
	for vm in web-01 web-02; do
		relevo add $vm --image=/var/log/counter.raw --size=8M --memory=64M --vcpus=1 --system=linux2016 \
			--hosts=$A,$B --home=$A --volume-group=vg
	done
	lab run client setsid -f /usr/bin/python3 -m http.server --directory /var/log 8000 \
		</dev/null >/dev/null 2>&1 3>&- 4>&-
	relevo serve www --address=$ADDRESS/24 --port=80 --to=$NETWORK.200:8000 --check=/ --sticky
	settle
	bracket web-01 relevo snapshot web-01
	on $A restic init --repo=/var/log/restic --password-file=/etc/bmc </dev/null
	bracket web-02 relevo backup web-02 $RESTIC
	nothing_restarted
}

@test "with one host upgraded, both releases report no problems, and everything moves both ways" {
	install_on $B new
	run -0 on $B relevo --version
	[[ $output == *"$VERSION"* ]]
	nothing_restarted
	for node in $A $B; do
		until_true 30 is_healthy $node || fail "$(cat "$STATE/status")"
		HOST=$node relevo drain $node
		is_served
		HOST=$node relevo drain $node --end
	done
	nothing_restarted
}

@test "the other hosts are upgraded, and the checklist restarts nothing" {
	install_on $A new
	install_on $C new
	nothing_restarted
	[ "$(findings $A)" = "drbd-error-policy drbd-resync-handler failure-timeout mirror-influence partial-failures" ] ||
		fail "$(cat "$STATE/doctor-$A")"
	on $A sh -ec "$(sed -n 's/^  \(run\|try\):  \(.*\(drbdadm\|cibadmin\)\)/\2/p' "$STATE/doctor-$A")" </dev/null
	[ "$(findings $B)" = "drbd-error-policy drbd-resync-handler partial-failures" ] || fail "$(cat "$STATE/doctor-$B")"
	on $B sh -ec "$(sed -n 's/^  run:  //p' "$STATE/doctor-$B")" </dev/null
	relevo health --enable
	relevo serve www
	settle
	for node in $A $B; do
		[ -z "$(findings $node)" ] || fail "$(cat "$STATE/doctor-$node")"
	done
	nothing_restarted
}

@test "the service keeps its old options through a change" {
	relevo change www port=80,81
	for node in $A $B; do
		run -0 on $node cat /etc/relevo/www.cfg </dev/null
		[[ $output == *httpchk* && $output == *stick-table* && $output == *$NETWORK.200:8000* ]] || fail "$output"
	done
	lab run client curl --silent --fail --max-time 5 "http://$ADDRESS:81/" </dev/null
	nothing_restarted
}

@test "the old snapshot is rolled back and deleted" {
	counts_beyond $A web-01 $(($(tail -n 1 "$STATE/counted-web-01") + 1))
	relevo rollback web-01 --stopped
	goes_on_from_bracket web-01
	relevo snapshot web-01 --delete
	for node in $A $B; do
		run -0 on $node lvs --noheadings --select 'lv_role=snapshot' </dev/null
		[ -z "$output" ]
	done
}

@test "the old restic backup restores, and its repository takes a new one" {
	counts_beyond $A web-02 $(($(tail -n 1 "$STATE/counted-web-02") + 1))
	relevo restore web-02 $RESTIC --replace --stopped
	goes_on_from_bracket web-02
	relevo move web-02 $A
	relevo backup web-02 $RESTIC
	run -0 on $A restic snapshots --repo=/var/log/restic --password-file=/etc/bmc --compact --group-by=host </dev/null
	[[ $output == *"2 snapshots"* ]] || fail "$output"
	settle
}
