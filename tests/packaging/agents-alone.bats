#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# compiles: it links the agents again, from the objects of the build
# agents-alone: make agents and make install-agents in a tree without command/.
load ../support/node.bash

files_in() { # DIRECTORY
	(cd "$1" && find . -type f | sort)
}

@test "all but the command is built and installed without command/, also over an earlier installation" {
	local root=$TESTS/..
	cd "$BATS_TEST_TMPDIR"
	mkdir -p tree/build/obj
	cp -a "$root"/{Makefile,agents,fence,lib,man} tree
	cp -a "$root"/build/obj/{agents,fence,lib} tree/build/obj
	cp -a "$root/build/flags" tree/build
	env -u MAKEFLAGS make -s -C tree agents
	env -u MAKEFLAGS make -s -C tree install-agents DESTDIR="$PWD/new root"
	env -u MAKEFLAGS make -s -C tree install-agents DESTDIR="$PWD/new root"
	"new root/usr/lib/ocf/resource.d/relevo/vip" meta-data | grep '<resource-agent name="vip"'
	run -1 grep -rl '/usr/sbin/relevo ' "new root/usr/lib/systemd"
	diff <(files_in "new root") <(files_in "$root/build/stage" |
		grep -vE '/(sbin|completions)/relevo$|/relevo\.8$|/share/relevo/|/relevo-(metrics|notify|verify)')
}
