#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# recover-waiting: what status says of a VM without a replica that is known to be current, and which replicas
# relevo recover --without accepts. The suite stale-data has real DRBD.
# shellcheck disable=SC2030,SC2031 # each test has its own HISTORY
load ../support/replicas.bash

# Both hosts have booted without the replication link.
add_unlinked() { # RESOURCE
	local host
	add_drbd "$1" StandAlone
	for host in a b; do
		degrade $host "$1" 'bad-disk unverified peer-lost:peer'
		echo Consistent >"$1/$host.0.state"
	done
	record_handler_calls
}

@test "memory that the other host may have saved is outdated before the replica is accepted" {
	add_unlinked r0
	add_starting_vm web r0 b
	write_cib
	crm_resource --resource web --set-parameter snapshot --parameter-value /srv/saved
	run -0 relevo recover --without=b --print
	[[ $output = *'set-parameter relevo-run'*'relevo_replicas_accept web'* ]] || fail "$output"
	relevo recover --without=b --yes
	grep 'name="relevo-run"' cib.xml
}

@test "without the replication link, either host can continue, and only waiting VMs are touched" {
	add_unlinked r0
	add_starting_vm web r0 b
	add_unlinked r1
	add_vm stopped r1
	add_drbd r2 Connected
	add_vm queued r2
	add_drbd r3 StandAlone
	degrade a r3 'bad-disk unverified peer-lost:peer'
	degrade b r3 peer-lost:peer
	add_vm elsewhere r3
	write_cib
	set_meta stopped target-role Stopped
	run -1 relevo status
	output_has 'web: does not run: it waits for b' 'replication link' 'loss' 'relevo recover --without=b'
	[ "$(grep -c 'waits for' <<<"$output")" = 1 ]
	run -1 relevo status --json
	output_has '"waits_for_replica_on":"b"' '"command":"relevo recover --without=b"'
	run -0 relevo recover --without=b --print
	run -1 grep confirm <<<"$output"
	relevo recover --without=b --yes
	[ "$(<accepted)" = 'a --accept r0' ]
	[ "$(cat r?/role-changes | xargs)" = 'a primary a secondary' ]
	[ "$(<cleanups)" = '--node a --name fail-count-web#start_0 --delete' ]
	hostname b
	run -0 relevo recover --without=a --print
	output_has 'relevo_replicas_accept web'
}

@test "a replica in a split brain is accepted and connected if its peer is off" {
	add_drbd r0 StandAlone
	degrade a r0 split-brain
	add_vm web r0
	record_handler_calls
	write_cib
	switch_off b
	stand_in stonith_admin :
	touch r0/connects
	run -1 relevo status
	output_has 'relevo recover --without=b'
	relevo recover --without=b --yes
	[ "$(<accepted) $(<r0/cstate)" = 'a --accept r0 Connected' ]
}

@test "a member that is primary, has its own writes or does not answer keeps the VM waiting" {
	add_unlinked r0
	add_unlinked r1
	add_vm web 'r0 r1'
	write_cib
	echo Primary >r1/b.role
	run -2 relevo recover --without=b --yes
	output_has 'r1 is primary'
	echo Secondary >r1/b.role
	echo 00000000000000A0 >r1/b.bitmap
	run -2 relevo recover --without=b --yes
	output_has 'r1 has writes'
	rm r1/b.bitmap
	stand_in ssh 'exit 255'
	run -2 relevo recover --without=b --yes
	[[ ! -e accepted && ! -e r0/role-changes ]]
}

@test "an unverified replica beside a failed disk is not called UpToDate, and can be accepted" {
	add_drbd r0 Connected
	add_vm web r0
	echo Diskless >r0/a.0.state
	degrade a r0 bad-disk
	degrade b r0 'bad-disk unverified peer-bad-disk:peer'
	ATTRIBUTES['b']+="<nvpair id='only' name='mirror-r0-only-copy' value='yes'/>"
	write_cib
	record_handler_calls
	run -1 relevo status
	output_has 'waits for a' $'log in to b and run:\n    relevo recover --without=a'
	run -1 grep UpToDate <<<"$output"
	run -2 relevo recover --without=b --yes
	hostname b
	echo 00000000000000A0 >r0/a.bitmap
	run -2 relevo recover --without=a --yes
	output_has 'relevo recover r0'
	touch r0/a.unreadable
	run -0 relevo recover --without=a --yes
	output_has 'cannot be examined'
	[ "$(<accepted)" = 'b --accept r0' ]
}

@test "a VM also waits for a member on which DRBD is down" {
	add_unlinked r0
	add_vm web r0
	HISTORY['b']='' ATTRIBUTES['b']=''
	write_cib
	run -1 relevo status
	output_has 'web: does not run: it waits for b'
	relevo recover --without=b --yes
	[ "$(<accepted)" = 'a --accept r0' ]
}

