#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# relevo-restore: where `relevo restore` writes the disks of a backup, and where not. With a real libvirtd,
# and a backup as `relevo backup` makes it; relevo-backup.bats has both with a guest that runs.
load ../support/node.bash
load ../support/guests.bash
load ../support/offline-cluster.bash

setup_file() {
	start_libvirtd
	write_disk "$IDLE" "$BATS_FILE_TMPDIR/disk"
	qemu-img convert -f raw -O qcow2 -c "$BATS_FILE_TMPDIR"/{disk,hda.qcow2}
}

teardown_file() {
	kill -KILL "$(cat $FILES/driver.pid)" || true
}

setup() {
	export OCF_RESKEY_config=$BATS_TEST_TMPDIR/guest.xml
	disk=$BATS_TEST_TMPDIR/disk
	backup=$BATS_TEST_TMPDIR/guest-20261220T104230Z
	write_disk() { cp "$BATS_FILE_TMPDIR/disk" "$2"; } # for guest_with
	guest_with $IDLE "<interface type='user'><mac address='52:54:00:77:00:70'/></interface>"
	mkdir "$backup"
	cp "$BATS_FILE_TMPDIR/hda.qcow2" "$OCF_RESKEY_config" "$backup"
	(cd "$backup" && sha256sum -- * >SHA256SUMS)
}

teardown() {
	local file
	for file in /etc/libvirt/qemu/*.xml; do
		file=${file##*/}
		[ "$file" = '*.xml' ] || virsh undefine "${file%.xml}" --keep-nvram
	done
	rm -f /etc/drbd.d/db.res /var/lib/pacemaker/cib/cib.xml
	[ -e "$disk.device" ] || return 0
	! mountpoint -q "$BATS_TEST_TMPDIR/mount" || umount "$BATS_TEST_TMPDIR/mount" # frees the disk
	losetup -j "$disk.device" | cut -d: -f1 | xargs -r -n 1 losetup -d
}

sum_backup() {
	(cd "$backup" && rm -f SHA256SUMS && sha256sum -- * >SHA256SUMS)
}

# Changes its XML.
change_backup() { # FROM TO
	local text
	text=$(<"$backup/guest.xml")
	[[ $text == *"$1"* ]] || fail "no '$1' in: $text" || return
	printf '%s\n' "${text%%"$1"*}$2${text#*"$1"}" >"$backup/guest.xml"
	sum_backup
}

