#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# shares: a lab of guests
# night: it moves addresses and cuts the power several times
# balancer-cluster: the examples of docs/examples in a cluster of real parts: two addresses over two
# balancers, and one address with one. The servers are on the third node, a client asks from outside.
load ../../support/node.bash

LAB_SECONDS=120
ONE=$NETWORK.101
TWO=$NETWORK.102

setup_file() {
	[ "$(id -u)" = 0 ] || skip "needs root, to make namespaces"
	begin_lab --name balancer --plain a,b,c
	write_balancer >"$STATE/haproxy.cfg"
	write_servers >"$STATE/servers.cfg"
	lab run c haproxy -D -f /run/lab/servers.cfg 3>&-
	lab wait-online
}

teardown_file() {
	end_lab
}

setup() {
	require_lab
}

write_balancer() {
	cat <<-END
		global
		 maxconn 500
		defaults
		 mode http
		 option redispatch
		 timeout connect 2s
		 timeout client 300s
		 timeout server 20s
		peers nodes
		 peer a $NETWORK.1:1234
		 peer b $NETWORK.2:1234
		frontend web
		 bind $ONE:80 transparent
		 bind $TWO:80 transparent
		 http-response set-header X-Node %H
		 http-request return content-type text/plain lf-string "%H %[req.hdr(x-token)]" if { req.hdr(x-token) -m found }
		 default_backend servers
		backend servers
		 balance random
		 stick-table type ip size 1k expire 1h peers nodes
		 stick on src
	END
	for i in {1..8}; do
		echo " server s$i $NETWORK.3:$((9000 + i)) check inter 500ms"
	done
}

write_servers() {
	printf 'defaults\n mode http\n timeout client 20s\n timeout connect 1s\n timeout server 20s\n'
	for i in {1..8}; do
		printf 'frontend s%d\n bind *:%d\n http-request return status 200 content-type text/plain string "s%d"\n' \
			$i $((9000 + i)) $i
	done
}

ask() { # ADDRESS
	lab run client curl -fs -m 5 "http://$1"
}

node_of() { # ADDRESS: whose balancer answers there
	lab run client curl -fs -m 5 -o /dev/null -D - "http://$1" | tr -d '\r' | sed -n 's/^x-node: //p'
}

answers_from() { # ADDRESS NODE
	[ "$(node_of "$1")" = "$2" ]
}

# Servers and peers, as the agent itself sees them: pacemaker goes on showing what was degraded.
is_whole() { # NODE
	lab run "$1" env OCF_RESKEY_config=/run/lab/haproxy.cfg OCF_RESOURCE_INSTANCE=balancer \
		OCF_CHECK_LEVEL=10 FULL_REASONS=1 "$AS_PACEMAKER/balancer" monitor
}

cluster_says() { # NODE WORDS
	lab run "$1" crm_mon -1A | grep -q "$2"
}

load_example() { # FILE
	sed "s/192\.0\.2\./$NETWORK./; s|/etc/relevo/|/run/lab/|; / fence-/d" "$EXAMPLES/$1" >"$STATE/example.crm"
	lab run a crm configure load update /run/lab/example.crm
}

crm_on_a() { # WORDS: of crm configure
	lab run a crm configure "$@"
	lab run a crm_resource --wait
}

monitored_by_us() {
	lab run a cibadmin --query --xpath "//lrm_resource[@id='balancer'][@provider='relevo']/\
lrm_rsc_op[@operation='monitor'][@interval='1000'][@rc-code='0']" >/dev/null 2>&1
}

@test "from another agent to this one in maintenance: HAProxy goes on, and is ours" {
	cat >"$STATE/other.crm" <<-END
		primitive balancer ocf:heartbeat:anything params binfile=/usr/sbin/haproxy pidfile=/run/other.pid cmdline_options="-W -db -f /run/lab/haproxy.cfg" op monitor interval=1s
		location balancer-home balancer inf: a
	END
	lab run a crm configure load update /run/lab/other.crm
	until_true 60 lab run a pidof haproxy
	lab run a crm_resource --wait
	before=$(lab run a cat /run/other.pid)
	crm_on_a property maintenance-mode=true
	lab run a cibadmin --replace --xml-text "<primitive id='balancer' class='ocf' provider='relevo' type='balancer'>
		<instance_attributes id='balancer-params'>
		<nvpair id='balancer-config' name='config' value='/run/lab/haproxy.cfg'/></instance_attributes>
		<operations><op id='balancer-monitor' name='monitor' interval='1s' timeout='20s'/></operations>
		</primitive>"
	lab run a crm_resource --refresh --resource balancer
	lab run a crm_resource --wait
	crm_on_a property maintenance-mode=false
	until_true 60 monitored_by_us
	lab run a sh -c 'pidof haproxy | tr " " "\n" | grep -qx "$1"' x "$before"
	lab run a crm_resource --meta --resource balancer --set-parameter target-role --parameter-value Stopped
	until_true 60 lab run a sh -c '! pidof haproxy'
	lab run a crm_resource --wait
	lab run a crm --force configure delete balancer-home balancer
}

