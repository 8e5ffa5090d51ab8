#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: it starts and stops services many times
# serve-cluster: relevo serve in a running cluster. The backends are ports of the third node, and a client asks
# from outside. The suite reference-d has VMs, load and the loss of a host.
load ../support/node.bash

NETWORK=10.183.9
ONE=$NETWORK.101
TWO=$NETWORK.102
SIX=2001:db8:9::100
BACKENDS=$NETWORK.3:9001,$NETWORK.3:9002,$NETWORK.3:9003

write_backends() {
	cat <<-END
		global
		 maxconn 100
		defaults
		 mode http
		 timeout connect 2s
		 timeout client 30s
		 timeout server 30s
		 timeout tarpit 6s
		frontend backends
		 bind :9001-9004
		 http-request tarpit deny_status 200 if { path /slow }
		 http-request deny if { path /health } { dst_port 9003 }
		 http-request return content-type text/plain lf-string "%[dst_port] %[req.hdr(x-forwarded-proto)]%[req.hdr(x-mine)]\n"
	END
}

setup_file() {
	local number=1 node
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name serve --network $NETWORK --plain a,b,c --ssh --token 1000 up
	for node in a b c client; do
		lab run $node ip address add 2001:db8:9::$((number++))/64 dev br0 nodad
	done
	printf "address add $NETWORK.%s/24 dev br0\n" {201..206} | lab run client ip -batch -
	write_backends >"$STATE/backends.cfg"
	lab run c haproxy -D -f /run/lab/backends.cfg 3>&-
	for name in one two; do
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=$name \
			-addext "subjectAltName=IP:$SIX" -keyout "$STATE/$name.key" -out "$STATE/$name.crt" 2>/dev/null
	done
	lab wait-online
}

teardown_file() {
	lab down
}

setup() {
	require_lab
}

relevo() {
	lab run a relevo "$@" --yes --timeout=60s
}

get() { # CURL-ARGUMENT...
	lab run client curl -sSfgm 10 "$@"
}

# The ports of the backends that answer six requests.
backends_of() { # URL [CURL-ARGUMENT...]
	get "${@:2}" "$1" "$1" "$1" "$1" "$1" "$1" | cut -d' ' -f1 | sort -u | xargs
}

has_backends() { # PORTS URL [CURL-ARGUMENT...]
	[ "$(backends_of "${@:2}")" = "$1" ]
}

holder() { # ADDRESS
	local node
	for node in a b c; do
		[ -z "$(lab run $node ip -o address show to "$1")" ] || echo $node
	done
}

# Prints "VISITOR BACKEND" for each.
# shellcheck disable=SC2016 # for the client's shell
visit() { # ADDRESS VISITOR...
	lab run client sh -ec 'address=$1; shift
		for visitor; do echo "$visitor $(curl -sSfm 5 --interface "$0.$visitor" "http://$address/")"; done' $NETWORK "$@" | sort
}

has_sessions() { # ADDRESS
	[ "$(visit "$1" {206..201})" = "$(<"$STATE/sessions")" ]
}