refused() { # WORDS ARGUMENT...
	run --separate-stderr -2 relevo restore "${@:2}"
	[[ ${stderr##*$'\n'} = *"$1"* ]] || fail "${*:2}: $stderr"
}

@test "a file is overwritten only with --replace, and keeps its mode" {
	cp "$disk" "$disk.before"
	echo other >"$disk"
	chmod 640 "$disk"
	refused "'$disk': it exists (--replace overwrites it)" "$backup"
	run -0 relevo restore "$backup" --replace --stopped
	cmp "$disk" "$disk.before"
	[ "$(stat -c %a "$disk")" = 640 ]
	virsh dumpxml guest | grep -q "<uuid>$UUID<"
}

@test "a new disk is for nobody else to read" {
	mkdir "$BATS_TEST_TMPDIR/disks"
	run -0 relevo restore "$backup" --name=copy --disks="$BATS_TEST_TMPDIR/disks" --stopped
	[ "$(stat -c %a "$BATS_TEST_TMPDIR/disks/copy-hda.qcow2")" = 600 ]
}

@test "no disk is written of a guest that libvirt would not define" {
	sed "s/$UUID/${UUID%1}2/" "$OCF_RESKEY_config" >"$BATS_TEST_TMPDIR/other.xml"
	virsh define "$BATS_TEST_TMPDIR/other.xml"
	echo other >"$disk"
	refused "cannot restore guest 'guest': libvirt has another guest of this name, with UUID ${UUID%1}2 (undefine that" \
		"$backup" --replace --stopped
	virsh undefine guest
	sed "s/<name>guest</<name>other</" "$OCF_RESKEY_config" >"$BATS_TEST_TMPDIR/other.xml"
	virsh define "$BATS_TEST_TMPDIR/other.xml"
	refused "libvirt has a guest 'other' with the same UUID" "$backup" --replace --stopped
	[ "$(cat "$disk")" = other ]
}

# Of large disks that would come out after hours.
# bats test_tags=night
@test "what libvirt would refuse is found before a disk is written, and what it need not refuse is changed" {
	local disks=$BATS_TEST_TMPDIR/disks
	mkdir "$disks"
	change_backup "<name>" "<sysinfo type='smbios'><system><entry name='uuid'>$UUID</entry></system></sysinfo><name>"
	mv "$backup/hda.qcow2" "$backup/sda.qcow2"
	change_backup "<target dev='hda' bus='ide'/>" "<target dev='sda' bus='scsi'/><shareable/>"
	run -0 relevo restore "$backup" --name=copy --disks="$disks" --stopped
	cmp "$disk" "$disks/copy-sda.raw"
	change_backup "<shareable/>" ""
	change_backup "<disk type='file'" "<disk type='block' device='lun' rawio='yes'"
	change_backup "<source file='$disk'/>" "<source dev='/dev/sdx'/>"
	run -0 relevo restore "$backup" --name=other --disks="$disks" --stopped
	rm "$disks"/*
	change_backup "machine='pc'" "machine='pdp-11'"
	refused "libvirt would not define guest 'third': " "$backup" --name=third --disks="$disks" --stopped
	refused "libvirt would not start guest 'third': " "$backup" --name=third --disks="$disks"
	[ -z "$(ls "$disks")" ]
	run -0 virsh list --all --name
	[ "$(sort <<<"$output" | xargs)" = "copy other" ] || fail "$output"
}

@test "a guest that could not start here is restored only with --stopped" {
	change_backup "<interface type='user'>" "<interface type='bridge'><source bridge='br-none'/>"
	refused "libvirt would not start guest 'guest': there is no bridge 'br-none' (--stopped restores it" \
		"$backup" --replace
	change_backup "<interface type='bridge'><source bridge='br-none'/>" "<interface type='network'><source network='lan'/>"
	refused "libvirt would not start guest 'guest': libvirt has no network 'lan' (--stopped" \
		"$backup" --replace
	change_backup "</os>" "<kernel>/boot/none</kernel></os>"
	refused "guest 'guest' cannot start here: there is no '/boot/none' (its kernel) (--stopped" "$backup" --replace
	run -0 relevo restore "$backup" --replace --stopped
}

# Of a guest of libvirt 10.10 or newer. An older relevo looks into guest.xml, and refuses what it finds there.
# bats test_tags=night
@test "a TPM goes to the place that the XML names, and a second guest has one of its own" {
	local place=$BATS_TEST_TMPDIR/tpm
	change_backup "</devices>" "<tpm model='tpm-tis'><backend type='emulator' version='2.0'>\
		<source type='dir' path='$place'/></backend></tpm></devices>"
	mv "$backup/guest.xml" "$backup/domain.xml"
	echo "no XML" >"$backup/guest.xml"
	echo state >"$backup/tpm2-00.permall"
	sum_backup
	run -0 relevo restore "$backup" --replace --stopped
	cmp "$backup/tpm2-00.permall" "$place/tpm2-00.permall"
	run -0 relevo restore "$backup" --name=copy --disks="$BATS_TEST_TMPDIR" --stopped
	cmp "$backup/tpm2-00.permall" \
		"/var/lib/libvirt/swtpm/$(virsh domuuid copy | head -n 1)/tpm2/tpm2-00.permall"
	rm -r "$place"
	mv "$backup/tpm2-00.permall" "$backup/tpm-state"
	sed -i "s/type=.dir. path/type='file' path/" "$backup/domain.xml"
	sum_backup
	run -0 relevo restore "$backup" --replace --stopped
	cmp "$backup/tpm-state" "$place"
	run -0 relevo restore "$backup" --name=other --disks="$BATS_TEST_TMPDIR" --stopped
	cmp "$backup/tpm-state" "$BATS_TEST_TMPDIR/other_TPM"
	sed -i "s|$place|/nowhere/tpm|" "$backup/domain.xml"
	refused "cannot write '/nowhere/tpm': No such file or directory (create it, or mount" "$backup" --replace --stopped
}

# So somebody looks into an old disk: today's guest stays as it is.
@test "UEFI variables and a TPM that exist are overwritten only with --replace" {
	local variables=$BATS_TEST_TMPDIR/guest_VARS.fd tpm=/var/lib/libvirt/swtpm/$UUID/tpm2/tpm2-00.permall
	truncate -s 256K "$BATS_TEST_TMPDIR/code"
	change_backup "</os>" "<loader readonly='yes' type='pflash'>$BATS_TEST_TMPDIR/code</loader><nvram>$variables</nvram></os>"
	change_backup "</devices>" "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm></devices>"
	echo before >"$backup/nvram"
	echo before >"$backup/tpm2-00.permall"
	sum_backup
	mkdir -p "${tpm%/*}"
	echo today >"$variables"
	echo today >"$tpm"
	refused "cannot restore the UEFI variables to '$variables': it exists (--replace overwrites it, --name=NAME restores" \
		"$backup" hda="$disk.old" --stopped
	cp "$backup/nvram" "$variables" # which needs no change
	refused "cannot restore the TPM to '$tpm': it exists (--replace" "$backup" hda="$disk.old" --stopped
	[ "$(cat "$tpm")" = today ]
	[ ! -e "$disk.old" ]
	run -0 relevo restore "$backup" --name=copy hda="$disk.copy" --stopped
	[ "$(cat "$BATS_TEST_TMPDIR/copy_VARS.fd" "$tpm")" = before$'\n'today ]
	run -0 relevo restore "$backup" hda="$disk.old" --stopped --replace
	[ "$(cat "$variables" "$tpm")" = before$'\n'before ]
	rm -r "${tpm%/*/*}"
}

@test "a guest that libvirt has gets a disk elsewhere only with --replace" {
	virsh define "$OCF_RESKEY_config"
	refused "guest 'guest' has its disk 'hda' at '$disk', and not at '$disk.old' (--name=NAME restores" \
		"$backup" hda="$disk.old" --stopped
	[ ! -e "$disk.old" ]
	mv "$disk" "$disk.lost"
	run -0 relevo restore "$backup" --stopped
	cmp "$disk" "$disk.lost"
	run -0 relevo restore "$backup" hda="$disk.old" --stopped --replace
	virsh dumpxml guest | grep -q "<source file='$disk.old'"
}

@test "in another user's folder no link of his is followed" {
	local folder=$BATS_TEST_TMPDIR/theirs
	mkdir "$folder"
	echo precious >"$BATS_TEST_TMPDIR/precious"
	ln -s ../precious "$folder/copy-hda.qcow2.unfinished"
	ln -s .. "$folder/up"
	chown -hR nobody "$folder"
	run -0 relevo restore "$backup" --name=copy --disks="$folder" --stopped
	qemu-img compare "$disk" "$folder/copy-hda.qcow2"
	refused "'$folder/up/other-hda.qcow2': a link there is not controlled by root alone" \
		"$backup" --name=other --disks="$folder/up" --stopped
	[ "$(cat "$BATS_TEST_TMPDIR/precious")" = precious ]
}

# There it runs, in a cluster; no cluster runs here.
@test "whether the guest is stopped is not asked of a file that CIB_file names" {
	export CIB_file=$BATS_TEST_TMPDIR/cib.xml
	python3 -B "$TESTS/support/cib.py" empty a >"$CIB_file"
	cibadmin --create --scope resources --xml-text \
		"<primitive id='guest' class='ocf' provider='relevo' type='domain'/>"
	run -0 relevo restore "$backup" --replace --stopped
	[[ $output != *crm_resource* ]] || fail "$output"
}

@test "while pacemaker hangs, no disk is written of a guest that it may run" {
	mkdir "$BATS_TEST_TMPDIR/bin"
	printf '#!/bin/sh\nexec sleep 60\n' >"$BATS_TEST_TMPDIR/bin/cibadmin"
	chmod 755 "$BATS_TEST_TMPDIR/bin/cibadmin"
	cp "$disk" "$disk.before"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH refused "whether the cluster runs guest 'guest': cibadmin: Connection timed out" \
		"$backup" --replace --stopped --timeout=2s
	cmp "$disk" "$disk.before"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH run -0 relevo restore "$backup" --name=copy --stopped --timeout=2s \
		--disks="$BATS_TEST_TMPDIR"
}

@test "a second guest has files, a UUID and addresses of its own, and takes no name that is used" {
	refused "there is no destination for disk 'hda' (--disks=DIRECTORY" "$backup" --name=copy
	run -0 relevo restore "$backup" --name=copy --stopped --disks="$BATS_TEST_TMPDIR"
	qemu-img compare "$disk" "$BATS_TEST_TMPDIR/copy-hda.qcow2"
	virsh dumpxml copy >"$BATS_TEST_TMPDIR/copy.xml"
	grep -q "<source file='$BATS_TEST_TMPDIR/copy-hda.qcow2'" "$BATS_TEST_TMPDIR/copy.xml"
	run -1 grep -E "$UUID|52:54:00:77:00:70" "$BATS_TEST_TMPDIR/copy.xml"
	refused "there is a guest 'copy' already" "$backup" --name=copy --disks="$BATS_TEST_TMPDIR"
}

# qemu-img is the real one, but slow.
@test "a restore that is ended leaves no half disk, and the old one as it was" {
	local restore code=0
	mkdir "$BATS_TEST_TMPDIR/bin"
	cat >"$BATS_TEST_TMPDIR/bin/qemu-img" <<-END
		#!/bin/sh
		[ "\$1" != convert ] || set -- "\$@" -r 1M
		exec $(command -v qemu-img) "\$@"
	END
	chmod 755 "$BATS_TEST_TMPDIR/bin/qemu-img"
	head -c 16M /dev/urandom >"$disk"
	qemu-img convert -f raw -O qcow2 "$disk" "$backup/hda.qcow2"
	(cd "$backup" && sha256sum hda.qcow2 guest.xml >SHA256SUMS)
	echo other >"$disk"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH relevo restore "$backup" --replace --stopped 3>&- &
	restore=$!
	until_true 20 test -e "$disk.unfinished"
	kill $restore
	wait $restore || code=$?
	[ $code = 143 ] || fail "$code"
	[ ! -e "$disk.unfinished" ]
	[ "$(cat "$disk")" = other ]
}

@test "a block device is written if it is named, large enough, and nobody uses it" {
	local device
	truncate -s 512K "$disk.device"
	device=$(losetup -f --show "$disk.device") || skip "no loop device can be had here"
	refused "'$device': it has 524288 bytes, and the disk 1048576" "$backup" --name=copy hda="$device"
	head -c 2M /dev/urandom >"$disk.device"
	losetup -c "$device"
	sleep 60 3>&- <"$device" &
	refused "'$device': process $! (sleep) uses it" "$backup" --name=copy hda="$device"
	kill $!
	wait $! || true
	run -0 relevo restore "$backup" --name=copy --stopped hda="$device"
	cmp -n 1048576 "$disk" "$device"
	virsh dumpxml copy | grep -q "<source dev='$device'"
	mkfs.ext4 -q "$device"
	mkdir "$BATS_TEST_TMPDIR/mount"
	mount "$device" "$BATS_TEST_TMPDIR/mount"
	refused "the mount '$BATS_TEST_TMPDIR/mount' uses it" "$backup" --name=other hda="$device"
}

# For a large disk that takes an hour, in which the guest may have been started.
@test "what has changed while checksums were compared is not overwritten" {
	rm "$disk"
	mkdir "$BATS_TEST_TMPDIR/bin"
	printf '#!/bin/sh\necho new >%s\nexec %s "$@"\n' "$disk" "$(command -v sha256sum)" \
		>"$BATS_TEST_TMPDIR/bin/sha256sum"
	chmod 755 "$BATS_TEST_TMPDIR/bin/sha256sum"
	PATH=$BATS_TEST_TMPDIR/bin:$PATH refused "'$disk': it exists" "$backup" --stopped
	[ "$(cat "$disk")" = new ]
}

@test "two disks do not go to one place" {
	python3 - "$backup/guest.xml" <<-'END'
		import copy, sys, xml.etree.ElementTree as xml
		tree = xml.parse(sys.argv[1])
		devices = tree.find("devices")
		other = copy.deepcopy(devices.find("disk"))
		other.find("target").set("dev", "hdb")
		devices.append(other)
		tree.write(sys.argv[1])
	END
	cp "$backup/hda.qcow2" "$backup/hdb.qcow2"
	(cd "$backup" && sha256sum -- *.xml *.qcow2 >SHA256SUMS)
	ln -s "$disk" "$disk.link"
	refused "disks 'hda' and 'hdb' would both go to '$disk.new'" "$backup" --stopped hda="$disk.new" hdb="$disk.new"
	refused "disks 'hda' and 'hdb' would both go to '$disk.link'" "$backup" --replace hda="$disk" hdb="$disk.link"
}

@test "what is no whole backup is not restored, nor to places that are none" {
	cp -r "$backup" "$backup.unfinished"
	refused "is incomplete" "$backup.unfinished"
	refused "cannot read the backup '/nowhere': No such file" /nowhere
	refused "is not a backup: cannot read" /var/log
	refused "'$backup.unfinished' is an extra directory (name only one" "$backup" "$backup.unfinished"
	refused "'hda=x' is not DISK=PLACE with an absolute path" "$backup" hda=x
	refused "the backup has no disk for 'HDA=/x' (it has hda)" "$backup" HDA=/x
	refused "'/dev/null': it is not a file" "$backup" hda=/dev/null
	refused "there is no such directory" "$backup" --name=copy --disks=/nowhere
	refused "'a/b' cannot be a guest's name" "$backup" --name=a/b
	echo more >>"$backup/hda.qcow2"
	refused "is damaged: hda.qcow2: FAILED" "$backup" --replace
	rm "$backup/hda.qcow2"
	refused "is damaged: hda.qcow2: FAILED" "$backup" --replace
	[ -z "$(virsh list --all --name)" ]
}

# Writes NAME.xml, the present definition of a VM, and gives each of its disks the VM's name as data.
present() { # NAME UUID [TARGET=PATH | ELEMENT]...
	local item devices=""
	for item in "${@:3}"; do
		if [[ $item = "<"* ]]; then
			devices+=$item
			continue
		fi
		devices+="<disk type='file'><source file='${item#*=}'/><target dev='${item%%=*}'/></disk>"
		[ -b "${item#*=}" ] || echo "$1" >"${item#*=}"
	done
	bare_guest "$1" "$2" | sed "s|</devices>|$devices&|" >"$BATS_TEST_TMPDIR/$1.xml"
}

# A stopped VM of the cluster.
clustered() { # NAME [PARAMETER=VALUE]...
	add_resource "$1" domain config="$BATS_TEST_TMPDIR/$1.xml" "${@:2}"
}

have_quorum() {
	local bin=$BATS_TEST_TMPDIR/bin
	printf '#!/bin/sh\ncase $1 in --quorum) echo 1 ;; *) uname -n ;; esac\n' >"$bin/crm_node"
	echo '#!/bin/sh' >"$bin/attrd_updater"
	chmod +x "$bin/crm_node" "$bin/attrd_updater"
}

has_backup_data() { # FILE [TARGET]
	qemu-img compare -q -F raw "$backup/${2-hda}.qcow2" "$1"
}

add_disk_to_backup() { # TARGET PATH
	cp "$backup/hda.qcow2" "$backup/$1.qcow2"
	change_backup "</devices>" "<disk type='file'><source file='$2'/><target dev='$1'/></disk></devices>"
}

@test "disks go to the VM's present disks of the same names, not to their old paths" {
	add_disk_to_backup hdb "$disk.removed"
	present db "${UUID%1}2" hda="$disk"
	present renamed "$UUID" hda="$disk.now" hdc="$disk.added"
	offline_cluster
	clustered db
	clustered renamed
	echo unknown >"$disk.removed"
	# A VM of another name may have the UUID because it was imported from the same file.
	refused "add hda=$disk.now" "$backup" --replace hdb="$disk.elsewhere"
	refused "'$disk.removed'" "$backup" --replace hda="$disk.now"
	[ "$(cat "$disk.now" "$disk.removed" | xargs)" = "renamed unknown" ]
	run -0 relevo restore "$backup" --replace hda="$disk.now" hdb="$disk.elsewhere"
	[[ $output = *"$disk.added"* ]] || fail "$output"
	has_backup_data "$disk.now"
	has_backup_data "$disk.elsewhere" hdb
	[ "$(cat "$disk" "$disk.added" "$disk.removed" | xargs)" = "db renamed unknown" ]
	[ -z "$(virsh list --all --name)" ]
}

@test "a renamed VM is recognized by a part that has its old name, unlike another import of its template" {
	local row id file path verdict dir=$BATS_TEST_TMPDIR
	change_backup "</disk>" "<serial>one</serial></disk>"
	offline_cluster
	for row in "guest new.xml one" "new guest.xml one" "new new.xml guest.raw" "guest-2 guest-2.xml guest-2.raw refused"; do
		read -r id file path verdict <<<"$row"
		present new "$UUID" hda="$dir/$path"
		sed -i "s|<target dev='hda'/>|&<serial>one</serial>|" "$dir/new.xml"
		[ "$file" = new.xml ] || mv "$dir/new.xml" "$dir/$file"
		cibadmin --replace --scope resources --xml-text '<resources/>'
		add_resource "$id" domain config="$dir/$file"
		if [ -n "$verdict" ]; then
			refused "which has the same UUID" "$backup" --replace
		else
			run -0 relevo restore "$backup" --replace
			has_backup_data "$dir/$path"
		fi
	done
}

# Prints a <disk>.
disk_xml() { # TARGET PATH [ELEMENTS]
	echo "<disk type='file'><source file='$2'/><target dev='$1'/>${3-}</disk>"
}

@test "a disk that only has the target name of a backed-up disk must be empty, or be named" {
	add_disk_to_backup hdb "$disk.old"
	present guest "$UUID" hda="$disk" hdb="$disk.new"
	offline_cluster
	clustered guest
	refused "hdb=$disk.new" "$backup" --replace
	present db "${UUID%1}2" hda="$disk.old" # the detached disk went to another VM
	clustered db
	refused "hdb=$disk.new" "$backup" --replace
	[ "$(cat "$disk" "$disk.new" | xargs)" = "guest guest" ]
	run -0 relevo restore "$backup" --replace hdb="$disk.new"
	has_backup_data "$disk.new" hdb
	head -c 1M /dev/zero >"$disk.new"
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk.new" hdb
}

@test "a serial number or a backing file identifies a disk that has moved" {
	cp "$backup/hda.qcow2" "$backup/hdb.qcow2"
	change_backup "</devices>" "$(disk_xml hdb "$disk.old" "<serial>one</serial>")</devices>"
	qemu-img create -q -f qcow2 -F raw -b "$disk" "$disk.overlay"
	qemu-io -c 'write -P 7 0 512' "$disk.overlay"
	echo newer | tee "$disk.old" >"$disk.moved"
	offline_cluster
	clustered guest
	present guest "$UUID" hda="$disk" "$(disk_xml hdb "$disk.old" "<serial>two</serial>")"
	refused "hdb=$disk.old" "$backup" --replace
	present guest "$UUID" "$(disk_xml hda "$disk.overlay" "<driver type='qcow2'/>")" hdb="$disk.old" \
		"$(disk_xml hdc "$disk.moved" "<serial>one</serial>")"
	run -0 relevo restore "$backup" --replace
	qemu-img compare -F qcow2 "$backup/hda.qcow2" "$disk.overlay"
	has_backup_data "$disk.moved" hdb
	[ "$(cat "$disk.old")" = guest ]
}

@test "a disk with a new target name is found by its path, or must be named" {
	present guest "$UUID" vda="$disk"
	offline_cluster
	clustered guest
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk"
	rm "$disk"
	present guest "${UUID%1}2" vda="$disk.new" # it was lost, and added again
	refused "'$disk.new'" "$backup" --replace
	[ ! -e "$disk" ]
	run -0 relevo restore "$backup" --replace hda="$disk.new"
	has_backup_data "$disk.new"
}

@test "a resource that watches or fences the VM's disk does not prevent its restore" {
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest
	add_resource monitor storage-mon drives="$disk"
	add_resource fence fence_scsi devices="$disk"
	sed -i "/id=.fence. /s/class=.ocf. provider=.relevo./class='stonith'/" "$BATS_TEST_TMPDIR/cib.xml"
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk"
	add_resource unknown Dummy device="$disk"
	refused "'unknown'" "$backup" --replace
	run -0 relevo restore "$backup" --replace hda="$disk"
}

@test "a VM of libvirt is restored to its present disk, in that disk's format" {
	present guest "$UUID" "<disk type='file'><driver name='qemu' type='qcow2'/><source file='$disk.now'/><target dev='hda'/></disk>"
	qemu-img create -q -f qcow2 "$disk.now" 2M
	virsh define "$BATS_TEST_TMPDIR/guest.xml"
	echo unknown >"$disk"
	run -0 relevo restore "$backup" --replace --stopped
	[[ $output = *1048576*2097152* ]] || fail "$output"
	qemu-img compare -F qcow2 "$backup/hda.qcow2" "$disk.now"
	[ "$(cat "$disk")" = unknown ]
	virsh dumpxml guest | grep -q "<source file='$disk.now'"
}

@test "what another VM or resource uses is not written, under none of its names" {
	local device
	ln -s "$disk" "$disk.link"
	ln "$disk" "$disk.hard"
	present db "${UUID%1}2" hda="$disk.link"
	virsh define "$BATS_TEST_TMPDIR/db.xml"
	refused "'db'" "$backup" --replace --stopped
	refused "'db'" "$backup" --replace --name=copy hda="$disk.hard"
	truncate -s 1M "$disk.device"
	device=$(losetup -f --show "$disk.device")
	offline_cluster
	qemu-img create -q -f qcow2 -F raw -b "$disk.device" "$disk.overlay"
	present clone "${UUID%1}3" "<disk type='file'><driver type='qcow2'/><source file='$disk.overlay'/><target dev='hda'/></disk>"
	clustered clone firmware_store="$disk.store"
	add_resource files Dummy state="$disk.state"
	refused "'clone'" "$backup" --name=copy hda="$device"
	refused "'clone'" "$backup" --name=copy hda="$disk.store"
	refused "'files'" "$backup" --name=copy hda="$disk.state"
	refused "'$backup/hda.qcow2'" "$backup" --name=copy --replace hda="$backup/hda.qcow2"
	virsh undefine db
	clustered elsewhere # this host has no definition of it
	refused "'elsewhere'" "$backup" --replace --stopped
	[ "$(cat "$disk")" = db ]
}

@test "while Pacemaker is stopped, its saved configuration protects the other VMs" {
	present db "${UUID%1}2" hda="$disk"
	(offline_cluster && clustered db)
	cp "$BATS_TEST_TMPDIR/cib.xml" /var/lib/pacemaker/cib
	refused "'db'" "$backup" --name=copy --replace --stopped hda="$disk"

	present guest "$UUID" hda="$disk"
	echo 'written on another node' >"$disk"
	(offline_cluster && clustered guest)
	cp "$BATS_TEST_TMPDIR/cib.xml" /var/lib/pacemaker/cib
	refused "'guest'" "$backup" --replace
	[ "$(cat "$disk")" = 'written on another node' ]
	relevo restore "$backup" --name=copy --disks="$BATS_TEST_TMPDIR" --stopped

	present guest "${UUID%1}2" hda="$disk.new" # added again
	refused "'guest' may be a cluster resource" "$backup" --replace

	rm /var/lib/pacemaker/cib/cib.xml # as on a Pacemaker Remote node
	local wants=/etc/systemd/system/multi-user.target.wants
	mkdir -p /etc/relevo $wants
	cp "$backup/guest.xml" /etc/relevo
	touch $wants/pacemaker_remote.service
	run -2 relevo restore "$backup" --replace
	rm /etc/relevo/guest.xml
	run -2 relevo restore "$backup" --replace
	rm $wants/pacemaker_remote.service
	[ "$(cat "$disk")" = 'written on another node' ]
}

@test "a disk that relevo change has added is not the one that had its path before" {
	local serial="<serial>relevo-0123456789ab</serial>"
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest
	sed -i "s,</disk>,$serial&," "$BATS_TEST_TMPDIR/guest.xml"
	echo 'never backed up' >"$disk"
	refused "hda=" "$backup" --replace
	[ "$(cat "$disk")" = 'never backed up' ]
	relevo restore "$backup" --replace hda="$disk"
}

@test "a disk without a serial number is not the one that relevo change had added at its path" {
	change_backup "</disk>" "<serial>relevo-0123456789ab</serial></disk>"
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest
	echo 'never backed up' >"$disk"
	refused "hda=" "$backup" --replace
	[ "$(cat "$disk")" = 'never backed up' ]
	relevo restore "$backup" --replace hda="$disk"
}

@test "a volume whose LVM tag names another VM is not written, although no definition has it" {
	local bin=$BATS_TEST_TMPDIR/bin
	head -c 4M /dev/zero >"$disk.device"
	mkdir -p /dev/mapper
	cp -a "$(losetup --find --show "$disk.device")" /dev/mapper/san-db
	offline_cluster
	printf '#!/bin/sh\ncase $* in *lv_dm_path,lv_tags*) echo /dev/san/db /dev/mapper/san-db relevo:vm=%s ;; esac\n' "${UUID%1}2" >"$bin/lvs"
	chmod +x "$bin/lvs"
	refused "belongs to the VM with UUID ${UUID%1}2" "$backup" --replace --stopped hda=/dev/mapper/san-db
	rm /dev/mapper/san-db
	cmp -n 4M "$disk.device" /dev/zero
}

@test "a VM is not stopped for a restore while another process has its device open" {
	local device
	head -c 4M /dev/zero >"$disk.device"
	device=$(losetup --find --show "$disk.device")
	recorded_guest
	present guest "$UUID" "<disk type='block'><source dev='$device'/><target dev='hda'/></disk>"
	sed -i 's/"Stopped"/"Started"/' "$cib"
	run -2 relevo restore "$backup" --replace hda="$device" </dev/null
	[[ $output == *--yes* ]] || fail "$output"
	# shellcheck disable=SC2094 # the test holds it open
	{ run -2 relevo restore "$backup" --replace hda="$device" </dev/null 5<&-; } 5<"$device"
	[[ $output == *'uses it'* ]] || fail "$output"
}

@test "a VM whose volume is active on another host is not stopped for a restore that would be refused" {
	recorded_guest
	sed -i 's/"Stopped"/"Started"/' "$cib"
	present guest "${UUID%1}2" "<disk type='block'><source dev='/dev/san/guest'/><target dev='hda'/></disk>"
	printf '#!/bin/sh\ncase $* in *lv_size*) cat %s ;; esac\n' "$bin/size" | install /dev/stdin "$bin/lvs"
	echo '  4194304' >"$bin/size"
	refused "the disk is not known to be empty" "$backup" --replace </dev/null
	refused --yes "$backup" --replace hda=/dev/san/guest </dev/null
	cibadmin --create --scope nodes --xml-text '<node id="2" uname="far"/>'
	cibadmin --create --scope constraints --xml-text '<rsc_location id="home" rsc="guest" node="far" score="100"/>'
	crm_simulate --xml-file "$cib" --simulate --node-up="$(uname -n)" --node-up=far --save-output "$cib" >/dev/null
	# shellcheck disable=SC2016 # the stand-ins expand their own variables
	{
		printf '#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done; ON=$2 exec sh -c "$3"\n' | install /dev/stdin "$bin/ssh"
		refused "the disk is not known to be empty" "$backup" --replace </dev/null
		printf '#!/bin/sh\ncase $ON:$* in "far:compare -q -U "*/dev/san/guest) exit 0 ;; esac\nexec /usr/bin/qemu-img "$@"\n' |
			install /dev/stdin "$bin/qemu-img" # the volume is empty where the VM runs
	}
	refused --yes "$backup" --replace </dev/null
	echo '  512' >"$bin/size"
	refused "it has 512 bytes" "$backup" --replace hda=/dev/san/guest </dev/null
	: >"$bin/size"
	refused "does not see that device or volume" "$backup" --replace hda=/dev/san/guest </dev/null
}

@test "neither the device of another VM's DRBD resource nor a backing disk is written" {
	offline_cluster
	cat >/etc/drbd.d/db.res <<-END
		resource db {
			device /dev/drbd7; disk /dev/db-backing; meta-disk internal;
			on $(uname -n) { address 127.0.0.1:7787; }
			on other { address 127.0.0.2:7787; }
		}
	END
	present db "${UUID%1}2" "<disk type='block'><source dev='/dev/drbd/by-res/db/0'/><target dev='hda'/></disk>"
	clustered db
	refused "resource 'db' uses '/dev/drbd7'" "$backup" --replace hda=/dev/drbd7
	refused "DRBD resource 'db'" "$backup" --replace hda=/dev/db-backing
}

@test "DRBD's backing disks are protected in each kind of section, and if drbdadm fails" {
	local sections own="address 127.0.0.1:7787;" peer="address 192.0.2.2:7787;"
	echo replica >"$disk"
	for sections in "on old $(uname -n) { $own } on other { $peer }" \
		"floating 192.0.2.2:7787 { disk /dev/other; } floating 127.0.0.1:7787;" \
		"floating 192.0.2.2:7787 { disk /dev/other; } floating 192.0.2.1:7787;"; do
		echo "resource db { device /dev/drbd7; disk $disk; meta-disk internal; $sections }" >/etc/drbd.d/db.res
		refused "DRBD resource 'db'" "$backup" --replace --stopped
	done
	mv /etc/drbd.d/db.res "$BATS_TEST_TMPDIR"
	offline_cluster
	add_resource mirror mirror drbd_resource=db drbdconf="$BATS_TEST_TMPDIR/db.res"
	refused "DRBD resource 'db'" "$backup" --replace --stopped
	rm "$BATS_TEST_TMPDIR/db.res"
	echo "resource typo {" >/etc/drbd.d/db.res
	refused drbdadm "$backup" --replace --stopped
	[ "$(cat "$disk")" = replica ]
	mv /etc/drbd.conf "$BATS_TEST_TMPDIR"
	run relevo restore "$backup" --replace --stopped
	mv "$BATS_TEST_TMPDIR/drbd.conf" /etc
	has_backup_data "$disk"
}

@test "a VM of the same name with another UUID is overwritten only if it is empty, or on request" {
	present guest "${UUID%1}2" hda="$disk"
	offline_cluster
	clustered guest
	refused "${UUID%1}2" "$backup" --replace
	[ "$(cat "$disk")" = guest ]
	run -0 relevo restore "$backup" --replace hda="$disk"
	has_backup_data "$disk"
	head -c 1M /dev/zero >"$disk"
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk"
}

@test "UEFI variables and TPM state go where the VM has them now, and never to another VM" {
	local old=$BATS_TEST_TMPDIR/old_VARS.fd new=$BATS_TEST_TMPDIR/new_VARS.fd tpms=/var/lib/libvirt/swtpm
	local tpm="<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"
	change_backup "</os>" "<nvram>$old</nvram></os>"
	change_backup "</devices>" "$tpm</devices>"
	echo before | tee "$backup/nvram" >"$backup/tpm2-00.permall"
	sum_backup
	echo db >"$old"
	present db "${UUID%1}3"
	sed -i "s|</os>|<nvram>$old</nvram>&|" "$BATS_TEST_TMPDIR/db.xml"
	truncate -s 4M "$disk.store"
	offline_cluster
	clustered db firmware_store="$disk.store"
	refused "'db'" "$backup" --replace --stopped
	present guest "${UUID%1}2" hda="$disk" "$tpm"
	sed -i "s|</os>|<nvram>$new</nvram>&|" "$BATS_TEST_TMPDIR/guest.xml"
	clustered guest firmware_store="$disk.store"
	refused "'$disk.store': resource 'db'" "$backup" --replace hda="$disk"
	CIB_file=$BATS_TEST_TMPDIR/cib.xml crm_resource --resource db --delete-parameter firmware_store
	refused "${UUID%1}2" "$backup" --replace hda="$disk.elsewhere"
	mkdir -p $tpms
	run -0 relevo restore "$backup" --replace hda="$disk"
	[ "$(cat "$old" "$new" "$tpms/${UUID%1}2/tpm2/tpm2-00.permall" | xargs)" = "db before before" ]
}

@test "no disk is written unless all images have a checksum and can be read" {
	local device
	head -c 1M /dev/urandom | tee "$disk.before" >"$disk.device"
	device=$(losetup -f --show "$disk.device")
	add_disk_to_backup hdb "$disk.second"
	sed -i /hdb.qcow2/d "$backup/SHA256SUMS"
	refused hdb.qcow2 "$backup" --stopped hda="$device"
	qemu-img convert -O qcow2 "$disk.before" "$backup/hdb.qcow2"
	truncate -s 512K "$backup/hdb.qcow2"
	sum_backup
	refused hdb.qcow2 "$backup" --stopped hda="$device"
	base64 "$disk.before" >"$disk.text"
	qemu-img convert -c -O qcow2 "$disk.text" "$backup/hdb.qcow2"
	dd if=/dev/zero of="$backup/hdb.qcow2" bs=64K seek=8 count=2 conv=notrunc status=none
	sum_backup
	refused hdb.qcow2 "$backup" --stopped hda="$device"
	cmp "$disk.before" "$device"
}

@test "a user's file with the name of the temporary file survives" {
	echo mine >"$disk.unfinished"
	run -0 relevo restore "$backup" --replace --stopped
	[ "$(cat "$disk".unfinished*)" = mine ]
}

@test "a backup with more drives than a restore can handle is refused" {
	change_backup "</devices>" "$(printf "<disk device='cdrom'><target dev='sd%s'/></disk>" {a..h}{a..h})</devices>"
	refused 65 "$backup" --replace --stopped
}

@test "saved memory is not resumed on the restored disks" {
	virsh define "$OCF_RESKEY_config"
	virsh start guest
	virsh managedsave guest
	relevo restore "$backup" --replace
	state=$(virsh domstate guest --reason)
	virsh destroy guest
	[[ $state = *booted* ]]
	rm /var/lib/libvirt/qemu/save/guest.save.unused

	offline_cluster
	add_resource vm domain config="$OCF_RESKEY_config" snapshot="$BATS_TEST_TMPDIR"
	echo memory >"$BATS_TEST_TMPDIR/guest.state"
	relevo restore "$backup" --replace
	[ ! -e "$BATS_TEST_TMPDIR/guest.state" ]
	[ "$(cat "$BATS_TEST_TMPDIR/guest.state.unused")" = memory ]
}

@test "a VM is not stopped or restored on a host that lacks the mount of its saved memory" {
	local point="$BATS_TEST_TMPDIR/our nfs" directory
	mkdir "$point"
	ln -s "$point" "$BATS_TEST_TMPDIR/link"
	ln -s "our nfs/saved" "$BATS_TEST_TMPDIR/dangling"
	printf '%s\n' '/dev/sda1 / ext4 defaults 0 1' '/dev/sda2 none swap sw 0 0' \
		"nas:/vms ${point/ /\\040}/ nfs defaults 0 0" "$BATS_TEST_TMPDIR/link /proc none bind 0 0" >/etc/fstab
	recorded_guest snapshot="$point"
	sed -i 's/"Stopped"/"Started"/' "$cib"
	for directory in "$point" "$point/saved" /proc/saved "$BATS_TEST_TMPDIR"/{dangling,link/saved}; do
		CIB_file=$cib crm_resource --resource guest --set-parameter snapshot --parameter-value "$directory"
		refused "of /etc/fstab is not mounted" "$backup" --replace </dev/null
	done
	mount -t tmpfs nas "$point"
	refused --yes "$backup" --replace </dev/null
	umount -l "$point"
	sed -i s/defaults/noauto/ /etc/fstab
	refused --yes "$backup" --replace </dev/null
	CIB_file=$cib crm_resource --resource guest --set-parameter snapshot --parameter-value "$point"
	echo "nas:/vms $BATS_TEST_TMPDIR/link nfs noauto,x-systemd.automount 0 0" >/etc/fstab
	refused "of /etc/fstab is not mounted" "$backup" --replace </dev/null
	echo "nas:/vms $BATS_TEST_TMPDIR/our nfs defaults 0 0" >/etc/fstab # only the beginning of the name
	refused --yes "$backup" --replace </dev/null
	: >/etc/fstab
}

@test "a restore refuses in time if the search for the mount of the saved memory hangs" {
	local hungfs
	mkdir "$BATS_TEST_TMPDIR/hung"
	echo "$BATS_TEST_TMPDIR/hung/nfs /proc none bind 0 0" >/etc/fstab
	recorded_guest snapshot=/proc/saved
	"$ROOT/build/fakes/hungfs" -f "$BATS_TEST_TMPDIR/hung" 3>&- &
	hungfs=$!
	until_true 20 grep -q "$BATS_TEST_TMPDIR/hung " /proc/self/mounts
	kill -STOP $hungfs # so that lookups hang too
	run timeout 60 relevo restore "$backup" --replace --timeout=8s
	kill -KILL $hungfs
	umount -l "$BATS_TEST_TMPDIR/hung"
	: >/etc/fstab
	[[ $status = 2 && $output == *"cannot look for the saved memory"* ]] || fail "$status: $output"
}

@test "no node may start a VM while its shared volumes are written, even after its target-role is removed" {
	local bin=$BATS_TEST_TMPDIR/bin cib=$BATS_TEST_TMPDIR/cib.xml tool
	present guest "$UUID" hda="$disk" "<disk type='block'><source dev='/dev/san/data'/><target dev='hdb'/></disk>"
	offline_cluster
	clustered guest volume_group=san
	CIB_file=$cib crm_attribute --name stonith-enabled --update false
	starts() { sed 's/"Stopped"/"Started"/' "$1" | crm_simulate --xml-pipe --run --quorum=true --node-up="$(uname -n)" | grep 'Start  *guest'; }
	printf '#!/bin/sh\ncase $1 in --quorum) echo 1 ;; *) uname -n ;; esac\n' >"$bin/crm_node"
	printf '#!/bin/sh\ncase $* in *--select*) echo san/data /dev/mapper/san-data a b ;; esac\n' >"$bin/lvs"
	printf '#!/bin/sh\ncase $* in *" -W "*) cp %s %s.then ;; esac\nexec /usr/bin/qemu-img "$@"\n' "$cib" "$cib" >"$bin/qemu-img"
	for tool in lvchange dmsetup attrd_updater; do
		echo '#!/bin/sh' >"$bin/$tool"
	done
	echo 'case $* in *"-o uuid") echo LVM-ab ;; esac' >>"$bin/dmsetup"
	chmod +x "$bin"/*
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk"
	run -1 starts "$cib.then"
	starts "$cib"
	cp "$cib.then" "$cib"
	run -2 flock "/run/relevo/plan-guest@$(uname -n).disks" relevo restore "$backup" --replace # its command still runs
	run -0 relevo restore "$backup" --replace
	starts "$cib"
	grep -v 'id="relevo-restore-guest\.1\.' "$cib.then" >"$cib" # the ban of an earlier release names no host
	run -2 relevo restore "$backup" --replace
	[[ $output == *"another restore of 'guest'"* ]] || fail "$output"
	run -1 starts "$cib"
	eval "$(relevo doctor | sed -n '/(left-restore)/,/^$/s/^  run:  //p')"
	starts "$cib"
}

# bats test_tags=night
@test "an interrupted restore of a cluster's VM is reported only if it has begun to change a disk" {
	local bin=$BATS_TEST_TMPDIR/bin device
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest
	sed s/cibadmin/crm_attribute/ "$bin/cibadmin" >"$bin/crm_attribute"
	printf '#!/bin/sh\ncase $1 in --quorum) echo 1 ;; *) uname -n ;; esac\n' >"$bin/crm_node"
	printf '#!/bin/sh\ncase $* in *" -W "*) kill -KILL $PPID; exit ;; esac\nexec /usr/bin/qemu-img "$@"\n' >"$bin/qemu-img"
	printf '#!/bin/sh\nexit 78\n' >"$bin/attrd_updater" # there is no such attribute
	chmod +x "$bin"/*
	run -137 relevo restore "$backup" --replace
	run -1 grep relevo-unfinished "$BATS_TEST_TMPDIR/cib.xml"
	truncate -s 1M "$disk.device"
	device=$(losetup -f --show "$disk.device")
	run relevo restore "$backup" --replace hda="$device"
	run -1 relevo status
	[[ $output = *"guest: relevo restore has not finished"*"relevo restore $backup hda=$device --replace"* ]] || fail "$output"
	rm "$bin/qemu-img"
	relevo restore "$backup" --replace
	has_backup_data "$disk"
	grep -q relevo-unfinished "$BATS_TEST_TMPDIR/cib.xml" # the device is still half written
	relevo restore "$backup" --replace hda="$device"
	losetup -d "$device"
	run -1 grep relevo-unfinished "$BATS_TEST_TMPDIR/cib.xml"
}

@test "status does not send the user to a host that is down for an unfinished rollback" {
	local name=relevo-unfinished-vm.guest.restore
	recorded_guest
	cibadmin --create --scope nodes --xml-text '<node id="2" uname="gone"/>'
	crm_attribute --set-name $name --name $name --update "1 time=1 host=gone directory=/root subject=guest word=rollback word=guest"
	run -1 relevo status
	[[ $output == *"relevo rollback guest"* && $output != *"on gone in /root"* ]] || fail "$output"
}

@test "a disk that Xen's kernel backend has open is refused, although no process has it" {
	local backend=/sys/bus/xen-backend/devices/vbd-12-51712 device
	head -c 4M /dev/zero >"$disk.device"
	device=$(losetup --find --show "$disk.device")
	mount -t tmpfs none /sys/bus
	mkdir -p $backend
	stat -c %t:%T "$device" >$backend/physical_device
	run relevo restore "$backup" --replace --stopped hda="$disk.device"
	umount -l /sys/bus
	[[ $status = 2 && $output = *'Xen domain 12 uses it'* ]] || fail "$output"
	cmp -n 4M "$disk.device" /dev/zero
}

@test "a resource with an xl configuration is found by the name in that file, and so are its disks" {
	printf '%s\n' "name = 'guest'" "kernel = '/boot/kernel'" "disk = ['file:$disk.now,hda,w']" >"$BATS_TEST_TMPDIR/old.cfg"
	echo other >"$disk"
	: >"$disk.now"
	offline_cluster
	add_resource legacy domain xmfile="$BATS_TEST_TMPDIR/old.cfg"
	have_quorum
	run -0 relevo restore "$backup" --replace
	[[ $output = *'--resource legacy '* ]] || fail "$output"
	has_backup_data "$disk.now"
	[ "$(<"$disk")" = other ]
}

@test "a fixed generation ID in the cluster's definition is named before the question, and keeps the VM stopped" {
	local genid='<genid>7d2f6c11-9a0b-4b7e-8c52-000000000009</genid>'
	change_backup '</name>' "</name>$genid"
	recorded_guest
	sed -i 's/"Stopped"/"Started"/' "$cib"
	run -2 relevo restore "$backup" --replace </dev/null
	[[ $output == *--yes* && $output != *'<genid>'* ]] || fail "$output"
	change_backup "$genid" ''
	sed -i "s|</name>|&$genid|" "$BATS_TEST_TMPDIR/guest.xml"
	run -2 relevo restore "$backup" --replace </dev/null
	[[ $output == *'<genid>'*--yes* ]] || fail "$output"
	relevo restore "$backup" --replace --yes --limit=10s
	has_backup_data "$disk"
	grep -q '"Stopped"' "$cib"
}

@test "no node may start a Xen VM while its file is written" {
	local bin=$BATS_TEST_TMPDIR/bin cib=$BATS_TEST_TMPDIR/cib.xml
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest hypervisor=xen:///system
	have_quorum
	printf '#!/bin/sh\ncase $* in *" -W "*) cp %s %s.then ;; esac\nexec /usr/bin/qemu-img "$@"\n' "$cib" "$cib" >"$bin/qemu-img"
	chmod +x "$bin/qemu-img"
	run -0 relevo restore "$backup" --replace
	has_backup_data "$disk"
	grep -q relevo-restore-guest "$cib.then"
	run -1 grep relevo-restore-guest "$cib"
}

@test "a VM stays banned after a failed write to its device, until that is restored" {
	local bin=$BATS_TEST_TMPDIR/bin cib=$BATS_TEST_TMPDIR/cib.xml device
	truncate -s 1M "$disk.device"
	device=$(losetup -f --show "$disk.device")
	present guest "$UUID" hda="$device"
	sed -i "s/<disk type='file'/<disk type='block'/; s/source file=/source dev=/" "$BATS_TEST_TMPDIR"/*.xml
	offline_cluster
	clustered guest hypervisor=xen:///system
	have_quorum
	printf '#!/bin/sh\ncase $* in *" -W "*) exit 1 ;; esac\nexec /usr/bin/qemu-img "$@"\n' >"$bin/qemu-img"
	chmod +x "$bin/qemu-img"
	run -1 relevo restore "$backup" --replace hda="$device"
	rm "$bin/qemu-img"
	run -1 grep relevo-restore-guest "$cib"
	relevo restore "$backup" --replace hda="$disk.elsewhere"
	grep relevo-incomplete-guest.hda "$cib"
	relevo restore "$backup" --replace hda="$device"
	run -1 grep relevo-incomplete "$cib"
}

# A stopped VM in a quorate cluster that keeps records. No other host answers.
recorded_guest() { # [PARAMETER=VALUE]...
	bin=$BATS_TEST_TMPDIR/bin cib=$BATS_TEST_TMPDIR/cib.xml
	present guest "$UUID" hda="$disk"
	offline_cluster
	clustered guest "$@"
	have_quorum
	sed s/cibadmin/crm_attribute/ "$bin/cibadmin" | install /dev/stdin "$bin/crm_attribute"
	printf '#!/bin/sh\nexit 255\n' | install /dev/stdin "$bin/ssh"
	crm_attribute --name stonith-enabled --update false
	sed -i 's/ have-quorum="[^"]*"//; s/<cib /&have-quorum="1" /' "$cib"
}

leave_ban() { # HOST
	cibadmin --create --scope constraints --xml-text "<rsc_location id='relevo-restore-guest' rsc='guest'>
		<rule id='left' score='-INFINITY' boolean-op='or'><expression id='left.all' attribute='#uname' operation='defined'/>
		<expression id='left.1' attribute='#uname' operation='eq' value='$1'/></rule></rsc_location>"
}

@test "an unfinished command's ban outlasts a restore to another place, if the VM has replicas" {
	recorded_guest mirrors=r0
	leave_ban "$(uname -n)"
	relevo restore "$backup" --replace hda="$disk.elsewhere"
	has_backup_data "$disk.elsewhere"
	grep -q relevo-restore-guest "$cib"
	[ "$(relevo doctor | sed -n '/(left-restore)/,/^$/s/^  run:  //p')" = "relevo start guest" ]
	cibadmin --delete --xml-text '<nvpair id="guest-mirrors"/>'
	relevo restore "$backup" --replace hda="$disk.other"
	run -1 grep relevo-restore-guest "$cib"
}

@test "a restore is unfinished while its ban cannot be deleted, and start knows that the disks are complete" {
	recorded_guest
	printf '#!/bin/sh\ncase $* in *" -W "*) touch %s ;; esac\nexec /usr/bin/qemu-img "$@"\n' "$disk.copied" | install /dev/stdin "$bin/qemu-img"
	sed -i "1a case \$* in *--delete-all*relevo-restore-*) [ ! -e $disk.copied ] || exit 1 ;; esac" "$bin/cibadmin"
	run -1 relevo restore "$backup" --replace
	has_backup_data "$disk"
	grep -q relevo-unfinished "$cib"
	rm "$disk.copied"
	run relevo start guest --limit=1s # no agent runs here
	[[ $output != *incomplete* ]] || fail "$output"
	run -1 grep relevo-restore-guest "$cib"
}

@test "start finds the primary replica of an unfinished command on another host than that of the ban" {
	recorded_guest mirrors=r0
	cibadmin --create --scope nodes --xml-text '<node id="2" uname="gone"/>'
	leave_ban gone
	printf '#!/bin/sh\necho Primary/Unknown\n' | install /dev/stdin "$bin/drbdadm"
	run -2 relevo start guest
	[[ $output == *"'r0'"*"$(uname -n)"*"drbdadm secondary r0"* ]] || fail "$output"
	grep -q relevo-restore-guest "$cib"
}

@test "a restore leaves the record of an unfinished restore alone while that runs on another host" {
	local name=relevo-unfinished-vm.guest.restore
	recorded_guest
	crm_attribute --set-name $name --name $name --update "1 time=1 host=other directory=/ subject=guest word=restore note=marks"
	printf '#!/bin/sh\necho " value=\\"1 $(date +%%s) 1\\""\n' >"$bin/attrd_updater"
	refused other "$backup" --replace
	[ "$(<"$disk")" = guest ]
	grep -q host=other "$cib"
	have_quorum # the lease has ended
	relevo restore "$backup" --replace
	run -1 grep relevo-unfinished "$cib"
}

@test "without a terminal, a removed VM with an image file is restored outside the cluster" {
	offline_cluster
	echo '{"version": 1, "clustered": true}' >"$backup/backup.json"
	sum_backup
	rm "$disk"
	run -0 relevo restore "$backup" --stopped </dev/null
	[[ $output == *"is restored outside the cluster"* ]] || fail "$output"
	has_backup_data "$disk"
}

@test "a disk that an xl file gives to another guest is not overwritten" {
	mkdir -p /etc/xen/auto "$BATS_TEST_TMPDIR/auto"
	echo precious >"$disk"
	echo "name='db'; disk=['$disk,raw,hda,w']" >"$BATS_TEST_TMPDIR/auto/db"
	echo "XENDOMAINS_AUTO=$BATS_TEST_TMPDIR/auto" >/etc/default/xendomains
	refused "the guest in '$BATS_TEST_TMPDIR/auto/db' uses" "$backup" --replace --stopped
	rm /etc/default/xendomains
	echo "name='db'; disk=['$disk,raw,hda,w']" >/etc/xen/auto/db
	refused "the guest in '/etc/xen/auto/db' uses" "$backup" --replace --stopped
	sed -i s/db/guest/ /etc/xen/auto/db
	sed "s/^/uuid='7d2f6c11-9a0b-4b7e-8c52-000000000002'; /" /etc/xen/auto/db >/etc/xen/namesake
	refused "the guest in '/etc/xen/namesake' uses" "$backup" --replace --stopped
	mv "$OCF_RESKEY_config" /etc/xen/namesake
	run relevo restore "$backup" --replace --stopped
	rm -r /etc/xen/auto /etc/xen/namesake
	[ "$status" = 0 ] || fail "$output"
	has_backup_data "$disk"
}
