#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# cleanups: which failures relevo clears and how, and what relevo recover does without a split brain.
# The suite history has a running cluster, and replicas-damaged has real DRBD.
# shellcheck disable=SC2030,SC2031 # each test has its own HISTORY
load ../support/replicas.bash

record() { # ID OPERATION INTERVAL CALL-ID EXIT-CODE [ATTRIBUTES]
	echo "<lrm_rsc_op id='$1' operation='$2' interval='$3' call-id='$4' rc-code='$5' op-status='0'
		last-rc-change='$((1700000000 + $4))' transition-key='1:1:0:x' ${6-}/>"
}

add_records() { # HOST PRIMITIVE AGENT RECORD...
	HISTORY[$1]+="<lrm_resource id='$2' class='ocf' provider='relevo' type='$3'>${*:4}</lrm_resource>"
}

add_count() { # HOST NAME
	ATTRIBUTES[$1]+="<nvpair id='$1.${2/\#/.}' name='fail-count-$2' value='1'/>"
}

add_failed_start() { # HOST PRIMITIVE AGENT
	add_records "$@" "$(record "$2_last_failure_0" start 0 4 1)" "$(record "$2_last_0" stop 0 5 0)"
	add_count "$1" "$2#start_0"
}

add_crash() { # HOST VM
	add_records "$1" "$2" domain "$(record "$2_last_failure_0" monitor 10000 4 7)" "$(record "$2_last_0" start 0 6 0)"
	add_count "$1" "$2#monitor_10000"
}

# Runs the command with a cluster that forgets its history once it has been asked for this many changes.
clears() { # COUNT ARGUMENT...
	local tool
	sed -Ez 's,<lrm_rsc_op id=.[^ ]*(last_failure|migrate_to)_0[^>]*>,,g; s|<nvpair[^>]*fail-count[^>]*>||g' cib.xml >clean.xml
	for tool in crm_resource attrd_updater; do
		stand_in $tool "case \$* in *--query*) exit 78 ;; esac
			echo \"\$*\" >>$WORK/cleanups; [ \$(wc -l <$WORK/cleanups) != $1 ] || cp $WORK/clean.xml $WORK/cib.xml"
	done
	run relevo "${@:2}" --timeout=60s
	[ "$(wc -l <cleanups)" = "$1" ] || fail "$output $(<cleanups)"
}

cleaned() { # LINE...
	[ "$(<cleanups)" = "$(printf '%s\n' "$@")" ] || fail "$(<cleanups)"
}

@test "start erases no history where the VM or its degraded replica runs, and leaves other VMs alone" {
	add_drbd r0 Connected
	HISTORY['b']=''
	add_failed_start b r0-mirror mirror
	degrade a r0 peer-lost:peer
	add_vm web r0
	add_crash a web
	add_vm db ''
	add_crash a db
	write_cib
	clears 3 start web --limit=1s
	cleaned '--node a --name relevo-cleared-web#monitor --update 1 1700000004' \
		'--node a --name fail-count-web#monitor_10000 --delete' '--refresh --force --resource r0-mirror --node b'
}

@test "only relevo's own mark hides a failed monitor, and only that one" {
	add_drbd r0 Connected
	add_vm web r0
	add_records a web domain "$(record web_last_failure_0 monitor 10000 4 1)" "$(record web_last_0 start 0 6 0)"
	for pair in "last-failure-web#monitor_10000' value='1700000004" "relevo-cleared-web#monitor' value='1 1700000003"; do
		ATTRIBUTES['a']="<nvpair id='mark' name='$pair'/>"
		write_cib
		run -1 relevo status
		output_has 'web: monitor failed on a'
	done
	sed -i 's/1 1700000003/1 1700000004/' cib.xml
	run relevo status
	[[ $output != *'monitor failed'* ]] || fail "$output"
}

@test "a failure from which a replica has not recovered yet is not cleared" {
	add_drbd r0 Connected
	for stop in '' "$(record r0-mirror_last_0 stop 0 -1 193 | sed "s/op-status='0'/op-status='-1'/")"; do
		HISTORY['a']=''
		add_records a r0-mirror mirror "$(record r0-mirror_monitor_10000 monitor 10000 4 0)" \
			"$(record r0-mirror_last_failure_0 monitor 10000 4 5)" "$stop"
		ATTRIBUTES['a']=''
		add_count a 'r0-mirror#monitor_10000'
		write_cib
		run -2 relevo recover r0 --print
		output_has 'no split brain'
	done
}

@test "a VM that is not monitored since a failed migration is probed on all nodes" {
	add_drbd r0 Connected
	add_vm web r0
	add_records a web domain "$(record web_last_0 start 0 2 0)" \
		"$(record web_migrate_to_0 migrate_to 0 4 1 "migrate_source='a' migrate_target='b'")"
	write_cib
	set_meta web failure-timeout 60s
	CIB_file=cib.xml crm_attribute --name stonith-enabled --update false
	run -1 relevo status --json
	output_has 'not monitored' '"command":"relevo start web"'
	clears 1 start web --limit=1s
	cleaned '--refresh --force --resource web'
}

