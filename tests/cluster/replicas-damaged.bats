#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three hosts with their own kernels, and a VM
# replicas-damaged: on real DRBD and LVM, neither a rollback nor the move of a replica spreads the damage of one
# replica. The VM has no system, and does not touch its disk. Each test continues the one before it.
# shellcheck disable=SC2016 # the hosts expand their own variables
load ../support/firmware.bash

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name damaged --network 10.173.4 --kind uml --nodes a,b,c --plain '' --ssh --disks 1 --disk-mib 200 \
		--volumes --memory-mib 700 --token 10000 up
	lab wait-online
	truncate -s 8M "$STATE/log/a/web.raw"
	echo "<domain type='qemu'><name>web</name><memory unit='MiB'>32</memory><features><acpi/></features>
		<os><type arch='x86_64' machine='pc'>hvm</type></os><devices><disk type='file'><driver type='raw'/>
		<source file='/var/log/web.raw'/><target dev='vda' bus='virtio'/></disk></devices></domain>" >"$STATE/log/a/web.xml"
	for node in a b c; do
		start_ringd $node
		on a "crm_attribute --utilization --node $node --name host_memory --update 512"
	done
	relevo_on a add web --import=/var/log/web.xml --hosts=a,b --home=a
	on a 'crm_resource --quiet --resource web --set-parameter force_stop --parameter-value true
		crm_resource --wait --timeout=200'
}

relevo_on() { # HOST ARGUMENT...
	lab run "$1" relevo "${@:2}" --yes --timeout=60s </dev/null
}

has_damage() { # HOST
	on "$1" 'dd if=/dev/vg/web bs=4096 skip=100 count=1 iflag=direct status=none | grep -qa corrupt'
}

is_in_sync() {
	[ "$(on a 'drbdadm dstate web')" = UpToDate/UpToDate ]
}

@test "one bad sector on the kept host fails a move before the good replica stops" {
	on a 'dmsetup table vg-web >/run/table; read -r _ size _ device offset </run/table
		printf "%s\n" "0 8192 linear $device $offset" "8192 8 error" \
			"8200 $((size - 8200)) linear $device $((offset + 8200))" | dmsetup reload vg-web
		dmsetup resume --noudevsync vg-web'
	run -1 relevo_on a change web replica=c
	[[ $output == *'reading web on a'*'rolled back'* ]] || fail "$output"
	is_in_sync
	[ -z "$(on c 'lvs --noheadings')" ]
	run -1 relevo_on a verify web --settle=1s
	run -2 relevo_on a change web replica=c
	[[ $output == *"read error on 'a'"* ]] || fail "$output"
	on a 'dmsetup reload vg-web </run/table; dmsetup resume --noudevsync vg-web'
	relevo_on a verify web --settle=1s
}

@test "a rollback does not bring back the damage that was repaired" {
	on b 'echo corrupt | dd of=/dev/vg/web bs=4096 seek=100 conv=sync oflag=direct status=none'
	relevo_on a snapshot web
	run -1 relevo_on a verify web --settle=1s
	run -2 relevo_on b rollback web
	[[ $output == *'its replicas differ'* ]] || fail "$output"
	relevo_on a verify web --settle=1s --overwrite=b
	run -2 relevo_on b rollback web
	[[ $output == *'try its other host'* ]] || fail "$output"
	relevo_on a rollback web --stopped
	is_in_sync
	run -1 has_damage a
	run -1 has_damage b
}

is_degraded() {
	on a 'cibadmin --query' | grep -q "mirror-web-state.*$1"
}

@test "relevo recover attaches a disk that DRBD has detached, and the VM keeps running" {
	local host pid faults
	lab run a relevo start web --timeout=60s </dev/null
	host=$(on a 'crm_resource --quiet --locate --resource web')
	pid=$(on "$host" 'cat /run/libvirt/qemu/web.pid')
	# Without a connection too, /proc/drbd shows the replica as Unconfigured.
	for faults in 'drbdadm detach web' 'drbdadm detach web; drbdadm disconnect web'; do
		on "$([ "$host" = a ] && echo b || echo a)" "$faults"
		until_true 90 is_degraded '[ "]bad-disk'
		relevo_on a recover web
		until_true 90 is_in_sync
		until_true 90 eval '! is_degraded 1'
	done
	run -2 relevo_on a recover web
	[ "$(on "$host" 'cat /run/libvirt/qemu/web.pid')" = "$pid" ]
}
