#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# vip: its behaviour on eth0 (10.77.0.1/24) of a node whose cable ends at peer0.
load ../../support/node.bash

export FULL_REASONS=1
VIP=$AS_PACEMAKER/vip
PEER=/usr/lib/ocf/resource.d/heartbeat/IPaddr2

setup() {
	export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=web
	export OCF_RESKEY_ip=10.77.0.50
	rm -rf /run/relevo
}

teardown() {
	local link address commands=()
	! mountpoint -q /run/relevo || umount -l /run/relevo
	while read -r _ link _ address _; do
		case $link:$address in
		eth0:10.77.0.[2-9]* | eth0:192* | eth0:fd99* | lo:10.77.0.[2-9]* | lo:192* | lo:fd99* | peer0:fd99*)
			commands+=("addr del $address dev $link")
			;;
		esac
	done <<<"$(ip -o addr show)"
	printf '%s\n' "${commands[@]}" 'addrlabel flush' 'link set peer0 up' 'link set eth0 up' | ip -force -batch - || true
	checks 1
	until_true 10 carrier
	ip addr add 10.77.0.1/24 dev eth0 2>/dev/null || true
	ip route replace 10.77.0.0/24 dev eth0 src 10.77.0.1
}

checks() { # SECONDS that a check for duplicates takes on eth0
	echo "$1" >/proc/sys/net/ipv6/conf/eth0/dad_transmits
}

carrier() {
	[[ $(ip -br link show dev "${1:-eth0}") == *[\<,]UP,LOWER_UP* ]]
}

has() { # ADDRESS/LENGTH [LINK]
	ip -br addr show dev "${2:-eth0}" | grep -qw "$1"
}

@test "the life of an address: 7, start, 0, start again, stop, 7, stop again" {
	run -7 "$VIP" monitor
	run -0 "$VIP" start
	has 10.77.0.50/24
	run -0 "$VIP" monitor
	run -0 "$VIP" start
	run -0 "$VIP" stop
	run ! has 10.77.0.50/24
	run -7 "$VIP" monitor
	run -0 "$VIP" stop
}

@test "the link and the length come from the network that holds the address" {
	run -0 "$VIP" start
	ip -4 addr show dev eth0 | grep -q 'inet 10.77.0.50/24 brd 10.77.0.255 scope global secondary .*eth0'
}

@test "nic, cidr_netmask and iflabel are used as they are given" {
	export OCF_RESKEY_ip=192.0.2.7 OCF_RESKEY_nic=eth0 OCF_RESKEY_iflabel=web
	OCF_RESKEY_cidr_netmask=28 run -0 "$VIP" start
	ip -4 addr show dev eth0 | grep -q 'inet 192.0.2.7/28 brd 192.0.2.15 .* eth0:web'
	run -0 "$VIP" stop
	OCF_RESKEY_cidr_netmask=255.255.255.240 run -0 "$VIP" start
	has 192.0.2.7/28
	run -0 "$VIP" stop
	OCF_RESKEY_netmask=27 run -0 "$VIP" start
	has 192.0.2.7/27
}

@test "without nic an address whose network no link has is on no link, and the reason says which there are" {
	ip route add default via 10.77.0.254
	for ip in 198.51.100.7 198.51.100.7/24; do
		OCF_RESKEY_ip=$ip run --separate-stderr -1 "$VIP" start
		reason_has "', only eth0 10.77.0.1/24 (check its link, or give 'nic')"
		[ -z "$(ip -br addr | grep 198.51)" ]
	done
	ip route add 198.51.100.0/24 via 10.77.0.254
	OCF_RESKEY_ip=198.51.100.7/24 run -1 "$VIP" start
	ip -6 route add default via fe80::254 dev eth0
	OCF_RESKEY_ip=fd98::7/64 run -1 "$VIP" start
	OCF_RESKEY_ip=198.51.100.7/24 OCF_RESKEY_nic=eth0 run -0 "$VIP" start
	OCF_RESKEY_ip=198.51.100.7/24 run -0 "$VIP" stop
	ip -6 route del default via fe80::254 dev eth0
	ip route del 198.51.100.0/24
	ip route del default
}

# bats test_tags=slow
@test "without nic a single address goes where the default route leads: a provider routes it there" {
	ip route add default via 10.77.0.254
	ip -6 route add default via fe80::254 dev eth0
	for ip in 198.51.100.7/32 fd98::7/128; do
		export OCF_RESKEY_ip=$ip
		run -0 "$VIP" start
		has "$ip"
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
		run ! has "$ip"
	done
	ip -6 route del default via fe80::254 dev eth0
	ip route del default
	OCF_RESKEY_ip=198.51.100.7/32 run --separate-stderr -1 "$VIP" start
	reason_has "no link here has the network of"
}

@test "without nic single IPv6 addresses all go to the same link of a multipath default route" {
	ip link add uplink type veth peer name uplink1
	ip link set uplink1 up
	ip link set uplink up
	ip -6 route add default nexthop via fe80::1 dev uplink nexthop via fe80::1 dev eth0
	for host in {1..24}; do # the kernel's own choice follows a hash of the address
		export OCF_RESKEY_ip=fd99::$host/128
		OCF_RESKEY_nodad=true OCF_RESKEY_arp_count=0 "$VIP" start
		has "$OCF_RESKEY_ip" eth0
		"$VIP" stop
	done
	ip -6 route del default
	ip link del uplink
}

@test "without nic the network of the address tells the link, though another route leads there" {
	ip link add lan type veth peer name lan1
	ip link set lan1 up
	ip link set lan up
	ip addr add 198.51.100.1/24 dev lan noprefixroute
	ip route add default via 10.77.0.254
	OCF_RESKEY_ip=198.51.100.7 run -0 "$VIP" start
	has 198.51.100.7/24 lan
	run -0 "$VIP" stop ip=198.51.100.7
	ip route add 198.51.100.0/25 dev eth0 proto static
	OCF_RESKEY_ip=198.51.100.7/24 run -0 "$VIP" start
	has 198.51.100.7/24
	run -0 "$VIP" stop ip=198.51.100.7
	ip route add 198.51.100.0/24 dev lan proto kernel
	OCF_RESKEY_ip=198.51.100.7/24 OCF_RESKEY_proto=bird run --separate-stderr -1 "$VIP" start
	reason_has "no route of the protocol in 'proto' leads to '198.51.100.7/24' (leave 'proto' out, or give 'nic')"
	OCF_RESKEY_ip=198.51.100.7/24 OCF_RESKEY_proto=kernel run -0 "$VIP" start
	has 198.51.100.7/24 lan
	run -0 "$VIP" stop ip=198.51.100.7
	ip link set lan down
	ip route del 198.51.100.0/25
	OCF_RESKEY_ip=198.51.100.7 run --separate-stderr -1 "$VIP" start
	reason_has "cannot use link 'lan', whose network has '198.51.100.7': it is down"
	ip link del lan
	ip route del default
}

