#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# status-pool: when relevo status runs the scheduler, and what it tells of a pool's VMs. Pacemaker's
# tools read a file.
load ../support/node.bash

setup_file() {
	is_throw_away
	hostname a
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	mkdir bin
	PATH=$PWD/bin:$PATH
	export CIB_file=$PWD/cib.xml
	rm -f /run/relevo/forecast*
	scheduler :
}

teardown() {
	local job
	job=$(background_job)
	[ -z "$job" ] || kill "$job" || true
}

background_job() {
	sed -n 's/^process=\([0-9]*\).*/\1/p' /run/relevo/forecast 2>/dev/null || true
}

# The real scheduler. Each call is noted in `asked`, and the simulation of a failure first runs COMMAND.
scheduler() { # COMMAND
	# shellcheck disable=SC2016 # for the stand-in's shell
	printf '#!/bin/bash\ncd %q\necho "$*" >>asked\ncase $* in *--node-fail*) %s ;; esac\nexec /usr/sbin/crm_simulate "$@"\n' \
		"$PWD" "$1" >bin/crm_simulate
	chmod 755 bin/crm_simulate
}

# shellcheck disable=SC2016 # the single quotes are those of the XML
vm() { # NAME [META-NAME=VALUE]
	echo "<primitive id='$1' class='ocf' provider='relevo' type='domain'><instance_attributes id='$1.i'>
		<nvpair id='$1.c' name='config' value='$PWD/$1.xml'/></instance_attributes>
		${2:+<meta_attributes id='$1.m'><nvpair id='$1.m1' name='${2%%=*}' value='${2#*=}'/></meta_attributes>}
		<utilization id='$1.u'><nvpair id='$1.u1' name='host_memory' value='512'/></utilization></primitive>"
}

# Each host has a BMC.
pool() { # HOSTS RESOURCES [CONSTRAINTS]
	local host id=0 nodes='' devices='' bans='' states=''
	for host in $1; do
		nodes+="<node id='$((++id))' uname='$host'><utilization id='u$id'><nvpair id='m$id' name='host_memory' value='8192'/></utilization></node>"
		devices+="<primitive id='fence-$host' class='stonith' type='fence_ipmi'><instance_attributes id='p$id'>
			<nvpair id='i$id' name='ip' value='192.0.2.$id'/><nvpair id='l$id' name='pcmk_host_list' value='$host'/></instance_attributes></primitive>"
		bans+="<rsc_location id='b$id' rsc='fence-$host' node='$host' score='-INFINITY'/>"
		states+="<node_state id='$id' uname='$host' in_ccm='true' crmd='online' join='member' expected='member'/>"
	done
	echo "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' name='enable-startup-probes' value='false'/></cluster_property_set>
		</crm_config><nodes>$nodes</nodes><resources>$devices$2</resources><constraints>$bans${3-}</constraints>
		</configuration><status>$states</status></cib>" >start.xml
	/usr/sbin/crm_simulate --xml-file start.xml --simulate --save-output cib.xml >/dev/null
}

home() { # VM HOST
	echo "<rsc_location id='$1-home' rsc='$1' node='$2' score='100'/>"
}

ban() { # VM HOST...
	local host
	for host in "${@:2}"; do echo "<rsc_location id='$1-off-$host' rsc='$1' node='$host' score='-INFINITY'/>"; done
}

two_vms() { # [CONSTRAINTS]
	pool "a b c" "$(vm web) $(vm db)" "$(home web a) $(home db b) ${1-}"
}

says() { # TEXT
	[[ $output == *"$1"* ]] || fail "no '$1' in: $output"
}

asks() { # TIMES, by one status
	: >asked
	relevo status --json --timeout=60s >now || true
	[ "$(wc -l <asked)" = "$1" ] || fail "asked $(cat asked), not $1 times"
}

age_answers() {
	sed -i 's/"at":[0-9]*/"at":-100/g' /run/relevo/forecast.json
}

