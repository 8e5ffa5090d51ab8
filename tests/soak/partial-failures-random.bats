#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: uml
# night: four hosts with their own kernels, and the real limits
# minutes: 60
# partial-failures-random: faults of partial-faults.bash in an order drawn by SEED, for ROUNDS rounds or for
# PARTIAL_MINUTES. It is the soak `partial`: see README.md.
export NETWORK=10.184.8
# shellcheck disable=SC2034 # partial-cluster.bash reads it
declare -gA STORAGE_OF=([g1]=drbd [g2]=iscsi [g3]=nfs)
load ../support/partial-failures.bash

VMS=(g1 g2 g3)
# FAULT:HOSTS:VM. `one` is the host of the VM, and `idle` the other one.
FAULTS=(cut_uplink:{one,all}:any lose_gateway:{one,all}:any lose_link:one:any flap_uplink:one:any pause_network:one:any
	fail_storage:one:g1 fail_storage:{one,all}:{g2,g3} hang_storage:{one,all}:{g1,g2,g3} fail_storage:idle:any
	fill_storage:one:g3 break_haproxy_file:idle:any panic:one:any freeze:one:any end_service:one:any)
IO_TIMEOUT=60

lose_link() { # HOST VM
	lose "$1" replication
}

flap_uplink() { # HOST VM
	local seconds
	for seconds in 3 12 6; do
		cut_uplink "$1"
		holds_until $(($(elapsed) + seconds)) true
		repair
		holds_until $(($(elapsed) + 6)) true
	done
}

pause_network() {
	lab pause all 4
}

fill_storage() {
	fill_export
}

panic() { # HOST VM
	ask_guest "$2" panic
}

freeze() { # HOST VM
	stop_qemu "$2"
}

end_service() { # HOST VM
	ask_guest "$2" end-service
}

# On the quorum node, which has none of the faults of a single host.
# shellcheck disable=SC2016 # for the host's shell
watch_status() {
	on c '[ -e /var/log/status-calls ] || setsid -f sh -c "while :; do begin=\$(date +%s.%N); relevo status >/run/status 2>&1
		code=\$?; echo \$begin \$(date +%s.%N) \$code; sleep 5; done" >/var/log/status-calls 2>/dev/null'
}

prepare() {
	local vm
	for vm in "${VMS[@]}"; do
		need_vm "$vm" "--check=http://$(address_of "$vm")/"
		set_io_timeout "$vm" ${IO_TIMEOUT}s
	done
	need_service
	watch_status
}

play() { # FAULT one|idle|all VM SECONDS
	local node nodes vm hangs=
	nodes=$(host_of "$3")
	[ "$2" != idle ] || nodes=$(other "$nodes")
	[ "$2" != all ] || nodes='a b'
	[ "$1" != hang_storage ] || hangs=1
	# The LUN and the export are on the uplink's network, so they hang for the VMs of a host that is cut off.
	[[ $1:$2 != cut_uplink:one || " $(host_of g2) $(host_of g3) " != *" $nodes "* ]] || hangs=1
	begin "${VMS[@]}" www
	for node in $nodes; do
		"$1" "$node" "$3"
	done
	holds_until "$4" true
	[[ $1 != @(panic|freeze|end_service) ]] || await_use "$3"
	recover
	is_back "$3"
	await_use "${VMS[@]}" www
	await_trust
	[ "$2" != all ] || nothing_happens
	[ "$2" != idle ] || stays "$3"
	[ -n "$hangs" ] || nobody_is_fenced
	no_write_is_lost "${VMS[@]}"
	python3 -SB "$TESTS/soak/silence.py" "$STATE/log/c/status-calls" "$STATE"/log/client/*.uses
}

@test "after partial failures all VMs run with their writes, and relevo status has hidden no outage" {
	local seed=${SEED:-$RANDOM} end=$((SECONDS + 60 * ${PARTIAL_MINUTES:-0})) round index fault hosts vm seconds left=()
	for ((round = 1; ${PARTIAL_MINUTES:-0} ? SECONDS < end : round <= ${ROUNDS:-4}; round++)); do
		prepare
		((${#left[@]})) || left=("${FAULTS[@]}")
		RANDOM=$((seed + round))
		index=$((RANDOM % ${#left[@]})) seconds=$((75 + RANDOM % 60))
		IFS=: read -r fault hosts vm <<<"${left[index]}"
		[ "$vm" != any ] || vm=${VMS[RANDOM % ${#VMS[@]}]}
		note "SEED=$seed, round $round: $fault, $hosts, $vm, $seconds s"
		play "$fault" "$hosts" "$vm" "$seconds"
		left=("${left[@]:0:index}" "${left[@]:index+1}")
	done
}
