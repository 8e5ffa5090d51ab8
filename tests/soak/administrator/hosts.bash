# SPDX-License-Identifier: GPL-2.0-or-later
# hosts: the suites' functions for BMCs, iSCSI and NFS, for test_site.py. It sets STATE and NETWORK.
# usage: bash hosts.bash FUNCTION ARGUMENT...
set -e

# shellcheck disable=SC1090 # the files are checked by themselves
load() { # FILE
	source "$1"
}

bats_require_minimum_version() { :; }

# shellcheck disable=SC2034 # san-storage.bash reads it
STORAGE=iscsi
load "${BASH_SOURCE[0]%/*}/../../support/node.bash"
load "$TESTS/support/bare.bash"
load "$TESTS/support/san-storage.bash"

on() { # HOST COMMAND
	lab run "$1" sh -ec "$2" </dev/null
}

# The second LUN holds only one VM, so that the group soon has VMs on both.
serve_storage() {
	iscsi_serve
	on d "cd /sys/kernel/config/target; disk=\$PWD/core/fileio_0/small; lun=iscsi/$TARGET/tpgt_1/lun/lun_1
		mkdir -p \$disk \$lun; echo fd_dev_name=/run/small,fd_dev_size=$((16 << 20)) >\$disk/control
		echo 1 >\$disk/enable; ln -s \$disk \$lun/disk"
	nfs_serve
}

attach_storage() { # HOST
	iscsi_attach "$1"
	until_true 20 on "$1" 'test -b /dev/sdb'
	nfs_attach "$1"
}

"$@"
