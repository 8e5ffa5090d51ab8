#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# contract-fence: every fence agent of the project is found here and held to the fence agent API.
# Tests with the tag "unprivileged" also run in a package build, with the programs below $INSTALLED.
load ../support/node.bash
load ../support/anyone.bash

RNG=$TESTS/support/fence-agent.rng
LOGGED=/var/log/messages
# Heavier libraries are helpers' matter.
LIGHT='^(libc\.so\.6|libjansson\.so\.4|ld-linux.*|lib(asan|ubsan|m|dl|rt|pthread|gcc_s|stdc\+\+|resolv)\.so.*)$'
# Nobody is there: 192.0.2.0/24 has no route in a node (RFC 5737).
VALUES=(192.0.2.9 /dev/null/none qemu+tcp://192.0.2.9/system 1 web)

setup() {
	fences=()
	for source in "$TESTS"/../fence/*.c; do
		fences+=("${INSTALLED-}/usr/sbin/$(basename "$source" .c)")
	done
	[ -x "${fences[0]}" ] || fail "no ${fences[0]}"
	unset PCMK_service
}

xpath() { # PROGRAM EXPRESSION
	local known=$BATS_FILE_TMPDIR/${1##*/}.xml # it is asked some thousand times
	[ -s "$known" ] || "$1" -o metadata >"$known"
	xmllint --nowarning --xpath "$2" "$known" 2>/dev/null
}

names() { # PROGRAM EXPRESSION: the values of attributes, one a line
	xpath "$1" "$2" | grep -o '"[^"]*"' | tr -d '"'
}

# Tries each parameter of each program: see parameters.py.
each_parameter() { # CHECK
	for f in "${fences[@]}"; do
		set_required "$f"
		python3 -BS "$TESTS/support/parameters.py" fence "$1" "$f" "${options[@]}"
	done
}

# Sets `options` to what a program asks for, and a plug.
set_required() { # PROGRAM
	local name value
	options=(plug=nobody timeout_of_nothing=1)
	for _ in {1..9}; do
		name=$(printf '%s\n' action=validate-all "${options[@]}" | "$1" 2>&1 |
			sed -n "s/.*parameter '\([a-z_]*\)' is missing.*/\1/p")
		[ -n "$name" ] || return 0
		for value in "${VALUES[@]}"; do
			call "$1" action=validate-all "${options[@]}" "$name=$value"
			[[ $stderr != *"'$name'"* ]] && break
		done
		options+=("$name=$value")
	done
}

# The options as lines; sets status, output and stderr.
call() { # PROGRAM NAME=VALUE...
	local program=$1
	shift
	run --separate-stderr "$program" < <(printf '%s\n' "$@")
}

# bats test_tags=unprivileged
@test "metadata is valid, and names the program itself" {
	for f in "${fences[@]}"; do
		"$f" -o metadata | xmllint --noout --relaxng "$RNG" - || fail "$f"
		[ "$(names "$f" '/resource-agent/@name')" = "${f##*/}" ] || fail "$f"
		diff <("$f" -o metadata) <(echo action=metadata | "$f") || fail "$f"
		diff <("$f" -o metadata) <(echo option=meta-data | "$f") || fail "$f"
	done
}

# bats test_tags=unprivileged
@test "metadata and the manual page need no other option, no environment and no rights" {
	for f in "${fences[@]}"; do
		for action in metadata manpage; do
			as_anyone env -i "$f" -o $action \
				>"$BATS_TEST_TMPDIR/out" || fail "$f $action"
			[ -s "$BATS_TEST_TMPDIR/out" ]
			run -1 sh -c "'$f' -o $action >/dev/full"
		done
	done
}

