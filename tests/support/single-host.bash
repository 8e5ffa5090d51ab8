# SPDX-License-Identifier: GPL-2.0-or-later
# shellcheck shell=bash
# single-host: the real LVM, libvirt, Corosync and Pacemaker as a cluster of one node, for a suite "in: uml".
load "${BASH_SOURCE[0]%/*}/node.bash"

export LVM_SUPPRESS_FD_WARNINGS=1

setup_file() {
	is_throw_away
	PYTHONPATH=$TESTS/lab python3 -B -c 'import hypervisor, volumes; volumes.configure_lvm(); hypervisor.configure("127.0.0.1", 1)'
	modprobe loop
	truncate -s 128M /run/disk
	vgcreate --quiet vg "$(losetup --find --show /run/disk)"
	libvirtd --daemon 3>&-
	mkdir -p /var/lib/corosync /var/log/corosync /var/log/pacemaker /etc/corosync
	printf '%s\n' 'totem {' 'version: 2' 'cluster_name: one' 'transport: udpu' '}' 'nodelist {' 'node {' 'ring0_addr: 127.0.0.1' \
		"name: $(uname -n)" 'nodeid: 1' '}' '}' 'quorum {' 'provider: corosync_votequorum' '}' >/etc/corosync/corosync.conf
	corosync 3>&-
	until_true 60 corosync-quorumtool -s
	pacemakerd &>/dev/null 3>&- &
	export PACEMAKER=$!
	PAUSE=1 until_true 120 crm_attribute --name dc-deadtime --update 1s
	crm_attribute --name stonith-enabled --update false
	PAUSE=1 until_true 120 sh -c 'crm_mon -1 | grep -q "Online:"'
	crm_attribute --type rsc_defaults --name failure-timeout --update 600s # as relevo join does
}

teardown_file() {
	kill "$PACEMAKER"
	wait "$PACEMAKER"
	kill "$(cat /run/corosync.pid)" "$(cat /run/libvirtd.pid)"
}

is_active() { # VOLUME
	[ "$(lvs --noheadings --binary -o lv_active_locally "vg/$1" | xargs)" = 1 ]
}

volumes() {
	lvs --noheadings -o lv_name vg | xargs
}

# These guests have no system that would shut down.
stop_at_once() { # VM
	crm_resource --resource "$1" --set-parameter force_stop --parameter-value true
}