@test "the node's own address is refused, and stays" {
	export OCF_RESKEY_ip=10.77.0.1
	run --separate-stderr -6 "$VIP" start
	reason_has "cannot use '10.77.0.1/24': it is this node's own address on 'eth0' (give parameter 'ip' an address that no node has"
	run -6 "$VIP" monitor
	run -0 "$VIP" stop
	run -0 "$VIP" stop
	has 10.77.0.1/24
	rm -r /run/relevo
	run -6 "$VIP" monitor # a cluster asks first: it is the node's only address
	run -0 "$VIP" stop
	has 10.77.0.1/24
	rm -r /run/relevo
	ip addr add 192.0.2.8/24 dev eth0 # one of two is the cluster's ring
	mkdir -p "$BATS_TEST_TMPDIR/bin"
	cp "$(readlink -f "$(type -P python3)")" "$BATS_TEST_TMPDIR/bin/corosync" # as the kernel calls it
	"$BATS_TEST_TMPDIR/bin/corosync" -c 'import socket, time
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(("10.77.0.1", 5405))
time.sleep(600)' 3>&- &
	ring=$!
	until_true 10 sh -c 'ss -Hnul | grep -q 10.77.0.1:5405'
	for action in monitor start; do run --separate-stderr -6 "$VIP" $action; done
	reason_has "node's own address"
	run -0 "$VIP" stop
	has 10.77.0.1/24
	OCF_RESKEY_ip=192.0.2.8 run -0 "$VIP" monitor
	kill_and_wait -TERM --pid $ring
	ip addr del 10.77.0.1/24 dev eth0
	run -0 "$VIP" stop
	[ -z "$(ls /run/relevo)" ] || fail "left: $(ls /run/relevo)"
	ip addr del 192.0.2.8/24 dev eth0
}

# By the manual of their providers all servers have it in their network configuration.
@test "an address that came after the probe is taken over, as a provider's failover address" {
	local ip
	for ip in 203.0.113.7/32 203.0.113.9/29 fd99::7/128; do
		export OCF_RESKEY_ip=$ip OCF_RESKEY_nic=eth0
		run -7 "$VIP" monitor
		ip addr add "$ip" dev eth0 nodad
		run -0 "$VIP" start
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
		run ! has "$ip"
	done
}

@test "an address that DHCP gave to this node is refused here alone, and stays" {
	export OCF_RESKEY_ip=10.77.0.60
	ip addr add 10.77.0.60/24 dev eth0 valid_lft 600 preferred_lft 600
	for action in monitor start; do
		run --separate-stderr -2 "$VIP" $action
		reason_has "node's own address"
	done
	run -0 "$VIP" stop
	has 10.77.0.60/24
}

two_links() { # a LAN of its own on each
	local number
	for number in 1 2; do
		ip link add isp$number type veth peer name far$number
		ip link set far$number up
		ip link set isp$number up
		ip addr add 192.0.2.$number/24 dev isp$number
	done
}

on_link() { # NUMBER CODE ACTION
	OCF_RESOURCE_INSTANCE=vip$1 OCF_RESKEY_nic=isp$1 run --separate-stderr "$VIP" "$3"
	[ "$status" = "$2" ] || fail "$3 on isp$1: $status, not $2: $stderr"
}

@test "one address on two links: neither resource sees, stops or disconnects the other" {
	local ip
	two_links
	for ip in 192.0.2.10/24 fd99::10/64; do
		export OCF_RESKEY_ip=$ip OCF_RESKEY_nodad=1
		on_link 2 7 monitor
		on_link 1 0 start
		on_link 2 7 monitor
		META_interval=10000 on_link 2 7 monitor
		on_link 2 0 stop
		on_link 1 0 monitor
		on_link 2 0 start
		has "$ip" isp1
		has "$ip" isp2
		python3 - "${ip%/*}" <<-'PY' 3>&- &
			import socket, sys
			family = socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET
			here = socket.create_server((sys.argv[1], 7000), family=family)
			there = socket.create_connection((sys.argv[1], 7000))
			other = here.accept()[0]
			open("/run/connected", "w").close()
			try:
			    other.recv(1)
			except ConnectionAbortedError:
			    pass
		PY
		peer=$!
		until_true 10 test -e /run/connected
		on_link 2 0 stop
		ss -Hnt state established src "[${ip%/*}]" | grep -q 7000 || fail "its connection was closed"
		has "$ip" isp1
		run ! has "$ip" isp2
		[[ $ip != *:* ]] || ip addrlabel list | grep -q fd99::10/128
		on_link 1 0 monitor
		on_link 1 0 stop
		run ! has "$ip" isp1
		[[ $ip != *:* ]] || run -1 grep -q fd99::10/128 <(ip addrlabel list)
		until_true 10 sh -c "! kill -0 $peer 2>/dev/null"
		rm /run/connected
	done
	ip link del isp1
	ip link del isp2
}

@test "an instance that had its address on another link still removes it there" {
	two_links
	export OCF_RESKEY_ip=192.0.2.10/24
	OCF_RESKEY_nic=isp1 run -0 "$VIP" start
	OCF_RESKEY_nic=isp2 run --separate-stderr -1 "$VIP" monitor
	reason_has "is on 'isp1', but that is not the link of parameter 'nic'"
	OCF_RESKEY_nic=isp2 run -0 "$VIP" stop
	run ! has 192.0.2.10/24 isp1
	OCF_RESKEY_nic=isp1 run -0 "$VIP" start
	run -0 env -u OCF_RESKEY_ip "$VIP" stop
	run ! has 192.0.2.10/24 isp1
	ip link del isp1
	ip link del isp2
}

label_of() { # LINK
	ip -4 -o addr show dev "$1" to "${OCF_RESKEY_ip%/*}" | sed -n 's/.* \([^ \]*\)\\.*/\1/p'
}

@test "an address that is there without its label gets it; one that is too long is told its length" {
	export OCF_RESKEY_iflabel=web
	for label in eth0 eth0:old; do
		ip addr add 10.77.0.50/24 dev eth0 label $label
		run --separate-stderr -190 "$VIP" monitor
		reason_has "serves on 'eth0', but without its label 'web'"
		run -0 "$VIP" start
		[ "$(label_of eth0)" = eth0:web ] || fail "$(ip addr show dev eth0)"
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
		run ! has 10.77.0.50/24
	done
	ip addr add 10.77.0.50/24 dev eth0
	OCF_RESKEY_iflabel=eleven-char run --separate-stderr -2 "$VIP" start
	reason_has "15 characters"
	has 10.77.0.50/24
	OCF_RESKEY_iflabel=webservinterface1 run --separate-stderr -6 "$VIP" start
	reason_has "link, colon and label have at most 15 characters"
}

@test "start, stop and monitor know their address after its state file was lost" {
	for ip in 10.77.0.50/24 192.0.2.7/24 fd99::50/64; do
		export OCF_RESKEY_ip=$ip OCF_RESKEY_nic=eth0 OCF_RESKEY_nodad=1
		run -0 "$VIP" start
		rm -r /run/relevo
		run -0 "$VIP" start
		rm -r /run/relevo
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
		run ! has "$ip"
	done
}

