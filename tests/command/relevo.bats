#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# relevo: its words for a person, and what status and metrics say of a cluster that pacemaker's tools
# read from a file. relevo-cluster.bats has a real one.
load ../support/node.bash

ROOT=$TESTS/..
CIB="python3 -B $TESTS/support/cib.py"
PORT=18964

# Two sites and an arbitrator, as docs/examples has them, with all at home.
setup_file() {
	cd "$BATS_FILE_TMPDIR"
	$CIB empty a b c >cib.xml
	CIB_file=$PWD/cib.xml crm configure load update \
		"$EXAMPLES/active-active/cluster.crm" 2>/dev/null
	crm_simulate --xml-file cib.xml --simulate --save-output up.xml --quorum 1 \
		--node-up a --node-up b --node-up c >/dev/null
}

setup() {
	cd "$BATS_TEST_TMPDIR"
	cp "$BATS_FILE_TMPDIR/up.xml" cib.xml
	export CIB_file=$PWD/cib.xml
}

json() { # EXPRESSION: of what status says, as `it`
	relevo status --json >json || true
	python3 -c "import json; it = json.load(open('json')); print($1)"
}

service() { # NAME EXPRESSION: of that service, as `one`
	json "[$2 for one in it['services'] if one['name'] == '$1'][0]"
}

# Not CIB_file: what is in a file has no outages.
as_cluster() {
	mkdir -p bin
	printf '#!/bin/sh\nCIB_file=%s exec %s "$@"\n' "$CIB_file" "$(command -v cibadmin)" >bin/cibadmin
	chmod 755 bin/cibadmin
	export PATH=$PWD/bin:$PATH
	unset CIB_file
}

refused() { # WORDS COMMAND...
	run -2 --separate-stderr "${@:2}"
	[ -z "$output" ] || fail "printed: $output"
	[[ $stderr == "relevo: "*"$1"* ]] || fail "$stderr"
	[ "$(wc -l <<<"$stderr")" = 1 ] || fail "$stderr"
}

@test "a wrong call is refused with a line that says why" {
	run -2 --separate-stderr relevo
	[[ $stderr == "usage: relevo SUBCOMMAND"* ]]
	refused "'stats' is not a subcommand (relevo --help" relevo stats
	refused "'\\xc2\\x9b2J' is not a subcommand" relevo $'\u009b2J' # a terminal would be cleared
	refused "colour" relevo status --colour
	refused "timeout" relevo status --timeout=soon
	refused "leaves the cluster no time" relevo status --timeout=0
	refused "takes options alone, not 1 operand" relevo metrics a
	refused "'output' has no value" relevo metrics --output=
	as_cluster
	refused "cannot write '/run': Is a directory" relevo metrics --output=/run
	run -0 relevo Status --help
}

@test "an older pacemaker, whose scheduler writes no XML, is named as the cause" {
	mkdir old
	printf '#!/bin/sh\necho "crm_simulate: Unknown option --output-as=xml" >&2\n' >old/crm_simulate
	chmod 755 old/crm_simulate
	PATH=$PWD/old:$PATH run -1 --separate-stderr relevo status
	[ "$stderr" = "relevo: this needs pacemaker 2.1 or newer" ] || fail "$stderr"
}

@test "status: that nobody knows what happens if a site fails is a problem" {
	mkdir bin
	printf '#!/bin/sh\ncase "$*" in *--node-fail=a*) exit 1;; esac\nexec %s "$@"\n' \
		"$(command -v crm_simulate)" >bin/crm_simulate
	chmod 755 bin/crm_simulate
	PATH=$PWD/bin:$PATH run -1 relevo status
	[[ $output == *$'\n'"! a: what happens if it fails is not known: pacemaker's scheduler did not answer"$'\n'* ]] || fail "$output"
}

@test "status shows a shadow CIB, and says so" {
	cp cib.xml /var/lib/pacemaker/cib/shadow.plan
	unset CIB_file
	export CIB_shadow=plan
	rm -f /run/relevo/forecast.json
	run -0 relevo status
	[[ $output == *"moves to b"*$'\n'"(All this is from the shadow CIB 'plan', as CIB_shadow is set.)" ]] ||
		fail "$output"
	cmp cib.xml /var/lib/pacemaker/cib/shadow.plan
	CIB_shadow=plna refused "CIB_shadow is set, and 'plna' cannot be read (unset CIB_shadow to query the cluster)" \
		relevo status
}

@test "a full /run keeps nobody from looking" {
	mkdir -p /run/relevo
	mount -t tmpfs -o size=16k none /run/relevo
	head -c 12000 /dev/zero >/run/relevo/fill
	run relevo status
	umount -l /run/relevo
	[[ $output == *"moves to b"* ]] || fail "$output"
}

# Up to 0.14.0 each left one in memory or, with a full /run, where pacemaker has its own.
@test "a scheduler that is killed leaves no copy of the configuration, nor do those of older releases" {
	mkdir bin
	printf '#!/bin/sh\nexec strace -o /dev/null -e trace=fsync -e inject=fsync:signal=KILL %s "$@"\n' \
		"$(command -v crm_simulate)" >bin/crm_simulate
	chmod 755 bin/crm_simulate
	copies() {
		ls /run/relevo /var/lib/pacemaker/cib | grep -E '^shadow\.[0-9]' || true
	}
	mkdir -p /run/relevo
	sleep 60 3>&- &
	touch /run/relevo/shadow.{$!,4194304,plan}
	PATH=$PWD/bin:$PATH run relevo status
	[[ $output == *"crm_simulate"* ]] || fail "$output"
	[ "$(copies)" = shadow.$! ] || fail "$(copies)"
	kill $!
	rm /run/relevo/shadow.*
	mount -t tmpfs -o size=16k none /run/relevo
	head -c 12000 /dev/zero >/run/relevo/fill
	PATH=$PWD/bin:$PATH run relevo status
	umount -l /run/relevo
	[ -z "$(copies)" ] || fail "$(copies)"
}

