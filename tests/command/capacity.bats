#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# capacity: what relevo status, drain and doctor say about memory, zones and sites. The CIB is a file, and
# Pacemaker's scheduler carries out the actions after each change.
load ../support/simulated-cluster.bash

@test "status names a VM that does not fit although the sum of free memory would suffice" {
	host a 8
	host b 8
	host c 8
	vm big 4 a
	vm b1 6 b
	vm c1 5 c
	start_cluster placement-strategy=balanced
	run -1 status
	has '^b +online +6 GiB +2 GiB$' '^big .* would NOT fit, by 1 GiB' '^! a: .* big would not fit: 1 GiB of memory'
	[ "$(json "*(vms['big']['if_host_fails']['a'][key] for key in ('result', 'cause', 'memory_missing_mib')),
		nodes['c']['memory_free_mib']")" = "ends memory 1024 3072" ]
	CIB_file=$PWD/cib.xml run -0 relevo metrics --timeout=60s
	has '^relevo_service_host_failure_missing_memory_bytes\{service="big",node="a"\} 1073741824$' \
		'^relevo_node_memory_used_bytes\{node="c"\} 5368709120$'
	settle --node-fail a
	run -1 status
	has '^! big: does not run: .* 1 GiB of memory'
}

@test "status names the VM that would be stopped for a more important one, also within a site" {
	host a 8 site=north
	host b 8 site=north
	host c 4 site=south
	vm db 6 a priority=10
	vm test 4 b
	allow test b
	start_cluster placement-strategy=utilization
	run -1 status
	has '^! a: .* test would be stopped to make room for another VM: 2 GiB' '^! north: .* db would not fit: 2 GiB'
	settle --node-fail a
	[ "$(places db test)" = b ]
}

@test "with the default strategy, status says that the VMs would start and overcommit a host" {
	host a 8
	host b 8
	vm a1 3 a
	vm a2 3 a
	vm b1 4 b
	start_cluster
	run -1 status
	has '^a1 .*moves to b in .*OVERCOMMITS' '^! a: .* a1, a2 would start, but overcommit b: 2 GiB of memory'
	run -1 status --html
	has '2 without enough memory' '6 GiB used, 2 GiB free'
	settle --node-fail a
	run -1 status
	has '^b +online +10 GiB +-2 GiB' '^! b: is overcommitted: .* 2 GiB'
	crm_attribute --node b --utilization --name host_memory --delete
	run -1 status
	[[ $output != *[Oo]vercommit* ]] || fail "$output"
}

# bats test_tags=night
@test "a VM's memory may come from its template" {
	host a 8
	host b 8
	start_cluster
	cibadmin --create --scope resources --xml-text '<template id="big" class="ocf" provider="relevo" type="domain">
		<utilization id="big-u"><nvpair id="big-m" name="host_memory" value="3072"/></utilization></template>'
	cibadmin --create --scope resources --xml-text '<primitive id="web" template="big"/>'
	run status --json
	has '"memory_mib": *3072'
}

# bats test_tags=night
@test "a service that is bound to its site is no problem, and an unrelated standby node is not blamed" {
	host a - site=north
	host b - site=north
	host c -
	host d - standby=on
	vm local 1 a
	rule local -site -INFINITY site north
	start_cluster
	run -1 status # no other site runs anything
	has '^! north: .* local would not run'
	vm free 1 c
	start_cluster
	run -0 status
	has '^local .*moves to b in .* stops with its site'
	run -0 status --html
	has 'some services would stop with their site'
	cibadmin --create --scope constraints --xml-text '<rsc_location id="local.unprepared.3" rsc="local" node="c" score="-INFINITY"/>'
	run -1 status
	has 'local would not run' '^! c: is not prepared for local'
	cibadmin --delete --xml-text '<rsc_location id="local.unprepared.3"/>'
	cibadmin --create --scope constraints --xml-text "$(CONSTRAINTS='' && allow local a b && echo "$CONSTRAINTS")"
	crm_attribute --node c --utilization --name host_memory --update 8192
	run -1 status
	has 'local would not run'
	cibadmin --delete --xml-text '<rsc_location id="local.allowed-pool"/>'
	crm_attribute --node b --name standby --update on
	run -1 status
	has '^! a: .* local would not run: b is in standby'
	vm single 1 c
	allow single c
	start_cluster
	run -1 status
	has '^! c: .* single would not run: no other node may run it'
}