knows_sessions() { # NODE
	[ "$(lab run "$1" python3 -Sc 'import socket
master = socket.socket(socket.AF_UNIX)
master.connect("/run/relevo/balancer-www-balancer.sock")
master.sendall(b"@1 show table www-servers\n")
master.shutdown(socket.SHUT_WR)
print(master.makefile().read())' | grep -c "key=::ffff:$NETWORK.20[1-6]")" = 6 ]
}

is_gone() { # SERVICE
	local node
	lab wait-gone resource "$1" || return
	for node in a b c; do
		lab run $node test ! -e "/etc/relevo/$1.cfg" -a ! -e "/etc/relevo/$1.pem" || return
		run -1 lab run $node pgrep -f "^[^ ]*haproxy .*/etc/relevo/$1.cfg" || return
	done
}

@test "an address that another machine has is refused" {
	run -2 relevo serve www --address=$NETWORK.201/24 --hosts=a,b
	[[ $output == *"MAC address"* ]] || fail "$output"
	run -2 relevo serve www --address=2001:db8:9::4/64 --hosts=a,b
	[[ $output == *"MAC address"* ]] || fail "$output"
}

@test "two addresses are active on two hosts, which share their sessions" {
	relevo serve www --address=$ONE/24,$TWO/24 --to=$BACKENDS --port=80 --sticky --pin --hosts=a,b
	[ "$(holder $ONE) $(holder $TWO)" = 'a b' ]
	visit $ONE {201..206} >"$STATE/sessions"
	[ "$(cut -d' ' -f2 "$STATE/sessions" | sort -u | xargs)" = '9001 9002 9003' ]
	until_true 10 knows_sessions b
	has_sessions $TWO
	run -0 relevo serve www --address=$ONE/24,$TWO/24 --to=$BACKENDS --port=80 --sticky --pin --hosts=a,b
	[ "$output" = 'www: nothing to do' ]
}

@test "sessions survive a reload, and an addition on one host reaches the other" {
	lab run b sed -i 's/^# relevo end frontend/&\n\thttp-request set-header X-Mine -mine/' /etc/relevo/www.cfg
	relevo change www to=+$NETWORK.3:9004
	sed -i 's/$/-mine/' "$STATE/sessions"
	has_sessions $ONE
	has_sessions $TWO
}

has_slow_request() {
	[ -n "$(lab run client ss -Htn state established dst $ONE)" ]
}

@test "a backend that is taken out finishes its request before the command ends" {
	relevo change www to=$NETWORK.3:9001 sticky=no
	get -o /dev/null -w '%{http_code}' "http://$ONE/slow" >"$STATE/slow" 3>&- &
	until_true 5 has_slow_request
	relevo change www to=$NETWORK.3:9002
	run -1 has_slow_request
	wait $!
	[ "$(<"$STATE/slow")" = 200 ]
	has_backends 9002 "http://$ONE/"
}

@test "IPv6, TLS, a health check and a cookie; the certificate is replaced, and an address removed" {
	relevo change www address=+$SIX/64,-$TWO to=$BACKENDS check=/health port=80,443 sticky=cookie \
		certificate=/run/lab/one.crt,/run/lab/one.key
	[ -z "$(holder $TWO)" ]
	until_true 10 has_backends '9001 9002' "https://[$SIX]/" --cacert /run/lab/one.crt
	[[ $(backends_of "http://$ONE/" --cookie /dev/null) == 900[12] ]]
	relevo change www certificate=/run/lab/two.crt,/run/lab/two.key
	[[ $(get --cacert /run/lab/two.crt "https://[$SIX]/") == *' https-mine' ]]
}

@test "a change whose port is in use on one host is rolled back" {
	write_backends | sed 's/:9001-9004/:81/; s/^global/&\n noreuseport/' >"$STATE/other.cfg"
	lab run b haproxy -D -f /run/lab/other.cfg 3>&-
	before=$(lab run a cat /etc/relevo/www.cfg)
	run -1 relevo change www port=+81
	[[ $output == *'all changes were rolled back' ]] || fail "$output"
	[ "$(lab run a cat /etc/relevo/www.cfg)" = "$before" ]
	run -7 get "http://$ONE:81/"
	get "http://$ONE/"
}

@test "a check that all backends refuse is rolled back, and a renewal does not wait for a host that is off" {
	run -1 relevo change www to=$NETWORK.3:9003
	[[ $output == *'HTTP code 403'*'all changes were rolled back' ]] || fail "$output"
	lab kill a
	lab wait-fenced a
	lab run b relevo change www certificate=/run/lab/one.crt,/run/lab/one.key --yes --timeout=60s
	get --cacert /run/lab/one.crt "https://[$SIX]/"
	lab on a
	lab wait-online
	lab run a ip address replace 2001:db8:9::1/64 dev br0 nodad
	run -1 lab run a relevo status --timeout=60s
	[[ $output == *'a has missed a change'* ]] || fail "$output"
	relevo serve www
	relevo move www a
	get --cacert /run/lab/one.crt "https://[$SIX]/"
}

@test "a service that does not start leaves nothing, and then works with TCP on another port" {
	run -1 relevo serve sql --address=$TWO/24 --to=$NETWORK.3:9004 --tcp --port=81 --hosts=a,b
	[[ $output == *'does not start on b'*'all changes were rolled back' ]] || fail "$output"
	is_gone sql
	relevo serve sql --address=$TWO/24 --to=$NETWORK.3:9004 --tcp --hosts=a,b
	[ "$(get "http://$TWO:9004/")" = '9004 ' ]
}

@test "a service moves to another host, loses its balancer, and is removed" {
	relevo change sql hosts=c port=82
	[ "$(holder $TWO) $(get "http://$TWO:82/")" = 'c 9004 ' ]
	relevo change sql to=-
	[ "$(holder $TWO)" = c ]
	run -7 get "http://$TWO:82/"
	relevo remove sql
	is_gone sql
	get "http://$ONE/"
	relevo remove www
	[ -z "$(holder $ONE)$(holder $SIX)" ]
	is_gone www
}