@test "an address that IPaddr2 has left is taken over by monitor, and stop removes it" {
	ip addr add 192.0.2.7/24 dev eth0
	export OCF_RESKEY_ip=192.0.2.7
	run -0 "$VIP" monitor
	run -0 "$VIP" start
	run -0 "$VIP" stop
	run ! has 192.0.2.7/24
}

# bats test_tags=slow
@test "an IPv6 address is usable when start returns" {
	export OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0
	run -0 "$VIP" start
	ip -6 addr show dev eth0 | grep 'fd99::50/64' >"$BATS_TEST_TMPDIR/a"
	run -1 grep -q tentative "$BATS_TEST_TMPDIR/a"
	OCF_RESKEY_ip=fd99:0:0::50 run -0 "$VIP" monitor
	run -0 "$VIP" stop
	run -7 "$VIP" monitor
}

@test "an IPv6 address that another host has is refused and not left behind" {
	unshare -n sleep 600 3>&- &
	other=$!
	until_true 10 sh -c "[ \"\$(readlink /proc/$other/ns/net)\" != \"\$(readlink /proc/self/ns/net)\" ]"
	ip link add cable type veth peer name far netns $other
	ip link set cable up
	nsenter -t $other -n ip link set far up
	nsenter -t $other -n ip addr add fd99::51/64 dev far nodad
	far_mac=$(nsenter -t $other -n ip -br link show far | awk '{print $3}')
	export OCF_RESKEY_ip=fd99::51/64 OCF_RESKEY_nic=cable
	run --separate-stderr -1 "$VIP" start
	reason_has "another host answers for 'fd99::51' on 'cable': $far_mac"
	run ! has fd99::51/64 cable
	ip link del cable
	kill $other
}

# bats test_tags=slow
@test "the peer's fault: IPaddr2 stop without the route says success and leaves the address" {
	run -0 "$PEER" start
	has 10.77.0.50/24
	ip route flush dev eth0
	run -0 "$PEER" stop
	has 10.77.0.50/24 || fail "this IPaddr2 no longer has the fault: take the baseline out"
}

@test "stop without the route removes the address" {
	run -0 "$VIP" start
	ip route flush dev eth0
	run -0 "$VIP" stop
	run ! has 10.77.0.50/24
}

@test "stop finds the address with another length and, without nic, on another link" {
	ip addr add 10.77.0.50/32 dev eth0
	OCF_RESKEY_nic=eth0 OCF_RESKEY_cidr_netmask=24 run -0 "$VIP" stop
	run ! has 10.77.0.50/32
	ip addr add 10.77.0.50/32 dev lo
	OCF_RESKEY_nic=eth0 run -0 "$VIP" stop
	has 10.77.0.50/32 lo
	OCF_RESKEY_cidr_netmask=24 run -0 "$VIP" stop
	run ! has 10.77.0.50/32 lo
}

comes_and_goes_beside_lo() { # the address, which was on lo before
	run -0 "$VIP" start
	has 10.77.0.50/24
	run -0 "$VIP" monitor
	for i in 1 2; do run -0 "$VIP" stop; done
	run ! has 10.77.0.50/24
	has 10.77.0.50/32 lo
}

@test "an address on lo alone is that of a server behind a director: not running, and it stays" {
	ip addr add 10.77.0.50/32 dev lo
	run -7 "$VIP" monitor
	OCF_RESKEY_nic=eth0 run -7 "$VIP" monitor
	comes_and_goes_beside_lo
	rm -r /run/relevo
	OCF_RESKEY_nic=nope0 run -1 "$VIP" start # a cluster stops it then
	OCF_RESKEY_nic=nope0 run -0 "$VIP" stop
	has 10.77.0.50/32 lo
	ip addr add 192.0.2.9/32 dev lo # no link has its network: there is no other place for it
	OCF_RESKEY_ip=192.0.2.9 run -0 "$VIP" monitor
}

fill_run() { # so that no state can be written
	mkdir -p /run/relevo
	mount -t tmpfs -o size=4k full /run/relevo
	head -c 4096 /dev/zero >/run/relevo/filler
}

@test "with a full /run an address starts beside the one on lo, which stays after stop" {
	fill_run
	ip addr add 10.77.0.50/32 dev lo
	for OCF_RESKEY_lvs_support in false true; do
		export OCF_RESKEY_lvs_support
		comes_and_goes_beside_lo
	done
	OCF_RESKEY_lvs_support=false run -0 "$VIP" start
	rm /run/relevo/filler
	OCF_RESKEY_lvs_support=false run -0 "$VIP" stop
	has 10.77.0.50/32 lo
}

@test "with a full /run an address of lo is found and removed, with a bad tunable, too" {
	fill_run
	export OCF_RESKEY_nic=lo OCF_RESKEY_cidr_netmask=32
	for count in 5 many; do
		run -7 "$VIP" monitor
		for i in 1 2; do run -0 "$VIP" start; done
		OCF_RESKEY_arp_count=$count run -0 "$VIP" monitor
		OCF_RESKEY_arp_count=$count run -0 "$VIP" stop
		run ! has 10.77.0.50/32 lo
	done
}

@test "stop takes the address from every link that has it" {
	ip addr add 10.77.0.50/32 dev lo
	ip addr add 10.77.0.50/24 dev eth0
	run -0 "$VIP" stop
	run ! has 10.77.0.50/32 lo
	run ! has 10.77.0.50/24
}

@test "stop of the first address of a network leaves the others of that network" {
	ip addr add 192.0.2.10/24 dev eth0
	ip addr add 192.0.2.11/24 dev eth0
	sysctl -qw net.ipv4.conf.all.promote_secondaries=0 net.ipv4.conf.eth0.promote_secondaries=0
	OCF_RESKEY_ip=192.0.2.10 run -0 "$VIP" stop
	run ! has 192.0.2.10/24
	has 192.0.2.11/24
}

@test "stop and monitor find the address by state when the parameters are bad or gone" {
	run -0 "$VIP" start
	OCF_RESKEY_ip=garbage run -0 "$VIP" monitor
	run -0 env -u OCF_RESKEY_ip "$VIP" monitor
	OCF_RESKEY_arp_count=many OCF_RESKEY_ip=10.77.0.99 run -0 "$VIP" stop
	run ! has 10.77.0.50/24
	run -7 "$VIP" monitor
}

@test "a bad tunable does not keep stop from the address, with state lost" {
	run -0 "$VIP" start
	rm -r /run/relevo
	OCF_RESKEY_arp_count=many run -0 "$VIP" stop
	run ! has 10.77.0.50/24
}

@test "state that cannot be read is a doubt, not a stop" {
	run -0 "$VIP" start
	echo nonsense >/run/relevo/vip-web
	OCF_RESKEY_ip=garbage run --separate-stderr -1 "$VIP" stop
	reason_has "cannot read the state file '/run/relevo/vip-web'"
	OCF_RESKEY_ip=garbage run --separate-stderr -1 "$VIP" monitor
	run -0 "$VIP" stop
	run ! has 10.77.0.50/24
}

