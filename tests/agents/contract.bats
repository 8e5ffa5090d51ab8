#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# contract: every agent that is installed is found here and held to the OCF contract.
# Tests with the tag "unprivileged" also run in a package build, with the programs below $INSTALLED.
load ../support/node.bash
load ../support/anyone.bash

AGENTS=${INSTALLED-}$AGENTS
RNG=/usr/share/pcs/data/ocf-1.1.rng
DTD=/usr/share/resource-agents
# A library that an agent may link for its monitor and metadata; heavier ones are helpers' matter.
LIGHT='^(libc\.so\.6|libmnl\.so\.0|libjansson\.so\.4|ld-linux.*|lib(asan|ubsan|m|dl|rt|pthread|gcc_s|stdc\+\+|resolv)\.so.*)$'

setup_file() {
	export LOGGED=/var/log/messages
}

setup() {
	agents=("$AGENTS"/*)
	[ -x "${agents[0]}" ] || fail "no agent in $AGENTS"
	! is_throw_away || rm -rf /run/relevo
}

xpath() { # AGENT EXPRESSION
	local known=$BATS_FILE_TMPDIR/${1##*/}.xml # it is asked some thousand times
	[ -s "$known" ] || "$1" meta-data >"$known"
	xmllint --nowarning --xpath "$2" "$known" 2>/dev/null
}

names() { # AGENT EXPRESSION: the values of attributes, one a line
	xpath "$1" "$2" | grep -o '"[^"]*"' | tr -d '"'
}

# Tries each parameter of each agent: see parameters.py.
each_parameter() { # CHECK
	for a in "${agents[@]}"; do
		set_required "$a"
		python3 -BS "$TESTS/support/parameters.py" agent "$1" "$a"
	done
}

# The parameters without which an agent does nothing; of several of which one will do, the first.
required() { # AGENT
	names "$1" "//parameter[@required='1']/@name"
	env $(printf -- "-u %s " x "${!OCF_RESKEY_@}") "$1" validate-all 2>&1 |
		sed -n "s/.*'\([a-z_]*\)' is missing, and so are.*/\1/p"
}

