#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# compiles: it links the agents again, from the objects of the build
# agents-alone: make agents and make install-agents in a tree without command/.
load ../support/node.bash

files_in() { # DIRECTORY
	(cd "$1" && find . -type f | sort)
}

@test "all but the command is built and installed without command/, also over an earlier installation" {
	local root=$TESTS/.. PATH=${BUILD_PATH:-$PATH}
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
		grep -vE '/(sbin|completions)/relevo$|/relevo\.8$|/share/relevo/|/relevo-(health|metrics|notify|verify)')
}

@test "check-agents gets the units of the agents, and no test that needs the command" {
	run -0 env PYTHONPATH="$TESTS/runner" python3 -Bc '
import agent_tests, re
units = agent_tests.units()
assert "arp" in units and "forecast" not in units and "plan" not in units, units
assert {"vip", "fence-ipmi"} <= {suite.name for suite in agent_tests.suites()}
for suite in agent_tests.suites():
    for tags, name, body in re.findall(r"(?ms)^(# bats [^\n]*\n)?@test ([^\n]*)(.*?)^}", suite.path.read_text()):
        if re.search(r"(?<![\w/-])relevo (backup|restore|status|doctor)|/command/", body) and not re.search("command|night", tags):
            print(suite.name, name)'
	[ -z "$output" ] || fail "these tests need the tag command: $output"
}