@test "monitor writes the state of an address that something else added" {
	ip addr add 10.77.0.50/24 dev eth0
	run -0 "$VIP" monitor
	grep -q 'address=10.77.0.50/24' /run/relevo/vip-web
	[ "$(stat -c %a /run/relevo /run/relevo/vip-web | xargs)" = '700 600' ]
}

@test "monitor fails while the link is down or another link has the address" {
	run -0 "$VIP" start
	ip link set eth0 down
	run --separate-stderr -1 "$VIP" monitor
	reason_has "the link is down"
	ip link set eth0 up
	until_true 10 carrier
	OCF_RESKEY_nic=peer0 run --separate-stderr -1 "$VIP" monitor
	reason_has "is on 'eth0', but that is not the link of parameter 'nic'"
}

@test "start sets a link up that is down" {
	ip link set eth0 down
	OCF_RESKEY_nic=eth0 OCF_RESKEY_cidr_netmask=24 run -0 "$VIP" start
	ip -br link show dev eth0 | grep -qw UP
}

@test "what may pass, what is wrong here and what is wrong everywhere have different codes" {
	OCF_RESKEY_nic=nope0 run --separate-stderr -1 "$VIP" start
	reason_has "link 'nope0'"
	OCF_RESKEY_ip=198.51.100.7 run --separate-stderr -1 "$VIP" start
	reason_has "no link here has the network of '198.51.100.7"
	OCF_RESKEY_ip=198.51.100.7 OCF_RESKEY_nic=eth0 run --separate-stderr -1 "$VIP" start
	reason_has "cannot determine the prefix length"
	OCF_RESKEY_ip=10.77.0.255 run --separate-stderr -2 "$VIP" start
	reason_has "broadcast"
	OCF_RESKEY_ip=10.77.0.255 OCF_RESKEY_nic=eth0 run --separate-stderr -2 "$VIP" start
	reason_has "broadcast"
	OCF_RESKEY_ip=10.77.0.255/24 run --separate-stderr -6 "$VIP" start
	reason_has "broadcast"
	OCF_RESKEY_ip=10.77.0.0/24 OCF_RESKEY_nic=eth0 run --separate-stderr -6 "$VIP" start
	reason_has "a network's own address"
	OCF_RESKEY_iflabel=eleven-char run --separate-stderr -2 "$VIP" start
	reason_has "over 15 characters"
	[ "$(ip -br addr show dev eth0 | grep -o '10.77.0.[0-9]*/' | xargs)" = 10.77.0.1/ ]
}

# bats test_tags=slow
@test "addresses and lengths that nobody can have are refused" {
	for ip in 0.0.0.0 224.0.0.5 255.255.255.255 :: ff02::1 ::ffff:10.0.0.1 10.0.0 10.0.0.1/33 \
		fe80::1%eth0 10.77.0.50/0; do
		OCF_RESKEY_ip=$ip run --separate-stderr -6 "$VIP" start
		reason_has "'ip'"
	done
	for netmask in 0 33 -1 129 255.0.255.0 24x; do
		OCF_RESKEY_cidr_netmask=$netmask run --separate-stderr -6 "$VIP" start
		reason_has "'cidr_netmask'"
	done
	OCF_RESKEY_ip=10.77.0.50/24 OCF_RESKEY_cidr_netmask=25 run --separate-stderr -6 "$VIP" start
	reason_has "differs from the prefix length in ip"
}

@test "without the right to change addresses it is 4, and says what to do" {
	run --separate-stderr -4 setpriv --bounding-set=-net_admin "$VIP" start
	reason_has "CAP_NET_ADMIN"
	run -0 "$VIP" start
	run --separate-stderr -4 setpriv --bounding-set=-net_admin "$VIP" stop
	has 10.77.0.50/24
}

# bats test_tags=slow,night
@test "no action runs a program, and only the announcer is a process of its own" {
	for action in start monitor validate-all reload-agent stop; do
		UNDER="strace -f -qq -e trace=fork,vfork,clone,clone3,execve -o $BATS_TEST_TMPDIR/s" \
			run -0 timeout 60 "$VIP" $action
		[ "$(grep -c execve "$BATS_TEST_TMPDIR/s")" = 1 ]
		clones=$(grep -cE 'fork|clone' "$BATS_TEST_TMPDIR/s" || true)
		[ "$clones" = "$([ $action = start ] && echo 1 || echo 0)" ] || fail "$action: $clones"
	done
}

@test "haresources: NAME address link action, and status in words" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	run --separate-stderr -7 "$VIP" 10.77.0.60/24 eth0 status
	[ "$output" = stopped ]
	run -0 "$VIP" 10.77.0.60/24 eth0 start
	has 10.77.0.60/24
	run --separate-stderr -0 "$VIP" 10.77.0.60/24 eth0 status
	[ "$output" = running ]
	run -0 "$VIP" 10.77.0.60/24 eth0 stop
	run ! has 10.77.0.60/24
	run --separate-stderr -2 "$VIP" 10.77.0.60/24 eth0 too many start
	reason_has "cannot take 'too'"
}

@test "haresources: IPaddr2's own spelling, address/length/link in one argument" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	run -0 "$VIP" 10.77.0.60/25/eth0:web start
	ip -4 addr show dev eth0 | grep -q 'inet 10.77.0.60/25 brd 10.77.0.127 .* eth0:web'
	run --separate-stderr -0 "$VIP" 10.77.0.60/25/eth0:web status
	[ "$output" = running ]
	run -0 "$VIP" 10.77.0.60/25/eth0:web stop
	run ! has 10.77.0.60/25
	[ -z "$(ls /run/relevo)" ] || fail "left: $(ls /run/relevo)"
	run -0 "$VIP" 10.77.0.61/24/eth0/10.77.0.99 start
	ip -4 addr show dev eth0 | grep -q 'inet 10.77.0.61/24 brd 10.77.0.99 '
	run -0 "$VIP" 10.77.0.61/24 start
	run -0 "$VIP" 10.77.0.61 stop
	[ -z "$(ls /run/relevo)" ] || fail "left: $(ls /run/relevo)"
}

# bats test_tags=slow
@test "haresources: every form that IPaddr2, IPaddr and SendArp have" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	while read -r words shown; do
		run -0 "$VIP" "$words" start
		ip -4 addr show dev eth0 | grep -q "inet $shown" || fail "$words: $(ip -4 addr show dev eth0)"
		run --separate-stderr -0 "$VIP" "$words" status
		[ "$output" = running ]
		run -0 "$VIP" "$words" stop
		run ! has "${shown%% *}"
	done <<-END
		10.77.0.60/25/10.77.0.99 10.77.0.60/25 brd 10.77.0.99
		10.77.0.60/eth0 10.77.0.60/24 brd 10.77.0.255
		10.77.0.60/eth0:web 10.77.0.60/24 brd 10.77.0.255 .* eth0:web
		10.77.0.60/eth0/10.77.0.99 10.77.0.60/24 brd 10.77.0.99
		10.77.0.60/255.255.255.128/eth0 10.77.0.60/25 brd 10.77.0.127
	END
	run --separate-stderr -6 "$VIP" 10.77.0.60/24x start
	reason_has "is not a prefix length"
}

