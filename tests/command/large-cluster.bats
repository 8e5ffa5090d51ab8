#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# large-cluster: many hosts with long names, guest nodes and addresses. Pacemaker's tools and scheduler work on a
# file. ssh leads back into this node, where each host has its own /etc/relevo.
load ../support/node.bash

# With it, a host's name has 79 characters.
DOMAIN=$(printf 'd%.0s' {1..63}).example.org

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup_file() {
	is_throw_away
	hostname h01
	ip link set lo up
	mkdir -p /etc/relevo /etc/corosync
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	PATH=$PWD/bin:$PATH
	mkdir bin
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		echo "$2" >>'"$PWD"'/reached
		exec unshare -mu sh -c "echo ${2%%.*} >/proc/sys/kernel/hostname; mount --bind '"$PWD"'/host/$2 /etc/relevo || exit 255; $3"'
	for tool in cibadmin crm_mon crm_resource; do
		stand_in $tool "CIB_file=$PWD/cib.xml exec /usr/sbin/$tool \"\$@\""
	done
	stand_in crm_simulate 'case " $* " in *" --live-check "*) export CIB_file='"$PWD"'/cib.xml ;; esac
		exec /usr/sbin/crm_simulate "$@"'
	stand_in crm_node "echo h01.$DOMAIN"
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in stonith_admin 'case $1 in --list) echo fence ;; esac'
	stand_in stat 'case $* in "-f -c %T "*) echo nfs ;; *) exec /usr/bin/stat "$@" ;; esac'
	stand_in drbdadm 'echo "<config/>"'
	for tool in apt-get lvs vgs virsh drbdsetup sync; do
		stand_in $tool :
	done
}

teardown() {
	for path in /etc/relevo /usr/libexec/relevo/votes; do
		while mountpoint -q $path; do umount -l $path; done
	done
	rm -f /etc/corosync/corosync.conf
}

primitive() { # ID TYPE NAME=VALUE [META-NAME=VALUE...]
	local pair
	echo -n "<primitive id='$1' class='ocf' provider='relevo' type='$2'><instance_attributes id='$1.i'>"
	echo -n "<nvpair id='$1.i.1' name='${3%%=*}' value='${3#*=}'/></instance_attributes><meta_attributes id='$1.m'>"
	for pair in "${@:4}"; do
		echo -n "<nvpair id='$1.m.${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"
	done
	echo "</meta_attributes></primitive>"
}

# Corosync's members, as the helper reports them, and its configuration.
write_membership() {
	local votes="ok ${#HOSTS[@]} $((${#HOSTS[@]} / 2 + 1))" nodes='' i
	for i in "${!HOSTS[@]}"; do
		votes+=" $((i + 1)):1:${HOSTS[i]}"
		nodes+="node {\nname: ${HOSTS[i]}\nnodeid: $((i + 1))\nring0_addr: 192.0.2.$((i + 1))\n}\n"
	done
	stand_in votes "echo $votes"
	mount --bind bin/votes /usr/libexec/relevo/votes
	printf 'totem {\nversion: 2\ncluster_name: large\n}\nnodelist {\n%b}\nquorum {\nprovider: corosync_votequorum\n}\n' \
		"$nodes" >/etc/corosync/corosync.conf
}

# Sets HOSTS, and starts the resources. With SITES, the hosts take turns in so many sites.
cluster() { # COUNT [RESOURCES [CONSTRAINTS]]
	local nodes='' states='' site='' i
	mapfile -t HOSTS < <(seq -f "h%02g.$DOMAIN" "$1")
	mkdir -p "${HOSTS[@]/#/host/}"
	mount --bind "host/${HOSTS[0]}" /etc/relevo
	for i in "${!HOSTS[@]}"; do
		[ -z "${SITES-}" ] ||
			site="<instance_attributes id='n$i'><nvpair id='s$i' name='site' value='site$((i % SITES))'/></instance_attributes>"
		nodes+="<node id='$((i + 1))' uname='${HOSTS[i]}'>$site</node>"
		states+="<node_state id='$((i + 1))' uname='${HOSTS[i]}' in_ccm='true' crmd='online' join='member' expected='member'/>"
	done
	cat >start.xml <<-END
		<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='o'><nvpair id='o1' name='enable-startup-probes' value='false'/>
		</cluster_property_set></crm_config><nodes>$nodes</nodes>
		<resources><primitive id='fence' class='stonith' type='fence_ipmi'/>${2-}</resources><constraints>${3-}</constraints>
		<rsc_defaults><meta_attributes id='d'><nvpair id='d1' name='resource-stickiness' value='200'/></meta_attributes></rsc_defaults>
		</configuration><status>$states</status></cib>
	END
	/usr/sbin/crm_simulate --xml-file start.xml --simulate --save-output cib.xml >/dev/null
	write_membership
}

