#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# add-networks: the bridge and the VLAN of a VM's network card. Open vSwitch has its real database, but no switch.
# shellcheck disable=SC2016 # the stand-ins expand their own variables
load ../support/offline-xen.bash

teardown() {
	local link
	for link in virbr0 br-mgmt br0.7 eno1 lan42 ovs0; do
		[ ! -e /sys/class/net/$link ] || ip link delete $link
	done
	[ ! -e "$WORK/ovsdb-server.pid" ] || kill "$(cat "$WORK/ovsdb-server.pid")"
}

add_link() { # NAME [ADDRESS [TYPE...]]
	local type=("${@:3}")
	ip link add "$1" up type "${type[@]:-bridge}"
	[ -z "${2-}" ] || ip address add "$2" dev "$1"
}

use_switch() { # BRIDGE
	command -v ovsdb-server >/dev/null || fail "no Open vSwitch: tests/deps night installs it"
	export OVS_RUNDIR=$WORK OVS_DBDIR=$WORK OVS_LOGDIR=$WORK
	ovsdb-tool create
	ovsdb-server --remote="punix:$WORK/db.sock" --pidfile --detach 3>&-
	ovs-vsctl --no-wait add-br "$1"
	add_link "$1" "" veth peer name far
}

new_vm() { # NAME OPTION...
	plan add "$1" --image=system.qcow2 "${@:2}"
	planned_definition
}

# Writes old.xml.
old_vm() { # CARD
	domain old "<disk type='file'><driver type='qcow2'/><source file='$WORK/system.qcow2'/><target dev='vda' bus='virtio'/></disk>
		<interface type='bridge'>$1</interface>" >old.xml
}

on_bridge() { # BRIDGE
	defines "//interface[source/@bridge='$1' and not(vlan | virtualport | script)]"
}

on_switch() { # BRIDGE TAG
	defines "//interface[source/@bridge='$1' and virtualport/@type='openvswitch' and string(vlan/tag/@id)='$2' and not(script)]"
}

@test "a VM gets the bridge of its address, or else that of the other VMs, or else the only one that suits" {
	use_xen
	add_link virbr0 192.168.122.1/24
	new_vm web
	on_bridge br0
	add_link br-mgmt 198.51.100.1/24
	refused "several bridges could suit 'web': br-mgmt, br0 (choose one with --bridge=NAME)" add web --image=system.qcow2
	run -2 relevo add web --image=system.qcow2 --address=192.0.2.151/24 --bridge=virbr0 </dev/null
	has "$output" "network         virbr0" "its address is in the network of 'br0', where it has no card"
	new_vm web --address=198.51.100.151/24
	on_bridge br-mgmt
	apply_plan web
	new_vm second
	on_bridge br-mgmt
	new_vm second --address=192.0.2.152/24
	on_bridge br0
	new_vm second --like=web --address=192.0.2.152/24
	on_bridge br0
}

@test "an address gets neither a bridge without uplink in another network, nor a guess beside a plain interface" {
	use_xen
	refused "there is no bridge that suits 'web'" add web --image=system.qcow2 --address=203.0.113.5/24
	add_link eno1 198.51.100.1/24 veth peer name switch
	ip link set switch master br0
	new_vm web --address=203.0.113.5/24
	on_bridge br0
	refused "--bridge=NAME chooses one" add web --image=system.qcow2 --address=198.51.100.5/24
}

@test "what is no bridge is refused before a disk is copied" {
	add_link eno1 "" veth peer name switch
	old_vm "<source bridge='eno1'/>"
	refused "the interface 'eno1' is not a bridge" add shop --import=old.xml
	old_vm "<source bridge='old0'/>"
	refused "the interface 'eno1' is not a bridge" add shop --import=old.xml --bridge=eno1
	refused "there is no bridge 'eno1' on 'kvm-01' (all of its hosts have br0)" add shop --image=system.qcow2 --bridge=eno1
}