@test "haresources: an address that belongs on lo lives there, with a label or without" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	for words in 10.77.0.60/32/lo 10.77.0.60/32/lo:web; do
		run -0 "$VIP" $words start
		has 10.77.0.60/32 lo
		run -0 "$VIP" $words status
		run -0 "$VIP" $words stop
		run ! has 10.77.0.60/32 lo
	done
}

# bats test_tags=slow
@test "haresources: a standby that serves behind the director has the address on lo, and is stopped" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	ip addr add 10.77.0.60/32 dev lo
	for words in 10.77.0.60 10.77.0.60/24/eth0; do
		run --separate-stderr -7 "$VIP" $words status
		[ "$output" = stopped ]
		run -0 "$VIP" $words stop
		has 10.77.0.60/32 lo
		run -0 "$VIP" $words start
		has 10.77.0.60/24
		run ! has 10.77.0.60/32 lo
		run -0 "$VIP" $words stop
		run ! has 10.77.0.60/24
		has 10.77.0.60/32 lo
	done
}

@test "a person at a shell: parameters as name=value" {
	unset OCF_RESKEY_ip OCF_RESOURCE_INSTANCE
	run -0 "$VIP" start ip=10.77.0.61 nic=eth0 cidr_netmask=24
	has 10.77.0.61/24
	run -0 "$VIP" stop ip=10.77.0.61
	run ! has 10.77.0.61/24
	[ -z "$(ls /run/relevo)" ] || fail "left: $(ls /run/relevo)"
}

@test "one line in the log per change of state, none for a healthy monitor" {
	export OCF_RESOURCE_INSTANCE=log-$RANDOM
	for action in start monitor monitor start stop stop; do run "$VIP" $action; done
	logger_saw() { grep -qa "vip($OCF_RESOURCE_INSTANCE).*removed '10.77.0.50', closed 0" /var/log/messages; }
	until_true 10 logger_saw
	[ "$(grep -ca "vip($OCF_RESOURCE_INSTANCE)" /var/log/messages)" = 2 ]
}

# bats test_tags=slow
@test "a system log that takes nothing does not hold up start" {
	python3 - "$BATS_TEST_TMPDIR" 3>&- <<-'PY' &
		import os, socket, sys, time
		full = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
		path = sys.argv[1] + "/log"
		full.bind(path)
		filler = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
		filler.setblocking(False)
		try:
		    while True:
		        filler.sendto(b"x", path)
		except BlockingIOError:
		    pass
		open(sys.argv[1] + "/full", "w").close()
		time.sleep(600)
	PY
	filler=$!
	until_true 20 test -e "$BATS_TEST_TMPDIR/full"
	mount --bind "$BATS_TEST_TMPDIR/log" /dev/log
	begin=$SECONDS
	run -0 "$VIP" start
	umount -l /dev/log
	kill $filler
	((SECONDS - begin < 30)) || fail "start took $((SECONDS - begin)) s"
	has 10.77.0.50/24
}

# bats test_tags=slow
@test "a reason that nobody reads does not hold up an action" {
	mkfifo "$BATS_TEST_TMPDIR/full"
	exec 9<>"$BATS_TEST_TMPDIR/full"
	timeout 5 dd if=/dev/zero of="$BATS_TEST_TMPDIR/full" oflag=nonblock 2>/dev/null || true
	begin=$SECONDS
	META_timeout=4000 OCF_RESKEY_ip=bad run -1 timeout 60 \
		sh -c "'$VIP' start 2>'$BATS_TEST_TMPDIR/full'"
	((SECONDS - begin <= 20)) || fail "start took $((SECONDS - begin)) s"
	exec 9>&-
}

# bats test_tags=night
@test "stop and monitor of an address whose link comes and goes" {
	(for i in $(seq 100); do
		ip link add d0 type veth peer name d1
		ip link set d0 up
		ip addr add 10.77.0.50/24 dev d0
		ip link del d0
	done) 2>/dev/null 3>&- &
	flapper=$!
	export OCF_RESKEY_check_link_status=ignore
	while kill -0 $flapper 2>/dev/null; do
		run -0 "$VIP" stop
		run "$VIP" monitor
		[ "$status" = 7 ] || [ "$status" = 0 ] || fail "monitor: $status $output"
	done
}

@test "ocf-tester passes it" {
	run ocf-tester -n web -o ip=10.77.0.62 -o cidr_netmask=24 -o nic=eth0 $AGENTS/vip
	[ "$status" = 0 ] || fail "$output"
	[[ $output == *"passed all tests"* ]]
	run ! has 10.77.0.62/24
}

# bats test_tags=slow
@test "nic takes a label, a name of 15 characters, an alternative name, and one as ip shows it" {
	OCF_RESKEY_nic=eth0:web OCF_RESKEY_iflabel=other run -0 "$VIP" start
	ip -4 addr show dev eth0 | grep -q 'inet 10.77.0.50/24 .* eth0:web'
	OCF_RESKEY_nic=eth0:web run -0 "$VIP" monitor
	run -0 "$VIP" stop
	ip link add fifteen-letters type veth peer name f1
	ip link set f1 up
	ip link property add dev fifteen-letters altname a-name-that-is-longer-than-any-link-is
	for nic in fifteen-letters a-name-that-is-longer-than-any-link-is fifteen-letters@f1; do
		export OCF_RESKEY_ip=10.99.0.50/24 OCF_RESKEY_nic=$nic
		run -0 "$VIP" start
		has 10.99.0.50/24 fifteen-letters
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
		run ! has 10.99.0.50/24 fifteen-letters
	done
	OCF_RESKEY_iflabel=x run --separate-stderr -2 "$VIP" start
	reason_has "over 15 characters"
	OCF_RESKEY_nic=$(printf 'x%.0s' {1..200}) run --separate-stderr -6 "$VIP" start
	reason_has "'nic'"
	ip link del fifteen-letters
}

@test "broadcast: + and - derive it, an address is taken as it is" {
	for pair in +:10.77.0.255 -:10.77.0.0 10.77.0.99:10.77.0.99; do
		OCF_RESKEY_broadcast=${pair%:*} run -0 "$VIP" start
		ip -4 addr show dev eth0 | grep -q "inet 10.77.0.50/24 brd ${pair#*:} "
		run -0 "$VIP" stop
	done
	OCF_RESKEY_broadcast=nonsense run --separate-stderr -6 "$VIP" start
	reason_has "'broadcast'"
}