@test "the scheduler is asked again only after a change that it would read" {
	two_vms "<rsc_location id='r' rsc='web'><rule id='r1' score='-1'><expression id='r2' attribute='relevo-read' operation='defined'/></rule></rsc_location>"
	asks 3
	mv now first
	age_answers
	asks 0
	diff <(sed 's/"time":[0-9]*//' first) <(sed 's/"time":[0-9]*//' now)
	crm_attribute --set-name relevo-notices --name relevo-notices-mail --update 1
	crm_attribute --node a --lifetime reboot --name mirror-web-resync --update '5% 60'
	asks 0
	crm_attribute --node a --lifetime reboot --name relevo-read --update 1
	asks 3
	crm_attribute --name maintenance-mode --update true
	asks 3
	for content in nonsense '{"version":1,"answers":{}}' '{"version":2,"answers":[7]}'; do
		echo "$content" >/run/relevo/forecast.json
		asks 3
		asks 0
	done
}

@test "answers that depend on the date expire" {
	two_vms "<rsc_location id='r' rsc='web'><rule id='r1' score='-1'><date_expression id='r2' operation='lt' end='2100-01-01'/></rule></rsc_location>"
	asks 3
	asks 0
	age_answers
	asks 3
}

@test "slow forecasts are unknown, do not hide the present state, and are made in the background" {
	pool "a b c" "$(vm web) $(vm shop)" "$(home web a) $(ban shop a b c)"
	scheduler 'until [ -e go ]; do sleep 0.1; done'
	run -1 relevo status --timeout=4s
	says $'\n! shop: does not run'
	says "what happens after a failure of a is not known yet"
	grep -qE '^web +guest +a .* unknown +unknown$' <<<"$output" || fail "$output"
	until_true 20 test -e /run/relevo/forecast
	job=$(background_job)
	run -1 relevo status --timeout=4s
	[ "$(background_job)" = "$job" ]
	touch go
	until_true 20 has_exited "$job"
	asks 0
	run -1 relevo status
	says "moves to "
	[[ $output != *"not known"* ]] || fail "$output"
}

@test "a background process for an outdated CIB is ended, with its scheduler" {
	two_vms
	# shellcheck disable=SC2016 # for the stand-in's shell
	scheduler '[ -e go ] || { echo $$ >pid; exec sleep 100; }'
	run -1 relevo status --timeout=4s
	until_true 20 test -e /run/relevo/forecast
	job=$(background_job)
	until_true 20 pgrep -P "$job" sleep
	touch go
	crm_attribute --name cluster-name --update other
	run -0 relevo status --timeout=60s
	until_true 5 has_exited "$job"
	until_true 5 has_exited "$(cat pid)"
}

@test "at most four simulations run at once" {
	pool "$(echo h{1..9})" "$(for i in {1..9}; do vm "vm$i"; done)" "$(for i in {1..9}; do home "vm$i" "h$i"; done)"
	# shellcheck disable=SC2016 # for the stand-in's shell
	scheduler 'pgrep -c -P $PPID >>counts; sleep 0.2'
	run -0 relevo status --timeout=120s
	[ "$(wc -l <counts)" = 9 ]
	[ "$(sort -n counts | tail -1)" -le 4 ] || fail "$(cat counts)"
}

# make bench ONLY=status measures the cost. The limit is a hundred times what this needs.
@test "the fencing forecast of 32 hosts with a BMC each ends within a limit of CPU time" {
	pool "$(echo h{1..32})" ""
	run -0 prlimit --cpu=10 relevo status --json --timeout=120s
	[ "$(grep -o '"possible":true' <<<"$output" | wc -l)" = 32 ]
}

