#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: uml
# snapshot-local: the guards of relevo snapshot, rollback and restore, for a VM on local volumes. The suite
# snapshot has DRBD and the power cuts.
load ../support/single-host.bash

export RESTIC_PASSWORD=secret

do_it() { # SUBCOMMAND...
	relevo "$@" --yes --timeout=60s
}

write_disk() { # TEXT
	echo "$1" | dd of=/dev/vg/mail.2 conv=fsync status=none
}

runs_with() { # TEXT
	[ "$(virsh domstate mail.2 | xargs) $(head -n 1 /dev/vg/mail.2)" = "running $1" ]
}

# Runs a shell command after each matching call of a tool.
after_call() { # TOOL PATTERN COMMAND
	printf '#!/bin/sh\n%s\ncase $* in %s) %s ;; esac\n' "$(call_and_keep_input "$(command -v "$1")")" "$2" "$3" >"/run/bin/$1"
	chmod +x "/run/bin/$1"
}

# A daemon of the hypervisor is expected to close the disk when the VM stops, so only the last check finds it.
fails_at_open_disk() { # OPTION...
	local holder
	cp /bin/sh /run/sanlock
	mkfifo opened release
	/run/sanlock -c ': >opened; read -r _ <release; :' 5</dev/vg/mail.2 3>&- &
	holder=$!
	cat opened
	run do_it rollback mail.2 "$@"
	: >release
	wait $holder
	rm opened release
	[ "$status" = 1 ] || fail "$output"
}

is_released() {
	[[ $(cibadmin --query --scope constraints) != *relevo-restore-* ]]
}

setup() {
	cd /run || return
	rm -rf bin
	mkdir bin
	PATH=/run/bin:$PATH
	[ ! -e mail.xml ] || return 0
	echo old >mail.raw
	truncate -s 8M mail.raw
	echo "<domain type='qemu'><name>mail</name><memory unit='MiB'>32</memory><features><acpi/></features>
		<os><type arch='x86_64' machine='pc'>hvm</type></os><devices><disk type='file'><driver type='raw'/>
		<source file='/run/mail.raw'/><target dev='vda' bus='virtio'/></disk></devices></domain>" >mail.xml
	do_it add mail.2 --import=mail.xml
	stop_at_once mail.2
}

@test "a write while the volumes are copied fails the snapshot, which leaves nothing" {
	after_call lvcreate '*--snapshot*' 'echo old | dd of=/dev/vg/mail.2 conv=fsync'
	run -1 do_it snapshot mail.2
	[[ $output == *"written to meanwhile"* ]] || fail "$output"
	[ "$(volumes)" = mail.2 ]
	runs_with old
	run -2 do_it rollback mail.2
}

@test "the snapshot holds a change of every block, and stays until an interrupted rollback is repeated" {
	do_it snapshot mail.2
	yes new | dd of=/dev/vg/mail.2 bs=1M count=8 iflag=fullblock conv=fsync
	after_call cibadmin '*--modify*relevo-incomplete*' "kill -KILL \$PPID"
	run -137 do_it rollback mail.2
	rm bin/cibadmin
	until_true 30 is_released
	crm_resource --resource mail.2 --meta --delete-parameter target-role
	crm_resource --wait
	[ -z "$(virsh list --name)" ]
	run -2 do_it snapshot mail.2 --delete
	do_it rollback mail.2
	cmp mail.raw /dev/vg/mail.2
	runs_with old
}

@test "a volume without the VM's tag is neither rolled back from nor deleted" {
	write_disk new
	lvchange --deltag "relevo:snapshot=$(virsh domuuid mail.2)" /dev/vg/mail.2.snap-*
	run -2 do_it rollback mail.2
	runs_with new
	do_it snapshot mail.2 --delete
	lvremove --yes /dev/vg/mail.2.snap-*
}

