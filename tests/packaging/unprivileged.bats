#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# unprivileged: the guards of make check-unprivileged. The suite packages runs the target itself.
load ../support/node.bash

setup_file() {
	export CONFINE=$BATS_FILE_TMPDIR/confine
	cc -o "$CONFINE" "$TESTS/unprivileged/confine.c"
}

@test "a confined command is not root, and has no groups or capabilities" {
	run -0 "$CONFINE" id -u
	[ "$output" = 65534 ]
	run -0 "$CONFINE" id -G
	[ "$output" = 65534 ]
	"$CONFINE" grep -E '^CapPrm:\s+0+$' /proc/self/status
}

@test "a confined command cannot connect to a socket that accepts anyone, or open an IP socket" {
	local script
	for script in \
		's = socket(AF_UNIX); s.bind("\0confine"); s.listen(); socket(AF_UNIX).connect("\0confine")' \
		'socket(AF_INET, SOCK_DGRAM)' 'socket(AF_INET6, SOCK_DGRAM)'; do
		/usr/bin/python3 -c "from socket import *; $script"
		run -1 "$CONFINE" /usr/bin/python3 -c "from socket import *; $script"
		[[ $output == *PermissionError* ]] || fail "$output"
	done
}

# Runs tests/unprivileged/units with one unit, named demo, that is this shell script.
run_unit() { # SCRIPT [LINE OF exceptions.txt]
	cd "$BATS_TEST_TMPDIR" || return
	mkdir -p tests/unit tests/unprivileged
	touch tests/unit/demo.c
	echo "${2-}" >tests/unprivileged/exceptions.txt
	printf '#!/bin/sh\n%s\n' "$1" >units
	chmod +x units
	TMPDIR=$PWD "$TESTS/unprivileged/units"
}

@test "a unit fails the run if it fails, ends early, or skips without being listed" {
	run -0 run_unit 'echo ok 1; echo 1..1'
	run -1 run_unit 'echo not ok 1; echo 1..1; exit 1'
	run -1 run_unit 'echo ok 1'
	run -1 run_unit 'echo "ok 1 # SKIP"; echo 1..1'
	run -0 run_unit 'echo "ok 1 # SKIP"; echo 1..1' 'demo partial a namespace'
	[[ $output == *demo*"a namespace"* ]]
	run -1 run_unit 'echo not ok 1; echo 1..1; exit 1' 'demo partial a namespace'
}

@test "each exception names a unit and a reason" {
	local unit kind reason
	while read -r unit kind reason; do
		[[ -f $TESTS/unit/$unit.c && $kind =~ ^(partial|omitted)$ && -n $reason ]] || fail "$unit"
	done < <(grep -v '^#' "$TESTS/unprivileged/exceptions.txt")
}
