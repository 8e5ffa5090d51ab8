#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: five hosts and 24 web servers under load
# alone: a response that takes 2 s is a failure
# reference-d: system D of docs/reference-systems.md: two directors, and three servers with 24 stand-in VMs without
# failover. VMS_PER_HOST (2 to 8) makes it smaller.
load ../support/stand-ins.bash
load ../support/wrk.bash

NETWORK=10.183.4
SERVERS=(s1 s2 s3)
HOSTS=("${SERVERS[@]}" lb1 lb2)
VMS_PER_HOST=${VMS_PER_HOST-8}
VMS=$((3 * VMS_PER_HOST))
URL=http://$NETWORK.100/
# The last bytes of the client's further addresses: each is a visitor.
VISITORS=({201..212})
NEW_VISITORS=({213..242})
LAST_VISITORS=({243..254})

setup_file() {
	local visitor
	begin_stand_ins refd lb1,lb2
	for visitor in "${VISITORS[@]}" "${NEW_VISITORS[@]}" "${LAST_VISITORS[@]}"; do
		echo "address add $NETWORK.$visitor/24 dev br0"
	done | lab run client ip -batch -
}

in_lab() { # HOST SUBCOMMAND ARGUMENT...
	case $2:$3 in
	join:s2) relevo_on "$@" "$(fence "${SERVERS[@]}")" ;;
	join:lb1) relevo_on "$@" "$(fence lb1 lb2)" ;;
	add:*) ((${3: -1} > VMS_PER_HOST)) || add_vm "$1" "${@:3}" ;;
	*) relevo_on "$@" ;;
	esac
}

add_vm() { # HOST VM OPTION...
	relevo_on "$1" add "${@:2}" --memory=64M --vcpus=1 --system=linux2016
}

director() { # that has the address
	local host
	for host in lb1 lb2; do
		! lab run $host ip address show dev br0 2>/dev/null | grep -qF " $NETWORK.100/" || echo $host
	done
}

other_director() { # DIRECTOR
	echo "lb$((3 - ${1#lb}))"
}

# Prints "VISITOR VM" for a request of each, in this order.
# shellcheck disable=SC2016 # for the client's shell
visit() { # VISITOR...
	lab run client sh -ec 'url=$1; shift; for visitor; do
		vm=$(curl -sSfm 5 --interface "$0.$visitor" "$url"); echo "$visitor $vm"; done' $NETWORK "$URL" "$@"
}

# Prints an expression about the last status, in which `www` is the service.
from_status() { # PYTHON
	python3 -c 'import json, sys
status = json.load(open(sys.argv[1]))
www, = (service for service in status["balancers"] if service["name"] == "www")
print(eval(sys.argv[2]))' "$STATE/status.json" "$1"
}

has_backends() { # UP ALL
	ask_status s1 || return
	[ "$(from_status 'www["backends"] and (www["backends"]["up"], www["backends"]["total"])')" = "($1, $2)" ]
}

# Runs a command while connections are kept alive, and others are opened for each request.
without_failure() { # COMMAND...
	local load failures
	begin_load kept "$URL"
	begin_load new "$URL" -H 'Connection: close'
	"$@"
	for load in kept new; do
		keeps_loading $load 400 # 5 s, in which a stalled connection shows
	done
	for load in kept new; do
		failures=$(end_load $load)
		[ -z "$failures" ] || fail "$load connections: $(cat "$STATE/log/client/$load.wrk")"
		echo "# $load connections: $(grep -o '[0-9]* requests in [^,]*' "$STATE/log/client/$load.wrk")" >&3
	done
}

@test "the page's commands build two directors in front of the web servers" {
	local vm
	reference D
	lab wait-idle s1
	running "${HOSTS[@]}" >"$STATE/running"
	[ "$(grep -cE '^w([123])[1-8] s\1$' "$STATE/running") $(wc -l <"$STATE/running")" = "$VMS $VMS" ] || fail "$(cat "$STATE/running")"
	while read -r vm _; do
		[ "$(lab run client curl -sfm 5 "http://$NETWORK.1${vm#w}/" </dev/null)" = "$vm" ]
	done <"$STATE/running"
	[[ $(director) = lb[12] ]]
	for host in "${SERVERS[@]}"; do
		run -1 lab run "$host" pgrep -x haproxy
	done
	until_true 20 has_backends $VMS $VMS
	[ "$(from_status 'status["problems"]')" = '[]' ] || fail "$(from_status 'status["problems"]')"
	visit "${VISITORS[@]}" >"$STATE/sessions"
}

@test "the load shows a bad status and a closed connection as failures" {
	begin_load missing "http://$NETWORK.111/missing"
	[ "$(end_load missing)" = status ]
	begin_load closed "http://$NETWORK.111/close"
	keeps_loading closed 8
	[ "$(end_load closed)" = read ]
}

@test "no request fails while a backend is added, and it gets visitors" {
	without_failure add_vm s1 w19 --image="$IMAGE" --folder=/var/lib/libvirt/images --address=$NETWORK.119/24 --hosts=s1
	until_true 20 has_backends $((VMS + 1)) $((VMS + 1))
	visit "${NEW_VISITORS[@]}" | grep ' w19$'
}

# The load has one source address, so all of it is on the VM that goes.
@test "no request fails while the busy backend is removed" {
	local vm
	vm=$(lab run client curl -sfm 5 "$URL")
	begin_load direct "http://$NETWORK.1${vm#w}/"
	without_failure relevo_on s1 remove "$vm"
	[[ $(end_load direct) == *stalled* ]]
	for load in kept new; do
		[ "$(head -n 1 "$STATE/log/client/$load.answers")" = "$vm" ]
		[ "$(tail -n 1 "$STATE/log/client/$load.answers")" != "$vm" ]
	done
	until_true 20 has_backends $VMS $VMS
	visit "${VISITORS[@]}" >"$STATE/now"
	[ -z "$(grep -v " $vm$" "$STATE/sessions" | comm -23 - "$STATE/now")" ] || fail "$(paste "$STATE/sessions" "$STATE/now")"
}

@test "no request fails while the address moves to the other director" {
	local target
	target=$(other_director "$(director)")
	without_failure relevo_on s1 move www "$target"
	[ "$(director)" = "$target" ]
}

# Only the active director has seen these visitors. They return in reverse order, so that round robin cannot
# repeat itself. Without its table the other director gives them other VMs, so no hash of the address decides.
@test "sessions survive the loss of the active director" {
	local active reversed
	active=$(director)
	mapfile -t reversed < <(printf '%s\n' "${LAST_VISITORS[@]}" | tac)
	visit "${LAST_VISITORS[@]}" >"$STATE/sessions"
	lose "$active" s1
	[ "$(director)" = "$(other_director "$active")" ]
	visit "${reversed[@]}" >"$STATE/now"
	diff "$STATE/sessions" <(tac "$STATE/now")
	lab run s1 crm_resource --restart --resource www-balancers --timeout=120s
	visit "${reversed[@]}" >"$STATE/now"
	run -1 diff "$STATE/sessions" <(tac "$STATE/now")
}

@test "after the loss of a server, status counts its backends as down, and not its VMs as problems" {
	local lost
	lost=$(running s3 | cut -d' ' -f1 | paste -sd'|')
	lose s3 s1
	until_true 20 has_backends "$(running s1 s2 | wc -l)" $VMS
	run -0 from_status 'status["problems"]'
	[[ $output == *s3* && ! $output =~ $lost ]] || fail "$output"
	run -0 visit "${VISITORS[@]}" "${NEW_VISITORS[@]}"
	[[ ! $output =~ $lost ]] || fail "$output"
}
