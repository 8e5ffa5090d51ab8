# SPDX-License-Identifier: GPL-2.0-or-later
# node: what bats files share, most of them run in a throw-away node (lab once).
bats_require_minimum_version 1.5.0
load "${BASH_SOURCE[0]%/*}/paths.bash"
load "${BASH_SOURCE[0]%/*}/tracing.bash"

AGENTS=/usr/lib/ocf/resource.d/relevo
# The same agents, called with the environment that Pacemaker gives to each action (pacemaker.bash).
AS_PACEMAKER=$TESTS/support/as-pacemaker
# That of a lab which suites share (begin_lab), and of any that sets no other: each has a switch of its own.
NETWORK=${NETWORK-10.77.0}

# Nodes have no system bus. crm_resource of pacemaker 3 takes that for its own mistake, and aborts.
export DBUS_FATAL_WARNINGS=0

# libvirt can copy the disks of a guest that runs since 7.2.
has_backups() {
	printf '%s\n' 7.2 "$(virsh --version)" | sort --version-sort --check=quiet
}

# True in the throw-away node of `lab once`, where a suite may change and end whatever it finds.
is_throw_away() {
	[ "$(uname -n)" = once ]
}

# The text of a stand-in that runs cibadmin on ./cib.xml, and goes on if that succeeds. cibadmin empties its file
# before it writes, so it gets a copy: a test that waits for a change must never see a part of the file.
cibadmin_on_file() {
	cat <<-END
		case \$1 in --query) CIB_file=\${CIB_file:-$PWD/cib.xml} exec /usr/sbin/cibadmin "\$@" ;; esac
		[ -z "\$CIB_file" ] || exec /usr/sbin/cibadmin "\$@"
		copy=$PWD/cib.\$\$
		cp $PWD/cib.xml \$copy && CIB_file=\$copy /usr/sbin/cibadmin "\$@" && mv \$copy $PWD/cib.xml || exit
	END
}

# Fails a test with words.
fail() {
	echo "$*" >&2
	return 1
}

