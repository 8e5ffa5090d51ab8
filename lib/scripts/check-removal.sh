#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# check-removal: each package calls this before it is removed. Fails if the configuration of this host or
# of its cluster refers to the package. An idle member counts too, because the cluster may start a resource
# there at any time, and a stop without the agent fails and gets the host fenced.
# usage: check-removal PACKAGE
set -eu
export PATH="$PATH:/usr/sbin:/usr/bin:/sbin:/bin" LC_ALL=C
unset CIB_file CIB_shadow

# The domain agent has a record of each VM that it has started or found, until it stops that VM.
vm_records() {
	grep -ls '^name=' /run/relevo/domain-* || :
}

# False on a quorum node without a hypervisor.
may_run_vms() {
	for program in libvirtd virtqemud virtxend xl; do
		! command -v $program >/dev/null || return 0
	done
	[ -n "$(vm_records)" ]
}

package=$1
case $package in
relevo | relevo-agents)
	has_agents=true
	agents='vip balancer mirror domain fence_domain fence_ring fence_ipmi fence_bmc fence_pill'
	;;
*)
	has_agents=false
	agents='fence_domain fence_ring'
	! may_run_vms || agents="mirror domain $agents"
	;;
esac

refuse() { # REASON REMEDY
	echo "$package: cannot be removed: $1 ($2)" >&2
	exit 1
}

# The processes of a container do not count.
is_running() { # NAME, of at most 15 characters
	grep -lsxF "$1" /proc/[0-9]*/comm | sed 's|comm$|ns/pid|' | xargs -r readlink | grep -qxF "$(readlink /proc/self/ns/pid)"
}

# A file refers to a program beside the agents if a line matches outside of a comment.
check_files() { # REMEDY PATTERN FILE...
	$has_agents || return 0
	remedy=$1 pattern=$2
	shift 2
	file=$(grep -lsE "^[^#]*($pattern)" "$@" | head -n 1)
	[ -z "$file" ] || refuse "$file uses one of its programs" "$remedy"
}

# The cluster's other programs run these by themselves.
check_handlers() { # REMEDY
	check_files "$1" 'mirror-fence-peer|relevo-tiebreak' /etc/drbd.conf /etc/drbd.d/*.res /etc/drbd.d/*.conf \
		/etc/corosync/corosync.conf
}

check_pacemaker() { # SERVICE
	remedy="let the cluster manage all resources, then run: systemctl stop $1"
	for agent in $agents; do
		code=0
		timeout 30 cibadmin --query --xpath \
			"/cib/configuration//*[@type='$agent'][@provider='relevo' or @class='stonith']" >/dev/null 2>&1 || code=$?
		case $code in
		0) refuse "Pacemaker runs here and uses the agent '$agent'" "$remedy" ;;
		105) ;; # there is no such element
		*) refuse "Pacemaker runs here and does not tell which agents it uses" "$remedy" ;;
		esac
	done
	check_handlers "$remedy"
}

# Heartbeat finds the agents through links.
check_heartbeat() {
	remedy='first run: systemctl stop heartbeat'
	for link in /etc/ha.d/resource.d/*; do
		for agent in $agents; do
			case $(readlink -f "$link") in
			*/ocf/resource.d/relevo/"$agent")
				! grep -qsE "^([^#]*[[:blank:]])?${link##*/}(::|[[:blank:]]|\$)" /etc/ha.d/haresources ||
					refuse "Heartbeat runs here and uses the agent '$agent'" "$remedy"
				;;
			esac
		done
	done
	check_handlers "$remedy"
}

# Pacemaker leaves an unmanaged VM running when it stops. Without the agent it would not find that VM at
# its next start, and would start it a second time elsewhere. Only the agent can tell whether the VM runs.
check_vms() {
	record=$(vm_records | head -n 1)
	[ -z "$record" ] || refuse "the cluster has not stopped its VM '$(sed -n 's/^name=//p' "$record")' here" \
		"shut it down if it still runs, then delete $record"
}

# The same for a virtual IP. The records with a '+' are those of the agent's background processes.
check_addresses() {
	$has_agents || return 0
	record=$(grep -ls '^address=' /run/relevo/vip-* | grep -vF + | head -n 1)
	[ -z "$record" ] || refuse "the cluster has not stopped its address $(sed -n 's/^address=//p' "$record") here" \
		"remove it with ip address del if it is still up, then delete $record"
}

if is_running pacemaker-execd; then
	check_pacemaker pacemaker
elif is_running pacemaker-remot; then
	check_pacemaker pacemaker_remote
elif is_running heartbeat; then
	check_heartbeat
else
	check_vms
	check_addresses
fi
# Without its program, sbd would keep the cluster from starting at the next boot.
check_files 'first end watchdog fencing: see "Uninstall" in docs/platforms.md' watchdog-device \
	/etc/systemd/system/sbd.service.d/relevo.conf
