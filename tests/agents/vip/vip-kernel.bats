#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: uml
# night: a kernel of its own for what others have
# vip-kernel: a kernel that lacks what most have: it can neither close connections
# (CONFIG_INET_DIAG_DESTROY) nor use an IPv6 address before it is checked (CONFIG_IPV6_OPTIMISTIC_DAD),
# and its nf_tables knows no IP (CONFIG_NF_TABLES_IPV4, CONFIG_NF_TABLES_IPV6).
load ../../support/node.bash
load ../../support/vip-move.bash

VIP=$AS_PACEMAKER/vip

setup() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=kernel OCF_RESKEY_ip=10.77.0.50
	rm -rf /run/relevo
}

teardown() {
	"$VIP" stop
	[ -z "${server:-}" ] || kill "$server"
}

@test "stop says that it cannot close connections, and makes the firewall forget them" {
	modprobe nf_conntrack_netlink
	run -0 "$VIP" start
	python3 - 3>&- <<-'PY' &
		import socket, time
		server = socket.create_server(("10.77.0.50", 4321))
		client = socket.create_connection(("10.77.0.50", 4321))
		time.sleep(600)
	PY
	server=$!
	until_true 20 sh -c "ss -tn state established | grep -q 10.77.0.50:4321"
	ss -Kt src 10.77.0.50 >/dev/null 2>&1
	ss -tn state established | grep -q 10.77.0.50:4321 || skip "this kernel closes connections"
	conntrack -I -p tcp --src 10.77.0.2 --dst 10.77.0.50 --sport 1000 --dport 80 --state ESTABLISHED \
		--timeout 600 >/dev/null
	run -0 "$VIP" stop
	conntrack -L 2>/dev/null >"$BATS_TEST_TMPDIR/flows"
	run -1 grep dst=10.77.0.50 "$BATS_TEST_TMPDIR/flows"
	until_true 10 grep -qa "vip(kernel).*cannot close the connections of '10.77.0.50'" /var/log/messages
	[ "$(grep -ca "vip(kernel).*cannot close the connections" /var/log/messages)" = 1 ]
}

@test "without a carrier an IPv6 address starts, too, if check_link_status allows it" {
	export OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_check_link_status=false
	ip link set peer0 down
	ip link set eth0 down
	ip link set eth0 up
	META_timeout=8000 run -0 "$VIP" start
	run -0 "$VIP" monitor
	ip link set peer0 up
	until_true 10 eval '! ip -6 addr show dev eth0 tentative | grep fd99::50'
	run -0 "$VIP" monitor
}

# The kernel has no program of BPF by the name of the agent's: asks for the next one's ID, then for its name.
no_detour() {
	python3 - <<-'PY'
		import ctypes, struct
		def bpf(command, request):
		    request = ctypes.create_string_buffer(request, 128)
		    return ctypes.CDLL(None).syscall(321, command, request, 128), request.raw
		number, info = 0, ctypes.create_string_buffer(80)
		while (found := bpf(11, struct.pack("I", number)))[0] == 0:
		    number = struct.unpack_from("II", found[1])[1]
		    ctypes.memset(info, 0, 80)
		    bpf(15, struct.pack("iIQ", bpf(13, struct.pack("I", number))[0], 80, ctypes.addressof(info)))
		    assert b"relevo_move" not in info.raw
	PY
}

@test "a live move keeps open connections without nf_tables, by a program that is gone afterwards" {
	run ! nft 'add table ip trial; add chain ip trial in { type filter hook prerouting priority 0; }'
	move_live detour=
	until_true 10 no_detour
}

@test "live move without nf_tables: similar addresses move independently" {
	move_case similar_addresses fd98::50 fd99::50
	move_case two_links fd98::50
}

@test "live move without nf_tables: a client on the new node is reset" {
	move_case local_client 10.78.0.50 reset-while-waiting
	move_case local_client fd98::50 reset
}
