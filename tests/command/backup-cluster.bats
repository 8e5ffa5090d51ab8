#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# backup-cluster: the maximum age of backups, and what relevo backup --all passes on from each host. Pacemaker's
# tools work on a file. The suite relevo-backup has real VMs.
# shellcheck disable=SC2030,SC2031,SC2034 # write_cib reads HISTORY and RESOURCES, within one test
load ../support/replicas.bash

# The VMs web and db run on a.
two_vms() {
	stand_in crm_attribute "CIB_file=$WORK/cib.xml exec /usr/sbin/crm_attribute \"\$@\""
	add_vm web '' a
	add_vm db '' a
	HISTORY['b']=''
	write_cib
}

backed_up() { # VM HOURS-AGO
	set_meta "$1" relevo-last-backup "1 $(($(date +%s) - $2 * 3600))"
}

overdue() { # VM...: exactly these have a problem with their backups
	local found
	found=$(relevo status --json | python3 -Sc 'import json, sys
print(*(one["about"] for one in json.load(sys.stdin)["problems"] if "back" in one["text"]))')
	[ "$found" = "$*" ] || fail "overdue: $found"
}

@test "a backup is a problem once it is older than the limit of the cluster, or that of its VM" {
	two_vms
	backed_up web 37
	backed_up db 35
	overdue
	relevo backup --max-age=36h
	overdue web
	run -1 relevo status
	grep -E '^db +1 d 11 h ago \(limit 1 d 12 h\)' <<<"$output"
	relevo metrics >said
	promtool check metrics <said
	grep -x 'relevo_service_backup_overdue{service="web"} 1' said
	grep -x 'relevo_service_backup_overdue{service="db"} 0' said
	relevo backup --max-age=off web
	relevo backup --max-age=1d db
	[ "$(relevo status --json | grep -o '"backup_max_age_seconds": *[a-z0-9]*' | sed 's/.*: *//' | sort | xargs)" = '86400 null' ]
	overdue db
	relevo backup --max-age=default web
	overdue web db
	relevo backup --max-age=default
	overdue db
}

@test "neither a missing record, a date in the future, a group nor an unknown limit hides it" {
	add_vm never '' a
	RESOURCES+="<group id='pair'>"
	add_vm fresh '' a
	add_vm ahead '' a
	RESOURCES+="</group>"
	add_vm later '' a
	add_vm stopped ''
	add_vm crashed ''
	two_vms
	set_meta stopped target-role Stopped
	set_meta later relevo-backup-max-age '2 weekly'
	for vm in fresh later; do backed_up $vm 0; done
	backed_up ahead -8760
	backed_up web -24
	set_meta db relevo-last-backup "1 $(($(date +%s) + 60))" # the clocks of two nodes differ a little
	run relevo status
	grep -E '^web +dated in the future' <<<"$output"
	relevo backup --max-age=2d
	overdue never ahead later crashed web
	relevo metrics | grep -x 'relevo_service_backup_overdue{service="pair"} 1'
}

@test "--max-age changes nothing after a wrong call, with --print, or without quorum" {
	two_vms
	cp cib.xml before.xml
	for words in 2 2m '2d wbe' '2d web /srv' '2d --all /srv' '2d /srv' '2d --keep=7'; do
		# shellcheck disable=SC2086 # several words
		run -2 relevo backup --max-age=$words
		[ ${#lines[@]} = 1 ] || fail "$output"
	done
	run -0 relevo backup --max-age=2d --print
	output_has rsc_defaults 172800
	cmp cib.xml before.xml
	sed -i "s/have-quorum='1'/have-quorum='0'/" cib.xml
	run -2 relevo backup --max-age=2d
	output_has quorum
}

@test "Prometheus alerts when any node finds a backup overdue" {
	cp "$TESTS/../lib/prometheus/relevo-alerts.yml" .
	cat >tests.yml <<-'END'
		rule_files: [relevo-alerts.yml]
		tests:
		  - interval: 1m
		    input_series:
		      - {series: 'relevo_service_backup_overdue{instance="a",service="web"}', values: "0x5 1x20"}
		      - {series: 'relevo_service_backup_overdue{instance="b",service="web"}', values: "0x25"}
		      - {series: 'relevo_service_backup_overdue{instance="a",service="db"}', values: "0x25"}
		    alert_rule_test:
		      - {eval_time: 5m, alertname: BackupOverdue}
		      - eval_time: 20m
		        alertname: BackupOverdue
		        exp_alerts:
		          - exp_labels: {severity: warning, service: web}
		            exp_annotations: {summary: web has no recent backup; relevo status has details}
	END
	run -0 promtool test rules tests.yml
}

# The stand-in is the relevo of the VM's host, which may be of another release.
@test "--all passes on each message at once, also of a backup that fails" {
	local pid status=0
	two_vms
	mkfifo go
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in relevo 'while [ "$1" != -- ]; do shift; done
		exec >&2
		echo "$2: its file systems may still be frozen"
		echo "$2: disk vda: 10 %, about 9 min left"
		echo "$2: disk vda is shareable"
		echo "relevo: first remark on $2"
		[ "$2" = db ] || { read -r _ <'"$WORK"'/go; printf "relevo: last words"; exit 1; }'
	/usr/sbin/relevo backup --all /srv --yes >said 2>&1 3>&- &
	pid=$!
	until_true 10 grep -q '^web: .*still be frozen' said || status=99
	timeout 10 sh -c 'echo >go' || status=99
	wait $pid || status=$((status + $?))
	output=$(<said)
	[ $status = 1 ] || fail "$status: $output"
	output_has 'web: disk vda is shareable' 'first remark on web' 'last words' 'db: its file systems' 'first remark on db'
	[[ $output != *'10 %'* ]] || fail "$output"
}

# The memory of relevo, in KiB, when it starts the child process for a VM. This takes the plain build,
# because the address sanitizer keeps freed memory.
memory_at_fork() {
	stand_in ssh "awk '/^RssAnon/ { print \$2 }' /proc/\$PPID/status >$WORK/memory; echo; echo '<relevo-reply>'"
	"$TESTS/../build/command/relevo" backup --all /srv --print --timeout=60s >/dev/null 2>&1 && cat memory
}

# A fork takes time in proportion to the memory, which would make the total grow with the square of the VMs.
@test "--all does not keep the CIB in memory while it works through the VMs" {
	local small large
	add_vm web '' b
	HISTORY['a']=''
	write_cib
	small=$(memory_at_fork)
	RESOURCES+="<primitive id='bulk' class='ocf' provider='pacemaker' type='Dummy'><utilization id='u'>
		$(seq 5000 | sed "s|.*|<nvpair id='u&' name='n&' value='1'/>|")</utilization></primitive>"
	write_cib
	large=$(memory_at_fork)
	((large < small + 1500)) || fail "$small KiB, and $large KiB with a large CIB"
}

# The VMs vm1 to vmCOUNT run on HOST.
write_vms() { # COUNT HOST
	RESOURCES='' HISTORY=([a]='' [b]='')
	for number in $(seq "$1"); do add_vm "vm$number" '' "$2"; done
	write_cib
}

# shellcheck disable=SC2016 # for the stand-ins' shell
@test "--all reads the cluster once, and once more when VMs have moved, however many they are" {
	write_vms 6 b
	mv cib.xml moved.xml
	write_vms 6 a
	echo a >place
	sed -i '1a echo "$0" >>"$WORK/reads"' bin/{cibadmin,crm_mon,crm_resource,crm_simulate}
	stand_in virsh '[ "$(uname -n)" = "$(cat "$WORK/place")" ] && echo 7'
	stand_in relevo 'echo "$RELEVO_BACKUP_RESOURCE:$(uname -n)" >>"$WORK/copies"
		[ "$RELEVO_BACKUP_RESOURCE" != "$(cat "$WORK/trigger")" ] ||
			{ cp "$WORK/moved.xml" "$WORK/cib.xml"; echo b >"$WORK/place"; }'
	: >trigger
	/usr/sbin/relevo backup --all /srv --print >/dev/null
	once=$(wc -l <reads)
	rm reads
	run -0 /usr/sbin/relevo backup --all /srv --yes
	[ "$(wc -l <reads)" = "$once" ] || fail "$(<reads)"
	rm reads copies
	echo vm2 >trigger
	run -0 /usr/sbin/relevo backup --all /srv --yes
	[ "$(xargs <copies)" = 'vm1:a vm2:a vm3:b vm4:b vm5:b vm6:b' ] || fail "$(<copies)"
	[ "$(wc -l <reads)" = $((2 * once)) ] || fail "$(<reads)"
}

# shellcheck disable=SC2016 # for the stand-ins' shell
@test "--all finds a Xen VM by its xl file and its URI, and first removes old snapshots on each host" {
	local uuid=5c1f0000-1111-4222-8333-444444444444
	write_vms 1 a
	echo "name = 'mail'" >mail.cfg
	sed -i "s|name='mirrors' value=''|name='xmfile' value='$WORK/mail.cfg'|" cib.xml
	stand_in virsh 'echo "$2" >>"$WORK/calls"; echo 7'
	stand_in relevo 'echo "$*" | grep -o -- "--snapshot-size.*" >>"$WORK/calls"'
	stand_in lvs '[ "$(uname -n)" = b ] || exit 0
		case $* in *lv_tags*) echo "  relevo:backup='$uuid'" ;; *) echo "  vg/backup-'$uuid'-1 b" ;; esac'
	stand_in lvremove 'echo "$(uname -n):$2" >>"$WORK/calls"'
	run -0 /usr/sbin/relevo backup --all /srv --print
	[ ! -e calls ]
	run -0 /usr/sbin/relevo backup --all /srv --yes --snapshot-size=1M
	[ "$(xargs <calls)" = "b:vg/backup-$uuid-1 xen:///system --snapshot-size=1048576 -- mail /srv" ] || fail "$(<calls)"
}
