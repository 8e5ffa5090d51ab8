#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# shares: a lab of guests
# removal: the check that the packages run before their removal, on the hosts of a real cluster. The suite
# packages shows that they call it, and the suite heartbeat tests it under Heartbeat.
load ../support/node.bash

CHECK=/usr/libexec/relevo/check-removal

setup_file() {
	begin_lab --name removal --token 1000
	lab wait-online
}

teardown_file() {
	end_lab
}

setup() {
	require_lab
}

add_resource() { # ID ATTRIBUTES
	lab run a cibadmin --create --scope resources --xml-text "<primitive id='$1' $2><meta_attributes id='$1-meta'>
		<nvpair id='$1-role' name='target-role' value='Stopped'/></meta_attributes></primitive>"
}

refuses() { # PACKAGE AGENT
	run -1 lab run a $CHECK "$1"
	[[ ${#lines[@]} = 1 && $output == *"uses the agent '$2'"*"systemctl stop pacemaker"* ]] || fail "$output"
}

@test "a member refuses the removal of each package whose agents the cluster uses, also while it is idle" {
	lab run a crm_attribute --name enable-startup-probes --update false # these resources have no parameters
	add_resource other "class='ocf' provider='pacemaker' type='Dummy'"
	lab run a $CHECK relevo
	lab run a sh -c 'echo "handlers { fence-peer /usr/lib/drbd/mirror-fence-peer; }" >/etc/drbd.d/old.res'
	run -1 lab run a $CHECK relevo
	lab run a rm /etc/drbd.d/old.res
	[[ $output == *"/etc/drbd.d/old.res uses"* ]] || fail "$output"
	add_resource bmc "class='stonith' type='fence_ipmi'"
	refuses relevo fence_ipmi
	add_resource address "class='ocf' provider='relevo' type='vip'"
	refuses relevo vip
	lab run a $CHECK relevo-libvirt
	add_resource web "class='ocf' provider='relevo' type='domain'"
	refuses relevo-libvirt domain
	refuses relevo-ringd domain
	refuses relevo-agents vip
	lab run a unshare -m sh -ec "mount --bind /dev/null /usr/sbin/libvirtd; exec $CHECK relevo-libvirt"
	run -1 lab run a unshare -m sh -ec "mount --bind /dev/null /usr/sbin/libvirtd; mkdir -p /run/relevo
		mount -t tmpfs tmpfs /run/relevo; echo name=web >/run/relevo/domain-web; exec $CHECK relevo-libvirt"
}

@test "a host whose Pacemaker does not answer refuses, and one without Pacemaker does not" {
	local hide="mount --bind /bin/false /usr/sbin/cibadmin; exec $CHECK relevo"
	run -1 lab run b unshare -m sh -ec "$hide"
	[[ $output == *"does not tell"* ]] || fail "$output"
	lab run client unshare -m sh -ec "$hide"
}

@test "a host on which sbd needs relevo refuses, also without Pacemaker" {
	local directory=/etc/systemd/system/sbd.service.d
	run -1 lab run client unshare -m sh -ec "mount -t tmpfs tmpfs /etc/systemd; mkdir -p $directory
		echo ExecStartPre=/usr/libexec/relevo/watchdog-device select >$directory/relevo.conf; exec $CHECK relevo"
	[[ $output == *"first end watchdog fencing"* ]] || fail "$output"
}

check_with_xl() { # BODY
	printf '#!/bin/sh\n%s\n' "$1" | lab run client sh -ec "mkdir -p /run/xen-tools; cd /run/xen-tools
		cat >xl; chmod +x xl; PATH=\$PWD:\$PATH $CHECK relevo-libvirt"
}

@test "a host without Pacemaker refuses while a VM of the cluster still runs on it" {
	local uuid=5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01
	lab run client sh -ec "mkdir -p /run/relevo; printf 'relevo-state 1\nname=web\nuuid=$uuid\n' >/run/relevo/domain-web"
	run -1 lab run client sh -c "$CHECK relevo-libvirt; exit" -uuid $uuid
	[[ $output == *"'web' still runs here"* ]] || fail "$output"
	lab run client $CHECK relevo-libvirt
	lab run client sh -c 'echo xen=7 >>/run/relevo/domain-web'
	run -1 check_with_xl 'echo "web    7   512     1     -b----       3.0"'
	run -1 check_with_xl 'exit 1'
	check_with_xl 'echo "db     8   512     7     -b----       3.0"'
	lab run client rm /run/relevo/domain-web
}

@test "the check knows each agent of the package" {
	local source
	for source in "$TESTS"/../{agents,fence}/*.c; do
		grep -E "\b$(basename "$source" .c)\b" <(grep -m1 '^.agents=' "$TESTS/../lib/scripts/check-removal.sh")
	done
}
