#!/usr/bin/env bats
# SPDX-License-Identifier: GPL-2.0-or-later
# in: node
# other-layouts: the command's steps on a host that is set up like RHEL, with /etc/sysconfig and LVM's devices file,
# or that has a newer Pacemaker.
load ../support/node.bash

setup() {
	is_throw_away
}

step() { # COMMAND
	{ cat "$TESTS"/../command/relevo/remote/scripts/*.sh && echo "$1"; } | sh -e
}

@test "sbd's disks are written to the configuration that the host has" {
	mkdir -p /etc/sysconfig
	rm -f /etc/default/sbd
	echo SBD_PACEMAKER=yes >/etc/sysconfig/sbd
	step 'relevo_configure_sbd_disks /dev/a,/dev/b'
	grep -x 'SBD_DEVICE="/dev/a;/dev/b"' /etc/sysconfig/sbd
	[ ! -e /etc/default/sbd ]
	step 'systemctl() { :; }; relevo_sbd_has_disks'
	touch /etc/default/sbd
	run -1 step 'systemctl() { :; }; relevo_sbd_has_disks'
	step 'relevo_configure_sbd_disks /dev/c'
	grep -x 'SBD_DEVICE="/dev/c"' /etc/default/sbd
}

# Without such a file, lvmdevices would create one, which hides all other volume groups.
@test "lvmdevices is advised for a missing volume group only where LVM uses a devices file" {
	mkdir -p /etc/lvm/devices
	echo 'devices { use_devicesfile = 1 }' >/etc/lvm/lvmlocal.conf
	run -1 step 'relevo_reach_group san'
	[ "${lines[-1]}" = "there is no volume group 'san' (connect its disks)" ]
	touch /etc/lvm/devices/system.devices
	run -1 step 'relevo_reach_group san'
	[ "${lines[-1]}" = "there is no volume group 'san' (connect its disks, and run lvmdevices --adddev with each disk or multipath device)" ]
	echo 'devices { use_devicesfile = 0 }' >/etc/lvm/lvmlocal.conf
	run -1 step 'relevo_reach_group san'
	[ "${lines[-1]}" = "there is no volume group 'san' (connect its disks)" ]
}

@test "the deletion of a parameter that is already gone succeeds, as before Pacemaker 2.1.8" {
	step "relevo_if_present sh -c 'exit 105'"
	run -1 step "relevo_if_present sh -c 'echo no quorum >&2; exit 4'"
	[ "${lines[-1]}" = 'no quorum' ]
}
