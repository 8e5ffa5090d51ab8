#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: six VMs migrate over a slow link
# drain-slow-link: relevo drain live-migrates six VMs whose memory together needs three times the migrate_to
# timeout on the link. The cluster has no migration-limit, and allows as many actions as a host with 16 cores.
load ../support/stamped.bash

GUESTS=(g1 g2 g3 g4 g5 g6)
export NETWORK=10.93.21
TIMEOUT_S=36

setup_file() {
	start_lab --name slowlink --token 10000
}

write_guests() {
	local guest
	for guest in "${GUESTS[@]}"; do
		write_xml "$guest" 2
		cat <<-END
			primitive $guest ocf:relevo:domain \
			  params config=/var/log/$guest.xml hypervisor=qemu:///system \
			  migration_transport=tcp migrate_options=--unsafe \
			  op start timeout=120s op stop timeout=60s \
			  op migrate_to timeout=${TIMEOUT_S}s op migrate_from timeout=60s \
			  op monitor interval=30s timeout=30s \
			  meta allow-migrate=true resource-stickiness=100
			location $guest-home $guest 50: a
			location $guest-not-on-c $guest resource-discovery=never -inf: c
		END
	done
	echo "property node-action-limit=32 load-threshold=1000%"
}

# QEMU does not send pages that are all zeros.
used_bytes() { # GUEST
	lab run a virsh qemu-monitor-command "$1" --hmp "pmemsave 0 $((96 << 20)) \"/run/lab/memory\"" >/dev/null
	python3 -c 'import sys
memory = open(sys.argv[1], "rb")
print(sum(len(page) for page in iter(lambda: memory.read(4096), b"") if page.strip(b"\0")))' "$STATE/memory"
}

sent_bytes() {
	lab run a tc -s qdisc show dev eth0 | awk '$1 == "Sent" { print $2; exit }'
}

@test "all six arrive live, although the command is interrupted and repeated" {
	local guest rate link_s said=$BATS_TEST_TMPDIR/said
	for guest in "${GUESTS[@]}"; do
		until_true 60 has_stamps "$guest" 1
	done
	lab wait-idle
	rate=$((${#GUESTS[@]} * $(used_bytes g1) / (3 * TIMEOUT_S)))
	lab run a tc qdisc add dev eth0 root tbf rate $((8 * rate))bit burst 64kb latency 50ms
	lab run c relevo drain a --yes --timeout=60s >"$said" 2>&1 3>&- &
	until_true 60 grep -q "has arrived on b (1 of 6)" "$said" || fail "$(<"$said")"
	lab run c kill_and_wait -TERM -x relevo
	wait $! || true
	[[ $(<"$said") == *"6 VMs migrate, 1 at a time, in about"*"has arrived on b (1 of 6), about"* ]] || fail "$(<"$said")"
	LAB_SECONDS=300 run -0 lab run c relevo drain a --yes --timeout=60s
	[[ $output == *"(6 of 6)"*"a is drained"* ]] || fail "$output"
	link_s=$(($(sent_bytes) / rate))
	echo "# the link was busy for $link_s s, at $((rate / 1024)) KiB/s" >&3
	((link_s >= 3 * TIMEOUT_S)) || fail "the link is too fast for this test"
	for guest in "${GUESTS[@]}"; do
		[ "$(place "$guest")" = b ]
		until_true 30 has_stamps "$guest" $(($(stamps "$guest") + 1))
		run -0 "$LAB/stamps.py" "$STATE/$guest.disk" 0
		[ ${#lines[@]} = 1 ] || fail "$guest booted again: $output"
	done
	no_failure
	run -0 lab run c cibadmin --query --scope crm_config
	[[ $output != *migration-limit* ]] || fail "$output"
}