# bats test_tags=slow
@test "preferred_lft, and reload-agent changes it where the address is" {
	for address in 10.77.0.50/24 fd99::50/64; do
		export OCF_RESKEY_ip=$address OCF_RESKEY_nic=eth0
		OCF_RESKEY_preferred_lft=0 run -0 "$VIP" start
		ip addr show dev eth0 to "$address" | grep -q deprecated
		run -0 "$VIP" reload-agent
		ip addr show dev eth0 to "$address" | grep -q "preferred_lft forever"
		run -1 grep -q deprecated <(ip addr show dev eth0 to "$address")
		OCF_RESKEY_preferred_lft=600 run -0 "$VIP" reload-agent
	done
	ip addr show dev eth0 to fd99::50 | grep -qE 'valid_lft forever preferred_lft (600|5[0-9][0-9])sec'
	run -0 "$VIP" stop
	run -7 "$VIP" reload-agent
	OCF_RESKEY_preferred_lft=never run --separate-stderr -6 "$VIP" start
	reason_has "'preferred_lft'"
}

@test "an IPv6 address leaves a route with a configured metric as it is" {
	export OCF_RESKEY_ip=fd97::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_nodad=true
	ip route add fd97::/48 dev eth0 metric 425
	ip route add fd97::/64 dev eth0 metric 1024 proto ra
	run -0 "$VIP" start
	ip -6 route show fd97::/64 | grep -q 'metric 256'
	run -0 "$VIP" stop
	ip route add fd97::/64 dev eth0 metric 425
	before=$(ip -6 route show root fd97::/48)
	for action in start reload-agent stop; do
		run -0 "$VIP" $action
		[ "$(ip -6 route show root fd97::/48)" = "$before" ]
		export OCF_RESKEY_preferred_lft=3600
	done
	ip -6 route flush root fd97::/48
}

@test "noprefixroute brings no route; nodad and optimistic_dad do not wait" {
	export OCF_RESKEY_ip=10.98.0.50/24 OCF_RESKEY_nic=eth0
	run -0 "$VIP" start
	ip route show 10.98.0.0/24 | grep -q eth0
	run -0 "$VIP" stop
	OCF_RESKEY_noprefixroute=1 run -0 "$VIP" start
	[ -z "$(ip route show 10.98.0.0/24)" ]
	run -0 "$VIP" stop
	export OCF_RESKEY_ip=fd99::50/64
	checks 30
	OCF_RESKEY_nodad=true run -0 "$VIP" start
	ip -6 addr show dev eth0 to fd99::50 | grep -q nodad
	run -0 "$VIP" stop
	OCF_RESKEY_optimistic_dad=true run -0 "$VIP" start
	ip -6 addr show dev eth0 to fd99::50 | grep -q optimistic
	run -0 "$VIP" monitor
}

# bats test_tags=slow
@test "a monitor waits for the end of duplicate address detection" {
	checks 2
	ip addr add fd99::50/64 dev eth0
	ip -6 addr show dev eth0 to fd99::50 | grep -q tentative
	OCF_RESKEY_ip=fd99::50 run -0 "$VIP" monitor
	run -1 grep -q tentative <(ip -6 addr show dev eth0 to fd99::50)
}

@test "network_namespace: the link and the address of another namespace" {
	ip netns add elsewhere
	ip link add e0 type veth peer name e1 netns elsewhere
	ip link set e0 up
	ip -n elsewhere link set e1 up
	export OCF_RESKEY_ip=10.97.0.50/24 OCF_RESKEY_nic=e1 OCF_RESKEY_network_namespace=elsewhere
	run -7 "$VIP" monitor
	run -0 "$VIP" start
	ip -n elsewhere -br addr show dev e1 | grep -qw 10.97.0.50/24
	run -0 "$VIP" monitor
	run -0 "$VIP" stop
	run -1 grep -qw 10.97.0.50/24 <(ip -n elsewhere -br addr)
	run -0 "$VIP" start
	# without the parameters, by the record
	run -0 env -u OCF_RESKEY_ip -u OCF_RESKEY_nic -u OCF_RESKEY_network_namespace "$VIP" stop
	run -1 grep -qw 10.97.0.50/24 <(ip -n elsewhere -br addr)
	run -0 "$VIP" start
	# its name is gone, but a process lives in it
	ip netns exec elsewhere sleep 600 3>&- &
	tenant=$!
	until_true 10 sh -c "[ \"\$(readlink /proc/$tenant/ns/net)\" != \"\$(readlink /proc/self/ns/net)\" ]"
	ip netns del elsewhere
	run -0 "$VIP" monitor
	run -0 "$VIP" stop
	run -1 grep -qw 10.97.0.50/24 <(nsenter -t $tenant -n ip -br addr)
	kill_and_wait -TERM --pid $tenant
	run -0 "$VIP" stop
	run -7 "$VIP" monitor
	run --separate-stderr -1 "$VIP" start
	reason_has "no network namespace 'elsewhere'"
	OCF_RESKEY_network_namespace=../x run --separate-stderr -6 "$VIP" start
	reason_has "'network_namespace'"
	ip link del e0 || true
}

@test "lvs_support: an address on lo is not running; start takes it and stop puts it back" {
	export OCF_RESKEY_lvs_support=true
	ip addr add 10.77.0.50/32 dev lo
	run -7 "$VIP" monitor
	run -0 "$VIP" start
	has 10.77.0.50/24
	run ! has 10.77.0.50/32 lo
	run -0 "$VIP" stop
	run ! has 10.77.0.50/24
	has 10.77.0.50/32 lo
	run -0 "$VIP" stop
	has 10.77.0.50/32 lo
	for label in lo:web lo; do # ifdown lo:web knows it by that
		ip addr del 10.77.0.50/32 dev lo
		ip addr add 10.77.0.50/31 dev lo label $label
		run -0 "$VIP" start
		run ! has 10.77.0.50/31 lo
		run -0 "$VIP" stop
		has 10.77.0.50/31 lo
		[ "$(label_of lo)" = $label ] || fail "$(ip addr show dev lo)"
		ip addr del 10.77.0.50/31 dev lo
		ip addr add 10.77.0.50/32 dev lo
	done
	OCF_RESKEY_ip=fd99::50/64 run --separate-stderr -6 "$VIP" start
	reason_has "lvs_ipv6_addrlabel"
}

@test "connections of the node do not come from the IPv6 address, unless that is wanted" {
	ip addr add fd99::1/64 dev eth0 nodad
	export OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_nodad=1
	run -0 "$VIP" start
	ip route get fd99::99 | grep -q 'src fd99::1 '
	run -0 "$VIP" stop
	[ -z "$(ip addrlabel list | grep fd99)" ]
	OCF_RESKEY_lvs_ipv6_addrlabel=false run -0 "$VIP" start
	ip route get fd99::99 | grep -q 'src fd99::50 '
	run -0 "$VIP" stop
	ip addrlabel add prefix fd99::50/128 label 7 # the administrator's own stays
	run -0 "$VIP" start
	run -0 "$VIP" stop
	ip addrlabel list | grep -q 'fd99::50/128 label 7'
}