# Clusters from Scratch has the address, and OpenStack's guide for high availability the rest.
@test "what guides set up with IPaddr2 and haproxy runs when only the agents' names are changed" {
	for node in a b; do
		lab run $node sh -c 'mkdir -p /etc/haproxy && cp /run/lab/haproxy.cfg /etc/haproxy/'
	done
	cat >"$STATE/guide.crm" <<-END
		primitive ClusterIP ocf:relevo:vip params ip=$ONE cidr_netmask=32 op monitor interval=30s
		primitive haproxy ocf:relevo:balancer params binpath=/usr/sbin/haproxy conffile=/etc/haproxy/haproxy.cfg op monitor interval=1s
		clone haproxy-clone haproxy
		colocation vip-with-haproxy inf: ClusterIP haproxy-clone
		order haproxy-then-vip haproxy-clone ClusterIP
		location not-on-c haproxy-clone resource-discovery=never -inf: c
	END
	lab run a crm configure load update /run/lab/guide.crm
	until_true 90 ask $ONE
	before=$(node_of $ONE)
	lab run a crm_resource --resource ClusterIP --set-parameter arp_count --parameter-value 3
	lab run a crm_resource --resource haproxy --set-parameter min_up --parameter-value 2
	lab run a crm_resource --wait
	answers_from $ONE "$before"
	grep -q "reload-agent operation for ClusterIP on $before" "$STATE"/log/?/pacemaker/pacemaker.log
	lab run a crm_standby --node "$before" --update on
	until_true 90 answers_from $ONE "$([ "$before" = a ] && echo b || echo a)"
	lab run a crm_standby --node "$before" --delete
	for resource in ClusterIP haproxy-clone; do
		lab run a crm_resource --meta --resource $resource --set-parameter target-role --parameter-value Stopped
	done
	lab run a crm_resource --wait
	run -1 lab run a sh -c 'crm_mon -1 | grep -E "(ClusterIP|haproxy).*(Started|FAILED|exit)"'
	lab run a crm --force configure delete not-on-c haproxy-then-vip vip-with-haproxy haproxy-clone ClusterIP haproxy
}

@test "two addresses over two balancers: each node has its own, and both are whole" {
	load_example balancers.crm
	until_true 90 answers_from $ONE a
	until_true 90 answers_from $TWO b
	until_true 60 is_whole a
	until_true 60 is_whole b
}

# Visitors come to an address, and some of them stay (visitors.py).
visit() { # RATE STAY ADDRESS
	rm -f "$STATE/visit" "$STATE/visits"
	cp "$TESTS/support/visitors.py" "$STATE/"
	mkfifo "$STATE/visit"
	lab run client env VISITORS_PATIENCE="${patience-}" python3 -B /run/lab/visitors.py "$@" <"$STATE/visit" >"$STATE/visits" 3>&- &
	exec 8>"$STATE/visit"
	until_true 30 test -s "$STATE/visits"
}

# Ends that. What has happened to them is in $visits; of those who stayed all are still served by NODE.
leave() { # NODE
	exec 8>&-
	wait $!
	visits=$(tail -n 1 "$STATE/visits")
	[[ $visits == *'"failed": 0,'*'"cut": 0,'*"\"open_nodes\": {\"$1\": "[0-9]*'}'* ]] || fail "$visits"
}

move() { # ADDRESS NODE
	lab run a crm_resource --move --resource "$1" --node "$2"
	lab run a crm_resource --wait
	lab run a crm_resource --clear --resource "$1"
}

# What a move leaves on a node until old connections have ended.
remains() { # NODE
	lab run "$1" sh -c 'for family in -4 -6; do
			ip $family rule
			ip $family route show table 7199
			ip $family neigh show nud permanent
		done | grep -v "lookup [lmd]"
		ip -o addr show dev lo to '"$NETWORK"'.0/24
		nft list tables | grep move
		ls /run/relevo | grep -E "leaving|passing"
		grep -lsE "vip-(leave|pass)" /proc/[0-9]*/comm' 2>/dev/null
}

