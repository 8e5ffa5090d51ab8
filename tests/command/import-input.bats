#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# import-input: relevo add with several disks, UEFI and a TPM, --import, and relevo console (offline-hosts.bash).
load ../support/offline-hosts.bash
load ../support/ova.bash

HELPER=/usr/libexec/relevo/firmware
UUID=5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01
TPM="<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>"
NVRAM=/var/lib/libvirt/qemu/nvram

# Two disks that have data at their ends, and holes before it.
make_disks() {
	for number in 1 2; do
		truncate -s 8M disk$number.raw
		echo "data of disk $number" | dd of=disk$number.raw bs=1M seek=7 conv=notrunc status=none
		to_vmdk disk$number.raw shop-disk$number.vmdk
	done
}

definition() {
	input ^relevo_write_private
}

copies_both_disks() { # NAME
	rm -f shared/*
	run_steps 'qemu-img'
	qemu-img compare -q disk1.raw "shared/$1.qcow2"
	qemu-img compare -q disk2.raw "shared/$1-disk2.qcow2"
	(($(wc -c <"shared/$1-disk2.qcow2") < 1 << 20))
	rm shared/*
}

drive() { # FILE TARGET [FORMAT]
	echo "<disk type='file' device='disk'><driver name='qemu' type='${3-raw}'/><source file='$1'/><target dev='$2' bus='virtio'/></disk>"
}

uefi_domain() { # NAME DEVICES NVRAM
	MACHINE=q35 domain "$1" "$2" "<uuid>$UUID</uuid><features><acpi/></features>" |
		sed "s|</os>|<loader readonly='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE_4M.fd</loader><nvram>$3</nvram>&|"
}

refused_console() { # WORDS ARGUMENT...
	run -2 relevo console "${@:2}" </dev/null
	has "$output" "$1"
}

# bats test_tags=night
@test "each disk and the firmware store get a DRBD resource, a minor and a port of their own" {
	make_disks
	plan add db --image=disk1.raw,shop-disk2.vmdk --uefi --tpm --size=1G
	has "$(input ^cibadmin)" 'value="db db-disk2 db-firmware"' 'name="firmware_store" value="/dev/drbd3"' \
		'first="db-disk2-mirrors" then="db"' 'rsc="db" with-rsc="db-firmware-mirrors"'
	has "$(definition)" 'firmware="efi"' 'enabled="no" name="secure-boot"' '<tpm model="tpm-crb">' '"/dev/drbd1"' '"/dev/drbd2"' '"vdb"'
	has "$(cat plan)" '--size 1G --name db ' '--size 8M --name db-disk2 ' '--size 4M --name db-firmware ' 192.0.2.1:778{1,2,3}
	has "$(cat said)" 'nobody can log in'
	cp disk1.raw a,b.raw
	plan add db --image=a,b.raw
	lacks "$(cat plan)" disk2 firmware
}

@test "the disks must fit together, and not be too many" {
	make_disks
	stand_in vgs 'echo "vg|$(uname -n)|67108864|4194304"'
	plan add db --image=disk1.raw
	refused "lacks 24 MiB" add db --image=disk1.raw,disk2.raw
	refused "cannot read the image 'disk3.raw'" add db --image=disk1.raw,disk3.raw
	refused "more than 16 disks" add db --image="$(printf 'disk1.raw,%.0s' {1..17})"
}

# bats test_tags=night
@test "Windows 11 gets Secure Boot, a TPM and a CD with drivers from the real virt-install" {
	rm bin/virt-install
	touch windows.iso virtio-win.iso
	plan add pc --iso="$WORK/windows.iso" --cdrom="$WORK/virtio-win.iso" --size=64G --system=win11
	has "$(definition)" 'enabled="yes" name="enrolled-keys"' '<smm state="on"/>' windows.iso virtio-win.iso '"sdd"'
	[ "$(definition | grep -c '<tpm')" = 1 ]
	has "$(input ^cibadmin)" firmware_store
	stand_in virsh 'case $(uname -n):$* in kvm-02:*domcap*) /usr/bin/virsh "$@" | grep -v ">efi<" ;; *) exec /usr/bin/virsh "$@" ;; esac'
	refused "install the package ovmf" add pc --iso="$WORK/windows.iso" --size=64G --system=win11
}

# bats test_tags=night
@test "an OVA gives its memory, CPUs, firmware, MAC addresses and disks, and is not changed" {
	make_disks
	nics="$(ovf_item 10 ResourceSubType=VmxNet3 Address=00:50:56:AB:CD:01)$(ovf_item 10 ResourceSubType=E1000)"
	for format in ustar gnu pax; do
		FORMAT=$format MEMORY=256 VCPUS=3 pack_ova "Shop, $format: 1.ova" "$nics$OVF_UEFI" shop-disk{1,2}.vmdk
		before=$(cksum ./*.ova)
		plan add shop --import="Shop, $format: 1.ova" --folder="$WORK/shared"
		copies_both_disks shop
		[ "$(cksum ./*.ova)" = "$before" ]
	done
	has "$(definition)" 'firmware="efi"' '>3</vcpu>' 00:50:56:ab:cd:01 '"e1000"' '"sda" bus="sata"' '"sdb" bus="sata"'
	[ "$(definition | grep -c '<mac ')" = 2 ]
	has "$(input ^cibadmin)" "$WORK/shared/shop-firmware.raw"
	run -2 relevo add shop --import=shop.ovf </dev/null
	has "$output" '256 MiB of memory, 3 CPUs'
}

# bats test_tags=night
@test "an unpacked package works too: in UTF-16, with a compressed disk, an empty disk and deployment options" {
	make_disks
	mv shop-disk1.vmdk 'Büro disk.vmdk'
	gzip shop-disk2.vmdk
	large=$(ovf_item 4 VirtualQuantity=9999 AllocationUnits=GigaBytes | sed 's/<Item/& ovf:configuration="large huge"/')
	ovf_descriptor "$large$(ovf_item 17 HostResource=/disk/empty)" 'Büro disk.vmdk' shop-disk2.vmdk.gz |
		sed "s|ovf:id='file2'|& ovf:compression='gzip'|; s/UTF-8/UTF-16/; s/\$/\r/
			s|</DiskSection>|<Disk ovf:diskId='empty' ovf:capacity='16777216'/>&<DeploymentOptionSection><Configuration ovf:id='large'/><Configuration ovf:id='small' ovf:default='true'/></DeploymentOptionSection>|" |
		iconv -f UTF-8 -t UTF-16 >shop.ovf
	refused gunzip add shop --import=shop.ovf
	gunzip shop-disk2.vmdk.gz
	plan add shop --import=shop.ovf --folder="$WORK/shared"
	has "$(cat plan)" 'shop-disk3.qcow2 16777216'
	copies_both_disks shop
}

@test "a package cannot make root read another file" {
	make_disks
	echo secret >host.key
	truncate -s 1M host.key
	qemu-img create -q -f vmdk -o subformat=monolithicFlat flat.vmdk 1M
	sed -i "s|flat-flat.vmdk|$WORK/host.key|" flat.vmdk
	qemu-img create -q -f qcow2 -b "$WORK/host.key" -F raw backed.qcow2
	qemu-img create -q -f qcow2 -o data_file="$WORK/data" external.qcow2 1M
	qemu-img create -q -f vmdk -b "$WORK/shop-disk1.vmdk" -F vmdk child.vmdk
	ln -s "$WORK/host.key" link.vmdk
	for row in 'flat.vmdk:refers to other files' 'backed.qcow2:refers to other files' 'external.qcow2:refers to other files' \
		'child.vmdk:based on another file' 'link.vmdk:is a link' "$WORK/host.key:not in the package itself"; do
		pack_ova bad.ova "" "${row%%:*}" 2>/dev/null
		refused "${row#*:}" add shop --import=bad.ova
	done
	ovf_descriptor "" link.vmdk >shop.ovf
	refused "not a regular file" add shop --import=shop.ovf
}

# bats test_tags=night
@test "what is not a complete package is refused with its cause" {
	make_disks
	pack_ova shop.ova "" shop-disk{1,2}.vmdk
	head -c -20000 shop.ova >cut.ova
	refused "download it again" add shop --import=cut.ova
	tar -cf lacking.ova shop.ovf shop-disk1.vmdk
	refused "cannot read 'shop-disk2.vmdk'" add shop --import=lacking.ova
	gzip -k shop.ova
	refused "unpack a compressed file first" add shop --import=shop.ova.gz
	refused "--image takes a disk" add shop --import=shop-disk1.vmdk
	refused "--import takes an OVA" add shop --image=shop.ova
	refused "not a regular file" add shop --import=shared
	head -n 5 shop.ovf >cut.ovf
	refused "not well-formed" add shop --import=cut.ovf
	pack_ova gpu.ova "$(ovf_item 1 ResourceSubType=vmware.pcipassthrough)" shop-disk1.vmdk
	refused "PCI device of its host" add shop --import=gpu.ova
}

# bats test_tags=night
@test "a disk in another format is copied whole, or refused if it is truncated, unknown or only a difference" {
	make_disks
	yes | dd of=disk1.raw bs=1M count=3 iflag=fullblock conv=notrunc status=none
	for row in vdi qcow2 vmdk vpc:force_size=on; do
		options=${row#*:}
		qemu-img convert -O "${row%:*}" -o "$([ "$options" = "$row" ] && echo size=8M || echo "$options")" disk1.raw first.img
		pack_ova shop.ova "" first.img shop-disk2.vmdk
		plan add shop --import=shop.ova --folder="$WORK/shared"
		copies_both_disks shop
		cp first.img whole.img
		truncate -s 2M first.img
		pack_ova shop.ova "" first.img shop-disk2.vmdk
		refused "'first.img'" add shop --import=shop.ova
	done
	printf '\4' | dd of=whole.img bs=1 seek=63 conv=notrunc status=none
	pack_ova shop.ova "" whole.img
	refused "refers to other files" add shop --import=shop.ova
	xz disk1.raw
	pack_ova shop.ova "" disk1.raw.xz
	refused "unknown format" add shop --import=shop.ova
}

# bats test_tags=night
@test "the output of virt-v2v gets a fixed machine type, no Secure Boot, and no variables of another VM" {
	make_disks
	mkdir -p $NVRAM
	echo other >$NVRAM/old_VARS.fd
	MACHINE=q35 domain old "$(drive disk1.raw vda)" | sed "s/<os>/<os firmware='efi'>/" >old.xml
	plan add shop --import=old.xml
	has "$(definition)" 'machine="pc-q35-' 'enabled="no" name="secure-boot"' '<uuid>'
	lacks "$(cat plan)" old_VARS
	domain old "$(drive disk1.raw vda)" >old.xml
	plan add shop --import=old.xml
	has "$(definition)" 'machine="pc-i440fx-'
}

@test "a VM whose UEFI variables are in a varstore is refused" {
	make_disks
	MACHINE=q35 domain old "$(drive disk1.raw vda)" |
		sed "s|</os>|<loader type='rom'>/usr/share/ovmf/OVMF.fd</loader><varstore path='/srv/old.json'/>&|" >old.xml
	refused "<varstore>" add shop --import=old.xml
}

# bats test_tags=night
@test "a libvirt definition is imported with its disks and variables, also from another directory and a second time" {
	make_disks
	mkdir moved
	cp disk1.raw moved/old-sda
	qemu-img convert -O qcow2 disk2.raw moved/old-sdb
	mkdir moved/old_VARS.fd
	uefi_domain old "$(drive /var/tmp/v2v/old-sda vda)$(drive /var/tmp/v2v/old-sdb vdb qcow2)$TPM
		<interface type='bridge'><source bridge='VM Network'/><mac address='00:50:56:ab:cd:02'/></interface>" /srv/old_VARS.fd >moved/old.xml
	refused "Is a directory" add shop --import=moved/old.xml --bridge=br0
	rmdir moved/old_VARS.fd
	echo variables >moved/old_VARS.fd
	refused "--bridge=NAME" add shop --import=moved/old.xml
	plan add shop --import=moved/old.xml --bridge=br0 --folder="$WORK/shared"
	has "$(definition)" '<name>shop</name>' $UUID 00:50:56:ab:cd:02 "$NVRAM/shop_VARS.fd"
	has "$(cat said)" "it gets a new TPM"
	copies_both_disks shop
	run_steps 'relevo_(create_firmware|save_firmware)'
	[ "$($HELPER get shared/shop-firmware.raw nvram)" = variables ]
	refused "keeps its UEFI variables" add shop --import=moved/old.xml --bridge=br0 --secure-boot
	apply_plan shop
	plan add twin --import=moved/old.xml --bridge=br0 --folder="$WORK/shared"
	lacks "$(definition)" $UUID 00:50:56:ab:cd:02
	qemu-img snapshot -c monday moved/old-sdb
	refused "qemu-img snapshot -d monday moved/old-sdb" add third --import=moved/old.xml
	domain old "$(drive disk1.raw vda)<hostdev mode='subsystem' type='usb'/>" >usb.xml
	refused "a device of its host" add third --import=usb.xml
}

@test "a TPM state is not guessed among two files, but a restore takes that of its backup" {
	local stale=/var/lib/libvirt/swtpm/$UUID/tpm2 workspace=/var/lib/relevo-restore/shop
	truncate -s 8M old.raw
	mkdir -p "$stale" $workspace
	uefi_domain shop "$(drive "$WORK/old.raw" vda)$TPM" /absent/shop_VARS.fd | tee $workspace/guest.xml >old.xml
	echo keys | tee tpm2-00.permall >$workspace/tpm2-00.permall
	echo stale >"$stale/tpm2-00.permall"
	refused "'$stale/tpm2-00.permall' and" add shop --import=old.xml --folder="$WORK/shared"
	plan add shop --import=$workspace/guest.xml --folder="$WORK/shared"
	has "$(cat said)" $workspace/tpm2-00.permall
	lacks "$(cat plan)" "$stale"
	rm -r "$stale" $workspace
	plan add shop --import=old.xml --folder="$WORK/shared"
	has "$(cat said)" "'./tpm2-00.permall'"
}

@test "--adopt takes two disks, the variables and the TPM; remove spares them while the original exists" {
	make_disks
	mkdir -p $NVRAM /var/lib/libvirt/swtpm/$UUID/tpm2
	echo variables >$NVRAM/db_VARS.fd
	echo keys >/var/lib/libvirt/swtpm/$UUID/tpm2/tpm2-00.permall
	uefi_domain db "$(drive "$WORK/disk1.raw" vda)$(drive "$WORK/disk2.raw" vdb)$TPM" $NVRAM/db_VARS.fd | virsh -q define /dev/stdin
	hide_domains
	stand_in cat 'case $* in *.permall) echo "cat: $2: Permission denied" >&2; exit 1 ;; esac; exec /bin/cat "$@"'
	refused "cannot read the TPM state in" add db --adopt --folder="$WORK/shared"
	stand_in cat 'exec /bin/cat "$@"'
	plan add db --adopt --folder="$WORK/shared"
	copies_both_disks db
	run_steps 'relevo_(create_firmware|save_firmware)'
	[ "$($HELPER get shared/db-firmware.raw nvram) $($HELPER get shared/db-firmware.raw tpm2-00.permall)" = "variables keys" ]
	cp plan adoption
	definition >/etc/relevo/db.xml
	plan remove db
	has "$(cat plan)" db-firmware.raw
	lacks "$(cat plan)" db_VARS swtpm
	mv adoption plan
	run_steps ^relevo_undefine
	[[ -z $(virsh list --all --name) && -e $NVRAM/db_VARS.fd ]]
}

@test "only outside a restore does the plan say that the VM stays stopped" {
	local workspace=/var/lib/relevo-restore/shop
	truncate -s 8M old.raw
	mkdir -p $workspace
	domain shop "$(drive "$WORK/old.raw" vda)" | tee $workspace/guest.xml >old.xml
	run -2 relevo add shop --import=old.xml --no-start --folder="$WORK/shared" </dev/null
	has "$output" 'not be started' --yes
	run -2 relevo add shop --import=$workspace/guest.xml --no-start --folder="$WORK/shared" </dev/null
	rm -r $workspace
	has "$output" --yes
	lacks "$output" 'not be started'
}

@test "doctor reports several disks on asynchronous replication" {
	make_disks
	plan add db --image=disk1.raw,disk2.raw
	apply_plan db
	sed -n '/^resource db /,/^}/p' plan | sed 's/@SECRET@/secret/' >/etc/drbd.d/first.res
	for row in C:0 A:2; do
		sed -i "s/protocol .;/protocol ${row%:*};/" /etc/drbd.d/*.res
		run relevo doctor --json
		[ "$(grep -o 'replicates asynchronously' <<<"$output" | wc -l)" = "${row#*:}" ]
	done
}

@test "relevo console connects on the VM's host, by libvirt's name for it" {
	write_cib "$(guest_entries web m1 r1)"
	domain shop "" "<uuid>$UUID</uuid>" >/etc/relevo/web.xml
	refused_console "does not run" web
	refused_console "has no guest 'mail'" mail
	stand_in crm_mon "CIB_file=$WORK/cib.xml /usr/sbin/crm_mon \"\$@\" |
		sed '/<resource id=\"web\"/s|Stopped\(.*\)active=\"false\"\(.*\)/>|Started\1active=\"true\"\2><node name=\"kvm-02\" id=\"2\"/></resource>|'"
	stand_in virsh "case \$* in *dumpxml*) cat $WORK/running.xml ;; *) echo \"\$(uname -n): \$*\" ;; esac"
	domain shop "<console type='pty'/><graphics type='vnc'/>" >running.xml
	refused_console "not a terminal" web
	run -0 script -qec 'relevo console web' /dev/null
	has "$output" "kvm-02: -c qemu:///system console --domain $UUID"
	DISPLAY= run -0 --separate-stderr relevo console web --screen
	[ "$output" = "virt-viewer --connect qemu+ssh://root@kvm-02/system $UUID" ]
	stand_in virt-viewer 'echo "viewer: $*"'
	DISPLAY=:0 run -0 relevo console web --screen
	has "$output" "viewer: --connect qemu+ssh://root@kvm-02/system"
	domain shop "" >running.xml
	refused_console "has no screen" web --screen
}
