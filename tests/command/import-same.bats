#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# import-same: an imported VM has the devices and the order that it had, and nothing of its old host.
load ../support/offline-hosts.bash
load ../support/ova.bash

definition() {
	input ^relevo_write_private
}

# The values of an attribute in the planned definition, in their order.
values() { # XPATH
	definition | xmllint --xpath "$1" - 2>/dev/null | sed 's/^[^"]*"//; s/"$//' | xargs
}

make_disks() { # NAME...: each has another size, by which the plan shows its place
	local name size=8
	for name; do
		truncate -s $((size++))M "$name.raw"
	done
}

disk_item() { # NUMBER OF THE FILE, AND MORE ELEMENTS
	ovf_item 17 "HostResource=ovf:/disk/vmdisk$1" "InstanceID=1$1" "${@:2}"
}

# Writes shop.ovf with this hardware in place of the disks of ovf_descriptor.
describe() { # HARDWARE SECTIONS FILE...
	ovf_descriptor '<!-- more -->' "${@:3}" | tr -d '\n' | sed -E 's#<Item><rasd:ResourceType>17.*<!-- more -->#@HARDWARE@#' >shop.ovf
	local text
	text=$(<shop.ovf)
	text=${text/@HARDWARE@/"$1"}
	echo "${text/<\/VirtualSystem>/"$2</VirtualSystem>"}" >shop.ovf
}

import() { # OPTION...
	plan add shop --import=shop.ovf --folder="$WORK/shared" "$@"
}

copied() { # the sources of the plan's copies, in their order
	grep '^[^#]*qemu-img convert' plan | grep -o '[a-z]*\.raw' | xargs
}

card() { # NETWORK ELEMENT...
	ovf_item 10 "Connection=$1" "${@:2}"
}

# Writes old.xml.
old_vm() { # DEVICES [MORE]
	truncate -s 8M old.raw
	domain old "<disk type='file'><source file='$WORK/old.raw'/><target dev='vda' bus='virtio'/></disk>$1" "${2-}" >old.xml
}

import_old() { # OPTION...
	plan add shop --import=old.xml --folder="$WORK/shared" "$@"
}

refuses_old() { # WORDS OPTION...
	refused "$1" add shop --import=old.xml --folder="$WORK/shared" "${@:2}"
}

add_bridge() {
	[ -e /sys/class/net/br1 ] || ip link add br1 up type bridge
}

@test "disks and cards are in the order of their addresses, and the VM boots as its package says" {
	make_disks data logs system
	hardware="$(ovf_item 6 InstanceID=3 Address=1)$(ovf_item 6 InstanceID=4 Address=0)
		$(disk_item 1 Parent=3 AddressOnParent=0)$(disk_item 2 Parent=4 AddressOnParent=10)$(disk_item 3 Parent=4 AddressOnParent=2)
		$(card lan InstanceID=21 AddressOnParent=8 Address=00:50:56:00:00:02)$(card lan AddressOnParent=7 Address=00:50:56:00:00:01)"
	describe "$hardware" "" data.raw logs.raw system.raw
	import
	[ "$(copied)/$(values //disk/boot/@order)" = "system.raw logs.raw data.raw/1 2 3" ]
	[ "$(values //mac/@address)" = "00:50:56:00:00:01 00:50:56:00:00:02" ]
	describe "$hardware" "<vmw:BootOrderSection vmw:instanceId='21' vmw:type='net'/><vmw:BootOrderSection vmw:instanceId='11' vmw:type='disk'/>" \
		data.raw logs.raw system.raw
	import
	[ "$(values //disk/boot/@order)/$(values '//interface[2]/boot/@order')" = "3 4 2/1" ]
	describe "$hardware<vmw:ExtraConfig vmw:key='bios.hddOrder' vmw:value='scsi0:10'/>" "" data.raw logs.raw system.raw
	import
	[ "$(values //disk/boot/@order)" = "2 1 3" ]
}

