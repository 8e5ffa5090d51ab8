#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: ns
# night: it runs nine hosts, and each of them fails
# alone: nine hosts need the machine
# minutes: 60
# zones: system C of docs/reference-systems.md: three zones, each with two hosts and a spare, and 64 stand-in VMs on
# a shared directory. ZONES (intranet and at least one more) and VMS make it smaller, and LOSE names the hosts that fail.
load ../support/stand-ins.bash

export NETWORK=10.183.0
read -ra ZONE <<<"${ZONES-intranet admin dmz}"
VMS=${VMS-64}
HOSTS=()
for zone in "${ZONE[@]}"; do HOSTS+=("$zone"{1,2,3}); done
FIRST=${HOSTS[0]}

# Any two hosts hold the VMs of their zone, in MiB.
MEMORY=$((((VMS - 1) / ${#ZONE[@]} / 2 + 1) * 64))

setup_file() {
	begin_stand_ins zones
	mkdir "$STATE/shared"
	ssh-keygen -q -t ed25519 -N '' -f "$STATE/key"
	printf '#!/bin/sh\necho nfs\n' >"$STATE/bin/stat"
	chmod 755 "$STATE/bin/stat"
	for host in "${HOSTS[@]}"; do mount_share "$host"; done
}

mount_share() { # HOST
	lab run "$1" mount --bind /run/lab/bin/stat /usr/bin/stat
}

admin() { # SUBCOMMAND ARGUMENT...
	relevo_on "$FIRST" "$@"
}

# shellcheck disable=SC2016 # for the host's shell
kill_at() { # WORDS SUBCOMMAND ARGUMENT...
	lab run "$FIRST" sh -c 'mkfifo /run/said.fifo; relevo "$@" --yes --timeout=120s >/dev/null 2>/run/said.fifo &
		grep -qm 1 "$0" /run/said.fifo && kill -KILL $!' "$@"
}

# A smaller run leaves out zones, and the last VMs of each zone.
in_lab() { # HOST SUBCOMMAND ARGUMENT...
	local i
	for i in "${!ZONE[@]}"; do
		[[ "$* " != *" --zone=${ZONE[i]} "* ]] || "$2_in_lab" "$i" "$@" || return
	done
}

add_in_lab() { # ZONE-NUMBER HOST add VM OPTION...
	local added key=()
	added=$(grep -c " add ${ZONE[$1]}-" "$STATE/commands")
	((added * ${#ZONE[@]} + $1 < VMS)) || return 0
	[[ $4 != *-dns? ]] || key=(--key=/run/lab/key.pub)
	set -- "${@/\/srv\/vms//run/lab/shared}"
	relevo_on "${@:2}" --memory=64M --vcpus=1 --system=linux2016 "${key[@]}"
}

# In the last zone, the first command is killed and repeated, and the spare is too small.
join_in_lab() { # ZONE-NUMBER HOST join HOST... OPTION...
	local zone=${ZONE[$1]} memory=$MEMORY words=("${@:3}")
	if [[ $* == *--spare* ]]; then
		[ "$zone" != "${ZONE[-1]}" ] || memory=64
		relevo_on "$2" "${words[@]}" --host-memory="${memory}M" "$(fence "${zone}3")" || return
		run -1 grep 'cannot run' "$STATE/said"
	else
		words+=(--host-memory="${memory}M" "$(fence "$zone"{1,2})")
		[ "$zone" != "${ZONE[-1]}" ] || kill_at "waiting for the hosts" "${words[@]}" || return
		relevo_on "$2" "${words[@]}"
	fi
}

# Prints "VM HOST" for each VM, with "-" for none: now, or as forecast for the loss of a host.
places() { # [HOST]
	python3 - "$STATE/status.json" "$@" <<-'END' | sort
		import json, sys
		for vm in json.load(open(sys.argv[1]))["services"]:
		    if vm["kind"] == "guest":
		        place = vm["if_host_fails"][sys.argv[2]] if sys.argv[2:] else vm
		        if place.get("result") == "stays":
		            place = vm
		        print(vm["name"], *(place["nodes"] or "-"))
	END
}

@test "the commands build the zones, their VMs and then the spares" {
	local zone
	reference C " join ${HOSTS[1]} "
	# The page's next command then changes the zone of this member.
	admin join "${HOSTS[3]}" --zone="${ZONE[0]}" --host-memory=${MEMORY}M "$(fence "${HOSTS[3]}")"
	reference C " (add|join [a-z]+[13]) "
	(($(wc -l <"$STATE/commands") <= 80))
	lab wait-idle
	running "${HOSTS[@]}" >"$STATE/running"
	[ "$(grep -cE '^([a-z]+)-(dns|vm)[0-9]+ \1[12]$' "$STATE/running") $(wc -l <"$STATE/running")" = "$VMS $VMS" ] || fail "$(cat "$STATE/running")"
	for zone in "${ZONE[@]}"; do
		[ "$(lab run "${zone}3" sh -c 'cd /etc/relevo; echo *.xml' | xargs -n1 | sort | xargs)" = \
			"$(sed -n "s/^\($zone-.*\) .*/\1.xml/p" "$STATE/running" | sort | xargs)" ]
	done
}

@test "status shows the VMs where they run, and the zone that lacks memory" {
	ask_status "$FIRST"
	diff <(places) "$STATE/running"
	# shellcheck disable=SC2016 # for the host's shell
	lab run "${HOSTS[1]}" bash -c 'TIMEFORMAT="# relevo status: %U s user, %S s system"; time relevo status --timeout=120s >/run/said || :' 2>&3
	for zone in "${ZONE[@]}"; do
		if [ "$zone" = "${ZONE[-1]}" ]; then
			places "${zone}1" | grep ' -$'
		else
			run -1 grep ' -$' <(places "${zone}1")
		fi
	done
}

@test "the loss of each host ends as status has forecast, and the host is replaced" {
	local host others
	for host in ${LOSE-${HOSTS[*]}}; do
		mapfile -t others < <(printf '%s\n' "${HOSTS[@]}" | grep -vx "$host")
		ask_status "${others[0]}"
		places "$host" | grep -v ' -$' >"$STATE/forecast"
		lose "$host" "${others[0]}"
		diff "$STATE/forecast" <(running "${others[@]}") || fail "after the loss of $host"
		until_true 30 lab run "$host" true
		install_stand_ins "$host"
		mount_share "$host"
		FIRST=${others[0]} admin join "$host"
		run -1 grep 'cannot run' "$STATE/said"
		lab run "$host" sh -c "ls /etc/relevo/${host%?}-*.xml && ! ls /etc/relevo/*.xml | grep -v /${host%?}-" >/dev/null
		lab wait-idle "${others[0]}"
		[ "$(running "${HOSTS[@]}" | cut -d' ' -f1)" = "$(cut -d' ' -f1 "$STATE/running")" ]
	done
}

@test "a spare leaves, with a warning of the memory that is missing then" {
	admin drain "${ZONE[0]}3"
	admin leave "${ZONE[0]}3"
	grep 'N+1 does not hold' "$STATE/said" || fail "$(cat "$STATE/said")"
	run -1 grep "${ZONE[0]}3" <(lab run "$FIRST" cibadmin --query --scope constraints)
}
