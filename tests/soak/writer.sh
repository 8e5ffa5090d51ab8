#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# ocf:lab:writer: runs tests/lab/writer.c on the mirror where pacemaker wants it.
pidfile=/run/${OCF_RESOURCE_INSTANCE:-writer}.pid

alive() {
	[ -s "$pidfile" ] && kill -0 "$(cat "$pidfile")" 2>/dev/null
}

case ${1-} in
start)
	alive && exit 0
	run=$(uname -n).$(cut -c1-8 /proc/sys/kernel/random/boot_id).$$
	setsid /usr/libexec/relevo/writer "${OCF_RESKEY_device:-/dev/drbd0}" \
		"${OCF_RESKEY_report:-/var/log/acked}" "$run" "${OCF_RESKEY_pause:-5}" \
		</dev/null >/dev/null 2>>/var/log/writer &
	echo $! >"$pidfile"
	exit 0
	;;
stop)
	alive && kill -KILL "$(cat "$pidfile")" 2>/dev/null
	# It ends when the write that it is in has: pacemaker's own time-out is the limit.
	while alive; do
		sleep 0.1
	done
	rm -f "$pidfile"
	exit 0
	;;
monitor)
	alive && exit 0
	exit 7
	;;
meta-data)
	cat <<-END
		<?xml version="1.0"?>
		<resource-agent name="writer" version="1.0">
		<version>1.1</version>
		<longdesc lang="en">Writes numbered records on a mirror.</longdesc>
		<shortdesc lang="en">Writes numbered records on a mirror.</shortdesc>
		<parameters>
		<parameter name="device">
		<longdesc lang="en">The mirror.</longdesc>
		<shortdesc lang="en">The mirror.</shortdesc>
		<content type="string" default="/dev/drbd0"/>
		</parameter>
		<parameter name="report">
		<longdesc lang="en">The file that lists the acknowledged records.</longdesc>
		<shortdesc lang="en">The file that lists the acknowledged records.</shortdesc>
		<content type="string" default="/var/log/acked"/>
		</parameter>
		<parameter name="pause">
		<longdesc lang="en">Between two records, in ms.</longdesc>
		<shortdesc lang="en">Between two records, in ms.</shortdesc>
		<content type="integer" default="5"/>
		</parameter>
		</parameters>
		<actions>
		<action name="start" timeout="20s"/>
		<action name="stop" timeout="20s"/>
		<action name="monitor" timeout="20s" interval="10s"/>
		<action name="meta-data" timeout="5s"/>
		</actions>
		</resource-agent>
	END
	;;
*)
	exit 3
	;;
esac