# bats test_tags=slow
@test "a drain says by how much it breaks N+1, and names a VM that finds no room" {
	host a 8
	host b 8
	host c 8
	UTILIZATION=cpu=2 vm a1 3 a
	vm b1 3 b
	vm c1 3 c
	start_cluster
	run -2 relevo drain a --timeout=60s </dev/null
	has 'N\+1 does not hold: if b fails, .* would not fit: 1 GiB of memory is missing.*overcommit'
	crm_resource --resource a1 --utilization --set-parameter host_memory --parameter-value 1024
	run -2 relevo drain a --timeout=60s </dev/null
	has 'N\+1 holds: .* 1 GiB'
	crm_resource --resource a1 --utilization --delete-parameter cpu
	crm_resource --resource a1 --utilization --set-parameter host_memory --parameter-value 7168
	crm_attribute --name placement-strategy --update balanced
	run -1 relevo drain a --timeout=60s </dev/null
	has 'a1 stays: no other node has room' 'without a failure, a1 would .*: 2 GiB of memory'
}

@test "a host is not drained while a VM lacks room, and a host that its list lacks is named" {
	host a 8
	host b 8
	host c 8
	host d 8 zone=dmz
	vm late 4 a
	allow late a b
	vm small 1 a
	vm b1 6 b priority=1
	allow b1 a b
	constraint "<rsc_location id='never' rsc='b1' node='c' score='-INFINITY'/>"
	start_cluster placement-strategy=balanced
	run -1 status
	has '^! a: .* late would not fit: .*relevo join c lets late'
	run -1 relevo doctor --skip=agent --timeout=60s
	has "\(pool-hosts\): .* of late lacks 'c'" 'relevo join c$'
	[ "$(grep -c '(pool-hosts)' <<<"$output")" = 1 ]
	stand_in votes 'echo ok 4 3 1:1:a 2:1:b 3:1:c 4:1:d'
	mount --bind bin/votes /usr/libexec/relevo/votes
	run -2 relevo drain a --upgrade --command=true --timeout=60s </dev/null
	has 'a cannot be drained: no other node has room for late'
	for _ in moves-small moves-nothing; do
		run -1 relevo drain a "${OPTIONS[@]}"
		has 'a is not drained: no other node has room for late .*relevo join c'
		[[ $output != *'is drained'* && $output != *'no services'* ]] || fail "$output"
	done
	[ "$(places small)" != a ]
	cibadmin --create --scope constraints --xml-text "<rsc_colocation id='foes' rsc='late' with-rsc='b1' score='-INFINITY'/>"
	run -0 relevo drain a "${OPTIONS[@]}"
	has 'late stays: no other node may run it'
}

@test "a drain does not blame memory for a VM that must stay apart from another" {
	local name
	host a 16
	host b 16
	vm on-a 1 a
	vm on-b 1 b
	constraint "<rsc_colocation id='foes' rsc='on-a' with-rsc='on-b' score='-INFINITY'/>"
	start_cluster placement-strategy=balanced
	for name in a b; do
		run -0 relevo drain $name --timeout=60s </dev/null
		[[ $output != *'has room'* ]] || fail "$output"
		has "on-$name stays: no other node may run it"
	done
}

@test "a drain is refused if it would move another VM onto the drained host" {
	host a 8
	host b 8
	vm db 6 a priority=10
	vm web 6 b
	start_cluster placement-strategy=balanced
	run -2 relevo drain a "${OPTIONS[@]}"
	has 'a cannot be drained: web would be moved there'
	[ "$(places db web)" = 'a b' ]
}

@test "a drain says if one more failure would cost quorum" {
	host a 8
	host b 8
	host c 8
	vm a1 1 a
	start_cluster
	stand_in votes 'echo ok 3 2 1:1:a 2:1:b 3:1:c'
	mount --bind bin/votes /usr/libexec/relevo/votes
	run -2 relevo drain a --timeout=60s </dev/null
	has 'N\+1 holds: ' 'While a is off, one more failure can cost quorum'
}

