#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# watchdog-drill: the faults of relevo drill watchdog and relevo drill blackout. Each of them ends by
# itself, also if the drill is interrupted.
# usage: watchdog-drill state                      the boot id, and "forced" if isolate had to reset
#        watchdog-drill stall                      stops sbd, and prints lines until the host is reset
#        watchdog-drill isolate SECONDS            cuts this host off, and resets it after that time
#        watchdog-drill can-hide ADDRESS...        fails if the cluster needs one of them
#        watchdog-drill hide SECONDS ADDRESS...    these fence devices do not answer for that time
#        watchdog-drill unhide ADDRESS...
set -eu

HERE=$(dirname "$0")
FORCED=/var/lib/corosync/relevo-drill-forced-reset
MARK=246 # the protocol number of the routes that hide a device

print_state() {
	cat /proc/sys/kernel/random/boot_id
	[ ! -e $FORCED ] || echo forced
	rm -f $FORCED
}

tick_for() { # SECONDS
	end=$(($(date +%s) + $1))
	while [ "$(date +%s)" -lt $end ]; do
		echo tick
		sleep 0.2
	done
}

# A running sbd resets the host by sysrq, which proves nothing about the device. One that continues
# after its timeout does so at once.
stall() {
	timeout=$("$HERE/watchdog-host" facts | sed -n 's/^timeout=\([0-9]*\).*/\1/p')
	pids=$(pgrep -x sbd) || { echo 'sbd is not running' >&2 && exit 1; }
	echo "timeout ${timeout:=5}"
	trap 'kill -CONT $pids' EXIT
	trap 'exit 1' HUP PIPE TERM
	# shellcheck disable=SC2086 # a list
	kill -STOP $pids
	tick_for $((timeout + 5))
	echo alive
	# shellcheck disable=SC2086
	kill -CONT $pids
	tick_for 3
}

# If sbd fails, the host must still be gone before the other site takes over.
isolate() { # SECONDS
	sleep 1 # for the answer to the caller
	ip -4 rule add priority 1 unreachable
	ip -6 rule add priority 1 unreachable || :
	sleep "$1"
	(echo 'relevo-drill-forced-reset 1' >$FORCED && sync --data $FORCED "${FORCED%/*}") &
	sleep 0.5
	echo b >/proc/sysrq-trigger
}

resolve() { # NAME...
	for name; do
		getent ahosts "$name" | grep . || { echo "cannot resolve '$name'" >&2 && return 1; }
	done >"$list"
	cut -d' ' -f1 "$list" | sort -u
}

# A fence device may be on the host of the third vote. Hiding that would reset all hosts.
can_hide() { # ADDRESS...
	hosts=$(sed -En 's/^[[:blank:]]*(ring[0-9]_addr|host):[[:blank:]]*//p' /etc/corosync/corosync.conf)
	# shellcheck disable=SC2086 # a list
	needed=$(resolve $hosts)
	addresses=$(resolve "$@")
	shared=$(echo "$addresses" | grep -Fx "$needed") || return 0
	echo "a fence device is at $shared, which the cluster needs for its quorum (stop that device for the drill)" >&2
	exit 1
}

# A route to the loopback device gives the silence of a lost site. A blackhole route would give an
# immediate error, and the drill would be quicker than the real failure.
hide() { # SECONDS ADDRESS...
	seconds=$1
	shift
	addresses=$(resolve "$@")
	# shellcheck disable=SC2016,SC2086 # for the inner shell; a list
	setsid --fork sh -c 'sleep "$1"; shift; exec "$@"' sh "$seconds" "$0" unhide $addresses \
		</dev/null >/dev/null 2>&1
	for address in $addresses; do
		ip route prepend "$address" dev lo proto $MARK
	done
}

unhide() { # ADDRESS...
	for address in $(resolve "$@"); do
		ip route delete "$address" dev lo proto $MARK 2>/dev/null || :
	done
}

step=${1-}
case $step in
state) print_state ;;
stall) stall ;;
isolate) setsid --fork "$0" isolate-now "$2" </dev/null >/dev/null 2>&1 ;;
isolate-now) isolate "$2" ;;
can-hide | hide | unhide)
	shift
	list=$(mktemp)
	trap 'rm -f "$list"' EXIT
	"$(echo "$step" | tr - _)" "$@"
	;;
*)
	sed -n 's/^# \(usage:\|      \)/\1/p' "$0" >&2
	exit 2
	;;
esac
