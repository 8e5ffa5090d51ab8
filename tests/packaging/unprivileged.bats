#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# compiles: one small file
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

# Runs tests/unprivileged/run on a build of empty files, so that any test that it starts fails.
run_on_empty_build() { # WRAPPER...
	local build=$BATS_TEST_TMPDIR/build
	mkdir -p "$build"/{helpers,daemons,man,completions}
	touch "$build"/{units,helpers/a,daemons/a,man/a.7,man/a.8,completions/a}
	"$@" "$TESTS/unprivileged/run" "$build" cc
}

@test "root in a user namespace with one user runs no test, and the build goes on" {
	run -77 unshare -r "$CONFINE" echo started
	[[ $output != *started* ]]
	run -0 run_on_empty_build unshare -r
	[[ $output == *"NOT RUN"*nobody* ]]
}

@test "a host that runs relevo, or whose /tmp is noexec, runs no test, and the build goes on" {
	run run_on_empty_build
	[[ $status != 0 && $output != *"NOT RUN"* ]]
	# sh reads the script, which cannot be executed if the clone is below /tmp.
	run -0 run_on_empty_build unshare -m sh -ec 'mount --rbind /tmp /tmp; mount -o remount,bind,noexec /tmp; exec sh "$@"' sh
	[[ $output == *"NOT RUN"*confine* ]]
	mkdir -m 700 /run/relevo
	run run_on_empty_build
	rmdir /run/relevo
	[[ $status == 0 && $output == *"NOT RUN"*/run/relevo* ]]
}

@test "without seccomp the command is not run, and the exit code says why" {
	cc -shared -fPIC -o "$BATS_TEST_TMPDIR/prctl.so" -x c - <<<'int prctl(void) { return -1; }'
	run -77 env LD_PRELOAD="$BATS_TEST_TMPDIR/prctl.so" "$CONFINE" echo started
	[[ $output == *seccomp* && $output != *started* ]]
}

@test "the option nocheck also selects the build profile that needs no test tools" {
	cd "$BATS_TEST_TMPDIR"
	mkdir -p bin relevo-1/packaging/debian
	tar -cf source.tar relevo-1
	printf '#!/bin/sh\nprintenv DEB_BUILD_PROFILES >../profiles.deb\ntouch ../relevo-agents_1.deb ../relevo.changes\n' >bin/dpkg-buildpackage
	chmod +x bin/dpkg-buildpackage
	PATH=$PWD/bin:$PATH
	DEB_BUILD_OPTIONS=nocheck DEB_BUILD_PROFILES=cross "$TESTS/../packaging/deb" source.tar out
	[ "$(cat out/profiles.deb)" = "cross nocheck" ]
	DEB_BUILD_OPTIONS=terse DEB_BUILD_PROFILES=cross "$TESTS/../packaging/deb" source.tar out
	[ "$(cat out/profiles.deb)" = cross ]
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