@test "room for the lost VM on each host is not taken as proof that N+1 holds" {
	local name
	for name in a b c d; do host $name 16; done
	vm dns1 2 a
	vm dns2 6 b
	vm x 8 b
	vm y 14 c
	vm z 0 d
	for name in dns1 dns2; do rule $name -first 10000 '#kind' container; done
	constraint "<rsc_colocation id='apart' rsc='dns2' with-rsc='dns1' score='-1000'/>"
	start_cluster placement-strategy=balanced
	run -2 relevo drain d --timeout=60s </dev/null
	has 'N\+1 does not hold: if a fails, y would be stopped'
}

@test "a drain keeps VMs apart without moving the other one, and uses the spare last" {
	local name
	host a -
	host b -
	host c -
	host d - spare=true
	vm dns1 1 a
	vm dns2 1 b
	vm c1 1 c
	vm c2 1 c
	for name in dns1 dns2 c1 c2; do rule $name -spare-last 50 spare true; done
	for name in dns1 dns2; do rule $name -apart-base 10320 '#kind' container; done
	constraint "<rsc_colocation id='apart' rsc='dns2' with-rsc='dns1' score='-1000'/>"
	start_cluster
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(places dns1 dns2 c1 c2)" = "c b c c" ] || fail "$output"
	settle --node-fail c
	[ "$(places dns1 dns2 c1 c2)" = "d b b b" ] || fail "$(places dns1 dns2 c1 c2)"
}

# bats test_tags=night
@test "a drain outweighs a high preference for the drained host" {
	host a -
	host b -
	vm web 1 a
	constraint "<rsc_location id='strong' rsc='web' node='a' score='500000'/>"
	start_cluster
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(places web)" = b ]
}

# bats test_tags=night
@test "a host that is off in another zone blocks neither a drain nor its end, unless quorum depends on it" {
	host a - zone=lan
	host b - zone=lan
	host c - zone=lan
	host d - zone=dmz
	host e - zone=dmz
	vm web 1 a
	rule web -zone -INFINITY zone lan
	start_cluster
	settle --node-down e
	stand_in votes 'echo ok 4 4 1:1:a 2:1:b 3:1:c 4:1:d'
	mount --bind bin/votes /usr/libexec/relevo/votes
	run -2 relevo drain a "${OPTIONS[@]}"
	has 'no quorum'
	stand_in votes 'echo ok 4 3 1:1:a 2:1:b 3:1:c 4:1:d'
	run -0 relevo drain a "${OPTIONS[@]}"
	run -0 timeout 60 relevo drain a --end "${OPTIONS[@]}"
	[ "$(places web)" = a ]
	settle --node-down c
	run -2 relevo drain a "${OPTIONS[@]}"
	has "node 'c' is not in the cluster"
}

@test "doctor finds a missing capacity, replicas at one site, and a VM without an allow list" {
	host a 8 site=north
	host b 8 site=north
	host c - site=south
	UTILIZATION=cpu=2 vm old 1 a
	PARAMETER=mirrors=r1 vm db 1 a
	allow db a b
	PARAMETER=mirrors=r1 vm far 1 a
	allow far a c
	vm listed 1 a
	allow listed a b c
	pairs instance_attributes r1 drbd_resource=r1 role_by=consumer
	RESOURCES+="<clone id='m1'><primitive id='r1' class='ocf' provider='relevo' type='mirror'>$XML</primitive></clone>"
	start_cluster placement-strategy=balanced
	rm /etc/relevo/old.xml
	run -1 relevo doctor --skip=agent --timeout=60s
	has "\(utilization\): node 'a' has no utilization cpu, .* old$" \
		"\(utilization\): node 'c' has no utilization host_memory, .* old, far, listed$" \
		"\(replica-site\): .*'db' are at site 'north'" "\(allow-list\): .* keeps old off 'a'" 'relevo join a$'
	[ "$(grep -c '(replica-site)' <<<"$output")" = 1 ]
	crm_attribute --name placement-strategy --delete
	echo "<domain type='kvm'><name>old</name></domain>" >/etc/relevo/old.xml
	run -1 relevo doctor --skip=agent --timeout=60s
	run -1 grep -E '\((utilization|allow-list)\)' <<<"$output"
}