@test "a VM that is down has its reason and its remedy" {
	pool "a b c" "$(vm shop) $(vm mail) $(vm db target-role=Stopped) $(vm app) $(vm ftp)" \
		"$(ban shop a b c) $(ban mail a b) $(ban ftp b c) <rsc_order id='o9' first='db' then='app'/>"
	crm_attribute --node c --name standby --update on
	/usr/sbin/crm_simulate --xml-file cib.xml --op-inject ftp_start_0@a=1 --op-fail ftp_start_0@a=1 --simulate --save-output next.xml >/dev/null
	mv next.xml cib.xml
	run -1 relevo status
	says "shop: does not run: constraints keep it off every host"
	says "shop-off-a, shop-off-b, shop-off-c"
	says $'! mail: does not run: c is in standby\n  It starts when'
	says $'! app: does not run: it needs \'db\', which is stopped\n  This starts it, and then the services that depend on it.\n    relevo start db\n'
	says "ftp: does not run: its start failed on a ("
	relevo status --json | python3 -c 'import json, sys
for one in json.load(sys.stdin)["problems"]:
    assert one["advice"] in sys.argv[1] and one["command"] in sys.argv[1], one' "$output"
}

@test "status NAME shows one VM, and only the problems that concern it" {
	pool "a b c" "$(vm web relevo-address=192.0.2.77) $(vm shop)" "$(home web a) $(ban web c) $(ban shop a b c)"
	echo "<domain type='kvm'><name>web</name><os><type>hvm</type></os><devices>
		<disk type='file'><source file='/srv/web.img'/><target dev='vda'/></disk><disk device='cdrom'><target dev='sda'/></disk>
		<interface type='bridge'><mac address='52:54:00:00:00:01'/><source bridge='ovs0'/><vlan><tag id='42'/></vlan></interface>
		</devices></domain>" >web.xml
	run -0 relevo status web
	output=$(tr -s ' ' <<<"$output")
	for line in 'runs on a' 'memory 512 MiB' 'disk vda /srv/web.img' 'CD sda (empty)' 'address 192.0.2.77' \
		'network card 52:54:00:00:00:01 on ovs0, VLAN 42' 'hosts a, b' 'home a'; do
		says $'\n '"$line"$'\n'
	done
	says "moves to b"
	[[ $output != *shop* ]] || fail "$output"
	relevo status web --json | python3 -c 'import json, sys
it = json.load(sys.stdin)
(web,) = it["services"]
assert (web["disks"][0]["source"], web["hosts"], it["problems"]) == ("/srv/web.img", ["a", "b"], []), it'
	run -1 relevo status shop
	says "no current and readable $PWD/shop.xml"
	says "shop: does not run"
	run -2 relevo status wbe
	says "no VM or service 'wbe'"
	run -2 relevo status web --html
}

@test "status NAME does not trust the definition of a host that has missed a change" {
	pool "a b c" "$(vm web)" "<rsc_location id='web.unprepared.a' rsc='web' node='a' score='-INFINITY'/>"
	echo "<domain><name>web</name><devices><disk><source file='/srv/old.img'/></disk></devices></domain>" >web.xml
	printf '#!/bin/sh\nCIB_file=%s exec /usr/sbin/cibadmin "$@"\n' "$CIB_file" >bin/cibadmin
	chmod 755 bin/cibadmin
	run -1 env -u CIB_file relevo status web
	says "no current and readable"
	says "a: is not prepared for web"
}

@test "VMs are sorted by name, before other services" {
	pool "a b c d" "$(vm web10) <primitive id='address' class='ocf' provider='relevo' type='vip'/> $(vm web9) $(vm db)"
	run relevo status
	[ "$(awk '$2 == "guest" || $2 == "address" { print $1 }' <<<"$output" | xargs)" = "db web9 web10 address" ] || fail "$output"
}

@test "a pool without sites is shown as hosts, with one warning" {
	two_vms
	run -0 relevo status
	[[ ${output,,} != *site* ]] || fail "$output"
	relevo status --html | sed -n '/<body>/,/<script>/{s/<[^>]*>//g;p}' | sed '$d' >text
	run -1 grep -i site <(grep -v 'relevo drill site' text)
	[ "$(grep -c -- --watchdog text)" = 1 ]
	crm_attribute --node a --name site --update north
	run relevo status --html
	says "Site north"
}

@test "the help groups the subcommands" {
	run -0 relevo --help
	[[ $output == *$'\nMonitoring:\n  status '*$'\nVMs and services:\n  add '*$'\nHosts and sites:\n  join '* ]] || fail "$output"
}