@test "a frozen primary is accepted, and not demoted" {
	add_drbd r0 StandAlone
	add_vm web r0 a
	echo Primary >r0/a.role
	degrade a r0 'suspended bad-disk unverified peer-lost:peer'
	HISTORY['b']=''
	write_cib
	switch_off b
	record_handler_calls
	run -1 relevo status
	output_has 'web: has its I/O suspended: it waits for b' 'relevo recover --without=b'
	relevo recover --without=b --yes
	[[ $(<accepted) == 'a --accept r0' && ! -e r0/role-changes ]]
}

@test "a disk that a starting VM promotes meanwhile is not demoted" {
	local pid
	add_unlinked r0
	add_starting_vm web r0 a
	write_cib
	mkdir -p /run/relevo
	exec 8>/run/relevo/promotion-r0.lock
	flock 8
	relevo recover --without=b --yes 3>&- 8>&- &
	pid=$!
	until_true 10 pgrep -x flock
	echo Primary >r0/a.role
	exec 8>&-
	wait $pid
	[ ! -e r0/role-changes ]
}

@test "once the replicas are in sync, the remedy for the failed starts is a cleanup" {
	add_drbd r0 Connected
	add_vm web r0
	HISTORY['a']+="<lrm_resource id='web' class='ocf' provider='relevo' type='domain'>
		<lrm_rsc_op id='web_last_failure_0' operation='start' interval='0' transition-key='1:1:0:x' call-id='4' rc-code='1' op-status='0'/>
		<lrm_rsc_op id='web_last_0' operation='stop' interval='0' transition-key='1:2:0:x' call-id='5' rc-code='0' op-status='0'/></lrm_resource>"
	write_cib
	run -1 relevo status
	output_has 'relevo start web'
	run -1 grep 'relevo recover' <<<"$output"
	run -2 relevo recover --without=b --yes
	ATTRIBUTES['a']+="<nvpair id='last' name='last-failure-web#start_0' value='1'/>" # the monitor has reset the count
	write_cib
	run -1 relevo status
	run -1 grep 'failed on' <<<"$output"
}

@test "nothing is accepted if the member has continued alone, even without a write" {
	add_unlinked r0
	add_vm web r0
	write_cib
	echo UpToDate >r0/b.0.state
	touch r0/b.alone
	run -2 relevo recover --without=b --yes
	output_has 'r0 has continued alone'
	[[ ! -e accepted && ! -e r0/role-changes ]]
}

@test "nothing is accepted if the member writes after the first check" {
	add_unlinked r0
	add_vm web r0
	write_cib
	rm bin/drbdadm
	stand_in drbdadm "$TESTS/fakes/two-replicas \"\$@\" || exit
		[ \$1 != get-gi ] || echo 00000000000000A0 >$WORK/r0/b.bitmap"
	run -1 relevo recover --without=b --yes
	output_has 'r0 has writes'
	[[ ! -e accepted && ! -e r0/role-changes ]]
}

@test "nothing is accepted if one disk was outdated after its last monitor" {
	add_unlinked r0
	add_unlinked r1
	add_vm web 'r0 r1'
	write_cib
	echo Outdated >r1/a.0.state
	run -1 relevo recover --without=b --yes
	output_has 'r1 is known to be out of date'
	[[ ! -e accepted && ! -e r0/role-changes ]]
}

@test "an absent node without a replica is not waited for, and cannot be named to skip the check of the peer" {
	add_unlinked r0
	add_vm web r0
	HISTORY['c']=''
	write_cib
	switch_off c
	set_meta r0-clone clone-max 2
	run -1 relevo status
	output_has 'it waits for b'
	run -2 relevo recover --without=c --yes
	[ ! -e accepted ]
}

@test "DRBD's configuration decides which host is the peer, if the CIB allows a third one" {
	add_unlinked r0
	add_vm web r0
	HISTORY['b']='' ATTRIBUTES['b']='' HISTORY['c']=''
	write_cib
	switch_off c
	run -2 relevo recover --without=c --yes
	output_has 'c has no replica of r0' 'hosts: a b'
	crm_resource --resource r0-clone --ban --node b
	run -2 relevo recover --without=c --yes
	output_has 'c has no replica of r0'
	crm_resource --resource r0-clone --clear --node b
	mv drbd.conf unreadable
	run -2 relevo recover --without=c --yes
	output_has 'cannot read the configuration of r0'
	mv unreadable drbd.conf
	[ ! -e accepted ]
	relevo recover --without=b --yes
	[ "$(<accepted)" = 'a --accept r0' ]
}

allow() { # RESOURCE HOST...
	local host
	CONSTRAINTS+="<rsc_location id='$1.allowed-hosts' rsc='$1'><rule id='$1.allowed-hosts-rule' score='-INFINITY' boolean-op='and'>"
	for host in "${@:2}"; do
		CONSTRAINTS+="<expression id='$1.allows.$host' attribute='#uname' operation='ne' value='$host'/>"
	done
	CONSTRAINTS+='</rule></rsc_location>'
}

