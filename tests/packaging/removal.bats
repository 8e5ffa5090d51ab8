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

@test "a host without Pacemaker refuses while it has the record of a VM that the cluster has not stopped" {
	lab run client sh -ec "mkdir -p /run/relevo; cd /run/relevo; echo name=web >domain-web; echo cpu=1 >domain-db.utilization"
	run -1 lab run client $CHECK relevo-libvirt
	[[ $output == *"its VM 'web' here"*"delete /run/relevo/domain-web)" ]] || fail "$output"
	lab run client rm /run/relevo/domain-web
	lab run client $CHECK relevo-libvirt
}

@test "a host without Pacemaker refuses until its virtual IP is stopped" {
	local vip="env OCF_RESOURCE_INSTANCE=left $AGENTS/vip"
	lab run client sh -c "$vip start ip=$NETWORK.77"
	run -1 lab run client $CHECK relevo
	[[ $output == *"its address $NETWORK.77/24 here"*"delete /run/relevo/vip-left)" ]] || fail "$output"
	lab run client $CHECK relevo-libvirt
	lab run client sh -c "$vip stop ip=$NETWORK.77"
	lab run client $CHECK relevo
}

@test "the check knows each agent of the package" {
	local source
	for source in "$TESTS"/../{agents,fence}/*.c; do
		grep -E "\b$(basename "$source" .c)\b" <(grep -m1 '^.agents=' "$TESTS/../lib/scripts/check-removal.sh")
	done
}
