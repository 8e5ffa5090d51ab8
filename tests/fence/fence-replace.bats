#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# fence-replace: devices of other fence agents that keep their options and get another agent's name,
# as docs/fencing.md says it: what each of them then does, and on what.
load ../support/node.bash

setup() {
	unset PCMK_service SBD_DEVICE
}

# A device's options and what pacemaker adds; each must be valid for the program that it is from, too.
device() { # PEER OURS NAME=VALUE...
	local peer=$1 ours=$2
	shift 2
	run -0 "$peer" < <(printf '%s\n' action=validate-all plug=pcmk-1 "$@")
	run -0 --separate-stderr "$ours" < <(printf '%s\n' action=validate-all plug=pcmk-1 "$@")
	run -0 --separate-stderr "$ours" < <(printf '%s\n' action=reboot nodename=pcmk-1 plug=pcmk-1 \
		explain=1 "$@")
}

@test "fence_ipmilan: as in Clusters from Scratch, and with all that it takes" {
	device fence_ipmilan fence_ipmi ipaddr=10.0.0.1 login=testuser passwd=acd123
	[[ $output == *"ask BMC 10.0.0.1 port 623 (IPMI 2.0, as 'testuser', administrator)"* ]]
	[ -z "$stderr" ]
	device fence_ipmilan fence_ipmi ipaddr=10.0.0.1 login=testuser passwd=acd123 lanplus=0 auth=md5 \
		privlvl=operator method=cycle power_wait=4 ipmitool_timeout=4 verbose_level=1
	[[ $output == *"(IPMI 1.5, as 'testuser', operator)"*"wait 4 s (power_wait)"* ]]
	[[ $stderr == *"without effect here: ipmitool_timeout"* ]]
}

@test "fence_virsh: a host with a key" {
	: >/run/key
	device fence_virsh fence_domain ipaddr=192.0.2.5 login=root identity_file=/run/key secure=1
	[[ $output == *"reboot of 'pcmk-1'"*"qemu+ssh://root@192.0.2.5/system?no_tty=1&keyfile=/run/key"* ]]
	device fence_virsh fence_domain ip=192.0.2.5 ipport=22 username=root password=x use_sudo=1
	[[ $output == *"qemu+ssh://root@192.0.2.5:22/system"* ]]
	[[ $stderr == *"without effect here: password, use_sudo"* ]]
}

@test "fence_sbd: its disks, or those of sbd's configuration" {
	device fence_sbd fence_pill devices=/dev/vdb,/dev/vdc method=cycle power_timeout=60 sbd_path=/usr/sbin/sbd
	[[ $output == *"SBD's slots on /dev/vdb, /dev/vdc"*"it comes on again by itself"* ]]
	SBD_DEVICE=/dev/vdb run -0 fence_pill -o off -n pcmk-1 --explain
	[[ $output == *"SBD's slots on /dev/vdb"* ]]
}

@test "fence_xvm: as pacemaker's own tests have it; its guest by all names and letters" {
	local arguments
	run -0 --separate-stderr fence_ring < <(printf '%s\n' action=off key_file=/etc/pacemaker/fence_xvm.key \
		multicast_address=239.255.100.100 nodename=node1 plug=node1 explain=1)
	[[ $output == "off of 'node1' by fence_ring:"* ]]
	[ "$stderr" = "fence_ring: without effect here: multicast_address, key_file" ]
	for option in domain port plug; do
		run -0 --separate-stderr fence_ring < <(printf '%s\n' option=off $option=web explain=1 timeout=7 \
			hash=sha256 auth=sha256 ipport=1229 ip_family=ipv4 retrans=20 use_uuid=0)
		[[ $output == "off of 'web' by fence_ring:"*"for up to 7 s (power_timeout)"* ]]
	done
	for arguments in "-H web" "-n web -d -u" "-H web -a 225.0.0.12 -p 1229 -i auto -r 20 -c sha256 -k /k -t 7 -w 3"; do
		run -0 --separate-stderr fence_ring -o off --explain $arguments
		[[ $output == "off of 'web' by fence_ring:"* ]]
	done
	[[ $output == *"wait 3 s (delay)"*"for up to 7 s"* ]]
}
