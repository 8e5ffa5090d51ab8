#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# watchdog-host: the steps of relevo join and relevo leave that set up sbd on one host. Each step can
# be repeated. Those that restart Pacemaker need the cluster in maintenance mode (watchdog-cluster).
# usage: watchdog-host facts              prints KEY=VALUE lines, and changes nothing
#        watchdog-host device             prints the watchdog that sbd uses, or would use
#        watchdog-host set KEY=VALUE...   changes sbd's configuration
#        watchdog-host name NODE          tells sbd this host's name in the cluster
#        watchdog-host enable             sbd starts with the cluster from now on
#        watchdog-host disable
#        watchdog-host upgrade            adds what an older release has not set up
#        watchdog-host enable-quorumd     for two hosts with qnetd
#        watchdog-host disable-quorumd
#        watchdog-host start-sbd          restarts Pacemaker with sbd
#        watchdog-host can-stop           fails if a stop of sbd would reset this host
#        watchdog-host stop-sbd           restarts Pacemaker without sbd
#        watchdog-host restart-corosync   if its wait_for_all differs from corosync.conf
#        watchdog-host await-uptime       until SBD_DELAY_START has passed since the boot
set -eu

HERE=$(dirname "$0")
LINK=/run/relevo/watchdog
DROP_IN=/etc/systemd/system/sbd.service.d/relevo.conf
TIEBREAK_DROP_IN=/etc/systemd/system/sbd.service.d/relevo-tiebreak.conf
COROSYNC_DROP_IN=/etc/systemd/system/corosync.service.d/relevo.conf
QDEVICE_DROP_IN=/etc/systemd/system/corosync-qdevice.service.d/relevo.conf
CONFIG=/etc/default/sbd
[ -e $CONFIG ] || [ ! -e /etc/sysconfig/sbd ] || CONFIG=/etc/sysconfig/sbd

fail() {
	echo "$*" >&2
	exit 1
}

read_setting() { # KEY: its last value, without quotes
	sed -n "/^[[:blank:]]*$1=/{s///; s/[\"'\r]//g; h;}; \${g; /./p;}" $CONFIG 2>/dev/null || :
}

# A power cut leaves the old file or the new one.
write_file() { # PATH
	mkdir -p "${1%/*}"
	cat >"$1.new"
	sync "$1.new"
	mv "$1.new" "$1"
}

write_settings() { # KEY=VALUE...
	for pair; do
		text=$(sed "/^[[:blank:]]*${pair%%=*}=/d" $CONFIG 2>/dev/null || :)
		printf '%s\n%s\n' "$text" "$pair" | write_file $CONFIG
	done
}

# sbd looks for its node by uname, which may have a domain. It takes a node that it does not find
# for one that has yet to join, and never resets it.
write_name() { # NODE
	others=$(read_setting SBD_OPTS | sed -E 's/(^| +)-n *[^ ]+//g; s/^ +//')
	write_settings "SBD_OPTS=\"${others:+$others }-n $1\""
}

read_name() {
	read_setting SBD_OPTS | sed -En 's/(^|.* )-n *([^ ]+).*/\2/p' | grep . || uname -n
}

# The device that the administrator has chosen, if any. /dev/watchdog is the packages' default, and
# with /dev/null sbd uses none.
custom_device() {
	device=$(read_setting SBD_WATCHDOG_DEV)
	case $device in
	/dev/watchdog | /dev/null | "$LINK") ;;
	*) [ ! -e "$device" ] || echo "$device" ;;
	esac
}

run_device() { # select|show
	SBD_WATCHDOG_DEV=$(custom_device) "$HERE/watchdog-device" "$1"
}

sbd_runs() {
	systemctl is-active --quiet sbd
}

# Only one program can open a watchdog.
find_holder() {
	find /proc/[0-9]*/fd -lname '/dev/watchdog*' 2>/dev/null | cut -d/ -f3 |
		while read -r pid; do cat "/proc/$pid/comm"; done | grep -vx sbd | head -n 1
}

