#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# device-flush: the steps that write to a device flush it, also with the sync of uutils, as on Ubuntu 26.04.
# A file plays the device.
load ../support/node.bash

stand_in() { # NAME BODY
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	mkdir bin
	# Without --data, uutils calls sync(2) or syncfs(2), and neither flushes a device that is not mounted.
	stand_in sync "[ \"\$1\" != --data ] || exec $(command -v sync) \"\$@\""
	PATH=$PWD/bin:$PATH
	truncate -s 4M disk
	cat "$TESTS"/../command/relevo/remote/scripts/{step,lvm,drbd,vm_snapshot,xen}.sh >library
}

teardown() {
	! mountpoint -q /sys/block || umount -l /sys/block
}

flushes_disk() { # COMMANDS
	strace -f -y -o trace -e trace=fsync,fdatasync sh -ec ". ./library; $1"
	grep 'sync(.*/disk>' trace
}

@test "LVM's metadata is flushed, and a host without physical volumes is no error" {
	stand_in pvs "echo '  $PWD/disk'"
	flushes_disk relevo_flush_lvm
	stand_in pvs :
	sh -ec '. ./library; relevo_flush_lvm'
}

@test "a volume is flushed after it was created, filled, zeroed or grown, and before its snapshot" {
	stand_in lvchange :
	stand_in blockdev 'echo 4096'
	mount -t tmpfs tmpfs /sys/block
	mkdir /sys/block/drbd0
	echo 8 >/sys/block/drbd0/size
	flushes_disk 'relevo_ensure_volume disk'
	flushes_disk 'relevo_with_volume disk :'
	flushes_disk 'relevo_zero_extension uri web vda disk 4096 4096'
	flushes_disk 'relevo_drbd_zero_unused disk 0 4096'
	flushes_disk 'relevo_flush_devices disk'
	flushes_disk 'relevo_xen_disks() { echo xvda disk; }; relevo_xen_grow_disk uri web xvda 4096'
}

@test "a new volume is flushed before and after its tag is removed, and keeps the tag if the flush fails" {
	stand_in lvs 'echo "  disk"'
	stand_in lvchange 'echo untag >>calls'
	stand_in sync 'echo "$*" >>calls'
	sh -ec '. ./library; relevo_finish_volumes unfinished'
	[ "$(xargs <calls)" = '--data disk untag --data disk' ]
	rm calls
	stand_in sync 'exit 1'
	run ! sh -ec '. ./library; relevo_finish_volumes unfinished'
	[ ! -e calls ]
}

@test "an edited file is flushed before it replaces the old one, and keeps its mode and the link to it" {
	printf 'one\ntwo\n' >real
	chmod 640 real
	ln -s real link
	strace -f -o trace -e 'trace=/^(fdatasync|rename)' sh -ec '. ./library; relevo_edit_file /one/d link'
	[ "$(grep -oE 'fdatasync|rename' trace | uniq | xargs)" = 'fdatasync rename' ]
	sh -c '. ./library; ! relevo_edit_file "s|" link'
	[ "$(readlink link) $(stat -c %a real) $(cat real)" = 'real 640 two' ]
}

@test "a step fails and changes nothing if LVM cannot list the volumes of its tag" {
	local call
	stand_in lvs 'exit 5'
	for call in lvcreate lvchange lvremove; do stand_in $call 'touch changed'; done
	for call in remove_tags finish_volumes remove_tagged_volumes 'remove_volume disk' \
		'ensure_tagged_volume disk' 'check_volume_shared disk'; do
		run -5 sh -ec ". ./library; relevo_$call unfinished"
	done
	[ ! -e changed ]
}

@test "a volume is removed only if it has the tag itself" {
	stand_in lvs 'echo "  /dev/vg/disk2"'
	stand_in lvremove 'echo "$*" >>removed'
	sh -ec '. ./library; relevo_remove_volume /dev/vg/disk new; relevo_remove_volume /dev/vg/disk2 new'
	[ "$(cat removed)" = '--quiet --yes /dev/vg/disk2' ]
}
