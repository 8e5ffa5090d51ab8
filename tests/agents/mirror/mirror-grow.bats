#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: a real mirror is filled, grown and checked, and each of its hosts loses its power
# mirror-grow: a mirror on LVM volumes that grows while it is written to outlives a power cut of either
# host, with its metadata on the volume itself and on one beside it.
load ../../support/drbd.bash

REPLICATION=10.126.1
ADM="drbdadm -c /var/log/drbd.conf"

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name mirgrow --network 10.126.0 --kind uml --nodes a,b --no-cluster --disks 1 --disk-mib 128 --volumes up
	cc -O2 -D_GNU_SOURCE -o "$STATE/log/a/writer" "$TESTS/lab/writer.c"
	cp "$STATE/log/a/writer" "$STATE/log/b"
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

adm() { # NODE WORDS...
	lab run "$1" drbdadm -c /var/log/drbd.conf "${@:2}"
}

both() { # COMMAND...
	lab run a "$@" 3>&- &
	lab run b "$@"
	wait $!
}

good() { # NODE
	says "$1" 'cs:Connected .* ds:UpToDate/UpToDate'
}

# A mirror of 16 MiB on volumes with other garbage on each host, also where it will grow.
make_mirror() { # METADATA
	drbd_config "" "verify-alg sha1;" | sed "s|/dev/vda|/dev/vg/r0|; s|internal|$1|" |
		tee "$STATE/log/a/drbd.conf" >"$STATE/log/b/drbd.conf"
	: >"$STATE/log/a/report"
	both sh -c "$ADM down r0; lvremove --yes vg; set -e
		lvcreate --yes --size 4M --name r0.md vg
		lvcreate --yes --size 32M --name r0 vg
		head -c 32M /dev/urandom >/dev/vg/r0
		lvreduce --yes --force --size 16M vg/r0
		sync /dev/vg/r0
		$ADM create-md --force r0
		$ADM up r0"
	adm a primary --force r0
	until_true 30 good a
}

write_records() { # RUN
	lab run a sh -c "setsid /var/log/writer /dev/drbd0 /var/log/report $1 5 >/dev/null 2>&1 &"
	until_true 20 grep -q "^$1 .*9" "$STATE/log/a/report"
}

# Every record that was acknowledged on a is there.
is_whole() { # NODE
	local last
	last=$(tail -n 1 "$STATE/log/a/report")
	lab run "$1" /var/log/writer /dev/drbd0 >"$BATS_TEST_TMPDIR/records"
	[ "$(sort -nk 3 "$BATS_TEST_TMPDIR/records" | tail -n 1 | cut -d' ' -f3)" -ge "${last##* }" ]
}

has_size() { # NODE MIB
	[ "$(lab run "$1" blockdev --getsize64 /dev/drbd0)" -gt $((($2 - 1) << 20)) ]
}

comes_back() { # NODE
	lab kill "$1"
	lab on "$1"
	adm "$1" up r0
	until_true 60 good "$1"
}

grows_and_lives() { # METADATA
	make_mirror "$1"
	write_records first
	both sh -c 'lvextend --size 32M vg/r0 && sync /dev/vg/r0'
	adm a resize r0
	until_true 30 good a
	has_size a 32
	comes_back b
	lab kill a
	until_true 30 adm b primary r0
	is_whole b
	has_size b 32
	lab on a
	adm a up r0
	until_true 60 good b
	adm b verify r0
	until_true 60 says b 'cs:Connected'
	says b ' oos:0 *$'
}

@test "a mirror with its metadata on the volume itself grows, and each host loses its power" {
	grows_and_lives internal
}

@test "a mirror with its metadata on a volume beside it grows, and each host loses its power" {
	grows_and_lives /dev/vg/r0.md
}
