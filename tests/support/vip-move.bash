# SPDX-License-Identifier: GPL-2.0-or-later
# vip-move: a live move of an address between two namespaces of one test host. It needs VIP.

# Three hosts on one wire: the two nodes have a server each, that answers with its node's name.
make_nodes() {
	local number=0 space
	ip netns add wire
	ip -n wire link add name switch type bridge
	ip -n wire link set dev switch up
	for space in visitor old new; do
		number=$((number + 1))
		ip netns add $space
		ip -n wire link add name $space type veth peer name eth0 netns $space
		ip -n wire link set dev $space master switch up
		ip -n $space link set dev lo up
		ip -n $space link set dev eth0 address 02:00:00:00:0$number:50 up
		ip -n $space addr add 10.78.0.$number/24 dev eth0
		ip -n $space addr add fd98::$number/64 dev eth0 nodad
	done
	for space in old new; do
		ip netns exec $space python3 - $space 3>&- <<-'PY' &
			import socket, sys, threading
			def serve(guest):
			    while guest.recv(9):
			        guest.sendall(sys.argv[1].encode())
			server = socket.create_server(("", 80), family=socket.AF_INET6, dualstack_ipv6=True)
			while True:
			    threading.Thread(target=serve, args=server.accept()[:1], daemon=True).start()
		PY
		servers+=($!)
	done
}

# An address of each family moves there and back while visitors stay. TEXT: is in the new node's record meanwhile.
move_live() { # [TEXT]
	local servers=()
	make_nodes
	run -0 ip netns exec visitor env "VIP=$VIP" "TEXT=${1-}" python3 - <<-'PY'
		import os, socket, subprocess, time
		def vip(action, space, ip):
		    subprocess.run([os.environ["VIP"], action], check=True, env={
		        **os.environ, "OCF_RESOURCE_INSTANCE": space, "OCF_RESKEY_ip": ip, "OCF_RESKEY_nic": "eth0",
		        "OCF_RESKEY_network_namespace": space, "META_migrate_source": "other"})
		def connect(ip):
		    until = time.monotonic() + 20
		    while True:
		        try:
		            return socket.create_connection((ip, 80), 5)
		        except ConnectionRefusedError:  # the server is not there yet
		            assert time.monotonic() < until
		            time.sleep(0.05)
		def ask(guest):
		    guest.sendall(b"?")
		    return guest.recv(9).decode()
		def left():
		    return [name for name in os.listdir("/run/relevo") if name.endswith(("+leaving", "+passing"))]
		def errors(space):
		    said = subprocess.check_output(["ip", "netns", "exec", space, "nstat", "-asz", "IcmpInTimeExcds",
		                                    "Icmp6InTimeExcds"], text=True)
		    return sum(int(line.split()[1]) for line in said.splitlines()[1:])
		def both_hear_an_error(ip):  # as of a path that gets narrower: it may be about a connection of either
		    before, until = [errors("old"), errors("new")], time.monotonic() + 10
		    family, protocol, head = (socket.AF_INET6, 58, b"\3\0\0\0") if ":" in ip else (
		        socket.AF_INET, 1, b"\x0b\0\xf4\xff")
		    socket.socket(family, socket.SOCK_RAW, protocol).sendto(head + bytes(52), (ip, 0))
		    while [errors("old") - 1, errors("new") - 1] != before:
		        assert time.monotonic() < until, (before, errors("old"), errors("new"))
		for ip in "10.78.0.50", "fd98::50":
		    vip("start", "old", ip)
		    guest, others = connect(ip), []
		    for _ in range(300):
		        others.append(connect(ip))
		        assert ask(others[-1]) == "old"
		    assert ask(guest) == "old"
		    vip("migrate_to", "old", ip)
		    assert ask(guest) == "old"
		    vip("migrate_from", "new", ip)
		    assert ask(guest) == "old"
		    vip("stop", "old", ip)
		    assert ask(guest) == "old" and ask(connect(ip)) == "new"
		    assert len(left()) == 2, left()
		    assert any(os.environ["TEXT"] in open(f"/run/relevo/{name}").read() for name in left())
		    both_hear_an_error(ip)
		    newer = connect(ip)
		    assert ask(newer) == "new"
		    for action, space in ("migrate_to", "new"), ("migrate_from", "old"), ("stop", "new"):
		        vip(action, space, ip)
		    assert {ask(one) for one in (guest, *others, connect(ip))} == {"old"} and ask(newer) == "new"
		    for one in (guest, newer, *others):
		        one.close()
		    until = time.monotonic() + 30
		    while set(left()) - {"vip-new+passing"}:  # of the first move, which has its time of handover
		        assert time.monotonic() < until, left()
		        time.sleep(0.1)
		    vip("stop", "old", ip)
		    vip("stop", "new", ip)
		# Its network leaves the old node with it, which could not answer: it moves as by stop and start.
		vip("start", "old", "fd97::50/64")
		vip("migrate_to", "old", "fd97::50/64")
		assert not left() and not os.path.exists("/run/relevo/vip-old")
	PY
	kill "${servers[@]}"
	for space in old new; do
		run -0 ip netns exec $space sh -c 'ip rule; ip -6 rule; ip -o addr; nft list tables || :'
		[[ ! $output =~ lookup\ 7199|(\.|::)50/|relevo ]] || fail "left on $space: $output"
	done
}

# Runs a case of vip_move.py. Its hosts, processes and state files are gone afterwards.
move_case() { # CASE ARGUMENT...
	VIP=$VIP unshare --mount --net --pid --fork --kill-child --mount-proc \
		python3 -B "$TESTS/support/vip_move.py" "$@" 3>&-
}
