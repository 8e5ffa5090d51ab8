#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# night: it boots a VM with UEFI and a TPM several times
# domain-features: what docs/virtual-machines.md says of a guest's features is true: what start, stop, a live
# migration and the loss of a node do with them. With two hosts of a real qemu.
load ../../support/node.bash
load ../../support/guests.bash

export FULL_REASONS=1
A=qemu+tcp://127.0.0.1:16509/system
B=qemu+tcp://127.0.0.1:16510/system
FOLDER=/var/lib/libvirt # of which each host has its own

setup_file() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=guest OCF_RESKEY_force_stop=1
	export META_migrate_source=a META_migrate_target=b
	export OCF_RESKEY_remoteuri=$B OCF_RESKEY_migrateuri=tcp://127.0.0.1
	export OCF_RESKEY_migrate_options=--unsafe # the hosts share the folder of the disks
	# libvirtd looks for it when it starts; not every kernel has huge pages.
	mkdir -p /dev/hugepages
	mount -t hugetlbfs hugetlbfs /dev/hugepages || true
	start_host a 16509
	start_host b 16510
}

teardown_file() {
	end_host a
	end_host b
}

setup() {
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml
	disk=$BATS_TEST_TMPDIR/disk
}

teardown() {
	cut_power a
	cut_power b
	[ -z "${pages-}" ] || echo "$pages" >$pool
}

uri_of() { # HOST
	if [ "$1" = a ]; then echo $A; else echo $B; fi
}

# The guest ends as it does when its node loses power, and the node comes back.
cut_power() { # HOST
	on "$1" sh -c 'kill_and_wait -KILL -f guest=gues[t],; rm -rf /run/relevo/*'
	until_true 20 sh -c "! virsh -c $(uri_of "$1") list --name | grep -q ."
}

add_before() { # TAG ELEMENT: to the guest's XML
	sed -i "s|<$1>|$2&|" "$OCF_RESKEY_config"
}

runs_on() { # HOST: and not on the other. MONITOR is the expected exit code.
	run "-${MONITOR-0}" on "$1" "$DOMAIN" monitor
	run -7 on "$([ "$1" = a ] && echo b || echo a)" "$DOMAIN" monitor
}

start_twice() {
	run -0 on a "$DOMAIN" start
	run -0 on a "$DOMAIN" stop
	run -7 on a "$DOMAIN" monitor
	run -0 on a "$DOMAIN" start
	runs_on a
}

moves() {
	run -0 on a "$DOMAIN" migrate_to
	run -0 on b "$DOMAIN" migrate_from
	runs_on b
}

stays() { # WORDS: of the reason why it is not migrated
	run --separate-stderr -1 on a "$DOMAIN" migrate_to
	reason_has "$1"
	runs_on a
}

shares_memory() {
	add_before os "<memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>"
}

# The source of the guest's first disk.
first_disk() { # HOST
	virsh -c "$(uri_of "$1")" domblklist guest | awk '$1 == "hda" { print $2 }'
}

@test "several disks and a seed image: the guest moves only to where all of them are" {
	guest_with $IDLE "
		<disk type='file'><source file='$FOLDER/disk'/><target dev='hdb' bus='ide'/></disk>
		<disk type='file' device='cdrom'><source file='$FOLDER/seed.iso'/><target dev='hdc' bus='ide'/><readonly/></disk>"
	on a truncate -s 1M $FOLDER/disk $FOLDER/seed.iso
	start_twice
	stays "$FOLDER/seed.iso"
	on b truncate -s 1M $FOLDER/seed.iso
	stays "$FOLDER/disk"
	on b truncate -s 1M $FOLDER/disk
	moves
	cut_power b
	on a rm $FOLDER/seed.iso
	run --separate-stderr -1 on a "$DOMAIN" start
	reason_has "$FOLDER/seed.iso"
	sed -i "s|<source file='$FOLDER/seed.iso'|& startupPolicy='optional'|" "$OCF_RESKEY_config"
	run -0 on a "$DOMAIN" start
}