# bats test_tags=slow
@test "lvs_ipv6_addrlabel: the address gets a label, and loses it" {
	export OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_lvs_ipv6_addrlabel=1
	run -0 "$VIP" start
	ip addrlabel list | grep -q 'fd99::50/128 label 99'
	run -0 "$VIP" stop
	run -1 grep -q fd99::50 <(ip addrlabel list)
	fill_run
	run -0 "$VIP" start
}

@test "a clone: on lo a plain address, on a real link refused, unless each has its own" {
	export META_clone=1 META_clone_max=2
	OCF_RESKEY_nic=lo OCF_RESKEY_cidr_netmask=32 run -0 "$VIP" start
	has 10.77.0.50/32 lo
	OCF_RESKEY_nic=lo run -0 "$VIP" stop
	run ! has 10.77.0.50/32 lo
	run --separate-stderr -6 "$VIP" start
	reason_has "every node would answer for it (give the clone globally-unique=true; or use nic=lo"
	export OCF_RESKEY_unique_clone_address=1
	run --separate-stderr -6 "$VIP" start
	reason_has "globally-unique=true"
	export META_globally_unique=true
	run -0 "$VIP" start
	has 10.77.0.51/24
	run -0 "$VIP" monitor
	run -0 "$VIP" stop
	run ! has 10.77.0.51/24
}

@test "a resource with all defaults of IPaddr2 written out lives" {
	for setting in broadcast= proto= iflabel= lvs_support=false lvs_ipv6_addrlabel=true \
		lvs_ipv6_addrlabel_value=99 clusterip_hash=sourceip-sourceport clusterip_firewall=auto \
		clusterip_hash_seed= clusterip_table=mangle clusterip_chain=PREROUTING \
		clusterip_mac_mangle=false mac= unique_clone_address=false arp_interval=200 arp_count=5 \
		arp_count_refresh=0 arp_bg= arp_sender= send_arp_opts= flush_routes=false run_arping=false \
		nodad=false noprefixroute=false preferred_lft=forever network_namespace= \
		check_link_status=true; do
		export "OCF_RESKEY_$setting"
	done
	for action in validate-all start monitor reload-agent stop; do
		run -0 "$VIP" $action
	done
	for setting in $(compgen -v OCF_RESKEY_); do unset "$setting"; done
}

