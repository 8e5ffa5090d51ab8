#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# relevo-guest: a guest that was made by hand, on a disk in a folder that both hosts share, is changed by
# `relevo change` while it runs, and taken away by `relevo remove`. relevo-change.bats has mirrors.
load ../support/node.bash
load ../support/interrupt.bash

LAB=$TESTS/lab
NETWORK=10.152.0
PAUSE=0.3

setup_file() {
	export STATE=$BATS_FILE_TMPDIR/state FOLDER=$BATS_FILE_TMPDIR/folder
	mkdir "$FOLDER"
	truncate -s 20M "$FOLDER/g5.raw"
	lab --name relevoguest --network $NETWORK --ssh --token 1000 up
	write_guest >"$STATE/g5.xml"
	for node in a b; do
		lab run $node sh -c 'mkdir -p /etc/relevo; cat >/etc/relevo/g5.xml' <"$STATE/g5.xml"
	done
	cat >"$STATE/log/a/g5.crm" <<-'END'
		primitive g5 ocf:relevo:domain params config=/etc/relevo/g5.xml migration_transport=tcp memory=112M op start timeout=120s op stop timeout=120s op reload-agent timeout=90s op monitor interval=5s timeout=60s
		location g5-home g5 100: a
		location not-on-c /^(vip|g5)$/ -inf: c
	END
	lab wait-online
	lab run a crm configure load update /var/log/g5.crm
	until_true 60 page
	page >"$BATS_FILE_TMPDIR/boot"
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

write_guest() {
	PYTHONPATH=$LAB python3 -B - "$NETWORK" "$FOLDER/g5.raw" "$(realpath "$LAB/../../build/guest")" <<-'END' |
		import sys
		from guest import guest_xml
		network, disk, folder = sys.argv[1:]
		print(guest_xml("g5", "7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7d05", f"{network}.155/24", "52:54:00:95:00:05",
		                f"{folder}/vmlinuz", f"{folder}/initrd", stamped=disk))
	END
		sed "s/>96</>128</; s/memballoon model='none'/memballoon model='virtio'/; /shareable/d"
}

page() {
	lab run client curl -sfm 2 "http://$NETWORK.155/"
}

relevo() {
	run --separate-stderr lab run a relevo "$@" --yes --timeout=60s
	[ "$status" = 0 ] || fail "$output ${stderr-}"
}

# The guest was not started anew, and its file is the same on both nodes.
goes_on() {
	page | cmp - "$BATS_FILE_TMPDIR/boot"
	lab run a sh -c 'ssh b cat /etc/relevo/g5.xml | cmp - /etc/relevo/g5.xml'
}

has_memory() { # MIB
	lab run a virsh dominfo g5 | grep -q "Used memory: *$(($1 << 10)) KiB"
}

has_disks() { # FILE...
	[ "$(cd "$FOLDER" && echo *)" = "$*" ]
	[ "$(lab run a virsh domblklist g5 | grep -c "$FOLDER")" = $# ]
}

@test "memory counts at once up to what the guest was started with, and else from its next start" {
	relevo change g5 memory=120M
	[[ $output == *"112 -> 120 MiB now"* ]] || fail "$output"
	until_true 30 has_memory 120
	relevo change g5 memory=256M
	[[ $output == *"120 -> 256 MiB at its next start: it was started with 128 MiB at the most"* ]] || fail "$output"
	goes_on
	[[ $(lab run a cibadmin --query --scope resources) != *'name="memory"'* ]]
}

@test "a disk is added, grows, and goes; a network card, too" {
	relevo change g5 disk=+30M net=+br0
	has_disks g5-vdb.raw g5.raw
	[ "$(lab run a virsh domiflist g5 | grep -c br0)" = 2 ]
	relevo change g5 vdb=+10M
	[ "$(stat -c %s "$FOLDER/g5-vdb.raw")" = $((40 << 20)) ]
	relevo change g5 vdb=-
	has_disks g5.raw
	goes_on
}

addresses() {
	lab run a virsh dumpxml g5 | grep -E "<(mac|target dev='vd|address type='pci')" | xargs | sed 's/<mac\|<target/\n&/g' | cut -d'>' -f1,2 | sort
}

# bats test_tags=night
@test "devices that were hot-plugged have the same PCI addresses after a restart" {
	relevo change g5 disk=+12M net=+br0
	before=$(addresses)
	lab run a crm_resource --restart --resource g5
	[ "$(addresses)" = "$before" ] || fail "$before $(addresses)"
	until_true 60 page >"$BATS_FILE_TMPDIR/boot"
	relevo change g5 vdb=-
}

# bats test_tags=night
@test "killed at each step, the same command gives the guest one disk more, and takes it away" {
	local cards
	cards=$(lab run a virsh domiflist g5 | grep -c br0)
	interrupt_each_step 'change g5 disk=+12M net=+br0' 2
	has_disks g5-vdb.raw g5.raw
	[ "$(lab run a virsh domiflist g5 | grep -c br0)" = $((cards + 1)) ]
	interrupt_each_step 'change g5 vdb=+4M' 2
	[ "$(stat -c %s "$FOLDER/g5-vdb.raw")" = $((16 << 20)) ]
	interrupt_each_step 'change g5 vdb=-' 2
	has_disks g5.raw
	goes_on
}

# As if the guest had come from b, which lost its power before it had written the file.
# bats test_tags=night
@test "a host whose file still has a disk or a card that has gone gets the new file by the same command" {
	local card
	relevo change g5 disk=+12M
	card=$(lab run a virsh domiflist g5 | awk '/br0/ { card = $NF } END { print card }')
	lab run b cp /etc/relevo/g5.xml /run/old.xml
	for word in vdb=- "net=-$card"; do
		relevo change g5 "$word"
		lab run b cp /run/old.xml /etc/relevo/g5.xml
		relevo change g5 "$word"
		lab run b sh -ec 'cmp /run/old.xml /etc/relevo/g5.xml.replaced; rm /etc/relevo/g5.xml.replaced'
		goes_on
		run -2 lab run a relevo change g5 "$word" --yes
	done
}

writes_in_order() { # FIRST LAST
	run -0 lab run b relevo change g5 net=+br0 --print
	[[ $output == "# on $1"$'\n'*g5.xml*"# on $2"$'\n'*g5.xml* ]] || fail "$output"
}

@test "the file that says what is left to do is written last" {
	writes_in_order b a
}

# bats test_tags=night
@test "a guest that moves while its new disk is made gets it on the other host" {
	mkdir "$STATE/log/a/slow"
	cat >"$STATE/log/a/slow/qemu-img" <<-'END'
		#!/bin/sh
		[ $1 != create ] || { crm_resource --quiet --move --resource g5 --node b; crm_resource --wait; }
		exec /usr/bin/qemu-img "$@"
	END
	chmod 755 "$STATE/log/a/slow/qemu-img"
	lab run a sh -c 'PATH=/var/log/slow:$PATH relevo change g5 disk=+12M --yes'
	[ "$(lab run b virsh domblklist g5 | grep -c "$FOLDER")" = 2 ]
	writes_in_order a b
	lab run a sh -c 'crm_resource --clear --resource g5; crm_resource --wait'
}

@test "move and drain refuse a target without the definition" {
	local from to=a
	from=$(lab run a crm_resource --quiet --locate --resource g5)
	[ "$from" != a ] || to=b
	lab run a crm_resource --resource g5 --meta --set-parameter allow-migrate --parameter-value true
	lab run a crm_resource --resource g5 --meta --set-parameter resource-stickiness --parameter-value 200
	lab run $to mv /etc/relevo/g5.xml /etc/relevo/g5.away
	run -2 lab run a relevo move g5 $to --yes --timeout=60s
	[[ $output == *"'$to'"*/etc/relevo/g5.xml* ]] || fail "$output"
	run -2 lab run a relevo drain "$from" --yes --timeout=60s
	[[ $output == *"'$to'"*/etc/relevo/g5.xml* ]] || fail "$output"
	lab run $to mv /etc/relevo/g5.away /etc/relevo/g5.xml
	lab run a crm_resource --resource g5 --meta --delete-parameter allow-migrate
}

@test "doctor finds a guest's file that is another one on the other node" {
	run -1 grep guest-copies <(lab run a relevo doctor)
	lab run b sh -c 'echo >>/etc/relevo/g5.xml'
	run -0 grep guest-copies <(lab run a relevo doctor)
	[[ $output == *"'/etc/relevo/g5.xml' of guest 'g5' differs on 'b'"* ]] || fail "$output"
}

@test "a guest stays whose disk is below that of another one" {
	qemu-img create -q -f qcow2 -b "$FOLDER/g5.raw" -F raw "$STATE/log/b/heir.qcow2"
	sed "s,$FOLDER/g5.raw,/var/log/heir.qcow2,; s/g5/heir/; s/<uuid>.*uuid>//" "$STATE/g5.xml" >"$STATE/log/b/heir.xml"
	lab run b virsh define /var/log/heir.xml
	run -2 --separate-stderr lab run a relevo remove g5 --yes --timeout=60s
	[[ ${stderr-} == *"'heir'"*"$FOLDER/g5.raw"* ]] || fail "$output ${stderr-}"
	lab run b virsh undefine heir
}

@test "a guest is removed without a trace, and its part of a constraint" {
	relevo remove g5
	[ -z "$(ls "$FOLDER")" ]
	lab wait-gone resource g5
	for node in a b; do
		run lab run $node sh -c 'ls /etc/relevo /run/relevo /run/lock /var/log/libvirt/qemu; cibadmin --query; virsh list --all'
		[[ ! $output =~ g5 ]] || fail "$node: $output"
	done
	[[ $output == *'rsc-pattern="^(vip)$"'* ]] || fail "$output"
}

@test "a first guest is for the two hosts that have libvirt, not for the one that only votes" {
	truncate -s 1M "$FOLDER/image.raw"
	run -2 lab run a relevo add g6 --image="$FOLDER/image.raw" --print
	[[ $output == *"the hosts of 'g6' have no volume group"* ]] || fail "$output"
}
