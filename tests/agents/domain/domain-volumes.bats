#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: uml
# domain-volumes: the parameter volume_group, on real LVM. LVM without its kernel driver plays another host,
# which changes the metadata and none of this host's mappings. The suite san has several hosts.
# shellcheck disable=SC2030,SC2031 # each test sets its own variables
load ../../support/node.bash
load ../../support/guests.bash

export FULL_REASONS=1 LVM_SUPPRESS_FD_WARNINGS=1
TAG=relevo:vm=$UUID

setup_file() {
	export OCF_RESKEY_force_stop=1 OCF_RESOURCE_INSTANCE=guest OCF_RESKEY_volume_group=my-san META_timeout=60000
	PYTHONPATH=$TESTS/lab python3 -c 'import volumes; volumes.configure_lvm()'
	modprobe loop
	truncate -s 64M /run/lun
	LUN=$(losetup --find --show /run/lun)
	export LUN
	vgcreate --quiet my-san "$LUN"
	create guest "$TAG"
	create guest-disk2 "$TAG"
	create other "relevo:vm=${UUID/5c1f/0000}"
	start_libvirtd
}

teardown_file() {
	kill_libvirtd
}

setup() {
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml
	disk=$BATS_TEST_TMPDIR/disk
	guest_with "$IDLE" "<disk type='block'><driver name='qemu' type='raw'/><source dev='/dev/my-san/guest'/>
		<target dev='hdb' bus='ide'/></disk>"
}

teardown() {
	[ -z "${fragile-}" ] || dmsetup resume lun 2>/dev/null || true
	[ -z "${holder-}" ] || kill_and_wait -KILL --pid "$holder" || true
	"$DOMAIN" stop
	vgchange --quiet --activate n my-san
}

elsewhere() { # LVM-COMMAND...
	"$@" --quiet --yes --driverloaded n
}

create() { # NAME TAG
	elsewhere lvcreate --name "$1" --size 4M --zero n --activate n --setautoactivation n --addtag "$2" my-san
}

active() {
	dmsetup info --columns --noheadings -o lv_name | grep -v '^No devices' | sort | xargs
}

hold_open() { # SECONDS
	sleep "$1" 4</dev/my-san/guest-disk2 3>&- &
	holder=$!
}

replace_lvs() { # SCRIPT
	printf '#!/bin/sh\n%s\n' "$1" >"$BATS_TEST_TMPDIR/lvs"
	chmod 755 "$BATS_TEST_TMPDIR/lvs"
	PATH=$BATS_TEST_TMPDIR:$PATH
}

receive() { # ATTRIBUTES-OF-SOURCE...
	{ echo "  <uuid>$UUID</uuid>" && printf '      <source %s/>\n' "$@"; } | /usr/libexec/relevo/shared-volumes receive
}