# The last line on standard error was the reason and has these words; nothing was said twice.
reason_has() {
	local count=0 line
	while read -r line; do
		[[ $line != ocf-exit-reason:* ]] || count=$((count + 1))
	done <<<"$stderr"
	[ "$count" = 1 ] || fail "$count reason lines: $stderr" || return
	[[ ${stderr##*$'\n'} == ocf-exit-reason:*"$1"* ]] || fail "no '$1' in the last line of: $stderr"
}

# What `run --separate-stderr` sets of a command that says nothing else, at a tenth of its cost: for tests
# that call a program thousands of times.
complaint() { # COMMAND...
	status=0
	stderr=$("$@" 2>&1 >/dev/null) || status=$?
}

# The words on standard input, one a line, that are no whole word of a file.
missing_in() { # FILE
	sort -u | comm -23 - <(tr -cs 'A-Za-z0-9_' '\n' <"$1" | sort -u)
}

# Waits until a command succeeds: until_true SECONDS COMMAND...; SECONDS are for a quiet machine, a
# busy one has four times as long. Between two looks it sleeps for PAUSE and for as long as a look took,
# or three times a short look after the first two seconds: what is waited for needs the CPU, too.
until_true() {
	local end=$((SECONDS + 4 * ${SLOWDOWN-1} * $1)) patient=$((SECONDS + 2)) began took
	shift
	began=${EPOCHREALTIME/[.,]/}
	until "$@"; do
		((SECONDS < end)) || fail "still not: $*" || return 1
		took=$((${EPOCHREALTIME/[.,]/} - began))
		((SECONDS <= patient || took > 300000)) || took=$((3 * took))
		printf -v took '%d.%06d' $((took / 1000000)) $((took % 1000000))
		sleep "${PAUSE-0.05}" "$took"
		began=${EPOCHREALTIME/[.,]/}
	done
}

# True if the process is gone or a zombie. Its file descriptors vanish from /proc some milliseconds
# earlier, while the agents still see it as running.
has_exited() { # PID
	! grep -qs '^State:.[^Z]' "/proc/$1"/task/*/status
}

# The lab in STATE. A call is ended after LAB_SECONDS, except the waits that have a limit of their own and
# then report what is missing.
lab() {
	case $1 in
	wait-fenced | wait-idle | wait-gone | wait-usable) "$TESTS/lab/lab" --state "$STATE" "$@" ;;
	*) timeout "${LAB_SECONDS-150}" "$TESTS/lab/lab" --state "$STATE" "$@" ;;
	esac
}

# How often a test or a fence agent has switched the node off. `lab kill` counts too.
power_cuts() { # NODE
	grep -c " off $1 OK " "$STATE/power.log" || true
}

# A lab of the suite's own, or the one that the runner has up for several.
begin_lab() { # OPTIONS OF lab up
	export STATE=${SHARED_LAB:-$BATS_FILE_TMPDIR/state}
	[ -n "${SHARED_LAB-}" ] || lab --network "$NETWORK" "$@" up
}

# Ends what the suite has left running there, too, or bats would wait for it.
end_lab() {
	if [ -n "${SHARED_LAB-}" ]; then
		lab reset || [ -e "$BATS_FILE_TMPDIR/broken-lab" ] # a test has reported that already
	else
		lab down
	fi
}

# For the start of `setup` in a suite whose tests share a lab. It costs nothing while tests pass. After
# a test has failed and its teardown has run, the lab is checked: `lab wait-usable` for LAB_NODES (default:
# all), then COMMAND. If the lab is broken, that test prints the reason, and the remaining tests are skipped.
require_lab() { # [COMMAND...]
	if [ -e "$BATS_FILE_TMPDIR/broken-lab" ]; then
		eval 'teardown() { :; }'
		skip "not run: $(<"$BATS_FILE_TMPDIR/broken-lab")"
	fi
	suite_check=("$@")
	! declare -F suite_teardown >/dev/null || return 0 # a test has called setup again
	# Only teardown learns the result of a test, and bats has no second hook beside the suite's own.
	eval "suite_$(declare -f teardown)"
	eval 'teardown() { teardown_and_check_lab; }'
}

teardown_and_check_lab() {
	local code=0 reason
	suite_teardown || code=$?
	if [ -z "${BATS_TEST_COMPLETED-}" ] || [ "$code" != 0 ]; then
		if ! reason=$(check_lab 2>&1); then
			reason=${reason##*$'\n'}
			echo "${reason:-the lab is not usable}" | tee "$BATS_FILE_TMPDIR/broken-lab" >&2
		fi
	fi
	return "$code"
}

# The last line of its output is the reason of a failure.
check_lab() {
	# shellcheck disable=SC2086 # a list
	lab wait-usable ${LAB_NODES-} || return
	[ ${#suite_check[@]} = 0 ] || until_true 5 "${suite_check[@]}"
}

# Runs a shell's command here whose ssh and scp lead into the nodes of a lab (LAB, STATE, NETWORK), by
# name or as NETWORK.3 to c; they need no keys.
by_ssh() { # COMMAND
	local bin=$BATS_FILE_TMPDIR/bin
	mkdir -p "$bin"
	cat >"$bin/ssh" <<-END
		#!/bin/bash
		host=\${1#root@}
		[ \$host != $NETWORK.3 ] || host=c
		exec timeout 60 "$LAB" --state "$STATE" run \$host sh -c "\${*:2}"
	END
	cat >"$bin/scp" <<-'END'
		#!/bin/bash
		case $1 in
		*:*) ssh "${1%%:*}" "cat '${1#*:}'" >"$2" ;;
		*) ssh "${2%%:*}" "cat >'${2#*:}'" <"$1" ;;
		esac
	END
	chmod 755 "$bin/ssh" "$bin/scp"
	PATH=$bin:$PATH timeout 120 sh -ec "$1"
}

# A stonith_admin as that of pacemaker 2.1: unless it is verbose it shows the oldest success alone.
fence_twice() { # FIRST SECOND
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	cat >"$BATS_TEST_TMPDIR/bin/stonith_admin" <<-END
		#!/bin/sh
		event() {
			echo "<fence_event action='off' target='c' status='success' completed='\$1'/>"
		}
		echo "<pacemaker-result><list name='Fencing history'>"
		case "\$*" in *--verbose*) event "$2" ;; esac
		event "$1"
		echo "</list></pacemaker-result>"
	END
	chmod 755 "$BATS_TEST_TMPDIR/bin/stonith_admin"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH
}

# Prints a line for a stand-in that runs the real tool, and then has the XML of its input in $* too.
call_and_keep_input() { # TOOL
	# shellcheck disable=SC2016 # for the stand-in
	printf 'case $* in *--xml-pipe*) xml=$(cat); printf %%s "$xml" | %s "$@" || exit; set -- "$@" "$xml" ;; *) %s "$@" || exit ;; esac\n' "$1" "$1"
}
