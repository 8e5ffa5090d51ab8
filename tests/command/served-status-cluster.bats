#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: it waits for several monitors, and cuts the power of a director
# served-status-cluster: the backends of a service of relevo serve travel through the real pacemaker-attrd. a and b
# are directors. c has the servers, and runs the commands.
load ../support/node.bash

NETWORK=10.183.9
export LAB_SECONDS=120

start_server() { # PORT
	printf 'defaults\n mode http\n timeout client 9s\nfrontend s\n bind *:%d\n http-request return status 200\n' "$1" >"$STATE/$1.cfg"
	lab run c haproxy -D -p "/run/$1.pid" -f "/run/lab/$1.cfg" 3>&-
}

on_c() { # SUBCOMMAND ARGUMENT...
	lab run c relevo "$@" --timeout=60s
}

setup_file() {
	local node
	export STATE=$BATS_FILE_TMPDIR/state
	lab --name servedstatus --network "$NETWORK" --ssh --plain a,b,c --token 1000 up
	lab wait-online
	for node in a b; do lab run c crm_attribute --node $node --name role --update balancer; done
	start_server 9001
	start_server 9002
	on_c serve www --address="$NETWORK.100/24" --to="$NETWORK.3:9001,$NETWORK.3:9002" --port=80 --sticky --pin --yes
}

teardown_file() {
	lab down
}

# Asks as a user who is only in the group haclient.
shows() { # PATTERN
	lab run c setpriv --reuid=nobody --regid=haclient --clear-groups relevo status --timeout=60s >"$STATE/status" 2>&1
	grep -Eq "$1" "$STATE/status"
}

comes_to_show() { # PATTERN
	until_true 12 shows "$1" || fail "no '$1' in: $(cat "$STATE/status")"
}

director() {
	lab run c crm_resource --quiet --locate --resource www-ip1
}

other_director() {
	director | tr ab ba
}

cib_version() {
	lab run c cibadmin --query --xpath /cib --no-children | grep -Eo '(epoch|num_updates)="[0-9]+"' | xargs
}

@test "a backend that fails is named on a node without a balancer, and the CIB does not change" {
	local before
	comes_to_show "^www +$NETWORK.100 +2 of 2$"
	grep -E '^www-ip1 .* moves to [ab] ' "$STATE/status"
	run -1 grep '^! www' "$STATE/status"
	lab wait-idle c
	before=$(cib_version)
	# shellcheck disable=SC2016 # for the node's shell
	lab run c sh -c 'kill "$(cat /run/9002.pid)"'
	comes_to_show "^! www: 1 of 2 backends is down: $NETWORK.3:9002$"
	[ "$(cib_version)" = "$before" ]
}

@test "move, drill and drain take the address to the other director while a backend is down" {
	local target
	target=$(other_director)
	on_c move www "$target" --yes
	[ "$(director)" = "$target" ]
	run -0 on_c drill move www --yes --folder=/run/drills
	[[ $output == *"clients of $NETWORK.100:80 may notice"*"www-ip1 went from $target to "?" live, and is back"* ]] || fail "$output"
	on_c drain "$target" --yes
	[ "$(other_director)" = "$target" ]
	on_c drain "$target" --end --yes
	[ "$(director)" = "$target" ]
}

@test "the backends are unknown while no monitor runs" {
	lab run c crm_attribute --name maintenance-mode --update true
	comes_to_show "^www +$NETWORK.100 +unknown$"
	start_server 9002
	lab run c crm_attribute --name maintenance-mode --delete
	comes_to_show "^www +$NETWORK.100 +2 of 2$"
}

@test "after the loss of a director, the other one's backends count, and the address has nowhere to go" {
	local active survivor
	active=$(director) survivor=$(other_director)
	lab kill "$active"
	comes_to_show "^www-ip1 +address +$survivor "
	comes_to_show "^! $survivor: if it failed now, .*www-ip1.* would not run"
	comes_to_show "^www +$NETWORK.100 +2 of 2$"
}