reach() { # GROUP
	{ cat "$TESTS"/../command/relevo/remote/scripts/*.sh && echo "relevo_reach_group $1"; } | sh -e
}

# bats test_tags=night
@test "only the VM's volumes are active, only while it runs, and the metadata is not written" {
	local before
	before=$(cksum <"$LUN")
	"$DOMAIN" start
	[ "$(active)" = "guest guest-disk2" ]
	strace -f -o "$BATS_TEST_TMPDIR/trace" -e trace=execve env META_interval=10000 "$DOMAIN" monitor
	run -1 grep -E 'shared-volumes|/lv[ms]|dmsetup' "$BATS_TEST_TMPDIR/trace"
	"$DOMAIN" stop
	[ "$(active)" = "" ]
	[ "$(cksum <"$LUN")" = "$before" ]
	run -2 ls /run/relevo/domain-guest.volumes
}

@test "active volumes alone are no VM to a probe, and a stop deactivates them" {
	lvchange --activate y "@$TAG" my-san/other
	run -7 "$DOMAIN" monitor
	"$DOMAIN" stop
	[ "$(active)" = other ]
}

is_degraded() {
	run -190 --separate-stderr "$DOMAIN" monitor
}

# The guest writes to a volume on a LUN of the device mapper, which the test can suspend or break.
start_writer() {
	export OCF_RESKEY_volume_group=fragile OCF_RESKEY_force_stop=0 OCF_RESKEY_on_io_error=resume META_interval=10000
	truncate -s 16M /run/fragile
	fragile=$(losetup --find --show /run/fragile)
	dmsetup create lun --table "0 24576 linear $fragile 8192" # LVM must not find it on the loop device
	dmsetup mknodes lun
	vgcreate --quiet fragile /dev/mapper/lun
	lvcreate --quiet --name writer --size 4M --zero n --addtag "$TAG" fragile
	cache=" cache='none'" guest_with "$WRITE"
	dd if="$disk" of=/dev/fragile/writer conv=fsync status=none
	sed -i "s,<disk type='file'>,<disk type='block'>,; s,file='$disk',dev='/dev/fragile/writer'," "$OCF_RESKEY_config"
	"$DOMAIN" start
	until_true 60 sh -c 'virsh domblkstat guest hda | grep -q "wr_req [1-9]"'
}

remove_lun() {
	dmsetup remove --retry lun
	losetup --detach "$fragile"
	rm /run/fragile
}

# bats test_tags=night
@test "the stop of a stranded VM waits for a volume that stays open for more than 10 s" {
	start_guest
	set_health_mark stranded
	hold_open 25
	run -0 "$DOMAIN" stop
	[ -z "$(active)" ]
}

@test "with io_timeout the stop of a frozen QEMU flushes a raw LUN that another process has open" {
	export OCF_RESKEY_io_timeout=180s OCF_RESKEY_volume_group=
	truncate -s 1M /run/raw
	raw=$(losetup --find --show /run/raw)
	guest_with "$IDLE" "<disk type='block'><driver name='qemu' type='raw'/><source dev='$raw'/>
		<target dev='hdb' bus='ide'/></disk>"
	sleep 100 4<"$raw" 3>&- &
	holder=$!
	start_guest
	kill -STOP "$(guest_pid)"
	echo cached >"$raw"
	run -1 grep -q cached /run/raw
	run -0 "$DOMAIN" stop
	grep -q cached /run/raw
	losetup --detach "$raw"
}

# bats test_tags=night
@test "a LUN that hangs is degraded by its counters, and fails the stop of an abandoned VM after 15 s" {
	export OCF_RESKEY_io_timeout=180s
	start_writer
	strace -f -o "$BATS_TEST_TMPDIR/trace" -e trace=open,openat "$DOMAIN" monitor
	run -1 grep -E '"/dev/(dm-|fragile|mapper)|/fd/[0-9]' "$BATS_TEST_TMPDIR/trace"
	dmsetup suspend --nolockfs lun
	run -0 "$DOMAIN" monitor
	until_true 30 is_degraded
	reason_has "gets no answer from a disk"
	dmsetup resume lun
	until_true 10 "$DOMAIN" monitor
	dmsetup suspend --nolockfs lun
	run -0 "$DOMAIN" monitor
	set_health_mark abandoned
	SECONDS=0
	run -1 --separate-stderr "$DOMAIN" stop
	((SECONDS < 20))
	reason_has "does not exit after SIGKILL"
	dmsetup resume lun
	until_true 20 no_guest
	"$DOMAIN" stop
	remove_lun
}

# bats test_tags=night
@test "a VM on a LUN that returns errors stays degraded, also if they are slow, and its stop is quick" {
	start_writer
	dmsetup wipe_table --noudevsync lun
	until_true 20 is_degraded
	reason_has "the storage of hda fails"
	for _ in {1..5}; do
		is_degraded
	done
	dmsetup suspend --nolockfs lun
	for _ in 1 2; do
		is_degraded
	done
	dmsetup resume lun
	SECONDS=0
	"$DOMAIN" stop
	((SECONDS < 15))
	run -1 dmsetup info fragile-writer
	remove_lun
}

@test "a start renews the leftover mappings of a grown volume, and of one whose name has been reused" {
	lvchange --activate y "@$TAG"
	echo payroll >/dev/my-san/guest-disk2
	elsewhere lvextend --size 8M my-san/guest
	elsewhere lvrename my-san guest-disk2 payroll
	elsewhere lvchange --deltag "$TAG" my-san/payroll
	create guest-disk2 "$TAG"
	[ "$(blockdev --getsize64 /dev/my-san/guest)" = $((4 << 20)) ]
	"$DOMAIN" start
	[ "$(blockdev --getsize64 /dev/my-san/guest)" = $((8 << 20)) ]
	run -1 grep -q payroll /dev/my-san/guest-disk2
}

# bats test_tags=night
@test "a stop waits for a volume that is briefly open, and fails if it stays open" {
	"$DOMAIN" start
	hold_open 600
	run -1 --separate-stderr "$DOMAIN" stop
	reason_has "'/dev/mapper/my--san-guest--disk2' is still open"
	[ "$(active)" = guest-disk2 ]
	kill_and_wait -KILL --pid "$holder"
	hold_open 9
	"$DOMAIN" stop
	[ "$(active)" = "" ]
}

# bats test_tags=night
@test "a stop deactivates them in time while LVM hangs, and without the definition" {
	"$DOMAIN" start
	rm "$OCF_RESKEY_config"
	replace_lvs "touch $BATS_TEST_TMPDIR/called; exec sleep 600"
	with_timeout 20 "$DOMAIN" stop
	[ -e "$BATS_TEST_TMPDIR/called" ]
	[ "$(active)" = "" ]
	PATH=${PATH#*:}
}

# bats test_tags=night
@test "what the hook has activated for a migration that fails is deactivated, even without the definition" {
	"$DOMAIN" start
	virsh dumpxml --migratable guest >"$BATS_TEST_TMPDIR/arriving.xml"
	"$DOMAIN" stop
	run -0 /usr/libexec/relevo/shared-volumes receive <"$BATS_TEST_TMPDIR/arriving.xml"
	[ "$(active)" = "guest guest-disk2" ]
	rm "$OCF_RESKEY_config"
	"$DOMAIN" stop
	[ "$(active)" = "" ]
}

# bats test_tags=night
@test "the hook knows each name of a volume, and does not ask LVM about DRBD or files" {
	local source id
	id=$(lvs --noheadings -o vg_uuid,lv_uuid my-san/guest | tr -d ' -')
	for source in dev=\'/dev/{mapper/my--san-guest,disk/by-id/dm-{name-my--san-guest,"uuid-LVM-$id"}}\' \
		"file='/dev/my-san/guest'" "pool='any' volume='guest'"; do
		receive "$source"
		[ "$(active)" = "guest guest-disk2" ] || fail "$source"
		vgchange --quiet --activate n my-san
	done
	receive "dev='/dev/drbd1'" "dev='/dev/mapper/mpatha'"
	[ "$(active)" = "" ]
	echo '{' >"$BATS_TEST_TMPDIR/lvm.conf"
	LVM_SYSTEM_DIR=$BATS_TEST_TMPDIR run -1 receive "dev='/dev/my-san/guest'"
	LVM_SYSTEM_DIR=$BATS_TEST_TMPDIR run -0 receive "dev='/dev/drbd/by-res/r0/0'" "file='/srv/disk'"
}

# bats test_tags=night
@test "a host does not reach a group exactly if a duplicate disk keeps LVM from activating it" {
	local second
	truncate -s 16M /run/lun2
	second=$(losetup --find --show /run/lun2)
	vgcreate --quiet second "$second"
	lvcreate --quiet --name own --size 4M --zero n second
	losetup --find /run/lun2
	run -0 reach my-san
	run -0 reach second # its volume stays active
	lvchange --activate n second/own
	run -5 lvchange --activate y second/own
	run -1 reach second
	[[ $output == *"/dev/loop"*" duplicates one of its disks"* ]] || fail "$output"
	mkdir "$BATS_TEST_TMPDIR/lvm"
	lvmconfig --mergedconfig --config devices/allow_changes_with_duplicate_pvs=1 >"$BATS_TEST_TMPDIR/lvm/lvm.conf"
	LVM_SYSTEM_DIR=$BATS_TEST_TMPDIR/lvm run -0 reach second
	losetup --noheadings --output NAME --associated /run/lun2 | xargs losetup --detach
}

# bats test_tags=night
@test "a start fails with the reason if volume_list omits the group" {
	mkdir "$BATS_TEST_TMPDIR/lvm"
	lvmconfig --mergedconfig --config 'activation/volume_list=["system"]' >"$BATS_TEST_TMPDIR/lvm/lvm.conf"
	LVM_SYSTEM_DIR=$BATS_TEST_TMPDIR/lvm run -1 --separate-stderr "$DOMAIN" start
	reason_has "to volume_list in lvm.conf"
	[ "$(active)" = "" ]
}

# bats test_tags=night
@test "a start that is refused says why, and leaves nothing active" {
	OCF_RESKEY_volume_group=absent run -1 --separate-stderr "$DOMAIN" start
	reason_has "does not see the volume group"
	OCF_RESKEY_volume_group='a"b' run -6 "$DOMAIN" start
	rm "$disk"
	run -1 "$DOMAIN" start
	[ "$(active)" = "" ]
	sed -i 's/<uuid>5c1f/<uuid>1111/' "$OCF_RESKEY_config"
	run -1 --separate-stderr "$DOMAIN" start
	reason_has "no volume with the tag relevo:vm=1111"
}

# bats test_tags=night
@test "a firmware store in the group is read before the start, and has the last change after the stop" {
	local variables=/var/lib/libvirt/qemu/nvram/guest_VARS.fd code=$BATS_TEST_TMPDIR/code
	create guest-firmware "$TAG"
	lvchange --activate y my-san/guest-firmware
	blkdiscard --zeroout /dev/my-san/guest-firmware
	lvchange --activate n my-san/guest-firmware
	{ head -c $((256 * 1024 - 16)) /dev/zero && printf '\xfa\xf4\xeb\xfc%12s' ''; } >"$code" # it halts
	truncate -s 256K "$code.template"
	sed -i "s|</type></os>|</type><loader readonly='yes' type='pflash'>$code</loader><nvram template='$code.template'/></os>|" \
		"$OCF_RESKEY_config"
	export OCF_RESKEY_firmware_store=/dev/my-san/guest-firmware
	"$DOMAIN" start
	printf kept | dd of=$variables conv=notrunc status=none
	"$DOMAIN" stop
	[ "$(active)" = "" ]
	rm $variables
	"$DOMAIN" start
	[ "$(head -c 4 $variables)" = kept ]
}
