#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The steps of `relevo shutdown` on each host.

# COMMAND: runs a command of virsh for all running domains at once, but not for Xen's dom0.
# Prints their ids.
relevo_each_domain() (
	ids=$(timeout 20 virsh list --id) || exit
	for id in $ids; do
		[ "$id" != 0 ] || continue
		echo "$id"
		timeout 20 virsh "$1" "$id" >/dev/null 2>&1 &
	done
	wait
)

# Asks the domains to shut down, and succeeds if there are none. One that is still booting misses
# the first request.
relevo_ask_domains_to_stop() (
	ids=$(relevo_each_domain shutdown) && [ -z "$ids" ]
)

# SECONDS: shuts down all VMs in parallel, and destroys those that take longer.
# Pacemaker alone would stop only a few at a time (node-action-limit).
relevo_stop_domains() (
	command -v virsh >/dev/null && pgrep '^(qemu-(sy|kv)|xenstored|oxenstored)' >/dev/null || exit 0
	! relevo_await "$1" 2 relevo_ask_domains_to_stop || exit 0
	timeout 5 virsh list --name | sed '/^$/d; /^Domain-0$/d; s/$/ has not shut down in time, and is switched off/'
	relevo_each_domain destroy >/dev/null
)

# STATE REBOOTS: Pacemaker stops DRBD. A resource that is unmanaged, or is the source of a resync, is
# still up then. The file STATE tells relevo status why Pacemaker does not run.
relevo_stop_cluster_node() (
	{ relevo_create_lock "$1" && printf 'relevo-state 1\nreboot=%s\n' "$2" >"$1"; } 2>/dev/null || :
	systemctl stop pacemaker
	[ -z "$(drbdsetup show all 2>/dev/null)" ] || drbdadm down all
)

# Waits until no member runs Pacemaker's controller, whose process group in Corosync is "crmd". A host
# that ssh did not reach may still be stopping its VMs.
relevo_await_no_pacemaker() (
	while groups=$(timeout 5 corosync-cpgtool -n 2>/dev/null); do
		printf '%s\n' "$groups" | grep -q '^crmd' || exit 0
		sleep 1
	done
	echo 'Corosync does not tell whether Pacemaker still runs on a member'
)

# SECONDS: waits until this host has been up for so long.
relevo_await_uptime() (
	left=$(($1 - $(cut -d. -f1 /proc/uptime)))
	[ "$left" -le 0 ] || sleep "$left"
)

# poweroff|reboot: systemd would wait up to 30 minutes for a Pacemaker that has not stopped.
relevo_end_host() (
	if pgrep -x pacemakerd >/dev/null; then
		echo "Pacemaker has not stopped on $(uname -n), so its $1 is forced"
		# In a unit of its own, which outlives the ssh session or the UPS daemon.
		systemd-run --quiet --no-block sh -c "sleep 1; systemctl --force $1"
	else
		systemctl --no-block "$1"
	fi
)

# FILE: prints what a call of relevo shutdown in upsmon.conf lacks. upsmon obeys the last SHUTDOWNCMD,
# and joins a line that ends in a backslash with the next. Scripts are not followed.
relevo_find_ups_omissions() (
	text=$(sed -E 's/(^|[^\\])#.*/\1/' "$1")
	line=$(printf '%s\n' "$text" | sed -z 's/\\\n//g' | grep -a '^[[:space:]]*SHUTDOWNCMD[[:space:]]' | tail -n 1)
	printf %s "$line" | grep -qE 'relevo[^[:alnum:]]* shutdown' || exit 0
	printf %s "$line" | grep -qE 'SHUTDOWNCMD[[:space:]]+"' || printf 'quotes ' # only one word would run
	printf %s "$line" | grep -qE ' (--yes|-y)' || printf '%s ' --yes
	for word in systemd-run --linger; do
		printf %s "$line" | grep -qe $word || printf '%s ' $word
	done
)