# Nine hosts in three zones and two sites, and 64 VMs with the constraints that relevo add writes.
start_pool() {
	local -A members=([lan]="i1 i2 i3 i4" [dmz]="d1 d2 d3" [test]="t1 t2")
	local -A vms=([lan]=40 [dmz]=16 [test]=8) sites=([0]=south [1]=north)
	local zone name number hosts
	for zone in lan dmz test; do
		read -ra hosts <<<"${members[$zone]}"
		for name in "${hosts[@]}"; do
			host "$name" 64 zone=$zone "site=${sites[$((${name#?} % 2))]}" \
				"spare=$([[ $name = i4 || $name = d3 ]] && echo true || echo false)"
		done
		for ((number = 0; number < vms[$zone]; number++)); do
			UTILIZATION=cpu=0 vm "$zone$number" 3 "${hosts[number % (${#hosts[@]} > 2 ? ${#hosts[@]} - 1 : 2)]}"
			allow "$zone$number" "${hosts[@]}"
			rule "$zone$number" -zone -INFINITY zone $zone
			rule "$zone$number" -spare-last 50 spare true
		done
	done
	start_cluster placement-strategy=balanced
}

# bats test_tags=night
@test "status shows 9 hosts and 64 VMs by zone, site and host, in less than 3 s of CPU" {
	local TIMEFORMAT='%U %S' seconds
	start_pool
	rm -f /run/relevo/forecast.json
	seconds=$({ time status >said || :; } 2>&1)
	output=$(<said)
	[ "$(sed -n '2,10s/ .*//p' said | xargs)" = "d1 d3 d2 i1 i3 i2 i4 t1 t2" ] || fail "$output"
	awk '$2 == "guest" { print $1 }' said | sort --check --version-sort
	has '^i4 +lan +south +online, spare +0 +64 GiB$'
	[ "$(json "nodes['i4']['zone'], nodes['i4']['spare']")" = "lan True" ]
	run status --html
	has '<h4 class="zone">Zone dmz</h4>' '<b>d3</b> online, spare'
	awk '{ exit $1 + $2 >= 3 }' <<<"$seconds" || fail "user and system time: $seconds"
}

@test "a VM without a figure is a problem only if one of its hosts has a figure" {
	host a 8
	host b 8
	vm old 4 a
	vm new 1 b
	start_cluster
	cibadmin --delete --xml-text '<utilization id="old.utilization"/>'
	run -1 status
	has '^a +online +\? +\?$' '^b +online +1 GiB +7 GiB$' '^! .*the memory of old is not known'
	[ "$(json "*(nodes['a'][f'memory{key}_mib'] for key in ('', '_used', '_free'))")" = "8192 None None" ]
	cibadmin --delete-all --force --xpath //utilization
	run -0 status
	crm_attribute --name placement-strategy --update balanced
	run -0 status
}

@test "status names the utilization attribute that is short" {
	host a 8
	host b 8
	UTILIZATION=cpu=3 vm one 1 a
	UTILIZATION=cpu=3 vm two 1 b
	start_cluster
	crm_attribute --node a --utilization --name cpu --update 4
	crm_attribute --node b --utilization --name cpu --update 4
	crm_attribute --name placement-strategy --update balanced
	run -1 status
	has '^! a: .* would not run: .* utilization cpu'
	settle --node-fail a
	run -1 status
	has '^! (one|two): does not run: no host has enough of the utilization cpu left'
}

# bats test_tags=night
@test "the end of a drain does not wait for a displaced VM that returns to its own host" {
	host a 8
	host b 8
	host c 4
	vm big 6 a priority=10
	vm small 4 b resource-stickiness=0
	start_cluster placement-strategy=balanced
	run -0 relevo drain a "${OPTIONS[@]}"
	[ "$(places big small)" = 'b c' ]
	run -0 relevo drain a --end "${OPTIONS[@]}" --limit=10s
	[ "$(places big small)" = 'a b' ]
}
