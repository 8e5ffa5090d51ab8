#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# served-operations: status, metrics, move, drain and drill on a service of relevo serve. The CIB is a file, and
# the balancers' reports are lines of another.
load ../support/simulated-cluster.bash

balancer() { # ID CLONE
	RESOURCES+="<clone id='$2'><primitive id='$1' class='ocf' provider='relevo' type='balancer'>
		<operations><op id='$1.monitor' name='monitor' interval='10s'/></operations></primitive></clone>"
	allow "$2" lb1 lb2
}

# Two directors in front of w1, which fails over, and of w2 and w3, which do not.
start_farm() { # ADDRESS...
	local name number=0 members="<obj_ref id='www-balancers'/>"
	host a 8
	host b 8
	host lb1 - role=balancer
	host lb2 - role=balancer
	vm w1 1 a
	allow w1 a b
	for name in w2 w3; do
		vm $name 1 b
		INFIX=.allows. DISCOVERY=never rule $name .allowed-local -INFINITY '#uname' b
	done
	balancer www-balancer www-balancers
	for address; do
		name=www-ip$((++number))
		pairs instance_attributes $name "ip=$address"
		RESOURCES+="<primitive id='$name' class='ocf' provider='relevo' type='vip'>$XML</primitive>"
		constraint "<rsc_location id='$name-home' rsc='$name' node='lb$number' score='50'/>
			<rsc_colocation id='$name-with' rsc='$name' with-rsc='www-balancers' score='INFINITY'/>"
		allow $name lb1 lb2
		members+="<obj_ref id='$name'/>"
	done
	start_cluster
	cibadmin --modify --allow-create --xml-text "<configuration><tags><tag id='www'>$members</tag></tags></configuration>"
	setting version 1
	setting port 8080,8443
	setting to 'w*:80'
	setting state 0000abcd
	stand_in attrd_updater "case \$* in *--query*--all*) cat $PWD/reports ;; *) exit 78 ;; esac"
	report "3 0 0 0 +www-servers/w1 +www-servers/w2 +www-servers/w3"
}

setting() { # KEY VALUE
	crm_attribute --type crm_config --set-name relevo-service-www --name "relevo-service-www.$1" --update "$2"
}

report() { # OF-LB1 [OF-LB2]
	printf 'name="relevo-backends-%s" host="%s" value="%s"\n' "${BALANCER-www-balancer}" lb1 "1 $1" \
		"${BALANCER-www-balancer}" lb2 "${VERSION-1} ${2-$1}" >reports
}

live() { # EXIT-CODE SUBCOMMAND [OPTION...]
	run relevo "${@:2}" --timeout=60s
	[ "$status" = "$1" ] || fail "exit code $status: $output"
}

@test "status counts the backends, and names those that are down unless their VM is meant to be" {
	start_farm 192.0.2.100
	live 0 status
	has '^www +192.0.2.100 +3 of 3$' '^www-ip1 .* moves to lb2'
	report "3 0 0 0 +www-servers/w1 +www-servers/w2 +www-servers/w3" "1 2 0 0 -www-servers/w1 -www-servers/w2 +www-servers/w3"
	live 1 status
	has '^www +192.0.2.100 +1 of 3 +w1, w2$' '^! www: 2 of 3 backends are down, seen from lb2: w1, w2$'
	crm_resource --resource w1 --meta --set-parameter target-role --parameter-value Stopped
	settle
	report "2 1 0 0 -www-servers/w1 +www-servers/w2 +www-servers/w3"
	live 0 status
	report "1 1 0 0 -www-servers/w2 +www-servers:8443/w3"
	live 1 status
	has '^! www: 1 of 2 backends is down: w2$'
	report "0 3 0 0 -www-servers/w1 -www-servers/w2 -www-servers/w3"
	settle --node-fail b
	live 1 status
	has '^! www: none of its 3 backends is up$'
}

@test "a report that is missing, newer or no longer refreshed is unknown" {
	start_farm 192.0.2.100
	VERSION=2 report "3 0 0 0"
	live 1 status
	has '^www +192.0.2.100 +unknown$' '^! www: the state of its backends is unknown on lb2$'
	report "3 0 0 0"
	cibadmin --delete --xpath "//node_state[@uname='lb1']//lrm_rsc_op[@id='www-balancer_monitor_10000']"
	live 1 status
	has '^www +192.0.2.100 +unknown$' 'unknown on lb1$'
}

# bats test_tags=night
@test "VMs without failover are not missed while their host is down, and the report of a fenced director is ignored" {
	start_farm 192.0.2.100
	report "1 2 0 0 -www-servers/w2 -www-servers/w3 +www-servers/w1"
	live 1 status
	has '^! www: 2 of 3 backends are down: w2, w3$'
	settle --node-fail b
	live 1 status
	run -1 grep '^! www:' <<<"$output"
	report "0 3 0 0" "1 2 0 0 -www-servers/w2 -www-servers/w3 +www-servers/w1"
	settle --node-fail lb1
	live 1 status
	has '^www +192.0.2.100 +1 of 3 ' '^! lb2: if it failed now, .*www-ip1.* would not run'
	run -1 grep '^! www:' <<<"$output"
}