@test "the networks of a package stay separate, unless --bridge joins them" {
	add_bridge
	make_disks system
	describe "$(disk_item 1)$(card 'WAN, 1:a')$(card LAN)$(card LAN AutomaticAllocation=false)" "" system.raw
	import
	[ "$(values '//interface[not(link)]/source/@bridge')" = br0 ]
	has "$(cat said)" "card 2 in 'LAN' is unplugged, because that network has no bridge" "card 3 in 'LAN' is unplugged, as it is"
	import --bridge='LAN:br0,WAN, 1:a:br1'
	[ "$(values '//interface[not(link)]/source/@bridge')" = "br1 br0" ]
	import
	apply_plan shop
	plan add twin --like=shop --image=system.raw --folder="$WORK/shared"
	[ "$(values '//interface[not(link)]/source/@bridge')" = br0 ]
	write_cib
	rm /etc/relevo/shop.xml
	import --bridge=br1
	has "$(cat said)" "its networks 'WAN, 1:a', 'LAN' become one on 'br1'"
	refused "names no network of the VM (it has 'WAN, 1:a', 'LAN')" add shop --import=shop.ovf --bridge=DMZ:br1
	refused "there is no bridge 'br7'" add shop --import=shop.ovf --bridge=br0,LAN:br7
}

@test "VirtualBox's networks are told apart by their names" {
	make_disks system
	describe "$(disk_item 1)$(card Null)$(card Internal)$(card Internal)" "<Machine><Hardware><Network><Adapter enabled='true'/>
		<Adapter enabled='true'><DisabledModes><InternalNetwork name='old'/></DisabledModes><InternalNetwork name='dmz'/></Adapter>
		<Adapter enabled='true'><InternalNetwork name='lan'/></Adapter></Network></Hardware></Machine>" system.raw
	import
	has "$(cat said)" "card 1 in 'Null' is unplugged" "card 2 in 'dmz' is connected" "card 3 in 'lan' is unplugged"
}

@test "a packaged CD is copied to the hosts, and boots after the empty disk" {
	make_disks empty
	head -c 300001 /dev/urandom >setup.iso
	describe "$(disk_item 1)$(ovf_item 15 HostResource=ovf:/file/file2)$(ovf_item 15)$(ovf_item 14)" "" empty.raw setup.iso
	tar -cf shop.ova shop.ovf empty.raw setup.iso
	plan add shop --import=shop.ova
	copy=$(values '//disk[@device="cdrom"][boot/@order=2]/source/@file')
	run_steps '^relevo_copy_part.* kvm-02$'
	cmp setup.iso "$copy"
	has "$(cat said)" "its CD 'setup.iso' is copied" "not carried over: an empty CD drive, a floppy drive"
	rm "$copy"
	truncate -s 8400K shop.ova
	run ! run_steps '^relevo_copy_part'
	[ ! -e "$copy" ]
	tar -cf shop.ova shop.ovf empty.raw
	plan add shop --import=shop.ova
	has "$(cat said)" "its CD 'setup.iso' is not carried over"
	describe "$(disk_item 1)$(ovf_item 15 HostResource=ovf:/file/file2 AutomaticAllocation=false)" "" empty.raw setup.iso
	import
	has "$(cat said)" "not carried over: setup.iso"
	lacks "$(definition)" cdrom
}

@test "a vApp with one VM is read, with a capacity from its properties, which are named" {
	make_disks system
	describe "$(disk_item 1)$(ovf_item 19 InstanceID=more)" \
		"<ProductSection><Property ovf:key='password'/><Property ovf:key='size' ovf:value='16777216'/></ProductSection>" system.raw
	# shellcheck disable=SC2016 # a property of OVF
	sed -i 's|</DiskSection>|<Disk ovf:diskId="more" ovf:capacity="${size}"/>&<VirtualSystemCollection>|
		s|</Envelope>|</VirtualSystemCollection>&|' shop.ovf
	import --no-start
	has "$(cat plan said)" 'shop-disk2.qcow2 16777216' 'not carried over: password, size'
	has "$(input ^cibadmin)" 'name="target-role" value="Stopped"'
	lacks "$(cat plan)" relevo_check_started
	sed -i 's|</VirtualSystemCollection>|<VirtualSystem/>&|' shop.ovf
	refused "several VMs" add shop --import=shop.ovf
}

@test "a generated definition has one socket, or those of its package; Windows XP gets IDE" {
	make_disks system
	plan add pc --image=system.raw --system=win10 --vcpus=8
	[ "$(values '//topology/@*')" = "1 8 1" ]
	VCPUS=6 OS=winXPProGuest describe "$(disk_item 1)$(card lan)" "" system.raw
	sed -i 's|</Item>|<vmw:CoresPerSocket>3</vmw:CoresPerSocket>&|' shop.ovf
	import
	[ "$(values '//topology/@*') $(values //interface/model/@type) $(values //disk/target/@bus)" = "2 3 1 rtl8139 ide" ]
	has "$(definition)" 'machine="pc-i440fx-'
	import --vcpus=4
	[ "$(values '//topology/@*')" = "1 4 1" ]
}