domain() { # NAME
	echo "<domain type='kvm'><name>$1</name><memory unit='MiB'>64</memory><vcpu>1</vcpu><os><type>hvm</type></os><devices>
		<disk type='file'><driver name='qemu' type='raw'/><source file='$PWD/data.img'/><target dev='vda' bus='virtio'/></disk>
		</devices></domain>"
}

# The stopped VM web may run on all hosts. Its disk is on shared storage.
cluster_with_vm() { # COUNT [RESOURCES [CONSTRAINTS]]
	local host
	cluster "$1" "$(primitive web domain config=/etc/relevo/web.xml target-role=Stopped)${2-}" "${3-}"
	echo data >data.img
	domain web >web.xml
	for host in "${HOSTS[@]}"; do cp web.xml "host/$host"; done
}

# VMs that are guest nodes. Their names sort before those of the hosts.
guest_nodes() { # COUNT
	local i
	for i in $(seq -w "$1"); do
		primitive "vm$i" domain "config=/etc/relevo/vm$i.xml" "remote-node=app$i"
	done
}

define_everywhere() { # VM...
	local host vm
	for host in "${HOSTS[@]}"; do
		for vm; do echo '<domain/>' >"host/$host/$vm.xml"; done
	done
}

json() { # EXPRESSION: of the file status.json, as `it`
	python3 -c "import json; it = json.load(open('status.json')); print($1)"
}

status_json() {
	relevo status --json --timeout=120s >status.json || [ $? = 1 ]
}

names_all() { # FILE NAME...
	local text name
	text=$(<"$1")
	for name in "${@:2}"; do
		[[ $text == *"$name"* ]] || fail "no '$name' in: $text" || return
	done
}

change_reaches_all() { # COUNT
	cluster_with_vm "$1"
	relevo change web memory=128M --yes >said 2>&1 || fail "$(cat said)"
	run -1 cmp -s web.xml /etc/relevo/web.xml
	for host in "${HOSTS[@]}"; do cmp /etc/relevo/web.xml "host/$host/web.xml"; done
}

remove_asks_last() { # COUNT [CONSTRAINTS]
	cluster_with_vm "$1" "$(primitive other domain config=/etc/relevo/other.xml target-role=Stopped)" "${2-}"
	domain other >"host/${HOSTS[-1]}/other.xml"
	run -2 relevo remove web --print
	[[ $output == *"'other'"* ]] || fail "$output"
}

@test "change writes the definition on the ninth host" {
	change_reaches_all 9
}

@test "remove finds another user of the disk on the ninth host, where the VM may not run" {
	remove_asks_last 9 "<rsc_location id='ban' rsc='web' node='h09.$DOMAIN' score='-INFINITY'/>"
}

# bats test_tags=night
@test "change and remove reach the 32nd host" {
	change_reaches_all 32
	remove_asks_last 32
}

# bats test_tags=night
@test "a change that fails on the 32nd host is rolled back on all" {
	cluster_with_vm 32
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in mv '[ "$(uname -n)" != h32 ] && exec /bin/mv "$@"'
	run -1 relevo change web memory=128M --yes
	[[ $output == *"${HOSTS[31]}"* ]] || fail "$output"
	for host in "${HOSTS[@]}"; do cmp web.xml "host/$host/web.xml"; done
}

@test "the plans of shutdown, notify and leave name all of 32 hosts" {
	cluster 32
	stand_in curl :
	for command in shutdown 'notify --webhook=http://127.0.0.1/' "leave ${HOSTS[31]}"; do
		# shellcheck disable=SC2086 # several words
		relevo $command --print >plan 2>said || fail "$command: $(cat said)"
		grep '^# on ' plan >hosts
		names_all hosts "${HOSTS[@]}"
	done
	run -2 relevo notify --off </dev/null
	echo "$output" >said
	names_all said "${HOSTS[@]}"
}

