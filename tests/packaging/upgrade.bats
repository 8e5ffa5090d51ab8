#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# alone: it compiles, and then runs a cluster
# night: two releases are compiled, and three hosts change them under load
# upgrade: hosts with a guest, an address, a balancer and ringd get the packages one after the other,
# from those of an older release to this one's and back. Nothing restarts but ringd, and nothing is fenced.
load ../support/stamped.bash
load ../support/packages.bash

NETWORK=10.99.0
GUESTS=(g1)
ADDRESS=$NETWORK.100

setup_file() {
	export MADE=$BATS_FILE_TMPDIR/made
	make_packages "$MADE/new"
	make_older_packages 9f0e046 "$MADE/new" "$MADE/old"
	start_lab --name upgrade --token 3000
	(umask 077 && head -c 512 /dev/urandom >"$STATE/xvm.key")
	for node in a b c; do
		lab run $node sh -c "$WRITABLE_USR"
		install_on $node old
	done
	until_true 90 serves g1
	until_true 60 answers
}

setup() {
	require_lab
}

write_guests() {
	write_xml g1
	printf '%s\n' 'global' ' maxconn 100' 'defaults' ' mode http' ' timeout client 9s' ' timeout connect 9s' \
		' timeout server 9s' 'frontend web' " bind $ADDRESS:80 transparent" \
		' http-request return status 200 content-type text/plain string good' >"$STATE/haproxy.cfg"
	cat <<-END
		primitive g1 ocf:relevo:domain params config=/var/log/g1.xml hypervisor=qemu:///system \
		  op start timeout=60s op stop timeout=30s op monitor interval=1s timeout=20s
		primitive address ocf:relevo:vip params ip=$ADDRESS cidr_netmask=24 nic=br0 op monitor interval=1s
		primitive balancer ocf:relevo:balancer params config=/run/lab/haproxy.cfg op monitor interval=1s timeout=20s
		group site address balancer
		location g1-home g1 50: a
		location site-home site 50: b
		location g1-not-on-c g1 resource-discovery=never -inf: c
		property transition-delay=50ms
	END
}

# The arbitrator has no guests, and needs the first package alone. ringd is restarted, as relevo-ringd's
# postinst has systemd do, which the nodes lack.
install_on() { # NODE old|new
	local debs
	mkdir -p "$STATE/log/$1/$2"
	debs=$([ "$1" = c ] && package relevo "$MADE/$2" || packages "$MADE/$2")
	# shellcheck disable=SC2086 # a list
	cp $debs "$STATE/log/$1/$2"
	lab run "$1" sh -c "dpkg -i /var/log/$2/*.deb" >>"$STATE/log/$1/dpkg" 2>&1
	[ "$1" != c ] || return 0
	lab run "$1" sh -c 'kill_and_wait -TERM -x ringd || [ $? = 1 ] || exit
		setsid -f ringd --multicast=false >>/var/log/ringd.out 2>&1' 3>&-
}

answers() {
	[ "$(lab run client curl -fs -m 5 "http://$ADDRESS")" = good ]
}

knows_guest() { # NODE: its ringd can tell, with those of the others, that the guest is on
	lab run "$1" fence_ring -o status -n "$(uuid g1)" >/dev/null
}

# The balancer's processes, and what pacemaker did to any resource.
state() {
	only_pid g1
	lab run b pidof haproxy
	cat "$STATE"/log/?/pacemaker/pacemaker.log | grep -cE 'execution of (start|stop|migrate_to) operation' || true
	grep -c ' off ' "$STATE/power.log" || true
}

@test "each host in turn gets this release, and the older one again, and nothing else changes" {
	lab wait-idle
	before=$(state)
	for release in new old new; do
		for node in c b a; do
			install_on $node $release
			answers
			for asked in a b; do
				until_true 60 knows_guest $asked
			done
			[ "$(state)" = "$before" ] || fail "$node, $release: $(state)"
		done
	done
	no_failure
}

@test "a guest is fenced while the ringd of its host is restarted" {
	pid=$(only_pid g1)
	lab run b fence_ring -o off -n "$(uuid g1)" &
	install_on a new
	wait $!
	run ! kill -0 "$pid"
}