@test "a TPM and UEFI variables move along, and a node that the guest left has none, or old ones" {
	command -v swtpm swtpm_setup >/dev/null || skip "swtpm is not installed (Debian 12 and newer have it)"
	tpm=$FOLDER/swtpm/$UUID/tpm2/tpm2-00.permall variables=$FOLDER/qemu/nvram/guest_VARS.fd
	guest_with $IDLE "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"
	truncate -s 256K "$BATS_TEST_TMPDIR/code" "$BATS_TEST_TMPDIR/template"
	add_before /os "<loader readonly='yes' type='pflash'>$BATS_TEST_TMPDIR/code</loader><nvram template='$BATS_TEST_TMPDIR/template'/>"
	start_twice
	run -0 on a "$DOMAIN" stop
	on a sh -c "printf changed | dd of=$variables conv=notrunc status=none"
	on a cp $tpm "$BATS_TEST_TMPDIR/tpm"
	run -0 on a "$DOMAIN" start
	moves
	[ "$(on b head -c 7 $variables)" = changed ]
	on b cmp $tpm "$BATS_TEST_TMPDIR/tpm"
	on a [ ! -e $tpm ]
	on a [ -e $variables ]
}

# bats test_tags=night
@test "a 9p folder that is not mounted and a vhost-user disk: the guest moves to where they are" {
	[[ $(qemu-storage-daemon --help) == *vhost-user-blk* ]] || skip "qemu is older than 6.0"
	guest_with $IDLE "
		<filesystem accessmode='mapped'><source dir='$FOLDER/shared'/><target dir='shared'/></filesystem>
		<disk type='vhostuser'>
		  <driver name='qemu' type='raw'/>
		  <source type='unix' path='$FOLDER/socket'/><target dev='vda' bus='virtio'/>
		</disk>"
	shares_memory
	on a mkdir $FOLDER/shared
	serve_disk a
	start_twice
	stays "$FOLDER/socket"
	serve_disk b
	stays "$FOLDER/shared"
	on b mkdir $FOLDER/shared
	moves
}

# By vhost-user, at the socket that the guest's XML names.
serve_disk() { # HOST
	truncate -s 1M "$disk.2"
	on "$1" qemu-storage-daemon --daemonize \
		--blockdev "driver=file,node-name=disk,filename=$disk.2,locking=off" \
		--export "type=vhost-user-blk,id=disk,node-name=disk,writable=on,addr.type=unix,addr.path=$FOLDER/socket" 3>&-
}

# bats test_tags=night
@test "virtiofs: the guest does not move, and starts only where its folder is" {
	[ -x /usr/lib/qemu/virtiofsd ] || skip "virtiofsd is newer: from 1.11 on such a guest may move"
	guest_with $IDLE "<filesystem accessmode='passthrough'><driver type='virtiofs'/><source dir='$FOLDER/files'/><target dir='files'/></filesystem>"
	shares_memory
	on a mkdir $FOLDER/files
	start_twice
	stays "vhost-user-fs"
	cut_power a
	run --separate-stderr -1 on b "$DOMAIN" start
	reason_has "$FOLDER/files"
}

use_qcow2() {
	qemu-img convert -O qcow2 "$disk" "$disk.qcow2"
	mv "$disk.qcow2" "$disk"
	sed -i "s/type='raw'/type='qcow2'/" "$OCF_RESKEY_config"
}

# bats test_tags=night
@test "internal snapshots stay in the disk, and the guest moves when libvirt lists none" {
	guest_with $IDLE
	use_qcow2
	run -0 on a "$DOMAIN" start
	virsh -c $A snapshot-create-as guest one
	stays "cannot migrate domain with 1 snapshots"
	run -0 on a "$DOMAIN" stop
	qemu-img snapshot -l "$disk" | grep -qw one
	run -0 on a "$DOMAIN" start
	[ -z "$(virsh -c $A snapshot-list guest --name)" ]
	moves
}

