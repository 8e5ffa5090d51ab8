#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: uml
# night: a cluster of one node starts real VMs, in emulation
# local-volumes: the life of VMs without failover, with the real LVM, libvirt, Corosync and Pacemaker on one host.
load ../support/single-host.bash

@test "an adopted volume stays the disk, and is an ordinary volume again after remove --keep-disk" {
	lvcreate --quiet --yes --size 8M --name system vg
	echo original >/dev/vg/system
	virsh define /dev/stdin <<<"<domain type='qemu'><name>old</name><memory unit='MiB'>32</memory>
		<os><type arch='x86_64' machine='pc'>hvm</type></os><devices><disk type='block'><driver name='qemu' type='raw'/>
		<source dev='/dev/vg/system'/><target dev='vda' bus='virtio'/></disk></devices></domain>"
	run -0 relevo add old --adopt --pin --yes --timeout=60s
	[[ $output == *'no failover'*'/dev/vg/system, 8 MiB, as it is'* ]] || fail "$output"
	[ "$(volumes) $(virsh domstate old | xargs)" = 'system running' ]
	run -1 grep relevo.old <(lvs -o lv_tags)
	stop_at_once old

	run -0 relevo remove old --keep-disk --yes --timeout=60s
	[ "$(head -n 1 /dev/vg/system)" = original ]
	[ -z "$(lvs --noheadings -o lv_tags vg/system | xargs)" ]
	lvremove --quiet --yes vg/system
}

@test "a VM is created from an image, gets and loses disk space, and is removed" {
	cd "$BATS_TEST_TMPDIR"
	echo content >image.raw
	truncate -s 8M image.raw
	echo "<domain type='qemu'><name>w1</name><memory unit='MiB'>32</memory><vcpu current='1'>2</vcpu>
		<os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>
		<devices><disk type='file'><driver name='qemu' type='raw'/><source file='$PWD/image.raw'/>
		<target dev='vda' bus='virtio'/></disk></devices></domain>" >w1.xml
	run -0 relevo add w1 --import=w1.xml --yes --timeout=60s
	[ "$(head -n 1 /dev/vg/w1)" = content ]
	stop_at_once w1
	run -0 relevo change w1 vda=+4M --yes --timeout=60s
	[ "$(virsh domblkinfo w1 vda | awk '/^Capacity/ { print $2 }')" = $((12 << 20)) ]
	run -0 relevo change w1 disk=+4M pin=on --yes --timeout=60s
	is_active w1-vdb
	run -0 relevo change w1 vcpus=2 --yes --timeout=60s
	[ "$(virsh vcpucount w1 --active --live | xargs) $(crm_resource --resource w1 --get-parameter vcpus)" = '2 2' ]
	run relevo doctor --timeout=60s
	[[ $output == *'Errors: 0'* && $output != *w1* ]] || fail "$output"
	crm_resource --resource w1 --meta --set-parameter target-role --parameter-value Stopped
	crm_resource --wait
	run -1 is_active w1
	run -0 relevo change w1 vdb=- --yes --timeout=60s
	[ "$(volumes)" = w1 ]
	run -0 relevo remove w1 --yes --timeout=60s
	[ -z "$(volumes)" ]
}