# bats test_tags=night
@test "a card on Open vSwitch gets its port and its tag, also in a copy and from relevo change" {
	use_switch ovs0
	old_vm "<source bridge='ovs0'/><vlan><tag id='42'/></vlan>"
	plan add shop --import=old.xml
	planned_definition
	on_switch ovs0 42
	apply_plan shop
	sed -i 's|<virtualport .*/>|<virtualport type="openvswitch"><parameters interfaceid="09b11c53-8b5c-4eeb-8f00-d84eaa0aaa4f"/></virtualport>|' \
		/etc/relevo/shop.xml
	new_vm twin --like=shop
	on_switch ovs0 42
	defines "not(//@interfaceid)"
	plan change shop net=+ovs0.43
	planned_definition
	on_switch ovs0 43
	refused "'4095' in 'ovs0.4095' is no VLAN tag" change shop net=+ovs0.4095
}

# bats test_tags=night
@test "a new KVM guest inherits a network of Open vSwitch, unless an internal port has its address" {
	use_switch ovs0
	rm bin/virt-install
	new_vm web --bridge=ovs0.7
	on_switch ovs0 7
	apply_plan web
	new_vm second
	on_switch ovs0 7
	ovs-vsctl --no-wait add-port ovs0 lan42 tag=42 -- set interface lan42 type=internal
	add_link lan42 203.0.113.1/24 veth peer name far42
	new_vm second --address=203.0.113.5/24
	on_switch ovs0 42
}

# bats test_tags=night
@test "a tag on a Linux bridge needs libvirt 11 and VLAN filtering, and a dot may be part of a name" {
	stand_in_virsh '*version) echo "Using library: libvirt $(cat '"$WORK"'/version)"; exit ;;'
	echo 9.0.0 >version
	refused "cannot set a VLAN tag on the Linux bridge 'br0'" add web --image=system.qcow2 --bridge=br0.7
	echo 11.3.0 >version
	old_vm "<source bridge='old0'/>"
	mount -t tmpfs tmpfs /sys/class/net/br0/bridge
	echo 0 >/sys/class/net/br0/bridge/vlan_filtering
	refused "the bridge 'br0' would ignore a VLAN tag" add web --import=old.xml --bridge=br0.7
	echo 1 >/sys/class/net/br0/bridge/vlan_filtering
	plan add web --import=old.xml --bridge=old0:br0.7
	umount -l /sys/class/net/br0/bridge
	planned_definition
	defines "//interface[source/@bridge='br0' and vlan/tag/@id=7 and not(virtualport)]"
	add_link br0.7
	plan add web --import=old.xml --bridge=br0.7
	planned_definition
	on_bridge br0.7
}

# bats test_tags=night
@test "a Xen guest gets a tag only on Open vSwitch, and the script of its new bridge" {
	use_xen
	use_switch ovs0
	ovs-vsctl --no-wait add-br ovs.1
	new_vm web --bridge=ovs0.42
	on_switch ovs0 42
	refused "would take the dot in 'ovs.1' for a VLAN tag" add web --image=system.qcow2 --bridge=ovs.1
	refused "a Xen VM cannot have a VLAN tag on the Linux bridge 'br0'" add web --image=system.qcow2 --bridge=br0.42
	truncate -s 8M old.img
	printf '%s\n' "name='old'" "memory=64" "bootloader='pygrub'" "disk=['$WORK/old.img,raw,xvda,rw']" \
		"vif=['script=vif-openvswitch,bridge=ovsbr0.42']" >old.cfg
	plan add old --import=old.cfg --bridge=ovsbr0.42:br0
	planned_definition
	on_bridge br0
	plan add old --import=old.cfg --bridge=ovs0
	planned_definition
	on_switch ovs0 42
	refused "a Xen VM cannot have a VLAN tag on the Linux bridge 'br0'" add old --import=old.cfg --bridge=br0
}

# bats test_tags=night
@test "a bridge must be of one kind on all hosts" {
	stand_in ovs-vsctl '[ "$(uname -n) $2" != "kvm-02 list-br" ] || echo br0.7'
	add_link br0.7
	stand_in ssh 'while [ "$1" != -- ]; do [ "$1" != -Oexit ] || exit 0; shift; done
		exec unshare -mu sh -c "hostname $2; mount -t tmpfs none /sys/class/net/br0.7/; $3"'
	refused "'br0.7' belongs to Open vSwitch on only one of 'kvm-01' and 'kvm-02'" add web --image=system.qcow2 --bridge=br0.7
}
