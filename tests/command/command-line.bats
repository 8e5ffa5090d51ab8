#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# command-line: careless options and unusable output, above all for relevo shutdown. The hosts a, b and c
# are this node under three names, and their systemctl only records its call.
load ../support/node.bash

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"$WORK/bin/$1"
	chmod +x "$WORK/bin/$1"
}

setup_file() {
	is_throw_away
	hostname a
	printf '#!/bin/sh\ncat >/dev/null; echo "ok 3 2 1:1:a 2:1:b 3:1:c"\n' >"$BATS_FILE_TMPDIR/votes"
	chmod +x "$BATS_FILE_TMPDIR/votes"
	mount --bind "$BATS_FILE_TMPDIR/votes" /usr/libexec/relevo/votes
}

teardown_file() {
	umount -l /usr/libexec/relevo/votes
}

# shellcheck disable=SC2016 # the stand-ins expand their own variables
setup() {
	local tool
	WORK=$BATS_TEST_TMPDIR PATH=$BATS_TEST_TMPDIR/bin:$PATH
	cd "$WORK" || return
	mkdir bin
	: >calls
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		exec unshare -u sh -c "hostname $2; $3"'
	for tool in systemctl systemd-run; do
		stand_in $tool "echo \"\$(uname -n) \$*\" >>$WORK/calls"
	done
	stand_in drbdsetup :
	stand_in pgrep 'exit 1'
	stand_in crm_node 'uname -n'
	stand_in cibadmin "CIB_file=$WORK/cib.xml exec /usr/sbin/cibadmin \"\$@\""
	{
		echo '<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0">'
		echo '<configuration><crm_config/><nodes>'
		printf '<node id="%s" uname="%s"/>' 1 a 2 b 3 c
		echo '</nodes><resources/><constraints/></configuration><status>'
		printf '<node_state id="%s" uname="%s" in_ccm="true" crmd="online" join="member" expected="member"/>' 1 a 2 b 3 c
		echo '</status></cib>'
	} >cib.xml
}

# Checks which hosts were powered off and rebooted, and forgets the calls.
ended() { # POWERED-OFF REBOOTED
	[ "$(awk '$NF == "poweroff" { print $1 }' calls | sort | xargs)" = "$1" ] || fail "$(cat calls)"
	[ "$(awk '$NF == "reboot" { print $1 }' calls | sort | xargs)" = "$2" ] || fail "$(cat calls)"
	: >calls
}

# Runs a command whose output and error go to a pipe that has no reader.
into_broken_pipe() {
	python3 -c 'import os, subprocess, sys
reader, writer = os.pipe()
os.close(reader)
sys.exit(subprocess.call(sys.argv[1:], stdout=writer, stderr=writer))' "$@"
}

@test "an option is never taken as the value of the one before it" {
	local words
	for words in "--reboot --print" "--reboot --pri" "--reboot -h" "--within --print" "--reboot --cancel" "--reboot=--print" \
		"--reboot —print"; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo shutdown --yes $words
		[ ${#lines[@]} = 1 ]
		[ ! -s calls ]
	done
	run -2 relevo notify --from --smtp=smtp://user:secret@127.0.0.1
	[[ $output == *--from*--smtp* && $output != *secret* ]]
	relevo shutdown --yes --reboot c
	ended "a b" c
}

@test "every node that --reboot names is rebooted" {
	relevo shutdown --yes --reboot=b --reboot=c
	ended a "b c"
	relevo shutdown --yes --reboot=a,C
	ended b "a c"
	relevo shutdown --yes --reboot=c.example.org
	ended "a b" c
	run -0 relevo shutdown --yes --reboot=gone --reboot=b
	[[ $output == *gone* ]]
	ended "a c" b
}

@test "a repeated option overrides the earlier value" {
	run -2 relevo shutdown --print --within=10m --within=5
	relevo shutdown --print --within=5 --within=10m --timeout=1 --timeout=20 >/dev/null 2>said
	[ ! -s said ]
	relevo doctor --list --cib=one.xml --cib=other.xml >/dev/null 2>said
	grep -q -- --cib said
	relevo doctor --list --cib=one.xml --cib=one.xml >/dev/null 2>said
	[ ! -s said ]
}

@test "a repeated list keeps its first value, and a second image or CD is refused" {
	run -2 relevo doctor --cib=cib.xml --skip=no-such-check --skip=agent
	[[ $output == *no-such-check* ]]
	run -2 relevo notify --mail='no<address' --mail=ops@example.org --print
	[[ $output == *'no<address'* ]]
	run -2 relevo add web --image=system.raw --image=data.raw --print
	[[ $output == *--image=* ]]
	run -2 relevo add web --iso=/a.iso --cdrom=/b.iso --cdrom=/c.iso --print
	[[ $output == *--cdrom=* ]]
}

@test "a shutdown does not depend on its output" {
	relevo shutdown --yes <&- >&- 2>&-
	ended "a b c" ""
	relevo shutdown --yes >&-
	ended "a b c" ""
	relevo shutdown --yes >/dev/full 2>&1
	ended "a b c" ""
	into_broken_pipe relevo shutdown --yes
	ended "a b c" ""
}

@test "a call that only prints fails if it cannot" {
	local words
	for words in "shutdown --print" "doctor --list" "shutdown --help" --version; do
		run -2 sh -c "relevo $words >/dev/full"
		run -2 sh -c "relevo $words >&-"
	done
	[ ! -s calls ]
}

@test "nobody is asked to confirm a plan that was not shown" {
	run -2 script -qec 'relevo shutdown >/dev/full' /dev/null <<<shutdown
	[ ! -s calls ]
	script -qec 'relevo shutdown' /dev/null <<<shutdown
	ended "a b c" ""
}

# ssh relays the two streams separately, and would otherwise put a line of one into a line of the other.
@test "a message is written to standard error in one piece" {
	run -0 python3 - <<-'END'
		import socket, subprocess
		ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
		subprocess.run(["relevo", "nothing"], stderr=theirs)
		print(ours.recv(4096).decode())
	END
	[[ $output == "relevo: 'nothing' is not a subcommand ("*")" ]] || fail "$output"
}