nothing_remains() {
	[ -z "$(remains a; remains b)" ]
}

@test "a planned move there and back: no visitor waits in vain, and those who stay are served on" {
	visit 200 4 $ONE
	move vip1 b
	[ -n "$(remains a)" ]
	[ -n "$(remains b)" ]
	answers_from $ONE b
	lab run b env OCF_RESOURCE_INSTANCE=vip1 OCF_RESKEY_ip=$ONE OCF_RESKEY_nic=br0 OCF_CHECK_LEVEL=10 $AGENTS/vip monitor
	move vip1 a
	answers_from $ONE a
	leave a
	[[ $visits == *'"nodes": {"a": '*', "b": '* ]] || fail "$visits"
	until_true 20 nothing_remains
	run -1 grep -E 'migrate_(to|from) .* on [ab]: (error|Timed)' "$STATE"/log/[ab]/pacemaker/pacemaker.log
}

reports_connections() { # NODE
	lab run c relevo doctor | grep "connections to 'vip1' are still open on '$1'"
}

@test "an address that returns to its open connections does not restart the resource that migrates after it" {
	lab run a crm --force configure <<-'END'
		primitive follower ocf:pacemaker:Dummy params op_sleep=1 meta allow-migrate=true
		colocation follower-with-vip1 inf: follower vip1
		order follower-after-vip1 Mandatory: vip1 follower
		commit
	END
	lab wait-idle
	visit 20 4 $ONE
	move vip1 b
	until_true 10 reports_connections a
	lab wait-idle
	move vip1 a
	leave a
	until_true 20 nothing_remains
	until_true 10 eval '! reports_connections a'
	run -1 grep -iE 'aborted by.*relevo-(leaving|connections)' "$STATE"/log/*/pacemaker/pacemaker.log
	lab run a crm --wait resource stop follower
	lab run a crm configure delete follower
	run -0 sed -nE 's/.*Result of (start|migrate_from) operation for follower.*/\1/p' "$STATE"/log/[ab]/pacemaker/pacemaker.log
	[ "${lines[*]}" = "start migrate_from migrate_from" ]
}

@test "a drill waits until old connections have ended, which relevo status shows" {
	visit 20 4 $ONE
	lab run c relevo drill move vip1 --yes --folder=/run/drills >"$STATE/drill" 2>&1 3>&- 8>&- &
	drill=$!
	until_true 60 grep -qE "Waiting: [0-9]+ (connection that was|connections that were) open before an address moved" "$STATE/drill"
	run lab run c relevo status
	[[ $output =~ " b ("[0-9]+" connection"s?" still on a) " ]] || fail "$output"
	exec 8>&-
	wait $drill || fail "$(cat "$STATE/drill")"
	grep -q "vip1 went from a to b live, and is back" "$STATE/drill"
	visits=$(tail -n 1 "$STATE/visits")
	[[ $visits == *'"failed": 0,'*'"cut": 0,'* ]] || fail "$visits"
}

# Puts a script before the agent on a node. It is called as the agent is, which is /run/agent there.
interpose() { # NODE SCRIPT
	printf '#!/bin/sh\n%s\nexec /run/agent "$@"\n' "$2" >"$STATE/before-$1"
	lab run "$1" sh -c 'umount -l '$AGENTS'/vip 2>/dev/null; cp '$AGENTS'/vip /run/agent
		cp /run/lab/before-'"$1"' /run/before && chmod 755 /run/before /run/agent && mount --bind /run/before '$AGENTS/vip
}

@test "an agent or its process that is killed at any step of a move leaves nothing, and the address serves" {
	killed='kill -KILL $(sed -n "s/^process=\([0-9]*\) .*/\1/p" /run/relevo/vip-vip1+%s)'
	ended='/run/agent "$@" & %s; kill -KILL $!; exit 1'
	while IFS='|' read -r -u 4 to node action script; do
		interpose $node "[ \$1 != $action ] || { umount -l $AGENTS/vip; $script; }"
		move vip1 $to
		until_true 30 answers_from $ONE $to
	done 4<<-END
		b|a|migrate_to|$(printf "$ended" 'sleep 0.002')
		a|b|stop|$(printf "$killed" leaving)
		b|b|migrate_from|$(printf "$ended" 'until [ -e /run/relevo/vip-vip1+passing ]; do :; done')
		a|a|migrate_from|$(printf "$ended" 'sleep 0.02')
		b|b|monitor|$(printf "$killed" passing)
	END
	until_true 30 nothing_remains || fail "$(remains a; remains b)"
	move vip1 a
	until_true 30 nothing_remains
}

