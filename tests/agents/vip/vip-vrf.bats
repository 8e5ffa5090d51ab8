#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: uml
# night: a kernel of its own for one kind of link
# vip-vrf: an address on a link of a VRF, which only a kernel of its own can have: lan (192.0.2.1/24)
# belongs to red, and its cable ends in another host, `neighbour` (192.0.2.2).
load ../../support/node.bash

VIP=$AS_PACEMAKER/vip

setup() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=web OCF_RESKEY_ip=192.0.2.50/24
	rm -rf /run/relevo
	modprobe vrf
	ip netns add neighbour
	ip link add red type vrf table 10
	ip link set red up
	ip link add lan type veth peer name far netns neighbour
	ip link set lan master red
	ip link set lan up
	ip addr add 192.0.2.1/24 dev lan
	ip -n neighbour link set far up
	ip -n neighbour addr add 192.0.2.2/24 dev far
}

teardown() {
	"$VIP" stop
	ip link del lan
	ip link del red
	ip netns del neighbour
}

answers() {
	ip netns exec neighbour ping -c 1 -W 1 192.0.2.50
}

@test "an address of a VRF answers, with its link named or not" {
	run -0 "$VIP" start
	until_true 10 answers
	run -0 "$VIP" stop
	export OCF_RESKEY_nic=lan
	run -0 "$VIP" start
	until_true 10 answers
}

@test "with a virtual MAC, too: its macvlan belongs to the same VRF" {
	export OCF_RESKEY_nic=lan OCF_RESKEY_virtual_mac=7
	run -0 "$VIP" start
	ip -br link show master red | grep -q '^vmac7'
	until_true 10 answers
	ip netns exec neighbour ip neigh show 192.0.2.50 | grep -q 00:00:5e:00:01:07
	run -0 "$VIP" monitor
	run -0 "$VIP" stop
	[ -z "$(ip -br link show type macvlan)" ]
}
