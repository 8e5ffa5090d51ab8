#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# backup-restic: relevo backup and restore with the real restic, nbdcopy, libvirtd and qemu.
# shellcheck disable=SC2030,SC2031 # each test has its own environment
load ../support/node.bash
load ../support/guests.bash

setup_file() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESKEY_force_stop=1 OCF_RESOURCE_INSTANCE=guest
	export RESTIC_PASSWORD=secret RESTIC_CACHE_DIR=$BATS_FILE_TMPDIR/cache
	start_libvirtd
	restic init --quiet --repo "$BATS_FILE_TMPDIR/empty"
}

teardown_file() {
	kill -KILL "$(cat "$FILES/driver.pid")" || true
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export OCF_RESKEY_config=$PWD/guest.xml RESTIC_REPOSITORY="$PWD/our repository"
	# shellcheck disable=SC2034 # for guests.bash
	disk=$PWD/disk
	TO='--restic=our repository'
	cp -a "$BATS_FILE_TMPDIR/empty" "$RESTIC_REPOSITORY"
	mkdir bin copies
	PATH=$PWD/bin:$PATH
}

teardown() {
	kill_guest || true
	for name in guest copy; do
		virsh undefine $name 2>/dev/null || true
	done
	until_true 20 sh -c '! virsh list --all --name | grep -q .'
	rm -rf /run/relevo "$RESTIC_CACHE_DIR"
}

start_with_data() { # SIZE
	head -c "$1" /dev/urandom >data
	guest_with "$IDLE" "<disk type='file'><driver name='qemu' type='raw'/><source file='$PWD/data'/>
		<target dev='vdb' bus='virtio'/></disk>"
	start_guest
}

stop_it() {
	virsh destroy guest
}

count_snapshots() {
	find "$RESTIC_REPOSITORY/snapshots" -type f | wc -l
}

restic_has_ended() {
	! pgrep -x restic
}

@test "a backup restores identically, and a failed read stores no snapshot" {
	start_with_data 3M
	run -0 relevo backup guest "$TO"
	[[ ${lines[-1]} == "restic snapshot $(find "$RESTIC_REPOSITORY/snapshots" -type f -printf %.8f)" ]]
	printf '#!/bin/sh\n/usr/bin/nbdcopy "$@" | head -c 2M\n' >bin/nbdcopy
	chmod +x bin/nbdcopy
	run -1 relevo backup guest "$TO"
	restic_has_ended
	[ "$(count_snapshots)" = 1 ]
	stop_it
	mv data original
	relevo restore guest "$TO" --replace --stopped
	cmp data original
	[ -z "$(find /run/relevo -name 'guest.xml')" ]
}

@test "a locked repository is reported with restic's remedy, also if restic says it in JSON" {
	start_with_data 1M
	cat >bin/restic <<-'END'
		#!/bin/sh
		[ "$1" = backup ] || exec echo {}
		printf '%s\n' '{"message_type":"exit_error","code":11,"message":"unable to create lock in backend: repository is already locked exclusively by PID 7 on b\nlock was created at 02:00"}' >&2
		exit 11
	END
	chmod +x bin/restic
	run -1 relevo backup guest "$TO"
	[[ $output == *'restic: repository is already locked exclusively by PID 7 on b; restic unlock'* ]] || fail "$output"
}

# bats test_tags=night
@test "after 1 % of a disk has changed, a backup adds at most 5 %, and writes no large file" {
	start_with_data 500M
	relevo backup guest "$TO"
	first=$(du -sk "$RESTIC_REPOSITORY" | cut -f1)
	dd if=/dev/urandom of=data bs=1M seek=200 count=5 conv=notrunc
	(ulimit -f 65536 && relevo backup guest "$TO")
	second=$(du -sk "$RESTIC_REPOSITORY" | cut -f1)
	echo "# $first KiB, then $((second - first)) KiB more" >&3
	((second - first > first / 100 && second - first <= first / 20))
	relevo restore guest "$TO" --name=copy --disks="$PWD/copies" --stopped
	qemu-img compare -U -f raw -F qcow2 data copies/copy-vdb.qcow2
	restic dump latest /guest.tar | tar -xO vdb.raw | cmp - data
	rm -r data copies "$RESTIC_REPOSITORY"
}

# bats test_tags=night
@test "a backup that is killed, or whose VM stops, leaves neither a snapshot nor a lock" {
	start_with_data 64M
	for end in 'kill -KILL $!' 'kill -TERM $!' stop_it; do
		relevo backup guest "$TO" --rate=4M 2>log 3>&- &
		until_true 30 grep -q 'disk vdb: 1. %' log
		eval "$end"
		if wait $!; then fail "$end: it has succeeded"; fi
		until_true 20 restic_has_ended
		until_true 20 flock -n /run/relevo/backup-guest.lock true
		[ -z "$(find "$RESTIC_REPOSITORY"/{snapshots,locks} /run/relevo/restic -type f)" ]
		rm log
	done
}

# bats test_tags=night
@test "a damaged or truncated backup is found before a disk is written, and a namesake must be chosen" {
	start_with_data 24M
	id=$(relevo backup guest "$TO" | cut -d' ' -f3)
	stop_it
	restic dump latest /guest.tar | head -c 20M | restic backup --stdin --stdin-filename=guest.tar --tag=relevo --host="$UUID"
	run -2 relevo restore guest "$TO" --replace --stopped
	[[ $output == *"to its end"* ]] || fail "$output"
	echo other | restic backup --stdin --stdin-filename=guest.tar --tag=relevo --host=other
	run -2 relevo restore guest "$TO" --replace --stopped
	[[ $output == *"several VMs"* ]] || fail "$output"
	relevo restore guest "$TO" --id="$id" --replace --stopped
	find "$RESTIC_REPOSITORY/data" -size +2M -exec dd if=/dev/zero of={} bs=1M seek=1 count=1 conv=notrunc ';'
	run -2 relevo restore guest "$TO" --id="$id" --replace --stopped
}

# bats test_tags=night
@test "bad options and repositories are refused in one line" {
	start_with_data 1M
	echo wrong >wrong
	for words in 'guest --restic=/missing' "guest --restic=$BATS_FILE_TMPDIR/empty --password-file=$PWD/wrong" 'guest . --restic=/a' \
		'guest --restic=/a --keep=2' '--restic=/a' '--all --restic=/a' 'guest . --password-file=/a' \
		'guest --restic=rest:http://me:hidden@127.0.0.1/'; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo backup $words
		[[ ${#lines[@]} = 1 && $output != *me:* ]] || fail "$words: $output"
	done
	echo "$RESTIC_REPOSITORY" >location
	run -2 relevo restore guest --restic=location
	[[ $output == *"has no backup of 'guest'"* ]] || fail "$output"
}

# bats test_tags=night
@test "in a directory, an unchanged disk gives the same image" {
	start_with_data 96M
	for method in none zstd; do
		cmp "$(relevo backup guest copies --compress=$method)/vdb.qcow2" "$(relevo backup guest copies --compress=$method)/vdb.qcow2"
	done
}