@test "ports, addresses, labels and a machine type of the old host are changed, and libvirt starts the result" {
	MACHINE=pc-q35-rhel8.6.0 old_vm "<graphics type='vnc' port='5901' autoport='no' listen='198.51.100.7'><listen type='address' address='198.51.100.7'/></graphics>
		<serial type='tcp'><source mode='bind' host='198.51.100.7' service='4555'/></serial>" "<seclabel type='dynamic' model='selinux'/>"
	import_old
	lacks "$(definition)" 5901 198.51.100.7 selinux rhel
	has "$(cat said)" 'free port in place of 5901' 'listens on 127.0.0.1' 'does not have pc-q35-rhel8.6.0' '<seclabel> of selinux'
	apply_plan shop
	run_steps qemu-img
	/usr/bin/virsh create --paused /etc/relevo/shop.xml
	/usr/bin/virsh destroy shop
	refused "has the port 4555, like another VM" add twin --import=old.xml --folder="$WORK/shared"
}

@test "what a host lacks of an imported definition is refused before the copy" {
	while IFS='|' read -r words devices more; do
		old_vm "$devices" "$more"
		refuses_old "$words" </dev/null
	done <<-END
		no network filter 'old-site'|<interface type='bridge'><source bridge='br0'/><filterref filter='old-site'/></interface>
		not a bridge of Open vSwitch|<interface type='bridge'><source bridge='br0'/><virtualport type='openvswitch'/></interface>
		there is no '/srv/old', which its <serial> needs|<serial type='file'><source path='/srv/old/console.log'/></serial>
		no security driver 'selinux'||<seclabel type='static' model='selinux'><label>a</label></seclabel>
		names CPU 4000||<cputune><vcpupin vcpu='0' cpuset='0-4000,^4001'/></cputune>
	END
}

@test "the networks of a definition are mapped by their names and VLANs" {
	add_bridge
	old_vm "$(for tag in 42 43; do
		echo "<interface type='bridge'><source bridge='ovs0'/><virtualport type='openvswitch'/><vlan><tag id='$tag'/></vlan></interface>"
	done)"
	import_old --bridge=ovs0.43:br0,ovs0.42:br1
	[ "$(values //source/@bridge)" = "br1 br0" ]
	lacks "$(definition)" vlan virtualport
	has "$(cat said)" "the VLAN tag of 'ovs0.42' is dropped"
	# shellcheck disable=SC2016 # for the stand-in's shell
	stand_in virsh 'case $* in *version) echo "Using library: libvirt $(cat '"$WORK"'/version)" ;; *) exec /usr/bin/virsh "$@" ;; esac'
	echo 9.0.0 >version
	refuses_old "cannot set a VLAN tag on the Linux bridge 'br0'" --bridge=br0
	echo 11.3.0 >version
	import_old --bridge=br0
	[ "$(values //vlan/tag/@id)" = "42 43" ]
}

@test "Secure Boot stays on if the definition asks for enrolled keys, whatever its template is called" {
	MACHINE=q35 old_vm "" "<features><acpi/></features>"
	sed -i "s|<os>|<os firmware='efi'>|; s|</os>|<firmware><feature enabled='yes' name='enrolled-keys'/><feature enabled='yes' name='secure-boot'/></firmware>\\
		<loader readonly='yes' secure='yes' type='pflash'>/usr/share/edk2/x64/OVMF_CODE.secboot.4m.fd</loader>\\
		<nvram template='/usr/share/edk2/x64/OVMF_VARS.4m.fd'/>&|" old.xml
	import_old
	has "$(definition)" 'enabled="yes" name="enrolled-keys"' 'enabled="yes" name="secure-boot"'
}