# bats test_tags=night
@test "too little space is refused, and doctor finds a snapshot that is gone" {
	lvcreate --quiet --yes --size 108M --name filler vg
	run -2 do_it snapshot mail.2
	[[ $output == *"needs 12 MiB"*"8 MiB free"* ]] || fail "$output"
	lvremove --yes vg/filler
	do_it snapshot mail.2
	relevo metrics --timeout=60s | grep '^relevo_service_snapshot_timestamp_seconds{service="mail.2"}'
	relevo status --json --timeout=60s | grep '"snapshot": *[0-9]'
	run -2 do_it remove mail.2 --keep-disk
	run relevo doctor --timeout=60s
	[[ $output != *"the snapshot of"* ]] || fail "$output"
	lvremove --yes /dev/vg/mail.2.snap-*
	run -1 relevo doctor --timeout=60s
	[[ $output == *"the snapshot of 'mail.2'"* ]] || fail "$output"
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "relevo start cancels a rollback that was interrupted before its first write" {
	do_it snapshot mail.2
	write_disk newest
	after_call cibadmin '*--modify*Stopped*' "kill -KILL \$PPID"
	run -137 do_it rollback mail.2
	rm bin/cibadmin
	crm_resource --wait
	do_it start mail.2
	runs_with newest
	relevo status --timeout=60s
	write_disk new
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "relevo start deletes the ban of a rollback that has died, but not while its lock is held" {
	do_it snapshot mail.2
	after_call cibadmin '*--create*relevo-restore-*' "kill -KILL \$PPID"
	run -137 do_it rollback mail.2
	rm bin/cibadmin
	run -2 flock /run/relevo/plan-mail.2@*.disks* relevo start mail.2 --timeout=60s
	run -1 is_released
	do_it start mail.2
	runs_with new
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a repeated rollback that fails before its first write starts the VM again, but not with --stopped" {
	do_it snapshot mail.2
	write_disk new
	after_call cibadmin '*--modify*Stopped*' "kill -KILL \$PPID"
	run -137 do_it rollback mail.2
	rm bin/cibadmin
	crm_resource --wait
	lvchange --yes --activate y vg/mail.2
	fails_at_open_disk --stopped
	[[ -z $(virsh list --name) && $output != *incomplete* ]] || fail "$output"
	lvchange --yes --activate y vg/mail.2
	fails_at_open_disk
	runs_with new
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a paused VM does not wait for its host's flush, and a VM whose storage hangs is not stopped for a rollback" {
	after_call sync '--file-system*' 'virsh domstate mail.2 >>/run/states'
	do_it snapshot mail.2
	[ "$(sort -u states | xargs)" = running ]
	attrd_updater --name relevo-health --update \
		'{"version":1,"faults":[{"code":"storage-hangs","subject":"vda","text":"vda hangs","resources":["mail.2"]}]}'
	until_true 10 cibadmin --query --xpath '//nvpair[@name="relevo-health"]'
	run do_it rollback mail.2
	attrd_updater --name relevo-health --delete
	[[ $status = 2 && $output == *"vda hangs"* ]] || fail "$output"
	[ "$(virsh domstate mail.2 | xargs)" = running ]
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a VM is resumed although the command is killed during the pause" {
	after_call lvcreate '*--snapshot*' "kill -KILL \$(cat /run/command.pid)"
	run -137 sh -c 'echo $$ >/run/command.pid; exec relevo snapshot mail.2 --yes --timeout=60s'
	[ "$(virsh domstate mail.2 | xargs)" = paused ]
	lock=/run/relevo/pause-$(virsh domuuid mail.2 | xargs).lock # for which a migration waits
	run -1 flock -n "$lock" true
	until_true 60 runs_with new
	flock -w 10 "$lock" true
	run -2 do_it rollback mail.2
	do_it snapshot mail.2 --delete
	[ "$(volumes)" = mail.2 ]
}

# bats test_tags=night
@test "a service that waits for the VM's room prevents a rollback, but not with --stopped" {
	do_it snapshot mail.2
	for room in host_memory=1024 hv_memory=1024 cpu=8 seats=1; do
		crm_attribute --node "$(uname -n)" --utilization --name "${room%=*}" --update "${room#*=}"
	done
	crm_resource --resource mail.2 --utilization --set-parameter seats --parameter-value 1
	crm_resource --resource mail.2 --meta --set-parameter resource-stickiness --parameter-value 100
	crm_attribute --name placement-strategy --update utilization
	cibadmin --create --scope resources --xml-text '<primitive id="waiting" class="ocf" provider="pacemaker" type="Dummy">
		<meta_attributes id="w1"><nvpair id="w2" name="resource-stickiness" value="100"/></meta_attributes>
		<utilization id="w3"><nvpair id="w4" name="seats" value="1"/></utilization></primitive>'
	crm_resource --wait
	run -2 do_it rollback mail.2
	do_it rollback mail.2 --stopped
	[ -z "$(virsh list --name)" ]
	crm_attribute --name placement-strategy --delete
	cibadmin --delete-all --force --xpath '//primitive[@id="waiting"] | //node/utilization'
	do_it start mail.2
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a stopped VM has a snapshot too, a later disk stays, and an open disk is not overwritten" {
	do_it stop mail.2
	do_it snapshot mail.2
	do_it change mail.2 disk=+4M memory=48M
	do_it start mail.2
	write_disk newer
	echo later >/dev/vg/mail.2-vdb
	do_it stop mail.2
	lvchange --yes --activate y vg/mail.2
	run -2 do_it rollback mail.2 5</dev/vg/mail.2
	[ "$(head -n 1 /dev/vg/mail.2)" = newer ]
	do_it rollback mail.2
	[ -z "$(virsh list --name)" ]
	do_it start mail.2
	runs_with new
	[ "$(head -n 1 /dev/vg/mail.2-vdb)" = later ]
	[[ $(virsh dumpxml mail.2) == *">32768</memory>"*mail.2-vdb* ]]
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a start or a maintenance that begins during a rollback's checks is respected" {
	do_it snapshot mail.2
	write_disk newer
	role='/usr/sbin/crm_resource --resource mail.2 --meta --set-parameter'
	asked_rollback() { # COMMAND: runs while the question is open
		rm -f answer said
		mkfifo answer
		script -qefc 'relevo rollback mail.2 --timeout=60s' said <>answer >/dev/null 3>&- &
		until_true 60 grep -qs 'Type mail.2' said || return
		$1 || return
		echo mail.2 >answer
		wait $! || return
	}
	run -2 asked_rollback "$role maintenance --parameter-value true"
	grep 'does not manage' said
	$role maintenance --parameter-value false
	crm_resource --wait
	runs_with newer
	do_it stop mail.2
	run -2 asked_rollback 'do_it start mail.2'
	grep 'has started' said
	runs_with newer
	do_it rollback mail.2
	runs_with new
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a repeated rollback keeps the generation ID that the interrupted one has written" {
	cp /etc/relevo/mail.2.xml plain.xml
	sed -i "s|</uuid>|&<genid>$(</proc/sys/kernel/random/uuid)</genid>|" /etc/relevo/mail.2.xml
	do_it snapshot mail.2
	before=$(grep genid /etc/relevo/mail.2.xml)
	after_call crm_attribute '*defined*' "rm /run/bin/*; kill -KILL \$(cat /run/command.pid)"
	run -137 sh -c 'echo $$ >/run/command.pid; exec relevo rollback mail.2 --yes --timeout=60s'
	written=$(grep genid /etc/relevo/mail.2.xml)
	do_it rollback mail.2 --stopped
	[[ $written != "$before" && $(grep genid /etc/relevo/mail.2.xml) = "$written" ]]
	cp plain.xml /etc/relevo/mail.2.xml
	do_it start mail.2
	do_it snapshot mail.2 --delete
}

# bats test_tags=night
@test "a restore from restic that is killed in a disk keeps the VM stopped, and can be repeated" {
	restic init --repo=killed
	relevo backup mail.2 --restic=killed --timeout=60s
	write_disk newer
	run strace -o /dev/null -P /dev/vg/mail.2-vdb -e trace=fdatasync,fsync -e inject=fdatasync,fsync:signal=KILL \
		relevo restore mail.2 --restic=killed --replace --yes --timeout=60s
	[ "$status" = 137 ] || fail "$output"
	run -2 do_it start mail.2
	run -1 relevo status --timeout=60s
	[[ $output == *"relevo restore has not finished"* ]] || fail "$output"
	do_it restore mail.2 --restic=killed --replace
	runs_with new
	relevo status --timeout=60s
}

# bats test_tags=night
@test "a VM runs again with its data if the repository is lost while it stops" {
	restic init --repo=repository
	relevo backup mail.2 --restic=repository --timeout=60s
	write_disk newer
	after_call cibadmin '*--modify*Stopped*' 'mv /run/repository /run/away'
	run -1 do_it restore mail.2 --restic=repository --replace
	runs_with newer
	rm bin/cibadmin
	do_it restore mail.2 --restic=away --replace
	runs_with new
}

# bats test_tags=night
@test "a damaged backup stops no VM, and the restore of a removed VM can be interrupted and repeated" {
	mkdir backups
	backup=$(relevo backup mail.2 backups --timeout=60s)
	cp -a "$backup" damaged
	echo >>damaged/vda.qcow2
	id=$(virsh domid mail.2)
	run -2 do_it restore damaged --replace
	[ "$(virsh domid mail.2)" = "$id" ]
	for point in 'lvcreate *' 'cibadmin *--xml-pipe*primitive*' 'cibadmin *--modify*relevo-incomplete*' 'qemu-img *-W*'; do
		stop_at_once mail.2
		do_it remove mail.2
		after_call "${point% *}" "${point#* }" "rm /run/bin/*; kill -KILL \$(pgrep -x relevo | head -n 2)"
		run -137 do_it restore "$backup"
		run -1 relevo status --timeout=60s
		[[ $output == *"relevo restore has not finished"* ]] || fail "$output"
		do_it restore "$backup"
		runs_with new
		[ "$(head -n 1 /dev/vg/mail.2-disk2)" = later ]
		relevo status --timeout=60s
	done
}
