#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: booted
# releases: 12 13
# night: three emulated machines that boot a dozen times
# alone: its hosts reset themselves if they stall
# minutes: 240
# booted: the tutorial on hosts with Debian's kernel, systemd, udev and AppArmor, and then what happens to real
# hosts (booted.bash). With KEEP=DIR the lab stays there, and the next call goes on in it: use --filter.
load ../support/booted.bash
load ../support/uefi.bash

setup_file() {
	export STATE=${KEEP:-$BATS_FILE_TMPDIR/state}
	rm -f "$STATE/failed"
	[ -e "$STATE/building.pid" ] || set_up
}

teardown_file() {
	[ -n "${KEEP-}" ] || lab down
}

@test "the packages install by README's lines on one host, and by the tutorial's on all" {
	mapfile -t lines < <(sed -n '/^## Install/,/^## Programs/p' "$TESTS/../README.md" | sed -n '/^```sh/,/^```/{//!p}')
	[ ${#lines[@]} = 3 ]
	for line in "${lines[@]}"; do
		do_line a "$line"
	done
	[ $VOTE = c ] || do_line c "apt-get install -y corosync-qnetd curl"
	step 1
	update_initramfs a
	update_initramfs b
	on a "grep -q '^$RELEASE\.' /etc/debian_version && aa-enabled"
}

@test "relevo join makes the cluster" {
	step 2
}

@test "the tutorial's drills switch each host off and reset it, and doctor is content" {
	for node in $NODES; do
		[ $node = a ] && from=b || from=a
		for drill in cut watchdog; do
			before=$(host_boot $node)
			do_line $from "relevo drill $drill $node --really"
			[ "$(host_boot $node)" != "$before" ]
		done
	done
	until_true 60 on a "relevo doctor $SLOW"
}

@test "VMs run with KVM under AppArmor, behind addresses that balance" {
	step 3
	until_true 100 runs_on a web-01
	until_true 100 runs_on b web-03
	step 4
	run -0 on a "virsh dumpxml web-01"
	[[ $output == "<domain type='kvm'"*"model='apparmor'"* ]] || fail "$output"
	run -1 denials a
}

@test "the host of a VM loses its power: the VM boots at the other site with its data, and comes home live" {
	settle
	other=$(boot_of g3) last=$(lab run client curl -sfm 60 $NETWORK.151/stamp)
	lab kill a
	until_true 150 runs_on b web-01
	has_record b web-01 "$last"
	boot=$(boot_of g1)
	until_true 150 is_up a # its BMC has switched it on
	until_true 100 is_online a
	step 5 "" "relevo move"
	until_true 60 runs_on a web-01
	same_boots "$boot"$'\n'"$other" g1 g3
}

@test "a site is lost with its BMC: its VM boots at the other site, which is not reset" {
	settle
	survivor=$(host_boot a) last=$(lab run client curl -sfm 60 $NETWORK.153/stamp)
	lose_site b 22
	until_true 150 runs_on a web-03
	has_record a web-03 "$last"
	until_true 30 lab run client curl -sfm 30 $NETWORK.102
	restore_site b 22
	until_true 150 is_up b
	on a "crm_resource --cleanup"
	settle
	[ "$(host_boot a)" = "$survivor" ]
}

@test "a host reboots: its VMs move live, and it keeps its vote until they have left" {
	boots=$(boot_of g1 && echo && boot_of g3) before=$(host_boot a)
	boots=$(grep . <<<"$boots")
	on a "systemctl reboot --no-block"
	until_true 150 runs_on b web-01
	until_true 150 eval 'is_up a && [ "$(host_boot a)" != "$before" ]'
	settle
	same_boots "$boots" g1 g3
	[ $VOTE != c ] || return 0
	run -0 on a "journalctl --boot=-1 --output=cat _PID=1 | grep -oE '^(Stopped pacemaker|Stopping corosync-qdevice)' | tail -n 2 | xargs"
	[ "$output" = "Stopped pacemaker Stopping corosync-qdevice" ]
}

@test "drain --upgrade installs a package by apt, restarts each host, and no VM boots" {
	boots=$(boot_of g1 && echo && boot_of g3) before=$(host_boot a && host_boot b)
	boots=$(grep . <<<"$boots")
	for node in a b; do
		lab run $node sh -e <"$TESTS/support/newer-package.sh"
	done
	on a "relevo drain --upgrade --yes $SLOW" || [ $? = 255 ] # this host restarts last
	until_true 400 eval 'is_up a && ! grep -qF "$(host_boot a)" <<<"$before"'
	run -1 grep -F "$(host_boot b)" <<<"$before"
	until_true 200 eval '! on b "cibadmin --query --scope configuration" | grep -qE "relevo-(upgrade|drain)"'
	settle
	for node in a b; do
		[[ $(on $node "dpkg-query -W -f '\${Version}' sbd") == *+lab1 ]]
	done
	same_boots "$boots" g1 g3
}

@test "both sites are switched off and on: the VMs boot, and neither mdadm, multipath nor LVM takes a VM's disk" {
	# What a VM may make of its second disk: a RAID member with a physical volume.
	on a "relevo change web-01 disk=+32M --yes $SLOW"
	runs_on a web-01 && host=a || host=b
	on $host "set -e; lvcreate -qy -L 32M -n raid vg
		mdadm --create /dev/md9 --run --level=1 --raid-devices=2 --metadata=1.0 /dev/vg/raid missing
		vgcreate inner /dev/md9; udevadm settle; mdadm --stop /dev/md9
		dd if=/dev/vg/raid of=\$(drbdadm sh-dev web-01-vdb) bs=1M oflag=direct status=none
		wipefs -aq /dev/vg/raid; lvremove -qy vg/raid"
	power_off a b
	lab on a
	lab on b
	until_true 250 boot_of g1
	until_true 150 boot_of g3
	settle
	for node in a b; do
		run -0 on $node 'grep -s ^md /proc/mdstat; multipath -l; pvscan --cache >/dev/null; vgs --noheadings -o vg_name'
		[ "$(xargs <<<"$output")" = vg ] || fail "$node: $output"
	done
}

@test "one site alone is switched on: the VMs of the site that was on last boot" {
	power_off b
	until_true 100 runs_on a web-03
	power_off a
	lab on a
	until_true 250 runs_on a web-01
	until_true 150 runs_on a web-03
	lab on b
	settle
}

@test "a VM with real cloud-init takes its name, address and key, and boots from its own disk" {
	lab run b sh -c "cat >$CLONE/cloud-init.qcow2" <"$IMAGES/cloud-init.qcow2"
	on b "relevo add db-01 --image=cloud-init.qcow2 --size=600M --memory=384M --vcpus=1 --address=$NETWORK.160/24 \
		--key=/root/.ssh/id_ed25519.pub --home=$B --yes $SLOW"
	until_true 300 eval '[ "$(lab run client curl -sfm 30 $NETWORK.160)" = db-01 ]'
	until_true 100 eval '[ "$(on b "ssh -o StrictHostKeyChecking=accept-new debian@$NETWORK.160 cat /run/cloud-init/cloud-id")" = nocloud ]'
	until_true 60 on b "relevo doctor $SLOW"
}

# The line on the replica of $host.
disk_bytes() {
	on "$host" "dd if=/dev/vg/win-01 iflag=direct $LINE_SECTOR"
}

# It is emulated, because OVMF under nested KVM crashes the qemu that emulates the host. Its TPM is made
# here, because an emulated host needs minutes for the keys of its certificates.
@test "a libvirt definition with two disks and a TPM is imported, and gets UEFI" {
	cd "$BATS_TEST_TMPDIR"
	"$TESTS/lab/uefi-guest" system.raw data.raw
	mkdir tpm
	swtpm_setup --tpm2 --tpmstate "$PWD/tpm" --config /dev/null --pcr-banks sha256
	plain_definition win-01 system.raw data.raw |
		sed "s|<devices>|&<tpm model='tpm-crb'><backend type='emulator' version='2.0'><source type='dir' path='$CLONE/tpm'/></backend></tpm>|" >win-01.xml
	tar -c system.raw data.raw tpm win-01.xml | lab run a tar -C $CLONE -x
	on a "relevo add win-01 --import=win-01.xml --uefi --home=$A --yes $SLOW"
	# An emulated host needs more than a minute for the AppArmor profile of such a VM.
	for action in start stop migrate_to; do
		on a "cibadmin --modify --xml-text '<op id=\"win-01-$action\" timeout=\"600s\"/>'"
	done
}

@test "under AppArmor that VM keeps its UEFI variables and its TPM through two live migrations and a power cut" {
	host=a
	until_true 300 has_counted 1 2
	hold_variable 1 win-01
	for target in $B $A; do
		on a "relevo move win-01 $target --yes $SLOW"
		keeps_counting
	done
	settle
	hold_variable 0 win-01
	[ "$boots" = 1 ]
	run -1 denials a
	host=b
	lab kill a
	booted_with_state 2 1
	run -1 denials b
}
