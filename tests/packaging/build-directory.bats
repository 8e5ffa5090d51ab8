#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# compiles: one file, in several directories
# night: it tests only the Makefile
# build-directory: the sources compile to the same bytes in a directory of any name.
load ../support/node.bash

compile_in() { # DIRECTORY
	mkdir -p "$1/tests"
	cp -a "$TESTS"/../{Makefile,agents,command,fence,lib} "$1"
	env -u MAKEFLAGS make -s -C "$1" CFLAGS=-g build/obj/lib/base/host_name.o
}

@test "spaces, quotes and shell characters in the directory's name change nothing" {
	local name
	cd "$BATS_TEST_TMPDIR"
	compile_in plain
	for name in "My Projects" "Ann's (old) \"copy\" & \$HOME; más"; do
		compile_in "$name"
		cmp {plain,"$name"}/build/obj/lib/base/host_name.o
	done
}

@test "the standard is C23, or C11 if the compiler refuses that" {
	local compiler
	for compiler in true:gnu23 false:gnu11; do
		run -0 env -u MAKEFLAGS make --dry-run -C "$TESTS/.." B="$BATS_TEST_TMPDIR" CC="${compiler%:*}" \
			"$BATS_TEST_TMPDIR/obj/lib/base/host_name.o"
		[[ $output == *" -std=${compiler#*:} "* ]] || fail "$output"
	done
}
