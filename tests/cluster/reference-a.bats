#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# lab: xen
# night: two emulated Xen hosts on DRBD
# alone: each host needs a CPU of its own to feed its watchdog
# minutes: 120
# reference-a: system A of docs/reference-systems.md: Xen guests on DRBD at two sites, behind a load balancer.
# Emulation is slow, so the times are reported and have no limit of their own.
load ../support/xen-hosts.bash

NETWORK=10.184.1
# shellcheck disable=SC2034 # xen-hosts.bash reads it
XEN_HOSTS=(a b)
WWW=100 WEB1=151 WEB2=152 # the last bytes of their addresses

setup_file() {
	begin_xen_hosts refa c
	on c sh -c 'mkdir -p /etc/modprobe.d; echo options softdog soft_panic=1 >/etc/modprobe.d/lab.conf'
}

in_lab() { # HOST SUBCOMMAND ARGUMENT...
	local began=$SECONDS more=()
	case $2 in
	join) more=(--watchdog-timeout=20s) ;;
	add) more=("${SMALL[@]}") ;;
	esac
	relevo_on "$@" "${more[@]}" || return
	note "$2 $3: $((SECONDS - began)) s"
}

# Four requests to the service's address reach exactly these guests.
serves() { # VM...
	[ "$(for _ in 1 2 3 4; do fetch $WWW / || echo none failed; done | cut -d' ' -f2 | sort -u | xargs)" = "$*" ]
}

has_address() { # HOST
	on "$1" ip address show dev br0 | grep -qF " $NETWORK.$WWW/"
}

# Of web1 and web2, in this order, if both are connected and UpToDate.
roles() { # HOST
	on "$1" sed -n 's|.* cs:Connected ro:\([A-Za-z/]*\) ds:UpToDate/UpToDate .*|\1|p' /proc/drbd | xargs
}

has_roles() { # HOST ROLES...
	[ "$(roles "$1")" = "${*:2}" ]
}

@test "the page's commands build two sites with a guest each behind the balancer" {
	reference A
	until_true 180 serves web1 web2
	[ "$(guests_of a), $(guests_of b)" = 'web1 pvh, web2 pvh' ]
	await_no_problems a
	has_roles a Primary/Secondary Secondary/Primary
	[ "$(on b cat /sys/module/drbd/parameters/disable_sendpage)" = Y ]
}

@test "a site loses power, and its guest starts at the other with every acknowledged record" {
	local web1 web2 began
	has_address a || relevo_on a move www a
	has_address a
	web2=$(stamp $WEB2)
	web1=$(stamp $WEB1)
	lab kill a
	began=$SECONDS
	until_true 180 answers $WWW web2
	note "the address answers again after $((SECONDS - began)) s"
	until_true 180 has_rebooted $WEB1 "$web1"
	note "web1 writes again after $((SECONDS - began)) s"
	has_record b /dev/vg/web1 "$web1"
	until_true 60 serves web1 web2
	[ "$(guests_of b)" = 'web1 pvh web2 pvh' ]
	until_true 60 has_advanced $WEB2 "$web2"
}

@test "the site returns, and its replicas catch up" {
	local web1
	web1=$(stamp $WEB1)
	lab on a
	timed 'from power to replicas in sync' until_true 180 has_roles b Primary/Secondary Primary/Secondary
	await_no_problems b
	has_record a /dev/vg/web1 "$web1"
	[ -z "$(guests_of a)" ]
}

@test "the guest migrates home without a reboot or a lost record" {
	local before after host
	before=$(stamp $WEB1)
	timed 'move --home' relevo_on a move --home
	note "$(<"$STATE/said")"
	[ "$(guests_of a), $(guests_of b)" = 'web1 pvh, web2 pvh' ]
	until_true 60 has_advanced $WEB1 "$before"
	after=$(stamp $WEB1)
	until_true 60 has_advanced $WEB1 "$after"
	after=$(stamp $WEB1)
	has_roles a Primary/Secondary Secondary/Primary
	for host in a b; do
		has_record $host /dev/vg/web1 "$after"
		run -0 on $host drbdsetup show web1
		[[ $output != *allow-two-primaries* ]]
	done
	until_true 60 serves web1 web2
}

@test "a disk on DRBD grows while its guest runs" {
	local before
	before=$(stamp $WEB1)
	timed change relevo_on a change web1 xvda=+8M
	until_true 60 has_disk_size $WEB1 48
	until_true 60 has_advanced $WEB1 "$before"
}

@test "a guest on DRBD is backed up while it writes" {
	back_up a web1 $WEB1
}

@test "remove takes a guest out of the balancer, and deletes both replicas" {
	timed remove relevo_on a remove web2
	until_true 60 serves web1
	[ -z "$(guests_of b)" ]
	[ "$(volumes_of a), $(volumes_of b)" = 'web1 web1.md, web1 web1.md' ]
	await_no_problems a
	[ "$(power_cuts a) $(power_cuts b) $(lab status | grep -c ' on ')" = '1 0 4' ]
}
