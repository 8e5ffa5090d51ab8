#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: the tutorial's cluster is built twice
# disaster: a VM comes back from restic into a new cluster, by the commands of docs/backup.md. The
# repository is on the third host, which survives with its configuration.
# shellcheck disable=SC2034 # for tutorial.bash
NETWORK=10.129.9
BMCS="--bmc=a:$NETWORK.21,b:$NETWORK.22,c:$NETWORK.23 --bmc-password-file=/etc/bmc"
load ../support/tutorial.bash

setup_file() {
	set_up disaster
}

teardown_file() {
	lab down
}

build_cluster() {
	step 2
	for node in a b; do
		on $node 'echo secret >/root/restic-password'
	done
}

from_manual() { # BEGINNING
	grep "^$1.*sftp:nas" "$TESTS/../docs/backup.md" | sed 's|nas:/srv|c:/var/log|; s/ &&$//; s/^relevo.*/& --timeout=60s/' | grep .
}

@test "the VMs of both hosts are backed up into one repository" {
	build_cluster
	step 3
	for guest in g1 g3; do
		until_true 90 boot_of $guest
		stamp_of $guest >"$STATE/stamp-$guest"
		on a "xmllint --xpath 'concat(//uuid, //mac/@address)' /etc/relevo/$guest.xml" >"$STATE/identity-$guest"
	done
	for command in 'restic init' 'restic unlock' 'relevo backup' 'restic check' 'restic forget'; do
		command=$(from_manual "$command")
		on a "$command"
	done
	[ "$(find "$STATE/log/c/restic/snapshots" -type f | wc -l)" = 2 ]
}

@test "both hosts are wiped, and the VMs come back in another order, with their data and addresses" {
	on c "tar -C / -cf /var/log/system.tar etc/corosync etc/default/sbd var/lib/pacemaker/cib; sync"
	for node in a b c; do lose $node; done
	replace a
	replace b
	echo 0 >"$STATE/slow-c"
	lab on c
	until_true 60 lab run c true
	prepare c
	on c 'tar -C / -xf /var/log/system.tar'
	run -2 on a "relevo join b --vote=c --watchdog $BMCS --yes --timeout=60s"
	[[ $output == *backup.md* ]]
	on c "$(grep -A1 '^systemctl stop' "$TESTS/../docs/backup.md")"
	build_cluster
	command=$(from_manual 'relevo restore')
	for guest in g3 g1; do
		on a "${command/ web / $guest } --yes"
		until_true 90 boot_of $guest
		has_record a $guest "$(<"$STATE/stamp-$guest")"
		has_record b $guest "$(<"$STATE/stamp-$guest")"
		on b "xmllint --xpath 'concat(//uuid, //mac/@address)' /etc/relevo/$guest.xml" | diff - "$STATE/identity-$guest"
	done
	step 4
	until_true 60 on a 'relevo status --timeout=60s'
}

@test "a restored VM fails over, and relevo log tells that" {
	on a 'relevo move g3 b --yes --timeout=60s'
	lose b
	until_true 120 on a 'virsh domid g3'
	until_true 120 boot_of g3
	run on a 'relevo log g3 --timeout=60s'
	[[ $output == *'relevo restore g3'*fail* ]] || fail "$output"
}