@test "an external snapshot: start takes the disk in the guest's file, unless stop has written it there" {
	guest_with $IDLE
	use_qcow2
	run -0 on a "$DOMAIN" start
	virsh -c $A snapshot-create-as guest one --disk-only
	[ "$(first_disk a)" = "$disk.one" ]
	for level in 0 10; do
		OCF_CHECK_LEVEL=$level run --separate-stderr -190 on a "$DOMAIN" monitor
		reason_has "its next start would lack what it has written, since 20"
		reason_has "'hda' is in '$disk.one', and no longer in '$disk'"
	done
	OCF_CHECK_LEVEL=10 OCF_RESKEY_save_config_on_stop=1 run -0 on a "$DOMAIN" monitor
	MONITOR=190 stays "cannot migrate domain with 1 snapshots"
	virsh -c $A snapshot-delete guest one --metadata
	MONITOR=190 moves
	[ "$(first_disk b)" = "$disk.one" ]
	cut_power b
	run -0 on a "$DOMAIN" start
	[ "$(first_disk a)" = "$disk" ]
	virsh -c $A snapshot-create-as guest back --disk-only --no-metadata
	run -190 on a "$DOMAIN" monitor
	virsh -c $A blockcommit guest hda --active --pivot --base "$disk"
	run -0 on a "$DOMAIN" monitor
	OCF_CHECK_LEVEL=10 run -0 on a "$DOMAIN" monitor
	[ "$(first_disk a)" = "$disk" ]
	virsh -c $A snapshot-create-as guest two --disk-only
	OCF_RESKEY_save_config_on_stop=1 run -0 on a "$DOMAIN" stop
	run -0 on a "$DOMAIN" start
	[ "$(first_disk a)" = "$disk.two" ]
	run -0 on a "$DOMAIN" monitor # the definition names this overlay
}

@test "the monitor reports a disk that a block job has moved, but not an edited definition" {
	export META_interval=10000
	guest_with $IDLE
	use_qcow2
	run -0 on a "$DOMAIN" start
	sed -i "s|'$disk'|'$disk.next'|" "$OCF_RESKEY_config"
	OCF_CHECK_LEVEL=10 run -0 on a "$DOMAIN" monitor
	virsh -c $A blockcopy guest hda "$disk.copy" --pivot --transient-job
	for level in 0 10 0; do
		OCF_CHECK_LEVEL=$level run --separate-stderr -190 on a "$DOMAIN" monitor
		reason_has "'hda' is in '$disk.copy', and no longer in '$disk.next'"
	done
	virsh -c $A snapshot-create-as guest --disk-only --no-metadata --diskspec "hda,file=$disk.next"
	run -0 on a "$DOMAIN" monitor
	virsh -c $A blockcommit guest hda --active --pivot
	run --separate-stderr -190 on a "$DOMAIN" monitor
	reason_has "'hda' is in '$disk.copy', and no longer in '$disk.next' (which is not its base: correct the definition"
}

# To those that this machine has; teardown removes them again.
add_pages() { # COUNT
	echo $((pages + $1)) >$pool
	[ "$(cat $pool)" = $((pages + $1)) ] || skip "this machine has no room for huge pages"
}

# bats test_tags=night
@test "huge pages: a node needs as many as the guest has, to start it and to receive it" {
	pool=/proc/sys/vm/nr_hugepages
	pages=$(cat $pool) || skip "this kernel has no huge pages"
	guest_with $IDLE
	add_before os "<memoryBacking><hugepages/></memoryBacking>"
	add_pages 0
	run --separate-stderr -1 on a "$DOMAIN" start
	reason_has "Cannot allocate memory"
	add_pages 8
	start_twice
	stays "Cannot allocate memory"
	add_pages 16
	moves
}