@test "help, manual page and completion know every verb, and its options" {
	run -0 relevo --help
	for verb in status doctor drill drain join leave metrics backup restore add change remove; do
		[[ $output == *"  $verb "* ]]
	done
	run -0 relevo status --help
	[[ $output == *"--json"*"-w, --watch"*"--timeout=TIME"*"Default: 10s"* ]] || fail "$output"
	run -0 --separate-stderr groff -man -Tascii -ww -P-cbou <(relevo --manpage)
	[ -z "$stderr" ] || fail "$stderr"
	[[ $output == *"--output"*"EXIT STATUS"* ]]
	relevo --completion >completion
	offered=$(bash -c '. ./completion; COMP_WORDS=(relevo metrics --o) COMP_CWORD=2
		compopt() { :; }; _relevo_relevo; echo "${COMPREPLY[*]}"')
	[ "$offered" = --output= ] || fail "$offered"
}

help_section() { # HEADING
	sed -n "/^$1:\$/,/^\$/{/^  /p}" help
}

# bats test_tags=night
@test "each subcommand's help and manual have a description, named arguments, choices, examples and exit codes" {
	local names name word line choices=0
	names=$(relevo --help | awk '/^  [a-z]/ { print $1 }')
	[ "$(wc -l <<<"$names")" = "$(grep -r --include='*.c' '^const struct subcommand ' "$TESTS/../command" | wc -l)" ]
	groff -man -Tascii -rLL=2000n -P-cbou <(relevo --manpage) | tr -s ' \n' ' ' >manual
	for name in $names; do
		relevo "$name" --help >help
		[ "$(sed -n '4,/^[A-Za-z]*:$/p' help | wc -w)" -ge 20 ] || fail "$name: no description"
		! grep -w VALUE help || fail "$name: an option has no value_name"
		! grep '.\{81\}' help || fail "$name: wider than a terminal"
		for word in $(head -n 1 help | grep -oE '[A-Z]{2,}' | grep -vx OPTION); do
			help_section Arguments | grep '^  [^ ]' | grep -qw "$word" || fail "$name: $word is not explained"
		done
		[ "$(help_section 'Exit status' | grep -c '^  [012]  [A-Z]')" = 3 ] || fail "$name: exit codes"
		help_section Examples | grep "^  relevo $name\b" >examples || fail "$name: no example"
		for word in $(grep -oE ' --[a-z-]+' examples); do
			grep -qE "^  (-., )?$word(=|\$)" help || fail "$name has no option $word"
		done
		# The options are parsed and validated before --help takes effect.
		while read -r line; do
			$line --help >/dev/null || fail "$line"
		done <examples
		while read -r line; do
			relevo "$name" "$line" --help >/dev/null || fail "$name $line"
			choices=$((choices + 1))
		done < <(awk -F '[ ,.=]+' '/^  --/ { option = $2 }
			option && /^ +One of / { for (i = 4; $i != "" && $i != "Default:"; i++) print option "=" $i }' help)
		while read -r line; do
			[[ $(<manual) == *"$line"* ]] || fail "$name: the manual page lacks '$line'"
		done < <(sed '1d; /^Arguments:$/d; /^Options:$/d' help | tr -s ' ')
	done
	[ "$choices" -ge 6 ]
}

@test "where no cluster runs it says so, within a second" {
	unset CIB_file
	refused "pacemaker does not run here" relevo status
	refused "only root and the group haclient may ask" setpriv --reuid=nobody --clear-groups relevo status
	refused "pacemaker does not run here" relevo status --json
	for call in "leave b" "drain b" "drain --upgrade" "drill site b"; do
		refused "pacemaker does not run here (run it on a node of the cluster)" relevo $call
	done
	TIMEFORMAT=%U+%S
	took=$({ time relevo status 2>/dev/null || true; } 2>&1)
	python3 -c "import sys; sys.exit($took > 0.9)" || fail "$took s"
	refused "pacemaker is not installed here" unshare --mount sh -c \
		'mount --bind /dev/null "$(command -v cibadmin)" && exec relevo status'
}

@test "it finds the cluster's programs with the PATH of cron" {
	PATH=/usr/bin:/bin run -0 "$(command -v relevo)" status
}

@test "status: the shipped sites are well, and each guest would move to the other one" {
	run -0 relevo status
	[[ $output == *"No problems."* ]] || fail "$output"
	grep -qE '^c +online, runs nothing$' <<<"$output"
	grep -qE '^g1 +guest +a .* UpToDate +moves to b in 3 s +manual failover$' <<<"$output"
	grep -qE '^g3 +guest +b .* UpToDate +moves to a in 3 s +manual failover$' <<<"$output"
	grep -qE '^balancers +balancer +a, b .* keeps running +keeps running$' <<<"$output"
	run -1 grep -E 'room-|fence-|m1' <<<"$output"
}

@test "status says when the seconds leave out the start, and that old connections end by themselves" {
	run -0 relevo status
	[[ $output != *"the start time is not included"* && $output != *"Those connections"* ]] || fail "$output"
	sed -i '/operation_key="g1_start_0"/s/operation="start"/operation="migrate_from"/' cib.xml
	$CIB attribute cib.xml b relevo-leaving-vip1 "2 $((EPOCHSECONDS + 600))"
	run -0 relevo status
	grep -qE '^g1 +guest +a .* UpToDate +moves to b in 3\+ s +manual failover$' <<<"$output" || fail "$output"
	[[ $output == *"(A + means that the start time is not included"* ]] || fail "$output"
	[[ $output == *"(2 connections still on b)"*"(Those connections were open before"* ]] || fail "$output"
}

@test "doctor advises a monitor for an address with stale connections, because a refresh can restart its group" {
	$CIB attribute cib.xml b relevo-leaving-vip1 "2 1000"
	run relevo doctor
	grep -qx ' *run: *crm_resource --force-check --resource vip1' <<<"$output" || fail "$output"
}

@test "status: a VM that is migrating does not survive the loss of either host" {
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		start = tree.find(".//node_state[@uname='a']//lrm_rsc_op[@operation_key='g1_start_0']")
		history = tree.find(".//node_state[@uname='a']//lrm_resource[@id='g1']")
		history.clear()
		history.attrib.update({"id": "g1", "class": "ocf", "provider": "relevo", "type": "domain"})
		start.attrib.update(operation="migrate_to", operation_key="g1_migrate_to_0", migrate_source="a", migrate_target="b")
		history.append(start)
		tree.write("cib.xml")
	END
	run relevo status
	grep -qE '^g1 +guest +a, b .* moves to ' <<<"$output" || fail "$output"
}

@test "status: a service that would not start elsewhere says why" {
	$CIB attribute cib.xml b mirror-r1-resync "40.2% finish 0:00:09"
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		record = tree.find(".//node_state[@uname='b']//lrm_resource[@id='r1']/lrm_rsc_op[@operation='monitor']")
		record.set("rc-code", "190")
		record.set("exit-reason", "mirror 'r1' is being synchronised: Inconsistent since 12:00:01")
		tree.write("cib.xml")
	END
	run -1 relevo status
	grep -qE '^g1 +guest +a .* 40.2% +would NOT start +would NOT start$' <<<"$output" || fail "$output"
	[[ $output == *"! a: if it failed now, g1 would not run: the replica of r1 on b is 40.2% synchronised"* ]]
	[[ $output == *"! m1: is degraded on b: DRBD resource 'r1' is being synchronised"* ]]
	[ "$(service g2 "one['if_site_fails']['a']['result']")" = moves ]
	crm_attribute --node b --name standby --update on
	run -1 relevo status
	[[ $output == *"! a: if it failed now, "*"g2"*" would not run: b is in standby"* ]] || fail "$output"
	crm_attribute --name stonith-enabled --update false
	run -1 relevo status
	[[ $output == *"! fencing is off: "* ]]
}

@test "a node that cannot be fenced is a problem in status, the metrics and the page" {
	[ "$(json "it['nodes'][1]['fencing']['devices']")" = "{'fence-b': ['a', 'c']}" ]
	crm_resource --resource fence-b --ban --node a
	run -0 relevo status
	cibadmin --create --scope constraints --xml-text '<rsc_location id="not-c" rsc="fence-b" node="c" score="-1"/>'
	run -1 relevo status
	[[ $output == *"! b: cannot be fenced: "*"'fence-b'"* && $output != *"! a: "* ]] || fail "$output"
	[ "$(json "[node['fencing']['possible'] for node in it['nodes']]")" = "[True, False, True]" ]
	# g1 runs on a, but DRBD suspends its disk until b is fenced.
	[ "$(json "[one['name'] for one in it['services'] if one['name'] in ('g1', 'g3', 'balancers')
		and one['if_host_fails']['b']['needs_person']]")" = "['g1', 'g3']" ]
	relevo metrics >metrics 2>/dev/null
	grep -qx 'relevo_cluster_problems 1' metrics
	grep -qx 'relevo_service_survives_host_failure{service="g1",node="b"} 0' metrics
	grep -qx 'relevo_service_survives_host_failure{service="g1",node="a"} 1' metrics
	run relevo status --html
	[[ $output == *"cannot be fenced"*"<summary>If b fails now: "*"only after a manual confirmation"* ]] || fail "$output"
}

@test "status: sbd without a watchdog timeout fences nobody" {
	local node
	for node in a b c; do
		cibadmin --delete --xpath "//rsc_location[@rsc='fence-$node']"
		cibadmin --delete --xpath "//primitive[@id='fence-$node']"
		cibadmin --delete-all --force --xpath "//lrm_resource[@id='fence-$node']"
	done
	crm_attribute --name have-watchdog --update true
	run -1 relevo status
	[[ $output == *"! c: cannot be fenced: "*stonith-watchdog-timeout* ]] || fail "$output"
	crm_attribute --name stonith-watchdog-timeout --update 20s
	run -0 relevo status
}

@test "status: a poison pill takes the msgwait of its disk" {
	truncate -s 1M disk
	fence_pill -d "$PWD/disk" -1 60 -4 120 create
	cibadmin --create --scope resources --xml-text "<primitive id='pill' class='stonith' type='fence_sbd'>
		<instance_attributes id='pill-i'><nvpair id='pill-d' name='devices' value='$PWD/disk'/></instance_attributes></primitive>"
	cibadmin --modify --allow-create --scope configuration --xml-text "<configuration><fencing-topology>
		<fencing-level id='pill-a' target='a' index='1' devices='pill'/></fencing-topology></configuration>"
	crm_attribute --name stonith-timeout --update 150s
	run -0 relevo status
	[[ $output == *"(Not checked: "*msgwait* ]] || fail "$output"
	as_cluster
	[ "$(json "it['nodes'][0]['fencing']['milliseconds']")" = 120000 ]
	CIB_file=$PWD/cib.xml crm_attribute --name stonith-timeout --update 100s
	run -1 relevo status
	[[ $output == *"! a: cannot be fenced: fence device 'pill' "*timeout* ]] || fail "$output"
}

@test "status: a failed action is told until it is cleaned up" {
	python3 - <<-'END'
		import copy, xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		resource = tree.find(".//node_state[@uname='a']//lrm_resource[@id='vip1']")
		failure = copy.deepcopy(resource.find("lrm_rsc_op[@operation='monitor']"))
		failure.attrib.update({"id": "vip1_last_failure_0", "rc-code": "1", "exit-reason": "no link 'br0'"})
		resource.append(failure)
		tree.write("cib.xml")
	END
	run -1 relevo status
	[[ $output == *"! vip1: monitor failed on a at "*": no link 'br0'"* ]] || fail "$output"
	# What pacemaker 2.1.5 has after crm_resource --cleanup: a probe that has found it.
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		tree.find(".//lrm_rsc_op[@id='vip1_last_failure_0']").attrib.update(
		    {"rc-code": "0", "op-status": "0", "interval": "0", "exit-reason": "",
		     "transition-key": "2:2:7:a3471ba4-47be-4033-905e-d3ade6fbc7a2"})
		tree.write("cib.xml")
	END
	run -0 relevo status
}

# Gives the monitor of vip1 on a this exit code, and an earlier one the code of a degraded resource.
monitor_is() { # CODE REASON [RESOURCE]
	python3 - "$1" "$2" "${3-vip1}" <<-'END'
		import copy, sys, xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		resource = tree.find(f".//node_state[@uname='a']//lrm_resource[@id='{sys.argv[3]}']")
		for old in resource.findall(f"lrm_rsc_op[@id='{sys.argv[3]}_last_failure_0']"):
		    resource.remove(old)
		now = resource.find("lrm_rsc_op[@operation='monitor']")
		first = copy.deepcopy(now)
		last = max(int(one.get("last-rc-change")) for one in resource)
		first.attrib.update({"id": f"{sys.argv[3]}_last_failure_0", "rc-code": "190", "exit-reason": "no answer",
		                     "last-rc-change": str(last + 1)})
		now.attrib.update({"rc-code": sys.argv[1], "exit-reason": sys.argv[2], "last-rc-change": str(last + 2)})
		resource.append(first)
		tree.write("cib.xml")
	END
}

@test "status: a split brain is shown as such, and the only remedy offered is relevo recover" {
	monitor_is 190 "mirror 'r1' is in a split brain since 2026-12-20 12:00:01 (drbdadm connect --discard-my-data r1 gives up the data here)" r1
	run -1 relevo status
	grep -qE '^g1 +guest +a .* SPLIT BRAIN ' <<<"$output" || fail "$output"
	[[ $output != *discard-my-data* ]] || fail "$output"
	[ "$(grep -c '^    relevo recover r1$' <<<"$output")" = 1 ] || fail "$output"
}

@test "status: what was degraded and is well again is no problem; what still is, is one" {
	monitor_is 0 ""
	run relevo status
	[[ $output != *vip1:* ]] || fail "$output"
	monitor_is 190 "no answer"
	run -1 relevo status
	[ "$(grep -c '^! vip1: is degraded on a: no answer$' <<<"$output")" = 1 ] || fail "$output"
	[ "$(grep -c '^! vip1:' <<<"$output")" = 1 ] || fail "$output"
}

# What pcs does to a resource in a group or clone: it is set on that, not on the whole.
# bats test_tags=night
@test "status: what an administrator has stopped or unmanaged is that, also member by member" {
	crm configure load update - 2>/dev/null <<-'END'
		primitive p1 ocf:pacemaker:Dummy meta is-managed=false
		primitive p2 ocf:pacemaker:Dummy meta is-managed=false
		group pair p1 p2
		primitive one ocf:pacemaker:Dummy meta target-role=Stopped
		clone ones one
		primitive half ocf:pacemaker:Stateful
		clone halves half meta promotable=true target-role=Unpromoted
	END
	crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	run -1 relevo status
	[[ $output == *"! pair: is unmanaged: "* ]] || fail "$output"
	grep -qE '^ones +Dummy +\(stopped\)' <<<"$output" || fail "$output"
	run -1 grep -E '^! (ones|halves):' <<<"$output"
	[ "$(service halves "(one['wanted'], one['managed'])")" = "(False, True)" ]
}

@test "status: a bundle runs on the guest node that its container is" {
	cibadmin --create --scope resources --xml-text '<bundle id="web"><podman image="x:1" replicas="1"/>
		<network control-port="3121"/><primitive id="httpd" class="ocf" provider="pacemaker" type="Dummy"/></bundle>'
	crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	run relevo status
	grep -qE '^web +Dummy +web-0 ' <<<"$output" || fail "$output"
	run -1 grep '^! web:' <<<"$output"
}

@test "a node whose Pacemaker has ended without stopping its services is a problem, but not one that shuts down" {
	crm_attribute --node a --lifetime reboot --name shutdown --update 1700000000
	run relevo status
	[[ $output == *"a  "*joining* && $output != *"a: has services"* ]] || fail "$output"
	cp "$BATS_FILE_TMPDIR/up.xml" cib.xml
	cibadmin --modify --xml-text "<node_state id='1' uname='a' in_ccm='true' crmd='offline' join='down' expected='down'/>"
	run -1 relevo status
	[[ $output == *"! a: has services, but is not a full member"* ]] || fail "$output"
}

@test "a node that is lost and not fenced: nobody says that its services run" {
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		tree.find(".//node_state[@uname='a']").attrib.update(
		    {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "member"})
		tree.write("cib.xml")
	END
	run -1 relevo status
	[[ $output == *"! a: is lost, and not fenced yet"*"is off, run stonith_admin --confirm a."* ]] || fail "$output"
	grep -qE '^g1 +guest +a \(lost\) ' <<<"$output" || fail "$output"
	grep -qE '^g3 +guest +b  ' <<<"$output" || fail "$output"
	grep -qE '^balancers +balancer +a, b \(a is lost\) ' <<<"$output" || fail "$output"
	relevo metrics >now 2>/dev/null
	grep -qx 'relevo_service_up{service="g1",kind="guest"} 0' now
	grep -qx 'relevo_service_up{service="g3",kind="guest"} 1' now
}

@test "status: nodes with one site attribute fail together" {
	crm_attribute --node a --name site --update north
	crm_attribute --node b --name site --update north
	[ "$(service g1 "one['if_site_fails']['north']['result']")" = ends ]
	[ "$(service g1 "sorted(one['if_site_fails'])")" = "['north']" ]
}

@test "status: what ringd knows of its hosts is told, too" {
	mkdir -p /run/relevo
	python3 - 3>&- <<-'END' &
		import socket
		server = socket.socket(socket.AF_UNIX)
		server.bind("/run/relevo/ringd.sock")
		server.listen()
		client = server.accept()[0]
		assert client.recv(100).startswith(b"json ")
		client.sendall(b'ok {"hosts": [{"name": "b", "state": "without ringd"}]}')
	END
	until_true 20 [ -S /run/relevo/ringd.sock ]
	run -1 relevo status
	rm /run/relevo/ringd.sock
	[[ $output == *"! b: runs without ringd: "* ]] || fail "$output"
}

watched() { # TIMES
	[ "$(wc -l <watched)" -ge "$1" ]
}

@test "before a DC is elected, Corosync's quorum counts, and not that of the saved CIB" {
	as_cluster
	for tool in crm_mon crm_simulate; do
		sed "s,exec [^ ]*,exec $(command -v $tool)," bin/cibadmin >bin/$tool
	done
	printf '#!/bin/sh\necho "ok 1 1 1:1:? inquorate"\n' >votes
	chmod 755 votes bin/*
	grep -q 'have-quorum="\(1\|true\)"' cib.xml
	mount --bind votes /usr/libexec/relevo/votes
	run relevo status --timeout=40s
	umount -l /usr/libexec/relevo/votes
	[[ $status = 1 && $output == *"this partition has no quorum"* ]] || fail "$output"
}

@test "drill: a node whose votes the others need is not cut" {
	as_cluster
	for tool in crm_mon crm_simulate; do
		sed "s,exec [^ ]*,exec $(command -v $tool)," bin/cibadmin >bin/$tool
	done
	printf '#!/bin/sh\necho "1 fence devices found"\necho f\n' >bin/stonith_admin
	chmod 755 bin/*
	sed -i 's/<cib /<cib dc-uuid="1" /' cib.xml
	printf '#!/bin/sh\necho "ok 2 2 1:1:? 2:1:?"\n' >votes
	chmod 755 votes
	mount --bind votes /usr/libexec/relevo/votes
	run timeout 60 relevo drill cut b --really --timeout=40s --folder="$PWD" </dev/null
	umount -l /usr/libexec/relevo/votes
	[ "$status" = 2 ] && [[ $output == *"without node 'b' the others have no quorum"* ]] || fail "$output"
}

@test "pacemaker's tools are set to a file: status says so, and nothing is rehearsed on one" {
	run -0 relevo status
	[[ ${lines[-1]} == "(All this is from the file '$CIB_file'"* ]] || fail "$output"
	cksum cib.xml >before
	refused "this needs the running cluster" relevo drill site a --yes
	cksum cib.xml | diff before -
	export CIB_file=$PWD/gone.xml
	refused "'$CIB_file' cannot be read (unset CIB_file" relevo status
	CIB_file=/etc/passwd refused "CIB_file is set, and '/etc/passwd' is not a CIB" relevo status
}

@test "a service whose mirror is stopped: status names the mirror" {
	crm_resource --resource m1 --meta --set-parameter target-role --parameter-value Stopped
	crm_simulate --xml-file cib.xml --simulate --save-output after.xml >/dev/null
	CIB_file=$PWD/after.xml run -1 relevo status
	grep -qE '^g1 .*NOWHERE .*NOT UP' <<<"$output" || fail "$output"
	[[ $output == *$'\n'"! g1: does not run: its DRBD resource 'm1' is stopped"$'\n'* ]] || fail "$output"
	[[ $output != *"its turn"* ]] || fail "$output"
	sed -i '/operation_key="g2_start_0"/s/rc-code="0" op-status="0"/rc-code="193" op-status="-1"/' after.xml
	CIB_file=$PWD/after.xml run -1 relevo status
	[[ $output == *" starting "*"may be waiting for its turn"* ]] || fail "$output"
	CIB_file=$BATS_FILE_TMPDIR/cib.xml run -1 relevo status # where nothing has been started yet
	[[ $output == *$'\n'"! g1: does not run: its DRBD resource 'm1' is not up"$'\n'* ]] || fail "$output"
	[[ $output == *$'\n'"! m1: does not run: this partition has no quorum"$'\n'* ]] || fail "$output"
}

# bats test_tags=night
@test "status --watch looks again, until nobody reads it" {
	relevo status --json --watch >watched 3>&- &
	until_true 20 watched 2
	kill $!
	python3 -c "import json; [json.loads(line) for line in open('watched')]"
	timeout 60 relevo status --json --watch | head -n 1 >watched
	watched 1
}

@test "names are shown as text, and break neither JSON nor a metric's label" {
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		node = tree.find(".//nodes/node[@uname='a']")
		sets = node.find("instance_attributes") or xml.SubElement(node, "instance_attributes", id="x")
		xml.SubElement(sets, "nvpair", id="x-site", name="site", value='no"rth\\ \x9b2J\u202e')
		tree.write("cib.xml", encoding="utf-8")
	END
	run relevo status
	[[ $output == *'no"rth\ \xc2\x9b2J\xe2\x80\xae'* ]] || fail "$output"
	[ "$(json "[one['site'] for one in it['nodes']][0] == 'no\"rth\\\\ \x9b2J\u202e'")" = True ]
	relevo metrics >metrics
	run -0 promtool check metrics <metrics
	[ -z "$output" ] || fail "$output"
	grep -qF 'site="no\"rth\\ \\xc2\\x9b2J' metrics
}

@test "metrics: promtool has nothing to say, and knows all that the dashboard and the alerts ask for" {
	as_cluster
	relevo metrics >metrics
	run -0 promtool check metrics <metrics
	[ -z "$output" ] || fail "$output"
	grep -q '^relevo_service_survives_host_failure{service="g1",node="a"} 1$' metrics
	grep -q '^relevo_service_survives_site_loss{service="g1",site="a"} 0$' metrics
	grep -q '^relevo_site_loss_needs_person{site="a"} 1$' metrics
	run -0 promtool check rules "$ROOT/lib/prometheus/relevo-alerts.yml"
	python3 - "$ROOT/lib/prometheus/relevo-dashboard.json" >rules.yml <<-'END'
		import json, sys
		board = json.load(open(sys.argv[1]))
		asked = [target["expr"] for panel in board["panels"] for target in panel["targets"]]
		asked = [one.replace("$__range_s", "60").replace("$__range", "1m") for one in asked]
		rules = [{"record": f"asked:{number}", "expr": one} for number, one in enumerate(asked)]
		json.dump({"groups": [{"name": "asked", "rules": rules}]}, sys.stdout)
	END
	run -0 promtool check rules rules.yml
	for metric in $(grep -ohE 'relevo_[a-z_]+' rules.yml "$ROOT/lib/prometheus/relevo-alerts.yml" | sort -u); do
		strings /usr/sbin/relevo | grep -qx "$metric" || fail "no metric $metric"
	done
}

@test "metrics: with watchdog fencing a service survives the loss of its site" {
	crm_attribute --name stonith-watchdog-timeout --update 20s
	as_cluster
	relevo metrics >metrics
	grep -q '^relevo_service_survives_site_loss{service="g1",site="a"} 1$' metrics
	grep -q '^relevo_site_loss_needs_person{site="a"} 0$' metrics
}

@test "metrics: an alert if pacemaker answers on no node, or nobody does" {
	cp "$ROOT/lib/prometheus/relevo-alerts.yml" .
	cat >tests.yml <<-'END'
		rule_files: [relevo-alerts.yml]
		tests:
		  - interval: 1m
		    input_series:
		      - {series: 'relevo_cluster_up{instance="a"}', values: "1 0 0 0 0 0 _x10"}
		      - {series: 'relevo_cluster_up{instance="b"}', values: "1 1 1 0 0 0 _x10"}
		    alert_rule_test:
		      - {eval_time: 2m, alertname: ClusterDown}
		      - eval_time: 5m
		        alertname: ClusterDown
		        exp_alerts: &down
		          - exp_labels: {severity: critical}
		            exp_annotations: {summary: Pacemaker answers on no node}
		      - {eval_time: 15m, alertname: ClusterDown, exp_alerts: *down}
	END
	run -0 promtool test rules tests.yml
}

@test "metrics: a file is written whole or not at all, and says when the cluster does not answer" {
	relevo metrics --output="$PWD/relevo.prom"
	grep -q '^relevo_cluster_up 1$' relevo.prom
	[ "$(stat -c %a relevo.prom)" = 644 ]
	run -2 relevo metrics --output="$PWD/no/relevo.prom"
	[[ $output == *"cannot write '$PWD/no/relevo.prom': No such file or directory"* ]] || fail "$output"
	unset CIB_file
	run -2 relevo metrics --output=relevo.prom
	[ "$(grep -v '^#' relevo.prom)" = "relevo_cluster_up 0" ]
	[ "$(ls)" = "$(printf 'cib.xml\nrelevo.prom')" ]
}

# As Debian's prometheus-node-exporter has it: who takes over the exporter can place there what he likes.
@test "metrics: a file in another user's folder is replaced, and no link of his is followed" {
	mkdir exporter outside
	echo precious >outside/precious
	ln -s ../outside/precious exporter/relevo.prom
	ln -s ../outside exporter/below
	ln -s exporter own
	chown -hR nobody exporter
	relevo metrics --output="$PWD/exporter/relevo.prom"
	grep -q '^relevo_cluster_up 1$' exporter/relevo.prom
	[ ! -L exporter/relevo.prom ]
	run -2 relevo metrics --output="$PWD/exporter/below/relevo.prom"
	[[ $output == *"/below/relevo.prom': "*" (a link there is not controlled by root alone: give the path of its target)" ]] ||
		fail "$output"
	[ "$(ls outside)" = precious ]
	[ "$(cat outside/precious)" = precious ]
	rm exporter/relevo.prom
	relevo metrics --output=own/relevo.prom
	[ -s exporter/relevo.prom ]
}

# What is wrong with a page: elements that do not end, what is loaded from elsewhere, a script or style that
# its own policy forbids.
complaints() { # FILE
	python3 - "$1" <<-'END'
		import base64, hashlib, html.parser, re, sys
		page = open(sys.argv[1], encoding="utf-8").read()
		class Reader(html.parser.HTMLParser):
		    open, policy = [], ""
		    def handle_starttag(self, tag, attributes):
		        values = dict(attributes)
		        self.policy += values.get("content", "") if "http-equiv" in values else ""
		        if tag not in ("meta", "link", "br", "img", "rect"):
		            self.open.append(tag)
		        for name, value in attributes:
		            if name[:2] == "on" or name == "style" or (
		                    name in ("src", "href", "action") and value and not value.startswith("data:image/svg+xml")):
		                print(f"<{tag} {name}={value}>")
		    def handle_endtag(self, tag):
		        if tag != "rect" and self.open.pop() != tag:
		            print(f"</{tag}> ends another one")
		    def handle_data(self, data):
		        if self.open[-1:] in (["script"], ["style"]):
		            digest = base64.b64encode(hashlib.sha256(data.encode()).digest()).decode()
		            if f"{self.open[-1]}-src 'sha256-{digest}'" not in self.policy:
		                print(f"the policy forbids {self.open[-1]}: {data[:60]}")
		reader = Reader()
		reader.feed(page)
		reader.close()
		if reader.open or "default-src 'none'" not in reader.policy or not re.search("<script>.*<style>|<style>.*<script>", page, re.S):
		    print(f"not whole: {reader.open} {reader.policy}")
	END
}

@test "page: one small file without anything from elsewhere, and a browser would run its script alone" {
	run -0 relevo status --html
	echo "$output" >page.html
	run -0 complaints page.html
	[ -z "$output" ] || fail "$output"
	[ "$(stat -c %s page.html)" -lt 40000 ]
	grep -q '<title>✔ No problems, but a lost site would need a manual failover' page.html
	grep -q '<summary>If a fails now: 3 move to b within 3' page.html
	grep -q 'If the whole site is lost.*failover is manual.*relevo join b --watchdog' page.html
	refused "--json and --html exclude each other" relevo status --html --json
}

@test "page: with watchdog fencing the headline promises the failover of a site" {
	crm_attribute --name stonith-watchdog-timeout --update 20s
	run -0 relevo status --html
	[[ $output == *"<title>✔ No problems, and all services would survive a site failure"*"automatic failover"* ]] || fail "$output"
}

@test "page: what others wrote stays text, and a command with it stays one" {
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		evil = """</main></script><script>alert(1)</script><img src=x onerror=alert(2)>"'&amp;"""
		tree = xml.parse("cib.xml")
		for name, site in (("a", evil), ("b", "b'; reboot\x9b'")):
		    node = tree.find(f".//nodes/node[@uname='{name}']")
		    sets = xml.SubElement(node, "instance_attributes", id=f"x{name}")
		    xml.SubElement(sets, "nvpair", id=f"x{name}-site", name="site", value=site)
		record = tree.find(".//node_state[@uname='a']//lrm_resource[@id='vip1']/lrm_rsc_op[@operation='monitor']")
		record.set("rc-code", "190")
		record.set("exit-reason", evil)
		tree.write("cib.xml", encoding="utf-8")
	END
	run -1 relevo status --html
	echo "$output" >page.html
	run -0 complaints page.html
	[ -z "$output" ] || fail "$output"
	[ "$(grep -c '<script>' page.html)" = 1 ]
	[ "$(grep -o '<img' page.html | wc -l)" = 0 ]
	grep -qF 'onerror=alert(2)&gt;&quot;' page.html
	grep -qF "reboot\xc2\x9b'" page.html
}

@test "page: a problem has the command that mends it, and that works" {
	crm_attribute --name maintenance-mode --update true
	crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	run -1 relevo status --html
	[[ $output == *"All services run, but some things need attention"* ]] || fail "$output"
	command=$(sed -n 's,^<pre class="run">\(crm_attribute .*\)</pre>$,\1,p' <<<"$output" | sort -u)
	[ "$command" = "crm_attribute --name maintenance-mode --update false" ] || fail "$command"
	$command
	crm_simulate --xml-file cib.xml --simulate --save-output cib.xml >/dev/null
	run -0 relevo status --html
	[ "$(json "it['problems']")" = "[]" ]
}

@test "page: a lost node is to be fenced by who has a quorum, and by nobody else; a drained one is called so" {
	cibadmin --create --scope constraints --xml-text \
		'<rsc_location id="relevo-drain-home-g3" rsc="g3" node="b" score="-INFINITY"/>'
	python3 - <<-'END'
		import xml.etree.ElementTree as xml
		tree = xml.parse("cib.xml")
		tree.find(".//node_state[@uname='a']").attrib.update(
		    {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "member"})
		tree.write("cib.xml")
	END
	run -1 relevo status --html
	[[ $output == *"<b>b</b> online, drained"* ]] || fail "$output"
	[[ $output == *"<h1><span>✖</span> a is lost: 3 of 7 services wait until it is fenced</h1>"* ]] || fail "$output"
	[[ $output == *'<pre class="run">stonith_admin --history a</pre>'* ]] || fail "$output"
	sed -i 's/have-quorum="1"//; s/<cib /&have-quorum="0" /' cib.xml
	run -1 relevo status --html
	[[ $output == *"No quorum in this partition"*"<b>a</b> unreachable from here, may still run"* ]] || fail "$output"
	[[ $output != *stonith_admin* ]] || fail "$output"
}

@test "page: a file is whole, and keeps what was seen when the cluster does not answer any more" {
	refused "cannot write '$PWD': Is a directory" relevo status --html --output="$PWD"
	relevo status --html --output=page.html
	unset CIB_file
	for _ in 1 2; do
		refused "pacemaker does not run here" relevo status --html --output=page.html
		run -0 complaints page.html
		[ -z "$output" ] || fail "$output"
		grep -q 'The cluster does not answer' page.html
		[ "$(grep -c 'Last known state, at <time' page.html)" = 1 ]
		grep -q '<b>g1</b>' page.html
	done
}

LEDGER=/var/lib/relevo/metrics.json

month() { # MONTHS BEFORE THIS ONE
	python3 -c "import time; now = time.localtime(); print(time.strftime('%Y-%m',
		time.localtime(time.mktime((now.tm_year, now.tm_mon - $1, 1, 0, 0, 0, 0, 0, -1)))))"
}

@test "metrics: outages are kept by month and over a reboot, and status shows them" {
	rm -f "$LEDGER"
	run --separate-stderr -0 relevo metrics
	[ "$stderr" = "relevo: CIB_file is set, so outages are neither shown nor counted" ]
	[[ $output != *outage* && ! -e $LEDGER ]] || fail "$output"
	as_cluster
	run -0 relevo status
	[[ $output != *"Down "* ]] || fail "$output"
	# What relevo 0.12 has left.
	cat >/run/relevo/metrics.json <<-END
		{"services": {"vip1": {"node": "a", "seen": $(date +%s), "outages": 2.0, "failovers": 1.0,
		 "seconds": 7.5, "last": 3.0}}, "nodes": {"a": {"last": 0.0, "count": 4.0}}}
	END
	relevo metrics >metrics
	grep -qx 'relevo_service_outage_seconds_total{service="vip1"} 7.5' metrics
	grep -qx 'relevo_node_fencings_total{node="a"} 4' metrics
	[ "$(stat -c %a "$LEDGER")" = 600 ]
	rm -rf /run/relevo
	python3 - "$(month 0)" "$(month 1)" "$(month 20)" <<-END
		import json, sys, time
		ledger = json.load(open("$LEDGER"))
		ledger["began"] = time.time() - 700 * 86400
		ledger["services"]["vip1"]["months"] = dict(zip(sys.argv[1:], (4.5, 3725, 9)))
		json.dump(ledger, open("$LEDGER", "w"))
	END
	relevo metrics >metrics
	run -0 promtool check metrics <metrics
	[ -z "$output" ] || fail "$output"
	grep -qx 'relevo_service_outage_seconds_total{service="vip1"} 7.5' metrics
	grep -qx "relevo_service_month_outage_seconds{service=\"vip1\",month=\"$(month 0)\"} 4.5" metrics
	grep -qx "relevo_service_month_outage_seconds{service=\"g1\",month=\"$(month 0)\"} 0" metrics
	run -1 grep "$(month 20)" metrics
	run -0 relevo status
	[[ $output == *$'\n'"Down in $(month 0): vip1 5 s"$'\n'"Down in $(month 1): vip1 3725 s"* ]] || fail "$output"
	[ "$(service vip1 "one['outage_seconds'] == {'$(month 0)': 4.5, '$(month 1)': 3725}")" = True ]
}

# systemd gives a service the folder of StateDirectory=.
# bats test_tags=night
@test "metrics: root and hacluster count in one file, and wait for each other and for an older release" {
	local folder=${LEDGER%/*} user
	as_cluster
	chmod a+rx "$BATS_RUN_TMPDIR" "$BATS_FILE_TMPDIR" "$BATS_TEST_TMPDIR" "$BATS_TEST_TMPDIR/.."
	chmod a+r cib.xml
	mkdir -p "$folder" /run/relevo
	rm -f "$LEDGER"*
	chown hacluster:haclient "$folder"
	for user in root hacluster root; do
		run --separate-stderr -0 setpriv --reuid=$user --regid=haclient --clear-groups relevo metrics
		[ -z "$stderr" ] || fail "$user: $stderr"
		grep -qx 'relevo_service_outages_total{service="g1"} 0' <<<"$output" || fail "$user: $output"
		[ "$(stat -c '%U %a' "$LEDGER")" = "hacluster 600" ]
	done
	for lock in "$LEDGER.lock" /run/relevo/metrics.lock; do
		run -0 flock "$lock" relevo metrics --timeout=2s
		[[ $output != *outage* ]] || fail "$lock: $output"
	done
	chown -R root:root "$folder"
}

@test "metrics: a ledger that is torn, foreign or newer is put aside with a line, and counting goes on" {
	mkdir -p "${LEDGER%/*}"
	as_cluster
	while IFS='|' read -r text why; do
		printf %s "$text" >"$LEDGER"
		run --separate-stderr -0 relevo status
		[ -z "$stderr" ] || fail "$stderr"
		run --separate-stderr -0 relevo metrics
		[ "$stderr" = "relevo: '$LEDGER' $why: it is now '$LEDGER.old', and outages are counted from scratch" ] ||
			fail "$text: $stderr"
		grep -qx 'relevo_service_outages_total{service="g1"} 0' <<<"$output"
		[ "$(cat "$LEDGER.old")" = "$text" ]
		run --separate-stderr -0 relevo metrics
		[ -z "$stderr" ] || fail "$stderr"
	done <<-'END'
		|is damaged
		{"services": {"g1": {"outa|is damaged
		[1, 2]|is damaged
		{"name": "of another program"}|is damaged
		{"version": 2, "services": {}, "nodes": {}}|is from a newer relevo
	END
	printf '{"services": {"g1": 7, "g2": {"months": "x", "seen": "y", "down": -1e300}}, "nodes": {"a": []}}' >"$LEDGER"
	run --separate-stderr -0 relevo metrics
	[ -z "$stderr" ] || fail "$stderr"
	rm "$LEDGER" "$LEDGER.old"
	mkfifo "$LEDGER"
	run --separate-stderr -0 timeout 30 relevo metrics
	[[ $stderr = *"is damaged"* ]] || fail "$stderr"
}

# As systemd starts it: one process for each request.
serve_metrics() {
	as_cluster
	ip link set lo up
	command=$(sed -n 's/^ExecStart=-//p' /usr/lib/systemd/system/relevo-metrics@.service)
	# shellcheck disable=SC2086 # a command and its words
	systemd-socket-activate --accept --inetd -E PATH -l 127.0.0.1:$PORT $command \
		>activate 2>&1 3>&- &
	server=$!
}

# The panels of the dashboard for which Prometheus has nothing, or that it does not understand.
empty_panels() {
	python3 - "$ROOT/lib/prometheus/relevo-dashboard.json" <<-'END'
		import json, sys, urllib.parse, urllib.request
		for panel in json.load(open(sys.argv[1]))["panels"]:
		    for target in panel["targets"]:
		        asked = target["expr"].replace("$__range_s", "60").replace("$__range", "1m")
		        with urllib.request.urlopen("http://127.0.0.1:18965/api/v1/query?" +
		                                    urllib.parse.urlencode({"query": asked})) as answer:
		            if not json.load(answer)["data"]["result"]:
		                print(panel["title"])
	END
}

no_panel_is_empty() {
	empty=$(empty_panels 2>&1) && [ -z "$empty" ]
}

# bats test_tags=night
@test "metrics: a Prometheus that asks for them has something for each panel of the dashboard" {
	serve_metrics
	cat >prometheus.yml <<-END
		global: {scrape_interval: 1s}
		scrape_configs: [{job_name: relevo, static_configs: [{targets: ["127.0.0.1:$PORT"]}]}]
	END
	prometheus --config.file=prometheus.yml --storage.tsdb.path=data --log.level=error \
		--web.listen-address=127.0.0.1:18965 >prometheus.log 2>&1 3>&- &
	prometheus=$!
	until_true 20 no_panel_is_empty || fail "$empty $(cat prometheus.log)"
	kill $server $prometheus
	wait $prometheus
}

get() { # PATH OPTIONS...: the status and the page
	curl --noproxy '*' -s -m 60 -w '%{http_code}\n' -o page "http://127.0.0.1:$PORT$1" "${@:2}"
}

@test "metrics: over HTTP, one process for each request, as systemd starts it" {
	run -0 systemd-analyze verify --man=no /usr/lib/systemd/system/relevo-metrics.socket
	[[ $output != *relevo* ]] || fail "$output"
	serve_metrics
	until_true 20 get /other
	[ "$(get /metrics)" = 200 ]
	promtool check metrics <page
	grep -q '^relevo_service_up{service="g1",kind="guest"} 1$' page
	[ "$(get /metrics --head)" = 200 ]
	[ "$(get /other)" = 404 ]
	[ "$(get /metrics -X POST)" = 405 ]
	kill $server
}

@test "page: over HTTP, and however many ask there is one look for all" {
	serve_metrics
	sed -i "2s,^,echo asked >>$PWD/asked; ," bin/cibadmin
	until_true 20 get /other
	[ ! -e asked ]
	for number in 1 2 3 4 5 6; do
		curl --noproxy '*' -s -m 60 -H 'Accept: text/html' -D "head$number" \
			-o "page$number" "http://127.0.0.1:$PORT/" 3>&- &
		asking="${asking-} $!"
	done
	# shellcheck disable=SC2086 # numbers
	wait $asking
	[ "$(wc -l <asked)" = 1 ] || fail "$(wc -l <asked) looks"
	for number in 1 2 3 4 5 6; do
		cmp page1 page$number
	done
	run -0 complaints page1
	[ -z "$output" ] || fail "$output"
	grep -q '<b>g1</b>' page1
	grep -qi '^Content-Type: text/html; charset=utf-8' head1
	grep -qi "^Content-Security-Policy: default-src 'none'; .*frame-ancestors 'none'" head1
	[ "$(get / --head)" = 200 ]
	[ "$(get / -X DELETE)" = 405 ]
	[ "$(get /)" = 200 ] # whoever is no browser has the metrics there, too
	promtool check metrics <page
	kill $server
}

@test "page: with the proxy of docs/monitoring.md only who has a login sees it" {
	serve_metrics
	python3 -B "$TESTS/support/pages.py" blocks haproxy .
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=page -keyout key -out certificate 2>/dev/null
	mkdir -p /etc/haproxy
	cat certificate key >/etc/haproxy/page.pem
	sed "s,password .*,password $(openssl passwd -5 secret),; s,192.0.2.1[12]:10964,127.0.0.1:$PORT," monitoring-1 >proxy.cfg
	run -0 haproxy -c -f proxy.cfg
	haproxy -f proxy.cfg >proxy.log 2>&1 3>&- &
	proxy=$!
	by_proxy() { # OPTIONS: the status and the page
		curl --noproxy '*' -sk -m 60 -w '%{http_code}\n' -H 'Accept: text/html' -o page https://127.0.0.1:8443/ "$@"
	}
	until_true 20 by_proxy
	[ "$(by_proxy)" = 401 ]
	[ "$(by_proxy --user anna:wrong)" = 401 ]
	[ "$(by_proxy --user anna:secret)" = 200 ]
	grep -q '<b>g1</b>' page
	kill $server $proxy
}

@test "page: who asks slowly, or does not read, holds his own process and no other" {
	serve_metrics
	until_true 20 get /other
	exec 7<>/dev/tcp/127.0.0.1/$PORT 8<>/dev/tcp/127.0.0.1/$PORT
	printf 'GET / HT' >&7
	printf 'GET / HTTP/1.1\r\nAccept: text/html\r\n\r\n' >&8
	[ "$(get /)" = 200 ]
	run timeout 20 cat <&7
	[ "$status$output" = 0 ] || fail "$status: $output"
	run timeout 20 cat <&8
	[[ $output == "HTTP/1.1 200 OK"*"</html>"* ]] || fail "$output"
	exec 7>&- 8>&-
	kill $server
}