@test "a firmware file of one distribution is replaced, unless the VM has variables for it" {
	MACHINE=q35 old_vm "" "<features><acpi/></features>"
	sed -i "s|</os>|<loader readonly='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE.fd</loader><nvram template='/usr/share/OVMF/OVMF_VARS.fd'/>&|" old.xml
	import_old
	has "$(definition)" 'firmware="efi"' 'enabled="no" name="secure-boot"'
	lacks "$(definition)" OVMF
	echo variables >old_VARS.fd
	if [ ! -e /usr/share/OVMF/OVMF_CODE.fd ]; then # from Debian 13 on, the administrator has to bring it along
		cp -aL /usr/share/OVMF ovmf
		cp ovmf/OVMF_CODE_4M.fd ovmf/OVMF_CODE.fd
		cp ovmf/OVMF_VARS_4M.fd ovmf/OVMF_VARS.fd
		mount --bind ovmf /usr/share/OVMF
	fi
	sed -i "s|VARS.fd'/>|VARS.fd'>$WORK/old_VARS.fd</nvram>|" old.xml
	import_old
	has "$(definition)" OVMF_CODE.fd
	has "$(cat said)" "which Debian 13 does not have"
	! mountpoint -q /usr/share/OVMF || umount -l /usr/share/OVMF
}

@test "a key of any type that is cut off is refused, also beside a whole one" {
	for type in ecdsa ed25519 rsa; do
		case $type in
		rsa) ssh-keygen -q -t rsa -b 1536 -N '' -f rsa ;; # the default size takes up to a second
		*) ssh-keygen -q -t $type -N '' -f $type ;;
		esac
		read -r name key _ <$type.pub
		for length in 4 20 $((${#key} - 4)); do
			echo "$name ${key:0:length}" | cat ecdsa.pub - >cut.pub
			refused "line 2 of 'cut.pub' is not a complete" add db --image=system.qcow2 --key=cut.pub
		done
	done
	cat ecdsa.pub ed25519.pub rsa.pub >whole.pub
	plan add db --image=system.qcow2 --key=whole.pub
}

@test "a disk is not guessed among two files of its name, and no file becomes two disks" {
	old_vm "<disk type='file'><source file='/absent/old.raw'/><target dev='vdb' bus='virtio'/></disk>"
	refuses_old 'two disks'
	mkdir other
	cp old.raw other
	old_vm ''
	sed -i 's|/old.raw|/other&|' old.xml
	refuses_old "'$WORK/other/old.raw' and"
	sed -i "s|$WORK/other|other|" old.xml
	refuses_old "other/old.raw' and"
}

@test "mixed Intel cards share a kind of bus, VMware's options are named, and an NVDIMM is refused" {
	make_disks system memory
	describe "$(disk_item 1)$(card WAN ResourceSubType=VmxNet3)$(card LAN ResourceSubType=E1000)
		<vmw:Config vmw:key='flags.vbsEnabled' vmw:value='true'/>" "" system.raw
	import
	[ "$(values //interface/model/@type)" = 'e1000 e1000' ]
	has "$(cat said)" 'virtualization-based security' 'new UUID'
	describe "$(disk_item 1)$(ovf_item 20 HostResource=ovf:/disk/vmdisk2)" "" system.raw memory.raw
	refused NVDIMM add shop --import=shop.ovf --folder="$WORK/shared"
}

@test "VMXNET3 alone becomes e1000e, and the plan names cards that change their PCI order" {
	make_disks system
	describe "$(disk_item 1)$(card LAN ResourceSubType=VmxNet3)" "" system.raw
	import
	[ "$(values //interface/model/@type)" = e1000e ]
	lacks "$(cat said)" 'PCI order'
	describe "$(disk_item 1)$(card WAN ResourceSubType=virtio)$(card LAN ResourceSubType=PCNet32)" "" system.raw
	import
	[ "$(values //interface/model/@type)" = 'virtio e1000' ]
	has "$(cat said)" 'PCI order'
}

@test "an SDL screen, a newer libvirt's watchdog and a missing machine type fit the hosts" {
	old_vm "<graphics type='sdl' display=':0'/><watchdog model='itco' action='reset'/>"
	sed -i "s/ machine='pc'//" old.xml
	import_old
	[[ $(values '//@machine | //graphics/@type | //watchdog/@model') == pc-i440fx-*' vnc' ]]
}

@test "an SDL screen beside VNC is dropped, and the plan names that" {
	old_vm "<graphics type='sdl' display=':0'/><graphics type='vnc' keymap='de'/>"
	import_old
	[ "$(values '//graphics/@type')/$(values '//graphics/@keymap')" = vnc/de ]
	has "$(cat said)" SDL
}