# A node that came back before its fencing would lose its power again.
bring_back() { # NODE
	lab wait-fenced "$1"
	lab on "$1"
	until_true 60 is_whole "$1"
}

# The new node has it already, or is only about to.
@test "the new node dies in the middle of a move: the old one serves, and who stayed there keeps the connection" {
	local patience=15 # TCP retransmits after 3, 6.2 and 12.6 s, and the fencing takes 3 to 4 s
	for moment in migrate_from monitor; do
		interpose b "[ \$1 != $moment ] || { touch /run/lab/reached; exec sleep 600; }"
		rm -f "$STATE/reached"
		visit 20 4 $ONE
		lab run a crm_resource --move --resource vip1 --node b
		until_true 60 test -e "$STATE/reached"
		lab kill b
		lab run a crm_resource --clear --resource vip1
		until_true 90 answers_from $ONE a
		exec 8>&-
		wait $!
		visits=$(tail -n 1 "$STATE/visits")
		[[ $visits == *'"cut": 0,'*'"open_nodes": {"a": 4}'* ]] || fail "$moment: $visits"
		bring_back b
		until_true 30 nothing_remains || fail "$(remains a; remains b)"
	done
}

@test "the old node dies after a move: the new one serves, and forgets it" {
	visit 20 4 $ONE
	move vip1 b
	lab kill a
	until_true 60 nothing_is_passed
	answers_from $ONE b
	exec 8>&-
	wait $!
	visits=$(tail -n 1 "$STATE/visits")
	[[ $visits == *'"cut": 4,'* ]] || fail "$visits"
	bring_back a
	move vip1 a
	until_true 30 nothing_remains
}

nothing_is_passed() {
	[ -z "$(remains b)" ]
}

@test "a node loses its power: the other has both addresses, and sessions stick as before" {
	server=$(ask $ONE)
	for _ in {1..5}; do
		[ "$(ask $ONE)" = "$server" ]
	done
	cuts=$(power_cuts a)
	lab kill a
	until_true 90 answers_from $ONE b
	answers_from $TWO b
	for _ in {1..5}; do
		[ "$(ask $ONE)" = "$server" ]
	done
	[ "$(power_cuts a)" -ge $((cuts + 2)) ] # the cut, and the fencing after it
	until_true 60 cluster_says b 'has peers that are not connected: a'
	bring_back a
	answers_from $ONE b
	lab run a crm_resource --move --resource vip1 --node a
	until_true 60 answers_from $ONE a
	lab run a crm_resource --clear --resource vip1
	until_true 60 is_whole b
	[ "$(ask $ONE)" = "$server" ]
}

@test "pacemaker changes a parameter by reload-agent, without a restart and a lost request" {
	before=$(lab run b sed -n 's/^process=//p' /run/relevo/balancer-balancer)
	lab run a crm_resource --resource balancer --set-parameter min_up --parameter-value 2
	lab run a crm_resource --wait
	until_true 60 reloaded
	[ "$(lab run b sed -n 's/^process=//p' /run/relevo/balancer-balancer)" = "$before" ]
	answers_from $TWO b
}

reloaded() {
	grep -q 'Requesting local execution of reload-agent operation for balancer on b' \
		"$STATE/log/b/pacemaker/pacemaker.log"
}

@test "a balancer that is killed is started again, and its address serves" {
	lab run b sh -c 'kill -KILL $(cut -d" " -f1 /run/relevo/balancer-balancer.pid)'
	until_true 90 answers_from $TWO b
	until_true 90 restarted
	until_true 60 is_whole b
}

restarted() {
	lab run b sh -c 'kill -0 $(cut -d" " -f1 /run/relevo/balancer-balancer.pid)'
}

@test "one address with one balancer moves as a whole, and back" {
	for resource in vip1 vip2 balancers; do
		lab run a crm_resource --meta --resource $resource --set-parameter target-role --parameter-value Stopped
	done
	lab run a crm_resource --wait
	lab run a crm --force configure delete balancers vip1 vip2 balancer
	load_example balancer-pair.crm
	until_true 90 answers_from $ONE a
	lab run a crm_standby --node a --update on
	until_true 90 answers_from $ONE b
	until_true 60 lab run a sh -c '! pidof haproxy'
	lab run a crm_standby --node a --delete
	lab run a crm_resource --wait
	answers_from $ONE b
	lab run a crm_resource --move --resource site --node a
	until_true 90 answers_from $ONE a
	lab run a crm_resource --clear --resource site
}
