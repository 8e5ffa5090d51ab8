#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: three hosts with their own kernels
# san: system B, three hosts on one shared disk, with real LVM and real VMs (san.bash). Each test continues the
# last one, and ends by checking that no volume was ever active on two hosts outside a migration.
# SAN_STORAGE=iscsi runs all of it over iSCSI.
export NETWORK=10.183.1 STORAGE=${SAN_STORAGE-disk}
load ../support/san.bash
load ../support/uefi.bash

@test "one line joins three hosts" {
	join_hosts
}

@test "a new VM's volume is active only on its host" {
	add_vm g1 --home=b
	until_true 30 has_disk_of g1 48
	only_active b:g1
}

@test "it migrates live, and its volume follows" {
	migrate g1 c
	only_active c:g1
}

@test "a host that does not see the LUN is reported by doctor, and gets no VM" {
	on b "mkdir -p /run/no-lun; cp /etc/lvm/*.conf /run/no-lun
		echo 'devices { filter = [ \"r|.*|\" ] }' >/run/no-lun/lvmlocal.conf; mount --bind /run/no-lun /etc/lvm"
	run -2 relevo move g1 b
	[[ $output == *"'b'"*"no volume group 'san'"* ]] || fail "$output"
	run -1 on b 'relevo doctor --timeout=120s'
	[[ $output == *"(shared-storage)"*"no volume group 'san'"* ]] || fail "$output"
	on b 'umount -l /etc/lvm'
	run on b 'relevo doctor --timeout=120s'
	[[ $output == *"were checked on 'b'"* && $output != *shared-storage* ]] || fail "$output"
	only_active c:g1
}

@test "it survives a power cut without a lost write, and the host returns without its volume" {
	fails_over g1 lab kill c
	bring_back c
	only_active "$(host_of g1):g1"
}

@test "its disk and its memory grow while it runs, and the next host sees the new size" {
	local boot memory
	boot=$(page g1) memory=$(page g1 size)
	relevo change g1 vda=+16M
	until_true 30 has_disk_of g1 64
	reference B ' change '
	until_true 30 page_differs g1 size "$memory"
	on "$(host_of g1)" "virsh dommemstat g1 | grep -x 'actual $((192 << 10))'"
	[ "$(page g1)" = "$boot" ]
	migrate g1 c
	[ "$(on c 'blockdev --getsize64 /dev/san/g1')" = $((64 << 20)) ]
	only_active c:g1
}

@test "a second disk is added, migrates with it, and is removed" {
	relevo change g1 disk=+8M
	run -0 on a 'lvs --noheadings -o lv_name san | xargs'
	second=${output#g1 }
	only_active c:g1 "c:$second"
	migrate g1 b
	only_active b:g1 "b:$second"
	relevo change g1 vdb=-
	[ "$(on a 'lvs --noheadings -o lv_name san | xargs')" = g1 ]
	only_active b:g1
}

@test "another host refuses to start it, because ringd sees it run" {
	run -1 on c 'OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=g1 OCF_RESKEY_config=/etc/relevo/g1.xml \
		OCF_RESKEY_volume_group=san /usr/lib/ocf/resource.d/relevo/domain start'
	[[ $output == *"runs on host 'b'"* ]] || fail "$output"
	only_active b:g1
}

@test "a backup is restored on another host, and no other volume is written" {
	local before after backup
	before=$(page g1 stamp)
	on b 'mkdir -p /var/log/backups; relevo backup g1 /var/log/backups --timeout=60s'
	cp -a "$STATE/log/b/backups" "$STATE/log/a/"
	backup=$(on a 'echo /var/log/backups/g1-*')
	after=$(page g1 stamp)
	run -2 on a "relevo restore $backup --replace --timeout=60s"
	set_role g1 Stopped
	only_active
	on a "lvcreate -qy -an -Zn -L 64M -n foreign --addtag relevo:vm=$(</proc/sys/kernel/random/uuid) san"
	run -2 on a "relevo restore $backup --replace vda=/dev/san/foreign --timeout=60s"
	[[ $output == *"belongs to the VM with UUID"* ]] || fail "$output"
	on a 'lvremove -qy san/foreign'
	run -2 on a "relevo restore $backup --timeout=60s"
	only_active
	on a "relevo restore $backup --replace --timeout=60s & until [ -e /dev/san/g1 ]; do sleep 0.05; done; kill -KILL \$!"
	until_true 20 only_active
	until_true 20 on a '! cibadmin --query --scope constraints | grep relevo-restore-'
	on a "relevo restore $backup --replace --timeout=60s"
	only_active
	set_role g1 Started
	until_true 60 page g1 stamp
	has_stamp "$(host_of g1)" g1 "$before"
	run -1 has_stamp "$(host_of g1)" g1 "$after"
	only_active "$(host_of g1):g1"
}

@test "stop, start, restart and the restore of the running VM work, and a snapshot is refused" {
	daily_commands g1
}

@test "a host that is cut off, and still reaches the disk, is fenced before its VM starts elsewhere" {
	[ "$(host_of g1)" = b ] || migrate g1 b
	fails_over g1 eval 'lab lose a,b 100; lab lose b,c 100'
	lab lose all 0
	bring_back b
	only_active "$(host_of g1):g1"
}

@test "it is removed, and a new VM of its name has none of its data, although the first add is killed" {
	local stamp
	stamp=$(page g1 stamp)
	relevo remove g1
	[ -z "$(on a 'lvs --noheadings san')" ]
	only_active
	on a "relevo $(add_words g1) --home=c --yes --timeout=60s & until [ -e /dev/san/g1 ]; do
		kill -0 \$!; sleep 0.05; done; kill -KILL \$!"
	add_vm g1 --home=c
	until_true 30 has_disk_of g1 48
	run -1 has_stamp c g1 "$stamp"
	only_active c:g1
	relevo remove g1
}

# For uefi.bash.
disk_bytes() {
	on "$host" "dd if=/dev/san/win iflag=direct $LINE_SECTOR"
}

# As hold_variable in uefi.bash.
hold() { # 1|0
	on "$host" "printf $1 | dd of=/dev/san/win bs=512 seek=12296 conv=sync,nocreat oflag=direct status=none"
	keeps_counting
}

@test "the UEFI variables and the TPM of a VM follow a migration and a power cut" {
	"$TESTS/lab/uefi-guest" "$STATE/log/a/system.raw" "$STATE/log/a/data.raw"
	plain_definition win system.raw data.raw >"$STATE/log/a/win.xml"
	relevo add win --import=/var/log/win.xml --volume-group=san --uefi --tpm --home=b
	host=b
	until_true 150 has_counted 1 2
	only_active b:win b:win-disk2 b:win-firmware
	hold 1
	move_live win c
	host=c
	hold 0
	only_active c:win c:win-disk2 c:win-firmware
	lab kill c
	until_true 90 runs_elsewhere win c
	host=$(host_of win)
	booted_with_state 2 1
	only_active "$host:win" "$host:win-disk2" "$host:win-firmware"
}