# The tool waits without limit for a corosync that hangs.
read_quorum() {
	quorum=$(timeout 3 corosync-quorumtool -s 2>/dev/null) || :
}

waits_for_all() {
	echo "$quorum" | grep -q '^Flags:.*WaitForAll'
}

has_device_vote() {
	echo "$quorum" | grep -q ' A,V,.*(local)'
}

is_prepared() {
	[ -e $DROP_IN ] && [ -e $COROSYNC_DROP_IN ] && [ "$(read_setting SBD_WATCHDOG_DEV)" != /dev/null ]
}

print_flag() { # KEY COMMAND...
	key=$1
	shift
	if "$@"; then echo "$key=yes"; else echo "$key=no"; fi
}

print_facts() {
	read_quorum
	echo version=1
	echo "device=$(run_device show)"
	echo "name=$(read_name)"
	echo "holder=$(find_holder)"
	echo "timeout=$(read_setting SBD_WATCHDOG_TIMEOUT)"
	print_flag disks [ -n "$(read_setting SBD_DEVICE)" ]
	print_flag enabled systemctl is-enabled --quiet sbd
	print_flag prepared is_prepared
	print_flag running sbd_runs
	print_flag wait_for_all waits_for_all
	print_flag device_vote has_device_vote
}

# A host that was reset must stay away until its fencing has ended. sbd's own delay holds back only
# Pacemaker, and while a node is in corosync without it, no other node can start a resource.
await_uptime() {
	delay=$(read_setting SBD_DELAY_START | sed 's/[^0-9].*//')
	left=$((${delay:-0} - $(cut -d. -f1 /proc/uptime)))
	[ $left -le 0 ] || sleep $left
}

delay_corosync() {
	write_file $COROSYNC_DROP_IN <<-END
		# Written by relevo join.
		[Unit]
		Before=sbd.service
		[Service]
		ExecStartPre=-$HERE/watchdog-host await-uptime
		TimeoutStartSec=15min
	END
	own_delay=UnsetEnvironment=SBD_DELAY_START
}

# With Requires=, a restart of relevo-tiebreak would restart the cluster. Upholds= needs systemd 249.
uphold_tiebreak() {
	write_file $TIEBREAK_DROP_IN <<-END
		# Written by relevo join.
		[Unit]
		Wants=relevo-tiebreak.service
		Upholds=relevo-tiebreak.service
	END
}

upgrade_host() {
	[ -e $COROSYNC_DROP_IN ] || return 0
	uphold_tiebreak
	[ -d /run/systemd/system ] || return 0
	systemctl daemon-reload
	! sbd_runs || systemctl start relevo-tiebreak
}

# Pacemaker resets a node without quorum by killing sbd, so systemd must not restart sbd.
enable_sbd() {
	[ -n "$(custom_device)" ] || write_settings SBD_WATCHDOG_DEV=$LINK
	device=$(run_device select)
	own_delay=
	if [ -z "$(read_setting SBD_DEVICE)" ]; then
		delay_corosync
		uphold_tiebreak
	fi
	write_file $DROP_IN <<-END
		# Written by relevo join.
		[Service]
		ExecStartPre=$HERE/watchdog-device select
		TimeoutStartSec=15min
		Restart=no
		$own_delay
	END
	systemctl enable --quiet sbd
	systemctl daemon-reload
	case $device in
	softdog*) echo "$(uname -n) uses softdog, which cannot reset a kernel that hangs" ;;
	*) echo "$(uname -n) uses the watchdog ${device#* }" ;;
	esac
}

disable_sbd() {
	! systemctl cat sbd >/dev/null 2>&1 || systemctl disable --quiet sbd
	[ "$(read_setting SBD_WATCHDOG_DEV)" != $LINK ] || write_settings SBD_WATCHDOG_DEV=/dev/watchdog
	rm -f $DROP_IN $TIEBREAK_DROP_IN $COROSYNC_DROP_IN $LINK
	systemctl daemon-reload
}