# bats test_tags=night
@test "status names a VM that a balancer lacks, and a change that has not finished" {
	start_farm 192.0.2.100
	report "3 0 0 0 +www-servers/w1 +www-servers/w2 +www-servers/w3" "3 0 0 0 +www-servers/w1 +www-servers/w3 +www-servers/own"
	live 1 status
	has '^! www: its balancer on lb2 is out of date, and lacks w2: run relevo serve www$'
	setting to '[2001:db8::7]:80,w1:80,w[3-9]:80'
	live 0 status
	crm_attribute --type crm_config --name relevo-service-www.state --delete
	live 1 status
	has '^! www: its last change has not finished: run relevo serve www$'
}

@test "a certificate is a problem two weeks before it expires, and so is a host that has missed a change" {
	start_farm 192.0.2.100
	setting expires $((EPOCHSECONDS + 13 * 86400))
	setting holders lb1,lb2,a
	live 1 status
	has '^! www: its certificate expires on ' '^! www: a has missed a change'
	setting holders lb1,lb2
	setting absent b,lb2
	live 1 status
	[ "$(grep 'missed a change' <<<"$output" | cut -d ' ' -f 3)" = b ]
	setting absent lb2
	setting lifetime $((40 * 86400))
	live 0 status
	setting expires 1700000000
	live 1 status
	has '^! www: its certificate expired on 2023-11-14'
}

# bats test_tags=night
@test "JSON, the metrics and the dashboard have the backends" {
	start_farm 192.0.2.100 2001:db8::100
	VERSION=2 report "1 1 1 0 -www-servers/w1 +www-servers/w2 +www-servers/w3"
	setting expires 4000000000
	live 0 metrics
	promtool check metrics <<<"$output"
	has '^relevo_certificate_expiry_timestamp_seconds\{service="www"\} 4000000000$'
	has '^relevo_balancer_backends\{service="www",node="lb1",state="up"\} 1$' \
		'^relevo_balancer_backends_known\{service="www",node="lb2"\} 0$'
	run -1 grep 'relevo_balancer_backends{.*lb2' <<<"$output"
	live 1 status --json
	has '"addresses":\["192.0.2.100","2001:db8::100"\],"backends":null' '"lb2":null' \
		'"lb1":\{"total":3,"up":1,"down":1,"maintenance":1,"unchecked":0,"down_names":\["w1"\]\}'
	report "0 0 0 3 +www-servers/w1 +www-servers/w2 +www-servers/w3"
	live 1 status
	has '^! www: no backend has passed a health check yet$'
	report "0 3 0 1 -www-servers/w1 -www-servers/w2 -www-servers/w3 +acme/certbot"
	live 1 status
	has '^! www: none of its 3 backends is up$'
	report "1 0 0 0 +acme/certbot"
	live 1 status
	has '^! www: has no backends'
	report "1 3 0 0 -www-servers/w1 -www-servers/w2 -www-servers/w3 +acme/certbot"
	live 1 status
	has '^! www: none of its 3 backends is up$'
	report "1 3 0 0 -www-servers/w1 -www-servers/w2 -acme/certbot +www-servers/w3"
	live 1 status
	has '^! www: 3 of 4 backends are down: w1, w2, certbot$'
	report "0 0 0 0"
	live 1 status --html
	has '<header class="down">' 'www has no backend that is up' 'backends up: 0 of 0' 'has no backends'
}

# bats test_tags=night
@test "a balancer that was configured by hand has its backends counted, and is a problem only if none is up" {
	host lb1 -
	host lb2 -
	balancer own owns
	start_cluster
	stand_in attrd_updater "cat $PWD/reports"
	BALANCER=own report "1 1 0 1 -api/s1 +web/s1 +web/s2"
	live 0 status
	has '^own +1 of 3, 1 not checked +api/s1$'
	BALANCER=own report "0 1 0 0 -api/s1"
	live 1 status
	has '^! own: none of its 1 backends is up$'
	BALANCER=own report "0 0 0 0"
	live 0 status
	rm reports
	live 0 status
	has '^own +unknown$'
}

# bats test_tags=night
@test "move takes the name of a service for all its addresses, and drain moves them off a director" {
	start_farm 192.0.2.100 192.0.2.101
	live 0 move www lb2 --yes
	[ "$(places www-ip1 www-ip2)" = "lb2 lb2" ]
	live 0 move www lb2 --yes
	has '^www is there already'
	live 2 move www a --yes
	has "'www-ip1' may not run on 'a'"
	live 0 move www --home --yes
	[ "$(places www-ip1 www-ip2)" = "lb1 lb2" ]
	live 0 move www-ip2 lb1 --yes
	live 0 move --home --yes
	[ "$(places www-ip1 www-ip2)" = "lb1 lb2" ]
	live 0 drain lb1 --yes
	[ "$(places www-ip1 www-ip2)" = "lb2 lb2" ]
	live 0 drain lb1 --end --yes
	[ "$(places www-ip1 www-ip2)" = "lb1 lb2" ]
	live 2 drill move www --yes --folder="$PWD"
	has "'www' has 2 addresses.*name one of www-ip1, www-ip2"
}

# bats test_tags=night
@test "a drill takes the name of a service, and probes its port without the balancer's file" {
	start_farm 127.0.0.2
	live 2 drill move www --folder="$PWD" </dev/null
	has 'www-ip1 stops on lb1 and starts on lb2' 'clients of 127.0.0.2:8080 '
	live 0 drill move www --folder="$PWD" --yes
	has 'www-ip1 went from lb1 to lb2, and is back'
}