# A row: the node's own address, what has to be on eth0 then, and the parameters of a guide as they are.
# bats test_tags=slow,night
@test "the resources of IPaddr2's guides live with another provider and nothing else" {
	local own shown setting settings count=0
	ip link property add dev eth0 altname eth2
	while read -r own shown settings; do
		[[ $own != \#* ]] || continue
		ip addr add "$own" dev eth0 nodad
		for setting in $settings; do
			[[ $setting == META_* ]] || setting=OCF_RESKEY_$setting
			export "${setting?}"
		done
		for action in monitor start monitor reload-agent monitor; do
			run "$VIP" $action
			[ "$status" = "$([ $action$count != monitor0 ] && echo 0 || echo 7)" ] || fail "$settings: $action $status: $output"
			count=1
		done
		has "$shown" || fail "$settings: $(ip -br addr show dev eth0)"
		run -0 "$VIP" stop
		run -7 "$VIP" monitor
		has "$own"
		ip addr del "$own" dev eth0
		for setting in "${!OCF_RESKEY_@}" "${!META_@}"; do unset "$setting"; done
		count=0
	done <<-END
		# examples of the metadata
		192.168.1.2/24 192.168.1.1/24 ip=192.168.1.1
		192.168.1.2/24 192.168.1.1/24 ip=192.168.1.1 cidr_netmask=24 broadcast=+
		2001:db8:dc28::1/64 2001:db8:dc28::fc57:d4c8:1fff/64 ip=2001:db8:DC28:0:0:FC57:D4C8:1FFF
		# ClusterLabs: Clusters from Scratch, three editions
		192.168.122.101/24 192.168.122.120/24 ip=192.168.122.120 cidr_netmask=24
		192.168.122.101/24 192.168.122.120/32 ip=192.168.122.120 cidr_netmask=32
		192.168.122.101/24 192.168.122.120/32 ip=192.168.122.120 cidr_netmask=32 META_clone=0 META_clone_max=2 META_clone_node_max=2 META_globally_unique=true clusterip_hash=sourceip
		# pcs(8), and Red Hat: a web server, an NFS server
		192.168.0.1/24 192.168.0.99/32 ip=192.168.0.99 cidr_netmask=32 nic=eth2
		198.51.100.1/24 198.51.100.3/24 ip=198.51.100.3 cidr_netmask=24
		192.168.122.101/24 192.168.122.200/24 ip=192.168.122.200 cidr_netmask=24
		# SUSE: a first resource, an NFS server; crmsh's template
		10.10.0.2/16 10.10.0.1/16 ip=10.10.0.1
		192.168.1.2/24 192.168.1.101/24 ip=192.168.1.101 cidr_netmask=24
		192.168.122.101/24 192.168.122.13/24 ip=192.168.122.13 lvs_support=false
	END
	ip link property del dev eth0 altname eth2
}

@test "loopback addresses belong on lo, and its own is nobody's" {
	OCF_RESKEY_ip=127.0.0.3 run -0 "$VIP" start
	has 127.0.0.3/8 lo
	OCF_RESKEY_ip=127.0.0.3 run -0 "$VIP" stop
	OCF_RESKEY_ip=127.0.0.3 OCF_RESKEY_nic=eth0 OCF_RESKEY_cidr_netmask=8 run --separate-stderr -6 "$VIP" start
	reason_has "loopback address"
	for ip in 127.0.0.1 ::1; do
		OCF_RESKEY_ip=$ip run --separate-stderr -6 "$VIP" start
		reason_has "the loopback's own address (give an unused address of your network)"
		OCF_RESKEY_ip=$ip run -0 "$VIP" stop
		OCF_RESKEY_ip=$ip run -7 "$VIP" monitor
	done
	has 127.0.0.1/8 lo
}

@test "check_link_status: fail, degrade, ignore, as start and monitor see it" {
	export OCF_RESKEY_nic=eth0
	run -0 "$VIP" start
	ip link set peer0 down
	until_true 10 eval '! carrier'
	run --separate-stderr -1 "$VIP" monitor
	reason_has "the link has no carrier"
	OCF_RESKEY_check_link_status=degrade run --separate-stderr -190 "$VIP" monitor
	reason_has "serves on 'eth0', but the link has no carrier"
	OCF_RESKEY_crm_feature_set=3.0.9 OCF_RESKEY_check_link_status=degrade run -0 "$VIP" monitor
	OCF_RESKEY_check_link_status=ignore run -0 "$VIP" monitor
	for word in false no 0 Off; do OCF_RESKEY_check_link_status=$word run -0 "$VIP" monitor; done
	for word in true yes 1 On; do OCF_RESKEY_check_link_status=$word run -1 "$VIP" monitor; done
	run -0 "$VIP" stop
	run --separate-stderr -1 "$VIP" start
	reason_has "cannot use link 'eth0': it has no carrier (check its cable"
	run ! has 10.77.0.50/24
	OCF_RESKEY_check_link_status=degrade run -0 "$VIP" start
	ip link set peer0 up
	until_true 10 carrier
	OCF_RESKEY_check_link_status=degrade run -0 "$VIP" monitor
	OCF_RESKEY_check_link_status=perhaps run --separate-stderr -6 "$VIP" start
	reason_has "'check_link_status'"
}

@test "without a carrier an IPv6 address starts, too, if check_link_status allows it" {
	export OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_check_link_status=false
	ip link set peer0 down
	ip link set eth0 down # after a carrier that was lost, the kernel still checks for duplicates
	ip link set eth0 up
	META_timeout=8000 run -0 "$VIP" start
	has fd99::50/64
	python3 -c 'import socket; socket.socket(socket.AF_INET6).bind(("fd99::50", 0))'
	run -0 "$VIP" monitor
	ip link set peer0 up
	until_true 10 carrier
	run -0 "$VIP" monitor
	until_true 10 eval '! ip -6 addr show dev eth0 tentative | grep fd99::50'
	run -0 "$VIP" stop
}

@test "a link that is gone is a failure for a recurring monitor, not for a probe" {
	ip link add gone0 type veth peer name gone1
	ip link set gone1 up
	export OCF_RESKEY_ip=10.96.0.50/24 OCF_RESKEY_nic=gone0
	run -0 "$VIP" start
	ip link del gone0
	META_interval=10000 run --separate-stderr -1 "$VIP" monitor
	reason_has "gone with link 'gone0'"
	run -7 "$VIP" monitor
	run -0 "$VIP" stop
}

# bats test_tags=slow
@test "two starts at once: both succeed, the address is there once, nothing stays after stop" {
	for i in $(seq 20); do
		"$VIP" start 3>&- &
		one=$!
		"$VIP" start 3>&- &
		wait $one || fail "the first: $?"
		wait $! || fail "the second: $?"
		[ "$(ip -4 addr show dev eth0 | grep -c 10.77.0.50/24)" = 1 ]
		run -0 "$VIP" stop
		run ! has 10.77.0.50/24
	done
}

@test "without CAP_NET_RAW: 4, and nothing is left behind" {
	run --separate-stderr -4 setpriv --bounding-set=-net_raw "$VIP" start
	reason_has "CAP_NET_RAW"
	run ! has 10.77.0.50/24
	OCF_RESKEY_arp_count=0 OCF_RESKEY_run_arping=1 run --separate-stderr -4 \
		setpriv --bounding-set=-net_raw "$VIP" start
	reason_has "CAP_NET_RAW"
	run ! has 10.77.0.50/24
	OCF_RESKEY_arp_count=0 run -0 setpriv --bounding-set=-net_raw "$VIP" start
	has 10.77.0.50/24
}

@test "an instance's name of any length has a state of its own" {
	long=$(printf 'x%.0s' {1..300})
	for end in 1 2; do
		OCF_RESOURCE_INSTANCE=$long$end OCF_RESKEY_ip=10.77.0.5$end OCF_RESKEY_arp_count=0 run -0 "$VIP" start
	done
	[ "$(ls /run/relevo | wc -l)" = 2 ]
	OCF_RESOURCE_INSTANCE=${long}1 OCF_RESKEY_ip=bad run -0 "$VIP" stop
	run ! has 10.77.0.51/24
	has 10.77.0.52/24
}

# bats test_tags=slow
@test "a link-local address is only its own link's" {
	export OCF_RESKEY_ip=fe80::50/64
	ip addr add fe80::50/64 dev peer0 nodad
	run --separate-stderr -6 "$VIP" start
	reason_has "'nic' is missing"
	export OCF_RESKEY_nic=eth0
	run -7 "$VIP" monitor
	OCF_RESKEY_nodad=1 run -0 "$VIP" start
	has fe80::50/64
	run -0 "$VIP" monitor
	run -0 "$VIP" stop
	run ! has fe80::50/64
	has fe80::50/64 peer0
	OCF_RESKEY_nodad=1 run -0 "$VIP" start
	run -0 env -u OCF_RESKEY_ip -u OCF_RESKEY_nic "$VIP" stop
	run ! has fe80::50/64
	has fe80::50/64 peer0
	ip addr del fe80::50/64 dev peer0
}

@test "a start that fails puts back what it found" {
	ip addr add 10.77.0.50/32 dev lo
	OCF_RESKEY_lvs_support=1 OCF_RESKEY_nic=nope0 run -1 "$VIP" start
	has 10.77.0.50/32 lo
	ip addr del 10.77.0.50/32 dev lo
	ip addrlabel add prefix fd99::50/128 label 7
	OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 OCF_RESKEY_lvs_ipv6_addrlabel=1 run -1 "$VIP" start
	ip addrlabel list | grep -q 'fd99::50/128 label 7'
	ip addrlabel del prefix fd99::50/128 label 7
	OCF_RESKEY_virtual_mac=9 OCF_RESKEY_nic=eth0 run -4 setpriv --bounding-set=-net_raw "$VIP" start
	[ -z "$(ip -br link show type macvlan)" ]
	[ -z "$(ls /run/relevo 2>/dev/null)" ] || fail "left: $(ls /run/relevo)"
}

@test "IPv6 where it is disabled is 5, and says so" {
	sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1
	OCF_RESKEY_ip=fd99::50/64 OCF_RESKEY_nic=eth0 run --separate-stderr -5 "$VIP" start
	sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0
	reason_has "IPv6 is disabled there"
}

@test "virtual_mac: stop removes its own macvlan though the address went, and nobody else's" {
	export OCF_RESKEY_virtual_mac=51 OCF_RESKEY_nic=eth0
	run -0 "$VIP" start
	macvlan=$(ip -br link show type macvlan | sed 's/[@ ].*//')
	ip addr del 10.77.0.50/24 dev "$macvlan"
	run -0 "$VIP" stop
	[ -z "$(ip -br link show type macvlan)" ]
	ip link add link eth0 name vmac51 address 00:00:5e:00:01:33 type macvlan mode private
	ip link set vmac51 up
	run -0 "$VIP" start
	run -0 "$VIP" stop
	ip link show vmac51
	ip link del vmac51
	OCF_RESKEY_nic=lo OCF_RESKEY_cidr_netmask=32 run --separate-stderr -6 "$VIP" start
	reason_has "not an Ethernet link"
}

# bats test_tags=night
@test "addresses that come and go beside it do not disturb it" {
	ip link add busy0 type veth peer name busy1
	ip link set busy0 up
	for i in $(seq 0 3); do for j in $(seq 1 250); do echo "addr add 10.9$i.1.$j/32 dev busy0"; done; done | ip -b -
	(while ip addr add 10.89.0.1/32 dev busy0 && ip addr del 10.89.0.1/32 dev busy0; do :; done) 3>&- &
	churn=$!
	for i in $(seq 100); do
		run -0 "$VIP" start
		run -0 "$VIP" monitor
		run -0 "$VIP" stop
	done
	kill $churn
	wait $churn || true
	ip link del busy0
}