# corosync-qdevice exits while a member has an extra vote, and must come back when it is returned.
enable_quorumd() {
	write_file $QDEVICE_DROP_IN <<-END
		# Written by relevo join.
		[Unit]
		StartLimitIntervalSec=0
		[Service]
		Restart=on-failure
		RestartSec=1
	END
	systemctl daemon-reload
	systemctl enable --quiet --now relevo-quorumd
}

disable_quorumd() {
	systemctl disable --quiet --now relevo-quorumd
	rm -f $QDEVICE_DROP_IN /var/lib/corosync/relevo-last-node
	systemctl daemon-reload
}

await() { # SECONDS COMMAND...
	end=$(($(date +%s) + $1))
	shift
	until "$@"; do
		[ "$(date +%s)" -lt $end ] || return 1
		sleep 1
	done
}

is_online() {
	crm_mon -1 --output-as=xml 2>/dev/null |
		grep -F "<node name=\"$(crm_node --name 2>/dev/null)\" " |
		grep -q ' online="true" .*pending="false"'
}

await_online() {
	await 300 is_online || fail 'this host has not rejoined the cluster (journalctl -u pacemaker)'
}

# /dev/watchdog is another name for the first one.
can_stop() {
	device=$(readlink -f "$(read_setting SBD_WATCHDOG_DEV)" | sed 's|.*/||; s/^watchdog$/&0/')
	! sbd_runs || ! grep -qsx 1 "/sys/class/watchdog/${device:-watchdog0}/nowayout" ||
		fail 'the watchdog has nowayout, so stopping sbd would reset this host (load its driver with nowayout=0)'
}

sbd_has_ended() {
	! sbd_runs
}

# Pacemaker stops first: it waits for sbd to see its shutdown, and only a restart ends its habit of
# resetting the node without quorum. sbd's unit refuses a manual stop, but a signal disarms it.
stop_sbd() {
	disable_sbd
	if sbd_runs; then
		systemctl stop pacemaker
		kill "$(tr -d ' ' </run/sbd.pid)"
		await 60 sbd_has_ended || fail 'sbd did not stop (journalctl -u sbd)'
		systemctl reset-failed sbd 2>/dev/null || :
	fi
	systemctl start pacemaker
	await_online
}

# A Pacemaker that started before sbd does not tell sbd of its shutdown, and sbd would reset the host.
start_sbd() {
	enable_sbd
	if ! systemctl restart pacemaker || ! sbd_runs; then
		stop_sbd
		fail 'sbd did not start, so Pacemaker was restarted without sbd (journalctl -u sbd)'
	fi
	await_online
}

restart_corosync() {
	wanted=$(print_flag is grep -Eq '^[[:blank:]]*(wait_for_all|two_node):[[:blank:]]*1' /etc/corosync/corosync.conf)
	read_quorum
	[ "$wanted" != "$(print_flag is waits_for_all)" ] || return 0
	systemctl restart corosync
	await_online
}

step=${1-}
case $step in
start-sbd | stop-sbd | restart-corosync)
	# An interrupted relevo or a lost ssh connection must not leave Pacemaker stopped.
	if [ "${2-}" != detached ]; then
		exec setsid --fork --wait "$0" "$step" detached
	fi
	trap : PIPE
	;;
esac
case $step in
facts) print_facts ;;
device) run_device show ;;
set) shift && write_settings "$@" ;;
name) write_name "$2" ;;
enable) enable_sbd ;;
disable) disable_sbd ;;
upgrade) upgrade_host ;;
enable-quorumd) enable_quorumd ;;
disable-quorumd) disable_quorumd ;;
start-sbd) start_sbd ;;
can-stop) can_stop ;;
stop-sbd) stop_sbd ;;
restart-corosync) restart_corosync ;;
await-uptime) await_uptime ;;
*)
	sed -n 's/^# \(usage:\|      \)/\1/p' "$0" >&2
	exit 2
	;;
esac