# bats test_tags=night
@test "33 hosts are refused before any host is asked, and status still reports them" {
	cluster_with_vm 33
	for command in 'change web memory=128M' 'remove web' 'add new --image=data.img' 'notify --off' "leave ${HOSTS[32]}" \
		"join ${HOSTS[1]}" 'drain --upgrade'; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo $command --yes
		[[ $output == *' 33 '*' 32'* && ${#lines[@]} = 1 ]] || fail "$command: $output"
	done
	run -2 relevo shutdown --print
	[[ $output == *' 33 '*' 32'* ]] || fail "$output"
	[ ! -e reached ]
	status_json
	[ "$(json "len(it['nodes'])")" = 33 ]
}

@test "join does not add a 33rd host" {
	cluster 32
	run -2 relevo join h33 --yes
	[[ $output == *' 33 '*' 32'* ]] || fail "$output"
	[ ! -e reached ]
}

forecasts_all() { # COUNT
	cluster "$1" "$(for ((i = 0; i <= $1; i++)); do primitive "vip$i" vip "ip=127.0.2.$((100 + i))"; done)"
	relevo status --timeout=120s >said || [ $? = 1 ]
	[ "$(grep -cE '^vip[0-9]+ .* moves to h[0-9]+\.' said)" = $(($1 + 1)) ] || fail "$(cat said)"
}

@test "status has a forecast for each of 18 hosts in 2 sites" {
	SITES=2 forecasts_all 18
}

# bats test_tags=night
@test "status has a forecast for each of 32 hosts, in 2 sites or in their own" {
	SITES=2 forecasts_all 32
	forecasts_all 32
}

@test "a list of hosts that is too long for the table says how many more there are" {
	cluster 9 "<clone id='all'>$(primitive vip vip ip=127.0.2.100)</clone>"
	relevo status --timeout=120s >said || [ $? = 1 ]
	row=$(grep '^all ' said)
	[[ $row =~ ([0-9]+)\ more ]] || fail "$row"
	[ $((BASH_REMATCH[1] + $(grep -oF "$DOMAIN" <<<"$row" | wc -l))) = 9 ]
}

knows_guest_nodes() { # COUNT
	cluster_with_vm 2 "$(guest_nodes "$1") $(primitive inner vip ip=127.0.2.100) $(primitive outer vip ip=127.0.2.101)" \
		"<rsc_location id='in' rsc='inner' node='app$1' score='INFINITY'/>
		<rsc_location id='out' rsc='outer' node='h01.$DOMAIN' score='10'/>
		<rsc_location id='out2' rsc='outer' node='h02.$DOMAIN' score='5'/>"
	status_json
	[ "$(json "len(it['nodes'])")" = $(($1 + 2)) ]
	[ "$(json "[one['nodes'] for one in it['services'] if one['name'] in ('inner', 'outer')]")" = "[['app$1'], ['${HOSTS[0]}']]" ]
	[ "$(json "[one['name'] for one in it['services'] if not one['nodes']]")" = "['web']" ]
}

# bats test_tags=night
@test "status knows two hosts behind 65 guest nodes" {
	knows_guest_nodes 65
}

# bats test_tags=night
@test "the commands work with 130 guest nodes, and log in to none of them" {
	knows_guest_nodes 130
	# shellcheck disable=SC2094 # the first is a subcommand
	relevo metrics --timeout=120s >metrics
	names_all metrics app130 "${HOSTS[@]}"
	relevo status --html --timeout=120s >dashboard || [ $? = 1 ]
	names_all dashboard app130 "${HOSTS[@]}"
	run -2 relevo drill move outer --timeout=120s --port=1 --folder="$PWD/drills" </dev/null
	[[ $output == *"outer "*"${HOSTS[0]}"*"${HOSTS[1]}"* ]] || fail "$output"
	run -2 relevo move outer "${HOSTS[1]}" --timeout=120s </dev/null
	[[ $output == *"outer "*"${HOSTS[0]}"*"${HOSTS[1]}"* ]] || fail "$output"
	relevo remove web --print --timeout=120s >plan
	relevo notify --off --print --timeout=120s >plan
	[ "$(sort -u reached)" = "${HOSTS[1]}" ]
}

@test "the guest node of a stopped VM is no problem, and does not prevent a move" {
	cluster 3 "$(guest_nodes 2) $(primitive vip vip ip=127.0.2.100)"
	define_everywhere vm1 vm2
	crm_resource --resource vm2 --meta --set-parameter target-role --parameter-value Stopped
	/usr/sbin/crm_simulate --xml-file cib.xml --simulate --save-output next.xml >/dev/null
	mv next.xml cib.xml
	status_json
	[ "$(json "it['problems']")" = '[]' ] || fail "$(cat status.json)"
	run -2 relevo drill move vm1 --port=1 --folder="$PWD/drills" </dev/null
	[[ $output == *127.0.2.100* && $output != *app2* ]] || fail "$output"
}

@test "drain and drill move a VM that is a guest node" {
	cluster 3 "$(guest_nodes 3)"
	define_everywhere vm1 vm2 vm3
	for command in drain "drill --folder=$PWD/drills site"; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo $command "${HOSTS[1]}" </dev/null
		[[ $output == *" vm"[123]" "*"${HOSTS[1]}"* && $output != *app[123]* ]] || fail "$command: $output"
	done
}

@test "a site with all of 32 hosts is the whole cluster, and cannot be drained" {
	SITES=1 cluster 32 "$(primitive vip vip ip=127.0.2.100)"
	run -2 relevo drill site site0 --folder="$PWD/drills" </dev/null
	[[ $output == *"'site0'"* && ${#lines[@]} = 1 ]] || fail "$output"
}

@test "1024 nodes are read, and more are an error" {
	cluster 2
	nodes=$(seq -f '<node name="n%g" type="remote"/>' 1023 | tr -d '\n')
	echo "s|</nodes>|$nodes&|" >more.sed
	mv bin/crm_simulate bin/scheduler
	stand_in crm_simulate "$PWD/bin/scheduler \"\$@\" | sed -f $PWD/more.sed"
	for command in status "drill site ${HOSTS[1]} --folder=$PWD/drills"; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo $command </dev/null
		[[ $output == *1025*1024* ]] || fail "$command: $output"
	done
	sed -i 's|<node name="n1023" type="remote"/>||' more.sed
	run relevo status --json --timeout=60s
	[[ $status != 2 && $output == '{'* ]] || fail "$output"
}

@test "a drill probes each of 40 addresses" {
	resources=$(for i in {101..140}; do primitive "vip$i" vip "ip=127.0.2.$i"; done)
	cluster 2 "$resources"
	run -2 relevo drill move vip140 --address=127.0.3.1 --folder="$PWD/drills" </dev/null
	echo "$output" >said
	names_all said 127.0.2.{101..140} 127.0.3.1
}

@test "a service knows each of its 40 DRBD resources" {
	resources=$(for i in {1..40}; do echo "<clone id='m$i'>$(primitive "p$i" mirror "drbd_resource=r$i")</clone>"; done)
	set=$(printf "<resource_ref id='%s'/>" m{1..40} vip)
	cluster 2 "$resources $(primitive vip vip ip=127.0.2.100)" \
		"<rsc_colocation id='c' score='INFINITY'><resource_set id='s' sequential='false'>$set</resource_set></rsc_colocation>"
	status_json
	[ "$(json "[len(one['mirrors']) for one in it['services'] if one['name'] == 'vip']")" = '[40]' ]
}

@test "the topology of a host has all of 1024 CPUs, and more are an error" {
	answer=$(echo | HWLOC_SYNTHETIC='package:2 l3:32 core:8 pu:2' /usr/libexec/relevo/topology)
	[[ $answer == 'ok '* && $(wc -w <<<"$answer") = 1025 ]] || fail "${answer:0:200}"
	answer=$(echo | HWLOC_SYNTHETIC='package:2 l3:33 core:8 pu:2' /usr/libexec/relevo/topology)
	[[ $answer == 'error '* ]] || fail "${answer:0:200}"
}