# Sets the required parameters of an agent in the environment: each to the first of a few plain
# values that validate-all does not complain of. They are looked for once in a test.
set_required() {
	local name value
	unset "${!OCF_RESKEY_@}"
	declare -gA needed
	if [ -n "${needed[$1]+known}" ]; then
		eval "${needed[$1]}"
		return
	fi
	for name in $(required "$1"); do
		for value in /etc/hostname 10.77.0.40 1 web; do
			export "OCF_RESKEY_$name=$value"
			"$1" validate-all 2>&1 | grep -q "'$name'" || break
		done
	done
	needed[$1]=$(export -p | grep '^declare -x OCF_RESKEY_' || true)
	needed[$1]=${needed[$1]//declare -x /export }
}

# bats test_tags=unprivileged
@test "there are agents, and vip and domain are among them" {
	[ "${#agents[@]}" -ge 2 ]
	[ -x "$AGENTS/vip" ]
	[ -x "$AGENTS/domain" ]
}

# bats test_tags=unprivileged
@test "metadata is valid for the project's own schema" {
	for a in "${agents[@]}"; do
		"$a" meta-data | xmllint --nowarning --noout --relaxng "$TESTS/support/resource-agent.rng" - || fail "$a"
	done
}

@test "metadata is valid for the OCF 1.1 schema" {
	[ -r "$RNG" ] || fail "no $RNG"
	for a in "${agents[@]}"; do
		"$a" meta-data | xmllint --noout --relaxng "$RNG" - || fail "$a"
	done
}

@test "metadata is valid for the DTD of ocf-tester" {
	cd "$DTD"
	for a in "${agents[@]}"; do
		"$a" meta-data | xmllint --noout --valid - || fail "$a"
	done
}

# Pacemaker 3 logs a "fatal assertion" for each declaration. Older releases accept them silently.
@test "Pacemaker gets the same metadata, without DTD declarations and without an error" {
	for a in "${agents[@]}"; do
		run --separate-stderr -0 crm_resource --show-metadata "ocf:relevo:${a##*/}"
		[ -z "$stderr" ] || fail "$a: $stderr"
		[[ $output != *'<!ATTLIST'* ]] || fail "$a has declarations"
		[ "$(sed -n '/^<resource-agent/,$p' <<<"$output")" = "$("$a" meta-data | sed -n '/^<resource-agent/,$p')" ]
		xmllint --noout --relaxng "$RNG" - <<<"$output"
	done
}

# pcs and crm refuse what the metadata does not name, when a cluster changes from the one to the other.
# bats test_tags=slow
@test "every parameter of the agents that are replaced is in the metadata" {
	local ours theirs missing count=0
	while read -r ours theirs; do
		export OCF_ROOT=/usr/lib/ocf
		names "/usr/lib/ocf/resource.d/heartbeat/$theirs" '//parameter/@name' | sort >"$BATS_TEST_TMPDIR/theirs"
		missing=$(names "$AGENTS/$ours" '//parameter/@name' | sort | comm -13 - "$BATS_TEST_TMPDIR/theirs")
		[ -z "$missing" ] || fail "$ours has not these of $theirs: $missing"
		count=$((count + $(wc -l <"$BATS_TEST_TMPDIR/theirs")))
	done <<-END
		vip IPaddr2
		vip IPv6addr
		vip SendArp
		domain VirtualDomain
		domain Xen
		balancer pound
	END
	((count > 60)) || fail "only $count parameters were compared"
}

# As the peers have it: else a cluster that changes the agent has a resource that starts nowhere.
# bats test_tags=unprivileged
@test "a parameter that is empty counts as not given" {
	for a in "${agents[@]}"; do
		set_required "$a"
		run "$a" validate-all
		expected="$status $output"
		while read -r name; do
			name=OCF_RESKEY_$name
			[ -n "${!name-}" ] || export "$name="
		done < <(names "$a" '//parameter/@name')
		run "$a" validate-all
		[ "$status $output" = "$expected" ] || fail "$a: $status $output, not $expected"
	done
}

# bats test_tags=unprivileged
@test "metadata is printed for any user with an empty environment" {
	for a in "${agents[@]}"; do
		as_anyone env -i "$a" meta-data >"$BATS_TEST_TMPDIR/out" ||
			fail "$a"
		grep -q '</resource-agent>' "$BATS_TEST_TMPDIR/out" || fail "$a"
	done
}

# bats test_tags=unprivileged
@test "metadata that cannot be written is a failure" {
	for a in "${agents[@]}"; do
		run -1 sh -c "'$a' meta-data >/dev/full"
	done
}

# bats test_tags=unprivileged
@test "metadata names the program itself, and the standard's version" {
	for a in "${agents[@]}"; do
		[ "$(names "$a" '/resource-agent/@name')" = "${a##*/}" ] || fail "$a"
		[ "$(xpath "$a" 'string(/resource-agent/version)')" = 1.1 ] || fail "$a"
	done
}

# bats test_tags=slow,unprivileged
@test "mandatory actions are advertised, each with a timeout in seconds" {
	for a in "${agents[@]}"; do
		for action in start stop monitor meta-data; do
			timeout=$(names "$a" "//action[@name='$action']/@timeout" | head -n 1)
			[[ $timeout =~ ^[1-9][0-9]*s$ ]] || fail "$a $action: '$timeout'"
		done
	done
}

# bats test_tags=unprivileged
@test "an unknown action is 3, no action is 2, and each says so" {
	for a in "${agents[@]}"; do
		run --separate-stderr -3 "$a" jump
		reason_has "cannot do 'jump'"
		run --separate-stderr -2 "$a"
		reason_has "needs an action"
	done
}

# bats test_tags=unprivileged
@test "another major version of the API is refused" {
	for a in "${agents[@]}"; do
		OCF_RA_VERSION_MAJOR=2 run --separate-stderr -2 "$a" monitor
		reason_has "version '2'"
	done
}

# bats test_tags=unprivileged
@test "arguments after the action are ignored, parameters among them are taken" {
	for a in "${agents[@]}"; do
		set_required "$a"
		run --separate-stderr -7 "$a" monitor extra words
		[ -z "$output$stderr" ] || fail "$a: $output$stderr"
		run --separate-stderr -2 "$a" monitor no_such_parameter=1
		reason_has "'no_such_parameter'"
	done
}

# bats test_tags=slow,unprivileged
@test "a default parses to itself" {
	each_parameter defaults
}

# bats test_tags=unprivileged
@test "a required parameter that is missing is 6 and is named" {
	for a in "${agents[@]}"; do
		for name in $(required "$a"); do
			set_required "$a"
			unset "OCF_RESKEY_$name"
			for action in start validate-all; do
				run --separate-stderr -6 "$a" "$action"
				reason_has "'$name' is missing"
			done
		done
	done
}

# bats test_tags=slow,unprivileged
@test "bad values are refused by start and named; stop and probe go by the evidence" {
	each_parameter bad
}

# bats test_tags=unprivileged
@test "what pacemaker keeps of a refusal has the parameter, its value and the cause" {
	each_parameter reasons
}

# bats test_tags=slow,unprivileged
@test "every spelling of a boolean that pacemaker takes is taken" {
	each_parameter booleans
}

# bats test_tags=unprivileged
@test "without configuration and state: stop is 0, a probe is 7, and both are silent" {
	for a in "${agents[@]}"; do
		unset "${!OCF_RESKEY_@}"
		run --separate-stderr -0 "$a" stop
		[ -z "$output$stderr" ] || fail "$a stop: $output$stderr"
		run --separate-stderr -7 "$a" monitor
		[ -z "$output$stderr" ] || fail "$a monitor: $output$stderr"
	done
}

# bats test_tags=unprivileged
@test "a person whose parameters are no use is told so by stop and monitor" {
	for a in "${agents[@]}"; do
		unset "${!OCF_RESKEY_@}"
		for name in $(required "$a"); do
			SHELL=/bin/sh run -0 script -qec "'$a' stop" /dev/null
			[[ $output == *"stop looks only for what an earlier start has recorded"*"$name"* ]] || fail "$a: $output"
		done
	done
}

# bats test_tags=unprivileged
@test "a person who leaves out a parameter's name is told so" {
	for a in "${agents[@]}"; do
		unset "${!OCF_RESKEY_@}"
		SHELL=/bin/sh run -0 script -qec "'$a' stop 192.0.2.10" /dev/null
		[[ $output == *"ignores '192.0.2.10'"*"NAME=VALUE"* ]] || fail "$a: $output"
	done
}

# bats test_tags=unprivileged
@test "a person who writes blanks around '=' is told so" {
	for a in "${agents[@]}"; do
		unset "${!OCF_RESKEY_@}"
		for words in "ip = 192.0.2.10" "ip =192.0.2.10"; do
			run --separate-stderr -2 "$a" start $words
			[[ $stderr == *"cannot take '=' without a name before it (write NAME=VALUE without spaces)" ]] ||
				fail "$a: $stderr"
		done
	done
}

# bats test_tags=unprivileged
@test "the reason has the prefix that the cluster asks for" {
	for a in "${agents[@]}"; do
		OCF_EXIT_REASON_PREFIX='why>' run --separate-stderr -3 "$a" jump
		[[ $stderr == "why>cannot do"* ]] || fail "$a: $stderr"
	done
}

@test "the reason is in the system log too, under the agent's and the instance's name" {
	for a in "${agents[@]}"; do
		set_required "$a"
		name=$(names "$a" '//parameter/@name' | head -n 1)
		export "OCF_RESKEY_$name="$'a\nb'
		OCF_RESOURCE_INSTANCE=log-test run -6 "$a" start
		until_true 10 grep -qa "${a##*/}(log-test)\[[0-9]*\]: .*'$name'" "$LOGGED"
	done
}

# bats test_tags=slow,unprivileged
@test "status prints running or stopped for heartbeat, and other actions print nothing" {
	for a in "${agents[@]}"; do
		set_required "$a"
		run --separate-stderr -7 "$a" status
		[ "$output" = stopped ] || fail "$a: $output"
		for action in monitor stop validate-all; do
			run --separate-stderr "$a" "$action"
			[ -z "$output" ] || fail "$a $action: $output"
		done
	done
}

# bats test_tags=slow
@test "the trace has parameters, steps with their times, and the result" {
	for a in "${agents[@]}"; do
		set_required "$a"
		OCF_TRACE_RA=1 OCF_TRACE_FILE="$BATS_TEST_TMPDIR/t" OCF_RESOURCE_INSTANCE=tr run -7 "$a" monitor
		head -n 1 "$BATS_TEST_TMPDIR/t" |
			grep -q "^+[0-9]* ms: ${a##*/} monitor of 'tr', pid" || fail "$a"
		grep -q "^+[0-9]* ms: parameter $(names "$a" '//parameter/@name' | head -n 1)=" \
			"$BATS_TEST_TMPDIR/t" || fail "$a"
		grep -q '^+[0-9]* ms: monitor ends with 7' "$BATS_TEST_TMPDIR/t" || fail "$a"
		rm "$BATS_TEST_TMPDIR/t"
		OCF_TRACE_RA=1 OCF_RESOURCE_INSTANCE=tr run -7 "$a" monitor
		grep -q 'monitor ends with 7' "/var/lib/heartbeat/trace_ra/${a##*/}/tr.monitor."* || fail "$a"
		# As `crm resource trace web monitor 0 DIRECTORY` has it.
		OCF_RESKEY_trace_ra=1 OCF_RESKEY_trace_dir="$BATS_TEST_TMPDIR/traces" OCF_RESOURCE_INSTANCE=tr \
			run -7 "$a" monitor
		grep -q 'monitor ends with 7' "$BATS_TEST_TMPDIR/traces/${a##*/}/tr.monitor."* || fail "$a"
	done
}

# bats test_tags=slow,unprivileged
@test "help and the manual page name every parameter; the page is clean troff" {
	for a in "${agents[@]}"; do
		"$a" --help >"$BATS_TEST_TMPDIR/help"
		"$a" man >"$BATS_TEST_TMPDIR/man"
		for page in help man; do
			missing=$(names "$a" '//parameter/@name' | missing_in "$BATS_TEST_TMPDIR/$page")
			[ -z "$missing" ] || fail "$a $page: $missing"
		done
		run groff -man -Tutf8 -ww "$BATS_TEST_TMPDIR/man"
		[ "$status" = 0 ]
		[[ $output != *warning:* && $output != *error:* ]] || fail "$output"
		[ -s "${INSTALLED-}/usr/share/man/man7/ocf_relevo_${a##*/}.7" ] || fail "no installed page of $a"
		[[ $("$a" --version) == "relevo ${a##*/} "[0-9]* ]] || fail "$a --version"
	done
}

# Pacemaker 2.0 rejects the roles in the metadata of mirror; docs/platforms.md says what to type instead.
has_old_role_names() {
	cibadmin --version | grep -q '^Pacemaker 2\.0\.'
}

# bats test_tags=night,slow
@test "what the manual pages have one type for crm and pcs makes the same resource; they name pages that exist" {
	for page in /usr/share/man/man7/ocf_relevo_* /usr/share/man/man8/{fence_{ipmi,domain,pill,ring},relevo,ringd}.8; do
		sed -n '/^.SH SEE ALSO/,$s/^\(.*\)(\([78]\)),$/\1.\2/p' "$page" >"$BATS_TEST_TMPDIR/others"
		[ "$(wc -l <"$BATS_TEST_TMPDIR/others")" -ge 9 ] || fail "$page names no others"
		while read -r other; do
			[ -s "/usr/share/man/man${other##*.}/$other" ] || fail "$page: $other"
		done <"$BATS_TEST_TMPDIR/others"
		sed -n '/^.SH EXAMPLES/,/^.fi/p' "$page" | sed 's/\\-/-/g; s/\\&//g; s/\\e/\\/g' >"$BATS_TEST_TMPDIR/examples"
		[ -s "$BATS_TEST_TMPDIR/examples" ] || fail "$page has no examples"
		grep -q '^pcs ' "$BATS_TEST_TMPDIR/examples" || continue
		if has_old_role_names; then
			sed -i 's/role=Promoted/role=Master/; s/role=Unpromoted/role=Slave/
				/^pcs .*:mirror /s/ clone / op monitor interval=10s role=Master monitor interval=20s role=Slave&/' \
				"$BATS_TEST_TMPDIR/examples"
		fi
		for tool in crm pcs; do
			cibadmin --empty >"$BATS_TEST_TMPDIR/$tool.xml"
			CIB_file=$BATS_TEST_TMPDIR/$tool.xml crm_attribute --name stonith-enabled --update false
			sed -n "s|^pcs |&-f $BATS_TEST_TMPDIR/pcs.xml |; /^$tool /p" "$BATS_TEST_TMPDIR/examples" |
				CIB_file=$BATS_TEST_TMPDIR/$tool.xml bash -e || fail "$page: $tool"
			xmllint --xpath '//primitive/@*[name()!="id"]|//instance_attributes/nvpair/@*[name()!="id"]|//clone/meta_attributes/nvpair/@*[name()!="id"]' \
				"$BATS_TEST_TMPDIR/$tool.xml" | sort >"$BATS_TEST_TMPDIR/$tool"
		done
		diff "$BATS_TEST_TMPDIR/crm" "$BATS_TEST_TMPDIR/pcs" || fail "$page"
	done
}

# bats test_tags=unprivileged
@test "no agent is linked to a heavy library" {
	for a in "${agents[@]}"; do
		for library in $(readelf -d "$a" | sed -n 's/.*NEEDED.*\[\(.*\)\]/\1/p'); do
			[[ $library =~ $LIGHT ]] || fail "$a needs $library"
		done
	done
}

# bats test_tags=slow,night
@test "pacemaker and its front ends read the metadata" {
	crm_resource --list-agents ocf:relevo >"$BATS_TEST_TMPDIR/list"
	for a in "${agents[@]}"; do
		name=${a##*/}
		grep -qx "$name" "$BATS_TEST_TMPDIR/list" || fail "$name is not listed"
		crm_resource --show-metadata "ocf:relevo:$name" >/dev/null || fail "$name"
		run pcs resource describe "ocf:relevo:$name"
		[ "$status" = 0 ] || fail "$output"
		[[ $output == *"$(xpath "$a" 'string(/resource-agent/shortdesc)')"* ]] || fail "$output"
	done
}

@test "crm_resource --validate takes good parameters and refuses bad ones" {
	for a in "${agents[@]}"; do
		set_required "$a"
		options=()
		for name in $(required "$a"); do
			variable=OCF_RESKEY_$name
			options+=(--option "$name=${!variable}")
		done
		unset "${!OCF_RESKEY_@}"
		run crm_resource --validate --class ocf --provider relevo --agent "${a##*/}" "${options[@]}"
		[ "$status" = 0 ] || fail "$output"
		name=$(names "$a" '//parameter/@name' | head -n 1)
		run crm_resource --validate --class ocf --provider relevo --agent "${a##*/}" \
			--option "$name=x/y z"
		[ "$status" != 0 ] || fail "$a took nonsense: $output"
	done
}

# 6 keeps a resource from every node until a person forgets the failure, 2, 4 and 5 from this one. So
# they are for what only a person can mend: what may come or pass by itself is 1, and is tried again.
# A row: the code, the agent, action and parameters, what is there then, and what removes that again.
# Those of the agent mirror that need DRBD are in mirror-input.bats.
# bats test_tags=slow
@test "an exit code forbids only what is impossible" {
	local code call before after count=0
	listens() { # LINE...: of HAProxy's configuration
		printf '%s\n' 'defaults' ' timeout connect 1s' ' timeout client 1s' ' timeout server 1s' \
			'listen x' ' bind 127.0.0.1:8099' "$@" >/etc/codes.cfg
	}
	echo 'hosts: files' >/etc/nsswitch.conf
	while IFS='|' read -r code call before after; do
		[ -n "$code" ] || continue
		unset "${!OCF_RESKEY_@}"
		eval "$before"
		# shellcheck disable=SC2086 # a list
		complaint env OCF_CHECK_LEVEL=10 OCF_RESOURCE_INSTANCE=codes "$AGENTS/"$call
		eval "$after"
		[ "$status" = "$code" ] || fail "$call ($before): $status, not $code: $stderr"
		count=$((count + 1))
	done <<-'END'
		1|vip start ip=198.51.100.7/24 nic=later0
		1|vip start ip=198.51.100.7/24
		1|vip start ip=198.51.100.7 nic=eth0
		1|vip start ip=10.77.0.50 network_namespace=later
		1|vip start ip=10.77.0.50 nic=eth0|ip link set peer0 down; until_true 9 dark|ip link set peer0 up
		2|vip start ip=10.77.0.255
		2|vip start ip=10.77.0.255 nic=eth0
		2|vip start ip=10.77.0.50 nic=eth0 iflabel=eleven-char
		2|vip start ip=10.77.0.60|ip addr add 10.77.0.60/24 dev eth0 valid_lft 600 preferred_lft 600|ip addr del 10.77.0.60/24 dev eth0
		2|vip start ip=10.77.0.50/24 nic=port0 virtual_mac=9|ip link add br9 type bridge; ip link add port0 master br9 type veth; ip link set port0 up|ip link del port0; ip link del br9
		2|vip start ip=10.77.0.50/24 nic=tun9 virtual_mac=9|ip tuntap add tun9 mode tun|ip link del tun9
		5|vip start ip=fd99::5/64 nic=eth0|sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1|sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0
		6|vip start ip=10.77.0.255/24 nic=eth0
		6|vip start ip=10.77.0.1
		6|vip start ip=127.0.0.3 nic=eth0 cidr_netmask=8
		6|vip start ip=10.77.0.50/32 nic=lo virtual_mac=9
		6|vip start ip=10.77.0.50|export OCF_RESKEY_CRM_meta_clone_max=2
		6|vip start ip=10.77.0.50 nic=eth0 iflabel=fourteen-chars
		1|balancer validate-all config=/etc/codes.cfg|listens ' server a later.test:80'
		1|balancer validate-all config=/etc/codes.cfg|listens ' log later.test:514 local0'
		1|balancer validate-all config=/etc/codes.cfg cpus=auto nic=later0|listens
		1|balancer start config=/etc/codes.cfg|listens ' bind 10.77.0.99:8098'
		1|balancer start config=/etc/codes.cfg|listens; haproxy -D -p /run/codes.pid -f <(sed 's/listen x/listen y/' /etc/codes.cfg) 3>&-|kill "$(cat /run/codes.pid)"
		2|balancer validate-all config=/etc/codes.cfg|listens ' server a 300.1.1.1:80'
		2|balancer validate-all config=/etc/codes.cfg|listens ' nonsense'
		2|balancer start config=/etc/codes.cfg|listens ' bind /srv/nowhere/socket'
		5|balancer start config=/nonexistent
		5|balancer start config=/etc/codes.cfg envfile=/nonexistent|listens
		5|balancer start config=/etc/codes.cfg binary=/nonexistent|listens
		5|balancer validate-all config=/etc/codes.cfg cpus=250|listens
		6|balancer start config=codes.cfg
		5|domain start config=/nonexistent.xml
		5|domain start config=/etc/hostname
		6|domain start config=guest.xml
		6|mirror start drbd_resource=r0 adjust_master_score=x
		6|mirror validate-all drbd_resource=r0|export OCF_RESKEY_CRM_meta_clone_max=2 OCF_RESKEY_CRM_meta_clone_node_max=2
		6|mirror validate-all drbd_resource=r0|export OCF_RESKEY_CRM_meta_clone_max=2
	END
	[ "$count" = 37 ] || fail "$count rows"
}

dark() {
	! ip -br link show dev eth0 | grep -q LOWER_UP
}

# bats test_tags=night
@test "pcs makes a plain monitor of each agent and no other, unless one is asked for" {
	local a name made
	for a in "${agents[@]}"; do
		name=${a##*/}
		if [ "$name" = mirror ] && has_old_role_names; then
			continue
		fi
		set_required "$a"
		options=()
		for parameter in $(required "$a"); do
			variable=OCF_RESKEY_$parameter
			options+=("$parameter=${!variable}")
		done
		unset "${!OCF_RESKEY_@}"
		for cib in plain deep; do
			cibadmin --empty >"$BATS_TEST_TMPDIR/$cib"
		done
		pcs -f "$BATS_TEST_TMPDIR/plain" resource create x "ocf:relevo:$name" "${options[@]}"
		run -1 grep OCF_CHECK_LEVEL "$BATS_TEST_TMPDIR/plain"
		made=$(xmllint --xpath 'count(//op[@name="monitor"])' "$BATS_TEST_TMPDIR/plain")
		[ "$made" = "$(xpath "$a" 'count(//action[@name="monitor"])')" ] || fail "$name: $made monitors"
		pcs -f "$BATS_TEST_TMPDIR/deep" resource create x "ocf:relevo:$name" "${options[@]}" \
			op monitor interval=60s OCF_CHECK_LEVEL=10
		[ "$(grep -c 'name="OCF_CHECK_LEVEL"' "$BATS_TEST_TMPDIR/deep")" = 1 ] || fail "$name: level 10 is lost"
	done
}

@test "the README lists every agent with its own summary" {
	for a in "${agents[@]}"; do
		grep -qF "$(xpath "$a" 'string(/resource-agent/shortdesc)')" \
			"$TESTS/../README.md" || fail "$a is not in the README"
	done
}
