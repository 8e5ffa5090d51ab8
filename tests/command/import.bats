#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: Debian's generic kernel boots twice under emulated UEFI
# import: an OVA with UEFI and two disks, whose system has no virtio drivers, becomes a VM on real DRBD.
NAME=import NETWORK=10.173.0
load ../support/firmware.bash
load ../support/ova.bash

VM=shop
MAC=00:50:56:ab:cd:01

setup_file() {
	"$TESTS/lab/guest" uefi
	set_up_hosts 256 1024
}

build_ova() {
	cd "$BATS_FILE_TMPDIR" || return
	cp "$TESTS/../build/guest/uefi.raw" system.raw
	printf '%s\n' 'linux /vmlinuz' 'initrd /initrd' \
		"options console=ttyS0 quiet tsc=unstable cryptomgr.notests mitigations=off host=$VM ip4=$NETWORK.155/24" >shop.conf
	mcopy -i system.raw shop.conf ::loader/entries
	truncate -s 8M data.raw
	echo 'orders of today' | dd of=data.raw bs=1M seek=7 conv=notrunc status=none
	to_vmdk system.raw shop-disk1.vmdk
	to_vmdk data.raw shop-disk2.vmdk
	MEMORY=256 pack_ova "$STATE/log/a/shop.ova" "$(ovf_item 10 ResourceSubType=VmxNet3 Address=$MAC)$OVF_UEFI" shop-disk{1,2}.vmdk
}

page() {
	lab run client curl -sfm 5 "http://$NETWORK.155/"
}

@test "one command imports it, and it serves a page from its old MAC address" {
	build_ova
	run -0 on a "relevo add $VM --import=/var/log/shop.ova --home=a --yes --timeout=60s"
	[[ ${lines[-1]} == *"relevo console $VM"* ]] || fail "$output"
	until_true 150 page
	[[ $(page) == *$VM* && $(lab run client ip neighbour show $NETWORK.155) == *$MAC* ]]
	on b "dd if=/dev/vg/$VM-disk2 bs=1M iflag=direct status=none" | cmp - "$BATS_FILE_TMPDIR/data.raw"
}

@test "relevo console reaches its serial port from the other host" {
	# Ctrl-] is lost until virsh has opened the console, so repeat it.
	run -0 on b "while printf '\035'; do sleep 1; done 2>/dev/null |
		script -qec 'relevo console $VM --timeout=60s' /dev/null"
	[[ $output == *"Connected to domain '$VM'"* ]] || fail "$output"
}

@test "it survives a power cut" {
	host=a before=$(page)
	cut_power
	until_true 200 page
	runs_on b
	[ "$(page)" != "$before" ]
}
