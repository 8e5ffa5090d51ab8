#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: Debian is installed, and virt-v2v converts it under emulation
# import-v2v: the commands of docs/import.md with the real virt-v2v, for a system that cannot boot from virtio.
# shellcheck disable=SC2034 # for firmware.bash
NAME=v2v NETWORK=10.173.1
load ../support/firmware.bash
load ../support/ova.bash

MAC=00:50:56:ab:cd:02

from_manual() { # BEGINNING DIRECTORY
	grep "^$1" "$TESTS/../docs/import.md" | sed "s|/var/tmp|$2|" | grep .
}

setup_file() {
	mkdir "$BATS_FILE_TMPDIR/export"
	cd "$BATS_FILE_TMPDIR/export" || return
	"$TESTS/lab/booted-image" v2v
	to_vmdk "${BOOTED_CACHE:-$TESTS/../build/booted}/v2v/vmware.raw" shop-disk1.vmdk
	CAPACITY=480 MEMORY=256 pack_ova shop.ova \
		"$(ovf_item 10 ResourceSubType=VmxNet3 Address=$MAC 'Connection=VM Network')" shop-disk1.vmdk
	"$TESTS/lab/booted-image" v2v run "$PWD" "unshare --net $(from_manual 'virt-v2v -i' /mnt)"
	set_up_hosts 560 1024
	sed -i "s/type='kvm'/type='qemu'/; /<vsock/d" shop.xml # these hosts have neither
	mv shop.xml shop-sda "$STATE/log/a"
}

page() {
	lab run client curl -sfm 5 "http://$NETWORK.155/"
}

@test "the converted VM boots from a virtio disk on DRBD, with its old MAC address" {
	on a "$(from_manual 'relevo add shop --import=/var/tmp' /var/log) --home=a --yes --timeout=60s"
	until_true 150 page
	[[ $(page) == '/dev/vda1 '* && $(lab run client ip neighbour show $NETWORK.155) == *$MAC* ]]
}