@test "the target of a replica move gets the VM of a failed source only if all its replicas are complete" {
	local resource state
	for resource in r0 r1; do
		add_drbd $resource StandAlone
		degrade a $resource peer-lost:peer
		allow $resource-clone b a
	done
	add_vm web 'r0 r1'
	allow web b
	HISTORY['b']='' HISTORY['c']=''
	write_cib
	switch_off b
	record_handler_calls
	run -2 relevo recover --without=b --yes # without a move, the list is the administrator's choice
	CIB_file=cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --update 1
	crm_resource --resource web --ban --node a
	run -2 relevo recover --without=b --yes
	crm_resource --resource web --clear --node a
	run -2 relevo recover --without=c --yes
	run -1 relevo status
	output_has 'the move of its replica to a has not finished' $'log in to a and run:\n    relevo recover --without=b'
	for state in Inconsistent Outdated; do
		echo $state >r1/a.0.state
		run -1 relevo recover --without=b --yes
		run -1 grep web.allows.a cib.xml
	done
	echo UpToDate >r1/a.0.state
	relevo recover --without=b --yes
	[ "$(grep -o 'web.allows.[a-c]' cib.xml | xargs)" = 'web.allows.b web.allows.a' ]
	grep relevo-unfinished-vm.web.replica cib.xml
}

@test "an unfinished replica move frees a VM only for its target, and only from its one absent source" {
	local row vm_hosts drbd_hosts absent
	add_drbd r0 StandAlone
	degrade a r0 peer-lost:peer
	add_vm web r0
	HISTORY['b']='' HISTORY['c']=''
	# The rows: a has the old replica; b is a member; the VM may also run on c; a is the target.
	for row in 'b:b c:b' 'b:b a:c' 'b c:b a:b' 'b:b a:b'; do
		IFS=: read -r vm_hosts drbd_hosts absent <<<"$row"
		CONSTRAINTS=''
		# shellcheck disable=SC2086 # lists of hosts
		{ allow web $vm_hosts; allow r0-clone $drbd_hosts; }
		write_cib
		switch_off "$absent"
		CIB_file=cib.xml crm_attribute --name relevo-unfinished-vm.web.replica --update 1
		run -1 relevo status
		if [ "$row" = 'b:b a:b' ]; then
			output_has 'the move of its replica to a'
			relevo recover --without=b --print | grep web.allows.a
		else
			[[ $output != *'the move of its replica to'* ]] || fail "$row: $output"
			run -2 relevo recover --without=b --print
		fi
	done
}

@test "a VM waits for the link if each host has the only current replica of one disk" {
	add_drbd r0 StandAlone
	add_drbd r1 StandAlone
	add_vm web 'r0 r1'
	degrade a r0 'bad-disk peer-lost:peer'
	degrade b r0 peer-lost:peer
	degrade a r1 peer-lost:peer
	degrade b r1 'out-of-date peer-lost:peer'
	write_cib
	run -1 relevo status
	output_has 'web: does not run: it waits for the replication link'
}

@test "an outdated replica waits for the disk of a member, and cannot be accepted" {
	add_drbd r0 StandAlone
	add_vm web r0
	degrade a r0 'out-of-date peer-lost:peer'
	degrade b r0 'bad-disk peer-lost:peer'
	for _ in detached down; do
		write_cib
		run -1 relevo status --json
		output_has 'it waits for the disk of b' 'clear the failures' '"waits_for_replica_on":"b"'
		run -2 relevo recover --without=b --yes
		output_has 'its replica here is out of date'
		HISTORY['b']='' ATTRIBUTES['b']=''
	done
}

@test "a VM is not shown as UpToDate if one of its disks has a single replica" {
	add_drbd r0 Connected
	HISTORY['b']=''
	add_drbd r1 Connected
	add_vm web 'r0 r1'
	write_cib
	run -1 relevo status
	grep -E '^ *web .*ONE REPLICA' <<<"$output"
}

@test "a backup reads a replica beside a diskless peer only if it is known to be current" {
	local check="relevo_fail() { exit 3; }; . '$TESTS/../command/relevo/remote/scripts/snapshots.sh'
		relevo_check_replica_current device"
	mknod device b 147 9
	rm bin/drbdsetup
	stand_in drbdsetup 'echo "exists resource name:r9 role:Secondary
exists device name:r9 volume:0 minor:8 disk:UpToDate
exists device name:r9 volume:1 minor:9 disk:UpToDate
exists peer-device name:r9 volume:1 peer-disk:Diskless"'
	mkdir -p /run/relevo
	echo own=1 >/run/relevo/trust-r9
	run -3 sh -ec "$check"
	: >/run/relevo/trust-r9
	run -3 sh -ec "$check"
	echo own=2 >/run/relevo/trust-r9
	run -0 sh -ec "$check"
}
