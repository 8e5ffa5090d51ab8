#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# relevo-doctor-cluster: what relevo doctor sees of the other nodes, in a cluster that runs. The clock is the
# machine's own.
load ../support/node.bash

LAB_SECONDS=120
GUEST='<primitive id="g1" class="ocf" provider="relevo" type="domain"><instance_attributes id="g1-i">
	<nvpair id="g1-config" name="config" value="/run/g1.xml"/>
	<nvpair id="g1-transport" name="migration_transport" value="tls"/></instance_attributes><meta_attributes id="g1-m">
	<nvpair id="g1-migrate" name="allow-migrate" value="true"/>
	<nvpair id="g1-role" name="target-role" value="Stopped"/></meta_attributes></primitive>'
ALLOW_LIST='<rsc_location id="g1.allowed-hosts" rsc="g1"><rule id="g1-rule" score="-INFINITY" boolean-op="and">
	<expression id="g1.allows.a" attribute="#uname" operation="ne" value="a"/>
	<expression id="g1.allows.b" attribute="#uname" operation="ne" value="b"/>
	<expression id="g1.allows.c" attribute="#uname" operation="ne" value="c"/></rule></rsc_location>'

setup_file() {
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name doctor --network 10.138.0 --plain a,b,c --token 1000 up
	lab wait-online
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

doctor() { # NODE OPTIONS...
	run lab run "$1" relevo doctor --skip=clock,start-failure,guest-stop,timeout,guest-file "${@:2}"
}

@test "fencing that nobody has tried, until somebody has" {
	doctor a
	[ "$status" = 1 ]
	[[ $output == *"(fence-test): fencing has not been tested since the cluster started: a, b, c"* ]]
	lab run a stonith_admin --reboot c
	lab on c
	lab wait-online
	doctor b
	[[ $output == *"tested since the cluster started: a, b"$'\n'* ]]
	doctor b --least=warning
	[ "$status" = 0 ] || fail "$output"
}

has_no_error() { # NODE
	doctor "$1" --least=error
	[ "$status" = 0 ]
}

# The last line of the finding mends it.
# bats test_tags=night
@test "pacemaker has stopped saving its configuration, as its disk was full" {
	lab run a mount -t tmpfs -o size=4k tmpfs /var/lib/pacemaker/cib
	lab run a chown hacluster:haclient /var/lib/pacemaker/cib
	lab run a crm_attribute --name seen --update yes
	until_true 20 lab run a grep -q "Disabling CIB disk writes" /var/log/pacemaker/pacemaker.log
	lab run a umount -l /var/lib/pacemaker/cib
	lab run a crm_attribute --name seen --update again
	doctor a --least=error
	[ "$status" = 1 ]
	[[ $output == *"(unsaved): pacemaker on 'a' no longer saves the cluster's configuration"* ]] || fail "$output"
	until_true 5 has_no_error b || fail "$output"
	doctor a
	lab run a sh -ec "$(sed -n "/(unsaved)/,/run:/s/.*run: *//p" <<<"$output")"
	until_true 5 has_no_error a || fail "$output"
	# A new number, and nothing to save; the file has the time of its writing, not that of the change.
	lab run a cibadmin --bump
	lab run a sed -i.own 's/cib-last-written="[^"]*"/cib-last-written="a second later"/' /var/lib/pacemaker/cib/cib.xml
	doctor a --least=error
	lab run a mv /var/lib/pacemaker/cib/cib.xml{.own,}
	[ "$status" = 0 ] || fail "$output"
}

@test "messages in clear, until somebody follows the advice while the cluster runs" {
	local node joined
	doctor a
	[[ $output == *"(encryption): corosync on 'a' sends its messages unsigned and in clear text"* ]] || fail "$output"
	joined=$(members)
	lab run a corosync-keygen >/dev/null
	lab run a cat /etc/corosync/authkey >"$STATE/authkey"
	for node in a b c; do
		lab run $node install -m 400 /run/lab/authkey /etc/corosync/authkey
		lab run $node sed -i 's/\(crypto_cipher: \).*/\1aes256/; s/\(crypto_hash: \).*/\1sha256/' \
			/etc/corosync/corosync.conf
	done
	lab run a sh -ec "$(sed -n "/(encryption)/,/run:/s/.*run: *//p" <<<"$output")"
	until_true 20 is_encrypted
	[ "$(members)" = "$joined" ] || fail "$joined, and then $(members)"
}

# Who is in the ring, and how often each has joined. A busy machine may make a new ring of the same members.
members() {
	lab run a corosync-cmapctl runtime.members | grep -E 'join_count|status'
}

is_encrypted() {
	local node
	for node in a b c; do
		doctor $node
		[[ $output != *"(encryption)"* ]] || return 1
	done
}

@test "packets that are too large, and a port that a firewall closes" {
	lab run a cibadmin --create --scope resources --xml-text "$GUEST"
	doctor a --least=error
	[[ $output == *"(allow-list): no allow list keeps g1 off 'a'"* ]] || fail "$output"
	lab run a cibadmin --create --scope constraints --xml-text "$ALLOW_LIST"
	doctor a --least=warning
	[ "$status" = 0 ] || fail "$output"
	# An earlier test has turned on encryption, after which knet measures the link again.
	until_true 30 lab run a sh -c 'corosync-cmapctl -m stats stats.knet.node2.link0.mtu | grep -q "= 1397$"'
	lab run a sh -c 'ip link set eth0 mtu 9000; ip link set br0 mtu 9000'
	lab run b nft 'table inet closed { chain input { type filter hook input priority 0; tcp dport 49152 tcp flags == syn drop; }; }'
	doctor a --least=warning
	[ "$status" = 1 ]
	[[ $output == *"(mtu): 'a' sends packets of up to 9000 bytes, and 'b' gets at most 1397"* ]]
	[[ $output == *"(port): 'b' does not answer 'a' on TCP port 49152: Connection timed out"* ]]
	[[ $output != *"(port): 'c'"* ]]
	# Guests that arrive elsewhere, as in a tunnel, need no such port here.
	lab run a sh -c 'printf "\nmigration_host = \"10.99.0.1\"\n" >>/etc/libvirt/qemu.conf'
	doctor a --least=warning
	[[ $output != *"(port)"* ]]
}