# bats test_tags=slow,unprivileged
@test "the API's actions are there, and the common parameters under all their names" {
	for f in "${fences[@]}"; do
		missing=$(printf '%s\n' on off reboot status monitor metadata manpage validate-all | sort |
			comm -23 - <(names "$f" '//action/@name' | sort))
		[ -z "$missing" ] || fail "$f: $missing"
		missing=$(printf '%s\n' action plug port delay role_delay power_timeout power_wait shell_timeout \
			login_timeout retry_on stonith_status_sleep disable_timeout plug_separator separator \
			verbose debug_file | sort | comm -23 - <(names "$f" '//parameter/@name' | sort))
		[ -z "$missing" ] || fail "$f: $missing"
		[ "$(xpath "$f" "string(//parameter[@name='port']/@deprecated)")" = 1 ]
		[ "$(xpath "$f" "string(//parameter[@name='plug']/@obsoletes)")" = port ]
		[ -z "$(names "$f" '//parameter/@name' | sort | uniq -d)" ] || fail "$f: a name twice"
	done
}

# Each parameter, whether it is deprecated, and what it obsoletes, with '|' between them.
table() { # PROGRAM
	"$1" -o metadata | python3 -BS "$TESTS/support/parameters.py" table | sort -u
}

# bats test_tags=slow
@test "every parameter of the program that is replaced is there, deprecated if it is so there" {
	local ours peer missing
	cd "$BATS_TEST_TMPDIR"
	for pair in fence_ipmi:fence_ipmilan fence_bmc:fence_redfish fence_domain:fence_virsh fence_pill:fence_sbd fence_ring:fence_xvm; do
		ours=/usr/sbin/${pair%:*} peer=/usr/sbin/${pair#*:}
		table "$peer" >peer
		[ "$(wc -l <peer)" -ge 14 ] || fail "$pair"
		table "$ours" >ours
		missing=$(comm -13 <(cut -d'|' -f1,3 ours | sort) <(cut -d'|' -f1,3 peer | sort | grep -v '|$'))
		[ -z "$missing" ] || fail "$pair: what these obsolete: $missing"
		sed -i 's/|[^|]*$//' ours peer
		if ! grep -q '|1$' peer; then # an old fence_xvm calls nothing deprecated
			sed -i 's/|1$/|/' ours
		elif [ "${peer##*/}" = fence_xvm ]; then # has a level under the name that others have for a file
			sed -i 's/^debug|$/debug|1/' peer
		fi
		missing=$(comm -13 <(sort ours) <(sort peer))
		[ -z "$missing" ] || fail "$pair: $missing"
	done
}

# bats test_tags=unprivileged
@test "no two options have one letter" {
	for f in "${fences[@]}"; do
		letters=$(names "$f" "//parameter[not(@deprecated)]/getopt/@mixed" |
			sed -n 's/^-\(.\), .*/\1/p' | sort | uniq -d)
		[ -z "$letters" ] || fail "$f: $letters"
	done
}

# bats test_tags=unprivileged
@test "an unknown action is 1 and named, and actions are known in upper case too" {
	for f in "${fences[@]}"; do
		call "$f" action=jump
		[ "$status" = 1 ] && [[ $stderr == *"cannot do 'jump'"* ]] || fail "$f: $stderr"
		call "$f" action=METADATA
		[ "$status" = 0 ] && [[ $output == *"</resource-agent>" ]] || fail "$f"
	done
}

# bats test_tags=slow,unprivileged
@test "unknown options: ignored on standard input, refused on the command line, never shown whole" {
	for f in "${fences[@]}"; do
		set_required "$f"
		call "$f" action=validate-all "${options[@]}" new_option=s3cret no-equals-s3cret \
			'#comment=1' '' '   ' '=s3cret'
		[ "$status" = 0 ] || fail "$f: $stderr"
		[[ $stderr == *"'timeout_of_nothing'"* && $stderr != *s3cret* ]] || fail "$f: $stderr"
		run -1 "$f" -o validate-all --new-option=s3cret
		[[ $output == *"'--new-option'"* && $output != *s3cret* ]] || fail "$f: $output"
		run -1 "$f" -o validate-all word
		run -1 "$f" -o
	done
}

# bats test_tags=slow,unprivileged
@test "what is not understood never becomes a reboot, which is the action if none is given" {
	local line
	for f in "${fences[@]}"; do
		set_required "$f"
		for line in 'action status' acton=status action= 'export action=status' $'nodename=\naction='; do
			call "$f" "$line" explain=1 "${options[@]/#timeout_of_nothing=*/verbose=0}"
			[ "$status" = 1 ] || fail "$f took '$line': $output $stderr"
			[[ $stderr == *"add a line such as action=status"* ]] || fail "$f '$line': $stderr"
		done
		run -1 "$f" --action= --explain --plug=nobody
		call "$f" $'\xef\xbb\xbfaction=status' explain=1 "${options[@]}"
		[[ $output$stderr != *reboot* ]] || fail "$f with a byte-order mark: $output $stderr"
	done
}

# bats test_tags=slow,unprivileged
@test "standard input and the command line mean the same, by each name of a parameter" {
	each_parameter line
}

# bats test_tags=unprivileged
@test "the trace shows no password, under no name" {
	for f in "${fences[@]}"; do
		set_required "$f"
		call "$f" action=off explain=1 verbose=1 "${options[@]}" password=s3cret
		[ "$status" = 0 ] && [[ $stderr == *"parameter plug='nobody'"* ]] || fail "$f: $stderr"
		[[ $stderr != *s3cret* ]] || fail "$f: $(grep s3cret <<<"$stderr")"
	done
}

# bats test_tags=slow,unprivileged
@test "a default parses to itself" {
	each_parameter defaults
}

# bats test_tags=slow,unprivileged
@test "a bad value is named; it is 1 where the verdict depends on it, and else ignored" {
	each_parameter bad
}

# bats test_tags=slow,unprivileged
@test "what is only about the trace stops no fencing: verbose=2, debug=1, a relative path" {
	for f in "${fences[@]}"; do
		set_required "$f"
		for option in verbose=2 debug=1 debug_file=fence.log verbose_level=-1 debug_file=/no/such/file; do
			call "$f" action=off explain=1 "${options[@]}" "$option"
			[ "$status" = 0 ] && [[ $output == *"switch it off"* ]] || fail "$f $option: $stderr"
			[[ $stderr == *"is ignored"* || $stderr == *"cannot write the trace"* ]] ||
				fail "$f says nothing of $option: $stderr"
		done
	done
}

# bats test_tags=slow,unprivileged
@test "hexadecimal numbers, and words in any case, where there is only one meaning" {
	for f in "${fences[@]}"; do
		set_required "$f"
		for name in $(names "$f" '//parameter[not(@deprecated) and content/@type="select"]/@name'); do
			for value in $(names "$f" "//parameter[@name='$name']/content/option/@value"); do
				call "$f" action=VALIDATE-ALL "${options[@]}" "$name=${value^^}" verbose=NO
				[ "$status" = 0 ] || [[ $stderr == *"privlvl=$value may not switch"* ]] || fail "$f $name=${value^^}: $stderr"
			done
		done
		call "$f" action=validate-all "${options[@]}" retry_on=0x2 verbose=Yes
		[ "$status" = 0 ] && [[ $stderr == *"parameter retry_on='2'"* ]] || fail "$f: $stderr"
	done
}

# bats test_tags=unprivileged
@test "input that is no text or too long is 1" {
	for f in "${fences[@]}"; do
		run -1 sh -c "printf 'action=metadata\n\0\n' | '$f'"
		[[ $output == *"they are not text"* ]] || fail "$f: $output"
		run -1 sh -c "yes plug=x | head -c 70000 | '$f'"
		[[ $output == *"they are too long"* ]] || fail "$f: $output"
		run -1 "$f" </dev/null
		run -1 sh -c "head -c 60000 /dev/urandom | '$f'"
	done
}

# bats test_tags=slow
@test "a device that is not there: 1 for every action, and no word of success" {
	for f in "${fences[@]}"; do
		set_required "$f"
		for action in on off reboot status monitor; do
			call "$f" "action=$action" "${options[@]}" login_timeout=1 shell_timeout=1 \
				power_timeout=1
			[ "$status" = 1 ] || fail "$f $action: $status $output"
			[ -z "$output" ] || fail "$f $action: $output"
			[[ $stderr == *"${f##*/}: cannot "* ]] || fail "$f $action: $stderr"
		done
	done
}

# bats test_tags=slow
@test "every fencing leaves a receipt, and a look does not" {
	for f in "${fences[@]}"; do
		set_required "$f"
		call "$f" action=monitor "${options[@]}" nodename=look login_timeout=1 shell_timeout=1
		call "$f" action=off "${options[@]}" nodename='n "1"' login_timeout=1 shell_timeout=1
		until_true 10 sh -c "grep -a '${f##*/}\[' $LOGGED | grep -aq '^[^{]*{.*\"n '"
		grep -a "${f##*/}\[" "$LOGGED" | grep -ao '{.*' | python3 -c '
import json, sys
receipts = [json.loads(line) for line in sys.stdin]
assert not [r for r in receipts if r.get("node") == "look"], receipts
receipts = [r for r in receipts if r.get("node") == "n \"1\""]
assert len(receipts) == 1, receipts
for key in ("fencing", "result", "state", "plug", "node", "program", "device", "host", "caller",
            "begun", "evidence", "took_ms"):
    assert key in receipts[0], key
assert receipts[0]["result"] == "failed" and receipts[0]["state"] == "unknown"
' || fail "$f"
	done
}

took() { # PROGRAM ACTION NAME=VALUE...: milliseconds
	local begin
	begin=$(date +%s%N)
	call "$1" "action=$2" "${options[@]}" login_timeout=200ms shell_timeout=200ms \
		power_timeout=200ms "${@:3}"
	echo $((($(date +%s%N) - begin) / 1000000))
}

# bats test_tags=night,slow
@test "delay and role_delay are waited for before off and reboot, and only there" {
	for f in "${fences[@]}"; do
		set_required "$f"
		for action in off reboot; do
			ms=$(took "$f" $action delay=1 role_delay=1)
			((ms >= 2000)) || fail "$f $action: $ms ms"
		done
		for action in on status monitor; do
			ms=$(took "$f" $action delay=40 role_delay=40)
			((ms < 40000)) || fail "$f $action: $ms ms"
		done
	done
}

# libvirt's note of a guest's process: of this one.
note_guests() { # NAME...
	mkdir -p /run/libvirt/qemu
	for name; do
		echo $$ >/run/libvirt/qemu/$name.pid
	done
}

# bats test_tags=slow,night
@test "role_delay is shared by what runs here" {
	for f in "${fences[@]}"; do
		set_required "$f"
		call "$f" action=off "${options[@]}" explain=1 role_delay=60
		[[ $output == *"wait 60 s (role_delay 60 s: nothing here)"* ]] || fail "$f: $output"
		note_guests one
		call "$f" action=off "${options[@]}" explain=1 role_delay=60
		[[ $output == *"wait 30 s (role_delay 60 s: 1 guest here)"* ]] || fail "$f: $output"
		note_guests two
		ms=$(took "$f" off role_delay=3 nodename=shared)
		((ms >= 1000)) || fail "$f: $ms ms"
		until_true 10 grep -aq \
			"${f##*/}\[.*waits 1000 ms (role_delay) before it fences 'shared': 2 guests here" \
			$LOGGED
		call "$f" action=on "${options[@]}" explain=1 role_delay=60
		[[ $output != *"wait"*"role_delay"* ]] || fail "$f: $output"
		rm /run/libvirt/qemu/{one,two}.pid
	done
}

# bats test_tags=slow
@test "explain says the steps, does none of them, and touches nothing" {
	for f in "${fences[@]}"; do
		set_required "$f"
		for action in reboot Reboot; do
			call "$f" action=$action "${options[@]}" explain=1 delay=60 nodename=explained
			[ "$status" = 0 ] || fail "$f: $stderr"
			[[ $output == *"wait 60 s (delay)"*"until it is off"*"fenced"*"on"* ]] || fail "$output"
		done
		run -1 grep -aq "${f##*/}\[.*explained" "$LOGGED"
	done
}

# bats test_tags=slow,unprivileged
@test "a plug must be named, and none may be empty" {
	for f in "${fences[@]}"; do
		[ "$(xpath "$f" "string(//parameter[@name='plug']/@required)")" = 1 ] || continue
		set_required "$f"
		for action in on off reboot status; do
			for plug in '' , a, ,a a,,b; do
				call "$f" "action=$action" "${options[@]}" "plug=$plug"
				[ "$status" = 1 ] && [[ $stderr == *"'plug'"* ]] ||
					fail "$f $action '$plug': $stderr"
			done
		done
	done
}

# bats test_tags=slow,unprivileged
@test "help and the manual page name every parameter; the page is clean troff" {
	for f in "${fences[@]}"; do
		"$f" --help >"$BATS_TEST_TMPDIR/help"
		"$f" -o manpage >"$BATS_TEST_TMPDIR/man"
		missing=$(names "$f" '//parameter/@name' | tr - _ | missing_in "$BATS_TEST_TMPDIR/help")
		[ -z "$missing" ] || fail "$f --help: $missing"
		run groff -man -Tutf8 -ww "$BATS_TEST_TMPDIR/man"
		[ "$status" = 0 ]
		[[ $output != *warning:* && $output != *error:* ]] || fail "$output"
		[ -s "${INSTALLED-}/usr/share/man/man8/${f##*/}.8" ] || fail "no installed page of $f"
		[[ $("$f" --version) == "relevo ${f##*/} "[0-9]* ]] || fail "$f --version"
	done
}

# What bash offers for the last word; '=' is a word of its own there.
offered() { # WORD...
	bash -c '. "${INSTALLED-}/usr/share/bash-completion/completions/$1"
		compopt() { echo "compopt $*"; }
		COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
		_relevo_"$1"
		echo "${COMPREPLY[*]}"' bash "$@"
}

# bats test_tags=unprivileged
@test "bash completes options, actions and the words of a list" {
	for f in "${fences[@]}" "${INSTALLED-}/usr/sbin/ringd"; do
		diff <(offered "${f##*/}" -- | tail -n 1 | tr ' ' '\n' | tr -d =) \
			<("$f" --help | grep -oP '^  (-., )?\K--[a-z0-9-]+') || fail "$f"
	done
	[ "$(offered fence_ipmi --auth = m)" = "md5 md2" ]
	[ "$(offered fence_ipmi --auth =)" = "md5 md2 password none" ]
	[ "$(offered fence_ipmi -o re)" = reboot ]
	[ "$(offered fence_domain --action = list)" = "list list-status" ]
	[ "$(offered fence_ipmi --action = list)" = "" ]
	[ "$(offered fence_ipmi --cip)" = $'compopt -o nospace\n--cipher=' ]
	[ "$(offered fence_ipmi --lanp)" = --lanplus ]
	[ "$(offered fence_pill -d /dev/v)" = "compopt -o default" ]
}

# bats test_tags=unprivileged
@test "no fence agent is linked to a heavy library" {
	for f in "${fences[@]}"; do
		for library in $(readelf -d "$f" | sed -n 's/.*NEEDED.*\[\(.*\)\]/\1/p'); do
			[[ $library =~ $LIGHT ]] || fail "$f needs $library"
		done
	done
}

# bats test_tags=slow,night
@test "pacemaker and its front ends read the metadata" {
	stonith_admin --list-installed >"$BATS_TEST_TMPDIR/list"
	for f in "${fences[@]}"; do
		name=${f##*/}
		grep -qw "$name" "$BATS_TEST_TMPDIR/list" || fail "$name is not listed"
		stonith_admin --metadata --agent "$name" | grep -q "name=\"$name\"" || fail "$name"
		run pcs stonith describe "$name"
		[ "$status" = 0 ] || fail "$output"
		# pcs may fold the line.
		[[ $(tr -s ' \n' ' ' <<<"$output") == *"$(names "$f" '/resource-agent/@shortdesc')"* ]] || fail "$output"
	done
}

# bats test_tags=slow,night
@test "stonith_admin --validate takes good parameters and refuses bad ones" {
	for f in "${fences[@]}"; do
		set_required "$f"
		given=()
		for option in "${options[@]}"; do
			[[ $option == timeout_of* ]] || given+=(--option "$option")
		done
		run stonith_admin --validate --agent "${f##*/}" "${given[@]}"
		[ "$status" = 0 ] || fail "$output"
		run stonith_admin --validate --agent "${f##*/}" "${given[@]}" --option delay=soon
		[ "$status" != 0 ] || fail "$f took nonsense: $output"
	done
}

@test "the README lists every fence agent with its own summary" {
	for f in "${fences[@]}"; do
		grep -qF "$(names "$f" '/resource-agent/@shortdesc')" \
			"$TESTS/../README.md" || fail "$f is not in the README"
	done
}