@test "nothing is erased on a lost node, beside a failed stop, or on the target of a recorded migration" {
	add_drbd r0 Connected
	add_vm web r0
	add_failed_start b web domain
	write_cib
	run -0 relevo recover web --print
	output_has '--cleanup --force --resource web --node b --operation start --interval 0ms'
	cp cib.xml plain.xml
	sed -i "s/uname='b' in_ccm='true' crmd='online'/uname='b' in_ccm='false' crmd='offline'/" cib.xml
	run -2 relevo recover web --print
	output_has 'no split brain'
	sed "s/call-id='5' rc-code='0'/call-id='5' rc-code='1'/" plain.xml >cib.xml
	run -2 relevo recover web --print
	add_records a web domain "$(record web_migrate_to_0 migrate_to 0 4 0 "migrate_source='a' migrate_target='b'")" \
		"$(record web_last_0 start 0 6 0)"
	write_cib
	run -2 relevo recover web --print
}

@test "a crash from which a VM has recovered holds up no drain, and stop clears that of a stopped VM" {
	add_drbd r0 Connected
	add_vm web r0
	add_crash b web
	add_vm db '' a
	write_cib
	run relevo drain a --timeout=60s </dev/null
	[[ $output != *'failed on'* ]] || fail "$output"
	HISTORY['a']=${HISTORY['a']%%"<lrm_resource id='db'"*}
	add_failed_start b db domain
	write_cib
	run -2 relevo drain a --timeout=60s </dev/null
	output_has 'db: start failed on b'
	set_meta db target-role Stopped
	run -1 relevo status --json
	output_has '"command":"relevo stop db"'
	clears 1 stop db --limit=1s
	cleaned '--refresh --force --resource db --node b'
}

@test "in maintenance mode, a replica that was degraded once is not shown as degraded" {
	add_drbd r0 Connected
	HISTORY['a']=''
	add_records a r0-mirror mirror "$(record r0-mirror_last_0 start 0 2 0)" \
		"$(record r0-mirror_last_failure_0 monitor 10000 3 190)"
	write_cib
	run -1 relevo status
	output_has 'is degraded on a'
	CIB_file=cib.xml crm_attribute --name maintenance-mode --update true
	run -1 relevo status
	[[ $output != *'is degraded'* ]] || fail "$output"
}

@test "recover attaches a disk after a monitor has seen its loss, and creates no metadata" {
	add_drbd r0 Connected
	add_vm web r0 a
	echo Diskless >r0/b.0.state
	write_cib
	run -2 relevo recover web --yes
	output_has 'no monitor has seen'
	degrade b r0 bad-disk
	write_cib
	run -1 relevo status --json
	output_has '"command":"relevo recover r0"'
	touch r0/b.blank
	run -1 relevo recover web --yes
	output_has 'No valid meta data' 'relevo join b'
	rm r0/b.blank
	mv r0/a.0 source
	: >r0/a.0
	run -1 relevo recover web --yes
	[ "$(<r0/b.0.state)" = Diskless ]
	mv source r0/a.0
	relevo recover web --yes
	[ "$(drbdadm dstate r0)" = UpToDate/UpToDate ]
	gave_up
}

@test "recover attaches a volume that /proc/drbd omits beside a StandAlone volume" {
	add_drbd r0 Connected 2
	degrade b r0 bad-disk
	add_vm web r0 a
	write_cib
	rm bin/drbdsetup
	stand_in drbdsetup "cat $WORK/state.\$(uname -n)"
	local version='version: 8.4.11 (api:1/proto:86-101)' counters='    ns:0 nr:0 dw:0 dr:0 ep:1 wo:f oos:0'
	local primary='cs:WFConnection ro:Primary/Unknown ds:UpToDate/Outdated C r-----'
	printf '%s\n' "$version" " 0: $primary" "$counters" " 1: $primary" "$counters" >state.a
	printf '%s\n' "$version" ' 0: cs:Unconfigured' \
		' 1: cs:StandAlone ro:Secondary/Unknown ds:Outdated/DUnknown   r-----' "$counters" \
		'exists resource name:r0 role:Secondary suspended:no' \
		'exists connection name:r0 peer-node-id:0 conn-name:peer connection:StandAlone role:Unknown' \
		'exists device name:r0 volume:0 minor:0 disk:Diskless' \
		'exists device name:r0 volume:1 minor:1 disk:Outdated' 'exists -' >state.b
	run -0 relevo recover web --print
	grep -E '^relevo_[a-z_]*attach[a-z_]* r0' <<<"$output" || fail "$output"
}

@test "recover connects StandAlone replicas, but a split brain needs a choice" {
	add_drbd r0 StandAlone
	touch r0/connects
	add_vm web r0 a
	add_drbd r1 split
	touch r1/connects
	add_vm db r1 a
	write_cib
	relevo recover web --yes
	run -2 relevo recover db --yes
	output_has '--yes needs --keep'
	[ "$(cat r0/cstate r1/cstate | xargs)" = 'Connected StandAlone' ]
	gave_up
}

@test "a failure of drbdadm is reported with its cause, and without the shared secret" {
	add_drbd r0 Connected
	add_vm web r0 a
	echo Diskless >r0/b.0.state
	degrade b r0 bad-disk
	write_cib
	rm bin/drbdadm
	stand_in drbdadm "[ \"\$1\" = sh-minor ] || exec $TESTS/fakes/two-replicas \"\$@\"
		echo 'r0: Failure: (102) Local address(port) already in use.' >&2
		echo \"Command 'drbdsetup-84 connect r0 --shared-secret=hush' terminated with exit code 10\" >&2; exit 10"
	run -1 relevo recover web --yes
	output_has 'already in use'
	[[ $output != *hush* ]] || fail "$output"
}
