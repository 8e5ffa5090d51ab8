# SPDX-License-Identifier: GPL-2.0-or-later
# ova: builds OVF packages in the current directory, in the style of VMware's exports.

ovf_item() { # RESOURCE-TYPE [ELEMENT=TEXT...]
	local pair
	echo "<Item><rasd:ResourceType>$1</rasd:ResourceType>"
	for pair in "${@:2}"; do
		echo "<rasd:${pair%%=*}>${pair#*=}</rasd:${pair%%=*}>"
	done
	echo "</Item>"
}

# Prints a descriptor with a disk for each file. MEMORY is in MiB.
ovf_descriptor() { # MORE-HARDWARE FILE...
	local file number=0 files disks items
	for file in "${@:2}"; do
		number=$((number + 1))
		files+="<File ovf:href='$file' ovf:id='file$number' ovf:size='$(wc -c <"$file" 2>/dev/null)'/>"
		disks+="<Disk ovf:capacity='${CAPACITY-8}' ovf:capacityAllocationUnits='byte * 2^20' ovf:diskId='vmdisk$number' ovf:fileRef='file$number'/>"
		items+=$(ovf_item 17 "HostResource=ovf:/disk/vmdisk$number")
	done
	cat <<-XML
		<?xml version="1.0" encoding="UTF-8"?>
		<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1" xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1"
		  xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData"
		  xmlns:vmw="http://www.vmware.com/schema/ovf">
		<References>$files</References><DiskSection><Info>Disks</Info>$disks</DiskSection>
		<VirtualSystem ovf:id="Shop (production)"><Info>A VM</Info>
		<OperatingSystemSection ovf:id="96" vmw:osType="${OS-debian12_64Guest}"><Info>System</Info></OperatingSystemSection>
		<VirtualHardwareSection><Info>Hardware</Info>
		$(ovf_item 3 "VirtualQuantity=${VCPUS-1}" 'AllocationUnits=hertz * 10^6')
		$(ovf_item 4 "VirtualQuantity=${MEMORY-192}" 'AllocationUnits=byte * 2^20')
		$(ovf_item 6 ResourceSubType=VirtualSCSI)
		$items$1
		</VirtualHardwareSection></VirtualSystem></Envelope>
	XML
}

OVF_UEFI='<vmw:Config ovf:required="false" vmw:key="firmware" vmw:value="efi"/>'

to_vmdk() { # IMAGE VMDK
	qemu-img convert -O vmdk -o subformat=streamOptimized "$1" "$2"
}

pack_ova() { # OVA MORE-HARDWARE FILE...
	ovf_descriptor "${@:2}" >shop.ovf
	tar --force-local --format="${FORMAT-ustar}" -cf "$1" shop.ovf "${@:3}"
}
