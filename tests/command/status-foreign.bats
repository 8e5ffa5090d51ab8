#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# status-foreign: what status says of settings and states that clusters from relevo join do not have.
# shellcheck disable=SC2030,SC2031,SC2034 # each test has its own HISTORY, which the loaded file reads
load ../support/replicas.bash

@test "a host that is unfenced keeps its VMs in the forecast for another host" {
	add_vm web '' a
	add_vm db '' b
	RESOURCES+="<primitive id='scsi' class='stonith' type='fence_scsi'><meta_attributes id='scsi.m'>
		<nvpair id='scsi.p' name='provides' value='unfencing'/></meta_attributes></primitive>"
	write_cib
	set_meta db requires fencing
	set_meta db resource-stickiness 100
	crm_simulate --quiet --simulate --xml-file cib.xml --save-output started.xml
	mv started.xml cib.xml
	run relevo status --json
	run -0 python3 -c 'import json, sys; print(json.loads(sys.argv[1])["services"][1]["if_host_fails"]["a"]["result"])' "$output"
	[ "$output" = stays ]
}

@test "a host that has left is off, although it still has the attribute of its shutdown" {
	add_vm web '' a
	HISTORY['b']=''
	ATTRIBUTES['b']="<nvpair id='b.shutdown' name='shutdown' value='1700000000'/>"
	write_cib
	switch_off b
	run -1 relevo status
	output_has 'b: is not in the cluster'
}

@test "the lack of quorum is no reason for a stopped VM if the cluster ignores it" {
	HISTORY['a']=''
	add_vm web ''
	CONSTRAINTS="<rsc_location id='mine' rsc='web' node='a' score='-INFINITY'/>"
	write_cib
	sed -i "s/have-quorum='1'/have-quorum='0'/" cib.xml
	run -1 relevo status
	output_has 'does not run: this partition has no quorum' 'starts nothing'
	CIB_file=cib.xml crm_attribute --name no-quorum-policy --update ignore
	run -1 relevo status
	output_has 'starts services too' mine
}

@test "no failover is promised while a lost host cannot be fenced" {
	add_vm web '' a
	HISTORY['b']='' HISTORY['c']=''
	RESOURCES+="<primitive id='switch' class='stonith' type='fence_apc'><instance_attributes id='switch.o'>
		<nvpair id='switch.l' name='pcmk_host_list' value='a b'/></instance_attributes></primitive>"
	write_cib
	run -1 relevo status
	grep -E '^web .* moves to ' <<<"$output"
	sed -i "s/uname='c' in_ccm='true' crmd='online' join='member'/uname='c' in_ccm='false' crmd='offline' join='down'/" cib.xml
	run -1 relevo status
	grep -E '^web .* a +manual failover' <<<"$output" || fail "$output"
}
